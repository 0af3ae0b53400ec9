// Checks that a client that watches for changes receives each change once and in order, even if it switches nodes. A
// simulated client builds its own copy of the store from these changes. The copy must match the nodes' stores.
//
// A node that has loaded a snapshot may lack the changes that the client needs. The client then copies the whole store,
// as a real client would.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "chaos/checkers/violation.h"
#include "chaos/kv/kv_machine.h"
#include "raftly/types.h"
#include "server/kv/store/change_log.h"

namespace raftly {

class WatchChecker {
 public:
  explicit WatchChecker(OnViolation report_violation) : report_violation_(std::move(report_violation)) {}

  // Call this after a node has applied `entry` to its state machine, `machine`.
  void OnApplied(int node_index, const Entry& entry, const KvMachine& machine);
  uint64_t changes_received() const { return changes_received_; }

 private:
  using Copy = std::map<std::string, std::pair<std::string, Index>>;  // key -> value and version

  static Copy ListOf(const KvMachine& machine);
  void Receive(const Change& change);
  bool FollowsNode(int node_index);

  const OnViolation report_violation_;
  ChangePosition next_{Index{1}};
  Copy copy_;
  uint64_t changes_received_ = 0;
  int followed_node_ = -1;
  int entries_until_switch_ = 0;
  // Detects that the watched node is stuck: counts the entries that other nodes have applied since it last applied one.
  int lag_ = 0;
};

}  // namespace raftly
