// If the connection of a watch breaks, the watch continues at the same position with another server.
#include "server/client/watch.h"

#include <httplib.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raftly/client.h"
#include "server/client/cutoff.h"
#include "server/client/endpoints.h"
#include "server/client/fork.h"
#include "server/client/responses.h"
#include "server/client/sse_parser.h"
#include "server/http/client/http_client.h"
#include "server/http/client/httplib_versions.h"
#include "server/http/client/sigpipe_blocker.h"
#include "server/http/url.h"

namespace raftly::client {
namespace {

constexpr size_t kMaxErrorBytes = 4096;

class Stream {
 public:
  // The stream writes the id of each event to `last_id`, so that the watch can resume there on a new connection.
  Stream(Endpoints& endpoints, std::string& last_id, const OnWatchEvent& on_event)
      : endpoints_(endpoints), last_id_(last_id), on_event_(on_event) {}

  // Receives changes until the stream ends, and returns why it ended. After Unavailable or OutOfRange, the caller can
  // try to continue the watch on another server. The first event must arrive within `timeout`.
  absl::Status Run(httplib::Client& client, const std::string& target, Clock::duration timeout,
                   const std::stop_token& stop) {
    // Servers send an event at least every five seconds. Only the first one has a deadline, which may be shorter.
    client.set_read_timeout(kMaxAttemptTimeout);
    cutoff_.emplace(client, Clock::now() + timeout, stop);
    const auto on_head = [&](const httplib::Response& response) {
      endpoints_.ReportContact();  // other calls must not give up while the stream is open
      if (!ComesFromRaftly(response)) {
        foreign_status_ = response.status;
        return false;
      }
      answer_.status = response.status;
      retry_after_ = RetryAfter(response);
      return !stop.stop_requested();
    };
    std::optional<SigpipeBlocker> no_sigpipe(std::in_place);
    const auto on_data = [&](const char* data, size_t size) {
      no_sigpipe.reset();  // `on_event_` is the program's own code
      const bool more = !stop.stop_requested() && Take({data, size});
      no_sigpipe.emplace();
      if (!origin_.inherited()) return more;
      // `on_event_` has forked, and this is the child. It would take changes away from the parent, so it reconnects.
      DetachSocket(client.socket());
      return false;
    };
    httplib::Headers headers;
    if (!last_id_.empty()) headers.emplace("Last-Event-ID", last_id_);
    const auto result = cutoff_->Check(client.Get(target, headers, on_head, on_data));
    cutoff_.reset();
    if (stop.stop_requested()) return absl::CancelledError("the watch was stopped");
    if (!end_.ok() || finished_) return end_;
    if (answer_.status == 429 || answer_.status >= 500) return absl::UnavailableError(Describe(answer_));
    if (answer_.status != 0 && answer_.status != 200) return Rejected(answer_);
    error_ = result.error();
    return absl::UnavailableError("the stream ended");
  }

  // Whether the server has begun to serve the watch. Headers alone do not show that.
  bool served() const { return served_; }
  bool refused() const { return answer_.status != 0 && answer_.status != 200; }
  httplib::Error error() const { return error_; }
  Clock::duration retry_after() const { return retry_after_; }
  int foreign_status() const { return foreign_status_; }  // of a response that does not come from Raftly; or 0
  bool received_changes() const { return received_changes_; }

 private:
  // Parses the next bytes of the stream. Returns false to end the stream.
  bool Take(std::string_view bytes) {
    if (answer_.status != 200) {
      answer_.body.append(bytes.substr(0, kMaxErrorBytes - std::min(kMaxErrorBytes, answer_.body.size())));
      return true;
    }
    end_ = parser_.Feed(bytes, [&](const StreamEvent& event) { return Take(event); });
    return end_.ok() && !finished_;
  }

