#include "server/api/kv/watch_api.h"

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/parse_number.h"
#include "server/api/kv/kv_api.h"
#include "server/api/kv/kv_request.h"
#include "server/http/response_stream.h"
#include "server/http/url.h"
#include "server/kv/watch_monitor.h"

namespace raftly {
namespace {

// After this long without output, a watch sends its position, so that the client can tell a quiet node from a frozen
// one. The API promises an event every 5 s, and the timer may fire up to a second late.
constexpr std::chrono::seconds kWatchKeepAlive{4};

// Tells a watching client's HTTP connection that there are new key changes to send. Wake() does nothing before
// Attach(), or once the connection has been destroyed.
class StreamWaker {
 public:
  void Attach(std::weak_ptr<ResponseSink> sink) {
    MutexLock lock(mutex_);
    sink_ = std::move(sink);
  }
  void Wake() {
    std::shared_ptr<ResponseSink> sink;
    {
      MutexLock lock(mutex_);
      sink = sink_.lock();
    }
    if (sink) sink->Wake();
  }

 private:
  Mutex mutex_;
  std::weak_ptr<ResponseSink> sink_ ABSL_GUARDED_BY(mutex_);
};

class WatchStream : public ResponseStream, public std::enable_shared_from_this<WatchStream> {
 public:
  WatchStream(std::unique_ptr<WatchHub::Watcher> watcher, std::shared_ptr<StreamWaker> waker)
      : watcher_(std::move(watcher)), waker_(std::move(waker)) {}

  void Begin(std::weak_ptr<ResponseSink> sink) override {
    sink_ = sink;
    waker_->Attach(std::move(sink));
  }
  ReadResult Next(std::string& out) override {
    if (encoding_) return ReadResult::kPending;
    const Time now = SteadyNow();
    if (!encoded_.empty()) {
      out = std::exchange(encoded_, {});
      last_written_ = now;
      return ReadResult::kData;
    }
    const bool keep_alive_due = now >= next_wakeup();
    if (last_written_ == Time()) {
      out = "retry: 1000\n";
      watcher_->AppendPosition(out);
    } else if (watcher_->IsCatchingUp()) {
      if (!keep_alive_due) return EncodeInBackground();
    } else {
      const WatchHub::ReadResult result = watcher_->Next(out);
      if (result == WatchHub::ReadResult::kEnd) return ReadResult::kEnd;
      if (result == WatchHub::ReadResult::kPending && !keep_alive_due) return ReadResult::kPending;
    }
    if (out.empty() && keep_alive_due) watcher_->AppendPosition(out);
    if (!out.empty()) last_written_ = now;
    return ReadResult::kData;
  }
  Time next_wakeup() const override { return last_written_ + kWatchKeepAlive; }
  size_t held_bytes() const override { return watcher_->held_bytes(); }
  bool has_uncounted_chunk() const override { return !encoding_ && !encoded_.empty(); }

 private:
  // A client can ask for many megabytes of old changes, so they are not encoded on the event loop.
  ReadResult EncodeInBackground() {
    const auto sink = sink_.lock();
    if (sink == nullptr) return ReadResult::kEnd;
    encoding_ = true;
    sink->SubmitBackground([stream = weak_from_this()] {
      const auto self = stream.lock();
      if (self == nullptr) return;
      self->watcher_->Next(self->encoded_);
      self->encoding_ = false;
      self->waker_->Wake();
    });
    return ReadResult::kPending;
  }

