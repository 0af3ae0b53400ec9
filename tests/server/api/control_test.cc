// Tests the parts of the control API: fault rules, timing settings, and requests that are sent to all nodes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <map>
#include <string>
#include <vector>

#include "base/json.h"
#include "server/api/access/request_filter.h"
#include "server/api/chaos/chaos_api.h"
#include "server/api/chaos/chaos_rules.h"
#include "server/api/cluster/cluster_view.h"
#include "server/api/cluster/fan_out.h"
#include "server/api/config_api.h"
#include "server/api/log_api.h"
#include "server/http/engine/worker_pool.h"
#include "server/kv/store/command.h"
#include "tests/server/api/fixed_members.h"
#include "tests/support/commands.h"
#include "tests/support/manual_loop.h"

namespace raftly {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;
using namespace std::chrono_literals;

TEST(RequestFilter, ObserverGetsRouteMethodAndStatus) {
  Router router;
  router.Add("GET", "/keys/", NonBlocking([](const HttpRequest&) { return ErrorResponse(404, "none"); }));
  std::vector<std::string> seen;
  const RequestFilter front(router, [&](const CompletedRequest& served) {
    seen.push_back(std::string(served.route) + " " + std::string(served.method) + " " + std::to_string(served.status));
  });
  front.OnResponse({.method = "GET", .target = "/keys/a/b?x=1"}, 404, {});
  front.OnResponse({.method = "PUT", .target = "/nowhere"}, 404, {});
  front.OnRejected(413);
  EXPECT_THAT(seen, ElementsAre("/keys/ GET 404", " PUT 404", "  413"));
}

std::string ErrorOf(const std::string& body) {
  const std::vector<NodeId> nodes = {"node1", "node2"};
  const auto faults = ParseFaults(body, nodes);
  return faults.ok() ? "" : std::string(faults.status().message());
}

TEST(ChaosRules, InvalidRuleErrorsNameField) {
  EXPECT_THAT(ErrorOf("{}"), HasSubstr("\"rules\" is missing"));
  EXPECT_THAT(ErrorOf(R"({"rules":{}})"), HasSubstr("\"rules\" must be a list"));
  EXPECT_THAT(ErrorOf(R"({"rules":[7]})"), HasSubstr("\"rules[0]\" must be an object"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"drop"},{}]})"), HasSubstr("rules[1].action\" is missing"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"burn"}]})"), HasSubstr("rules[0].action\" must be drop, delay or loss"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"delay"}]})"), HasSubstr("rules[0].params\" is missing"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"delay","params":7}]})"),
              HasSubstr("rules[0].params\" must be an object"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"delay","params":{"delay_ms":"1"}}]})"),
              HasSubstr("params.delay_ms\" must be a number"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"delay","params":{"delay_ms":1e300}}]})"),
              HasSubstr("delay_ms\" must be from 0 to 60000"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"delay","params":{"delay_ms":1,"jitter_ms":-1}}]})"),
              HasSubstr("params.jitter_ms\" must be from 0"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"loss","params":{"loss_rate":0}}]})"), HasSubstr("loss_rate must be"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"drop","from_node":"node7"}]})"),
              HasSubstr("no node of this cluster: \"node7\""));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"drop","to_node":""}]})"),
              HasSubstr("to_node\" names no node of this cluster"));
  EXPECT_THAT(ErrorOf(R"({"rules":[{"action":"drop","to_node":["node1"]}]})"), HasSubstr("to_node\" must be a string"));
}

TEST(ChaosRules, DelayMayBeIntegerOrFraction) {
  const std::vector<NodeId> nodes = {"node1"};
  const auto whole = ParseFaults(R"({"rules":[{"action":"delay","params":{"delay_ms":300}}]})", nodes);
  const auto fraction = ParseFaults(R"({"rules":[{"action":"delay","params":{"delay_ms":300.0}}]})", nodes);
  ASSERT_TRUE(whole.ok() && fraction.ok());
  EXPECT_EQ(whole->rules, fraction->rules);
}

