#include "chaos/checkers/safety_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raftly/advanced/membership.h"

namespace raftly {

namespace {

Configuration InitialConfiguration(const std::vector<NodeId>& nodes, size_t members) {
  return {.voters = {nodes.begin(), nodes.begin() + static_cast<std::ptrdiff_t>(members)}};
}

}  // namespace

SafetyChecker::SafetyChecker(SimScheduler& scheduler, std::vector<NodeId> nodes, size_t members)
    : scheduler_(scheduler), members_(nodes, InitialConfiguration(nodes, members), [this](Violation what) {
        ReportViolation(std::move(what));
      }) {
  for (NodeId& id : nodes) {
    nodes_.emplace_back();
    nodes_.back().id = std::move(id);
  }
}

void SafetyChecker::ReportViolation(Violation violation) {
  if (!violation_) violation_ = std::move(violation);
  scheduler_.Stop();
}

void SafetyChecker::OnRestored(const Entry& first, uint64_t state_hash) {
  first_index_ = first.index;
  const uint64_t offset = first.index.value - 1;
  for (Node& node : nodes_) node.terms.SetOffset(offset);
  known_.SetOffset(offset);
  committed_.SetOffset(offset);
  state_hashes_.SetOffset(offset);
  committed_.push_back({.term = first.term, .seen_in = {}});
  state_hashes_.push_back(state_hash);
  members_.OnAppended(first, nodes_[0].id, members_.committed().configuration, [](LogPosition) { return true; });
  members_.OnCommitted(first.position());
}

// ---- Durability ----------------------------------------------------------------------------------------------------

void SafetyChecker::OnRecovered(int node_index, const Wal::OpenResult& opened, const Configuration& first) {
  Node& node = nodes_[node_index];
  node.first = first;
  if (opened.hard_state.term < node.last_vote_term) {
    ReportViolation({.kind = Violation::kTermForgotten,
                     .node = node.id,
                     .term = node.last_vote_term,
                     .other_term = opened.hard_state.term});
  } else if (node.last_vote_term && opened.hard_state.term == node.last_vote_term &&
             opened.hard_state.voted_for != node.votes[node.last_vote_term]) {
    ReportViolation({.kind = Violation::kVoteForgotten,
                     .node = node.id,
                     .other = node.votes[node.last_vote_term],
                     .term = node.last_vote_term});
  }
  CutTo(node, 0);
  node.quorum_configs = {QuorumConfigOf(first, members_.ids())};
  if (!BeginWith(node, opened.base)) return;
  Term previous = opened.base.term;
  for (const Entry& entry : opened.entries) {
    CheckEntry(node, entry, previous);
    Push(node, previous = entry.term);
  }
  // The node may have installed a snapshot just before it crashed. That can discard entries that it had reported as
  // durable (Figure 13, rule 7). In that case, require only the snapshot's position to survive.
  if (node.durable.index <= opened.base.index || node.durable.term < opened.base.term) node.durable = opened.base;
  // If such a snapshot is damaged before the node has acknowledged it, the node may return with its old log.
  if (node.durable == node.unacknowledged_snapshot && !node.Holds(node.durable)) node.durable = {};
  // A repair may replace entries that a later leader has overwritten with the committed ones.
  const Index at = node.durable.index;
  if (at >= first_index_ && at <= highest_commit() && node.Holds({committed_[at.value - 1].term, at}))
    node.durable.term = committed_[at.value - 1].term;
  if (!node.Holds(node.durable)) {
    ReportViolation({.kind = Violation::kDurableEntryLost,
                     .node = node.id,
                     .index = node.durable.index,
                     .term = node.durable.term,
                     .other_index = Index{node.terms.size()},
                     .other_term = previous});
  }
  node.commit = node.applied = Index{};
  node.role = Role::kFollower;
  node.term = opened.hard_state.term;
}

void SafetyChecker::OnDirectoryLost(int node_index) {
  CutTo(nodes_[node_index], 0);
  nodes_[node_index].durable = {};
  nodes_[node_index].last_vote_term = {};
  nodes_[node_index].lost_data = true;
}

void SafetyChecker::OnRetired(int node_index) {
  OnDirectoryLost(node_index);
  nodes_[node_index].votes.clear();
  nodes_[node_index].lost_data = false;
}

void SafetyChecker::RecordDurable(Node& node, LogPosition position) {
  // A new leader may have overwritten the entry at `position` by now. In that case, do not record it as durable.
  if (position.index > node.durable.index && node.Holds(position)) node.durable = position;
}

void SafetyChecker::OnAppendAcknowledged(int node_index, LogPosition up_to) {
  Node& node = nodes_[node_index];
  if (up_to.index >= node.unacknowledged_snapshot.index) node.unacknowledged_snapshot = {};
  RecordDurable(node, up_to);
}

void SafetyChecker::OnTruncated(int node_index, Index from) {
  Node& node = nodes_[node_index];
  CutTo(node, from.value - 1);
  if (node.durable.index < from) return;
  node.durable.index = from - 1;
  node.durable.term = from.value > 1 ? node.terms[from.value - 2] : Term{};
}

// ---- Votes and leaders ---------------------------------------------------------------------------------------------

void SafetyChecker::OnVote(int node_index, Term term, const NodeId& candidate) {
  Node& node = nodes_[node_index];
  const auto [vote, first] = node.votes.emplace(term, candidate);
  if (!first && vote->second != candidate) {
    ReportViolation(
        {.kind = Violation::kTwoVotes, .node = node.id, .other = vote->second, .term = term, .actual = candidate});
  }
  node.last_vote_term = std::max(node.last_vote_term, term);
  granted_[{term, candidate}] |= SetOf(node_index);
}

void SafetyChecker::CheckRole(Node& node, const RaftCore& core) {
  const bool as_before = core.role() == node.role && core.term() == node.term;
  if (core.term() < node.term) {
    ReportViolation({.kind = Violation::kTermDecreased, .node = node.id, .term = core.term(), .other_term = node.term});
  }
  node.role = core.role();
  node.term = core.term();
  if (as_before || node.role == Role::kFollower) return;
  if (node.role != Role::kLeader && !MayCampaign(node)) {
    return ReportViolation({.kind = Violation::kNonVoterCampaigns, .node = node.id, .term = node.term});
  }
  if (node.role == Role::kLeader) CheckLeader(node, core);
}

void SafetyChecker::CheckLeader(Node& node, const RaftCore& core) {
  const auto [leader, first] = leaders_.emplace(core.term(), IndexOf(node));
  if (!first && leader->second != IndexOf(node)) {
    return ReportViolation(
        {.kind = Violation::kTwoLeaders, .node = node.id, .other = nodes_[leader->second].id, .term = core.term()});
  }
  CheckElection(node);
  // Leader Completeness, §5.4.3: the leader must have all entries that were committed in earlier terms. Checking the
  // last of these entries is enough, because of the Log Matching Property.
  uint64_t index = committed_.size();
  while (index > 0 && committed_[index - 1].seen_in >= core.term()) --index;
  if (index == 0) return;
  const Committed& last = committed_[index - 1];
  if (!node.Holds({last.term, Index{index}})) {
    ReportViolation({.kind = Violation::kLeaderLacksEntry,
                     .node = node.id,
                     .other = nodes_[last.node].id,
                     .index = Index{index},
                     .term = last.term,
                     .other_index = core.log().last().index,
                     .other_term = core.log().last().term,
                     .actual = absl::StrCat(core.term().value),
                     .expected = absl::StrCat(last.seen_in.value)});
  }
}

// Whether the node may start an election (thesis §4.2.2). It must be a voter in at least one of these configurations:
// the latest one that it knows to be committed, and all later ones in its log.
bool SafetyChecker::MayCampaign(const Node& node) const {
  for (auto change = node.changes.rbegin(); change != node.changes.rend(); ++change) {
    if (members_.At({node.terms[change->value - 1], *change})->quorum_config.IsVoter(IndexOf(node))) return true;
    if (*change <= node.commit) return false;
  }
  return node.first.IsVoter(node.id);
}

// A leader needs the votes of a quorum (§5.2 and §6). Its own vote counts only if it is a voter.
void SafetyChecker::CheckElection(const Node& node) {
  const NodeSet votes = granted_[{node.term, node.id}] | SetOf(IndexOf(node));
  const auto elects = [votes](const QuorumConfig& quorum_config) { return quorum_config.IsQuorum(votes); };
  if (std::any_of(node.quorum_configs.begin(), node.quorum_configs.end(), elects)) return;
  ReportViolation({.kind = Violation::kElectedWithoutQuorum,
                   .node = node.id,
                   .term = node.term,
                   .actual = NamesOf(votes),
                   .expected = InBraces(ConfigurationOf(node))});
}

// ---- Logs ----------------------------------------------------------------------------------------------------------

void SafetyChecker::OnStep(int node_index, const RaftCore& core) {
  Node& node = nodes_[node_index];
  if (const Index last = core.log().last().index; last && last < first_index_)
    return ReportViolation({.kind = Violation::kLogEndsBeforeRestore, .node = node.id});
  FollowLog(node, core.log());
  if (core.stable() && core.log().HasTermAt(core.stable())) {
    RecordDurable(node, {core.log().TermAt(core.stable()), core.stable()});
  }
  CheckConfiguration(node, core);
  CheckRole(node, core);
  if (core.commit() != node.commit) CheckCommit(node, core);
  if (node.quorum_configs.size() > 1)
    node.quorum_configs.erase(node.quorum_configs.begin(), node.quorum_configs.end() - 1);
}

// Brings the checker's copy of a node's log up to date. The node may have removed and appended entries in the meantime.
// The copy is still correct up to the last index at which both logs have the same term (Log Matching, §5.3).
void SafetyChecker::FollowLog(Node& node, const Log& log) {
  const uint64_t last = log.last().index.value;
  const LogPosition base = log.base();
  if (!node.Holds(base)) {
    // The node discarded its whole log to install a snapshot (Figure 13, rule 7), so clear the checker's copy too.
    CutTo(node, 0);
    node.durable = node.unacknowledged_snapshot = base;
    if (!BeginWith(node, base)) return;
  }
  CutTo(node, last);
  if (!node.Holds(node.durable)) {
    return ReportViolation({.kind = Violation::kDurableLogDiscarded,
                            .node = node.id,
                            .index = node.durable.index,
                            .other_index = base.index});
  }
  uint64_t common = node.terms.size();
  while (common > base.index.value && node.terms[common - 1] != log.TermAt(Index{common})) --common;
  CutTo(node, common);
  for (uint64_t index = node.terms.size() + 1; index <= last; ++index) {
    // Entries that are no longer in memory were already checked when they were appended.
    if (log.IsInMemory(Index{index}))
      CheckEntry(node, log.At(Index{index}), node.terms.empty() ? Term{} : node.terms.back());
    Push(node, log.TermAt(Index{index}));
  }
}

void SafetyChecker::Push(Node& node, Term term) {
  node.terms.push_back(term);
  const Index index{node.terms.size()};
  const MembershipChecker::Known* known = members_.At({term, index});
  if (known == nullptr) return;
  node.changes.push_back(index);
  node.quorum_configs.push_back(known->quorum_config);
}

// Truncates the checker's copy of the node's log to the given length. If this removes a cluster configuration, the
// previous configuration takes effect again (§6).
void SafetyChecker::CutTo(Node& node, uint64_t entries) {
  if (node.terms.size() <= entries) return;
  node.terms.resize(entries);
  if (node.changes.empty() || node.changes.back().value <= entries) return;
  while (!node.changes.empty() && node.changes.back().value > entries) node.changes.pop_back();
  node.quorum_configs.push_back(QuorumConfigOf(ConfigurationOf(node), members_.ids()));
}

const Configuration& SafetyChecker::ConfigurationOf(const Node& node) const {
  if (node.changes.empty()) return node.first;
  const Index last = node.changes.back();
  return members_.At({node.terms[last.value - 1], last})->configuration;
}

// §6: "a server always uses the latest configuration in its log, regardless of whether the entry is committed".
void SafetyChecker::CheckConfiguration(Node& node, const RaftCore& core) {
  if (node.changes.empty() && !core.configuration_index()) return;
  if (core.configuration() == ConfigurationOf(node)) return;
  ReportViolation({.kind = Violation::kOutdatedConfiguration,
                   .node = node.id,
                   .actual = InBraces(core.configuration()),
                   .expected = InBraces(ConfigurationOf(node))});
}

// Fills the checker's copy of the node's log with the committed entries up to `base`. The node has replaced those
// entries with a snapshot, but the checker needs complete logs. Reports a violation and returns false if `base` is not
// committed.
bool SafetyChecker::BeginWith(Node& node, LogPosition base) {
  const uint64_t index = base.index.value;
  if (index > committed_.size() || (index > 0 && committed_[index - 1].term != base.term)) {
    ReportViolation({.kind = Violation::kUncommittedBase, .node = node.id, .index = base.index, .term = base.term});
    return false;
  }
  for (uint64_t i = first_index_.value - 1; i < index; ++i) Push(node, committed_[i].term);
  return true;
}

// Checks Log Matching (§5.3) by comparing `entry` with the first entry seen in any log with the same index and term.
// The two must have the same command, and the entries before them must have the same term. By induction, the two logs
// are then equal up to this index.
void SafetyChecker::CheckEntry(const Node& node, const Entry& entry, Term previous) {
  if (known_.size() < entry.index.value) known_.resize(entry.index.value);
  const uint64_t data = HashOf(entry.data.view());
  const Known* known = KnownAt(entry.position());
  if (known == nullptr) {
    known_[entry.index.value - 1].push_back({entry.term, previous, data, IndexOf(node)});
    if (entry.type != EntryType::kConfig) return;
    members_.OnAppended(entry, node.id, ConfigurationOf(node), [this](LogPosition at) { return AnyHolds(at); });
  } else if (known->data != data || known->previous != previous) {
    ReportViolation({.kind = known->data != data ? Violation::kCommandsDiffer : Violation::kPreviousTermsDiffer,
                     .node = node.id,
                     .other = nodes_[known->node].id,
                     .index = entry.index,
                     .term = entry.term,
                     .actual = absl::StrCat(previous.value),
                     .expected = absl::StrCat(known->previous.value)});
  }
}

const SafetyChecker::Known* SafetyChecker::KnownAt(LogPosition position) const {
  if (position.index.value > known_.size()) return nullptr;
  const std::vector<Known>& here = known_[position.index.value - 1];
  const auto known =
      std::find_if(here.begin(), here.end(), [&](const Known& one) { return one.term == position.term; });
  return known == here.end() ? nullptr : &*known;
}

// ---- Commitment ----------------------------------------------------------------------------------------------------

void SafetyChecker::CheckCommit(Node& node, const RaftCore& core) {
  if (core.commit() < node.commit) {
    return ReportViolation(
        {.kind = Violation::kCommitMovedBack, .node = node.id, .index = core.commit(), .other_index = node.commit});
  }
  if (core.commit() > core.log().last().index) {
    return ReportViolation({.kind = Violation::kCommitBeyondLog,
                            .node = node.id,
                            .index = core.commit(),
                            .other_index = core.log().last().index});
  }
  for (Index index = std::max(node.commit, core.log().base().index) + 1; index <= core.commit(); ++index) {
    CheckCommitted(node, {core.log().TermAt(index), index}, core.term());
  }
  node.commit = core.commit();
}

void SafetyChecker::CheckCommitted(const Node& node, LogPosition position, Term seen_in) {
  const auto [term, index] = position;
  if (index.value > committed_.size()) {
    const Known* known = KnownAt(position);
    if (known == nullptr) {
      return ReportViolation(
          {.kind = Violation::kUnknownEntryCommitted, .node = node.id, .index = index, .term = term});
    }
    committed_.push_back({term, known->data, seen_in, IndexOf(node)});
    members_.OnCommitted(position);
    return CheckDurableOnQuorum(node, position);
  }
  const Committed& known = committed_[index.value - 1];
  if (known.term != term) {
    ReportViolation({.kind = Violation::kOtherEntryCommitted,
                     .node = node.id,
                     .other = nodes_[known.node].id,
                     .index = index,
                     .term = term,
                     .other_term = known.term});
  }
}

void SafetyChecker::CheckDurableOnQuorum(const Node& node, LogPosition position) {
  NodeSet holders = 0;
  for (const Node& other : nodes_) {
    if (other.lost_data || (other.durable.index >= position.index && other.Holds(position))) {
      holders |= SetOf(IndexOf(other));
    }
  }
  const auto commits = [holders](const QuorumConfig& quorum_config) { return quorum_config.IsQuorum(holders); };
  if (std::any_of(node.quorum_configs.begin(), node.quorum_configs.end(), commits)) return;
  ReportViolation({.kind = Violation::kCommittedWithoutQuorum,
                   .node = node.id,
                   .index = position.index,
                   .term = position.term,
                   .actual = holders == 0 ? "no node" : "only " + NamesOf(holders),
                   .expected = InBraces(ConfigurationOf(node))});
}

bool SafetyChecker::AnyHolds(LogPosition position) const {
  return std::any_of(nodes_.begin(), nodes_.end(), [&](const Node& node) { return node.Holds(position); });
}

std::vector<const MembershipChecker::Known*> SafetyChecker::ActiveConfigurations() const {
  return members_.ActiveConfigurations([this](LogPosition at) { return AnyHolds(at); });
}

std::string SafetyChecker::NamesOf(NodeSet nodes) const {
  std::string names;
  for (const Node& node : nodes_) {
    if ((nodes & SetOf(IndexOf(node))) != 0) absl::StrAppend(&names, names.empty() ? "" : ", ", node.id);
  }
  return names;
}

void SafetyChecker::OnApplied(int node_index, const Entry& entry, std::optional<uint64_t> state_hash) {
  Node& node = nodes_[node_index];
  const uint64_t index = entry.index.value;
  if (index != node.applied.value + 1) {
    return ReportViolation(
        {.kind = Violation::kAppliedOutOfOrder, .node = node.id, .index = entry.index, .other_index = node.applied});
  }
  node.applied = entry.index;
  if (entry.index > node.commit) {
    return ReportViolation({.kind = Violation::kUncommittedEntryApplied,
                            .node = node.id,
                            .index = entry.index,
                            .other_index = node.commit});
  }
  const Committed& known = committed_[index - 1];
  if (known.term != entry.term || known.data != HashOf(entry.data.view())) {
    return ReportViolation({.kind = Violation::kOtherEntryApplied,
                            .node = node.id,
                            .index = entry.index,
                            .term = entry.term,
                            .other_term = known.term});
  }
  if (!AgreesWithOthers(index, state_hash)) {
    ReportViolation({.kind = Violation::kStatesDiffer, .node = node.id, .index = entry.index});
  }
}

// The first node that reports a hash for an index defines it.
bool SafetyChecker::AgreesWithOthers(uint64_t index, std::optional<uint64_t> state_hash) {
  if (state_hashes_.size() < index) state_hashes_.resize(index);
  std::optional<uint64_t>& known = state_hashes_[index - 1];
  if (!known) known = state_hash;
  return !state_hash || known == state_hash;
}

void SafetyChecker::OnStateOpened(int node_index, Index stored, uint64_t state_hash) {
  if (stored <= highest_commit() && AgreesWithOthers(stored.value, state_hash)) return;
  ReportViolation({.kind = Violation::kStoredStateDiffers, .node = nodes_[node_index].id, .index = stored});
}

void SafetyChecker::OnStateLoaded(int node_index, LogPosition at, std::optional<uint64_t> state_hash) {
  Node& node = nodes_[node_index];
  const uint64_t index = at.index.value;
  if (index < node.applied.value) {
    return ReportViolation(
        {.kind = Violation::kOlderSnapshotLoaded, .node = node.id, .index = at.index, .other_index = node.applied});
  }
  if (index > committed_.size() || committed_[index - 1].term != at.term) {
    return ReportViolation(
        {.kind = Violation::kUncommittedSnapshotLoaded, .node = node.id, .index = at.index, .term = at.term});
  }
  if (index <= state_hashes_.size() && !AgreesWithOthers(index, state_hash)) {
    return ReportViolation({.kind = Violation::kLoadedStateDiffers, .node = node.id, .index = at.index});
  }
  node.applied = at.index;
  node.commit = std::max(node.commit, at.index);
}

uint64_t SafetyChecker::HashOfCommandsAndStates() const {
  uint64_t hash = 0;
  for (const Committed& entry : committed_) hash = Mix64(hash ^ entry.data);
  for (const std::optional<uint64_t>& state_hash : state_hashes_) hash = Mix64(hash ^ state_hash.value_or(0));
  return hash;
}

void SafetyChecker::OnClientAcknowledged(LogPosition at, const std::string& command) {
  const bool committed = at.index && at.index.value <= committed_.size();
  if (committed && committed_[at.index.value - 1].term == at.term &&
      committed_[at.index.value - 1].data == HashOf(command)) {
    return;
  }
  ReportViolation({.kind = committed ? Violation::kOtherEntryAcknowledged : Violation::kUncommittedEntryAcknowledged,
                   .index = at.index,
                   .term = at.term,
                   .other_term = committed ? committed_[at.index.value - 1].term : Term{},
                   .command = command.substr(0, 200)});
}

}  // namespace raftly
