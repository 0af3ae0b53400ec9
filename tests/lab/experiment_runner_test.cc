// Tests running lab experiments. The same experiment must always give the same trace of events. Editing one of its
// steps must not change earlier events. A check's verdict must refer to the events that prove it.
#include "lab/run/experiment_runner.h"

#include <gmock/gmock.h>

#include "lab/course/catalogue.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using ::testing::HasSubstr;

constexpr const char* kBusy = R"({"format": 1, "nodes": 5, "seed": 3, "duration_ms": 3000, "actions": [
  {"at_ms": 400, "do": "put", "node": "L", "key": "k", "value": "v1"},
  {"at_ms": 500, "do": "append", "node": "F1", "key": "list", "value": "a"},
  {"at_ms": 510, "do": "append", "node": "leader", "key": "list", "value": "b"},
  {"at_ms": 520, "do": "add", "node": "leader", "key": "n", "number": 4},
  {"at_ms": 600, "do": "delay", "from": "L", "to": "F1", "ms": 20},
  {"at_ms": 600, "do": "loss", "from": "L", "to": "F2", "percent": 50},
  {"at_ms": 600, "do": "duplicate", "from": "L", "to": "F3", "percent": 50},
  {"at_ms": 700, "do": "pause", "node": "F4"},
  {"at_ms": 800, "do": "power_loss", "node": "L"},
  {"at_ms": 900, "do": "slow_disk", "node": "F1", "ms": 30},
  {"at_ms": 1000, "do": "resume", "node": "F4"},
  {"at_ms": 1300, "do": "put", "node": "leader", "key": "k", "value": "v2"},
  {"at_ms": 1400, "do": "start"},
  {"at_ms": 1500, "do": "clock_skew", "node": "F1", "ppm": 100000},
  {"at_ms": 1600, "do": "fail_sync", "node": "F2"},
  {"at_ms": 1900, "do": "crash", "node": "F3"},
  {"at_ms": 2000, "do": "flip_bit", "node": "F3"},
  {"at_ms": 2100, "do": "start"},
  {"at_ms": 2200, "do": "full_disk", "node": "leader", "full": true},
  {"at_ms": 2250, "do": "put", "node": "leader", "key": "k", "value": "v3"},
  {"at_ms": 2300, "do": "heal"},
  {"at_ms": 2900, "do": "get", "node": "leader", "key": "k"}]})";

Experiment Parsed(std::string_view text) {
  auto experiment = ParseExperiment(text);
  EXPECT_TRUE(experiment.ok()) << experiment.status();
  return *std::move(experiment);
}
std::vector<std::string> EventsUpTo(const std::string& trace, double ms) {
  std::vector<std::string> events;
  const json document = json::parse(trace);
  for (const json& event : document.at("events")) {
    if (event.at("t").get<double>() <= ms && event.at("e") != "action") events.push_back(event.dump());
  }
  return events;
}

TEST(Lab, ManyFaultsViolateNoGuaranteeWithAllProtectionsOn) {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    Experiment experiment = Parsed(kBusy);
    experiment.seed = seed;
    const LabResult result = RunExperiment(experiment);
    for (const LabVerdict& verdict : result.verdicts) {
      EXPECT_TRUE(verdict.holds()) << "seed " << seed << ": " << verdict.checker << ": " << verdict.finding.text;
    }
  }
}

TEST(Lab, FullDisksAcceptADelete) {
  Experiment experiment = FindIncident("disk-full")->document.experiment;
  experiment.actions.back().what = Action::Type::kDelete;
  const json trace = json::parse(RunExperiment(experiment).trace);
  std::vector<std::string> outcomes;
  for (const json& event : trace.at("events")) {
    const double ms = event.at("t").get<double>();
    if (event.at("e") == "answer" && ms >= 2600 && ms < 3000) outcomes.push_back(event.value("why", "ok"));
  }
  EXPECT_THAT(outcomes, ::testing::ElementsAre("the disk is full", "ok")) << "a put, and then the delete";
}

