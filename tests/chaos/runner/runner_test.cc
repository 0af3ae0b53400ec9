// Tests the public runner with an application that has one of several bugs. Each report must blame the right method.
#include <gmock/gmock.h>

#include <atomic>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "raftly/advanced/string_state.h"
#include "raftly/sim/gtest.h"

namespace raftly::sim {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

enum class Bug {
  kNone,
  kSaveOmitsJar,
  kSaveAndDigestOmitJar,
  kSaveOmitsHiddenField,
  kLoadAdds,
  kLateExport,
  kApply,
  kRead,
  kGlobal,
  kCrash
};

// Uses large frames. With small ones, ThreadSanitizer's list of calls would overflow before the stack does.
int OverflowStack(const volatile int* depth) {
  const volatile int next[256] = {*depth + 1};
  return next[0] < 0 ? 0 : OverflowStack(next) + next[0];
}

// Two jars with ten coins in all. Each command moves one coin. The hidden field `moves` decides the direction.
struct Jars : RawStateMachine {
  explicit Jars(Bug planted) : bug(planted) {}

  std::string Apply(const Entry& entry) override {
    static std::atomic<int> global = 0;
    if (!entry.data.view().starts_with("move")) return "";
    if (bug == Bug::kCrash && moves == 3) std::abort();
    if (bug == Bug::kGlobal) salt += ++global;
    const int step = ++moves % 14 < 7 ? 1 : -1;
    left += step;
    if (bug != Bug::kApply || moves != 5) right -= step;
    return "moved";
  }
  std::string Encoded() const {
    return absl::StrCat(left, " ", bug == Bug::kSaveOmitsJar || bug == Bug::kSaveAndDigestOmitJar ? 0 : right, " ",
                        bug == Bug::kSaveOmitsHiddenField ? 0 : moves);
  }
  Format format() const override { return {"jars", 1}; }
  std::unique_ptr<StateExporter> Save() override {
    struct Late : StateExporter {
      explicit Late(const Jars& live) : jars(live) {}
      // An exporter may return nothing while its next record is larger than `bytes`.
      bool Read(size_t bytes, std::string& out) override {
        if (bytes < jars.Encoded().size()) return true;
        out += jars.Encoded();
        return false;
      }
      const Jars& jars;
    };
    return bug == Bug::kLateExport ? std::make_unique<Late>(*this) : NewStringStateExporter(Encoded());
  }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override {
    return NewStringStateImporter([this](const std::string& state) {
      has_loaded = true;
      if (bug == Bug::kLoadAdds) salt += moves;
      std::istringstream(state) >> left >> right >> moves;
      return absl::OkStatus();
    });
  }

  const Bug bug;
  int left = 5;
  int right = 5;
  int moves = 0;
  int64_t salt = 0;
  bool has_loaded = false;
};

struct JarsModel {
  std::string Execute(const Request& request) {
    if (request.is_read) return std::to_string(moves);
    ++moves;
    return "moved";
  }
  bool operator==(const JarsModel&) const = default;
  int moves = 0;
};

class JarsSimulation : public Application<Jars> {
 public:
  explicit JarsSimulation(Bug bug) : bug_(bug) {}
  std::unique_ptr<Jars> NewStateMachine() override { return std::make_unique<Jars>(bug_); }
  uint64_t Digest(const Jars& jars) override {
    return HashOf(absl::StrCat(jars.left, " ", bug_ == Bug::kSaveAndDigestOmitJar ? 0 : jars.right, " ", jars.salt));
  }
  Request NextRequest(Random& random, const Client&) override {
    return random.Chance(200) ? Request::Read("the moves") : Request::Write("move");
  }
  std::string Read(const Jars& jars, std::string_view) override {
    return std::to_string(bug_ == Bug::kRead ? std::min(jars.moves, 2) : jars.moves);
  }
  absl::Status CheckInvariants(const Jars& jars) override {
    return jars.left + jars.right == 10 ? absl::OkStatus() : absl::InternalError("coins are missing");
  }
  std::unique_ptr<Model> NewModel() override { return ModelOf(JarsModel{}); }
  std::string DescribeRequest(const Request& request) override { return request.is_read ? request.command : "a coin"; }
  std::map<std::string, std::string> DescribeState(const Jars& jars) override {
    return {{"left", std::to_string(jars.left)}, {"right", std::to_string(jars.right)}};
  }

