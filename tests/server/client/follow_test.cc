// Tests Client::Follow with a scripted server. python/follow_test.py tests the first copy through `list -all`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "raftly/client.h"
#include "tests/server/client/scripted_server.h"

namespace raftly::client {
namespace {

std::string Wrote(const std::string& id, const std::string& key, const std::string& fields = "") {
  return absl::StrCat("id: ", id, "\ndata: {\"op\":\"put\",\"key\":\"", key, R"(","value":"v","version":)",
                      std::stoi(id), fields, "}\n\n");
}

std::string PageAt(int index, const std::map<std::string, int>& versions) {
  const auto append = [](std::string* out, const auto& one) {
    absl::StrAppend(out, R"({"key":")", one.first, R"(","value":"v","version":)", one.second, "}");
  };
  return absl::StrCat(R"({"keys":[)", absl::StrJoin(versions, ",", append), R"(],"next":null,"index":)", index, "}");
}

// Returns a text like "7: a@4 b@7; changed b".
std::string Summary(const PrefixCopy& copy) {
  std::string text = absl::StrCat(copy.index, ":");
  for (const auto& [key, found] : copy.keys) absl::StrAppend(&text, " ", key, "@", found.version);
  return absl::StrCat(text, "; changed ", absl::StrJoin(copy.changed, " "), copy.error.ok() ? "" : "; lost");
}

// Each watch gets the next of `streams`, which is a list of events or an HTTP status. The last one is repeated.
class Following : public ::testing::Test {
 protected:
  ~Following() override { server_.stop(); }

  void Serve(std::vector<std::string> streams, std::vector<std::string> pages) {
    server_.set_default_headers({{"Raftly-Node", "node1"}});
    server_.set_keep_alive_max_count(1);
    server_.Get("/keys", [this, pages = std::move(pages)](const auto&, auto& response) {
      response.set_content(pages[std::min(pages_read_++, pages.size() - 1)], "application/json");
    });
    server_.Get("/api/watch", [this, streams = std::move(streams)](const auto&, auto& response) {
      const std::string& stream = streams[std::min(watches_++, streams.size() - 1)];
      response.status = stream.starts_with("id") ? 200 : std::stoi(stream);
      response.set_content(stream, "text/event-stream");
    });
    address_ = absl::StrCat("127.0.0.1:", server_.bind_to_any_port("127.0.0.1"));
    thread_ = std::jthread([this] { server_.listen_after_bind(); });
    while (!server_.is_running()) std::this_thread::yield();
  }

  std::unique_ptr<Client> Open(std::vector<std::string> more = {}) const {
    more.push_back(address_);
    return *Client::Open({.endpoints = std::move(more), .deadline = std::chrono::hours(1)});
  }

  std::vector<std::string> Take(size_t count, std::vector<std::string> more_endpoints = {}) {
    std::vector<std::string> copies;
    const auto on_copy = [&](const PrefixCopy& copy) {
      copies.push_back(Summary(last_ = copy));
      return copies.size() < count;
    };
    EXPECT_EQ(Open(std::move(more_endpoints))->Follow({}, on_copy), absl::OkStatus());
    return copies;
  }

  httplib::Server server_;
  std::string address_;
  std::atomic<size_t> watches_ = 0, pages_read_ = 0;
  PrefixCopy last_;
  std::jthread thread_;
};

TEST_F(Following, TransactionIsReportedWholeEvenIfTheConnectionBreaksInIt) {
  Serve({"id: 4\n\n" + Wrote("5", "a") + Wrote("6.1", "b"), "id: 6.1\n\n" + Wrote("6.2", "c") + "id: 6\n\n"},
        {PageAt(5, {{"a", 5}})});
  EXPECT_THAT(Take(2), ::testing::ElementsAre("5: a@5; changed a", "6: a@5 b@6 c@6; changed b c"));
}

TEST_F(Following, LaterEventEndsATransactionOfAServerThatOmitsItsId) {
  Serve({"id: 4\n\n" + Wrote("5.1", "a", R"(,"lease":3)") + Wrote("6", "b", R"(,"remaining_ms":900)")},
        {PageAt(4, {})});
  EXPECT_THAT(Take(3), ::testing::ElementsAre("4:; changed ", "5: a@5; changed a", "6: a@5 b@6; changed b"));
  EXPECT_EQ(last_.keys["a"].lease, 3U);
  EXPECT_EQ(last_.keys["b"].remaining, std::chrono::milliseconds(900));
}

TEST_F(Following, MissedChangesAreReportedAsADifferenceWithoutWaitingForADeadNode) {
  Serve({"id: 4\n\n" + Wrote("5.1", "half"), "410", "id: 90\n\n"},
        {PageAt(4, {{"changed", 2}, {"deleted", 3}, {"same", 4}}), PageAt(90, {{"changed", 80}, {"same", 4}})});
  EXPECT_EQ(Take(2, {UnusedAddress()}).back(), "90: changed@80 same@4; changed changed deleted");
}

TEST_F(Following, CopyThatCannotBeRenewedIsReportedAsOutdatedUntilItIs) {
  Serve({"id: 4\n\n", "410", "410", "410", "id: 90\n\n"}, {PageAt(4, {{"a", 4}}), PageAt(90, {{"a", 4}})});
  EXPECT_THAT(Take(3), ::testing::ElementsAre("4: a@4; changed a", "4: a@4; changed ; lost", "90: a@4; changed "));
}

TEST_F(Following, ErrorThatNoRetryCuresIsReturned) {
  Serve({"id: 4\n\n", "403"}, {PageAt(4, {})});
  EXPECT_EQ(Open()->Follow({}, [](const PrefixCopy&) { return true; }).code(), absl::StatusCode::kPermissionDenied);
}

TEST_F(Following, ChildContinuesOnItsOwnConnection) {
#ifdef __SANITIZE_THREAD__
  GTEST_SKIP() << "ThreadSanitizer does not support new threads in the child of a process that has threads";
#endif
  Serve({"id: 4\n\n" + Wrote("5", "a")}, {PageAt(4, {})});
  pid_t child = -1;
  std::string last;
  const absl::Status end = Open()->Follow({}, [&](const PrefixCopy& copy) {
    if (copy.index == 4 && (child = fork()) == 0) alarm(60);
    last = Summary(copy);
    return copy.index == 4;
  });
  const bool complete = end.ok() && last == "5: a@5; changed a";
  if (child == 0) _exit(complete ? 0 : 1);
  EXPECT_TRUE(complete) << end << last;
  int status = -1;
  EXPECT_EQ(waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
}

TEST(FollowingNobody, UnavailableClusterIsAnErrorBeforeTheFirstCopy) {
  const auto client = *Client::Open({.endpoints = {UnusedAddress()}, .deadline = std::chrono::milliseconds(100)});
  EXPECT_EQ(client->Follow({}, [](const PrefixCopy&) { return true; }).code(), absl::StatusCode::kUnavailable);
}

TEST(FollowingNobody, StopEndsTheCallWhileAPageHangs) {
  const ScriptedServer server({RawEventStream("id: 4\n\n"), kHang});
  const auto client = *Client::Open({.endpoints = {server.address()}, .deadline = std::chrono::hours(1)});
  std::jthread follower([&](const std::stop_token& stop) {
    const auto never = [](const PrefixCopy&) { return false; };
    EXPECT_EQ(client->Follow({}, never, stop).code(), absl::StatusCode::kCancelled);
  });
  while (server.requests().size() < 2) std::this_thread::yield();
}

}  // namespace
}  // namespace raftly::client
