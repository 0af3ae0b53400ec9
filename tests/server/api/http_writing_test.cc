// Tests how the server writes ordinary and streamed responses, especially to clients that read slowly or not at all.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "server/api/access/request_filter.h"
#include "server/api/cluster/fan_out.h"
#include "server/api/event_api.h"
#include "server/api/events/cluster_watcher.h"
#include "server/api/events/event_log.h"
#include "server/http/engine/http_server.h"
#include "server/http/response_stream.h"
#include "tests/server/api/fixed_members.h"
#include "tests/server/http/raw_client.h"

namespace raftly {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;
using namespace std::chrono_literals;

constexpr size_t kMiB = size_t{1} << 20;
// A response of this size is too large for the socket buffers of a local connection.
constexpr size_t kTooMuch = 32 * kMiB;
// Size of a slow client's socket receive buffer. It is small, so that the server has to hold most of a response.
constexpr int kSmallBuffer = 4096;

std::string Get(const std::string& path) { return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n"; }

size_t Threads() {
  return static_cast<size_t>(std::distance(std::filesystem::directory_iterator("/proc/self/task"), {}));
}

// The content of a response stream. The test appends to it, and every client of the stream gets all of it.
class Script {
 public:
  void AppendContent(const std::string& words) {
    MutexLock lock(mutex_);
    content_ += words;
    WakeAll();
  }
  void End() {
    MutexLock lock(mutex_);
    ended_ = true;
    WakeAll();
  }
  bool AwaitClients(size_t n) {
    MutexLock lock(mutex_);
    const auto limit = std::chrono::steady_clock::now() + 60s;
    while (clients_ != n && changed_.WaitUntil(mutex_, limit)) {
    }
    return clients_ == n;
  }
  size_t max_buffered() {
    MutexLock lock(mutex_);
    return max_buffered_;
  }
  std::shared_ptr<ResponseStream> NewSource(bool ends_on_half_close = true) {
    return std::make_shared<Source>(*this, ends_on_half_close);
  }

 private:
  class Source : public ResponseStream {
   public:
    Source(Script& script, bool ends_on_half_close) : script_(script), ends_with_client_(ends_on_half_close) {}
    ~Source() override { script_.Leave(at_); }
    void Begin(std::weak_ptr<ResponseSink> sink) override { script_.Begin(std::move(sink)); }
    ReadResult Next(std::string& out) override { return script_.Next(at_, out); }
    bool ends_on_half_close() const override { return ends_with_client_; }

   private:
    Script& script_;
    const bool ends_with_client_;
    size_t at_ = 0;
  };

  void Add(int clients) {
    MutexLock lock(mutex_);
    clients_ += static_cast<size_t>(clients);
    changed_.NotifyAll();
  }
  void Leave(size_t given) {
    Add(-1);
    MutexLock lock(mutex_);
    given_ -= given;
  }
  void Begin(std::weak_ptr<ResponseSink> sink) {
    Add(1);
    MutexLock lock(mutex_);
    sinks_.push_back(std::move(sink));
  }
  ResponseStream::ReadResult Next(size_t& at, std::string& out) {
    MutexLock lock(mutex_);
    if (at == content_.size()) return ended_ ? ResponseStream::ReadResult::kEnd : ResponseStream::ReadResult::kPending;
    out += content_.substr(at, kMiB);
    at += out.size();
    given_ += out.size();
    max_buffered_ = std::max(max_buffered_, given_);
    return ResponseStream::ReadResult::kData;
  }
  void WakeAll() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    for (const auto& one : sinks_) {
      if (const auto sink = one.lock()) sink->Wake();
    }
  }

  Mutex mutex_;
  CondVar changed_;
  std::string content_ ABSL_GUARDED_BY(mutex_);
  bool ended_ ABSL_GUARDED_BY(mutex_) = false;
  size_t clients_ ABSL_GUARDED_BY(mutex_) = 0;
  // Bytes given to the server to send, summed over all connected clients.
  size_t given_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t max_buffered_ ABSL_GUARDED_BY(mutex_) = 0;
  std::vector<std::weak_ptr<ResponseSink>> sinks_ ABSL_GUARDED_BY(mutex_);
};

// The server in these tests has a single I/O thread, so a client that blocked it would delay all other clients.
class HttpWriting : public ::testing::Test {
 protected:
  HttpWriting() {
    const auto large = [](size_t bytes) {
      return NonBlocking([bytes](const HttpRequest&) { return HttpResponse{.body = std::string(bytes, '#')}; });
    };
    router_.Add("GET", "/mib", large(kMiB));
    router_.Add("GET", "/large", large(kTooMuch));
    router_.Add("GET", "/small", NonBlocking([](const HttpRequest&) { return HttpResponse{.body = "\"small\""}; }));
    const auto stream = [this](bool ends_on_half_close) {
      return NonBlocking([this, ends_on_half_close](const HttpRequest&) {
        return HttpResponse{.content_type = "text/plain", .stream = script_.NewSource(ends_on_half_close)};
      });
    };
    router_.Add("GET", "/stream", stream(true));
    router_.Add("GET", "/file", stream(false));
  }
  ~HttpWriting() override { http_.reset(); }

