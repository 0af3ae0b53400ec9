// Tests how an HttpServer shares limited resources, such as connections and memory, among its clients. When a resource
// runs out, the server must disconnect or refuse the client that uses the most.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "server/http/engine/http_server.h"
#include "server/http/response_stream.h"
#include "server/http/router.h"
#include "tests/server/http/raw_client.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using namespace std::chrono_literals;

class HttpLimits : public ::testing::Test {
 protected:
  using Client = std::unique_ptr<RawClient>;
  static constexpr size_t kMiB = size_t{1} << 20;
  // The addresses of two clients.
  static constexpr char kGreedy[] = "127.0.0.2";
  static constexpr char kModest[] = "127.0.0.3";

  // Lets tests act as different clients: a request for "/path?alice" counts as coming from the client "alice".
  class NamingRouter : public Router {
    std::string_view CallerName(const HttpRequest& request) const override { return request.query(); }
  };
  class SilentStream : public ResponseStream {
    void Begin(std::weak_ptr<ResponseSink>) override {}
    ReadResult Next(std::string&) override { return ReadResult::kPending; }
  };

  HttpLimits() {
    router_.Add("GET", "/empty", NonBlocking([](const HttpRequest&) { return HttpResponse(); }));
    router_.Add("GET", "/static",
                NonBlocking([this](const HttpRequest&) { return HttpResponse{.static_body = file_}; }));
    router_.Add("GET", "/copy", NonBlocking([this](const HttpRequest&) { return HttpResponse{.body = file_}; }));
    router_.Add("GET", "/stream", NonBlocking([](const HttpRequest&) {
                  return HttpResponse{.stream = std::make_shared<SilentStream>(), .limited_stream = true};
                }));
  }
  void Start(HttpServerConfig config) {
    config.listen = {"127.0.0.1", 0};
    config.event_loops = 1;
    config.idle_timeout = config.write_timeout = 1h;
    http_ = std::make_unique<HttpServer>(config, router_);
    ASSERT_TRUE(http_->Bind().ok());
    ASSERT_TRUE(http_->Start().ok());
  }
  Client Connect(const char* from) const { return std::make_unique<RawClient>(http_->port(), 4096, from); }
  static std::string Head(const std::string& target, size_t body_bytes, const std::string& headers = "") {
    return absl::StrCat("GET ", target, " HTTP/1.1\r\nHost: x\r\n", headers, "Content-Length: ", body_bytes,
                        "\r\n\r\n");
  }
  // Sends `bytes` and returns the status of the response, or 0 if the connection has ended.
  static int Exchange(const Client& client, const std::string& bytes) {
    client->TrySend(bytes);
    const std::string head = client->Until("\r\n\r\n");
    return head.empty() ? 0 : std::stoi(head.substr(9, 3));
  }
  static int Status(const Client& client, const std::string& target, size_t body_bytes = 0) {
    return Exchange(client, Head(target, body_bytes) + std::string(body_bytes, 'x'));
  }
  // Opens `count` connections, each with a successful request.
  std::vector<Client> Open(size_t count, const char* from, const std::string& target, size_t body_bytes = 0) const {
    std::vector<Client> clients(count);
    for (Client& client : clients) {
      client = Connect(from);
      EXPECT_EQ(Status(client, target, body_bytes), 200);
    }
    return clients;
  }
  static bool ReceivesWholeFile(const Client& client) { return client->Until("end\n").ends_with("end\n"); }

  const std::string file_ = std::string(kMiB, '#') + "end\n";
  NamingRouter router_;
  std::unique_ptr<HttpServer> http_;
};

TEST_F(HttpLimits, AddressWithMostStreamsYieldsUntilSharesAreEqual) {
  Start({.max_limited_streams = 4});
  const auto greedy = Open(4, kGreedy, "/stream");
  EXPECT_EQ(Status(Connect(kGreedy), "/stream"), 503);
  const auto modest = Open(2, kModest, "/stream");
  EXPECT_TRUE(greedy[0]->AwaitEnd());
  EXPECT_TRUE(greedy[1]->AwaitEnd());
  EXPECT_EQ(Status(Connect(kModest), "/stream"), 503);
  EXPECT_EQ(Status(Connect(kGreedy), "/stream"), 503);
}

TEST_F(HttpLimits, NamedCallersCountByNameAndNotByAddress) {
  Start({.max_limited_streams = 2});
  const auto alice = Open(2, kGreedy, "/stream?alice");
  EXPECT_EQ(Status(Connect(kModest), "/stream?alice"), 503);
  EXPECT_EQ(Status(Connect(kGreedy), "/stream?bob"), 200);
  EXPECT_TRUE(alice[0]->AwaitEnd());
}

TEST_F(HttpLimits, ClientWithMostConnectionsYieldsEvenIfAllAreBusy) {
  Start({.max_connections = 4});
  const auto greedy = Open(4, kGreedy, "/stream");
  EXPECT_EQ(Status(Connect(kModest), "/empty"), 200);
  EXPECT_TRUE(greedy[0]->AwaitEnd());
}

