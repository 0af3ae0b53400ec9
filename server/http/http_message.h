// HTTP requests and responses as plain structs, independent of sockets and HTTP libraries.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "raftly/time.h"

namespace raftly {

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

// Returns the value of the first header with this name, ignoring case; empty if there is none.
std::string_view FindHeader(const HttpHeaders& headers, std::string_view name);

// Information about the client that is known from its connection.
struct ClientInfo {
  std::string address = {};  // IP address
  bool encrypted = false;    // whether the connection uses TLS
  // If the client is another Raftly server, the node ids in its TLS certificate. Empty for ordinary clients.
  std::vector<std::string> peer_names = {};
};

struct Caller;  // identifies the sender of a request; defined in server/api/access/roles.h

struct HttpRequest {
  std::string method = {};
  std::string target = {};  // path and query as the client sent them, still percent-encoded
  HttpHeaders headers = {};
  std::string body = {};
  // When the request arrived (steady clock). If unset, handlers use the current time.
  Time received = {};
  std::shared_ptr<const ClientInfo> client = {};  // null: the request comes from this process
  // The sender of the request. Null unless the HttpApplication has identified the sender.
  std::shared_ptr<const Caller> caller = {};

  std::string_view path() const;
  std::string_view query() const;  // the part of `target` after the '?'
  std::string_view header(std::string_view name) const { return FindHeader(headers, name); }
  size_t held_bytes() const;  // the memory that this request has allocated
};

class ResponseStream;

struct HttpResponse {
  int status = 200;
  std::string body = {};
  std::string content_type = "application/json";  // sent only with a body or a stream
  HttpHeaders headers = {};
  // If set, the response body is streamed from here instead of `body`. The connection closes when the stream ends.
  // The body is sent in chunked encoding, unless `headers` contains a Content-Length.
  std::shared_ptr<ResponseStream> stream = {};
  bool limited_stream = false;  // whether `stream` counts towards HttpServerConfig::max_limited_streams
  // If not empty, these bytes are sent instead of `body`, without being copied. They must outlive the server.
  std::string_view static_body = {};
};

// Returns a response with the JSON body {"error": message}.
HttpResponse ErrorResponse(int status, std::string_view message);
// Returns a "400 Bad Request" response whose error text is `status.message()`.
HttpResponse BadRequest(const absl::Status& status);

}  // namespace raftly
