#include "chaos/checkers/violation.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace raftly {
namespace {

struct KindOfViolation {
  Violation::Kind kind;
  Property property;
  std::string_view text;
};

constexpr KindOfViolation kKindsOfViolation[] = {
    {Violation::kTwoLeaders, properties::kElectionSafety, "election safety: {other} and {node} both lead term {term}"},
    {Violation::kTwoVotes, properties::kOneVotePerTerm,
     "one vote per term: in term {term} {node} voted for {other} and for {actual}"},
    {Violation::kElectedWithoutQuorum, properties::kElectedByQuorum,
     "elected by a quorum: {node} leads term {term} with the votes of {actual}, which are not a quorum of "
     "{expected}"},
    {Violation::kTermDecreased, properties::kTermsNeverDecrease,
     "terms never decrease: {node} went from term {other_term} to {term}"},
    {Violation::kLeaderLacksEntry, properties::kLeaderCompleteness,
     "leader completeness: {node} leads term {actual} without the entry at index {index} (term {term}), which was "
     "committed in term {expected} according to {other}; the leader's log ends at index {other_index} (term "
     "{other_term})"},
    {Violation::kCommandsDiffer, properties::kLogMatching,
     "log matching: at index {index} and term {term} {node} and {other} have different commands"},
    {Violation::kPreviousTermsDiffer, properties::kLogMatching,
     "log matching: at index {index} and term {term} {node} and {other} disagree on the term of the previous "
     "entry: {actual} and {expected}"},
    {Violation::kTermForgotten, properties::kDurability,
     "durability: {node} restarted in term {other_term} although it had voted in term {term}"},
    {Violation::kVoteForgotten, properties::kDurability,
     "durability: {node} restarted without its vote for {other} in term {term}"},
    {Violation::kDurableEntryLost, properties::kDurability,
     "durability: {node} had reported its log as durable up to index {index} (term {term}), but after its restart "
     "the log ends at index {other_index} (term {other_term})"},
    {Violation::kDurableLogDiscarded, properties::kDurability,
     "durability: {node} discarded its log, although it matches the snapshot at index {other_index} and was "
     "acknowledged up to index {index}"},
    {Violation::kCommittedWithoutQuorum, properties::kDurableOnQuorum,
     "durable on a quorum: {node} committed index {index} (term {term}) when {actual} had that entry on disk; it "
     "needs a quorum of {expected}"},
    {Violation::kCommitMovedBack, properties::kCommitNeverMovesBack,
     "commit never moves back: on {node} it went from {other_index} to {index}"},
    {Violation::kCommitBeyondLog, properties::kCommit,
     "commit: {node} has committed index {index}, beyond the end of its log at {other_index}"},
    {Violation::kUnknownEntryCommitted, properties::kCommit,
     "commit: {node} has committed index {index} (term {term}), an entry that was never in any log"},
    {Violation::kOtherEntryCommitted, properties::kStateMachineSafety,
     "state machine safety: at index {index} {node} committed the entry of term {term}, {other} that of term "
     "{other_term}"},
    {Violation::kOtherEntryApplied, properties::kStateMachineSafety,
     "state machine safety: {node} applied at index {index} an entry of term {term} other than the committed one "
     "of term {other_term}"},
    {Violation::kAppliedOutOfOrder, properties::kAppliedInOrder,
     "applied in order: {node} applied index {index} after {other_index}"},
    {Violation::kOlderSnapshotLoaded, properties::kAppliedInOrder,
     "applied in order: {node} loaded the snapshot at index {index} after applying {other_index}"},
    {Violation::kUncommittedEntryApplied, properties::kAppliedOnlyWhenCommitted,
     "applied only when committed: {node} applied index {index}, but its commit index is {other_index}"},
    {Violation::kOtherEntryAcknowledged, properties::kAcknowledgedWrite,
     "acknowledged write: a response reported \"{command}\" as committed at index {index} (term {term}), but the "
     "committed entry is another one, of term {other_term}"},
    {Violation::kUncommittedEntryAcknowledged, properties::kAcknowledgedWrite,
     "acknowledged write: a response reported \"{command}\" as committed at index {index} (term {term}), but nothing"
     " is committed there"},
    {Violation::kStatesDiffer, properties::kEqualStates,
     "equal states: after index {index} the state of {node} differs from that of other nodes"},
    {Violation::kResultsDiffer, properties::kEqualStates,
     "equal states: {node} reports that Apply has returned other results on {other}, at or before index {index}"},
    {Violation::kLoadedStateDiffers, properties::kEqualStates,
     "equal states: the snapshot at index {index} that {node} loaded differs from the state of other nodes at that"
     " index"},
    {Violation::kNonVoterCampaigns, properties::kMembers,
     "members: {node} campaigns for term {term} but is not a voter"},
    {Violation::kOutdatedConfiguration, properties::kMembers,
     "members: {node} uses the configuration {actual}, but the latest one in its log is {expected}"},
    {Violation::kIllegalTransition, properties::kMembers,
     "members: after {expected} the log of {node} continues with {actual} at index {index}: {detail}"},
    {Violation::kDisjointQuorums, properties::kDisjointQuorums,
     "disjoint quorums: {actual} in the log of {node} at index {index} (term {term}) and {expected} are active at "
     "the same time, but have disjoint quorums"},
    {Violation::kStrangerAdmitted, properties::kAdmission,
     "admission: {node} accepted a request from {other}, which is not a member"},
    {Violation::kOwnDirectoryRejected, properties::kIdentity,
     "identity: a node rejected its data directory, which no fault had changed: {detail}"},
    {Violation::kClusterIdsDiffer, properties::kIdentity,
     "identity: {node} has a different cluster id than the other nodes"},
    {Violation::kBootstrapsWithoutAsking, properties::kIdentity,
     "identity: {node} helps to bootstrap a cluster, although {other} has one and answers in time"},
    {Violation::kBootstrapsAfterVeto, properties::kIdentity,
     "identity: {node} helps to bootstrap a cluster, although it has heard from {other}, which has one"},
    {Violation::kVotesAfterVeto, properties::kIdentity,
     "identity: {node} votes before it is admitted, although it was empty when it heard of the cluster of {other}"},
    {Violation::kBootstrapsWithoutListening, properties::kIdentity,
     "identity: {node} bootstraps a cluster alone, although {other} leads an earlier one and keeps calling it"},
    {Violation::kBootstrapLosesWrite, properties::kIdentity,
     "identity: empty nodes have elected {node}, which lacks an acknowledged write that {other} still has"},
    {Violation::kClusterIdForgotten, properties::kIdentity,
     "identity: {node} has commands, but does not know their cluster, so it would accept entries of any other"},
    {Violation::kOldCopyImagined, properties::kOldCopy,
     "old copy: no fault has set the node back, but it reports that {detail}"},
    {Violation::kOldCopyUnnoticed, properties::kOldCopy, "old copy: {node} answers as if it had forgotten nothing"},
    {Violation::kOriginalStops, properties::kClone, "clone: the original stops: {detail}"},
    {Violation::kCloneElected, properties::kClone, "clone: {node} was elected"},
    {Violation::kLogCorruptWithoutFault, properties::kRecovery,
     "recovery: a log is corrupt, although no fault corrupted it: {detail}"},
    {Violation::kDataCorruptWithoutFault, properties::kRecovery, "recovery: although no fault corrupted it, {detail}"},
    {Violation::kRepairAbandoned, properties::kRecovery,
     "recovery: {node} gives up, although intact copies exist: {detail}"},
    {Violation::kVoteAbandoned, properties::kRecovery,
     "recovery: {node} gives up its vote, although raft.end shows it"},
    {Violation::kCloneCannotStart, properties::kRecovery, "recovery: {node} cannot start: {detail}"},
    {Violation::kUncommittedBase, properties::kSnapshot,
     "snapshot: the log of {node} starts after index {index} (term {term}), which does not match the committed log"},
    {Violation::kUncommittedSnapshotLoaded, properties::kSnapshot,
     "snapshot: {node} loaded the snapshot at index {index} (term {term}), which does not match the committed log"},
    {Violation::kSnapshotCorruptWithoutFault, properties::kSnapshot,
     "snapshot: a snapshot is corrupt, although no fault corrupted it: {detail}"},
    {Violation::kSnapshotRejected, properties::kSnapshot,
     "snapshot: on {node}, StateImporter::{key} rejects the intact snapshot at index {index}: {detail}"},
    {Violation::kSnapshotNotLoadable, properties::kSnapshot,
     "snapshot: on a new node, Load fails with what Save has returned"},
    {Violation::kBackupOutdated, properties::kBackup,
     "backup: the backup from {node} ends at index {index}, but index {other_index} was committed before the "
     "request"},
    {Violation::kLogEndsBeforeRestore, properties::kRestore,
     "restore: the log of {node} ends before the restored snapshot"},
    {Violation::kOtherClusterAdmitted, properties::kRestore, "restore: {node} accepted a request from {other}"},
    {Violation::kRestoreFailed, properties::kRestore, "restore: {detail}"},
    {Violation::kStoredStateDiffers, properties::kStoredState,
     "stored state: {node} restarts with the stored position {index}, but its data is not the state at that index"},
    {Violation::kStoredPositionMissing, properties::kStoredState,
     "stored state: {node} restarts with data, but Open returns no stored position"},
    {Violation::kSyncedStateLost, properties::kStoredState,
     "stored state: {node} restarts with the state at index {index}, although index {other_index} had been synced"},
    {Violation::kSnapshotsFillDisk, properties::kSnapshot,
     "snapshot: copies of the state have left no space for the state machine of {node}"},
    {Violation::kStoredStateUnreadable, properties::kStoredState,
     "stored state: {node} cannot open the files that it has left: {detail}"},
    {Violation::kReadDiffersAfterLoad, properties::kReadsAfterLoad,
     "reads after Load: {node} has loaded the snapshot at index {index}, and answers \"{command}\" with \"{actual}\" "
     "instead of \"{expected}\""},
    {Violation::kInvariantBrokenAtStart, properties::kInvariant, "invariant: in the initial state: {detail}"},
    {Violation::kInvariantBrokenByEntry, properties::kInvariant, "invariant: on {node} after index {index}: {detail}"},
    {Violation::kInvariantBrokenBySnapshot, properties::kInvariant,
     "invariant: on {node} after loading the snapshot at index {index}: {detail}"},
    {Violation::kNoApplication, properties::kApplication, "application: the factory returned no application"},
    {Violation::kNoStateMachine, properties::kApplication, "application: NewStateMachine returned no state machine"},
    {Violation::kCannotOpenWithoutFiles, properties::kApplication, "application: without any files, {detail}"},
    {Violation::kInitialStatesDiffer, properties::kApplication,
     "application: two new state machines have different digests; Digest and the initial state must not depend on "
     "addresses, clocks or random numbers"},
    {Violation::kNoExporter, properties::kApplication, "application: RawStateMachine::Save returned no exporter"},
    {Violation::kNoImporter, properties::kApplication, "application: RawStateMachine::Load returned no importer"},
    {Violation::kEndlessSnapshot, properties::kApplication,
     "application: a snapshot is not complete after {number} calls of StateExporter::Read"},
    {Violation::kStateMachineFailed, properties::kApplication, "application: {node} stops: {detail}"},
    {Violation::kEmptyCommand, properties::kApplication,
     "application: {key} returned an empty command, which Raft reserves for no-op entries"},
    {Violation::kOnlyReads, properties::kApplication,
     "application: NextRequest returns only reads, but the simulator needs writes to check progress"},
    {Violation::kApplicationCheckFailed, properties::kApplicationCheck, "{detail}"},
    {Violation::kNotLinearizable, properties::kLinearizability, "linearizability: {detail}"},
    {Violation::kNoProgress, properties::kLiveness,
     "liveness: {actual} are a majority of healthy, connected nodes, but have made no progress for {time} ms"},
    {Violation::kTooManyElections, properties::kLiveness,
     "liveness: {number} elections in {time} ms without any new fault"},
    {Violation::kNoWriteSucceeded, properties::kLiveness,
     "liveness: no write succeeded in the last {time} ms, {time} ms after all faults had ended"},
    {Violation::kBackgroundWorkUnfinished, properties::kLiveness,
     "liveness: {detail}, {time} ms after the clients had stopped"},
    {Violation::kCorruptDataKept, properties::kLiveness, "liveness: {node} keeps corrupt data"},
    {Violation::kChangeUnfinished, properties::kLiveness, "liveness: a membership change did not complete"},
    {Violation::kEmptyNodesNeverBootstrap, properties::kLiveness,
     "liveness: all nodes were empty and connected, but have not formed a cluster within {time} ms"},
    {Violation::kNodeStaysDown, properties::kLiveness, "liveness: {node} is down"},
    {Violation::kNodeStaysBehind, properties::kLiveness,
     "liveness: {node} did not catch up to index {index} although all faults had ended"},
    {Violation::kNodeNeverJoins, properties::kLiveness,
     "liveness: {node} is a member, but still asks to join although all faults have ended"},
    {Violation::kStreamStopsNode, properties::kLiveness,
     "liveness: a snapshot for a peer or a backup has stopped {node}: {detail}"},
    {Violation::kStreamCausesElection, properties::kLiveness,
     "liveness: a snapshot for a peer or a backup has cost {node} its leadership"},
    {Violation::kStreamPausesWrites, properties::kLiveness,
     "liveness: during a snapshot, {node} has applied no write for {time} ms, although its application was not busy"},
    {Violation::kStreamPreventsCompaction, properties::kLiveness,
     "liveness: {node} does not compact its log, although nobody has read its snapshot for {time} ms"},
    {Violation::kStreamStoredTwice, properties::kLiveness,
     "liveness: {node} has an empty state, but needs room for two copies of a snapshot"},
    {Violation::kVoterWaitsForStream, properties::kLiveness,
     "liveness: the voter {node} has room, but has got no further with a snapshot for {time} ms"},
    {Violation::kSumDiffers, properties::kExactlyOnce,
     "exactly once: after index {index} {key} is {actual}, but the sum of all additions, counting each "
     "Idempotency-Key once, is {expected}"},
    {Violation::kAdditionRepeated, properties::kExactlyOnce,
     "exactly once: after index {index} {key} is {actual}, but the sum of all additions, counting each "
     "Idempotency-Key once, is {expected}; this command is a retry with Idempotency-Key \"{detail}\""},
    {Violation::kFinalSumDiffers, properties::kExactlyOnce,
     "exactly once: the final value of {key} is {actual}; acknowledged additions: {expected}, requested additions:"
     " {detail}"},
    {Violation::kWriteRepeated, properties::kExactlyOnce,
     "exactly once: a response reported index {index} for {command}, but index {other_index} already contains it"},
    {Violation::kLateCallRepeated, properties::kExactlyOnce,
     "exactly once: index {index} has applied a repeated call: {command}"},
    {Violation::kIdempotencyKeyMistaken, properties::kExactlyOnce,
     "exactly once: the server reported that another request used the Idempotency-Key of {command}"},
    {Violation::kRefusedAsTooLate, properties::kExactlyOnce,
     "exactly once: the cluster refused {command} as too late, although its record cannot have expired yet"},
    {Violation::kWrongVersion, properties::kVersions,
     "versions: a response reported version {index} for {command}, but another command was committed at that index"},
    {Violation::kMalformedResponse, properties::kResponses, "responses: {detail}"},
    {Violation::kWatcherDiffers, properties::kWatch,
     "watch: after index {index} a client that follows all changes has other keys, values or versions than the "
     "node"},
    {Violation::kChangeOutOfOrder, properties::kWatch,
     "watch: a change of {key} at index {index} was delivered twice or out of order"},
    {Violation::kAbsentKeyDeleted, properties::kWatch,
     "watch: {key} was reported as deleted at index {index}, but did not exist"},
    {Violation::kLeaseExpiredEarly, properties::kLease,
     "lease: lease {number} expired {time} ms after a client sent its last acknowledged request, but its time to "
     "live is {limit} ms"},
    {Violation::kLiveLeaseDenied, properties::kLease, "lease: lease {number} exists, which contradicts {command}"},
    {Violation::kAbsentLeaseRenewed, properties::kLease,
     "lease: lease {number} does not exist, which contradicts {command}"},
    {Violation::kKeyOutlivesLease, properties::kLease,
     "lease: the leases that end at index {index} have the keys [{expected}], but {key} still exists"},
    {Violation::kLeaseEndMisreported, properties::kLease,
     "lease: the leases that end at index {index} have the keys [{expected}], but watchers see [{actual}]"},
    {Violation::kKeyExpiredEarly, properties::kLease,
     "lease: the key {key} expired {time} ms after it was written or read, but its time to live is {limit} ms"},
};
static_assert(std::size(kKindsOfViolation) == Violation::kKindCount, "each kind needs a text");

const KindOfViolation& KindOf(const Violation& violation) {
  return *std::ranges::find(kKindsOfViolation, violation.kind, &KindOfViolation::kind);
}

void ForEachField(auto& violation, auto visit) {
  visit("node", violation.node);
  visit("other", violation.other);
  visit("index", violation.index.value);
  visit("term", violation.term.value);
  visit("other_index", violation.other_index.value);
  visit("other_term", violation.other_term.value);
  visit("number", violation.number);
  visit("time", violation.time);
  visit("limit", violation.limit);
  visit("key", violation.key);
  visit("command", violation.command);
  visit("actual", violation.actual);
  visit("expected", violation.expected);
  visit("detail", violation.detail);
  visit("context", violation.context);
}

std::string FieldText(const std::string& value) { return value; }
std::string FieldText(uint64_t value) { return absl::StrCat(value); }
std::string FieldText(Duration value) { return absl::StrCat(value / std::chrono::milliseconds(1)); }

void ParseField(const std::string& text, std::string& value) { value = text; }
void ParseField(const std::string& text, uint64_t& value) { value = std::stoull(text); }
void ParseField(const std::string& text, Duration& value) { value = std::chrono::milliseconds(std::stoll(text)); }

std::string PayloadName(const char* field) { return absl::StrCat("raftly/violation/", field); }

}  // namespace

