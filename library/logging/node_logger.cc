#include "library/logging/node_logger.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "raft/adapter/user_code.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

// The first and the longest interval between log lines about elections. It grows while there is no leader.
constexpr Duration kMinElectionLogInterval = std::chrono::seconds(1);
constexpr Duration kMaxElectionLogInterval = std::chrono::minutes(1);
// More changes of leadership than an operator can cause by hand.
constexpr int kMaxLeadershipLinesPerMinute = 60;

template <class Tag>
std::string Number(Counter<Tag> counter) {
  return std::to_string(counter.value);
}

std::string OrNone(const NodeId& node) { return node.empty() ? "none" : node; }

std::string InMilliseconds(Duration duration) {
  return absl::StrFormat("%.1f", std::chrono::duration<double, std::milli>(duration).count());
}

// A silent peer or a missing leader is worth a warning after this time.
Duration SilenceLimit(const Timings& timings) {
  return std::max<Duration>(std::chrono::seconds(1), 3 * timings.election_timeout);
}

LogField RoleField(Role role) { return {"role", std::string(ToString(role))}; }

const char* ReasonOf(ElectionReason reason) {
  switch (reason) {
    case ElectionReason::kTimeout:
      return "election timeout";
    case ElectionReason::kPreVoteWon:
      return "pre-vote won";
    case ElectionReason::kLeadershipTransfer:
      return "leadership transfer";
    case ElectionReason::kLeaderFailureSuspected:
      return "it seems to have stopped";
  }
  return "";
}

}  // namespace

void NodeLogger::OnRecovered(const Wal::OpenResult& opened, Duration took) {
  if (!opened.end_damage.ok()) {
    log_.Warn("the record of the log's end was damaged: the node keeps every intact entry; check the disk",
              {{"error", std::string(opened.end_damage.message())}});
  }
  if (opened.copies_on_write)
    log_.Warn("the file system uses copy-on-write: if it fills up, this node exits instead of refusing writes");
  if (opened.torn_tail) {
    log_.Warn(
        opened.end_damage.ok()
            ? "torn tail removed from the log: an interrupted write that was never acknowledged"
            : "damaged end removed from the log: it may have been acknowledged, because raft.end was damaged too",
        {{"offset", std::to_string(opened.torn_tail->offset)}, {"bytes", std::to_string(opened.torn_tail->bytes)}});
  }
  const LogPosition last = opened.entries.empty() ? opened.base : opened.entries.back().position();
  log_.Write(last.index ? LogLevel::kInfo : LogLevel::kDebug, "recovered",
             {{"entries", std::to_string(opened.entries.size())},
              {"last_index", Number(last.index)},
              {"last_term", Number(last.term)},
              {"term", Number(opened.hard_state.term)},
              {"voted_for", OrNone(opened.hard_state.voted_for)},
              {"may_vote", opened.hard_state.may_vote ? "true" : "false"},
              {"took_ms", InMilliseconds(took)}});
  if (!last.index && !opened.hard_state.may_vote && !advice_.joins) {
    no_vote_level_ = LogLevel::kWarn;
    log_.Warn(
        "this empty node waits to be added to a cluster, as after an earlier start with join: start it with join "
        "again, or empty its data directory to let it start a new cluster");
  }
}

void NodeLogger::On(const RaftEvent& raft) {
  now_ = raft.at;
  std::visit([this](const auto& one) { LogEvent(one); }, raft.what);
}

void NodeLogger::On(const RepairEvent& event) {
  switch (event.what) {
    case RepairEvent::Phase::kBegun:
      return log_.Warn(
          "log or snapshot is corrupt: repairing it; this node does not vote or acknowledge writes meanwhile",
          {{"damage", event.text}});
    case RepairEvent::Phase::kWaits:
      return log_.Warn("repair is waiting: no peer could provide the missing data yet", {{"answers", event.text}});
    case RepairEvent::Phase::kFetched:
      return log_.Info("repair has restored all missing entries",
                       {{"entries", std::to_string(event.entries)}, {"from", OrNone(event.peer)}});
    case RepairEvent::Phase::kDone:
      return log_.Warn("repair completed: this node takes part in the cluster again");
  }
}

