// Compares each poll of the cluster's nodes with the previous poll, and reports the differences, such as a new leader.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raftly/types.h"
#include "server/api/cluster/cluster_view.h"
#include "server/api/events/event_log.h"

namespace raftly {

class ClusterChanges {
 public:
  // Compares `view`, the cluster's current status, with the one passed to the previous call. Returns the differences as
  // leader_change, term_change, node_down and node_up events. The first call returns no events.
  std::vector<Event> Next(const ClusterView& view);
  // Forgets the last known cluster status. The following call to Next() has nothing to compare and returns no events.
  void Reset() { *this = {}; }

 private:
  void Leader(const ClusterView& view, std::vector<Event>& events);
  void Term(const ClusterView& view, std::vector<Event>& events);
  void Nodes(const ClusterView& view, std::vector<Event>& events);

  bool first_ = true;
  NodeId leader_;  // last known leader
  uint64_t term_ = 0;
  std::map<NodeId, bool> reachable_;
};

// Turns the nodes' cumulative message counters into the traffic between each pair of nodes since the last call to Take.
class LinkChanges {
 public:
  struct Counts {
    uint64_t appends = 0;
    uint64_t votes = 0;
    uint64_t losses = 0;
  };
  using Links = std::map<std::pair<NodeId, NodeId>, Counts>;  // the key is (sender, receiver)

  // Takes a node's response to GET /api/links and adds the traffic since its previous response. A node's first response
  // only sets the baseline. Invalid responses are ignored.
  void Add(const NodeId& node, const std::string& answer);
  // Returns the message counts since the previous call. Omits pairs of nodes that had no traffic.
  Links Take() { return std::exchange(since_, {}); }
  void Reset() { *this = {}; }

 private:
  std::map<NodeId, Links> seen_;  // latest counters, by the node that reported them
  Links since_;
};

// Returns {"links":[…]} with one object per link. Each has the fields from, to, appends, votes and losses.
std::string ToJson(const LinkChanges::Links& links);

}  // namespace raftly
