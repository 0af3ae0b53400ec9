#include "chaos/trace/beliefs.h"

#include <algorithm>
#include <set>
#include <vector>

#include "chaos/trace/replayed_cluster.h"

namespace raftly {
namespace {

bool IsReallyCommitted(const ReplayedCluster& view, const ViewEntry& entry) {
  const auto is_majority = [&](const std::vector<NodeId>& voters) {
    const auto copies = std::ranges::count_if(voters, [&](const NodeId& id) { return view.node(id).HasOnDisk(entry); });
    return 2 * static_cast<size_t>(copies) > voters.size();
  };
  return std::ranges::any_of(view.nodes(), [&](const NodeView& node) {
    return node.commit >= entry.index && node.Holds(entry) && is_majority(node.voters) &&
           (node.outgoing.empty() || is_majority(node.outgoing));
  });
}

}  // namespace

Beliefs FindBeliefs(const Experiment& experiment, const TraceEvents& events) {
  Beliefs beliefs;
  ReplayedCluster view(experiment);
  std::set<std::pair<uint64_t, uint64_t>> judged;
  std::vector<ViewEntry> doubtful;
  for (const TraceEvent& event : events) {
    view.Apply(event);
    if (!event.Has(field::kNode)) continue;
    std::erase_if(doubtful, [&](const ViewEntry& entry) {
      if (!IsReallyCommitted(view, entry)) return view.Holders(entry).empty();
      beliefs[{entry.index, entry.term}] = event.position + 1;
      return true;
    });
    const NodeView& node = view.node(event.Get(field::kNode));
    for (auto entry = node.log.rbegin(); entry != node.log.rend(); ++entry) {
      if (entry->index > node.commit) continue;
      if (!judged.emplace(entry->index, entry->term).second) break;
      if (IsReallyCommitted(view, *entry)) continue;
      beliefs[{entry->index, entry->term}] = std::nullopt;
      doubtful.push_back(*entry);
    }
  }
  return beliefs;
}

}  // namespace raftly
