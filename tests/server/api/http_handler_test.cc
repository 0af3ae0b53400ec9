// Tests HTTP handlers and response streams without a socket.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>
#include <sys/resource.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "server/api/kv/kv_api.h"
#include "server/api/kv/watch_api.h"
#include "server/api/log_api.h"
#include "server/http/engine/http_server.h"
#include "server/http/http_handler.h"
#include "server/http/response_stream.h"
#include "server/kv/store/command.h"
#include "tests/server/kv/fake_consensus.h"
#include "tests/support/commands.h"
#include "tests/support/manual_loop.h"

namespace raftly {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// Records the responses of handlers. Blocking tasks are queued until the test calls RunTasks, or rejected if
// `has_threads` is false.
class RecordingSink : public ResponseSink {
 public:
  void Respond(ResponseFactory make) override { answers.push_back(std::move(make)); }
  void RespondFromWorker(ResponseFactory make) override { after_waiting.push_back(std::move(make)); }
  void Wake() override { ++wakes; }
  bool SubmitBlocking(Task task) override {
    if (!has_threads) return false;
    tasks.push_back(std::move(task));
    return true;
  }
  void SubmitBackground(Task task) override { background.push_back(std::move(task)); }
  bool TryReserve(size_t) override { return has_memory; }
  void AwaitMemory(size_t bytes, Task task) override {
    awaited_bytes = bytes;
    has_memory = true;
    task();
  }
  void RunTasks() {
    for (; !tasks.empty(); tasks.pop_front()) tasks.front()();
  }

  std::vector<ResponseFactory> answers;
  std::vector<ResponseFactory> after_waiting;
  std::deque<Task> tasks;
  std::deque<Task> background;
  int wakes = 0;
  bool has_threads = true;
  bool has_memory = true;
  size_t awaited_bytes = 0;
};

class Handlers : public ::testing::Test {
 protected:
  void HandleLocally(const HttpHandler& handler, const HttpRequest& request) { handler(request, HttpResponder(sink_)); }

  const std::shared_ptr<RecordingSink> sink_ = std::make_shared<RecordingSink>();
  const SyncHttpHandler echo_ = [](const HttpRequest& request) { return HttpResponse{.body = request.target}; };
};

TEST_F(Handlers, BlockingHandlersRespondFromWorkerThread) {
  const HttpRequest request{.method = "GET", .target = "/a"};
  const HttpHandler at_once = NonBlocking(echo_);
  const HttpHandler waiting = Blocking(echo_);
  HandleLocally(at_once, request);
  ASSERT_EQ(sink_->answers.size(), 1u);
  EXPECT_EQ(sink_->answers.front()().body, "/a");
  HandleLocally(waiting, request);
  EXPECT_EQ(sink_->answers.size(), 1u);
  ASSERT_EQ(sink_->after_waiting.size(), 1u);
  EXPECT_EQ(sink_->after_waiting.front()().body, "/a");
  EXPECT_EQ(Await(at_once, request).body, "/a");
  EXPECT_EQ(Await(waiting, request).body, "/a");
}

// Returns all chunks that can be read from the stream without waiting.
std::vector<std::string> AvailableChunks(ResponseStream& stream) {
  std::vector<std::string> chunks;
  for (std::string out; stream.Next(out) == ResponseStream::ReadResult::kData; out.clear()) chunks.push_back(out);
  return chunks;
}

// Tests which requests are handled on threads of low priority, where they do not delay other clients.
class BackgroundWork : public Handlers {
 protected:
  BackgroundWork() {
    Elect(leaders_, "node1");
    api_.Register(router_);
    RegisterWatchApi(router_, hub_, service_);
    RegisterLogApi(router_, [this](size_t) {
      return std::pair(Entries{{Index{1}, Term{1}, EntryType::kNormal, Bytes(EncodePut("k", large_))}}, NodeStatus());
    });
    service_.Write({EncodePut("large", large_)}, service_.Now());
  }

  // Handles a request, which must succeed. Returns the number of background tasks that it needed.
  int TasksFor(const std::string& method, const std::string& target, const std::string& body = "") {
    HttpRequest request{.method = method, .target = target, .body = body};
    sink_->answers.clear();
    router_.Handle(request, HttpResponder(sink_));
    sink_->RunTasks();
    int count = 0;
    for (; !sink_->background.empty(); sink_->background.pop_front(), ++count) sink_->background.front()();
    EXPECT_EQ(sink_->answers.at(0)().status, 200) << target;
    return count;
  }