TEST(ChaosRules, JsonOfRulesCanBeParsed) {
  const std::vector<NodeId> nodes = {"node1", "node2"};
  const std::string json =
      R"([{"id":"a","from_node":"node1","to_node":"node2","action":"drop"},)"
      R"({"id":"b","to_node":"node1","action":"delay","params":{"delay_ms":1.5,"jitter_ms":60000}},)"
      R"({"id":"c","action":"loss","params":{"loss_rate":0.4}}])";
  const auto faults = ParseFaults("{\"rules\":" + json + "}", nodes);
  ASSERT_TRUE(faults.ok()) << faults.status();
  EXPECT_EQ(ToJson(faults->rules), json);
}

// Fake peers, which return the responses that the test has set. Peers without a response are unreachable.
class MapPeers : public PeerClientInterface {
 public:
  PeerResponse Call(const NodeId& peer, const HttpRequest& request, std::chrono::milliseconds) override {
    MutexLock lock(mutex_);
    asked_.push_back(peer + " " + request.method + " " + request.target + " " + request.body);
    const auto answer = answers_.find(peer);
    if (answer == answers_.end()) return {PeerResponse::Outcome::kNotSent, {}, "cannot connect"};
    return {PeerResponse::Outcome::kResponded, answer->second, {}};
  }
  void Set(const NodeId& peer, HttpResponse answer) {
    MutexLock lock(mutex_);
    answers_[peer] = std::move(answer);
  }
  std::vector<std::string> asked() const {
    MutexLock lock(mutex_);
    return asked_;
  }

 private:
  mutable Mutex mutex_;
  std::map<NodeId, HttpResponse> answers_ ABSL_GUARDED_BY(mutex_);
  std::vector<std::string> asked_ ABSL_GUARDED_BY(mutex_);
};

class ControlTest : public ::testing::Test {
 protected:
  ControlTest()
      : rules_("node1"),
        fan_out_(
            "node1", Nodes({"node1", "node2", "node3"}),
            [this](const HttpRequest& request) { return router_.HandleLocally(request); }, peers_),
        chaos_("node1", Nodes(fan_out_.nodes()), faults_, [] { return std::vector<LinkTraffic>(); }),
        cluster_chaos_(fan_out_),
        config_(
            "node1", Timings{.election_timeout = 150ms, .heartbeat = 50ms},
            [this](Timings timings) { applied_.push_back(timings); }, fan_out_) {
    chaos_.Register(router_);
    cluster_chaos_.Register(router_);
    config_.Register(router_);
  }
  HttpResponse HandleLocally(const std::string& method, const std::string& target, const std::string& body = {}) {
    return router_.HandleLocally({.method = method, .target = target, .headers = {}, .body = body});
  }

  MapPeers peers_;
  NetworkRules rules_;
  ManualLoop loop_;
  RecentHistory history_{"node1"};
  InjectedFaults faults_{rules_, loop_,
                         [this](const FaultEvent& event) { history_.Add(loop_.Now(), ToHistoryEvent(event)); }};
  std::vector<Timings> applied_;
  Router router_;
  FanOut fan_out_;
  ChaosApi chaos_;
  ClusterChaosApi cluster_chaos_;
  ConfigApi config_;
};

