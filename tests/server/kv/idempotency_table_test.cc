// Tests how long the store remembers writes with an Idempotency-Key, and what it returns to their retries.
#include "server/kv/store/idempotency_table.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/escaping.h"
#include "tests/server/kv/test_store.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

class Idempotency : public ::testing::Test {
 protected:
  WriteOutcome Add(const std::string& key) { return store_.Run(WithIdempotencyKey(EncodeAdd("n", 1), key)); }
  WriteOutcome Add(const std::string& key, Index seen) {
    return store_.Run(WithIdempotencyKey(EncodeAdd("n", 1), key, seen));
  }
  // Lets all existing records expire.
  void PassTimeToLive() { store_.Pass(kMaxTickMs + IdempotencyLimits().ttl_ms); }
  // Applies 70 transactions that each return a value of 1 MiB.
  void ReturnLargeValues(const std::string& more_steps) {
    store_.Run(EncodePut("large", std::string(kMaxValueBytes, 'v')));
    const std::string command = EncodeTransaction(R"({"then":[{"op":"get","key":"large"})" + more_steps + "]}");
    for (int i = 0; i < 70; ++i) store_.Run(WithIdempotencyKey(command, std::to_string(i)));
  }

  TestStore store_;
};

TEST_F(Idempotency, StateMatchesTheExampleInTheDocumentation) {
  for (int i = 0; i < 4; ++i) store_.Run("");
  store_.Run(WithIdempotencyKey(EncodePut("hello", "world"), "once"));
  EXPECT_EQ(absl::BytesToHexString(store_.Serialize()),
            "00000027030000000568656c6c6f000000000000000500000000000000000000000000000000776f726c64"
            "0000002b040000000000000005200651a8b2d5912f692db89468a7d47d89a15d4df54784a400000000000000050000");
}

TEST_F(Idempotency, ReadOnlyTransactionsAreNotStored) {
  const WriteOutcome first = Add("payment");
  ReturnLargeValues("");
  EXPECT_EQ(Add("payment"), first);
  EXPECT_EQ(store_.stats().idempotency_records, 1u);
}

TEST_F(Idempotency, LargeResponsesPushOutValuesButNotOutcomes) {
  const std::string put = WithIdempotencyKey(EncodePut("k", "v"), "put");
  const std::string rejected = WithIdempotencyKey(EncodePut("k", "v", 0), "rejected");
  Add("payment");
  const WriteOutcome put_outcome = store_.Run(put);
  const WriteOutcome rejection = store_.Run(rejected);
  ReturnLargeValues(R"(,{"op":"delete","key":"k"})");
  EXPECT_EQ(Add("payment"), (WriteOutcome{WriteOutcome::Kind::kValueDropped, Index{1}}));
  EXPECT_EQ(store_.Run(put), put_outcome);
  EXPECT_EQ(store_.Run(rejected), rejection);
  EXPECT_EQ(store_.Get("n")->view(), "1");
  EXPECT_EQ(store_.stats().early_drops.values, 8u);
  EXPECT_EQ(store_.stats().early_drops.records, 0u);
  EXPECT_LT(store_.stats().stored_bytes, IdempotencyTable::kMaxStoredValueBytes + 2 * kMaxValueBytes);
}

TEST_F(Idempotency, RecordsAboveTheLimitAreKeptForTheGuaranteedTime) {
  const IdempotencyLimits limits{.keys = 3};
  store_.Pass(1, limits);
  for (int i = 1; i <= 100; ++i) Add(std::to_string(i));
  store_.Pass(kMaxTickMs, limits);
  store_.Pass(IdempotencyTable::kGuaranteedMs - 1, limits);
  EXPECT_EQ(Add("1").value, "1");
  store_.Pass(1, limits);
  EXPECT_EQ(store_.stats().early_drops.records, 97u);
  EXPECT_EQ(Add("98").value, "98");
  EXPECT_EQ(Add("97").value, "101");
  EXPECT_EQ(store_.stats().idempotency_records, 3u);
}

