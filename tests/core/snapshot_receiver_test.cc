#include "raft/core/snapshot_receiver.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

TEST(SnapshotReceiver, ReturnsEachChunkOnce) {
  SnapshotReceiver receiver;
  receiver.Add(CallId{1}, {.leader = "b"});
  EXPECT_EQ(receiver.Stored({.call = CallId{1}}).value().leader, "b");
  EXPECT_FALSE(receiver.Stored({.call = CallId{1}}));
}

}  // namespace
}  // namespace raftly
