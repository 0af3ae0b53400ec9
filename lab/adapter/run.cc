#include "lab/adapter/run.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json_writer.h"
#include "base/parse_number.h"
#include "chaos/trace/wording.h"
#include "lab/adapter/recorder.h"
#include "raftly/sim/random.h"

namespace raftly::foreign {
namespace {

using namespace std::chrono_literals;

// The final phase, in election times after its start, or after the loss of the minority.
constexpr int kTimeBetweenFinalWrites = 2;
constexpr int kTimeToWatchSnapshots = 10;
constexpr int kTimeToRecover = 30;

std::vector<std::string> NodesNamedBy(const Action& action) {
  if (action.what == Action::Type::kCut) return {action.from, action.to};
  return action.node.empty() ? action.nodes : std::vector{action.node};
}

class ScriptRun {
 public:
  ScriptRun(AdapterClient& adapter, const Script& script)
      : adapter_(adapter),
        script_(script),
        experiment_(script.experiment),
        election_(experiment_.timings.election_timeout),
        ids_(IdsOf(experiment_)),
        recorder_(experiment_, adapter.greeting()),
        running_(ids_.size()) {
    for (size_t from = 0; from < ids_.size(); ++from) {
      for (size_t to = 0; to < ids_.size(); ++to) {
        links_.push_back({from, to, Random(Mix64((experiment_.seed * kMaxNodes + from) * kMaxNodes + to))});
      }
    }
  }

  std::optional<LabResult> Run(RunUntil until) {
    adapter_.PrepareRun();
    Ask({{"do", "begin"}, {"seed", experiment_.seed}, {"nodes", ids_}, {"snapshot_every", script_.snapshot_every}});
    StartNodes();
    if (script_.late_percent > 0) {
      recorder_.Add(EventType::kFault,
                    {{field::kWhat, absl::StrCat("the network delays ", script_.late_percent,
                                                 "% of all messages by up to ", script_.late_by / 1ms, " ms")}});
    }
    if (script_.duplicate_percent > 0) {
      recorder_.Add(
          EventType::kFault,
          {{field::kWhat, absl::StrCat("the network duplicates ", script_.duplicate_percent, "% of all messages")}});
    }
    for (size_t i = 0; i < experiment_.actions.size(); ++i) At(experiment_.actions[i].at, [this, i] { Perform(i); });
    if (until == RunUntil::kRecovered) At(experiment_.duration, [this] { HealEverything(); });
    if (until == RunUntil::kEndOfScript) At(experiment_.duration, [this] { over_ = true; });
    while (!IsOver()) {
      if (const Duration next = agenda_.begin()->first; next > recorder_.now()) {
        Ask({{"do", "wait"}, {"until_us", next / 1us}}, next);
      } else {
        recorder_.BeginStep();
        agenda_.extract(agenda_.begin()).mapped()();
      }
    }
    LabResult result = recorder_.Finish();
    if (recorder_.full())
      adapter_.Fail(absl::StrCat("has reported more than ", kMaxTraceBytes >> 20, " MiB in one run"));
    result.simulator_events = adapter_.events_of_run();
    return adapter_.ok() ? std::optional(std::move(result)) : std::nullopt;
  }

 private:
  struct Link {
    size_t from;
    size_t to;
    Random random;  // Each link has its own numbers, so that removing an action changes few latencies.
    bool cut = false;
    bool connected = false;   // only for connections
    uint64_t connection = 0;  // changes when a connection breaks
    Duration last_arrival{};
    std::string last_message = {};  // its label and its time
  };

  // The progress for which the final phase waits.
  struct Awaited {
    Rule rule = Rule::kProgress;
    Duration since{};
    CommandId after = kNoCommand;
    std::vector<NodeId> nodes;  // those that have not yet applied a command greater than `after`
  };

