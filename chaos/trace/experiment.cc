#include "chaos/trace/experiment.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "chaos/trace/simplifications.h"
#include "raftly/advanced/protections.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using nlohmann::ordered_json;
using Type = Action::Type;

constexpr Duration kDefaultTimeout = 1s;
// Replaces kMaxExperimentDuration for a seed of the simulator, whose faults alone may last three minutes.
constexpr Duration kMaxSwarmDuration = 1h;
constexpr size_t kMaxWordLength = 64;
constexpr int kMaxRetries = 100;
constexpr int64_t kMaxExactInteger = int64_t{1} << 53;  // every JSON parser represents integers up to this size exactly
constexpr uint64_t kMaxInFlight = 1024;
constexpr uint64_t kMaxValueBytes = uint64_t{1} << 30;

// The fields that an action can have, apart from `at_ms` and `do`, which all actions have.
enum Field : unsigned {
  kNode = 1,
  kFromTo = 2,
  kNodes = 4,
  kKey = 8,
  kValue = 16,
  kNumber = 32,
  kMs = 64,
  kTimeout = 128,
  kOn = 256,
  kPercent = 512,
  kPpm = 1024,
  kNodeOrNone = 2048,
  kText = 4096,
  kTorn = 8192,
  kRetries = 16384,
  kMembershipChange = 32768,
};

struct Kind {
  Type what;
  std::string_view name;
  unsigned fields;
};

constexpr std::array<Kind, 31> kKinds = {{
    {Type::kCrash, "crash", kNode},
    {Type::kStop, "stop", kNode},
    {Type::kStart, "start", kNodeOrNone},
    {Type::kPowerLoss, "power_loss", kNode | kTorn},
    {Type::kIsolate, "isolate", kNode},
    {Type::kPartition, "partition", kNodes},
    {Type::kCut, "cut", kFromTo},
    {Type::kDelay, "delay", kFromTo | kMs},
    {Type::kLoss, "loss", kFromTo | kPercent},
    {Type::kDuplicate, "duplicate", kFromTo | kPercent},
    {Type::kDropMessage, "drop_message", kNumber},
    {Type::kPause, "pause", kNode},
    {Type::kResume, "resume", kNode},
    {Type::kClockSkew, "clock_skew", kNode | kPpm},
    {Type::kSlowDisk, "slow_disk", kNode | kMs},
    {Type::kFullDisk, "full_disk", kNode | kOn},
    {Type::kFailSync, "fail_sync", kNode},
    {Type::kFlipBit, "flip_bit", kNode | kText},
    {Type::kFlipMemory, "flip_memory", kNode | kKey},
    {Type::kBadSector, "bad_sector", kNode | kText},
    {Type::kPut, "put", kNode | kKey | kValue | kTimeout | kRetries},
    {Type::kAppend, "append", kNode | kKey | kValue | kTimeout | kRetries},
    {Type::kAdd, "add", kNode | kKey | kNumber | kTimeout | kRetries},
    {Type::kDelete, "delete", kNode | kKey | kTimeout | kRetries},
    {Type::kGet, "get", kNode | kKey | kTimeout},
    {Type::kHeal, "heal", kNodeOrNone},
    {Type::kSnapshot, "snapshot", kNode},
    {Type::kSetTimeout, "set_election_timeout", kNode | kMs},
    {Type::kTimeOut, "time_out", kNode},
    {Type::kMember, "member", kNode | kMembershipChange | kTimeout},
    {Type::kLoseDirectory, "lose_directory", kNode},
}};

const Kind& KindOf(Type what) {
  return *std::find_if(kKinds.begin(), kKinds.end(), [&](const Kind& kind) { return kind.what == what; });
}

ordered_json Milliseconds(Duration duration) {
  if (duration % 1ms == Duration(0)) return duration / 1ms;
  return static_cast<double>(duration.count()) / 1e6;
}

// Returns whether `text` is allowed as a key or value. Only short, plain words are, because keys and values are
// embedded in commands and traces.
bool IsWord(std::string_view text) {
  return !text.empty() && text.size() <= kMaxWordLength && std::all_of(text.begin(), text.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ||
           c == '.';
  });
}

