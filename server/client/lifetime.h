// Tells the `lock` command whether a key in a lock's queue can belong to a holder.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "raftly/client.h"

namespace raftly::client {

// Whether the key exists, and has a lease or a time to live. The read is linearizable.
//
// A wrong "no" would give a lock to two callers. So this function reads the key as JSON: older servers show a key's
// lease neither in lists nor in the headers that Client::Get reads, and a token cannot look up the leases of others.
absl::StatusOr<bool> HasLifetime(Client& client, const std::string& key);

}  // namespace raftly::client
