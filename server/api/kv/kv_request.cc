#include "server/api/kv/kv_request.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/parse_number.h"
#include "base/utf8.h"
#include "server/api/access/roles.h"
#include "server/api/kv/lease_request.h"
#include "server/http/url.h"

namespace raftly {
namespace {

constexpr char kIdempotencyKey[] = "Idempotency-Key";
constexpr size_t kMaxIdempotencyKeyBytes = 64;  // without the index
constexpr std::string_view kIndexSeparator = "@index=";
constexpr char kIndexHeader[] = "Raftly-Index";

// Builds {"key":…,"value":…}, with "lease" if the key has one.
std::string PairJson(std::string_view key, std::string_view value, LeaseId lease) {
  std::string json;
  json.reserve(key.size() + UsualJsonStringSize(value) + 24);
  json += "{\"key\":";
  AppendJsonString(json, key);
  json += ",\"value\":";
  AppendJsonString(json, value);
  if (lease) absl::StrAppend(&json, ",\"lease\":", lease.value);
  json += "}";
  return json;
}

// Builds a response that says: "this write was executed, but its resulting value or transaction results are no longer
// stored". A client gets it if it retries a write after the server has discarded the first attempt's results.
std::string DroppedValueJson(const KvRequest& kv_request, const KvResult& result) {
  if (kv_request.response_body != KvRequest::ResponseBody::kJson) {
    return absl::StrCat(R"({"version":)", result.version.value, R"(,"value_dropped":true})");
  }
  return absl::StrCat(R"({"succeeded":)", result.took_else ? "false" : "true", R"(,"index":)", result.version.value,
                      R"(,"results":[],"value_dropped":true})");
}

std::string SuccessBody(const KvRequest& kv_request, const KvResult& result) {
  if (kv_request.kind == KvRequest::Kind::kReadTransaction) return std::string(result.value.view());
  if (kv_request.is_read()) return PairJson(kv_request.key, result.value.view(), result.lease);
  if (result.value_dropped) return DroppedValueJson(kv_request, result);
  switch (kv_request.response_body) {
    case KvRequest::ResponseBody::kVersion:
      return absl::StrCat("{\"version\":", result.version.value, "}");
    case KvRequest::ResponseBody::kValue:
      return absl::StrCat("{\"value\":", JsonString(result.value.view()), ",\"version\":", result.version.value, "}");
    case KvRequest::ResponseBody::kJson:
      return std::string(result.value.view());
    case KvRequest::ResponseBody::kNewLease:
      return LeaseJson(LeaseId{result.version.value}, kv_request.ttl_ms);
    case KvRequest::ResponseBody::kEmpty:
      break;
  }
  return {};
}

// Returns a strong ETag (RFC 9110, section 8.8.3), such as "17" with its quotes.
std::string ETag(Index version) { return absl::StrCat("\"", version.value, "\""); }

absl::StatusOr<KvRequest> ParseTransactionOf(const HttpRequest& request) {
  StrictJsonDocument body(request.body);
  Transaction transaction = ReadTransaction(body.object());
  if (absl::Status status = body.Finish(); !status.ok()) return status;
  const auto allowed = [&](const auto& step) {
    return request.caller == nullptr || request.caller->MayAccess(step.key);
  };
  if (!std::ranges::all_of(transaction.checks, allowed) || !std::ranges::all_of(transaction.then, allowed) ||
      !std::ranges::all_of(transaction.otherwise, allowed)) {
    return absl::PermissionDeniedError(absl::StrCat(request.caller->name, " may only access keys with its prefixes"));
  }
  KvRequest kv_request{.kind = KvRequest::Kind::kWrite, .key = {}, .response_body = KvRequest::ResponseBody::kJson};
  // A transaction that only reads needs no log entry, so it also works while the disk or the memory is full.
  if (IsReadOnly(transaction)) {
    kv_request.kind = KvRequest::Kind::kReadTransaction;
    kv_request.transaction = std::move(transaction);
    return kv_request;
  }
  auto write = MakeTransaction(transaction);
  if (!write.ok()) return write.status();
  kv_request.write = *std::move(write);
  return kv_request;
}

// The response to a read of an existing key if its If-Match or If-None-Match header does not hold.
HttpResponse FailedPreconditionOfRead(const Preconditions& preconditions, Index version) {
  HttpResponse response = preconditions.if_match.Holds(version.value)
                              ? HttpResponse{.status = 304}
                              : ErrorResponse(412, "the key has another version");
  response.headers.emplace_back("ETag", ETag(version));
  return response;
}

absl::StatusOr<KvWrite> ParsePut(const HttpRequest& request, const std::string& key, const Condition& condition) {
  StrictJsonDocument body(request.body);
  const auto value = body.object().Get<std::string_view>("value");
  const LeaseId lease{body.object().Get<uint64_t>("lease", 0)};
  // A variable that was never set must not create a key that stays forever.
  if (!lease && body.object().Has("lease")) body.object().Fail("lease", "must be the id of a lease");
  if (absl::Status status = body.Finish(); !status.ok()) return status;
  auto write = MakePut(key, value, condition);
  if (write.ok()) write->command = WithLease(std::move(write->command), lease);
  return write;
}

// Parses a body such as {"add":5} or {"append":"text"}.
absl::StatusOr<KvWrite> ParseUpdate(const HttpRequest& request, const std::string& key, const Condition& condition) {
  StrictJsonDocument body(request.body);
  const JsonObject change = body.object();
  const auto add = change.Find<int64_t>("add");
  const auto append = change.Find<std::string_view>("append");
  if (add.has_value() == append.has_value()) change.Fail("", "needs one of the fields \"add\" and \"append\"");
  if (absl::Status status = body.Finish(); !status.ok()) return status;
  return add ? MakeAdd(key, *add, condition) : MakeAppend(key, *append, condition);
}

int ToHttpStatus(KvResult::Code code) {
  using Code = KvResult::Code;
  switch (code) {
    case Code::kOk:
      return 200;
    case Code::kNotFound:
      return 404;
    case Code::kPreconditionFailed:
      return 412;
    case Code::kConflict:
      return 409;
    case Code::kIdempotencyKeyReused:
      return 422;
    case Code::kTooLate:
      return 410;
    case Code::kInvalid:
      return 400;
    case Code::kTooLong:
      return 413;
    case Code::kUnknown:
      return 504;
    case Code::kDiskFull:
    case Code::kMemoryFull:
      return 507;
    case Code::kUnsupported:
      return 501;
    case Code::kUnavailable:
      break;
  }
  return 503;
}

absl::StatusOr<KvRequest> ParseWithoutIdempotencyKey(const HttpRequest& request) {
  if (request.path().starts_with(kLeasesPath)) return ParseLeaseWrite(request);
  if (request.path() == kTransactionPath) return ParseTransactionOf(request);
  auto preconditions = ParsePreconditions(request);
  if (!preconditions.ok()) return preconditions.status();
  const Condition& condition = preconditions->all;
  auto key = PercentDecode(request.path().substr(sizeof kKeysPrefix - 1));
  if (!key.ok()) return key.status();
  KvRequest kv_request{.key = *std::move(key)};
  if (request.method == "GET" || request.method == "HEAD") {
    const auto stale = IsStaleRead(request);
    if (!stale.ok()) return stale.status();
    if (*stale) kv_request.kind = KvRequest::Kind::kReadStale;
    kv_request.preconditions = *std::move(preconditions);
    return kv_request;
  }
  kv_request.kind = KvRequest::Kind::kWrite;
  kv_request.response_body =
      request.method == "POST" ? KvRequest::ResponseBody::kValue : KvRequest::ResponseBody::kVersion;
  auto write = request.method == "POST"     ? ParseUpdate(request, kv_request.key, condition)
               : request.method == "DELETE" ? MakeDelete(kv_request.key, condition)
                                            : ParsePut(request, kv_request.key, condition);
  if (!write.ok()) return write.status();
  kv_request.write = *std::move(write);
  return kv_request;
}

// Adds the value of an Idempotency-Key header to a write. The value is "KEY" or "KEY@index=N".
absl::Status AddIdempotencyKey(std::string_view value, KvRequest& kv_request) {
  const std::string_view key = value.substr(0, value.find(kIndexSeparator));
  if (key.empty() || key.size() > kMaxIdempotencyKeyBytes || !IsUtf8(key)) {
    return absl::InvalidArgumentError(absl::StrCat("Idempotency-Key: want 1 to ", kMaxIdempotencyKeyBytes, " bytes"));
  }
  const std::string lower = absl::AsciiStrToLower(std::string(key));
  if (absl::StrContains(lower, "index=") || absl::StrContains(lower, "@idx="))
    return absl::InvalidArgumentError("Idempotency-Key: want the log index as \"KEY@index=N\"");
  std::optional<Index> index;
  if (key.size() < value.size()) {
    const auto number = ParseNumber<uint64_t>(value.substr(key.size() + kIndexSeparator.size()));
    if (!number) return absl::InvalidArgumentError("Idempotency-Key: want a log index after \"@index=\"");
    index = Index{*number};
  }
  kv_request.write = WithIdempotencyKey(std::move(kv_request.write), key, index);
  kv_request.has_idempotency_key = true;
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<bool> IsStaleRead(const HttpRequest& request) {
  const auto consistency = QueryParameter(request.query(), "consistency");
  if (!consistency.ok()) return consistency.status();
  if (!consistency->has_value()) return false;
  if (**consistency == "stale") return true;
  return absl::InvalidArgumentError("consistency: want \"stale\" or nothing");
}

absl::StatusOr<KvRequest> ParseKvRequest(const HttpRequest& request) {
  auto kv_request = ParseWithoutIdempotencyKey(request);
  if (!kv_request.ok() || kv_request->is_read()) return kv_request;
  kv_request->write.command = WithOwner(std::move(kv_request->write.command), LeaseOwnerOf(request));
  const auto is_key = [](const auto& one) { return absl::EqualsIgnoreCase(one.first, kIdempotencyKey); };
  if (std::ranges::count_if(request.headers, is_key) > 1) {
    return absl::InvalidArgumentError("header \"Idempotency-Key\" is repeated");
  }
  const auto header = std::ranges::find_if(request.headers, is_key);
  if (header == request.headers.end()) return kv_request;
  if (absl::Status status = AddIdempotencyKey(header->second, *kv_request); !status.ok()) return status;
  return kv_request;
}

HttpResponse ToHttpResponse(const absl::Status& error) {
  if (absl::IsNotFound(error)) return ErrorResponse(404, std::string(error.message()));
  return absl::IsOutOfRange(error) ? ErrorResponse(413, std::string(error.message())) : BadRequest(error);
}

HttpResponse RenderIndex(Index index) {
  return {.body = absl::StrCat("{\"index\":", index.value, "}"),
          .headers = {{kIndexHeader, absl::StrCat(index.value)}}};
}

HttpResponse ToErrorResponse(const KvResult& result) {
  const char* prefix = result.code == KvResult::Code::kUnknown ? "outcome unknown: " : "";
  return ErrorResponse(ToHttpStatus(result.code), prefix + result.message);
}

HttpResponse ToHttpResponse(const KvRequest& kv_request, const KvResult& result) {
  if (result.code == KvResult::Code::kOk && !kv_request.preconditions.all.Holds(result.version.value)) {
    return FailedPreconditionOfRead(kv_request.preconditions, result.version);
  }
  HttpResponse response = result.code == KvResult::Code::kOk ? HttpResponse{.body = SuccessBody(kv_request, result)}
                                                             : ToErrorResponse(result);
  if (result.version && kv_request.response_body != KvRequest::ResponseBody::kJson)
    response.headers.emplace_back("ETag", ETag(result.version));
  if (result.index && kv_request.has_idempotency_key)
    response.headers.emplace_back(kIndexHeader, absl::StrCat(result.index.value));
  if (!result.leader.empty()) response.headers.emplace_back("Raftly-Node", result.leader);
  return response;
}

}  // namespace raftly
