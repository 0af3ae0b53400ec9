#include "server/kv/watch_hub.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json_bytes.h"
#include "base/json_writer.h"
#include "server/kv/store/apply_command.h"

namespace raftly {
namespace {

// Changes are read and published in batches of at most this many, so that locks are held only briefly.
constexpr size_t kMaxBatchChanges = 512;
constexpr size_t kMaxBatchBytes = size_t{64} << 10;

// Limits the CPU time spent on notifying watchers. After sending notifications, we pause for their estimated CPU time
// multiplied by this factor.
constexpr int kPauseFactor = 2;
// The same for reports of the watchers' positions, which are less urgent than changes.
constexpr int kReportPauseFactor = 200;
constexpr Duration kChangeCost = std::chrono::microseconds(1);
constexpr Duration kWakeCost = std::chrono::microseconds(20);
// Minimum pause after publishing changes, so that changes are batched when writes are frequent.
constexpr Duration kMinDelay = std::chrono::milliseconds(1);

std::string EncodeEvent(const Change& change, uint64_t clock_ms) {
  std::string text = absl::StrCat("id: ", ToEventId(PositionAfter(change)), "\ndata: {\"op\":\"",
                                  change.value ? "put" : "delete", "\",\"key\":");
  AppendJsonString(text, change.key);
  if (change.value) AppendBytesField(text += ',', "value", change.value->view());
  absl::StrAppend(&text, ",\"version\":", change.index.value);
  AppendLifetimeFields(text, change.lease, RemainingMsAt(clock_ms, change.expires_ms));
  text += "}\n\n";
  return text;
}

std::string EvictedMessage(ChangePosition begin) {
  return absl::StrCat("changes before index ", begin.index.value, " are no longer available");
}

absl::Status CheckState(WatchHub::NodeState state, bool stale) {
  switch (state) {
    case WatchHub::NodeState::kCurrent:
      break;
    case WatchHub::NodeState::kLagging:
      if (stale) break;
      return absl::UnavailableError(
          "this node cannot catch up with a leader, so it may lack changes; try another node");
    case WatchHub::NodeState::kCorrupt:
      return absl::UnavailableError("this node has found corrupt data; try another node");
    case WatchHub::NodeState::kStopping:
      return absl::UnavailableError("the node is stopping");
  }
  return absl::OkStatus();
}

}  // namespace

struct WatchHub::Subscriber {
  std::shared_ptr<Group> group;
  std::function<void()> wake;
  // The hub's lock protects the following fields.
  size_t index = 0;        // index of this object in Group::subscribers
  ChangePosition next;     // the watcher has returned all of its changes before this position
  bool report_due = true;  // whether the watcher should report its position once it has caught up
};

// All watchers of the same prefix, and the encoded changes for them. Protected by the hub's lock.
struct WatchHub::Group {
  std::string prefix;
  std::vector<std::shared_ptr<Subscriber>> subscribers;
  // `frames` holds every change under `prefix` from this position on. Older changes must be read from the change log.
  ChangePosition complete_from;
  std::deque<Frame> frames;
  bool touched = false;  // whether `subscribers` still have to be woken for new changes

