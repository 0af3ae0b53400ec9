// Tests that nodes detect mismatched node ids and cluster ids, and checks their error messages (docs/formats.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "raft/env/posix_files.h"
#include "raft/repair/directory_report.h"
#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;

std::string Identity(const TestCluster& cluster, int node) {
  return ReadFile(cluster.DataDirectory(node) + "/identity");
}

// Starts a node, expects that it exits with an error, and returns what it printed.
std::string Rejection(TestCluster& cluster, int node, const std::vector<std::string>& more = {}) {
  const std::string before = cluster.ErrorOutput(node);
  cluster.Start(node, more);
  EXPECT_EQ(cluster.process(node).WaitForExit(kTimeout), 1);
  return cluster.ErrorOutput(node).substr(before.size());
}

class OneNode : public ::testing::Test {
 protected:
  OneNode() {
    cluster_.Start(1);
    EXPECT_TRUE(cluster_.WaitForLeader()) << cluster_.ErrorOutput(1);
    EXPECT_EQ(cluster_.Put(1, "k", "v").status, 200);
    EXPECT_TRUE(Eventually([&] { return Identity(cluster_, 1).find(R"("cluster_id":"")") == std::string::npos; }));
    EXPECT_EQ(cluster_.Terminate(1), 0);
  }
  TestCluster cluster_{1};
};

TEST_F(OneNode, DataDirectoryOfAnotherNodeIsRejected) {
  EXPECT_THAT(Rejection(cluster_, 1, {"-id", "node9", "-http-peers="}),
              AllOf(HasSubstr("node1"), HasSubstr("node9"), HasSubstr("-id")));
  cluster_.Start(1);
  EXPECT_TRUE(Eventually([&] { return cluster_.Get(1, "k").status == 200; }));
}

TEST_F(OneNode, MissingLogFilePreventsStart) {
  const std::string directory = cluster_.DataDirectory(1);
  std::filesystem::remove(cluster_.Wal(1));
  EXPECT_THAT(Rejection(cluster_, 1), AllOf(HasSubstr("raft.wal"), HasSubstr("are missing")));
  std::filesystem::remove(directory + "/raft.end");
  EXPECT_THAT(Rejection(cluster_, 1), AllOf(HasSubstr("raft.wal"), HasSubstr("votes and entries are lost")));
  EXPECT_FALSE(std::filesystem::exists(cluster_.Wal(1)));
  const RunResult look = RunToEnd({ServerBinary(), "-inspect", directory});
  EXPECT_EQ(look.exit, 1);
  EXPECT_THAT(look.out, AllOf(HasSubstr("node1"), HasSubstr("no log")));
  const RunResult recovery = RunToEnd({"/bin/sh", "-c", "echo yes | " + ServerBinary() + " -recover " + directory});
  EXPECT_EQ(recovery.exit, 1);
  EXPECT_THAT(recovery.err, HasSubstr("no log"));
}

TEST_F(OneNode, InspectChangesNothingAndRecoverFailsWhileServerRuns) {
  const std::string directory = cluster_.DataDirectory(1);
  const std::string before = ReadFile(cluster_.Wal(1)) + Identity(cluster_, 1);
  const RunResult look = RunToEnd({ServerBinary(), "-inspect", directory});
  EXPECT_EQ(look.exit, 0) << look.out;
  EXPECT_THAT(look.out,
              AllOf(ContainsRegex("node +node1"), ContainsRegex("cluster +[0-9a-f]{32}"), HasSubstr("last entry")));
  EXPECT_EQ(ReadFile(cluster_.Wal(1)) + Identity(cluster_, 1), before);
  cluster_.Start(1);
  ASSERT_TRUE(cluster_.WaitForLeader());
  EXPECT_EQ(RunToEnd({ServerBinary(), "-inspect", directory}).exit, 0)
      << "-inspect must work while the server holds the lock";
  const RunResult repair = RunToEnd({ServerBinary(), "-recover", directory, "-id", "node2"});
  EXPECT_EQ(repair.exit, 1);
  EXPECT_THAT(repair.err, HasSubstr("lock"));
}

TEST_F(OneNode, ASecondServerIsRefusedAfterACleanupOfSmallFiles) {
  cluster_.Start(1);
  ASSERT_TRUE(cluster_.WaitForLeader());
  for (const auto& file : std::filesystem::directory_iterator(cluster_.DataDirectory(1))) {
    if (file.path().extension() != ".wal") std::filesystem::remove(file);
  }
  TestCluster second(1);
  second.SetDataDirectory(1, cluster_.DataDirectory(1));
  EXPECT_THAT(RunToEnd(second.Arguments(1)).err, HasSubstr("another process holds this lock"));
}

