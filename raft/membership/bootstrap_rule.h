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
#include "raftly/advanced/messages.h"

namespace raftly {

class BootstrapRule {
 public:
  // A peer that need not answer counts as asked after this time. A call that fails sooner proves nothing: the first
  // call to a host name fails while that name is being looked up.
  static constexpr Duration kAnswerTimeout = std::chrono::seconds(1);

  // The further rules for a node that may have lost its data directory. The defaults are those of a first start.
  struct Caution {
    bool every_veto_suspends_vote = false;
    bool votes_only_after_asking = false;
    std::set<NodeId> must_answer = {};  // the peers that count as asked only once they have answered
    Duration listens_for{};             // how long the node waits for calls, if it has nobody to ask
  };

  // The node is empty, and begins to ask `peers`. It has heard the `earlier` vetoes before its restart.
  BootstrapRule(NodeId self, const std::vector<NodeId>& peers, Caution caution, const Vetoes& earlier, Time now);

  // Call this when the peers are first asked, so that a slow start does not count as their silence.
  void RestartWait(Time now) { waits_until_ = now + (listed_.empty() ? caution_.listens_for : kAnswerTimeout); }
  // `for_older_directory` says that the request is addressed to another data directory of this node.
  void OnRequest(const Request& request, bool for_older_directory, Time now);
  // `asked_at` is no later than the time of the request. Requires: `reply` has a MembershipStatus.
  void OnReply(const NodeId& peer, const Reply& reply, Time asked_at, Time now);
  // `from` runs on the directory `incarnation`, and has no cluster id.
  void OnCallWithoutCluster(const NodeId& from, const std::string& incarnation, Time now);

  // Whether the node may campaign, and vote for a candidate without a log.
  bool MayBootstrap(Time now) const { return vetoes_.empty() && !Waits(now); }
  // Whether the node must vote for nobody until it is admitted, or until the vetoes have ended.
  bool IsSuspendedByVeto() const { return refused_ || (caution_.every_veto_suspends_vote && !vetoes_.empty()); }
  // Whether the node must vote for nobody, because a peer that it has not heard yet may have a cluster.
  bool IsSuspendedBySilence(Time now) const {
    return caution_.votes_only_after_asking && !listed_.empty() && Waits(now);
  }
  // Whether a cluster knows the node with an older directory.
  bool lost_directory() const { return lost_directory_; }
  // The vetoes that must outlast a restart.
  Vetoes LastingVetoes() const;

  // The nodes to name in reports. Both are empty at first, because an initial member that starts late soon gets the
  // log.
  std::vector<NodeId> BlockedBy(Time now) const;
  std::vector<NodeId> WaitsFor(Time now) const;

  Time NextDeadline(Time now) const { return now < waits_until_ && Waits(now) ? waits_until_ : kNever; }
  Duration IdentifyInterval(Time now) const {
    return !Waits(now) ? kAnswerTimeout : now < waits_until_ ? kAnswerTimeout / 20 : kAnswerTimeout / 4;
  }

 private:
  struct Veto {
    Time heard_at;            // most recently
    std::string incarnation;  // of the sender, if the veto came in a request
  };
  bool Waits(Time now) const {
    return !caution_.must_answer.empty() || (now < waits_until_ && (listed_.empty() || !unanswered_.empty()));
  }
  void Add(const NodeId& from, Veto veto, bool refuses);
  void Withdraw(const NodeId& from, Time now);

  const NodeId self_;
  const std::set<NodeId> listed_;
  Caution caution_;  // a peer leaves `must_answer` when it answers
  std::set<NodeId> unanswered_;
  Time waits_until_;
  std::map<NodeId, Veto> vetoes_;
  Time first_veto_at_;
  bool refused_ = false;  // a cluster has refused the node, or knows it with an older directory
  bool lost_directory_ = false;
};

// A node without peers that has lost its data directory bootstraps again if no member calls in time. Returns whether a
// request that it has rejected shows this split brain: it comes from the first cluster. `last` ends the node's log.
bool ShowsSecondCluster(const MessageHeader& header, const Identity& own, const Members& members, Index last);

}  // namespace raftly
