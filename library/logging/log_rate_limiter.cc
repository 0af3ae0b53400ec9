#include "library/logging/log_rate_limiter.h"

#include <utility>

namespace raftly {

std::optional<uint64_t> LogRateLimiter::Allow(const std::string& kind, Time now) {
  const bool full = kinds_.size() >= kKinds && kinds_.find(kind) == kinds_.end();
  Kind& known = kinds_.try_emplace(full ? std::string() : kind, Kind{.next_line = now}).first->second;
  if (now < known.next_line) {
    ++known.suppressed_count;
    return std::nullopt;
  }
  known.next_line = now + every_;
  return std::exchange(known.suppressed_count, 0);
}

}  // namespace raftly
