#include "scenarios/run.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "chaos/kv/kv_machine.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Timeout for each step of a scenario. It is generous, because runs on real threads may share a busy machine.
constexpr Duration kTimeout = 20s;
// Timeout for the reads at the end of a run. It is much longer than a healthy leader needs to answer.
constexpr Duration kReadTimeout = 5s;

}  // namespace

bool Run::Need(bool holds, const std::string& what) {
  if (!holds) unmet_.push_back(what);
  return holds;
}

void Run::Expect(bool holds, const std::string& what) {
  if (!holds) broken_.push_back(what);
}

bool Run::Start(int node) {
  const absl::Status started = harness.Start(node);
  return Need(started.ok(), absl::StrCat(harness.id(node), " starts: ", started.ToString()));
}

bool Run::Assemble() {
  for (int node = 0; node < harness.size(); ++node) {
    if (!harness.up(node) && !Start(node)) return false;
  }
  return Agree();
}

// ---- Agreement -----------------------------------------------------------------------------------------------------

bool Run::HasConverged() const {
  const int leader = harness.leader();
  if (leader < 0) return false;
  const NodeStatus first = harness.status(leader);
  for (int node = 0; node < harness.size(); ++node) {
    if (harness.up(node) && !IsInSyncWith(first, harness.status(node))) return false;
  }
  return true;
}

bool Run::Agree() {
  const Time deadline = harness.now() + kTimeout;
  while (harness.now() < deadline && harness.RunUntil([this] { return HasConverged(); }, deadline - harness.now())) {
    // HasConverged() reads the nodes one by one, so it can miss a concurrent change. Double-check by comparing the last
    // entries of all logs.
    std::vector<LogPosition> ends;
    for (int node = 0; node < harness.size(); ++node) {
      if (!harness.up(node)) continue;
      const Entries log = harness.LogOf(node);
      ends.push_back(log.empty() ? LogPosition{} : log.back().position());
    }
    const bool equal =
        std::all_of(ends.begin(), ends.end(), [&](const LogPosition& end) { return end == ends.front(); });
    if (equal && HasConverged()) return true;
    harness.RunFor(1ms);
  }
  return Need(false, "all nodes agree on the log");
}

bool Run::WaitForLeader(const ClusterHarness::Condition& acceptable, const std::string& what) {
  return Need(harness.RunUntil([&] { return harness.leader() >= 0 && acceptable(); }, kTimeout), what);
}

// ---- Clients -------------------------------------------------------------------------------------------------------

Run::Operations Run::Ask(int node, const std::string& key, const std::string& value, int count, Duration every) {
  Operations writes;
  for (int i = 1; i <= count; ++i) {
    writes.push_back(clients.Put(node, absl::StrCat(key, i), value, 3 * kTimeout));
    harness.RunFor(every);
  }
  return writes;
}

bool Run::PutAndWait(int node, const std::string& key, const std::string& value) {
  const size_t put = clients.Put(node, key, value, kTimeout);
  harness.RunUntil([&] { return clients.answered(put); }, kTimeout);
  return Need(clients.succeeded(put), absl::StrCat(harness.id(node), " acknowledges ", key));
}

bool Run::Put(int node, const std::string& key, const std::string& value, int from, int to) {
  for (int i = from; i <= to; ++i) {
    if (!PutAndWait(node, absl::StrCat(key, i), value)) return false;
  }
  return true;
}

bool Run::CommitUpTo(int node, Index index) {
  const Index last = harness.status(node).last_index;
  if (!Need(last < index, "the log is not longer than the scenario requires")) return false;
  if (!Put(node, "k", "v", static_cast<int>(last.value) + 1, static_cast<int>(index.value))) return false;
  return Need(harness.status(node).commit_index == index,
              absl::StrCat(harness.id(node), " has committed index ", index.value, ", and nothing after it"));
}

bool Run::RepeatUnacknowledged(const Operations& writes) {
  if (!Need(harness.RunUntil([&] { return AllAnswered(writes); }, 3 * kTimeout), "every client gets a response"))
    return false;
  const int leader = harness.leader();
  if (!Need(leader >= 0, "there is a leader at which clients can repeat their writes")) return false;
  return std::ranges::all_of(writes, [&](size_t write) {
    const Operation put = clients.operation(write);
    return clients.succeeded(write) || PutAndWait(leader, put.key, put.value.value_or(""));
  });
}

bool Run::Get(const std::string& key) {
  const int leader = harness.leader();
  if (!Need(leader >= 0, absl::StrCat("there is a leader that can be asked for ", key))) return false;
  const size_t get = clients.Get(leader, key, kReadTimeout);
  harness.RunUntil([&] { return clients.answered(get); }, kReadTimeout);
  return Need(clients.succeeded(get), absl::StrCat(harness.id(leader), " answers the read of ", key));
}

int Run::CountAcknowledged(const Operations& operations) const {
  return static_cast<int>(std::count_if(operations.begin(), operations.end(),
                                        [this](size_t operation) { return clients.succeeded(operation); }));
}

bool Run::AllAnswered(const Operations& operations) const {
  return std::all_of(operations.begin(), operations.end(),
                     [this](size_t operation) { return clients.answered(operation); });
}

int Run::CountIn(const Entries& log, const Operations& operations) const {
  return static_cast<int>(std::count_if(operations.begin(), operations.end(), [&](size_t number) {
    const Operation& put = clients.operation(number);
    const std::string command = PutCommand(put.key, put.value.value_or(""));
    return std::any_of(log.begin(), log.end(), [&](const Entry& entry) { return entry.data.view() == command; });
  }));
}

// ---- Checks at the end of a run ------------------------------------------------------------------------------------

void Run::Examine() {
  inject.HealNetwork();
  if (!Assemble()) return;
  ReadBack(harness.leader());
  NodeLogs logs;
  for (int node = 0; node < harness.size(); ++node) logs.emplace_back(harness.id(node), harness.LogOf(node));
  anomalies_ = CheckFinalGuarantees(clients.history(), clients.acknowledged(), logs);
  std::erase_if(anomalies_, [](const Anomaly& checked) { return checked.evidence.empty(); });
  if (!harness.violation().empty()) anomalies_.push_back({kRaftSafety, {{harness.violation(), {}}}});
}

void Run::ReadBack(int leader) {
  Operations reads;
  for (const std::string& key : clients.keys()) reads.push_back(clients.Get(leader, key, kReadTimeout));
  harness.RunUntil([&] { return AllAnswered(reads); }, kReadTimeout);
  Need(CountAcknowledged(reads) == static_cast<int>(reads.size()),
       "the leader answers every read after all faults are healed");
}

}  // namespace raftly
