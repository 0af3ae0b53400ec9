// Rejects messages that no correct member of this cluster can send, such as those of a node with damaged memory. The
// core checks each message before it uses it, so an invalid one cannot change this node's term or log.
#include <variant>

#include "raftly/advanced/raft_core.h"

namespace raftly {

namespace {

// An entry's type must fit into one byte, because the log on disk stores it in one.
constexpr int32_t kMaxEntryType = UINT8_MAX;

bool IsValidPosition(const LogPosition& position) { return bool{position.index} == bool{position.term}; }

// Whether the entries have consecutive indexes, and terms that neither decrease nor exceed the request's term.
bool WellFormed(const AppendRequest& request) {
  if (!IsValidPosition(request.prev)) return false;
  LogPosition previous = request.prev;
  for (const Entry& entry : request.entries) {
    if (entry.index != previous.index + 1 || entry.term < previous.term || !entry.term) return false;
    const auto type = static_cast<int32_t>(entry.type);
    if (type < 0 || type > kMaxEntryType) return false;
    previous = entry.position();
  }
  if (previous.index > request.leader_last) return false;
  return previous.term <= request.term;
}

bool IsReplyTo(PendingCall::Kind kind, const Reply& reply) {
  switch (kind) {
    case PendingCall::Kind::kPreVote:
    case PendingCall::Kind::kVote:
      return std::holds_alternative<VoteReply>(reply);
    case PendingCall::Kind::kIdentify:
      return std::holds_alternative<IdentifyReply>(reply);
    case PendingCall::Kind::kAppend:
      return std::holds_alternative<AppendReply>(reply);
    case PendingCall::Kind::kChunk:
      return std::holds_alternative<InstallSnapshotReply>(reply);
    case PendingCall::Kind::kReadIndex:
      return std::holds_alternative<ReadIndexReply>(reply);
    case PendingCall::Kind::kTimeoutNow:
      return std::holds_alternative<TimeoutNowReply>(reply);
  }
  return false;
}

}  // namespace

std::optional<InvalidMessage> RaftCore::ValidateMessage(const VoteRequest& request) const {
  if (request.term > kMaxTerm || request.last_log.index > kMaxIndex) return InvalidMessage::kOutOfRange;
  if (!IsValidPosition(request.last_log)) return InvalidMessage::kMalformed;
  // A candidate asks for votes in a new term, so its last log entry must be from an earlier term. This holds only if
  // the candidate remembers its term across restarts.
  if (config_.protections.vote_persistence && request.last_log.term >= request.term) return InvalidMessage::kMalformed;
  return std::nullopt;
}

std::optional<InvalidMessage> RaftCore::ValidateMessage(const AppendRequest& request) const {
  if (request.term > kMaxTerm || request.prev.index > kMaxIndex) return InvalidMessage::kOutOfRange;
  if (!WellFormed(request)) return InvalidMessage::kMalformed;
  // Do not treat a request from an old term as invalid: its sender needs a normal reply to learn the new term.
  if (request.term < term()) return std::nullopt;
  if (ConflictsWithLeader(request.term, request.leader)) return InvalidMessage::kSecondLeader;
  return CheckAgainstLog(request);
}

std::optional<InvalidMessage> RaftCore::ValidateMessage(const InstallSnapshotRequest& request) const {
  const LogPosition& last = request.last_included;
  if (request.term > kMaxTerm || last.index > kMaxIndex) return InvalidMessage::kOutOfRange;
  if (!last.index || !last.term || last.term > request.term) return InvalidMessage::kMalformed;
  if (request.offset > request.size || request.data.size() > request.size - request.offset)
    return InvalidMessage::kMalformed;
  if (request.term < term()) return std::nullopt;
  if (ConflictsWithLeader(request.term, request.leader)) return InvalidMessage::kSecondLeader;
  // A snapshot's last entry is committed. Reject the snapshot if we have committed a different entry at that index.
  if (protocol_is_safe_ && last.index <= commit_ && log().HasTermAt(last.index) &&
      log().TermAt(last.index) != last.term) {
    return InvalidMessage::kConflictsWithCommitted;
  }
  return std::nullopt;
}

std::optional<InvalidMessage> RaftCore::ValidateMessage(const ReadIndexRequest& request) const {
  if (request.term > kMaxTerm) return InvalidMessage::kOutOfRange;
  return std::nullopt;
}

std::optional<InvalidMessage> RaftCore::ValidateMessage(const TimeoutNowRequest& request) const {
  if (request.term > kMaxTerm) return InvalidMessage::kOutOfRange;
  if (ConflictsWithLeader(request.term, request.leader)) return InvalidMessage::kSecondLeader;
  return std::nullopt;
}

std::optional<InvalidMessage> RaftCore::ValidateMessage(const PendingCall& call, const Reply& reply) const {
  if (!IsReplyTo(call.kind, reply)) return InvalidMessage::kUnexpectedReply;
  const Term theirs = TermOfReply(reply);
  const auto* read = std::get_if<ReadIndexReply>(&reply);
  if (theirs > kMaxTerm || (read != nullptr && read->commit > kMaxIndex)) return InvalidMessage::kOutOfRange;
  const auto* append = std::get_if<AppendReply>(&reply);
  if (append == nullptr || append->success || theirs > term()) return std::nullopt;
  // The follower has rejected an append. A valid rejection has our term and a `conflict_index` to retry from, which
  // must be between 1 and `call.prev.index`.
  const bool has_valid_hint = append->conflict_index && append->conflict_index <= call.prev.index;
  if (theirs < term() || !has_valid_hint) return InvalidMessage::kMalformed;
  return std::nullopt;
}

// Whether we know that a node other than `leader` leads in `their_term`. A term has at most one leader (§5.2).
bool RaftCore::ConflictsWithLeader(Term their_term, const NodeId& leader) const {
  if (their_term != term()) return false;
  if (role_ == Role::kLeader) return true;
  return protocol_is_safe_ && last_leader_term_ == their_term && last_leader_ != leader;
}

// Compares an AppendEntries request with our log, and returns an error if no correct leader could have sent it. For
// example, a current leader never overwrites an entry that we have committed (§5.4.3).
std::optional<InvalidMessage> RaftCore::CheckAgainstLog(const AppendRequest& request) const {
  if (!protocol_is_safe_) return std::nullopt;
  // Reject a leader whose log ends before our commit index, because a leader must have all committed entries.
  // Requests from our current term are exempt: they may be delayed, and date from when the leader's log was shorter.
  if (request.term > term() && request.leader_last < commit_) {
    return InvalidMessage::kConflictsWithCommitted;
  }
  if (const auto error = CheckAgainstLog(request.prev, request.term)) return error;
  for (const Entry& entry : request.entries) {
    if (const auto error = CheckAgainstLog(entry.position(), request.term)) return error;
    if (!log().IsInMemory(entry.index)) continue;
    const Entry& ours = log().At(entry.index);
    // §5.3, Log Matching: entries with the same index and term contain the same command.
    if (ours.term == entry.term && ours != entry) return InvalidMessage::kConflictingEntry;
  }
  return std::nullopt;
}

std::optional<InvalidMessage> RaftCore::CheckAgainstLog(const LogPosition& theirs, Term their_term) const {
  if (!log().HasTermAt(theirs.index) || log().TermAt(theirs.index) == theirs.term) return std::nullopt;
  if (theirs.index <= commit_) return InvalidMessage::kConflictsWithCommitted;
  // The sender has a different entry at this index than we do. If our entry is from the sender's current term, the
  // sender itself created it as leader, and must have overwritten it since. A correct leader never does that (§5.3,
  // Leader Append-Only).
  if (log().TermAt(theirs.index) == their_term) return InvalidMessage::kConflictingEntry;
  return std::nullopt;
}

// Answers an invalid request with an error instead of a normal reply. A leader would mistake a reply with
// `success` = false for a log mismatch, and retry with earlier entries.
void RaftCore::RejectMessage(CallId call, const NodeId& from, Term their_term, InvalidMessage why) {
  out_.events.push_back(MessageRejected{from, why, their_term});
  std::string error_text = config_.self + " rejects " + (from.empty() ? "a node without an id" : from) + ": ";
  error_text.append(ToString(why));
  Send(Answer{call, std::nullopt, std::move(error_text)});
}

}  // namespace raftly
