// Tests that a node rejects data directories and peers that belong to another node or cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include <filesystem>
#include <random>

#include "raft/membership/node_identity.h"
#include "raft/state/errors.h"
#include "tests/node/node_cluster.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

std::string Id(uint64_t number) { return UniqueId(0, number); }

// Opens a data directory, and checks it as RaftNode does at startup.
absl::StatusOr<NodeIdentity> StartOn(FileSystem& files, const NodeId& self, const std::string& incarnation,
                                     const Entries& entries = {}) {
  NodeIdentity identity(files, "d", self, {.incarnation = incarnation, .cluster_id = Id(9)});
  const auto known = identity.LoadFile();
  if (!known.ok()) return known.status();
  auto opened = Wal::Open(files, "d", {.reserve_bytes = 512, .low_water_bytes = 512, .must_exist = *known});
  if (!opened.ok()) return opened.status();
  if (auto status = identity.CheckAgainstLog(*opened); !status.ok()) return status;
  if (entries.empty()) return identity;
  if (auto status = opened->log->Append(HardState{.term = {1}}, entries); !status.ok()) return status;
  if (auto status = opened->log->Sync(); !status.ok()) return status;
  return identity;
}

Entry ClusterEntry(uint64_t index, const std::string& id) {
  return {.index = {index}, .term = {1}, .type = EntryType::kConfig, .data = Bytes(EncodeClusterId(id))};
}

Entry MembersEntry(uint64_t index) {
  const Members members{.configuration = {.voters = {"node1", "node2"}}, .nodes = {{"node1", {}}, {"node2", {}}}};
  return {.index = {index}, .term = {1}, .type = EntryType::kConfig, .data = Bytes(EncodeMembers(members))};
}

// ---- The directory --------------------------------------------------------------------------------------------------

TEST(Directory, ANewDirectoryGetsAPermanentIncarnation) {
  FaultyFiles files;
  ASSERT_TRUE(StartOn(files, "node1", Id(1)).ok());
  const auto again = StartOn(files, "node1", Id(2));
  ASSERT_TRUE(again.ok()) << again.status();
  EXPECT_EQ(again->incarnation(), Id(1));
}

TEST(Directory, OfAnotherNodeIsRejectedWithBothNames) {
  FaultyFiles files;
  ASSERT_TRUE(StartOn(files, "node2", Id(1)).ok());
  const auto before = files.Everything();
  const absl::Status rejected = StartOn(files, "node9", Id(2)).status();
  EXPECT_TRUE(absl::IsFailedPrecondition(rejected));
  EXPECT_THAT(std::string(rejected.message()), AllOf(HasSubstr("node2"), HasSubstr("node9"), HasSubstr("d:")));
  EXPECT_EQ(files.Everything(), before);
}

TEST(Directory, AMissingOrCorruptIdentityFileIsRebuiltFromAnySegment) {
  for (const bool corrupt : {false, true}) {
    FaultyFiles files;
    ASSERT_TRUE(StartOn(files, "node1", Id(1)).ok());
    ASSERT_TRUE(Wal::Open(files, "d", {.reserve_bytes = 512, .low_water_bytes = 512})->log->ResetTo({{1}, {9}}).ok());
    ASSERT_TRUE(files.Remove("d/identity").ok());
    if (corrupt) files.Put("d/identity", "{");
    EXPECT_THAT(StartOn(files, "node2", Id(2)).status().ToString(), HasSubstr("data directory of node1"));
    const auto again = StartOn(files, "node1", Id(2));
    ASSERT_TRUE(again.ok()) << again.status();
    EXPECT_FALSE(again->file_damage().ok());
    EXPECT_EQ(*ReadIdentity(files, "d"), (Identity{"", "node1", Id(1)}));
  }
}

TEST(Directory, WithTheLogOfAnotherDirectoryIsRejected) {
  for (const char* owner : {"node1", "node2"}) {
    FaultyFiles files;
    ASSERT_TRUE(StartOn(files, owner, Id(2)).ok());
    ASSERT_TRUE(WriteIdentity(files, "d", {"", "node1", Id(1)}).ok());
    EXPECT_TRUE(absl::IsFailedPrecondition(StartOn(files, "node1", Id(3)).status()));
  }
}