void NodeLogger::OnStep(Time now, const RaftCore& core) {
  now_ = now;
  // The time in which this node was frozen is not the silence of its peers.
  if (now > std::exchange(last_step_, now) + 2 * core.timings().election_timeout) awake_since_ = now;
  if (!leaderless_since_) leaderless_since_ = now;
  WatchLeader(core);
  WatchPeers(core);
}

void NodeLogger::WatchLeader(const RaftCore& core) {
  if (leader_damper_.Settle(now_) && !leader_.empty())
    log_.Warn("this node has a stable leader again", {{"leader", leader_}, {"term", Number(core.term())}});
  // A node that is not a member has warnings of its own.
  if (core.removed() || !core.configuration().IsMember(core.self())) return;
  if (std::exchange(warned_of_removal_, false)) log_.Warn("this node is a member of the cluster");
  if (!core.leader().empty() || leader_damper_.flapping()) return;
  // An empty node that may not bootstrap says so itself. Its wait for a leader begins afterwards.
  if (!core.may_bootstrap() && !core.log().last().index) return leaderless_since_.reset();
  if (now_ < std::max(*leaderless_since_, awake_since_) + SilenceLimit(core.timings())) return;
  if (std::exchange(warned_of_no_leader_, true)) return;
  LogFields fields;
  if (!core.may_vote()) fields.emplace_back("own_vote", "suspended until the other members admit this node");
  log_.Warn("no leader: waiting for a majority of the voters", fields);
}

void NodeLogger::WatchPeers(const RaftCore& core) {
  std::erase_if(links_, [&](const auto& one) {
    const auto& [peer, link] = one;
    if (core.progress().contains(peer)) return false;
    if (!link.failure.empty() || link.damper.flapping()) {
      log_.Warn(
          "peer no longer monitored",
          {{"peer", peer}, {"reason", core.role() == Role::kLeader ? "it was removed" : "this node stepped down"}});
    }
    return true;
  });
  for (const auto& [peer, progress] : core.progress()) WatchPeer(peer, progress, core.timings());
}

void NodeLogger::WatchPeer(const NodeId& peer, const Progress& progress, const Timings& timings) {
  Link& link = links_[peer];
  if (link.damper.Settle(now_)) LogReachability(peer, link.failure);
  // A new term and new timings also advance last_contact(), so it alone proves no reply.
  const bool has_answered = std::exchange(link.answered, progress.confirmed()) < progress.confirmed();
  if (has_answered && !link.failure.empty() && progress.last_contact() > link.failed_at) {
    SetReachability(peer, {});
    link.reconnects_until = now_ + timings.election_timeout;
  }
  // A peer that rejects this node is not silent, and has a log line of its own.
  if (!link.failure.empty() || progress.state() == Progress::State::kRejected) return;
  const Duration limit = SilenceLimit(timings);
  if (now_ >= std::max(progress.last_contact(), awake_since_) + limit)
    SetReachability(peer, absl::StrCat("no reply for ", limit / std::chrono::milliseconds(1), " ms"));
}

void NodeLogger::SetReachability(const NodeId& peer, std::string failure) {
  Link& link = links_[peer];
  const bool changed = link.failure.empty() != failure.empty();
  if (!failure.empty()) link.failed_at = now_;
  link.failure = std::move(failure);
  if (!changed) return;
  if (link.damper.OnChange(now_))
    log_.Warn("peer keeps failing and returning: this is not logged until it stops", {{"peer", peer}});
  if (!link.damper.flapping()) LogReachability(peer, link.failure);
}

void NodeLogger::LogReachability(const NodeId& peer, const std::string& failure) const {
  if (failure.empty()) return log_.Warn("peer reachable again", {{"peer", peer}});
  log_.Warn("peer unreachable", {{"peer", peer}, {"reason", failure}});
}