Duration ReadMs(const JsonObject& object, std::string_view field, Duration low, Duration high,
                std::optional<Duration> default_value = std::nullopt) {
  const auto ms = [](Duration duration) { return static_cast<double>(duration.count()) / 1e6; };
  const auto value = default_value ? std::optional(ms(*default_value)) : std::nullopt;
  return Duration(std::llround(object.GetInRange<double>(field, ms(low), ms(high), value) * 1e6));
}

std::string ReadWord(const JsonObject& object, std::string_view field) {
  auto text = object.Get<std::string>(field);
  if (!IsWord(text))
    object.Fail(field, absl::StrCat("must be 1 to ", kMaxWordLength, " letters, digits, '-', '_' or '.'"));
  return text;
}

class ExperimentReader {
 public:
  ExperimentReader() = default;
  // Creates a reader for further actions of `experiment`, in which kNodePlaceholders are valid nodes.
  explicit ExperimentReader(Experiment experiment) : experiment_(std::move(experiment)), accepts_placeholders_(true) {}

  Experiment Read(const JsonObject& object);
  Action ReadAction(const JsonObject& object) const;

 private:
  void CheckNode(const JsonObject& object, std::string_view field, const std::string& name) const;
  std::string Node(const JsonObject& object, std::string_view field, bool required = true) const;
  std::vector<std::string> Nodes(const JsonObject& object, std::string_view field) const;
  void ReadLink(const JsonObject& object, Action& action) const;
  void ReadPartition(const JsonObject& object, Action& action) const;
  void ReadMembershipChange(const JsonObject& object, Action& action) const;
  void ReadTimings(const JsonObject& object);
  void ReadSpeeds(const JsonObject& object);
  void ReadSwarm(const JsonObject& object);
  void ReadShrunkSwarm(const JsonObject& object);
  void ReadMemberChanging(const JsonObject& object);

  Experiment experiment_;
  bool accepts_placeholders_ = false;
};

void ExperimentReader::CheckNode(const JsonObject& object, std::string_view field, const std::string& name) const {
  if (name == "leader" || name == "L") return;
  if (accepts_placeholders_ && std::count(kNodePlaceholders.begin(), kNodePlaceholders.end(), name) > 0) return;
  const int all = experiment_.nodes + experiment_.non_members + experiment_.spares;
  for (int i = 1; i <= all; ++i) {
    if (name == absl::StrCat("n", i) || (i < experiment_.nodes && name == absl::StrCat("F", i))) return;
  }
  object.Fail(field, absl::StrCat("names no node: \"", name, "\"; there are n1 to n", all,
                                  ", \"leader\", \"L\", and F1 to F", experiment_.nodes - 1));
}

std::string ExperimentReader::Node(const JsonObject& object, std::string_view field, bool required) const {
  std::string name = required ? object.Get<std::string>(field) : object.Get<std::string>(field, "");
  if (required || !name.empty()) CheckNode(object, field, name);
  return name;
}

std::vector<std::string> ExperimentReader::Nodes(const JsonObject& object, std::string_view field) const {
  std::vector<std::string> names = object.Get<std::vector<std::string>>(field, {});
  for (const std::string& name : names) CheckNode(object, field, name);
  return names;
}

void ExperimentReader::ReadLink(const JsonObject& object, Action& action) const {
  action.from = Node(object, "from");
  action.to = Node(object, "to");
  if (action.from == action.to) object.Fail("to", absl::StrCat("must name another node than the sender, ", action.to));
}

void ExperimentReader::ReadPartition(const JsonObject& object, Action& action) const {
  action.nodes = Nodes(object, "nodes");
  if (action.nodes.empty()) object.Fail("nodes", "must name at least one node");
  // Aliases do not count, because each may stand for a node that the list also names by its id.
  std::set<std::string> ids(action.nodes.begin(), action.nodes.end());
  std::erase_if(ids, [](const std::string& name) { return !name.starts_with('n'); });
  if (std::ssize(ids) == experiment_.nodes + experiment_.non_members + experiment_.spares)
    object.Fail("nodes", "must leave at least one node for the other side");
}