TEST(IdentityOfCluster, SwappedPeerAddressesAreReported) {
  TestCluster cluster(3);
  cluster.Start(2);
  cluster.Start(3);
  ASSERT_TRUE(Eventually([&] { return cluster.Leader().has_value(); }));
  // Start node1 with the addresses of node2 and node3 swapped.
  cluster.Start(1, {"-peers", "node2=" + Local(cluster.grpc_port(3)) + ",node3=" + Local(cluster.grpc_port(2))});
  EXPECT_TRUE(Eventually([&] {
    return Ask(cluster.http_port(1), "GET", "/api/cluster").body.find("which addressed node") != std::string::npos;
  })) << Ask(cluster.http_port(1), "GET", "/api/cluster").body;
  EXPECT_TRUE(Eventually([&] {
    return cluster.ErrorOutput(2).find("rejects node1, which addressed node3") != std::string::npos ||
           cluster.ErrorOutput(3).find("rejects node1, which addressed node2") != std::string::npos;
  }));
  EXPECT_EQ(cluster.Put(2, "k", "v").status, 200);
}

// By mistake, the -peers flag of a new cluster contains the address of a node that belongs to another cluster.
TEST(IdentityOfCluster, PeerAddressOfAnotherClusterDisturbsNeitherCluster) {
  TestCluster ours(3);
  TestCluster theirs(2);
  ours.StartAll();
  ASSERT_TRUE(ours.WaitForLeader());
  ASSERT_EQ(ours.Put(1, "k", "ours").status, 200);
  ASSERT_TRUE(ours.WaitForMembers());
  ASSERT_TRUE(ours.WaitForAgreement());
  const std::string term = ours.Status(3).Field("term");
  theirs.Start(1, {"-peers", "node2=" + Local(theirs.grpc_port(2)) + ",node3=" + Local(ours.grpc_port(3))});
  theirs.Start(2);

  EXPECT_TRUE(Eventually([&] { return ours.ErrorOutput(3).find("node3 rejects node1") != std::string::npos; }));
  EXPECT_THAT(ours.ErrorOutput(3), ContainsRegex("node3 rejects node1"));
  const std::string metrics = Ask(ours.http_port(3), "GET", "/metrics").body;
  EXPECT_THAT(metrics, ContainsRegex("raftly_messages_rejected_total.reason=.misdirected.. [1-9]"));
  EXPECT_TRUE(ours.process(3).running());
  EXPECT_EQ(ours.Get(3, "k").Field("value"), "ours");
  EXPECT_EQ(ours.Status(3).Field("term"), term);
  // To node1, this looks like a member of the cluster that it should join. It waits until the flag is corrected.
  EXPECT_TRUE(Eventually([&] { return theirs.ErrorOutput(1).find("cluster_on=node3") != std::string::npos; }));
  theirs.Kill(1);
  theirs.Start(1);
  EXPECT_TRUE(Eventually([&] { return theirs.Put(1, "k", "theirs").status == 200; }));
}

TEST(IdentityOfCluster, AMemberThatHasNeverStartedCanBeReplaced) {
  TestCluster cluster(4);
  for (const int node : {1, 2}) {
    const int peer = 3 - node;
    const auto list = [&](int peer_port, int third_port) {
      return cluster.Name(peer) + "=" + Local(peer_port) + ",node3=" + Local(third_port);
    };
    cluster.Start(node, {"-peers", list(cluster.grpc_port(peer), cluster.grpc_port(3)), "-http-peers",
                         list(cluster.http_port(peer), cluster.http_port(3))});
  }
  const auto members = [&] { return cluster.Ask(1, "GET", "/api/cluster/members").body; };
  ASSERT_TRUE(Eventually([&] {
    cluster.Ask(1, "POST", "/api/cluster/members/node3/replace", cluster.MemberJson(4));
    return members().find("node4") != std::string::npos;
  })) << cluster.ErrorOutput(1);
  cluster.StartToJoin(4, 1);
  EXPECT_TRUE(Eventually([&] {
    return ::testing::Value(members(), AllOf(HasSubstr("node4"), ::testing::Not(HasSubstr("node3"))));
  })) << members();
  EXPECT_TRUE(cluster.WaitForMembers());
}

