// Reads a fuzzer's raw input from front to back, as single bytes and strings for a fuzz target to use.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace raftly::fuzz {

class Input {
 public:
  explicit Input(std::string_view bytes) : rest_(bytes) {}

  bool empty() const { return rest_.empty(); }
  // Returns the next byte, or 0 if nothing is left.
  uint8_t Byte() {
    const std::string_view byte = Take(1);
    return byte.empty() ? 0 : static_cast<uint8_t>(byte.front());
  }
  // Returns the next `size` bytes, or fewer if fewer are left.
  std::string_view Take(size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  // Reads a length of two bytes, and then that many bytes.
  std::string_view Chunk() {
    const size_t high = Byte();
    return Take(high << 8 | Byte());
  }
  std::string_view Rest() { return Take(rest_.size()); }

 private:
  std::string_view rest_;
};

// Writes a chunk that Input::Chunk can read.
inline void AppendChunk(std::string& out, std::string_view bytes) {
  out += static_cast<char>(bytes.size() >> 8);
  out += static_cast<char>(bytes.size());
  out += bytes;
}

}  // namespace raftly::fuzz