TEST(Directory, WithRecordsOfTwoDirectoriesIsRejected) {
  FaultyFiles files;
  ASSERT_TRUE(StartOn(files, "node1", Id(1)).ok());
  auto opened = Wal::Open(files, "d", {.reserve_bytes = 512, .low_water_bytes = 512});
  ASSERT_TRUE(opened->log->Append(HardState{.owner = {"node2", Id(2)}}, {}).ok() && opened->log->Sync().ok());
  opened->log.reset();
  EXPECT_THAT(StartOn(files, "node1", Id(1)).status().ToString(), HasSubstr("written in another data directory"));
}

TEST(Directory, WithTheLogOfAnEarlierIncarnationMayNotVote) {
  FaultyFiles files;
  ASSERT_TRUE(StartOn(files, "node1", Id(1)).ok());
  const std::string later = NextIncarnation(Id(1), 5);
  ASSERT_TRUE(WriteIdentity(files, "d", {"", "node1", later}).ok());
  EXPECT_TRUE(IsLaterIncarnation(StartOn(files, "node1", Id(2))->incarnation(), later));
  EXPECT_FALSE(Wal::Open(files, "d", {})->hard_state.may_vote);
}

TEST(Directory, WithoutItsLogIsRejected) {
  for (const bool empty : {false, true}) {
    FaultyFiles files;
    ASSERT_TRUE(StartOn(files, "node1", Id(1), {{.index = {1}, .term = {1}}}).ok());
    ASSERT_TRUE(files.Remove("d/raft.wal").ok());
    if (empty) files.Put("d/raft.wal", "");
    const absl::Status rejected = StartOn(files, "node1", Id(2)).status();
    EXPECT_TRUE(absl::IsDataLoss(rejected));
    EXPECT_THAT(std::string(rejected.message()), AllOf(HasSubstr("d/raft.wal"), HasSubstr("are missing")));
    EXPECT_EQ(files.Contents("d/raft.wal"), "") << "no new log was created";
  }
}

TEST(Directory, AnInterruptedFirstStartCanBeRepeated) {
  std::mt19937_64 random(1);
  bool whole = false;
  for (int steps = 0; !whole; ++steps) {
    ASSERT_LT(steps, 100);
    for (int tries = 0; tries < 20; ++tries) {
      FaultyFiles files;
      files.operations_until_power_loss = steps;
      whole = StartOn(files, "node1", Id(1)).ok();
      files.Crash(random, 1);
      const auto second = StartOn(files, "node1", Id(2));
      ASSERT_TRUE(second.ok()) << "after " << steps << " steps: " << second.status();
      files.Crash(random, 1);
      const auto third = StartOn(files, "node1", Id(3));
      ASSERT_TRUE(third.ok()) << third.status();
      EXPECT_EQ(third->incarnation(), second->incarnation()) << "an incarnation is durable before others can learn it";
    }
  }
}

// The first leader has proposed one cluster id, and the second has committed another. This node has saved that id, and
// then stopped before the new entries or a snapshot had replaced its log.
TEST(Directory, WithAnotherClusterIdInItsOwnLogIsRejectedOnlyIfThatEntryCommits) {
  FaultyFiles files;
  ASSERT_TRUE(StartOn(files, "node1", Id(1), {ClusterEntry(1, Id(7))}).ok());
  ASSERT_TRUE(WriteIdentity(files, "d", {Id(8), "node1", Id(1)}).ok());
  for (const uint64_t committed : {7, 8}) {
    absl::StatusOr<NodeIdentity> identity = StartOn(files, "node1", Id(1));
    ASSERT_EQ(identity.status(), absl::OkStatus());
    EXPECT_EQ(identity->OnCommitted(ClusterEntry(1, Id(committed))).ok(), committed == 8);
  }
}