class ThreeDirectories : public ::testing::Test {
 protected:
  void SetUp() override {
    cluster_.StartAll();
    ASSERT_TRUE(cluster_.WaitForLeader());
    ASSERT_TRUE(cluster_.WaitForMembers());
    ASSERT_TRUE(Put(1, "k"));
    ASSERT_TRUE(cluster_.WaitForAgreement());
  }
  bool Put(int node, const std::string& key) {
    return Eventually([&] { return cluster_.Put(node, key, "v").status == 200; });
  }
  bool Logs(int node, const std::string& text) {
    return Eventually([&] { return cluster_.ErrorOutput(node).find(text) != std::string::npos; });
  }
  // Makes an outdated copy of node 3's data directory and returns its path. Node 3 is stopped for copying and then
  // restarted. Before returning, waits until the copy is detectably old: node 2's member list must show that node 3 has
  // stored newer entries.
  std::string CopyNode3() {
    std::string copy = cluster_.DataDirectory(3) + ".copy";
    cluster_.Kill(3);
    std::filesystem::copy(cluster_.DataDirectory(3), copy);
    cluster_.Start(3);
    const auto files = NewPosixFileSystem();
    const LogPosition last = InspectDataDirectory(*files, copy)->entries.back().position();
    EXPECT_TRUE(Eventually([&] {
      const auto report = InspectDataDirectory(*files, cluster_.DataDirectory(2));
      return report.ok() && report->members_in_log && report->members_in_log->nodes.at("node3").held > last;
    }));
    return copy;
  }

  TestCluster cluster_{3};
};

TEST_F(ThreeDirectories, MissingAndWrongIdentityFilesAreRebuilt) {
  for (int node = 1; node <= 3; ++node) cluster_.Kill(node);
  for (const int node : {1, 2}) std::filesystem::remove(cluster_.DataDirectory(node) + "/identity");
  std::string wrong = Identity(cluster_, 3);
  char& digit = wrong[wrong.find("\",\"format") - 1];
  digit = digit == '0' ? '1' : '0';
  WriteFile(cluster_.DataDirectory(3) + "/identity", wrong);
  for (int node = 1; node <= 3; ++node) {
    EXPECT_EQ(RunToEnd({ServerBinary(), "-inspect", cluster_.DataDirectory(node)}).exit, 1);
    cluster_.Start(node);
    EXPECT_TRUE(Logs(node, "identity file rebuilt"));
  }
  for (int node = 1; node <= 3; ++node) EXPECT_TRUE(Eventually([&] { return cluster_.Get(node, "k").status == 200; }));
}

// The node's own cluster is down, so no commit can tell it its cluster id again.
TEST_F(ThreeDirectories, ANodeThatLostItsIdentityFileRejectsAnotherCluster) {
  // The restart leads to a second member list, which a new cluster may lack.
  cluster_.Kill(3);
  cluster_.Start(3);
  ASSERT_TRUE(Eventually([&] {
    const auto report = InspectDataDirectory(*NewPosixFileSystem(), cluster_.DataDirectory(3));
    return report.ok() && report->members_in_log && report->members_in_log->nodes.at("node3").held.index > Index{};
  }));
  for (int node = 1; node <= 3; ++node) cluster_.Kill(node);
  std::filesystem::remove(cluster_.DataDirectory(3) + "/identity");
  cluster_.Start(3);
  ASSERT_TRUE(Logs(3, "identity file rebuilt"));

  TestCluster other(1);
  other.Start(1);
  ASSERT_TRUE(other.WaitForLeader());
  ASSERT_TRUE(other.WaitForMembers());
  const std::string member = cluster_.MemberJson(3);
  ASSERT_TRUE(Eventually([&] { return other.Ask(1, "POST", "/api/cluster/members", member).status == 200; }));
  EXPECT_TRUE(Logs(3, "an address belongs to another cluster")) << cluster_.ErrorOutput(3);
  EXPECT_EQ(cluster_.Status(3).Field("commit_index"), "0") << cluster_.ErrorOutput(3);
}

TEST_F(ThreeDirectories, AnOldCopyLosesNoWriteAndIsAdmittedAgain) {
  const std::string copy = CopyNode3();
  cluster_.Kill(2);
  ASSERT_TRUE(Put(1, "paid"));
  cluster_.Kill(1);
  cluster_.Kill(3);
  cluster_.SetDataDirectory(3, copy);
  cluster_.Start(3);
  cluster_.Start(2);
  ASSERT_TRUE(Logs(3, "data directory is an old copy")) << cluster_.ErrorOutput(3);
  cluster_.Start(1);
  EXPECT_TRUE(Logs(3, "this node may vote")) << cluster_.ErrorOutput(3);
  EXPECT_TRUE(Eventually([&] { return cluster_.Get(3, "paid").status == 200; }));
}

TEST_F(ThreeDirectories, ACloneStopsAndTheOriginalContinues) {
  TestCluster elsewhere(3);
  elsewhere.SetDataDirectory(3, CopyNode3());
  EXPECT_THAT(Rejection(elsewhere, 3), HasSubstr("clone of a running node"));
  cluster_.Kill(2);
  EXPECT_TRUE(Put(3, "after"));
}

}  // namespace
}  // namespace raftly::test
