// Tests how a node with a corrupt log or corrupt snapshots gets the missing data from its peers, as the table in
// raft/storage/wal/log_repair.h describes it. tests/storage/log_repair_test.cc tests the cases without peers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <future>
#include <vector>

#include "raft/repair/repair.h"
#include "raft/storage/wal/log_end.h"
#include "raft/storage/wal/wal_record.h"
#include "tests/node/fake_peer.h"
#include "tests/node/fitting_replies.h"
#include "tests/node/flip_bit.h"
#include "tests/node/node_cluster.h"
#include "tests/node/scripted_node.h"
#include "tests/support/mutation.h"

namespace raftly::testing {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// ---- Fake peers, whose replies the test determines ------------------------------------------------------------------

class Witness : public NodeObserver {
 public:
  void OnEvent(const NodeEvent& event) override {
    MutexLock lock(mutex_);
    if (const auto* repair = std::get_if<RepairEvent>(&event)) events_.push_back(*repair);
    if (const auto* error = std::get_if<FatalError>(&event)) fatal_ = error->why;
  }
  bool Saw(RepairEvent::Phase what) const {
    MutexLock lock(mutex_);
    return std::any_of(events_.begin(), events_.end(), [&](const RepairEvent& one) { return one.what == what; });
  }
  RepairEvent Last() const {
    MutexLock lock(mutex_);
    return events_.back();
  }
  absl::Status fatal() const {
    MutexLock lock(mutex_);
    return fatal_;
  }

 private:
  mutable Mutex mutex_;
  std::vector<RepairEvent> events_ ABSL_GUARDED_BY(mutex_);
  absl::Status fatal_ ABSL_GUARDED_BY(mutex_);
};

absl::StatusOr<Reply> NotThere(const Request&) { return absl::UnavailableError("not there"); }
absl::StatusOr<Reply> Missing(const Request& request) {
  if (!std::holds_alternative<FetchEntriesRequest>(request)) return NotThere(request);
  return Reply(FetchEntriesReply{.anchor = AnchorStatus::kMissing, .first_index = {1}});
}

class DamagedNode : public ::testing::Test {
 protected:
  // Creates a log with entries 1 to 5, each synced separately, and corrupts entry 2.
  DamagedNode() : DamagedNode({{1}, {1}, EntryType::kNormal, Bytes("command 1")}) {}
  explicit DamagedNode(Entry first, const Owner& owner = {}) {
    std::string path = (std::filesystem::temp_directory_path() / "raftly-repair-XXXXXX").string();
    EXPECT_NE(mkdtemp(path.data()), nullptr);
    root_ = path;
    config_.core.self = "node1";
    config_.core.peers = {"node2", "node3"};
    config_.data_dir = (root_ / "node1").string();
    config_.wal.reserve_bytes = config_.wal.low_water_bytes = 4096;
    log_.push_back(std::move(first));
    for (uint64_t i = 2; i <= 5; ++i) {
      log_.push_back({{i}, {1}, EntryType::kNormal, Bytes("command " + std::to_string(i))});
    }
    auto opened = Wal::Open(*files_, config_.data_dir, config_.wal);
    EXPECT_TRUE(opened.ok());
    const auto store = [&](const std::optional<HardState>& state, const Entries& entries) {
      EXPECT_TRUE(opened->log->Reserve(Wal::MaxEncodedSize(state, entries)).ok());
      EXPECT_TRUE(opened->log->Append(state, entries).ok());
      EXPECT_TRUE(opened->log->Sync().ok());
    };
    store(HardState{{1}, "node2"}, {});
    for (const Entry& entry : log_) store(std::nullopt, {entry});
    store(HardState{.term = {3}, .voted_for = "node3", .owner = owner}, {});
    EXPECT_TRUE(opened->log->Close().ok());
    FlipIn(config_.data_dir, "command 2");
  }
  ~DamagedNode() override {
    server_.reset();
    std::filesystem::remove_all(root_);
  }

