// Tests the parts of experiments that the lab's sandbox relies on: the latency of all links, the event "core", and the
// actions that make a timer run out and drop a message in flight.
#include <gmock/gmock.h>

#include <map>

#include "chaos/story/story.h"
#include "lab/run/experiment_runner.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;

class Sandbox : public ::testing::Test {
 protected:
  void Add(Action action) { experiment_.actions.push_back(std::move(action)); }

  // Returns the events from the time `from` to the time `to`, both in milliseconds. An empty `type` selects all types.
  std::vector<json> Events(const std::string& type, double from = 0, double to = 1999) const {
    std::vector<json> events;
    const json trace = json::parse(RunExperiment(experiment_).trace);
    for (const json& event : trace.at("events")) {
      if ((type.empty() || event.at("e") == type) && event.at("t") >= from && event.at("t") <= to) {
        events.push_back(event);
      }
    }
    return events;
  }

  // Returns the latest "core" event of each node at the time `ms`.
  std::map<std::string, json> CoresAt(double ms) const {
    std::map<std::string, json> cores;
    for (const json& event : Events("core", 0, ms)) cores[event.at("node")] = event;
    return cores;
  }

  std::string NodeOf(const std::string& alias) const {
    return json::parse(RunExperiment(experiment_).trace).at("cast").at(alias);
  }

  Experiment experiment_ = *ParseExperiment(
      R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 2000, "latency_ms": 15, "trace_cores": true,
          "actions": []})");
};

TEST_F(Sandbox, SettingsSurviveConversionToJson) {
  EXPECT_EQ(*ParseExperiment(ToJson(experiment_).dump()), experiment_);
}

TEST_F(Sandbox, LatencyAppliesToEveryMessageEvenAfterRepairs) {
  Add({.at = 600ms, .what = Action::Type::kHeal, .node = "L"});
  Add({.at = 900ms, .what = Action::Type::kHeal});
  Add({.at = 1200ms, .what = Action::Type::kDelay, .from = "L", .to = "F1", .time = 0ms});
  std::map<uint64_t, double> sent;
  for (const json& event : Events("sent")) sent[event.at("n")] = event.at("t");
  const std::vector<json> arrivals = Events("arrived");
  ASSERT_GT(arrivals.size(), 100);
  for (const json& event : arrivals) EXPECT_NEAR(event.at("t").get<double>() - sent.at(event.at("n")), 16, 1) << event;
}

TEST_F(Sandbox, TracingTheCoresChangesNoOtherEvent) {
  Add({.at = 600ms, .what = Action::Type::kPowerLoss, .node = "L"});
  const auto without_steps = [](std::vector<json> events) {
    for (json& event : events) event.erase("s");
    return events;
  };
  std::vector<json> traced = without_steps(Events(""));
  EXPECT_GT(std::erase_if(traced, [](const json& event) { return event.at("e") == "core"; }), 0);
  experiment_.trace_cores = false;
  EXPECT_EQ(without_steps(Events("")), traced);
}

TEST_F(Sandbox, NodeCampaignsAtItsTracedDeadline) {
  Add({.at = 600ms, .what = Action::Type::kPowerLoss, .node = "L"});
  Add({.at = 1200ms, .what = Action::Type::kIsolate, .node = "leader"});
  std::map<std::string, double> deadlines;
  int timeouts = 0;
  for (const json& event : Events("")) {
    if (event.at("e") == "core") deadlines[event.at("node")] = event.value("deadline", 0.0);
    if (event.at("e") != "campaign" || event.at("role") != "PreCandidate") continue;
    ++timeouts;
    EXPECT_NEAR(event.at("t").get<double>(), deadlines.at(event.at("node")), 0.1) << event;
  }
  EXPECT_GE(timeouts, 4);
}

