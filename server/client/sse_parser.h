// Parses the Server-Sent Events of GET /api/watch.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace raftly::client {

struct StreamEvent {
  std::string name = {};  // the event type, from the "event:" field; empty for ordinary key changes
  std::string id = {};
  std::string data = {};
};

// Parses a stream of Server-Sent Events (text/event-stream) as the HTML standard defines it.
class SseParser {
 public:
  // Maximum size of an event. It leaves ample room for the largest value: 1 MiB, or up to 6 MiB after JSON escaping.
  static constexpr size_t kMaxEventBytes = size_t{16} << 20;

  // Parses more bytes of the stream, and calls `on_event` for each complete event. Returns ResourceExhausted if an
  // event is larger than kMaxEventBytes. If `on_event` returns an error, parsing stops and Feed returns the error.
  absl::Status Feed(std::string_view bytes, const std::function<absl::Status(const StreamEvent&)>& on_event);

 private:
  // Processes line_, which contains a complete line.
  absl::Status EndLine(const std::function<absl::Status(const StreamEvent&)>& on_event);

  std::string line_;
  bool after_return_ = false;  // the last byte was '\r', so a '\n' that follows belongs to the same line end
  StreamEvent event_;
  bool empty_ = true;  // true until the first field of the current event is parsed
};

}  // namespace raftly::client
