#include "chaos/harness/fault_injector.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "raft/storage/wal/wal_record.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

absl::Status WriteFully(FileSystem& disk, const std::string& path, std::string_view contents) {
  auto file = disk.Open(path);
  if (!file.ok()) return file.status();
  absl::Status status = (*file)->WriteAt(0, contents);
  if (status.ok()) status = (*file)->Truncate(contents.size());
  if (status.ok()) status = (*file)->Sync();
  return status;
}

// Returns the offset at which the last valid log record ends.
size_t EndOfRecords(std::string_view bytes) {
  uint64_t end = 0;
  while (const auto frame = wal::ReadFrame(bytes, end)) {
    if (!wal::ChecksumMatches(*frame)) break;
    end += frame->size;
  }
  return end;
}

std::string ReadLog(ClusterHarness& harness, int node) {
  RAFTLY_CHECK(!harness.up(node), "a node must be down while its log is modified");
  auto bytes = harness.disk(node).Read(harness.WalPath(node));
  RAFTLY_CHECK(bytes.ok(), "cannot read the log of a stopped node");
  return *std::move(bytes);
}

std::string Milliseconds(Duration duration) { return absl::StrCat(duration / std::chrono::milliseconds(1), " ms"); }

}  // namespace

// ---- Handles -------------------------------------------------------------------------------------------------------

FaultInjector::Fault& FaultInjector::Fault::operator=(Fault&& other) noexcept {
  if (this == &other) return *this;
  (void)Heal();
  state_ = std::move(other.state_);
  return *this;
}

absl::Status FaultInjector::Fault::Heal() {
  if (!active()) return absl::OkStatus();
  return std::exchange(state_->undo, nullptr)();
}

void FaultInjector::Fault::HealAfter(Duration delay) {
  if (!active()) return;
  state_->harness.After(delay, [weak = std::weak_ptr(state_)] {
    if (auto state = weak.lock()) (void)Fault(std::move(state)).Heal();
  });
}

FaultInjector::Fault FaultInjector::Begin(const std::string& name, bool of_network,
                                          absl::AnyInvocable<absl::Status()> undo) {
  harness_.Note(absl::StrCat("fault: ", name));
  auto state = std::make_shared<State>(State{harness_, std::move(undo)});
  if (of_network) network_.push_back(state);
  return Fault(std::move(state));
}

void FaultInjector::NoteHealed(ClusterHarness& harness, const std::string& name) {
  harness.Note(absl::StrCat("healed: ", name));
}

// ---- The network ---------------------------------------------------------------------------------------------------

FaultInjector::Fault FaultInjector::Install(const std::string& name, std::vector<Rules> rules) {
  std::vector<std::pair<int, std::string>> installed;
  for (Rules& on_node : rules) {
    const auto ids = harness_.rules(on_node.node).Install(std::move(on_node.rules));
    RAFTLY_CHECK(ids.ok(), "the network rejected a rule of the fault injector");
    for (const std::string& id : *ids) installed.emplace_back(on_node.node, id);
  }
  return Begin(name, true, [&harness = harness_, name, installed = std::move(installed)] {
    NoteHealed(harness, name);
    for (const auto& [node, id] : installed) harness.rules(node).Remove(id);
    return absl::OkStatus();
  });
}

// Cuts `node` off from all its peers. Both ends of each link drop messages, so that those already in flight are lost
// too.
FaultInjector::Fault FaultInjector::Isolate(int node) {
  std::vector<Rules> rules = {{node, {Rule{.action = Drop{}}}}};
  for (int other = 0; other < harness_.size(); ++other) {
    if (other == node) continue;
    rules.push_back({other,
                     {Rule{.from_node = harness_.id(node), .to_node = harness_.id(other), .action = Drop{}},
                      Rule{.from_node = harness_.id(other), .to_node = harness_.id(node), .action = Drop{}}}});
  }
  return Install(absl::StrCat("isolation of ", harness_.id(node)), std::move(rules));
}

