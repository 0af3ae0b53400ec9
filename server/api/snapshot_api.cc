#include "server/api/snapshot_api.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json_writer.h"
#include "base/parse_number.h"
#include "raft/storage/snapshot_format.h"
#include "server/api/kv/kv_request.h"
#include "server/http/response_stream.h"
#include "server/http/url.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kPeerTimeout{5000};

// Reads a number from the query. Returns nullopt if the parameter is absent.
absl::StatusOr<std::optional<uint64_t>> Number(const HttpRequest& request, const std::string& name) {
  const auto text = QueryParameter(request.query(), name);
  if (!text.ok()) return text.status();
  if (!text->has_value()) return std::nullopt;
  const auto number = ParseNumber<uint64_t>(**text);
  if (!number) return absl::InvalidArgumentError(absl::StrCat(name, ": want a number"));
  return number;
}

HttpResponse SnapshotError(const absl::Status& status) {
  return ErrorResponse(absl::IsResourceExhausted(status) ? 507 : 503, std::string(status.message()));
}

HttpResponse TooManyBackups(Duration wait) {
  const std::string seconds = std::to_string(std::chrono::ceil<std::chrono::seconds>(wait).count());
  HttpResponse response = ErrorResponse(429, absl::StrCat("too many backups, retry in ", seconds, " s"));
  response.headers.emplace_back("Retry-After", seconds);
  return response;
}

}  // namespace

Duration BackupRateLimit::Acquire(Time now) {
  MutexLock lock(mutex_);
  if (now < next_allowed_) return next_allowed_ - now;
  next_allowed_ = std::max<Time>(next_allowed_, now - (kBurst - 1) * kInterval) + kInterval;
  return Duration::zero();
}

void SnapshotApi::Register(Router& router) {
  router.Add("GET", "/api/snapshot", Blocking([this](const HttpRequest& request) { return Backup(request); }));
  router.Add("POST", "/api/snapshot", Blocking([this](const HttpRequest& request) { return TakeSnapshot(request); }));
}

HttpResponse SnapshotApi::TakeSnapshot(const HttpRequest&) {
  const auto begin = std::chrono::steady_clock::now();
  const auto taken = dependencies_.take_snapshot();
  if (!taken.ok()) return SnapshotError(taken.status());
  const auto took = std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - begin);
  return {.body = Dump({{"node", dependencies_.self},
                        {"index", taken->last_included.index.value},
                        {"bytes", taken->bytes},
                        {"took_ms", took.count()}})};
}

HttpResponse SnapshotApi::Backup(const HttpRequest& request) {
  const auto index = Number(request, "index");
  if (!index.ok()) return BadRequest(index.status());
  const auto offset = Number(request, "offset");
  if (!offset.ok()) return BadRequest(offset.status());
  if (offset->has_value() && !index->has_value()) {
    return BadRequest(absl::InvalidArgumentError("offset: also give the index of the snapshot"));
  }
  uint64_t from = offset->value_or(0);
  Index snapshot_index{index->value_or(0)};
  uint64_t length = 0;  // size of the snapshot in bytes; stays 0 (unknown) if the client resumes a download
  if (!index->has_value()) {
    // Wait until this node has applied all writes acknowledged so far, so that the backup contains them.
    const KvResult caught_up = dependencies_.service.ReadBarrier(dependencies_.service.Now() + kPeerTimeout);
    if (caught_up.code != KvResult::Code::kOk) return ToErrorResponse(caught_up);
    if (!dependencies_.snapshot_is_current()) {
      const Duration wait = rate_limit_.Acquire(dependencies_.service.Now());
      if (wait > Duration::zero()) return TooManyBackups(wait);
    }
    const auto taken = dependencies_.take_snapshot();
    if (!taken.ok()) return SnapshotError(taken.status());
    snapshot_index = taken->last_included.index;
    length = taken->bytes;
  }
  // Read and check the snapshot's header first: the HTTP headers need its index and term.
  SnapshotDecoder decoder("the snapshot");
  const auto beginning = dependencies_.read_snapshot(snapshot_index, 0, kMaxReadAheadBytes);
  if (!beginning.ok()) {
    return ErrorResponse(
        absl::IsNotFound(beginning.status()) ? 404 : 500,
        absl::StrCat("cannot read the snapshot of index ", snapshot_index.value, ": it may have been deleted"));
  }
  const auto ignore = [](std::string_view) { return absl::OkStatus(); };
  if (auto status = decoder.Feed(*beginning, ignore); !status.ok()) {
    return ErrorResponse(500, std::string(status.message()));
  }
  if (!decoder.has_header()) return ErrorResponse(500, "the snapshot has no header");
  const LogPosition at = decoder.header().last_included;
  HttpResponse response{.content_type = "application/octet-stream"};
  response.headers = {{"Raftly-Index", std::to_string(at.index.value)},
                      {"Raftly-Term", std::to_string(at.term.value)},
                      {"Raftly-Cluster", dependencies_.cluster_id()}};
  // Send the length if it is known, so that an incomplete download can be detected. Chunked encoding is not enough,
  // because proxies that use HTTP/1.0 do not support it.
  if (length > 0) response.headers.emplace_back("Content-Length", std::to_string(length));
  response.stream = ReadAhead([read_snapshot = dependencies_.read_snapshot, snapshot_index, from]() mutable {
    auto chunk = read_snapshot(snapshot_index, from, kMaxReadAheadBytes);
    if (chunk.ok()) from += chunk->size();
    return chunk;
  });
  return response;
}

}  // namespace raftly