void NodeLogger::On(const CallFailed& event) {
  if (IsPeerRejected(event.why)) {
    return WarnRarely("peer rejected this node", "by " + event.peer,
                      {{"peer", event.peer}, {"reason", std::string(event.why.message())}});
  }
  // A timeout is news from seconds ago, and the peer may have answered since. WatchPeer notices silence sooner.
  // A call is cancelled if this node or the peer shuts down.
  if (absl::IsDeadlineExceeded(event.why) || absl::IsCancelled(event.why)) return;
  std::string reason = event.why.message().empty() ? event.why.ToString() : std::string(event.why.message());
  if (const auto link = links_.find(event.peer); link != links_.end()) {
    // Entries have a connection of their own, which may still be the old one. If the peer is really gone again, the
    // next heartbeats fail too.
    if (now_ >= link->second.reconnects_until) SetReachability(event.peer, std::move(reason));
    return;
  }
  // Only a leader would see the peer return, so other nodes log an event. They leave out the calls of an election that
  // has a winner soon, because the winner reports the same peers.
  if (event.peer == leader_ || warned_of_no_leader_ || (leader_.empty() && leader_damper_.flapping()))
    WarnRarely("call to a peer failed", "call to " + event.peer, {{"peer", event.peer}, {"reason", reason}});
}

void NodeLogger::WarnRarely(std::string_view message, const std::string& kind, LogFields fields) {
  if (const auto suppressed_count = rejections_.Allow(kind, now_))
    log_.Write(LogLevel::kWarn, message, WithSuppressedCount(std::move(fields), *suppressed_count));
}

void NodeLogger::On(const RequestMisdirected& event) {
  WarnRarely("misdirected message rejected: it was meant for another node or cluster", "misdirected " + event.from,
             {{"peer", OrNone(event.from)}, {"reason", event.why}});
}

void NodeLogger::On(const EntryRejected& event) {
  WarnRarely("entry rejected: this version cannot decode it", "entry " + event.leader,
             {{"leader", event.leader}, {"index", std::to_string(event.index.value)}});
}

void NodeLogger::OnPeerIdentityMismatch(const NodeId& claimed, const std::string& why, Time now) {
  now_ = now;
  WarnRarely("unauthenticated message rejected: the sender's certificate names another node", "identity " + claimed,
             {{"peer", OrNone(claimed)}, {"reason", why}});
}

void NodeLogger::On(const ClusterIdLearned& event) {
  log_.Debug("cluster id learned", {{"cluster_id", event.cluster_id}, {"incarnation", event.incarnation}});
}

void NodeLogger::On(const IdentityRebuilt& event) {
  log_.Warn("identity file rebuilt from the log", {{"reason", std::string(event.damage.message())}});
}

void NodeLogger::On(const OldCopyFound& event) {
  no_vote_level_ = std::max(no_vote_level_, LogLevel::kWarn);
  log_.Warn("data directory is an old copy: this node does not vote until the leader has admitted it again",
            {{"reason", event.evidence}});
}

void NodeLogger::OnMembersChanged(const Members& members) {
  if (!members_) logged_configuration_ = members.configuration;
  if (!std::exchange(members_, members) && !members.nodes.empty()) WarnOfIgnoredSettings();
}

void NodeLogger::WarnOfIgnoredSettings() const {
  for (const auto& [node, given] : advice_.given) {
    if (members_->nodes.contains(node) || node == advice_.self) continue;
    if (members_->nodes.size() > 1) {
      log_.Warn("a node in the settings is not a member, and is ignored", {{"peer", node}});
    } else {
      log_.Warn(
          "this node is the only member, although its settings name a peer: restore or recover one node, and let the "
          "others join",
          {{"peer", node}});
    }
  }
  const std::map<NodeId, Member> differing = DifferingAddresses(*members_, advice_.given);
  for (const auto& [node, given] : differing) {
    const Member& stored = members_->nodes.at(node);
    const auto kind = given.peer_address != stored.peer_address ? &Member::peer_address : &Member::client_address;
    // Settings are often outdated, so they count only for this node's own address.
    const LogField advice = node == advice_.self && differing.size() == 1
                                ? advice_.describe(ReplaceByItself(*members_, node, given), *members_)
                                : LogField("see", "docs/operations/members.md#change-an-address");
    log_.Warn(
        "an address in the settings differs from the log and is ignored; change the stored one only if it is wrong",
        {{"member", node}, {"given", given.*kind}, {"stored", stored.*kind}, advice});
  }
}

