// Tests leadership transfers: each statement of thesis §3.10 has a test.
#include <gtest/gtest.h>

#include <chrono>
#include <utility>

#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Returns a leader whose only log entry is on all nodes.
DrivenNode ElectedLeader(const NodeSetup& start = {}) {
  auto a = Leader(start);
  a.FinishWrites();
  for (const NodeId& peer : a.core().configuration().OtherMembers("a")) a.AnswerFrom(peer, Accept(1));
  a.TakeCalls();
  a.events.clear();
  a.outcomes.clear();
  return a;
}

std::vector<Call> TakeTimeoutNowCalls(DrivenNode& node) {
  std::vector<Call> calls = node.TakeCalls();
  std::erase_if(calls, [](const Call& call) { return !std::holds_alternative<TimeoutNowRequest>(call.request); });
  return calls;
}
std::string LastOutcome(const DrivenNode& node) { return node.outcomes.empty() ? "none" : Text(node.outcomes.back()); }
Request TimeoutNow(uint64_t term, const NodeId& leader) { return TimeoutNowRequest{{term}, leader}; }
std::optional<Reply> Campaigns(uint64_t term) { return TimeoutNowReply{{term}, true}; }
std::optional<Reply> CannotCampaign(uint64_t term) { return TimeoutNowReply{{term}, false}; }

// ---- The prior leader

TEST(LeadershipTransfer, Sec3_10_1_ThePriorLeaderStopsAcceptingProposals) {
  auto a = ElectedLeader();
  a.TransferLeadership("b");
  a.Propose();
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kTransferInProgress);
  EXPECT_EQ(a.log(), "1:1");
  a.Read();
  a.Wait(50ms);
  a.AnswerFrom("c", Accept(1));
  EXPECT_TRUE(std::holds_alternative<ReadReady>(a.outcomes.back())) << "reads go on: " << LastOutcome(a);
}

TEST(LeadershipTransfer, Sec3_10_2_TheTargetFirstGetsTheWholeLog) {
  auto a = ElectedLeader();
  a.Propose();
  a.TransferLeadership("b");
  EXPECT_TRUE(a.core().transferring_leadership());
  std::vector<Call> sent = a.TakeCalls();
  for (const Call& call : sent) EXPECT_TRUE(std::holds_alternative<AppendRequest>(call.request));
  for (const Call& call : sent) {
    if (call.to == "c") a.Answer(call, Accept(1));
  }
  EXPECT_TRUE(TakeTimeoutNowCalls(a).empty()) << "only the target's log counts";
  for (const Call& call : sent) {
    if (call.to == "b") a.Answer(call, Accept(1));
  }
  const std::vector<Call> asked = TakeTimeoutNowCalls(a);
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].to, "b");
  EXPECT_EQ(asked[0].request, TimeoutNow(1, "a"));
  a.Wait(50ms);
  EXPECT_TRUE(TakeTimeoutNowCalls(a).empty()) << "TimeoutNow is sent only once";
}

TEST(LeadershipTransfer, Sec3_10_4_AfterAnElectionTimeoutTheTransferIsAbortedAndClientsAreServedAgain) {
  auto a = ElectedLeader();
  const RequestId id = a.TransferLeadership("b");
  a.AnswerFrom("b", Campaigns(1));
  for (Duration passed{}; passed < 140ms; passed += 20ms) {
    a.Wait(20ms);
    a.AnswerFrom("c", Accept(1));
  }
  EXPECT_TRUE(a.core().transferring_leadership());
  a.Wait(10ms);
  EXPECT_FALSE(a.core().transferring_leadership());
  EXPECT_EQ(a.core().role(), Role::kLeader);
  const auto& rejected = std::get<Rejected>(a.outcomes.back());
  EXPECT_EQ(rejected.id, id);
  EXPECT_EQ(rejected.why, RejectReason::kTransferFailed);
  EXPECT_EQ(EventsOfType<LeadershipTransferEvent>(a.events).back().what, LeadershipTransferEvent::Phase::kLate);
  a.Propose();
  EXPECT_TRUE(std::holds_alternative<ProposalAppended>(a.outcomes.back()));
}