TEST(Lab, EqualDocumentsGiveEqualTraces) {
  const Experiment experiment = Parsed(kBusy);
  EXPECT_EQ(RunExperiment(experiment).trace, RunExperiment(experiment).trace);
  Experiment other = experiment;
  other.seed = 4;
  EXPECT_NE(RunExperiment(experiment).trace, RunExperiment(other).trace);
}

// In the lab's web page, users can edit a step of an experiment, such as a crash, and resume the run from there. This
// works only if the events before that step stay the same.
TEST(Lab, ChangingAnActionDoesNotChangeEarlierEvents) {
  const Experiment experiment = Parsed(kBusy);
  const std::string trace = RunExperiment(experiment).trace;
  for (size_t at = 0; at < experiment.actions.size(); ++at) {
    const double before = static_cast<double>(experiment.actions[at].at.count()) / 1e6 - 0.001;
    Experiment without = experiment;
    without.actions.erase(without.actions.begin() + static_cast<std::ptrdiff_t>(at));
    EXPECT_EQ(EventsUpTo(RunExperiment(without).trace, before), EventsUpTo(trace, before)) << "without action " << at;
    Experiment with = experiment;
    with.actions.insert(with.actions.begin() + static_cast<std::ptrdiff_t>(at),
                        {.at = experiment.actions[at].at, .what = Action::Type::kIsolate, .node = "n2"});
    EXPECT_EQ(EventsUpTo(RunExperiment(with).trace, before), EventsUpTo(trace, before))
        << "with another action before action " << at;
  }
}

TEST(Lab, ALongerDurationDoesNotChangeEarlierEvents) {
  Experiment experiment = Parsed(kBusy);
  const std::string trace = RunExperiment(experiment).trace;
  experiment.duration = 5s;
  EXPECT_EQ(EventsUpTo(RunExperiment(experiment).trace, 2999), EventsUpTo(trace, 2999));
}

TEST(Lab, ATraceShowsWhetherEachMessageArrivedOrWasLost) {
  const json document = json::parse(RunExperiment(Parsed(kBusy)).trace);
  std::map<uint64_t, int> fates;
  uint64_t last = 0;
  double t = 0;
  for (const json& event : document.at("events")) {
    EXPECT_GE(event.at("t").get<double>(), t);
    t = event.at("t").get<double>();
    if (event.at("e") == "sent") {
      EXPECT_EQ(event.at("n").get<uint64_t>(), ++last);
      fates[last] = 0;
      EXPECT_TRUE(!event.contains("answers") || fates.contains(event.at("answers").get<uint64_t>()));
    }
    if (event.at("e") == "arrived" || event.at("e") == "lost") ++fates[event.at("n").get<uint64_t>()];
  }
  size_t open = 0;
  for (const auto& [number, times] : fates) open += times == 0 ? 1 : 0;
  EXPECT_GT(fates.size(), 100u);
  EXPECT_LT(open, 20u) << "every message must arrive or be lost, except those in flight at the end";
  EXPECT_EQ(document.at("nodes").size(), 5u);
  EXPECT_EQ(document.at("summary").at("damage"), false);
}

TEST(Lab, DropMessageLosesTheMessageWithTheGivenNumber) {
  Experiment experiment = Parsed(kBusy);
  const json document = json::parse(RunExperiment(experiment).trace);
  uint64_t number = 0;
  for (const json& event : document.at("events")) {
    if (number == 0 && event.at("e") == "sent" && event.at("t").get<double>() > 450) number = event.at("n");
  }
  ASSERT_GT(number, 0u);
  experiment.actions.insert(experiment.actions.begin() + 1,
                            {.at = 450ms, .what = Action::Type::kDropMessage, .number = static_cast<int64_t>(number)});
  bool lost = false;
  const json dropped = json::parse(RunExperiment(experiment).trace);
  for (const json& event : dropped.at("events")) {
    lost = lost || (event.at("e") == "lost" && event.at("n") == number && event.at("why") == "dropped");
  }
  EXPECT_TRUE(lost);
}

