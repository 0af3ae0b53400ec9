#include "server/client/import.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/json.h"
#include "base/json_bytes.h"

namespace raftly {
namespace {

// The limits of the HTTP API (docs/api.md).
constexpr size_t kKeyLimit = 1 << 10, kValueLimit = 1 << 20, kStepLimit = 128;
constexpr uint64_t kShortestTtlMs = 1000, kLongestTtlMs = uint64_t{365} * 24 * 3600 * 1000;

// Returns nullopt for a key with a lease.
absl::StatusOr<std::optional<client::Step>> ReadImportedKey(std::string_view line) {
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
  if (put.value.size() > kValueLimit)
    object.Fail(object.Has("value") ? "value" : "value_base64", "is longer than 1 MiB");
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return has_lease ? std::nullopt : std::optional(std::move(put));
}

absl::StatusOr<std::vector<client::Transaction>> ReadBatches(const std::string& lines, ImportCount& count) {
  std::vector<client::Transaction> batches;
  size_t number = 0, batch_bytes = 0;
  for (const absl::string_view line : absl::StrSplit(lines, '\n')) {
    ++number;
    if (absl::StripAsciiWhitespace(line).empty()) continue;
    auto read = ReadImportedKey({line.data(), line.size()});
    if (!read.ok()) {
      const std::string why = absl::StrReplaceAll(read.status().message(), {{"(line 1, ", "("}});
      return absl::InvalidArgumentError(absl::StrCat("line ", number, ": ", why, "; nothing was written"));
    }
    std::optional<client::Step>& put = *read;
    ++(put ? count.imported : count.skipped);
    if (!put) continue;
    const size_t bytes = put->key.size() + put->value.size();
    if (batches.empty() || batches.back().then.size() == kStepLimit || batch_bytes + bytes > kValueLimit) {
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
