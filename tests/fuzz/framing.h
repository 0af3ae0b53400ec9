// Corrects the checksums in a fuzzer's input. Otherwise nearly all inputs would fail at a checksum, and the code that
// reads the data would not be tested.
#pragma once

#include <cstdint>
#include <string>

#include "base/big_endian.h"
#include "base/checksum.h"

namespace raftly::fuzz {

inline void OverwriteBigEndian(std::string& bytes, size_t at, uint32_t value) {
  std::string four;
  PutBigEndian(four, value);
  bytes.replace(at, four.size(), four);
}

// Computes the checksum of the `size` bytes at offset `at`, stores it in the next four bytes, and returns it. `bytes`
// must have room for the checksum.
inline uint32_t FixChecksum(std::string& bytes, size_t at, size_t size) {
  const uint32_t checksum = Checksum(std::string_view(bytes).substr(at, size));
  OverwriteBigEndian(bytes, at + size, checksum);
  return checksum;
}

}  // namespace raftly::fuzz