TEST(Lab, AnActionOnTheLeaderIsSkippedIfThereIsNone) {
  const LabResult result = RunExperiment(Parsed(
      R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 50, "actions": [{"at_ms": 1, "do": "crash", "node": "L"}]})"));
  EXPECT_THAT(result.trace, HasSubstr("not done: there is no leader"));
  EXPECT_FALSE(result.has_violation());
}

TEST(Lab, ATraceNumbersItsStepsAndRecordsEveryTermAndSync) {
  const LabResult result = RunExperiment(Parsed(kBusy));
  const json document = json::parse(result.trace);
  std::map<uint64_t, double> time_of_step;
  std::map<std::string, uint64_t> terms;
  std::map<std::string, std::pair<uint64_t, std::string>> durable_votes;
  std::vector<json> grants;
  for (const json& event : document.at("events")) {
    const uint64_t step = event.at("s");
    if (!time_of_step.empty() && step > time_of_step.rbegin()->first) {
      // An acknowledgement waits for the disk, so its sender may have reached a later term meanwhile.
      for (const json& grant : std::exchange(grants, {})) EXPECT_GE(terms[grant.at("from")], grant.at("term")) << grant;
    }
    EXPECT_EQ(time_of_step.try_emplace(step, event.at("t")).first->second, event.at("t"));
    EXPECT_EQ(time_of_step.rbegin()->first, step);
    if (event.at("e") == "term" || event.at("e") == "recovered") terms[event.at("node")] = event.at("term");
    if (event.at("e") == "durable") durable_votes[event.at("node")] = {event.at("term"), event.at("voted_for")};
    if (event.at("e") == "sent" && event.at("kind") == "appended") grants.push_back(event);
    if (event.at("e") == "role" && event.at("role") == "Leader") {
      const std::pair<uint64_t, std::string> vote = {event.at("term"), event.at("node")};
      EXPECT_GE(
          std::count_if(durable_votes.begin(), durable_votes.end(), [&](auto& one) { return one.second == vote; }), 2);
    }
  }
  EXPECT_EQ(document.at("cast").size(), 5u);
}

TEST(Lab, ASnapshotActionTakesASnapshotThatTheNodeLoadsAtItsNextStart) {
  const auto experiment = ParseExperiment(
      R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 1500, "snapshot_bytes": 100000, "actions": [
        {"at_ms": 500, "do": "put", "node": "L", "key": "k", "value": "v"},
        {"at_ms": 600, "do": "snapshot", "node": "F1"},
        {"at_ms": 800, "do": "crash", "node": "F1"}, {"at_ms": 900, "do": "start", "node": "F1"}]})");
  ASSERT_TRUE(experiment.ok()) << experiment.status();
  const LabResult result = RunExperiment(*experiment);
  EXPECT_FALSE(result.has_violation());
  EXPECT_THAT(result.trace, HasSubstr("\"state\":{\"k\":\"v\"}")) << "the restarted node loads the snapshot";
}

TEST(ExperimentSpeeds, AreSavedAndChangeTheRun) {
  const auto usual = EventsUpTo(RunExperiment(Parsed(kBusy)).trace, 1000);
  const json fields = {
      {"link_bytes_per_second", 10'000}, {"disk_bytes_per_second", 10'000}, {"ordered_connections", true}};
  for (const auto& field : fields.items()) {
    json document = json::parse(kBusy);
    document[field.key()] = field.value();
    const Experiment saved = Parsed(ToJson(Parsed(document.dump())).dump());
    EXPECT_NE(EventsUpTo(RunExperiment(saved).trace, 1000), usual) << field.key();
  }
}

}  // namespace
}  // namespace raftly
