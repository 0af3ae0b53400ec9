#include "raftly/advanced/protections.h"

#include <algorithm>

namespace raftly {
namespace {

using enum Protection::Kind;

constexpr char kElections[] = "Elections";
constexpr char kReplication[] = "Replication and commit";
constexpr char kLeader[] = "Leaders that step down";
constexpr char kClients[] = "Clients";
constexpr char kDisks[] = "Disks";
constexpr char kCorruption[] = "Corruption";
constexpr char kSnapshots[] = "Snapshots";
constexpr char kMembershipChanges[] = "Membership changes";
constexpr char kIdentity[] = "Who counts as a member";

constexpr Protection kProtections[] = {
    {"election_restriction", &Protections::election_restriction, kProtocolSafety, kElections, "election restriction",
     "A node votes only for a candidate whose log is at least as up to date as its own."},
    {"one_vote_per_term", &Protections::one_vote_per_term, kProtocolSafety, kElections, "one vote per term",
     "A node votes for at most one candidate in each term."},
    {"vote_persistence", &Protections::vote_persistence, kProtocolSafety, kElections, "durable votes",
     "A node writes its term and its vote to disk, so that it remembers them after a restart."},
    {"election_jitter", &Protections::election_jitter, kAvailability, kElections, "random election timeouts",
     "Election timeouts are random, so that nodes rarely become candidates at the same moment."},
    {"pre_vote", &Protections::pre_vote, kAvailability, kElections, "pre-vote",
     "A node asks whether it could win before it starts an election."},
    {"pre_vote_on_suspected_failure", &Protections::pre_vote_on_suspected_failure, kAvailability, kElections,
     "pre-vote when the leader seems dead",
     "A node that sees its leader's process die must still win a pre-vote before it starts an election."},
    {"stickiness", &Protections::stickiness, kAvailability, kElections, "leader stickiness",
     "A node that has recently heard from its leader ignores candidates."},
    {"quorum_commit", &Protections::quorum_commit, kProtocolSafety, kReplication, "commit by majority",
     "A leader commits a write, and confirms it, only when a majority has stored it."},
    {"current_term_commit", &Protections::current_term_commit, kProtocolSafety, kReplication,
     "commit only entries of the current term",
     "A leader commits an entry of an earlier term only together with an entry of its own term."},
    {"log_matching", &Protections::log_matching, kProtocolSafety, kReplication, "log matching",
     "A follower accepts entries only if it has the entry that precedes them."},
    {"clamp_commit_on_send", &Protections::clamp_commit_on_send, kProtocolSafety, kReplication,
     "commit index limited by the sender",
     "A leader announces a commit only for entries that the follower is known to share with it."},
    {"clamp_commit_on_receive", &Protections::clamp_commit_on_receive, kProtocolSafety, kReplication,
     "commit index limited by the receiver",
     "A follower commits no further than the entries that it has just compared with the leader's."},
    {"lower_in_flight_writes", &Protections::lower_in_flight_writes, kProtocolSafety, kReplication,
     "truncated entries do not count as durable",
     "If entries are replaced during a disk write, the end of that write does not make the new ones durable."},
    {"check_quorum", &Protections::check_quorum, kAvailability, kLeader, "check quorum",
     "A leader steps down if it has not heard from a majority for an election timeout."},
    {"replication_watchdog", &Protections::replication_watchdog, kAvailability, kLeader, "replication watchdog",
     "A leader steps down if its heartbeats reach a majority but its entries do not."},
    {"disk_watchdog", &Protections::disk_watchdog, kAvailability, kLeader, "disk watchdog",
     "A leader gives up leadership if its disk stalls or falls behind."},
    {"network_watchdog", &Protections::network_watchdog, kAvailability, kLeader, "network watchdog",
     "A leader transfers leadership if its links to all followers stay slow."},
    {"read_confirmation", &Protections::read_confirmation, kServiceSafety, kClients, "reads confirmed by a quorum",
     "A leader answers a read only after a majority has confirmed that it still leads."},
    {"fresh_read_round", &Protections::fresh_read_round, kServiceSafety, kClients, "new heartbeat round for each read",
     "Only heartbeats that were sent after a read arrived can confirm that read."},
    {"match_proposal_term", &Protections::match_proposal_term, kServiceSafety, kClients, "responses matched by term",
     "A client gets an OK only if the committed entry has both the index and the term of its write."},
    {"deduplication", &Protections::deduplication, kServiceSafety, kClients, "detect duplicate requests",
     "A write that a client sends again is not applied a second time."},
    {"reject_late_requests", &Protections::reject_late_requests, kServiceSafety, kClients,
     "refuse requests that arrive too late",
     "A write that arrives after its record of earlier attempts may have been dropped is refused."},
    {"idempotency_table_in_snapshots", &Protections::idempotency_table_in_snapshots, kServiceSafety, kClients,
     "idempotency table in snapshots",
     "Snapshots record which writes were applied, so that retries are still recognized after a restart."},
    {"evaluate_conditions_on_apply", &Protections::evaluate_conditions_on_apply, kServiceSafety, kClients,
     "check conditions when a write is applied",
     "The condition of a write is checked when the write is applied, not when it arrives."},
    {"limit_clock_ticks", &Protections::limit_clock_ticks, kServiceSafety, kClients, "small steps of the clock",
     "Time that passed before a write does not count against the time to live of its key."},
    {"sync_before_send", &Protections::sync_before_send, kProtocolSafety, kDisks, "sync before sending",
     "A node sends a vote or an acknowledgement only after its disk has synced the data."},
    {"sync_failure_is_fatal", &Protections::sync_failure_is_fatal, kProtocolSafety, kDisks,
     "no retry after a failed sync",
     "A node stops after a failed sync, because a second sync could falsely report success."},
    {"truncate_torn_tail", &Protections::truncate_torn_tail, kProtocolSafety, kDisks, "remove torn log tails",
     "A starting node removes a half-written record from the end of its log."},
    {"preallocate_log", &Protections::preallocate_log, kAvailability, kDisks, "allocate disk space before writing",
     "A node reserves disk space in advance, and refuses writes that would not fit."},
    {"record_log_end", &Protections::record_log_end, kProtocolSafety, kDisks, "record the end of the log",
     "A node records the length of its log before each acknowledgement, so that it notices a damaged end."},
    {"batch_copy", &Protections::batch_copy, kProtocolSafety, kDisks, "copy a batch into the record of the end",
     "A node syncs its log and the record of its end at the same time only if the record holds a copy of the write."},
    {"verify_checksums", &Protections::verify_checksums, kProtocolSafety, kCorruption, "checksums",
     "A node verifies the checksum of each record that it reads from its log."},
    {"scrubbing", &Protections::scrubbing, kAvailability, kCorruption, "verify old data in the background",
     "A running node regularly reads all its files, to find damage while intact copies exist."},
    {"state_verification", &Protections::state_verification, kServiceSafety, kCorruption,
     "check the state against its digest",
     "A node compares its state in memory with a digest, regularly and for each snapshot."},
    {"repair_log_matching", &Protections::repair_log_matching, kProtocolSafety, kCorruption, "verified log repair",
     "A node repairs its log only from a peer whose log matches in both index and term."},
    {"distrust_searched_records", &Protections::distrust_searched_records, kProtocolSafety, kCorruption,
     "distrust records behind damage",
     "A node uses the records that it finds behind damage only if no peer has them, because a value can imitate them."},
    {"atomic_snapshot_index", &Protections::atomic_snapshot_index, kServiceSafety, kSnapshots,
     "snapshot state and index in one step",
     "A snapshot captures the state and the index of the last applied entry in one step."},
    {"discard_conflicting_log", &Protections::discard_conflicting_log, kProtocolSafety, kSnapshots,
     "discard a log that conflicts with a snapshot",
     "A follower discards its log if the log conflicts with the leader's snapshot."},
    {"reject_stale_snapshot", &Protections::reject_stale_snapshot, kProtocolSafety, kSnapshots,
     "reject stale snapshots", "A follower ignores a snapshot that contains nothing beyond what it has committed."},
    {"durable_snapshot_before_compaction", &Protections::durable_snapshot_before_compaction, kProtocolSafety,
     kSnapshots, "durable snapshot before log compaction",
     "A node deletes old entries only after the snapshot that replaces them is on disk."},
    {"sync_before_rename", &Protections::sync_before_rename, kAvailability, kSnapshots,
     "sync a snapshot before renaming it", "A snapshot file gets its final name only after its contents are on disk."},
    {"configuration_in_snapshot", &Protections::configuration_in_snapshot, kProtocolSafety, kSnapshots,
     "configuration in snapshots", "A snapshot records who the members of the cluster are."},
    {"finish_snapshot_transfer", &Protections::finish_snapshot_transfer, kAvailability, kSnapshots,
     "one snapshot at a time", "A leader finishes sending a snapshot even if it takes a newer one in the meantime."},
    {"joint_consensus", &Protections::joint_consensus, kProtocolSafety, kMembershipChanges, "joint consensus",
     "While the voters change, each decision needs a majority of both the old and the new voters."},
    {"no_op_before_membership_change", &Protections::no_op_before_membership_change, kProtocolSafety,
     kMembershipChanges, "no-op before membership changes",
     "A new leader changes the members only after it has committed an entry of its own term."},
    {"configuration_effective_on_append", &Protections::configuration_effective_on_append, kProtocolSafety,
     kMembershipChanges, "configuration applies when appended",
     "A node uses the latest configuration in its log, even before that entry is committed."},
    {"configuration_rollback", &Protections::configuration_rollback, kProtocolSafety, kMembershipChanges,
     "truncation restores the configuration",
     "A node that deletes a configuration from its log returns to the previous one."},
    {"removal_notice", &Protections::removal_notice, kAvailability, kMembershipChanges, "removal notice",
     "A node stops starting elections when a peer tells it that it was removed."},
    {"removed_leader_deadline", &Protections::removed_leader_deadline, kServiceSafety, kMembershipChanges,
     "a time limit for a removed leader", "Followers stop following a removed leader after one election timeout."},
    {"member_check", &Protections::member_check, kServiceSafety, kIdentity, "no votes for non-members",
     "A node rejects vote requests from non-members, and does not adopt their term."},
    {"leader_member_check", &Protections::leader_member_check, kServiceSafety, kIdentity, "no entries from non-members",
     "A node accepts entries and snapshots only from members."},
    {"serve_members_only", &Protections::serve_members_only, kServiceSafety, kIdentity, "no data for non-members",
     "Only members may fetch data from a node, or forward requests to it."},
    {"transfer_between_members", &Protections::transfer_between_members, kServiceSafety, kIdentity,
     "leadership transfers only to known members",
     "A candidate may depose a working leader by a leadership transfer only if it is a known member."},
    {"admission_keys", &Protections::admission_keys, kAvailability, kIdentity, "new members prove their membership",
     "A new member proves its membership with a secret key to nodes that do not know it yet."},
    {"admission_key_rotation", &Protections::admission_key_rotation, kServiceSafety, kIdentity,
     "a new admission key after each removal",
     "The secret key that proves membership changes whenever a node is removed."},
    {"new_directory_cannot_vote", &Protections::new_directory_cannot_vote, kProtocolSafety, kIdentity,
     "no vote with a new data directory",
     "A node that has lost its data may not vote until the cluster has admitted it again."},
    {"veto_suspends_vote", &Protections::veto_suspends_vote, kProtocolSafety, kIdentity,
     "no vote after hearing of a cluster",
     "An empty node that has heard of a cluster may not vote until that cluster has admitted it."},
    {"wait_for_peers", &Protections::wait_for_peers, kProtocolSafety, kIdentity, "a new cluster waits for all members",
     "An empty node votes only after each of its peers on other machines has said whether it has a cluster."},
    {"listen_before_bootstrap", &Protections::listen_before_bootstrap, kProtocolSafety, kIdentity,
     "a node without peers listens first",
     "An empty node without peers waits for calls from an earlier cluster before it starts a new one."},
    {"prove_cluster_id", &Protections::prove_cluster_id, kProtocolSafety, kIdentity, "the cluster id before commands",
     "A new cluster accepts commands only after its log proves which cluster it belongs to."},
    {"old_copy_detection", &Protections::old_copy_detection, kProtocolSafety, kIdentity,
     "no vote with an old copy of a data directory",
     "A node that runs on an old copy of its data may not vote until the cluster has admitted it again."},
    {"clone_detection", &Protections::clone_detection, kProtocolSafety, kIdentity, "a clone of a running node stops",
     "A second process that was started from a copy of a running node's data stops."},
};

}  // namespace

std::span<const Protection> AllProtections() { return kProtections; }

bool AllOn(const Protections& protections, Protection::Kind kind) {
  return std::all_of(std::begin(kProtections), std::end(kProtections), [&](const Protection& protection) {
    return protection.kind != kind || protections.*protection.is_on;
  });
}

bool DisableProtection(std::string_view name, Protections& protections) {
  for (const Protection& protection : kProtections) {
    if (name != protection.name) continue;
    protections.*protection.is_on = false;
    return true;
  }
  return false;
}

std::string DisabledProtectionNames(const Protections& protections) {
  std::string names;
  for (const Protection& protection : kProtections) {
    if (protections.*protection.is_on) continue;
    if (!names.empty()) names += ", ";
    names += protection.name;
  }
  return names;
}

}  // namespace raftly
