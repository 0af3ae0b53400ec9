// Decides which configuration entries a leader proposes: the cluster id, the features that all members support, and the
// steps of membership changes (§6, thesis chapter 4). membership_steps.h computes the steps, and the core decides
// whether each one is allowed.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "raft/membership/member_table.h"
#include "raft/membership/membership_steps.h"
#include "raft/membership/node_identity.h"
#include "raft/membership/proposal_pacer.h"
#include "raft/state/pending.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

// See RaftNode::ChangeMembers.
struct MembershipChangeRequest {
  absl::AnyInvocable<absl::StatusOr<Members>(const Members& now)> change;
  Time deadline;
  ProposalCompletion done;
};

class MembershipDriver {
 public:
  // NodeConfig and CoreConfig describe these fields.
  struct Config {
    Protections protections = {};
    uint32_t features = 0;
    bool members_may_change = false;
    std::function<std::string()> new_admission_key;
    Duration call_timeout{};
    Duration record_progress_every{};
  };
  // `identity` and `members` must outlive this object.
  MembershipDriver(Config config, const NodeIdentity& identity, const MemberTable& members)
      : config_(std::move(config)), identity_(identity), members_(members) {}

  // A configuration entry that the node must propose.
  struct Proposal {
    std::string command;
    Time deadline;
  };

  // ---- Changes that clients request

  // Returns the first step of the change, whose result `request.done` must receive. Returns nullopt if this function
  // has answered the request itself, or has taken it to wait for the previous change.
  std::optional<Proposal> Begin(MembershipChangeRequest& request, const RaftCore& core, Time now);
  // Returns the waiting requests, oldest first. Pass them to Begin() again after each step of the core.
  std::vector<MembershipChangeRequest> TakeWaiting() { return std::exchange(waiting_, {}); }
  // The earliest deadline of a waiting request, or kNever.
  Time next_deadline() const;

  // ---- Entries that a leader proposes by itself. Each function repeats a proposal only after its deadline.

  std::optional<Proposal> NextClusterId(const RaftCore& core, Time now);
  // Records which optional features all members support, so that later leaders can use them while a member is down.
  std::optional<Proposal> NextFeatures(const RaftCore& core, Time now);
  // Returns the next step of a membership change once the previous one is committed, even if another leader began it.
  std::optional<Proposal> NextStep(const RaftCore& core, Time now);
  // Allows NextStep() to repeat its last proposal after one heartbeat interval.
  void OnStepFailed(const RaftCore& core, Time now) { step_pacer_.OnFailed(now + core.timings().heartbeat); }

  // ---- The state of the cluster

  // Reports the term of the last entry or snapshot that the node has passed to its state machine.
  void OnDelivered(Term term) { delivered_term_ = term; }
  void OnMembersChanged(Time now) { record_progress_at_ = now + config_.record_progress_every; }
  // Returns OK if all members support `features`, Unimplemented if one does not, and Aborted if that is not known yet.
  absl::Status CheckFeatures(uint32_t features, const RaftCore& core, Time now) const;
  // Whether a leader still has to append member lists before any command; see NodeIdentity::LogProvesClusterId.
  bool MustProveClusterId() const;
  // Returns whether this node may vote, or nullopt if the configuration does not decide that. It may not while the
  // configuration lists another data directory for it, because it has then lost its data, including past votes.
  std::optional<bool> VotingRight(const RaftCore& core) const;

 private:
  const Members& members() const { return *members_.current(); }
  // Whether this node leads, and has processed all entries that earlier leaders committed.
  bool LeadsAndIsCurrent(const RaftCore& core) const {
    return core.role() == Role::kLeader && delivered_term_ == core.term();
  }
  absl::StatusOr<Members> FirstStepTo(Members next, const RaftCore& core) const;
  // Whether it is certain that no step is due: no change is in progress, and the members have reported nothing new.
  bool IsSettled(const NodeId& self, Time now) const;
  MemberReport ReportFor(const NodeId& node, const RaftCore& core) const;
  std::string Encode(Members next, const RaftCore& core) const;

  const Config config_;
  const NodeIdentity& identity_;
  const MemberTable& members_;
  Term delivered_term_;
  ProposalPacer cluster_id_pacer_;
  ProposalPacer features_pacer_;
  ProposalPacer step_pacer_;
  Time record_progress_at_;
  // Changes that wait until the current configuration is committed.
  std::vector<MembershipChangeRequest> waiting_;
};

}  // namespace raftly