TEST_F(HttpLimits, FloodOfConnectionsSparesIdleConnectionOfAnotherClient) {
  Start({.max_connections = 6, .reserved_connections = 2});
  const auto modest = Open(1, kModest, "/empty");
  std::vector<Client> flood(50);
  for (Client& client : flood) client = Connect(kGreedy);
  EXPECT_EQ(Status(Connect(kModest), "/empty"), 200);
  EXPECT_EQ(Status(modest[0], "/empty"), 200);
}

TEST_F(HttpLimits, StaticBodiesAreNotCopiedForSlowReaders) {
  Start({.max_memory_bytes = 2 * kMiB});
  for (const Client& client : Open(10, kGreedy, "/static")) EXPECT_TRUE(ReceivesWholeFile(client));
}

TEST_F(HttpLimits, ClientWithMostUnreadResponsesYields) {
  Start({.max_memory_bytes = 4 * kMiB});
  const auto modest = Open(1, kModest, "/copy");
  const auto greedy = Open(6, kGreedy, "/copy");
  ASSERT_EQ(Status(Connect(kModest), "/empty"), 200);
  EXPECT_TRUE(ReceivesWholeFile(modest[0]));
  EXPECT_EQ(std::count_if(greedy.begin(), greedy.end(), ReceivesWholeFile), 2);
}

TEST_F(HttpLimits, ClientWithMostUnfinishedBodiesYields) {
  Start({.max_memory_bytes = 4 * kMiB, .request_timeout = 1h});
  std::vector<Client> greedy(3);
  for (Client& client : greedy) {
    client = Connect(kGreedy);
    ASSERT_EQ(Exchange(client, Head("/empty", kMiB, "Expect: 100-continue\r\n")), 100);
  }
  EXPECT_EQ(Status(Connect(kModest), "/empty", kMiB), 200);
  EXPECT_THAT(greedy[0]->Rest(), HasSubstr("HTTP/1.1 503"));
}

