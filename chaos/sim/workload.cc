#include "chaos/sim/workload.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/checkers/operation_text.h"
#include "raft/adapter/envelope.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Outcome = sim::Operation::Outcome;

// The client that only writes gives up if the application offers it this many reads in a row.
constexpr int kMaxReadsInARow = 10'000;

}  // namespace

// A client that runs one operation at a time. It retries an operation until it gets a response or its timeout expires.
// A write of unknown outcome is retried only if its request allows that.
class Workload::Client {
 public:
  Client(Workload& workload, int number) : workload_(workload), number_(number) {}

  void Think();
  const sim::Operation* open() const { return in_progress_ ? &operation_ : nullptr; }

 private:
  Random& random() { return workload_.scheduler_.random(); }
  // A planned operation has a generator of its own, so that removing other operations from the plan does not change it.
  Random& choices() { return planned_random_ ? *planned_random_ : random(); }
  SimCluster& cluster() { return workload_.cluster_; }
  Time now() const { return workload_.scheduler_.now(); }
  void After(Duration delay, Task task) { workload_.scheduler_.At(now() + delay, kActor + number_, std::move(task)); }
  // Runs `task` after the network delay between client and node.
  void Travel(Task task) { After(random().Between(50us, 1ms), std::move(task)); }

  void StartOperation();
  std::optional<sim::Request> NextRequest();
  bool retries() const { return operation_.request.retry; }
  Duration Timeout() const;
  void Try();
  void Arrive(uint64_t attempt);
  void Propose(uint64_t attempt);
  std::string EntryFor(const std::string& command) const;
  void OnProposed(uint64_t attempt, const absl::StatusOr<Applied>& applied);
  void OnRead(uint64_t attempt, const absl::StatusOr<std::string>& response);
  void OnTimeout(uint64_t attempt);
  void Uncertain();
  void TryElsewhere(const NodeId& hint);
  void Finish(Outcome outcome);

  static constexpr Actor kActor = 5000;

  Workload& workload_;
  const int number_;
  size_t next_planned_ = 0;  // an index into Settings::operations
  std::optional<Random> planned_random_;
  sim::Operation operation_;
  bool uncertain_ = false;
  bool in_progress_ = false;
  int node_ = 0;
  Time deadline_{};
  uint64_t attempt_ = 0;  // number of the current attempt; responses to earlier attempts are ignored
};

void Workload::Client::Think() {
  const Settings& settings = workload_.settings_;
  if (!settings.operations) {
    return After(random().Between(settings.think / 5, settings.think * 9 / 5), [this] { StartOperation(); });
  }
  while (next_planned_ < settings.operations->size()) {
    const PlannedOperation& planned = (*settings.operations)[next_planned_++];
    if (planned.client != number_ || Time(planned.at) < now()) continue;
    planned_random_.emplace(Mix64(static_cast<uint64_t>(planned.at.count() + number_)));
    return After(Time(planned.at) - now(), [this] { StartOperation(); });
  }
}

void Workload::Client::StartOperation() {
  if (workload_.ending_) return;
  std::optional<sim::Request> request = NextRequest();
  if (!request) return;
  operation_ = {
      .number = ++workload_.operation_count_, .client = number_, .request = *std::move(request), .invoked = now()};
  if (!operation_.request.is_read)
    workload_.attempts_[operation_.number].committed_before = cluster().safety_checker().highest_commit();
  uncertain_ = false;
  in_progress_ = true;
  deadline_ = now() + workload_.settings_.client_timeout;
  // Sometimes switch to a random node, so that deposed leaders also receive requests.
  if (planned_random_ || random().Chance(150))
    node_ = static_cast<int>(choices().Below(static_cast<uint64_t>(cluster().size())));
  if (SimObserver* observer = cluster().observer()) observer->OnCall(node_, operation_);
  Try();
}

