// Computes short hashes of strings from clients, such as idempotency keys. The hashes are the same on every machine.
// They are cryptographic, so a client cannot construct a string that has the same hash as a given one.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace raftly {

using Fingerprint = std::array<uint64_t, 2>;

// Returns the first 128 bits of the SHA-256 hash of `text`.
Fingerprint FingerprintOf(std::string_view text);

}  // namespace raftly
