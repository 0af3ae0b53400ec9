#include "tests/mutations/mutations.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "absl/strings/str_split.h"
#include "raftly/advanced/protections.h"

namespace raftly {

void PrintTo(const Mutation& mutation, std::ostream* out) { *out << mutation.off; }

namespace {

class MutationTest : public testing::TestWithParam<Mutation> {};

TEST_P(MutationTest, IsCaught) {
  const MutationResult result = RunMutation(GetParam());
  EXPECT_TRUE(result.caught) << GetParam().off << ", " << result.by << ": " << result.why;
}

std::string NameOf(const testing::TestParamInfo<Mutation>& row) {
  std::string name =
      row.param.off + (std::holds_alternative<Simulator>(row.param.detector) ? "_by_seed_" : "_by_test_");
  for (char& c : name) c = c == ',' ? '_' : c;
  return name + std::to_string(row.index);
}

INSTANTIATE_TEST_SUITE_P(Without, MutationTest, testing::ValuesIn(AllMutations()), NameOf);

TEST(Mutations, EveryProtectionHasARow) {
  std::set<std::string> mutated;
  for (const Mutation& mutation : AllMutations()) {
    Protections protections;
    for (const auto name : absl::StrSplit(mutation.off, ',')) {
      EXPECT_TRUE(DisableProtection(std::string(name), protections)) << name;
      mutated.emplace(name);
    }
  }
  EXPECT_EQ(mutated.size(), AllProtections().size());
  EXPECT_EQ(AllProtections().size(), sizeof(Protections) / sizeof(bool))
      << "a field of Protections has no row in the table";
}

// ---- Tests of RunMutation ------------------------------------------------------------------------------------------

const NamedTest kTestOfOneVote{"core_test", "Vote.Sec5_2_FirstComeFirstServed"};

TEST(RunMutation, AProtectionThatStaysOnIsNotCaughtByItsTest) {
  EXPECT_TRUE(RunMutation({"one_vote_per_term", kTestOfOneVote}).caught);
  EXPECT_FALSE(RunMutation({"", kTestOfOneVote}).caught);
  EXPECT_FALSE(RunMutation({"verify_checksums", kTestOfOneVote}).caught) << "this test concerns another protection";
}

TEST(RunMutation, AProtectionThatStaysOnIsNotCaughtByTheSimulator) {
  EXPECT_TRUE(RunMutation({"vote_persistence", Simulator{"durability", 1}}).caught);
  const MutationResult result = RunMutation({"", Simulator{"durability", 3}});
  EXPECT_FALSE(result.caught);
  EXPECT_EQ(result.why, "not violated within 3 seeds");
}

TEST(RunMutation, AViolationOfAnotherPropertyDoesNotCount) {
  EXPECT_FALSE(RunMutation({"vote_persistence", Simulator{"linearizability", 1}}).caught);
}

TEST(RunMutation, ATestNameThatMatchesNotExactlyOneTestIsAnError) {
  const MutationResult result = RunMutation({"one_vote_per_term", NamedTest{"core_test", "Vote.NoSuchTest"}});
  EXPECT_FALSE(result.caught);
  EXPECT_EQ(result.why, "the name does not match exactly one test");
  EXPECT_FALSE(RunMutation({"one_vote_per_term", NamedTest{"core_test", "Vote.*"}}).caught)
      << "a pattern that matches several tests must be rejected";
  EXPECT_FALSE(RunMutation({"one_vote_per_term", NamedTest{"no_such_test", "Vote.NoSuchTest"}}).caught);
}

// No protection is named "misspelt", so trying to switch it off aborts the child test program.
TEST(RunMutation, AnAbortCountsOnlyIfTheMutationExpectsIt) {
  EXPECT_FALSE(RunMutation({"misspelt", kTestOfOneVote}).caught);
  EXPECT_TRUE(RunMutation({"misspelt", NamedTest{kTestOfOneVote.binary, kTestOfOneVote.test, /*aborts=*/true}}).caught);
  EXPECT_FALSE(
      RunMutation({"one_vote_per_term", NamedTest{kTestOfOneVote.binary, kTestOfOneVote.test, /*aborts=*/true}}).caught)
      << "a failed assertion does not count as an abort";
}

}  // namespace
}  // namespace raftly
