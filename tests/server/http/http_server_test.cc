// Tests how HttpServer manages connections, threads and limits. The test decides when the handlers respond.
#include "server/http/engine/http_server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "server/http/engine/fd_limit.h"
#include "server/http/router.h"
#include "tests/server/http/raw_client.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using namespace std::chrono_literals;

constexpr char kAsk[] = "GET /prompt HTTP/1.1\r\nHost: x\r\n\r\n";
constexpr char kWait[] = "GET /blocking HTTP/1.1\r\nHost: x\r\n\r\n";

class HttpServerTest : public ::testing::Test {
 protected:
  HttpServerTest() {
    const auto blocking = [this](const HttpRequest& request) {
      MutexLock lock(mutex_);
      ++blocking_;
      changed_.NotifyAll();
      while (held_blocking_ && !released_) changed_.Wait(mutex_);
      return HttpResponse{.body = "waited " + request.target};
    };
    for (const char* method : {"GET", "POST"}) router_.Add(method, "/blocking", Blocking(blocking), {.body = true});
    router_.Add("GET", "/prompt", [this, blocking](const HttpRequest& request, HttpResponder reply) {
      MutexLock lock(mutex_);
      replies_.push_back({std::move(reply), [blocking, &request] { return blocking(request); }});
      changed_.NotifyAll();
    });
  }
  ~HttpServerTest() override { Release(); }

  void Start(HttpServerConfig config = {}) {
    config.listen = {"127.0.0.1", 0};
    config.headers = {{"Raftly-Node", "node1"}};
    config.write_timeout = 1h;
    http_ = std::make_unique<HttpServer>(config, router_);
    ASSERT_TRUE(http_->Bind().ok());
    ASSERT_TRUE(http_->Start().ok());
  }
  int port() const { return http_->port(); }

  // Waits until the handler of /prompt has received `n` requests that it has not answered yet.
  void AwaitPrompt(size_t n) {
    MutexLock lock(mutex_);
    const auto limit = std::chrono::steady_clock::now() + 60s;
    while (replies_.size() < n && changed_.WaitUntil(mutex_, limit)) {
    }
    ASSERT_EQ(replies_.size(), n);
  }
  void AwaitBlocking(int n) {
    MutexLock lock(mutex_);
    const auto limit = std::chrono::steady_clock::now() + 60s;
    while (blocking_ < n && changed_.WaitUntil(mutex_, limit)) {
    }
    ASSERT_EQ(blocking_, n);
  }
  void ReplyFromWorker() { Reply(std::nullopt); }
  void Reply(const std::optional<HttpResponse>& answer) {
    std::vector<Asked> all;
    {
      MutexLock lock(mutex_);
      all.swap(replies_);
    }
    for (Asked& asked : all) {
      if (answer) {
        asked.reply(*answer);
      } else {
        asked.reply.RunOnWorker(std::move(asked.otherwise));
      }
    }
  }
  void Release() {
    MutexLock lock(mutex_);
    released_ = true;
    changed_.NotifyAll();
  }

  Mutex mutex_;
  CondVar changed_;
  struct Asked {
    HttpResponder reply;
    ResponseFactory otherwise = {};
  };
  std::vector<Asked> replies_ ABSL_GUARDED_BY(mutex_);
  int blocking_ ABSL_GUARDED_BY(mutex_) = 0;
  bool held_blocking_ ABSL_GUARDED_BY(mutex_) = false;
  bool released_ ABSL_GUARDED_BY(mutex_) = false;
  Router router_;
  std::unique_ptr<HttpServer> http_;
};

TEST_F(HttpServerTest, PendingRequestsUseNoWorkerThread) {
  Start({.max_threads = 1, .max_queued_requests = 0});
  std::vector<std::unique_ptr<RawClient>> clients;
  for (int i = 0; i < 100; ++i) {
    clients.push_back(std::make_unique<RawClient>(port()));
    clients.back()->Send(kAsk);
  }
  AwaitPrompt(100);
  const RawClient other(port());
  other.Send(kWait);
  EXPECT_THAT(other.Until("waited /blocking"), HasSubstr("200 OK"));
  Reply(HttpResponse{.body = "\"there\""});
  for (const auto& client : clients) EXPECT_THAT(client->Until("there"), HasSubstr("200 OK"));
}

