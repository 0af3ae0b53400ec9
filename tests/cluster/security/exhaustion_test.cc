// Tests servers whose file descriptors or memory are used up.
#include <gmock/gmock.h>
#include <sys/resource.h>

#include <functional>
#include <future>
#include <string>
#include <vector>

#include "tests/cluster/support/certificate_files.h"
#include "tests/cluster/support/test_cluster.h"
#include "tests/server/http/raw_client.h"
#include "tests/support/idle_connections.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;

void LimitDescriptors(const Process& process, rlim_t count) {
  rlimit limit{};
  ASSERT_EQ(prlimit(process.pid(), RLIMIT_NOFILE, nullptr, &limit), 0);
  limit.rlim_cur = count;
  ASSERT_EQ(prlimit(process.pid(), RLIMIT_NOFILE, &limit, nullptr), 0);
}

TEST(Descriptors, UnfinishedHandshakesOnThePeerPortStopNeitherPeersNorWrites) {
  const CertificateFiles files;
  TestCluster cluster(2, {"-election-timeout", "400", "-heartbeat", "80", "-snapshot-log-mib", "1"});
  for (const char* name : {"node1", "node2"})
    files.Write(name, files.ours.Sign({.names = CertificateFiles::NamesOf(name)}));
  cluster.Start(1, files.PeerFlags("node1"));
  ASSERT_TRUE(Eventually([&] { return cluster.Status(1).status == 200; }));
  LimitDescriptors(cluster.process(1), 512);
  const IdleConnections silent(cluster.grpc_port(1), 300);
  const IdleConnections half_open(cluster.grpc_port(1), 400, "\x16\x03\x01");
  ASSERT_TRUE(silent.IsClosed(299, kTimeout));

  // Despite all these idle connections, node 1 must have file descriptors left for a peer and for a new log file. The
  // writes below need both: they go through node 2, and they are large enough to fill the current log file.
  cluster.Start(2, files.PeerFlags("node2"));
  for (int i = 0; i < 8; ++i) {
    ASSERT_TRUE(Eventually([&] { return cluster.Put(2, "k", std::string(200'000, 'x')).status == 200; }))
        << cluster.ErrorOutput(1);
  }
  EXPECT_THAT(cluster.Ask(1, "GET", "/metrics").body,
              ::testing::ContainsRegex("\nraftly_peer_port_evictions_total [1-9]"));
}

// Skip this test in the ASan build, which includes UndefinedBehaviorSanitizer. The test leaves the server without free
// file descriptors, and that sanitizer reports false errors if it cannot open a pipe.
#ifndef __SANITIZE_ADDRESS__
TEST(Descriptors, NodeWithoutAnyReportsThatPeersCannotConnectAndRecovers) {
  TestCluster cluster(1);
  cluster.StartAll();
  ASSERT_TRUE(Eventually([&] { return cluster.Put(1, "k", "v").status == 200; }));
  // Connect now, while the server still has free file descriptors. On each connection, send one request and the
  // beginning of another, so that the server does not close the connection as idle.
  const RawClient ready(cluster.http_port(1)), metrics(cluster.http_port(1));
  for (const RawClient* client : {&ready, &metrics}) {
    client->Send("GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\nGET ");
    ASSERT_THAT(client->Until("}"), HasSubstr(" 200 "));
  }
  LimitDescriptors(cluster.process(1), 3);
  const IdleConnections peer(cluster.grpc_port(1), 1);
  const auto logged = [&](const char* text) {
    return Eventually([&] { return cluster.ErrorOutput(1).find(text) != std::string::npos; });
  };
  ASSERT_TRUE(logged("peers cannot connect to this node"));
  ready.Send("/readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  EXPECT_THAT(ready.Rest(),
              AllOf(HasSubstr(" 503 "), HasSubstr("peers cannot connect to this node: Too many open files")));
  metrics.Send("/metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  EXPECT_THAT(metrics.Rest(), HasSubstr("\nraftly_peer_port_accepting 0"));

  LimitDescriptors(cluster.process(1), 512);
  ASSERT_TRUE(logged("peers can connect to this node again"));
  EXPECT_TRUE(Eventually([&] { return cluster.Ask(1, "GET", "/readyz").status == 200; }));
  EXPECT_THAT(cluster.Ask(1, "GET", "/metrics").body, HasSubstr("\nraftly_peer_port_accepting 1"));
}
#endif

// Writes a 100 kB value, about a tenth of a MiB. Retries until the write succeeds or is rejected with HTTP status 507.
Answer PutTenth(const TestCluster& cluster, int node, int key) {
  Answer answer;
  Eventually([&] {
    answer = cluster.Put(node, "k" + std::to_string(key), std::string(100'000, 'x'));
    return answer.status == 200 || answer.status == 507;
  });
  return answer;
}

TEST(MemoryLimit, FullNodeRejectsWritesButAcceptsDeletesAlsoAfterARestart) {
  TestCluster cluster(1, {"-memory-limit-mib", "1"});
  cluster.StartAll();
  for (int key = 0; key < 10; ++key) ASSERT_EQ(PutTenth(cluster, 1, key).status, 200);
  EXPECT_EQ(PutTenth(cluster, 1, 10).status, 507);
  const std::string metrics = cluster.Ask(1, "GET", "/metrics").body;
  EXPECT_THAT(metrics, HasSubstr("raftly_proposals_total{outcome=\"memory_full\"} 1\n"));
  EXPECT_THAT(metrics, HasSubstr("\nraftly_memory_bytes " + cluster.Status(1).Field("memory_bytes") + "\n"));
  EXPECT_THAT(metrics, HasSubstr("\nraftly_memory_limit_bytes 1048576\n"));
  EXPECT_THAT(cluster.Ask(1, "GET", "/api/cluster").body, HasSubstr("\"memory_limit_bytes\":1048576"));

  ASSERT_EQ(cluster.Ask(1, "POST", "/api/snapshot").status, 200);
  cluster.Kill(1);
  cluster.Start(1);
  EXPECT_EQ(PutTenth(cluster, 1, 10).status, 507);
  EXPECT_EQ(cluster.Get(1, "k10").status, 404);
  EXPECT_EQ(cluster.Delete(1, "k0").status, 200);
  EXPECT_EQ(PutTenth(cluster, 1, 10).status, 200);
}

TEST(MemoryLimit, ConcurrentWritesDoNotExceedIt) {
  TestCluster cluster(1, {"-memory-limit-mib", "1"});
  cluster.StartAll();
  std::vector<std::future<Answer>> writes;
  writes.reserve(30);
  for (int key = 0; key < 30; ++key)
    writes.push_back(std::async(std::launch::async, PutTenth, std::cref(cluster), 1, key));
  for (auto& answer : writes) answer.wait();
  int stored = 0;
  for (int key = 0; key < 30; ++key) stored += cluster.Get(1, "k" + std::to_string(key)).status == 200 ? 1 : 0;
  EXPECT_EQ(stored, 10);
}

TEST(MemoryLimit, LimitOfAFollowerAppliesUntilItIsRaised) {
  TestCluster cluster(2);
  cluster.Start(1);
  // Node 2 gets a long election timeout, so that node 1 becomes the leader.
  const auto start_follower = [&](const char* mib) {
    cluster.Start(2, {"-election-timeout", "3000", "-memory-limit-mib", mib});
    ASSERT_TRUE(Eventually([&] { return cluster.Delete(2, "none").status == 200; }));
  };
  start_follower("0");
  for (int key = 0; key < 14; ++key) ASSERT_EQ(PutTenth(cluster, 1, key).status, 200);
  cluster.Kill(2);
  start_follower("1");
  for (int node = 1; node <= 2; ++node) {
    const Answer rejected = PutTenth(cluster, node, 14);
    EXPECT_EQ(rejected.status, 507);
    EXPECT_THAT(rejected.body, HasSubstr("memory limit of node2"));
  }
  const auto transaction_gets = [&](int status, const char* body) {
    return Eventually([&] { return cluster.Ask(2, "POST", "/api/txn", body).status == status; });
  };
  EXPECT_TRUE(
      transaction_gets(507, R"({"then":[{"op":"delete","key":"k0"}],"else":[{"op":"put","key":"k","value":""}]})"));
  EXPECT_TRUE(transaction_gets(200, R"({"then":[{"op":"delete","key":"k0"}]})"));
  cluster.Kill(2);
  start_follower("2");
  EXPECT_EQ(PutTenth(cluster, 1, 14).status, 200);
}

TEST(MemoryLimit, AppliesWithoutTheFlag) {
  TestCluster cluster(1);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  EXPECT_NE(cluster.Status(1).Field("memory_limit_bytes"), "");
}

}  // namespace
}  // namespace raftly::test
