#include "base/utf8.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace raftly {
namespace {

bool IsContinuation(uint8_t byte) { return (byte & 0xC0) == 0x80; }

// Returns the length in bytes of the first UTF-8 character in `text`, or 0 if it is invalid. Overlong encodings,
// surrogates and code points above U+10FFFF are invalid too. They can be recognized by their first two bytes (RFC 3629,
// section 4).
size_t SequenceLength(std::string_view text) {
  const auto byte = [&](size_t i) { return static_cast<uint8_t>(text[i]); };
  const uint8_t first = byte(0);
  if (first < 0x80) return 1;
  size_t length = 0;
  uint8_t low = 0x80;
  uint8_t high = 0xBF;
  if (first >= 0xC2 && first <= 0xDF) {
    length = 2;
  } else if (first >= 0xE0 && first <= 0xEF) {
    length = 3;
    if (first == 0xE0) low = 0xA0;
    if (first == 0xED) high = 0x9F;
  } else if (first >= 0xF0 && first <= 0xF4) {
    length = 4;
    if (first == 0xF0) low = 0x90;
    if (first == 0xF4) high = 0x8F;
  }
  if (length == 0 || text.size() < length) return 0;
  if (byte(1) < low || byte(1) > high) return 0;
  for (size_t i = 2; i < length; ++i) {
    if (!IsContinuation(byte(i))) return 0;
  }
  return length;
}

}  // namespace

bool IsUtf8(std::string_view text) {
  while (true) {
    text.remove_prefix(SkipBlocks(text, [](ByteBlock block) { return block >= 0x80; }));
    // The next block of bytes is not pure ASCII, or is too short for the fast check above. Validate this block one
    // character at a time.
    for (const size_t end = text.size() - std::min(text.size(), sizeof(ByteBlock)); text.size() > end;) {
      const size_t length = SequenceLength(text);
      if (length == 0) return false;
      text.remove_prefix(length);
    }
    if (text.empty()) return true;
  }
}

}  // namespace raftly
