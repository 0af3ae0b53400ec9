// Tests lab experiments that change the cluster's members or delete a node's data directory. Checks the effects and the
// recorded events.
#include <gmock/gmock.h>

#include "absl/strings/str_cat.h"
#include "chaos/story/shrink.h"
#include "lab/course/catalogue.h"
#include "lab/run/experiment_runner.h"
#include "raftly/advanced/protections.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

Experiment Parsed(const std::string& cluster, const std::string& actions) {
  auto experiment = ParseExperiment(
      absl::StrCat(R"({"format": 1, "seed": 1, "duration_ms": 3000, )", cluster, R"(, "actions": [)", actions, "]}"));
  EXPECT_TRUE(experiment.ok()) << experiment.status();
  return *std::move(experiment);
}

std::vector<json> EventsOf(const LabResult& result, const std::string& kind, const std::string& node = {}) {
  std::vector<json> events;
  const json document = json::parse(result.trace);
  for (const json& event : document.at("events")) {
    if (event.at("e") == kind && (node.empty() || event.value("node", "") == node)) events.push_back(event);
  }
  return events;
}
std::vector<std::string> VotersOf(const json& event) { return event.at("voters").get<std::vector<std::string>>(); }

constexpr const char* kTakeIn = R"({"at_ms": 400, "do": "start", "node": "n4"},
  {"at_ms": 500, "do": "member", "node": "L", "learn": ["n4"], "promote": true},
  {"at_ms": 1500, "do": "put", "node": "leader", "key": "k", "value": "v"})";

TEST(MembershipActions, ASpareIsAddedAsLearnerAndThenPromoted) {
  const LabResult result = RunExperiment(Parsed(R"("nodes": 3, "spares": 1)", kTakeIn));
  EXPECT_FALSE(result.has_violation());
  const std::vector<json> known = EventsOf(result, "members", "n4");
  ASSERT_FALSE(known.empty());
  EXPECT_THAT(known.front().at("learners"), ElementsAre("n4"));
  EXPECT_THAT(VotersOf(known.back()), ElementsAre("n1", "n2", "n3", "n4"));
  EXPECT_FALSE(known.back().contains("outgoing")) << "the joint configuration has ended";
  const std::vector<json> change = EventsOf(result, "change");
  ASSERT_THAT(change, SizeIs(1));
  EXPECT_EQ(change[0].at("outcome"), "ok");
  EXPECT_EQ(change[0].at("action"), 1);
}