TEST(LeadershipTransfer, ATargetThatCannotCampaignEndsTheTransferImmediately) {
  auto a = ElectedLeader();
  a.TransferLeadership("b");
  a.Answer(TakeTimeoutNowCalls(a).at(0), CannotCampaign(1));
  EXPECT_FALSE(a.core().transferring_leadership());
  EXPECT_EQ(a.core().role(), Role::kLeader);
  EXPECT_EQ(EventsOfType<LeadershipTransferEvent>(a.events).at(2).what, LeadershipTransferEvent::Phase::kRejected);
}

// The leader must continue the transfer when its TimeoutNow call fails. The target may have received the request
// anyway, and may even have won the election.
TEST(LeadershipTransfer, AFailedCallDoesNotEndTheTransferAndALateReplyDoesNotEndTheNextOne) {
  auto a = ElectedLeader();
  a.TransferLeadership("b");
  const CallId first = TakeTimeoutNowCalls(a).at(0).id;
  for (const auto& lost : {CallDone{first, kNoAnswer}, CallDone{first, Accept(1)}}) {
    a.Step(lost);
    EXPECT_TRUE(a.core().transferring_leadership());
  }
  for (Duration passed{}; a.core().transferring_leadership(); passed += 20ms) {
    ASSERT_LE(passed, 200ms);
    a.Wait(20ms);
    a.AnswerFrom("c", Accept(1));
  }
  a.AnswerFrom("b", Accept(1));
  a.TransferLeadership("b");
  ASSERT_TRUE(a.core().transferring_leadership());
  a.Step(CallDone{first, CannotCampaign(1)});
  EXPECT_TRUE(a.core().transferring_leadership()) << "the reply belongs to the previous transfer";
}

TEST(LeadershipTransfer, TheTransferSucceedsIfAnyOtherNodeLeadsALaterTerm) {
  auto a = ElectedLeader();
  const RequestId id = a.TransferLeadership("b");
  a.Receive(RequestTransferVote({.term = 2, .candidate = "b", .last = "1:1"}));
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_EQ(EventsOfType<RoleChanged>(a.events).back().reason, RoleReason::kLeadershipTransfer);
  EXPECT_TRUE(a.core().transferring_leadership()) << "there is no new leader yet";
  a.Receive(Append({.term = 2, .leader = "c", .prev = "1:1", .entries = "2:2"}));
  EXPECT_FALSE(a.core().transferring_leadership());
  EXPECT_EQ(std::get<LeadershipTransferred>(a.outcomes.back()).id, id);
  EXPECT_EQ(std::get<LeadershipTransferred>(a.outcomes.back()).leader, "c");
}

TEST(LeadershipTransfer, TheTransferFailsIfNoNewLeaderEmergesInTime) {
  auto a = ElectedLeader();
  a.TransferLeadership("b");
  a.Receive(RequestTransferVote({.term = 2, .candidate = "b", .last = ""}));  // b's log is empty, so b cannot win
  ASSERT_EQ(a.core().role(), Role::kFollower);
  a.Wait(150ms);
  EXPECT_FALSE(a.core().transferring_leadership()) << "the transfer timed out";
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kTransferFailed);
}

// ---- Rejected requests

TEST(LeadershipTransfer, AnImpossibleTransferIsRejectedWithTheReason) {
  const auto why = [](DrivenNode node, const NodeId& to) {
    node.TransferLeadership(to);
    EXPECT_TRUE(TakeTimeoutNowCalls(node).empty());
    return std::get<Rejected>(node.outcomes.back()).why;
  };
  EXPECT_EQ(why(Follower(), "b"), RejectReason::kNotLeader);
  EXPECT_EQ(why(ElectedLeader(), "z"), RejectReason::kNotAVoter);
  EXPECT_EQ(why(ElectedLeader({.servers = 1}), ""), RejectReason::kNoTransferTarget);
  EXPECT_EQ(why(Leader(), "b"), RejectReason::kNoTransferTarget) << "b has not replied in this term";
  auto deaf = ElectedLeader();
  for (int i = 0; i < 8; ++i) {
    deaf.Wait(20ms);
    deaf.AnswerFrom("c", Accept(1));
  }
  EXPECT_EQ(why(std::move(deaf), "b"), RejectReason::kNoTransferTarget) << "b has not replied for an election timeout";
}

