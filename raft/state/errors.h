// The errors of proposals, reads, membership changes, leadership transfers and calls between nodes. Callers may depend
// on the codes, but not on the texts.
//
//   FailedPrecondition   not proposed: this node is not the leader (see LeaderHint), is repairing its log, or has
//                        bootstrapped a second cluster (IsSecondCluster)
//   PermissionDenied     not proposed: the leader rejects the certificate of this node, which forwarded the command
//   InvalidArgument      not proposed: the command is too large, or the membership change is not allowed
//   ResourceExhausted    not proposed: too many requests are open, or IsDiskFull or IsMemoryFull is true
//   AlreadyExists        not proposed: another membership change is in progress
//   Unimplemented        not proposed: a node does not support the command; the message names the node
//   NotFound             the target of a leadership transfer is not a voter
//   Aborted              certainly not applied, safe to retry: for example, another leader's entry replaced it
//   Unavailable          the node is not running, the outcome is unknown; or a leadership transfer failed
//   DeadlineExceeded     no result before the deadline, the outcome is unknown
//
// If a call to a peer fails with FailedPrecondition or PermissionDenied, the peer refuses messages from this node
// (IsPeerRejected). All other codes mean that the peer could not be reached or could not answer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "raftly/types.h"

namespace raftly {

absl::Status NotLeaderError(const NodeId& leader_hint);
absl::Status OverwrittenError(LogPosition ours, Term theirs);
absl::Status TooLargeError(size_t bytes, size_t limit);
absl::Status QueueFullError();
absl::Status OverloadedError();
absl::Status ChangeInProgressError();
absl::Status OtherTransferInProgressError();
absl::Status NotAVoterError();
absl::Status NoTransferTargetError();
absl::Status TransferFailedError();
absl::Status MembershipChangesDisabledError();
absl::Status IllegalChangeError(const std::string& why = {});
absl::Status UnsupportedError(const NodeId& node);
absl::Status UnknownCommandError();
absl::Status TransferInProgressError();
absl::Status DiskFullError(const std::string& message = "the disk is full");
absl::Status MemoryFullError(const NodeId& node, uint64_t limit);
absl::Status MemoryFullError(const std::string& message);
absl::Status RepairingError();
absl::Status SecondClusterError();
absl::Status CorruptStateError();
absl::Status FileLostError();
absl::Status StoppingError();
absl::Status TimedOutError();

// Returns the leader that a NotLeaderError points to, or an empty id if there is none.
NodeId LeaderHint(const absl::Status& status);
bool IsDiskFull(const absl::Status& status);
bool IsMemoryFull(const absl::Status& status);
bool IsSecondCluster(const absl::Status& status);

// The fatal error of a node whose writes would no longer survive a restart (raft/repair/storage_monitor.h).
absl::Status StorageLostError(const absl::Status& cause);
bool IsStorageLost(const absl::Status& status);

// The fatal error of a node whose state is corrupt, and which no other node can send a snapshot.
absl::Status CorruptBeyondRepairError();
bool IsCorruptBeyondRepair(const absl::Status& status);

// The fatal error of a node that cannot decode a committed entry.
absl::Status UnknownEntryError(Index index);
bool IsUnknownEntry(const absl::Status& status);

absl::Status PeerRejectedError(const std::string& why);
bool IsPeerRejected(const absl::Status& status);
// A PeerRejectedError for a request that addressed a data directory which the peer no longer has.
absl::Status NewDirectoryError(const std::string& why);
bool IsNewDirectory(const absl::Status& status);

}  // namespace raftly
