#include "raft/node/peer_gate.h"

#include <memory>
#include <variant>

#include "raft/state/errors.h"

namespace raftly {

PeerGate::PeerGate(const Parts& parts)
    : parts_(parts),
      verifier_({.protections = parts.config.core.protections,
                 .members_may_change = parts.config.members_may_change,
                 .call_timeout = parts.config.call_timeout},
                parts.identity, parts.member_table),
      admitted_at_(Now()) {}

void PeerGate::IntroduceMembers(std::set<NodeId> members) {
  parts_.environment.loop.Post([this, node = parts_.node.KeepAlive(), ids = std::move(members)]() mutable {
    verifier_.IntroduceMembers(std::move(ids));
  });
}

// ---- Requests from peers --------------------------------------------------------------------------------------------

std::optional<PeerGate::Sender> PeerGate::Admit(NodeLoop::PeerRequest& item, Time now) {
  using Kind = PeerVerifier::Verdict::Kind;
  const auto answer = [&](absl::StatusOr<Reply> reply) {
    item.reply(std::move(reply));
    return std::nullopt;
  };
  const PeerVerifier::Verdict verdict = verifier_.Check(item.request, core(), now);
  parts_.bootstrap.OnRequest(item.request, verdict.error, now);
  parts_.bootstrap.SendRefusalAsVeto(item.request, item.reply);
  switch (verdict.kind) {
    case Kind::kMisdirected:
      OnMisdirected(item.request, verdict.error);
      return answer(verdict.error);
    case Kind::kStillJoining:
      if (parts_.bootstrap.AsksWhetherEmpty(item.request)) return answer(Reply(IdentifyReply{.is_empty = true}));
      if (HoldsUpRepair(item.request, now)) return answer(Reply(FetchEntriesReply{.lacks_from = Index{1}}));
      return answer(absl::UnavailableError(verdict.why));
    case Kind::kNonMember:
      break;
    case Kind::kOldCopy:
      parts_.member_keeper.BeginIncarnationAfter(HeaderOf(item.request).to_incarnation, verdict.why);
      return answer(PeerRejectedError(verdict.why));
    case Kind::kWantsPeerInfo:
      return answer(Reply(IdentifyReply{.peer_info = OwnPeerInfo()}));
    case Kind::kMayBeClone:
      CheckForClone(std::move(item));
      return std::nullopt;
    case Kind::kMember:
      if (absl::Status status = parts_.bootstrap.CheckMayFollow(item.request); !status.ok())
        return answer(std::move(status));
  }
  if (verdict.kind == Kind::kMember) admitted_at_ = now;
  return Sender{.is_member = verdict.kind == Kind::kMember, .proven_member = verdict.proven_member};
}

// A peer that repairs its log must not wait for a copy that this joining node lacks. But this node does not know its
// cluster yet. So it answers only if no leader is admitting it, because that leader may belong to another cluster.
bool PeerGate::HoldsUpRepair(const Request& request, Time now) const {
  const auto* fetch = std::get_if<FetchEntriesRequest>(&request);
  return fetch != nullptr && fetch->searched_from && now >= admitted_at_ + parts_.config.call_timeout;
}

void PeerGate::OnMisdirected(const Request& request, const absl::Status& error) {
  const Time now = Now();
  parts_.bootstrap.LookForFirstCluster(HeaderOf(request));
  const absl::Status serves_clients = parts_.bootstrap.CheckServesClients();
  const std::string why((IsSecondCluster(serves_clients) ? serves_clients : error).message());
  parts_.observer.OnEvent(RequestMisdirected{SenderOf(request), why});
  parts_.published.ShowError(now, why);
  if (parts_.bootstrap.IsBootstrapping() && IsNewDirectory(error))
    parts_.observer.OnEvent(DirectoryLost{core().self()});
}

// Holds the request back until the process at the sender's address has said who it is.
void PeerGate::CheckForClone(NodeLoop::PeerRequest item) {
  const NodeId peer = SenderOf(item.request);
  // The peer may have restarted, so discard what we know about its process. If we are the leader, we will then ask the
  // peer again for the random id that identifies its process, and record that id.
  parts_.member_table.ForgetPeerInfo(peer);
  AskForPeerInfo(peer, [this, held = std::move(item)](const std::optional<PeerInfo>& at_address) mutable {
    if (verifier_.IsClone(held.request, at_address, core(), Now()))
      return held.reply(ReplyWith(held.request, {.sender_is_clone = true}));
    parts_.node.Enqueue(std::move(held));
  });
}

// Finds out which process is running at the address of `peer`. The process identifies itself by its data directory id
// and by a random number chosen at startup. Calls `done` on the event loop with this answer, or with nullopt if the RPC
// fails. If this node has stopped by then, `done` is not called.
void PeerGate::AskForPeerInfo(const NodeId& peer, absl::AnyInvocable<void(std::optional<PeerInfo>)> done) {
  auto on_reply = [this, node = parts_.node.KeepAlive(),
                   done = std::move(done)](const absl::StatusOr<Reply>& reply) mutable {
    const auto* answer = reply.ok() ? std::get_if<IdentifyReply>(&*reply) : nullptr;
    parts_.environment.loop.Post(
        [node, done = std::move(done), info = answer != nullptr ? answer->peer_info : std::nullopt]() mutable {
          if (!node->halted()) done(std::move(info));
        });
  };
  parts_.environment.transport.Call(peer, verifier_.RequestForPeerInfo(peer, core()), parts_.config.call_timeout,
                                    std::move(on_reply));
}

PeerInfo PeerGate::OwnPeerInfo() const {
  return {parts_.identity.incarnation(), parts_.config.version, parts_.identity.run_id()};
}

void PeerGate::AddIdentity(Reply& reply, const IncomingCalls::Caller& caller) const {
  if (auto* append = std::get_if<AppendReply>(&reply); append != nullptr && caller.wants_peer_info)
    append->peer_info = OwnPeerInfo();
  MembershipStatus* const membership = MembershipOf(reply);
  if (membership == nullptr) return;
  parts_.bootstrap.AddClusterState(reply);
  const auto* vote = std::get_if<VoteReply>(&reply);
  if (!caller.is_member || (vote != nullptr && vote->granted)) return;
  // Tell the sender who the voters are, so that it accepts their requests. Leave out learners: they never ask for
  // votes, and the entry that added a learner may still be truncated.
  const Configuration& configuration = members().configuration;
  membership->voters = configuration.voters;
  membership->voters.insert(configuration.outgoing.begin(), configuration.outgoing.end());
}

// ---- Replies from peers ---------------------------------------------------------------------------------------------

void PeerGate::OnReply(const NodeId& peer, absl::StatusOr<Reply>& reply) {
  NoteClusterOfPeer(peer, reply, /*asked_at=*/Time::min());
  reply = BootstrapDriver::WithRefusalAsError(std::move(reply));
  if (!reply.ok()) return OnCallFailed(peer, reply.status());
  StopIfClone(peer, *reply);
  verifier_.OnReply(*reply);
  if (const auto* append = std::get_if<AppendReply>(&*reply); append != nullptr && append->peer_info)
    parts_.member_table.SetPeerInfo(peer, *append->peer_info);
}

void PeerGate::NoteClusterOfPeer(const NodeId& peer, const absl::StatusOr<Reply>& reply, Time asked_at) {
  const MembershipStatus* membership = reply.ok() ? MembershipOf(*reply) : nullptr;
  if (!parts_.bootstrap.FollowsVetoes() || membership == nullptr) return;
  // A blocked node asks for no votes. So only Identify tells it of voters that its settings lack.
  if (membership->has_cluster) verifier_.OnReply(*reply);
  parts_.bootstrap.OnReply(peer, *reply, asked_at);
}

// May be called on any thread.
void PeerGate::StopIfClone(const NodeId& peer, const Reply& reply) {
  const absl::Status status = PeerVerifier::CheckNotClone(parts_.config.core.self, peer, reply);
  if (!status.ok()) parts_.node.Abort(status);
}

void PeerGate::OnCallFailed(const NodeId& peer, const absl::Status& why) {
  // An unreachable peer may be restarting with another program version. Forget what it has reported about itself, so
  // that the leader asks again.
  parts_.member_table.ForgetPeerInfo(peer);
  const bool rejected = IsPeerRejected(why);
  if (rejected && verifier_.MayHaveLaterIncarnation(peer, core(), Now())) LookForLaterIncarnation(peer);
  parts_.observer.OnEvent(CallFailed{peer, why});
  if (rejected) parts_.published.ShowError(Now(), std::string(why.message()));
}

// If the peer's data directory has a new incarnation, it may have lost data. This leader then admits the peer again.
void PeerGate::LookForLaterIncarnation(const NodeId& peer) {
  AskForPeerInfo(peer, [this, peer](std::optional<PeerInfo> info) {
    const auto member = members().nodes.find(peer);
    if (!info || member == members().nodes.end()) return;
    const std::string& known = member->second.incarnation;
    if (!known.empty() && !IsSameDirectory(info->incarnation, known)) parts_.observer.OnEvent(DirectoryLost{peer});
    if (!IsLaterIncarnation(info->incarnation, known)) return;
    parts_.member_table.SetPeerInfo(peer, *std::move(info));
    parts_.member_keeper.AdvanceChange();
  });
}

// ---- The addresses of peers -----------------------------------------------------------------------------------------

void PeerGate::CheckAddresses() {
  parts_.bootstrap.RestartWait();
  for (const NodeId& peer : core().configuration().OtherMembers(core().self())) CheckAddressOf(peer);
}

// A follower calls its leader only for clients. Without this check, they would be the first to notice a wrong address.
void PeerGate::CheckAddressOfLeader() {
  const auto leader = members().nodes.find(core().leader());
  if (core().role() != Role::kFollower || leader == members().nodes.end()) return;
  const auto& [id, member] = *leader;
  if (member.peer_address.empty() || (checked_leader_.first == id && checked_leader_.second == member.peer_address))
    return;
  checked_leader_ = {id, member.peer_address};
  check_rejected_at_.clear();
  CheckAddressOf(id);
}

void PeerGate::CheckAddressOf(const NodeId& peer) {
  if (parts_.node.halted()) return;
  const auto on_reply = [this, weak = std::weak_ptr(parts_.node.KeepAlive()), peer, asked_at = Now(),
                         is_empty = parts_.bootstrap.IsBootstrapping()](const absl::StatusOr<Reply>& reply) {
    const auto node = weak.lock();
    if (node == nullptr) return;
    if (reply.ok()) StopIfClone(peer, *reply);
    if (is_empty || !BootstrapDriver::WithRefusalAsError(reply).ok())
      parts_.environment.loop.Post([this, node, peer, asked_at, reply] { OnAddressChecked(peer, asked_at, reply); });
  };
  const IdentifyRequest identify{.from = core().self(), .header = verifier_.HeaderFor(peer, core())};
  parts_.environment.transport.Call(peer, identify, parts_.config.call_timeout, on_reply);
}

void PeerGate::OnAddressChecked(const NodeId& peer, Time asked_at, absl::StatusOr<Reply> reply) {
  if (parts_.node.halted() || absl::IsNotFound(reply.status())) return;  // NotFound: the peer is no member any more
  NoteClusterOfPeer(peer, reply, asked_at);
  reply = BootstrapDriver::WithRefusalAsError(std::move(reply));
  if (IsPeerRejected(reply.status())) OnRejectedByPeer(peer, reply.status());
  const bool is_bootstrapping = parts_.bootstrap.IsBootstrapping();
  if (reply.ok() && !is_bootstrapping) return;
  const Duration pause = is_bootstrapping ? parts_.bootstrap.IdentifyInterval() : parts_.config.call_timeout;
  parts_.environment.loop.PostAt(Now() + pause, [this, weak = std::weak_ptr(parts_.node.KeepAlive()), peer] {
    if (const auto node = weak.lock()) CheckAddressOf(peer);
  });
  if (is_bootstrapping) parts_.node.Drain();
}

void PeerGate::OnRejectedByPeer(const NodeId& peer, const absl::Status& why) {
  check_rejected_at_[peer] = Now();
  parts_.observer.OnEvent(CallFailed{peer, why});
  parts_.published.ShowError(Now(), std::string(why.message()));
  parts_.node.Publish();
}

bool PeerGate::IsRejectedByLeader() const {
  // A rejected check is repeated after call_timeout.
  const auto rejected = check_rejected_at_.find(core().leader());
  return rejected != check_rejected_at_.end() && Now() < rejected->second + 2 * parts_.config.call_timeout;
}

}  // namespace raftly
