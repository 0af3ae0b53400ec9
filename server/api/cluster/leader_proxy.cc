#include "server/api/cluster/leader_proxy.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

// How long a request may wait until a leader is known.
constexpr milliseconds kLeaderTimeout{5000};
// How long to wait for the leader's response.
constexpr milliseconds kAnswerTimeout{12'000};
// If this node is the leader but cannot handle a request yet, it tries again after this time.
constexpr milliseconds kPause{20};
// How long to wait for a new leader after the current one has responded with 503.
constexpr milliseconds kNextLeader{1000};

HttpResponse Relayed(PeerResponse answer, const NodeId& leader) {
  if (answer.outcome != PeerResponse::Outcome::kResponded) {
    return ErrorResponse(answer.outcome == PeerResponse::Outcome::kNoResponse ? 504 : 503,
                         absl::StrCat("the request to the leader ", leader, " failed: ", answer.error));
  }
  HttpResponse relayed{.status = answer.response.status, .body = std::move(answer.response.body)};
  if (relayed.status == 503) relayed.headers.emplace_back("Retry-After", "1");
  return relayed;
}

}  // namespace

HttpResponse LeaderProxy::Run(const HttpRequest& request,
                              const std::function<std::optional<HttpResponse>()>& handle_locally,
                              const std::optional<Move>& move) const {
  const Time until = SteadyNow() + kLeaderTimeout;
  while (true) {
    const LeaderTracker::View view = leaders_.view();
    Time retry_at = until;
    if (view.stopped) return ErrorResponse(503, "the node is stopping");
    if (view.removed) return ErrorResponse(503, kRemovedMessage);
    if (view.leader == self_) {
      if (auto response = handle_locally()) return *std::move(response);
      retry_at = std::min(until, SteadyNow() + kPause);
    } else if (!request.header(kForwardedHeader).empty()) {
      // Another node forwarded this request, believing that we are the leader. Do not forward it again: that node will
      // find the real leader itself.
      return ErrorResponse(503, "this node is not the leader");
    } else if (!view.leader.empty()) {
      // Forward the request to the leader. A 503 response means that the request had no effect. In that case, retry if
      // the leader changes soon, and otherwise pass the 503 on to the client.
      HttpResponse response = Forward(request, view.leader, move);
      const Time next_by = std::min(until, SteadyNow() + kNextLeader);
      if (response.status != 503 || leaders_.Await(view.version, next_by).version == view.version) return response;
      continue;
    }
    if (SteadyNow() >= until) return ErrorResponse(503, "no leader is known, retry later");
    leaders_.Await(view.version, retry_at);
  }
}

HttpResponse LeaderProxy::Forward(const HttpRequest& request, const NodeId& leader,
                                  const std::optional<Move>& move) const {
  HttpRequest out{.method = request.method, .target = request.target, .headers = {}, .body = request.body};
  out.caller = request.caller;
  out.headers = {{kForwardedHeader, self_}, {"Content-Type", "application/json"}};
  HttpResponse first = Relayed(peers_.Call(leader, out, kAnswerTimeout), leader);
  if (!move || move->node != leader || (first.status != 503 && first.status != 504)) return first;
  HttpResponse second = Relayed(peers_.CallAt(leader, move->address, out, kAnswerTimeout), leader);
  return second.status == 503 ? first : second;  // "no effect" may be untrue of the first attempt
}

}  // namespace raftly
