// Parses HTTP requests that read or write keys, and builds the responses (docs/api.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "server/api/kv/preconditions.h"
#include "server/http/http_message.h"
#include "server/kv/kv_service.h"

namespace raftly {

inline constexpr char kKeysPrefix[] = "/keys/";
inline constexpr char kTransactionPath[] = "/api/txn";
inline constexpr char kIndexPath[] = "/api/index";

struct KvRequest {
  enum class Kind { kRead, kReadStale, kReadTransaction, kWrite };

  Kind kind = Kind::kRead;
  std::string key;
  KvWrite write = {};  // set if `kind` is kWrite
  enum class ResponseBody { kEmpty, kVersion, kValue, kJson, kNewLease, kKeyAndValue, kRaw, kRawJson };
  ResponseBody response_body = ResponseBody::kEmpty;  // what the response contains if the request succeeds
  Preconditions preconditions = {};                   // set for reads; the condition of a write is part of its command
  uint64_t ttl_ms = 0;                                // for kNewLease: the time to live
  bool has_idempotency_key = false;
  size_t max_result_bytes = 0;   // for a write that returns values: the most that they can need
  Transaction transaction = {};  // set if `kind` is kReadTransaction

  bool is_read() const { return kind != Kind::kWrite; }
};

// Returns InvalidArgument, NotFound or OutOfRange if the request is invalid, and PermissionDenied if a transaction
// contains a key that `request.caller` may not access.
absl::StatusOr<KvRequest> ParseKvRequest(const HttpRequest& request);
// Whether the request has consistency=stale, which lets this node answer from its local state without asking the
// leader.
absl::StatusOr<bool> IsStaleRead(const HttpRequest& request);
// The response to an invalid request: 404 for NotFound, 413 for OutOfRange, otherwise 400.
HttpResponse ToHttpResponse(const absl::Status& error);
HttpResponse ToHttpResponse(const KvRequest& kv_request, const KvResult& result);
// The response to GET /api/index.
HttpResponse RenderIndex(Index index);
// The response to a request that failed. Requires: `result.code` is not kOk.
HttpResponse ToErrorResponse(const KvResult& result);

}  // namespace raftly