TEST(LeadershipTransfer, ALearnerCannotBeTheTarget) {
  auto a = ElectedLeader({.log = "1:1=abc+d"});
  a.TransferLeadership("d");
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kNotAVoter);
}

TEST(LeadershipTransfer, AnOutgoingVoterCannotBeTheTarget) {
  auto a = Leader({.log = "1:1=ac/abc"});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(2));
  a.AnswerFrom("c", Accept(2));
  a.TransferLeadership("b");
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kNotAVoter);
  a.TransferLeadership();
  EXPECT_EQ(TakeTimeoutNowCalls(a).at(0).to, "c");
}

TEST(LeadershipTransfer, OnlyOneTransferAtATime) {
  auto a = ElectedLeader();
  a.TransferLeadership("b");
  a.TransferLeadership("c");
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kOtherTransferInProgress);
  a.outcomes.clear();
  a.TransferLeadership();
  a.TransferLeadership("b");
  EXPECT_EQ(TakeTimeoutNowCalls(a).size(), 1u);
  a.Receive(Append({.term = 2, .leader = "b", .prev = "1:1", .entries = "2:2"}));
  EXPECT_EQ(a.outcomes.size(), 3u) << "each request for the same transfer gets a response";
}

TEST(LeadershipTransfer, ATransferToTheLeaderItselfSucceedsImmediately) {
  auto a = ElectedLeader();
  a.TransferLeadership("a");
  EXPECT_EQ(std::get<LeadershipTransferred>(a.outcomes.back()).leader, "a");
  EXPECT_FALSE(a.core().transferring_leadership());
}

// ---- The choice of a target

TEST(LeadershipTransfer, WithoutANamedTargetItChoosesTheMostCompleteLog) {
  auto a = ElectedLeader({.servers = 5});
  a.Propose();
  a.AnswerFrom("d", Accept(1));
  a.TransferLeadership();
  EXPECT_EQ(TakeTimeoutNowCalls(a).at(0).to, "d");
}

TEST(LeadershipTransfer, WithoutANamedTargetItAvoidsAPeerWhoseLastCallFailed) {
  auto a = ElectedLeader();
  a.Wait(a.core().timings().heartbeat);
  a.AnswerFrom("b", kNoAnswer);
  a.AnswerFrom("c", Accept(1));
  a.TransferLeadership();
  EXPECT_EQ(TakeTimeoutNowCalls(a).at(0).to, "c");
}

TEST(LeadershipTransfer, WithoutANamedTargetItAvoidsAPeerThatHasMissedAHeartbeat) {
  for (const bool silent_peer_is_ahead : {false, true}) {
    auto a = ElectedLeader({.servers = 5});
    if (silent_peer_is_ahead) {
      a.Propose();
      a.AnswerFrom("b", Accept(1));
      a.TakeCalls();
    }
    a.Wait(a.core().timings().heartbeat);
    for (const char* peer : {"c", "d"}) {
      a.AnswerFrom(peer, Accept(1));
      a.Wait(1ms);
    }
    a.Step(StopBegun{});
    EXPECT_EQ(EventsOfType<LeadershipTransferEvent>(a.events).at(0).to, "c") << "d is only further away";
  }
}

TEST(LeadershipTransfer, ANodeWithLessDiskSpaceThanTheLeaderCannotBeTheTarget) {
  auto a = ElectedLeader();
  a.Propose();
  a.AnswerFrom("b", AppendReply{.term = {1}, .success = true, .space = DiskSpace::kReserve});
  a.TransferLeadership("b");
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kNoTransferTarget);
  a.AnswerFrom("c", Accept(1));
  a.TransferLeadership();
  EXPECT_EQ(TakeTimeoutNowCalls(a).at(0).to, "c");
}

TEST(LeadershipTransfer, NoMembershipChangeStartsDuringATransfer) {
  auto a = Leader({.log = "1:1 1:2=ab/abc 1:3=ab"});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(2));
  a.TransferLeadership("b");
  EXPECT_TRUE(a.core().transferring_leadership());
  a.ProposeMembers("a/ab");
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kTransferInProgress);
}

