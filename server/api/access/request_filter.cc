#include "server/api/access/request_filter.h"

#include <chrono>

#include "absl/strings/match.h"
#include "raft/env/clock.h"

namespace raftly {
namespace {

// Whether the request comes from a web page of another origin. Browsers send the Origin header with all writes and with
// cross-origin reads by scripts. Other clients usually omit it.
bool IsCrossOrigin(const HttpRequest& request) {
  const std::string_view origin = request.header("Origin");
  if (origin.empty()) return false;
  const size_t scheme = origin.find("://");
  if (scheme == std::string_view::npos) return true;  // for example "Origin: null", from a sandboxed page
  const std::string_view page = origin.substr(scheme + 3);
  const std::string_view host = request.header("Host");
  return !absl::EqualsIgnoreCase({page.data(), page.size()}, {host.data(), host.size()});
}

bool InjectsFaults(const HttpRequest& request) {
  const bool read_only = request.method == "GET" || request.method == "HEAD";
  return !read_only && (request.path().starts_with("/api/chaos/") || request.path().starts_with("/api/cluster/chaos/"));
}

}  // namespace

std::optional<HttpResponse> RequestFilter::Rejection(HttpRequest& request) const {
  const std::string_view host = request.header("Host");
  if (!policy_.hosts.AllowsHost(host)) {
    return ErrorResponse(403, "unknown host name \"" + std::string(host) + "\"; use -allowed-hosts to allow it");
  }
  if (IsCrossOrigin(request) && !policy_.hosts.AllowsOrigin(request.header("Origin"))) {
    return ErrorResponse(
        403, "requests from web pages of another origin are rejected; use -allowed-hosts to allow a proxy's name");
  }
  if (policy_.access != nullptr) {
    AccessControl::Decision decision = policy_.access->Authorize(request, router_.HasHandler(request));
    request.caller = std::move(decision.caller);
    if (decision.rejection) return std::move(decision.rejection);
  }
  if (!policy_.chaos && InjectsFaults(request)) {
    return ErrorResponse(403, "fault injection is switched off on this node (-chaos=false)");
  }
  return std::nullopt;
}

void RequestFilter::Handle(HttpRequest& request, HttpResponder reply) const {
  if (std::optional<HttpResponse> rejection = Rejection(request))
    return reply(LimitRejections(request, *std::move(rejection)));
  router_.Handle(request, std::move(reply));
}

HttpResponse RequestFilter::LimitRejections(const HttpRequest& request, HttpResponse rejection) const {
  const std::string address = request.client == nullptr ? "" : request.client->address;
  if (rejections_.Allow(address, SteadyNow())) {
    if (policy_.on_rejected) policy_.on_rejected(request, rejection.status);
    return rejection;
  }
  // Rate limiting exists to slow down token guessing, so skip it if this node requires no tokens.
  if (policy_.access == nullptr || !policy_.access->requires_token()) return rejection;
  HttpResponse limited = ErrorResponse(429, "too many rejected requests from this address, retry later");
  limited.headers.emplace_back("Retry-After", "1");
  return limited;
}

std::shared_ptr<ResponseStream> RequestFilter::WrapStream(const HttpRequest& request,
                                                          std::shared_ptr<ResponseStream> stream) const {
  if (policy_.access == nullptr || !policy_.access->requires_token()) return stream;
  return policy_.access->WrapStream(request, std::move(stream));
}

void RequestFilter::EndBatch() const {
  if (on_batch_end_) on_batch_end_();
}

void RequestFilter::OnResponse(const HttpRequest& request, int status, Duration took) const {
  if (!observer_) return;
  const auto need = FindRequiredAccess(request.method, request.path());
  observer_({.request = &request,
             .method = request.method,
             .target = request.target,
             .route = router_.MatchedRoute(request),
             .changes_cluster = need && need->changes && router_.HasHandler(request),
             .status = status,
             .took = took});
}

void RequestFilter::OnRejected(int status) const {
  if (observer_) observer_({.status = status});
}

}  // namespace raftly
