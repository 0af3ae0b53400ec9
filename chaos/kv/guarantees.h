// The guarantees of a cluster to its clients, and functions that check them after a run. They use only the responses
// that clients received and the final logs of the nodes, and do not know which faults were injected.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "chaos/checkers/guarantee.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/kv/history.h"
#include "raft/node/node_status.h"
#include "raftly/types.h"

namespace raftly {

// A write that a node acknowledged to a client as committed.
struct AcknowledgedWrite {
  NodeId by;
  std::string command;   // encoded as in the log entry
  LogPosition at;        // the write's log index and term, as reported to the client
  size_t operation = 0;  // position of the write in the history
};

// Maps the status of a response to the operation's outcome. raft/state/errors.h defines which errors mean that a write
// certainly had no effect.
Operation::Outcome OutcomeOf(Operation::Kind kind, const absl::Status& status);

// Whether `node` follows `leader` and has committed and applied the leader's whole log.
bool IsInSyncWith(const NodeStatus& leader, const NodeStatus& node);

// The logs of all members, each with the node's id.
using NodeLogs = std::vector<std::pair<NodeId, Entries>>;

struct Counterexample {
  std::string text;
  std::vector<size_t> operations;  // the client operations that prove the violation, as positions in the history
};

// The violations of one guarantee.
struct Anomaly {
  Guarantee guarantee;
  std::vector<Counterexample> evidence;
};

// The checks at the end of every scripted run, in the lab and in the scenarios. Returns one element for each guarantee
// that it has checked, without evidence if the guarantee held. Without `logs`, it checks only the history.
std::vector<Anomaly> CheckFinalGuarantees(const History& history, const std::vector<AcknowledgedWrite>& writes,
                                          const std::optional<NodeLogs>& logs);

// Each Find function below checks one guarantee and returns its violations. `logs` must be the logs of all
// members, collected after all faults have ended and all nodes have caught up. A write whose index precedes the first
// entry of a log is assumed to be in that node's snapshot.
std::vector<Counterexample> FindLostWrites(const std::vector<AcknowledgedWrite>& writes, const NodeLogs& logs);
std::vector<Counterexample> FindDuplicateIndexes(const std::vector<AcknowledgedWrite>& writes);
std::vector<Counterexample> FindLogMismatches(const NodeLogs& logs);
std::vector<Counterexample> FindLinearizabilityViolations(const History& history);

// Describes the entry's command, for example `put k=v`. Unprintable bytes are escaped.
std::string CommandText(const Entry& entry);
std::string CommandText(std::string_view data);

}  // namespace raftly
