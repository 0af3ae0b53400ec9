// Detects client addresses whose requests are rejected too often, to slow down attempts to guess a token.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "base/mutex.h"
#include "raftly/time.h"

namespace raftly {

// Counts the rejected requests of each client address. Thread-safe.
class RateLimiter {
 public:
  static constexpr int kPerSecond = 10;
  // Maximum number of client addresses with their own counter, to bound memory. Further addresses share one counter.
  static constexpr size_t kAddresses = 4096;

  // Counts a rejected request from the IP address `address`. Returns false if there were too many from this address.
  // All IPv6 addresses of a /64 network count as one, because they usually belong to the same customer.
  bool Allow(const std::string& address, Time now);

 private:
  struct Window {
    Time begin;
    int rejections = 0;
  };

  Mutex mutex_;
  std::map<std::string, Window> all_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
