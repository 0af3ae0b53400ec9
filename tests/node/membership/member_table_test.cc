#include "raft/membership/member_table.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

class MemberTableTest : public ::testing::Test {
 protected:
  // Switches to a new, uncommitted configuration at `index`, with the given details for node2.
  void Append(Index index, const Member& node2) {
    table_.Record(index, EncodeMembers(BuildMembers(both_, {{"node2", node2}})));
    EXPECT_TRUE(table_.SwitchTo(both_, index, /*commit=*/index - 1));
  }
  std::string Address() const { return table_.current()->nodes.at("node2").peer_address; }

  const Configuration both_{.voters = {"node1", "node2"}};
  MemberTable table_{{{"node2", Member{.peer_address = "first:1"}}}};
};

TEST_F(MemberTableTest, UsesTheFirstAddressesWhileTheLogHasNone) {
  EXPECT_FALSE(table_.SwitchTo(both_, Index{}, Index{}));
  EXPECT_EQ(Address(), "first:1");
}

TEST_F(MemberTableTest, ATruncatedLogRestoresTheCommittedAddresses) {
  Append(Index{3}, {.peer_address = "old:1"});
  Append(Index{7}, {.peer_address = "new:1"});
  EXPECT_EQ(Address(), "new:1");
  EXPECT_TRUE(table_.SwitchTo(both_, Index{3}, Index{6}));
  EXPECT_EQ(Address(), "old:1");
}

TEST_F(MemberTableTest, KeepsTheReportOfAPeerUntilItIsReplacedOrRemoved) {
  const PeerInfo report{.incarnation = std::string(32, 'a'), .version = "1"};
  Append(Index{1}, {});
  table_.SetPeerInfo("node2", report);
  Append(Index{2}, {.incarnation = report.incarnation});
  EXPECT_NE(table_.FindPeerInfo("node2"), nullptr);
  Append(Index{3}, {});
  EXPECT_EQ(table_.FindPeerInfo("node2"), nullptr);
  table_.SetPeerInfo("node2", report);
  table_.SwitchTo({.voters = {"node1"}}, Index{4}, Index{3});
  EXPECT_EQ(table_.FindPeerInfo("node2"), nullptr);
}

}  // namespace
}  // namespace raftly