FaultInjector::Fault FaultInjector::Partition(int a, int b) {
  const std::vector<Rule> both = {Rule{.from_node = harness_.id(a), .to_node = harness_.id(b), .action = Drop{}},
                                  Rule{.from_node = harness_.id(b), .to_node = harness_.id(a), .action = Drop{}}};
  return Install(absl::StrCat("partition between ", harness_.id(a), " and ", harness_.id(b)), {{a, both}, {b, both}});
}

FaultInjector::Fault FaultInjector::OneWay(int from, int to) {
  const std::vector<Rule> way = {Rule{.from_node = harness_.id(from), .to_node = harness_.id(to), .action = Drop{}}};
  return Install(absl::StrCat("one-way partition from ", harness_.id(from), " to ", harness_.id(to)),
                 {{from, way}, {to, way}});
}

// Delays the messages to and from `node`. One network rule on `node` covers both directions, so its peers need none.
FaultInjector::Fault FaultInjector::Delay(int node, Duration delay, Duration jitter) {
  return Install(
      absl::StrCat("delay of ", Milliseconds(delay), " +- ", Milliseconds(jitter), " at ", harness_.id(node)),
      {{node, {Rule{.action = raftly::Delay{delay, jitter}}}}});
}

FaultInjector::Fault FaultInjector::Loss(int node, double rate) {
  return Install(absl::StrCat("loss of ", rate, " at ", harness_.id(node)),
                 {{node, {Rule{.action = raftly::Loss{rate}}}}});
}

void FaultInjector::HealNetwork() {
  for (const auto& weak : std::exchange(network_, {})) {
    if (auto state = weak.lock()) (void)Fault(std::move(state)).Heal();
  }
}

// ---- Processes and disks -------------------------------------------------------------------------------------------

FaultInjector::Fault FaultInjector::Crash(int node) {
  harness_.Crash(node);
  const std::string name = absl::StrCat("crash of ", harness_.id(node));
  return Begin(name, false, [&harness = harness_, name, node] {
    if (harness.up(node)) return absl::OkStatus();
    NoteHealed(harness, name);
    return harness.Start(node);
  });
}

FaultInjector::Fault FaultInjector::TearTail(int node, const Entry& entry, size_t kept) {
  std::string record;
  wal::AppendEntry(record, entry);
  RAFTLY_CHECK(kept < record.size(), "a torn record must be shorter than the whole record");
  const std::string before = ReadLog(harness_, node);
  const size_t end = EndOfRecords(before);
  std::string written;
  wal::AppendMarker(written, {.offset = end, .synced_to = end});  // as in every batch
  written.append(record, 0, kept);
  std::string after = before;
  after.resize(std::max<size_t>(before.size(), end + wal::kMarkerRecordBytes + record.size()));
  after.replace(end, written.size(), written);
  return Overwrite(
      absl::StrCat("torn write of ", kept, " bytes at offset ", end, " on the disk of ", harness_.id(node)), node,
      before, after);
}

FaultInjector::Fault FaultInjector::FlipByte(int node, uint64_t offset) {
  const std::string before = ReadLog(harness_, node);
  RAFTLY_CHECK(offset < before.size(), "the byte to flip must be within the log");
  std::string after = before;
  after[offset] = static_cast<char>(~after[offset]);
  return Overwrite(absl::StrCat("flipped byte at offset ", offset, " on the disk of ", harness_.id(node)), node, before,
                   after);
}

FaultInjector::Fault FaultInjector::Overwrite(const std::string& name, int node, const std::string& before,
                                              const std::string& after) {
  RAFTLY_CHECK(WriteFully(harness_.disk(node), harness_.WalPath(node), after).ok(), "cannot write the modified log");
  return Begin(name, false, [&harness = harness_, name, node, before, after]() -> absl::Status {
    if (harness.up(node)) return absl::OkStatus();
    const auto now = harness.disk(node).Read(harness.WalPath(node));
    if (!now.ok() || *now != after) return now.status();
    NoteHealed(harness, name);
    return WriteFully(harness.disk(node), harness.WalPath(node), before);
  });
}

size_t FaultInjector::RecordBytes(const Entry& entry) {
  std::string record;
  wal::AppendEntry(record, entry);
  return record.size();
}

}  // namespace raftly