TEST(Directory, WithTheLogOfAnotherClusterIsRejected) {
  FaultyFiles files;
  ASSERT_TRUE(StartOn(files, "node1", Id(2), {ClusterEntry(1, Id(7))}).ok());
  ASSERT_TRUE(WriteIdentity(files, "d", {Id(8), "node1", Id(1)}).ok());
  EXPECT_THAT(StartOn(files, "node1", Id(1)).status().ToString(), HasSubstr("come from different data directories"));
}

// ---- The cluster ----------------------------------------------------------------------------------------------------

// A log entry can declare that later entries need a newer version of Raftly. An older node must refuse to start with
// such a log.
TEST(ClusterOfNode, ALogThatNeedsANewerVersionIsRejected) {
  FaultyFiles files;
  const auto features_entry = [](uint32_t features) {
    return Entry{
        .index = {1}, .term = {1}, .type = EntryType::kConfig, .data = Bytes(EncodeConfiguration({}, features))};
  };
  NodeIdentity identity(files, "d", "node1", {.incarnation = Id(1)}, /*supported=*/3);
  EXPECT_TRUE(identity.OnCommitted(features_entry(1)).ok());
  EXPECT_TRUE(identity.OnCommitted(features_entry(3)).ok());
  EXPECT_EQ(identity.features(), 3u);
  const absl::Status rejected = identity.OnCommitted(features_entry(7)).status();
  EXPECT_TRUE(absl::IsFailedPrecondition(rejected));
  EXPECT_NE(std::string(rejected.message()).find("needs a newer version"), std::string::npos) << rejected;
  EXPECT_FALSE(identity.OnSnapshot(Index{1}, EncodeConfiguration(Id(7), 4)).ok());
  EXPECT_EQ(identity.features(), 3u);
}

TEST(ClusterOfNode, TheFirstCommittedIdCounts) {
  FaultyFiles files;
  auto identity = StartOn(files, "node1", Id(1));
  ASSERT_TRUE(identity.ok());
  EXPECT_EQ(identity->ClusterIdProposal(), EncodeClusterId(Id(9)));
  EXPECT_FALSE(*identity->OnCommitted({.index = {1}, .term = {1}}));
  EXPECT_TRUE(*identity->OnCommitted(ClusterEntry(2, Id(7))));
  EXPECT_FALSE(*identity->OnCommitted(ClusterEntry(3, Id(8)))) << "two leaders each proposed an id";
  EXPECT_EQ(identity->cluster_id(), Id(7));
  EXPECT_EQ(identity->ClusterIdProposal(), std::nullopt);
}

TEST(ClusterOfNode, AnIdThatTheLogProvesCommittedCountsFromTheStart) {
  for (const bool file_is_lost : {false, true}) {
    FaultyFiles files;
    ASSERT_TRUE(StartOn(files, "node1", Id(1), {ClusterEntry(1, Id(7)), MembersEntry(2), MembersEntry(3)}).ok());
    if (file_is_lost) files.Put("d/identity", "{");
    const auto identity = StartOn(files, "node1", Id(1));
    ASSERT_TRUE(identity.ok()) << identity.status();
    EXPECT_EQ(*ReadIdentity(files, "d"), (Identity{Id(7), "node1", Id(1)}));
    EXPECT_TRUE(identity->CheckHeader("node2", {.cluster_id = Id(7)}).ok());
    EXPECT_TRUE(IsPeerRejected(identity->CheckHeader("node2", {.cluster_id = Id(8)})));
  }
}

// A later leader may replace all these entries, and commit another id.
TEST(ClusterOfNode, AnIdThatMayBeUncommittedDoesNotCount) {
  for (const Entries& log : {Entries{ClusterEntry(1, Id(7)), MembersEntry(2)},
                             Entries{MembersEntry(1), ClusterEntry(2, Id(7)), MembersEntry(3)},
                             Entries{ClusterEntry(1, Id(7)), ClusterEntry(2, Id(7)), MembersEntry(3)}}) {
    FaultyFiles files;
    ASSERT_TRUE(StartOn(files, "node1", Id(1), log).ok());
    const auto identity = StartOn(files, "node1", Id(1));
    ASSERT_TRUE(identity.ok()) << identity.status();
    EXPECT_EQ(identity->cluster_id(), "");
  }
}