 private:
  const Bug bug_;
};

class Runner : public ::testing::Test {
 protected:
  ~Runner() override { std::filesystem::remove_all(pages_); }

  // Returns the output, with single spaces between its words.
  template <class Simulation = JarsSimulation>
  std::string Run(Bug bug, RunOptions options = {}) {
    options.pages = pages_;
    std::ostringstream out;
    report_ = RunSeeds(FactoryOf<Simulation>(bug), options, out);
    return absl::StrJoin(absl::StrSplit(out.str(), absl::ByAnyChar(" \n"), absl::SkipEmpty()), " ");
  }

  std::string Page() const {
    std::ostringstream page;
    page << std::ifstream(report_.failures.at(0).page).rdbuf();
    return page.str();
  }

  const std::string pages_ = absl::StrCat(::testing::TempDir(), "raftly-runner-", getpid());
  SeedReport report_;
};

TEST_F(Runner, CorrectApplicationPassesAndGetsNoPage) {
  EXPECT_THAT(Run(Bug::kNone, {.last_seed = 5}), ::testing::EndsWith("5 passed, 0 failed"));
  EXPECT_EQ(report_.exit_code, ExitCode::kPassed);
  EXPECT_GT(report_.operations, 200u);
  EXPECT_FALSE(std::filesystem::exists(pages_));
}

TEST_F(Runner, LossySnapshotIsFollowedFromItsAuthorToTheBrokenInvariant) {
  const std::string output = Run(Bug::kSaveOmitsJar);
  ASSERT_EQ(report_.failures.size(), 1u);
  EXPECT_EQ(report_.exit_code, ExitCode::kSafety);
  for (const std::string& text : {output, Page()}) {
    for (const char* part :
         {"calls Save() to take a snapshot", "finishes the snapshot at index", "has taken. From now on",
          "breaks an invariant: coins are missing", "Save() followed by Load() does not restore"}) {
      EXPECT_NE(text.find(part), text.npos) << part << "\n" << output;
    }
  }
  EXPECT_THAT(output, ContainsRegex("right -?[0-9]+ 0 !"));
  EXPECT_NE(Page().find(R"(id="saved-engine" type="text/plain"></script>)"), std::string::npos);
}

TEST_F(Runner, FieldThatSnapshotAndDigestOmitIsBlamedOnTheSnapshot) {
  const std::string output = Run(Bug::kSaveOmitsHiddenField);
  EXPECT_THAT(output, HasSubstr("Save() followed by Load() does not restore"));
  EXPECT_THAT(output, HasSubstr("a field that Digest() does not cover"));
}

TEST_F(Runner, FieldThatOnlyAnInvariantSeesIsBlamedOnTheSnapshot) {
  const std::string output = Run(Bug::kSaveAndDigestOmitJar, {.shrink = false});
  EXPECT_THAT(output, HasSubstr("Save() followed by Load() does not restore"));
  EXPECT_THAT(output, HasSubstr("a field that Digest() does not cover"));
}

TEST_F(Runner, ReadThatChangesTheStateIsNotBlamedOnAnEarlierSnapshot) {
  struct MutatingReads : JarsSimulation {
    using JarsSimulation::JarsSimulation;
    std::string Read(const Jars& jars, std::string_view query) override {
      if (jars.has_loaded) ++const_cast<Jars&>(jars).salt;
      return JarsSimulation::Read(jars, query);
    }
  };
  const std::string output = Run<MutatingReads>(Bug::kNone, {.shrink = false});
  EXPECT_THAT(output, HasSubstr("Reads and Save() must not change the state"));
  EXPECT_THAT(output, Not(HasSubstr("a field that Digest() does not cover")));
}

TEST_F(Runner, ImporterThatKeepsOldStateIsBlamed) {
  const std::string output = Run(Bug::kLoadAdds, {.shrink = false});
  EXPECT_THAT(output, HasSubstr("It must replace all of the old state"));
  EXPECT_THAT(output, HasSubstr("differ in something that DescribeState() does not show"));
}

TEST_F(Runner, ExporterThatSeesLaterEntriesIsBlamed) {
  const std::string output = Run(Bug::kLateExport, {.shrink = false});
  EXPECT_THAT(output, HasSubstr("Meanwhile, it has also applied \"a coin\""));
  EXPECT_THAT(output, HasSubstr("Look at the exporter that Save() returns"));
}

TEST_F(Runner, CommandThatBreaksAnInvariantIsBlamedOnApply) {
  const std::string output = Run(Bug::kApply);
  EXPECT_THAT(output, HasSubstr("breaks an invariant: coins are missing"));
  EXPECT_THAT(output, HasSubstr("Look at how Apply() handles"));
  EXPECT_THAT(output, Not(HasSubstr("Load()")));
}

TEST_F(Runner, WrongResponseIsShownInTheStory) {
  const std::string output = Run(Bug::kRead);
  EXPECT_THAT(output, HasSubstr("answers \"2\""));
  EXPECT_THAT(output, ContainsRegex("gets \"2\" for \"the moves\", but the model expects \"[0-9]+\""));
  EXPECT_THAT(output, HasSubstr("The state machine and the model disagree"));
  EXPECT_THAT(output, Not(HasSubstr("KeysOf")));
}

TEST_F(Runner, RepeatedWriteThatTakesEffectTwiceIsShownInTheStory) {
  struct Retries : JarsSimulation {
    using JarsSimulation::JarsSimulation;
    Request NextRequest(Random& random, const Client& client) override {
      if (random.Chance(200)) return Request::Read("the moves");
      return {.command = absl::StrCat("move ", client.operation), .retry = true};
    }
  };
  const std::string output = Run<Retries>(Bug::kNone, {.shrink = false});
  EXPECT_THAT(output, ContainsRegex("has repeated \"a coin\".*in entry [0-9]+, which changes the state again"));
  EXPECT_THAT(output, HasSubstr("Apply() must recognize the repetition"));
}

TEST_F(Runner, ClusterWithoutProgressGetsAStoryAndAPage) {
  struct RefusedWrites : JarsSimulation {
    using JarsSimulation::JarsSimulation;
    bool Succeeded(const Operation&) override { return false; }
  };
  const std::string output = Run<RefusedWrites>(Bug::kNone);
  EXPECT_EQ(report_.exit_code, ExitCode::kLiveness);
  EXPECT_THAT(output, HasSubstr("FAILED seed 1 (liveness) liveness: no write succeeded"));
  EXPECT_THAT(output, HasSubstr("The run:"));
  EXPECT_THAT(output, HasSubstr("a write that Application::Succeeded accepts"));
  EXPECT_NE(Page().find("The cluster makes no progress"), std::string::npos);
}

TEST_F(Runner, FailureWithoutAProtectionIsNotBlamedOnTheApplication) {
  const std::string output = Run(Bug::kNone, {.shrink = false, .protections = {.quorum_commit = false}});
  EXPECT_THAT(output, HasSubstr("--without quorum_commit"));
  EXPECT_THAT(output, HasSubstr("the application may well be correct"));
  EXPECT_THAT(output, Not(HasSubstr("Look ")));
}

TEST_F(Runner, TextsOfTheApplicationAreEscaped) {
  static constexpr const char* kText = "</script><!--<b>{{script}}\x1b[2J\xff";
  struct HostileTexts : JarsSimulation {
    using JarsSimulation::JarsSimulation;
    absl::Status CheckInvariants(const Jars& jars) override {
      return JarsSimulation::CheckInvariants(jars).ok() ? absl::OkStatus() : absl::InternalError(kText);
    }
    std::string DescribeRequest(const Request&) override { return kText; }
    std::string DescribeResponse(const Request&, std::string_view) override { return kText; }
    std::map<std::string, std::string> DescribeState(const Jars&) override { return {{kText, kText}}; }
  };
  const std::string output = Run<HostileTexts>(Bug::kApply);
  EXPECT_THAT(output, HasSubstr("{{script}}\\x1b[2J\\xff"));
  EXPECT_THAT(output, ContainsRegex("before entry [0-9]+: </script>"));
  EXPECT_EQ(output.find_first_of("\x1b\xff"), output.npos);
  const std::string page = Page();
  EXPECT_NE(page.find("\\u003c/script>\\u003c!--\\u003cb>{{script}}"), page.npos);
  EXPECT_EQ(page.find("<b>{{script}}"), page.npos);
}

TEST_F(Runner, CommandsAreDescribedWithoutTheirRequestIds) {
  struct Count : MemoryStateMachine {
    std::string Apply(std::string_view) override { return std::to_string(++value); }
    std::string Save() const override { return std::to_string(value); }
    void Load(std::string_view state) override { value = std::stoull(std::string(state)); }
    uint64_t value = 0;
  };
  struct WithIds : Application<Count> {
    explicit WithIds(Bug) {}
    std::unique_ptr<Count> NewStateMachine() override { return std::make_unique<Count>(); }
    uint64_t Digest(const Count& count) override { return count.value; }
    Request NextRequest(Random&, const Client&) override { return {.command = "increment", .retry = true}; }
    std::string Read(const Count&, std::string_view) override { return ""; }
    absl::Status CheckInvariants(const Count& count) override {
      return count.value < 3 ? absl::OkStatus() : absl::InternalError("too high");
    }
    std::string DescribeRequest(const Request& request) override {
      EXPECT_EQ(request.command, "increment");
      return request.command;
    }
  };
  const std::string output = Run<WithIds>(Bug::kNone, {.shrink = false});
  EXPECT_THAT(output, HasSubstr("\"increment\""));
  EXPECT_THAT(output, Not(HasSubstr("\\xff")));
}

TEST_F(Runner, SeedStillFailsIfItsPageCannotBeWritten) {
  std::ofstream(pages_) << "a file, and not a directory";
  EXPECT_THAT(Run(Bug::kApply), HasSubstr("page: could not be written to " + pages_));
  EXPECT_EQ(report_.exit_code, ExitCode::kSafety);
  EXPECT_EQ(report_.failures.at(0).page, "");
}

// Accepts any order of the operations until the last response, and never recognizes a state. So the search is endless.
class EndlessModel : public Model {
 public:
  bool Take(const Step& step) override { return step.operation != last_; }
  std::unique_ptr<Model> Clone() const override { return std::make_unique<EndlessModel>(*this); }
  bool Equals(const Model&) const override { return false; }
  std::vector<Step> Plan(const std::vector<const Operation*>& operations) override {
    std::vector<Step> steps;
    for (const Operation* operation : operations) {
      steps.push_back({.operation = operation});
      if (operation->outcome == Operation::Outcome::kOk) last_ = operation;
    }
    return steps;
  }

