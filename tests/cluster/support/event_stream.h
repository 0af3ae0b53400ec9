// Reads server-sent events from GET /api/events or another event stream, as a browser would.
//
//   EventStream stream(port, {.include = "log"});
//   ASSERT_EQ(stream.status(), 200);
//   const auto change = stream.Await("leader_change");
//   EXPECT_EQ(change->event["data"]["to"], "node2");
#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {

class EventStream {
 public:
  struct Options {
    std::string target = "/api/events";
    std::string include = {};
    std::string last_id = {};
    std::string token = {};
  };
  struct Frame {
    std::string id;
    std::string name;  // the field "event"
    nlohmann::json event;

    std::string type() const { return event.value("type", ""); }
  };

  // Connects, sends the request, and waits for the response headers.
  explicit EventStream(int port) : EventStream(port, Options()) {}
  EventStream(int port, const Options& options);
  ~EventStream();
  EventStream(const EventStream&) = delete;
  EventStream& operator=(const EventStream&) = delete;

  int status() const;  // HTTP status; 0 if the server did not respond
  const std::string& head() const { return head_; }
  const std::string& last_id() const { return last_id_; }  // also of events without data, which Next skips
  bool ended() const { return ended_; }                    // whether the server closed the stream

  // Waits for the next event. Returns nullopt if none arrives within `limit` or the server closes the stream.
  std::optional<Frame> Next(milliseconds limit = kTimeout);
  // Returns the next event that has this type and satisfies `wanted`, if given. Skips all others. Returns nullopt if
  // there is none in time.
  std::optional<Frame> Await(const std::string& type, const std::function<bool(const Frame&)>& wanted = {});

 private:
  // Reads until the text `end` arrives, and stores everything before it in `out`. Returns false if it does not arrive
  // in time.
  bool ReadUntil(const std::string& end, std::string& out, milliseconds limit);
  // Reads the next event's text from the chunked body. Returns false if it does not arrive in time.
  bool ReadEvent(std::string& out, std::chrono::steady_clock::time_point deadline);

  int fd_ = -1;
  std::string head_;
  std::string last_id_;
  std::string unread_;
  std::string body_;       // decoded chunks that ReadEvent has not returned yet
  bool in_chunk_ = false;  // the size of a chunk has been read, and its data comes next
  bool ended_ = false;
};

}  // namespace raftly::test
