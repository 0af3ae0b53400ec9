// Holds the events that /api/events sends to its clients. A state event describes part of the cluster's current state,
// such as the nodes' logs. A change event reports something that has happened, such as a leader change.
//
// To bound memory, only the newest state event of each kind, the last kMaxLinkFrames traffic reports and the last
// kMaxChanges change events are kept. A slow client therefore skips events. A client that reconnects gets the change
// events it missed, if they are still kept.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <initializer_list>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/mutex.h"
#include "raftly/types.h"

namespace raftly {

// The kinds of cluster state that a client of /api/events can subscribe to (docs/api.md). Notifications such as
// leader_change need no subscription.
enum class Topic : uint8_t { kStatus, kChaos, kLog, kLinks, kMembers, kCommands, kHealth };

class Topics {
 public:
  Topics() = default;
  Topics(std::initializer_list<Topic> topics) {
    for (const Topic topic : topics) Add(topic);
  }
  void Add(Topic topic) { bits_ |= Bit(topic); }
  bool Has(Topic topic) const { return (bits_ & Bit(topic)) != 0; }

 private:
  static unsigned Bit(Topic topic) { return 1U << static_cast<unsigned>(topic); }

  unsigned bits_ = 0;
};

struct Event {
  std::string_view type;
  int64_t timestamp_ms = 0;
  NodeId node = {};  // the node that the event is about; empty if it is not about one node
  std::string data;  // JSON
};

// One event in the wire format of Server-Sent Events: "id: …\ndata: …\n\n".
using Frame = std::shared_ptr<const std::string>;

// The events for all streams of /api/events. Thread-safe.
class EventLog {
 public:
  static constexpr size_t kMaxChanges = 256;
  static constexpr size_t kMaxLinkFrames = 8;

  // `epoch` identifies this run of the server. It prefixes every event id, so that ids from before a restart are not
  // mistaken for current ones.
  explicit EventLog(std::string epoch) : epoch_(std::move(epoch)) {}

  void AddChange(const Event& change);
  void AddLinks(const Event& links);
  // Stores `state` as the current value for `topic`, replacing the previous one. For Topic::kLinks, use AddLinks()
  // instead: a kLinks event counts the network messages since the previous event, so replacing it would lose counts.
  void SetLatestState(Topic topic, const Event& state);
  // Discards a value stored by SetLatestState. Call it when updates stop, so that new clients do not get stale data.
  void RemoveState(Topic topic);

  // Records how far one client has read, as one event id for each kind of event.
  struct Cursor {
    uint64_t changes = 0;
    uint64_t states = 0;
    uint64_t links = 0;
  };
  // Returns a cursor for a new client, which will receive the current cluster state. For a reconnecting client, pass
  // its Last-Event-ID header as `last_id`, so that it also gets the stored events that it missed.
  Cursor Connect(std::string_view last_id = {}) const;

  // Returns the events after the cursor, in order, and advances the cursor.
  std::vector<Frame> Take(Cursor& cursor, Topics topics) const;

  // While a Subscription exists, its `wake` callback runs after every new event and after Stop. The callback runs under
  // the EventLog's lock, so it must not call the EventLog.
  class Subscription;
  Subscription Subscribe(std::function<void()> wake);

  // Wakes all readers, which then find that stopped() is true and end their streams.
  void Stop();
  bool stopped() const;

 private:
  using Numbered = std::pair<uint64_t, Frame>;

  using Wakes = std::list<std::function<void()>>;

  Numbered MakeFrame(const Event& event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void WakeAll() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const std::string epoch_;
  mutable Mutex mutex_;
  uint64_t newest_ ABSL_GUARDED_BY(mutex_) = 0;
  std::deque<Numbered> changes_ ABSL_GUARDED_BY(mutex_);
  std::deque<Numbered> links_ ABSL_GUARDED_BY(mutex_);
  std::map<Topic, Numbered> latest_states_ ABSL_GUARDED_BY(mutex_);
  Wakes wakes_ ABSL_GUARDED_BY(mutex_);
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;
};

// The EventLog must outlive its subscriptions.
class EventLog::Subscription {
 public:
  Subscription() = default;
  ~Subscription();
  Subscription(Subscription&& other) noexcept { *this = std::move(other); }
  Subscription& operator=(Subscription&& other) noexcept {
    std::swap(log_, other.log_);
    std::swap(wake_, other.wake_);
    return *this;
  }

 private:
  friend class EventLog;
  Subscription(EventLog* log, Wakes::iterator wake) : log_(log), wake_(wake) {}

  EventLog* log_ = nullptr;
  Wakes::iterator wake_ = {};
};

}  // namespace raftly
