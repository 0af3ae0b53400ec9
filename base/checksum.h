// CRC-32, the checksum in all files that this library writes. It is the same as in zlib (IEEE).
#pragma once

#include <cstdint>
#include <string_view>

namespace raftly {

// Returns the checksum of `data`. If `before` is the checksum of earlier bytes, returns the checksum of those bytes
// followed by `data`.
uint32_t Checksum(std::string_view data, uint32_t before = 0);

// Returns the checksum of two parts that follow each other. `first` and `second` are the checksums of the parts, and
// `second_bytes` is the size of the second one.
uint32_t CombinedChecksum(uint32_t first, uint32_t second, uint64_t second_bytes);

}  // namespace raftly