// Asks the application for a request. Fails the run and returns nullopt if the application supplies no usable request.
std::optional<sim::Request> Workload::Client::NextRequest() {
  // One client only writes. The simulator checks that the cluster keeps committing, and that needs a supply of writes.
  const sim::Client client{.id = number_,
                           .operation = workload_.operation_count_ + 1,
                           .only_writes = number_ == workload_.settings_.clients,
                           .is_planned = planned_random_.has_value()};
  for (int reads = 0; reads < kMaxReadsInARow; ++reads) {
    sim::Request request = cluster().application().NextRequest(choices(), client);
    if (request.is_read && client.only_writes) continue;
    if (request.is_read || !request.command.empty()) return request;
    cluster().ReportViolation({.kind = Violation::kEmptyCommand, .key = "NextRequest"});
    return std::nullopt;
  }
  cluster().ReportViolation({.kind = Violation::kOnlyReads});
  return std::nullopt;
}

// Returns how long the client waits for the response to one attempt.
Duration Workload::Client::Timeout() const {
  const Duration left = deadline_ - now();
  const Settings& settings = workload_.settings_;
  return std::max(retries() ? std::min(left, settings.client_timeout / 3) : left, Duration(1ms));
}

void Workload::Client::Try() {
  const uint64_t attempt = ++attempt_;
  Travel([this, attempt] { Arrive(attempt); });
  After(Timeout(), [this, attempt] { OnTimeout(attempt); });
}

void Workload::Client::Arrive(uint64_t attempt) {
  if (attempt != attempt_ || !in_progress_) return;
  if (!cluster().up(node_)) return Travel([this, attempt] { OnProposed(attempt, NotLeaderError("")); });
  if (!operation_.request.is_read) return Propose(attempt);
  cluster().Read(node_, operation_.request.command, Timeout(), [this, attempt](absl::StatusOr<std::string> response) {
    Travel([this, attempt, response = std::move(response)] { OnRead(attempt, response); });
  });
}

void Workload::Client::Propose(uint64_t attempt) {
  const auto respond = [this, attempt](absl::StatusOr<Applied> applied) {
    Travel([this, attempt, applied = std::move(applied)] { OnProposed(attempt, applied); });
  };
  const sim::Proposal proposal =
      cluster().application().BeforePropose(cluster().machine(node_), operation_.request.command);
  if (proposal.response) return respond(Applied{.at = {}, .result = *proposal.response});
  if (proposal.command.empty()) {
    return cluster().ReportViolation({.kind = Violation::kEmptyCommand, .key = "BeforePropose"});
  }
  const std::string entry = cluster().has_request_ids(node_) ? EntryFor(proposal.command) : proposal.command;
  std::vector<uint64_t>& hashes = workload_.attempts_[operation_.number].hashes;
  // Without Request::retry, a client makes another attempt only if the previous attempt certainly failed.
  if (!retries()) hashes.clear();
  hashes.push_back(HashOf(entry));
  workload_.attempts_[operation_.number].has_request_id = retries() && cluster().has_request_ids(node_);
  // A real node starts the deadline of a request when it reads the request from its socket, which is after the pause.
  const Duration in_socket = cluster().paused(node_) ? workload_.settings_.long_pause : Duration(0);
  cluster().Propose(node_, entry, in_socket + Timeout(), respond);
}

// Does what Node::Propose does with a request id.
std::string Workload::Client::EntryFor(const std::string& command) const {
  const Index committed = workload_.attempts_.at(operation_.number).committed_before;
  const std::string id = retries() ? MakeRequestId(committed, absl::StrCat(operation_.number)) : "";
  const Envelope envelope{command, id, workload_.settings_.remembered_requests};
  return NeedsEnvelope(envelope) ? EncodeEnvelope(envelope) : command;
}

