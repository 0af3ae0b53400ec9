// Tests the simulator with an application that is not the key-value server: a correct application passes, and each
// typical mistake gets a report that names it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/checkers/linearizability_checker.h"
#include "chaos/sim/sim_observer.h"
#include "chaos/sim/simulation.h"
#include "tests/chaos/journal_application.h"
#include "tests/chaos/tally_application.h"

namespace raftly {
namespace {

using test::Tally;
using test::TallyApplication;
using test::TallyBug;
using test::TallyState;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::MatchesRegex;
using ::testing::StartsWith;

// Returns the result of the first seed that fails, or of the last seed if all pass.
template <class App = TallyApplication, class... Arguments>
SimulationResult FirstFailure(Arguments... arguments) {
  SimulationResult result;
  for (uint64_t seed = 1; seed <= 12 && result.verdict == Verdict::kPassed; ++seed)
    result = RunSimulation(sim::FactoryOf<App>(arguments...), {.seed = seed, .protections = {}});
  return result;
}

// ---- Correct applications ------------------------------------------------------------------------------------------

TEST(Application, ACorrectOnePassesUnderAllKindsOfFaults) {
  struct Counts : SimObserver {
    void OnStateLoaded(int, LogPosition, const RawStateMachine&) override { ++snapshots_loaded; }
    void OnRepair(int, const RepairEvent&) override { ++repairs; }
    void OnRecovered(int, const Wal::OpenResult& opened) override { torn_writes += opened.torn_tail ? 1 : 0; }
    void OnAnswer(int, const sim::Operation& operation) override {
      unknown_outcomes += operation.outcome == sim::Operation::Outcome::kUnknown ? 1 : 0;
    }
    int snapshots_loaded = 0, repairs = 0, torn_writes = 0, unknown_outcomes = 0;
  } counts;
  size_t member_changes = 0;
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    const SimulationResult result =
        RunSimulation(sim::FactoryOf<TallyApplication>(), {.seed = seed, .protections = {}, .observer = &counts});
    EXPECT_EQ(result.violation, "") << "seed " << seed;
    EXPECT_FALSE(result.undecided) << "seed " << seed;
    member_changes += result.member_changes;
  }
  EXPECT_GT(member_changes, 0u);
  EXPECT_GT(counts.snapshots_loaded, 0);
  EXPECT_GT(counts.repairs, 0);
  EXPECT_GT(counts.torn_writes, 0);
  EXPECT_GT(counts.unknown_outcomes, 100);
}

TEST(Application, ClientsMayRepeatWritesThatTheStateMachineRecognizes) {
  EXPECT_EQ(FirstFailure<test::JournalApplication>(size_t{0}, size_t{0}).violation, "");
}

TEST(Application, ALargeOrGrowingStateIsSentInSnapshotsInTime) {
  struct Counts : SimObserver {
    void OnCoreEvent(int, const CoreEvent& event) override {
      installed += std::holds_alternative<SnapshotInstalled>(event) ? 1 : 0;
    }
    int installed = 0;
  };
  using Paddings = std::pair<size_t, size_t>;
  for (const auto& [snapshot_padding, command_padding] : {Paddings{100'000, 0}, Paddings{0, 200}}) {
    Counts counts;
    const auto factory = sim::FactoryOf<test::JournalApplication>(snapshot_padding, command_padding);
    for (uint64_t seed = 1; seed <= 6 || (counts.installed == 0 && seed <= 50); ++seed)
      EXPECT_EQ(RunSimulation(factory, {.seed = seed, .protections = {}, .observer = &counts}).violation, "")
          << "seed " << seed;
    EXPECT_GT(counts.installed, 0);
  }
}

TEST(Application, TheSameSeedGivesTheSameCommandsAndStates) {
  const auto state_hash = [](uint64_t seed) {
    return RunSimulation(sim::FactoryOf<TallyApplication>(), {.seed = seed, .protections = {}}).state_hash;
  };
  EXPECT_EQ(state_hash(1), state_hash(1));
  EXPECT_NE(state_hash(1), state_hash(3));
}

// ---- Invariants and digests ----------------------------------------------------------------------------------------

TEST(Application, AnInvariantThatApplyBreaksIsReported) {
  const SimulationResult result = FirstFailure(TallyBug::kForgetsTotal);
  EXPECT_EQ(result.verdict, Verdict::kSafety);
  EXPECT_THAT(result.violation, MatchesRegex("invariant: on n[1-9] after index [0-9]+: the total is wrong"));
}

TEST(Application, AnInvariantThatASnapshotBreaksIsReported) {
  struct DigestOmitsTotal : TallyApplication {
    DigestOmitsTotal() : TallyApplication(TallyBug::kSnapshotOmitsTotal) {}
    uint64_t Digest(const Tally& tally) override { return tally.state.counters[0]; }
  };
  EXPECT_THAT(FirstFailure<DigestOmitsTotal>().violation,
              MatchesRegex("invariant: on n[1-9] after loading the snapshot at index [0-9]+: the total is wrong"));
}

TEST(Application, ResultsThatDifferAreReportedAlthoughTheStatesAreEqual) {
  struct WithoutModel : TallyApplication {
    WithoutModel() : TallyApplication(TallyBug::kNondeterministicResult) {}
    std::unique_ptr<sim::Model> NewModel() override { return nullptr; }
  };
  EXPECT_THAT(FirstFailure<WithoutModel>().violation, HasSubstr("Apply has returned other results"));
}

TEST(Application, ANondeterministicApplyIsReported) {
  const SimulationResult result = FirstFailure(TallyBug::kNondeterministicApply);
  EXPECT_THAT(result.violation, StartsWith("equal states: after index"));
  EXPECT_THAT(result.advice, HasSubstr("Apply and Digest"));
}

TEST(Application, ASnapshotThatLosesStateIsReported) {
  const SimulationResult result = FirstFailure(TallyBug::kSnapshotOmitsTotal);
  EXPECT_THAT(result.violation, StartsWith("equal states: the snapshot at index"));
  EXPECT_THAT(result.advice, HasSubstr("exporter"));
}

TEST(Application, ADigestOfAnAddressIsReported) {
  struct AddressDigest : TallyApplication {
    uint64_t Digest(const Tally& tally) override { return reinterpret_cast<uintptr_t>(&tally); }
  };
  EXPECT_THAT(FirstFailure<AddressDigest>().violation, HasSubstr("two new state machines have different digests"));
}

TEST(Application, TheFinalCheckSeesTheStateAndTheHistory) {
  struct FinalCheck : TallyApplication {
    absl::Status CheckFinalState(const Tally& tally, const sim::History& history) override {
      return tally.state.total > 0 && !history.empty() ? absl::InternalError("too late") : absl::OkStatus();
    }
  };
  EXPECT_EQ(FirstFailure<FinalCheck>().violation, "too late");
}

TEST(Application, ARefusedWriteDoesNotProveThatTheClusterRecovered) {
  struct Refusing : TallyApplication {
    bool Succeeded(const sim::Operation&) override { return false; }
  };
  EXPECT_THAT(FirstFailure<Refusing>().violation, StartsWith("liveness: no write succeeded"));
}

TEST(Application, EachCheckThatFollowsARunCanFailIt) {
  struct Failing : TallyApplication {
    explicit Failing(std::string name) : failing(std::move(name)) {}
    absl::Status Check(const std::string& name) const {
      return name == failing ? absl::InternalError(name) : absl::OkStatus();
    }
    absl::Status OnApplied(int, const Entry&, const Tally&) override { return Check("OnApplied"); }
    absl::Status OnResponse(std::string_view, Index, std::string_view) override { return Check("OnResponse"); }
    absl::Status OnCompleted(const sim::Operation&) override { return Check("OnCompleted"); }
    const std::string failing;
  };
  for (const char* name : {"OnApplied", "OnResponse", "OnCompleted"})
    EXPECT_EQ(FirstFailure<Failing>(std::string(name)).violation, name);
}

// ---- Snapshot code -------------------------------------------------------------------------------------------------

TEST(Application, AnImporterThatRejectsAnIntactSnapshotIsReported) {
  const SimulationResult result = FirstFailure(TallyBug::kImporterNeedsOnePart);
  EXPECT_THAT(result.violation,
              AllOf(HasSubstr("StateImporter::Finish rejects the intact snapshot"), HasSubstr("wrong size")));
  EXPECT_THAT(result.advice, HasSubstr("split at any byte"));
}

TEST(Application, AnExporterThatNeverEndsIsReported) {
  EXPECT_THAT(FirstFailure(TallyBug::kExporterNeverEnds).advice, HasSubstr("Read must return false"));
}

TEST(Application, MissingSnapshotCodeIsReported) {
  EXPECT_THAT(FirstFailure(TallyBug::kNoExporter).violation, HasSubstr("Save returned no exporter"));
  EXPECT_THAT(FirstFailure(TallyBug::kNoImporter).violation, HasSubstr("Load returned no importer"));
}

// ---- Misuse --------------------------------------------------------------------------------------------------------

TEST(Application, AMissingApplicationOrStateMachineIsReported) {
  struct NoMachine : TallyApplication {
    std::unique_ptr<Tally> NewStateMachine() override { return nullptr; }
  };
  EXPECT_THAT(FirstFailure<NoMachine>().violation, HasSubstr("returned no state machine"));
  EXPECT_THAT(RunSimulation(sim::ApplicationFactory(), {}).violation, HasSubstr("returned no application"));
}

TEST(Application, AWorkloadWithoutUsableWritesIsReported) {
  struct Constant : TallyApplication {
    explicit Constant(sim::Request only) : request(std::move(only)) {}
    sim::Request NextRequest(Random&, const sim::Client&) override { return request; }
    sim::Request request;
  };
  EXPECT_THAT(FirstFailure<Constant>(sim::Request::Read("a")).violation, HasSubstr("returns only reads"));
  EXPECT_THAT(FirstFailure<Constant>(sim::Request::Write("")).violation, HasSubstr("an empty command"));
}

// ---- Linearizability -----------------------------------------------------------------------------------------------

TEST(Application, AStaleReadIsNotLinearizable) {
  const SimulationResult result = FirstFailure(TallyBug::kStaleReads);
  EXPECT_THAT(result.violation, MatchesRegex("linearizability: no order explains\n +client . read . -> .*"
                                             "where the model expects\n +client . read . -> .*"));
  EXPECT_FALSE(result.contradicting.empty());
}

TEST(Application, AWrongModelIsReportedWithTheResponseThatItExpects) {
  struct Shouting : TallyState {
    std::string Execute(const sim::Request& request) {
      return TallyState::Execute(request) + (request.command == "c9" ? "!" : "");
    }
  };
  struct WrongModel : TallyApplication {
    std::unique_ptr<sim::Model> NewModel() override { return sim::ModelOf(Shouting{}); }
  };
  const SimulationResult result = FirstFailure<WrongModel>();
  EXPECT_THAT(result.violation, MatchesRegex(".*explains\n +client . add c9 -> [0-9]+ .*add c9 -> [0-9]+! .*"));
  EXPECT_THAT(result.advice, HasSubstr("either one may be wrong"));
}

TEST(Application, ARepeatedWriteThatTakesEffectTwiceIsNotLinearizable) {
  struct Retrying : TallyApplication {
    sim::Request NextRequest(Random& random, const sim::Client& client) override {
      sim::Request request = TallyApplication::NextRequest(random, client);
      request.retry = true;
      return request;
    }
  };
  const SimulationResult result = FirstFailure<Retrying>();
  EXPECT_THAT(result.violation, StartsWith("linearizability: "));
  EXPECT_THAT(result.advice, HasSubstr("Request::retry"));
}

struct PartitionedTally : TallyApplication {
  using TallyApplication::TallyApplication;
  std::vector<std::string> KeysOf(const sim::Operation& operation) override {
    if (operation.request.command == "a0") return {"a", "b"};
    if (operation.request.command == "b0") return {};
    return {operation.request.command.substr(0, 1)};
  }
};

TEST(Application, APartitionedHistoryPassesOrNamesTheKeyThatFails) {
  EXPECT_EQ(FirstFailure<PartitionedTally>().violation, "");
  EXPECT_THAT(FirstFailure<PartitionedTally>(TallyBug::kStaleReads).violation,
              MatchesRegex("linearizability: key [abc]: no order explains.*"));
}

TEST(Application, AnOperationJoinsThePartitionsOfItsKeys) {
  const auto explain = [](const std::string& first_command) {
    const auto done = [](sim::Request request, const char* response) {
      return sim::Operation{
          .request = std::move(request), .outcome = sim::Operation::Outcome::kOk, .response = response};
    };
    const sim::History history = {done(sim::Request::Write(first_command), "0"), done(sim::Request::Read("b"), "5"),
                                  done(sim::Request::Read("c"), "0")};
    return CheckLinearizable(*sim::Erase(std::make_unique<PartitionedTally>()), history).explanation;
  };
  EXPECT_THAT(explain("c0"), StartsWith("key b: no order"));
  EXPECT_THAT(explain("a0"), StartsWith("keys a, b: no order"));
  EXPECT_THAT(explain("b0"), StartsWith("no order"));
}

TEST(Application, UnknownWriteThatChangesNothingDoesNotBlockLaterWrites) {
  struct Constant {
    std::string Execute(const sim::Request&) { return "declined"; }
    bool operator==(const Constant&) const = default;
  };
  const sim::Request write = sim::Request::Write("w");
  const auto done = [&](uint64_t index) {
    return sim::Operation{
        .request = write, .outcome = sim::Operation::Outcome::kOk, .response = "declined", .index = Index{index}};
  };
  const Specification specification{[] { return sim::ModelOf(Constant{}); },
                                    [](const sim::Operation&) { return std::vector<std::string>(); },
                                    [](const sim::Operation&) { return std::string(); }};
  const sim::History history = {done(1), {.request = write, .index = Index{2}}, done(3)};
  EXPECT_EQ(CheckLinearizable(specification, history).result, Linearizability::kHolds);
}

}  // namespace
}  // namespace raftly
