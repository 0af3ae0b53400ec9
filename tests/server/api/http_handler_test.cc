// Tests HTTP handlers and response streams without a socket.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "server/api/kv_api.h"
#include "server/http/http_handler.h"
#include "server/http/response_stream.h"
#include "server/kv/command.h"
#include "tests/server/kv/fake_consensus.h"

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
  void RunTasks() {
    for (; !tasks.empty(); tasks.pop_front()) tasks.front()();
  }

  std::vector<ResponseFactory> answers;
  std::vector<ResponseFactory> after_waiting;
  std::deque<Task> tasks;
  int wakes = 0;
  bool has_threads = true;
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

// The callback of a read runs on the node's event loop, so it must not spend time encoding a large value as JSON. The
// value must be encoded later, when the HTTP server builds the response.
TEST_F(Handlers, ValuesAreEncodedWhenResponseIsMade) {
  KvStore store;
  FakeConsensus consensus(store);
  LeaderTracker leaders;
  Elect(leaders, "node1");
  store.Apply({Index{1}, Term{1}, EntryType::kNormal, Bytes(*EncodePut("k", std::string(100'000, '"')))});
  KvService service(consensus, store, leaders);
  KvApi api(service);
  Router router;
  api.Register(router);
  for (const char* target : {"/keys/k", "/keys/k?consistency=stale"}) {
    HttpRequest request{.method = "GET", .target = target};
    router.Handle(request, HttpResponder(sink_));
  }
  ASSERT_EQ(sink_->answers.size(), 2u);
  for (ResponseFactory& make : sink_->answers) EXPECT_EQ(make().body.size(), 22u + 200'000u);
}

// Returns all chunks that can be read from the stream without waiting.
std::vector<std::string> AvailableChunks(ResponseStream& stream) {
  std::vector<std::string> chunks;
  for (std::string out; stream.Next(out) == ResponseStream::ReadResult::kData; out.clear()) chunks.push_back(out);
  return chunks;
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

TEST_F(Handlers, ReadAheadEndsIfReadFailsOrNoThreadIsFree) {
  const auto broken = ReadAhead([] { return absl::StatusOr<std::string>(absl::DataLossError("broken")); });
  broken->Begin(sink_);
  sink_->RunTasks();
  std::string out;
  EXPECT_EQ(broken->Next(out), ResponseStream::ReadResult::kEnd);
  sink_->has_threads = false;
  const auto unread = ReadAhead([] { return absl::StatusOr<std::string>("never read"); });
  unread->Begin(sink_);
  EXPECT_EQ(unread->Next(out), ResponseStream::ReadResult::kEnd);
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
