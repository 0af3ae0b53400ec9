// The ids and limits of leases (docs/leases.md). When a lease ends, the keys that are attached to it are deleted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "raftly/types.h"

namespace raftly {

// The index of the log entry that granted the lease; 0 means no lease.
using LeaseId = Counter<struct LeaseIdTag>;
// The owner of a lease. Clients that may access the same set of keys count as one owner. Ownership prevents a client
// from seeing or deleting forbidden keys through someone else's lease:
// - Only the owner can attach keys to the lease.
// - Only the owner, or a client with access to all keys, can read, renew or revoke the lease.
// The value 0 stands for the clients with access to all keys. Idempotency keys belong to an owner too.
using LeaseOwner = Counter<struct LeaseOwnerTag>;

// The range of the time to live, for leases and for keys.
inline constexpr uint64_t kMinTtlMs = 1000;
inline constexpr uint64_t kMaxTtlMs = uint64_t{365} * 24 * 3600 * 1000;
inline constexpr size_t kMaxLeasesPerOwner = 100'000;
// When a lease ends, all its keys are deleted in one step while other writes wait. This limit keeps the wait short.
inline constexpr size_t kMaxKeysPerLease = 1000;

struct LeaseInfo {
  uint64_t ttl_ms = 0;
  uint64_t remaining_ms = 0;           // time until the lease expires, as of the last update of the replicated clock
  std::vector<std::string> keys = {};  // in byte order
};

// The response to a grant or a keep-alive.
inline std::string LeaseJson(LeaseId id, uint64_t ttl_ms) {
  return absl::StrCat(R"({"id":)", id.value, R"(,"ttl_ms":)", ttl_ms, "}");
}

// Appends those of a key's JSON fields "lease" and "remaining_ms" that are set, each after a comma.
inline void AppendLifetimeFields(std::string& json, LeaseId lease, std::optional<uint64_t> remaining_ms) {
  if (lease) absl::StrAppend(&json, ",\"lease\":", lease.value);
  if (remaining_ms) absl::StrAppend(&json, ",\"remaining_ms\":", *remaining_ms);
}

}  // namespace raftly
