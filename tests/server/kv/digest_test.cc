// Tests the two totals that the store keeps up to date: the hash of its state (digest) and the size of its state.
#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/server/kv/test_store.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

uint64_t Recomputed(std::string_view state, size_t chunk = 7) {
  KvStateHasher hasher;
  for (size_t at = 0; at < state.size(); at += chunk) hasher.Feed(state.substr(at, chunk));
  return hasher.digest();
}

std::string RandomCommand(std::mt19937_64& random, const KvStore& store) {
  const std::string key = std::to_string(random() % 20);
  const LeaseId lease{store.digest().applied.value - random() % 8};
  const std::vector<std::string> commands = {EncodeGrant(1000),
                                             EncodeGrant(3000),
                                             EncodeKeepAlive(lease),
                                             EncodeRevoke(lease),
                                             WithLease(EncodePut(key, "1"), lease),
                                             EncodePut(key, "2"),
                                             EncodeAdd(key, 1),
                                             EncodeDelete(key),
                                             EncodeClock(store.stats().clock_ms, 700, {.ttl_ms = 2000})};
  const std::string& command = commands[random() % commands.size()];
  return random() % 2 == 0 ? command : WithIdempotencyKey(command, std::to_string(random() % 100));
}

TEST(KvDigest, CanBeRecomputedFromASnapshotWhileTheStoreChanges) {
  std::mt19937_64 random(1);
  TestStore store, reloaded;
  for (int round = 0; round < 200; ++round) {
    const uint64_t digest = store.digest().hash;
    const auto exporter = store.Save();
    std::string state;
    reloaded.Reload();
    do {
      const std::string command = RandomCommand(random, store);
      ASSERT_EQ(store.Run(command), reloaded.Run(command));
    } while (exporter->Read(1, state));
    ASSERT_EQ(Recomputed(state, 1 + random() % 200), digest);
    ASSERT_EQ(reloaded.digest(), store.digest());
    ASSERT_EQ(reloaded.stats().stored_bytes, store.stats().stored_bytes);
  }
  EXPECT_GT(store.stats().expired_leases, 0u);
}

TEST(KvDigest, CoversVersionsRecordsLeasesAndTheClock) {
  TestStore store;
  std::set<uint64_t> digests = {store.digest().hash};
  for (const std::string& command :
       {EncodeGrant(1000), EncodePut("k", "v"), EncodePut("k", "v"), WithIdempotencyKey(EncodeDelete("none"), "a"),
        EncodeClock(0, 1), EncodeClock(1, 1), EncodeKeepAlive({1}), EncodeRevoke({1})}) {
    store.Run(command);
    EXPECT_TRUE(digests.insert(store.digest().hash).second) << command;
  }
}

TEST(KvDigest, FlippedBitIsNoticedEvenAfterAnAppendCopiedIt) {
  TestStore store;
  store.Run(EncodePut("k", "value"));
  const_cast<char&>(store.Get("k")->view().front()) ^= 1;
  EXPECT_NE(Recomputed(store.Serialize()), store.digest().hash);
  store.Run(EncodeAppend("k", "s"));
  EXPECT_NE(Recomputed(store.Serialize()), store.digest().hash);
}

TEST(KvStoredBytes, IncludeLeasesAndRecordsUntilTheyExpire) {
  TestStore store;
  store.Pass(1);
  const uint64_t empty = store.stats().stored_bytes;
  for (const std::string& command :
       {EncodeGrant(1000), WithLease(EncodePut("k", "1"), {2}), WithIdempotencyKey(EncodeAdd("k", 1), "a")}) {
    const uint64_t before = store.stats().stored_bytes;
    store.Run(command);
    EXPECT_GT(store.stats().stored_bytes, before + 100) << command;
  }
  store.Pass(2 * IdempotencyLimits().ttl_ms);
  EXPECT_EQ(store.stats().stored_bytes, empty + 9) << "only the index of the dropped record remains";
}

}  // namespace
}  // namespace raftly
