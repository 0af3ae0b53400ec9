#include "raft/node/inbox.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

using PushResult = Inbox<int>::PushResult;

PushResult Push(Inbox<int>& inbox, int item, Batching batching = Batching::kImmediate) {
  return inbox.Push(item, batching);
}

TEST(Inbox, ItemsShareOneWakeUpUntilTheyAreTaken) {
  Inbox<int> inbox;
  inbox.Open();
  EXPECT_EQ(Push(inbox, 1), PushResult::kMustWake);
  EXPECT_EQ(Push(inbox, 2), PushResult::kQueued);
  EXPECT_EQ(inbox.TakeAll(), (std::vector{1, 2}));
  EXPECT_EQ(Push(inbox, 3), PushResult::kMustWake);
}

TEST(Inbox, ABatchWakesTheLoopOnceAtItsEnd) {
  Inbox<int> inbox;
  inbox.Open();
  EXPECT_FALSE(inbox.EndBatch());
  EXPECT_EQ(Push(inbox, 1, Batching::kBatched), PushResult::kQueued);
  EXPECT_TRUE(inbox.EndBatch());
  EXPECT_FALSE(inbox.EndBatch());
}

TEST(Inbox, AcceptsItemsOnlyWhileItIsOpen) {
  Inbox<int> inbox;
  EXPECT_EQ(Push(inbox, 1), PushResult::kClosed);
  inbox.Open();
  Push(inbox, 2);
  EXPECT_EQ(inbox.Close(), std::vector{2});
  EXPECT_EQ(Push(inbox, 3), PushResult::kClosed);
}

}  // namespace
}  // namespace raftly
