// /api/cluster/members lists and changes the members of the cluster. Every node accepts the requests
// (docs/operations/members.md).
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "raft/node/node_status.h"
#include "raft/node/raft_node.h"
#include "raftly/types.h"
#include "server/api/cluster/leader_proxy.h"
#include "server/api/cluster/remedy_formatter.h"
#include "server/http/router.h"

namespace raftly {

// The response to a join request lists the members' ids in this header, so that the new node knows whom to trust.
inline constexpr char kMembersHeader[] = "Raftly-Members";

class MembersApi {
 public:
  struct Dependencies {
    const LeaderProxy& leader_proxy;
    std::string version;  // this program's version
    std::function<NodeStatus()> status;
    // Changes the members of the cluster. Blocking; see NodeOperations::ChangeMembers.
    std::function<absl::StatusOr<Applied>(RaftNode::MembersChange)> change;
    std::function<void(NodeId, std::string incarnation)> note_join_attempt;  // see RaftNode::NoteJoinAttempt
    RemedyFormatter remedy_formatter = {};
  };

  // Objects that `dependencies` refers to must outlive this object.
  explicit MembersApi(Dependencies dependencies) : dependencies_(std::move(dependencies)) {}

  // This object must outlive all requests to `router`.
  void Register(Router& router);

 private:
  HttpResponse List(const HttpRequest& request) const;
  HttpResponse Add(const HttpRequest& request) const;
  HttpResponse Remove(const HttpRequest& request) const;
  HttpResponse Promote(const HttpRequest& request) const;
  HttpResponse Replace(const HttpRequest& request) const;
  HttpResponse Change(const HttpRequest& request, const std::function<absl::StatusOr<Members>(const Members&)>& change,
                      const std::optional<LeaderProxy::Move>& move = {}) const;

  const Dependencies dependencies_;
};

}  // namespace raftly
