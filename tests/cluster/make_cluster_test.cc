// Tests tools/cluster.sh, the script behind `make cluster`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr char kEndOfBanner[] = "Press Ctrl-C to stop the cluster.\n";

// Returns a loopback address that no other test process uses. The script's ports are fixed.
std::string OwnHost(int number) {
  const pid_t pid = getpid();
  return "127." + std::to_string(64 * number + (pid >> 16)) + "." + std::to_string(pid >> 8 & 255) + "." +
         std::to_string(pid & 255);
}

class MakeCluster : public ::testing::Test {
 protected:
  void TearDown() override {
    if (script_ && script_->running()) Stop();
  }

  std::vector<std::string> Command(int nodes, const std::string& data) const {
    return {"/usr/bin/env",
            ("RAFTLY_BIN=" RAFTLY_BIN_DIR),
            (RAFTLY_TEST_SOURCE_DIR "/../../tools/cluster.sh"),
            std::to_string(nodes),
            data,
            host_};
  }
  // Starts the script, and returns whether it has printed its banner.
  bool Start(int nodes) {
    output_ += "x";
    script_.emplace(Command(nodes, data_), output_);
    return Prints(kEndOfBanner);
  }
  bool Prints(const std::string& text) {
    const auto printed = [&] { return Output().find(text) != std::string::npos; };
    return Eventually([&] { return printed() || !script_->running(); }, 4 * kTimeout) && printed();
  }
  void Stop(int signal = SIGTERM) {
    script_->Signal(signal);
    EXPECT_EQ(script_->WaitForExit(kTimeout), 0) << Output();
  }
  std::string Output() const { return ReadFile(output_ + ".out") + ReadFile(output_ + ".err"); }
  // Runs raftly-client with the address of one node, and returns its output.
  std::string Client(int node, std::vector<std::string> command) const {
    command.insert(command.begin(), {ClientBinary(), host_ + ":" + std::to_string(8000 + node)});
    const RunResult result = RunToEnd(command);
    return result.out + result.err;
  }
  pid_t Pid(int node) const { return std::stoi(ReadFile(data_ + "/node" + std::to_string(node) + ".pid")); }

  const TemporaryDirectory directory_;
  const std::string data_ = directory_.path() + "/my data";
  std::string host_ = OwnHost(1);
  std::string output_ = directory_.path() + "/output";
  std::optional<Process> script_;
};

TEST_F(MakeCluster, BannerComesLastAndNodesLogToFiles) {
  ASSERT_TRUE(Start(3)) << Output();
  EXPECT_THAT(Client(3, {"put", "k", "v"}), testing::StartsWith("OK: k has version "));
  EXPECT_THAT(Output(), AllOf(HasSubstr("http://" + host_ + ":8001"), EndsWith(kEndOfBanner), Not(HasSubstr("INFO"))));
  EXPECT_THAT(ReadFile(data_ + "/node2.log"), HasSubstr("INFO node2 serving"));
}

TEST_F(MakeCluster, MoreNodesJoinAsVotersAndKeepTheData) {
  ASSERT_TRUE(Start(1)) << Output();
  ASSERT_THAT(Client(1, {"put", "k", "v"}), testing::StartsWith("OK: k has version "));
  for (const int nodes : {3, 5, 5}) {
    Stop();
    ASSERT_TRUE(Start(nodes)) << Output();
    EXPECT_EQ(Client(nodes, {"get", "k"}), "k = v\n");
    const std::string members = Client(1, {"member", "list"});
    for (int i = 1; i <= nodes; ++i) EXPECT_THAT(members, HasSubstr("node" + std::to_string(i) + "  voter"));
  }
}

TEST_F(MakeCluster, FewerNodesAreRefusedUntilTheOthersAreRemoved) {
  ASSERT_TRUE(Start(3)) << Output();
  Stop();
  const RunResult refused = RunToEnd(Command(1, data_));
  EXPECT_EQ(refused.exit, 1);
  EXPECT_THAT(refused.err, AllOf(HasSubstr("make cluster NODES=3"), HasSubstr("NODES=1 DATA=")));

  ASSERT_TRUE(Start(3)) << Output();
  Client(1, {"member", "remove", "node3"});
  ASSERT_TRUE(Eventually([&] {
    return ::testing::Value(Client(1, {"member", "list"}), AllOf(HasSubstr("node1"), Not(HasSubstr("node3"))));
  }));
  Stop();
  ASSERT_TRUE(Start(2)) << Output();

  Stop();
  ASSERT_TRUE(Start(3)) << Output();
  EXPECT_THAT(Client(1, {"member", "list"}), HasSubstr("node3  voter"));
}

