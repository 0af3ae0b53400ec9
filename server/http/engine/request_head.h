// Parses the head of a request line by line (RFC 9112, sections 2 to 6). The parser is strict: it rejects everything
// that another HTTP implementation could interpret differently. Otherwise an attacker could smuggle requests past a
// proxy in front of this server.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "server/http/http_message.h"

namespace raftly {

// The status and message with which the HTTP server rejects a request. The server then closes the connection, because
// it may not know where the next request begins.
struct HttpError {
  int status = 400;
  const char* why = "malformed request";
};

struct RequestHead {
  HttpRequest request = {};
  bool http_1_0 = false;
  // ValidateHeaders sets the following fields.
  bool close_connection = false;  // the client wants to close the connection after this response
  bool expects_continue = false;  // the client waits for "100 Continue" before it sends the body
  bool chunked = false;
  size_t length = 0;  // size of the body, unless it is chunked
};

// Parses a request line without its line ending. Returns an error if the line is invalid.
std::optional<HttpError> ParseRequestLine(std::string_view line, RequestHead& head);
// Parses one header or trailer line and adds it to `headers`. Returns an error if the line is invalid.
std::optional<HttpError> ParseFieldLine(std::string_view line, HttpHeaders& headers);
// Checks that the headers are consistent, and stores the body length and the connection options in `head`. Call it
// after the last header was parsed.
std::optional<HttpError> ValidateHeaders(RequestHead& head, size_t max_body_bytes);

// Whether the header Accept-Encoding allows a response in gzip (RFC 9110, section 12.5.3).
bool AcceptsGzip(const HttpHeaders& headers);

// Whether `c` is allowed in a method or a header name.
bool IsTokenChar(char c);
// Whether `text` is a valid header value: no control characters except tabs.
bool IsFieldText(std::string_view text);

}  // namespace raftly
