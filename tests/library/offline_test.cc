// Backup, Restore, RecoverAlone and ChangeAddresses, and what raftly-server does with an application's directory.
// tests/server/app/interruption_test.cc interrupts these calls at every step.
#include <filesystem>

#include "raft/storage/identity.h"
#include "tests/library/cluster.h"

namespace raftly::test {
namespace {

class Offline : public ClusterOfKind {
 protected:
  absl::Status RestoreAs(const NodeId& id, const std::string& backup) {
    return Restore(options(id), NewJournal(kind_, probe(id))->machine(), backup);
  }
  absl::Status Recover(const NodeId& id) { return RecoverAlone(options(id), NewJournal(kind_, probe(id))->machine()); }

  // Executes a request whose result a new cluster must know, and draws the id of one that it must refuse.
  void BeginRequests(const NodeId& id) {
    known_ = NewId(id);
    ASSERT_EQ(Retry(id, "known", known_), "1");
    written_ = "known;";
    unknown_ = NewId(id);
  }

  void MakeBackup() {
    StartCluster({"old"});
    BeginRequests("old");
    ASSERT_EQ(node("old").Backup(Path("backup"), kTimeout), absl::OkStatus());
    Stop("old");
  }

  // Leaves "a" with a compacted log whose last entry is not committed, and stops both nodes.
  void LoseMajority() {
    defaults_.election_timeout = 1s;
    StartCluster({"a", "b"});
    BeginRequests("a");
    WriteUntilCompacted("a");
    OnLeader([](Node& leader) {
      return leader.status().id == "a" ? absl::OkStatus() : leader.TransferLeadership("a").status();
    });
    Write("committed");
    Stop("b");
    EXPECT_FALSE(node("a").Propose("uncommitted", {.timeout = 300ms}).ok());
    written_ += "uncommitted;";
    Stop("a");
  }

  void ExpectNewCluster(const NodeId& id) {
    const std::string before = written_;
    Start(id);
    EXPECT_EQ(Text(id), written_);
    EXPECT_EQ(node(id).status().members.size(), 1U);
    EXPECT_EQ(Retry(id, "known", known_), "1");
    EXPECT_TRUE(Fails(node(id).Propose("unknown", {.request_id = unknown_}), Code::kOutOfRange));
    Write("new");
    Start(id);
    EXPECT_EQ(Text(id), written_);
    Stop(id);
    written_ = before;
  }

  std::string known_, unknown_;  // request ids
};

INSTANTIATE_TEST_SUITE_P(, Offline, ::testing::Values(Kind::kMemory, Kind::kDisk, Kind::kLazyDisk), KindName);

TEST_P(Offline, RestoreOnEveryNodeStartsNoSeparateClusters) {
  MakeBackup();
  SetMembers({"a", "b"});
  ASSERT_EQ(RestoreAs("a", Path("backup")), absl::OkStatus());
  EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "restore one node, and let the others join"));
  options("a").members.erase("b");
  ExpectNewCluster("a");
}

TEST_P(Offline, BackupOfAFollowerStartsANewClusterThatOthersJoin) {
  defaults_.accept_joins = true;
  StartCluster({"a", "b", "c"});
  BeginRequests("a");
  Write("acknowledged");
  ASSERT_EQ(node(Follower()).Backup(Path("backup"), kTimeout), absl::OkStatus());
  EXPECT_EQ(Retry("a", "unknown", unknown_), "3");
  StopAll();
  ASSERT_EQ(RestoreAs("d", Path("backup")), absl::OkStatus());
  ExpectNewCluster("d");
  Start("d");
  Join("a", "d");
  WaitUntilVoter("a");
  EXPECT_EQ(Text("a"), written_ + "new;");
  EXPECT_TRUE(Fails(node("a").Propose("unknown", {.timeout = kTimeout, .request_id = unknown_}), Code::kOutOfRange));
}

