// An empty node helps to bootstrap a cluster only after it has asked every listed peer, and only while no node vetoes.
// A node vetoes by saying that it has a cluster. docs/identity.md explains the rule.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raftly/advanced/check.h"
#include "raftly/advanced/messages.h"

namespace raftly {

class BootstrapRule {
 public:
  // A peer that has not answered by then counts as asked. A call that fails sooner proves nothing: the first call to a
  // host name fails while that name is being looked up.
  static constexpr Duration kAnswerTimeout = std::chrono::seconds(1);

  // The node is empty, and begins to ask `peers`.
  BootstrapRule(NodeId self, const std::vector<NodeId>& peers, Time now)
      : self_(std::move(self)),
        listed_(peers.begin(), peers.end()),
        unanswered_(listed_),
        asks_until_(now + kAnswerTimeout) {}

  // Call this when the peers are first asked, so that a slow start does not count as their silence.
  void RestartWait(Time now) { asks_until_ = now + kAnswerTimeout; }
  // `for_older_directory` says that the request is addressed to another data directory of this node.
  void OnRequest(const Request& request, bool for_older_directory, Time now);
  // `asked_at` is no later than the time of the request. Requires: `reply` has a MembershipStatus.
  void OnReply(const NodeId& peer, const Reply& reply, Time asked_at, Time now);

  // Whether the node may campaign, and vote for a candidate without a log.
  bool MayBootstrap(Time now) const {
    RAFTLY_CHECK(!vote_suspended_ || !vetoes_.empty(), "no veto is left that could end the suspension of the vote");
    return vetoes_.empty() && !AwaitsAnswers(now);
  }
  // Whether a cluster has refused the node, or knows it with an older directory. It must then vote for nobody.
  bool vote_suspended() const { return vote_suspended_; }
  // Whether that cluster still knows it with an older directory.
  bool lost_directory() const { return lost_directory_; }
  // The nodes to name in reports. Empty at first, because an initial member that starts late soon gets the log.
  std::vector<NodeId> BlockedBy(Time now) const;

  bool AwaitsAnswers(Time now) const { return !unanswered_.empty() && now < asks_until_; }
  Time NextDeadline(Time now) const { return AwaitsAnswers(now) ? asks_until_ : kNever; }
  Duration IdentifyInterval(Time now) const { return AwaitsAnswers(now) ? kAnswerTimeout / 20 : kAnswerTimeout; }

 private:
  struct Veto {
    Time heard_at;            // most recently
    std::string incarnation;  // of the sender, if the veto came in a request
  };
  void Add(const NodeId& from, Veto veto, bool suspends_vote);
  void Withdraw(const NodeId& from);

  const NodeId self_;
  const std::set<NodeId> listed_;
  std::set<NodeId> unanswered_;
  Time asks_until_;
  std::map<NodeId, Veto> vetoes_;
  Time first_veto_at_;
  bool vote_suspended_ = false;
  bool lost_directory_ = false;
};

// A node without peers has nobody to ask, so it bootstraps again after the loss of its data directory. Returns whether
// a request that it has rejected shows this split brain: it comes from the first cluster. `last` ends the node's log.
bool ShowsSecondCluster(const MessageHeader& header, const Identity& own, const Members& members, Index last);

}  // namespace raftly
