// Portable hash functions for the WebAssembly module. They return the same values as the functions of zlib and
// OpenSSL that the native programs use. Debian does not build those libraries for WebAssembly.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace raftly::portable {

// Returns gzip's CRC-32 of `data`. To continue a checksum, pass the CRC of the preceding bytes as `before`.
uint32_t Crc32(uint32_t before, std::string_view data);
// Returns the CRC-32 of two concatenated strings, given the CRC of each string and the length of the second string.
uint32_t CombineCrc32(uint32_t first, uint32_t second, uint64_t second_bytes);
// Returns the SHA-256 hash of `data` (FIPS 180-4) as eight words, the most significant word first.
std::array<uint32_t, 8> Sha256(std::string_view data);

}  // namespace raftly::portable
