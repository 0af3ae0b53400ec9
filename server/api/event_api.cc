#include "server/api/event_api.h"

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/utf8.h"
#include "server/http/response_stream.h"
#include "server/http/url.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

// An idle stream sends a keep-alive comment after this time, so that proxies keep the connection open. The API promises
// a keep-alive every 5 s, and the timer may fire up to a second late.
constexpr milliseconds kEventKeepAlive{4'000};

// Parses the query parameter `include`: any of "chaos,log,commands,links,members,health", in any order.
absl::StatusOr<Topics> TopicsOf(const HttpRequest& request) {
  Topics topics({Topic::kStatus});
  const auto include = QueryParameter(request.query(), "include");
  if (!include.ok()) return include.status();
  std::string_view names = include->has_value() ? std::string_view(**include) : std::string_view();
  if (!IsUtf8(names)) return absl::InvalidArgumentError("include: not UTF-8");
  while (!names.empty()) {
    const std::string_view name = names.substr(0, names.find(','));
    names.remove_prefix(std::min(name.size() + 1, names.size()));
    if (name == "chaos") {
      topics.Add(Topic::kChaos);
    } else if (name == "log") {
      topics.Add(Topic::kLog);
    } else if (name == "links") {
      topics.Add(Topic::kLinks);
    } else if (name == "members") {
      topics.Add(Topic::kMembers);
    } else if (name == "commands") {
      topics.Add(Topic::kCommands);
    } else if (name == "health") {
      topics.Add(Topic::kHealth);
    } else {
      return absl::InvalidArgumentError(
          absl::StrCat("include: want chaos, log, commands, links, members, health, not \"", std::string(name), "\""));
    }
  }
  return topics;
}

class EventStream : public ResponseStream {
 public:
  EventStream(EventLog& events, EventLog::Cursor cursor, Topics topics,
              std::unique_ptr<ClusterWatcher::TopicSubscription> topic_subscription)
      : events_(events), cursor_(cursor), topics_(topics), topic_subscription_(std::move(topic_subscription)) {}

  void Begin(std::weak_ptr<ResponseSink> sink) override {
    subscription_ = events_.Subscribe([sink = std::move(sink)] {
      if (const auto client = sink.lock()) client->Wake();
    });
  }
  ReadResult Next(std::string& out) override {
    if (events_.stopped()) return ReadResult::kEnd;
    const Time now = SteadyNow();
    if (last_written_ == Time()) out = "retry: 1000\n\n";
    for (const Frame& frame : events_.Take(cursor_, topics_)) out += *frame;
    if (out.empty() && now >= next_wakeup()) out = ": keep-alive\n\n";
    if (out.empty()) return ReadResult::kPending;
    last_written_ = now;
    return ReadResult::kData;
  }
  Time next_wakeup() const override { return last_written_ + kEventKeepAlive; }

 private:
  EventLog& events_;
  EventLog::Cursor cursor_;
  const Topics topics_;
  const std::unique_ptr<ClusterWatcher::TopicSubscription> topic_subscription_;
  Time last_written_ = {};
  EventLog::Subscription subscription_;
};

}  // namespace

void RegisterEventApi(Router& router, ClusterWatcher& watcher, EventLog& events) {
  router.Add("GET", "/api/events", NonBlocking([&](const HttpRequest& request) {
               const auto topics = TopicsOf(request);
               if (!topics.ok()) return BadRequest(topics.status());
               auto topic_subscription = watcher.Watch(*topics);
               HttpResponse response{.content_type = "text/event-stream", .limited_stream = true};
               response.headers = {{"Cache-Control", "no-cache, no-store"}, {"X-Accel-Buffering", "no"}};
               const EventLog::Cursor cursor = events.Connect(request.header("Last-Event-ID"));
               response.stream = std::make_shared<EventStream>(events, cursor, *topics, std::move(topic_subscription));
               return response;
             }));
}

}  // namespace raftly