  bool IsOver() const { return over_ || !adapter_.ok() || recorder_.has_violation() || recorder_.full(); }
  // The adapter's clock has only microseconds.
  void At(Duration time, std::function<void()> task) {
    agenda_.emplace(std::chrono::ceil<std::chrono::microseconds>(time), std::move(task));
  }

  void Ask(const Json& request, Duration until = {}) {
    if (IsOver()) return;
    const Duration now = recorder_.now();
    const std::optional<Reports> reports = adapter_.Ask(Dump(request), {ids_, running_, now, std::max(now, until)});
    if (!reports) return;
    if (reports->now > now) recorder_.BeginStep();
    recorder_.AdvanceTo(reports->now);
    if (const absl::Status status = recorder_.OnReports(*reports); !status.ok()) {
      return adapter_.Fail(std::string(status.message()));
    }
    for (const Reports::Send& message : reports->sends) Send(message);
    for (const Reports::Apply& apply : reports->applies) NoteProgress(apply);
  }

  // ---- Messages

  void Send(const Reports::Send& message) {
    if (in_flight_.contains(message.id)) {
      return adapter_.Fail(absl::StrCat("has used the id ", message.id, " for two messages that are both in flight"));
    }
    Link& link = links_[message.from * ids_.size() + message.to];
    Duration arrival = recorder_.now() + link.random.Between(election_ / 1000, election_ / 80);
    const bool late = link.random.Chance(10 * static_cast<uint64_t>(script_.late_percent)) && !healed_;
    const Duration delay = link.random.Between(Duration(), script_.late_by);
    if (late) arrival += delay;
    if (adapter_.greeting().connections) arrival = link.last_arrival = std::max(arrival, link.last_arrival);
    if (healed_) link.last_message = absl::StrCat("\"", message.text, "\" at ", recorder_.now() / 1ms, " ms");
    Transmit(message, link, arrival, late ? Delivery::kLate : Delivery::kOnTime);
    if (script_.duplicate_percent > 0 && !healed_ &&
        link.random.Chance(10 * static_cast<uint64_t>(script_.duplicate_percent))) {
      Transmit(message, link, arrival + link.random.Between(Duration(), script_.late_by), Delivery::kDuplicate);
    }
  }

  // The trace shows each copy of a message as a message of its own.
  void Transmit(const Reports::Send& message, const Link& link, Duration arrival, Delivery delivery) {
    if (delivery != Delivery::kOnTime) last_late_arrival_ = std::max(last_late_arrival_, arrival);
    ++in_flight_[message.id];
    const Transmission copy{++sent_, message, recorder_.now(), delivery};
    recorder_.Add(EventType::kSent, {{field::kN, copy.number},
                                     {field::kFrom, ids_[link.from]},
                                     {field::kTo, ids_[link.to]},
                                     {field::kKind, message.text}});
    At(arrival, [this, &link, copy, id = message.id, was_open = IsOpen(link), connection = link.connection] {
      const bool is_last_copy = --in_flight_[id] == 0;
      if (is_last_copy) in_flight_.erase(id);
      if (was_open && IsOpen(link) && connection == link.connection) {
        recorder_.OnDeliver(copy);
        Json request = {{"do", "deliver"}, {"id", id}, {"node", ids_[link.to]}};
        if (!is_last_copy) request["keep"] = true;
        return Ask(request);
      }
      recorder_.OnLost(copy.number, running_[link.to] ? SimObserver::Lost::kCut : SimObserver::Lost::kDown);
      if (is_last_copy) Ask({{"do", "lose"}, {"id", id}});
    });
  }

  bool IsOpen(const Link& link) const {
    return adapter_.greeting().connections ? link.connected : !link.cut && running_[link.to];
  }

