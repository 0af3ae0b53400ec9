// Tests that the lab's verdicts are true: they report outages and lost writes, their evidence leads to the events that
// matter, and they blame the cluster only for what it could have avoided.
#include <gmock/gmock.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/story/story.h"
#include "lab/course/catalogue.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

Experiment WithoutProtection(const char* incident) { return Unprotected(FindIncident(incident)->document); }

Experiment ThreeNodes(const std::string& fields, const std::vector<std::string>& actions) {
  const auto experiment = ParseExperiment(absl::StrCat(R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 4000, )",
                                                       fields, R"("actions": [)", absl::StrJoin(actions, ","), "]}"));
  EXPECT_TRUE(experiment.ok()) << experiment.status();
  return *experiment;
}

// Returns `actions` plus a write to `node` every 200 ms, starting at 700 ms.
std::vector<std::string> WithSteadyWrites(const char* node, std::vector<std::string> actions) {
  for (int ms = 700; ms < 3800; ms += 200) {
    actions.push_back(absl::StrCat(R"({"at_ms": )", ms, R"(, "do": "put", "key": "k", "timeout_ms": 100, "value": "v)",
                                   ms, R"(", "node": ")", node, "\"}"));
  }
  return actions;
}

Finding FindingBy(const LabResult& result, const std::string& checker) {
  for (const LabVerdict& verdict : result.verdicts) {
    if (verdict.checker == checker) return verdict.finding;
  }
  ADD_FAILURE() << "there is no verdict of " << checker;
  return {};
}

// Returns the types of the events that prove a lost write. Uses an event's field `what` instead if it has one.
std::vector<std::string> EvidenceOfLoss(const LabResult& result) {
  const nlohmann::json events = nlohmann::json::parse(result.trace).at("events");
  std::vector<std::string> types;
  for (const size_t position : FindingBy(result, "durability").events) {
    types.push_back(events.at(position).value("what", events.at(position).value("e", "")));
  }
  return types;
}

TEST(Verdicts, LostWritesAreCountedEvenIfTheNodesNeverAgree) {
  // Without the record of the log's end, the nodes take the bad sector for a torn write, and go on.
  Experiment experiment = WithoutProtection("latent-sector-error");
  experiment.off.push_back("record_log_end");
  const LabResult result = RunExperiment(experiment);
  EXPECT_THAT(FindingBy(result, "agreement").text, HasSubstr("did not recover"));
  EXPECT_EQ(result.summary.lost, 1u);
}

TEST(Verdicts, LostWritesAreNotCountedWhileNodesWaitForARepair) {
  EXPECT_EQ(RunExperiment(WithoutProtection("latent-sector-error")).summary.lost, std::nullopt);
}

TEST(Verdicts, AnOutageIsDamageIfAHealthyMajorityExisted) {
  const LabResult result = RunExperiment(WithoutProtection("deaf-leader"));
  EXPECT_EQ(result.summary.acknowledged, 1u);
  EXPECT_EQ(result.summary.unknown, 15u);
  EXPECT_EQ(result.summary.without_write, 2950ms);
  EXPECT_EQ(FindingBy(result, "availability").text,
            "Unavailable: clients waited 19 election timeouts (2950 ms) although a healthy majority existed.");
}

TEST(Verdicts, AnOutageIsNoViolationWithoutAHealthyMajority) {
  std::vector<std::string> slow_links;
  for (const char* link : {R"("n1", "to": "n2")", R"("n2", "to": "n3")", R"("n3", "to": "n1")"}) {
    slow_links.push_back(absl::StrCat(R"({"at_ms": 600, "do": "delay", "ms": 5000, "from": )", link, "}"));
  }
  const std::vector<std::string> crashes = {R"({"at_ms": 600, "do": "crash", "node": "n1"})",
                                            R"({"at_ms": 600, "do": "crash", "node": "n2"})"};
  for (const auto& faults : {crashes, slow_links}) {
    const LabResult result = RunExperiment(ThreeNodes("", WithSteadyWrites("leader", faults)));
    EXPECT_GE(result.summary.without_write, 3s);
    EXPECT_FALSE(result.has_violation());
  }
}

TEST(Verdicts, ClientsThatInsistOnTheWrongNodeCauseNoViolation) {
  const LabResult result =
      RunExperiment(ThreeNodes("", WithSteadyWrites("L", {R"({"at_ms": 600, "do": "isolate", "node": "L"})"})));
  EXPECT_EQ(result.summary.acknowledged, 0u);
  EXPECT_FALSE(result.has_violation());
}

TEST(Verdicts, TwoFailuresWithALongPauseBetweenThemAreNoOutage) {
  const LabResult result =
      RunExperiment(ThreeNodes("", {R"({"at_ms": 10, "do": "put", "node": "leader", "key": "k", "value": "early"})",
                                    R"({"at_ms": 3000, "do": "power_loss", "node": "leader"})",
                                    R"({"at_ms": 3001, "do": "put", "node": "leader", "key": "k", "value": "late"})"}));
  EXPECT_EQ(result.summary.failed, 2u);
  EXPECT_EQ(result.summary.without_write, 0ms);
  EXPECT_FALSE(result.has_violation());
}

