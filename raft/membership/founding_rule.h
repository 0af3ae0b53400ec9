// An empty node helps to found a cluster only after it has asked every listed peer, and only while no node's latest
// word is that it has a cluster. Such a word is an objection. docs/identity.md explains the rule.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "raftly/advanced/messages.h"

namespace raftly {

class FoundingRule {
 public:
  // A peer that has not answered by then counts as asked. A call that fails sooner proves nothing: the first call to a
  // host name fails while that name is being looked up.
  static constexpr Duration kAnswerTimeout = std::chrono::seconds(1);

  // The node is empty, and begins to ask `peers`.
  FoundingRule(NodeId self, const std::vector<NodeId>& peers, Time now)
      : self_(std::move(self)),
        listed_(peers.begin(), peers.end()),
        unanswered_(listed_),
        asks_until_(now + kAnswerTimeout) {}

  // Call this when the first inquiries are sent, so that a slow start does not count as the silence of the peers.
  void RestartWait(Time now) { asks_until_ = now + kAnswerTimeout; }
  // `for_older_directory` says that the request is addressed to another data directory of this node.
  void OnRequest(const Request& request, bool for_older_directory, Time now);
  // `asked_at` is no later than the time of the request.
  void OnReply(const NodeId& peer, const VoteReply& reply, Time asked_at, Time now);

  // Whether the node may campaign, and vote for a candidate without a log.
  bool MayFound(Time now) const { return objections_.empty() && !AwaitsAnswers(now); }
  // Whether a cluster has refused the node, or knows it with an older directory. It must then vote for nobody.
  bool barred() const { return barred_; }
  // Whether that cluster still knows it with an older directory.
  bool lost_directory() const { return lost_directory_; }
  // The nodes to name in reports. It is empty at first for a late founder, which normally gets the log in a moment.
  std::vector<NodeId> HeldBackBy(Time now) const;

  bool AwaitsAnswers(Time now) const { return !unanswered_.empty() && now < asks_until_; }
  Time NextDeadline(Time now) const { return AwaitsAnswers(now) ? asks_until_ : kNever; }
  Duration PauseBetweenInquiries(Time now) const { return AwaitsAnswers(now) ? kAnswerTimeout / 20 : kAnswerTimeout; }

 private:
  struct Objection {
    Time heard_at;            // most recently
    std::string incarnation;  // of the sender, if the objection came in a request
  };
  void Add(const NodeId& from, Objection objection, bool bars);
  void Withdraw(const NodeId& from);

  const NodeId self_;
  const std::set<NodeId> listed_;
  std::set<NodeId> unanswered_;
  Time asks_until_;
  std::map<NodeId, Objection> objections_;
  Time first_objection_at_;
  bool barred_ = false;
  bool lost_directory_ = false;
};

}  // namespace raftly
