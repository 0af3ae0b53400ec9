#include "server/api/access/request_filter.h"

#include <chrono>
#include <cstdint>

#include "absl/strings/match.h"
#include "base/clock.h"

namespace raftly {
namespace {

constexpr size_t kMaxSettingsBodyBytes = size_t{64} << 10;
// The body limit for logins, which anybody may send, and for requests whose body is ignored.
constexpr size_t kMaxSmallBodyBytes = size_t{4} << 10;

bool IsGetOrHead(const HttpRequest& request) { return request.method == "GET" || request.method == "HEAD"; }

bool IsHealthCheck(const HttpRequest& request) {
  if (request.method == "OPTIONS") return request.path() == "/";
  return IsGetOrHead(request) && (request.path() == "/healthz" || request.path() == "/readyz");
}

// Whether the request asks for a static file or is a health check. Other websites may link to these.
bool IsPublic(const HttpRequest& request) {
  const auto need = FindRequiredAccess(request.method, request.path());
  return need && !need->role && request.path() != "/api/session";
}

// Whether the browser says that this API request comes from a web page of another origin. Despite its name, "same-site"
// is such an origin too: the page has a different port or subdomain.
bool IsFromOtherSite(const HttpRequest& request) {
  const std::string_view site = request.header("Sec-Fetch-Site");
  return (site == "cross-site" || site == "same-site") && !IsPublic(request);
}

// Whether the header Origin differs from the header Host. Behind a proxy that rewrites Host, that is true for the
// dashboard's own requests too.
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
  return !IsGetOrHead(request) &&
         (request.path().starts_with("/api/chaos/") || request.path().starts_with("/api/cluster/chaos/"));
}

}  // namespace

std::optional<HttpResponse> RequestFilter::Rejection(HttpRequest& request, bool head_only) const {
  const std::string_view host = request.header("Host");
  // Health checks may use any Host header, because load balancers send them with a host name of their own.
  if (!policy_.hosts.AllowsHost(host) && !IsHealthCheck(request)) {
    return ErrorResponse(403, "unknown host name \"" + std::string(host) + "\"; use -allowed-hosts to allow it");
  }
  if (IsFromOtherSite(request)) {
    return ErrorResponse(
        403, "requests from web pages of another origin are rejected, because Raftly does not support CORS");
  }
  if (IsCrossOrigin(request) && !policy_.hosts.AllowsOrigin(request.header("Origin"))) {
    return ErrorResponse(
        403, "requests from web pages of another origin are rejected; use -allowed-hosts to allow a proxy's name");
  }
  if (policy_.access != nullptr) {
    const bool served = router_.HasHandler(request);
    AccessControl::Decision decision =
        head_only ? policy_.access->AuthorizeHead(request, served) : policy_.access->Authorize(request, served);
    request.caller = std::move(decision.caller);
    if (decision.rejection) return std::move(decision.rejection);
  }
  if (!policy_.chaos && InjectsFaults(request)) {
    return ErrorResponse(403, "fault injection is switched off on this node (-chaos=false)");
  }
  return std::nullopt;
}

size_t RequestFilter::MaxBodyBytes(const HttpRequest& request) const {
  const std::string_view path = request.path();
  if ((request.method != "PUT" && request.method != "POST") || path == "/api/session") return kMaxSmallBodyBytes;
  // Writes of keys may use all of HttpServerConfig::max_body_bytes.
  if (path.starts_with("/keys/") || path == "/api/txn") return SIZE_MAX;
  return kMaxSettingsBodyBytes;
}

std::optional<HttpResponse> RequestFilter::CheckHead(HttpRequest& request) const {
  std::optional<HttpResponse> rejection = Rejection(request, /*head_only=*/true);
  if (!rejection) return std::nullopt;
  return LimitRejections(request, *std::move(rejection));
}

std::string_view RequestFilter::CallerName(const HttpRequest& request) const {
  return request.caller == nullptr ? std::string_view() : std::string_view(request.caller->name);
}

void RequestFilter::Handle(HttpRequest& request, HttpResponder reply) const {
  if (std::optional<HttpResponse> rejection = Rejection(request, /*head_only=*/false))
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
