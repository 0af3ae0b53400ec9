// Implements -join (docs/operations/members.md): sends a join request to a cluster and retries until this node is a
// member.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "base/json.h"
#include "base/net/tls_files.h"
#include "library/logging/log.h"
#include "raft/env/thread_loop.h"
#include "raft/node/node_status.h"
#include "server/api/cluster/remedy_formatter.h"
#include "server/app/config/options.h"

namespace raftly {

class ClusterJoiner {
 public:
  struct Dependencies {
    std::function<NodeStatus()> status;
    // Lets this node accept entries and vote requests from the given members, even if its log does not list them yet
    // (see RaftNode::IntroduceMembers).
    std::function<void(std::set<NodeId>)> introduce;
    // This node's HTTPS certificate and the additional certificate authorities that it trusts. Null for plain HTTP.
    std::shared_ptr<const TlsMaterial> tls;
    // Called once, on the joiner's thread, if the cluster has rejected the join request and a retry cannot succeed. Not
    // called for a node that has joined before.
    std::function<void(const absl::Status& why)> on_rejected;
  };

  // `log` must outlive this object. Requires: options.join is set.
  ClusterJoiner(const Options& options, const std::string& incarnation, std::string token, Dependencies dependencies,
                const Logger& log);
  // If a join request is in flight, blocks until it ends. This can take seconds.
  ~ClusterJoiner() { Stop(); }
  void Stop() { loop_.Stop(); }

 private:
  void TryJoin();
  void ScheduleRetry(Duration pause);
  // Sends the join request once. Returns OK if the cluster has accepted it, and Unavailable if a retry may succeed.
  // Other errors are permanent. Sets `command` if there is one that may let the node join.
  absl::Status SendJoinRequest(std::string& command) const;
  std::string CommandIfStoredElsewhere(const JsonObject& answer) const;

  const NodeId self_;
  const RemedyFormatter remedy_formatter_;
  const ServerUrl url_;
  const std::string body_;
  const std::string token_;
  const Dependencies dependencies_;
  const Logger& log_;
  std::string last_error_;
  bool was_accepted_ = false;
  ThreadLoop loop_{"raftly-join"};
};

}  // namespace raftly
