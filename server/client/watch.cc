// Implements Client::Watch. If the connection breaks, the watch continues at the same position with another server.
#include <httplib.h>

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "server/client/endpoints.h"
#include "server/client/fork.h"
#include "server/client/raftly_client.h"
#include "server/client/responses.h"
#include "server/client/sse_parser.h"
#include "server/http/http_client.h"
#include "server/http/url.h"

namespace raftly::client {
namespace {

using std::chrono::seconds;

// If nothing arrives for this long, the connection counts as broken. Servers send something at least every 15 seconds.
constexpr seconds kReadTimeout{30};
constexpr size_t kMaxErrorBytes = 4096;

class Stream {
 public:
  // The stream writes the id of each event to `last_id`, so that the watch can resume there on a new connection.
  Stream(std::string& last_id, const std::function<bool(const Change&)>& on_change)
      : last_id_(last_id), on_change_(on_change) {}

  // Receives changes until the stream ends, and returns why it ended. After Unavailable or OutOfRange, the caller can
  // try to continue the watch on another server.
  absl::Status Run(httplib::Client& client, const std::string& target, const std::stop_token& stop) {
    const std::stop_callback closing(stop, [&] {
      if (!origin_.inherited()) client.stop();
    });
    const auto on_head = [&](const httplib::Response& response) {
      if (!ComesFromRaftly(response)) {
        foreign_status_ = response.status;
        return false;
      }
      answer_.status = response.status;
      return !stop.stop_requested();
    };
    const auto on_data = [&](const char* data, size_t size) {
      const bool more = !stop.stop_requested() && Take({data, size});
      if (!origin_.inherited()) return more;
      // `on_change_` has forked, and this is the child. It would take changes away from the parent, so it reconnects.
      DetachSocket(client.socket());
      return false;
    };
    httplib::Headers headers;
    if (!last_id_.empty()) headers.emplace("Last-Event-ID", last_id_);
    const auto result = client.Get(target, headers, on_head, on_data);
    if (stop.stop_requested()) return absl::CancelledError("the watch was stopped");
    if (!end_.ok() || finished_) return end_;
    if (answer_.status == 429 || answer_.status >= 500) return absl::UnavailableError(Describe(answer_));
    if (answer_.status != 0 && answer_.status != 200) return Rejected(answer_);
    error_ = result.error();
    return absl::UnavailableError("the stream ended");
  }

  bool opened() const { return answer_.status == 200; }
  httplib::Error error() const { return error_; }
  int foreign_status() const { return foreign_status_; }  // of a response that does not come from Raftly; or 0
  bool responded() const { return answer_.status != 0; }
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
    // A "gone" event means that this server no longer stores the changes that we need next. Return Unavailable, so that
    // the watch tries another server.
    if (event.name == "gone") return absl::UnavailableError("the server ended the stream: " + event.data);
    if (!event.data.empty()) {
      const auto change = ReadChange(event.id, event.data);
      if (!change.ok()) return change.status();
      received_changes_ = true;
      finished_ = !on_change_(*change);
    }
    // Remember where to resume after a reconnect, even if this event carries no change.
    if (!event.id.empty()) last_id_ = event.id;
    return absl::OkStatus();
  }

  std::string& last_id_;
  const std::function<bool(const Change&)>& on_change_;
  const Origin origin_;
  SseParser parser_;
  int foreign_status_ = 0;
  Response answer_;
  absl::Status end_;
  httplib::Error error_ = httplib::Error::Success;
  bool received_changes_ = false;
  bool finished_ = false;
};

}  // namespace

absl::Status Client::Watch(const WatchOptions& options, const std::function<bool(const Change&)>& on_change,
                           std::stop_token stop) {
  std::string target = "/api/watch?prefix=" + PercentEncode(options.prefix);
  if (options.from) absl::StrAppend(&target, "&from=", *options.from);
  std::string last_id = options.last_id;
  std::string why = "no endpoint is ready";
  size_t gone = 0;  // number of consecutive endpoints that no longer store the changes we need
  Clock::time_point give_up = Clock::now() + deadline_;
  while (const auto index = endpoints_->Next(give_up, stop)) {
    const auto connection = endpoints_->Connect(*index);
    const auto connect_timeout = std::min<Clock::duration>(deadline_ / 2, endpoints_->ConnectTimeout());
    connection->set_connection_timeout(std::chrono::ceil<std::chrono::microseconds>(connect_timeout));
    connection->set_read_timeout(kReadTimeout);
    Stream stream(last_id, on_change);
    const absl::Status end = stream.Run(*connection, target, stop);
    gone = absl::IsOutOfRange(end) ? gone + 1 : 0;
    if (!absl::IsUnavailable(end) && (gone == 0 || gone == endpoints_->size())) return end;
    why = stream.responded() ? std::string(end.message()) : endpoints_->Explain(*index, stream.error());
    if (stream.foreign_status() != 0) why = endpoints_->ExplainForeign(*index, stream.foreign_status());
    if (stream.responded() || stream.foreign_status() != 0) endpoints_->ReportContact();
    if (stream.opened()) give_up = Clock::now() + deadline_;
    if (stream.received_changes()) endpoints_->ReportSuccess(*index);
    endpoints_->ReportFailure(*index);
  }
  if (stop.stop_requested()) return absl::CancelledError("the watch was stopped");
  return absl::UnavailableError(absl::StrCat("no server has provided a stream within the deadline: ", why));
}

}  // namespace raftly::client