// Reads a membership change and rejects it if a node name occurs twice. It cannot detect that an alias such as "L" and
// an id such as "n1" mean the same node, because aliases are resolved at run time.
void ExperimentReader::ReadMembershipChange(const JsonObject& object, Action& action) const {
  if (!experiment_.members_change && experiment_.spares == 0) {
    object.Fail("do", "needs an experiment with members_change or spares");
  }
  std::set<std::string> named;
  for (auto& [field, names] :
       {std::pair("learn", &action.learn), std::pair("vote", &action.vote), std::pair("leave", &action.leave)}) {
    *names = Nodes(object, field);
    for (const std::string& name : *names) {
      if (!named.insert(name).second) object.Fail(field, absl::StrCat("names ", name, ", which is named already"));
    }
  }
  action.on = object.Get<bool>("promote", false);
  action.replace = Node(object, "replace", false);
  const bool changes = action.on || !named.empty();
  if (!changes && action.replace.empty()) {
    object.Fail("", "changes nothing: it needs learn, promote, vote, leave or replace");
  } else if (changes && !action.replace.empty()) {
    object.Fail("replace", "cannot be combined with other changes");
  }
}

Action ExperimentReader::ReadAction(const JsonObject& object) const {
  Action action{.at = ReadMs(object, "at_ms", 0ms, experiment_.duration)};
  const auto name = object.Get<std::string>("do");
  const auto kind = std::find_if(kKinds.begin(), kKinds.end(), [&](const Kind& known) { return known.name == name; });
  if (kind == kKinds.end()) {
    std::string names;
    for (const Kind& known : kKinds) absl::StrAppend(&names, names.empty() ? "" : ", ", std::string(known.name));
    object.Fail("do", absl::StrCat("must be one of ", names));
    return action;
  }
  action.what = kind->what;
  const auto has = [kind](unsigned fields) { return (kind->fields & fields) != 0; };
  if (has(kNode | kNodeOrNone)) action.node = Node(object, "node", has(kNode));
  if (has(kFromTo)) ReadLink(object, action);
  if (has(kNodes)) ReadPartition(object, action);
  if (has(kMembershipChange)) ReadMembershipChange(object, action);
  if (has(kKey)) action.key = ReadWord(object, "key");
  if (has(kValue)) action.value = ReadWord(object, "value");
  if (has(kText)) action.text = object.Get<std::string>("text", "");
  if (action.text.size() > kMaxWordLength)
    object.Fail("text", absl::StrCat("must have at most ", kMaxWordLength, " bytes"));
  if (has(kNumber)) {
    action.number =
        object.GetInRange<int64_t>("number", action.what == Type::kAdd ? -kMaxExactInteger : 1, kMaxExactInteger);
  }
  if (has(kPercent)) action.number = object.GetInRange<int64_t>("percent", 0, 100);
  if (has(kPpm)) action.number = object.GetInRange<int64_t>("ppm", -500'000, 500'000);
  if (has(kMs))
    action.time = ReadMs(object, "ms", action.what == Type::kSetTimeout ? 10ms : 0ms, kMaxExperimentDuration);
  if (has(kTimeout)) action.time = ReadMs(object, "timeout_ms", 1ms, 2 * kMaxExperimentDuration, kDefaultTimeout);
  if (has(kRetries)) action.retries = object.GetInRange<int>("retries", 0, kMaxRetries, 0);
  if (has(kOn)) action.on = object.Get<bool>("full");
  if (has(kTorn)) action.on = object.Get<bool>("torn", false);
  object.RejectUnknownFields();
  return action;
}

void ExperimentReader::ReadTimings(const JsonObject& object) {
  Timings& timings = experiment_.timings;
  timings.election_timeout = ReadMs(object, "election_timeout_ms", 10ms, 10s, timings.election_timeout);
  timings.heartbeat = ReadMs(object, "heartbeat_ms", 1ms, 10s, timings.heartbeat);
  object.RejectUnknownFields();
  if (timings.heartbeat >= timings.election_timeout) {
    object.Fail("heartbeat_ms", "must be shorter than the election timeout");
  }
}

