// Tests keys with a time to live. cluster_clock_test.cc tests the ticks that make them expire.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "tests/server/kv/test_store.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

class Expiry : public ::testing::Test {
 protected:
  void Put(const std::string& key, uint64_t ttl_ms) { store_.Run(WithTtl(EncodePut(key, "1"), ttl_ms)); }
  void Tick(int count = 1) {
    for (int i = 0; i < count; ++i) store_.Pass(kMaxExpiryTickMs);
  }
  std::optional<uint64_t> Remaining(const std::string& key) { return store_.RemainingMs(store_.Find(key).value()); }

  TestStore store_;
};

TEST_F(Expiry, KeyExpiresOneTickAfterItsTimeToLiveAndWatchersSeeADelete) {
  Put("k", 2000);
  Tick(2);
  EXPECT_EQ(Remaining("k"), 0u);
  const ChangePosition before = store_.changes().bounds().end;
  Tick();
  EXPECT_FALSE(store_.Find("k"));
  const auto changes = store_.changes().Read(before, store_.changes().bounds().end, "", 10, 100).changes;
  ASSERT_EQ(changes.size(), 1u);
  EXPECT_EQ(changes[0].key, "k");
  EXPECT_FALSE(changes[0].value);
  EXPECT_EQ(store_.stats().expiring_keys, 0u);
}

TEST_F(Expiry, PutReplacesTheDeadlineAndOtherWritesKeepIt) {
  for (const char* key : {"longer", "forever", "leased", "add", "append", "step", "deleted"}) Put(key, 3000);
  Tick();
  Put("longer", 9000);
  Put("forever", 0);
  store_.Attach("leased", store_.Grant(60'000));
  store_.Run(WithTtl(EncodeAdd("add", 1), 9000));
  store_.Run(EncodeAppend("append", "1"));
  store_.Run(WithTtl(EncodeAdd("forever", 1), 1000));
  store_.Run(WithTtl(EncodeAdd("new", 1), 9000));
  store_.Run(EncodeDelete("deleted"));
  store_.Run(EncodeAdd("deleted", 1));
  store_.Run(EncodeTransaction(R"({"then":[{"op":"add","key":"step","by":1,"ttl_ms":9000},
    {"op":"put","key":"twice","value":"1","ttl_ms":9000},{"op":"append","key":"twice","value":"1"}]})"));
  for (const char* key : {"longer", "new", "twice"}) EXPECT_EQ(Remaining(key), 9000u) << key;
  for (const char* key : {"add", "append", "step"}) EXPECT_EQ(Remaining(key), 2000u) << key;
  Tick(10);
  EXPECT_EQ(store_.size(), 3u);
  for (const char* key : {"forever", "leased", "deleted"}) EXPECT_EQ(Remaining(key), std::nullopt) << key;
}

TEST_F(Expiry, RetryAndFailedWriteRenewNothing) {
  const std::string put = WithIdempotencyKey(WithTtl(EncodePut("k", "1"), 3000), "once");
  store_.Run(put);
  Tick();
  store_.Run(put);
  store_.Run(WithTtl(EncodePut("k", "2", 0), 9000));
  EXPECT_EQ(Remaining("k"), 2000u);
}

TEST_F(Expiry, SnapshotKeepsTheDeadlines) {
  Put("a key that is too long for a short string", 2000);
  Put("later", 3000);
  Tick();
  const KvStore::Digest digest = store_.digest();
  const uint64_t bytes = store_.memory_bytes();
  store_.Reload();
  EXPECT_EQ(store_.digest(), digest);
  EXPECT_EQ(store_.memory_bytes(), bytes);
  for (const size_t left : {2, 1, 0}) {
    Tick();
    EXPECT_EQ(store_.size(), left);
  }
}

TEST_F(Expiry, LockDoesNotWaitForOverdueKeys) {
  for (int i = 0; i < 25'000; ++i) Put(absl::StrCat(i), 1000);
  store_.Attach("lock", store_.Grant(1000));
  Tick(2);
  EXPECT_FALSE(store_.Find("lock"));
  EXPECT_EQ(store_.size(), 15'000u) << "reads still see the overdue keys";
  EXPECT_TRUE(store_.stats().has_overdue_keys);
  for (int i = 0; i < 2; ++i) store_.Run(EncodeClock(store_.stats().clock_ms, 0, {}));
  EXPECT_EQ(store_.size(), 0u);
  EXPECT_FALSE(store_.stats().has_overdue_keys);
}

}  // namespace
}  // namespace raftly