TEST_P(Offline, BackupToAWrongPathFailsAndRepeatedBackupsWork) {
  StartCluster({"a"});
  BeginRequests("a");
  EXPECT_FALSE(node("a").Backup(Path("missing/backup"), kTimeout).ok());
  WriteFile(Path("backup"), std::string(100'000, 'x'));
  for (int i = 0; i < 2; ++i) ASSERT_EQ(node("a").Backup(Path("backup"), kTimeout), absl::OkStatus());
  Stop("a");
  ASSERT_EQ(RestoreAs("b", Path("backup")), absl::OkStatus());
  ExpectNewCluster("b");
}

TEST_P(Offline, RestoreOverwritesNothingAndRefusesWrongBackups) {
  MakeBackup();
  const Files old = ReadTree(Path("old"));
  EXPECT_TRUE(Fails(RestoreAs("old", Path("backup")), Code::kAlreadyExists));
  EXPECT_TRUE(ReadTree(Path("old")) == old);
  Start("old");
  EXPECT_TRUE(Fails(RestoreAs("old", Path("backup")), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(Recover("old"), Code::kFailedPrecondition));
  Stop("old");

  EXPECT_TRUE(Fails(RestoreAs("a", Path("missing")), Code::kNotFound));
  options("a").application = "other";
  EXPECT_TRUE(Fails(RestoreAs("a", Path("backup")), Code::kFailedPrecondition, "\"journal\""));
  EXPECT_FALSE(std::filesystem::exists(Path("a")));

  const std::string backup = ReadFile(Path("backup"));
  WriteFile(Path("cut"), backup.substr(0, backup.size() - 1));
  EXPECT_TRUE(Fails(RestoreAs("b", Path("cut")), Code::kDataLoss));
  EXPECT_TRUE(Fails(TryStart("b"), Code::kFailedPrecondition, "Restore"));
  ASSERT_EQ(RestoreAs("b", Path("backup")), absl::OkStatus());
  ExpectNewCluster("b");
  EXPECT_TRUE(Fails(RestoreAs("b", Path("backup")), Code::kAlreadyExists));
}

TEST_P(Offline, FailureDuringLoadIsRepairedByRepeatingRestore) {
  MakeBackup();
  probe("a").Set("Load", Fault::kThrow);
  EXPECT_TRUE(Fails(RestoreAs("a", Path("backup")), Code::kInternal, "planted"));
  probe("a").Clear();
  EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "Restore"));
  EXPECT_TRUE(Fails(Recover("a"), Code::kFailedPrecondition, "Restore"));
  ASSERT_EQ(RestoreAs("a", Path("backup")), absl::OkStatus());
  ExpectNewCluster("a");
}

TEST_P(Offline, SurvivorKeepsItsWholeLogAndRefusesTheOldCluster) {
  LoseMajority();
  probe("a").Set("Apply", Fault::kThrow);
  EXPECT_TRUE(Fails(Recover("a"), Code::kInternal, "planted"));
  probe("a").Clear();
  ASSERT_EQ(Recover("a"), absl::OkStatus());
  Start("b");
  ExpectNewCluster("a");
  EXPECT_FALSE(node("b").status().ready);
}

TEST_P(Offline, RecoverAloneRefusesWrongDataAndChangesNothing) {
  MakeBackup();
  LoseMajority();
  const Files right = ReadTree(Path("a"));
  const auto expect_refused = [&](const Files& wrong, Code code) {
    WriteTree(Path("a"), wrong);
    EXPECT_TRUE(Fails(Recover("a"), code));
    EXPECT_TRUE(ReadTree(Path("a")) == wrong);
  };
  expect_refused(ReadTree(Path("b")), Code::kFailedPrecondition);
  Files wrong = right;
  Identity identity = DecodeIdentity(right.at("identity"), "identity").value();
  identity.application = "other";
  wrong["identity"] = EncodeIdentity(identity);
  expect_refused(wrong, Code::kFailedPrecondition);
  wrong = right;
  std::erase_if(wrong, [](const auto& file) { return file.first.starts_with("s"); });  // snapshots and state
  expect_refused(wrong, Code::kDataLoss);
  if (kind_ == Kind::kMemory) return;
  wrong = right;
  wrong["state/journal"] = ReadFile(Path("old/state/journal"));
  expect_refused(wrong, Code::kFailedPrecondition);
}

TEST_P(Offline, ClusterWhoseMembersHaveAllMovedKeepsItsData) {
  const std::vector<NodeId> ids = {"a", "b"};
  StartCluster(ids);
  WriteUntilCompacted("a");
  const std::map<NodeId, std::string> moved = {{"a", address("new a")}, {"b", address("new b")}};
  EXPECT_TRUE(Fails(ChangeAddresses(options("a")), Code::kFailedPrecondition));
  StopAll();
  for (const NodeId& id : ids) {
    options(id).members = moved;
    ASSERT_EQ(ChangeAddresses(options(id)), absl::OkStatus());
    Start(id);
  }
  Write("x");
  for (const NodeId& id : ids) {
    EXPECT_EQ(Text(id), written_);
    EXPECT_TRUE(Eventually([&] { return !std::filesystem::exists(Path(id + "/addresses")); }));
    EXPECT_EQ(node(id).status().members.at("b").address, moved.at("b"));
  }
}

TEST_P(Offline, ChangeAddressesRefusesMistakesAndChangesNothing) {
  StartCluster({"a", "b"});
  Write("x");
  EXPECT_EQ(Text("a"), written_);
  StopAll();
  const Files before = ReadTree(Path("a"));
  const auto change = [&](const NodeId& id, const std::string& application, std::map<NodeId, std::string> members) {
    return ChangeAddresses(
        {.id = id, .directory = Path("a"), .application = application, .members = std::move(members)});
  };
  EXPECT_TRUE(Fails(change("b", "journal", {{"b", "localhost:1"}}), Code::kFailedPrecondition, "belongs to a"));
  EXPECT_TRUE(Fails(change("a", "other", {{"a", "localhost:1"}}), Code::kFailedPrecondition, "journal"));
  EXPECT_TRUE(Fails(change("a", "journal", {{"a", "localhost:1"}, {"x", "localhost:2"}}), Code::kInvalidArgument,
                    "not a member"));
  EXPECT_TRUE(Fails(change("a", "journal", {{"a", "0.0.0.0:1"}}), Code::kInvalidArgument, "wildcard"));
  // The member "b" would keep its loopback address.
  EXPECT_TRUE(Fails(change("a", "journal", {{"a", "10.0.0.1:1"}}), Code::kInvalidArgument, "loopback"));
  EXPECT_TRUE(ReadTree(Path("a")) == before);
}

class ServerTools : public Cluster {
 protected:
  void ExpectAllRefuse() {
    const Files before = ReadTree(Path("a"));
    const std::string directory = Path("a"), peers = "-peers=a=" + address("a"), http = address("http");
    const std::vector<std::string> start = {"-id=a", "-data-dir=" + directory, "-grpc-addr=" + address("a"),
                                            "-http-addr=" + http};
    std::vector<std::string> restore = start;
    restore.push_back("-restore=" + Path("backup"));
    for (std::vector<std::string> arguments :
         {start,
          restore,
          {"-inspect=" + directory},
          {"-recover=" + directory},
          {"-recover=" + directory, peers},
          {"-recover=" + directory, "-new-cluster", peers, "-http-peers=a=" + http}}) {
      arguments.insert(arguments.begin(), ServerBinary());
      const RunResult result = RunToEnd(arguments);
      EXPECT_NE(result.exit.value_or(0), 0) << arguments.back();
      EXPECT_NE(result.err.find("belongs to the application \"journal\""), std::string::npos) << result.err;
      EXPECT_TRUE(ReadTree(directory) == before) << arguments.back();
    }
  }
};

TEST_F(ServerTools, RefuseTheDirectoryOfAnApplication) {
  StartCluster({"a"});
  Write("x");
  Stop("a");
  ExpectAllRefuse();
  Start("a");
  EXPECT_EQ(Text("a"), written_);
}

TEST_F(ServerTools, RefuseTheSnapshotsOfAnApplicationWhoseNameIsLost) {
  StartCluster({"a"});
  WriteUntilCompacted("a");
  Stop("a");
  std::filesystem::remove(Path("a/identity"));
  ExpectAllRefuse();
  Start("a");
  EXPECT_EQ(Text("a"), written_);
}

class Adopting : public Cluster {
 protected:
  Adopting() {
    kind_ = Kind::kDisk;
    written_ = "old;";
  }
  absl::Status AdoptAs(const NodeId& id) {
    return Adopt(options(id), static_cast<DiskStateMachine&>(NewJournal(kind_, probe(id))->machine()));
  }

  const Files database_ = {{"state/journal", R"("old;")"}};
};

TEST_F(Adopting, NodesThatJoinGetTheExistingData) {
  SetMembers({"a"});
  EXPECT_TRUE(Fails(AdoptAs("a"), Code::kNotFound, "put the database there"));
  WriteTree(options("a").directory, database_);
  EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "Adopt"));
  EXPECT_EQ(ReadTree(options("a").directory), database_);

  ASSERT_EQ(AdoptAs("a"), absl::OkStatus());
  options("a").members["b"] = address("b");
  EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "bootstrapped alone"));
  options("a").members.erase("b");
  options("a").accept_joins = true;
  Start("a");
  Write("new");
  for (const char* name : {"b", "c"}) {
    Join(name, "a");
    WaitUntilVoter(name);
    EXPECT_EQ(Text(name), "old;new;");
  }
  StopAll();
  EXPECT_TRUE(Fails(AdoptAs("a"), Code::kAlreadyExists));
}

