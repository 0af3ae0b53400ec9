// Tests the public runner with an application that has one of several bugs. Each report must blame the right method.
#include <gmock/gmock.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "raft/env/string_state.h"
#include "simulator/gtest.h"

namespace raftly::sim {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

enum class Bug { kNone, kSaveOmitsJar, kSaveOmitsHiddenField, kLoadAdds, kLateExport, kApply, kRead, kGlobal, kCrash };

// Two jars with ten coins in all. Each command moves one coin. The hidden field `moves` decides the direction.
struct Jars : StateMachine {
  explicit Jars(Bug planted) : bug(planted) {}

  std::string Apply(const Entry& entry) override {
    static std::atomic<int> global = 0;
    if (entry.data.view() != "move") return "";
    if (bug == Bug::kCrash && moves == 3) std::abort();
    if (bug == Bug::kGlobal) salt += ++global;
    const int step = ++moves % 14 < 7 ? 1 : -1;
    left += step;
    if (bug != Bug::kApply || moves != 5) right -= step;
    return "moved";
  }
  std::string Encoded() const {
    return absl::StrCat(left, " ", bug == Bug::kSaveOmitsJar ? 0 : right, " ",
                        bug == Bug::kSaveOmitsHiddenField ? 0 : moves);
  }
  Format format() const override { return {"jars", 1}; }
  std::unique_ptr<StateExporter> Save() override {
    struct Late : StateExporter {
      explicit Late(const Jars& live) : jars(live) {}
      bool Read(size_t, std::string& out) override {
        out += jars.Encoded();
        return false;
      }
      const Jars& jars;
    };
    return bug == Bug::kLateExport ? std::make_unique<Late>(*this) : NewStringStateExporter(Encoded());
  }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override {
    return NewStringStateImporter([this](const std::string& state) {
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
    return HashOf(absl::StrCat(jars.left, " ", jars.right, " ", jars.salt));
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
  std::string Run(Bug bug, RunOptions options = {}) {
    options.pages = pages_;
    std::ostringstream out;
    report_ = RunSeeds(FactoryOf<JarsSimulation>(bug), options, out);
    return absl::StrJoin(absl::StrSplit(out.str(), absl::ByAnyChar(" \n"), absl::SkipEmpty()), " ");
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
  std::ostringstream page;
  page << std::ifstream(report_.failures[0].page).rdbuf();
  for (const std::string& text : {output, page.str()}) {
    for (const char* part :
         {"calls Save() to take a snapshot", "finishes the snapshot at index", "has taken. From now on",
          "breaks an invariant: coins are missing", "Save() followed by Load() does not restore"}) {
      EXPECT_NE(text.find(part), text.npos) << part << "\n" << output;
    }
  }
  EXPECT_THAT(output, ContainsRegex("right -?[0-9]+ 0 !"));
  EXPECT_NE(page.str().find(R"(id="saved-engine" type="text/plain"></script>)"), std::string::npos);
}

TEST_F(Runner, FieldThatSnapshotAndDigestOmitIsBlamedOnTheSnapshot) {
  const std::string output = Run(Bug::kSaveOmitsHiddenField);
  EXPECT_THAT(output, HasSubstr("Save() followed by Load() does not restore"));
  EXPECT_THAT(output, HasSubstr("a field that Digest() does not cover"));
}

TEST_F(Runner, ImporterThatKeepsOldStateIsBlamed) {
  EXPECT_THAT(Run(Bug::kLoadAdds), HasSubstr("Finish() must replace all of the old state"));
}

TEST_F(Runner, ExporterThatSeesLaterEntriesIsBlamed) {
  const std::string output = Run(Bug::kLateExport);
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
  EXPECT_THAT(output, HasSubstr("The state machine and the model disagree"));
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

TEST_F(Runner, FailingSeedFailsTheTestAndNamesTheCommandThatRepeatsIt) {
  const ::testing::AssertionResult result =
      SeedsPass(FactoryOf<JarsSimulation>(Bug::kGlobal), {.first_seed = 3, .pages = pages_, .change_members = false});
  EXPECT_FALSE(result);
  EXPECT_THAT(result.message(), ContainsRegex("reproduce: RAFTLY_SIM='--seed 3 --members never' '?/.*runner_test'? "
                                              "--gtest_filter=Runner.FailingSeedFails"));
}

}  // namespace
}  // namespace raftly::sim
