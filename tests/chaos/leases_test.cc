// Tests that the simulator finds bugs in leases, and what the model of the map says about leases.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <utility>

#include "chaos/kv/kv_simulation.h"
#include "tests/chaos/histories.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

// ---- Planted bugs --------------------------------------------------------------------------------------------------

// A state machine with a bug: it applies what `Rewrite` returns for a command, unless that is nullopt.
using Rewrite = std::function<std::optional<std::string>(const Command&)>;

class RewritingApplication : public KvApplication {
 public:
  RewritingApplication(const sim::Profile& profile, Rewrite rewrite)
      : KvApplication(profile, {}), rewrite_(std::move(rewrite)) {}

  std::unique_ptr<KvMachine> NewStateMachine() override { return std::make_unique<Machine>(rewrite_); }

 private:
  struct Machine : KvMachine {
    explicit Machine(const Rewrite& bug) : rewrite(bug) {}
    std::string Apply(const Entry& entry) override {
      Entry rewritten = entry;
      if (entry.type != EntryType::kNormal) return KvMachine::Apply(entry);
      if (auto data = rewrite(DecodeCommand(entry.data.view()))) rewritten.data = Bytes(*std::move(data));
      return KvMachine::Apply(rewritten);
    }
    const Rewrite& rewrite;
  };

  const Rewrite rewrite_;
};

// Returns the first violation in the first few random seeds whose workload matches `pattern`.
std::string FirstViolationWith(const Rewrite& bug, const char* pattern = "leases in [1-9]") {
  int seeds_left = 5;
  for (uint64_t seed = 1; seeds_left > 0; ++seed) {
    const std::string workload = KvApplication(ProfileOf(SettingsOf(seed)), {}).DescribeWorkload();
    if (!::testing::Value(workload, ::testing::ContainsRegex(pattern))) continue;
    --seeds_left;
    const SimulationResult result =
        RunSimulation(sim::FactoryOf<RewritingApplication>(bug), {.seed = seed, .protections = {}});
    if (result.verdict != Verdict::kPassed) return result.violation;
  }
  return "";
}

std::optional<std::string> RewriteIf(bool condition, std::string data) {
  return condition ? std::optional(std::move(data)) : std::nullopt;
}

TEST(LeaseChecker, FindsAClockThatCountsTimeTwice) {
  const std::string violation = FirstViolationWith([](const Command& command) {
    return RewriteIf(command.op == Command::Op::kClock, EncodeClock(command.tick.from_ms, 2 * command.tick.by_ms, {}));
  });
  EXPECT_THAT(violation, ::testing::HasSubstr("but its time to live is"));
}

TEST(LeaseChecker, FindsAKeepAliveThatIsAcknowledgedButHasNoEffect) {
  const std::string violation =
      FirstViolationWith([](const Command& command) { return RewriteIf(command.op == Command::Op::kKeepAlive, ""); });
  EXPECT_THAT(violation, ::testing::HasSubstr("but its time to live is"));
}

TEST(LeaseChecker, FindsAKeepAliveThatIsRefusedAlthoughItsLeaseExists) {
  const std::string violation = FirstViolationWith([](const Command& command) {
    return RewriteIf(command.op == Command::Op::kKeepAlive, EncodeKeepAlive(LeaseId{1}));
  });
  EXPECT_THAT(violation, ::testing::HasSubstr("exists, which contradicts"));
}

TEST(LeaseChecker, FindsALeaseThatNeverExpires) {
  const std::string violation =
      FirstViolationWith([](const Command& command) { return RewriteIf(command.op == Command::Op::kClock, ""); });
  EXPECT_THAT(violation, ::testing::HasSubstr("leases have not expired"));
}

TEST(LeaseChecker, FindsAKeyThatOutlivesItsLease) {
  const std::string violation = FirstViolationWith([](const Command& command) {
    return RewriteIf(
        command.op == Command::Op::kPut && command.lease,
        WithIdempotencyKey(PutCommand(command.key, command.value, command.if_version), command.idempotency_key));
  });
  EXPECT_THAT(violation, ::testing::HasSubstr("still exists"));
}