void Workload::Client::OnProposed(uint64_t attempt, const absl::StatusOr<Applied>& applied) {
  if (attempt != attempt_ || !in_progress_) return;
  if (applied.ok()) {
    operation_.response = applied->result;
    if (applied->at.index) operation_.index = applied->at.index;
    return Finish(Outcome::kOk);
  }
  const absl::Status& status = applied.status();
  const bool certainly_not = absl::IsFailedPrecondition(status) || absl::IsAborted(status) ||
                             absl::IsResourceExhausted(status) || absl::IsUnimplemented(status);
  if (certainly_not || operation_.request.is_read) return TryElsewhere(LeaderHint(status));
  // The write's outcome is unknown. The linearizability checker can handle only a limited number of such writes, and a
  // broken connection would produce many in a short time. So let the client wait for this write's timeout before it
  // continues.
  if (workload_.settings_.ordered_connections && !retries()) return;
  Uncertain();
}

// Handles an attempt that may or may not have taken effect. Only a request with Request::retry is repeated, because
// any other write could be applied twice.
void Workload::Client::Uncertain() {
  uncertain_ = true;
  if (retries() && now() < deadline_) return TryElsewhere({});
  Finish(Outcome::kUnknown);
}

void Workload::Client::OnRead(uint64_t attempt, const absl::StatusOr<std::string>& response) {
  if (attempt != attempt_ || !in_progress_) return;
  if (!response.ok()) return TryElsewhere(LeaderHint(response.status()));
  operation_.response = *response;
  Finish(Outcome::kOk);
}

void Workload::Client::OnTimeout(uint64_t attempt) {
  if (attempt != attempt_ || !in_progress_) return;
  node_ = static_cast<int>(random().Below(static_cast<uint64_t>(cluster().size())));
  Uncertain();
}

void Workload::Client::TryElsewhere(const NodeId& hint) {
  const int hinted = cluster().IndexOf(hint);
  node_ = hinted >= 0 ? hinted : static_cast<int>(random().Below(static_cast<uint64_t>(cluster().size())));
  const uint64_t attempt = ++attempt_;
  After(random().Between(2ms, 60ms), [this, attempt] {
    if (attempt != attempt_ || !in_progress_) return;
    if (now() >= deadline_) return Finish(uncertain_ ? Outcome::kUnknown : Outcome::kFailed);
    Try();
  });
}

void Workload::Client::Finish(Outcome outcome) {
  in_progress_ = false;
  operation_.outcome = outcome;
  operation_.returned = now();
  if (outcome != Outcome::kUnknown && !workload_.attempts_[operation_.number].has_request_id)
    workload_.attempts_.erase(operation_.number);
  cluster().Require(cluster().application().OnCompleted(operation_));
  if (outcome == Outcome::kOk && cluster().tracing())
    cluster().LogTrace(OperationText(cluster().application(), operation_));
  if (SimObserver* observer = cluster().observer()) observer->OnAnswer(node_, operation_);
  workload_.history_.push_back(operation_);
  Think();
}

Workload::Workload(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings)
    : scheduler_(scheduler), cluster_(cluster), settings_(settings) {
  for (int i = 0; i <= settings.clients; ++i) clients_.push_back(std::make_unique<Client>(*this, i));
}
Workload::~Workload() = default;

void Workload::Begin() {
  for (auto& client : clients_) client->Think();
  if (settings_.large_value_bytes > 0) ScheduleLargeValue();
}

// Schedules the next write of a large value. On average, these writes use at most an eighth of the network bandwidth.
// They are not recorded for the linearizability check, because no client reads what they write.
void Workload::ScheduleLargeValue() {
  // Estimate the time to replicate one large value. Allow one extra disk access per node, because the leader may have
  // to reread the value from its log.
  const Duration cost =
      TransferTime(settings_, settings_.large_value_bytes) + settings_.nodes * settings_.disks.sync_high;
  const Duration interval = std::max<Duration>(8 * cost, 1s);
  scheduler_.At(scheduler_.now() + scheduler_.random().Between(Duration(0), 2 * interval), kEnvironment, [this] {
    if (ending_) return;
    if (const int leader = cluster_.leader(); leader >= 0) {
      const std::optional<std::string> command = cluster_.application().LargeWrite(settings_.large_value_bytes);
      if (command) cluster_.Propose(leader, *command, settings_.client_timeout, [](const auto&) {});
    }
    ScheduleLargeValue();
  });
}

