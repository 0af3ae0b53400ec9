#include "simulator/diagnosis.h"

#include <algorithm>
#include <ranges>

#include "absl/strings/str_cat.h"
#include "chaos/guarantees.h"
#include "chaos/sim/operation_text.h"
#include "lab/wording.h"
#include "simulator/snapshot_probe.h"

namespace raftly::sim {
namespace {

constexpr Guarantee kInvariants{"invariants", "the application's invariants hold in every state"};
constexpr Guarantee kEqualStates{"equal-states", "nodes that have applied the same entries have the same state"};
constexpr Guarantee kOtherChecks{kRaftSafety.name, "all checks of the application and of Raft pass"};

std::string AdviceFor(SnapshotBug bug) {
  switch (bug) {
    case SnapshotBug::kRoundTrip:
      return "Even without a cluster, Save() followed by Load() does not restore this state. Compare what the exporter "
             "writes with what the importer reads, field by field.";
    case SnapshotBug::kSmallParts:
      return "Save() and Load() restore this state if the snapshot stays in one piece, but not if it is split into "
             "small parts. Look at StateExporter::Read() and StateImporter::Write(). A part may end at any byte.";
    case SnapshotBug::kOldState:
      return "Save() and Load() restore this state in a new state machine, but not in one that has a state already. "
             "Look at the importer that Load() returns. Its Finish() must replace all of the old state.";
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
    const Request request = Request::Write(std::string(entry.data.view()));
    texts.push_back(absl::StrCat("\"", Shortened(RequestText(application, request)), "\""));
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
    const Index before{std::max<uint64_t>(index_, 1) - 1};
    const std::string command = CommandsBetween(application_, evidence_, before, last_.index);
    AddColumn(diagnosis_.states, absl::StrCat("before entry ", index_),
              application_.DescribeState(*probe_.Replay(before)));
    AddColumn(diagnosis_.states, absl::StrCat("after entry ", index_), last_.values);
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
  Finding finding_{.text = evidence_.simulation.violation};
  Diagnosis diagnosis_;
};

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
  const std::string& violation = evidence.simulation.violation;
  Finding finding{.text = violation, .events = evidence.contradicting_events};
  Guarantee guarantee = evidence.simulation.verdict == Verdict::kLiveness ? kProgress : kOtherChecks;
  std::vector<std::string> advice;
  if (violation.starts_with("linearizability")) {
    guarantee = kLinearizability;
    finding.headline = "No order of the clients' operations explains all responses.";
  } else {
    finding.events = {evidence.end.event};
    finding.headline = evidence.simulation.verdict == Verdict::kLiveness
                           ? "The cluster makes no progress, although it should."
                           : absl::StrCat("A check fails: ", violation, ".");
    // An application that breaks the rules of the interface, for example with an endless snapshot, cannot be probed.
    if (!violation.starts_with("application:")) advice = AdviceAboutSnapshots(application, evidence);
  }
  return {.verdicts = {{guarantee.name, guarantee.rule, finding}}, .states = {}, .advice = advice};
}

}  // namespace raftly::sim