TEST_F(MakeCluster, AnotherHostMovesTheCluster) {
  ASSERT_TRUE(Start(3)) << Output();
  ASSERT_THAT(Client(1, {"put", "k", "v"}), testing::StartsWith("OK: k has version "));
  Stop();
  host_ = OwnHost(2);
  ASSERT_TRUE(Start(4)) << Output();
  EXPECT_THAT(Output(), HasSubstr("Moving the cluster from " + OwnHost(1) + " to " + host_));
  EXPECT_EQ(Client(4, {"get", "k"}), "k = v\n");
}

TEST_F(MakeCluster, HostOfAnotherMachineIsRefused) {
  host_ = "192.0.2.1";
  const RunResult refused = RunToEnd(Command(3, data_));
  EXPECT_EQ(refused.exit, 1);
  EXPECT_THAT(refused.err, HasSubstr("HOST must be an address of this machine"));
  EXPECT_FALSE(std::filesystem::exists(data_));
}

TEST_F(MakeCluster, TakenPortIsReportedWithItsProcess) {
  ASSERT_TRUE(Start(1)) << Output();
  const RunResult refused = RunToEnd(Command(3, data_ + "2"));
  EXPECT_EQ(refused.exit, 1);
  EXPECT_THAT(refused.err, HasSubstr("in use by raftly-server (pid " + std::to_string(Pid(1)) + ")"));
}

TEST_F(MakeCluster, SecondClusterInTheSameDirectoryIsRefused) {
  ASSERT_TRUE(Start(1)) << Output();
  host_ = OwnHost(2);
  EXPECT_THAT(RunToEnd(Command(1, data_)).err, HasSubstr("A cluster is already running in " + data_));
}

TEST_F(MakeCluster, NodesOfDifferentClustersAreRefused) {
  ASSERT_TRUE(Start(3)) << Output();
  ASSERT_THAT(Client(1, {"put", "k", "v"}), testing::StartsWith("OK: k has version "));
  Stop();
  const char* continue_alone = R"(echo yes | "$0" -recover "$1" -new-cluster)";
  ASSERT_EQ(RunToEnd({"/bin/sh", "-c", continue_alone, (RAFTLY_BIN_DIR "/raftly-server"), data_ + "/node1"}).exit, 0);
  EXPECT_FALSE(Start(3));
  EXPECT_THAT(Output(), HasSubstr("belong to different clusters"));
}

TEST_F(MakeCluster, NewNodesCreateNoClusterNextToDamagedData) {
  ASSERT_TRUE(Start(1)) << Output();
  Stop();
  ASSERT_TRUE(std::filesystem::remove(data_ + "/node1/raft.wal"));
  EXPECT_FALSE(Start(3));
  EXPECT_THAT(Output(), HasSubstr("node2: contains no data, although the cluster exists"));
}

TEST_F(MakeCluster, EnvironmentDoesNotChooseTheDataDirectory) {
  const std::string other = directory_.path() + "/other";
  std::vector<std::string> command = Command(1, data_);
  command.insert(command.begin() + 1, "RAFTLY_DATA_DIR=" + other);
  script_.emplace(command, output_);
  ASSERT_TRUE(Prints(kEndOfBanner)) << Output();
  EXPECT_FALSE(std::filesystem::exists(other));
}

TEST_F(MakeCluster, NodeThatMissedTheFirstStartTakesPartInTheNext) {
  WriteFile(data_ + "/node3", "not a directory");
  ASSERT_TRUE(Start(3)) << Output();
  EXPECT_THAT(Output(), HasSubstr("node3 has exited with status 1"));
  ASSERT_THAT(Client(1, {"put", "k", "v"}), testing::StartsWith("OK: k has version "));
  Stop();
  std::filesystem::remove(data_ + "/node3");
  ASSERT_TRUE(Start(3)) << Output();
  EXPECT_EQ(Client(3, {"get", "k"}), "k = v\n");
}

TEST_F(MakeCluster, FailedStartShowsTheErrorOfTheServer) {
  WriteFile(data_ + "/node1", "not a directory");
  const RunResult failed = RunToEnd(Command(1, data_));
  EXPECT_EQ(failed.exit, 1);
  EXPECT_THAT(failed.out,
              AllOf(HasSubstr("raftly-server: "), HasSubstr(data_ + "/node1"), Not(HasSubstr(kEndOfBanner))));
}

TEST_F(MakeCluster, KilledNodeIsReportedAndHangUpStopsTheOthers) {
  ASSERT_TRUE(Start(3)) << Output();
  const pid_t survivor = Pid(1);
  kill(Pid(2), SIGKILL);
  EXPECT_TRUE(Prints("node2.conf")) << Output();
  EXPECT_THAT(Client(1, {"put", "k", "v"}), testing::StartsWith("OK: k has version "));
  Stop(SIGHUP);
  EXPECT_NE(kill(survivor, 0), 0);
}

}  // namespace
}  // namespace raftly::test
