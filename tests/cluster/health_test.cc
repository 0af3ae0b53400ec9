// Tests that real clusters report failures of nodes and networks, and that healthy clusters report nothing.
#include <gmock/gmock.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <optional>
#include <sstream>
#include <thread>

#include "bench/link/slow_link.h"
#include "tests/cluster/support/certificate_files.h"
#include "tests/cluster/support/event_stream.h"
#include "tests/cluster/support/health_fixture.h"

namespace raftly::test {
namespace {

using nlohmann::json;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

// Returns the events of this type that the nodes have recorded, as collected by `node`.
std::vector<json> EventsOf(const TestCluster& cluster, int node, const std::string& type) {
  std::vector<json> events;
  for (const json& event : GetJson(cluster, node, "/api/cluster/history").value("events", json::array())) {
    if (event["type"] == type) events.push_back(event);
  }
  return events;
}

// Returns the first event of this type that is about `about` and contains `text`. Waits until there is one.
json AwaitEvent(const TestCluster& cluster, int node, const std::string& type, const std::string& about,
                const std::string& text) {
  json found;
  const auto recorded = [&] {
    for (const json& event : EventsOf(cluster, node, type)) {
      if (found.is_null() && event["node_id"] == about &&
          event["text"].get<std::string>().find(text) != std::string::npos)
        found = event;
    }
    return !found.is_null();
  };
  EXPECT_TRUE(Eventually(recorded)) << text << " is not in "
                                    << GetJson(cluster, node, "/api/cluster/history")["events"];
  return found;
}

TEST(Health, HealthyClusterStaysSilentUnderLoadAndDuringALeadershipTransfer) {
  // The long election timeout raises the limit for silence to 6 s, so that an overloaded machine causes no real
  // problem.
  TestCluster cluster(3, {"-election-timeout", "2000", "-heartbeat", "100"});
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  const int64_t began = HealthOf(cluster, 1)["timestamp"];
  const std::jthread writer([&](const std::stop_token& stop) {
    for (int i = 0; !stop.stop_requested(); ++i) cluster.Put(i % 3 + 1, "key", std::string(1000, 'v'));
  });
  EventStream stream(cluster.http_port(3), {.include = "health"});
  // Checks every assessment of node 3 until the Unix time `until`, and samples the assessments of the other nodes.
  const auto expect_silence = [&](int64_t until) {
    for (int64_t now = 0; now < until && !HasFailure();) {
      const auto frame = stream.Await("health");
      ASSERT_TRUE(frame);
      now = frame->event["timestamp"];
      for (const json& health : {frame->event["data"], HealthOf(cluster, 1), HealthOf(cluster, 2)}) {
        EXPECT_EQ(health["state"], "healthy") << health.dump(2);
        EXPECT_EQ(health["failures_tolerated"], 1) << health.dump(2);
      }
    }
  };

  expect_silence(began + 7'000);
  ASSERT_TRUE(MakeLeader(cluster, 2));
  expect_silence(HealthOf(cluster, 1)["timestamp"].get<int64_t>() + 7'000);

  const json health = HealthOf(cluster, 3);
  EXPECT_EQ(health["leader_id"], "node2");
  EXPECT_EQ(health["clients"]["active"], true);
  for (const json& event : EventsOf(cluster, 1, "problem_began")) EXPECT_LT(event["since"], began) << event;
  const json samples = GetJson(cluster, 1, "/api/cluster/history")["nodes"][2]["samples"];
  ASSERT_THAT(samples, Not(IsEmpty()));
  EXPECT_GT(samples.back()["writes_per_s"], 0);
  EXPECT_GT(samples.back()["write_ms"], 0);
  const RunResult client = RunHealthCommand(cluster, {1});
  EXPECT_EQ(client.exit, 0);
  EXPECT_THAT(client.out, StartsWith("HEALTHY: "));
  EXPECT_THAT(cluster.Ask(1, "GET", "/metrics").body, HasSubstr("\nraftly_health_state 0\n"));
}

TEST(Health, SilentProxyAppearsOnEveryNodeInTheApiTheClientAndTheMetrics) {
  TestCluster cluster(3);
  SlowLink link({.target_port = cluster.grpc_port(3)});
  const auto port = link.Start();
  ASSERT_TRUE(port.ok());
  const auto peers = [&](int other) {
    return std::vector<std::string>{
        "-peers", cluster.Name(other) + "=" + Local(cluster.grpc_port(other)) + ",node3=" + Local(*port)};
  };
  cluster.Start(1, peers(2));
  cluster.Start(2, peers(1));
  // Node 3 starts after the election, so that the cluster records the proxy as the address of node 3.
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, "key", "value").status == 200; })) << cluster.ErrorOutput(1);
  cluster.Start(3);
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));

  // The nodes open new connections through the proxy, so the test keeps freezing connections while it waits.
  const auto while_silent = [&](const std::function<bool()>& condition) {
    return Eventually([&] {
      link.Freeze(SlowLink::kToTarget);
      link.Freeze(SlowLink::kFromTarget);
      return condition();
    });
  };
  for (int node = 1; node <= 3; ++node) {
    json health;
    ASSERT_TRUE(while_silent([&] {
      cluster.Put(1, "key", "more");
      health = HealthOf(cluster, node);
      return ProblemsIn(health) == std::set<std::string>{"not_acknowledging node3"} && health["nodes"][2]["lag"] > 1;
    })) << health.dump(2);
    EXPECT_EQ(health["failures_tolerated"], 0);
    EXPECT_EQ(health["nodes"][1]["acknowledging"], true);
    EXPECT_EQ(health["nodes"][2]["acknowledging"], false);
    EXPECT_THAT(
        ProblemField(health, "not_acknowledging", "evidence"),
        ContainsRegex("^node3 has not acknowledged anything for [0-9]+ s and is [0-9]+ entries behind; one more "
                      "failure stops all writes"));
    EXPECT_TRUE(while_silent([&] {
      return cluster.Ask(node, "GET", "/metrics")
                 .body.find(R"(raftly_health_problem{kind="not_acknowledging",member="node3",severity="warning"} 1)") !=
             std::string::npos;
    }));
    RunResult client;
    EXPECT_TRUE(while_silent([&] { return (client = RunHealthCommand(cluster, {node})).exit == 7; }));
    EXPECT_THAT(client.out, StartsWith("DEGRADED: "));
    std::istringstream lines(client.out);
    for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 80U) << line;
  }
  AwaitProblems(cluster, 1, {});
}

