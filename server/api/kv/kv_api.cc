#include "server/api/kv/kv_api.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_bytes.h"
#include "base/parse_number.h"
#include "server/api/kv/lease_request.h"
#include "server/http/url.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

constexpr Duration kRequestDeadline = milliseconds(5000);  // time limit for a key-value request (docs/api.md)
constexpr size_t kDefaultListLimit = 100;
constexpr size_t kMaxListedKeys = 1000;
// The limit for a page of GET /keys, encoded as JSON. A page with a single key may exceed it.
constexpr size_t kMaxPageBytes = size_t{4} << 20;
// Bytes reserved for the JSON fields "next" and "index", which end a page of GET /keys. "next" contains a key, which
// JSON escaping can make six times as long.
constexpr size_t kMaxPageEndBytes = 6 * kMaxKeyBytes + 64;

// The parameters of GET /keys.
struct ListRequest {
  std::string prefix;
  std::string after;
  size_t limit = kDefaultListLimit;
  bool values = true;
  bool stale = false;
};

absl::StatusOr<ListRequest> ListingOf(const HttpRequest& request) {
  ListRequest listing;
  const auto text = [&](std::string_view name, std::string& out) {
    const auto parameter = QueryParameter(request.query(), name);
    if (!parameter.ok()) return parameter.status();
    if (parameter->has_value()) out = **parameter;
    return absl::OkStatus();
  };
  std::string limit, values = "true";
  for (const auto& [name, out] :
       {std::pair{"prefix", &listing.prefix}, {"after", &listing.after}, {"limit", &limit}, {"values", &values}}) {
    if (absl::Status status = text(name, *out); !status.ok()) return status;
  }
  if (!limit.empty()) {
    listing.limit = ParseNumber<size_t>(limit).value_or(0);
    if (listing.limit < 1 || listing.limit > kMaxListedKeys) {
      return absl::InvalidArgumentError(absl::StrCat("limit: want 1 to ", kMaxListedKeys, ", not \"", limit, "\""));
    }
  }
  if (values != "true" && values != "false") return absl::InvalidArgumentError("values: want true or false");
  listing.values = values == "true";
  const auto stale = IsStaleRead(request);
  if (!stale.ok()) return stale.status();
  listing.stale = *stale;
  return listing;
}

HttpResponse RenderPage(const KvStore::Page& page, bool values) {
  std::string json = "{\"keys\":[";
  std::string_view next = page.next;
  for (size_t i = 0; i < page.keys.size(); ++i) {
    const auto& [key, found, remaining_ms] = page.keys[i];
    const size_t before = json.size();
    if (i > 0) json += ',';
    json += "{\"key\":";
    AppendJsonString(json, key);
    if (values) AppendBytesField(json += ',', "value", found.value.view());
    absl::StrAppend(&json, ",\"version\":", found.version.value);
    AppendLifetimeFields(json, found.lease, remaining_ms);
    json += '}';
    if (i > 0 && json.size() + kMaxPageEndBytes > kMaxPageBytes) {
      json.resize(before);
      next = page.keys[i - 1].key;
      break;
    }
  }
  json += "],\"next\":";
  json += next.empty() ? "null" : JsonString(next);
  absl::StrAppend(&json, ",\"index\":", page.applied.value, "}");
  return {.body = std::move(json)};
}

KvResult NotExecutedInTime() {
  return {.code = KvResult::Code::kUnavailable,
          .message = "the server is overloaded: the request was not executed, retry later"};
}

void SendResult(HttpResponder reply, std::shared_ptr<const KvRequest> kv_request, KvResult result) {
  const size_t bytes = result.value.size();
  reply.Encode(bytes,
               [asked = std::move(kv_request), answer = std::move(result)] { return ToHttpResponse(*asked, answer); });
}

}  // namespace

