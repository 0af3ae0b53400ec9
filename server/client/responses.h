// Converts the JSON and the HTTP statuses of the key-value API to and from the types of raftly/client.h.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raftly/client.h"
#include "server/client/endpoints.h"

namespace raftly::client {

// Returns the version in the HTTP header ETag, or 0 if there is none.
uint64_t ParseETag(const std::string& etag);

// Converts an HTTP error response to an absl::Status. `key` is the request's Idempotency-Key, if any. It is stored in
// the result, so that the application can use it for a retry.
absl::Status Rejected(const Response& answer, const std::string& key = {});
// Converts the response 410 to the retry of a write, whose outcome then remains unknown.
absl::Status TooLate(const Response& answer, const std::string& key);
// Adds the Idempotency-Key of a failed write to its status, from which IdempotencyKeyOf reads it.
absl::Status AttachIdempotencyKey(absl::Status status, const std::string& key);

// The following functions parse successful responses. If a field is missing or invalid, they return an Internal error
// that names it.
absl::StatusOr<VersionedValue> ReadValue(const Response& answer);  // parses the response to POST /keys/…
absl::StatusOr<Page> ReadPage(const std::string& body);            // GET /keys
absl::StatusOr<TransactionResult> ReadTransactionResult(const std::string& body);
absl::StatusOr<Lease> ReadLease(const std::string& body);
absl::StatusOr<Change> ReadChange(const std::string& id, const std::string& data);  // an event of GET /api/watch
// Whether the server does not know the path of the request.
bool IsUnknownPath(const Response& answer);

// Returns those of the JSON fields "lease" and "ttl_ms" that are set, each after a comma.
std::string LifetimeFields(uint64_t lease, std::optional<std::chrono::milliseconds> ttl);
std::string ToJson(const Transaction& transaction);

}  // namespace raftly::client