// ---- The transfer target

DrivenNode TransferTarget() {
  auto a = Follower({.log = "1:1", .voted_for = "b"});
  a.Receive(Append({.prev = "1:1"}));
  a.outbox.clear();
  return a;
}

TEST(LeadershipTransfer, Sec3_10_3_TheTargetCampaignsImmediatelyWithoutAPreVote) {
  auto a = TransferTarget();
  EXPECT_EQ(a.Ask(TimeoutNow(1, "b")), Campaigns(1));
  EXPECT_EQ(a.core().role(), Role::kCandidate);
  EXPECT_EQ(a.core().term(), Term{2});
  EXPECT_EQ(EventsOfType<ElectionStarted>(a.events).back().reason, ElectionReason::kLeadershipTransfer);
  const std::vector<Call> calls = a.TakeCalls();
  ASSERT_EQ(calls.size(), 2u);
  for (const Call& call : calls) EXPECT_EQ(call.request, RequestTransferVote({2, "a", "1:1"}));
  a.Answer(calls[0], Granted(2));
  EXPECT_EQ(a.core().role(), Role::kLeader);
}

TEST(LeadershipTransfer, TheTargetsOwnVoteIsDurableBeforeItRequestsOthers) {
  auto a = TransferTarget();
  a.Receive(TimeoutNow(1, "b"));
  EXPECT_TRUE(a.TakeCalls().empty());
  a.Crash();
  EXPECT_EQ(a.core().term(), Term{1}) << "the vote was not durable, and no message depended on it";
}

TEST(LeadershipTransfer, ANodeRejectsTimeoutNowFromOthersThanItsLeaderOrIfItMayNotCampaign) {
  const auto stays = [](DrivenNode node, const Request& request, const std::optional<Reply>& answer) {
    const Term before = node.core().term();
    EXPECT_EQ(node.Ask(request), answer);
    EXPECT_EQ(node.core().role(), Role::kFollower);
    EXPECT_EQ(node.core().term(), before);
  };
  stays(TransferTarget(), TimeoutNow(1, "c"), kNoAnswer);
  stays(TransferTarget(), TimeoutNow(1, "z"), kNoAnswer);
  stays(TransferTarget(), TimeoutNow(2, "b"), CannotCampaign(1));
  stays(TransferTarget(), TimeoutNow(kMaxTerm.value + 1, "b"), kNoAnswer);
  auto late = TransferTarget();
  late.Receive(Append({.term = 2, .leader = "c", .prev = "1:1"}));
  late.FinishWrites();
  stays(std::move(late), TimeoutNow(1, "b"), CannotCampaign(2));
  auto without_vote = TransferTarget();
  without_vote.Step(VotingRightChanged{false});
  stays(std::move(without_vote), TimeoutNow(1, "b"), CannotCampaign(1));
  auto full = TransferTarget();
  full.Step(SpaceChanged{DiskSpace::kNone});
  stays(std::move(full), TimeoutNow(1, "b"), CannotCampaign(1));
}

// ---- The voters

TEST(LeadershipTransfer, Sec4_2_3_VotersAcceptATransferCandidateDespiteALiveLeader) {
  auto a = TransferTarget();
  EXPECT_EQ(a.Ask(RequestVote({.term = 2, .candidate = "c", .last = "1:1"})), Denied(1))
      << "an ordinary candidate is rejected while the leader is alive";
  EXPECT_EQ(a.Ask(RequestTransferVote({.term = 2, .candidate = "c", .last = "1:1"})), Granted(2));
}

