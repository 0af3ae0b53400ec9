// Checks whether bytes are valid UTF-8 as defined by RFC 3629: no surrogates, no overlong forms, nothing above
// U+10FFFF.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace raftly {

bool IsUtf8(std::string_view text);

// A SIMD vector of 16 bytes. vector_size is a GCC and clang extension that works on every processor.
using ByteBlock = uint8_t __attribute__((vector_size(16)));

// Whether the comparison of blocks that gave `mask` holds for any byte.
template <class Mask>
bool AnyByte(Mask mask) {
  uint64_t halves[2];
  static_assert(sizeof mask == sizeof halves);
  std::memcpy(halves, &mask, sizeof halves);
  return (halves[0] | halves[1]) != 0;
}

// Returns how many bytes at the start of `text` can be skipped. Skips 16 bytes at a time, and stops before the first
// block that is incomplete or for which `stops_at(block)` returns a non-zero mask.
template <class Predicate>
size_t SkipBlocks(std::string_view text, const Predicate& stops_at) {
  size_t skipped = 0;
  for (ByteBlock block; text.size() - skipped >= sizeof block; skipped += sizeof block) {
    std::memcpy(&block, text.data() + skipped, sizeof block);
    if (AnyByte(stops_at(block))) break;
  }
  return skipped;
}

}  // namespace raftly