sim::History Workload::history() const {
  sim::History history = history_;
  for (const auto& client : clients_) {
    if (client->open() != nullptr) history.push_back(*client->open());
  }
  FindUnknownWritesInLog(history);
  FindFirstAttemptsInLog(history);
  return history;
}

// A write with a request id takes effect in its first committed attempt. The history shows it as a single write at that
// index, because the linearizability checker may give up if it has to search for the order of the writes.
void Workload::FindFirstAttemptsInLog(sim::History& history) const {
  const SafetyChecker& log = cluster_.safety_checker();
  for (sim::Operation& operation : history) {
    const auto found = attempts_.find(operation.number);
    if (found == attempts_.end() || !found->second.has_request_id || operation.outcome == Outcome::kFailed) continue;
    const Attempts& attempts = found->second;
    // Beyond this index, the cluster may have refused the first attempt because its id was too old.
    const Index last = operation.outcome == Outcome::kOk ? operation.index.value_or(Index{})
                                                         : attempts.committed_before + settings_.remembered_requests;
    const Index first = std::max(attempts.committed_before + 1, log.first_index());
    for (Index index = first; index <= std::min(last, log.highest_commit()); ++index) {
      if (std::ranges::count(attempts.hashes, log.CommittedHash(index)) == 0) continue;
      operation.index = index;
      operation.request.retry = false;
      break;
    }
  }
}

// Sets Operation::index for the writes of unknown outcome. Otherwise the linearizability checker would have to try
// every subset of these writes. The writes are matched in the order in which they began. Each gets the first unclaimed
// entry that has its command and was committed after the write began. That choice is safe, because a write of unknown
// outcome has no end time. A write with Request::retry that is found in the log gets no index, because any of its
// attempts may have taken effect.
void Workload::FindUnknownWritesInLog(sim::History& history) const {
  std::set<Index> claimed;
  std::map<uint64_t, sim::Operation*> unknown;  // sorted by number, which is the order of the calls
  for (sim::Operation& operation : history) {
    if (operation.index) claimed.insert(*operation.index);
    if (operation.outcome == Outcome::kUnknown && !operation.request.is_read) unknown[operation.number] = &operation;
  }
  const SafetyChecker& log = cluster_.safety_checker();
  std::set<std::pair<uint64_t, Index>> unclaimed;  // the hash of each entry's command, and the entry's index
  for (Index index = log.first_index(); index <= log.highest_commit(); ++index) {
    if (!claimed.contains(index)) unclaimed.emplace(log.CommittedHash(index), index);
  }
  for (const auto& [number, operation] : unknown) {
    const Attempts& attempts = attempts_.at(number);
    std::vector<Index>& found = operation->attempts;
    for (const uint64_t hash : attempts.hashes) {
      auto entry = unclaimed.upper_bound({hash, attempts.committed_before});
      if (operation->request.retry) {
        for (; entry != unclaimed.end() && entry->first == hash; ++entry) found.push_back(entry->second);
      } else if (entry != unclaimed.end() && entry->first == hash) {
        found = {entry->second};
        unclaimed.erase(entry);
      }
    }
    std::ranges::sort(found);
    if (found.empty()) {
      operation->index = Index{0};
    } else if (!operation->request.retry) {
      operation->index = found.front();
    }
  }
}

int Workload::SucceededSince(Time since) const {
  return static_cast<int>(std::count_if(history_.begin(), history_.end(), [&](const sim::Operation& operation) {
    const bool committed = operation.outcome == Outcome::kOk && operation.index;
    return operation.invoked >= since && committed && cluster_.application().Succeeded(operation);
  }));
}

}  // namespace raftly