TEST(LeadershipTransfer, VotersRejectATransferCandidateForAllOtherReasons) {
  auto behind = TransferTarget();
  EXPECT_EQ(behind.Ask(RequestTransferVote({.term = 2, .candidate = "c", .last = ""})), Denied(2));
  auto voted = TransferTarget();
  voted.Ask(RequestTransferVote({.term = 2, .candidate = "c", .last = "1:1"}));
  EXPECT_EQ(voted.Ask(RequestTransferVote({.term = 2, .candidate = "b", .last = "1:1"})), Denied(2));
  auto old = TransferTarget();
  EXPECT_EQ(old.Ask(RequestTransferVote({.term = 1, .candidate = "c", .last = ""})), Denied(1));
  auto asked = TransferTarget();
  EXPECT_EQ(asked.Ask(VoteRequest{{2}, "c", PositionOf("1:1"), /*pre_vote=*/true, /*leadership_transfer=*/true}),
            Denied(1))
      << "the exception does not apply to pre-votes";
}

// ---- The whole cluster

TEST(LeadershipTransfer, LeadershipMovesWithoutAnElectionTimeout) {
  VirtualCluster cluster({});
  cluster.Elect("a");
  cluster.Propose("a", "x");
  cluster.TransferLeadership("a", "c");
  cluster.RunUntilIdle();
  EXPECT_EQ(cluster.leader(), "c");
  EXPECT_EQ(cluster["c"].core().term(), Term{2});
  cluster.Propose("c", "y");
  cluster.RunUntilIdle();
  cluster.Wait(60ms);
  for (const NodeId node : {"a", "b", "c"}) EXPECT_EQ(cluster[node].core().commit(), Index{4}) << node;
}

// A leader that has removed itself from the cluster transfers its leadership. The new leader never contacts the removed
// node. So the removed node must treat a reply with a higher term as the end of the transfer.
TEST(LeadershipTransfer, Sec6_ARemovedLeaderTransfersLeadershipOnceItsWholeLogIsCommitted) {
  auto a = Leader({.log = "1:1=bc/abc"});
  a.FinishWrites();
  a.AnswerFrom("b", Accept(2));
  a.AnswerFrom("c", Accept(2));
  a.ProposeMembers("bc");
  const std::vector<Call> end = a.TakeCalls();
  a.Propose();
  a.FinishWrites();
  const std::vector<Call> later_calls = a.TakeCalls();
  for (const Call& call : end) a.Answer(call, Accept(2));
  ASSERT_TRUE(a.core().transferring_leadership());
  for (const Call& call : later_calls) {
    EXPECT_TRUE(TakeTimeoutNowCalls(a).empty()) << "the client of an uncommitted write would never get a response";
    a.Answer(call, Accept(2));
  }
  const std::vector<Call> asked = TakeTimeoutNowCalls(a);
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(a.core().role(), Role::kLeader);
  a.Answer(asked[0], Campaigns(2));
  EXPECT_TRUE(a.core().transferring_leadership());
  a.Wait(50ms);
  a.AnswerFrom(asked[0].to == "b" ? "c" : "b", AppendReply{.term = Term{3}});
  EXPECT_EQ(a.core().role(), Role::kFollower);
  EXPECT_FALSE(a.core().transferring_leadership()) << "the removed node learns nothing more about the new leader";
  EXPECT_EQ(EventsOfType<LeadershipTransferEvent>(a.events).back().what, LeadershipTransferEvent::Phase::kDone);
}

// ---- Slow disks

void LeadFor(DrivenNode& a, Duration duration) {
  for (Duration passed{}; passed < duration; passed += 50ms) {
    a.Wait(50ms);
    if (a.core().transferring_leadership()) return;
    for (const Call& call : a.TakeCalls()) a.Answer(call, Accept(1));
  }
}

TEST(LeadershipTransfer, ALeaderWithAStalledDiskTransfersLeadership) {
  auto a = ElectedLeader({.limits = {.disk_timeout = 500ms}});
  a.Propose();
  LeadFor(a, 600ms);
  ASSERT_TRUE(a.core().transferring_leadership());
  EXPECT_EQ(TakeTimeoutNowCalls(a).size(), 1u);
  a.Receive(RequestTransferVote({.term = 2, .candidate = "b", .last = "1:2"}));
  a.Receive(Append({.term = 2, .leader = "b", .prev = "1:2", .entries = "2:3"}));
  EXPECT_EQ(a.core().leader(), "b");
  EXPECT_FALSE(a.core().transferring_leadership());
}

