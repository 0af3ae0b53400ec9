#include "chaos/trace/trace_event.h"

#include <algorithm>

#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr std::pair<RoleReason, std::string_view> kRoleReasonNames[] = {
    {RoleReason::kElectionTimeout, "election_timeout"},
    {RoleReason::kPreVoteWon, "pre_vote_won"},
    {RoleReason::kElectionWon, "election_won"},
    {RoleReason::kHigherTerm, "higher_term"},
    {RoleReason::kLeaderFound, "leader_found"},
    {RoleReason::kClusterFound, "cluster_found"},
    {RoleReason::kLostQuorum, "lost_quorum"},
    {RoleReason::kReplicationStalled, "replication_stalled"},
    {RoleReason::kNoSpace, "no_space"},
    {RoleReason::kDiskStalled, "disk_stalled"},
    {RoleReason::kDiskLags, "disk_lags"},
    {RoleReason::kApplyLags, "apply_lags"},
    {RoleReason::kNetworkSlow, "network_slow"},
    {RoleReason::kCorruptData, "corrupt_data"},
    {RoleReason::kRemoved, "removed"},
    {RoleReason::kLeadershipTransfer, "leadership_transfer"},
};
constexpr std::pair<VoteRejection, std::string_view> kVoteRejectionNames[] = {
    {VoteRejection::kNonMember, "non_member"},          {VoteRejection::kInvalidMessage, "invalid_message"},
    {VoteRejection::kLeaderAlive, "leader_alive"},      {VoteRejection::kOldTerm, "old_term"},
    {VoteRejection::kNoVotingRight, "no_voting_right"}, {VoteRejection::kLogBehind, "log_behind"},
    {VoteRejection::kVotedForOther, "voted_for_other"}, {VoteRejection::kDiskBusy, "disk_busy"},
};
constexpr std::pair<SimObserver::Cause, std::string_view> kCauseNames[] = {
    {SimObserver::Cause::kOther, "other"},
    {SimObserver::Cause::kShutdown, "shutdown"},
    {SimObserver::Cause::kDiskFull, "disk_full"},
    {SimObserver::Cause::kDiskError, "disk_error"},
    {SimObserver::Cause::kCorruptData, "corrupt_data"},
};
constexpr std::pair<EntryKind, std::string_view> kEntryKindNames[] = {
    {EntryKind::kWrite, "write"},
    {EntryKind::kNoOp, "no_op"},
    {EntryKind::kClock, "clock"},
    {EntryKind::kMembers, "members"},
    {EntryKind::kJointMembers, "joint_members"},
};

template <class Enum>
std::string_view IdentifierOf(const auto& names, Enum value) {
  const auto found = std::ranges::find(names, value, &std::pair<Enum, std::string_view>::first);
  RAFTLY_CHECK(found != std::end(names), "each value in a trace must have an identifier");
  return found->second;
}

template <class Enum>
void ReadIdentifier(const auto& names, const nlohmann::ordered_json& json, Enum& value) {
  const auto found = std::ranges::find(names, json.get<std::string>(), &std::pair<Enum, std::string_view>::second);
  RAFTLY_CHECK(found != std::end(names), "each identifier in a trace must stand for a value");
  value = found->first;
}

}  // namespace

void to_json(nlohmann::ordered_json& json, RoleReason value) { json = IdentifierOf(kRoleReasonNames, value); }
void to_json(nlohmann::ordered_json& json, VoteRejection value) { json = IdentifierOf(kVoteRejectionNames, value); }
void to_json(nlohmann::ordered_json& json, SimObserver::Cause value) { json = IdentifierOf(kCauseNames, value); }
void to_json(nlohmann::ordered_json& json, EntryKind value) { json = IdentifierOf(kEntryKindNames, value); }
void from_json(const nlohmann::ordered_json& json, RoleReason& value) { ReadIdentifier(kRoleReasonNames, json, value); }
void from_json(const nlohmann::ordered_json& json, VoteRejection& value) {
  ReadIdentifier(kVoteRejectionNames, json, value);
}
void from_json(const nlohmann::ordered_json& json, SimObserver::Cause& value) {
  ReadIdentifier(kCauseNames, json, value);
}
void from_json(const nlohmann::ordered_json& json, EntryKind& value) { ReadIdentifier(kEntryKindNames, json, value); }