  absl::Status Start() {
    server_ = std::make_unique<Server>(network_, *files_, config_, 1, &witness_);
    return server_->node.Start();
  }
  RaftNode& node() { return server_->node; }
  bool RepairedLog() {
    return Eventually([&] { return witness_.Saw(RepairEvent::Phase::kDone); });
  }
  Entries LogOfNode() {
    std::promise<Entries> tail;
    node().Tail(100, [&](Entries entries) { tail.set_value(std::move(entries)); });
    return tail.get_future().get();
  }
  FakePeer::PeerHandler Holding(const Entries& log) {
    return [log](const Request& request) -> absl::StatusOr<Reply> {
      const auto* wanted = std::get_if<FetchEntriesRequest>(&request);
      if (wanted == nullptr) return NotThere(request);
      const uint64_t first = wanted->first.value;
      FetchEntriesReply reply{.anchor = AnchorStatus::kHeld, .first_index = {1}};
      if (first > 1) reply.previous = log[first - 2].position();
      for (uint64_t i = first; i <= wanted->anchor.index.value; ++i) reply.entries.push_back(log[i - 1]);
      return Reply(reply);
    };
  }

  std::filesystem::path root_;
  const std::unique_ptr<FileSystem> files_ = NewPosixFileSystem();
  NodeConfig config_ = TextbookConfig();
  Entries log_;
  InMemNetwork network_;
  Witness witness_;
  std::unique_ptr<Server> server_;
};

TEST_F(DamagedNode, FetchesTheMissingEntriesFromAPeerThatHasThem) {
  FakePeer behind(network_, "node2", Missing), whole(network_, "node3", Holding(log_));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
  EXPECT_FALSE(node().status().repairing);
  EXPECT_EQ(node().status().term, Term{3});
  ASSERT_EQ(behind.asked().size(), 1u);
  EXPECT_EQ(behind.asked()[0].first, Index{2});
  EXPECT_EQ(behind.asked()[0].anchor, log_[1].position());
}

TEST_F(DamagedNode, IsRepairedOverALinkOnWhichEveryReplyExceedsTheCallTimeout) {
  constexpr Duration kTransferTime = std::chrono::seconds(11);  // sending 1 MiB at 100 KiB/s takes almost this long
  ScriptedNode server(config_, *files_);
  Time link_free_at;  // when the link, which all peers share, can carry the next reply
  server.transport.peers = [&](const Request& request, ReplyFn reply) {
    link_free_at = std::max(link_free_at, server.loop.Now()) + kTransferTime;
    server.loop.PostAt(link_free_at,
                       [reply = std::move(reply), answer = Holding(log_)(request)]() mutable { reply(answer); });
  };
  ASSERT_TRUE(server.node.Start().ok());
  server.loop.Advance(5 * kTransferTime);
  EXPECT_FALSE(server.node.status().repairing);
}

TEST_F(DamagedNode, DoesNotWaitLongerAfterRequestsWereLost) {
  ScriptedNode server(config_, *files_);
  ASSERT_TRUE(server.node.Start().ok());
  server.loop.Advance(std::chrono::minutes(20));
  server.transport.peers = [&](const Request& request, ReplyFn reply) { reply(Holding(log_)(request)); };
  server.loop.Advance(2 * config_.call_timeout);
  EXPECT_FALSE(server.node.status().repairing);
}

TEST_F(DamagedNode, DoesNotWaitLongForASilentPeerBeforeItHasAskedTheOthers) {
  ScriptedNode server(config_, *files_);
  int requests = 0;
  server.transport.peers = [&](const Request& request, ReplyFn reply) {
    if (++requests > 1) reply(Holding(log_)(request));
  };
  ASSERT_TRUE(server.node.Start().ok());
  server.loop.Advance(config_.call_timeout / 2);
  EXPECT_FALSE(server.node.status().repairing);
}

// The first leader has proposed a cluster id, but another leader may have replaced that entry.
class DamagedNodeWithProposedClusterId : public DamagedNode {
 protected:
  DamagedNodeWithProposedClusterId()
      : DamagedNode({{1}, {1}, EntryType::kConfig, Bytes(EncodeClusterId(UniqueId(7, 7)))}, {"node1", UniqueId(1, 1)}) {
  }
};

TEST_F(DamagedNodeWithProposedClusterId, NamesOnlyItsIncarnationIfItsIdentityFileIsLost) {
  FakePeer whole(network_, "node2", Holding(log_));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(whole.asked().front().header.incarnation, UniqueId(1, 1));
  EXPECT_EQ(whole.asked().front().header.cluster_id, "");
}

TEST_F(DamagedNodeWithProposedClusterId, GivesFittingReplies) {
  const Identity identity{.cluster_id = UniqueId(7, 7), .node_id = "node1", .incarnation = UniqueId(1, 1)};
  ASSERT_TRUE(WriteIdentity(*files_, config_.data_dir, identity).ok());
  ScriptedNode server(config_, *files_);
  ASSERT_TRUE(server.node.Start().ok());
  ExpectFittingReplies(server, "node2");
  EXPECT_TRUE(server.node.status().repairing);
}

TEST_F(DamagedNodeWithProposedClusterId, DoesNotNameThatIdIfItsIdentityFileHasNone) {
  ASSERT_TRUE(WriteIdentity(*files_, config_.data_dir, {.node_id = "node1", .incarnation = UniqueId(1, 1)}).ok());
  FakePeer whole(network_, "node2", Holding(log_));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(whole.asked().front().header.cluster_id, "");
}

// After the repair, the log might reach the entry that the peer remembers, and nobody could tell.
TEST_F(DamagedNodeWithProposedClusterId, GivesUpItsVoteIfAPeerKnowsThatItHeldMore) {
  FakePeer whole(network_, "node2", [&](const Request& request) {
    absl::StatusOr<Reply> reply = Holding(log_)(request);
    if (reply.ok() && HeaderOf(request).incarnation == UniqueId(1, 1))
      std::get<FetchEntriesReply>(*reply).held = {{1}, {6}};
    return reply;
  });
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_TRUE(IsLaterIncarnation(node().status().incarnation, UniqueId(1, 1)));
  EXPECT_FALSE(node().status().may_vote);
}

TEST_F(DamagedNode, DoesNotWaitLongerAfterTheLateRefusalOfAPausedPeer) {
  ScriptedNode server(config_, *files_);
  int requests = 0;
  server.transport.peers = [&](const Request& request, ReplyFn reply) {
    if (++requests > 1) return;
    server.loop.PostAt(server.loop.Now() + std::chrono::minutes(2),
                       [reply = std::move(reply), answer = Missing(request)]() mutable { reply(answer); });
  };
  ASSERT_TRUE(server.node.Start().ok());
  server.loop.Advance(std::chrono::minutes(3));
  server.transport.peers = [&](const Request& request, ReplyFn reply) { reply(Holding(log_)(request)); };
  server.loop.Advance(2 * config_.call_timeout);
  EXPECT_FALSE(server.node.status().repairing);
}

TEST_F(DamagedNode, IgnoresAPeerWhoseEntriesDoNotFit) {
  Entries wrong = log_;
  wrong[1].term = Term{7};
  FakePeer liar(network_, "node2", Holding(wrong)), whole(network_, "node3", Holding(log_));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
}

TEST_F(DamagedNode, NeitherVotesNorAcceptsEntriesBeforeItIsRepaired) {
  FakePeer away(network_, "node2", NotThere), behind(network_, "node3", Missing);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Eventually([&] { return witness_.Saw(RepairEvent::Phase::kWaits); }));
  EXPECT_THAT(witness_.Last().text, AllOf(HasSubstr("node2: not there"), HasSubstr("node3: it does not hold index 2")));
  EXPECT_TRUE(node().status().repairing);
  const auto vote = behind.Ask("node1", VoteRequest{.term = {9}, .candidate = "node3", .last_log = {{9}, {9}}});
  EXPECT_TRUE(absl::IsFailedPrecondition(vote.status())) << vote.status();
  const auto append = behind.Ask("node1", AppendRequest{.term = {9}, .leader = "node3"});
  EXPECT_TRUE(absl::IsFailedPrecondition(append.status())) << append.status();
  std::promise<absl::Status> rejected;
  node().Propose("x", kNever, [&](const absl::StatusOr<Applied>& applied) { rejected.set_value(applied.status()); });
  EXPECT_TRUE(absl::IsFailedPrecondition(rejected.get_future().get()));
  away.SetPeerHandler(Holding(log_));
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
}

