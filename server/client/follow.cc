// Implements Client::Follow. A watch runs from before the first page, and its changes are applied between the pages.
//
// Pages are linearizable, so each one contains all changes that the watch has delivered before it. A change that is
// older than a page can set a key back, but the watch also delivers the later changes of that key. So once the watch
// has reached the index of the last page, every key has the value of its last change, and the map equals the store.
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <thread>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/parse_number.h"
#include "raftly/client.h"
#include "server/client/endpoints.h"
#include "server/client/fork.h"
#include "server/client/watch.h"

namespace raftly::client {
namespace {

// The watch pauses while its changes that are not yet applied take this much memory.
constexpr size_t kMaxQueuedBytes = size_t{16} << 20;
constexpr size_t kQueuedEventOverhead = 200;
constexpr std::chrono::milliseconds kFollowRetryPause{250};

// All changes of the prefix that the log entry at `index` has made. No change lies between it and the previous one.
struct WatchedEntry {
  uint64_t index = 0;
  std::vector<Change> changes = {};
  size_t bytes = 0;
};

// Runs a watch on a thread, and returns its changes as whole log entries.
class EntryQueue {
 public:
  EntryQueue(Endpoints& endpoints, std::chrono::milliseconds deadline, WatchOptions options)
      : thread_([this, &endpoints, deadline, options = std::move(options)](const std::stop_token& stop) {
          const auto add = [&](const std::string& id, std::optional<Change> change) {
            return Add(id, std::move(change), stop);
          };
          const absl::Status end = WatchEvents(endpoints, deadline, options, IfGone::kFail, add, stop);
          const std::lock_guard lock(mutex_);
          end_ = end.ok() ? absl::InternalError("invalid response from the server: an event has no valid id") : end;
          changed_.notify_all();
        }) {}

  // Whether Take would return at once.
  bool ready() {
    const std::lock_guard lock(mutex_);
    return CanTake();
  }

  // Waits for the next entry. After the last one, returns why the watch has ended.
  absl::StatusOr<WatchedEntry> Take(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, stop, [this] { return CanTake(); });
    if (stop.stop_requested()) return absl::CancelledError();
    if (entries_.empty()) return end_;
    WatchedEntry entry = std::move(entries_.front());
    entries_.pop_front();
    bytes_ -= entry.bytes;
    changed_.notify_all();
    return entry;
  }

 private:
  bool CanTake() const { return !entries_.empty() || !end_.ok(); }

  bool Add(const std::string& id, std::optional<Change> change, const std::stop_token& stop) {
    const size_t dot = id.find('.');
    const auto index = ParseNumber<uint64_t>(id.substr(0, dot));
    if (!index) return false;
    // A server may go on to the next entry without the id that ends the previous one.
    if (*index != partial_.index && !partial_.changes.empty()) Push(stop);
    partial_.index = *index;
    partial_.bytes += kQueuedEventOverhead + (change ? change->key.size() + change->value.size() : 0);
    if (change) partial_.changes.push_back(*std::move(change));
    if (dot == std::string::npos) Push(stop);
    return true;
  }

  void Push(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, stop, [this] { return bytes_ < kMaxQueuedBytes; });
    bytes_ += partial_.bytes;
    entries_.push_back(std::exchange(partial_, {}));
    changed_.notify_all();
  }

  WatchedEntry partial_;  // used only by thread_
  std::mutex mutex_;      // guards the following three fields
  std::deque<WatchedEntry> entries_;
  size_t bytes_ = 0;
  absl::Status end_;
  std::condition_variable_any changed_;
  std::jthread thread_;
};

class PrefixFollower {
 public:
  PrefixFollower(Client& client, Endpoints& endpoints, std::chrono::milliseconds deadline, const FollowOptions& options,
                 const std::function<bool(const PrefixCopy&)>& on_copy, const std::stop_token& stop)
      : client_(client),
        endpoints_(endpoints),
        deadline_(deadline),
        options_(options),
        on_copy_(on_copy),
        stop_(stop) {}

  absl::Status Run() {
    for (int restarts = 0; !finished_;) {
      absl::Status end = FollowOneWatch();
      if (end.ok()) continue;
      if (stop_.stop_requested()) return absl::CancelledError("the watch was stopped");
      if (absl::IsOutOfRange(end)) {
        if (std::exchange(position_, std::nullopt)) continue;
        if (restarts++ == options_.max_restarts) {
          return absl::OutOfRangeError(absl::StrCat("found no consistent copy in ", restarts,
                                                    " attempts, because changes were missed: ", end.message()));
        }
      } else if (!absl::IsUnavailable(end) || !has_copy_) {
        return end;
      }
      if (has_copy_ && copy_.error.ok()) Report(std::move(end));
      if (!finished_) SleepUntil(Clock::now() + kFollowRetryPause, stop_);
    }
    return absl::OkStatus();
  }

