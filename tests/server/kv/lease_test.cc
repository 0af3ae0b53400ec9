// Tests leases in the state machine: expiry, attached keys, owners and limits.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/server/kv/test_store.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

using ::testing::ElementsAre;
using Kind = WriteOutcome::Kind;

TEST(Lease, ExpiresOneTimeToLiveAfterTheTickThatFollowsTheLastKeepAlive) {
  TestStore store;
  const LeaseId lease = store.Grant(5000);
  store.Attach("k", lease);
  store.Pass(30'000);
  store.Pass(4999);
  EXPECT_EQ(store.FindLease(lease, {})->remaining_ms, 1u);
  EXPECT_EQ(store.Run(EncodeKeepAlive(lease)).kind, Kind::kDone);
  store.Pass(1000);
  store.Pass(4999);
  store.Reload();
  EXPECT_TRUE(store.Find("k"));
  store.Pass(1);
  EXPECT_FALSE(store.Find("k"));
  EXPECT_EQ(store.Run(EncodeKeepAlive(lease)).kind, Kind::kNoSuchLease);
  EXPECT_EQ(store.Attach("k", lease), Kind::kNoSuchLease);
  EXPECT_EQ(store.stats().expired_leases, 1u);
}

TEST(Lease, WatchersSeeAllItsKeysDeletedByOneEntry) {
  for (const std::string& end : {EncodeRevoke({1}), EncodeClock(1, 1000)}) {
    TestStore store;
    const LeaseId lease = store.Grant(1000);
    store.Attach("b", lease);
    store.Attach("a", lease);
    store.Pass(1);
    const Index at = store.Run(end).version;
    std::vector<std::string> deleted;
    for (const Change& change : store.changes().Read({at}, {at + 1}, "", 100, 1000).changes) {
      if (!change.value) deleted.push_back(change.key);
    }
    EXPECT_THAT(deleted, ElementsAre("a", "b")) << end;
  }
}

TEST(Lease, PutAndDeleteDetachAKeyButAddAndAppendDoNot) {
  TestStore store;
  const LeaseId lease = store.Grant(1000), other = store.Grant(1000);
  for (const char* key : {"put", "moved", "deleted", "add", "append"}) store.Attach(key, lease);
  store.Run(EncodePut("put", "2"));
  store.Attach("moved", other);
  store.Run(EncodeDelete("deleted"));
  store.Run(EncodeAdd("deleted", 1));
  store.Run(EncodeAdd("add", 1));
  store.Run(EncodeTransaction(R"({"then":[{"op":"append","key":"append","value":"x"}]})"));
  EXPECT_THAT(store.FindLease(lease, {})->keys, ElementsAre("add", "append"));
  store.Run(EncodeRevoke(lease));
  EXPECT_EQ(store.size(), 3u);
}

TEST(Lease, TransactionWithAMissingLeaseChangesNothing) {
  TestStore store;
  const std::string command =
      EncodeTransaction(R"({"then":[{"op":"add","key":"a","by":1},{"op":"put","key":"b","value":"","lease":9}]})");
  EXPECT_EQ(store.Run(command).kind, Kind::kNoSuchLease);
  EXPECT_EQ(store.size(), 0u);
}

TEST(Lease, AnotherOwnerCanChangeAKeyWithoutDetachingIt) {
  TestStore store;
  const LeaseId lease = store.Grant(1000, LeaseOwner{7});
  store.Attach("attached", lease, LeaseOwner{7});
  store.Run(EncodePut("other", "1"));
  EXPECT_EQ(store.Attach("attached", lease), Kind::kDone);
  EXPECT_EQ(store.Attach("other", lease), Kind::kNoSuchLease);
  EXPECT_THAT(store.FindLease(lease, {})->keys, ElementsAre("attached"));
}

TEST(Lease, NumberOfKeysIsLimited) {
  TestStore store;
  const LeaseId lease = store.Grant(1000);
  for (size_t i = 0; i < kMaxKeysPerLease; ++i) ASSERT_EQ(store.Attach(std::to_string(i), lease), Kind::kDone);
  EXPECT_EQ(store.Attach("more", lease), Kind::kLeaseFull);
  EXPECT_FALSE(store.Find("more"));
  EXPECT_EQ(store.Attach("0", lease), Kind::kDone) << "this key is already attached";
}

TEST(Lease, NumberOfLeasesIsLimitedForEachOwner) {
  TestStore store;
  for (size_t i = 0; i < kMaxLeasesPerOwner; ++i) store.Grant(1000);
  EXPECT_EQ(store.Run(EncodeGrant(1000)).kind, Kind::kTooManyLeases);
  EXPECT_TRUE(store.Grant(1000, LeaseOwner{7}));
  store.Run(EncodeRevoke({1}));
  EXPECT_TRUE(store.Grant(1000));
}

TEST(Lease, OneTickExpiresALimitedNumberOfWholeLeases) {
  TestStore store;
  for (int i = 0; i < 13; ++i) {
    const LeaseId lease = store.Grant(1000);
    for (int key = 0; key < 900; ++key) store.Attach(absl::StrCat(i, "/", key), lease);
  }
  store.Pass(1);
  store.Pass(1000);
  EXPECT_EQ(store.size(), 900u);
  store.Pass(1);
  EXPECT_EQ(store.size(), 0u);
}

}  // namespace
}  // namespace raftly