TEST_F(DamagedNode, FailsIfAllPeersLackTheMissingEntries) {
  config_.repair_timeout = Duration(0);
  FakePeer two(network_, "node2", Missing), three(network_, "node3", Missing);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Eventually([&] { return !witness_.fatal().ok(); }));
  EXPECT_TRUE(absl::IsDataLoss(witness_.fatal()));
  EXPECT_THAT(std::string(witness_.fatal().message()),
              AllOf(HasSubstr("raft.wal"), HasSubstr("no peer has the missing data"), HasSubstr("node2: "),
                    HasSubstr("node3: ")));
}

// A node with a corrupt log asks its peers for the lost entries, but no peer has them. The node must keep asking,
// because a peer may still receive these entries, or commit others in their place.
TEST_F(DamagedNode, AsksAgainIfAllPeersLackTheMissingEntriesForNow) {
  FakePeer two(network_, "node2", Missing), three(network_, "node3", Missing);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Eventually([&] { return witness_.Saw(RepairEvent::Phase::kWaits); }));
  const Entry theirs{{2}, {2}, EntryType::kNormal, Bytes("theirs")};
  three.SetPeerHandler([&](const Request& request) -> absl::StatusOr<Reply> {
    if (!std::holds_alternative<FetchEntriesRequest>(request)) return NotThere(request);
    return Reply(FetchEntriesReply{
        .anchor = AnchorStatus::kReplaced, .previous = log_[0].position(), .entries = {theirs}, .first_index = {1}});
  });
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), (Entries{log_[0], theirs}));
}

