#include "chaos/runner/diagnosis.h"

#include <algorithm>
#include <ranges>

#include "absl/strings/str_cat.h"
#include "chaos/checkers/guarantee.h"
#include "chaos/checkers/operation_text.h"
#include "chaos/runner/snapshot_probe.h"
#include "chaos/sim/state_files.h"
#include "chaos/trace/wording.h"

namespace raftly::sim {
namespace {

constexpr Guarantee kInvariants{"invariants", "the application's invariants hold in every state"};
constexpr Guarantee kEqualStates{"equal-states", "nodes that have applied the same entries have the same state"};
constexpr Guarantee kOtherChecks{kRaftSafety.name, "all checks of the application and of Raft pass"};

std::string AdviceFor(SnapshotBug bug) {
  switch (bug) {
    case SnapshotBug::kRoundTrip:
      return "Even without a cluster, Save() followed by Load() does not restore this state. Compare what Save() "
             "writes with what Load() reads, field by field.";
    case SnapshotBug::kSmallParts:
      return "Save() and Load() restore this state if the snapshot stays in one piece, but not if it is split into "
             "small parts. Look at StateExporter::Read() and StateImporter::Write(). A part may end at any byte.";
    case SnapshotBug::kOldState:
      return "Save() and Load() restore this state in a new state machine, but not in one that has a state already. "
             "Look at Load(). It must replace all of the old state.";
    case SnapshotBug::kLaterEntries:
      return "Save() and Load() restore this state if nothing else happens meanwhile, but not if the state machine "
             "applies further entries while the snapshot is being written. Look at the exporter that Save() returns. "
             "Each Read() must show the state as it was when Save() was called.";
    case SnapshotBug::kNotFound:
      break;
  }
  return "Without a cluster, Save() and Load() restore this state correctly. Look for data that several exporters, "
         "importers or state machines share, and at what happens if an importer is dropped before Finish().";
}

// Names the commands after the index `after`, up to and including `through`.
std::string CommandsBetween(AnyApplication& application, const Evidence& evidence, Index after, Index through) {
  constexpr size_t kMaxNamed = 3;
  std::vector<std::string> texts;
  for (const auto& [index, entry] : evidence.log) {
    if (index <= after || index > through || entry.type == EntryType::kConfig || entry.data.view().empty()) continue;
    texts.push_back(absl::StrCat("\"", Shortened(CommandText(application, entry.data.view())), "\""));
  }
  if (texts.size() > kMaxNamed) {
    texts[kMaxNamed - 1] = absl::StrCat(texts.size() - kMaxNamed + 1, " more commands");
    texts.resize(kMaxNamed);
  }
  return JoinWithAnd(texts);
}

// Tells which node has taken the snapshot, and when `node` has loaded it.
std::vector<Clue> CluesAboutSnapshot(AnyApplication& application, const Evidence& evidence, const NodeId& node,
                                     const LoadedSnapshot& loaded) {
  const uint64_t index = loaded.index.value;
  if (!loaded.origin) return {{loaded.moment, absl::StrCat(node, " loads a snapshot at index ", index, ".")}};
  const TakenSnapshot& taken = *loaded.origin;
  const std::string later = CommandsBetween(application, evidence, taken.index, taken.applied_by_then);
  return {{taken.reached,
           absl::StrCat(taken.node, " reaches index ", index, ", and calls Save() to take a snapshot of that state.")},
          {taken.finished, absl::StrCat(taken.node, " finishes the snapshot at index ", index, ".",
                                        later.empty() ? "" : " Meanwhile, it has also applied " + later + ".")},
          {loaded.moment, absl::StrCat(node, " loads the snapshot at index ", index, " that ",
                                       taken.node == node ? "it" : taken.node, " has taken.")}};
}

void AddColumn(StateTable& table, const std::string& title, const NamedValues& values) {
  table.columns.push_back(title);
  for (const auto& [name, value] : values) table.rows.try_emplace(name);
  for (auto& [name, row] : table.rows) {
    row.resize(table.columns.size(), "(absent)");
    if (const auto value = values.find(name); value != values.end()) row.back() = Printable(value->second);
  }
}

Index Before(Index index) { return Index{std::max<uint64_t>(index.value, 1) - 1}; }

StateTable StatesAround(AnyApplication& application, const Evidence& evidence, Index index) {
  const SnapshotProbe probe(application, evidence.log);
  StateTable table;
  AddColumn(table, absl::StrCat("before entry ", index.value), application.DescribeState(*probe.Replay(Before(index))));
  AddColumn(table, absl::StrCat("after entry ", index.value), application.DescribeState(*probe.Replay(index)));
  return table;
}

class StateDiagnosis {
 public:
  StateDiagnosis(AnyApplication& application, const Evidence& evidence)
      : application_(application), evidence_(evidence), probe_(application, evidence.log) {}