LogField NodeLogger::HowToReplace(const NodeId& node) const {
  Members members = members_.value_or(Members{});
  return advice_.describe(ReplaceByItself(members, node, members.nodes[node]), members);
}

void NodeLogger::On(const DirectoryLost& event) {
  if (!rejections_.Allow("directory of " + event.node, now_)) return;
  if (event.node != advice_.self) {
    return log_.Warn("peer answered from another data directory: if the right one is lost, replace the peer",
                     {{"peer", event.node}, HowToReplace(event.node)});
  }
  no_vote_level_ = LogLevel::kError;
  LogFields fields = {{"see", "docs/operations/recovery.md#a-lost-data-directory"}};
  // A node without peers knows nobody to ask, and has to restart as well.
  if (members_ && members_->nodes.size() > 1) fields.insert(fields.begin(), HowToReplace(event.node));
  log_.Error("this node has lost its data directory, and does not vote until a leader replaces it as a member", fields);
}

void NodeLogger::On(const BootstrapBlocked& event) {
  if (!rejections_.Allow("bootstrap blocked", now_)) return;
  warned_of_no_leader_ = true;
  log_.Warn(
      "bootstrap is blocked: this node is empty, and a cluster exists already; to join it, start its other members, or "
      "add or replace this node as a member there",
      {{"cluster_on", absl::StrJoin(event.by, ",")},
       {"if_gone_for_good", advice_.first_start},
       {"see", "docs/operations/members.md#bootstrap-is-blocked"}});
}

void NodeLogger::On(const BootstrapWaits& event) {
  if (!rejections_.Allow("bootstrap waits", now_)) return;
  warned_of_no_leader_ = true;
  log_.Warn("bootstrap waits for all initial members: this node is empty, and they may have a cluster",
            {{"waiting_for", absl::StrJoin(event.peers, ",")}, {"if_first_start", advice_.first_start}});
}

void NodeLogger::On(const BootstrapListens& event) {
  log_.Info("bootstrap waits for calls from an earlier cluster",
            {{"wait_ms", std::to_string(event.time / std::chrono::milliseconds(1))},
             {"if_first_start", advice_.first_start}});
}

void NodeLogger::On(const ApplyStalled& event) {
  log_.Warn("state machine is stalled: it has applied no entry for 5 s",
            {{"applied_index", Number(event.applied)}, {"commit_index", Number(event.commit)}});
}

void NodeLogger::On(const ApplyLags& event) {
  log_.Warn("state machine lags behind a voter: this node is not ready, and transfers leadership if it leads",
            {{"applied_index", Number(event.applied)},
             {"peer", event.peer},
             {"peer_applied_index", Number(event.peer_applied)}});
}

void NodeLogger::On(const Overloaded& event) {
  WarnRarely("proposal refused: the state machine is overloaded", "overload",
             {{"waiting_entries", std::to_string(event.waiting_entries)},
              {"us_per_entry", std::to_string(event.entry_time / std::chrono::microseconds(1))}});
}

void NodeLogger::On(const ApplyResumed& event) {
  log_.Warn("state machine applies entries again", {{"applied_index", Number(event.applied)}});
}