TEST(ClusterOfNode, ALogWithAnotherClusterIdIsAnError) {
  FaultyFiles files;
  ASSERT_TRUE(StartOn(files, "node1", Id(1)).ok());
  ASSERT_TRUE(WriteIdentity(files, "d", {Id(8), "node1", Id(1)}).ok());
  auto identity = StartOn(files, "node1", Id(1));
  ASSERT_TRUE(identity.ok());
  EXPECT_THAT(std::string(identity->OnCommitted(ClusterEntry(2, Id(7))).status().message()),
              AllOf(HasSubstr(Id(7)), HasSubstr(Id(8))));
}

// ---- Messages from peers --------------------------------------------------------------------------------------------

class PeerIdentity : public ::testing::Test {
 protected:
  PeerIdentity() {
    EXPECT_TRUE(StartOn(files_, "node1", Id(1)).ok());
    EXPECT_TRUE(WriteIdentity(files_, "d", {Id(7), "node1", Id(1)}).ok());
    identity_.emplace(*StartOn(files_, "node1", Id(1)));
  }
  std::string Rejection(const NodeId& from, const MessageHeader& header) {
    const absl::Status status = identity_->CheckHeader(from, header);
    return status.ok() ? "none" : std::string(status.message());
  }

  FaultyFiles files_;
  std::optional<NodeIdentity> identity_;
};

TEST_F(PeerIdentity, OfAnotherClusterIsRejectedWithBothClusterIds) {
  EXPECT_THAT(Rejection("node2", {.cluster_id = Id(8), .to = "node1", .incarnation = Id(2)}),
              AllOf(::testing::Not(HasSubstr(Id(7))), HasSubstr("node2 of cluster " + Id(8))));
}

TEST_F(PeerIdentity, AMessageForAnotherNodeIsRejectedWithAllThreeNames) {
  EXPECT_THAT(Rejection("node2", {.cluster_id = Id(7), .to = "node3", .incarnation = Id(2)}),
              AllOf(HasSubstr("node1"), HasSubstr("node2"), HasSubstr("node3")));
}

TEST_F(PeerIdentity, APeerWithOurOwnNameIsRejected) {
  EXPECT_THAT(Rejection("node1", {.cluster_id = Id(7), .to = "node2", .incarnation = Id(1)}),
              AllOf(HasSubstr("node1 calls itself"), HasSubstr("node2")));
}

TEST_F(PeerIdentity, AMemberIsAccepted) {
  EXPECT_EQ(Rejection("node2", identity_->HeaderFor("node1")), "none");
  EXPECT_EQ(Rejection("node2", {.to = "node1", .incarnation = Id(2)}), "none")
      << "the peer does not know its cluster id yet";
}

TEST_F(PeerIdentity, WithoutAClusterIdAPeerMustBeAMemberWithTheExpectedIncarnation) {
  const Members members{.configuration = {.voters = {"node1", "node2", "node3"}},
                        .nodes = {{"node1", {}}, {"node2", {.incarnation = Id(2)}}, {"node3", {}}}};
  ASSERT_TRUE(identity_->OnCommitted({{2}, {1}, EntryType::kConfig, Bytes(EncodeMembers(members))}).ok());
  EXPECT_EQ(Rejection("node2", {.to = "node1", .incarnation = Id(2)}), "none");
  EXPECT_EQ(Rejection("node3", {.to = "node1", .incarnation = Id(3)}), "none")
      << "node3 has no recorded incarnation yet";
  EXPECT_THAT(Rejection("node2", {.to = "node1", .incarnation = Id(9)}), HasSubstr("sent no cluster id"));
  EXPECT_THAT(Rejection("node4", {.to = "node1", .incarnation = Id(4)}), HasSubstr("sent no cluster id"));
}