// A healthy cluster whose followers reach the gRPC port of the leader, node 1, through a proxy.
class LeaderBehindProxy : public ::testing::Test {
 protected:
  void SetUp() override {
    const auto port = link_->Start();
    ASSERT_TRUE(port.ok());
    for (const int node : {2, 3}) {
      const int other = 5 - node;
      cluster_.Start(node, {"-peers", "node1=" + Local(*port) + "," + cluster_.Name(other) + "=" +
                                          Local(cluster_.grpc_port(other))});
    }
    // Node 1 starts after the election, so that the cluster records the proxy as the address of node 1.
    ASSERT_TRUE(Eventually([&] { return cluster_.Put(2, "key", "value").status == 200; }));
    cluster_.Start(1);
    AwaitHealthyUnderNode1(cluster_);
  }

  // The long election timeout keeps node 1 the leader on an overloaded machine.
  TestCluster cluster_{3, {"-election-timeout", "1000", "-heartbeat", "100"}};
  std::optional<SlowLink> link_{std::in_place, SlowLink::Options{.target_port = cluster_.grpc_port(1)}};
};

TEST_F(LeaderBehindProxy, ClosedPortIsReportedWithoutAnyClient) {
  link_.reset();
  const json health = AwaitProblems(cluster_, 1, {"leader_unreachable node2", "leader_unreachable node3"});
  EXPECT_EQ(health["state"], "degraded");
  EXPECT_THAT(ProblemField(health, "leader_unreachable", "action"), HasSubstr("gRPC port of node1"));
}