Property Violation::property() const { return KindOf(*this).property; }

std::string ToString(const Violation& violation) {
  return FillIn(KindOf(violation).text, violation) + violation.context;
}

std::string FillIn(std::string_view text, const Violation& violation) {
  std::vector<std::pair<std::string, std::string>> values;
  ForEachField(violation, [&](const char* name, const auto& value) {
    values.emplace_back(absl::StrCat("{", name, "}"), FieldText(value));
  });
  return absl::StrReplaceAll(std::string(text), values);
}

absl::Status ViolationError(const Violation& violation) {
  absl::Status error = absl::InternalError(ToString(violation));
  // Cord's constructor for temporary strings does not link if clang 18 or later uses an Abseil that g++ has built.
  const auto set = [&](const char* name, const std::string& text) {
    error.SetPayload(PayloadName(name), absl::Cord(text));
  };
  set("kind", absl::StrCat(static_cast<int>(violation.kind)));
  ForEachField(violation, [&](const char* name, const auto& value) { set(name, FieldText(value)); });
  return error;
}

Violation ViolationOf(const absl::Status& error) {
  const auto kind = error.GetPayload(PayloadName("kind"));
  if (!kind) return {.detail = error.message().empty() ? error.ToString() : std::string(error.message())};
  Violation violation{.kind = static_cast<Violation::Kind>(std::stoi(std::string(*kind)))};
  ForEachField(violation, [&](const char* name, auto& value) {
    ParseField(std::string(*error.GetPayload(PayloadName(name))), value);
  });
  return violation;
}

}  // namespace raftly