  // The node whose state has ended the run may be the correct one. So each suspect is compared with a new state machine
  // that applies the log and never loads a snapshot.
  Diagnosis Run() {
    const auto expected = probe_.Replay(last_.index);
    const uint64_t digest = application_.Digest(*expected);
    auto culprit =
        std::ranges::find_if(evidence_.suspects, [&](const ObservedState& state) { return state.digest != digest; });
    // If the log alone breaks no invariant, then the node's state is wrong in a field that the digest omits.
    const bool same_digest = culprit == evidence_.suspects.end();
    if (same_digest && application_.CheckInvariants(*expected).ok()) culprit = evidence_.suspects.begin();
    const bool repeatable = digest == application_.Digest(*probe_.Replay(last_.index));
    if (culprit == evidence_.suspects.end()) {
      BlameCommand();
    } else {
      AddColumn(diagnosis_.states, absl::StrCat("expected at index ", index_), application_.DescribeState(*expected));
      AddColumn(diagnosis_.states, "on " + culprit->node, culprit->values);
      const std::optional<SnapshotBug> bug = repeatable ? SnapshotBugOf(*culprit) : std::nullopt;
      bug ? BlameSnapshot(*culprit, *bug, same_digest) : BlameChance(*culprit);
      if (culprit->values == application_.DescribeState(*expected)) {
        diagnosis_.advice.emplace_back("The two states differ in something that DescribeState() does not show.");
      }
    }
    const std::string& complaint = evidence_.broken_invariant;
    if (!complaint.empty()) {
      finding_.clues.push_back(
          {evidence_.end, absl::StrCat("The state of ", last_.node, " breaks an invariant: ", complaint, "."), true});
      diagnosis_.verdicts.push_back({kInvariants.name, kInvariants.rule, finding_});
      diagnosis_.verdicts.back().finding.text = complaint;
    }
    if (!same_digest || complaint.empty()) {
      diagnosis_.verdicts.push_back({kEqualStates.name, kEqualStates.rule, finding_});
    }
    for (LabVerdict& verdict : diagnosis_.verdicts) {
      for (const Clue& clue : verdict.finding.clues) verdict.finding.events.push_back(clue.moment.event);
      if (complaint.empty()) verdict.finding.events.push_back(evidence_.end.event);
    }
    return diagnosis_;
  }

 private:
  // Returns nullopt if nothing points to a snapshot. A node may have loaded one long before its state went wrong.
  std::optional<SnapshotBug> SnapshotBugOf(const ObservedState& culprit) const {
    if (!culprit.snapshot) return std::nullopt;
    const SnapshotBug bug = probe_.FindBug(culprit.snapshot->index, culprit.snapshot->applied_before, culprit.index);
    if (bug == SnapshotBug::kNotFound && culprit.snapshot->index != culprit.index) return std::nullopt;
    return bug;
  }

  void BlameCommand() {
    const std::string command = CommandsBetween(application_, evidence_, Before(last_.index), last_.index);
    diagnosis_.states = StatesAround(application_, evidence_, last_.index);
    finding_.clues = {{last_.moment, absl::StrCat(last_.node, " applies entry ", index_, ": ",
                                                  command.empty() ? "an entry of Raft itself" : command, ".")}};
    finding_.headline = absl::StrCat("Entry ", index_, " breaks an invariant.");
    diagnosis_.advice = {absl::StrCat("Snapshots are not the cause: a new state machine that applies the entries 1 to ",
                                      index_,
                                      " reaches the same state. Look at how Apply() handles the last of these "
                                      "entries, and at whether the invariant itself is right.")};
  }