TEST(LeaseChecker, FindsAKeyThatExpiresEarly) {
  const auto shorten = [](Command command) {
    const bool expires = command.op == Command::Op::kPut && command.ttl_ms != 0;
    command.ttl_ms = kMinTtlMs;
    return RewriteIf(expires, EncodeCommand(command));
  };
  EXPECT_THAT(FirstViolationWith(shorten, "expiring keys in [0-9][0-9]"),
              ::testing::HasSubstr("ms after it was written"));
}

TEST(LeaseChecker, FindsAClockThatCountsTheWholeWaitForATick) {
  struct Unlimited : KvApplication {
    explicit Unlimited(const sim::Profile& profile) : KvApplication(profile, {}) {}
    TickIntervals Ticks() const override {
      TickIntervals intervals = KvApplication::Ticks();
      intervals.max_lag = std::chrono::hours(1);
      return intervals;
    }
  };
  // Random seeds reveal this bug too, but only a few in a thousand, because it needs slow commits.
  Settings slow{.client_timeout = std::chrono::seconds(10), .complex_clients = 3};
  slow.disks.sync_high = std::chrono::milliseconds(500);
  slow.quiet_duration = std::chrono::seconds(30);
  std::string violation;
  for (slow.seed = 1; slow.seed <= 200 && violation.empty(); ++slow.seed) {
    const SimulationOptions options{.seed = slow.seed, .protections = {}};
    ASSERT_EQ(RunSimulation(options, slow).violation, "");
    violation = RunSimulation(sim::FactoryOf<Unlimited>(), options, slow).violation;
  }
  EXPECT_THAT(violation, ::testing::HasSubstr("ms after it was written or read"));
}

// Runs with disks that are often full for seconds, with and without a bug, until the checker finds it.
std::string FirstViolationOnFullDisks(int nodes, void (*bug)(TickIntervals&)) {
  struct Buggy : KvApplication {
    Buggy(const sim::Profile& profile, void (*change)(TickIntervals&)) : KvApplication(profile, {}), plant(change) {}
    TickIntervals Ticks() const override {
      TickIntervals intervals = KvApplication::Ticks();
      plant(intervals);
      return intervals;
    }
    void (*plant)(TickIntervals&);
  };
  Settings full{.complex_clients = 3};
  full.nodes = nodes;
  full.faults = {Fault::kDiskFull};
  full.fault_duration = std::chrono::seconds(8);
  full.chaos_duration = full.quiet_duration = std::chrono::seconds(30);
  std::string violation;
  for (full.seed = 1; full.seed <= 200 && violation.empty(); ++full.seed) {
    const SimulationOptions options{.seed = full.seed, .protections = {}};
    EXPECT_EQ(RunSimulation(options, full).violation, "") << "seed " << full.seed;
    violation = RunSimulation(sim::FactoryOf<Buggy>(bug), options, full).violation;
  }
  return violation;
}

TEST(LeaseChecker, FindsAKeyThatIsDeletedEarlyOnFullDisks) {
  const auto hurry = [](TickIntervals& intervals) { intervals.deletion_delay = -std::chrono::seconds(2); };
  for (const int nodes : {1, 3})
    EXPECT_THAT(FirstViolationOnFullDisks(nodes, hurry), ::testing::HasSubstr("ms after it was written or read"));
}

// A read just before a tick shows more than is left after it. The extra second of a deadline covers that.
TEST(LeaseChecker, FindsADeletionOnFullDisksThatIgnoresTheMarginOfTheDeadline) {
  const auto hurry = [](TickIntervals& intervals) { intervals.deletion_delay = -std::chrono::seconds(1); };
  EXPECT_THAT(FirstViolationOnFullDisks(1, hurry), ::testing::HasSubstr("ms after it was written or read"));
}

TEST(LeaseChecker, FindsARemainingTimeThatStandsStillOnFullDisks) {
  const auto freeze = [](TickIntervals& intervals) { intervals.countdown_delay = std::chrono::hours(1); };
  for (const int nodes : {1, 3})
    EXPECT_THAT(FirstViolationOnFullDisks(nodes, freeze), ::testing::HasSubstr("ms after it was written or read"));
}

