#include "server/api/kv_api.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/json/json.h"
#include "server/http/url.h"
#include "server/kv/parse_number.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

constexpr Duration kRequestDeadline = milliseconds(5000);  // time limit for a key-value request (docs/api.md)
constexpr size_t kDefaultListLimit = 100;
constexpr size_t kMaxListedKeys = 1000;
constexpr size_t kMaxListedBytes = size_t{4} << 20;  // limit for the keys and values in one response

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
  std::string limit, values;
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
  if (!values.empty() && values != "true" && values != "false") {
    return absl::InvalidArgumentError("values: want true or false");
  }
  listing.values = values != "false";
  const auto stale = IsStaleRead(request);
  if (!stale.ok()) return stale.status();
  listing.stale = *stale;
  return listing;
}

HttpResponse RenderPage(const KvStore::Page& page, bool values) {
  std::string json = "{\"keys\":[";
  for (const auto& [key, found] : page.keys) {
    if (json.back() == '}') json += ',';
    json += "{\"key\":";
    AppendJsonString(json, key);
    if (values) {
      json += ",\"value\":";
      AppendJsonString(json, found.value.view());
    }
    absl::StrAppend(&json, ",\"version\":", found.version.value, "}");
  }
  json += "],\"next\":";
  page.next.empty() ? json.append("null") : json.append(JsonString(page.next));
  absl::StrAppend(&json, ",\"index\":", page.applied.value, "}");
  return {.body = std::move(json)};
}

}  // namespace

void KvApi::Register(Router& router) {
  for (const char* method : {"GET", "PUT", "DELETE", "POST"}) {
    router.Add(method, kKeysPrefix,
               [this](const HttpRequest& request, HttpResponder reply) { Handle(request, std::move(reply)); });
  }
  router.Add("POST", kTransactionPath,
             [this](const HttpRequest& request, HttpResponder reply) { Handle(request, std::move(reply)); });
  router.Add("GET", "/keys",
             [this](const HttpRequest& request, HttpResponder reply) { HandleList(request, std::move(reply)); });
}

Time KvApi::DeadlineOf(const HttpRequest& request) const {
  return (request.received == Time() ? service_.Now() : request.received) + kRequestDeadline;
}

// Tries to handle the request without blocking. If that is impossible, for example because there is no leader, a worker
// thread retries until the deadline.
void KvApi::Handle(const HttpRequest& request, HttpResponder reply) {
  // Parse large requests on a worker thread, so that they do not delay the other connections of this I/O thread.
  if (IsSlowToParse(request)) {
    return reply.RunOnWorker([this, &request] {
      const auto kv_request = ParseKvRequest(request);
      return kv_request.ok() ? Run(request, *kv_request) : ToHttpResponse(kv_request.status());
    });
  }
  auto parsed = ParseKvRequest(request);
  if (!parsed.ok()) return reply(ToHttpResponse(parsed.status()));
  const auto kv_request = std::make_shared<KvRequest>(*std::move(parsed));
  const Time deadline = DeadlineOf(request);
  // If the deadline has already passed, let Run() build the error response. It does not block in that case, so it is
  // safe to call on this I/O thread.
  if (service_.Now() >= deadline) return reply(Run(request, *kv_request));
  if (kv_request->kind == KvRequest::Kind::kReadStale) {
    return reply(
        [kv_request, result = service_.GetStale(kv_request->key)] { return ToHttpResponse(*kv_request, result); });
  }
  auto done = [this, &request, kv_request, reply = std::move(reply)](std::optional<KvResult> result) mutable {
    if (!result) return reply.RunOnWorker([this, &request, kv_request] { return Run(request, *kv_request); });
    reply([kv_request, result = *std::move(result)] { return ToHttpResponse(*kv_request, result); });
  };
  kv_request->is_read() ? service_.TryGet(kv_request->key, deadline, std::move(done))
                        : service_.TryWrite(kv_request->write, deadline, std::move(done));
}

void KvApi::HandleList(const HttpRequest& request, HttpResponder reply) {
  const auto listing = ListingOf(request);
  if (!listing.ok()) return reply(BadRequest(listing.status()));
  const auto page = [this, listing = *listing] {
    return RenderPage(service_.List(listing.prefix, listing.after, listing.limit, kMaxListedBytes), listing.values);
  };
  if (listing->stale) return reply(ResponseFactory(page));
  const Time deadline = DeadlineOf(request);
  service_.TryReadBarrier(deadline,
                          [this, deadline, page, reply = std::move(reply)](std::optional<KvResult> result) mutable {
                            if (result && result->code == KvResult::Code::kOk) return reply(ResponseFactory(page));
                            if (result) return reply(ToErrorResponse(*result));
                            reply.RunOnWorker([this, deadline, page] {
                              const KvResult caught_up = service_.ReadBarrier(deadline);
                              return caught_up.code == KvResult::Code::kOk ? page() : ToErrorResponse(caught_up);
                            });
                          });
}

HttpResponse KvApi::Run(const HttpRequest& request, const KvRequest& kv_request) {
  const Time deadline = DeadlineOf(request);
  if (service_.Now() >= deadline) {
    return ErrorResponse(503, "the server is overloaded: the request was not executed, retry later");
  }
  return ToHttpResponse(kv_request, kv_request.is_read() ? service_.Get(kv_request.key, deadline)
                                                         : service_.Write(kv_request.write, deadline));
}

}  // namespace raftly