namespace field {
namespace {

// In the order of EventType.
std::vector<EventSchema> ListSchemas() {
  // clang-format off
  return {
      {EventType::kAction, "action", {kAction, kDo, kWhy, kNodes, kLearn, kPromote, kVote, kLeave, kReplace, kKey,
        kOperand, kPercent, kPpm, kMs, kFull}},
      {EventType::kLinks, "links", {kCut}},
      {EventType::kHealth, "health", {kNodes}},
      {EventType::kProcess, "process", {kNode, kWhat, kWhy, kCause}},
      {EventType::kRecovered, "recovered", {kNode, kTerm, kVotedFor, kBase, kEntries, kTornBytes}},
      {EventType::kSent, "sent", {kN, kFrom, kTo, kAnswers, kKind, kLeadershipTransfer, kTerm, kLast, kPrev, kEntries,
        kCommit, kOffset, kBytes, kSize, kFirst, kProof, kCommands, kConflict, kWhy, kDown, kRejection}},
      {EventType::kArrived, "arrived", {kN, kWhat, kFrom, kTo, kKind, kMs}},
      {EventType::kLost, "lost", {kN, kWhy}},
      {EventType::kRole, "role", {kNode, kRole, kTerm, kWhy, kReason}},
      {EventType::kTerm, "term", {kNode, kTerm}},
      {EventType::kTransfer, "transfer", {kNode, kTo, kWhy, kReason}},
      {EventType::kLeader, "leader", {kNode, kLeader, kTerm}},
      {EventType::kCampaign, "campaign", {kNode, kRole, kTerm}},
      {EventType::kVote, "vote", {kNode, kFor, kTerm}},
      {EventType::kNoVote, "no_vote", {kNode, kFor, kTerm, kPreVote, kWhy, kRejection}},
      {EventType::kLog, "log", {kNode, kEntries}},
      {EventType::kCut, "cut", {kNode, kFromIndex, kEntryCount, kLeader}},
      {EventType::kBase, "base", {kNode, kIndex, kTerm}},
      {EventType::kDurable, "durable", {kNode, kIndex, kTerm, kVotedFor}},
      {EventType::kCore, "core", {kNode, kVotedFor, kDeadline, kProgress}},
      {EventType::kCommit, "commit", {kNode, kIndex}},
      {EventType::kApply, "apply", {kNode, kIndex, kTerm, kKey, kValue, kState}},
      {EventType::kLoaded, "loaded", {kNode, kIndex, kTerm, kState}},
      {EventType::kSnapshot, "snapshot", {kNode, kWhat, kIndex, kTerm, kTo}},
      {EventType::kRepair, "repair", {kNode, kWhat, kPlace, kText}},
      {EventType::kDisk, "disk", {kNode, kWhat, kBytes}},
      {EventType::kMembers, "members", {kNode, kAt, kVoters, kOutgoing, kLearners}},
      {EventType::kChange, "change", {kAction, kNode, kOutcome, kWhy, kIndex, kTerm}},
      {EventType::kNote, "note", {kNode, kText}},
      {EventType::kCall, "call", {kOp, kClient, kAttempt, kNode, kDo, kKey, kValue, kLease, kIfVersion, kText, kLabel}},
      {EventType::kAnswer, "answer", {kOp, kOutcome, kText, kValue, kWhy, kDown, kIndex, kTerm, kRetry, kBy, kVersion}},
      {EventType::kFault, "fault", {kWhat, kNumber, kEnds}},
      {EventType::kFinding, "finding", {kChecker, kText, kProperty}},
      {EventType::kAdapter, "adapter", {}},
      {EventType::kClosing, "closing", {}},
  };
  // clang-format on
}

}  // namespace
}  // namespace field

const std::vector<EventSchema>& AllEventSchemas() {
  static const std::vector<EventSchema> schemas = field::ListSchemas();
  return schemas;
}

const EventSchema& SchemaOf(EventType type) { return AllEventSchemas().at(static_cast<size_t>(type)); }

}  // namespace raftly
