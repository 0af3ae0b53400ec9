#include "chaos/trace/replayed_cluster.h"

#include <algorithm>

#include "chaos/trace/result.h"
#include "chaos/trace/wording.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr const char* kSlowDiskFault = "slow disk";
constexpr const char* kCorruptDiskFault = "corrupt disk";
constexpr const char* kNoIntactCopyFault = "finds no intact copy";
constexpr const char* kCorruptMemoryFault = "corrupt memory";

// Removes the entries from `index` on, and returns them.
std::vector<ViewEntry> TakeFrom(NodeView& node, uint64_t index) {
  const auto first =
      std::partition_point(node.log.begin(), node.log.end(), [&](const ViewEntry& one) { return one.index < index; });
  std::vector<ViewEntry> taken(first, node.log.end());
  node.log.erase(first, node.log.end());
  node.commit = std::min(node.commit, node.last());
  node.durable = std::min(node.durable, node.last());
  return taken;
}

void EndSync(NodeView& node, ViewEntry::Copy result) {
  for (auto entry = node.log.rbegin(); entry != node.log.rend() && entry->copy == ViewEntry::Copy::kAwaitsSync; ++entry)
    entry->copy = result;
}

void SetTerm(NodeView& node, uint64_t term) {
  if (std::exchange(node.term, term) != term) node.vote.clear();
}

// Replaces the node's log with the one that it found on its disk at a restart. Returns the entries that the restart has
// lost: those of the old log and of `lost` that the node no longer holds.
std::vector<ViewEntry> ApplyRecovery(NodeView& node, const TraceEvent& event, std::vector<ViewEntry> lost) {
  lost.insert(lost.end(), node.log.begin(), node.log.end());
  node.log = EntriesOf(event);
  node.has_started = node.up = true;
  node.term = event.Get(field::kTerm);
  node.vote = event.Get(field::kVotedFor);
  node.commit = node.base;
  node.durable = node.last();
  std::erase_if(lost, [&](const ViewEntry& entry) { return node.Holds(entry); });
  return lost;
}

std::vector<ViewEntry> ApplyProcess(NodeView& node, const std::string& what) {
  node.paused = what == "paused";
  if (what == "paused" || what == "resumed") return {};
  node.up = what == "started";
  node.has_started = true;
  if (node.up) return {};
  if (what == "power_lost") EndSync(node, ViewEntry::Copy::kDropped);
  node.role = Role::kFollower;
  node.faults.erase(kCorruptMemoryFault);
  node.faults.erase(kNoIntactCopyFault);
  if (what != "lost_directory") return {};
  node.base = 0;
  node.compacted.clear();
  node.faults.erase(kCorruptDiskFault);
  SetTerm(node, 0);
  return TakeFrom(node, 0);
}

// Returns the entries of `node` up to the entry with this index and term. Returns nothing if the node lacks that entry.
std::set<ViewEntry> EntriesThrough(const NodeView& node, uint64_t index, uint64_t term) {
  std::set<ViewEntry> entries(node.compacted.begin(), node.compacted.lower_bound({index + 1, 0, ""}));
  for (const ViewEntry& entry : node.log) {
    if (entry.index <= index) entries.insert(entry);
  }
  if (!entries.empty() && (entries.rbegin()->index != index || entries.rbegin()->term != term)) entries.clear();
  return entries;
}

