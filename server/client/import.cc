#include "server/client/import.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/json.h"
#include "base/json_bytes.h"
#include "server/client/endpoints.h"

namespace raftly {
namespace {

// The limits of the HTTP API (docs/api.md).
constexpr size_t kKeyLimit = 1 << 10;
constexpr uint64_t kShortestTtlMs = 1000, kLongestTtlMs = uint64_t{365} * 24 * 3600 * 1000;

// Returns nullopt for a key with a lease.
absl::StatusOr<std::optional<client::Step>> ReadImportedKey(std::string_view line) {
  if (line.size() > client::kMaxRequestSize) return absl::InvalidArgumentError("it is longer than 8 MiB");
  StrictJsonDocument document(line);
  const JsonObject object = document.object();
  client::Step put{client::Step::Op::kPut, object.Get<std::string>("key"), GetBytes(object, "value")};
  object.Find<uint64_t>("version");  // the key gets a new one
  const bool has_lease = object.Find<uint64_t>("lease").has_value();
  if (const auto ms = object.Find<uint64_t>("remaining_ms")) {
    if (*ms > kLongestTtlMs) object.Fail("remaining_ms", "is longer than 365 days");
    put.ttl = std::chrono::milliseconds(std::max(*ms, kShortestTtlMs));
  }
  if (put.key.empty() || put.key.size() > kKeyLimit) object.Fail("key", "must have 1 to 1024 bytes");
  if (put.value.size() > client::kMaxValueSize)
    object.Fail(object.Has("value") ? "value" : "value_base64", "is longer than 1 MiB");
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return has_lease ? std::nullopt : std::optional(std::move(put));
}

// If already the first key is invalid, the input probably has another format, which may well be valid JSON.
absl::Status InvalidLine(size_t number, const absl::Status& error, bool is_first) {
  std::string why = absl::StrReplaceAll(error.message(), {{"(line 1, ", "("}});
  if (is_first && absl::StartsWith(why, "invalid JSON")) why = "this is not an object with one key and its value";
  const char* const wanted =
      R"(. import wants one JSON object per line, in UTF-8, such as {"key":"k","value":"v"}. Exports of Consul and )"
      "etcd use Base64: convert them as docs/clients.md#import shows";
  return absl::InvalidArgumentError(
      absl::StrCat("line ", number, ": ", why, "; nothing was written", is_first ? wanted : ""));
}

absl::StatusOr<std::vector<client::Transaction>> ReadBatches(const std::string& lines, ImportCount& count) {
  std::vector<client::Transaction> batches;
  size_t number = 0, batch_bytes = 0;
  for (const absl::string_view line : absl::StrSplit(lines, '\n')) {
    ++number;
    if (absl::StripAsciiWhitespace(line).empty()) continue;
    auto read = ReadImportedKey({line.data(), line.size()});
    if (!read.ok()) return InvalidLine(number, read.status(), /*is_first=*/count.imported + count.skipped == 0);
    std::optional<client::Step>& put = *read;
    ++(put ? count.imported : count.skipped);
    if (!put) continue;
    const size_t bytes = put->key.size() + put->value.size();
    if (batches.empty() || batches.back().then.size() == client::kMaxTransactionSteps ||
        batch_bytes + bytes > client::kMaxValueSize) {
      batches.emplace_back();
      batch_bytes = 0;
    }
    batch_bytes += bytes;
    batches.back().then.push_back(*std::move(put));
  }
  return batches;
}

}  // namespace

absl::StatusOr<ImportCount> ImportKeys(client::Client& client, const std::string& lines) {
  ImportCount count;
  const auto batches = ReadBatches(lines, count);
  if (!batches.ok()) return batches.status();
  // In a pipeline, empty input usually means that the export has failed.
  if (count.imported + count.skipped == 0)
    return absl::InvalidArgumentError("the input contains no keys; has the export failed?");
  size_t written = 0;
  for (const client::Transaction& batch : *batches) {
    // A put sends a large value without escapes.
    const client::Step& first = batch.then.front();
    const absl::Status status = batch.then.size() == 1 ? client.Put(first.key, first.value, {.ttl = first.ttl}).status()
                                                       : client.Transact(batch).status();
    if (!status.ok()) {
      const std::string unknown =
          absl::IsDeadlineExceeded(status) ? absl::StrCat(", and perhaps the next ", batch.then.size()) : "";
      return absl::Status(status.code(), absl::StrCat(status.message(), "; the first ", written, " of ", count.imported,
                                                      " keys were written", unknown, "; you can repeat the import"));
    }
    written += batch.then.size();
  }
  return count;
}

}  // namespace raftly