  absl::Status Take(const StreamEvent& event) {
    if (finished_) return absl::OkStatus();
    // An event with a name says why this server cannot continue. Another server may be able to.
    if (!event.name.empty()) return absl::UnavailableError("the server ended the stream: " + event.data);
    if (!std::exchange(served_, true)) cutoff_->RemoveDeadline();
    std::optional<Change> change;
    if (!event.data.empty()) {
      auto parsed = ReadChange(event.id, event.data);
      if (!parsed.ok()) return parsed.status();
      change = *std::move(parsed);
      received_changes_ = true;
    }
    finished_ = !on_event_(event.id, std::move(change));
    // Remember where to resume after a reconnect, even if this event carries no change.
    if (!event.id.empty()) last_id_ = event.id;
    return absl::OkStatus();
  }

  Endpoints& endpoints_;
  std::string& last_id_;
  const OnWatchEvent& on_event_;
  const Origin origin_;
  SseParser parser_;
  int foreign_status_ = 0;
  Response answer_;
  absl::Status end_;
  httplib::Error error_ = httplib::Error::Success;
  Clock::duration retry_after_ = {};
  std::optional<Cutoff> cutoff_;
  bool served_ = false;
  bool received_changes_ = false;
  bool finished_ = false;
};

}  // namespace

absl::Status Client::Watch(const WatchOptions& options, const std::function<bool(const Change&)>& on_change,
                           const std::stop_token& stop) {
  const auto on_event = [&](const std::string&, const std::optional<Change>& change) {
    return !change || on_change(*change);
  };
  return WatchEvents(*endpoints_, deadline_, options, IfGone::kWaitForOtherNodes, on_event, stop);
}

absl::Status WatchEvents(Endpoints& endpoints, std::chrono::milliseconds deadline, const WatchOptions& options,
                         IfGone if_gone, const OnWatchEvent& on_event, const std::stop_token& stop) {
  std::string target = "/api/watch?prefix=" + PercentEncode(options.prefix);
  if (options.from) absl::StrAppend(&target, "&from=", *options.from);
  if (options.stale) target += "&consistency=stale";
  std::string last_id = options.last_id;
  std::string why = "every endpoint is in back-off until after the deadline";
  std::string refusal;                  // says more than the silence of another server
  std::map<size_t, absl::Status> gone;  // the endpoints that no longer store the changes that we need
  std::set<size_t> distrusted;
  std::set<size_t> failed;  // since a server last served the watch
  Clock::time_point give_up = Clock::now() + deadline;
  while (const auto index = endpoints.Next(give_up, stop)) {
    const auto connection = endpoints.Connect(*index);
    const Clock::duration timeout = endpoints.AttemptTimeout(give_up);
    SetConnectTimeout(*connection,
                      std::chrono::ceil<std::chrono::microseconds>(std::min(timeout, endpoints.ConnectTimeout())));
    Stream stream(endpoints, last_id, on_event);
    absl::Status end = stream.Run(*connection, target, timeout, stop);
    if (!absl::IsUnavailable(end) && !absl::IsOutOfRange(end)) return end;
    const httplib::Error error = stream.error();
    why = error == httplib::Error::Success ? std::string(end.message()) : endpoints.Explain(*index, error);
    if (stream.foreign_status() != 0) why = endpoints.ExplainForeign(*index, stream.foreign_status());
    if (!IsConnectError(error)) endpoints.ReportContact();
    failed.insert(*index);
    if (stream.served()) {
      failed.clear();
      give_up = Clock::now() + deadline;
      gone.clear();
      refusal.clear();
    }
    if (stream.refused()) refusal = why;
    if (stream.received_changes()) endpoints.ReportSuccess(*index);
    endpoints.ReportFailure(*index, stream.retry_after());
    if (absl::IsOutOfRange(end)) gone[*index] = std::move(end);
    if (IsUntrustedCertificate(error)) distrusted.insert(*index);
    if (gone.size() == endpoints.size() || distrusted.size() == endpoints.size()) break;
    if (if_gone == IfGone::kFail && !gone.empty() && failed.size() == endpoints.size()) break;
  }
  if (stop.stop_requested()) return absl::CancelledError("the watch was stopped");
  // This takes precedence even if some endpoints did not respond, because they may never respond again.
  if (!gone.empty()) return gone.begin()->second;
  return absl::UnavailableError(
      absl::StrCat("no server has provided a stream within the deadline: ", refusal.empty() ? why : refusal));
}

}  // namespace raftly::client