  void Start(HttpServerConfig config = {}) {
    config.listen = {"127.0.0.1", 0};
    config.headers = {{"Raftly-Node", "node1"}};
    config.event_loops = 1;
    // On a busy machine, a slow client can wait for longer than the default timeout until the test reads from it.
    if (config.write_timeout == HttpServerConfig().write_timeout) config.write_timeout = 1h;
    http_ = std::make_unique<HttpServer>(config, request_filter_);
    ASSERT_TRUE(http_->Bind().ok());
    ASSERT_TRUE(http_->Start().ok());
  }
  std::unique_ptr<RawClient> Client(const std::string& request) {
    auto client = std::make_unique<RawClient>(http_->port(), kSmallBuffer);
    client->Send(request);
    return client;
  }
  bool Serves() { return Client(Get("/small"))->Until("small").find("200 OK") != std::string::npos; }

  Script script_;
  Router router_;
  RequestFilter request_filter_{router_};
  std::unique_ptr<HttpServer> http_;
};

size_t Hashes(const std::string& text) { return static_cast<size_t>(std::count(text.begin(), text.end(), '#')); }

TEST_F(HttpWriting, SlowReadersDoNotDelayOtherClients) {
  Start({.max_threads = 1, .max_queued_requests = 0});
  std::vector<std::unique_ptr<RawClient>> slow;
  slow.reserve(20);
  for (int i = 0; i < 20; ++i) slow.push_back(Client(Get("/mib")));
  std::vector<size_t> taken;
  taken.reserve(slow.size());
  // Wait until each slow client has received the start of its response.
  for (const auto& client : slow) taken.push_back(Hashes(client->Until("#")));
  for (int i = 0; i < 100; ++i) ASSERT_TRUE(Serves());
  for (size_t i = 0; i < slow.size(); ++i) EXPECT_EQ(taken[i] + Hashes(slow[i]->Until("#\n")), kMiB);
}

TEST_F(HttpWriting, RequestsPipelinedAfterLargeResponseAreAnswered) {
  Start();
  const auto client = Client(Get("/large") + Get("/small") + Get("/mib") + Get("/small"));
  ASSERT_TRUE(Serves());
  client->ShutdownWrite();
  const std::string all = client->Rest();
  EXPECT_EQ(Hashes(all), kTooMuch + kMiB);
  const size_t first = all.find("small");
  EXPECT_EQ(Hashes(all.substr(0, first)), kTooMuch);
  EXPECT_THAT(all, EndsWith("\"small\"\n"));
  EXPECT_NE(all.rfind("small"), first);
}

TEST_F(HttpWriting, ClientThatDoesNotReadResponseIsDisconnected) {
  Start({.write_timeout = 1ms});
  const auto slow = Client(Get("/large"));
  slow->Until("#");
  ASSERT_TRUE(http_->Drain(SteadyNow() + 60s));
  EXPECT_LT(Hashes(slow->Rest()), kTooMuch);
}

TEST_F(HttpWriting, TotalSizeOfUnsentResponsesIsLimited) {
  Start({.max_memory_bytes = kTooMuch + kMiB});
  const auto slowest = Client(Get("/large"));
  ASSERT_TRUE(Serves());
  const auto other = Client(Get("/large"));
  EXPECT_EQ(Hashes(other->Until("#\n")), kTooMuch);
  EXPECT_LT(Hashes(slowest->Rest()), kTooMuch);
}

// The limit on unsent bytes must hold even if all streams get data at once, before the server can disconnect any slow
// client.
TEST_F(HttpWriting, TotalSizeIsLimitedIfManyStreamsHaveDataAtOnce) {
  Start({.max_memory_bytes = 4 * kMiB, .write_timeout = 100ms});
  std::vector<std::unique_ptr<RawClient>> idle_clients;
  idle_clients.reserve(16);
  for (int i = 0; i < 16; ++i) idle_clients.push_back(Client(Get("/stream")));
  ASSERT_TRUE(script_.AwaitClients(idle_clients.size()));
  script_.AppendContent(std::string(kMiB, '#'));
  ASSERT_TRUE(Serves());
  // The server's limit is 4 MiB, but allow 8 MiB for two reasons. The server may exceed its limit by one chunk. And
  // max_buffered() includes streams that are being closed, which the server no longer counts.
  EXPECT_LE(script_.max_buffered(), 8 * kMiB);
  EXPECT_TRUE(script_.AwaitClients(0)) << "all streams must be closed in the end";
  EXPECT_LE(script_.max_buffered(), 8 * kMiB);
}

TEST_F(HttpWriting, DrainWaitsForSlowReaderButStopDoesNot) {
  Start();
  const auto first = Client(Get("/large"));
  first->Until("#");
  EXPECT_FALSE(http_->Drain(SteadyNow()));
  // Read the response on another thread, because Drain blocks this thread until the response has been sent.
  std::string rest;
  std::thread reader([&] { rest = first->Rest(); });
  EXPECT_TRUE(http_->Drain(SteadyNow() + 60s));
  reader.join();
  EXPECT_GE(Hashes(rest), kTooMuch - kMiB);
  EXPECT_THAT(rest, EndsWith("#\n"));

  Start();
  const auto second = Client(Get("/large"));
  second->Until("#");
  http_->Stop();
  EXPECT_LT(Hashes(second->Rest()), kTooMuch);
}

TEST_F(HttpWriting, StreamIsSentAsDataBecomesAvailable) {
  Start();
  const auto client = Client(Get("/stream"));
  EXPECT_THAT(client->Until("\r\n\r\n"), HasSubstr("\r\nTransfer-Encoding: chunked\r\n"));
  for (const std::string words : {"one", "two", "six"}) {
    script_.AppendContent(words);
    EXPECT_EQ(client->Until(words + "\r\n"), "3\r\n" + words + "\r\n");
  }
  script_.AppendContent(std::string(kTooMuch, '#'));
  script_.End();
  EXPECT_EQ(Hashes(client->Rest()), kTooMuch);
  EXPECT_TRUE(script_.AwaitClients(0));
}

TEST_F(HttpWriting, StreamIsNotChunkedForHttp10) {
  Start();
  script_.AppendContent("words");
  script_.End();
  EXPECT_THAT(Client("GET /stream HTTP/1.0\r\n\r\n")->Rest(),
              AllOf(Not(HasSubstr("chunked")), EndsWith("\r\n\r\nwords")));
}

TEST_F(HttpWriting, HeadRequestForStreamGetsHeadersOnly) {
  Start();
  const auto client = Client("HEAD /stream HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_THAT(client->Rest(), AllOf(HasSubstr("200 OK"), Not(HasSubstr("Content-Length")), EndsWith("\r\n\r\n")));
}

TEST_F(HttpWriting, StreamEndsIfClientDoesNotRead) {
  Start({.write_timeout = 1ms});
  const auto stalled = Client(Get("/stream"));
  const auto other = Client(Get("/small"));
  EXPECT_THAT(other->Until("small"), HasSubstr("200 OK"));
  ASSERT_TRUE(script_.AwaitClients(1));
  script_.AppendContent(std::string(kTooMuch, '#'));
  EXPECT_TRUE(script_.AwaitClients(0));
  EXPECT_LT(Hashes(stalled->Rest()), kTooMuch);
  EXPECT_TRUE(Serves());
}

TEST_F(HttpWriting, HalfCloseEndsEventStreamButNotFileDownload) {
  Start();
  const auto stream = Client(Get("/stream"));
  const auto file = Client(Get("/file"));
  ASSERT_TRUE(script_.AwaitClients(2));
  stream->ShutdownWrite();
  file->ShutdownWrite();
  ASSERT_TRUE(script_.AwaitClients(1));
  script_.AppendContent("words");
  script_.End();
  EXPECT_THAT(stream->Rest(), Not(HasSubstr("words")));
  EXPECT_THAT(file->Rest(), EndsWith("words\r\n0\r\n\r\n"));
}

TEST_F(HttpWriting, HalfClosedClientGetsResponseHeadOfStream) {
  Start();
  for (int i = 0; i < 20; ++i) {
    const auto client = Client(Get("/stream"));
    client->ShutdownWrite();
    EXPECT_THAT(client->Rest(), HasSubstr("200 OK"));
  }
}

TEST_F(HttpWriting, StreamsUseNoThreads) {
  Start();
  ASSERT_TRUE(Serves());
  const size_t before = Threads();
  std::vector<std::unique_ptr<RawClient>> streams;
  streams.reserve(600);
  for (int i = 0; i < 600; ++i) streams.push_back(Client(Get("/stream")));
  ASSERT_TRUE(script_.AwaitClients(600));
  EXPECT_EQ(Threads(), before);
  script_.AppendContent("news");
  for (const auto& stream : streams) EXPECT_THAT(stream->Until("news"), HasSubstr("news"));
  EXPECT_EQ(Threads(), before);
  EXPECT_FALSE(http_->Drain(SteadyNow()));
  script_.End();
  EXPECT_TRUE(http_->Drain(SteadyNow() + 60s));
}

TEST_F(HttpWriting, StopEndsStreams) {
  Start();
  const auto client = Client(Get("/stream"));
  ASSERT_TRUE(script_.AwaitClients(1));
  http_->Stop();
  EXPECT_TRUE(script_.AwaitClients(0));
  script_.AppendContent("too late");
  EXPECT_THAT(client->Rest(), Not(HasSubstr("late")));
}

// Downloads two backups. The first must arrive completely, although the client reads slowly. The second must be cut
// off, because a simulated disk read fails halfway.
TEST_F(HttpWriting, BackupIsCompleteForSlowReaderAndTruncatedOnReadError) {
  const auto backup = [](bool whole) {
    return NonBlocking([whole](const HttpRequest&) {
      HttpResponse response{.content_type = "application/octet-stream"};
      response.stream = ReadAhead([whole, left = kTooMuch]() mutable -> absl::StatusOr<std::string> {
        if (!whole && left < kTooMuch / 2) return absl::DataLossError("broken");
        const size_t size = std::min(left, kMiB);
        left -= size;
        return std::string(size, '#');
      });
      return response;
    });
  };
  router_.Add("GET", "/backup", backup(true));
  router_.Add("GET", "/broken", backup(false));
  Start({.max_threads = 1});
  const auto slow = Client(Get("/backup"));
  const auto broken = Client(Get("/broken"));
  slow->Until("#");
  ASSERT_TRUE(Serves());
  const std::string part = broken->Rest();
  EXPECT_THAT(part, HasSubstr("200 OK"));
  EXPECT_LT(Hashes(part), kTooMuch);
  EXPECT_TRUE(part.ends_with("#\r\n")) << "the chunk that marks the end must be missing";
  const std::string rest = slow->Rest();
  EXPECT_GE(Hashes(rest), kTooMuch - kMiB);
  EXPECT_TRUE(rest.ends_with("#\r\n0\r\n\r\n"));
}

class EventStreams : public ::testing::Test {
 protected:
  class Nobody : public PeerClientInterface {
   public:
    PeerResponse Call(const NodeId&, const HttpRequest&, std::chrono::milliseconds) override { return {}; }
  };

  EventStreams() {
    RegisterEventApi(router_, watcher_, events_);
    EXPECT_TRUE(http_.Bind().ok());
    EXPECT_TRUE(http_.Start().ok());
  }

  Nobody peers_;
  FanOut fan_out_{"node1", Nodes({"node1"}), [](const HttpRequest&) { return HttpResponse(); }, peers_};
  EventLog events_{"e"};
  ClusterWatcher watcher_{fan_out_, events_};
  Router router_;
  RequestFilter request_filter_{router_};
  HttpServer http_{{.listen = {"127.0.0.1", 0}, .headers = {{"Raftly-Node", "node1"}}}, request_filter_};
};

TEST_F(EventStreams, SendNewEventsAndResumeAfterLastEventId) {
  const RawClient client(http_.port());
  client.Send(Get("/api/events"));
  EXPECT_THAT(client.Until("retry: 1000\n\n"), HasSubstr("Content-Type: text/event-stream"));
  events_.AddChange({.type = "term_change", .data = "1"});
  EXPECT_THAT(client.Until("\n\n"), HasSubstr("id: e-1\n"));
  events_.AddChange({.type = "term_change", .data = "2"});
  EXPECT_THAT(client.Until("\n\n"), HasSubstr("id: e-2\n"));
  const RawClient again(http_.port());
  again.Send("GET /api/events HTTP/1.1\r\nHost: x\r\nLast-Event-ID: e-1\r\n\r\n");
  EXPECT_THAT(again.Until("id: e-2\n"), Not(HasSubstr("id: e-1\n")));
}

TEST_F(EventStreams, SendKeepAliveWhenIdle) {
  const RawClient client(http_.port());
  client.Send(Get("/api/events"));
  EXPECT_THAT(client.Until(": keep-alive\n\n"), HasSubstr("retry: 1000\n\n\r\ne\r\n: keep-alive\n\n"));
}

TEST_F(EventStreams, EndWhenClientDisconnectsOrLogStops) {
  {
    const RawClient gone(http_.port());
    gone.Send(Get("/api/events"));
    gone.Until("retry");
    EXPECT_EQ(watcher_.streams(), 1u);
  }
  const RawClient stays(http_.port());
  stays.Send(Get("/api/events"));
  stays.Until("retry: 1000\n\n");
  for (const auto limit = SteadyNow() + 60s; watcher_.streams() > 1 && SteadyNow() < limit;) std::this_thread::yield();
  EXPECT_EQ(watcher_.streams(), 1u);
  events_.Stop();
  EXPECT_EQ(stays.Rest(), "0\r\n\r\n");
  EXPECT_TRUE(http_.Drain(SteadyNow() + 60s));
  EXPECT_EQ(watcher_.streams(), 0u);
}

}  // namespace
}  // namespace raftly