TEST_F(LeaderBehindProxy, SilentPortIsReportedUntilAnotherNodeLeads) {
  const std::jthread freezer([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      Eventually([&] {
        link_->Freeze(SlowLink::kToTarget);
        return stop.stop_requested();
      });
    }
  });
  const std::jthread writer([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) cluster_.Put(2, "key", "more");
  });
  // The kind of the problem depends on whether new connections complete their handshake before the proxy freezes them.
  const auto reported = [&] {
    const std::set<std::string> problems = ProblemsIn(HealthOf(cluster_, 3));
    return problems.contains("requests_failing node2") || problems.contains("leader_unreachable node2");
  };
  ASSERT_TRUE(Eventually(reported, 4 * kTimeout)) << HealthOf(cluster_, 3).dump(2);

  cluster_.Kill(1);
  AwaitProblems(cluster_, 3, {"node_unreachable node1"});
}

TEST(Health, FailingRequestsAreReportedAndForgottenAfterAnElection) {
  TestCluster cluster(3, {"-election-timeout", "1000", "-heartbeat", "100", "-memory-limit-mib", "1"});
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  // One such value fits into the memory limit without causing the problem memory_nearly_full. A second does not fit.
  const std::string value(600'000, 'v');
  ASSERT_EQ(cluster.Put(1, "first", value).status, 200);
  json health;
  ASSERT_TRUE(Eventually([&] {
    cluster.Put(2, "second", value);
    return ProblemsIn(health = HealthOf(cluster, 2)).contains("requests_failing node2");
  })) << health.dump(2);
  EXPECT_THAT(ProblemField(health, "requests_failing", "evidence"), HasSubstr("with status 507"));

  ASSERT_TRUE(MakeLeader(cluster, 3));
  ASSERT_TRUE(cluster.WaitForAgreement());
  EXPECT_EQ(GetJson(cluster, 2, "/api/health")["failed_requests"], 0);
  AwaitProblems(cluster, 1, {});
}

TEST(Health, SuspendedNodeIsUnreachableAndStaysInTheHistoryAfterItRecovers) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));

  cluster.Signal(1, SIGSTOP);
  const json first = AwaitProblems(cluster, 2, {"node_unreachable node1"});
  json later;
  ASSERT_TRUE(Eventually([&] { return (later = HealthOf(cluster, 2))["timestamp"] > first["timestamp"]; }));
  EXPECT_EQ(later["problems"][0]["since"], first["problems"][0]["since"]);
  EXPECT_THAT(cluster.Ask(3, "GET", "/metrics").body, HasSubstr("\nraftly_health_state "));
  EXPECT_TRUE(GetJson(cluster, 2, "/api/cluster/history")["nodes"][0].contains("error"));
  EXPECT_EQ(RunHealthCommand(cluster, {1, 2}).exit, 7);
  const json found = AwaitEvent(cluster, 2, "problem_began", "node1", "node1 has not answered");
  EXPECT_GT(found["since"], 0);
  EXPECT_GT(found["timestamp"], found["since"]) << "the event must not be older than its evidence";

  cluster.Signal(1, SIGCONT);
  AwaitProblems(cluster, 2, {});
  EXPECT_EQ(AwaitEvent(cluster, 1, "problem_began", "node1", "node1 has not answered")["severity"], "warning");
  AwaitEvent(cluster, 1, "problem_ended", "node1", "Resolved after");
  AwaitEvent(cluster, 3, "leader_stepped_down", "node1", "node1 stepped down");
  AwaitEvent(cluster, 3, "node_started", "node2", "node2 started");
  const std::string future = std::to_string(later["timestamp"].get<int64_t>() + 3'600'000);
  EXPECT_THAT(GetJson(cluster, 1, "/api/cluster/history?since=" + future)["events"], IsEmpty());
}

