// Keeps the members and the identity of a running node in step with its log: the MemberTable, the addresses in the
// transport, the right to vote and the identity file. On the leader, it also takes joins and membership changes, and
// proposes the configuration entries that MembershipDriver chooses.
//
// Used on the node's loop, unless a comment says otherwise.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/membership/member_table.h"
#include "raft/membership/membership_driver.h"
#include "raft/membership/node_identity.h"
#include "raft/node/bootstrap_driver.h"
#include "raft/node/node_loop.h"
#include "raft/node/startup.h"
#include "raft/state/pending.h"

namespace raftly {

class MemberKeeper {
 public:
  struct Parts {
    const NodeConfig& config;
    Environment environment;
    NodeObserver& observer;
    NodeLoop& node;
    NodeIdentity& identity;
    MemberTable& member_table;
    PendingRequests& pending;
    const Startup& startup;
    const BootstrapDriver& bootstrap;
  };
  explicit MemberKeeper(const Parts& parts);

  const MembershipDriver& driver() const { return driver_; }
  // Fails the changes that wait.
  void Stop();

  // ---- The members

  // Remembers the member lists in `entries`, which are in the log or are about to be written to it.
  void RecordConfigurations(const Entries& entries);
  // Adopts the core's configuration, and passes it on to the observer and the transport.
  void UpdateMembers();
  // Does both if the configuration has changed. Call it before the messages in `output` are sent, because one of them
  // may be for a new member.
  void OnOutput(const Output& output);
  // Grants or withdraws this node's right to vote, if the configuration decides that.
  void UpdateVotingRight();

  // ---- The identity

  // These two learn the cluster id and the features. After an error, such as data of another cluster, the node must
  // stop.
  absl::Status OnCommitted(const Entries& committed);
  absl::Status OnSnapshotStored(Index last_included, const std::string& configuration);
  // Reports that the snapshot which ends at `at` was passed to the state machine.
  void OnSnapshotLoaded(LogPosition at) { driver_.OnDelivered(at.term); }
  // Gives up the vote of a data directory that is an old copy, by giving it an incarnation that is later than `known`.
  void BeginIncarnationAfter(const std::string& known, const std::string& evidence);
  // Writes the identity file in the background.
  void SaveIdentity();

  // ---- Membership changes

  // Answers a node that asks to be added.
  void ServeJoin(const JoinRequest& request, ReplyFn reply);
  // See RaftNode::ChangeMembers. May be called on any thread.
  void ChangeMembers(RaftNode::MembersChange change, Time deadline, ProposalCompletion::Callback done);
  // Begins the changes that have waited for an earlier one. Call it before each output of the core is taken, and no
  // later than at next_deadline().
  void RetryWaitingChanges();
  Time next_deadline() const { return driver_.next_deadline(); }
  // Proposes what a leader proposes by itself: the cluster id, the features, and the next step of a change. Also keeps
  // the vetoes in the identity file up to date. Call it after each output of the core.
  void Step(Time now);
  // Proposes the next step of a change, if one is due.
  void AdvanceChange();

 private:
  void RecordConfiguration(const Entry& entry);
  void DropCommittedAddressChanges();
  absl::Status OnIdentityLearned(const absl::StatusOr<bool>& learned);
  void BeginChange(MembershipChangeRequest& request);
  void Propose(MembershipDriver::Proposal proposal, Effect effect, ProposalCompletion done);
  void EnqueueProposal(MembershipDriver::Proposal proposal, Effect effect, ProposalCompletion done = {});

  const Members& members() const { return *parts_.member_table.current(); }
  const RaftCore& core() const { return parts_.node.core(); }
  Time Now() const { return parts_.environment.loop.Now(); }

  const Parts parts_;
  MembershipDriver driver_;
};

}  // namespace raftly
