// Tests the simulator's state machine: deduplication of retries, snapshots, and the hash of the complete state.
#include "chaos/kv/kv_machine.h"

#include <gmock/gmock.h>

#include <set>

#include "server/kv/store/kv_state.h"
#include "tests/support/commands.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

using ::testing::Optional;

class Machine : public ::testing::Test {
 protected:
  std::string Apply(KvMachine& machine, std::string command) {
    return machine.Apply({.index = ++at_, .term = Term{1}, .data = Bytes(std::move(command))});
  }
  std::string Apply(std::string command) { return Apply(machine_, std::move(command)); }
  void LoadSnapshot(KvMachine& other) {
    const auto reader = machine_.Save();
    std::string state;
    while (reader->Read(7, state)) continue;
    const auto writer = other.Load(kKvFormatVersion, at_);
    ASSERT_TRUE(writer->Write(state).ok());
    ASSERT_TRUE(writer->Finish().ok());
  }

  Index at_;
  KvMachine machine_{ProtectionsUnderTest()};
};

TEST_F(Machine, CountsNoTimeBeforeAWriteAgainstItsKey) {
  Apply(WithTtl(PutCommand("k", "v"), 1000));
  Apply(EncodeClock(0, 30'000));
  EXPECT_TRUE(machine_.Get("k"));
}

TEST_F(Machine, AppliesOneCommandPerIdempotencyKey) {
  const std::string add = WithIdempotencyKey(EncodeAdd("n", 3), "c1.1");
  const std::string first = Apply(add);
  EXPECT_EQ(Apply(add), first);
  EXPECT_THAT(machine_.Get("n"), Optional(std::string("3")));
  Apply(WithIdempotencyKey(EncodeAdd("n", 3), "c1.2"));
  EXPECT_THAT(machine_.Get("n"), Optional(std::string("6")));
}

TEST_F(Machine, RefusesARetryAfterItsRecordHasExpired) {
  const std::string add = WithIdempotencyKey(EncodeAdd("n", 3), "c1.1", Index{0});
  Apply(add);
  for (uint64_t now_ms = 0; now_ms < 2; ++now_ms) Apply(EncodeClock(now_ms, 1, {.ttl_ms = 1}));
  Apply(add);
  EXPECT_EQ(machine_.Get("n"), "3");
}

TEST_F(Machine, RepeatsItsResponseToARetryAfterLoadingASnapshot) {
  const std::string add = WithIdempotencyKey(EncodeAdd("n", 3), "c1.1");
  const std::string first = Apply(add);
  KvMachine other;
  LoadSnapshot(other);
  EXPECT_EQ(other.hash(), machine_.hash());
  EXPECT_EQ(Apply(other, add), first);
  EXPECT_THAT(other.Get("n"), Optional(std::string("3")));
}

TEST_F(Machine, HashDependsOnTheStateAndNotOnItsHistory) {
  const uint64_t empty = machine_.hash();
  Apply(PutCommand("a", "1"));
  Apply(PutCommand("b", "2"));
  const uint64_t two = machine_.hash();
  KvMachine other;
  LoadSnapshot(other);
  EXPECT_EQ(other.hash(), two) << "the hash must not depend on cached hashes of keys";
  Apply(PutCommand("c", "3"));
  EXPECT_NE(machine_.hash(), two);
  Apply(EncodeDelete("c"));
  EXPECT_EQ(machine_.hash(), two);
  Apply(EncodeDelete("a"));
  Apply(EncodeDelete("b"));
  EXPECT_EQ(machine_.hash(), empty);
}

TEST_F(Machine, HashIncludesVersionsIdempotencyTableAndClock) {
  std::set<uint64_t> hashes = {machine_.hash()};
  for (const std::string& command :
       {PutCommand("k", "v"), PutCommand("k", "v"), WithIdempotencyKey(EncodeDelete("none"), "c1.1"),
        WithIdempotencyKey(EncodeDelete("none"), "c1.2"), EncodeClock(0, 7), EncodeClock(7, 1)}) {
    Apply(command);
    EXPECT_TRUE(hashes.insert(machine_.hash()).second) << command;
  }
}

}  // namespace
}  // namespace raftly