TEST_F(Adopting, SeveralNodesCannotAdoptTogether) {
  SetMembers({"a", "b"});
  WriteTree(options("a").directory, database_);
  EXPECT_TRUE(Fails(AdoptAs("a"), Code::kInvalidArgument, "let the others join"));
}

TEST_F(Adopting, RestoreDoesNotReplaceADatabase) {
  StartCluster({"a"});
  ASSERT_EQ(node("a").Backup(Path("backup"), kTimeout), absl::OkStatus());
  Stop("a");
  WriteTree(options("a").directory, database_);
  EXPECT_TRUE(
      Fails(Restore(options("a"), NewJournal(kind_, probe("a"))->machine(), Path("backup")), Code::kAlreadyExists));
  EXPECT_EQ(ReadTree(options("a").directory), database_);
}

TEST_F(Adopting, StateOnAFileSystemOfItsOwnIsNoDatabase) {
  WriteTree(options("a").directory, {{"state/lost+found/x", ""}});
  EXPECT_EQ(TryStart("a"), absl::OkStatus());
}

TEST_F(Adopting, DatabaseThatArrivesAfterAFailedOpenOrAnAdoptionIsNoticed) {
  SetMembers({"a"});
  const auto copy_database = [&] { WriteFile(options("a").directory + "/state/journal", database_.begin()->second); };
  probe("a").Set("Open", Fault::kError);
  ASSERT_FALSE(TryStart("a").ok());
  probe("a").Clear();
  copy_database();
  EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "Adopt"));
  ASSERT_EQ(AdoptAs("a"), absl::OkStatus());
  copy_database();
  EXPECT_TRUE(Fails(AdoptAs("a"), Code::kAlreadyExists, "new directory"));
}

}  // namespace
}  // namespace raftly::test