TEST_F(DamagedNode, DoesNotStartWithoutPeers) {
  config_.core.peers.clear();
  EXPECT_TRUE(absl::IsDataLoss(Start()));
}

TEST_F(DamagedNode, DoesNotStartIfItMayHaveLostAVoteAndNoMajorityCouldAdmitItAgain) {
  config_.members_may_change = true;
  config_.core.peers = {"node2"};
  // Without raft.end, nothing shows that the corrupt record held no vote.
  FlipIn(config_.data_dir, "node3");
  FlipAt(root_ / "node1" / "raft.wal", 2 * wal::kMarkerRecordBytes);
  ASSERT_TRUE(std::filesystem::remove(root_ / "node1" / "raft.end"));
  EXPECT_TRUE(absl::IsDataLoss(Start()));
}

TEST_F(DamagedNode, DoesNotStartWithoutItsLog) {
  std::filesystem::remove_all(root_ / "node1");
  ASSERT_TRUE(Start().ok());
  server_.reset();
  ASSERT_TRUE(std::filesystem::remove(root_ / "node1" / "raft.wal"));
  ASSERT_TRUE(std::filesystem::remove(root_ / "node1" / "raft.end"));
  for (const bool empty : {false, true}) {
    if (empty) std::ofstream(root_ / "node1" / "raft.wal");
    const absl::Status rejected = Start();
    EXPECT_TRUE(absl::IsDataLoss(rejected)) << rejected;
    EXPECT_THAT(std::string(rejected.message()), HasSubstr("votes and entries are lost"));
  }
}

Entry Saying(Index index, const std::set<NodeId>& voters) {
  return {index, {1}, EntryType::kConfig, Bytes(EncodeMembers(BuildMembers({.voters = voters}, {})))};
}

class DamagedSoleVoter : public DamagedNode {
 protected:
  DamagedSoleVoter() : DamagedNode(Saying({1}, {"node1"})) { config_.members_may_change = true; }
};

TEST_F(DamagedSoleVoter, DoesNotGiveUpItsVoteBecauseOfPeersThatAreNotVoters) {
  // Pretend that the log was much longer when the node crashed.
  ASSERT_TRUE(wal::LogEndWriter::Open(*files_, config_.data_dir, {.offset = 1 << 20, .summary = {}}).ok());
  EXPECT_TRUE(absl::IsDataLoss(Start()));
}

// A node that was started with the flag -join. No flag names its peers, so it must find them in its log.
class DamagedNodeThatJoined : public DamagedNode {
 protected:
  DamagedNodeThatJoined() : DamagedNode(Saying({1}, {"node1", "node2", "node3"})) {
    config_.members_may_change = true;
    config_.core.peers.clear();
    config_.core.joins = true;
  }
};

TEST_F(DamagedNodeThatJoined, AsksTheMembersThatItsLogNames) {
  FakePeer behind(network_, "node2", Missing), whole(network_, "node3", Holding(log_));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
  EXPECT_EQ(behind.asked().size(), 1u);
}

TEST_F(DamagedNodeThatJoined, AsksThePeersFromTheFlagsAsWell) {
  config_.core.peers = {"node9"};
  FakePeer two(network_, "node2", Missing), three(network_, "node3", Missing), flag(network_, "node9", Holding(log_));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
}

class DamagedNodeThatKnowsWhatAPeerHeld : public DamagedNode {
 protected:
  DamagedNodeThatKnowsWhatAPeerHeld()
      : DamagedNode(
            {{1},
             {1},
             EntryType::kConfig,
             Bytes(EncodeMembers(BuildMembers({.voters = {"node1", "node2"}},
                                              {{"node2", {.incarnation = UniqueId(2, 2), .held = {{1}, {4}}}}})))}) {}
};

