// The state of a cluster at one moment of a run, reconstructed from the events of the trace.
//
//   ReplayedCluster view(experiment);
//   for (const TraceEvent& event : result.events) view.Apply(event);
#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "chaos/trace/experiment.h"
#include "chaos/trace/trace_event.h"

namespace raftly {

struct ViewEntry {
  uint64_t index = 0;
  uint64_t term = 0;
  std::string command;  // as the trace describes it, such as "put k=v"
  EntryKind kind = EntryKind::kWrite;
  std::string label = {};  // follows from `command`, so comparisons ignore it
  // Where a node really has its copy, whatever the node believes. Comparisons ignore this too. A failed sync drops its
  // data, so a later sync does not help.
  enum class Copy { kOnDisk, kAwaitsSync, kDropped } copy = Copy::kOnDisk;

  bool is_write() const { return kind == EntryKind::kWrite; }
  auto operator<=>(const ViewEntry& other) const {
    return std::tie(index, term, command, kind) <=> std::tie(other.index, other.term, other.command, other.kind);
  }
  bool operator==(const ViewEntry& other) const { return std::is_eq(*this <=> other); }
};
// Returns the short name of an entry, such as "k=v" or "members". The name of a no-op is empty.
std::string EntryLabel(const ViewEntry& entry);
// Returns the short name of the write in a "call" event.
std::string CallLabel(const TraceEvent& call);
// Returns the entries of a "log" or "recovered" event.
std::vector<ViewEntry> EntriesOf(const TraceEvent& event);

struct NodeView {
  NodeId id;
  bool has_started = false;
  bool up = false;
  bool paused = false;
  Role role = Role::kFollower;
  uint64_t term = 0;
  NodeId vote;
  std::vector<NodeId> voters;    // according to the node's own configuration
  std::vector<NodeId> outgoing;  // the old voters during a membership change
  std::vector<NodeId> learners;
  std::set<std::string> faults;  // short descriptions, such as "disk full"
  uint64_t base = 0;             // the last index that the node's snapshot has replaced
  // The entries after `base`. A crashed node keeps its entries here until its restart shows which of them survived.
  std::vector<ViewEntry> log;
  std::set<ViewEntry> compacted;  // the entries up to `base`
  uint64_t commit = 0;
  uint64_t durable = 0;  // the last index that the node considers durable

  bool leads() const { return up && role == Role::kLeader; }
  uint64_t last() const { return log.empty() ? base : log.back().index; }
  // Returns nullptr if the log has no entry at `index`.
  const ViewEntry* At(uint64_t index) const;
  // Whether `entry` is in the log or in the snapshot.
  bool Holds(const ViewEntry& entry) const;
  bool HasOnDisk(const ViewEntry& entry) const;
};

inline constexpr const char* kDiskFullFault = "disk full";

class ReplayedCluster {
 public:
  explicit ReplayedCluster(const Experiment& experiment);

  // Updates the state. Returns the log entries that the event's node has lost through this event. Entries that a
  // matching snapshot replaces are not lost.
  std::vector<ViewEntry> Apply(const TraceEvent& event);

  const std::vector<NodeView>& nodes() const { return nodes_; }
  // Requires: a node with this id exists.
  const NodeView& node(const NodeId& id) const { return nodes_[IndexOf(id)]; }
  // Returns the leader with the highest term, or nullptr if there is no leader.
  const NodeView* leader() const;
  // Returns the nodes that have `entry` in their log or in their snapshot.
  std::vector<NodeId> Holders(const ViewEntry& entry) const;
  bool IsCut(const NodeId& from, const NodeId& to) const { return cut_.contains({from, to}); }
  // The nodes that belong to a majority of healthy, connected nodes. Empty if there is no such majority.
  const std::set<NodeId>& healthy() const { return healthy_; }

 private:
  size_t IndexOf(const NodeId& id) const;
  std::vector<ViewEntry> MoveBase(NodeView& node, uint64_t index, uint64_t term);
  void ApplyAction(const TraceEvent& event);

  std::vector<NodeView> nodes_;
  std::set<std::pair<NodeId, NodeId>> cut_;
  std::set<NodeId> healthy_;
  bool knows_disks_ = true;  // false for another library, whose entries count as stored at once
};

}  // namespace raftly