  // Both ends learn of a change in the same moment, so neither can receive a message before it knows the connection.
  void UpdateConnections() {
    if (!adapter_.greeting().connections) return;
    std::vector<Link*> changed;
    for (Link& link : links_) {
      const bool connected = !link.cut && running_[link.from] && running_[link.to];
      if (std::exchange(link.connected, connected) == connected) continue;
      ++link.connection;
      if (running_[link.from] && link.from != link.to) changed.push_back(&link);
    }
    for (const Link* link : changed) {
      Ask({{"do", "link"}, {"node", ids_[link->from]}, {"peer", ids_[link->to]}, {"up", link->connected}});
    }
  }

  // ---- Actions

  // An action does nothing, and is not recorded, if its node is down or if there is no leader or nothing to repair.
  void Perform(size_t number) {
    const Action& action = experiment_.actions[number];
    std::set<size_t> targets;
    std::vector<NodeId> names;
    for (const std::string& name : NodesNamedBy(action)) {
      const std::optional<size_t> node =
          name == "leader" ? recorder_.leader() : static_cast<size_t>(std::ranges::find(ids_, name) - ids_.begin());
      if (!node) return;
      targets.insert(*node);
      names.push_back(ids_[*node]);
    }
    const bool needs_process = action.what == Action::Type::kPut || action.what == Action::Type::kCrash;
    if (needs_process && !running_[*targets.begin()]) return;
    if (action.what == Action::Type::kCut && names[0] == names[1]) return;
    if (action.what == Action::Type::kHeal && std::ranges::none_of(links_, &Link::cut)) return;
    recorder_.Add(EventType::kAction,
                  {{field::kAction, number}, {field::kDo, std::string(NameOf(action.what))}, {field::kNodes, names}});
    switch (action.what) {
      case Action::Type::kPut:
        return Propose(*targets.begin(), *ParseNumber<CommandId>(action.value));
      case Action::Type::kCrash:
        return Crash(*targets.begin());
      case Action::Type::kStart:
        return StartNodes();
      case Action::Type::kHeal:
        return CutLinks([](const Link&) { return false; });
      case Action::Type::kCut:
        return CutLinks(
            [&](const Link& link) { return link.cut || (ids_[link.from] == names[0] && ids_[link.to] == names[1]); });
      default:
        return CutLinks(
            [&](const Link& link) { return link.cut || targets.contains(link.from) != targets.contains(link.to); });
    }
  }

  void Propose(size_t node, CommandId command) {
    highest_command_ = std::max(highest_command_, command);
    recorder_.OnPropose(node, command);
    Ask({{"do", "propose"}, {"node", ids_[node]}, {"command", command}});
  }

  void Crash(size_t node) {
    running_[node] = false;
    recorder_.OnCrash(node);
    Ask({{"do", "crash"}, {"node", ids_[node]}});
    UpdateConnections();
  }

  void StartNodes() {
    for (size_t node = 0; node < ids_.size() && !IsOver(); ++node) {
      if (running_[node]) continue;
      running_[node] = true;
      recorder_.OnStart(node);
      Ask({{"do", "start"}, {"node", ids_[node]}});
    }
    UpdateConnections();
  }

  void CutLinks(const std::function<bool(const Link&)>& is_cut) {
    std::vector<std::pair<NodeId, NodeId>> cut;
    for (Link& link : links_) {
      link.cut = is_cut(link);
      if (link.cut) cut.emplace_back(ids_[link.from], ids_[link.to]);
    }
    recorder_.OnLinks(cut);
    UpdateConnections();
  }

  // ---- The final phase

  void HealEverything() {
    healed_ = true;
    AwaitNewWrite(Rule::kProgress);
    recorder_.Add(EventType::kClosing, {});
    CutLinks([](const Link&) { return false; });
    StartNodes();
    At(recorder_.now() + kTimeBetweenFinalWrites * election_, [this] { WriteUntilRecovered(); });
  }

  void AwaitNewWrite(Rule rule) { awaited_ = {rule, recorder_.now(), highest_command_, ids_}; }

