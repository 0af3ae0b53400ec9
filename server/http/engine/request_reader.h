// Parses the requests of a connection, one after the other, from data that arrives in arbitrary parts. Never blocks.
//
//   std::string_view data = received;
//   switch (reader.Read(data)) { case RequestReader::State::kComplete: Serve(reader.request()); ... reader.Reset(); }
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "server/http/engine/request_head.h"
#include "server/http/http_message.h"

namespace raftly {

class RequestReader {
 public:
  struct Limits {
    size_t line_bytes = size_t{64} << 10;  // a longer request line is rejected with 414
    size_t head_bytes = size_t{64} << 10;  // a larger header or trailer section is rejected with 431
    size_t body_bytes = size_t{8} << 20;   // a larger body is rejected with 413
  };
  enum class State {
    kEmpty,     // no part of a request has arrived
    kPartial,   // the request is incomplete
    kComplete,  // request() holds a complete request; call Reset before the next Read
    kRejected,  // the request is invalid (see rejection()), and the connection must be closed
  };

  explicit RequestReader(Limits limits) : limits_(limits) {}

  // Reads from the front of `data` and removes what it has read. Stops at the end of the request, or when it rejects
  // the request.
  State Read(std::string_view& data);
  // Prepares for the next request, and frees the memory of the current one.
  void Reset();

  const HttpRequest& request() const { return head_.request; }
  HttpRequest& request() { return head_.request; }
  const HttpError& rejection() const { return rejection_; }
  // Whether the client wants to close the connection after this response.
  bool close_connection() const { return head_.close_connection; }
  // Returns true if the server should send "100 Continue", because the client waits for that before it sends the body.
  // Further calls for the same request return false.
  bool TakeExpectation();
  bool http_1_0() const { return head_.http_1_0; }
  bool has_head() const { return stage_ > Stage::kFields; }
  // The size of the body, including the part that the client has announced but not sent yet.
  size_t announced_body_bytes() const { return head_.request.body.size() + left_; }
  // The memory that is allocated for the current request.
  size_t held_bytes() const { return head_.request.held_bytes() + line_.capacity() + joined_line_.capacity(); }

 private:
  enum class Stage { kRequestLine, kFields, kBody, kChunkSize, kChunk, kChunkEnd, kTrailer, kComplete, kRejected };

  // Consumes one line and returns it without its ending. Returns nullopt if the line is incomplete or invalid.
  std::optional<std::string_view> TakeLine(std::string_view& data);
  void TakeBody(std::string_view& data, Stage then);
  void OnLine(std::string_view line);
  void OnChunkSize(std::string_view line);
  void EndHead();
  // Rejects the request and returns false if the current line exceeds a size limit.
  bool CheckLength(size_t line_bytes);
  bool Check(const std::optional<HttpError>& rejection);
  void Fail(HttpError rejection);

  const Limits limits_;
  Stage stage_ = Stage::kRequestLine;
  RequestHead head_;
  HttpError rejection_;
  std::string line_;         // the beginning of an incomplete line
  std::string joined_line_;  // storage for the last complete line, if it arrived in several parts
  size_t field_bytes_ = 0;   // bytes of header or trailer lines read so far
  size_t left_ = 0;          // bytes of the body, or of the current chunk, that have yet to arrive
  bool begun_ = false;
};

}  // namespace raftly
