// Helpers for the tests that break a real cluster and then read its health.
#pragma once

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {

// Returns the body of the response to a GET request, or an empty object if the node does not answer.
inline nlohmann::json GetJson(const TestCluster& cluster, int node, const std::string& path) {
  const Answer answer = cluster.Ask(node, "GET", path);
  return answer.status == 200 ? nlohmann::json::parse(answer.body) : nlohmann::json::object();
}

inline nlohmann::json HealthOf(const TestCluster& cluster, int node) {
  return GetJson(cluster, node, "/api/cluster/health");
}

// Returns the problems in an assessment. Each is its kind, followed by a space and the node if it concerns one node.
inline std::set<std::string> ProblemsIn(const nlohmann::json& health) {
  std::set<std::string> problems;
  for (const auto& problem : health.value("problems", nlohmann::json::array())) {
    const std::string node = problem["node"];
    problems.insert(problem["kind"].get<std::string>() + (node.empty() ? "" : " " + node));
  }
  return problems;
}

// Waits until `node` reports exactly the `expected` problems, written as ProblemsIn writes them. Returns that
// assessment.
inline nlohmann::json AwaitProblems(const TestCluster& cluster, int node, const std::set<std::string>& expected) {
  nlohmann::json health;
  const bool reported = Eventually([&] {
    health = HealthOf(cluster, node);
    std::set<std::string> problems = ProblemsIn(health);
    // An overloaded machine can cause real elections, and the cluster would then report them for a whole minute.
    if (!expected.contains("frequent_elections")) problems.erase("frequent_elections");
    return health.contains("state") && problems == expected;
  });
  EXPECT_TRUE(reported) << "expected " << testing::PrintToString(expected) << ", but got " << health.dump(2);
  return health;
}

// Returns a field of the problem of this kind, or an empty string if the assessment has no such problem.
inline std::string ProblemField(const nlohmann::json& health, const std::string& kind, const std::string& field) {
  for (const auto& problem : health.value("problems", nlohmann::json::array())) {
    if (problem["kind"] == kind) return problem[field];
  }
  return "";
}

// Transfers leadership to `node`. Repeats the request until that node leads, because a transfer gives up after one
// election timeout, which a busy machine can exceed.
inline bool MakeLeader(const TestCluster& cluster, int node) {
  const std::string id = cluster.Name(node), body = R"({"id":")" + id + R"("})";
  return Eventually([&] { return cluster.Ask(1, "POST", "/api/cluster/leader", body).Field("leader_id") == id; });
}

// Waits until node 1 is the leader and every node calls the cluster healthy.
inline void AwaitHealthyUnderNode1(const TestCluster& cluster) {
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  ASSERT_TRUE(cluster.WaitForMembers());
  ASSERT_TRUE(MakeLeader(cluster, 1));
  ASSERT_TRUE(cluster.WaitForAgreement());
  for (int node = 1; node <= cluster.nodes(); ++node) AwaitProblems(cluster, node, {});
}

inline RunResult RunHealthCommand(const TestCluster& cluster, const std::vector<int>& nodes) {
  std::string addresses;
  for (const int node : nodes) addresses += (addresses.empty() ? "" : ",") + Local(cluster.http_port(node));
  return RunToEnd({ClientBinary(), addresses, "health"});
}

}  // namespace raftly::test