// A peer may learn the cluster id only from a commit, which may need its own vote.
TEST_F(PeerIdentity, AMemberThatOnlyTheUncommittedLogListsNeedsNoClusterId) {
  const Members members{.configuration = {.voters = {"node1"}}, .nodes = {{"node1", {}}}};
  ASSERT_TRUE(identity_->OnCommitted({{2}, {1}, EntryType::kConfig, Bytes(EncodeMembers(members))}).ok());
  EXPECT_TRUE(identity_->CheckHeader("node2", {.incarnation = Id(2)}, {{"node2", {.incarnation = Id(2)}}}).ok());
  EXPECT_FALSE(identity_->CheckHeader("node2", {.incarnation = Id(9)}, {{"node2", {.incarnation = Id(2)}}}).ok());
  EXPECT_FALSE(identity_->CheckHeader("node2", {}, {{"node2", {}}}).ok());
}

TEST_F(PeerIdentity, AfterARestartTheIncarnationsInTheLogCount) {
  EXPECT_TRUE(identity_->CheckHeader("node2", {.incarnation = Id(2)}, {{"node2", {.incarnation = Id(2)}}}).ok());
  EXPECT_FALSE(identity_->CheckHeader("node2", {.incarnation = Id(9)}, {{"node2", {.incarnation = Id(2)}}}).ok());
}

// ---- Whole clusters -------------------------------------------------------------------------------------------------

class IdentifiedCluster : public ::testing::Test {
 protected:
  // Restarts all nodes, and offers each a fresh data directory id and cluster id. A node that already has such an id
  // keeps it.
  void Restart() {
    for (const NodeId& id : kIds) {
      if (cluster_.running(id)) cluster_.Stop(id);
      cluster_.config(id).fresh_ids = {Id(++drawn_), Id(++drawn_)};
    }
    for (const NodeId& id : kIds) ASSERT_TRUE(cluster_.Start(id).ok());
  }
  Identity OnDisk(const NodeId& id) {
    const auto found = ReadIdentity(*posix_, cluster_.directory(id).string());
    return found.ok() ? found->value_or(Identity{}) : Identity{};
  }
  // Waits until the data directories of all three nodes contain the same cluster id, and returns it.
  std::string AgreedId() {
    EXPECT_TRUE(Eventually([&] {
      const std::string first = OnDisk("node1").cluster_id;
      return !first.empty() && OnDisk("node2").cluster_id == first && OnDisk("node3").cluster_id == first;
    }));
    return OnDisk("node1").cluster_id;
  }

  const std::vector<NodeId> kIds = {"node1", "node2", "node3"};
  NodeCluster cluster_{3};
  std::unique_ptr<FileSystem> posix_ = NewPosixFileSystem();
  uint64_t drawn_ = 0;
};

TEST_F(IdentifiedCluster, NodesAgreeOnAnIdAndKeepIt) {
  cluster_.ProposeUntilDone("before");
  EXPECT_EQ(OnDisk("node1").cluster_id, "") << "no node proposed an id";
  Restart();
  const std::string agreed = AgreedId();
  Restart();
  cluster_.ProposeUntilDone("after");
  EXPECT_EQ(AgreedId(), agreed);
  EXPECT_EQ(cluster_.WaitForAgreement(2), (std::vector<std::string>{"before", "after"}))
      << "the entry with the cluster id is not a command";
  const NodeId leader = cluster_.WaitForLeader();
  EXPECT_EQ(cluster_.at(leader).node.status().cluster_id, agreed);
}

// A node's log can become corrupt before the node has learned the cluster id. So peers must answer a member's request
// for entries even if the request has no cluster id.
TEST_F(IdentifiedCluster, AMemberThatDoesNotKnowTheClusterIdGetsEntriesForARepair) {
  Restart();
  AgreedId();
  const auto fetch_as = [&](const NodeId& from) {
    std::promise<absl::Status> answer;
    cluster_.at("node1").inner.Call("node2", FetchEntriesRequest{.from = from, .first = {1}, .anchor = {{1}, {2}}},
                                    kTimeout,
                                    [&](const absl::StatusOr<Reply>& reply) { answer.set_value(reply.status()); });
    return answer.get_future().get();
  };
  EXPECT_EQ(fetch_as("node1"), absl::OkStatus());
  EXPECT_TRUE(absl::IsFailedPrecondition(fetch_as("non-member")));
}

}  // namespace
}  // namespace raftly::testing
