#include "raft/membership/admission.h"

#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <memory>

#include "raft/membership/membership_steps.h"
#include "raft/storage/identity.h"
#include "tests/node/fake_peer.h"

namespace raftly {
namespace {

class AdmissionKeys : public ::testing::Test {
 protected:
  // Lets `leader` propose the next configuration. New admission keys are "1", "2" and so on instead of random secrets.
  void Propose(const NodeId& leader, const std::set<NodeId>& voters) {
    members_ = WithAdmissionKeys(members_, BuildMembers({.voters = voters}, {}), leader,
                                 [this] { return std::to_string(++keys_); });
  }
  bool Proves(const std::string& key, bool committed = true) const {
    return admission_.IsProvenMember(VoteRequest{.candidate = "z", .header = {.admission_keys = {key}}}, members_,
                                     committed);
  }
  bool NeedsAnotherStep() const {
    return NextMembershipStep(
               members_, [](const NodeId&) { return MemberReport{}; }, true)
        .has_value();
  }

  Members members_;
  Admission admission_;
  int keys_ = 0;
};

TEST_F(AdmissionKeys, AddingANodeKeepsTheKey) {
  Propose("a", {"a", "b"});
  Propose("a", {"a", "b", "c"});
  EXPECT_TRUE(Proves("1"));
  EXPECT_FALSE(Proves("2"));
  EXPECT_FALSE(Proves(""));
  EXPECT_FALSE(NeedsAnotherStep());
}

TEST_F(AdmissionKeys, TheOldKeyCountsUntilTheRemovalIsKnownToBeCommitted) {
  Propose("a", {"a", "b", "c"});
  Propose("a", {"a", "b"});
  EXPECT_EQ(DecodeMembers(EncodeMembers(members_)), members_);
  EXPECT_TRUE(Proves("1", /*committed=*/false));
  EXPECT_FALSE(Proves("1"));
  ASSERT_TRUE(NeedsAnotherStep());
  Propose("a", {"a", "b"});
  EXPECT_FALSE(Proves("1", /*committed=*/false));
  EXPECT_TRUE(Proves("2"));
  EXPECT_FALSE(NeedsAnotherStep());
}

TEST_F(AdmissionKeys, TheSuccessorOfARemovedLeaderChangesTheKeyAgain) {
  Propose("a", {"a", "b", "c"});
  Propose("a", {"b", "c"});
  while (NeedsAnotherStep()) Propose("b", {"b", "c"});
  EXPECT_FALSE(Proves("2", /*committed=*/false));
  EXPECT_TRUE(Proves("3"));
}

TEST_F(AdmissionKeys, TheOldestKeysAreDropped) {
  for (int i = 0; i < 100; ++i) Propose("a", {"a", std::to_string(i)});
  EXPECT_EQ(members_.admission_keys.size(), kMaxAdmissionKeys);
  EXPECT_TRUE(Proves("100"));
}

TEST_F(AdmissionKeys, AnIntroductionByAPeerCountsOnlyUntilAKeyIsCommitted) {
  EXPECT_FALSE(Proves(""));
  admission_.IntroduceByPeer({"z"});
  EXPECT_TRUE(Proves(""));
  Propose("a", {"a", "b"});
  EXPECT_TRUE(Proves("", /*committed=*/false));
  EXPECT_FALSE(Proves(""));
}

TEST_F(AdmissionKeys, AnIntroductionByTheOperatorCountsUntilItIsWithdrawn) {
  Propose("a", {"a", "b"});
  admission_.IntroduceByOperator({"z"});
  EXPECT_TRUE(Proves(""));
  admission_.IntroduceByOperator({});
  EXPECT_FALSE(Proves(""));
}

// Tests which peers a node treats as members while it repairs a lost snapshot. The log of node1 lists the members node1
// and node3. Its startup settings are outdated: they also list node2, which was removed.
class AdmissionDuringRepair : public ::testing::Test, public NodeObserver {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(directory_.data()), nullptr);
    NodeConfig config = TextbookConfig();
    config.core.self = "node1";
    config.core.peers = {"node2", "node3"};
    config.members_may_change = true;
    config.call_timeout = testing::kTimeout;
    config.data_dir = directory_;
    config.wal.reserve_bytes = config.wal.low_water_bytes = 4096;
    const Entries entries = {{{10}, {1}, EntryType::kConfig, Bytes(EncodeMembers(in_log_))}};
    const HardState state{.term = {1}};
    auto opened = Wal::Open(*files_, directory_, config.wal);
    ASSERT_TRUE(opened.ok());
    Wal& log = *opened->log;
    ASSERT_TRUE(log.Append(state, {}).ok() && log.Sync().ok() && log.ResetTo({{1}, {9}}).ok());
    ASSERT_TRUE(log.Reserve(Wal::MaxEncodedSize(state, entries)).ok());
    ASSERT_TRUE(log.Append(state, entries).ok() && log.Sync().ok());
    opened->log.reset();
    ASSERT_TRUE(WriteIdentity(*files_, directory_, {UniqueId(0, 7), "node1", UniqueId(0, 1)}).ok());
    server_ = std::make_unique<testing::Server>(network_, *files_, config, 1, this);
    ASSERT_TRUE(server_->node.Start().ok());
    ASSERT_TRUE(server_->node.status().repairing);
  }
  void TearDown() override {
    server_.reset();
    std::filesystem::remove_all(directory_);
  }
  void OnMembersChanged(const Members& members) override { reported_ = members.configuration; }
  testing::FakePeer::PeerHandler RefuseAs(int node) {
    return [this, node](const Request&) -> absl::StatusOr<Reply> {
      int nobody = 0;
      asked_first_.compare_exchange_strong(nobody, node);
      return absl::UnavailableError("busy");
    };
  }

  const Members in_log_ = BuildMembers({.voters = {"node1", "node3"}}, {{"node3", {.incarnation = UniqueId(0, 3)}}});
  std::string directory_ = (std::filesystem::temp_directory_path() / "raftly-admission-XXXXXX").string();
  const std::unique_ptr<FileSystem> files_ = NewPosixFileSystem();
  Configuration reported_;
  std::atomic<int> asked_first_ = 0;
  InMemNetwork network_;
  testing::FakePeer removed_{network_, "node2", RefuseAs(2)};
  testing::FakePeer member_{network_, "node3", RefuseAs(3)};
  std::unique_ptr<testing::Server> server_;
};

TEST_F(AdmissionDuringRepair, TheApplicationLearnsTheMembersInTheLog) { EXPECT_EQ(reported_, in_log_.configuration); }

TEST_F(AdmissionDuringRepair, MembersAreAskedFirst) {
  ASSERT_TRUE(testing::Eventually([&] { return asked_first_ != 0; }));
  EXPECT_EQ(asked_first_.load(), 3);
}

TEST_F(AdmissionDuringRepair, AnotherDirectoryWithAMembersIdGetsNothing) {
  FetchEntriesRequest request{.from = "node3", .first = {10}, .anchor = {{1}, {10}}};
  request.header.incarnation = UniqueId(0, 3);
  EXPECT_TRUE(member_.Ask("node1", request).ok());
  request.header.incarnation = UniqueId(0, 9);
  EXPECT_FALSE(member_.Ask("node1", request).ok());
}

}  // namespace
}  // namespace raftly
