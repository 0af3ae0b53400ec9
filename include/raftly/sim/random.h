// Random numbers that are the same on every machine: xoshiro256**, seeded with the mixing function of splitmix64
// (Blackman and Vigna, "Scrambled linear pseudorandom number generators").
//
// The distributions of the standard library are implementation-defined, so the same seed could give different numbers
// elsewhere. This class uses integer arithmetic only.
//
// Draw one number per statement: compilers evaluate the arguments of a call in different orders.
#pragma once

#include <concepts>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "raftly/time.h"

namespace raftly {

inline constexpr uint64_t Mix64(uint64_t value) {
  value += 0x9e3779b97f4a7c15;
  value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
  value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
  return value ^ (value >> 31);
}

// Hashes `bytes`. The result depends on the machine's byte order, so do not compare it between machines.
inline uint64_t HashOf(std::string_view bytes) {
  uint64_t hash = bytes.size();
  for (; !bytes.empty(); bytes.remove_prefix(bytes.size() < 8 ? bytes.size() : 8)) {
    uint64_t word = 0;
    std::memcpy(&word, bytes.data(), bytes.size() < 8 ? bytes.size() : 8);
    hash = Mix64(hash ^ word);
  }
  return hash;
}

class Random {
 public:
  explicit Random(uint64_t seed) {
    for (uint64_t& word : state_) word = Mix64(seed++);
  }

  uint64_t Next() {
    const uint64_t result = Rotate(state_[1] * 5, 7) * 9;
    const uint64_t shifted = state_[1] << 17;
    state_[2] ^= state_[0];
    state_[3] ^= state_[1];
    state_[1] ^= state_[2];
    state_[0] ^= state_[3];
    state_[2] ^= shifted;
    state_[3] = Rotate(state_[3], 45);
    return result;
  }

  // Returns a number in [0, bound). Requires: bound > 0.
  uint64_t Below(uint64_t bound) { return static_cast<uint64_t>((static_cast<Wide>(Next()) * bound) >> 64); }
  // Returns a number in [low, high]. Requires: low <= high.
  int64_t Between(int64_t low, int64_t high) {
    return low + static_cast<int64_t>(Below(static_cast<uint64_t>(high - low) + 1));
  }
  Duration Between(Duration low, Duration high) { return Duration(Between(low.count(), high.count())); }
  // Returns true with probability permille / 1000.
  bool Chance(uint64_t permille) { return Below(1000) < permille; }
  // Write Chance(200) instead of Chance(0.2), which would never be true.
  bool Chance(std::floating_point auto) = delete;

 private:
  __extension__ using Wide = unsigned __int128;

  static constexpr uint64_t Rotate(uint64_t value, int bits) { return (value << bits) | (value >> (64 - bits)); }

  uint64_t state_[4];
};

}  // namespace raftly
