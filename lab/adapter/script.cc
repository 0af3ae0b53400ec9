#include "lab/adapter/script.h"

#include <algorithm>
#include <initializer_list>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "base/parse_number.h"
#include "chaos/trace/result.h"
#include "raftly/sim/random.h"

namespace raftly::foreign {
namespace {

using namespace std::chrono_literals;
using Type = Action::Type;

// The first seeds use only three nodes and the simplest situations, so that a frequent violation gets the simplest
// story.
constexpr uint64_t kSmallSeeds = 20;

// All times in this class are in percent of the usual duration of an election.
class ScriptGenerator {
 public:
  ScriptGenerator(uint64_t seed, const Greeting& greeting) : greeting_(greeting), random_(Mix64(seed)) {
    experiment_.seed = seed;
    experiment_.nodes = seed <= kSmallSeeds ? kMinNodes : OneOf({3, 3, 3, 3, 4, 5});
    experiment_.timings.election_timeout = greeting.election;
    experiment_.timings.heartbeat = greeting.election / 10;
  }

  Script Generate() {
    Script script;
    const auto snapshot_every = OneOf<uint64_t>({0, 4, 10});
    if (greeting_.can_snapshot) script.snapshot_every = snapshot_every;
    if (!greeting_.connections) {
      const auto [percent, delay] = OneOf<std::pair<int, int>>({{10, 800}, {25, 400}, {40, 100}, {30, 10}});
      script.late_percent = percent;
      script.late_by = std::chrono::floor<std::chrono::milliseconds>(TimeOf(delay));
    }
    // Each seed leaves out some kinds of faults, so that the others occur more often in a row.
    std::vector<Type> faults;
    for (const Type fault : {Type::kIsolate, Type::kIsolate, Type::kPartition, Type::kCrash, Type::kCrash}) {
      if (random_.Chance(700) && (fault != Type::kCrash || greeting_.can_restart)) faults.push_back(fault);
    }
    if (experiment_.seed > kSmallSeeds) {
      if (!greeting_.connections && random_.Chance(400)) faults.push_back(Type::kCut);
      if (random_.Chance(250) && greeting_.can_duplicate) script.duplicate_percent = 10;
      // A correct library applies a write twice if the network duplicates the message that forwards it to the leader.
      writes_to_any_node_ = random_.Chance(400) && script.duplicate_percent == 0;
    }
    if (faults.empty()) faults = {Type::kIsolate};
    int time = 250;
    for (int rounds = OneOf({6, 12}); rounds > 0 && TimeOf(time + 300) <= kMaxExperimentDuration; --rounds) {
      AddWrites(time + OneOf({-50, -12, -3}));
      AddWrites(time + OneOf({-2, -1, 1}));
      const Type fault = faults[random_.Below(faults.size())];
      fault == Type::kCrash ? AddCrash(time) : AddCut(time, fault);
      time += OneOf({30, 100, 150, 250});
    }
    std::ranges::stable_sort(experiment_.actions, {}, &Action::at);
    experiment_.duration = experiment_.actions.back().at + greeting_.election;
    script.experiment = experiment_;
    return script;
  }

 private:
  void AddWrites(int time) {
    const Duration pause = TimeOf(1) / OneOf({1, 5});
    for (int i = 0, count = OneOf({0, 1, 2, 5}); i < count; ++i) {
      Action& put = Add(time, Type::kPut, writes_to_any_node_ && random_.Chance(500) ? AnyNode() : "leader");
      put.at += i * pause;
      put.key = "x";
      put.value = absl::StrCat(++writes_);
      put.time = 1s;  // The format requires a timeout, but the lab waits for an answer until the run ends.
    }
  }

  void AddCrash(int time) {
    Add(time, Type::kCrash, Victim());
    if (random_.Chance(150)) {
      for (const NodeId& node : IdsOf(experiment_)) Add(time, Type::kCrash, node);
    } else if (random_.Chance(150)) {
      Add(time, Type::kCrash, AnyNode());
    }
    Add(time + OneOf({1, 1, 100, 200}), Type::kStart);
  }

  void AddCut(int time, Type fault) {
    Add(time, Type::kHeal);
    if (fault == Type::kCut) return AddOneWayCuts(time);
    Action& cut = Add(time, fault, fault == Type::kIsolate ? Victim() : "");
    while (fault == Type::kPartition && std::ssize(cut.nodes) < experiment_.nodes / 2) {
      const NodeId node = AnyNode();
      if (std::ranges::count(cut.nodes, node) == 0) cut.nodes.push_back(node);
    }
  }

  // Cuts most links from one node, or most links to it.
  void AddOneWayCuts(int time) {
    const std::string victim = Victim();
    const bool outgoing = random_.Chance(500);
    for (const NodeId& peer : IdsOf(experiment_)) {
      if (peer == victim || random_.Chance(200)) continue;
      Action& cut = Add(time, Type::kCut);
      cut.from = outgoing ? victim : peer;
      cut.to = outgoing ? peer : victim;
    }
  }

