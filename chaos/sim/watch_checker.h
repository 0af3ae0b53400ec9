// Simulates a client that lists all keys once, then only follows their changes, and switches from node to node. Its
// copy must always match the nodes' state. Otherwise a change was missed, duplicated or delivered out of order.
//
// If a node no longer has the next change, because it loaded a snapshot, the client lists all keys again, like a real
// client.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "chaos/sim/kv_machine.h"
#include "raft/core/types.h"
#include "server/kv/change_log.h"

namespace raftly {

class WatchChecker {
 public:
  explicit WatchChecker(std::function<void(std::string)> report_violation)
      : report_violation_(std::move(report_violation)) {}

  // Call this after a node has applied `entry` to its state machine, `machine`.
  void OnApplied(int node_index, const Entry& entry, const KvMachine& machine);
  uint64_t changes_received() const { return changes_received_; }

 private:
  using Copy = std::map<std::string, std::pair<std::string, Index>>;  // key -> value and version

  static Copy ListOf(const KvMachine& machine);
  void Receive(const Change& change);
  bool FollowsNode(int node_index);

  const std::function<void(std::string)> report_violation_;
  ChangePosition next_{Index{1}};
  Copy copy_;
  uint64_t changes_received_ = 0;
  int followed_node_ = -1;
  int entries_until_switch_ = 0;
  int lag_ = 0;  // entries applied by other nodes since followed_node_ last applied one
};

}  // namespace raftly