void NodeLogger::On(const FatalError& event) {
  if (absl::IsAlreadyExists(event.why)) {
    return log_.Error("this process is a clone of a running node: it stops",
                      {{"reason", std::string(event.why.message())}});
  }
  if (IsStorageLost(event.why)) {
    return log_.Error(
        "data directory is lost or read-only: this node takes no part in the cluster until it is restarted",
        {{"reason", std::string(event.why.message())}});
  }
  if (IsUserCodeError(event.why))
    return log_.Error("the application has failed: the node stops", {{"reason", std::string(event.why.message())}});
  const bool mismatch = absl::IsFailedPrecondition(event.why) || absl::IsUnimplemented(event.why);
  log_.Error(mismatch ? "data directory does not match this node, cluster or version: the node stops"
                      : "disk failed or data is unreadable: the node stops",
             {{"reason", event.why.ToString(absl::StatusToStringMode::kWithNoExtraData)}});
}

void NodeLogger::LogEvent(const ElectionStarted& event) {
  const bool pre_vote = event.role == Role::kPreCandidate;
  if (event.reason != ElectionReason::kPreVoteWon) {
    LoseLeader({{"reason", ReasonOf(event.reason)}});
    log_.Debug("campaign started", {{"term", Number(event.term)},
                                    {"pre_vote", pre_vote ? "true" : "false"},
                                    {"campaigns", std::to_string(++search_.campaigns)},
                                    {"searching_ms", InMilliseconds(now_ - leaderless_since_.value_or(now_))}});
  }
  // While there is no leader, the first election is logged, and later ones at growing intervals.
  if (pre_vote || leader_damper_.flapping() || now_ < search_.next_line) return;
  search_.interval = std::clamp(2 * search_.interval, kMinElectionLogInterval, kMaxElectionLogInterval);
  search_.next_line = now_ + search_.interval;
  log_.Info("election started", {RoleField(event.role), {"term", Number(event.term)}});
}

void NodeLogger::LogEvent(const RoleChanged& event) {
  const LogFields fields = {
      RoleField(event.to), {"term", Number(event.term)}, {"reason", std::string(ToString(event.reason))}};
  if (event.from == Role::kLeader && MayLogOwnLeadership()) return log_.Info("stepped down", fields);
  log_.Debug("role changed", fields);
}

// The logs of all nodes together name every leader, even while elections are not logged.
bool NodeLogger::MayLogOwnLeadership() {
  if (!leader_damper_.flapping()) return true;
  if (now_ >= leadership_lines_.until) leadership_lines_ = {.until = now_ + std::chrono::minutes(1)};
  return ++leadership_lines_.lines <= kMaxLeadershipLinesPerMinute;
}

void NodeLogger::LogEvent(const LeaderChanged& event) {
  LoseLeader({});
  if (event.leader.empty()) return;
  leader_ = event.leader;
  search_ = {};
  CountLeaderChange();
  const bool retracts = std::exchange(warned_of_no_leader_, false);
  const LogLevel level = retracts ? LogLevel::kWarn : LogLevel::kInfo;
  const LogField term("term", Number(event.term));
  if (leader_ == advice_.self) {
    if (retracts || MayLogOwnLeadership()) log_.Write(level, "election won", {RoleField(Role::kLeader), term});
  } else if (retracts || !leader_damper_.flapping()) {
    log_.Write(level, "leader found", {RoleField(Role::kFollower), {"leader", leader_}, term});
  }
}

void NodeLogger::LoseLeader(LogFields fields) {
  const NodeId lost = std::exchange(leader_, {});
  if (lost.empty()) return;
  leaderless_since_ = now_;
  CountLeaderChange();
  fields.insert(fields.begin(), {"leader", lost});
  if (lost != advice_.self && !leader_damper_.flapping()) log_.Info("leader lost", fields);
}

void NodeLogger::CountLeaderChange() {
  if (!leader_damper_.OnChange(now_)) return;
  log_.Warn("this node keeps losing its leader: until that stops, it logs only when it gains or loses leadership");
}

void NodeLogger::LogEvent(const VoteCast& event) {
  if (leader_damper_.flapping()) return;
  log_.Info("vote cast", {{"candidate", event.candidate}, {"term", Number(event.term)}});
}

