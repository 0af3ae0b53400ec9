// Describes a violation that a checker of the simulator has found, as a kind with fields.
//
//   report({.kind = Violation::kTwoLeaders, .node = "n2", .other = "n1", .term = term});
//
// Code decides by the kind and the fields. ToString makes the text for people.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

// The rule that a violation breaks. Several kinds of violation can break the same rule.
struct Property {
  std::string_view id;  // identifies the rule in traces

  bool operator==(const Property&) const = default;
};

namespace properties {
inline constexpr Property kElectionSafety{"election_safety"};
inline constexpr Property kOneVotePerTerm{"one_vote_per_term"};
inline constexpr Property kElectedByQuorum{"elected_by_quorum"};
inline constexpr Property kTermsNeverDecrease{"terms_never_decrease"};
inline constexpr Property kLeaderCompleteness{"leader_completeness"};
inline constexpr Property kLogMatching{"log_matching"};
inline constexpr Property kDurability{"durability"};
inline constexpr Property kDurableOnQuorum{"durable_on_quorum"};
inline constexpr Property kCommitNeverMovesBack{"commit_never_moves_back"};
inline constexpr Property kCommit{"commit"};
inline constexpr Property kStateMachineSafety{"state_machine_safety"};
inline constexpr Property kAppliedInOrder{"applied_in_order"};
inline constexpr Property kAppliedOnlyWhenCommitted{"applied_only_when_committed"};
inline constexpr Property kAcknowledgedWrite{"acknowledged_write"};
inline constexpr Property kEqualStates{"equal_states"};
inline constexpr Property kMembers{"members"};
inline constexpr Property kDisjointQuorums{"disjoint_quorums"};
inline constexpr Property kAdmission{"admission"};
inline constexpr Property kIdentity{"identity"};
inline constexpr Property kOldCopy{"old_copy"};
inline constexpr Property kClone{"clone"};
inline constexpr Property kRecovery{"recovery"};
inline constexpr Property kSnapshot{"snapshot"};
inline constexpr Property kBackup{"backup"};
inline constexpr Property kRestore{"restore"};
inline constexpr Property kStoredState{"stored_state"};
inline constexpr Property kReadsAfterLoad{"reads_after_load"};
inline constexpr Property kInvariant{"invariant"};
inline constexpr Property kApplication{"application"};
inline constexpr Property kApplicationCheck{"application_check"};
inline constexpr Property kLinearizability{"linearizability"};
inline constexpr Property kLiveness{"liveness"};
inline constexpr Property kExactlyOnce{"exactly_once"};
inline constexpr Property kVersions{"versions"};
inline constexpr Property kResponses{"responses"};
inline constexpr Property kWatch{"watch"};
inline constexpr Property kLease{"lease"};
}  // namespace properties

struct Violation {
  // The text of each kind, in violation.cc, shows which fields that kind uses and what they mean.
  enum Kind {
    kTwoLeaders,
    kTwoVotes,
    kElectedWithoutQuorum,
    kTermDecreased,
    kLeaderLacksEntry,
    kCommandsDiffer,
    kPreviousTermsDiffer,
    kTermForgotten,
    kVoteForgotten,
    kDurableEntryLost,
    kDurableLogDiscarded,
    kCommittedWithoutQuorum,
    kCommitMovedBack,
    kCommitBeyondLog,
    kUnknownEntryCommitted,
    kOtherEntryCommitted,
    kOtherEntryApplied,
    kAppliedOutOfOrder,
    kOlderSnapshotLoaded,
    kUncommittedEntryApplied,
    kOtherEntryAcknowledged,
    kUncommittedEntryAcknowledged,
    kStatesDiffer,
    kResultsDiffer,
    kLoadedStateDiffers,
    kNonVoterCampaigns,
    kOutdatedConfiguration,
    kIllegalTransition,
    kDisjointQuorums,
    kStrangerAdmitted,
    kOwnDirectoryRejected,
    kClusterIdsDiffer,
    kBootstrapsWithoutAsking,
    kBootstrapsAfterVeto,
    kVotesAfterVeto,
    kBootstrapsWithoutListening,
    kBootstrapLosesWrite,
    kClusterIdForgotten,
    kOldCopyImagined,
    kOldCopyUnnoticed,
    kOriginalStops,
    kCloneElected,
    kLogCorruptWithoutFault,
    kDataCorruptWithoutFault,
    kRepairAbandoned,
    kVoteAbandoned,
    kCloneCannotStart,
    kUncommittedBase,
    kUncommittedSnapshotLoaded,
    kSnapshotCorruptWithoutFault,
    kSnapshotRejected,
    kSnapshotNotLoadable,
    kBackupOutdated,
    kLogEndsBeforeRestore,
    kOtherClusterAdmitted,
    kRestoreFailed,
    kStoredStateDiffers,
    kStoredPositionMissing,
    kSyncedStateLost,
    kSnapshotsFillDisk,
    kStoredStateUnreadable,
    kReadDiffersAfterLoad,
    kInvariantBrokenAtStart,
    kInvariantBrokenByEntry,
    kInvariantBrokenBySnapshot,
    kNoApplication,
    kNoStateMachine,
    kCannotOpenWithoutFiles,
    kInitialStatesDiffer,
    kNoExporter,
    kNoImporter,
    kEndlessSnapshot,
    kStateMachineFailed,
    kEmptyCommand,
    kOnlyReads,
    kApplicationCheckFailed,
    kNotLinearizable,
    kNoProgress,
    kTooManyElections,
    kNoWriteSucceeded,
    kBackgroundWorkUnfinished,
    kCorruptDataKept,
    kChangeUnfinished,
    kEmptyNodesNeverBootstrap,
    kNodeStaysDown,
    kNodeStaysBehind,
    kNodeNeverJoins,
    kStreamStopsNode,
    kStreamCausesElection,
    kStreamPausesWrites,
    kStreamPreventsCompaction,
    kStreamStoredTwice,
    kVoterWaitsForStream,
    kSumDiffers,
    kAdditionRepeated,
    kFinalSumDiffers,
    kWriteRepeated,
    kLateCallRepeated,
    kIdempotencyKeyMistaken,
    kRefusedAsTooLate,
    kWrongVersion,
    kMalformedResponse,
    kWatcherDiffers,
    kChangeOutOfOrder,
    kAbsentKeyDeleted,
    kLeaseExpiredEarly,
    kLiveLeaseDenied,
    kAbsentLeaseRenewed,
    kKeyOutlivesLease,
    kLeaseEndMisreported,
    kKeyExpiredEarly,
    kKindCount,
  };

  Kind kind = kApplicationCheckFailed;
  NodeId node = {};  // the node that breaks the rule
  NodeId other = {};
  Index index = {};
  Term term = {};
  Index other_index = {};
  Term other_term = {};
  uint64_t number = 0;
  Duration time = {};
  Duration limit = {};
  std::string key = {};  // a key of the store, or the name of a method
  std::string command = {};
  std::string actual = {};
  std::string expected = {};
  std::string detail = {};   // such as the message of an error
  std::string context = {};  // follows the text, such as the state of all nodes

  Property property() const;
  bool operator==(const Violation&) const = default;
};

using OnViolation = std::function<void(Violation)>;

std::string ToString(const Violation& violation);
// Replaces the names of fields in `text`, such as "{node}", with their values. Times are in milliseconds.
std::string FillIn(std::string_view text, const Violation& violation);

// An application reports violations as errors. These two functions carry a Violation through such an error. Any other
// error becomes kApplicationCheckFailed.
absl::Status ViolationError(const Violation& violation);
Violation ViolationOf(const absl::Status& error);

}  // namespace raftly