std::vector<ViewEntry> ApplyToNode(NodeView& node, const TraceEvent& event, bool knows_disks) {
  const EventType type = event.type;
  if (type == EventType::kProcess) return ApplyProcess(node, event.Get(field::kWhat));
  if (type == EventType::kCut) return TakeFrom(node, event.Get(field::kFromIndex));
  if (type == EventType::kLog) {
    for (ViewEntry& entry : EntriesOf(event)) {
      if (knows_disks) entry.copy = ViewEntry::Copy::kAwaitsSync;
      node.log.push_back(std::move(entry));
    }
  } else if (type == EventType::kCommit) {
    node.commit = event.Get(field::kIndex);
  } else if (type == EventType::kDurable) {
    node.durable = event.Get(field::kIndex);
  } else if (type == EventType::kDisk && event.Get(field::kWhat) != "found_unsynced") {
    EndSync(node, event.Get(field::kWhat) == "synced" ? ViewEntry::Copy::kOnDisk : ViewEntry::Copy::kDropped);
  } else if (type == EventType::kTerm || type == EventType::kVote) {
    SetTerm(node, event.Get(field::kTerm));
    if (type == EventType::kVote) node.vote = event.Get(field::kFor);
  } else if (type == EventType::kRole) {
    SetTerm(node, event.Get(field::kTerm));
    for (const Role role : {Role::kFollower, Role::kPreCandidate, Role::kCandidate, Role::kLeader}) {
      if (event.Get(field::kRole) == ToString(role)) node.role = role;
    }
  } else if (type == EventType::kCampaign && event.Get(field::kRole) == ToString(Role::kCandidate)) {
    SetTerm(node, event.Get(field::kTerm));
    node.vote = node.id;
  } else if (type == EventType::kMembers) {
    const std::set<NodeId> voters = event.Get(field::kVoters), learners = event.Get(field::kLearners);
    node.voters.assign(voters.begin(), voters.end());
    node.learners.assign(learners.begin(), learners.end());
    const std::set<NodeId> outgoing = event.Get(field::kOutgoing);
    node.outgoing.assign(outgoing.begin(), outgoing.end());
  } else if (type == EventType::kLoaded) {
    node.faults.erase(kCorruptMemoryFault);
  } else if (type == EventType::kRepair && event.Get(field::kPlace) == "disk") {
    node.faults.erase(kCorruptDiskFault);
    node.faults.erase(kNoIntactCopyFault);
    if (event.Get(field::kWhat) == "waits") node.faults.insert(kNoIntactCopyFault);
  }
  return {};
}

}  // namespace

std::string EntryLabel(const ViewEntry& entry) {
  if (entry.is_write()) return WriteLabel(entry.label, entry.command);
  return entry.kind == EntryKind::kNoOp ? "" : entry.kind == EntryKind::kClock ? "clock" : "members";
}

std::string CallLabel(const TraceEvent& call) { return WriteLabel(call.Get(field::kLabel), call.Get(field::kText)); }

std::vector<ViewEntry> EntriesOf(const TraceEvent& event) {
  std::vector<ViewEntry> entries;
  for (const auto& entry : event.Get(field::kEntries)) {
    entries.push_back({entry[0].get<uint64_t>(), entry[1].get<uint64_t>(), entry[2].get<std::string>()});
    if (entry.size() > 3) entry[3].get_to(entries.back().kind);
    if (entry.size() > 4 && entries.back().is_write()) entry[4].get_to(entries.back().label);
  }
  return entries;
}

const ViewEntry* NodeView::At(uint64_t index) const {
  const auto found =
      std::partition_point(log.begin(), log.end(), [&](const ViewEntry& entry) { return entry.index < index; });
  return found != log.end() && found->index == index ? &*found : nullptr;
}

bool NodeView::Holds(const ViewEntry& entry) const {
  const ViewEntry* own = At(entry.index);
  return own != nullptr ? *own == entry : compacted.contains(entry);
}

bool NodeView::HasOnDisk(const ViewEntry& entry) const {
  const ViewEntry* own = At(entry.index);
  return Holds(entry) && (own == nullptr || own->copy == ViewEntry::Copy::kOnDisk);
}

ReplayedCluster::ReplayedCluster(const Experiment& experiment) {
  const std::vector<NodeId> ids = IdsOf(experiment);
  for (const NodeId& id : ids) {
    NodeView& node = nodes_.emplace_back();
    node.id = id;
    node.voters.assign(ids.begin(), ids.begin() + experiment.nodes);
  }
}

size_t ReplayedCluster::IndexOf(const NodeId& id) const {
  const auto found = std::find_if(nodes_.begin(), nodes_.end(), [&](const NodeView& node) { return node.id == id; });
  RAFTLY_CHECK(found != nodes_.end(), "an event of a trace must name a node of its cluster");
  return static_cast<size_t>(found - nodes_.begin());
}