void NodeLogger::LogEvent(const LogTruncated& event) {
  log_.Warn("log truncated: entries conflicted with the log of the leader",
            {{"from", Number(event.from)}, {"entries", std::to_string(event.entries)}, {"leader", event.leader}});
}

void NodeLogger::LogEvent(const PeerLostLog& event) {
  log_.Error("peer lost entries that it had acknowledged: replace it as a member under its own id",
             {{"peer", event.peer}, {"acknowledged", Number(event.acknowledged)}, HowToReplace(event.peer)});
}

void NodeLogger::LogEvent(const VotingRightGranted& event) {
  log_.Write(std::exchange(no_vote_level_, LogLevel::kInfo),
             "this node may vote: the cluster configuration names its data directory",
             {{"commit_index", Number(event.commit)}});
}

void NodeLogger::LogEvent(const RemovalLearned& event) {
  const Members members = members_.value_or(Members{});
  const auto& addresses = members.nodes.contains(advice_.self) ? members.nodes : advice_.given;
  Remedy addition =
      ReplaceByItself(members, advice_.self, addresses.contains(advice_.self) ? addresses.at(advice_.self) : Member{});
  addition.kind = Remedy::Kind::kAdd;
  warned_of_removal_ = true;
  log_.Warn("this node was removed from the cluster, and stays out unless you add it again",
            {{"peer", event.from},
             {"configuration_index", Number(event.configuration)},
             advice_.describe(addition, members)});
}

void NodeLogger::LogEvent(const MessageRejected& event) {
  WarnRarely(
      "invalid message rejected", absl::StrCat("from ", event.from, static_cast<int>(event.why)),
      {{"peer", OrNone(event.from)}, {"term", Number(event.term)}, {"reason", std::string(ToString(event.why))}});
}

// Rejected pre-votes are frequent and harmless, so they are only logged at level debug.
void NodeLogger::LogEvent(const VoteRejected& event) {
  if ((event.pre_vote || leader_damper_.flapping()) && !log_.IsEnabled(LogLevel::kDebug)) return;
  const auto suppressed_count = votes_.Allow(
      absl::StrCat(event.pre_vote ? "pre-vote " : "vote ", event.candidate, static_cast<int>(event.why)), now_);
  if (!suppressed_count) return;
  LogFields fields = {{"candidate", OrNone(event.candidate)},
                      {"term", Number(event.term)},
                      {"reason", std::string(ToString(event.why))}};
  if (event.why == VoteRejection::kVotedForOther) fields.emplace_back("voted_for", event.voted_for);
  if (event.why == VoteRejection::kLogBehind) {
    fields.insert(fields.end(), {{"their_last_index", Number(event.theirs.index)},
                                 {"their_last_term", Number(event.theirs.term)},
                                 {"our_last_index", Number(event.ours.index)},
                                 {"our_last_term", Number(event.ours.term)}});
  }
  fields = WithSuppressedCount(std::move(fields), *suppressed_count);
  event.pre_vote ? log_.Debug("pre-vote rejected", fields) : log_.Info("vote rejected", fields);
}

void NodeLogger::LogEvent(const SnapshotTransferEvent& event) {
  using Phase = SnapshotTransferEvent::Phase;
  const LogFields fields = {{"peer", event.peer},
                            {"last_included_index", Number(event.last_included.index)},
                            {"last_included_term", Number(event.last_included.term)}};
  switch (event.what) {
    case Phase::kBegun:
      return log_.Info("sending a snapshot to a peer", fields);
    case Phase::kDone:
      return log_.Info("snapshot sent to a peer", fields);
    case Phase::kAborted:
      return log_.Warn("snapshot transfer to a peer aborted: it will be retried", fields);
  }
}

void NodeLogger::LogEvent(const ConfigurationChanged& event) {
  // Log only if the members or their roles changed. Most configuration entries just record replication progress.
  if (event.configuration == logged_configuration_) return;
  logged_configuration_ = event.configuration;
  log_.Info("cluster configuration changed",
            {{"members", ToString(event.configuration)}, {"index", std::to_string(event.at.value)}});
}