TEST_F(DamagedNodeThatKnowsWhatAPeerHeld, TellsThatPeerWhileBothAreRepaired) {
  FakePeer peer(network_, "node2", Missing);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Eventually([&] { return witness_.Saw(RepairEvent::Phase::kBegun); }));
  const FetchEntriesRequest request{
      .from = "node2", .first = {3}, .anchor = log_[2].position(), .header = {.incarnation = UniqueId(2, 2)}};
  EXPECT_EQ(std::get<FetchEntriesReply>(peer.Ask("node1", request).value()).held, (LogPosition{{1}, {4}}));
}

TEST(MembersOfCorruptDirectory, NamesTheMembersOfTheConfigurationWithTheHighestIndex) {
  DirectoryDamage damage;
  damage.CollectClusterInfo({Saying({3}, {"node1", "node2"}), Saying({7}, {"node1", "node3"})});
  damage.CollectClusterInfo(Saying({5}, {"node1", "node4"}));
  damage.CollectClusterInfo(Entry{{9}, {1}, EntryType::kConfig, Bytes("{}")});
  EXPECT_EQ(damage.members.size(), 2u);
  EXPECT_TRUE(damage.members.contains("node3"));
}

TEST_F(DamagedNodeThatJoined, SendsIntactEntriesToTheMembersInItsLogOnly) {
  config_.core.peers = {"node9"};
  FakePeer member(network_, "node2", Missing), removed(network_, "node9", Missing);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Eventually([&] { return witness_.Saw(RepairEvent::Phase::kBegun); }));
  FetchEntriesRequest request{.from = "node2", .first = {2}, .anchor = log_[4].position()};
  EXPECT_THAT(std::get<FetchEntriesReply>(member.Ask("node1", request).value()).entries,
              ElementsAre(log_[2], log_[3], log_[4]));
  request.from = "node9";
  EXPECT_TRUE(absl::IsPermissionDenied(removed.Ask("node1", request).status()));
  EXPECT_TRUE(absl::IsPermissionDenied(removed.Ask("node1", FetchSnapshotRequest{.from = "node9"}).status()));
}

TEST_F(DamagedNode, CanBeStoppedDuringARepair) {
  FakePeer away(network_, "node2", NotThere);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Eventually([&] { return witness_.Saw(RepairEvent::Phase::kWaits); }));
  node().Stop();
  EXPECT_TRUE(witness_.fatal().ok());
  EXPECT_FALSE(witness_.Saw(RepairEvent::Phase::kDone));
}

// Entry 2 is unrecognizable, so the node finds entries 3 to 5 only by searching.
class NodeWithSearchedEntries : public DamagedNode {
 protected:
  NodeWithSearchedEntries() : NodeWithSearchedEntries({"node1", "node2", "node3"}) {}
  explicit NodeWithSearchedEntries(const std::set<NodeId>& voters) : DamagedNode(Saying({1}, voters)) {
    config_.members_may_change = true;
    wal::AppendEntry(record_, log_[1]);
    offset_ = Contents().find(record_.substr(0, wal::kEntryBytes));
    FlipAt(Path(), offset_);
  }

  std::string Path() const { return config_.data_dir + "/raft.wal"; }
  std::string Contents() { return files_->Read(Path()).value(); }
  // A peer of an older version, which is under repair itself. It cannot say how it has found `log`.
  FakePeer::PeerHandler OlderAndDamaged(const Entries& log) {
    return [this, log](const Request& request) -> absl::StatusOr<Reply> {
      const auto* wanted = std::get_if<FetchEntriesRequest>(&request);
      if (wanted == nullptr || wanted->anchor.index.value > log.size()) {
        return absl::FailedPreconditionError(
            "this node is repairing its corrupt log or snapshot, and accepts no requests until it has finished");
      }
      absl::StatusOr<Reply> reply = Holding(log)(request);
      std::get<FetchEntriesReply>(*reply).first_index = {};
      return reply;
    };
  }
  bool Waits() {
    return Eventually([&] { return witness_.Saw(RepairEvent::Phase::kWaits); }) && node().status().repairing;
  }

  std::string record_;  // of entry 2
  size_t offset_ = 0;
};

TEST_F(NodeWithSearchedEntries, PrefersAnIntactCopyToTheOfferOfAnOlderDamagedPeer) {
  Entries forged = log_;
  forged[1].data = Bytes("forged");
  FakePeer older(network_, "node2", OlderAndDamaged(forged)), away(network_, "node3", NotThere);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Waits());
  away.SetPeerHandler(Holding(log_));
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
}