 private:
  using Keys = decltype(PrefixCopy::keys);

  // Returns Ok if the application has finished, or has forked.
  absl::Status FollowOneWatch() {
    const Origin origin;
    auto queue = std::make_unique<EntryQueue>(
        endpoints_, deadline_,
        WatchOptions{.prefix = options_.prefix, .last_id = position_ ? absl::StrCat(*position_) : ""});
    absl::Status status = position_ ? absl::OkStatus() : ReadCopy(*queue);
    while (status.ok() && !finished_ && !origin.inherited()) status = ApplyNextEntry(*queue);
    // A child process does not have the queue's thread, and would wait for it forever.
    if (origin.inherited()) std::ignore = queue.release();
    return status;
  }

  absl::Status ReadCopy(EntryQueue& queue) {
    const auto opened = queue.Take(stop_);
    if (!opened.ok()) return opened.status();
    Keys keys;
    std::optional<uint64_t> position;  // `keys` has all changes up to this index
    uint64_t newest = opened->index;
    for (std::optional<std::string> after = ""; after;) {
      auto page = client_.List({options_.prefix, *after, options_.limit, options_.values}, stop_);
      if (!page.ok()) return page.status();
      if (page->index < std::max(newest, position.value_or(0)))
        return absl::OutOfRangeError("a page of the keys has an older index than the previous response");
      newest = page->index;
      after = page->next;
      if (!position) position = newest;
      for (KeyValue& found : page->keys) keys[found.key] = std::move(found);
      while (*position < newest && (!after || queue.ready())) {
        auto entry = queue.Take(stop_);
        if (!entry.ok()) return entry.status();
        if (entry->index <= *position) continue;
        position = entry->index;
        Apply(*entry, keys);
      }
    }
    Replace(std::move(keys));
    position_ = position;
    has_copy_ = true;
    Report(absl::OkStatus());
    return absl::OkStatus();
  }

  absl::Status ApplyNextEntry(EntryQueue& queue) {
    auto entry = queue.Take(stop_);
    if (!entry.ok()) return entry.status();
    if (entry->index > *position_) {
      position_ = entry->index;
      for (const Change& change : entry->changes) copy_.changed.insert(change.key);
      Apply(*entry, copy_.keys);
    }
    if (!copy_.changed.empty() || !copy_.error.ok()) Report(absl::OkStatus());
    return absl::OkStatus();
  }

  void Apply(WatchedEntry& entry, Keys& keys) const {
    for (Change& change : entry.changes) {
      if (change.deleted) {
        keys.erase(change.key);
      } else {
        keys[change.key] = {change.key, options_.values ? std::move(change.value) : "", change.version, change.lease,
                            change.remaining};
      }
    }
  }

  void Replace(Keys keys) {
    for (const auto& [key, old] : copy_.keys) {
      if (!keys.contains(key)) copy_.changed.insert(key);
    }
    for (const auto& [key, found] : keys) {
      const auto old = copy_.keys.find(key);
      if (old == copy_.keys.end() || old->second.version != found.version || old->second.value != found.value)
        copy_.changed.insert(copy_.changed.end(), key);
    }
    copy_.keys = std::move(keys);
  }

  void Report(absl::Status error) {
    copy_.index = position_.value_or(copy_.index);
    copy_.error = std::move(error);
    finished_ = !on_copy_(copy_);
    copy_.changed.clear();
  }

  Client& client_;
  Endpoints& endpoints_;
  const std::chrono::milliseconds deadline_;
  const FollowOptions& options_;
  const std::function<bool(const PrefixCopy&)>& on_copy_;
  const std::stop_token& stop_;
  PrefixCopy copy_;
  bool has_copy_ = false;
  std::optional<uint64_t> position_;  // the index after which the watch continues; nullopt: the keys must be read
  bool finished_ = false;
};

}  // namespace

absl::Status Client::Follow(const FollowOptions& options, const std::function<bool(const PrefixCopy&)>& on_copy,
                            const std::stop_token& stop) {
  return PrefixFollower(*this, *endpoints_, deadline_, options, on_copy, stop).Run();
}

}  // namespace raftly::client
