// Limits log lines that peers or clients could trigger endlessly. Per interval, only one line of each kind is logged,
// together with the number of lines suppressed before it.
//
//   LogRateLimiter limit(std::chrono::minutes(1));
//   const auto suppressed_count = limit.Allow("from node2", now);
//   if (suppressed_count) log.Warn("…", WithSuppressedCount(fields, *suppressed_count));
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "library/logging/log_format.h"
#include "raftly/time.h"

namespace raftly {

class LogRateLimiter {
 public:
  // Maximum number of distinct `kind` values that Allow() tracks, to bound memory. Further kinds share one rate limit.
  static constexpr size_t kKinds = 64;

  explicit LogRateLimiter(Duration every) : every_(every) {}

  // Call it before logging a line. Returns nullopt if the line must be suppressed. Otherwise returns how many lines of
  // this kind were suppressed since the last one that was logged.
  std::optional<uint64_t> Allow(const std::string& kind, Time now);

 private:
  struct Kind {
    Time next_line;
    uint64_t suppressed_count = 0;
  };
  const Duration every_;
  std::map<std::string, Kind> kinds_;
};

// Adds the field not_logged, unless `count` is 0.
inline LogFields WithSuppressedCount(LogFields fields, uint64_t count) {
  if (count > 0) fields.emplace_back("not_logged", std::to_string(count));
  return fields;
}

}  // namespace raftly
