#include "raft/node/member_keeper.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "raft/membership/membership_steps.h"
#include "raft/membership/remedy.h"
#include "raft/node/change_checks.h"
#include "raft/state/errors.h"

namespace raftly {

MemberKeeper::MemberKeeper(const Parts& parts)
    : parts_(parts),
      driver_({.protections = parts.config.core.protections,
               .features = parts.config.core.features,
               .members_may_change = parts.config.members_may_change,
               .new_admission_key = parts.config.new_admission_key,
               .call_timeout = parts.config.call_timeout,
               .record_progress_every = parts.config.record_progress_every},
              parts.identity, parts.member_table) {}

void MemberKeeper::Stop() {
  for (MembershipChangeRequest& change : driver_.TakeWaiting()) change.done(StoppingError());
}

// ---- The members ----------------------------------------------------------------------------------------------------

void MemberKeeper::OnOutput(const Output& output) {
  const bool members_changed = std::any_of(output.events.begin(), output.events.end(), [](const CoreEvent& event) {
    return std::holds_alternative<ConfigurationChanged>(event);
  });
  if (!members_changed) return;
  if (output.write) RecordConfigurations(output.write->entries);
  UpdateMembers();
}

void MemberKeeper::RecordConfigurations(const Entries& entries) {
  for (const Entry& entry : entries) RecordConfiguration(entry);
}

void MemberKeeper::RecordConfiguration(const Entry& entry) {
  if (entry.type == EntryType::kConfig) parts_.member_table.Record(entry.index, entry.data.view());
}

void MemberKeeper::UpdateMembers() {
  MemberTable& table = parts_.member_table;
  const Index at = core().configuration_index();
  const Log& log = core().log();
  if (at && log.IsInMemory(at)) RecordConfiguration(log.At(at));
  const bool has_addresses = table.SwitchTo(core().configuration(), at, core().commit());
  driver_.OnMembersChanged(Now());
  UpdateVotingRight();
  parts_.observer.OnMembersChanged(WithNewAddresses(members(), table.address_changes()));
  // Give the transport the peer addresses from the log or snapshot. If there are none yet, it keeps using the addresses
  // from the command line (-peers).
  if (has_addresses) parts_.environment.transport.SetPeers(table.PeerAddresses(members().nodes, core().self()));
}

void MemberKeeper::UpdateVotingRight() {
  if (const std::optional<bool> may_vote = driver_.VotingRight(core()))
    parts_.node.StepCore(VotingRightChanged{*may_vote});
}

void MemberKeeper::DropCommittedAddressChanges() {
  if (!parts_.member_table.DropCommittedAddressChanges(core().commit())) return;
  parts_.environment.disk.Post([this, node = parts_.node.KeepAlive()] {
    // Delete the file that stores the address changes. If that fails, the node tries again after a restart.
    WriteAddressChanges(parts_.environment.files, parts_.config.data_dir, {}).IgnoreError();
  });
}

// ---- The identity ---------------------------------------------------------------------------------------------------

absl::Status MemberKeeper::OnCommitted(const Entries& committed) {
  const bool commands_wait = driver_.MustProveClusterId();
  for (const Entry& entry : committed) {
    if (absl::Status status = OnIdentityLearned(parts_.identity.OnCommitted(entry)); !status.ok()) return status;
  }
  // Start another iteration of the loop, because this one has already looked at the commands.
  if (commands_wait && !driver_.MustProveClusterId()) parts_.node.Enqueue(Task([] {}));
  if (!committed.empty()) driver_.OnDelivered(committed.back().term);
  return absl::OkStatus();
}

absl::Status MemberKeeper::OnSnapshotStored(Index last_included, const std::string& configuration) {
  parts_.member_table.Record(last_included, configuration);
  return OnIdentityLearned(parts_.identity.OnSnapshot(last_included, configuration));
}

// `learned` says whether a committed entry or a snapshot has just told this node its cluster id.
absl::Status MemberKeeper::OnIdentityLearned(const absl::StatusOr<bool>& learned) {
  if (!learned.ok() || !*learned) return learned.status();
  if (absl::Status status = parts_.startup.CheckClusterOfState(); !status.ok()) return status;
  parts_.observer.OnEvent(ClusterIdLearned{parts_.identity.cluster_id(), parts_.identity.incarnation()});
  SaveIdentity();
  return absl::OkStatus();
}

void MemberKeeper::BeginIncarnationAfter(const std::string& known, const std::string& evidence) {
  parts_.identity.AdvanceIncarnation(known);
  parts_.node.StepCore(IncarnationChanged{parts_.identity.incarnation()});
  SaveIdentity();
  parts_.observer.OnEvent(OldCopyFound{evidence});
}

void MemberKeeper::SaveIdentity() {
  parts_.environment.disk.Post([this, node = parts_.node.KeepAlive(), identity = parts_.identity.identity()] {
    // A failed write is harmless. After a restart, the node can recover the ids that its identity file lacks, such as
    // the cluster id, from the log or a snapshot.
    WriteIdentity(parts_.environment.files, parts_.config.data_dir, identity).IgnoreError();
  });
}

// ---- Membership changes ---------------------------------------------------------------------------------------------

void MemberKeeper::ServeJoin(const JoinRequest& request, ReplyFn reply) {
  const NodeConfig& config = parts_.config;
  const auto refuse = [&](std::string why) { reply(Reply(JoinReply{.refusal = std::move(why)})); };
  // An empty node has no cluster id, so only the node id shows that it has called the wrong cluster.
  if (const NodeId& to = request.header.to; !to.empty() && to != core().self())
    return refuse("its address for " + to + " leads to " + core().self());
  if (const absl::Status valid = CheckAddress(request.address, config.address_form); !valid.ok())
    return refuse(std::string(valid.message()));
  if (!IsUniqueId(request.header.incarnation)) return refuse("its incarnation is invalid");
  const Member member{.peer_address = request.address, .incarnation = request.header.incarnation};
  const std::string joins_are_off =
      "accept_joins is off, so call " + AsLibraryCall(ReplaceByItself(members(), request.from, member));
  if (!config.accepts_joins && !members().nodes.contains(request.from)) return refuse(joins_are_off);
  const std::string& cluster = request.header.cluster_id;
  if (!cluster.empty() && cluster != parts_.identity.cluster_id()) return refuse("it belongs to another cluster");
  JoinReply answer{.leader = core().leader(),
                   .members = parts_.member_table.PeerAddresses(members().nodes, /*self=*/{})};
  if (!config.accepts_joins) {
    // A node that AddMember has added may know only a follower. It accepts the leader once that follower has named it.
    answer.refusal = joins_are_off;
    return reply(Reply(std::move(answer)));
  }
  // Each attempt to join is a new request, so it cannot wait for replies that are newer than itself.
  const ChangeArrival arrival{Time::min(), parts_.node.status().commit_index};
  const auto join = [this, id = request.from, member, arrival](const Members& now) {
    return CheckChange(now, JoinMember(now, id, member), parts_.node.status(), arrival, parts_.config.address_form);
  };
  ChangeMembers(join, Now() + config.call_timeout,
                [answer, reply = std::move(reply)](const absl::StatusOr<Applied>& applied) mutable {
                  answer.refusal = std::string(WithLibraryCall(applied.status()).message());
                  reply(Reply(std::move(answer)));
                });
}

void MemberKeeper::ChangeMembers(RaftNode::MembersChange change, Time deadline, ProposalCompletion::Callback done) {
  MembershipChangeRequest request{std::move(change), deadline, ProposalCompletion(std::move(done))};
  parts_.node.Enqueue(Task([this, request = std::move(request)]() mutable { BeginChange(request); }));
}

void MemberKeeper::RetryWaitingChanges() {
  for (MembershipChangeRequest& request : driver_.TakeWaiting()) BeginChange(request);
}

void MemberKeeper::BeginChange(MembershipChangeRequest& request) {
  if (absl::Status status = parts_.bootstrap.CheckServesClients(); !status.ok()) return request.done(std::move(status));
  // Propose the change right away instead of queueing it. Otherwise a second membership change could run in between,
  // and would start from the old member list.
  if (auto step = driver_.Begin(request, core(), Now()))
    Propose(*std::move(step), Effect::kShrinksState, std::move(request.done));
}

void MemberKeeper::Step(Time now) {
  if (auto id = driver_.NextClusterId(core(), now)) EnqueueProposal(*std::move(id), Effect::kGrowsState);
  if (auto features = driver_.NextFeatures(core(), now)) EnqueueProposal(*std::move(features), Effect::kGrowsState);
  AdvanceChange();
  DropCommittedAddressChanges();
  if (parts_.identity.SetVetoes(parts_.bootstrap.LastingVetoes())) SaveIdentity();
}

void MemberKeeper::AdvanceChange() {
  std::optional<MembershipDriver::Proposal> step = driver_.NextStep(core(), Now());
  if (!step) return;
  ProposalCompletion done([this, node = parts_.node.KeepAlive()](const absl::StatusOr<Applied>& applied) {
    if (!applied.ok()) parts_.environment.loop.Post([this, node] { driver_.OnStepFailed(core(), Now()); });
  });
  EnqueueProposal(*std::move(step), Effect::kShrinksState, std::move(done));
}

// Proposes in the next iteration of the loop, because the current one has already taken the core's output.
void MemberKeeper::EnqueueProposal(MembershipDriver::Proposal proposal, Effect effect, ProposalCompletion done) {
  parts_.node.Enqueue(Task([this, proposal = std::move(proposal), effect, done = std::move(done)]() mutable {
    Propose(std::move(proposal), effect, std::move(done));
  }));
}

// Unlike a client's command, a configuration entry counts against no limit, and is never forwarded.
void MemberKeeper::Propose(MembershipDriver::Proposal proposal, Effect effect, ProposalCompletion done) {
  const RequestId id = parts_.pending.AddProposal(proposal.deadline, std::move(done));
  parts_.node.StepCore(
      Proposed{id, Bytes(std::move(proposal.command)), effect == Effect::kShrinksState, EntryType::kConfig});
}

}  // namespace raftly
