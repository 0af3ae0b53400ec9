// Tests that WatchChecker reports nodes that disagree about the changes to keys, and accepts correct clusters.
#include "chaos/kv/watch_checker.h"

#include <gmock/gmock.h>

#include "server/kv/store/kv_state.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

using ::testing::Each;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class Watches : public ::testing::Test {
 protected:
  static Entry At(uint64_t index, const std::string& command) {
    return {.index = Index{index}, .term = Term{1}, .data = Bytes(command)};
  }
  void Apply(int node_index, KvMachine& machine, const Entry& entry) {
    machine.Apply(entry);
    checker_.OnApplied(node_index, entry, machine);
  }
  static std::string Put(uint64_t index, const std::string& value = "v") {
    return PutCommand("key" + std::to_string(index % 5), value + std::to_string(index));
  }

  std::vector<std::string> violations_;
  WatchChecker checker_{[this](const Violation& violation) { violations_.push_back(ToString(violation)); }};
  KvMachine a_, b_;
};

TEST_F(Watches, SwitchingBetweenEqualNodesIsNoViolation) {
  for (uint64_t index = 1; index <= 400; ++index) {
    const Entry entry = At(index, index % 7 == 0 ? EncodeDelete("key1") : Put(index));
    Apply(0, a_, entry);
    Apply(1, b_, entry);
  }
  EXPECT_THAT(violations_, IsEmpty());
  EXPECT_GT(checker_.changes_received(), 300u) << "too few changes were checked";
}

TEST_F(Watches, ANodeWithDifferentChangesIsReported) {
  for (uint64_t index = 1; index <= 400; ++index) {
    Apply(0, a_, At(index, Put(index)));
    Apply(1, b_, At(index, Put(index, index == 10 ? "another" : "v")));
  }
  EXPECT_THAT(violations_, IsEmpty()) << "the difference was overwritten before the client switched nodes";
  for (uint64_t index = 401; index <= 800; ++index) {
    Apply(0, a_, At(index, index == 401 ? PutCommand("once", "v") : Put(index)));
    Apply(1, b_, At(index, index == 401 ? PutCommand("once", "w") : Put(index)));
  }
  EXPECT_THAT(violations_, Not(IsEmpty()));
  EXPECT_THAT(violations_, Each(HasSubstr("has other keys")));
}

TEST_F(Watches, AClientListsAllKeysAgainAtANodeThatLoadedASnapshot) {
  for (uint64_t index = 1; index <= 60; ++index) Apply(0, a_, At(index, Put(index)));
  for (uint64_t index = 61; index <= 80; ++index) a_.Apply(At(index, Put(index)));
  std::string state;
  const auto reader = a_.Save();
  while (reader->Read(1000, state)) {
  }
  const auto writer = b_.Load(kKvFormatVersion, Index{80});
  ASSERT_TRUE(writer->Write(state).ok() && writer->Finish().ok());
  for (uint64_t index = 81; index <= 400; ++index) Apply(1, b_, At(index, Put(index)));
  EXPECT_THAT(violations_, IsEmpty());
  EXPECT_GT(checker_.changes_received(), 100u);
}

}  // namespace
}  // namespace raftly
