// Notifies clients of changes to the keys that they watch.
//
//   auto watcher = hub.Watch({.prefix = "config/"}, [] { /* call Next again */ });
//   std::string text;
//   while (watcher->Next(text) == WatchHub::ReadResult::kData) Send(text);
//
// The hub publishes changes in rounds. Each round encodes the changes since the previous round, and wakes the watchers
// whose prefix matches. The more work a round did, the longer the hub pauses after it. So a large number of watchers
// delays notifications rather than writes. A slow watcher does not delay other watchers.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "raft/env/executor.h"
#include "raftly/time.h"
#include "server/kv/store/change_log.h"

namespace raftly {

class WatchHub {
 public:
  enum class ReadResult {
    // More changes may be ready, so call Next() again right away, even if it produced no text this time.
    kData,
    kPending,  // no new changes; call Next again after the watcher's `wake` callback has run
    kEnd,      // the watch has ended, and Next will never return more text
  };
  // Whether this node can serve watches.
  enum class NodeState {
    kCurrent,
    kLagging,  // the node may lack committed changes, so it serves only stale watches
    kCorrupt,
    kStopping,
  };
  struct Request {
    std::string prefix = {};
    // The position of the first change to report, which may be in the future. By default, the watch starts after the
    // changes that this node has applied.
    std::optional<ChangePosition> from = {};
    bool stale = false;  // whether the watch continues while the node is lagging
  };
  class Watcher;

  // The hub publishes changes to watchers on `loop`. `changes` and `loop` must outlive the hub, and `loop` must be
  // stopped before the hub is destroyed.
  WatchHub(ChangeLog& changes, EventLoop& loop);
  ~WatchHub();

  // Starts a watch. `wake` is called, on any thread, when the watcher may have new data. Thread-safe.
  // Returns OutOfRange if the change log no longer reaches back to `request.from`, or the error of CheckServes().
  absl::StatusOr<std::unique_ptr<Watcher>> Watch(const Request& request, std::function<void()> wake);
  // Returns Unavailable if the state of this node does not permit a watch with this value of Request::stale.
  absl::Status CheckServes(bool stale) const;
  // Whether this node has applied all changes before `position`.
  bool HasReached(ChangePosition position) const { return position <= changes_.bounds().end; }
  size_t watchers() const { return watchers_; }
  // The number of watched prefixes for which encoded changes are cached. Call it on the hub's event loop.
  size_t cached_prefixes() const { return groups_with_frames_.size(); }
  // Ends and refuses the watches that a node in this state cannot serve. Has no effect after Stop().
  void SetNodeState(NodeState state);
  // Makes the watchers report their positions if those have advanced. Otherwise the position of a client with a quiet
  // prefix could become older than the change logs of the other nodes. Call it regularly on the hub's event loop; with
  // many watchers, most calls do nothing.
  void ReportPositions();
  // Publishes the remaining changes, and then ends all watches.
  void Stop();

 private:
  struct Subscriber;
  struct Group;
  struct Frame {
    ChangePosition at;
    ChangePosition after;
    std::shared_ptr<const std::string> text;
  };

  void OnAppended(uint64_t appended);
  void RoundWhenDue();
  void Round();
  using Groups = std::vector<std::shared_ptr<Group>>;
  bool Publish(ChangePosition until, Groups& touched, size_t& changes);
  void Dispatch(const Change& change, uint64_t clock_ms, Groups& touched) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void SkipTo(ChangePosition begin, Groups& touched) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void DropFramesBefore(ChangePosition position, Group& group) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RetainUnpublished() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void WakeAll();
  void Unsubscribe(const std::shared_ptr<Subscriber>& subscriber);

  ChangeLog& changes_;
  EventLoop& loop_;

  std::atomic<size_t> watchers_{0};
  std::atomic<bool> scheduled_{false};
  // True while a task is queued to publish a large backlog of changes immediately. Prevents queuing a second one.
  std::atomic<bool> urgent_{false};
  // How many bytes of the change log have been published to watchers, counted from the first change ever appended. Used
  // to compute the size of the unpublished backlog.
  std::atomic<uint64_t> published_bytes_{0};
  Time next_round_ = {};  // earliest time to publish changes again; used only on loop_
  // Counts how often the hub has published changes, so that outdated timers can be ignored. Used only on loop_.
  uint64_t rounds_ = 0;
  // The position from which the latest Round() published changes. The next round drops all older changes from the
  // watchers' caches. Used only on loop_.
  ChangePosition last_begin_;
  // The watcher groups that have encoded changes (frames) in their cache. Used only on loop_, to free old frames.
  std::unordered_set<std::shared_ptr<Group>> groups_with_frames_;
  // The value of `published_` at the last report of positions, and the earliest time of the next. Used only on loop_.
  ChangePosition reported_;
  Time next_report_ = {};

  mutable Mutex mutex_;
  NodeState state_ ABSL_GUARDED_BY(mutex_) = NodeState::kCurrent;
  ChangePosition published_ ABSL_GUARDED_BY(mutex_);  // watchers can read all changes that precede this position
  // Maps prefix length -> key prefix -> the watchers of that prefix. Finding all watchers of a key thus takes one hash
  // lookup for each prefix length in use.
  std::map<size_t, absl::flat_hash_map<std::string, std::shared_ptr<Group>>> groups_ ABSL_GUARDED_BY(mutex_);
};

// One client's watch. Use it from one thread at a time. The hub must outlive it.
class WatchHub::Watcher {
 public:
  ~Watcher();
  // Appends the new changes to `out`, in the format of Server-Sent Events. If the watch cannot continue, its last event
  // is named "unavailable" or "gone", and says why.
  ReadResult Next(std::string& out);
  // Appends an event without data, whose id tells the client where to resume after a reconnect.
  void AppendPosition(std::string& out);
  // Whether this watch is so far behind that its next changes are not in the cache shared by the watchers. Next() must
  // then read and encode those changes itself.
  bool IsCatchingUp() const;
  // The position after the last change that Next has returned.
  ChangePosition position() const;
  // The memory that the hub needs to store the watched prefix. Counts it in full even if other watchers share the
  // prefix. Thread-safe.
  size_t held_bytes() const;

 private:
  friend class WatchHub;
  Watcher(WatchHub& hub, std::shared_ptr<Subscriber> subscriber, bool stale)
      : hub_(hub), subscriber_(std::move(subscriber)), stale_(stale) {}
  ReadResult ReadLog(ChangePosition from, ChangePosition until, std::string& out);
  // Clients take an id without a dot for the end of a transaction. If the last id had a dot, and `position` lies in a
  // later log entry, this function appends the missing id.
  void EndTransactionBefore(ChangePosition position, std::string& out);

  WatchHub& hub_;
  const std::shared_ptr<Subscriber> subscriber_;
  const bool stale_;
  ChangePosition sent_;  // the position that the id of the last event stands for
  bool ended_ = false;
};

}  // namespace raftly
