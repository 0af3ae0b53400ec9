// Tests what a node that is still joining tells a peer that repairs its log.
#include <gtest/gtest.h>

#include <memory>
#include <variant>

#include "tests/node/scripted_node.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

class JoiningPeer : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(node_.Start().ok()); }

  bool SaysThatItHasNoEntries() {
    const auto says = std::make_shared<bool>(false);
    transport_.Deliver(FetchEntriesRequest{.from = "c", .first = {3}, .anchor = {}, .searched_from = {3}},
                       [says](const absl::StatusOr<Reply>& reply) {
                         *says = reply.ok() && std::get<FetchEntriesReply>(*reply).lacks_from == Index{1};
                       });
    loop_.Advance({});
    return *says;
  }

  const NodeConfig config_{.core = {.self = "a", .joins = true},
                           .data_dir = "data",
                           .wal = {.reserve_bytes = 4096, .low_water_bytes = 4096}};
  FaultyFiles files_;
  Recorder machine_;
  ManualLoop loop_;
  ScriptedTransport transport_{loop_};
  RaftNode node_{config_, Environment{loop_, loop_, loop_, loop_, files_, transport_, /*seed=*/1}, machine_, nullptr};
};

TEST_F(JoiningPeer, AnswersOnlyAfterALeaderHasHadTimeToCall) {
  EXPECT_FALSE(SaysThatItHasNoEntries());
  loop_.Advance(config_.call_timeout);
  EXPECT_TRUE(SaysThatItHasNoEntries());
}

TEST_F(JoiningPeer, DoesNotAnswerWhileALeaderAdmitsIt) {
  node_.IntroduceMembers({"b"});
  loop_.Advance(config_.call_timeout);
  transport_.Deliver(AppendRequest{.term = {1}, .leader = "b"}, [](const absl::StatusOr<Reply>&) {});
  loop_.Advance({});
  ASSERT_EQ(node_.status().term, Term{1});
  EXPECT_FALSE(SaysThatItHasNoEntries()) << "the leader may belong to another cluster than the peer";
  loop_.Advance(config_.call_timeout);
  EXPECT_TRUE(SaysThatItHasNoEntries());
}

}  // namespace
}  // namespace raftly::testing
