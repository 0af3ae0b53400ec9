#include "server/app/cluster_joiner.h"

#include <httplib.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/json_writer.h"
#include "raft/node/joiner.h"
#include "server/api/members_api.h"
#include "server/app/remedy.h"
#include "server/http/client/connect_error.h"
#include "server/http/client/http_client.h"

namespace raftly {
namespace {

constexpr std::chrono::seconds kTimeout{10};
constexpr std::chrono::milliseconds kPause{300};
constexpr std::chrono::milliseconds kLongPause{3000};

// Returns the JSON body of the join request, which contains this node's gRPC and HTTP addresses. If an address has only
// a port, the cluster fills in the IP address from which the request came.
std::string BodyOf(const Options& options, const std::string& incarnation) {
  const bool knows_host = options.own_grpc || options.has_own_http_address;
  const Address& http = knows_host ? options.http_peers.at(options.id) : options.http;
  const Address grpc = knows_host ? OwnGrpcAddress(options) : options.grpc;
  return Dump({{"id", options.id}, {"grpc", ToString(grpc)}, {"http", ToString(http)}, {"incarnation", incarnation}});
}

// Whether this node, with its present data directory, is a member. Without a leader, its members may be outdated.
bool IsListed(const NodeStatus& status) {
  const auto own = status.members->nodes.find(status.id);
  return !status.leader.empty() && own != status.members->nodes.end() && own->second.incarnation == status.incarnation;
}

}  // namespace

ClusterJoiner::ClusterJoiner(const Options& options, const std::string& incarnation, std::string token,
                             Dependencies dependencies, const Logger& log)
    : self_(options.id),
      remedy_formatter_(RemedyFormatterOf(options)),
      url_(*options.join),
      body_(BodyOf(options, incarnation)),
      token_(std::move(token)),
      dependencies_(std::move(dependencies)),
      log_(log) {
  // A restarted node may already be a member. Delay the join request, so that the node can hear from its leader first.
  loop_.Post([this] { ScheduleRetry(kPause); });
}

void ClusterJoiner::TryJoin() {
  std::string command;
  const absl::Status status = SendJoinRequest(command);
  const bool rejected = !status.ok() && !absl::IsUnavailable(status);
  const bool is_newly_accepted = !std::exchange(was_accepted_, status.ok()) && status.ok();
  const std::string reason =
      !status.ok() ? std::string(status.message())
      : command.empty()
          ? "join request accepted, waiting for the leader"
          : "the leader calls this node at another address; if the flags are right, store their addresses";
  LogFields fields = {{"cluster", ToString(url_)}, {"reason", reason}};
  if (!command.empty()) fields.emplace_back("command", command);
  // A member that has no leader asks as well, perhaps with a token that was revoked long ago. It must keep running,
  // because the next election may need its vote.
  if (rejected && !dependencies_.status().members->nodes.contains(self_)) {
    log_.Error("cannot join the cluster", fields);
    return dependencies_.on_rejected(status);
  }
  if (!is_newly_accepted && std::exchange(last_error_, reason) != reason)
    log_.Warn("not a member of the cluster yet: retrying to join", fields);
  ScheduleRetry(status.ok() || rejected ? kLongPause : kPause);
}

void ClusterJoiner::ScheduleRetry(Duration pause) {
  const NodeStatus status = dependencies_.status();
  if (HasJoined(status) || IsListed(status)) {
    dependencies_.introduce({});
    return log_.Write(last_error_.empty() ? LogLevel::kInfo : LogLevel::kWarn, "this node is a member of the cluster");
  }
  // Until its repair is over, the node cannot tell whether it has joined before.
  const Duration left = status.repairing ? kPause : pause - kPause;
  loop_.PostAt(loop_.Now() + kPause, [this, left] { left > Duration(0) ? ScheduleRetry(left) : TryJoin(); });
}

// A join keeps the addresses that an operator has given, and they may be wrong.
std::string ClusterJoiner::CommandIfStoredElsewhere(const JsonObject& answer) const {
  Members stored;
  bool is_silent = false;
  for (const JsonObject& member : answer.Get<std::vector<JsonObject>>("members", {})) {
    const auto id = member.Get<std::string>("id");
    stored.nodes[id] = {member.Get<std::string>("grpc"), member.Get<std::string>("http")};
    is_silent |= id == self_ && member.Has("error");
  }
  const std::map<NodeId, Member> differing = DifferingAddresses(stored, remedy_formatter_.given);
  if (!is_silent || !differing.contains(self_)) return {};
  return remedy_formatter_.CommandFor(ReplaceByItself(stored, self_, differing.at(self_)), stored.nodes);
}

absl::Status ClusterJoiner::SendJoinRequest(std::string& command) const {
  const auto created = NewHttpClient(url_.address, url_.secure ? dependencies_.tls.get() : nullptr);
  if (!created.ok()) return created.status();
  httplib::Client& client = **created;
  client.set_connection_timeout(kTimeout);
  client.set_read_timeout(kTimeout);
  httplib::Request request;
  request.method = "POST";
  request.path = "/api/cluster/members";
  request.body = body_;
  request.set_header("Content-Type", "application/json");
  if (!token_.empty()) request.set_header("Authorization", absl::StrCat("Bearer ", token_));
  const auto answer = SendToNode(client, std::move(request));
  if (!answer) {
    const char* tls = TlsErrorMessage(answer.error());
    return absl::UnavailableError(tls != nullptr ? std::string(tls)
                                                 : DescribeConnectError(url_.address, std::chrono::seconds(1)));
  }
  if (!ComesFromRaftly(*answer)) return absl::UnavailableError(DescribeForeignResponse(answer->status));
  if (const std::string members = answer->get_header_value(kMembersHeader); !members.empty())
    dependencies_.introduce(absl::StrSplit(members, ','));
  JsonDocument document(answer->body);
  command = document.object().Get<std::string>("command", "");
  // After the first accepted request, the leader has had no time yet to reach this node.
  if (answer->status == 200 && was_accepted_) command = CommandIfStoredElsewhere(document.object());
  if (answer->status == 200) return absl::OkStatus();
  // Status 409 (Conflict) is worth a retry. Another membership change may be in progress, or an operator may be about
  // to replace the old member that has this node's id. Status 412 means that the leader cannot reach a majority just
  // now.
  const int status = answer->status;
  const bool retryable = status >= 500 || status == 408 || status == 409 || status == 412 || status == 429;
  const std::string error = ParseErrorMessage(answer->body);
  const std::string why =
      absl::StrCat(ToString(url_), ": ", error.empty() ? absl::StrCat("HTTP status ", status) : error);
  return retryable ? absl::UnavailableError(why) : absl::FailedPreconditionError(why);
}

}  // namespace raftly