  const std::unique_ptr<WatchHub::Watcher> watcher_;
  const std::shared_ptr<StreamWaker> waker_;
  std::weak_ptr<ResponseSink> sink_;
  Time last_written_ = {};
  std::atomic<bool> encoding_ = false;  // while this is true, only the background task uses `watcher_` and `encoded_`
  std::string encoded_;
};

// Returns the position at which the watch starts, or nullopt to report only new changes. The Last-Event-ID header
// overrides the `from` parameter, because a browser that reconnects still sends its original `from`.
absl::StatusOr<std::optional<ChangePosition>> BeginOf(const HttpRequest& request) {
  if (const std::string_view last = request.header("Last-Event-ID"); !last.empty()) {
    const auto position = ParseEventId(last);
    if (!position.ok()) return absl::InvalidArgumentError(absl::StrCat("Last-Event-ID: ", position.status().message()));
    return *position;
  }
  const auto from = QueryParameter(request.query(), "from");
  if (!from.ok()) return from.status();
  if (!from->has_value()) return std::nullopt;
  const auto index = ParseNumber<uint64_t>(**from);
  if (index.value_or(0) == 0) return absl::InvalidArgumentError("from: want an index, 1 or above");
  return ChangePosition{Index{*index}};
}

absl::StatusOr<WatchHub::Request> ParseWatch(const HttpRequest& request) {
  const auto prefix = QueryParameter(request.query(), "prefix");
  if (!prefix.ok()) return prefix.status();
  const auto begin = BeginOf(request);
  if (!begin.ok()) return begin.status();
  const auto stale = IsStaleRead(request);
  if (!stale.ok()) return stale.status();
  return WatchHub::Request{.prefix = prefix->value_or(""), .from = *begin, .stale = *stale};
}

HttpResponse OpenWatch(WatchHub& hub, const WatchHub::Request& watch) {
  const auto waker = std::make_shared<StreamWaker>();
  auto watcher = hub.Watch(watch, [waker] { waker->Wake(); });
  if (absl::IsOutOfRange(watcher.status())) return ErrorResponse(410, std::string(watcher.status().message()));
  if (!watcher.ok()) return ErrorResponse(503, std::string(watcher.status().message()));
  HttpResponse response{.content_type = "text/event-stream"};
  response.headers = {{"Cache-Control", "no-cache, no-store"}, {"X-Accel-Buffering", "no"}};
  response.stream = std::make_shared<WatchStream>(*std::move(watcher), waker);
  return response;
}

// Whether the client claims to have seen an event that this node has not applied.
bool IsClientAhead(const WatchHub& hub, const HttpRequest& request, const WatchHub::Request& watch) {
  return !request.header("Last-Event-ID").empty() && !hub.HasReached(*watch.from);
}

void HandleWatch(WatchHub& hub, KvService& service, const HttpRequest& request, HttpResponder reply) {
  const auto watch = ParseWatch(request);
  if (!watch.ok()) return reply(BadRequest(watch.status()));
  if (const auto error = watch->stale ? service.CheckStaleRead() : service.CheckIntact()) {
    return reply(ToErrorResponse(*error));
  }
  if (const absl::Status serves = hub.CheckServes(watch->stale); !serves.ok()) {
    return reply(ErrorResponse(503, std::string(serves.message())));
  }
  if (watch->stale && !IsClientAhead(hub, request, *watch)) return reply(OpenWatch(hub, *watch));
  // Catch up with the leader first, so that a watch for new changes starts after all acknowledged writes.
  const auto open = [&hub, &request, watch = *watch](HttpResponder to, const KvResult& caught_up) {
    if (caught_up.code != KvResult::Code::kOk) return to(ToErrorResponse(caught_up));
    to([&hub, &request, watch] {
      if (!IsClientAhead(hub, request, watch)) return OpenWatch(hub, watch);
      // The client has seen that event in another cluster. Its watch would silently skip our changes up to there.
      return ErrorResponse(410, "Last-Event-ID: this cluster has no such event; read all keys again");
    });
  };
  AfterReadBarrier(service, service.Now() + kMaxWatchLag, std::move(reply), open);
}

}  // namespace

void RegisterWatchApi(Router& router, WatchHub& hub, KvService& service) {
  router.Add("GET", "/api/watch", [&hub, &service](const HttpRequest& request, HttpResponder reply) {
    HandleWatch(hub, service, request, std::move(reply));
  });
}

}  // namespace raftly