TEST(LeadershipTransfer, ALeaderWhoseDiskLagsBehindTheCommitIndexTransfersLeadership) {
  auto a = ElectedLeader();
  a.Propose();
  a.Propose();
  LeadFor(a, 900ms);
  // Two disk writes are pending. Complete only one, so that the leader's disk still lacks a committed entry.
  a.FinishWrite();
  LeadFor(a, 900ms);
  EXPECT_FALSE(a.core().transferring_leadership());
  LeadFor(a, 200ms);
  EXPECT_TRUE(a.core().transferring_leadership());
  EXPECT_EQ(TakeTimeoutNowCalls(a).size(), 1u);
  for (int i = 0; i < 4; ++i) {
    a.Wait(50ms);
    a.AnswerFrom("c", Accept(1));
  }
  EXPECT_FALSE(a.core().transferring_leadership());
  EXPECT_EQ(a.core().role(), Role::kLeader) << "a leader with a slow disk is better than none";
}

TEST(LeadershipTransfer, ALeaderWithASlowDiskThatKeepsUpStaysInOffice) {
  auto a = ElectedLeader();
  for (int i = 0; i < 5; ++i) {
    a.Propose();
    a.Propose();
    LeadFor(a, 600ms);
    a.FinishWrites();
  }
  EXPECT_FALSE(a.core().transferring_leadership());
}

// ---- Nodes that are stopping

const StopBegun kStop{.no_election_for = 2s};

// Answers the TimeoutNow that the node has sent, and returns its target.
NodeId AnswerTimeoutNow(DrivenNode& node, const std::optional<Reply>& reply) {
  const std::vector<Call> calls = TakeTimeoutNowCalls(node);
  if (calls.size() != 1) return "no call";
  node.Answer(calls[0], reply);
  return calls[0].to;
}

TEST(StoppingNode, RefusesATransferButVotesAndReplicates) {
  auto a = Follower();
  a.Step(kStop);
  EXPECT_EQ(a.Ask(Append({.term = 1, .leader = "b", .entries = "1:1"})), Accept(1));
  EXPECT_EQ(a.Ask(TimeoutNow(1, "b")), CannotCampaign(1));
  EXPECT_EQ(a.Ask(RequestTransferVote({.term = 2, .candidate = "c", .last = "1:1"})), Granted(2));
}

TEST(StoppingNode, StartsNoElectionUntilItsTimeLimit) {
  auto a = Follower();
  a.Ask(Append({.term = 1, .leader = "b", .entries = "1:1"}));
  a.Step(kStop);
  a.Step(PeerFailureSuspected{"b"});
  EXPECT_EQ(a.Ask(RequestPreVote({.term = 2, .candidate = "c", .last = "1:1"})), Granted(1));
  a.Wait(1999ms);
  EXPECT_TRUE(a.TakeCalls().empty());
  a.Step(kStop);
  a.Wait(1ms);
  EXPECT_EQ(a.core().role(), Role::kPreCandidate) << "it may be the only node that can win";
}

TEST(StoppingNode, IgnoresPreVotesThatItRequestedEarlier) {
  auto a = Follower();
  a.TimeOut();
  a.Step(kStop);
  a.AnswerFrom("b", Granted(0));
  EXPECT_EQ(a.core().term(), Term{0});
}

TEST(StoppingNode, PassesLeadershipOnIfItWinsAnElectionThatItHadStarted) {
  auto a = Follower();
  a.Ask(Append({.term = 1, .leader = "b", .entries = "1:1"}));
  ASSERT_EQ(a.Ask(TimeoutNow(1, "b")), Campaigns(1));
  a.Step(kStop);
  const auto answer_to_transfer = [&] {
    a.TransferLeadership();
    return std::get<Rejected>(a.outcomes.back()).why;
  };
  EXPECT_EQ(answer_to_transfer(), RejectReason::kTransferFailed) << "the stop must wait for the election";
  a.AnswerFrom("c", Granted(2));
  ASSERT_EQ(a.core().role(), Role::kLeader);
  EXPECT_EQ(answer_to_transfer(), RejectReason::kTransferFailed) << "and for the first replies";
  a.FinishWrites();
  a.AnswerFrom("c", Accept(2));
  EXPECT_EQ(AnswerTimeoutNow(a, Campaigns(2)), "c");
}

