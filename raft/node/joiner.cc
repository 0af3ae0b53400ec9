#include "raft/node/joiner.h"

#include <set>
#include <utility>

#include "raft/storage/identity.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr Duration kJoinPause = std::chrono::milliseconds(200);

}  // namespace

Joiner::Joiner(Config config, RaftNode& node, Environment environment)
    : config_(std::move(config)),
      marker_(config_.directory + "/joined"),
      node_(node),
      environment_(environment),
      peers_(config_.addresses) {
  RAFTLY_CHECK(peers_.erase(config_.self) == 1 && !peers_.empty(),
               "a joiner needs its own address and that of a member");
}

void Joiner::Start() {
  const NodeStatus status = node_.status();
  const absl::StatusOr<std::string> joined_as = environment_.files.Read(marker_);
  // The marker can reach the disk although the log has not. Then nobody else would introduce the leader to this node.
  has_joined_ = joined_as.ok() && IsSameDirectory(*joined_as, status.incarnation) && !status.members->nodes.empty();
  if (!has_joined_) environment_.loop.Post([this] { Step(); });
}

void Joiner::Step() {
  if (stopped_) return;
  const NodeStatus status = node_.status();
  const auto own = status.members->nodes.find(config_.self);
  const bool is_listed = own != status.members->nodes.end() && own->second.incarnation == status.incarnation;
  if (HasJoined(status) || (is_listed && status.members_index <= status.commit_index))
    return Finish(status.incarnation);
  if (status.repairing || (is_listed && !status.leader.empty()))
    return environment_.loop.PostAt(environment_.loop.Now() + kJoinPause, [this] { Step(); });
  Introduce();
  Ask(status);
}

void Joiner::Finish(const std::string& incarnation) {
  node_.IntroduceMembers({});
  has_joined_ = true;
  config_.on_joined(!reported_reasons_.empty());
  // After a failed write, the next start asks again, which changes nothing for a member.
  environment_.disk.Post(
      [this, incarnation] { environment_.files.ReplaceAtomically(marker_, incarnation).IgnoreError(); });
}

void Joiner::Introduce() {
  std::set<NodeId> ids;
  for (const auto& [id, address] : peers_) ids.insert(id);
  node_.IntroduceMembers(std::move(ids));
}

void Joiner::Ask(const NodeStatus& status) {
  // Once the log names members, the node keeps the transport's addresses up to date.
  if (status.members->nodes.empty()) environment_.transport.SetPeers(peers_);
  const auto next = peers_.lower_bound(next_);
  const NodeId peer = (next == peers_.end() ? peers_.begin() : next)->first;
  const JoinRequest request{.from = config_.self,
                            .address = config_.addresses.at(config_.self),
                            .header = {.cluster_id = status.cluster_id,
                                       .to = peer,
                                       .incarnation = status.incarnation,
                                       .application = config_.application}};
  environment_.transport.Call(peer, request, kCallTimeout, [this, peer](absl::StatusOr<Reply> reply) {
    environment_.loop.Post([this, peer, reply = std::move(reply)] { OnReply(peer, reply); });
  });
}

void Joiner::OnReply(const NodeId& asked, const absl::StatusOr<Reply>& reply) {
  if (absl::IsCancelled(reply.status())) return;
  const auto* answer = reply.ok() ? std::get_if<JoinReply>(&*reply) : nullptr;
  const bool names_leader = answer != nullptr && !answer->leader.empty();
  next_ = names_leader ? answer->leader : asked + '\0';
  if (answer != nullptr) {
    for (const auto& [id, address] : answer->members) {
      if (id != config_.self) peers_[id] = address;
    }
    Introduce();
  }
  const std::string reason = answer != nullptr ? ReasonIn(*answer) : std::string(reply.status().message());
  const bool is_redirect = names_leader && answer->leader != asked;
  if (!reason.empty() && !is_redirect && node_.status().leader.empty() &&
      std::exchange(reported_reasons_[asked], reason) != reason) {
    config_.on_refusal(asked, reason);
  }
  environment_.loop.PostAt(environment_.loop.Now() + kJoinPause, [this] { Step(); });
}

std::string Joiner::ReasonIn(const JoinReply& answer) {
  const auto own = answer.members.find(config_.self);
  if (!answer.refusal.empty() || own == answer.members.end()) return answer.refusal;
  const Time now = environment_.loop.Now();
  if (!accepted_at_) accepted_at_ = now;
  if (now - *accepted_at_ < kCallTimeout) return {};
  return "join request accepted, but the leader has not called at " + own->second;
}

}  // namespace raftly
