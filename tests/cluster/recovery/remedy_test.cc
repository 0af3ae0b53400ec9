// A server that cannot repair its corrupt data prints recovery commands for the operator. These tests run those
// commands.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <sstream>

#include "raft/storage/wal/wal_record.h"
#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

class RemedyTest : public ::testing::Test {
 protected:
  // Starts a node, expects that it exits with an error, and returns what it printed.
  static std::string PrintedBy(TestCluster& cluster, int node) {
    const std::string before = cluster.ErrorOutput(node);
    cluster.Start(node);
    EXPECT_EQ(cluster.process(node).WaitForExit(kTimeout), 1);
    return cluster.ErrorOutput(node).substr(before.size());
  }
  // Returns the shell commands that an error message suggests, which are the indented lines of `text`.
  static std::vector<std::string> CommandsIn(const std::string& text) {
    std::vector<std::string> commands;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with("  ")) commands.push_back(line.substr(2));
    }
    return commands;
  }
  static std::vector<std::string> InShell(const std::string& command) {
    return {"/bin/sh", "-c", "PATH=" + std::string(RAFTLY_BIN_DIR) + ":$PATH; " + command};
  }
  static void Run(const std::string& command) {
    const RunResult result = RunToEnd(InShell(command));
    EXPECT_EQ(result.exit, 0) << command << "\n" << result.err;
  }
  void StartServer(const std::string& command) {
    server_ = std::make_unique<Process>(InShell("exec " + command), directory_.path() + "/server");
  }
  static std::string With(std::string command, const std::string& value, const std::string& placeholder) {
    return command.replace(command.find(placeholder), placeholder.size(), value);
  }

  TemporaryDirectory directory_;
  std::unique_ptr<Process> server_;
};

// Damages a log file beyond repair by corrupting its last entry. The server could fetch a copy of that entry from a
// peer, but would need an intact later entry to verify the copy.
void CorruptLastEntry(const std::string& path) {
  std::string log = ReadFile(path);
  size_t last = 0;
  uint64_t at = 0;
  while (const auto frame = wal::ReadFrame(log, at)) {
    const auto record = wal::Parse(frame->data);
    ASSERT_TRUE(record);
    at += frame->size;
    if (std::holds_alternative<wal::EntryView>(*record)) last = at - 1;
  }
  ASSERT_GT(last, 0U);
  log[last] ^= 1;
  WriteFile(path, log);
}

// Deletes a node's log. Also deletes raft.end, which would tell a repair where the log ended.
void LoseLog(const TestCluster& cluster, int node) {
  std::filesystem::remove(cluster.Wal(node));
  std::filesystem::remove(cluster.DataDirectory(node) + "/raft.end");
}

TEST_F(RemedyTest, PrintedCommandsReplaceMemberWhileMajorityRuns) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_TRUE(cluster.WaitForMembers());
  ASSERT_EQ(cluster.Put(1, "k", "last value").status, 200);
  ASSERT_TRUE(cluster.WaitForAgreement());
  for (const int node : {3, 2}) {
    ASSERT_EQ(cluster.Terminate(node), 0);
    LoseLog(cluster, node);
    const std::string printed = PrintedBy(cluster, node);
    EXPECT_THAT(printed, HasSubstr("majority of the voters is running"));
    const std::vector<std::string> commands = CommandsIn(printed);
    ASSERT_THAT(commands, SizeIs(3)) << printed;
    Run(commands[0]);
    Run(commands[1]);
    StartServer(commands[2]);
    EXPECT_TRUE(Eventually([&] {
      const std::string members = cluster.Ask(1, "GET", "/api/cluster/members").body;
      return members.find("learner") == std::string::npos && members.find("\"joint\":false") != std::string::npos &&
             members.find(cluster.Name(node)) != std::string::npos;
    })) << ReadFile(directory_.path() + "/server.err");
    EXPECT_EQ(cluster.Get(node, "k").Field("value"), "last value");
    server_->Signal(SIGTERM);
    EXPECT_EQ(server_->WaitForExit(kTimeout), 0);
    cluster.Start(node);
    ASSERT_TRUE(cluster.WaitForAgreement());
  }
}

TEST_F(RemedyTest, MemberStartedWithoutPeersAndJoinIsOfferedReplacement) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_TRUE(cluster.WaitForMembers());
  ASSERT_EQ(cluster.Put(1, "k", "last value").status, 200);
  ASSERT_TRUE(cluster.WaitForAgreement());
  ASSERT_EQ(cluster.Terminate(3), 0);
  LoseLog(cluster, 3);
  const RunResult failed =
      RunToEnd({ServerBinary(), "-id", cluster.Name(3), "-data-dir", cluster.DataDirectory(3), "-grpc-addr",
                Local(cluster.grpc_port(3)), "-http-addr", Local(cluster.http_port(3))});
  const std::vector<std::string> commands = CommandsIn(failed.err);
  ASSERT_THAT(commands, SizeIs(3)) << failed.err;
  Run(commands[0]);
  Run(With(commands[1], Local(cluster.http_port(1)), "<host>:<port>"));
  StartServer(With(commands[2], Local(cluster.http_port(1)), "<host>:<port>"));
  EXPECT_TRUE(Eventually([&] { return cluster.Get(3, "k").Field("value") == "last value"; }));
}

TEST_F(RemedyTest, NoPrintedCommandBootstrapsACluster) {
  TestCluster cluster(1);
  cluster.Start(1);
  ASSERT_TRUE(cluster.WaitForLeader());
  ASSERT_EQ(cluster.Put(1, "k", "in no snapshot").status, 200);
  ASSERT_EQ(cluster.Terminate(1), 0);
  CorruptLastEntry(cluster.Wal(1));

  const std::string printed = PrintedBy(cluster, 1);
  EXPECT_THAT(CommandsIn(printed),
              ::testing::ElementsAre(HasSubstr("mv "), HasSubstr(" member replace "), HasSubstr(" -join ")));
  EXPECT_THAT(printed, HasSubstr("recovery.md#a-lost-majority"));
}

}  // namespace
}  // namespace raftly::test