void ExperimentReader::ReadSpeeds(const JsonObject& object) {
  experiment_.latency = ReadMs(object, "latency_ms", 0ms, 10s, 0ms);
  experiment_.link_bytes_per_second = object.GetInRange<uint64_t>("link_bytes_per_second", 0, kMaxValueBytes, 0);
  experiment_.disk_bytes_per_second = object.GetInRange<uint64_t>("disk_bytes_per_second", 0, kMaxValueBytes, 0);
  experiment_.ordered_connections = object.Get<bool>("ordered_connections", false);
  const auto bandwidth = object.Find<std::string>("bandwidth");
  if (!bandwidth) return;
  if (!object.Has("swarm")) object.Fail("bandwidth", "needs a swarm; other experiments set link_bytes_per_second");
  if (*bandwidth != "limited" && *bandwidth != "unlimited")
    object.Fail("bandwidth", "must be \"limited\" or \"unlimited\"");
  experiment_.bandwidth = *bandwidth == "limited" ? BandwidthMode::kLimited : BandwidthMode::kUnlimited;
}

void ExperimentReader::ReadSwarm(const JsonObject& object) {
  if (object.Has("swarm")) {
    experiment_.swarm = object.GetInRange<uint64_t>("swarm", 0, kMaxExactInteger);
    if (experiment_.non_members > 0) object.Fail("non_members", "cannot be combined with a swarm");
    for (const char* field : {"spares", "members_change", "latency_ms", "link_bytes_per_second",
                              "disk_bytes_per_second", "ordered_connections"}) {
      if (object.Has(field)) object.Fail(field, "cannot be combined with a swarm, whose seed decides it");
    }
  }
  ReadMemberChanging(object);
  if (object.Has("faults_end_ms")) experiment_.faults_end = ReadMs(object, "faults_end_ms", 0ms, experiment_.duration);
  ReadShrunkSwarm(object);
  for (const char* field : {"faults_end_ms", "skipped_faults", "simplified", "operations", "variant"}) {
    if (object.Has(field) && !experiment_.swarm) object.Fail(field, "needs a swarm");
  }
}

void ExperimentReader::ReadShrunkSwarm(const JsonObject& object) {
  experiment_.skipped_faults = object.Get<std::vector<uint64_t>>("skipped_faults", {});
  experiment_.variant = object.GetInRange<uint64_t>("variant", 0, UINT32_MAX, 0);
  experiment_.simplified = object.Get<std::vector<std::string>>("simplified", {});
  for (const std::string& name : experiment_.simplified) {
    if (FindSimplification(name) == nullptr)
      object.Fail("simplified", absl::StrCat("names no simplification: \"", name, "\""));
  }
  const auto operations = object.Find<std::vector<JsonObject>>("operations");
  if (!operations) return;
  std::vector<PlannedOperation>& plan = experiment_.operations.emplace();
  for (const JsonObject& one : *operations) {
    const Duration earliest = plan.empty() ? Duration() : plan.back().at;
    plan.push_back({ReadMs(one, "at_ms", earliest, kMaxSwarmDuration), one.GetInRange<int>("client", 0, 100)});
    one.RejectUnknownFields();
  }
}

void ExperimentReader::ReadMemberChanging(const JsonObject& object) {
  const auto members = object.Find<std::string>("members");
  if (!members) return;
  if (!experiment_.swarm) object.Fail("members", "needs a swarm; actions change members with \"member\"");
  if (*members != "always" && *members != "never") object.Fail("members", "must be \"always\" or \"never\"");
  experiment_.members = *members == "always" ? MembershipChangeMode::kAlways : MembershipChangeMode::kDisabled;
}