void NodeLogger::LogEvent(const LeadershipTransferEvent& event) {
  using Phase = LeadershipTransferEvent::Phase;
  LogFields fields = {{"peer", event.to}, {"term", Number(event.term)}};
  if (event.why) fields.emplace_back("reason", ToString(*event.why));
  switch (event.what) {
    case Phase::kBegun:
      return log_.Info("leadership transfer started", fields);
    case Phase::kTimeoutNowSent:
      return log_.Debug("leadership transfer: the target was told to start an election", fields);
    case Phase::kDone:
      return log_.Debug("leadership transferred to another node", fields);
    case Phase::kLate:
      return log_.Warn("leadership transfer timed out", fields);
    case Phase::kRejected:
      return log_.Info("leadership transfer rejected by the target", fields);
    case Phase::kUnreachable:
      return log_.Info("leadership transfer cannot reach the target", fields);
    case Phase::kLeft:
      return log_.Warn("leadership transfer cancelled: the target was removed from the cluster", fields);
  }
}

void NodeLogger::LogEvent(const SnapshotInstalled& event) {
  log_.Info("installed a snapshot from the leader", {{"leader", OrNone(event.leader)},
                                                     {"last_included_index", Number(event.last_included.index)},
                                                     {"last_included_term", Number(event.last_included.term)}});
}

void NodeLogger::On(const SnapshotAttempted& event) {
  if (!event.status.ok()) {
    return log_.Warn("snapshot failed: keeping the previous one", {{"reason", event.status.ToString()}});
  }
  log_.Info("snapshot taken", {{"last_included_index", Number(event.last_included.index)},
                               {"bytes", std::to_string(event.bytes)},
                               {"took_ms", InMilliseconds(event.took)}});
}

void NodeLogger::On(const StreamFailed& event) {
  log_.Warn("snapshot for a peer or a backup has ended early",
            {{"peer", OrNone(event.peer)}, {"reason", std::string(event.why.message())}});
  if (event.transfers_leadership)
    log_.Error("the application keeps failing to export its state: transferring leadership");
}

void NodeLogger::On(const StateOutdated& event) {
  log_.Error("the state machine has lost synced entries: it is rebuilt from the log or from a peer",
             {{"stored_index", absl::StrCat(event.stored.value)}, {"synced_index", absl::StrCat(event.synced.value)}});
}

void NodeLogger::On(const SnapshotDamaged& event) {
  log_.Error("corrupt snapshot moved away: an older one is used if there is one",
             {{"reason", std::string(event.why.message())}});
}

void NodeLogger::On(const Corruption& corruption) {
  if (corruption.place == Corruption::Place::kMetadata)
    return log_.Warn("file is lost or corrupt: writing it again", {{"reason", std::string(corruption.why.message())}});
  if (corruption.place == Corruption::Place::kState) state_is_corrupt_ = true;
  log_.Error(corruption.place == Corruption::Place::kState
                 ? "state in memory is corrupt: this node serves no reads until it has a snapshot from the leader"
                 : "file is corrupt or unreadable: a new snapshot replaces it",
             {{"reason", std::string(corruption.why.message())}});
}

void NodeLogger::On(const StateLoaded&) {
  if (state_is_corrupt_.exchange(false)) log_.Error("corrupt state replaced: this node serves reads again");
}

void NodeLogger::On(const FilesReplaced&) { log_.Error("corrupt file replaced by a new snapshot"); }

void NodeLogger::On(const StatesDiffer& event) {
  if (!rejections_.Allow("state of " + event.peer, now_)) return;
  log_.Error(event.in_results ? "results of Apply differ between a peer and this leader: either may be wrong"
                              : "state of a peer differs from the state of the leader",
             {{"peer", event.peer}, {"index", std::to_string(event.at.value)}});
}

void NodeLogger::On(const SnapshotRejected& event) {
  WarnRarely("snapshot from the leader rejected", "snapshot", {{"reason", event.why.ToString()}});
}

}  // namespace raftly