// Tests body sizes below and above 16 KiB, because an earlier version of the server treated larger bodies differently.
TEST_F(HttpServerTest, PendingRequestsWithLargeBodiesUseNoWorkerThread) {
  std::vector<std::string> seen;
  router_.Add("PUT", "/prompt",
              [&](const HttpRequest& request, HttpResponder reply) {
                MutexLock lock(mutex_);
                seen.push_back(std::to_string(request.body.size()));
                replies_.push_back({std::move(reply)});
                changed_.NotifyAll();
              },
              {.body = true});
  Start({.max_threads = 1});
  std::vector<std::unique_ptr<RawClient>> clients;
  for (const size_t size : {15'000, 17'000, 65'536, 65'537, 1'000'000, 6'000'000}) {
    for (int i = 0; i < 3; ++i) {
      clients.push_back(std::make_unique<RawClient>(port()));
      clients.back()->Send("PUT /prompt HTTP/1.1\r\nHost: x\r\nContent-Length: " + std::to_string(size) + "\r\n\r\n");
      clients.back()->Send(std::string(size, 'x'));
      AwaitPrompt(clients.size());
      EXPECT_EQ(seen.back(), std::to_string(size));
    }
  }
  Reply(HttpResponse{.body = "\"there\""});
  for (const auto& client : clients) EXPECT_THAT(client->Until("there"), HasSubstr("200 OK"));
}

TEST_F(HttpServerTest, BlockingResponsesAreMadeOnWorkerThread) {
  Start();
  const RawClient client(port());
  client.Send(kAsk);
  AwaitPrompt(1);
  ReplyFromWorker();
  EXPECT_THAT(client.Until("waited /prompt"), HasSubstr("200 OK"));
  client.Send(kWait);
  EXPECT_THAT(client.Until("waited /blocking"), HasSubstr("200 OK"));
}

TEST_F(HttpServerTest, RequestMayArriveInChunks) {
  Start();
  const RawClient client(port());
  for (const char c : std::string(kWait)) client.Send(std::string(1, c));
  EXPECT_THAT(client.Until("waited /blocking"), HasSubstr("200 OK"));
  client.Send("GET /prompt HTTP/1.1\r\nHost: x\r\n");
  client.Send("\r\n");
  AwaitPrompt(1);
  Reply(HttpResponse{.body = "\"there\""});
  EXPECT_THAT(client.Until("there"), HasSubstr("200 OK"));
}

TEST_F(HttpServerTest, IncompleteRequestGets400AfterHalfClose) {
  Start();
  const RawClient client(port());
  client.Send("PUT /prompt HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n12345");
  client.ShutdownWrite();
  EXPECT_THAT(client.Rest(), HasSubstr("HTTP/1.1 400"));
}

TEST_F(HttpServerTest, IncompleteRequestGets408AfterTimeout) {
  Start({.request_timeout = 1ms});
  for (const char* half : {"GET /pro", "GET /prompt HTTP/1.1\r\nHost: x\r\nX-Slow: ",
                           "PUT /prompt HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n12345"}) {
    const RawClient client(port());
    client.Send(half);
    EXPECT_THAT(client.Rest(), HasSubstr("HTTP/1.1 408 Request Timeout\r\n")) << half;
  }
}

TEST_F(HttpServerTest, IncompleteRequestsUseNoWorkerThread) {
  {
    MutexLock lock(mutex_);
    held_blocking_ = true;
  }
  Start({.max_threads = 1, .max_queued_requests = 0});
  std::vector<std::unique_ptr<RawClient>> halves;
  for (int i = 0; i < 50; ++i) {
    halves.push_back(std::make_unique<RawClient>(port()));
    halves.back()->Send("GET /blocking HTTP/1.1\r\nHost: x\r\n");
    halves.push_back(std::make_unique<RawClient>(port()));
    halves.back()->Send("PUT /blocking HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n12345");
  }
  const RawClient client(port());
  client.Send(kWait);
  AwaitBlocking(1);
  Release();
  EXPECT_THAT(client.Until("waited /blocking"), HasSubstr("200 OK"));
}