Experiment ExperimentReader::Read(const JsonObject& object) {
  if (object.Get<int>("format") != kExperimentFormat) {
    object.Fail("format", absl::StrCat("must be ", kExperimentFormat));
  }
  experiment_.incident = object.Get<std::string>("incident", "");
  experiment_.nodes = object.GetInRange<int>("nodes", 1, kMaxNodes);
  const int others = kMaxNodes - experiment_.nodes;
  experiment_.non_members = object.GetInRange<int>("non_members", 0, others, 0);
  experiment_.spares = object.GetInRange<int>("spares", 0, others - experiment_.non_members, 0);
  experiment_.members_change = object.Get<bool>("members_change", false);
  experiment_.seed = object.GetInRange<uint64_t>("seed", 0, kMaxExactInteger);
  const Duration longest = object.Has("swarm") ? kMaxSwarmDuration : kMaxExperimentDuration;
  experiment_.duration = ReadMs(object, "duration_ms", 1ms, longest);
  if (object.Has("timings")) ReadTimings(object.Get<JsonObject>("timings"));
  experiment_.snapshot_bytes = object.GetInRange<uint64_t>("snapshot_bytes", 0, kMaxValueBytes, 0);
  experiment_.keep_bytes = object.GetInRange<uint64_t>("keep_bytes", 0, kMaxValueBytes, 0);
  experiment_.scrub_interval = std::chrono::milliseconds(object.GetInRange<int>("scrub_ms", 0, 60'000, 0));
  const Limits usual;
  experiment_.entries_per_append =
      object.GetInRange<uint64_t>("entries_per_append", 1, kMaxInFlight, usual.entries_per_append);
  experiment_.appends_in_flight =
      object.GetInRange<uint64_t>("appends_in_flight", 1, kMaxInFlight, usual.appends_in_flight);
  ReadSpeeds(object);
  ReadSwarm(object);
  experiment_.trace_cores = object.Get<bool>("trace_cores", false);
  experiment_.off = object.Get<std::vector<std::string>>("off", {});
  Protections protections;
  for (const std::string& name : experiment_.off) {
    if (!DisableProtection(name, protections)) object.Fail("off", absl::StrCat("names no protection: \"", name, "\""));
  }
  const auto actions = object.Get<std::vector<JsonObject>>("actions");
  if (actions.size() > kMaxActions) object.Fail("actions", absl::StrCat("must have at most ", kMaxActions, " items"));
  for (const JsonObject& action : actions) experiment_.actions.push_back(ReadAction(action));
  object.RejectUnknownFields();
  std::stable_sort(experiment_.actions.begin(), experiment_.actions.end(),
                   [](const Action& a, const Action& b) { return a.at < b.at; });
  return std::move(experiment_);
}

}  // namespace

std::string_view NameOf(Type what) { return KindOf(what).name; }

bool IsClientOperation(Type what) {
  return what == Type::kPut || what == Type::kAppend || what == Type::kAdd || what == Type::kDelete ||
         what == Type::kGet;
}

std::vector<std::string*> NodeFieldsOf(Action& action) {
  std::vector<std::string*> fields = {&action.node, &action.from, &action.to, &action.replace};
  for (std::vector<std::string>* list : {&action.nodes, &action.learn, &action.vote, &action.leave}) {
    for (std::string& node : *list) fields.push_back(&node);
  }
  return fields;
}

absl::StatusOr<Experiment> ParseExperiment(std::string_view text) {
  if (text.size() > kMaxExperimentBytes) {
    return absl::InvalidArgumentError(absl::StrCat("an experiment has at most ", kMaxExperimentBytes >> 20, " MiB"));
  }
  JsonDocument document(text);
  Experiment experiment = ReadExperiment(document.object());
  if (!document.ok()) return document.status();
  return experiment;
}

Experiment ReadExperiment(const JsonObject& object) { return ExperimentReader().Read(object); }

Action ReadActionWithPlaceholders(const JsonObject& object, const Experiment& experiment) {
  return ExperimentReader(experiment).ReadAction(object);
}

ordered_json ToJson(const Action& action) {
  const unsigned fields = KindOf(action.what).fields;
  ordered_json json = {{"at_ms", Milliseconds(action.at)}, {"do", std::string(NameOf(action.what))}};
  if ((fields & (kNode | kNodeOrNone)) != 0 && !action.node.empty()) json["node"] = action.node;
  if ((fields & kFromTo) != 0) {
    json["from"] = action.from;
    json["to"] = action.to;
  }
  if ((fields & kNodes) != 0) json["nodes"] = action.nodes;
  if (!action.learn.empty()) json["learn"] = action.learn;
  if ((fields & kMembershipChange) != 0 && action.on) json["promote"] = true;
  if (!action.vote.empty()) json["vote"] = action.vote;
  if (!action.leave.empty()) json["leave"] = action.leave;
  if (!action.replace.empty()) json["replace"] = action.replace;
  if ((fields & kKey) != 0) json["key"] = action.key;
  if ((fields & kValue) != 0) json["value"] = action.value;
  if ((fields & kText) != 0 && !action.text.empty()) json["text"] = action.text;
  if ((fields & kNumber) != 0) json["number"] = action.number;
  if ((fields & kPercent) != 0) json["percent"] = action.number;
  if ((fields & kPpm) != 0) json["ppm"] = action.number;
  if ((fields & kMs) != 0) json["ms"] = Milliseconds(action.time);
  if ((fields & kTimeout) != 0) json["timeout_ms"] = Milliseconds(action.time);
  if (action.retries > 0) json["retries"] = action.retries;
  if ((fields & kOn) != 0) json["full"] = action.on;
  if ((fields & kTorn) != 0 && action.on) json["torn"] = true;
  return json;
}

ordered_json ToJson(const Experiment& experiment) {
  ordered_json json = {{"format", kExperimentFormat}};
  if (!experiment.incident.empty()) json["incident"] = experiment.incident;
  json["nodes"] = experiment.nodes;
  if (experiment.non_members > 0) json["non_members"] = experiment.non_members;
  if (experiment.spares > 0) json["spares"] = experiment.spares;
  if (experiment.members_change) json["members_change"] = true;
  json["seed"] = experiment.seed;
  json["duration_ms"] = Milliseconds(experiment.duration);
  json["timings"] = {{"election_timeout_ms", Milliseconds(experiment.timings.election_timeout)},
                     {"heartbeat_ms", Milliseconds(experiment.timings.heartbeat)}};
  if (experiment.snapshot_bytes > 0) json["snapshot_bytes"] = experiment.snapshot_bytes;
  if (experiment.keep_bytes > 0) json["keep_bytes"] = experiment.keep_bytes;
  if (experiment.scrub_interval > 0ms) json["scrub_ms"] = Milliseconds(experiment.scrub_interval);
  const Experiment usual;
  if (experiment.entries_per_append != usual.entries_per_append)
    json["entries_per_append"] = experiment.entries_per_append;
  if (experiment.appends_in_flight != usual.appends_in_flight) json["appends_in_flight"] = experiment.appends_in_flight;
  if (experiment.latency > 0ms) json["latency_ms"] = Milliseconds(experiment.latency);
  if (experiment.link_bytes_per_second > 0) json["link_bytes_per_second"] = experiment.link_bytes_per_second;
  if (experiment.disk_bytes_per_second > 0) json["disk_bytes_per_second"] = experiment.disk_bytes_per_second;
  if (experiment.ordered_connections) json["ordered_connections"] = true;
  if (experiment.swarm) json["swarm"] = *experiment.swarm;
  if (!experiment.skipped_faults.empty()) json["skipped_faults"] = experiment.skipped_faults;
  if (experiment.members != MembershipChangeMode::kBySeed) {
    json["members"] = experiment.members == MembershipChangeMode::kAlways ? "always" : "never";
  }
  if (experiment.bandwidth != BandwidthMode::kBySeed) {
    json["bandwidth"] = experiment.bandwidth == BandwidthMode::kLimited ? "limited" : "unlimited";
  }
  if (experiment.faults_end) json["faults_end_ms"] = Milliseconds(*experiment.faults_end);
  if (!experiment.simplified.empty()) json["simplified"] = experiment.simplified;
  if (experiment.operations) {
    json["operations"] = ordered_json::array();
    for (const auto& [at, client] : *experiment.operations)
      json["operations"].push_back({{"at_ms", Milliseconds(at)}, {"client", client}});
  }
  if (experiment.variant > 0) json["variant"] = experiment.variant;
  if (experiment.trace_cores) json["trace_cores"] = true;
  json["off"] = experiment.off;
  json["actions"] = ordered_json::array();
  for (const Action& action : experiment.actions) json["actions"].push_back(ToJson(action));
  return json;
}

Protections ProtectionsOf(const Experiment& experiment) {
  Protections protections;
  for (const std::string& name : experiment.off) DisableProtection(name, protections);
  return protections;
}

}  // namespace raftly