TEST(Health, ResumedNodeDoesNotCountItsOwnSuspensionAsTheSilenceOfAPeer) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  cluster.Signal(2, SIGSTOP);
  const int64_t suspended_at = AwaitProblems(cluster, 1, {"node_unreachable node2"})["timestamp"];
  ASSERT_TRUE(Eventually([&] { return HealthOf(cluster, 1)["timestamp"] > suspended_at + 3'000; }));

  cluster.Kill(3);
  cluster.Signal(2, SIGCONT);
  const json health = AwaitProblems(cluster, 2, {"node_unreachable node3"});
  for (const json& problem : health["problems"])
    EXPECT_TRUE(problem["node"] != "node3" || problem["since"] > suspended_at) << problem;
}

TEST(Health, NodeThatReachesNobodyReportsNoQuorum) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  cluster.Signal(2, SIGSTOP);
  cluster.Kill(3);

  const json health = AwaitProblems(cluster, 1, {"no_quorum", "node_unreachable node2", "node_unreachable node3"});
  EXPECT_EQ(health["state"], "critical");
  EXPECT_EQ(health["failures_tolerated"], -1);
  EXPECT_EQ(health["problems"][0]["kind"], "no_quorum");
  EXPECT_EQ(RunHealthCommand(cluster, {3, 1}).exit, 8);
  EXPECT_EQ(RunHealthCommand(cluster, {3}).exit, 1);
}

TEST(Health, RunningNodesWithoutALeaderReportNoLeader) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  for (const int node : {1, 2})
    ASSERT_EQ(cluster.Ask(node, "POST", "/api/chaos/apply", R"({"rules":[{"action":"drop"}]})").status, 200);

  const json health = AwaitProblems(cluster, 3, {"no_leader", "fault_injected"});
  EXPECT_EQ(health["summary"], "The cluster cannot accept writes.");
  EXPECT_THAT(ProblemField(health, "fault_injected", "evidence"), HasSubstr("until removed"));
}

TEST(Health, NodeThatReplicatesButRejectsHttpRequestsHasNoReport) {
  const CertificateFiles files;
  files.Write("node3", files.ours.Sign({.names = CertificateFiles::NamesOf("node3")}));
  TestCluster cluster(3);
  cluster.Start(1);
  cluster.Start(2);
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, "key", "value").status == 200; }));
  cluster.Start(3, files.HttpFlags("node3"));

  // Node 1 can tell that node 3 replicates only once it has the leader's report.
  EXPECT_TRUE(Eventually([&] { return AwaitProblems(cluster, 1, {"no_report node3"})["failures_tolerated"] == 1; }));
}

TEST(Health, SixTermsInAMinuteAreFrequentElections) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  for (int i = 0; i < 6; ++i)
    ASSERT_TRUE(
        Eventually([&] { return cluster.Ask(1, "POST", "/api/cluster/leader", R"({"id":""})").status == 200; }));

  AwaitProblems(cluster, 1, {"frequent_elections"});
}

TEST(Health, RemovingOneOfThreeVotersIsReportedByBothSides) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  ASSERT_TRUE(Eventually([&] { return cluster.Ask(1, "DELETE", "/api/cluster/members/node3").status == 200; }));

  // The joint configuration already has two voters, but still lists node 3 as leaving.
  EXPECT_TRUE(Eventually([&] { return AwaitProblems(cluster, 2, {"two_voters"})["nodes"].size() == 2; }));
  AwaitProblems(cluster, 3, {"removed node3"});
  AwaitEvent(cluster, 2, "members_changed", "", "node1,node2.");
}

TEST(Health, JoiningNodeDoesNotKnowTheMembersUntilItIsAdmitted) {
  TestCluster cluster(2);
  cluster.StartToJoin(2, 1);
  AwaitProblems(cluster, 2, {"members_unknown node2"});

  cluster.StartAlone(1);
  AwaitProblems(cluster, 2, {"two_voters"});
}

TEST(Health, LateFollowerDoesNotRecordAnElectionThatItMissed) {
  TestCluster cluster(3, {"-election-timeout", "2000", "-heartbeat", "100"});
  cluster.Start(1);
  cluster.Start(2);
  ASSERT_TRUE(cluster.WaitForLeader());
  cluster.Start(3);
  AwaitProblems(cluster, 3, {});

  EXPECT_THAT(cluster.Ask(3, "GET", "/api/history").body, Not(HasSubstr("leader_elected")));
  for (const int node : {1, 2}) EXPECT_THAT(cluster.Ask(node, "GET", "/api/history").body, HasSubstr("leader_elected"));
}

