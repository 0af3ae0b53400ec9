// The protections: safeguards, such as pre-vote or checksums, that tests and the lab switch off to provoke a failure.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace raftly {

// One switch per protocol rule. Tests and demos switch a rule off to show how a cluster then loses data or stops making
// progress. In production all rules are on, except that a server flag can switch off pre_vote.
struct Protections {
  bool election_restriction = true;  // §5.4.1: no vote or pre-vote for a candidate with an older log
  bool one_vote_per_term = true;     // §5.2: a node votes for at most one candidate per term
  bool vote_persistence = true;      // Figure 2: the term and the vote are written to disk
  bool quorum_commit = true;         // §5.3: an entry is committed once a majority stores it
  // §5.4.2, Figure 8: a leader commits an entry of an earlier term only by committing a later entry of its own term.
  bool current_term_commit = true;
  bool log_matching = true;  // §5.3: a follower rejects entries if its log lacks the entry before them
  // The commit index in an AppendEntries request is capped at the request's last entry, because the follower's log may
  // differ from the leader's after that entry.
  bool clamp_commit_on_send = true;
  bool clamp_commit_on_receive = true;
  // A proposal is reported as committed only if both its index and its term match a committed entry. The index is not
  // enough, because a later leader may have put another entry there.
  bool match_proposal_term = true;
  // A new leader may replace log entries while they are being written to disk. If true, finishing the write of the old
  // entries does not make their replacements count as durable.
  bool lower_in_flight_writes = true;
  bool pre_vote = true;         // thesis §9.6: a node first asks whether it could win an election
  bool check_quorum = true;     // thesis §6.2: a leader that loses contact with a quorum steps down
  bool stickiness = true;       // thesis §4.2.3: a node that recently heard from a leader refuses to vote
  bool member_check = true;     // §6: a node does not vote for a candidate outside its cluster
  bool removal_notice = true;   // a node stops campaigning when a peer reports that it was removed
  bool joint_consensus = true;  // §6: voters change only through a joint configuration
  bool leader_member_check =
      true;  // a node accepts entries, snapshots and TimeoutNow only from its own cluster's members
  bool serve_members_only = true;  // only current members may fetch data, forward commands, or ask for a read index
  bool removed_leader_deadline =
      true;  // followers stop accepting a leader one election timeout after they learn that its removal is committed
  // A vote request with the leadership_transfer flag can depose a working leader. So a voter honors this flag only if
  // the voter's log lists the candidate as a member.
  bool transfer_between_members = true;
  // A new member presents a secret key, so that nodes accept it even if their logs do not list it as a member yet.
  bool admission_keys = true;
  bool admission_key_rotation = true;  // the secret key that proves membership changes whenever a node is removed
  // A new leader changes the membership only after it has committed an entry of its own term (Ongaro, 2015).
  bool no_op_before_membership_change = true;
  bool configuration_effective_on_append = true;  // §6: a server uses the latest configuration in its log
  bool configuration_rollback = true;             // §6: truncating the log restores the previous configuration
  // A node whose disk was wiped has forgotten its votes. It may not vote until the cluster has admitted it again.
  bool new_directory_cannot_vote = true;
  // An empty node may have been wiped too. These three rules apply with InitialClusterState::kAuto.
  bool veto_suspends_vote = true;       // after it has heard of a cluster, it votes only once it is admitted
  bool wait_for_peers = true;           // it votes only once all its peers on other machines have answered
  bool listen_before_bootstrap = true;  // without peers, it first waits for the calls of members that have joined it
  // Commands wait until the log proves the cluster id, so a node with commands can do without its identity file.
  bool prove_cluster_id = true;
  // Detects that a node runs on an old copy of its data directory, because it lacks a committed entry that it once had.
  // The node may not vote or acknowledge entries until the cluster has accepted it as a member again.
  bool old_copy_detection = true;
  // If a second process is started from a copy of a running node's data directory, that process is stopped.
  bool clone_detection = true;
  // A follower that campaigns early, because its leader seems to have crashed, must still win a pre-vote first.
  bool pre_vote_on_suspected_failure = true;
  bool election_jitter = true;   // §5.2: election timeouts are random, and grow after failed elections
  bool disk_watchdog = true;     // a leader with a stalled or lagging disk gives up leadership
  bool network_watchdog = true;  // a leader with a slow network transfers leadership
  // A leader steps down if its heartbeats reach a quorum but its entries do not.
  bool replication_watchdog = true;
  // Thesis §6.4: before a leader serves a read, a quorum must confirm that it is still the leader.
  bool read_confirmation = true;
  // Thesis §6.4: to confirm its leadership for a read, a leader uses only heartbeats sent after the read arrived.
  bool fresh_read_round = true;
  // A node sends its vote only once the vote is durable, and acknowledges entries only once they are durable.
  bool sync_before_send = true;
  bool discard_conflicting_log = true;  // Figure 13, rule 7: a snapshot replaces a log that conflicts with it
  bool reject_stale_snapshot = true;    // a snapshot that ends at or before our commit index is ignored
  bool durable_snapshot_before_compaction = true;  // the log is compacted only after the snapshot is durable
  bool sync_before_rename = true;                  // a snapshot file gets its final name only after it is durable
  bool configuration_in_snapshot = true;           // a snapshot contains the cluster configuration
  bool atomic_snapshot_index = true;               // a snapshot's state and its index are captured atomically
  // To detect corrupt memory, the state is checked against its hash, both periodically and when a snapshot is taken.
  bool state_verification = true;
  bool scrubbing = true;                 // a running node regularly reads and verifies all its data
  bool finish_snapshot_transfer = true;  // a newer snapshot does not interrupt a transfer in progress
  bool verify_checksums = true;          // checksums detect corrupt entries in the log files
  bool truncate_torn_tail = true;        // at startup, a half-written record at the end of the log is removed
  bool sync_failure_is_fatal = true;     // a failed sync is not retried, because a retry could falsely succeed
  // §5.3: a node repairs its corrupt log only from a peer whose log matches in index and term, not just in index.
  bool repair_log_matching = true;
  // Records that a search has found behind damage may be bytes inside a value, so they count only as a last resort.
  bool distrust_searched_records = true;
  // Before a node acknowledges anything, a separate file records how long its log is. So recovery cannot mistake damage
  // at the end of the log for an interrupted write.
  bool record_log_end = true;
  // That record becomes durable together with the log only if it carries a copy of the batch, which recovery puts back.
  bool batch_copy = true;
  bool preallocate_log = true;  // disk space for the log is allocated before entries are written
  bool deduplication = true;    // key-value store: a retried command is not executed again
  // Thesis §6.3: the key-value store refuses a command whose idempotency record it may already have dropped.
  bool reject_late_requests = true;
  // If true, snapshots include the responses that the key-value store has saved for answering retried commands.
  bool idempotency_table_in_snapshots = true;
  // A conditional write, such as compare-and-swap, checks its condition when it is applied, not when it is proposed.
  bool evaluate_conditions_on_apply = true;
  // While keys can expire, the store's clock advances in small steps, so that no time before a write counts against it.
  bool limit_clock_ticks = true;

  bool operator==(const Protections&) const = default;
};

// One row of the table of protections.
struct Protection {
  // The harm that the protection prevents.
  enum class Kind {
    kProtocolSafety,  // a node can forget a vote or an entry, or nodes can commit different entries
    kServiceSafety,   // the log stays correct, but a client gets a wrong answer, or a non-member gets access
    kAvailability,    // the cluster stays correct, but it can stop, or be left with too few intact copies
  };

  const char* name;  // the name of the field in Protections
  bool Protections::*is_on;
  Kind kind;
  const char* group;
  const char* words;        // a short description for users
  const char* explanation;  // one sentence for beginners
};

// Returns a row for each field of Protections. Rows of the same group are adjacent.
std::span<const Protection> AllProtections();
// Whether all protections of this kind are on.
bool AllOn(const Protections& protections, Protection::Kind kind);
// Switches off the protection called `name`. Returns false if the name is unknown.
bool DisableProtection(std::string_view name, Protections& protections);
// Returns the names of the protections that are off, separated by ", ".
std::string DisabledProtectionNames(const Protections& protections);

}  // namespace raftly
