// Tests watches: parsing of server-sent events, and continuing a watch on another server.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

#include "raftly/client.h"
#include "server/client/sse_parser.h"
#include "tests/server/client/scripted_server.h"

namespace raftly::client {
namespace {

using std::chrono::milliseconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string Put(const std::string& id, const std::string& key) {
  return "id: " + id + "\ndata: {\"op\":\"put\",\"key\":\"" + key +
         "\",\"value\":\"v\",\"version\":" + std::to_string(std::stoi(id)) + "}\n\n";
}

std::vector<std::string> Parse(const std::string& text, size_t chunk_size) {
  SseParser parser;
  std::vector<std::string> events;
  for (size_t at = 0; at < text.size(); at += chunk_size) {
    const absl::Status status = parser.Feed(text.substr(at, chunk_size), [&](const StreamEvent& event) {
      events.push_back(event.name + "|" + event.id + "|" + event.data);
      return absl::OkStatus();
    });
    EXPECT_TRUE(status.ok()) << status;
  }
  return events;
}

TEST(SseParser, ParsesEventsInChunksOfAnySize) {
  const std::string text =
      "retry: 1000\nid: 4\n\n: comment\n\nid:5\ndata:  two\r\ndata: lines\r\n\r\nevent: gone\rdata: x:y\r\rdata: "
      "unfinished\n";
  for (size_t chunk_size = 1; chunk_size <= text.size(); ++chunk_size) {
    EXPECT_THAT(Parse(text, chunk_size), ElementsAre("|4|", "|5| two\nlines", "gone||x:y")) << chunk_size;
  }
}

TEST(SseParser, TooLongEventIsAnError) {
  SseParser parser;
  absl::Status status;
  const std::string chunk(1 << 20, 'x');
  for (int i = 0; i < 20 && status.ok(); ++i) {
    status = parser.Feed(chunk, [](const StreamEvent&) { return absl::OkStatus(); });
  }
  EXPECT_EQ(status.code(), absl::StatusCode::kResourceExhausted) << status;
}

class Watching : public ::testing::Test {
 protected:
  // Runs a watch until it fails or has received the given number of changes. Stores the changes in `received_`.
  absl::Status Watch(const std::vector<std::string>& endpoints, size_t changes, const WatchOptions& options = {},
                     milliseconds deadline = milliseconds(60'000)) {
    const auto client = Client::Open({.endpoints = endpoints, .deadline = deadline});
    return (*client)->Watch(options, [&](const Change& change) {
      received_.push_back(change.id + (change.deleted ? " delete " : " put ") + change.key + "=" + change.value);
      return received_.size() < changes;
    });
  }

  std::vector<std::string> received_;
};

TEST_F(Watching, ReportsPutsAndDeletes) {
  const ScriptedServer server({RawEventStream("retry: 1000\nid: 3\n\n" + Put("4", "a") +
                                              "id: 5\ndata: {\"op\":\"delete\",\"key\":\"b\",\"version\":5}\n\n")});
  EXPECT_EQ(Watch({server.address()}, 2, {.prefix = "p/", .from = 4}), absl::OkStatus());
  EXPECT_THAT(received_, ElementsAre("4 put a=v", "5 delete b="));
  EXPECT_THAT(server.requests()[0].line, ::testing::AnyOf("GET /api/watch?prefix=p%2F&from=4 HTTP/1.1",
                                                          "GET /api/watch?prefix=p/&from=4 HTTP/1.1"));
  EXPECT_EQ(server.requests()[0].Header("last-event-id"), "");
}

TEST_F(Watching, ContinuesOnOtherServerAfterLastId) {
  const ScriptedServer first({RawEventStream("id: 3\n\n" + Put("4.1", "a") + "id: 4\ndata: {\"op\":\"pu")});
  const ScriptedServer second({RawResponse(503, R"({"error":"stopping"})")});
  const ScriptedServer third(
      {RawEventStream("id: 4.1\n\n" + Put("4", "b") + "id: 9\n\n"), RawEventStream(Put("12", "c"))});
  EXPECT_EQ(Watch({first.address(), UnusedAddress(), second.address(), third.address()}, 2), absl::OkStatus());
  EXPECT_THAT(received_, ElementsAre("4.1 put a=v", "4 put b=v"));
  EXPECT_EQ(third.requests()[0].Header("last-event-id"), "4.1");
  EXPECT_EQ(Watch({third.address()}, 3, {.last_id = "9"}), absl::OkStatus());
  EXPECT_EQ(third.requests()[1].Header("last-event-id"), "9");
}

TEST_F(Watching, IdWithoutChangeAdvancesPosition) {
  const ScriptedServer server({RawEventStream(Put("4", "a") + "id: 900\n\n"), RawEventStream(Put("901", "b"))});
  EXPECT_EQ(Watch({server.address()}, 2), absl::OkStatus());
  EXPECT_EQ(server.requests()[1].Header("last-event-id"), "900");
}

TEST_F(Watching, ContinuesOnServerThatStillHasChanges) {
  const std::string gone = RawResponse(410, R"({"error":"the changes before index 70 are not kept"})");
  const ScriptedServer forgetful(
      {RawEventStream(Put("4", "a") + "event: gone\ndata: {\"error\":\"e\",\"oldest\":70}\n\n"), gone});
  const ScriptedServer other({RawEventStream(Put("5", "b")), gone});
  EXPECT_EQ(Watch({forgetful.address(), other.address()}, 2), absl::OkStatus());
  EXPECT_THAT(received_, ElementsAre("4 put a=v", "5 put b=v"));
  const absl::Status nobody = Watch({forgetful.address(), other.address()}, 3, {.from = 6});
  EXPECT_EQ(nobody.code(), absl::StatusCode::kOutOfRange) << nobody;
  EXPECT_THAT(std::string(nobody.message()), HasSubstr("before index 70"));
}

TEST_F(Watching, LeavesServerThatCannotContinue) {
  const ScriptedServer cut_off({RawEventStream("id: 3\n\nevent: unavailable\ndata: {\"error\":\"e\"}\n\n") + kHang});
  const ScriptedServer other({RawEventStream(Put("4", "a"))});
  EXPECT_EQ(Watch({cut_off.address(), other.address()}, 1), absl::OkStatus());
  EXPECT_EQ(other.requests()[0].Header("last-event-id"), "3");
}

TEST_F(Watching, LeavesServersThatAreSilentFromTheStartOrLater) {
  const ScriptedServer silent({kHang}), freezes({RawEventStream(Put("4", "a")) + kHang});
  const ScriptedServer other({RawEventStream(Put("5", "b"))});
  EXPECT_EQ(Watch({silent.address(), freezes.address(), other.address()}, 2, {}, milliseconds(5'000)),
            absl::OkStatus());
  EXPECT_THAT(received_, ElementsAre("4 put a=v", "5 put b=v"));
}

TEST_F(Watching, HeadersWithoutEventsDoNotExtendTheDeadline) {
  for (const std::string& response : {RawEventStream(""), RawEventStream("") + kHang}) {
    const ScriptedServer server({response});
    EXPECT_EQ(Watch({server.address()}, 1, {}, milliseconds(200)).code(), absl::StatusCode::kUnavailable);
  }
}

TEST_F(Watching, ChangesAreNotGoneWhileABusyServerMayHaveThem) {
  const ScriptedServer forgetful({RawResponse(410)});
  const ScriptedServer busy({RawResponse(503, "", "Retry-After: 1\r\n"), RawEventStream(Put("4", "a"))});
  EXPECT_EQ(Watch({forgetful.address(), busy.address()}, 1), absl::OkStatus());
}

TEST_F(Watching, ChangesAreGoneIfOnlyUnreachableServersMayHaveThem) {
  const ScriptedServer forgetful({RawResponse(410)});
  EXPECT_EQ(Watch({forgetful.address(), UnusedAddress(), UnusedAddress()}, 1, {}, milliseconds(2'000)).code(),
            absl::StatusCode::kOutOfRange);
}

TEST_F(Watching, StaleWatchAtAFutureIndexResumesWithoutAnId) {
  const ScriptedServer server({RawEventStream("id: \n\n"), RawEventStream(Put("9", "a"))});
  EXPECT_EQ(Watch({server.address()}, 1, {.from = 9, .stale = true}), absl::OkStatus());
  EXPECT_EQ(server.requests()[1].line, "GET /api/watch?prefix=&from=9&consistency=stale HTTP/1.1");
  EXPECT_EQ(server.requests()[1].Header("last-event-id"), "");
}

TEST_F(Watching, ErrorsAreReturned) {
  const ScriptedServer server({RawResponse(403, R"({"error":"the role read is needed"})")});
  EXPECT_EQ(Watch({server.address()}, 1).code(), absl::StatusCode::kPermissionDenied);
  const ScriptedServer nonsense({RawEventStream("id: 4\ndata: nonsense\n\n")});
  EXPECT_EQ(Watch({nonsense.address()}, 1).code(), absl::StatusCode::kInternal);
  EXPECT_EQ(Watch({UnusedAddress()}, 1, {}, milliseconds(200)).code(), absl::StatusCode::kUnavailable);
}

TEST_F(Watching, CanBeStoppedFromAnotherThread) {
  const ScriptedServer hangs({kHang});
  const auto client = Client::Open({.endpoints = {hangs.address()}});
  std::stop_source stop;
  absl::Status end;
  std::thread watcher([&] {
    end = (*client)->Watch(
        {}, [](const Change&) { return true; }, stop.get_token());
  });
  while (hangs.requests().empty()) std::this_thread::yield();
  stop.request_stop();
  watcher.join();
  EXPECT_EQ(end.code(), absl::StatusCode::kCancelled);
}

}  // namespace
}  // namespace raftly::client
