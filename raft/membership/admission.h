// Decides whether an unknown sender is a new member or an impostor (docs/identity.md).
//
// A lagging node must accept vote requests and entries from new members that its log does not list yet (§6). Such a
// sender proves its membership with an admission key, a secret that is stored in the log's configuration entries.
// This does not block elections: a candidate that can win our vote has all our committed entries (§5.4), and so it
// knows our key. The key changes whenever a node is removed, to lock that node out.
//
// A node with an empty log has no key. Instead it needs an "introduction": a list of members from a trusted source.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>

#include "raft/storage/members.h"
#include "raftly/advanced/messages.h"

namespace raftly {

// The most admission keys (secrets that prove membership) that a configuration keeps. Old keys are kept because a
// lagging node may not know the newest one.
inline constexpr size_t kMaxAdmissionKeys = 64;

// Returns 128 unpredictable bits in hex.
std::string RandomAdmissionKey();

// Returns `next`, the configuration that `leader` is about to propose, with the admission keys of `current` copied into
// it. These keys are secrets that prove membership. Adds a new key if there is none yet, or if a removed node knows the
// newest key and must be locked out.
Members WithAdmissionKeys(const Members& current, Members next, const NodeId& leader,
                          const std::function<std::string()>& new_key);

class Admission {
 public:
  void IntroduceByOperator(std::set<NodeId> members) { named_by_operator_ = std::move(members); }
  void IntroduceByPeer(const std::set<NodeId>& members) { named_by_peers_.insert(members.begin(), members.end()); }

  // Whether there is proof that the sender of `request` is a cluster member. There are two kinds of proof:
  // - The request contains the members' shared secret (the admission key).
  // - The operator has listed the sender as a member. Until the first key is committed, a peer's list counts too.
  // `latest` is the newest configuration in this node's log.
  bool IsProvenMember(const Request& request, const Members& latest, bool latest_is_committed) const;

 private:
  std::set<NodeId> named_by_operator_;
  std::set<NodeId> named_by_peers_;
};

}  // namespace raftly
