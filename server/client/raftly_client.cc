#include "raftly/client.h"

#include <algorithm>
#include <random>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_bytes.h"
#include "base/json_writer.h"
#include "base/net/tls_files.h"
#include "base/secrets.h"
#include "base/utf8.h"
#include "server/client/endpoints.h"
#include "server/client/responses.h"
#include "server/http/url.h"

namespace raftly::client {
namespace {

constexpr std::chrono::seconds kStatusTimeout{5};

// Returns 128 random bits in hex. They come from the operating system, because with a pseudo-random generator, two
// clients with the same seed would produce the same idempotency keys.
std::string NewIdempotencyKey() {
  std::random_device device;
  std::string key;
  for (int i = 0; i < 4; ++i) absl::StrAppend(&key, absl::Hex(device(), absl::kZeroPad8));
  return key;
}

std::string KeyTarget(const std::string& key) { return absl::StrCat("/keys/", PercentEncode(key)); }

Request Write(const char* method, const std::string& key, std::string body, const WriteOptions& options) {
  Request request{.method = method, .target = KeyTarget(key), .body = std::move(body)};
  if (options.if_version == 0U) {
    request.headers.emplace_back("If-None-Match", "*");
  } else if (options.if_version) {
    request.headers.emplace_back("If-Match", absl::StrCat("\"", *options.if_version, "\""));
  }
  return request;
}

absl::StatusOr<Response> Perform(Endpoints& endpoints, Request request, const WriteOptions& options,
                                 std::chrono::milliseconds deadline) {
  if (request.target == "/keys/") return absl::InvalidArgumentError("the key is empty");
  if (request.is_json && !IsUtf8(request.body)) return absl::InvalidArgumentError("keys and JSON must be UTF-8");
  request.idempotency_key = options.idempotency_key.empty() ? NewIdempotencyKey() : options.idempotency_key;
  auto answer = endpoints.SendWrite(request, Clock::now() + deadline);
  if (!answer.ok()) return AttachIdempotencyKey(answer.status(), request.idempotency_key);
  if (answer->status == 410) return TooLate(*answer, request.idempotency_key);
  if (answer->status != 200) return Rejected(*answer, request.idempotency_key);
  return answer;
}

absl::Status ValueTooLong() { return absl::InvalidArgumentError("the value is too long: the limit is 1 MiB"); }

// Rejects the options that only a write to a single key can obey, so that they are not silently dropped.
absl::Status CheckOnlyIdempotencyKey(const WriteOptions& options) {
  if (!options.if_version && options.lease == 0 && !options.ttl) return absl::OkStatus();
  return absl::InvalidArgumentError("if_version, lease and ttl do not apply to transactions and leases");
}

absl::StatusOr<uint64_t> VersionFromResponse(const absl::StatusOr<Response>& answer) {
  if (!answer.ok()) return answer.status();
  return ParseETag(answer->etag);
}

absl::StatusOr<VersionedValue> ValueFromResponse(const absl::StatusOr<Response>& answer) {
  if (!answer.ok()) return answer.status();
  return ReadValue(*answer);
}

std::string LeaseTarget(uint64_t id) { return absl::StrCat("/api/leases/", id); }

absl::StatusOr<Lease> LeaseFromResponse(const absl::StatusOr<Response>& answer) {
  if (!answer.ok()) return answer.status();
  if (answer->status != 200) return Rejected(*answer);
  return ReadLease(answer->body);
}

}  // namespace

absl::StatusOr<std::unique_ptr<Client>> Client::Open(ClientOptions options) {
  if (options.endpoints.empty()) return absl::InvalidArgumentError("no server address is given");
  absl::StripAsciiWhitespace(&options.token);
  if (std::ranges::any_of(options.token, absl::ascii_iscntrl))
    return absl::InvalidArgumentError("the token has several lines or a control character");
  std::vector<Endpoint> parsed;
  for (const std::string& text : options.endpoints) {
    auto endpoint = ParseEndpoint(text);
    if (!endpoint.ok()) {
      return absl::InvalidArgumentError(
          absl::StrCat("address \"", WithoutSecrets(text), "\": ", std::string(endpoint.status().message())));
    }
    if (!endpoint->tls && !options.ca_certificates.empty()) {
      return absl::InvalidArgumentError(
          absl::StrCat("-ca: \"", WithoutSecrets(text), "\" does not begin with https://"));
    }
    if (!options.token.empty() && !options.allow_plaintext_token) {
      if (auto safe = CheckSafeForToken(*endpoint, "allow_plaintext_token"); !safe.ok()) return safe;
    }
    parsed.push_back(*std::move(endpoint));
  }
  auto trust = ReadTlsFiles({.ca_certificates = {"ca", options.ca_certificates}});
  if (!trust.ok()) return trust.status();
  auto endpoints = std::make_unique<Endpoints>(std::move(parsed), *std::move(trust), std::move(options.token),
                                               options.first_contact_timeout, options.ca_certificates);
  return std::unique_ptr<Client>(new Client(std::move(endpoints), options.deadline));
}

Client::Client(std::unique_ptr<Endpoints> endpoints, std::chrono::milliseconds deadline)
    : endpoints_(std::move(endpoints)), deadline_(deadline) {}

Client::~Client() = default;

absl::StatusOr<VersionedValue> Client::Get(const std::string& key, const ReadOptions& options) {
  if (key.empty()) return absl::InvalidArgumentError("the key is empty");
  auto answer = endpoints_->Send(
      {.method = "GET", .target = KeyTarget(key) + (options.stale ? "?raw&consistency=stale" : "?raw")},
      Clock::now() + deadline_);
  if (!answer.ok()) return answer.status();
  if (answer->status != 200) return Rejected(*answer);
  return VersionedValue{.value = std::move(answer->body),
                        .version = ParseETag(answer->etag),
                        .lease = answer->lease,
                        .remaining = answer->remaining};
}

absl::StatusOr<uint64_t> Client::Put(const std::string& key, const std::string& value, const WriteOptions& options) {
  if (key.empty()) return absl::InvalidArgumentError("the key is empty");
  if (value.size() > kMaxValueSize) return ValueTooLong();
  Request request = Write("PUT", key, value, options);
  request.is_json = false;
  request.target += "?raw";
  if (options.lease != 0) absl::StrAppend(&request.target, "&lease=", options.lease);
  if (options.ttl) absl::StrAppend(&request.target, "&ttl_ms=", options.ttl->count());
  return VersionFromResponse(Perform(*endpoints_, std::move(request), options, deadline_));
}

absl::StatusOr<uint64_t> Client::Delete(const std::string& key, const WriteOptions& options) {
  if (options.lease != 0) return absl::InvalidArgumentError("lease applies only to Put");
  if (options.ttl) return absl::InvalidArgumentError("ttl applies only to Put and Add");
  return VersionFromResponse(Perform(*endpoints_, Write("DELETE", key, "", options), options, deadline_));
}

absl::StatusOr<VersionedValue> Client::Add(const std::string& key, int64_t delta, const WriteOptions& options) {
  const std::string body = absl::StrCat(R"({"add":)", delta, LifetimeFields(options.lease, options.ttl), "}");
  return ValueFromResponse(Perform(*endpoints_, Write("POST", key, body, options), options, deadline_));
}

absl::StatusOr<VersionedValue> Client::Append(const std::string& key, const std::string& bytes,
                                              const WriteOptions& options) {
  if (bytes.size() > kMaxValueSize) return ValueTooLong();
  std::string body = "{";
  AppendBytesField(body, "append", bytes);
  absl::StrAppend(&body, LifetimeFields(options.lease, options.ttl), "}");
  return ValueFromResponse(Perform(*endpoints_, Write("POST", key, body, options), options, deadline_));
}

absl::StatusOr<Page> Client::List(const ListOptions& options, const std::stop_token& stop) {
  Request request{.target = absl::StrCat("/keys?limit=", options.limit)};
  if (!options.prefix.empty()) absl::StrAppend(&request.target, "&prefix=", PercentEncode(options.prefix));
  if (!options.after.empty()) absl::StrAppend(&request.target, "&after=", PercentEncode(options.after));
  if (!options.values) request.target += "&values=false";
  if (options.stale) request.target += "&consistency=stale";
  const auto answer = endpoints_->Send(request, Clock::now() + deadline_, /*is_retry=*/false, stop);
  if (stop.stop_requested()) return absl::CancelledError("the call was stopped");
  if (!answer.ok()) return answer.status();
  if (answer->status != 200) return Rejected(*answer);
  return ReadPage(answer->body);
}

absl::StatusOr<TransactionResult> Client::Transact(const Transaction& transaction, const WriteOptions& options) {
  const auto too_long = [](const Step& step) { return step.value.size() > kMaxValueSize; };
  if (std::ranges::any_of(transaction.then, too_long) || std::ranges::any_of(transaction.otherwise, too_long))
    return ValueTooLong();
  const auto answer = TransactJson(ToJson(transaction), options);
  if (!answer.ok()) return answer.status();
  return ReadTransactionResult(*answer);
}

absl::StatusOr<std::string> Client::TransactJson(const std::string& json, const WriteOptions& options) {
  if (absl::Status status = CheckOnlyIdempotencyKey(options); !status.ok()) return status;
  auto answer = Perform(*endpoints_, {.method = "POST", .target = "/api/txn", .body = json}, options, deadline_);
  if (!answer.ok()) return answer.status();
  return std::move(answer->body);
}

absl::StatusOr<Lease> Client::GrantLease(std::chrono::milliseconds ttl, const WriteOptions& options) {
  if (absl::Status status = CheckOnlyIdempotencyKey(options); !status.ok()) return status;
  const Request request{.method = "POST", .target = "/api/leases", .body = Dump({{"ttl_ms", ttl.count()}})};
  return LeaseFromResponse(Perform(*endpoints_, request, options, deadline_));
}

absl::StatusOr<Lease> Client::GetLease(uint64_t id) {
  return LeaseFromResponse(endpoints_->Send({.target = LeaseTarget(id)}, Clock::now() + deadline_));
}

absl::StatusOr<Lease> Client::KeepAlive(uint64_t id) { return KeepAlive(id, deadline_); }

absl::StatusOr<Lease> Client::KeepAlive(uint64_t id, std::chrono::milliseconds deadline) {
  return LeaseFromResponse(
      endpoints_->Send({.method = "POST", .target = LeaseTarget(id) + "/keep-alive"}, Clock::now() + deadline));
}

absl::Status Client::RevokeLease(uint64_t id, const WriteOptions& options) {
  if (absl::Status status = CheckOnlyIdempotencyKey(options); !status.ok()) return status;
  MarkRevoked(id);
  return Perform(*endpoints_, {.method = "DELETE", .target = LeaseTarget(id)}, options, deadline_).status();
}

absl::StatusOr<std::string> Client::ServerStatus() {
  auto answer = endpoints_->TryEachOnce({.target = "/status"}, std::min<Clock::duration>(deadline_, kStatusTimeout));
  if (!answer.ok()) return answer.status();
  if (answer->status != 200) return Rejected(*answer);
  return std::move(answer->body);
}

}  // namespace raftly::client
