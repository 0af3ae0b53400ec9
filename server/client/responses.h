// Converts the JSON and the HTTP statuses of the key-value API to and from the types of raftly_client.h.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "server/client/endpoints.h"
#include "server/client/raftly_client.h"

namespace raftly::client {

// Returns the version in the HTTP header ETag, or 0 if there is none.
uint64_t ParseETag(const std::string& etag);

// Converts an HTTP error response to a status. If the request had an Idempotency-Key, pass it as `key` to attach it to
// the status.
absl::Status Rejected(const Response& answer, const std::string& key = {});
// Adds the Idempotency-Key of a failed write to its status, from which IdempotencyKeyOf reads it.
absl::Status AttachIdempotencyKey(absl::Status status, const std::string& key);

// The following functions parse successful responses. If a field is missing or invalid, they return an Internal error
// that names it.
absl::StatusOr<VersionedValue> ReadValue(const Response& answer);  // GET and POST /keys/…
absl::StatusOr<Page> ReadPage(const std::string& body);            // GET /keys
absl::StatusOr<TransactionResult> ReadTransactionResult(const std::string& body);
absl::StatusOr<Change> ReadChange(const std::string& id, const std::string& data);  // an event of GET /api/watch

std::string ToJson(const Transaction& transaction);

}  // namespace raftly::client