// A new leader also has no open call before its first output, when a request arrives in one batch with the last vote.
TEST(StoppingNode, ThatHasJustWonWaitsEvenWithoutAnOpenCall) {
  auto a = Follower();
  a.Ask(Append({.term = 1, .leader = "b", .entries = "1:1"}));
  a.Ask(TimeoutNow(1, "b"));
  a.Step(kStop);
  a.AnswerFrom("c", Granted(2));
  for (const Call& call : a.TakeCalls()) a.Answer(call, kNoAnswer);
  a.TransferLeadership();
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kTransferFailed);
}

TEST(StoppingNode, DoesNotWaitForAnElectionThatNobodyAnswers) {
  auto a = Follower();
  a.Ask(Append({.term = 1, .leader = "b", .entries = "1:1"}));
  a.Ask(TimeoutNow(1, "b"));
  a.Step(kStop);
  for (const Call& call : a.TakeCalls()) a.Answer(call, kNoAnswer);
  a.TransferLeadership();
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kNotLeader);
}

TEST(StoppingNode, LeaderTriesEachVoterOnceAndThenGivesUp) {
  auto a = ElectedLeader({.servers = 4});
  a.Step(kStop);
  EXPECT_EQ(AnswerTimeoutNow(a, CannotCampaign(1)), "b");
  EXPECT_EQ(AnswerTimeoutNow(a, CannotCampaign(1)), "c");
  EXPECT_EQ(AnswerTimeoutNow(a, kNoAnswer), "d");
  EXPECT_FALSE(a.core().transferring_leadership());
  a.TransferLeadership();
  EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kNoTransferTarget);
  a.Propose();
  EXPECT_TRUE(std::holds_alternative<ProposalAppended>(a.outcomes.back()));
}

// After a short outage, the calls that it has lost time out much later.
TEST(StoppingNode, LeaderKeepsATargetThatHasAnsweredALaterCall) {
  auto a = ElectedLeader();
  a.Wait(50ms);
  const std::vector<Call> lost = a.TakeCalls();
  ASSERT_FALSE(lost.empty());
  a.Wait(50ms);
  for (const char* peer : {"b", "c"}) a.AnswerFrom(peer, Accept(1));
  a.Propose();
  a.FinishWrites();
  a.Step(kStop);
  for (const Call& call : lost) a.Answer(call, kNoAnswer);
  a.AnswerFrom("b", Accept(1));
  EXPECT_EQ(AnswerTimeoutNow(a, Campaigns(1)), "b");
}

TEST(StoppingNode, LeaderTriesASlowTargetAgainOnlyOnRequest) {
  auto a = ElectedLeader({.servers = 2});
  a.Step(kStop);
  ASSERT_EQ(TakeTimeoutNowCalls(a).size(), 1u);
  for (int i = 0; i < 4; ++i) {
    a.Wait(50ms);
    a.AnswerFrom("b", Accept(1));
  }
  EXPECT_FALSE(a.core().transferring_leadership());
  a.TransferLeadership();
  EXPECT_EQ(AnswerTimeoutNow(a, Campaigns(1)), "b");
}

TEST(StoppingNode, IsReplacedAsTargetOnlyIfNoRequestHasNamedIt) {
  for (const std::optional<Reply>& reply : {CannotCampaign(1), std::optional<Reply>(kNoAnswer)}) {
    auto a = ElectedLeader();
    a.TransferLeadership();
    EXPECT_EQ(AnswerTimeoutNow(a, reply), "b");
    EXPECT_TRUE(a.outcomes.empty());
    EXPECT_EQ(AnswerTimeoutNow(a, CannotCampaign(1)), "c");
    EXPECT_EQ(std::get<Rejected>(a.outcomes.back()).why, RejectReason::kTransferFailed);

    a.TransferLeadership();
    a.TransferLeadership("b");
    EXPECT_EQ(AnswerTimeoutNow(a, reply), "b") << "a leader that is not stopping forgets the failures";
    EXPECT_TRUE(TakeTimeoutNowCalls(a).empty());
  }
}

}  // namespace
}  // namespace raftly