  Action& Add(int time, Type what, const std::string& node = "") {
    return experiment_.actions.emplace_back(Action{.at = TimeOf(time), .what = what, .node = node});
  }

  Duration TimeOf(int percent) const { return greeting_.election * percent / 100; }
  NodeId AnyNode() { return absl::StrCat("n", random_.Between(1, experiment_.nodes)); }
  std::string Victim() { return random_.Chance(750) ? "leader" : AnyNode(); }
  template <class T>
  T OneOf(std::initializer_list<T> choices) {
    return choices.begin()[random_.Below(choices.size())];
  }

  const Greeting& greeting_;
  Random random_;
  Experiment experiment_;
  CommandId writes_ = 0;
  bool writes_to_any_node_ = false;
};

// Returns why the adapter cannot run `action`, or "" if it can.
std::string ObstacleTo(Action action, const Greeting& greeting, std::set<CommandId>& commands) {
  const auto is_alias = [](const std::string* node) { return *node == "L" || node->starts_with('F'); };
  if (std::ranges::any_of(NodeFieldsOf(action), is_alias)) return "it must name nodes by their ids, or as \"leader\"";
  switch (action.what) {
    case Type::kPut: {
      const auto command = ParseNumber<uint32_t>(action.value).value_or(kNoCommand);
      const bool valid = action.key == "x" && command != kNoCommand && commands.insert(command).second;
      return valid ? "" : "its key must be x, and its value a positive integer that no other action uses";
    }
    case Type::kCrash:
      return greeting.can_restart ? "" : "the adapter cannot restart nodes";
    case Type::kCut:
      return greeting.connections ? "a connection cannot break in only one direction" : "";
    case Type::kHeal:
    case Type::kStart:
      return action.node.empty() ? "" : "it must not name a node";
    case Type::kIsolate:
    case Type::kPartition:
      return "";
    default:
      return "only put, isolate, partition, cut, heal, crash and start work with an adapter";
  }
}

void CheckExperiment(const JsonObject& object, const Experiment& experiment, const Greeting& greeting) {
  const Experiment plain{.nodes = experiment.nodes,
                         .seed = experiment.seed,
                         .duration = experiment.duration,
                         .timings = experiment.timings,
                         .actions = experiment.actions};
  if (experiment != plain) object.Fail("experiment", "has settings that apply only to Raftly");
  if (experiment.nodes < kMinNodes) object.Fail("experiment", absl::StrCat("needs at least ", kMinNodes, " nodes"));
  std::set<CommandId> commands;
  for (const Action& action : experiment.actions) {
    const std::string obstacle = ObstacleTo(action, greeting, commands);
    if (obstacle.empty()) continue;
    return object.Fail("experiment", absl::StrCat("has the action ", Dump(ToJson(action)), ", but ", obstacle));
  }
}

}  // namespace

Script GenerateScript(uint64_t seed, const Greeting& greeting) { return ScriptGenerator(seed, greeting).Generate(); }

absl::StatusOr<Script> ParseScript(std::string_view text, const Greeting& greeting) {
  JsonDocument document(text);
  const JsonObject object = document.object();
  const Script script{.snapshot_every = object.GetInRange<uint64_t>("snapshot_every", 0, kMaxReportedIndex),
                      .late_percent = object.GetInRange<int>("late_percent", 0, 100),
                      .late_by = 1ms * object.GetInRange<int64_t>("late_ms", 0, kMaxExperimentDuration / 1ms),
                      .duplicate_percent = object.GetInRange<int>("duplicate_percent", 0, 100, 0),
                      .experiment = ReadExperiment(object.Get<JsonObject>("experiment"))};
  object.RejectUnknownFields();
  if (script.snapshot_every > 0 && !greeting.can_snapshot) {
    object.Fail("snapshot_every", "must be 0, because the adapter cannot take snapshots");
  }
  if (script.late_percent > 0 && greeting.connections) {
    object.Fail("late_percent", "must be 0, because the adapter's messages keep their order");
  }
  if (script.duplicate_percent > 0 && !greeting.can_duplicate) {
    object.Fail("duplicate_percent", "must be 0, because the adapter cannot duplicate messages");
  }
  const auto may_be_forwarded = [](const Action& action) {
    return action.what == Type::kPut && action.node != "leader";
  };
  if (script.duplicate_percent > 0 && std::ranges::any_of(script.experiment.actions, may_be_forwarded)) {
    object.Fail("duplicate_percent", "must be 0, unless all writes go to \"leader\"");
  }
  if (document.ok()) CheckExperiment(object, script.experiment, greeting);
  if (!document.ok()) return document.status();
  return script;
}

nlohmann::ordered_json ToJson(const Script& script) {
  return {{"snapshot_every", script.snapshot_every},
          {"late_percent", script.late_percent},
          {"late_ms", script.late_by / 1ms},
          {"duplicate_percent", script.duplicate_percent},
          {"experiment", ToJson(script.experiment)}};
}

}  // namespace raftly::foreign
