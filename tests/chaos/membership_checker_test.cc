// Tests MembershipChecker. It must report a violation if two cluster configurations can both commit entries although
// their quorums need not overlap. It must stay silent if only one of them can commit.
#include "chaos/checkers/membership_checker.h"

#include <gtest/gtest.h>

#include "raft/storage/members.h"

namespace raftly {
namespace {

// Starting from the voters {a, b, c, d}, one leader removes d and another removes a. The two new configurations have
// the disjoint quorums {a, b} and {c, d}.
class CompetingConfigurations : public testing::Test {
 protected:
  void AppendInTerm1() { Append({Term{1}, Index{5}}, {"a", "b", "c"}); }
  void AppendInTerm2() { Append({Term{2}, Index{3}}, {"b", "c", "d"}); }
  void Append(LogPosition at, const std::set<NodeId>& voters) {
    const Entry entry{at.index, at.term, EntryType::kConfig,
                      Bytes(EncodeMembers(BuildMembers({.voters = voters}, {})))};
    checker_.OnAppended(entry, *voters.begin(), first_, [](LogPosition) { return true; });
  }

  const Configuration first_{.voters = {"a", "b", "c", "d"}};
  std::string violation_;
  MembershipChecker checker_{
      {"a", "b", "c", "d"}, first_, [this](const Violation& what) { violation_ = ToString(what); }};
};

TEST_F(CompetingConfigurations, AreAViolationIfBothCanCommit) {
  checker_.OnCommitted({Term{1}, Index{1}});
  AppendInTerm1();
  AppendInTerm2();
  EXPECT_TRUE(violation_.starts_with("disjoint quorums")) << violation_;
}

TEST_F(CompetingConfigurations, AreHarmlessOnceTheLaterTermHasCommittedAnEntry) {
  AppendInTerm1();
  checker_.OnCommitted({Term{2}, Index{2}});
  AppendInTerm2();
  EXPECT_EQ(violation_, "");
}

TEST_F(CompetingConfigurations, AreHarmlessIfADeposedLeaderAppendsTheSecond) {
  checker_.OnCommitted({Term{2}, Index{2}});
  AppendInTerm2();
  AppendInTerm1();
  EXPECT_EQ(violation_, "");
}

}  // namespace
}  // namespace raftly