  void BlameSnapshot(const ObservedState& culprit, SnapshotBug bug, bool same_digest) {
    const LoadedSnapshot& loaded = *culprit.snapshot;
    finding_.clues = CluesAboutSnapshot(application_, evidence_, culprit.node, loaded);
    if (loaded.index == culprit.index) {
      finding_.clues.back().text += " From now on, its state differs from the state that the log produces.";
    } else {
      finding_.clues.push_back(
          {culprit.moment, absl::StrCat(culprit.node, " applies entry ", index_,
                                        ". Now its state differs from the state that the log produces.")});
    }
    finding_.clues.back().bad = true;
    finding_.headline =
        absl::StrCat("The snapshot at index ", loaded.index.value, " has given ", culprit.node, " a wrong state.");
    diagnosis_.advice = {absl::StrCat("The log is not the cause: a new state machine that applies the entries 1 to ",
                                      index_, " reaches the expected state."),
                         AdviceFor(bug)};
    if (loaded.index == culprit.index && !same_digest) return;
    diagnosis_.advice.emplace_back(
        "The digest was still right directly after Load(). So the wrong data is probably "
        "in a field that Digest() does not cover.");
  }

  void BlameChance(const ObservedState& culprit) {
    finding_.clues = {{culprit.moment,
                       absl::StrCat(culprit.node, " reaches index ", index_,
                                    ". Its state differs from that of another state machine with the same log."),
                       true}};
    finding_.headline = "The same entries produce different states.";
    diagnosis_.advice = {
        "Look at Apply() and Digest(). Both must depend only on the entries: not on clocks, random "
        "numbers, addresses, global variables or the order of a hash table. Reads and Save() must "
        "not change the state."};
    if (probe_.Replay(Index{})->stored()) {
      diagnosis_.advice.emplace_back(
          "The state must not depend on where a batch ends. Also check that a crash keeps all changes of a batch or "
          "none, including Batch::ChangedRecords().");
    }
    if (!culprit.snapshot) return;
    diagnosis_.advice.push_back(absl::StrCat(culprit.node, " has loaded a snapshot at index ",
                                             culprit.snapshot->index.value,
                                             ", so also check that snapshots contain every field that Apply() uses."));
  }