  const std::string large_ = std::string(kMaxInlineBytes + 1, 'x');
  KvStore store_;
  FakeConsensus consensus_{store_};
  LeaderTracker leaders_;
  KvService service_{consensus_, store_, leaders_};
  KvApi api_{service_};
  ManualLoop loop_;
  WatchHub hub_{store_.changes(), loop_};
  Router router_;
};

TEST_F(BackgroundWork, SmallRequestsStayOnTheEventLoop) {
  EXPECT_EQ(TasksFor("PUT", "/keys/k", R"({"value":"v"})"), 0);
  EXPECT_EQ(TasksFor("GET", "/keys/k"), 0);
  EXPECT_EQ(TasksFor("POST", "/api/txn", R"({"then":[{"op":"get","key":"k"}]})"), 0);
}

TEST_F(BackgroundWork, ListsAndLargeResponsesAreEncodedInTheBackground) {
  for (const char* target :
       {"/keys", "/keys?consistency=stale", "/keys/large", "/keys/large?consistency=stale", "/api/log"}) {
    EXPECT_EQ(TasksFor("GET", target), 1) << target;
  }
  EXPECT_EQ(TasksFor("POST", "/keys/large", R"({"append":"x"})"), 1);
  consensus_.Reject(absl::AbortedError("the leader has changed"));
  EXPECT_EQ(TasksFor("GET", "/keys"), 1);
  consensus_.Reject(absl::AbortedError("the leader has changed"));
  EXPECT_EQ(TasksFor("GET", "/keys/large"), 1);
}

TEST_F(BackgroundWork, OnlyWritesThatAreLargeOrReturnValuesWaitForMemory) {
  const auto awaited_by = [&](const std::string& method, const std::string& target, const std::string& body) {
    sink_->has_memory = false;
    sink_->awaited_bytes = 0;
    TasksFor(method, target, body);
    return sink_->awaited_bytes;
  };
  EXPECT_EQ(awaited_by("PUT", "/keys/k", R"({"value":"v"})"), 0u);
  EXPECT_EQ(awaited_by("POST", "/keys/n", R"({"add":1})"), 0u);
  EXPECT_EQ(awaited_by("POST", "/api/txn", R"({"then":[{"op":"get","key":"large"}]})"), 0u);
  EXPECT_EQ(awaited_by("POST", "/api/txn", R"({"then":[{"op":"delete","key":"k"}]})"), 0u);
  EXPECT_GT(awaited_by("PUT", "/keys/k?raw", large_), large_.size());
  EXPECT_GT(awaited_by("POST", "/keys/k", R"({"append":"x"})"), kMaxValueBytes);
  for (const char* body : {R"({"then":[{"op":"append","key":"k","value":"x"}]})",
                           R"({"then":[{"op":"delete","key":"k"}],"else":[{"op":"get","key":"k"}]})"}) {
    EXPECT_GT(awaited_by("POST", "/api/txn", body), kMaxResultBytes) << body;
  }
}

TEST_F(BackgroundWork, LargeBodiesAreParsedInTheBackground) {
  EXPECT_EQ(TasksFor("PUT", "/keys/k", R"({"value":")" + large_ + R"("})"), 1);
  EXPECT_EQ(TasksFor("POST", "/api/txn", R"({"then":[{"op":"put","key":"k","value":")" + large_ + R"("}]})"), 1);
}

TEST_F(BackgroundWork, OldChangesOfAWatchAreEncodedInTheBackground) {
  const auto stream = router_.HandleLocally({.method = "GET", .target = "/api/watch?from=1"}).stream;
  stream->Begin(sink_);
  EXPECT_THAT(AvailableChunks(*stream), ElementsAre(::testing::StartsWith("retry:")));
  EXPECT_THAT(AvailableChunks(*stream), IsEmpty());
  ASSERT_EQ(sink_->background.size(), 1u);
  sink_->background.front()();
  EXPECT_EQ(sink_->wakes, 1);
  EXPECT_THAT(AvailableChunks(*stream), ElementsAre(::testing::HasSubstr(large_)));
}

TEST_F(BackgroundWork, OnlyAStaleWatchStartsWithoutALinearizableRead) {
  consensus_.Reject(absl::UnavailableError("the node is repairing its log"));
  EXPECT_EQ(router_.HandleLocally({.method = "GET", .target = "/api/watch?consistency=stale"}).status, 200);
  EXPECT_EQ(router_.HandleLocally({.method = "GET", .target = "/api/watch"}).status, 503);
  EXPECT_EQ(router_.HandleLocally({.method = "GET", .target = "/api/watch?consistency=old"}).status, 400);
}

// A watch could report corrupt values, because the change log shares its values' memory with the store.
TEST_F(BackgroundWork, ACorruptStoreStartsNoWatch) {
  const_cast<char&>(store_.Get("large")->view().front()) ^= 1;
  const auto exporter = store_.Save();
  std::string bytes;
  ASSERT_FALSE(exporter->Read(1 << 30, bytes));
  ASSERT_TRUE(absl::IsDataLoss(exporter->Verify()));
  EXPECT_EQ(router_.HandleLocally({.method = "GET", .target = "/api/watch?from=1"}).status, 503);
}

TEST_F(BackgroundWork, OnlyBackgroundThreadsHaveALowPriority) {
  router_.Add("GET", "/nice", [](const HttpRequest&, HttpResponder responder) {
    responder.ContinueInBackground([](HttpResponder reply) {
      reply.RunOnWorker([background = getpriority(PRIO_PROCESS, 0)] {
        return HttpResponse{.headers = {{"Background", std::to_string(background)},
                                        {"Worker", std::to_string(getpriority(PRIO_PROCESS, 0))}}};
      });
    });
  });
  HttpServer server({.listen = {"127.0.0.1", 0}}, router_);
  ASSERT_TRUE(server.Bind().ok() && server.Start().ok());
  httplib::Client client("127.0.0.1", server.port());
  client.set_read_timeout(60);
  const auto response = client.Get("/nice");
  ASSERT_TRUE(response);
  const int normal = getpriority(PRIO_PROCESS, 0);
  EXPECT_EQ(response->get_header_value("Background"), std::to_string(std::min(normal + 10, 19)));
  EXPECT_EQ(response->get_header_value("Worker"), std::to_string(normal));
}

TEST_F(Handlers, ReadAheadReadsOneChunkAheadOnWorkerThread) {
  std::deque<std::string> file = {"a", "b", ""};
  const auto stream = ReadAhead([&]() -> absl::StatusOr<std::string> {
    const std::string chunk = file.front();
    file.pop_front();
    return chunk;
  });
  stream->Begin(sink_);
  EXPECT_THAT(AvailableChunks(*stream), IsEmpty());
  sink_->RunTasks();
  EXPECT_EQ(sink_->wakes, 1);
  EXPECT_THAT(AvailableChunks(*stream), ElementsAre("a"));
  EXPECT_EQ(sink_->tasks.size(), 1u) << "must read only one chunk ahead";
  EXPECT_EQ(file.size(), 2u);
  sink_->RunTasks();
  EXPECT_THAT(AvailableChunks(*stream), ElementsAre("b"));
  sink_->RunTasks();
  std::string out;
  EXPECT_EQ(stream->Next(out), ResponseStream::ReadResult::kEnd);
  EXPECT_EQ(out, "");
  EXPECT_FALSE(stream->ends_on_half_close());
}

TEST_F(Handlers, ReadAheadFailsIfReadFailsOrNoThreadIsFree) {
  const auto broken = ReadAhead([] { return absl::StatusOr<std::string>(absl::DataLossError("broken")); });
  broken->Begin(sink_);
  sink_->RunTasks();
  std::string out;
  EXPECT_EQ(broken->Next(out), ResponseStream::ReadResult::kFailed);
  sink_->has_threads = false;
  const auto unread = ReadAhead([] { return absl::StatusOr<std::string>("never read"); });
  unread->Begin(sink_);
  EXPECT_EQ(unread->Next(out), ResponseStream::ReadResult::kFailed);
  EXPECT_EQ(out, "");
}

TEST_F(Handlers, ReadAheadDropsChunkAfterClientDisconnected) {
  auto client = std::make_shared<RecordingSink>();
  auto stream = ReadAhead([] { return absl::StatusOr<std::string>("late"); });
  stream->Begin(client);
  std::deque<Task> tasks = std::move(client->tasks);
  stream = nullptr;
  client = nullptr;
  for (Task& task : tasks) task();
}

}  // namespace
}  // namespace raftly