std::vector<ViewEntry> ReplayedCluster::Apply(const TraceEvent& event) {
  if (event.Has(field::kNode)) {
    NodeView& node = nodes_[IndexOf(event.Get(field::kNode))];
    if (event.type == EventType::kBase) return MoveBase(node, event.Get(field::kIndex), event.Get(field::kTerm));
    if (event.type != EventType::kRecovered) return ApplyToNode(node, event, knows_disks_);
    const auto base = event.Get(field::kBase);
    std::vector<ViewEntry> lost = MoveBase(node, base.first, base.second);
    return ApplyRecovery(node, event, std::move(lost));
  }
  if (event.type == EventType::kAction) {
    ApplyAction(event);
  } else if (event.type == EventType::kLinks) {
    const auto cut = event.Get(field::kCut);
    cut_ = {cut.begin(), cut.end()};
  } else if (event.type == EventType::kHealth) {
    const std::vector<NodeId> healthy = event.Get(field::kNodes);
    healthy_ = {healthy.begin(), healthy.end()};
  } else if (event.type == EventType::kAdapter) {
    knows_disks_ = false;
  } else if (event.type == EventType::kClosing) {
    for (NodeView& node : nodes_) {
      node.faults.erase(kDiskFullFault);
      node.faults.erase(kSlowDiskFault);
    }
  }
  return {};
}

// Makes the node's log start after the entry with this index and term, as a snapshot does. Returns the discarded
// entries that the snapshot does not contain.
std::vector<ViewEntry> ReplayedCluster::MoveBase(NodeView& node, uint64_t index, uint64_t term) {
  const ViewEntry* last = node.At(index);
  std::vector<ViewEntry> lost;
  if (last != nullptr && last->term == term) {
    const auto end = node.log.begin() + (last - node.log.data()) + 1;
    node.compacted.insert(node.log.begin(), end);
    node.log.erase(node.log.begin(), end);
  } else if (index != node.base) {
    // The snapshot comes from another node, or a restart has brought back an older snapshot.
    std::set<ViewEntry> compacted;
    for (const NodeView& other : nodes_) {
      if (compacted.empty()) compacted = EntriesThrough(other, index, term);
    }
    node.compacted = std::move(compacted);
    lost = std::exchange(node.log, {});
    std::erase_if(lost, [&](const ViewEntry& entry) { return node.compacted.contains(entry); });
  }
  node.base = index;
  node.commit = std::max(node.commit, index);
  return lost;
}

void ReplayedCluster::ApplyAction(const TraceEvent& event) {
  const std::vector<NodeId> targets = event.Get(field::kNodes);
  if (targets.empty()) return;
  std::set<std::string>& faults = nodes_[IndexOf(targets.front())].faults;
  const auto set = [&](const char* fault, bool active) {
    faults.erase(fault);
    if (active) faults.insert(fault);
  };
  const std::string what = event.Get(field::kDo);
  if (what == "full_disk") set(kDiskFullFault, event.Get(field::kFull));
  if (what == "slow_disk") set(kSlowDiskFault, event.Get(field::kMs) > 0);
  if (what == "flip_bit" || what == "bad_sector") set(kCorruptDiskFault, true);
  if (what == "flip_memory") set(kCorruptMemoryFault, true);
  if (what == "clock_skew") {
    set("slow clock", event.Get(field::kPpm) < 0);
    set("fast clock", event.Get(field::kPpm) > 0);
  }
}

const NodeView* ReplayedCluster::leader() const {
  const NodeView* leader = nullptr;
  for (const NodeView& node : nodes_) {
    if (node.leads() && (leader == nullptr || node.term >= leader->term)) leader = &node;
  }
  return leader;
}

std::vector<NodeId> ReplayedCluster::Holders(const ViewEntry& entry) const {
  std::vector<NodeId> holders;
  for (const NodeView& node : nodes_) {
    if (node.Holds(entry)) holders.push_back(node.id);
  }
  return holders;
}

}  // namespace raftly
