// Checks each HTTP request, passes allowed ones to the router, and reports the results to metrics and the access log.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raftly/time.h"
#include "server/api/access/access_control.h"
#include "server/api/access/allowed_hosts.h"
#include "server/api/access/rate_limiter.h"
#include "server/http/http_application.h"
#include "server/http/http_message.h"
#include "server/http/router.h"

namespace raftly {

// Describes a finished HTTP request, for metrics and logs.
struct CompletedRequest {
  // Valid only during the callback that receives this struct. Null if the HTTP server rejected the request before
  // routing, for example as malformed.
  const HttpRequest* request = nullptr;
  std::string_view method;
  std::string_view target;
  // The route that matches the request's path, as passed to Router::Add. Empty if no route matches or `request` is
  // null.
  std::string_view route;
  bool changes_cluster = false;  // whether this is an administrative request, which goes to the audit log
  int status = 0;
  // Time from receiving the request until its response was ready or its stream began.
  Duration took{};
};

struct RequestPolicy {
  AllowedHosts hosts = {};
  bool chaos = true;  // whether fault injection is allowed
  // Authorizes requests, and must outlive the filter. If it is null, no token is required.
  const AccessControl* access = nullptr;
  // Called for rejected requests, at most ten times a second for each client address, on the threads of the HTTP
  // server.
  std::function<void(const HttpRequest& request, int status)> on_rejected = {};
};

// Checks each request before it reaches its handler. Thread-safe.
class RequestFilter : public HttpApplication {
 public:
  using RequestObserver = std::function<void(const CompletedRequest&)>;

  // `router` must outlive the filter. `observer` and `on_batch_end` run on the threads of the HTTP server.
  explicit RequestFilter(const Router& router, RequestObserver observer = {}, std::function<void()> on_batch_end = {},
                         RequestPolicy policy = {})
      : router_(router),
        observer_(std::move(observer)),
        on_batch_end_(std::move(on_batch_end)),
        policy_(std::move(policy)) {}

  size_t MaxBodyBytes(const HttpRequest& request) const override;
  std::optional<HttpResponse> CheckHead(HttpRequest& request) const override;
  std::string_view CallerName(const HttpRequest& request) const override;
  void Handle(HttpRequest& request, HttpResponder reply) const override;
  bool IsNonBlocking(const HttpRequest& request) const override { return router_.IsNonBlocking(request); }
  std::shared_ptr<ResponseStream> WrapStream(const HttpRequest& request,
                                             std::shared_ptr<ResponseStream> stream) const override;
  void EndBatch() const override;
  void OnResponse(const HttpRequest& request, int status, Duration took) const override;
  void OnRejected(int status) const override;

  // Returns `rejection`, or 429 if the client's address has had too many rejected requests.
  HttpResponse LimitRejections(const HttpRequest& request, HttpResponse rejection) const;

 private:
  // Returns the error response if the request is not allowed, otherwise nullopt. Sets `request.caller`.
  std::optional<HttpResponse> Rejection(HttpRequest& request, bool head_only) const;

  const Router& router_;
  const RequestObserver observer_;
  const std::function<void()> on_batch_end_;
  const RequestPolicy policy_;
  mutable RateLimiter rejections_;
};

}  // namespace raftly