TEST_F(NodeWithSearchedEntries, IsRepairedAmongOlderPeersThatAreAllDamaged) {
  // The node's own entry 3 is searched, whereas that of the peer may be intact.
  log_[2].data = Bytes("the real command 3");
  FakePeer two(network_, "node2", OlderAndDamaged({log_[0]})),
      three(network_, "node3", OlderAndDamaged({log_.begin(), log_.begin() + 3}));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
}

TEST_F(NodeWithSearchedEntries, DoesNotWaitForARemovedPeerThatOnlyItsSettingsName) {
  config_.core.peers.push_back("node9");
  FakePeer two(network_, "node2", Missing), three(network_, "node3", OlderAndDamaged({log_[0], log_[1]}));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
}

TEST_F(NodeWithSearchedEntries, OffersThemOnlyToAPeerThatCanTellThemFromIntactOnes) {
  FakePeer peer(network_, "node2", NotThere);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(Waits());
  FetchEntriesRequest request{.from = "node2", .first = {3}, .anchor = log_[4].position()};
  EXPECT_TRUE(absl::IsUnavailable(peer.Ask("node1", request).status()));
  request.searched_from = {5};
  const FetchEntriesReply offer{
      .anchor = AnchorStatus::kHeld, .previous = log_[3].position(), .entries = {log_[4]}, .lacks_from = {2}};
  EXPECT_EQ(std::get<FetchEntriesReply>(peer.Ask("node1", request).value()), offer);
}

TEST_F(NodeWithSearchedEntries, DropsThemIfNothingElseShowsTheEndAndNoPeerNeedsThem) {
  ASSERT_TRUE(std::filesystem::remove(root_ / "node1" / "raft.end"));
  FakePeer two(network_, "node2", Missing), three(network_, "node3", Missing);
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), Entries{log_[0]});
  EXPECT_FALSE(node().status().may_vote);
}

TEST_F(NodeWithSearchedEntries, KeepsThemForADamagedPeerEvenIfNothingElseShowsTheEnd) {
  ASSERT_TRUE(std::filesystem::remove(root_ / "node1" / "raft.end"));
  FakePeer two(network_, "node2", Missing), three(network_, "node3", OlderAndDamaged({log_[0], log_[1]}));
  ASSERT_TRUE(Start().ok());
  ASSERT_TRUE(RepairedLog());
  EXPECT_EQ(LogOfNode(), log_);
}

class SingleNodeWithSearchedEntries : public NodeWithSearchedEntries {
 protected:
  SingleNodeWithSearchedEntries() : NodeWithSearchedEntries({"node1"}) { config_.core.peers.clear(); }
};

TEST_F(SingleNodeWithSearchedEntries, UsesThemIfTheDamageHasHitNoEntry) {
  const std::string without_next_marker = record_ + std::string(wal::kMarkerRecordBytes, '\0');
  const std::string bytes = Contents().replace(offset_, without_next_marker.size(), without_next_marker);
  ASSERT_TRUE(files_->ReplaceAtomically(Path(), bytes).ok());
  ASSERT_EQ(Start(), absl::OkStatus());
  const Entries log = LogOfNode();
  ASSERT_GE(log.size(), log_.size());
  EXPECT_EQ(Entries(log.begin(), log.begin() + 5), log_);
}

TEST_F(SingleNodeWithSearchedEntries, DoesNotStartIfAnEntryIsLost) { EXPECT_TRUE(absl::IsDataLoss(Start())); }

TEST(MembersOfCorruptDirectory, SearchedEntryCountsOnlyWithAKnownAdmissionKey) {
  const auto listing = [](Index index, const NodeId& node, std::vector<std::string> keys) {
    Members members = BuildMembers({.voters = {node}}, {{node, {node + ":1"}}});
    members.admission_keys = std::move(keys);
    return Entry{index, {1}, EntryType::kConfig, Bytes(EncodeMembers(members))};
  };
  const std::string first = UniqueId(1, 1), second = UniqueId(2, 2);
  DirectoryDamage damage;
  damage.CollectClusterInfo(listing({1}, "a", {first}));
  damage.CollectSearchedClusterInfo(listing({8}, "forged", {}));
  damage.CollectSearchedClusterInfo(listing({9}, "forged", {second}));
  EXPECT_EQ(damage.members, (std::map<NodeId, Member>{{"a", {"a:1"}}}));
  damage.CollectSearchedClusterInfo(listing({5}, "b", {first, second}));
  EXPECT_EQ(damage.members, (std::map<NodeId, Member>{{"b", {"b:1"}}})) << "the repair waits for no removed member";
}

