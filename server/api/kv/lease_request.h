// Parses the HTTP requests below /api/leases, and builds their responses (docs/leases.md).
#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "server/api/kv/kv_request.h"
#include "server/http/http_message.h"
#include "server/kv/store/lease.h"

namespace raftly {

inline constexpr char kLeasesPath[] = "/api/leases";
inline constexpr char kLeaseRoute[] = "/api/leases/{id}";
inline constexpr char kKeepAliveRoute[] = "/api/leases/{id}/keep-alive";

// Returns the id that identifies the requesting client as the owner of leases and idempotency keys. The id is derived
// from the key prefixes that the client's token may access. So a client keeps both if it gets a new token for the same
// prefixes.
LeaseOwner LeaseOwnerOf(const HttpRequest& request);
// Returns the id in the request's path, or NotFound if it is not a number.
absl::StatusOr<LeaseId> ParseLeaseId(const HttpRequest& request);
// Parses a request that grants, renews or revokes a lease. Returns NotFound or InvalidArgument if it is invalid.
absl::StatusOr<Command> ParseLeaseCommand(const HttpRequest& request);
// The response to GET /api/leases/{id}.
HttpResponse RenderLease(LeaseId id, const std::optional<LeaseInfo>& lease);

}  // namespace raftly
