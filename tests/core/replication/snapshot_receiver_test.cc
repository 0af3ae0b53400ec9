#include "raftly/advanced/snapshot_receiver.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

TEST(SnapshotReceiver, AProbeWaitsForTheChunkBeforeIt) {
  SnapshotReceiver receiver;
  receiver.Add(CallId{1}, {.data = Bytes("abc")});
  receiver.Add(CallId{2}, {});
  EXPECT_EQ(receiver.Stored({.call = CallId{1}}).value().calls, (std::vector{CallId{1}, CallId{2}}));
  EXPECT_FALSE(receiver.IsStoring());
  EXPECT_FALSE(receiver.Stored({.call = CallId{1}}));
}

TEST(SnapshotReceiver, ReportsStoredBytesOnlyForTheSameSnapshot) {
  const LogPosition snapshot{Term{1}, Index{9}};
  SnapshotReceiver receiver;
  receiver.Add(CallId{1}, {.last_included = snapshot, .data = Bytes("abc")});
  receiver.Stored({.call = CallId{1}, .last_included = snapshot, .offset = 3});
  EXPECT_EQ(receiver.StoredBytes({snapshot}), 3u);
  EXPECT_EQ(receiver.StoredBytes({snapshot, /*stream=*/1}), 0u);
  EXPECT_EQ(receiver.StoredBytes({LogPosition{Term{1}, Index{10}}}), 0u);
}

}  // namespace
}  // namespace raftly