TEST_F(HttpLimits, RequestThatDoesNotFitIntoMemoryGets503) {
  Start({.max_memory_bytes = 40'000});
  EXPECT_EQ(Status(Connect(kGreedy), "/empty", 50'000), 503);
  EXPECT_EQ(Exchange(Connect(kGreedy), "GET /" + std::string(50'000, 'x')), 503) << "an unfinished line counts too";
  EXPECT_EQ(Status(Connect(kGreedy), "/empty", 10'000), 200);
}

TEST_F(HttpLimits, IdleConnectionsCountTowardsMemory) {
  Start({.max_memory_bytes = 40'000});
  // Four connections fit. They need not be the newest: the server closes the largest one first, and that can be the one
  // whose request it has just answered. A connection that is closing may still answer one request.
  const auto clients = Open(20, kGreedy, "/empty");
  for (const Client& client : clients) Status(client, "/empty");
  const auto is_open = [](const Client& client) { return Status(client, "/empty") == 200; };
  EXPECT_EQ(std::count_if(clients.begin(), clients.end(), is_open), 4);
}

TEST_F(HttpLimits, BodyIsFreedWhenResponseOrStreamStarts) {
  Start({.max_memory_bytes = 2 * kMiB});
  const auto idle = Open(3, kGreedy, "/empty", kMiB);
  const auto streams = Open(3, kGreedy, "/stream", kMiB);
  for (const Client& client : idle) EXPECT_EQ(Status(client, "/empty"), 200);
}

TEST_F(HttpLimits, UncountedChunkIsTakenFromStreamEvenAtMemoryLimit) {
  struct PreparingStream : SilentStream {
    ReadResult Next(std::string& out) override {
      if (!prepared.exchange(false)) return ReadResult::kPending;
      out = "prepared";
      return ReadResult::kData;
    }
    Time next_wakeup() const override { return Time(); }
    bool has_uncounted_chunk() const override { return prepared; }
    std::atomic<bool> prepared = false;
  };
  const auto stream = std::make_shared<PreparingStream>();
  const auto unanswered = std::make_shared<std::atomic<size_t>>(0);
  router_.Add("GET", "/preparing",
              NonBlocking([stream](const HttpRequest&) { return HttpResponse{.stream = stream}; }));
  router_.Add("GET", "/never", [unanswered](const HttpRequest&, const HttpResponder&) { ++*unanswered; });
  Start({.max_memory_bytes = 20'000});
  auto clients = Open(1, kGreedy, "/preparing");
  // Push the server over its memory limit and keep it there. The handler for /never does not answer, so the server
  // cannot free the memory of these small requests.
  for (size_t i = 0; i < 6; ++i) {
    clients.emplace_back(Connect(kGreedy))->TrySend(Head("/never", 0));
    while (*unanswered == i && !clients.back()->HasData(1ms)) continue;
  }
  stream->prepared = true;
  EXPECT_THAT(clients[0]->Until("prepared"), HasSubstr("prepared"));
}

TEST_F(HttpLimits, HandlersWaitForMemoryAndClientsTakeTurns) {
  std::atomic<size_t> arrived = 0;
  std::optional<HttpResponder> first;
  std::string order;
  router_.Add("GET", "/reserve", [&](const HttpRequest& request, HttpResponder reply) {
    if (reply.TryReserve(2 * kMiB)) {
      EXPECT_FALSE(first) << "only one reservation fits";
      first = std::move(reply);
    } else {
      reply.ContinueWithMemory(2 * kMiB, [&](HttpResponder later) {
        EXPECT_TRUE(later.TryReserve(2 * kMiB)) << "the request has its memory";
        order += request.query();
        later(HttpResponse());
      });
    }
    ++arrived;
  });
  Start({.max_memory_bytes = 4 * kMiB});
  const auto idle = Open(1, kGreedy, "/empty?a");
  std::vector<Client> clients;
  for (const char* sender : {"a", "a", "a", "a", "b", "b"}) {
    clients.emplace_back(Connect(kGreedy))->Send(Head(absl::StrCat("/reserve?", sender), 0));
    while (arrived < clients.size()) clients.back()->HasData(1ms);
  }
  EXPECT_EQ(Status(idle[0], "/empty?a", 100'000), 200) << "other requests neither wait nor lose their connection";
  (*first)(HttpResponse());
  for (const Client& client : clients) EXPECT_THAT(client->Until("\r\n\r\n"), HasSubstr("HTTP/1.1 200"));
  http_->Stop();
  EXPECT_EQ(order, "ababa");
}

TEST_F(HttpLimits, UnreadResponsesDoNotStopHandlersThatNeedMemory) {
  router_.Add("GET", "/reserve", [](const HttpRequest&, HttpResponder reply) {
    reply.ContinueWithMemory(2 * kMiB, [](HttpResponder later) { later(HttpResponse()); });
  });
  Start({.max_memory_bytes = 4 * kMiB});
  const auto greedy = Open(3, kGreedy, "/copy");
  EXPECT_EQ(Status(Connect(kModest), "/reserve"), 200);
}

TEST_F(HttpLimits, ClientsTakeTurnsOnWorkerThreads) {
  std::atomic<size_t> submitted = 0;
  std::shared_future<void> may_run;
  std::string order;
  const auto handler = [&](const HttpRequest& request, HttpResponder reply) {
    auto task = [&](HttpResponder later) {
      may_run.wait();
      order += request.query();
      later(HttpResponse());
    };
    request.path() == "/background" ? reply.ContinueInBackground(task) : reply.ContinueOnWorker(task);
    ++submitted;
  };
  const std::vector<std::string> paths = {"/background", "/blocking"};
  for (const std::string& path : paths) router_.Add("GET", path, handler);
  for (const std::string& path : paths) {
    std::promise<void> release;
    may_run = release.get_future();
    submitted = 0;
    order.clear();
    Start({.max_threads = 1});
    std::vector<Client> clients;
    for (const char* sender : {"?a", "?a", "?a", "?b", "?b"}) {
      clients.emplace_back(Connect(kGreedy))->Send(Head(path + sender, 0));
      while (submitted < clients.size() && !clients.back()->HasData(1ms)) continue;
    }
    release.set_value();
    for (const Client& client : clients) EXPECT_THAT(client->Until("\r\n\r\n"), HasSubstr("HTTP/1.1 200"));
    http_->Stop();
    EXPECT_EQ(order, "ababa") << path;
  }
}

TEST_F(HttpLimits, UploadThatMakesProgressOutlastsRequestTimeout) {
  // The upload keeps sending bytes, so it must not time out. But if the test machine stalls, the bytes stop and a
  // timeout is correct. The test therefore retries with longer timeouts. This hides no bug: a server that times out
  // active uploads fails every attempt.
  int status = 0;
  for (auto timeout = 1s; timeout <= 64s && status != 200; timeout *= 4) {
    Start({.request_timeout = timeout});
    const Client upload = Connect(kModest);
    ASSERT_EQ(Exchange(upload, Head("/empty", kMiB, "Expect: 100-continue\r\n")), 100);
    // The upload must last longer than the server's request timeout. To know when it has, start a second client that
    // never finishes its request. Keep uploading until that client gets HTTP 408 (Request Timeout).
    const Client endless_head = Connect(kGreedy);
    size_t sent = 0;
    for (const Time limit = SteadyNow() + timeout + 60s; !endless_head->HasData(20ms) && SteadyNow() < limit; ++sent) {
      endless_head->TrySend("G");
      upload->TrySend("x");
    }
    ASSERT_TRUE(endless_head->HasData(0ms));
    status = Exchange(upload, std::string(kMiB - sent, 'x'));
    EXPECT_THAT(endless_head->Rest(), HasSubstr("HTTP/1.1 408"));
  }
  EXPECT_EQ(status, 200);
}

}  // namespace
}  // namespace raftly
