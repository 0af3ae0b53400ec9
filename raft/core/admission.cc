// Decides whether to accept a request, based on its sender. Normally our log must list the sender as a cluster member.
// §6 requires two exceptions: a new member that our log does not list yet, and a leader that has just removed itself.
#include <variant>

#include "raftly/advanced/raft_core.h"

namespace raftly {

bool RaftCore::Accepts(const Request& request, bool proven_member, Time now) const {
  const NodeId& from = SenderOf(request);
  if (from.empty() || from == config_.self) return false;
  if (IsVoteOrIdentify(request))
    return proven_member || configurations_.MayBeMember(from) || !config_.protections.member_check;
  if (const auto* append = std::get_if<AppendRequest>(&request))
    return AcceptsLeader(from, append->term, proven_member, now);
  if (const auto* chunk = std::get_if<InstallSnapshotRequest>(&request))
    return AcceptsLeader(from, chunk->term, proven_member, now);
  // Ignore `proven_member`, which is meant for new members that our log does not list yet. A leader sends TimeoutNow
  // only when we have its whole log, so we must already know that leader.
  if (const auto* timeout_now = std::get_if<TimeoutNowRequest>(&request))
    return AcceptsLeader(from, timeout_now->term, /*proven_member=*/false, now);
  return configurations_.latest().IsMember(from) || !config_.protections.serve_members_only;
}

bool RaftCore::AcceptsLeader(const NodeId& leader, Term their_term, bool proven_member, Time now) const {
  if (configurations_.MayBeMember(leader) || !config_.protections.leader_member_check) return true;
  const bool removed_itself =
      leader == last_leader_ && their_term == last_leader_term_ && their_term == removed_leader_term_;
  if (removed_itself) return now < removed_leader_deadline_ || !config_.protections.removed_leader_deadline;
  return proven_member;
}

// Checks whether the leader has committed its own removal from the cluster. If so, we accept its messages for one more
// election timeout, so that it can transfer leadership.
void RaftCore::DetectLeaderRemoval() {
  if (last_leader_term_ != term() || removed_leader_term_ == term() || configurations_.MayBeMember(last_leader_))
    return;
  // The leader is missing from our configuration, but it may be a new member that we have not learned about yet. We can
  // be sure that it was removed only once we have committed an entry of the leader's term.
  if (log().TermAt(commit_) != term()) return;
  removed_leader_term_ = term();
  removed_leader_deadline_ = now_ + config_.timings.election_timeout;
}

void RaftCore::RejectNonMember(CallId call, const Request& request) {
  const NodeId& from = SenderOf(request);
  if (const auto* vote = std::get_if<VoteRequest>(&request)) {
    RecordVoteRejection(*vote, VoteRejection::kNonMember);
    // If the candidate was removed from the cluster, it may not know. Report the removal, so that it stops campaigning.
    if (const Index at = configurations_.ExcludedAt(from)) return Send(Answer{call, VoteReply{.membership = {at}}});
  }
  const auto term_of = [](const auto& any) {
    if constexpr (requires { any.term; }) return any.term;
    return Term{};
  };
  RejectMessage(call, from, std::visit(term_of, request), InvalidMessage::kNonMember);
}

}  // namespace raftly
