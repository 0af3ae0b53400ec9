#include "chaos/kv/watch_checker.h"

namespace raftly {
namespace {

constexpr int kEntriesPerNode = 50;  // the simulated watch client switches nodes after this many entries
// The simulated watch client leaves a stalled node and watches another one. A node counts as stalled if it applies
// nothing while the other nodes together apply this many entries.
constexpr int kMaxLag = 200;
// How often, in log entries, the simulated watch client's copy of the key-value store is compared with a node's.
constexpr uint64_t kCompareEvery = 8;

}  // namespace

bool WatchChecker::FollowsNode(int node_index) {
  if (node_index == followed_node_) {
    lag_ = 0;
    --entries_until_switch_;
    return true;
  }
  if (entries_until_switch_ > 0 && ++lag_ < kMaxLag) return false;
  followed_node_ = node_index;
  entries_until_switch_ = kEntriesPerNode;
  lag_ = 0;
  return true;
}

void WatchChecker::OnApplied(int node_index, const Entry& entry, const KvMachine& machine) {
  if (!FollowsNode(node_index)) return;
  const ChangePosition end{entry.index + 1};
  const ChangeLog::Batch run = machine.store().changes().Read(next_, end, "", SIZE_MAX, SIZE_MAX);
  if (run.gone) {
    copy_ = ListOf(machine);
    next_ = end;
    return;
  }
  for (const Change& change : run.changes) Receive(change);
  next_ = run.next;
  // Check that a watch client ends up with the same data as the node. `copy_` is the data of such a client, built from
  // the reported changes. Compare only once per kCompareEvery entries, and only if both are at the same log position.
  if (next_ != end || entry.index.value % kCompareEvery != 0 || copy_ == ListOf(machine)) return;
  report_violation_({.kind = Violation::kWatcherDiffers, .index = entry.index});
  copy_ = ListOf(machine);
}

void WatchChecker::Receive(const Change& change) {
  ++changes_received_;
  if (PositionBefore(change) < next_) {
    report_violation_({.kind = Violation::kChangeOutOfOrder, .index = change.index, .key = change.key});
  }
  next_ = PositionAfter(change);
  if (change.value) {
    copy_[change.key] = {std::string(change.value->view()), change.index};
  } else if (copy_.erase(change.key) == 0) {
    report_violation_({.kind = Violation::kAbsentKeyDeleted, .index = change.index, .key = change.key});
  }
}

WatchChecker::Copy WatchChecker::ListOf(const KvMachine& machine) {
  Copy all;
  machine.store().ForEach([&](std::string_view key, const VersionedValue& found) {
    all.emplace(key, std::pair(std::string(found.value.view()), found.version));
  });
  return all;
}

}  // namespace raftly
