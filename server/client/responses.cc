#include "server/client/responses.h"

#include <string_view>

#include "absl/strings/cord.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "base/json.h"
#include "base/json_bytes.h"

namespace raftly::client {
namespace {

// Names of the absl::Status payloads that carry a key's current version and a write's Idempotency-Key.
constexpr char kVersionPayload[] = "raftly/version";
constexpr char kKeyPayload[] = "raftly/idempotency-key";
constexpr char kTooLatePayload[] = "raftly/too-late";

// The names of the operations in JSON, in the order of Step::Op.
constexpr std::string_view kOps[] = {"get", "put", "delete", "add", "append"};

// Returns `parsed`, or an Internal error if `document` was malformed or had a missing or invalid field.
template <class T>
absl::StatusOr<T> Checked(const JsonDocument& document, T&& parsed) {
  if (document.ok()) return std::forward<T>(parsed);
  return absl::InternalError(absl::StrCat("invalid response from the server: ", document.status().message()));
}

absl::StatusCode CodeOf(int status) {
  switch (status) {
    case 401:
      return absl::StatusCode::kUnauthenticated;
    case 403:
      return absl::StatusCode::kPermissionDenied;
    case 404:
      return absl::StatusCode::kNotFound;
    case 409:
      return absl::StatusCode::kFailedPrecondition;
    case 410:
      return absl::StatusCode::kOutOfRange;
    case 412:
      return absl::StatusCode::kAborted;
    case 501:
      return absl::StatusCode::kUnimplemented;
    case 507:
      return absl::StatusCode::kResourceExhausted;
    default:
      break;
  }
  return status >= 400 && status < 500 ? absl::StatusCode::kInvalidArgument : absl::StatusCode::kInternal;
}

uint64_t Version(const JsonObject& object, std::string_view name) { return object.Get<uint64_t>(name, 0); }

KeyValue KeyValueOf(const JsonObject& object) {
  KeyValue found{.key = object.Get<std::string>("key"),
                 .value = FindBytes(object, "value").value_or(""),
                 .version = Version(object, "version"),
                 .lease = object.Get<uint64_t>("lease", 0)};
  if (const auto ms = object.Find<int64_t>("remaining_ms")) found.remaining = std::chrono::milliseconds(*ms);
  return found;
}

void AppendStep(std::string* out, const Step& step) {
  absl::StrAppend(out, R"({"op":)", JsonString(kOps[static_cast<size_t>(step.op)]), R"(,"key":)", JsonString(step.key));
  // Fields that are set but do not belong to the operation are sent too, so that the server rejects the step.
  if (step.op == Step::Op::kPut || step.op == Step::Op::kAppend || !step.value.empty())
    AppendBytesField(*out += ',', "value", step.value);
  if (step.op == Step::Op::kAdd || step.delta != 0) absl::StrAppend(out, R"(,"by":)", step.delta);
  absl::StrAppend(out, LifetimeFields(step.lease, step.ttl), "}");
}

}  // namespace

uint64_t ParseETag(const std::string& etag) {
  uint64_t version = 0;
  absl::string_view tag = absl::StripPrefix(etag, "W/");  // proxies that compress a response add W/
  const bool quoted = absl::ConsumePrefix(&tag, "\"") && absl::ConsumeSuffix(&tag, "\"");
  return quoted && absl::SimpleAtoi(tag, &version) ? version : 0;
}

absl::Status AttachIdempotencyKey(absl::Status status, const std::string& key) {
  if (!key.empty()) status.SetPayload(kKeyPayload, absl::Cord(key));
  return status;
}

absl::Status Rejected(const Response& answer, const std::string& key) {
  absl::Status status(CodeOf(answer.status), Describe(answer));
  if (answer.status == 412) {
    const std::string version = absl::StrCat(ParseETag(answer.etag));
    status.SetPayload(kVersionPayload, absl::Cord(version));
  }
  return AttachIdempotencyKey(std::move(status), key);
}

absl::Status TooLate(const Response& answer, const std::string& key) {
  absl::Status status = absl::DeadlineExceededError(Describe(answer));
  status.SetPayload(kTooLatePayload, absl::Cord());
  return AttachIdempotencyKey(std::move(status), key);
}

bool IsTooLateToRetry(const absl::Status& status) { return status.GetPayload(kTooLatePayload).has_value(); }

std::optional<uint64_t> ConflictingVersion(const absl::Status& status) {
  const auto payload = status.GetPayload(kVersionPayload);
  uint64_t version = 0;
  if (!payload || !absl::SimpleAtoi(std::string(*payload), &version)) return std::nullopt;
  return version;
}

std::string IdempotencyKeyOf(const absl::Status& status) {
  const auto payload = status.GetPayload(kKeyPayload);
  return payload ? std::string(*payload) : "";
}

absl::StatusOr<VersionedValue> ReadValue(const Response& answer) {
  JsonDocument document(answer.body);
  if (document.object().Get<bool>("value_dropped", false)) {
    return VersionedValue{.version = ParseETag(answer.etag), .value_dropped = true};
  }
  return Checked(document, VersionedValue{GetBytes(document.object(), "value"), ParseETag(answer.etag)});
}

bool IsUnknownPath(const Response& answer) {
  if (answer.status != 404) return false;
  JsonDocument document(answer.body);
  return document.object().Get<bool>("unknown_path", false);
}

absl::StatusOr<Page> ReadPage(const std::string& body) {
  JsonDocument document(body);
  const JsonObject object = document.object();
  Page page{.next = object.Find<std::string>("next"), .index = Version(object, "index")};
  for (const JsonObject& key : object.Get<std::vector<JsonObject>>("keys")) page.keys.push_back(KeyValueOf(key));
  return Checked(document, std::move(page));
}

absl::StatusOr<TransactionResult> ReadTransactionResult(const std::string& body) {
  JsonDocument document(body);
  const JsonObject object = document.object();
  TransactionResult out{.succeeded = object.Get<bool>("succeeded"), .index = Version(object, "index")};
  out.value_dropped = object.Get<bool>("value_dropped", false);
  for (const JsonObject& result : object.Get<std::vector<JsonObject>>("results")) {
    out.results.push_back({.op = result.Get<std::string>("op"),
                           .key = result.Get<std::string>("key"),
                           .value = FindBytes(result, "value"),
                           .version = Version(result, "version")});
  }
  return Checked(document, std::move(out));
}

absl::StatusOr<Lease> ReadLease(const std::string& body) {
  JsonDocument document(body);
  const JsonObject object = document.object();
  const auto ttl_ms = object.Get<int64_t>("ttl_ms");
  return Checked(document, Lease{.id = object.Get<uint64_t>("id"),
                                 .ttl = std::chrono::milliseconds(ttl_ms),
                                 .remaining = std::chrono::milliseconds(object.Get<int64_t>("remaining_ms", ttl_ms)),
                                 .keys = object.Get<std::vector<std::string>>("keys", {})});
}

absl::StatusOr<Change> ReadChange(const std::string& id, const std::string& data) {
  JsonDocument document(data);
  const JsonObject object = document.object();
  auto [key, value, version, lease, remaining] = KeyValueOf(object);
  const bool deleted = object.Get<std::string>("op") == "delete";
  return Checked(document, Change{id, deleted, std::move(key), std::move(value), version, lease, remaining});
}

std::string LifetimeFields(uint64_t lease, std::optional<std::chrono::milliseconds> ttl) {
  return absl::StrCat(lease == 0 ? "" : absl::StrCat(R"(,"lease":)", lease),
                      ttl ? absl::StrCat(R"(,"ttl_ms":)", ttl->count()) : "");
}

std::string ToJson(const Transaction& transaction) {
  const auto append_condition = [](std::string* out, const Transaction::Comparison& one) {
    absl::StrAppend(out, R"({"key":)", JsonString(one.key), R"(,"version":)", one.version, "}");
  };
  return absl::StrCat(R"({"if":[)", absl::StrJoin(transaction.conditions, ",", append_condition), R"(],"then":[)",
                      absl::StrJoin(transaction.then, ",", AppendStep), R"(],"else":[)",
                      absl::StrJoin(transaction.otherwise, ",", AppendStep), "]}");
}

}  // namespace raftly::client
