// Tests that ExactlyOnceChecker reports retried writes that are applied twice, and accepts correct clusters.
#include "chaos/kv/exactly_once_checker.h"
#include "tests/support/commands.h"

#include <gmock/gmock.h>

namespace raftly {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Writes : public ::testing::Test {
 protected:
  explicit Writes(Protections protections = {}) : machine_(protections) {}
  Index Apply(const std::string& command) {
    const Entry entry{.index = ++last_, .term = Term{1}, .data = Bytes(command)};
    machine_.Apply(entry);
    checker_.OnApplied(entry, machine_);
    return last_;
  }
  void ReportOutcome(const std::string& command, uint64_t version,
                     WriteOutcome::Kind kind = WriteOutcome::Kind::kDone) {
    checker_.OnResponse(command, {.kind = kind, .version = Index{version}});
  }

  KvMachine machine_;
  std::vector<std::string> violations_;
  ExactlyOnceChecker checker_{[this](const Violation& violation) { violations_.push_back(ToString(violation)); }};
  Index last_;
};

struct WithoutDeduplication : Writes {
  static Protections Off() {
    Protections protections;
    protections.deduplication = false;
    return protections;
  }
  WithoutDeduplication() : Writes(Off()) {}
};

const std::string kAdd = WithIdempotencyKey(EncodeAdd("n", 5), "c1.1");

TEST_F(Writes, ThatAreRetriedButAppliedOnceAreAccepted) {
  Apply(kAdd);
  Apply(WithIdempotencyKey(EncodeAdd("n", 2), "c1.2"));
  Apply(kAdd);
  ReportOutcome(kAdd, 1);
  ReportOutcome(kAdd, 1);
  Apply(PutCommand("n", "word"));
  Apply(EncodeAdd("n", 2));
  Apply(EncodeAdd("m", 2));
  EXPECT_THAT(violations_, IsEmpty());
}

TEST_F(Writes, ThatAreRefusedAsTooLateAreNotCounted) {
  Apply(kAdd);
  for (uint64_t now_ms = 0; now_ms < 2; ++now_ms) Apply(EncodeClock(now_ms, 1, {.ttl_ms = 1}));
  Apply(WithIdempotencyKey(EncodeAdd("n", 2), "c2.1", Index{0}));
  Apply(EncodeAdd("n", 1));
  EXPECT_EQ(machine_.Get("n"), "6");
  EXPECT_THAT(violations_, IsEmpty());
}

TEST_F(WithoutDeduplication, AnAdditionThatIsAppliedTwiceIsReported) {
  Apply(kAdd);
  EXPECT_THAT(violations_, IsEmpty());
  Apply(kAdd);
  ASSERT_EQ(violations_.size(), 1u);
  EXPECT_THAT(violations_[0], HasSubstr("exactly once: after index 2 n is 10"));
}

TEST_F(Writes, WithAWrongVersionInTheResponseAreReported) {
  const std::string put = WithIdempotencyKey(PutCommand("k", "v"), "c1.3");
  Apply(kAdd);
  Apply(put);
  Apply(put);
  ReportOutcome(put, 2);
  EXPECT_THAT(violations_, IsEmpty());
  ReportOutcome(put, 1);
  ReportOutcome(put, 9);
  ReportOutcome(put, 0);
  ReportOutcome(put, 3);
  ReportOutcome(put, 0, WriteOutcome::Kind::kIdempotencyKeyReused);
  ASSERT_EQ(violations_.size(), 5u);
  for (size_t i = 0; i < 3; ++i) EXPECT_THAT(violations_[i], HasSubstr("versions: ")) << i;
  EXPECT_THAT(violations_[3], HasSubstr("exactly once: "));
  EXPECT_THAT(violations_[4], HasSubstr("another request used the Idempotency-Key"));
}

TEST_F(Writes, FinalSumMustLieBetweenAcknowledgedAndRequestedAdditions) {
  const auto add = [](const char* by, Operation::Outcome outcome) {
    return Operation{.kind = Operation::Kind::kAdd, .key = "n", .value = by, .outcome = outcome};
  };
  const History history = {add("5", Operation::Outcome::kOk), add("7", Operation::Outcome::kUnknown),
                           add("100", Operation::Outcome::kFailed)};
  for (const char* sum : {"5", "12"}) checker_.CheckCounter(history, "n", sum);
  EXPECT_THAT(violations_, IsEmpty());
  for (const char* sum : {"4", "13", "0"}) checker_.CheckCounter(history, "n", sum);
  EXPECT_EQ(violations_.size(), 3u);
}

}  // namespace
}  // namespace raftly
