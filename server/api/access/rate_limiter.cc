#include "server/api/access/rate_limiter.h"

#include <chrono>

#include "base/net/address.h"

namespace raftly {
namespace {

constexpr Duration kSecond = std::chrono::seconds(1);

}  // namespace

bool RateLimiter::Allow(const std::string& address, Time now) {
  MutexLock lock(mutex_);
  std::string key = ClientNetwork(address);
  if (all_.size() >= kAddresses && !all_.contains(key)) {
    std::erase_if(all_, [now](const auto& one) { return now - one.second.begin >= kSecond; });
    if (all_.size() >= kAddresses) key = "";
  }
  Window& second = all_[key];
  if (now - second.begin >= kSecond) second = {now, 0};
  return ++second.rejections <= kPerSecond;
}

}  // namespace raftly
