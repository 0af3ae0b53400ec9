// Tests the table of idempotency keys: when keys expire, and that snapshots contain them.
#include "server/kv/idempotency_table.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "server/kv/kv_state.h"
#include "server/kv/kv_store.h"

namespace raftly {
namespace {

std::string BytesOf(const IdempotencyTable& table, size_t chunk_size = 1000) {
  IdempotencyTable::Reader reader(table);
  std::string bytes;
  while (reader.Read(chunk_size, bytes)) continue;
  return bytes;
}

TEST(IdempotencyTable, DropsOldestKeysAboveTheLimit) {
  IdempotencyTable table;
  table.SetClock(0, {.keys = 300, .ttl_ms = 1000});
  for (int i = 0; i < 1000; ++i) table.Insert(absl::StrCat("k", i), i, absl::StrCat("a", i));
  EXPECT_EQ(table.size(), 300u);
  EXPECT_EQ(table.Find("k699"), nullptr);
  ASSERT_NE(table.Find("k700"), nullptr);
  EXPECT_EQ(table.Find("k700")->answer, "a700");
  EXPECT_EQ(table.Find("k999")->request, 999u);
}

TEST(IdempotencyTable, DropsKeysThatExpiredByTheReplicatedClock) {
  IdempotencyTable table;
  const IdempotencyTable::Limits limits{.keys = 10, .ttl_ms = 1000};
  table.Insert("old", 1, "a");
  table.SetClock(5000, limits);
  table.Insert("new", 2, "b");
  table.SetClock(5500, limits);
  table.SetClock(5999, limits);
  EXPECT_NE(table.Find("old"), nullptr);
  table.SetClock(6000, limits);
  EXPECT_EQ(table.Find("old"), nullptr);
  EXPECT_NE(table.Find("new"), nullptr);
  table.SetClock(100, limits);
  EXPECT_EQ(table.clock_ms(), 6000u) << "the clock of a new leader may be behind";
}

// A key's time to live starts at the first SetClock() after its insertion. An empty table's clock is not updated, so
// counting from that stale time could make the key expire at once.
TEST(IdempotencyTable, TimeToLiveBeginsWhenTheClockAdvancesNext) {
  IdempotencyTable table;
  const IdempotencyTable::Limits limits{.keys = 1000, .ttl_ms = 3'600'000};
  uint64_t now = 1'700'000'000'000;
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 300; ++i) table.Insert(absl::StrCat("k", round, ".", i), 1, "a");
    table.SetClock(now, limits);
    EXPECT_EQ(table.size(), 300u) << "they were just inserted, in round " << round;
    table.SetClock(now + limits.ttl_ms - 1, limits);
    EXPECT_EQ(table.size(), 300u);
    table.SetClock(now + limits.ttl_ms, limits);
    EXPECT_EQ(table.size(), 0u);
    now += 24 * limits.ttl_ms;
  }
}

TEST(IdempotencyTable, DropsOldestKeysAboveTheByteLimit) {
  IdempotencyTable table;
  for (int i = 0; i < 40; ++i) table.Insert(absl::StrCat("k", i), i, std::string(4 << 20, 'x'));
  EXPECT_EQ(table.size(), 15u);
  table.Insert("huge", 1, std::string(IdempotencyTable::kMaxBytes, 'x'));
  EXPECT_EQ(table.Find("huge"), nullptr) << "a result above the limit is not stored, and does not displace others";
  EXPECT_EQ(table.size(), 15u);
}

TEST(IdempotencyTable, ReaderSerializesTheTableAsItWas) {
  IdempotencyTable table;
  table.SetClock(77, {.keys = 2000, .ttl_ms = 1000});
  for (int i = 0; i < 1000; ++i) table.Insert(absl::StrCat("k", i), i, absl::StrCat("a", i));
  const std::string before = BytesOf(table);
  IdempotencyTable::Reader reader(table);
  std::string bytes;
  for (int i = 0; reader.Read(100, bytes); ++i) {
    table.Insert(absl::StrCat("later", i), i, "x");
    table.SetClock(77 + i, {.keys = 2000, .ttl_ms = 1000});
  }
  table.SetClock(77, {.keys = 1, .ttl_ms = 1000});
  EXPECT_EQ(bytes, before) << "a reader sees neither later keys nor later changes of its own records";
  IdempotencyTable loaded;
  ASSERT_TRUE(IdempotencyTable::Load(bytes, loaded).ok());
  EXPECT_EQ(loaded.size(), 1000u);
  EXPECT_EQ(BytesOf(loaded), before);
  EXPECT_NE(loaded.digest(), IdempotencyTable().digest());
  for (size_t cut = 0; cut < 200; ++cut) {
    IdempotencyTable other;
    const bool whole = IdempotencyTable::Load(bytes.substr(0, cut), other).ok();
    EXPECT_TRUE(whole || other.size() == 0) << "a failed Load leaves the table empty; cut at " << cut;
  }
  EXPECT_FALSE(IdempotencyTable::Load(bytes.substr(0, bytes.size() - 1), loaded).ok());
  loaded.SetClock(1000, {.keys = 2000, .ttl_ms = 100});
  EXPECT_EQ(loaded.size(), 1000u) << "their time to live had not begun";
  loaded.SetClock(1100, {.keys = 2000, .ttl_ms = 100});
  EXPECT_EQ(loaded.size(), 0u);
  EXPECT_EQ(loaded.digest(), IdempotencyTable().digest());
}

TEST(IdempotencyTable, IsSavedWithTheStore) {
  KvStore store;
  uint64_t index = 0;
  const auto apply = [&](KvStore& to, const std::string& command) {
    return to.Apply({Index{++index}, Term{1}, EntryType::kNormal, Bytes(command)});
  };
  const std::string add = WithIdempotencyKey(EncodeAdd("n", 1), "once");
  const std::string first = apply(store, add);
  apply(store, *EncodePut("k", "v"));
  for (const size_t chunk_size : {size_t{1}, size_t{3}, size_t{1000}}) {
    const auto reader = store.Save();
    std::string state;
    while (reader->Read(chunk_size, state)) continue;
    KvStore other;
    const auto writer = other.Load(kKvFormatVersion, Index{index});
    for (size_t at = 0; at < state.size(); at += chunk_size) {
      ASSERT_TRUE(writer->Write(std::string_view(state).substr(at, chunk_size)).ok());
    }
    ASSERT_TRUE(writer->Finish().ok());
    EXPECT_EQ(other.idempotency_key_count(), 1u);
    EXPECT_EQ(apply(other, add), first) << "in chunks of " << chunk_size;
    EXPECT_EQ(other.Get("n")->view(), "1");
    EXPECT_EQ(other.Get("k")->view(), "v");
  }
}

}  // namespace
}  // namespace raftly
