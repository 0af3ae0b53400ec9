// The settings of a RaftNode. The defaults switch on what production uses.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "raft/membership/admission.h"
#include "raft/membership/node_identity.h"
#include "raft/state/snapshot_policy.h"
#include "raft/storage/member_addresses.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/config.h"

namespace raftly {

struct NodeLimits {
  // Maximum size of a command. Propose rejects larger ones with InvalidArgument. A command is always sent in a single
  // message, and gRPC limits messages to 4 MiB by default.
  size_t command_bytes = size_t{3} << 20;
  // How many proposals may wait for a result. Propose rejects further ones with ResourceExhausted.
  size_t pending_proposals = 16384;
  size_t pending_bytes = size_t{64} << 20;  // limit on the total size of pending proposals
  size_t pending_reads = 16384;
  // This node's limit on RawStateMachine::memory_bytes(), or 0 for no limit. Nodes may have different limits. The
  // leader rejects a command if applying it could exceed the lowest limit among the voters.
  uint64_t memory_bytes = 0;
};

struct NodeConfig {
  CoreConfig core;
  // The node refuses the requests of other applications. An empty name matches all.
  std::string application = {};
  // The addresses of this node and its peers at the first start. Ignored once the log or a snapshot contains a cluster
  // configuration.
  std::map<NodeId, Member> first_members;
  AddressForm address_form = AddressForm::kHostAndPort;
  // Whether the cluster's membership can change. If false, the node refuses ChangeMembers and ignores membership
  // changes in its log. All nodes must therefore use the same value.
  bool members_may_change = true;
  // Whether the node draws a cluster id if `fresh_ids` has none. Without cluster ids, there is no bootstrap rule.
  bool draws_cluster_id = true;
  // Whether this node, as leader, adds the sender of a JoinRequest to the cluster.
  bool accepts_joins = false;
  // With kExisting, the caller must refuse an empty directory. The node then cannot have bootstrapped a second cluster.
  InitialClusterState initial_cluster_state = InitialClusterState::kAuto;
  // Creates the secret keys with which members prove their membership. Only simulations should replace this function.
  std::function<std::string()> new_admission_key = RandomAdmissionKey;
  std::string version = {};  // version of this program, which the leader shows in its status
  // The directory for the log, the snapshots and the identity file. The node creates it if it is missing, and locks it
  // while it runs.
  std::string data_dir;
  FreshIds fresh_ids;
  WalOptions wal;
  NodeLimits limits;
  SnapshotPolicy snapshots;
  // Time limit for an RPC to a peer. Choose it longer than any network delay, because a late reply is still useful. A
  // high value does not delay the resending of lost messages.
  Duration call_timeout = std::chrono::seconds(5);
  // If true, a follower forwards proposals to the leader, and serves linearizable reads after asking the leader for its
  // commit index. If false, Propose and Read fail with FailedPrecondition unless this node leads.
  bool forward = true;
  // How long a node with corrupt data keeps trying before it gives up and stops. This applies in two cases:
  // - Its log or snapshot is corrupt, and all peers answer that they lack the data for a repair. Waiting helps because
  //   a lagging peer may still receive that data.
  // - It is a leader with a corrupt state machine, and has not managed to transfer leadership.
  Duration repair_timeout = std::chrono::minutes(1);
  // The node regularly scans its state machine, log and snapshots for corruption. This is the pause between two scans.
  // 0 disables scanning.
  Duration scrub_interval{};
  // How often the node looks for free space while its disk is full.
  Duration space_retry = std::chrono::milliseconds(500);
  // Helps detect a member whose data directory was restored from an old backup. At this interval, the leader writes
  // down in the log how many committed entries each member has. A member that later has fewer must have lost data. A
  // backup newer than the last such record may go undetected. Requires `members_may_change`.
  Duration record_progress_every = std::chrono::minutes(1);
};

// Draws the ids that `config` lacks from `seed`, and derives the settings that depend on others.
NodeConfig WithDefaults(NodeConfig config, uint64_t seed);

}  // namespace raftly
