#include "raftly/advanced/progress_tracker.h"

#include <utility>

namespace raftly {

void ProgressTracker::SetConfiguration(const Configuration& configuration, const NodeId& self,
                                       const Progress& initial) {
  std::erase_if(peers_, [&](const auto& peer) { return !configuration.IsMember(peer.first); });
  for (const NodeId& peer : configuration.OtherMembers(self)) peers_.try_emplace(peer, initial);
  electorate_ = {};
  for (const NodeId& voter : configuration.voters) electorate_.voters.push_back(Find(voter));
  for (const NodeId& voter : configuration.outgoing) electorate_.outgoing.push_back(Find(voter));
}

Progress* ProgressTracker::Find(const NodeId& peer) { return const_cast<Progress*>(std::as_const(*this).Find(peer)); }

const Progress* ProgressTracker::Find(const NodeId& peer) const {
  const auto found = peers_.find(peer);
  return found == peers_.end() ? nullptr : &found->second;
}

Index ProgressTracker::QuorumMatch(Index ours) const {
  return QuorumValue(electorate_, Index{}, [=](const Progress* peer) { return peer ? peer->match_as_voter() : ours; });
}

Time ProgressTracker::LastQuorumContact(Time now) const {
  return QuorumValue(electorate_, Time::min(), [=](const Progress* peer) {
    if (!peer) return now;
    // The result becomes the deadline of a timer, and Time::min() would overflow in the timer's arithmetic.
    return peer->may_vote() ? peer->last_contact() : Time{};
  });
}

CallId ProgressTracker::QuorumConfirmed(const NodeId& confirming) const {
  const Progress* const confirms_all = confirming.empty() ? nullptr : Find(confirming);
  return QuorumValue(electorate_, CallId{}, [=](const Progress* peer) {
    return peer && peer != confirms_all ? peer->confirmed_as_voter() : CallId{UINT64_MAX};
  });
}

bool ProgressTracker::QuorumHasSpace(Time now, DiskSpace needed, DiskSpace ours) const {
  const auto responds = [=](const Progress* peer) { return !peer || (!peer->IsSilent(now) && peer->may_vote()); };
  const auto has_space = [=](const Progress* peer) { return (peer ? peer->space() : ours) <= needed; };
  if (HasQuorum(electorate_, [=](const Progress* peer) { return responds(peer) && has_space(peer); })) return true;
  return !HasQuorum(electorate_, responds) && HasQuorum(electorate_, has_space);
}

bool ProgressTracker::PeersHaveSpace(Time now) const {
  return HasQuorum(electorate_, [=](const Progress* peer) {
    return peer && !peer->IsSilent(now) && peer->space() == DiskSpace::kAvailable;
  });
}

bool ProgressTracker::IsQuorumStalled(Time now) const {
  return HasQuorum(electorate_, [=](const Progress* peer) { return !peer || !peer->IsSilent(now); }) &&
         !HasQuorum(electorate_,
                    [=](const Progress* peer) { return !peer || (!peer->IsSilent(now) && !peer->IsStalled(now)); });
}

size_t ProgressTracker::BytesInFlight(Time now) const {
  size_t bytes = 0;
  for (const auto& [id, peer] : peers_) bytes += peer.IsSilent(now) ? 0 : peer.window().bytes_in_flight();
  return bytes;
}

Time ProgressTracker::NetworkSlowSince(Time now) const {
  Time since = Time::min();
  int responding = 0;
  for (const Progress* const peer : electorate_.voters) {
    if (!peer || peer->IsSilent(now)) continue;
    since = std::max(since, peer->slow_since().value_or(kNever));
    ++responding;
  }
  return responding > 1 ? since : kNever;
}

}  // namespace raftly
