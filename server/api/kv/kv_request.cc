#include "server/api/kv/kv_request.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_bytes.h"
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

// Builds {"key":…,"value":…}, with "lease" or "remaining_ms" if the key has one.
std::string PairJson(std::string_view key, const KvResult& result) {
  std::string json;
  json.reserve(key.size() + UsualJsonStringSize(result.value.view()) + 24);
  json += "{\"key\":";
  AppendJsonString(json, key);
  AppendBytesField(json += ',', "value", result.value.view());
  AppendLifetimeFields(json, result.lease, result.remaining_ms);
  json += "}";
  return json;
}

// Builds {"value":…,"version":…}.
std::string NewValueJson(const KvResult& result) {
  std::string json = "{";
  AppendBytesField(json, "value", result.value.view());
  absl::StrAppend(&json, ",\"version\":", result.version.value, "}");
  return json;
}

// Any client may have written the value, so no browser may run it as a page or a script of this origin.
HttpResponse RawResponse(const KvResult& result, bool as_json) {
  const std::string_view value = result.value.view();
  const char* const type = as_json         ? "application/json; charset=utf-8"
                           : IsUtf8(value) ? "text/plain; charset=utf-8"
                                           : "application/octet-stream";
  HttpHeaders headers = {{"X-Content-Type-Options", "nosniff"}, {"Content-Security-Policy", "sandbox"}};
  if (result.lease) headers.emplace_back("Raftly-Lease", absl::StrCat(result.lease.value));
  if (result.remaining_ms) headers.emplace_back("Raftly-Remaining-Ms", absl::StrCat(*result.remaining_ms));
  return {.body = std::string(value), .content_type = type, .headers = std::move(headers)};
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

HttpResponse SuccessResponse(const KvRequest& kv_request, const KvResult& result) {
  using enum KvRequest::ResponseBody;
  if (result.value_dropped) return {.body = DroppedValueJson(kv_request, result)};
  switch (kv_request.response_body) {
    case kKeyAndValue:
      return {.body = PairJson(kv_request.key, result)};
    case kRaw:
    case kRawJson:
      return RawResponse(result, kv_request.response_body == kRawJson);
    case kVersion:
      return {.body = absl::StrCat("{\"version\":", result.version.value, "}")};
    case kValue:
      return {.body = NewValueJson(result)};
    case kJson:
      return {.body = std::string(result.value.view())};
    case kNewLease:
      return {.body = LeaseJson(LeaseId{result.version.value}, kv_request.ttl_ms)};
    case kEmpty:
      break;
  }
  return {};
}

// Returns a strong ETag (RFC 9110, section 8.8.3), such as "17" with its quotes.
std::string ETag(Index version) { return absl::StrCat("\"", version.value, "\""); }

absl::StatusOr<Command> ParseTransaction(const HttpRequest& request) {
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
  return Command{.op = Command::Op::kTransaction, .transaction = std::move(transaction)};
}

// The response to a read of an existing key if its If-Match or If-None-Match header does not hold.
HttpResponse FailedPreconditionOfRead(const Preconditions& preconditions, Index version) {
  HttpResponse response = preconditions.if_match.Holds(version.value)
                              ? HttpResponse{.status = 304}
                              : ErrorResponse(412, "the key has another version");
  response.headers.emplace_back("ETag", ETag(version));
  return response;
}

// Returns which form of a value the parameter `raw` asks for.
absl::StatusOr<KvRequest::ResponseBody> ParseForm(const HttpRequest& request) {
  const auto raw = QueryParameter(request.query(), "raw");
  if (!raw.ok()) return raw.status();
  if (!raw->has_value()) return KvRequest::ResponseBody::kKeyAndValue;
  // Generated clients cannot send a parameter without a value.
  if ((*raw)->empty() || **raw == "true") return KvRequest::ResponseBody::kRaw;
  if (**raw == "json") return KvRequest::ResponseBody::kRawJson;
  return absl::InvalidArgumentError("raw: want no value, \"true\" or \"json\"");
}

// Returns 0 if the parameter is absent. Like the field with the same name, it must not be 0.
absl::StatusOr<uint64_t> PositiveParameter(const HttpRequest& request, const char* name) {
  const auto text = QueryParameter(request.query(), name);
  if (!text.ok()) return text.status();
  if (!text->has_value()) return 0;
  if (const auto number = ParseNumber<uint64_t>(**text); number && *number > 0) return *number;
  return absl::InvalidArgumentError(absl::StrCat(name, ": want a positive number"));
}

absl::StatusOr<Command> ParseRawPut(const HttpRequest& request) {
  // A client that means the empty value says so with a length of 0. "curl -X PUT" without data sends no length.
  if (request.body.empty() && request.header("Content-Length").empty() && request.header("Transfer-Encoding").empty())
    return absl::FailedPreconditionError("the request has no body; to store an empty value, send Content-Length: 0");
  const auto lease = PositiveParameter(request, "lease");
  if (!lease.ok()) return lease.status();
  const auto ttl_ms = PositiveParameter(request, "ttl_ms");
  if (!ttl_ms.ok()) return ttl_ms.status();
  return Command{.op = Command::Op::kPut, .value = request.body, .lease = {*lease}, .ttl_ms = *ttl_ms};
}

absl::StatusOr<Command> ParsePut(const HttpRequest& request) {
  const auto form = ParseForm(request);
  if (!form.ok()) return form.status();
  if (*form != KvRequest::ResponseBody::kKeyAndValue) return ParseRawPut(request);
  if (!request.query().empty()) {
    return absl::InvalidArgumentError(
        "lease and ttl_ms are query parameters only together with ?raw; otherwise they are fields of the body");
  }
  StrictJsonDocument body(request.body);
  const JsonObject put = body.object();
  const bool has_value = put.Has("value") || put.Has("value_base64");
  Command command{
      .op = Command::Op::kPut, .value = GetBytes(put, "value"), .lease = ReadLease(put), .ttl_ms = ReadTtl(put)};
  const absl::Status status = body.Finish();
  if (status.ok()) return command;
  if (has_value) return status;
  return absl::InvalidArgumentError(
      absl::StrCat(status.message(), R"(; send {"value":"TEXT"}, or add ?raw to the URL to store the body as it is)"));
}

// Parses a body such as {"add":5} or {"append":"text"}.
absl::StatusOr<Command> ParseUpdate(const HttpRequest& request) {
  StrictJsonDocument body(request.body);
  const JsonObject change = body.object();
  const auto add = change.Find<int64_t>("add");
  auto append = FindBytes(change, "append");
  if (add.has_value() == append.has_value()) change.Fail("", "needs one of the fields \"add\" and \"append\"");
  const uint64_t ttl_ms = ReadTtl(change);
  if (absl::Status status = body.Finish(); !status.ok()) return status;
  return Command{.op = add ? Command::Op::kAdd : Command::Op::kAppend,
                 .value = std::move(append).value_or(""),
                 .delta = add.value_or(0),
                 .ttl_ms = ttl_ms};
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

absl::StatusOr<std::string> ParseKey(const HttpRequest& request) {
  return PercentDecode(request.path().substr(sizeof kKeysPrefix - 1));
}

absl::StatusOr<KvRequest> ParseRead(const HttpRequest& request) {
  auto preconditions = ParsePreconditions(request);
  if (!preconditions.ok()) return preconditions.status();
  auto key = ParseKey(request);
  if (!key.ok()) return key.status();
  const auto stale = IsStaleRead(request);
  if (!stale.ok()) return stale.status();
  const auto form = ParseForm(request);
  if (!form.ok()) return form.status();
  return KvRequest{.kind = *stale ? KvRequest::Kind::kReadStale : KvRequest::Kind::kRead,
                   .key = *std::move(key),
                   .response_body = *form,
                   .preconditions = *std::move(preconditions)};
}

absl::StatusOr<Command> ParseCommand(const HttpRequest& request) {
  if (request.path().starts_with(kLeasesPath)) return ParseLeaseCommand(request);
  if (request.path() == kTransactionPath) return ParseTransaction(request);
  auto preconditions = ParsePreconditions(request);
  if (!preconditions.ok()) return preconditions.status();
  auto key = ParseKey(request);
  if (!key.ok()) return key.status();
  auto command = request.method == "POST"  ? ParseUpdate(request)
                 : request.method == "PUT" ? ParsePut(request)
                                           : Command{.op = Command::Op::kDelete};
  if (!command.ok()) return command;
  command->key = *std::move(key);
  command->if_version = std::move(preconditions->all);
  return command;
}

KvRequest::ResponseBody ResponseBodyOf(Command::Op op) {
  using enum Command::Op;
  using Body = KvRequest::ResponseBody;
  if (op == kPut || op == kDelete) return Body::kVersion;
  if (op == kAdd || op == kAppend) return Body::kValue;
  if (op == kTransaction || op == kKeepAlive) return Body::kJson;
  return op == kGrant ? Body::kNewLease : Body::kEmpty;
}

// Adds the request's Idempotency-Key, if any, to a write. The header's value is "KEY" or "KEY@index=N".
absl::Status AddIdempotencyKey(const HttpRequest& request, Command& command) {
  const auto is_key = [](const auto& one) { return absl::EqualsIgnoreCase(one.first, kIdempotencyKey); };
  const auto count = std::ranges::count_if(request.headers, is_key);
  if (count == 0) return absl::OkStatus();
  if (count > 1) return absl::InvalidArgumentError("header \"Idempotency-Key\" is repeated");
  const std::string_view value = request.header(kIdempotencyKey);
  const std::string_view key = value.substr(0, value.find(kIndexSeparator));
  if (key.empty() || key.size() > kMaxIdempotencyKeyBytes || !IsUtf8(key)) {
    return absl::InvalidArgumentError(absl::StrCat("Idempotency-Key: want 1 to ", kMaxIdempotencyKeyBytes, " bytes"));
  }
  const std::string lower = absl::AsciiStrToLower(std::string(key));
  if (absl::StrContains(lower, "index=") || absl::StrContains(lower, "@idx="))
    return absl::InvalidArgumentError("Idempotency-Key: want the log index as \"KEY@index=N\"");
  if (key.size() < value.size()) {
    const auto number = ParseNumber<uint64_t>(value.substr(key.size() + kIndexSeparator.size()));
    if (!number) return absl::InvalidArgumentError("Idempotency-Key: want a log index after \"@index=\"");
    command.idempotency_index = Index{*number};
  }
  command.idempotency_key = key;
  return absl::OkStatus();
}

// The values that a write returns are known only when it is applied, so this assumes the largest ones.
size_t MaxResultBytes(const Command& command) {
  if (command.op == Command::Op::kAppend) return kMaxValueBytes;
  const auto returns_value = [](const Transaction::Step& step) {
    return step.op == Transaction::Step::Op::kGet || step.op == Transaction::Step::Op::kAppend;
  };
  const Transaction& transaction = command.transaction;
  const bool returns_values =
      std::ranges::any_of(transaction.then, returns_value) || std::ranges::any_of(transaction.otherwise, returns_value);
  return returns_values ? kMaxResultBytes : 0;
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
  if (request.method == "GET" || request.method == "HEAD") return ParseRead(request);
  auto command = ParseCommand(request);
  if (!command.ok()) return command.status();
  KvRequest kv_request{.kind = KvRequest::Kind::kWrite, .key = {}, .response_body = ResponseBodyOf(command->op)};
  // A transaction that only reads needs no log entry, so it also works while the disk or the memory is full.
  if (command->op == Command::Op::kTransaction && IsReadOnly(command->transaction)) {
    kv_request.kind = KvRequest::Kind::kReadTransaction;
    kv_request.transaction = std::move(command->transaction);
    return kv_request;
  }
  command->owner = LeaseOwnerOf(request);
  if (absl::Status status = AddIdempotencyKey(request, *command); !status.ok()) return status;
  auto write = MakeWrite(*command);
  if (!write.ok()) return write.status();
  kv_request.write = *std::move(write);
  kv_request.ttl_ms = command->ttl_ms;
  kv_request.max_result_bytes = MaxResultBytes(*command);
  kv_request.has_idempotency_key = !command->idempotency_key.empty();
  return kv_request;
}

HttpResponse ToHttpResponse(const absl::Status& error) {
  if (absl::IsNotFound(error)) return ErrorResponse(404, std::string(error.message()));
  if (absl::IsFailedPrecondition(error)) return ErrorResponse(411, std::string(error.message()));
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
  HttpResponse response =
      result.code == KvResult::Code::kOk ? SuccessResponse(kv_request, result) : ToErrorResponse(result);
  if (result.version && kv_request.response_body != KvRequest::ResponseBody::kJson)
    response.headers.emplace_back("ETag", ETag(result.version));
  if (result.index && kv_request.has_idempotency_key)
    response.headers.emplace_back(kIndexHeader, absl::StrCat(result.index.value));
  if (!result.leader.empty()) response.headers.emplace_back("Raftly-Node", result.leader);
  return response;
}

}  // namespace raftly