TEST_F(HttpServerTest, PriorityRoutesAreServedWhenThreadsAndConnectionsAreExhausted) {
  {
    MutexLock lock(mutex_);
    held_blocking_ = true;
  }
  router_.AddPriority("GET", "/healthz", [](const HttpRequest&) { return HttpResponse{.body = "\"well\""}; });
  Start({.max_connections = 3, .max_threads = 1, .max_queued_requests = 2});
  std::vector<std::unique_ptr<RawClient>> blocked;
  for (int i = 0; i < 3; ++i) {
    blocked.push_back(std::make_unique<RawClient>(port()));
    blocked.back()->Send(kWait);
  }
  AwaitBlocking(1);
  const RawClient health(port());
  for (const char* method : {"GET", "HEAD"}) {
    health.Send(std::string(method) + " /healthz HTTP/1.1\r\nHost: x\r\n\r\n");
    EXPECT_THAT(health.Until("\r\n\r\n"), HasSubstr("200 OK"));
  }
  health.Send(kWait);
  EXPECT_THAT(health.Rest(), HasSubstr(R"({"error":"too many connections"})"));
  Release();
  for (const auto& client : blocked) EXPECT_THAT(client->Until("waited /blocking"), HasSubstr("200 OK"));
}

TEST_F(HttpServerTest, IncompleteRequestIsEndedWhenConnectionsAreExhausted) {
  Start({.max_connections = 1, .reserved_connections = 0});
  const RawClient half(port());
  half.Send("GET /prompt HT");
  bool served = false;
  for (const auto limit = std::chrono::steady_clock::now() + 60s;
       !served && std::chrono::steady_clock::now() < limit;) {
    const RawClient next(port());
    next.Send(kWait);
    next.ShutdownWrite();
    served = next.Rest().find("waited") != std::string::npos;
  }
  EXPECT_TRUE(served);
  EXPECT_THAT(half.Rest(), HasSubstr("HTTP/1.1 503"));
}

TEST_F(HttpServerTest, ExpectContinueGets100Continue) {
  Start();
  const RawClient client(port());
  client.Send("PUT /prompt HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\n");
  EXPECT_EQ(client.Until("\r\n\r\n"), "HTTP/1.1 100 Continue\r\n\r\n");
  client.Send("12345");
  EXPECT_THAT(client.Until("}"), HasSubstr("HTTP/1.1 405"));
}

TEST_F(HttpServerTest, ResponseLargerThanSocketBufferIsSentCompletely) {
  Start();
  constexpr size_t kLarge = size_t{32} << 20;
  const RawClient client(port());
  client.Send(std::string(kAsk) + kWait);
  AwaitPrompt(1);
  Reply(HttpResponse{.body = std::string(kLarge, '#')});
  const std::string all = client.Until("waited");
  EXPECT_EQ(static_cast<size_t>(std::count(all.begin(), all.end(), '#')), kLarge);
  EXPECT_THAT(all.substr(all.rfind('#')), HasSubstr("waited /blocking"));
}

TEST_F(HttpServerTest, ConnectionsAboveLimitWait) {
  Start({.max_connections = 2, .reserved_connections = 0});
  const RawClient first(port());
  const RawClient second(port());
  first.Send(kAsk);
  second.Send(kAsk);
  // Wait until both connections are busy, so that the server cannot close one to make room for the third client.
  AwaitPrompt(2);
  const RawClient third(port());
  third.Send(kWait);
  Reply(HttpResponse{.body = "\"there\""});
  EXPECT_THAT(first.Until("there"), HasSubstr("200 OK"));
  EXPECT_THAT(second.Until("there"), HasSubstr("200 OK"));
  EXPECT_THAT(third.Until("waited"), HasSubstr("200 OK")) << "once one of the others is idle or disconnected";
}