TEST_F(Idempotency, TimeToLiveBeginsWithTheNextTickAndSurvivesSnapshots) {
  const IdempotencyLimits limits{.ttl_ms = 1000};
  Add("old");
  store_.Pass(30'000, limits);
  Add("new");
  store_.Reload();
  store_.Pass(999, limits);
  EXPECT_EQ(Add("old").value, "1");
  store_.Pass(1, limits);
  EXPECT_EQ(Add("new").value, "2");
  EXPECT_EQ(Add("old").value, "3");
  EXPECT_EQ(store_.stats().early_drops.records, 0u);
}

const WriteOutcome kTooLate{WriteOutcome::Kind::kTooLate, {}};

TEST_F(Idempotency, RetryIsRefusedOnceItsRecordHasExpiredEvenAfterASnapshot) {
  const WriteOutcome first = Add("payment", Index{0});
  EXPECT_EQ(Add("payment", Index{0}), first);
  PassTimeToLive();
  EXPECT_EQ(Add("payment", Index{0}), kTooLate);
  const KvStore::Digest digest = store_.digest();
  store_.Reload();
  EXPECT_EQ(store_.digest(), digest);
  EXPECT_EQ(Add("payment", Index{0}), kTooLate);
  EXPECT_EQ(store_.Get("n")->view(), "1");
  EXPECT_EQ(store_.stats().idempotency_records, 0u) << "a refusal is not an outcome";
  EXPECT_EQ(Add("next payment", first.version).value, "2") << "no record after this index was dropped";
}

TEST_F(Idempotency, RetryIsRefusedOnceItsRecordWasEvicted) {
  for (uint64_t i = 0; i < 3; ++i) Add(std::to_string(i), Index{i});
  store_.Pass(kMaxTickMs + IdempotencyTable::kGuaranteedMs, {.keys = 1});
  EXPECT_EQ(Add("1", Index{1}), kTooLate);
  EXPECT_EQ(Add("2", Index{2}).value, "3");
}

TEST_F(Idempotency, RetryWithARecordIsAnsweredWhateverItsIndex) {
  Add("old");
  PassTimeToLive();
  const WriteOutcome first = Add("payment", store_.digest().applied);
  EXPECT_EQ(Add("payment", Index{0}), first);
  EXPECT_EQ(Add("payment", Index{1'000'000}), first);
  EXPECT_EQ(Add("payment"), first);
}

TEST_F(Idempotency, LateAttemptOfARepeatedCallIsRefused) {
  const WriteOutcome first = Add("payment", Index{0});
  const Index newer = store_.digest().applied;
  EXPECT_EQ(Add("payment", newer), first);
  store_.Reload();
  EXPECT_EQ(Add("payment", newer), first) << "the value has moved with the record";
  PassTimeToLive();
  EXPECT_EQ(Add("payment", newer), kTooLate);
}

TEST_F(Idempotency, RecordThatMovesDoesNotCountAsDropped) {
  Add("payment", Add("payment", Index{0}).version);
  EXPECT_EQ(Add("other", Index{0}).value, "2");
}

TEST_F(Idempotency, OtherRetriesChangeNothing) {
  const WriteOutcome first = Add("payment", Index{0});
  const std::string state = store_.Serialize();
  Add("payment", Index{0});
  Add("payment");
  store_.Run(WithIdempotencyKey(EncodeAdd("n", 2), "payment", first.version));
  EXPECT_EQ(store_.Serialize(), state);
}

TEST_F(Idempotency, IndexThatTheLogHadNotReachedIsRefused) {
  EXPECT_EQ(Add("payment", Index{1}), kTooLate);
  EXPECT_EQ(Add("payment", Index{1}).value, "1");
}

TEST_F(Idempotency, LateTransactionsAndLeaseCommandsAreRefusedUnlessSafeToRepeat) {
  const LeaseId lease = store_.Grant(kMaxTtlMs);
  Add("old");
  PassTimeToLive();
  const auto late = [this](const std::string& command) {
    return store_.Run(WithIdempotencyKey(command, "late", Index{1})).kind;
  };
  EXPECT_EQ(late(EncodeTransaction(R"({"then":[{"op":"delete","key":"n"}]})")), WriteOutcome::Kind::kTooLate);
  EXPECT_EQ(late(EncodeGrant(1000)), WriteOutcome::Kind::kTooLate);
  EXPECT_EQ(late(EncodeRevoke(lease)), WriteOutcome::Kind::kTooLate);
  EXPECT_EQ(late(EncodeTransaction(R"({"then":[{"op":"get","key":"n"}]})")), WriteOutcome::Kind::kDone);
  EXPECT_EQ(late(EncodeKeepAlive(lease)), WriteOutcome::Kind::kDone);
}

TEST_F(Idempotency, RestoredStateRefusesIndexesOfTheOldClusterAfterOlderRecordsExpire) {
  Add("expired");
  PassTimeToLive();
  const WriteOutcome kept = Add("in the backup", store_.digest().applied);
  const Index start{1'000'000};
  const auto importer = store_.Load(kKvFormatVersion, start);
  ASSERT_TRUE(importer->Write(store_.Serialize() + IdempotencyTable::EncodeDroppedThrough(start)).ok());
  ASSERT_TRUE(importer->Finish().ok());
  EXPECT_EQ(Add("in the backup", kept.version - 1), kept);
  PassTimeToLive();
  EXPECT_EQ(Add("after the backup", kept.version), kTooLate);
  EXPECT_EQ(Add("after the restore", start).value, "3");
}

}  // namespace
}  // namespace raftly