TEST(Health, HistoryHasOneEventForTheBeginningOfATerm) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  const json health = AwaitProblems(cluster, 1, {});
  const std::string text = "Term " + health["term"].dump() + " began: " + health["leader_id"].get<std::string>();

  const json began = AwaitEvent(cluster, 1, "term_began", health["leader_id"].get<std::string>(), text);
  EXPECT_GE(began["reported_by"].size(), 2U) << "a voter must record the term too";
}

TEST(Health, FaultExpiresWithoutAnyClient) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_NO_FATAL_FAILURE(AwaitHealthyUnderNode1(cluster));
  const auto isolate = [&](int for_ms) {
    return Eventually([&] {
      const std::string body = json{{"node", "node3"}, {"for_ms", for_ms}}.dump();
      return cluster.Ask(1, "POST", "/api/cluster/chaos/isolate", body).body.find("error") == std::string::npos;
    });
  };
  ASSERT_TRUE(isolate(3'600'000));
  const json health = AwaitProblems(cluster, 3, {"fault_injected", "not_acknowledging node3"});
  EXPECT_THAT(ProblemField(health, "fault_injected", "evidence"),
              HasSubstr("messages to and from node3 are dropped. They expire in"));

  ASSERT_TRUE(isolate(300));
  AwaitProblems(cluster, 3, {});
  for (int node = 1; node <= 3; ++node) EXPECT_THAT(GetJson(cluster, node, "/api/chaos/rules")["rules"], IsEmpty());
  AwaitEvent(cluster, 1, "fault_injected", "", "for 60 min");
  AwaitEvent(cluster, 1, "fault_expired", "", "it no longer drops messages to and from node3");
}

TEST(Health, RequestsOfTheDashboardDoNotCountAsClients) {
  TestCluster cluster(1);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_EQ(Ask(cluster.http_port(1), "PUT", "/keys/a", PutBody("v"), kTimeout, {{"Raftly-Dashboard", "1"}}).status,
            200);
  EXPECT_EQ(GetJson(cluster, 1, "/api/health")["requests_last_minute"], 0);
  EXPECT_EQ(AwaitProblems(cluster, 1, {})["clients"]["active"], false);

  ASSERT_EQ(cluster.Get(1, "a").status, 200);
  EXPECT_TRUE(Eventually([&] { return HealthOf(cluster, 1)["clients"]["requests_last_minute"] == 1; }));
}

TEST(Health, LogWithoutClockTicksStillShowsOlderWrites) {
  TestCluster cluster(1);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForMembers());
  ASSERT_EQ(cluster.Put(1, "key", "value").status, 200);
  ASSERT_EQ(cluster.Ask(1, "POST", "/api/leases", R"({"ttl_ms":600000})").status, 200);
  ASSERT_TRUE(Eventually([&] {
    return GetJson(cluster, 1, "/api/log?limit=2")["entries"][0]["data"].get<std::string>().starts_with("clock");
  }));

  const json log = GetJson(cluster, 1, "/api/cluster/log?limit=2&clock=false")["nodes"][0];
  EXPECT_EQ(log["entries"][0]["data"], "put key=value");
  EXPECT_EQ(log["entries"][1]["data"], "grant a lease of 600000 ms");
  EXPECT_EQ(log["entries"][0]["kind"], "write");
  EXPECT_EQ(log["entries"][1]["kind"], "lease");
  EXPECT_GT(log["last_index"], log["entries"][1]["index"]);
  const auto frame = EventStream(cluster.http_port(1), {.include = "commands"}).Await("commands");
  ASSERT_TRUE(frame);
  EXPECT_EQ(frame->event["data"]["nodes"][0]["entries"].back()["data"], "grant a lease of 600000 ms");
}

}  // namespace
}  // namespace raftly::test