  // Raft promises no progress while messages are late, or while an outside node can still disturb the majority. So each
  // node of the minority is down or fully cut off.
  void RemoveMinority() {
    AwaitNewWrite(Rule::kMajorityProgress);
    Random random(Mix64(experiment_.seed));
    std::set<size_t> minority;
    while (minority.size() < (ids_.size() - 1) / 2) minority.insert(random.Below(ids_.size()));
    const bool crashes = adapter_.greeting().can_restart && random.Chance(500);
    for (const size_t node : minority) {
      std::erase(awaited_.nodes, ids_[node]);
      if (crashes) {
        Crash(node);
      } else {
        recorder_.Add(EventType::kFault,
                      {{field::kWhat, absl::StrCat("the network cuts ", ids_[node], " off from the other nodes")}});
        CutLinks([&](const Link& link) { return link.cut || (link.from == node) != (link.to == node); });
      }
    }
  }

  void WriteUntilRecovered() {
    At(recorder_.now() + kTimeBetweenFinalWrites * election_, [this] { WriteUntilRecovered(); });
    if (awaited_.nodes.empty()) {
      if (recorder_.now() <= last_late_arrival_) return;
      RemoveMinority();
    }
    const Duration elapsed = recorder_.now() - awaited_.since;
    if (elapsed >= kTimeToRecover * election_) return ReportNoProgress(elapsed);
    // New writes can end a loop of snapshots, and would thereby hide it.
    const bool may_loop = recorder_.now() < last_restore_ + election_ && elapsed < kTimeToWatchSnapshots * election_;
    if (const auto leader = recorder_.leader(); leader && !may_loop) Propose(*leader, highest_command_ + 1);
  }

  void ReportNoProgress(Duration elapsed) {
    const std::vector<NodeId>& stuck = awaited_.nodes;
    std::string lead = recorder_.leader() ? "" : " There is no leader.";
    for (const Link& link : links_) {
      if (link.from != recorder_.leader() || ids_[link.to] != stuck.front() || link.last_message.empty()) continue;
      lead = absl::StrCat(" The last message of the leader ", ids_[link.from], " to ", ids_[link.to], " was ",
                          link.last_message, ".");
    }
    const char* since = awaited_.rule == Rule::kProgress
                            ? "all faults ended."
                            : "the last fault, although a majority of the nodes is running and connected.";
    recorder_.OnNoProgress(
        awaited_.rule,
        absl::StrCat(
            JoinWithAnd(stuck), stuck.size() == 1 ? " has" : " have", " applied no new write in the ", elapsed / 1ms,
            " ms since ", since, lead,
            " Check whether the library waits for a report from its adapter, such as the result of a snapshot."));
  }

  void NoteProgress(const Reports::Apply& apply) {
    if (apply.snapshot) last_restore_ = recorder_.now();
    const auto is_new = [&](CommandId command) { return command > awaited_.after; };
    if (apply.snapshot ? std::ranges::any_of(*apply.snapshot, is_new) : is_new(apply.command)) {
      std::erase(awaited_.nodes, ids_[apply.node]);
    }
    over_ = awaited_.rule == Rule::kMajorityProgress && awaited_.nodes.empty();
  }

  AdapterClient& adapter_;
  const Script& script_;
  const Experiment& experiment_;
  const Duration election_;
  const std::vector<NodeId> ids_;
  RunRecorder recorder_;
  std::multimap<Duration, std::function<void()>> agenda_;  // Tasks at the same time keep their order.
  std::vector<bool> running_;
  std::vector<Link> links_;
  std::map<uint64_t, int> in_flight_;  // the number of copies, by id
  uint64_t sent_ = 0;
  CommandId highest_command_ = kNoCommand;
  Duration last_restore_{};
  Duration last_late_arrival_{};
  Awaited awaited_;
  bool healed_ = false;
  bool over_ = false;
};

}  // namespace

std::optional<LabResult> RunScript(AdapterClient& adapter, const Script& script, RunUntil until) {
  return ScriptRun(adapter, script).Run(until);
}

}  // namespace raftly::foreign