TEST(Verdicts, EveryAttemptHasACallAndAnAnswer) {
  const LabResult result = RunExperiment(ThreeNodes(
      "",
      {R"({"at_ms": 120, "do": "put", "node": "leader", "key": "k", "value": "v", "retries": 5})",
       R"({"at_ms": 600, "do": "pause", "node": "L"})", R"({"at_ms": 610, "do": "get", "node": "L", "key": "k"})"}));
  std::vector<std::string> told;
  for (const TraceEvent& event : result.events) {
    if (event.type == EventType::kClosing) break;
    if (event.type == EventType::kCall)
      told.push_back(absl::StrCat("client ", event.Get(field::kClient), " to ", event.Get(field::kNode)));
    if (event.type == EventType::kAnswer) told.push_back(event.Get(field::kText));
  }
  EXPECT_THAT(told, ElementsAre("client 1 to ", "refused", "client 1 to ", "refused", "client 1 to n3", "OK",
                                "client 2 to n3", "no answer"));
  EXPECT_EQ(result.summary.lost, 0u) << "a retried write is in the log with its idempotency key";
}

TEST(Verdicts, TheEvidenceOfALossEndsWithTheRemovalOfTheLastCopy) {
  EXPECT_THAT(EvidenceOfLoss(RunExperiment(WithoutProtection("ack-before-quorum"))),
              ElementsAre("call", "answer", "cut"));
  EXPECT_THAT(EvidenceOfLoss(RunExperiment(WithoutProtection("ack-before-fsync"))),
              ElementsAre("call", "answer", "power_lost", "recovered"));
  const std::string isolate = R"({"at_ms": 600, "do": "isolate", "node": "L"})";
  const std::string append = R"({"at_ms": 620, "do": "append", "node": "L", "key": "k", "value": "v"})";
  const std::string heal = R"({"at_ms": 3900, "do": "heal"})";
  const LabResult wiped =
      RunExperiment(ThreeNodes(R"("off": ["quorum_commit"], "members_change": true, )",
                               {isolate, append, R"({"at_ms": 1500, "do": "lose_directory", "node": "L"})", heal}));
  EXPECT_THAT(EvidenceOfLoss(wiped), ElementsAre("call", "answer", "lost_directory"));
}

TEST(Verdicts, SnapshotsNeitherHideNorInventLostWrites) {
  const std::vector<std::string> actions = WithSteadyWrites(
      "leader", {R"({"at_ms": 600, "do": "isolate", "node": "L"})", R"({"at_ms": 3900, "do": "heal"})"});
  const std::string fields = R"("snapshot_bytes": 300, "off": ["check_quorum")";
  EXPECT_EQ(RunExperiment(ThreeNodes(fields + "], ", actions)).summary.lost, 0u);
  const LabResult unprotected = RunExperiment(ThreeNodes(fields + R"(, "quorum_commit"], )", actions));
  EXPECT_EQ(unprotected.summary.lost, 1u);
  EXPECT_THAT(EvidenceOfLoss(unprotected), ElementsAre("call", "answer", "base"));
}

TEST(Verdicts, AWriteThatOneNodeHasCorruptedIsNotCountedAsLost) {
  const LabResult result = RunExperiment(WithoutProtection("bit-rot"));
  EXPECT_THAT(FindingBy(result, "durability").text, HasSubstr("is not in the log of"));
  EXPECT_EQ(result.summary.lost, 0u);
}

TEST(Verdicts, TheSafetyCheckerNamesTheClientsWriteRatherThanTheFirstNoOp) {
  EXPECT_THAT(FindingBy(RunExperiment(WithoutProtection("ack-before-quorum")), "raft-safety").text,
              HasSubstr("committed index 2"));
}

TEST(Verdicts, UseTheSameClientNumbersAsTheStory) {
  const Experiment experiment = WithoutProtection("stale-read");
  const LabResult result = RunExperiment(experiment);
  const Story story = TellStory(experiment, result);
  EXPECT_THAT(FindingBy(result, "linearizability").text, HasSubstr("client 3 get account"));
  EXPECT_THAT(story.steps.at(story.verdicts.front().steps.back()).text, HasSubstr("Client 3 asks"));
}

TEST(Verdicts, ALeaderThatIsDeposedByEachNewFaultIsNotUnstable) {
  std::vector<std::string> actions;
  for (int ms = 600; ms < 3600; ms += 700) {
    actions.push_back(absl::StrCat(R"({"do": "isolate", "node": "n1", "at_ms": )", ms, "}"));
    actions.push_back(absl::StrCat(R"({"do": "heal", "at_ms": )", ms + 450, "}"));
  }
  const LabResult result = RunExperiment(ThreeNodes(R"("off": ["pre_vote", "stickiness"], )", actions));
  EXPECT_GE(result.summary.leader_changes, 4u);
  EXPECT_THAT(FindingBy(result, "stable-leader").text, IsEmpty());
}

}  // namespace
}  // namespace raftly
