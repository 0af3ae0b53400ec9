#include "raft/state/errors.h"

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"

namespace raftly {

namespace {

constexpr char kLeaderPayload[] = "raftly/leader";
constexpr char kDiskFullPayload[] = "raftly/disk-full";
constexpr char kMemoryFullPayload[] = "raftly/memory-full";
constexpr char kSecondClusterPayload[] = "raftly/second-cluster";
constexpr char kStorageLostPayload[] = "raftly/storage-lost";
constexpr char kBeyondRepairPayload[] = "raftly/beyond-repair";
constexpr char kUnknownEntryPayload[] = "raftly/unknown-entry";
constexpr char kNewDirectoryPayload[] = "raftly/new-directory";

absl::Status Marked(absl::Status status, const char* payload) {
  status.SetPayload(payload, absl::Cord("1"));
  return status;
}

}  // namespace

absl::Status NotLeaderError(const NodeId& leader_hint) {
  absl::Status status =
      absl::FailedPreconditionError(leader_hint.empty() ? "not the leader, and no leader is known"
                                                        : absl::StrCat("not the leader, ask ", leader_hint));
  if (!leader_hint.empty()) status.SetPayload(kLeaderPayload, absl::Cord(leader_hint));
  return status;
}

absl::Status OverwrittenError(LogPosition ours, Term theirs) {
  return absl::AbortedError(absl::StrCat("entry ", ours.index.value, " of term ", ours.term.value,
                                         " was replaced by one of term ", theirs.value));
}

absl::Status TooLargeError(size_t bytes, size_t limit) {
  return absl::InvalidArgumentError(absl::StrCat("command is too large: ", bytes, " bytes, limit ", limit, " bytes"));
}

absl::Status ChangeInProgressError() {
  return absl::AlreadyExistsError("another membership change is in progress; try again when it has finished");
}
// Returns Aborted, which tells the client to try again: the command was not applied, and the cluster will soon have a
// new leader.
absl::Status TransferInProgressError() { return absl::AbortedError("leadership is being transferred; try again"); }
absl::Status OtherTransferInProgressError() {
  return absl::AlreadyExistsError("leadership is already being transferred to another node");
}
absl::Status NotAVoterError() { return absl::NotFoundError("there is no such voter"); }
absl::Status NoTransferTargetError() {
  return absl::UnavailableError(
      "cannot transfer leadership: every possible target is stopping, unreachable, far behind, or short of disk space");
}
absl::Status TransferFailedError() {
  return absl::UnavailableError("leadership transfer failed: no other node took over");
}

absl::Status MembershipChangesDisabledError() {
  return absl::UnimplementedError("membership changes are disabled on this node (members_may_change)");
}
absl::Status IllegalChangeError(const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat("membership change is not allowed", why.empty() ? "" : ": ", why));
}
absl::Status UnsupportedError(const NodeId& node) {
  return absl::UnimplementedError(absl::StrCat(node, " does not support this command, or has not responded yet"));
}

absl::Status UnknownCommandError() {
  return absl::UnimplementedError("the leader cannot decode this command; it may run an older version");
}

absl::Status QueueFullError() { return absl::ResourceExhaustedError("too many open requests; try again later"); }

absl::Status OverloadedError() {
  return absl::ResourceExhaustedError("the state machine is overloaded; try again later");
}

absl::Status DiskFullError(const std::string& message) {
  return Marked(absl::ResourceExhaustedError(message), kDiskFullPayload);
}

absl::Status MemoryFullError(const NodeId& node, uint64_t limit) {
  return MemoryFullError(absl::StrCat("the data has reached the memory limit of ", node, " (", limit,
                                      " bytes); delete data or raise the limit"));
}

absl::Status MemoryFullError(const std::string& message) {
  return Marked(absl::ResourceExhaustedError(message), kMemoryFullPayload);
}

absl::Status CorruptStateError() {
  return absl::UnavailableError("this node has found corrupt data and waits for a snapshot; use another node");
}

absl::Status FileLostError() {
  return absl::AbortedError("the leader has lost a file, and accepts no writes until it has replaced it; try again");
}

absl::Status RepairingError() {
  return absl::FailedPreconditionError(
      "this node is repairing its corrupt log or snapshot, and accepts no requests until it has finished");
}

absl::Status SecondClusterError() {
  absl::Status status = absl::FailedPreconditionError(
      "possible split brain: this node has bootstrapped a cluster, but another cluster knows it with an older data "
      "directory, so it refuses clients; stop it first; if it has lost its directory, see "
      "docs/operations/recovery.md#a-lost-data-directory; after a false alarm, remove it from the other cluster and "
      "start it again, or start raftly-server with -initial-cluster-state=existing");
  status.SetPayload(kSecondClusterPayload, absl::Cord("1"));
  return status;
}
bool IsSecondCluster(const absl::Status& status) { return status.GetPayload(kSecondClusterPayload).has_value(); }

absl::Status StoppingError() { return absl::UnavailableError("the node is not running"); }

absl::Status TimedOutError() { return absl::DeadlineExceededError("no result before the deadline"); }

NodeId LeaderHint(const absl::Status& status) {
  const auto payload = status.GetPayload(kLeaderPayload);
  return payload ? NodeId(*payload) : NodeId();
}

bool IsDiskFull(const absl::Status& status) { return status.GetPayload(kDiskFullPayload).has_value(); }
bool IsMemoryFull(const absl::Status& status) { return status.GetPayload(kMemoryFullPayload).has_value(); }

absl::Status StorageLostError(const absl::Status& cause) {
  return Marked(absl::InternalError(cause.message()), kStorageLostPayload);
}

bool IsStorageLost(const absl::Status& status) { return status.GetPayload(kStorageLostPayload).has_value(); }

absl::Status CorruptBeyondRepairError() {
  return Marked(absl::InternalError("this node has found corrupt data, and no other node can send it a snapshot; "
                                    "start it again to reload its data"),
                kBeyondRepairPayload);
}

bool IsCorruptBeyondRepair(const absl::Status& status) { return status.GetPayload(kBeyondRepairPayload).has_value(); }

absl::Status UnknownEntryError(Index index) {
  return Marked(
      absl::UnimplementedError(absl::StrCat("this version cannot decode the committed entry at index ", index.value,
                                            "; see docs/operations/recovery.md#an-unknown-entry")),
      kUnknownEntryPayload);
}

bool IsUnknownEntry(const absl::Status& status) { return status.GetPayload(kUnknownEntryPayload).has_value(); }

absl::Status PeerRejectedError(const std::string& why) { return absl::FailedPreconditionError(why); }

absl::Status NewDirectoryError(const std::string& why) { return Marked(PeerRejectedError(why), kNewDirectoryPayload); }

bool IsNewDirectory(const absl::Status& status) { return status.GetPayload(kNewDirectoryPayload).has_value(); }

// Whether the peer refuses all messages from this node, for example because the node's certificate does not match its
// id.
bool IsPeerRejected(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) || absl::IsPermissionDenied(status);
}

}  // namespace raftly