  std::deque<Frame>::const_iterator FirstFrameFrom(ChangePosition position) const {
    return std::partition_point(frames.begin(), frames.end(), [&](const Frame& one) { return one.at < position; });
  }
};

WatchHub::WatchHub(ChangeLog& changes, EventLoop& loop) : changes_(changes), loop_(loop) {
  changes_.Listen([this](uint64_t appended) { OnAppended(appended); });
}

WatchHub::~WatchHub() { Stop(); }

// ---- Subscriptions --------------------------------------------------------------------------------------------------

absl::StatusOr<std::unique_ptr<WatchHub::Watcher>> WatchHub::Watch(const Request& request, std::function<void()> wake) {
  const auto& [prefix, from, stale] = request;
  MutexLock lock(mutex_);
  if (absl::Status status = CheckState(state_, stale); !status.ok()) return status;
  const bool first = groups_.empty();
  // Count the new watcher before reading the change log. OnAppended() does nothing while the count is 0, so the watcher
  // could otherwise miss a wake-up.
  ++watchers_;
  const ChangeLog::Bounds bounds = changes_.bounds();
  if (from && *from < bounds.begin) {
    --watchers_;
    return absl::OutOfRangeError(EvictedMessage(bounds.begin));
  }
  if (first) {
    published_ = bounds.end;
    published_bytes_ = bounds.appended;
  }
  auto& group = groups_[prefix.size()][prefix];
  if (group == nullptr) group = std::make_shared<Group>(Group{.prefix = prefix, .complete_from = published_});
  auto subscriber = std::make_shared<Subscriber>(
      Subscriber{group, std::move(wake), group->subscribers.size(), from.value_or(bounds.end)});
  group->subscribers.push_back(subscriber);
  if (first) RetainUnpublished();
  return std::unique_ptr<Watcher>(new Watcher(*this, std::move(subscriber), stale));
}

void WatchHub::Unsubscribe(const std::shared_ptr<Subscriber>& subscriber) {
  MutexLock lock(mutex_);
  --watchers_;
  auto& subscribers = subscriber->group->subscribers;
  subscribers.back()->index = subscriber->index;
  std::swap(subscribers[subscriber->index], subscribers.back());
  subscribers.pop_back();
  if (!subscribers.empty()) return;
  const std::string& prefix = subscriber->group->prefix;
  const auto same_length = groups_.find(prefix.size());
  same_length->second.erase(prefix);
  if (same_length->second.empty()) groups_.erase(same_length);
  if (groups_.empty()) RetainUnpublished();
}

absl::Status WatchHub::CheckServes(bool stale) const {
  MutexLock lock(mutex_);
  return CheckState(state_, stale);
}

void WatchHub::SetNodeState(NodeState state) {
  {
    MutexLock lock(mutex_);
    if (state_ == state || state_ == NodeState::kStopping) return;
    state_ = state;
  }
  WakeAll();
}

void WatchHub::ReportPositions() {
  if (loop_.Now() < next_report_) return;
  {
    MutexLock lock(mutex_);
    if (std::exchange(reported_, published_) == published_) return;
  }
  WakeAll();
  next_report_ = loop_.Now() + watchers() * kWakeCost * kReportPauseFactor;
}

void WatchHub::Stop() {
  // The watchers should leave with the latest position, because other nodes may have just restarted from a snapshot.
  const ChangePosition end = changes_.bounds().end;
  Groups touched;
  size_t changes = 0;
  while (watchers_ > 0 && Publish(end, touched, changes)) {
  }
  SetNodeState(NodeState::kStopping);
}

// Wakes every watcher, and asks it to report its position.
void WatchHub::WakeAll() {
  std::vector<std::shared_ptr<Subscriber>> all;
  {
    MutexLock lock(mutex_);
    for (const auto& [length, groups] : groups_) {
      for (const auto& [prefix, group] : groups)
        all.insert(all.end(), group->subscribers.begin(), group->subscribers.end());
    }
    for (const auto& subscriber : all) subscriber->report_due = true;
  }
  for (const auto& subscriber : all) subscriber->wake();
}

// ---- Rounds --------------------------------------------------------------------------------------------------------

// Called whenever the change log is updated. If there are watchers, schedules the publishing of the new changes.
void WatchHub::OnAppended(uint64_t appended) {
  if (watchers_ == 0) return;
  if (!scheduled_.exchange(true)) return loop_.Post([this] { RoundWhenDue(); });
  // A round of notifications is already scheduled. If the unpublished changes fill three quarters of the change log,
  // start a round immediately. Otherwise the log would have to grow beyond its size to retain those changes.
  if (appended - published_bytes_ < changes_.max_bytes() / 4 * 3 || urgent_.exchange(true)) return;
  loop_.Post([this] { Round(); });
}

void WatchHub::RoundWhenDue() {
  if (loop_.Now() >= next_round_) return Round();
  // It is too early to notify the watchers again, so set a timer. The timer does nothing if they have been notified by
  // the time it fires.
  loop_.PostAt(next_round_, [this, after = rounds_] {
    if (rounds_ == after) Round();
  });
}

void WatchHub::Round() {
  scheduled_ = urgent_ = false;
  ++rounds_;
  const ChangeLog::Bounds bounds = changes_.bounds();
  // Count the new changes as published now, although they are sent only below. Otherwise OnAppended(), which runs on
  // another thread, could take them for a backlog and schedule a needless round.
  published_bytes_ = bounds.appended;
  {
    MutexLock lock(mutex_);
    if (state_ == NodeState::kStopping) return;
    // To save memory, trim the encoded changes (`frames`) that each group of watchers caches. Keep only those that the
    // previous call of this function published. Slow watchers can still read older changes from the change log.
    for (const auto& group : groups_with_frames_) DropFramesBefore(last_begin_, *group);
    std::erase_if(groups_with_frames_, [](const auto& group) { return group->frames.empty(); });
    last_begin_ = published_;
  }
  Groups touched;
  size_t changes = 0;
  while (Publish(bounds.end, touched, changes)) {
  }
  size_t woken = 0;
  for (const auto& group : touched) {
    std::vector<std::shared_ptr<Subscriber>> subscribers;
    {
      MutexLock lock(mutex_);
      group->touched = false;
      subscribers = group->subscribers;
    }
    for (const auto& subscriber : subscribers) subscriber->wake();
    woken += subscribers.size();
  }
  groups_with_frames_.insert(touched.begin(), touched.end());
  next_round_ = loop_.Now() + std::max<Duration>(kMinDelay, (changes * kChangeCost + woken * kWakeCost) * kPauseFactor);
}

void WatchHub::DropFramesBefore(ChangePosition position, Group& group) {
  if (group.frames.empty() || group.frames.front().at >= position) return;
  // A watcher that has not read these frames will read the change log instead. If its prefix was quiet, the log may no
  // longer reach back to its position, although it has missed nothing. So move it forward to its first unread change.
  for (const auto& subscriber : group.subscribers) {
    if (subscriber->next < group.complete_from) continue;
    const auto unread = group.FirstFrameFrom(subscriber->next);
    if (unread != group.frames.end()) subscriber->next = unread->at;
  }
  while (!group.frames.empty() && group.frames.front().at < position) {
    group.complete_from = group.frames.front().after;
    group.frames.pop_front();
  }
}

// If a burst of writes evicted changes before a round has seen them, all watches would end, even those of other keys.
void WatchHub::RetainUnpublished() { changes_.Retain(groups_.empty() ? std::nullopt : std::optional(published_)); }

// Publishes one batch of changes to the watchers. Returns true if the caller must call again to reach position `until`.
// Appends the groups of watchers that need waking to `touched`. Adds the number of published changes to `changes`.
bool WatchHub::Publish(ChangePosition until, Groups& touched, size_t& changes) {
  ChangePosition from;
  {
    MutexLock lock(mutex_);
    from = published_;
  }
  const ChangeLog::Batch batch = changes_.Read(from, until, "", kMaxBatchChanges, kMaxBatchBytes);
  const ChangePosition begin = changes_.bounds().begin;
  MutexLock lock(mutex_);
  // If another thread has changed `published_` meanwhile, `batch` is outdated. Return true to make the caller retry.
  if (published_ != from) return true;
  if (batch.gone) {
    SkipTo(begin, touched);
    return begin < until;
  }
  for (const Change& change : batch.changes) Dispatch(change, batch.clock_ms, touched);
  changes += batch.changes.size();
  published_ = batch.next;
  RetainUnpublished();
  return published_ < until;
}

void WatchHub::Dispatch(const Change& change, uint64_t clock_ms, Groups& touched) {
  Frame frame{PositionBefore(change), PositionAfter(change), nullptr};
  for (const auto& [length, groups] : groups_) {
    if (length > change.key.size()) return;
    const auto found = groups.find(absl::string_view(change.key.data(), length));
    if (found == groups.end()) continue;
    Group& group = *found->second;
    if (frame.text == nullptr) frame.text = std::make_shared<const std::string>(EncodeEvent(change, clock_ms));
    group.frames.push_back(frame);
    if (!std::exchange(group.touched, true)) touched.push_back(found->second);
  }
}

// Called when the change log has dropped old changes that were not yet published to watchers. Continues publishing at
// `begin`, the oldest change that is still stored. Watchers notice the gap on their next read.
void WatchHub::SkipTo(ChangePosition begin, Groups& touched) {
  published_ = begin;
  for (const auto& [length, groups] : groups_) {
    for (const auto& [prefix, group] : groups) {
      group->frames.clear();
      group->complete_from = begin;
      if (!std::exchange(group->touched, true)) touched.push_back(group);
    }
  }
}

// ---- Watcher --------------------------------------------------------------------------------------------------------

WatchHub::Watcher::~Watcher() { hub_.Unsubscribe(subscriber_); }

bool WatchHub::Watcher::IsCatchingUp() const {
  MutexLock lock(hub_.mutex_);
  return !ended_ && subscriber_->next < subscriber_->group->complete_from && CheckState(hub_.state_, stale_).ok();
}

ChangePosition WatchHub::Watcher::position() const {
  MutexLock lock(hub_.mutex_);
  return subscriber_->next;
}

size_t WatchHub::Watcher::held_bytes() const {
  // The prefix is stored twice: in its group, and as the key under which the hub finds that group.
  return 2 * subscriber_->group->prefix.size();
}

WatchHub::ReadResult WatchHub::Watcher::Next(std::string& out) {
  if (ended_) return ReadResult::kEnd;
  std::vector<Frame> frames;
  ChangePosition next, complete_from;
  absl::Status serves;
  bool report = false;
  {
    MutexLock lock(hub_.mutex_);
    serves = CheckState(hub_.state_, stale_);
    const Group& group = *subscriber_->group;
    complete_from = group.complete_from;
    // The client has a part of a transaction that the hub has not published in full. If the rest is outside the prefix,
    // no round would wake this watcher, so it reads the rest from the change log.
    if (sent_.sub_index > 0 && sent_.index >= hub_.published_.index) complete_from = {sent_.index + 1};
    next = subscriber_->next;
    if (next >= complete_from) {
      auto frame = group.FirstFrameFrom(next);
      for (size_t bytes = 0; frame != group.frames.end() && bytes < kMaxBatchBytes; ++frame) {
        bytes += frame->text->size();
        frames.push_back(*frame);
        next = frame->after;
      }
      if (frame == group.frames.end()) {
        next = std::max(next, hub_.published_);
        report = std::exchange(subscriber_->report_due, false);
      }
      subscriber_->next = next;
    }
  }
  if (next < complete_from && serves.ok()) return ReadLog(next, complete_from, out);
  const size_t before = out.size();
  for (const Frame& frame : frames) {
    EndTransactionBefore(frame.at, out);
    out += *frame.text;
    sent_ = frame.after;
  }
  EndTransactionBefore(next, out);
  if ((report || !serves.ok()) && next > sent_) AppendPosition(out);
  if (!serves.ok()) {
    ended_ = true;
    const std::string json = Dump({{"error", std::string(serves.message())}});
    absl::StrAppend(&out, "event: unavailable\ndata: ", json, "\n\n");
  }
  return out.size() == before ? ReadResult::kPending : ReadResult::kData;
}

void WatchHub::Watcher::EndTransactionBefore(ChangePosition position, std::string& out) {
  if (sent_.sub_index == 0 || position.index <= sent_.index) return;
  sent_ = {sent_.index + 1};
  absl::StrAppend(&out, "id: ", ToEventId(sent_), "\n\n");
}

void WatchHub::Watcher::AppendPosition(std::string& out) {
  sent_ = position();
  // A position in the future gets an empty id. Nodes take an id that the cluster has not reached for one from another
  // cluster, so they would refuse to resume there.
  absl::StrAppend(&out, "id: ", hub_.HasReached(sent_) ? ToEventId(sent_) : "", "\n\n");
}

WatchHub::ReadResult WatchHub::Watcher::ReadLog(ChangePosition from, ChangePosition until, std::string& out) {
  const ChangeLog::Batch batch =
      hub_.changes_.Read(from, until, subscriber_->group->prefix, kMaxBatchChanges, kMaxBatchBytes);
  if (batch.gone) {
    ended_ = true;
    const ChangePosition begin = hub_.changes_.bounds().begin;
    const std::string json = Dump({{"error", EvictedMessage(begin)}, {"oldest", begin.index.value}});
    absl::StrAppend(&out, "event: gone\ndata: ", json, "\n\n");
    return ReadResult::kData;
  }
  for (const Change& change : batch.changes) {
    EndTransactionBefore(PositionBefore(change), out);
    out += EncodeEvent(change, batch.clock_ms);
    sent_ = PositionAfter(change);
  }
  EndTransactionBefore(batch.next, out);
  MutexLock lock(hub_.mutex_);
  subscriber_->next = batch.next;
  return ReadResult::kData;
}

}  // namespace raftly