// ---- Repair between real nodes --------------------------------------------------------------------------------------

class RepairFromPeers : public ::testing::Test {
 protected:
  void Write(size_t count) {
    for (size_t i = 0; i < count; ++i) cluster_.ProposeUntilDone("command " + std::to_string(written_++) + ".");
  }
  void WriteEverywhere(size_t count) {
    Write(count);
    cluster_.WaitForAgreement(written_);
  }
  // Restarts the node with settings that cause frequent snapshots, and that keep only `keep_bytes` of its log.
  void Compact(const NodeId& id, uint64_t keep_bytes) {
    cluster_.Stop(id);
    cluster_.config(id).snapshots = {
        .log_bytes = 2000, .keep_bytes = keep_bytes, .slice_bytes = 50, .chunk_bytes = 300};
    cluster_.config(id).wal.segment_bytes = 1000;
    ASSERT_TRUE(cluster_.Start(id).ok());
  }
  void ExpectRepaired(const NodeId& id) {
    EXPECT_TRUE(Eventually([&] { return !cluster_.at(id).node.status().repairing; }));
    EXPECT_EQ(cluster_.WaitForAgreement(written_).size(), written_);
  }

  NodeCluster cluster_{3};
  size_t written_ = 0;
};

TEST_F(RepairFromPeers, AFollowerIsRepairedAndContinues) {
  WriteEverywhere(10);
  cluster_.Stop("node3");
  FlipIn(cluster_.directory("node3"), "command 4.");
  Write(3);
  ASSERT_TRUE(cluster_.Start("node3").ok());
  ExpectRepaired("node3");
  cluster_.Stop("node1");
  Write(1);
  EXPECT_EQ(cluster_.WaitForAgreement(14).size(), 14u);
}

TEST_F(RepairFromPeers, PeersThatKeepNoLogInMemoryCanHelp) {
  for (const NodeId& id : cluster_.ids()) {
    cluster_.Stop(id);
    cluster_.config(id).core.limits.bytes_in_memory = 0;
    ASSERT_TRUE(cluster_.Start(id).ok());
  }
  WriteEverywhere(10);
  cluster_.Stop("node3");
  FlipIn(cluster_.directory("node3"), "command 4.");
  ASSERT_TRUE(cluster_.Start("node3").ok());
  ExpectRepaired("node3");
}

TEST_F(RepairFromPeers, IfThePeersHaveCompactedTheirLogsTheirSnapshotIsUsed) {
  WriteEverywhere(10);
  cluster_.Stop("node3");
  FlipIn(cluster_.directory("node3"), "command 4.");
  Compact("node1", 0);
  Compact("node2", 0);
  Write(100);
  ASSERT_GT(cluster_.at("node1").node.status().first_index, Index{12});
  ASSERT_GT(cluster_.at("node2").node.status().first_index, Index{12});
  ASSERT_TRUE(cluster_.Start("node3").ok());
  ExpectRepaired("node3");
}

TEST_F(RepairFromPeers, AnOwnSnapshotThatCoversTheCorruptRangeIsEnough) {
  Compact("node3", 1 << 20);
  WriteEverywhere(100);
  std::promise<absl::Status> taken;
  cluster_.at("node3").node.TakeSnapshot(
      [&](const absl::StatusOr<SnapshotInfo>& snapshot) { taken.set_value(snapshot.status()); });
  ASSERT_TRUE(taken.get_future().get().ok());
  for (const NodeId& id : cluster_.ids()) cluster_.Stop(id);
  FlipIn(cluster_.directory("node3"), "command 4.");
  const absl::Status started = cluster_.Start("node3");
  ASSERT_TRUE(started.ok()) << started;
  EXPECT_FALSE(cluster_.at("node3").node.status().repairing);
  ASSERT_TRUE(cluster_.Start("node1").ok());
  Write(1);
  EXPECT_EQ(cluster_.WaitForAgreement(101).size(), 101u);
}

TEST_F(RepairFromPeers, IfAllSnapshotsAreCorruptThatOfAPeerReplacesThem) {
  for (const NodeId& id : cluster_.ids()) Compact(id, 0);
  Write(120);
  cluster_.WaitForAgreement(120);
  ASSERT_TRUE(Eventually([&] { return cluster_.at("node3").node.status().first_index > Index{1}; }));
  cluster_.Stop("node3");
  for (const auto& file : std::filesystem::directory_iterator(cluster_.directory("node3"))) {
    if (file.path().extension() == ".snap") FlipAt(file.path(), 60);
  }
  ASSERT_TRUE(cluster_.Start("node3").ok());
  ExpectRepaired("node3");
}