void KvApi::Register(Router& router) {
  const auto handle = [this](const HttpRequest& request, HttpResponder reply) { Handle(request, std::move(reply)); };
  const std::vector<std::string> retries = {"Idempotency-Key"};
  const std::vector<std::string> conditions_and_retries = {"If-Match", "If-None-Match", "Idempotency-Key"};
  router.Add("GET", kKeysPrefix, handle);
  router.Add("PUT", kKeysPrefix, handle,
             {.body = true, .headers = conditions_and_retries, .parameters = {"raw", "lease", "ttl_ms"}});
  router.Add("DELETE", kKeysPrefix, handle, {.headers = conditions_and_retries});
  router.Add("POST", kKeysPrefix, handle, {.body = true, .headers = conditions_and_retries});
  router.Add("POST", kTransactionPath, handle, {.body = true, .headers = retries});
  router.Add("POST", kLeasesPath, handle, {.body = true, .headers = retries});
  router.Add("POST", kKeepAliveRoute, handle, {.headers = retries});
  router.Add("DELETE", kLeaseRoute, handle, {.headers = retries});
  router.Add("GET", kLeaseRoute,
             [this](const HttpRequest& request, HttpResponder reply) { HandleGetLease(request, std::move(reply)); });
  router.Add("GET", kIndexPath,
             [this](const HttpRequest& request, HttpResponder reply) { HandleGetIndex(request, std::move(reply)); });
  router.Add("GET", "/keys",
             [this](const HttpRequest& request, HttpResponder reply) { HandleList(request, std::move(reply)); });
}

Time KvApi::DeadlineOf(const HttpRequest& request) const {
  return (request.received == Time() ? service_.Now() : request.received) + kRequestDeadline;
}

void KvApi::Handle(const HttpRequest& request, HttpResponder reply) {
  const bool has_body = request.method == "PUT" || request.method == "POST";
  if (!has_body || request.body.size() <= kMaxInlineBytes)
    return Execute(request, std::move(reply), Batching::kBatched);
  reply.ContinueInBackground(
      [this, &request](HttpResponder later) { Execute(request, std::move(later), Batching::kImmediate); });
}

// Tries to handle the request without blocking. If that is impossible, for example because there is no leader, a worker
// thread retries until the deadline.
void KvApi::Execute(const HttpRequest& request, HttpResponder reply, Batching batching) {
  auto parsed = ParseKvRequest(request);
  if (!parsed.ok()) return reply(Reject(request, parsed.status()));
  const Time deadline = DeadlineOf(request);
  if (service_.Now() >= deadline) return reply(ToErrorResponse(NotExecutedInTime()));
  // Once a write is proposed, nothing can hold back its result. A request that waits keeps only its body, which counts
  // already, and is parsed again.
  const size_t bytes = parsed->write.command.size() + parsed->max_result_bytes;
  if (bytes > kMaxInlineBytes && !reply.TryReserve(bytes))
    return reply.ContinueWithMemory(bytes,
                                    [this, &request](HttpResponder later) { Handle(request, std::move(later)); });
  const auto kv_request = std::make_shared<const KvRequest>(*std::move(parsed));
  if (kv_request->kind == KvRequest::Kind::kReadStale) {
    return SendResult(std::move(reply), kv_request, service_.GetStale(kv_request->key));
  }
  if (kv_request->kind == KvRequest::Kind::kReadTransaction)
    return HandleReadTransaction(kv_request, deadline, std::move(reply), batching);
  auto done = [this, deadline, kv_request, reply = std::move(reply)](std::optional<KvResult> result) mutable {
    if (result) return SendResult(std::move(reply), kv_request, *std::move(result));
    if (kv_request->is_read()) {
      // Hundreds of workers may wake up together. They must not all copy a large value at once.
      return reply.ContinueOnWorker([this, deadline, kv_request](HttpResponder later) {
        SendResult(std::move(later), kv_request, Retry(*kv_request, deadline));
      });
    }
    reply.RunOnWorker(
        [this, deadline, kv_request] { return ToHttpResponse(*kv_request, Retry(*kv_request, deadline)); });
  };
  kv_request->is_read() ? service_.TryGet(kv_request->key, deadline, std::move(done))
                        : service_.TryWrite(kv_request->write, deadline, std::move(done), batching);
}