TEST_F(HttpServerTest, StopEndsConnectionThatWaitsForFreeSlot) {
  Start({.max_connections = 1, .reserved_connections = 0});
  const RawClient first(port());
  first.Send(kAsk);
  AwaitPrompt(1);
  const RawClient second(port());
  second.Send(kWait);
  http_->Stop();
  EXPECT_EQ(second.Rest(), "");
  Reply(HttpResponse());
}

TEST_F(HttpServerTest, ConnectionLimitFollowsFileDescriptorLimit) {
  Start();
  EXPECT_EQ(http_->max_connections(), DescriptorsForConnections(HttpServerConfig().reserved_connections));
  EXPECT_GE(http_->max_connections(), 16u);
}

TEST_F(HttpServerTest, IdleConnectionIsClosedForNewOne) {
  Start({.max_connections = 1, .reserved_connections = 0});
  const RawClient idle_timeout(port());
  idle_timeout.Send(kWait);
  idle_timeout.Until("waited");
  // Retry until a new client is served. The server closes the first connection to make room.
  bool served = false;
  for (const auto limit = std::chrono::steady_clock::now() + 60s;
       !served && std::chrono::steady_clock::now() < limit;) {
    const RawClient next(port());
    next.Send(kWait);
    next.ShutdownWrite();
    served = next.Rest().find("waited") != std::string::npos;
  }
  EXPECT_TRUE(served);
  EXPECT_EQ(idle_timeout.Rest(), "");
}

TEST_F(HttpServerTest, IdleConnectionIsClosedAfterTimeout) {
  Start({.idle_timeout = 1ms});
  const RawClient client(port());
  EXPECT_EQ(client.Rest(), "");
}

TEST_F(HttpServerTest, RequestIsRejectedWhenQueueIsFull) {
  {
    MutexLock lock(mutex_);
    held_blocking_ = true;
  }
  Start({.max_threads = 1, .max_queued_requests = 0});
  const RawClient first(port());
  first.Send(kWait);
  AwaitBlocking(1);
  const RawClient second(port());
  // The client must get the response even if the server does not read the whole body.
  second.Send("POST /blocking HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n" + std::string(1'000'000, 'x'));
  EXPECT_THAT(second.Until("}"), HasSubstr(R"({"error":"too many requests"})"));
  second.ShutdownWrite();
  EXPECT_EQ(second.Rest(), "");
  Release();
  EXPECT_THAT(first.Until("waited"), HasSubstr("200 OK"));
}

TEST_F(HttpServerTest, DrainWaitsForPendingResponses) {
  Start();
  const RawClient client(port());
  const RawClient idle_timeout(port());
  client.Send(kAsk);
  AwaitPrompt(1);
  const Time now = SteadyNow();
  EXPECT_FALSE(http_->Drain(now));
  EXPECT_EQ(idle_timeout.Rest(), "");
  Reply(HttpResponse{.body = "\"there\""});
  EXPECT_TRUE(http_->Drain(now + 60s));
  const std::string answer = client.Rest();
  EXPECT_THAT(answer, HasSubstr("there"));
  EXPECT_THAT(answer, HasSubstr("\r\nConnection: close\r\n"));
}

TEST_F(HttpServerTest, ResponseAfterStopIsDropped) {
  Start();
  const RawClient client(port());
  client.Send(kAsk);
  AwaitPrompt(1);
  http_->Stop();
  EXPECT_EQ(client.Rest(), "");
  Reply(HttpResponse{.body = "\"late\""});
  http_.reset();
}

TEST_F(HttpServerTest, ClientMayDisconnectBeforeResponse) {
  Start();
  for (int i = 0; i < 20; ++i) {
    {
      const RawClient gone(port());
      gone.Send(kAsk);
      AwaitPrompt(1);
    }
    Reply(HttpResponse{.body = "\"there\""});
  }
  const RawClient client(port());
  client.Send(kAsk);
  AwaitPrompt(1);
  Reply(HttpResponse{.body = "\"there\""});
  EXPECT_THAT(client.Until("there"), HasSubstr("200 OK"));
}

}  // namespace
}  // namespace raftly