TEST_F(Sandbox, LeaderTracesNextAndMatchIndexOfEachPeer) {
  Add({.at = 600ms, .what = Action::Type::kIsolate, .node = "F2"});
  Add({.at = 610ms, .what = Action::Type::kPut, .node = "L", .key = "x", .value = "1", .time = 1s});
  const std::string leader = NodeOf("L"), connected = NodeOf("F1"), isolated = NodeOf("F2");

  const json in_flight = CoresAt(620).at(leader);
  const json answered = CoresAt(660).at(leader);

  EXPECT_EQ(in_flight.at("progress").at(connected), json({3, 1}));
  EXPECT_EQ(answered.at("progress").at(connected), json({3, 2}));
  EXPECT_EQ(answered.at("progress").at(isolated).at(1), 1);
  EXPECT_EQ(answered.at("voted_for"), leader);
  EXPECT_FALSE(answered.contains("deadline"));
  EXPECT_FALSE(CoresAt(660).at(connected).contains("progress"));
}

TEST_F(Sandbox, TimeOutStartsOneCampaignAndKeepsTheElectionTimeout) {
  Add({.at = 700ms, .what = Action::Type::kTimeOut, .node = "F1"});
  Add({.at = 700ms, .what = Action::Type::kTimeOut, .node = "F1"});
  for (experiment_.seed = 1; experiment_.seed <= 10; ++experiment_.seed) {
    const std::vector<json> campaigns = Events("campaign", 700);
    ASSERT_EQ(campaigns.size(), 1) << "seed " << experiment_.seed;
    EXPECT_EQ(campaigns[0].at("node"), NodeOf("F1"));
    EXPECT_LT(campaigns[0].at("t"), 706);
    EXPECT_GE(CoresAt(706).at(NodeOf("F1")).at("deadline"), 850);
  }
}

TEST_F(Sandbox, TimeOutElectsTheNodeUnderTheRulesOfThePaper) {
  experiment_.off = {"pre_vote", "stickiness"};
  Add({.at = 700ms, .what = Action::Type::kTimeOut, .node = "F2"});
  EXPECT_TRUE(CoresAt(760).at(NodeOf("F2")).contains("progress"));
  std::string story;
  for (const StoryStep& step : TellStory(experiment_, RunExperiment(experiment_)).steps) story += step.text;
  EXPECT_THAT(story, ::testing::HasSubstr("The election timer of " + NodeOf("F2") + " runs out early."));
}

TEST_F(Sandbox, TimeOutHasNoEffectOnALeaderOrACrashedNode) {
  Add({.at = 600ms, .what = Action::Type::kPowerLoss, .node = "F1"});
  Add({.at = 700ms, .what = Action::Type::kTimeOut, .node = "F1"});
  Add({.at = 700ms, .what = Action::Type::kTimeOut, .node = "L"});
  EXPECT_THAT(Events("role", 600), ::testing::IsEmpty());
}

TEST_F(Sandbox, MessageInFlightCanBeDropped) {
  const json message = Events("sent", 600).front();
  const double sent = message.at("t");
  const std::vector<json> past = Events("", 0, sent + 4);
  Add({.at = std::chrono::milliseconds(static_cast<int64_t>(sent) + 6),
       .what = Action::Type::kDropMessage,
       .number = message.at("n")});

  const std::vector<json> lost = Events("lost");

  ASSERT_EQ(lost.size(), 1);
  EXPECT_EQ(lost[0].at("n"), message.at("n"));
  EXPECT_EQ(lost[0].at("why"), "dropped");
  for (const json& event : Events("arrived")) EXPECT_NE(event.at("n"), message.at("n"));
  EXPECT_EQ(Events("", 0, sent + 4), past);
}

TEST_F(Sandbox, LongerRunWithAnotherActionHasTheSamePast) {
  Add({.at = 600ms, .what = Action::Type::kPowerLoss, .node = "L"});
  const std::vector<json> past = Events("", 0, 1500);
  experiment_.duration = 4s;
  Add({.at = 1500ms + 1us, .what = Action::Type::kTimeOut, .node = "F1"});
  EXPECT_EQ(Events("", 0, 1500), past);
}

}  // namespace
}  // namespace raftly
