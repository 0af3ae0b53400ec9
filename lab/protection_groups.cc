#include "lab/protection_groups.h"

namespace raftly {
namespace {

ProtectionGroup ElectionsGroup() {
  return {
      "Elections",
      {{"election_restriction", "A node votes only for a candidate whose log is at least as up to date as its own."},
       {"one_vote_per_term", "A node votes for at most one candidate in each term."},
       {"vote_persistence", "A node writes its term and its vote to disk, so that it remembers them after a restart."},
       {"election_jitter", "Election timeouts are random, so that nodes rarely become candidates at the same moment."},
       {"pre_vote", "A node asks whether it could win before it starts an election."},
       {"pre_vote_on_suspected_failure",
        "A node that sees its leader's process die must still win a pre-vote before it starts an election."},
       {"stickiness", "A node that has recently heard from its leader ignores candidates."}}};
}

ProtectionGroup ReplicationGroup() {
  return {"Replication and commit",
          {{"quorum_commit", "A leader commits a write, and confirms it, only when a majority has stored it."},
           {"current_term_commit",
            "A leader commits an entry of an earlier term only together with an entry of its own term."},
           {"log_matching", "A follower accepts entries only if it has the entry that precedes them."},
           {"clamp_commit_on_send",
            "A leader announces a commit only for entries that the follower is known to share with it."},
           {"clamp_commit_on_receive",
            "A follower commits no further than the entries that it has just compared with the leader's."},
           {"lower_in_flight_writes",
            "If entries are replaced during a disk write, the end of that write does not make the new ones durable."}}};
}

ProtectionGroup LeaderGroup() {
  return {"Leaders that step down",
          {{"check_quorum", "A leader steps down if it has not heard from a majority for an election timeout."},
           {"replication_watchdog", "A leader steps down if its heartbeats reach a majority but its entries do not."},
           {"disk_watchdog", "A leader gives up leadership if its disk stalls or falls behind."},
           {"network_watchdog", "A leader transfers leadership if its links to all followers stay slow."}}};
}

ProtectionGroup ClientsGroup() {
  return {"Clients",
          {{"read_confirmation", "A leader answers a read only after a majority has confirmed that it still leads."},
           {"fresh_read_round", "Only heartbeats that were sent after a read arrived can confirm that read."},
           {"match_proposal_term",
            "A client gets an OK only if the committed entry has both the index and the term of its write."},
           {"deduplication", "A write that a client sends again is not applied a second time."},
           {"idempotency_table_in_snapshots",
            "Snapshots record which writes were applied, so that retries are still recognized after a restart."},
           {"evaluate_conditions_on_apply",
            "The condition of a write is checked when the write is applied, not when it arrives."}}};
}

ProtectionGroup DisksGroup() {
  return {"Disks",
          {{"sync_before_send", "A node sends a vote or an acknowledgement only after its disk has synced the data."},
           {"sync_failure_is_fatal",
            "A node stops after a failed sync, because a second sync could falsely report success."},
           {"truncate_torn_tail", "A starting node removes a half-written record from the end of its log."},
           {"preallocate_log", "A node reserves disk space in advance, and refuses writes that would not fit."},
           {"record_log_end", "A node records the length of its log, so that it notices if the end is missing."}}};
}

ProtectionGroup CorruptionGroup() {
  return {
      "Corruption",
      {{"verify_checksums", "A node verifies the checksum of each record that it reads from its log."},
       {"scrubbing", "A running node regularly reads all its files, to find damage while intact copies exist."},
       {"state_verification", "A node compares its state in memory with a digest, regularly and for each snapshot."},
       {"repair_log_matching", "A node repairs its log only from a peer whose log matches in both index and term."}}};
}

ProtectionGroup SnapshotsGroup() {
  return {
      "Snapshots",
      {{"atomic_snapshot_index", "A snapshot captures the state and the index of the last applied entry in one step."},
       {"discard_conflicting_log", "A follower discards its log if the log conflicts with the leader's snapshot."},
       {"reject_stale_snapshot", "A follower ignores a snapshot that contains nothing beyond what it has committed."},
       {"durable_snapshot_before_compaction",
        "A node deletes old entries only after the snapshot that replaces them is on disk."},
       {"sync_before_rename", "A snapshot file gets its final name only after its contents are on disk."},
       {"configuration_in_snapshot", "A snapshot records who the members of the cluster are."},
       {"finish_snapshot_transfer",
        "A leader finishes sending a snapshot even if it takes a newer one in the meantime."}}};
}

ProtectionGroup MembershipChangesGroup() {
  return {"Membership changes",
          {{"joint_consensus",
            "While the voters change, each decision needs a majority of both the old and the new voters."},
           {"no_op_before_membership_change",
            "A new leader changes the members only after it has committed an entry of its own term."},
           {"configuration_effective_on_append",
            "A node uses the latest configuration in its log, even before that entry is committed."},
           {"configuration_rollback", "A node that deletes a configuration from its log returns to the previous one."},
           {"removal_notice", "A node stops starting elections when a peer tells it that it was removed."},
           {"removed_leader_deadline", "Followers stop following a removed leader after one election timeout."}}};
}

ProtectionGroup IdentityGroup() {
  return {"Who counts as a member",
          {{"member_check", "A node rejects vote requests from non-members, and does not adopt their term."},
           {"leader_member_check", "A node accepts entries and snapshots only from members."},
           {"serve_members_only", "Only members may fetch data from a node, or forward requests to it."},
           {"transfer_between_members",
            "A candidate may depose a working leader by a leadership transfer only if it is a known member."},
           {"admission_keys", "A new member proves its membership with a secret key to nodes that do not know it yet."},
           {"admission_key_rotation", "The secret key that proves membership changes whenever a node is removed."},
           {"new_directory_cannot_vote",
            "A node that has lost its data may not vote until the cluster has admitted it again."},
           {"old_copy_detection",
            "A node that runs on an old copy of its data may not vote until the cluster has admitted it again."},
           {"clone_detection", "A second process that was started from a copy of a running node's data stops."}}};
}

}  // namespace

std::vector<ProtectionGroup> ProtectionGroups() {
  return {ElectionsGroup(), ReplicationGroup(),       LeaderGroup(),  ClientsGroup(), DisksGroup(), CorruptionGroup(),
          SnapshotsGroup(), MembershipChangesGroup(), IdentityGroup()};
}

}  // namespace raftly