void KvApi::HandleReadTransaction(const std::shared_ptr<const KvRequest>& kv_request, Time deadline,
                                  HttpResponder reply, Batching batching) {
  const auto send = [this, kv_request](HttpResponder to, const KvResult& readable) {
    if (readable.code != KvResult::Code::kOk) return to(ToErrorResponse(readable));
    KvStore::Page page = service_.FindKeysOf(kv_request->transaction);
    size_t bytes = 0;
    for (const KvStore::KeyValue& one : page.keys) bytes += one.key.size() + one.found.value.size();
    to.Encode(bytes, [kv_request, keys = std::move(page)] {
      return ToHttpResponse(*kv_request, ExecuteReadOnly(kv_request->transaction, keys));
    });
  };
  AfterReadBarrier(service_, deadline, std::move(reply), send, KvService::Kind::kRead, batching);
}

void KvApi::HandleList(const HttpRequest& request, HttpResponder reply) {
  const auto listing = ListingOf(request);
  if (!listing.ok()) return reply(BadRequest(listing.status()));
  // Responds with one page of keys. If `readable` is an error, this node may not serve the read, and sends that error.
  const auto send = [this, list = *listing](HttpResponder to, const KvResult& readable) {
    if (readable.code != KvResult::Code::kOk) return to(ToErrorResponse(readable));
    to.Encode(kMaxPageBytes, [this, list] {
      return RenderPage(service_.List(list.prefix, list.after, list.limit, list.values ? kMaxPageBytes : SIZE_MAX),
                        list.values);
    });
  };
  if (listing->stale) {
    return send(std::move(reply), service_.CheckStaleRead().value_or(KvResult{.code = KvResult::Code::kOk}));
  }
  AfterReadBarrier(service_, DeadlineOf(request), std::move(reply), send);
}

void KvApi::HandleGetLease(const HttpRequest& request, HttpResponder reply) {
  const auto parsed = ParseLeaseId(request);
  if (!parsed.ok()) return reply(ToHttpResponse(parsed.status()));
  const auto send = [this, id = *parsed, caller = LeaseOwnerOf(request)](HttpResponder to, const KvResult& readable) {
    if (readable.code != KvResult::Code::kOk) return to(ToErrorResponse(readable));
    to.Encode(kMaxKeysPerLease * kMaxKeyBytes,
              [this, id, caller] { return RenderLease(id, service_.FindLease(id, caller)); });
  };
  AfterReadBarrier(service_, DeadlineOf(request), std::move(reply), send);
}

// The read is linearizable, because a node that is cut off would return an index that is too old for a write.
void KvApi::HandleGetIndex(const HttpRequest& request, HttpResponder reply) {
  const auto send = [this](HttpResponder to, const KvResult& readable) {
    to(readable.code == KvResult::Code::kOk ? RenderIndex(service_.applied()) : ToErrorResponse(readable));
  };
  AfterReadBarrier(service_, DeadlineOf(request), std::move(reply), send, KvService::Kind::kReadBeforeWrite);
}

void AfterReadBarrier(KvService& service, Time deadline, HttpResponder reply,
                      std::function<void(HttpResponder, const KvResult&)> send, KvService::Kind kind,
                      Batching batching) {
  auto done = [&service, deadline, send = std::move(send), kind,
               reply = std::move(reply)](std::optional<KvResult> result) mutable {
    if (result) return send(std::move(reply), *result);
    reply.ContinueOnWorker([&service, deadline, send, kind](HttpResponder later) {
      send(std::move(later), service.ReadBarrier(deadline, kind));
    });
  };
  service.TryReadBarrier(deadline, std::move(done), batching);
}

HttpResponse KvApi::Reject(const HttpRequest& request, const absl::Status& why) const {
  if (!absl::IsPermissionDenied(why)) return ToHttpResponse(why);
  const HttpResponse rejection = ErrorResponse(403, std::string(why.message()));
  return on_forbidden_ ? on_forbidden_(request, rejection) : rejection;
}

KvResult KvApi::Retry(const KvRequest& kv_request, Time deadline) {
  if (service_.Now() >= deadline) return NotExecutedInTime();
  return kv_request.is_read() ? service_.Get(kv_request.key, deadline) : service_.Write(kv_request.write, deadline);
}

}  // namespace raftly
