// The interface between the HTTP server and the application that answers requests. It keeps the HTTP code independent
// of the rest of the server.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "raftly/time.h"
#include "server/http/http_handler.h"
#include "server/http/http_message.h"

namespace raftly {

// Answers the requests that an HttpServer receives. All functions run on the server's threads, several at the same
// time, and must not block.
class HttpApplication {
 public:
  virtual ~HttpApplication() = default;

  // Returns the maximum body size for this request. May be called as soon as the headers have arrived.
  virtual size_t MaxBodyBytes(const HttpRequest& /*request*/) const { return SIZE_MAX; }
  // Checks a request's headers. To reject the request early, return a response. May set `request.caller`.
  // Handle must repeat these checks, because the server calls CheckHead in only two cases: the body has not fully
  // arrived yet, or this connection was accepted beyond the server's connection limit.
  virtual std::optional<HttpResponse> CheckHead(HttpRequest& /*request*/) const { return std::nullopt; }
  // Returns the name of the client that sent `request`, so that the server can apply per-client limits. If the name is
  // empty, the server uses the client's address. Requires: `request` was already passed to CheckHead or Handle.
  virtual std::string_view CallerName(const HttpRequest& /*request*/) const { return {}; }

  // Handles one request: calls `reply` once, now or later. May set `request.caller`.
  virtual void Handle(HttpRequest& request, HttpResponder reply) const = 0;
  // Whether Handle replies to this request immediately. The server answers such requests even when it has too many
  // connections.
  virtual bool IsNonBlocking(const HttpRequest& request) const = 0;
  // Called after a group of requests was passed to Handle, so that the application can process them together.
  virtual void EndBatch() const {}
  // Lets the application wrap or replace the response stream that a handler returned for `request`. Returns the stream
  // to send to the client.
  virtual std::shared_ptr<ResponseStream> WrapStream(const HttpRequest& /*request*/,
                                                     std::shared_ptr<ResponseStream> stream) const {
    return stream;
  }

  // Reports a response for metrics and logs. `took` is the time from the arrival of the request until the response was
  // ready to send. It does not include the time spent streaming.
  virtual void OnResponse(const HttpRequest& /*request*/, int /*status*/, Duration /*took*/) const {}
  // Called when the HTTP server itself has rejected a request, for example because it is not valid HTTP.
  virtual void OnRejected(int /*status*/) const {}
};

}  // namespace raftly
