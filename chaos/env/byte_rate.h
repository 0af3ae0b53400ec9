// The speed of a simulated link or disk.
#pragma once

#include <cstdint>

#include "raftly/time.h"

namespace raftly {

struct ByteRate {
  uint64_t per_second = 0;  // 0: unlimited

  bool limited() const { return per_second > 0; }
  // Returns how long it takes to transfer `bytes`, which must be at most 16 GiB.
  Duration TimeFor(uint64_t bytes) const {
    return std::chrono::nanoseconds(limited() ? bytes * 1'000'000'000 / per_second : 0);
  }
};

}  // namespace raftly
