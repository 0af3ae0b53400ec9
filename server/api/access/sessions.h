// Browser login sessions. A browser sends its access token once, and is identified by a cookie afterwards.
//
// Sessions exist only in this node's memory, so a restart ends all of them. Revoking an access token ends the sessions
// that were started with it.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/mutex.h"
#include "raftly/time.h"
#include "server/api/access/tokens.h"

namespace raftly {

class Sessions {
 public:
  static constexpr Duration kLifetime = std::chrono::hours(12);
  static constexpr size_t kMaxSessions = 4096;  // if exceeded, the oldest session ends
  // Maximum number of sessions per access token. A further login ends that token's oldest session.
  static constexpr size_t kMaxPerToken = 256;

  // `random` returns 256 unpredictable bits as text.
  explicit Sessions(std::function<std::string()> random) : random_(std::move(random)) {}

  // Starts a session for the owner of `token` and returns the session's id. All functions are thread-safe.
  std::string Begin(const Digest& token, Time now);
  // Returns the digest of the access token that started session `id`, or nullopt if the session is unknown or expired.
  std::optional<Digest> Find(std::string_view id, Time now);
  void End(std::string_view id);

 private:
  struct Session {
    Digest token;
    Time until;
  };

  template <class Predicate>
  void EvictOldest(const Predicate& counts) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const std::function<std::string()> random_;
  Mutex mutex_;
  // The key is the digest of the session id, so that lookup times reveal nothing about valid ids.
  std::map<Digest, Session> all_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