  AnyApplication& application_;
  const Evidence& evidence_;
  const SnapshotProbe probe_;
  const ObservedState& last_ = evidence_.suspects.front();
  const uint64_t index_ = last_.index.value;
  Finding finding_{.text = evidence_.simulation.violation, .violation = evidence_.simulation.first_violation};
  Diagnosis diagnosis_;
};

std::string QuotedResponse(AnyApplication& application, const Request& request, const std::string& response) {
  return absl::StrCat("\"", Shortened(ResponseText(application, {.request = request, .response = response})), "\"");
}

// Looks for a repeated write that the state machine did not recognize: the repetition changes the state, or the write
// is `blamed` and its repetition gets a different response.
std::optional<Clue> ClueAboutRepeatedWrite(AnyApplication& application, const Evidence& evidence,
                                           const Operation& blamed) {
  std::multimap<std::string_view, const Operation*> senders;
  for (const auto& [number, operation] : evidence.operations) senders.emplace(operation.request.command, &operation);
  std::map<const Operation*, std::pair<Index, std::string>> first_attempts;
  const auto machine = NewScratchMachine(application);
  for (const auto& [index, entry] : evidence.log) {
    const uint64_t before = application.Digest(*machine);
    const std::string response = machine->Apply(entry);
    if (senders.count(entry.data.view()) != 1) continue;
    const Operation& operation = *senders.find(entry.data.view())->second;
    const auto [first, is_new] = first_attempts.try_emplace(&operation, index, response);
    if (is_new || !operation.request.retry) continue;
    const auto& [first_index, first_response] = first->second;
    const bool changes_state = application.Digest(*machine) != before;
    if (!changes_state && (operation.number != blamed.number || response == first_response)) continue;
    const Request& request = operation.request;
    return Clue{evidence.first_states.at(index).moment,
                absl::StrCat("Client ", operation.client, " has repeated \"",
                             Shortened(RequestText(application, request)), "\". Apply() returns ",
                             QuotedResponse(application, request, first_response), " for entry ", first_index.value,
                             ", and ", QuotedResponse(application, request, response), " for the repetition in entry ",
                             index.value, changes_state ? ", which changes the state again." : "."),
                true};
  }
  return std::nullopt;
}

Diagnosis DiagnoseHistory(AnyApplication& application, const Evidence& evidence) {
  const SimulationResult& simulation = evidence.simulation;
  const Operation& blamed = evidence.operations.at(simulation.contradicting.back());
  Finding finding{.text = simulation.violation,
                  .events = evidence.contradicting_events,
                  .headline = "No order of the clients' operations explains all responses."};
  if (simulation.expected_response && simulation.expected_response != blamed.response) {
    finding.headline =
        absl::StrCat("Client ", blamed.client, " gets ", QuotedResponse(application, blamed.request, blamed.response),
                     " for \"", Shortened(RequestText(application, blamed.request)), "\", but the model expects ",
                     QuotedResponse(application, blamed.request, *simulation.expected_response), ".");
  }
  Diagnosis diagnosis{.advice = {"The state machine and the model disagree, and either one may be wrong."}};
  if (blamed.index && evidence.log.contains(*blamed.index)) {
    diagnosis.states = StatesAround(application, evidence, *blamed.index);
  }
  if (const std::optional<Clue> clue = ClueAboutRepeatedWrite(application, evidence, blamed)) {
    finding.clues = {*clue};
    diagnosis.advice.emplace_back(
        "The log contains a write twice, because its client has repeated it. Apply() must recognize the repetition, "
        "and return the first response without executing the write again.");
  } else if (!evidence.has_faults) {
    diagnosis.advice.push_back(absl::StrCat("This run needs no crash or other fault. Compare how the model and ",
                                            blamed.request.is_read ? "Read()" : "Apply()",
                                            " handle this request and the writes before it."));
  }
  if (!application.KeysOf(blamed).empty()) {
    diagnosis.advice.emplace_back("Also check that KeysOf() names every key that a request uses.");
  }
  diagnosis.verdicts = {{kLinearizability.name, kLinearizability.rule, finding}};
  return diagnosis;
}

// Tests the newest snapshots of the run, and returns advice if one of them reveals a bug.
std::vector<std::string> AdviceAboutSnapshots(AnyApplication& application, const Evidence& evidence) {
  constexpr size_t kMaxProbes = 20;
  const SnapshotProbe probe(application, evidence.log);
  for (size_t i = 1; i <= std::min(kMaxProbes, evidence.snapshots.size()); ++i) {
    const Index index = evidence.snapshots[evidence.snapshots.size() - i].index;
    const SnapshotBug bug = probe.FindBug(index, Index{index.value / 2}, index);
    if (bug == SnapshotBug::kNotFound) continue;
    return {
        absl::StrCat("The simulator has tested a snapshot of the state at index ", index.value, ". ", AdviceFor(bug))};
  }
  return {};
}

}  // namespace

Diagnosis Diagnose(AnyApplication& application, const Evidence& evidence) {
  if (!evidence.suspects.empty()) return StateDiagnosis(application, evidence).Run();
  if (!evidence.simulation.contradicting.empty()) return DiagnoseHistory(application, evidence);
  const std::string& violation = evidence.simulation.violation;
  const bool is_liveness = evidence.simulation.verdict == Verdict::kLiveness;
  const Finding finding{.text = violation,
                        .events = {evidence.end.event},
                        .headline = is_liveness ? "The cluster makes no progress, although it should."
                                                : absl::StrCat("A check fails: ", Printable(violation), "."),
                        .violation = evidence.simulation.first_violation};
  const Guarantee& guarantee = is_liveness ? kProgress : kOtherChecks;
  Diagnosis diagnosis{.verdicts = {{guarantee.name, guarantee.rule, finding}}};
  // An application that breaks the rules of the interface, for example with an endless snapshot, cannot be probed.
  // The simulation itself has advice about files and reads.
  const Property property = finding.violation->property();
  const bool is_explained = property == properties::kStoredState || property == properties::kReadsAfterLoad;
  if (property != properties::kApplication && !is_explained)
    diagnosis.advice = AdviceAboutSnapshots(application, evidence);
  return diagnosis;
}

}  // namespace raftly::sim