TEST_F(ControlTest, ResponseHasRowForEveryNodeEvenIfItFails) {
  peers_.Set("node2", ErrorResponse(503, "the node is tired"));
  EXPECT_EQ(HandleLocally("GET", "/api/cluster/config").body,
            R"({"nodes":[{"node":"node1","election_timeout_ms":150,"heartbeat_ms":50},)"
            R"({"node":"node2","election_timeout_ms":0,"heartbeat_ms":0,"error":"the node is tired"},)"
            R"({"node":"node3","election_timeout_ms":0,"heartbeat_ms":0,"error":"cannot connect"}]})");
  peers_.Set("node2", {.body = R"({"node":"node9","rules":[]})"});
  peers_.Set("node3", {.body = "<html>"});
  const std::string state = HandleLocally("GET", "/api/cluster/chaos/state").body;
  EXPECT_THAT(state, HasSubstr(R"({"node":"node2","rules":[],"error":"\"node9\" responds)"));
  EXPECT_THAT(state, HasSubstr(R"({"node":"node3","rules":[],"error":"invalid response: invalid JSON)"));
}

TEST_F(ControlTest, IsolationIsRequestedFromEveryNode) {
  EXPECT_EQ(HandleLocally("POST", "/api/cluster/chaos/isolate", R"({"node":"node2"})").status, 200);
  EXPECT_THAT(rules_.List(), ElementsAre(Rule{"isolate-node2-out", "node2", {}, Drop{}},
                                         Rule{"isolate-node2-in", {}, "node2", Drop{}}));
  EXPECT_EQ(peers_.asked().size(), 2u);
}

TEST_F(ControlTest, PartitionIsInstalledOnBothNodesOnly) {
  const auto answer = HandleLocally("POST", "/api/cluster/chaos/partition", R"({"a":"node1","b":"node3"})");
  EXPECT_THAT(answer.body,
              HasSubstr(R"({"node":"node1","installed":["partition-node1-node3","partition-node3-node1"]})"));
  EXPECT_THAT(answer.body, HasSubstr(R"({"node":"node3","installed":[],"error":"cannot connect"})"));
  EXPECT_THAT(peers_.asked(), ElementsAre(StartsWith("node3 POST /api/chaos/apply")));
}

TEST_F(ControlTest, DelayAndLossRulesReplaceEarlierOnes) {
  HandleLocally("POST", "/api/cluster/chaos/delay", R"({"node":"node1","delay_ms":300})");
  HandleLocally("POST", "/api/cluster/chaos/delay", R"({"node":"node1","delay_ms":200.0,"jitter_ms":5})");
  HandleLocally("POST", "/api/cluster/chaos/loss", R"({"node":"node1","loss_rate":0.4})");
  EXPECT_THAT(rules_.List(), ElementsAre(Rule{"delay-node1-out", "node1", {}, Delay{200ms, 5ms}},
                                         Rule{"delay-node1-in", {}, "node1", Delay{200ms, 5ms}},
                                         Rule{"loss-node1-out", "node1", {}, Loss{0.4}},
                                         Rule{"loss-node1-in", {}, "node1", Loss{0.4}}));
  EXPECT_TRUE(peers_.asked().empty());
}

constexpr char kInstalled[] = R"({"installed":["delay-node2-out","delay-node2-in"],"node":"x"})";

TEST_F(ControlTest, DelayOfOtherNodeIsForwardedToIt) {
  peers_.Set("node2", {.body = kInstalled});
  peers_.Set("node3", {.body = kInstalled});
  EXPECT_EQ(HandleLocally("POST", "/api/cluster/chaos/delay", R"({"node":"node2","delay_ms":300})").body,
            R"({"action":"delay","results":[{"node":"node2","installed":["delay-node2-out","delay-node2-in"]}]})");
  EXPECT_TRUE(rules_.List().empty());
}

TEST_F(ControlTest, RulesAreRemovedOneByOneOrAllTogether) {
  HandleLocally("POST", "/api/chaos/apply",
                R"({"rules":[{"action":"drop"},{"id":"a/b c","action":"drop"},{"action":"drop"}]})");
  EXPECT_EQ(HandleLocally("DELETE", "/api/chaos/rules/a%2Fb%20c").status, 200);
  EXPECT_EQ(HandleLocally("DELETE", "/api/chaos/rules/a%2Fb%20c").status, 404);
  EXPECT_EQ(HandleLocally("DELETE", "/api/chaos/rules/node1-drop-1").body,
            R"({"removed":"node1-drop-1","node":"node1"})");
  EXPECT_EQ(rules_.List().size(), 1u);
  EXPECT_EQ(HandleLocally("POST", "/api/cluster/chaos/heal").body,
            R"({"healed":{"node1":"ok","node2":"cannot connect","node3":"cannot connect"}})");
  EXPECT_TRUE(rules_.List().empty());
}

TEST_F(ControlTest, InvalidFaultErrorsNameField) {
  const std::string base = "/api/cluster/chaos/";
  const auto error = [&](const std::string& what, const std::string& body) {
    const HttpResponse answer = HandleLocally("POST", base + what, body);
    EXPECT_EQ(answer.status, 400) << what << body;
    return answer.body;
  };
  EXPECT_THAT(error("isolate", ""), HasSubstr("invalid JSON"));
  EXPECT_THAT(error("isolate", "{}"), HasSubstr("node"));
  EXPECT_THAT(error("isolate", R"({"node":"node7"})"), HasSubstr("node7"));
  EXPECT_THAT(error("partition", R"({"a":"node1"})"), HasSubstr("\\\"b\\\" is missing"));
  EXPECT_THAT(error("partition", R"({"a":"node1","b":"node1"})"), HasSubstr("must be another node"));
  EXPECT_THAT(error("delay", R"({"node":"node1"})"), HasSubstr("delay_ms"));
  EXPECT_THAT(error("delay", R"({"node":"node1","delay_ms":true})"), HasSubstr("delay_ms"));
  EXPECT_THAT(error("loss", R"({"node":"node1","loss_rate":1.5})"), HasSubstr("loss_rate"));
  EXPECT_TRUE(rules_.List().empty());
}

TEST_F(ControlTest, MissingAndZeroSettingsStayUnchanged) {
  EXPECT_EQ(HandleLocally("POST", "/api/config", R"({"heartbeat_ms":40.0})").body,
            R"({"node":"node1","election_timeout_ms":150,"heartbeat_ms":40})");
  EXPECT_EQ(HandleLocally("POST", "/api/config", R"({"election_timeout_ms":300,"heartbeat_ms":0})").body,
            R"({"node":"node1","election_timeout_ms":300,"heartbeat_ms":40})");
  ASSERT_EQ(applied_.size(), 2u);
  EXPECT_EQ(applied_.back().election_timeout, 300ms);
  EXPECT_EQ(applied_.back().heartbeat, 40ms);
}

TEST_F(ControlTest, ResetRestoresTheTimingsOfTheStartEvenBeyondTheLiveLimits) {
  const Timings started{.election_timeout = 5000ms, .heartbeat = 600ms};
  Router router;
  FanOut fan_out(
      "node1", Nodes({"node1"}), [&](const HttpRequest& request) { return router.HandleLocally(request); }, peers_);
  ConfigApi config(
      "node1", started, [&](Timings timings) { applied_.push_back(timings); }, fan_out);
  config.Register(router);
  for (const char* path : {"/api/config", "/api/cluster/config"}) {
    const auto post = [&](const char* body) {
      return router.HandleLocally({.method = "POST", .target = path, .body = body});
    };
    ASSERT_EQ(post(R"({"reset":false,"election_timeout_ms":300,"heartbeat_ms":40})").status, 200);
    EXPECT_NE(applied_.back(), started);
    EXPECT_THAT(post(R"({"reset":true})").body, HasSubstr(R"("election_timeout_ms":5000,"heartbeat_ms":600)"));
    EXPECT_EQ(applied_.back(), started);
  }
}

TEST_F(ControlTest, InvalidSettingsAreRejectedForNodeAndCluster) {
  for (const char* path : {"/api/config", "/api/cluster/config"}) {
    for (const char* body :
         {R"({"election_timeout_ms":49})", R"({"election_timeout_ms":2001})", R"({"heartbeat_ms":9})",
          R"({"heartbeat_ms":501})", R"({"heartbeat_ms":150})", R"({"heartbeat_ms":40.5})", R"({"heartbeat_ms":"40"})",
          R"({"election_timeout_ms":-150})", R"({"reset":true,"heartbeat_ms":40})", R"({"reset":1})", "[]", ""}) {
      EXPECT_EQ(HandleLocally("POST", path, body).status, 400) << path << body;
    }
  }
  EXPECT_TRUE(applied_.empty());
  EXPECT_TRUE(peers_.asked().empty());
}

TEST_F(ControlTest, HangingPeerDoesNotAffectOtherRows) {
  class Hanging : public PeerClientInterface {
   public:
    PeerResponse Call(const NodeId& peer, const HttpRequest&, std::chrono::milliseconds) override {
      if (peer == "node2") released_.get_future().wait();
      return {PeerResponse::Outcome::kResponded, {.body = "{}"}, {}};
    }
    std::promise<void> released_;
  };
  Hanging peers;
  FanOut fan_out(
      "node1", Nodes({"node1", "node2", "node3"}), [](const HttpRequest&) { return HttpResponse{.body = "own"}; },
      peers);
  const FanOut::Bodies bodies = fan_out.Broadcast({.method = "GET", .target = "/status"});
  EXPECT_EQ(*bodies.at("node1"), "own");
  EXPECT_EQ(*bodies.at("node3"), "{}");
  EXPECT_THAT(std::string(bodies.at("node2").status().message()), HasSubstr("no answer in time"));
  peers.released_.set_value();
}

TEST(LogApi, DescribesCommandsAsText) {
  EXPECT_EQ(DescribeCommand(EncodePut("k", "v")), "put k=v");
  EXPECT_EQ(DescribeCommand(EncodeDelete("a b")), "del a b");
  EXPECT_EQ(DescribeCommand(EncodeAdd("k", -5)), "add k+=-5");
  EXPECT_EQ(DescribeCommand(""), "");
  EXPECT_EQ(DescribeCommand("\xFF"), "");
  EXPECT_EQ(DescribeCommand(EncodePut("k", "\xFF\xFE")), "put k=<2 bytes>");
  const std::string cut = DescribeCommand(EncodePut("k", std::string(kMaxShownValue - 1, 'v') + "\xC3\xA9\xC3\xA9"));
  EXPECT_EQ(cut, "put k=" + std::string(kMaxShownValue - 1, 'v') + "…");
}

TEST(LogApi, InvalidLimitFallsBackToDefault) {
  const auto limit = [](const std::string& query) { return LogLimit({.method = "GET", .target = "/api/log" + query}); };
  EXPECT_EQ(limit("?limit=1"), 1u);
  EXPECT_EQ(limit("?limit=200"), 200u);
  for (const char* query :
       {"", "?limit=", "?limit=0", "?limit=201", "?limit=-1", "?limit=x", "?limit=5x", "?limit=99999999999999999999"}) {
    EXPECT_EQ(limit(query), 20u) << query;
  }
}

TEST(WorkerPool, StartsNoThreadAfterStop) {
  WorkerPool pool(2, 1);
  pool.Stop();
  EXPECT_EQ(pool.Submit([] {}), WorkerPool::SubmitResult::kRejected);
  EXPECT_EQ(pool.threads(), 0u);
}

TEST(WorkerPool, LimitsThreadsAndEndsIdleOnes) {
  WorkerPool pool(2, 1, 1ms);
  std::promise<void> release;
  const std::shared_future<void> released(release.get_future());
  const auto task = [released] { released.wait(); };
  EXPECT_EQ(pool.Submit(task), WorkerPool::SubmitResult::kStarted);
  EXPECT_EQ(pool.Submit(task), WorkerPool::SubmitResult::kStarted);
  EXPECT_EQ(pool.Submit(task), WorkerPool::SubmitResult::kQueued);
  EXPECT_EQ(pool.Submit(task), WorkerPool::SubmitResult::kRejected);
  EXPECT_EQ(pool.threads(), 2u);
  release.set_value();
  while (pool.threads() > 0) std::this_thread::yield();
  std::promise<void> ran;
  EXPECT_EQ(pool.Submit([&] { ran.set_value(); }), WorkerPool::SubmitResult::kStarted);
  ran.get_future().wait();
  pool.Stop();
  EXPECT_EQ(pool.Submit(task), WorkerPool::SubmitResult::kRejected);
}

}  // namespace
}  // namespace raftly