// Node4 joins an existing cluster and compacts its log, so only its snapshots list its peers. The test corrupts the
// last byte of each snapshot. Node4 must still find its peers in the intact headers, and ask them for the lost data.
TEST_F(RepairFromPeers, ANodeThatJoinedAsksTheMembersThatItsCorruptSnapshotsName) {
  NodeCluster cluster(3, nullptr, /*members_may_change=*/true);
  ASSERT_TRUE(cluster.StartToJoin("node4").ok());
  cluster.ChangeMembers([](Members now) {
    now.configuration.learners.insert("node4");
    now.nodes["node4"] = {};
    return now;
  });
  cluster.Stop("node4");
  cluster.config("node4").snapshots = {.log_bytes = 2000, .keep_bytes = 0, .slice_bytes = 50, .chunk_bytes = 300};
  cluster.config("node4").wal.segment_bytes = 1000;
  ASSERT_TRUE(cluster.Start("node4").ok());
  for (int i = 0; i < 120; ++i) cluster.ProposeUntilDone("command " + std::to_string(i));
  cluster.WaitForAgreement(120);
  ASSERT_TRUE(Eventually([&] { return cluster.at("node4").node.status().first_index > Index{20}; }));
  cluster.Stop("node4");
  for (const auto& file : std::filesystem::directory_iterator(cluster.directory("node4"))) {
    if (file.path().extension() == ".snap") FlipAt(file.path(), file.file_size() - 1);
  }
  // Restart node4 in the middle of a repair. At the first start, it sets its corrupt snapshots aside by renaming them.
  // It is isolated, so it cannot fetch a replacement. At the second start, it must therefore read the list of cluster
  // members from the renamed files.
  cluster.Isolate("node4");
  ASSERT_TRUE(cluster.Start("node4").ok());
  cluster.Stop("node4");
  const absl::Status again = cluster.Start("node4");
  ASSERT_TRUE(again.ok()) << again;
  cluster.Heal();
  EXPECT_TRUE(Eventually([&] { return !cluster.at("node4").node.status().repairing; }));
  EXPECT_EQ(cluster.WaitForAgreement(120).size(), 120u);
}

TEST_F(RepairFromPeers, ANodeOfAnotherClusterGetsNoEntries) {
  Write(3);
  cluster_.Stop("node3");
  FetchEntriesRequest request{
      .from = "non-member", .first = {1}, .anchor = {{1}, {2}}, .header = {.cluster_id = "other"}};
  std::promise<absl::StatusOr<Reply>> answer;
  cluster_.at("node1").inner.Call("node2", request, kTimeout,
                                  [&](absl::StatusOr<Reply> reply) { answer.set_value(std::move(reply)); });
  EXPECT_TRUE(absl::IsFailedPrecondition(answer.get_future().get().status()));
}

TEST_F(RepairFromPeers, APeerReportsWhetherItHoldsTheAnchorEntry) {
  cluster_.Stop("node2");
  cluster_.config("node2").core.protections = ProtectionsUnderTest();
  ASSERT_TRUE(cluster_.Start("node2").ok());
  Write(5);
  cluster_.WaitForAgreement(5);
  const auto ask = [&](Index first, LogPosition anchor) {
    std::promise<absl::StatusOr<Reply>> answer;
    cluster_.at("node1").inner.Call("node2", FetchEntriesRequest{.from = "node1", .first = first, .anchor = anchor},
                                    kTimeout, [&](absl::StatusOr<Reply> reply) { answer.set_value(std::move(reply)); });
    const auto reply = answer.get_future().get();
    EXPECT_TRUE(reply.ok()) << reply.status();
    return std::get<FetchEntriesReply>(*reply);
  };
  const Term term = cluster_.at("node2").node.status().term;
  const FetchEntriesReply held = ask({2}, {term, {4}});
  EXPECT_EQ(held.anchor, AnchorStatus::kHeld);
  EXPECT_EQ(held.previous, (LogPosition{term, {1}}));
  EXPECT_EQ(held.entries.size(), 3u);
  const FetchEntriesReply replaced = ask({2}, {term + 7, {4}});
  EXPECT_EQ(replaced.anchor, AnchorStatus::kReplaced);
  EXPECT_EQ(replaced.entries.size(), 3u);
  EXPECT_EQ(ask({2}, {term, {99}}).anchor, AnchorStatus::kMissing);
}

}  // namespace
}  // namespace raftly::testing
