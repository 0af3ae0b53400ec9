// The network faults that were injected into this node through the API. Removes a fault when its time is up, and
// reports each change, for the node's history and its log.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "raft/env/executor.h"
#include "server/api/chaos/chaos_rules.h"
#include "server/api/health/node_report.h"
#include "server/api/health/recent_history.h"
#include "transport/network_rules.h"

namespace raftly {

struct FaultEvent {
  enum class Kind { kInjected, kRemoved, kExpired };
  Kind kind = Kind::kInjected;
  std::string effect;  // such as "messages to node2 are dropped", or "it no longer drops messages to node2"
  FaultLifetime lifetime = {};
};
HistoryEvent ToHistoryEvent(const FaultEvent& event);

// Changes a node's NetworkRules on behalf of the API. Thread-safe.
class InjectedFaults {
 public:
  // Must not block, and must not call this object.
  using OnEvent = std::function<void(const FaultEvent&)>;

  // `rules` and `loop` must outlive this object. The timers of `loop` use this object, so stop the loop before
  // destroying this object.
  InjectedFaults(NetworkRules& rules, EventLoop& loop, OnEvent on_event)
      : rules_(rules), loop_(loop), on_event_(std::move(on_event)) {}

  // Installs the rules and returns their ids, like NetworkRules::Install. A rule that replaces another one also
  // replaces that rule's lifetime.
  absl::StatusOr<std::vector<std::string>> Install(const std::vector<Rule>& rules, FaultLifetime lifetime);
  // Removes the rule with this id. Returns false if there is none.
  bool Remove(const std::string& id);
  void Clear();

  // Returns the active rules as a JSON array. A rule that expires has the fields for_ms and expires_at.
  std::string ToJson() const;
  FaultReport Report() const;

 private:
  struct Expiry {
    std::chrono::milliseconds lifetime;
    Time deadline;
    int64_t timestamp_ms;  // the deadline as Unix time
  };

  void ScheduleExpiry() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Removes the rules for which `matches` returns true, and reports an event of the given kind. Returns false if no
  // rule matches.
  template <class Matches>
  bool RemoveIf(FaultEvent::Kind kind, Matches matches) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  NetworkRules& rules_;
  EventLoop& loop_;
  const OnEvent on_event_;
  mutable Mutex mutex_;
  std::map<std::string, Expiry> expiries_ ABSL_GUARDED_BY(mutex_);  // the key is the id of a rule
  bool timer_set_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace raftly