TEST(MembershipActions, RemovingTheLeaderLeadsToANewLeader) {
  const LabResult result = RunExperiment(
      Parsed(R"("nodes": 3, "members_change": true)", R"({"at_ms": 500, "do": "member", "node": "L", "leave": ["L"]},
             {"at_ms": 1500, "do": "put", "node": "leader", "key": "k", "value": "v"})"));
  EXPECT_FALSE(result.has_violation());
  EXPECT_EQ(result.summary.acknowledged, 1u);
  EXPECT_EQ(result.summary.leader_changes, 2u);
  EXPECT_THAT(VotersOf(EventsOf(result, "members").back()), SizeIs(2));
}

TEST(MembershipActions, TheTraceShowsWhyAChangeWasRejected) {
  const LabResult result =
      RunExperiment(Parsed(R"("nodes": 3, "spares": 1)", R"({"at_ms": 500, "do": "member", "node": "L", "vote": ["n4"]},
             {"at_ms": 600, "do": "member", "node": "F1", "leave": ["F2"]},
             {"at_ms": 700, "do": "crash", "node": "F1"}, {"at_ms": 700, "do": "member", "node": "F1", "leave": ["L"]},
             {"at_ms": 800, "do": "member", "node": "L", "leave": ["n1", "n2", "n3"]})"));
  EXPECT_FALSE(result.has_violation());
  EXPECT_THAT(EventsOf(result, "members"), IsEmpty());
  std::vector<std::string> why;
  for (const json& change : EventsOf(result, "change")) why.push_back(change.at("why"));
  EXPECT_THAT(why,
              ElementsAre(HasSubstr("n4 cannot become a voter before it has caught up"), HasSubstr("not the leader"),
                          "the node is down", "the cluster would have no voters left"));
}

TEST(MembershipActions, AChangeThatNamesTheLeaderIsSkippedIfThereIsNone) {
  const LabResult result =
      RunExperiment(Parsed(R"("nodes": 3, "spares": 1)",
                           R"({"at_ms": 1, "do": "member", "node": "n1", "learn": ["n4"], "leave": ["leader"]})"));
  EXPECT_THAT(result.trace, HasSubstr("not done: there is no leader"));
  EXPECT_THAT(EventsOf(result, "change"), IsEmpty());
}

// The experiment adds n4 and n5 to the cluster, but never starts them. This is no violation, because RunExperiment()
// starts all members itself before it checks the guarantees at the end of the run.
TEST(MembershipActions, AddingNodesThatAreNotRunningViolatesNoGuarantee) {
  const LabResult result = RunExperiment(
      Parsed(R"("nodes": 3, "spares": 2)", R"({"at_ms": 500, "do": "member", "node": "L", "learn": ["n4", "n5"]})"));
  for (const LabVerdict& verdict : result.verdicts) EXPECT_TRUE(verdict.holds()) << verdict.finding.text;
}

TEST(LoseDirectory, RestartsARunningNodeButNotAStoppedOne) {
  const LabResult result =
      RunExperiment(Parsed(R"("nodes": 3)", R"({"at_ms": 500, "do": "put", "node": "L", "key": "k", "value": "v"},
             {"at_ms": 600, "do": "lose_directory", "node": "F1"},
             {"at_ms": 1500, "do": "crash", "node": "F2"}, {"at_ms": 1510, "do": "lose_directory", "node": "F2"})"));
  // Two of three nodes have lost their data, so the cluster must stop. It must not violate any other guarantee.
  for (const LabVerdict& verdict : result.verdicts) {
    EXPECT_EQ(verdict.holds(), verdict.checker != "agreement") << verdict.checker;
  }
  const json lost = json::parse(result.trace).at("events");
  std::vector<std::string> what;
  for (const json& event : lost) {
    if (event.at("e") == "process" && event.at("t") >= 600 && event.at("t") < 3000) what.push_back(event.at("what"));
  }
  EXPECT_THAT(what, ElementsAre("killed", "lost_directory", "started", "killed", "lost_directory"))
      << "a node that was down must stay down";
}

// An incarnation is the id of a node's data directory. A node that loses its directory gets a new incarnation, and can
// rejoin the cluster only through a membership change.
TEST(LoseDirectory, ANewIncarnationJoinsThroughAMembershipChange) {
  const std::string lose = R"({"at_ms": 500, "do": "put", "node": "L", "key": "k", "value": "v"},
    {"at_ms": 800, "do": "lose_directory", "node": "F1"})";
  const std::string replace = R"(, {"at_ms": 1200, "do": "member", "node": "leader", "replace": "F1"})";
  const std::string cluster = R"("nodes": 3, "members_change": true)";
  const auto applied = [](const LabResult& result, const std::string& node) {
    size_t after = 0;
    for (const json& event : EventsOf(result, "apply", node)) {
      after += event.at("t") > 800 && event.at("t") < 3000 ? 1u : 0u;
    }
    return after;
  };
  const LabResult alone = RunExperiment(Parsed(cluster, lose));
  const LabResult replaced = RunExperiment(Parsed(cluster, lose + replace));
  EXPECT_FALSE(alone.has_violation()) << "at the end of a run, the runner replaces lost incarnations";
  EXPECT_FALSE(replaced.has_violation());
  const std::string wiped = EventsOf(replaced, "process").back().at("node");
  EXPECT_EQ(applied(alone, wiped), 0u);
  EXPECT_GT(applied(replaced, wiped), 0u);
  EXPECT_THAT(VotersOf(EventsOf(replaced, "members").back()), SizeIs(3));
}

TEST(MembershipActions, AreRepeatableAndDoNotChangeEarlierEvents) {
  const Experiment experiment = Parsed(R"("nodes": 3, "spares": 1)", kTakeIn);
  const LabResult once = RunExperiment(experiment);
  EXPECT_EQ(RunExperiment(experiment).trace, once.trace);
  Experiment fork = experiment;
  fork.actions.insert(fork.actions.begin() + 2, {.at = std::chrono::milliseconds(1200),
                                                 .what = Action::Type::kMember,
                                                 .node = "leader",
                                                 .leave = {"F1"},
                                                 .time = std::chrono::seconds(1)});
  const LabResult other = RunExperiment(fork);
  const auto past = [](const LabResult& result) {
    std::vector<json> events = EventsOf(result, "sent");
    std::erase_if(events, [](const json& event) { return event.at("t") > 1199; });
    return events;
  };
  EXPECT_GT(past(once).size(), 20u);
  EXPECT_EQ(past(other), past(once));
  EXPECT_FALSE(other.has_violation());
}

// Runs the failure scenario named `incident`. Returns "" if the cluster withstands it, or else a description of the
// problem. All Raft safety rules are on, except those that a mutation test has turned off.
std::string AnomalyOfIncident(const char* incident) {
  Experiment experiment = FindIncident(incident)->document.experiment;
  const Protections protections = ProtectionsUnderTest();
  for (const Protection& protection : AllProtections()) {
    if (!(protections.*(protection.is_on))) experiment.off.emplace_back(protection.name);
  }
  return UnmetExpectation(*FindIncident(incident), true, RunExperiment(experiment));
}

TEST(MemberIncidents, MembershipChangesOfTwoLeadersViolateNoGuarantee) {
  EXPECT_THAT(AnomalyOfIncident("single-server-change"), IsEmpty());
}
TEST(MemberIncidents, NodesThatLostTheirDataDirectoryElectNoLeader) {
  EXPECT_THAT(AnomalyOfIncident("amnesiac-voter"), IsEmpty());
}
TEST(MemberIncidents, ARemovedNodeDoesNotDeposeTheLeader) {
  EXPECT_THAT(AnomalyOfIncident("removed-unaware"), IsEmpty());
}

TEST(MemberIncidents, ShrinkToFewerActionsWithTheSameViolation) {
  for (const char* name : {"single-server-change", "amnesiac-voter"}) {
    const Experiment experiment = Unprotected(FindIncident(name)->document);
    const auto shrunk = Shrink(experiment, RunExperiment);
    ASSERT_TRUE(shrunk.ok()) << shrunk.status();
    EXPECT_EQ(shrunk->checker, "durability") << name;
    EXPECT_LT(shrunk->experiment.actions.size(), experiment.actions.size()) << name;
    EXPECT_TRUE(RunExperiment(shrunk->experiment).has_violation());
    EXPECT_FALSE(RunExperiment(FindIncident(name)->document.experiment).has_violation());
  }
}

}  // namespace
}  // namespace raftly
