// Tests exactly when a waiting client request gets its result. The test controls the clock.
#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "raft/membership/membership_steps.h"
#include "raft/state/errors.h"
#include "tests/node/scripted_node.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

using namespace std::chrono_literals;

class WaitingRequest : public ::testing::Test {
 protected:
  WaitingRequest() { EXPECT_TRUE(server_.node.Start().ok()); }

  void FollowNode2() {
    const NodeStatus status = server_.node.status();
    server_.transport.Deliver(
        AppendRequest{.term = status.term + 1, .leader = "node2", .leader_last = status.last_index + 1});
    server_.loop.Advance(0ms);
  }

  std::optional<absl::Status> result_;
  FaultyFiles files_;
  ScriptedNode server_{{.core = {.self = "node1", .peers = {"node2"}},
                        .members_may_change = true,
                        .initial_cluster_state = InitialClusterState::kNew,
                        .data_dir = "data",
                        .wal = {.reserve_bytes = 4096, .low_water_bytes = 4096},
                        .forward = true},
                       files_};
};

// Fixture with the first leader of a cluster. Its only peer, node2, acknowledges nothing until the test says so.
class FirstLeader : public WaitingRequest {
 protected:
  FirstLeader() {
    server_.transport.peers = [this](const Request& request, ReplyFn reply) {
      if (const auto* vote = std::get_if<VoteRequest>(&request))
        return reply(Reply(VoteReply{.term = vote->pre_vote ? Term{} : vote->term, .granted = true}));
      unacknowledged_.push_back(std::move(reply));
      if (acknowledging_) Acknowledge();
    };
    while (server_.node.status().role != Role::kLeader) server_.loop.Advance(1ms);
  }

  // Acknowledges all pending appends. From then on, each new append is acknowledged immediately.
  void Acknowledge() {
    acknowledging_ = true;
    for (ReplyFn& reply : std::exchange(unacknowledged_, {})) reply(Reply(AppendReply{.term = {1}, .success = true}));
  }

  bool acknowledging_ = false;
  std::vector<ReplyFn> unacknowledged_;
};

// A log with commands but without members would pass for a log of whichever cluster the next start's flags describe.
TEST_F(FirstLeader, AppendsNoCommandBeforeTheMembers) {
  std::vector<Index> indexes;
  const auto done = [&](const absl::StatusOr<Applied>& applied) {
    ASSERT_TRUE(applied.ok()) << applied.status();
    indexes.push_back(applied->at.index);
  };
  server_.node.Propose("local", server_.loop.Now() + 1s, done);
  server_.transport.Deliver(ForwardRequest{.from = "node2", .commands = {{.data = "forwarded"}}, .timeout = 1s});
  server_.loop.Advance(0ms);
  EXPECT_EQ(server_.node.status().last_index, Index{1}) << "only the new leader's empty entry";

  Acknowledge();
  server_.loop.Advance(10ms);
  const NodeStatus status = server_.node.status();
  ASSERT_TRUE(status.members_index);
  EXPECT_EQ(indexes, std::vector{status.members_index + 1});
  EXPECT_EQ(status.last_applied, status.members_index + 2);
}

// Fixture with a leader that must delay a membership change, because node2 has not acknowledged the previous change.
class WaitingChange : public FirstLeader {
 protected:
  static constexpr Duration kDeadline = 7ms;

  WaitingChange() {
    Acknowledge();
    server_.loop.Advance(1s);
    acknowledging_ = false;
    AddLearner("node3", 1s, [](const absl::StatusOr<Applied>&) {});
    AddLearner("node4", kDeadline, [this](const absl::StatusOr<Applied>& applied) { result_ = applied.status(); });
    EXPECT_EQ(result_, std::nullopt);
  }

  void AddLearner(const NodeId& id, Duration timeout, absl::AnyInvocable<void(absl::StatusOr<Applied>)> done) {
    server_.node.ChangeMembers([id](const Members& members) { return AddMember(members, id, {}, true); },
                               server_.loop.Now() + timeout, std::move(done));
    server_.loop.Advance(0ms);
  }
};

TEST_F(WaitingChange, ContinuesAsSoonAsThePreviousChangeIsCommitted) {
  Acknowledge();
  server_.loop.Advance(0ms);
  EXPECT_EQ(result_, absl::OkStatus());
}

TEST_F(WaitingChange, FailsAtItsDeadline) {
  server_.loop.Advance(kDeadline - 1ns);
  EXPECT_EQ(result_, std::nullopt);
  server_.loop.Advance(1ns);
  EXPECT_EQ(result_, ChangeInProgressError());
}

TEST_F(WaitingChange, FailsAsSoonAsAnotherNodeLeads) {
  FollowNode2();
  EXPECT_EQ(result_, NotLeaderError("node2"));
}

TEST_F(WaitingChange, FailsAsSoonAsTheNodeStops) {
  server_.node.Stop([] {});
  server_.loop.Advance(0ms);
  EXPECT_EQ(result_, StoppingError());
}

// A command that was never sent must fail with Aborted, which tells the caller that a retry is safe. DeadlineExceeded
// would mean that the outcome is unknown.
TEST_F(WaitingRequest, AnUnsentCommandIsAbortedEvenIfItsDeadlinePassesMeanwhile) {
  FollowNode2();
  server_.transport.peers = [this](const Request&, ReplyFn reply) {
    server_.loop.Pass(2ms);
    reply(absl::AbortedError("the stream is full"));
  };
  server_.node.Propose("x", server_.loop.Now() + 1ms,
                       [this](const absl::StatusOr<Applied>& applied) { result_ = applied.status(); });
  server_.loop.Advance(10ms);
  EXPECT_EQ(result_, absl::AbortedError("the stream is full"));
}

}  // namespace
}  // namespace raftly::testing
