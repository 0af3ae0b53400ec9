// Serializes responses as HTTP/1.1.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <variant>

#include "server/http/http_message.h"

namespace raftly {

// The parts of a response that depend on the connection and the request, not on the handler.
struct Framing {
  const HttpHeaders& headers;  // default headers, which the response's own headers override
  // The idle timeout to send in the Keep-Alive header. If it is 0, "Connection: close" is sent instead.
  std::chrono::seconds keep_alive{0};
  bool head_only = false;  // the request was HEAD: the headers describe the body, but it is not sent
  bool chunked = false;    // the streamed body is sent in chunked encoding
};

// Bytes that wait to be sent: a prefix, a body and a suffix. A large body is not copied.
class SendBuffer {
 public:
  using Body = std::variant<std::string, std::string_view>;

  SendBuffer() = default;
  // Bytes that are passed as a string_view must outlive the buffer.
  SendBuffer(std::string prefix, Body body, std::string_view suffix);

  // The next bytes to send; empty once everything has been sent.
  std::string_view Peek() const;
  void Consume(size_t bytes) { sent_ += bytes; }
  // The allocated memory, which includes the bytes that have been sent already.
  size_t held_bytes() const;

 private:
  std::string prefix_;
  Body body_;
  std::string_view suffix_;
  size_t sent_ = 0;
};

// Returns the bytes to send for `response`. For a streamed response, these are only the status line and the headers. A
// JSON body gets a trailing newline, for readability in a terminal. Caches may not store the response, unless it has a
// Cache-Control header of its own.
SendBuffer SerializeResponse(HttpResponse response, const Framing& framing);
// Returns `data` in chunked encoding (RFC 9112, section 7.1). An empty chunk marks the end of the body.
SendBuffer SerializeChunk(std::string data);

}  // namespace raftly
