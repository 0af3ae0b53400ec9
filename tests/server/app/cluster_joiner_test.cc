// Tests which responses to a join request make a node with -join give up.
#include "server/app/cluster_joiner.h"

#include <gtest/gtest.h>
#include <httplib.h>

#include <atomic>
#include <future>
#include <thread>

namespace raftly {
namespace {

class Joining : public ::testing::Test {
 protected:
  // Answers all join requests with `status`. Returns whether the node gives up, instead of sending another request.
  bool GivesUpAfter(int status) {
    std::promise<bool> gives_up;
    std::future<bool> decision = gives_up.get_future();
    std::atomic<int> requests = 0;
    httplib::Server cluster;
    cluster.Post("/api/cluster/members", [&](const httplib::Request&, httplib::Response& response) {
      response.status = status;
      if (from_raftly_) response.set_header("Raftly-Node", "node1");
      if (++requests == 2) gives_up.set_value(false);
    });
    Options options{.id = "node2"};
    options.join = *ParseServerUrl("http://127.0.0.1:" + std::to_string(cluster.bind_to_any_port("127.0.0.1")));
    std::jthread listener([&] { cluster.listen_after_bind(); });
    ClusterJoiner joiner(options, /*incarnation=*/"", /*token=*/"",
                         {.status = [this] { return status_; },
                          .introduce = [](const auto&) {},
                          .tls = nullptr,
                          .on_rejected = [&](const absl::Status&) { gives_up.set_value(true); }},
                         log_);
    const bool result = decision.get();
    joiner.Stop();
    cluster.stop();
    return result;
  }

  bool from_raftly_ = true;
  NodeStatus status_{.id = "node2", .may_vote = false};
  const Logger log_{"node2", LogLevel::kError};
};

TEST_F(Joining, NewNodeGivesUpIfItsTokenIsRejected) { EXPECT_TRUE(GivesUpAfter(401)); }

TEST_F(Joining, NodeRetriesWhileTheLeaderCannotReachAMajority) { EXPECT_FALSE(GivesUpAfter(412)); }

TEST_F(Joining, NodeRetriesAfterTheErrorOfAProxy) {
  from_raftly_ = false;
  EXPECT_FALSE(GivesUpAfter(404));
}

TEST_F(Joining, MemberKeepsRunningIfItsTokenIsRejected) {
  status_.members = std::make_shared<Members>(Members{.nodes = {{"node2", {}}}});
  EXPECT_FALSE(GivesUpAfter(401));
}

}  // namespace
}  // namespace raftly
