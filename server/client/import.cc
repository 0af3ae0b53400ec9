#include "server/client/import.h"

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

absl::StatusOr<client::Step> ReadImportedKey(std::string_view line) {
  StrictJsonDocument document(line);
  const JsonObject object = document.object();
  client::Step put{client::Step::Op::kPut, object.Get<std::string>("key"), GetBytes(object, "value")};
  object.Find<uint64_t>("version");  // the key gets a new one
  if (put.key.empty() || put.key.size() > kKeyLimit) object.Fail("key", "must have 1 to 1024 bytes");
  if (put.value.size() > kValueLimit)
    object.Fail(object.Has("value") ? "value" : "value_base64", "is longer than 1 MiB");
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return put;
}

absl::StatusOr<std::vector<client::Transaction>> ReadBatches(const std::string& lines) {
  std::vector<client::Transaction> batches;
  size_t number = 0, batch_bytes = 0;
  for (const absl::string_view line : absl::StrSplit(lines, '\n')) {
    ++number;
    if (absl::StripAsciiWhitespace(line).empty()) continue;
    absl::StatusOr<client::Step> put = ReadImportedKey({line.data(), line.size()});
    if (!put.ok()) {
      const std::string why = absl::StrReplaceAll(put.status().message(), {{"(line 1, ", "("}});
      return absl::InvalidArgumentError(absl::StrCat("line ", number, ": ", why, "; nothing was written"));
    }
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

absl::StatusOr<size_t> ImportKeys(client::Client& client, const std::string& lines) {
  const auto batches = ReadBatches(lines);
  if (!batches.ok()) return batches.status();
  // In a pipeline, empty input usually means that the export has failed.
  if (batches->empty()) return absl::InvalidArgumentError("the input contains no keys; has the export failed?");
  size_t total = 0, written = 0;
  for (const client::Transaction& batch : *batches) total += batch.then.size();
  for (const client::Transaction& batch : *batches) {
    // A put sends a large value without escapes.
    const client::Step& first = batch.then.front();
    const absl::Status status =
        batch.then.size() == 1 ? client.Put(first.key, first.value).status() : client.Transact(batch).status();
    if (!status.ok()) {
      const std::string unknown =
          absl::IsDeadlineExceeded(status) ? absl::StrCat(", and perhaps the next ", batch.then.size()) : "";
      return absl::Status(status.code(), absl::StrCat(status.message(), "; the first ", written, " of ", total,
                                                      " keys were written", unknown, "; you can repeat the import"));
    }
    written += batch.then.size();
  }
  return total;
}

}  // namespace raftly
