#include "server/app/telemetry.h"

#include <chrono>

#include "absl/strings/str_cat.h"
#include "base/readable.h"
#include "server/app/remedy.h"

namespace raftly {
namespace {

// Clients choose the method and the path. The journal would split a line that has both in full.
constexpr size_t kMaxLoggedRequestBytes = 200;

NodeLogger::Advice AdviceOf(const Options& options) {
  const RemedyFormatter remedy_formatter = RemedyFormatterOf(options);
  const auto describe = [remedy_formatter](const Remedy& remedy, const Members& members) {
    return LogField("command", remedy_formatter.CommandFor(remedy, members.nodes));
  };
  return {.self = options.id,
          .given = remedy_formatter.given,
          .describe = describe,
          .joins = options.join.has_value(),
          .first_start = "-initial-cluster-state=new"};
}

// The name of the request's token, and the address of its client. Both are empty if they are unknown.
LogFields FieldsOfSender(const HttpRequest* request) {
  return {{"name", request == nullptr || request->caller == nullptr ? "" : request->caller->name},
          {"address", request == nullptr || request->client == nullptr ? "" : request->client->address}};
}

void WriteAccessLog(const Logger& log, const CompletedRequest& served) {
  if (!log.IsEnabled(LogLevel::kDebug)) return;
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(served.took).count();
  const std::string_view path = served.target.substr(0, served.target.find('?'));
  LogFields fields = {{"method", std::string(served.method.substr(0, kMaxLoggedRequestBytes))},
                      {"path", std::string(path.substr(0, kMaxLoggedRequestBytes))},
                      {"status", std::to_string(served.status)},
                      {"us", std::to_string(us)}};
  for (LogField& field : FieldsOfSender(served.request)) fields.push_back(std::move(field));
  log.Debug("request", fields);
}

// Logs a request for the audit log (docs/security.md). Omits its query and headers, because they may contain secrets.
void WriteAuditLine(const Logger& log, LogLevel level, std::string_view what, const HttpRequest& request, int status) {
  LogFields fields = FieldsOfSender(&request);
  fields.emplace_back("request",
                      absl::StrCat(request.method, " ", std::string(request.path())).substr(0, kMaxLoggedRequestBytes));
  fields.emplace_back("status", std::to_string(status));
  log.Write(level, what, fields);
}

}  // namespace

Telemetry::Telemetry(const Options& options, const Logger& log, const NodeEnvironment& environment, KvReplica& replica,
                     Api& api)
    : log_(log),
      has_tokens_(!options.tokens.path.empty()),
      metrics_({.version = RAFTLY_VERSION,
                .self = options.id,
                .data_dir = options.data_dir,
                .snapshot_log_bytes = Mebibytes(options.snapshot_log_mib),
                .store = [&replica] { return replica.store().stats(); },
                .wal = [&replica] { return replica.node().wal_stats(); },
                .log_since_snapshot = [&replica] { return replica.node().status().log_since_snapshot; },
                .memory = [&replica] { return replica.node().status().memory; },
                .peer_port = [&environment] { return environment.peer_port(); },
                .corrupt_messages = [&environment] { return environment.corrupt_messages(); },
                .status = [&replica] { return replica.node().status(); },
                .event_streams = [&api] { return api.event_streams(); },
                .watchers = [&replica] { return replica.watch_hub().watchers(); },
                .log_lines_dropped = [&log] { return log.dropped(); },
                .health = [&api] { return api.health(); }}),
      node_logger_(log, AdviceOf(options)) {
  replica.AddObserver(metrics_.node());
  replica.AddObserver(metrics_.snapshots());
  replica.AddObserver(metrics_.integrity());
  replica.AddObserver(node_logger_);
  api.router().AddPriority("GET", "/metrics", [this](const HttpRequest&) {
    return HttpResponse{.body = metrics_.Render(), .content_type = std::string(Metrics::kContentType)};
  });
  metrics_.http().AddRoutes(api.router().paths());
}

void Telemetry::OnRequestCompleted(const CompletedRequest& served) {
  metrics_.http().OnRequestCompleted(served.route, served.method, served.status, served.took);
  WriteAccessLog(log_, served);
  const bool rejected = served.status == 401 || served.status == 403 || served.status == 429;
  if (!served.changes_cluster || rejected) return;
  // A fault has log lines of its own. Without tokens, the audit log could not add who has injected it.
  const HttpRequest& request = *served.request;
  const bool is_news = has_tokens_ || FindRequiredAccess(request.method, request.path())->role != AccessRole::kChaos;
  WriteAuditLine(log_, is_news ? LogLevel::kInfo : LogLevel::kDebug, "administrative request", request, served.status);
}

void Telemetry::OnFaultChanged(const FaultEvent& event) const {
  LogFields fields = {{"effect", event.effect}};
  if (event.lifetime) fields.emplace_back("for", ReadableDuration(event.lifetime->count()));
  log_.Warn(event.kind == FaultEvent::Kind::kInjected ? "fault injected" : "fault ended", fields);
}

void Telemetry::OnRejected(const HttpRequest& request, int status) const {
  WriteAuditLine(log_, LogLevel::kInfo, "request rejected", request, status);
}

void Telemetry::OnPeerIdentityMismatch(const NodeId& node, const std::string& why, Time now) {
  node_logger_.OnPeerIdentityMismatch(node, why, now);
  metrics_.node().OnEvent(RequestMisdirected{node, why});
}

}  // namespace raftly
