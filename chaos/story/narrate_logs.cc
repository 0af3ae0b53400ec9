// Tells what happens to log entries: copies, commits, truncations, snapshots, and losses in a crash.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "chaos/story/narration.h"

namespace raftly {
namespace {

// Names the clients' writes among `entries`, and quotes names of several words. Returns an empty string if there are no
// such writes.
std::string NamesOfWrites(const std::vector<ViewEntry>& entries) {
  constexpr size_t kMaxNamed = 3;
  std::vector<std::string> labels;
  for (const ViewEntry& entry : entries) {
    if (!entry.is_write()) continue;
    const std::string label = EntryLabel(entry);
    labels.push_back(label.find(' ') == label.npos ? label : absl::StrCat("\"", label, "\""));
  }
  return labels.size() > kMaxNamed ? absl::StrCat(labels.size(), " writes") : JoinWithAnd(labels);
}

// Records in `step` that the node has lost entries, and says so if the last copy of a committed write is among them.
void TellConsequence(Narration& narration, DraftStep& step, const NodeId& node) {
  std::vector<ViewEntry>& removed = step.removed[node];
  removed.insert(removed.end(), narration.change.lost.begin(), narration.change.lost.end());
  bool told = false;
  for (const ViewEntry& entry : narration.change.lost) {
    step.pinned = step.pinned || narration.focus.Covers(entry);
    if (!narration.committed.contains(entry) || !narration.view.Holders(entry).empty()) continue;
    if (!std::exchange(told, true)) {
      step.damage = AsSentence(narration.NameOfCommitted(entry) + " is gone");
      step.text.Add(step.damage);
    }
    narration.committed.erase(entry);
  }
}

// Whether a client is about to be told that its write succeeded, although `truncation` has removed the write's entry.
bool IsConfirmedSoon(const Narration& narration, const TraceEvent& truncation) {
  const std::vector<ViewEntry>& lost = narration.change.lost;
  for (const TraceEvent& event : narration.After(truncation)) {
    if (event.time - truncation.time > narration.experiment.timings.heartbeat) break;
    const uint64_t index = event.type == EventType::kAnswer ? event.Get(field::kIndex) : 0;
    if (index >= lost.front().index && index <= lost.back().index) return true;
  }
  return false;
}

void NarrateTruncation(Narration& narration, const TraceEvent& event) {
  const std::vector<ViewEntry>& lost = narration.change.lost;
  const std::string writes = NamesOfWrites(lost);
  if (writes.empty()) return;
  const NodeId node = event.Get(field::kNode);
  const NodeId leader = event.Get(field::kLeader);
  DraftStep& step = narration.Continue("truncate", event);
  step.tally = {"a node deletes entries", "nodes delete entries $ times"};
  if (IsForeignRun(narration.events)) {
    step.text.Add(node, absl::StrCat("$ deletes ", writes, "."), absl::StrCat("$ delete ", writes, "."));
    return TellConsequence(narration, step, node);
  }
  const std::string why = leader.empty() ? "the leader's snapshot" : absl::StrCat("leader ", leader, "'s log");
  step.text.Add(node, absl::StrCat("$ deletes ", writes, " to match ", why, "."),
                absl::StrCat("$ delete ", writes, " to match ", why, "."));
  // Do not call the deletion harmless if a random run has a later violation, because the deletion may be its cause.
  const bool fails_later = narration.experiment.swarm &&
                           std::ranges::count(narration.After(event), EventType::kFinding, &TraceEvent::type) > 0;
  const auto is_committed = [&](const ViewEntry& entry) { return narration.committed.contains(entry); };
  if (std::none_of(lost.begin(), lost.end(), is_committed) && !IsConfirmedSoon(narration, event) && !fails_later) {
    step.text.Add("That is harmless, because the deleted data was never confirmed.");
  }
  TellConsequence(narration, step, node);
}

void NarrateRecovery(Narration& narration, const TraceEvent& event) {
  const NodeView& node = narration.view.node(event.Get(field::kNode));
  const NodeChange& change = narration.change;
  const bool forgot_vote = !change.old_vote.empty() && node.term <= change.old_term && node.vote != change.old_vote;
  const bool torn = event.Get(field::kTornBytes) > 0;
  if (!forgot_vote && !torn && NamesOfWrites(change.lost).empty()) return;
  DraftStep& step = narration.Continue("restart", event);
  if (torn)
    step.text.Add(node.id, "$ removes half a record from the end of its log.",
                  "$ remove half a record from the end of their logs.");
  std::vector<ViewEntry> missing;
  for (const ViewEntry& entry : change.lost) {
    const ViewEntry* now = node.At(entry.index);
    if (now == nullptr || now->term != entry.term) {
      missing.push_back(entry);
      continue;
    }
    const std::string read = now->command.starts_with("\\x") ? "garbled data" : EntryLabel(*now);
    step.damage = absl::StrCat(node.id, " reads ", read, " from its disk instead of ", EntryLabel(entry),
                               ", and notices nothing.");
    step.text.Add(step.damage);
  }
  if (const std::string writes = NamesOfWrites(missing); !writes.empty()) {
    step.text.Add(node.id, absl::StrCat("$ has lost ", writes, "."), absl::StrCat("$ have lost ", writes, "."));
  } else if (forgot_vote) {
    const std::string rest = absl::StrCat(" vote for ", change.old_vote, " in term ", change.old_term, ".");
    step.text.Add(node.id, "$ has forgotten its" + rest, "$ have forgotten their" + rest);
  }
  narration.change.lost = missing;
  TellConsequence(narration, step, node.id);
}

// Adds a step when a leader commits writes from an earlier term. Other commits need no step, because the answer to the
// client shows them.
void NarrateCommit(Narration& narration, const TraceEvent& event) {
  const NodeView& node = narration.view.node(event.Get(field::kNode));
  if (!node.leads()) return;
  std::vector<ViewEntry> inherited;
  for (auto entry = node.log.rbegin(); entry != node.log.rend(); ++entry) {
    if (entry->index > node.commit || !entry->is_write()) continue;
    if (!narration.committed.try_emplace(*entry, false).second) break;
    if (entry->term < node.term) inherited.insert(inherited.begin(), *entry);
  }
  if (inherited.empty()) return;
  DraftStep& step = narration.Continue("commit", event);
  step.tally = {"a leader commits older writes", "leaders commit older writes $ times"};
  step.pinned = step.pinned || std::any_of(inherited.begin(), inherited.end(),
                                           [&](const ViewEntry& entry) { return narration.focus.Covers(entry); });
  const std::string sentence =
      absl::StrCat(node.id, " commits ", NamesOfWrites(inherited), " from term ", inherited.back().term);
  const ViewEntry* last = node.At(node.commit);
  // Another library may reveal its commit index only bit by bit, as it applies entries.
  if (last == nullptr || last->term == node.term || IsForeignRun(narration.events))
    return step.text.Add(sentence + ".");
  step.damage = absl::StrCat(sentence, ", although no majority has an entry of its own term ", node.term, ".");
  step.text.Add(step.damage);
}

// Adds a step when a leader of a later term copies the highlighted write, still uncommitted, to a follower.
void NarrateCopy(Narration& narration, const TraceEvent& event) {
  const NodeView* leader = narration.view.leader();
  if (leader == nullptr || leader->id == event.Get(field::kNode)) return;
  // A node in an older term gets its entries from a deposed leader, or is that deposed leader.
  if (narration.view.node(event.Get(field::kNode)).term < leader->term) return;
  for (const ViewEntry& entry : EntriesOf(event)) {
    if (!narration.focus.Covers(entry) || entry.term == leader->term || narration.committed.contains(entry)) continue;
    DraftStep& step = narration.Continue("copy", event);
    step.pinned = true;
    step.text.Add(absl::StrCat(leader->id, " copies ", EntryLabel(entry), " to ", event.Get(field::kNode), ". Now ",
                               narration.view.Holders(entry).size(), " of ", leader->voters.size(), " nodes have it."));
  }
}

// Whether the node sends this snapshot to a peer, or restarts with it, before it takes another one.
bool IsUsedLater(const Narration& narration, const TraceEvent& snapshot) {
  for (const TraceEvent& later : narration.After(snapshot)) {
    if ((later.type != EventType::kSnapshot && later.type != EventType::kProcess) ||
        later.Get(field::kNode) != snapshot.Get(field::kNode))
      continue;
    const std::string what = later.Get(field::kWhat);
    if (what == "taken" || what == "installed") return false;
    if (what == "sends" || what == "started" || what == "refused_to_start") return true;
  }
  return false;
}

// Nodes take snapshots all the time. The story of a scripted run mentions only the first snapshot after each action.
// The story of a random run mentions only the snapshots that are used later.
void NarrateTakenSnapshot(Narration& narration, const TraceEvent& event) {
  if (narration.experiment.swarm ? !IsUsedLater(narration, event) : std::exchange(narration.snapshot_told, true))
    return;
  const bool repairs = !narration.steps.empty() && narration.steps.back().kind == "repair";
  DraftStep& step = narration.Continue(repairs ? "repair" : "snapshot", event);
  step.text.Add(event.Get(field::kNode), "$ saves its data in a snapshot.", "$ save their data in a snapshot.");
}

void NarrateInstalledSnapshot(Narration& narration, const TraceEvent& event) {
  const NodeId node = event.Get(field::kNode);
  DraftStep& step = narration.Begin("snapshot", event);
  step.tally = {"a snapshot is received", "$ snapshots are received"};
  step.text.Add(absl::StrCat(node, " receives the leader's snapshot."));
  bool keeps_conflict = false;
  int repetitions = 0;
  for (const TraceEvent& later : narration.After(event)) {
    if (later.type == EventType::kClosing || (later.time > event.time && !keeps_conflict)) break;
    if (later.type == EventType::kBase && later.time == event.time && later.Get(field::kNode) == node) {
      keeps_conflict = later.Get(field::kTerm) != event.Get(field::kTerm);
    }
    if (later.type == EventType::kSnapshot && later.Get(field::kTo) == node) ++repetitions;
  }
  if (!keeps_conflict) return;
  step.damage = absl::StrCat(node, " keeps its own log, although that log conflicts with the snapshot.");
  step.text.Add(step.damage);
  if (repetitions > 1) step.text.Add("The leader sends the snapshot again and again.");
}

void NarrateOwnSnapshot(Narration& narration, const TraceEvent& event) {
  const std::string rest = absl::StrCat(" at index ", event.Get(field::kIndex), ".");
  DraftStep& step = narration.Continue("restart", event);
  step.pinned = true;
  step.text.Add(event.Get(field::kNode), "$ loads its own snapshot, which ends" + rest,
                "$ load their own snapshots, which end" + rest);
}

}  // namespace

void NarrateLogs(Narration& narration, const TraceEvent& event) {
  if (event.type == EventType::kCut || event.type == EventType::kBase) {
    NarrateTruncation(narration, event);
  } else if (event.type == EventType::kRecovered) {
    NarrateRecovery(narration, event);
  } else if (event.type == EventType::kProcess && !narration.change.lost.empty()) {
    TellConsequence(narration, narration.steps.back(), event.Get(field::kNode));
  } else if (event.type == EventType::kCommit) {
    NarrateCommit(narration, event);
  } else if (event.type == EventType::kLog) {
    NarrateCopy(narration, event);
  } else if (event.type == EventType::kSnapshot && event.Get(field::kWhat) == "taken") {
    NarrateTakenSnapshot(narration, event);
  } else if (event.type == EventType::kSnapshot && event.Get(field::kWhat) == "installed") {
    NarrateInstalledSnapshot(narration, event);
  } else if (event.type == EventType::kSnapshot && event.Get(field::kWhat) == "own") {
    NarrateOwnSnapshot(narration, event);
  }
}

}  // namespace raftly
