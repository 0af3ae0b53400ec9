// The rows of docs/faults.md about files, directories and corrupt messages, for a raftly::Node.
#include <atomic>
#include <filesystem>
#include <set>

#include "tests/library/cluster.h"
#include "tests/support/frame_relay.h"

namespace raftly::test {
namespace {

class NodeFaults : public ClusterOfKind {
 protected:
  NodeFaults() { defaults_.accept_joins = true; }

  // Makes "c" a member that has joined, and that has snapshots.
  void StartWithAllKindsOfFiles() {
    StartCluster({"a", "b"});
    Join("c", "a");
    WaitUntilVoter("c");
    WriteUntilCompacted("c");
  }
  // Applies `damage` to each file of the stopped node "c" in turn. The node must return with its data and its vote.
  void ExpectRecoveryOfEachFile(const std::function<void(const std::string& path)>& damage) {
    StartWithAllKindsOfFiles();
    std::set<std::string> done;
    while (!HasFailure()) {
      Write("more");
      ASSERT_EQ(Text("c"), written_);
      Stop("c");
      const std::string name = NextFile(done);
      if (name.empty()) break;
      SCOPED_TRACE(name);
      damage(Path("c/" + name));
      Start("c");
      WaitUntilVoter("c");
    }
    EXPECT_GE(done.size(), 6u);
    EXPECT_EQ(Log("c").find("admit"), std::string::npos) << "the node has given up its vote";
  }

 private:
  // Returns a file of a kind that is not in `done`. The state machine's own files are not covered by the fault model.
  std::string NextFile(std::set<std::string>& done) {
    const Files files = ReadTree(Path("c"));
    for (auto file = files.rbegin(); file != files.rend(); ++file) {
      std::string kind = file->first;
      std::erase_if(kind, [](char c) { return c >= '0' && c <= '9'; });
      const bool is_used = !kind.starts_with("state/") && !kind.ends_with(".damaged") && !file->second.empty();
      if (is_used && done.insert(kind).second) return file->first;
    }
    return "";
  }
};

INSTANTIATE_TEST_SUITE_P(, NodeFaults, ::testing::Values(Kind::kMemory, Kind::kDisk), KindName);

TEST_P(NodeFaults, AnyFileMayBeDeleted) {
  ExpectRecoveryOfEachFile([](const std::string& path) { std::filesystem::remove(path); });
}

TEST_P(NodeFaults, AnyFileMayBeDamaged) {
  ExpectRecoveryOfEachFile([](const std::string& path) {
    std::string bytes = ReadFile(path);
    bytes[std::min<size_t>(bytes.size() / 2, 100)] ^= 1;
    WriteFile(path, bytes);
  });
}

TEST_P(NodeFaults, AnyFileMayBeShortened) {
  ExpectRecoveryOfEachFile(
      [](const std::string& path) { std::filesystem::resize_file(path, std::filesystem::file_size(path) / 2); });
}

TEST_P(NodeFaults, PossiblyStaleReadFailsDuringARepair) {
  StartCluster({"a", "b", "c"});
  WriteUntilCompacted("c");
  StopAll();
  for (const auto& [name, contents] : ReadTree(Path("c"))) {
    if (name.ends_with(".snap") || name.starts_with("state/")) std::filesystem::remove(Path("c/" + name));
  }
  Start("c");
  EXPECT_TRUE(Fails(node("c").ReadPossiblyStale([] {}, kTimeout), Code::kFailedPrecondition, "repairing"));
}

TEST_P(NodeFaults, ANodeWhoseDirectoryVanishesStopsAndTheOthersGoOn) {
  StartCluster({"a", "b", "c"});
  Write("before");
  const NodeId leader = Leader();
  std::filesystem::rename(Path(leader), Path("elsewhere"));
  EXPECT_FALSE(WaitForError(leader).ok());
  Stop(leader);
  Write("after");
  std::filesystem::remove_all(Path(leader));
  std::filesystem::rename(Path("elsewhere"), Path(leader));
  Start(leader);
  EXPECT_EQ(Text(leader), written_);
}

using NetworkFaults = Cluster;

TEST_F(NetworkFaults, CorruptMessagesAreCountedAndLoggedButNotStored) {
  const auto counted = std::make_shared<std::atomic<double>>(0);
  options("b").on_metrics = [counted](std::map<std::string, double> metrics) {
    *counted = metrics["raftly_corrupt_messages_total"];
  };
  FrameRelay relay(std::stoi(address("b").substr(address("b").find(':') + 1)));
  SetMembers({"a", "b"});
  options("b").listen_address = address("b");
  for (const char* id : {"a", "b"}) options(id).members["b"] = relay.address();
  for (const char* id : {"a", "b"}) Start(id);
  int corrupted = 0;
  while (corrupted < 2) {
    OnLeader([](Node& leader) {
      return leader.status().id == "a" ? absl::OkStatus() : leader.TransferLeadership("a").status();
    });
    relay.Set(FrameRelay::Replacing("pay-100", "pay-900"));
    Write("pay-100");
    ASSERT_EQ(Text("b"), written_);
    corrupted += relay.done();
  }
  EXPECT_TRUE(Eventually([&] { return *counted == 2; }));
  EXPECT_TRUE(Eventually([&] { return Log("b").find("corrupt message dropped") != std::string::npos; }));
}

}  // namespace
}  // namespace raftly::test
