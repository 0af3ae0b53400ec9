#include "server/api/members_api.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "base/net/address.h"
#include "raft/membership/membership_steps.h"
#include "raft/node/change_checks.h"
#include "raft/state/errors.h"
#include "raft/storage/identity.h"
#include "raft/storage/member_addresses.h"
#include "raft/storage/node_id.h"
#include "server/http/url.h"

namespace raftly {
namespace {

constexpr std::string_view kBase = "/api/cluster/members";
constexpr std::string_view kMemberRoute = "/api/cluster/members/{id}";

// ---- Responses ------------------------------------------------------------------------------------------------------

const char* RoleOf(const Configuration& configuration, const NodeId& node) {
  if (configuration.voters.contains(node)) return "voter";
  return configuration.learners.contains(node) ? "learner" : "leaving";
}

const char* ToString(PeerStatus::Progress progress) {
  switch (progress) {
    case PeerStatus::Progress::kProbe:
      return "probe";
    case PeerStatus::Progress::kSnapshot:
      return "snapshot";
    case PeerStatus::Progress::kReplicate:
      break;
  }
  return "replicate";
}

Json MemberJson(const NodeStatus& status, const std::string& version, const NodeId& node, const Member& member) {
  Json json = {{"id", node},
               {"grpc", member.peer_address},
               {"http", member.client_address},
               {"role", RoleOf(status.members->configuration, node)},
               {"incarnation", member.incarnation}};
  const auto peer_status =
      std::find_if(status.peers.begin(), status.peers.end(), [&](const PeerStatus& one) { return one.id == node; });
  if (node == status.id) {
    json["match_index"] = status.last_index.value;
    json["progress"] = "replicate";
    json["version"] = version;
  } else if (peer_status != status.peers.end()) {
    json["match_index"] = peer_status->match.value;
    json["progress"] = ToString(peer_status->progress);
    json["version"] = peer_status->version;
    if (status.members->configuration.learners.contains(node)) {
      json["caught_up"] = peer_status->caught_up;
      json["becomes_voter"] = member.promote;
    }
    if (!peer_status->reachable && !peer_status->awaiting_first_reply)
      json["error"] = "no response for an election timeout";
  }
  if (!member.replaces.empty()) json["replaces"] = member.replaces;
  return json;
}

HttpResponse Describe(const NodeStatus& status, const std::string& version) {
  Json json = {{"cluster_id", status.cluster_id},
               {"index", status.members_index.value},
               {"joint", status.members->configuration.joint()}};
  json["members"] = JsonArray(status.members->nodes,
                              [&](const auto& one) { return MemberJson(status, version, one.first, one.second); });
  return {.body = Dump(json)};
}

// ---- Requests -------------------------------------------------------------------------------------------------------

struct MembershipRequest {
  NodeId id;
  Member member;
  bool learner = false;
};

// Reads an address. If it has no host, the client's own IP address is used.
std::string ReadAddress(const JsonObject& body, std::string_view name, const HttpRequest& request) {
  const auto text = body.Get<std::string>(name);
  auto address = ParseAddress(text);
  body.Fail(name, address.status());
  if (!address.ok()) return {};
  if (IsWildcardHost(address->host)) address->host = request.client == nullptr ? "localhost" : request.client->address;
  return ToString(*address);
}

// Only a request that adds a member has the field "learner": a replacement takes the role of the member it replaces.
absl::StatusOr<MembershipRequest> ParseMembershipRequest(const HttpRequest& request) {
  StrictJsonDocument document(request.body);
  const JsonObject body = document.object();
  const MembershipRequest change{.id = body.Get<std::string>("id"),
                                 .member = {.peer_address = ReadAddress(body, "grpc", request),
                                            .client_address = ReadAddress(body, "http", request),
                                            .incarnation = body.Get<std::string>("incarnation", "")},
                                 .learner = request.path() == kBase && body.Get<bool>("learner", false)};
  body.Fail("id", CheckNodeId(change.id));
  if (body.Has("incarnation") && !IsUniqueId(change.member.incarnation)) {
    body.Fail("incarnation", "must be 32 lowercase hexadecimal digits, or absent");
  }
  if (change.member.peer_address == change.member.client_address)
    body.Fail("http", "must differ from the address in \"grpc\"");
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return change;
}

// Rewrites the request's body with the full addresses from `change`, for forwarding to the leader. A short address such
// as ":8001" implies the client's IP address, which the leader would not know.
HttpRequest WithAddresses(HttpRequest request, const MembershipRequest& change) {
  Json body = {{"id", change.id}, {"grpc", change.member.peer_address}, {"http", change.member.client_address}};
  if (!change.member.incarnation.empty()) body["incarnation"] = change.member.incarnation;
  if (change.learner) body["learner"] = true;
  request.body = Dump(body);
  return request;
}

// Returns the node id in a path such as "/api/cluster/members/node4/replace".
absl::StatusOr<NodeId> MemberInPath(const HttpRequest& request) {
  return PercentDecode(IdInPath(kMemberRoute, request.path()));
}

// ---- Errors ---------------------------------------------------------------------------------------------------------

HttpResponse MembershipError(const absl::Status& status, const std::string& command = {}) {
  const auto code = [&] {
    switch (status.code()) {
      case absl::StatusCode::kInvalidArgument:
        return 400;
      case absl::StatusCode::kNotFound:
        return 404;
      case absl::StatusCode::kAlreadyExists:
        return 409;
      case absl::StatusCode::kOutOfRange:
        return 412;
      case absl::StatusCode::kUnimplemented:
        return 501;
      case absl::StatusCode::kResourceExhausted:
        return 507;
      default:
        return 504;
    }
  };
  Json json = {{"error", std::string(status.message())}};
  if (!command.empty()) json["command"] = command;
  return {.status = code(), .body = Dump(json)};
}

}  // namespace

void MembersApi::Register(Router& router) {
  const std::string member(kMemberRoute);
  router.Add("GET", kBase, Blocking([this](const HttpRequest& request) { return List(request); }));
  router.Add("POST", kBase, Blocking([this](const HttpRequest& request) { return Add(request); }), {.body = true});
  router.Add("DELETE", member, Blocking([this](const HttpRequest& request) { return Remove(request); }));
  router.Add("POST", member + "/promote", Blocking([this](const HttpRequest& request) { return Promote(request); }));
  router.Add("POST", member + "/replace", Blocking([this](const HttpRequest& request) { return Replace(request); }),
             {.body = true});
}

// Returns the leader's member list, because only the leader knows each member's progress. Without a leader, returns
// what this node knows.
HttpResponse MembersApi::List(const HttpRequest& request) const {
  const auto own = [this]() -> std::optional<HttpResponse> {
    return Describe(dependencies_.status(), dependencies_.version);
  };
  const bool has_leader = !dependencies_.status().leader.empty();
  if (!has_leader || !request.header(kForwardedHeader).empty()) return *own();
  HttpResponse answer = dependencies_.leader_proxy.Run(request, own);
  return answer.status == 200 ? std::move(answer) : *own();
}

HttpResponse MembersApi::Add(const HttpRequest& request) const {
  const auto change = ParseMembershipRequest(request);
  if (!change.ok()) return BadRequest(change.status());
  if (!change->member.incarnation.empty()) dependencies_.note_join_attempt(change->id, change->member.incarnation);
  HttpResponse response = Change(WithAddresses(request, *change), [change = *change](const Members& now) {
    return AddMember(now, change.id, change.member, change.learner);
  });
  response.headers.emplace_back(kMembersHeader,
                                absl::StrJoin(dependencies_.status().members->configuration.OtherMembers({}), ","));
  return response;
}

HttpResponse MembersApi::Promote(const HttpRequest& request) const {
  const auto id = MemberInPath(request);
  if (!id.ok()) return BadRequest(id.status());
  return Change(request, [id = *id](const Members& now) { return PromoteMember(now, id); });
}

HttpResponse MembersApi::Replace(const HttpRequest& request) const {
  const auto old = MemberInPath(request);
  if (!old.ok()) return BadRequest(old.status());
  const auto change = ParseMembershipRequest(request);
  if (!change.ok()) return BadRequest(change.status());
  const auto replace = [this, id = *old, change = *change](const Members& now) -> absl::StatusOr<Members> {
    Member member = change.member;
    // A request to replace the leader with itself only changes the leader's addresses. The leader keeps its data
    // directory, so keep that directory's id (`incarnation`).
    if (const NodeStatus status = dependencies_.status(); id == change.id && id == status.id) {
      if (!member.incarnation.empty() && member.incarnation != status.incarnation) {
        return absl::AlreadyExistsError(absl::StrCat(id, " is the leader, and has another incarnation"));
      }
      member.incarnation = status.incarnation;
    }
    return ReplaceMember(now, id, change.id, std::move(member));
  };
  std::optional<LeaderProxy::Move> move;
  if (const auto address = ParseAddress(change->member.client_address); address.ok() && *old == change->id)
    move = {*old, *address};
  return Change(WithAddresses(request, *change), replace, move);
}

HttpResponse MembersApi::Remove(const HttpRequest& request) const {
  const auto id = MemberInPath(request);
  if (!id.ok()) return BadRequest(id.status());
  return Change(request, [id = *id](const Members& now) { return RemoveMember(now, id); });
}

HttpResponse MembersApi::Change(const HttpRequest& request,
                                const std::function<absl::StatusOr<Members>(const Members&)>& change,
                                const std::optional<LeaderProxy::Move>& move) const {
  const ChangeArrival arrival{SteadyNow(), dependencies_.status().commit_index};
  absl::Status last_error;
  const auto change_locally = [&]() -> std::optional<HttpResponse> {
    const auto done = dependencies_.change([this, arrival, &change](const Members& now) -> absl::StatusOr<Members> {
      return CheckChange(now, change(now), dependencies_.status(), arrival, AddressForm::kHostAndPort);
    });
    last_error = done.status();
    // This node has lost leadership, or cannot make the change yet. Returning nullopt makes
    // LeaderProxy retry.
    if (IsSecondCluster(done.status())) return ErrorResponse(503, std::string(done.status().message()));
    if (absl::IsFailedPrecondition(done.status()) || absl::IsAborted(done.status()) || AwaitsVoters(done.status()))
      return std::nullopt;
    const NodeStatus status = dependencies_.status();
    if (done.ok()) return Describe(status, dependencies_.version);
    const std::optional<Remedy> remedy = RemedyOf(done.status());
    return MembershipError(done.status(),
                           remedy ? dependencies_.remedy_formatter.CommandFor(*remedy, status.members->nodes) : "");
  };
  HttpResponse response = dependencies_.leader_proxy.Run(request, change_locally, move);
  return response.status == 503 && AwaitsVoters(last_error) ? MembershipError(last_error) : std::move(response);
}

}  // namespace raftly
