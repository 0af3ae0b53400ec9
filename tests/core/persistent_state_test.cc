#include "raftly/advanced/persistent_state.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

class PersistentStateTest : public testing::Test {
 protected:
  void AppendInTerm(uint64_t term) { state.Append({.index = state.log().last().index + 1, .term = Term{term}}); }
  Write TakeWrite() { return state.TakeWrite(Time{}).value(); }

  PersistentState state{HardState{}, Log(), Protections{}};
};

TEST_F(PersistentStateTest, OneWriteContainsAllChangesAndWaitingMessages) {
  state.SetTermAndVote(Term{1}, "b");
  state.SendAfterWrite(Answer{});
  AppendInTerm(1);
  const Write write = TakeWrite();
  EXPECT_EQ(write.hard_state, state.hard_state());
  EXPECT_EQ(write.entries.size(), 1u);
  EXPECT_EQ(write.send_when_durable.size(), 1u);
  EXPECT_FALSE(state.TakeWrite(Time{}));
}

TEST_F(PersistentStateTest, AVoteIsDurableOnlyAfterItsWrite) {
  state.SetTermAndVote(Term{1}, "b");
  const Write write = TakeWrite();
  EXPECT_FALSE(state.IsHardStateDurable());
  state.OnWriteDone(Time{}, write.id);
  EXPECT_TRUE(state.IsAllDurable());
}

TEST_F(PersistentStateTest, TheWriteOfATruncatedEntryDoesNotMakeItsReplacementDurable) {
  AppendInTerm(1);
  AppendInTerm(1);
  const Write write = TakeWrite();
  state.TruncateFrom(Index{2});
  AppendInTerm(2);
  state.OnWriteDone(Time{}, write.id);
  EXPECT_EQ(state.stable(), Index{1});
}

TEST_F(PersistentStateTest, EntriesStayInMemoryUntilTheyAreDurable) {
  AppendInTerm(1);
  state.Evict(Index{1}, 0);
  EXPECT_TRUE(state.log().IsInMemory(Index{1}));
}

}  // namespace
}  // namespace raftly