 private:
  const Operation* last_ = nullptr;
};

TEST_F(Runner, OneUndecidedHistoryFailsTheRun) {
  struct Undecidable : JarsSimulation {
    Undecidable(const Profile& profile, Bug bug) : JarsSimulation(bug), seed(profile.seed) {}
    std::unique_ptr<Model> NewModel() override {
      return seed == 1 ? std::make_unique<EndlessModel>() : JarsSimulation::NewModel();
    }
    const uint64_t seed;
  };
  const std::string output = Run<Undecidable>(Bug::kNone, {.last_seed = 2, .max_failures = 0, .verify_every = 0});
  EXPECT_EQ(report_.exit_code, ExitCode::kUndecided);
  EXPECT_THAT(output, HasSubstr("FAILED seed 1 (undecided)"));
  EXPECT_THAT(output, HasSubstr("1 passed, 1 failed"));
}

TEST_F(Runner, HugeTimeLimitDoesNotEndTheRunAtOnce) {
  Run(Bug::kGlobal, {.minutes = UINT64_MAX, .threads = 1});
  EXPECT_EQ(report_.exit_code, ExitCode::kNotDeterministic);
}

TEST(Flags, SeedOverridesTheTimeLimitOfTheProgram) {
  RunOptions options{.minutes = 10};
  EXPECT_EQ(ReadFlags("test", {"--seed", "7"}, options), std::nullopt);
  EXPECT_EQ(options.minutes, 0u);
  EXPECT_EQ(ReadFlags("test", {"--minutes", "3", "--seeds", "7-9"}, options), std::nullopt);
  EXPECT_EQ(options.minutes, 3u);
}

TEST(Flags, MistakesAreRejected) {
  for (const char* flag : {"--seeds=9-7", "--seeds=", "--seed=-1", "--trace=false", "--without=foo"}) {
    RunOptions options;
    EXPECT_EQ(ReadFlags("test", {flag}, options), ExitCode::kUsage) << flag;
  }
  RunOptions options;
  EXPECT_EQ(ReadFlags("test", {"--seed=1", "--seeds=2-3"}, options), ExitCode::kUsage);
}

TEST_F(Runner, GlobalStateIsReportedAsNotDeterministic) {
  EXPECT_THAT(Run(Bug::kGlobal), HasSubstr("FAILED seed 1 (not deterministic)"));
  EXPECT_EQ(report_.exit_code, ExitCode::kNotDeterministic);
}

TEST_F(Runner, FailuresAreReportedInTheOrderOfTheirSeeds) {
  Run(Bug::kApply, {.first_seed = 7, .max_failures = 3, .threads = 8, .explain = [](const auto&, auto&, auto&) {}});
  std::vector<uint64_t> seeds;
  for (const SeedFailure& failure : report_.failures) seeds.push_back(failure.seed);
  EXPECT_THAT(seeds, ::testing::ElementsAre(7, 8, 9));
}

TEST_F(Runner, EmptyRangeOfSeedsDoesNotPass) {
  Run(Bug::kNone, {.first_seed = 200});
  EXPECT_EQ(report_.exit_code, ExitCode::kUsage);
}

TEST_F(Runner, CrashNamesItsSeed) {
  EXPECT_DEATH(Run(Bug::kCrash, {.first_seed = 4, .last_seed = 4}), "FAILED seed 4 \\(crash\\)\n  reproduce: --seed 4");
}

TEST_F(Runner, StackOverflowNamesItsSeed) {
  struct EndlessRecursion : JarsSimulation {
    using JarsSimulation::JarsSimulation;
    uint64_t Digest(const Jars& jars) override { return static_cast<uint64_t>(OverflowStack(&jars.moves)); }
  };
  EXPECT_DEATH(Run<EndlessRecursion>(Bug::kNone, {.last_seed = 1}), "FAILED seed 1 \\(crash\\)");
}

TEST_F(Runner, EndlessLoopNamesItsSeed) {
  // Ends the process once the notice appears.
  struct Watch : std::stringbuf {
    std::streamsize xsputn(const char* text, std::streamsize size) override {
      std::fwrite(text, 1, static_cast<size_t>(size), stderr);
      std::_Exit(1);
    }
  };
  struct EndlessLoop : JarsSimulation {
    using JarsSimulation::JarsSimulation;
    uint64_t Digest(const Jars&) override {
      while (true) pause();
    }
  };
  Watch watch;
  EXPECT_DEATH((std::cerr.rdbuf(&watch),
                Run<EndlessLoop>(Bug::kNone, {.first_seed = 4, .last_seed = 4, .slow_seed_seconds = 1})),
               "seed 4 is still running.*\n  reproduce: --seed 4");
}

TEST_F(Runner, SignalHandlersOfTheProgramAreRestored) {
  const auto previous = std::signal(SIGFPE, SIG_IGN);
  Run(Bug::kNone, {.last_seed = 2, .threads = 2, .verify_every = 0});
  EXPECT_EQ(std::signal(SIGFPE, previous), SIG_IGN);
}

TEST_F(Runner, FailingSeedFailsTheTestAndNamesTheCommandThatRepeatsIt) {
  const ::testing::AssertionResult result =
      SeedsPass(FactoryOf<JarsSimulation>(Bug::kGlobal), {.first_seed = 3, .pages = pages_, .change_members = false});
  EXPECT_FALSE(result);
  EXPECT_THAT(result.message(), ContainsRegex("reproduce: RAFTLY_SIM='--seed 3 --members never' '?/.*runner_test'? "
                                              "--gtest_filter=Runner.FailingSeedFails"));
}

}  // namespace
}  // namespace raftly::sim
