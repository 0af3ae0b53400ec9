// Tests requests that only the leader can serve, while leadership changes.
#include "server/api/cluster/leader_proxy.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace raftly {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class FakePeers : public PeerClientInterface {
 public:
  PeerResponse Call(const NodeId& peer, const HttpRequest&, std::chrono::milliseconds) override {
    asked.push_back(peer);
    return answer(peer);
  }

  std::function<PeerResponse(const NodeId&)> answer;
  std::vector<NodeId> asked;
};

PeerResponse Answered(int status) {
  return {.outcome = PeerResponse::Outcome::kResponded, .response = {.status = status, .body = "{}"}};
}

class LeaderProxyTest : public ::testing::Test {
 protected:
  void Leads(const NodeId& node) { leaders_.OnEvent(RaftEvent{{}, LeaderChanged{node, {1}}}); }
  HttpResponse HandleLocally() {
    return leader_proxy_.Run({.method = "POST", .target = "/api/cluster/leader", .body = "{}"},
                             [] { return std::nullopt; });
  }

  FakePeers peers_;
  LeaderTracker leaders_;
  LeaderProxy leader_proxy_{"node1", peers_, leaders_};
};

TEST_F(LeaderProxyTest, RetriesWithNextLeaderIfLeaderSteppedDown) {
  Leads("node2");
  peers_.answer = [this](const NodeId& peer) {
    if (peer == "node3") return Answered(200);
    Leads("");
    Leads("node3");
    return Answered(503);
  };
  EXPECT_EQ(HandleLocally().status, 200);
  EXPECT_THAT(peers_.asked, ElementsAre("node2", "node3"));
}

TEST_F(LeaderProxyTest, RetriesWithNextLeaderIfLeaderIsUnreachable) {
  Leads("node2");
  peers_.answer = [this](const NodeId& peer) -> PeerResponse {
    if (peer == "node3") return Answered(200);
    Leads("node3");
    return {.outcome = PeerResponse::Outcome::kNotSent, .error = "connection refused"};
  };
  EXPECT_EQ(HandleLocally().status, 200);
}

TEST_F(LeaderProxyTest, DoesNotRetryIfOutcomeIsUnknown) {
  Leads("node2");
  peers_.answer = [this](const NodeId&) -> PeerResponse {
    Leads("node3");
    return {.outcome = PeerResponse::Outcome::kNoResponse, .error = "timeout"};
  };
  EXPECT_EQ(HandleLocally().status, 504);
  EXPECT_THAT(peers_.asked, ElementsAre("node2"));
}

TEST_F(LeaderProxyTest, FailsIfUnreachableLeaderIsNotReplaced) {
  Leads("node2");
  peers_.answer = [](const NodeId&) -> PeerResponse {
    return {.outcome = PeerResponse::Outcome::kNotSent, .error = "connection refused"};
  };
  const HttpResponse response = HandleLocally();
  EXPECT_EQ(response.status, 503);
  EXPECT_THAT(response.body, HasSubstr("node2"));
  EXPECT_THAT(peers_.asked, ElementsAre("node2"));
}

TEST_F(LeaderProxyTest, TriesANewAddressOnlyIfTheLeaderFailsAtItsStoredOne) {
  Leads("node2");
  const auto run = [&](const NodeId& moved, int at_stored, int at_new) {
    peers_.asked.clear();
    peers_.answer = [=, this](const NodeId&) { return Answered(peers_.asked.size() == 1 ? at_stored : at_new); };
    return leader_proxy_
        .Run(
            {}, [] { return std::nullopt; }, LeaderProxy::Move{moved, {}})
        .status;
  };
  EXPECT_EQ(run("node2", 503, 200), 200);
  EXPECT_EQ(run("node2", 504, 200), 200);
  EXPECT_EQ(run("node2", 504, 503), 504);
  EXPECT_EQ(run("node2", 409, 200), 409);
  EXPECT_EQ(run("node3", 504, 200), 504);
}

}  // namespace
}  // namespace raftly