TEST(LeaseChecker, FindsAKeyThatNeverExpires) {
  const auto lengthen = [](Command command) {
    const bool expires = command.op == Command::Op::kPut && command.ttl_ms != 0;
    command.ttl_ms = kMaxTtlMs;
    return RewriteIf(expires, EncodeCommand(command));
  };
  EXPECT_THAT(FirstViolationWith(lengthen, "expiring keys in [0-9][0-9]"),
              ::testing::HasSubstr("keys have not expired"));
}

TEST(LeaseChecker, FindsADeletionThatWatchersMiss) {
  KvMachine machine;
  LeaseChecker checker(/*clock_drift_ppm=*/0);
  const auto entry = [](uint64_t index, std::string command) {
    return Entry{Index{index}, Term{1}, EntryType::kNormal, Bytes(std::move(command))};
  };
  for (const Entry& one : {entry(1, EncodeGrant(1000)), entry(2, WithLease(PutCommand("k", "v"), LeaseId{1}))}) {
    machine.Apply(one);
    ASSERT_TRUE(checker.OnApplied(one, machine, {}).ok());
  }
  const Entry revocation = entry(3, EncodeRevoke(LeaseId{1}));
  machine.Apply(revocation);
  machine.store().changes().Reset(revocation.index);
  EXPECT_THAT(std::string(checker.OnApplied(revocation, machine, {}).message()),
              ::testing::HasSubstr("have the keys [k], but watchers see []"));
}

// ---- The model -----------------------------------------------------------------------------------------------------

// Builds a history in which no operations overlap. It begins with lease 1, which has the keys l0 and l1.
class LeaseModel : public ::testing::Test {
 protected:
  LeaseModel() {
    Add({.kind = Operation::Kind::kGrant, .key = {}, .value = {}, .version = 1});
    Write("l0", /*version=*/2, /*lease=*/1);
    Write("l1", /*version=*/3, /*lease=*/1);
  }

  Operation& Add(Operation operation) {
    operation.invoked = operation.returned = Time(Duration(history_.size()));
    return history_.emplace_back(std::move(operation));
  }
  Operation& Write(const char* key, uint64_t version, uint64_t lease) {
    return Add({.kind = Operation::Kind::kPut, .key = key, .value = "v", .version = version, .lease = lease});
  }
  // Version 0 means that the key is absent.
  void Read(const char* key, uint64_t version) {
    Add({.key = key, .value = version == 0 ? std::nullopt : std::optional<std::string>("v"), .version = version});
  }

  History history_;
};

TEST_F(LeaseModel, KeysOfOneLeaseVanishTogether) {
  Read("l1", 3);
  Read("l0", 0);
  ExpectHolds(history_);
  Read("l1", 3);
  ExpectViolated(history_);
}

TEST_F(LeaseModel, ADetachedKeyStays) {
  Write("l1", /*version=*/4, /*lease=*/0);
  Read("l0", 0);
  Read("l1", 4);
  ExpectHolds(history_);
  Read("l1", 0);
  ExpectViolated(history_);
}

TEST_F(LeaseModel, ALeaseHasEndedOnceAnotherClientHasItsLock) {
  Write("l0", /*version=*/4, /*lease=*/0).if_version = 0;
  ExpectHolds(history_);
  Add({.kind = Operation::Kind::kKeepAlive, .key = {}, .value = {}, .version = 5, .lease = 1});
  ExpectViolated(history_);
}

TEST_F(LeaseModel, ARevokedLeaseHasNoKeys) {
  Add({.kind = Operation::Kind::kRevoke, .key = {}, .value = {}, .version = 4, .lease = 1});
  ExpectHolds(history_);
  Read("l0", 2);
  ExpectViolated(history_);
}

TEST_F(LeaseModel, AWriteOfUnknownOutcomeMayAttachAKeyUnlessItWasNeverCommitted) {
  Write("l2", /*version=*/4, /*lease=*/0);
  Add({.kind = Operation::Kind::kPut,
       .key = "l2",
       .value = "unread",
       .outcome = Operation::Outcome::kUnknown,
       .lease = 1});
  Read("l2", 0);
  ExpectHolds(history_);
  history_[history_.size() - 2].never_committed = true;
  ExpectViolated(history_);
}

}  // namespace
}  // namespace raftly
