#include "lab/adapter/checks.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "chaos/trace/wording.h"

namespace raftly::foreign {
namespace {

constexpr int kMaxLoadsOfOneSnapshot = 100;

}  // namespace

std::vector<RuleCheck> ChecksFor(const Greeting& greeting) {
  const std::string vote = greeting.reports_vote ? "" : "vote";
  const std::string log = greeting.reports_log ? "" : "log";
  const std::string both = greeting.reports_commit ? log : log.empty() ? "commit" : "commit and log";
  return {
      {Rule::kOneVote, {"one-vote", "a node never forgets or changes its vote"}, vote},
      {Rule::kStoredLog, {"stored-log", "a restart keeps the stored entries of the current term"}, log},
      {Rule::kOneLeader, {"one-leader", "a term has at most one leader"}},
      {Rule::kElection, {"elected-by-majority", "a leader has the votes of a majority in its term"}, vote},
      {Rule::kLeaderCompleteness, {"leader-completeness", "a new leader has every committed entry"}, log},
      {Rule::kLogMatching, {"log-matching", "logs with a common entry are equal up to that entry"}, log},
      {Rule::kCommit, {"commit-rule", "a leader commits only through an entry of its term that a majority has"}, both},
      {Rule::kSameCommands, {"same-commands", "all nodes apply the same commands in the same order"}},
      {Rule::kProposedCommands, {"proposed-commands", "nodes apply only commands that a client has sent"}},
      {Rule::kAppliedOnce, {"applied-once", "a write is applied at only one index"}},
      {Rule::kNoAbort, {"no-abort", "no node aborts"}},
      {Rule::kNoSnapshotLoop, {"no-snapshot-loop", "no node installs the same snapshot again and again"}},
      {Rule::kProgress, {"progress", "all nodes apply a new write after the last fault"}},
      {Rule::kMajorityProgress, {"majority-progress", "a majority applies a new write without the other nodes"}},
  };
}

void RuleChecker::Report(Rule rule, std::string text, CommandId command) {
  if (!broken_ || rule < broken_->rule) broken_ = {rule, std::move(text), command};
}

std::string RuleChecker::NameOf(CommandId command) const {
  if (command == kNoCommand) return "an entry without a command";
  return absl::StrCat(confirmed_.contains(command) ? "the confirmed write x=" : "the write x=", command);
}

void RuleChecker::OnVote(const ReportedNode& node, bool restarted) {
  auto& [term, candidate] = last_votes_[node.id];
  if (!candidate.empty() && node.term == term && !node.vote.empty() && node.vote != candidate) {
    Report(Rule::kOneVote, absl::StrCat(node.id, " has voted twice in term ", term, ": for ", candidate, " and for ",
                                        node.vote, ". So two leaders can be elected in one term."));
  } else if (!candidate.empty() && (node.term < term || (node.term == term && node.vote.empty()))) {
    Report(Rule::kOneVote,
           absl::StrCat(node.id, " has forgotten ", node.term < term ? "its term and " : "", "its vote for ", candidate,
                        " in term ", term, restarted ? " after a restart" : "",
                        ". It could vote again in that term, and help to elect a second leader."));
  } else if (!node.vote.empty()) {
    term = node.term;
    candidate = node.vote;
    voters_[{term, candidate}].insert(node.id);
  }
}

// A library may discard older entries in a restart, if they conflict with its snapshot.
void RuleChecker::OnRestart(const ReportedNode& node, const WholeLog& before) {
  for (uint64_t index = node.snapshot + 1; index <= before.size(); ++index) {
    const std::optional<ReportedEntry>& entry = before[index - 1];
    if (!entry || entry->term != node.term || node.At(index) == entry) continue;
    return Report(Rule::kStoredLog,
                  absl::StrCat(node.id, " had stored ", NameOf(entry->command), " at index ", index,
                               ", but lost it in a restart. A leader relies on stored entries when it commits."),
                  entry->command);
  }
}

void RuleChecker::OnElected(const ReportedNode& leader) {
  const NodeId& first = leaders_.try_emplace(leader.term, leader.id).first->second;
  if (first == leader.id) return;
  Report(Rule::kOneLeader, absl::StrCat(first, " and ", leader.id, " have both become leader of term ", leader.term,
                                        ". They can commit different writes at the same index."));
}

void RuleChecker::CheckVotesOf(const ReportedNode& leader) {
  std::set<NodeId>& voters = voters_[{leader.term, leader.id}];
  voters.insert(leader.id);
  if (2 * voters.size() > nodes_.size()) return;
  Report(Rule::kElection, absl::StrCat(leader.id, " has become leader of term ", leader.term, ", although only ",
                                       JoinWithAnd({voters.begin(), voters.end()}),
                                       " voted for it in that term. The other nodes could elect a second leader."));
}

void RuleChecker::CheckLogOf(const ReportedNode& leader) {
  uint64_t lacking = 0;
  // The loop ends at the first missing write, because a write is a better example than the library's own entry.
  for (uint64_t index = 1; index <= committed_.size(); ++index) {
    const auto& [entry, known_in] = committed_[index - 1];
    // Late votes can elect a leader after a later term has committed more. Such a leader does no harm.
    if (!entry || known_in >= leader.term || leader.At(index) == entry) continue;
    lacking = index;
    if (entry->command != kNoCommand) break;
  }
  if (lacking == 0) return;
  const CommandId command = committed_[lacking - 1].entry->command;
  Report(Rule::kLeaderCompleteness,
         absl::StrCat(leader.id, " has become leader without ", NameOf(command), ", which is committed at index ",
                      lacking, ". A leader makes all logs match its own, so ", leader.id, " would erase that entry."),
         command);
}

void RuleChecker::OnAppended(const ReportedNode& node, uint64_t index) {
  const std::optional<ReportedEntry> entry = node.At(index);
  if (!entry || index <= node.snapshot) return;
  // A library may keep stale entries after a snapshot, and leave it to the next append to replace them.
  const auto previous = index - 1 > node.snapshot ? node.At(index - 1) : std::nullopt;
  const FirstSeen& first =
      entries_.try_emplace({index, entry->term}, FirstSeen{node.id, entry->command, previous}).first->second;
  if (first.command != entry->command) {
    Report(Rule::kLogMatching,
           absl::StrCat("At index ", index, " and term ", entry->term, ", ", node.id, " has ", NameOf(entry->command),
                        ", but ", first.node, " had ", NameOf(first.command),
                        ". Raft compares only indexes and terms, so no node would notice."),
           first.command);
  } else if (previous && first.previous && previous != first.previous) {
    Report(Rule::kLogMatching,
           absl::StrCat(node.id, " has stored entry ", index, " of term ", entry->term, " after an entry of term ",
                        previous->term, ", but on ", first.node, " it follows one of term ", first.previous->term,
                        ". Raft assumes that logs with a common entry are equal up to it, so no node would notice."),
           previous->command);
  }
}

std::vector<NodeId> RuleChecker::HoldersOf(const ReportedNode& leader, uint64_t index) const {
  std::vector<NodeId> holders;
  for (const ReportedNode& node : nodes_) {
    if (node.At(index) == leader.At(index)) holders.push_back(node.id);
  }
  return holders;
}

void RuleChecker::OnLeaderCommits(const ReportedNode& leader) {
  // A leader may commit an entry that its followers have stored before it has done so itself.
  const std::optional<ReportedEntry> entry = leader.At(leader.commit);
  if (!entry || leader.commit <= committed_.size()) return;
  const std::string what =
      absl::StrCat(leader.id, " has committed ", NameOf(entry->command), " at index ", leader.commit);
  const std::vector<NodeId> holders = HoldersOf(leader, leader.commit);
  if (2 * holders.size() <= nodes_.size()) {
    return Report(Rule::kCommit,
                  absl::StrCat(what, ", although only ", JoinWithAnd(holders), holders.size() == 1 ? " has" : " have",
                               " it. The next leader may lack that entry, and erase it."),
                  entry->command);
  }
  // §5.4.2: an older entry is safe if all nodes have it, or if a majority has a later entry of the leader's term.
  uint64_t own = leader.commit;
  while (leader.At(own) && leader.At(own)->term != leader.term) ++own;
  if (holders.size() == nodes_.size() || (leader.At(own) && 2 * HoldersOf(leader, own).size() > nodes_.size())) return;
  Report(
      Rule::kCommit,
      absl::StrCat(what, ", which is from term ", entry->term, ", although no majority has an entry of its own term ",
                   leader.term, ". A later leader may still erase that entry (Figure 8 of the Raft paper)."),
      entry->command);
}

void RuleChecker::OnCommitted(const ReportedNode& node, uint64_t index) {
  while (committed_.size() < std::min<uint64_t>(index, node.log.size())) {
    committed_.push_back({node.log[committed_.size()], node.term});
  }
}

void RuleChecker::OnApply(const ReportedNode& node, uint64_t index, CommandId command) {
  if (index <= node.applied) {
    return Report(
        Rule::kSameCommands,
        absl::StrCat(node.id, " applies index ", index, ", although it has already reached index ", node.applied, "."),
        command);
  }
  // Many libraries do not show their own entries to the state machine.
  for (uint64_t skipped = node.applied + 1; skipped < index; ++skipped) CheckApplied(node, skipped, kNoCommand, true);
  CheckApplied(node, index, command, false);
  if (command != kNoCommand) CheckProposedOnce(node, index, command);
}

void RuleChecker::CheckProposedOnce(const ReportedNode& node, uint64_t index, CommandId command) {
  const std::string what = absl::StrCat(node.id, " applies ", NameOf(command), " at index ", index);
  if (!proposed_.contains(command)) return Report(Rule::kProposedCommands, what + ", although no client has sent it.");
  const uint64_t before = std::exchange(proposed_[command], index);
  if (before == 0 || before == index) return;
  Report(
      Rule::kAppliedOnce,
      absl::StrCat(what, ", although it was already applied at index ", before, ". Its client has sent it only once."),
      command);
}

void RuleChecker::CheckApplied(const ReportedNode& node, uint64_t index, CommandId command, bool skipped) {
  if (index > applied_.size()) applied_.push_back({node.id, command});
  const FirstSeen& first = applied_[index - 1];
  const std::optional<ReportedEntry> committed =
      index <= committed_.size() ? committed_[index - 1].entry : std::nullopt;
  if (committed && committed->command != command && command != kNoCommand) {
    Report(Rule::kSameCommands,
           absl::StrCat(node.id, " applies ", NameOf(command), " at index ", index,
                        ", although it was never committed there. That index holds ", NameOf(committed->command), "."),
           command);
  } else if (first.command != command && skipped) {
    Report(Rule::kSameCommands,
           absl::StrCat(node.id, " skips ", NameOf(first.command), " at index ", index,
                        ": it applies a later entry without having applied this one, or loaded a snapshot with it."),
           first.command);
  } else if (first.command != command) {
    Report(Rule::kSameCommands,
           absl::StrCat(node.id, " applies ", command == kNoCommand ? "no command" : NameOf(command), " at index ",
                        index, ", where ", first.node, " has applied ", NameOf(first.command),
                        ". The nodes no longer agree on what has happened."),
           first.command);
  }
}

void RuleChecker::OnRestore(const ReportedNode& node, uint64_t index, const std::vector<CommandId>& commands) {
  if (index > applied_.size()) applied_.resize(index, {node.id});
  std::vector<CommandId> expected;
  for (uint64_t i = 0; i < index; ++i) {
    if (applied_[i].command != kNoCommand) expected.push_back(applied_[i].command);
  }
  const std::string what = absl::StrCat(node.id, " has loaded the snapshot at index ", index);
  if (const auto [wanted, found] = std::ranges::mismatch(expected, commands); wanted != expected.end()) {
    Report(Rule::kSameCommands, absl::StrCat(what, ", which lacks ", NameOf(*wanted), " at its place."), *wanted);
  } else if (found != commands.end()) {
    Report(Rule::kSameCommands,
           absl::StrCat(what, ", which contains ", NameOf(*found),
                        ", although no node has reported to apply it at that place."),
           *found);
  }
  // A correct leader repeats its snapshot for as long as the network loses the replies.
  if (!has_one_way_cut_ && ++loaded_snapshots_[{node.id, index}] == kMaxLoadsOfOneSnapshot) {
    Report(Rule::kNoSnapshotLoop, absl::StrCat(what, " ", kMaxLoadsOfOneSnapshot, " times, and does not catch up."));
  }
}

}  // namespace raftly::foreign
