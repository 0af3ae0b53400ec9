// The guarantees of a cluster to its clients, and functions that check them after a run. They use only the responses
// that clients received and the final logs of the nodes, and do not know which faults were injected.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "chaos/clients.h"
#include "chaos/kv/history.h"
#include "chaos/sim/operation_text.h"
#include "raft/core/types.h"
#include "raft/node/node_status.h"

namespace raftly {

// Whether `node` follows `leader` and has committed and applied the leader's whole log.
bool IsInSyncWith(const NodeStatus& leader, const NodeStatus& node);

// The logs of all members, each with the node's id.
using NodeLogs = std::vector<std::pair<NodeId, Entries>>;

struct Guarantee {
  const char* name;  // identifies the guarantee in traces and in the files under lab/incidents
  const char* rule;
};
inline constexpr Guarantee kDurability{"durability", "an acknowledged write is in every log once all nodes agree"};
inline constexpr Guarantee kOneWritePerIndex{"unique-index", "no two writes are acknowledged at the same index"};
inline constexpr Guarantee kLogMatching{"log-matching", "entries with the same index and term hold the same command"};
inline constexpr Guarantee kLinearizability{"linearizability",
                                            "one order of the clients' operations explains every response"};
inline constexpr Guarantee kAgreement{"agreement", "all members agree after all faults are healed"};
inline constexpr Guarantee kRaftSafety{"raft-safety", "the safety rules of Raft and of the store hold at every step"};

struct Violation {
  std::string text;
  std::vector<size_t> operations;  // the client operations that prove the violation, as positions in the history
};

struct Anomaly {
  Guarantee guarantee;
  std::vector<Violation> evidence;
};

// Each Find function below checks one guarantee and returns its violations. `logs` must be the logs of all
// members, collected after all faults have ended and all nodes have caught up. A write whose index precedes the first
// entry of a log is assumed to be in that node's snapshot.
std::vector<Violation> FindLostWrites(const std::vector<AcknowledgedWrite>& writes, const NodeLogs& logs);
std::vector<Violation> FindDuplicateIndexes(const std::vector<AcknowledgedWrite>& writes);
std::vector<Violation> FindLogMismatches(const NodeLogs& logs);
std::vector<Violation> FindLinearizabilityViolations(const History& history);

// Describes the entry's command, for example `put k=v`. Unprintable bytes are escaped.
std::string CommandText(const Entry& entry);
std::string CommandText(std::string_view data);

}  // namespace raftly
