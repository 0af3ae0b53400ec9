#include "server/api/events/event_log.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/json_writer.h"
#include "base/parse_number.h"

namespace raftly {
namespace {

std::string Format(const std::string& epoch, uint64_t id, const Event& event) {
  Json json = {{"type", event.type}, {"timestamp", event.timestamp_ms}};
  if (!event.node.empty()) json["node_id"] = event.node;
  std::string out =
      absl::StrCat("id: ", epoch, "-", id, "\ndata: ", JoinObjects(Dump(json), ObjectWith("data", event.data)), "\n\n");
  // Replace line breaks in the JSON with spaces, because they would end the data field of a Server-Sent Event. This
  // changes no value, since line breaks inside JSON strings are escaped.
  std::replace(out.begin() + static_cast<ptrdiff_t>(out.find('\n')) + 1, out.end() - 2, '\n', ' ');
  return out;
}

}  // namespace

EventLog::Numbered EventLog::MakeFrame(const Event& event) {
  const uint64_t id = ++newest_;
  return {id, std::make_shared<const std::string>(Format(epoch_, id, event))};
}

void EventLog::AddChange(const Event& change) {
  MutexLock lock(mutex_);
  changes_.push_back(MakeFrame(change));
  if (changes_.size() > kMaxChanges) changes_.pop_front();
  WakeAll();
}

void EventLog::AddLinks(const Event& links) {
  MutexLock lock(mutex_);
  links_.push_back(MakeFrame(links));
  if (links_.size() > kMaxLinkFrames) links_.pop_front();
  WakeAll();
}

void EventLog::SetLatestState(Topic topic, const Event& state) {
  MutexLock lock(mutex_);
  latest_states_.insert_or_assign(topic, MakeFrame(state));
  WakeAll();
}

void EventLog::RemoveState(Topic topic) {
  MutexLock lock(mutex_);
  latest_states_.erase(topic);
}

EventLog::Cursor EventLog::Connect(std::string_view last_id) const {
  MutexLock lock(mutex_);
  Cursor cursor{.changes = newest_, .states = 0, .links = newest_};
  const std::string prefix = epoch_ + "-";
  if (last_id.substr(0, prefix.size()) != prefix) return cursor;
  last_id.remove_prefix(prefix.size());
  const auto id = ParseNumber<uint64_t>(last_id);
  if (id && *id <= newest_) cursor.changes = *id;
  return cursor;
}

std::vector<Frame> EventLog::Take(Cursor& cursor, Topics topics) const {
  MutexLock lock(mutex_);
  std::vector<Numbered> found;
  const auto collect = [&](const std::deque<Numbered>& frames, uint64_t after) {
    for (const Numbered& frame : frames) {
      if (frame.first > after) found.push_back(frame);
    }
  };
  collect(changes_, cursor.changes);
  if (topics.Has(Topic::kLinks)) collect(links_, cursor.links);
  for (const auto& [topic, frame] : latest_states_) {
    if (topics.Has(topic) && frame.first > cursor.states) found.push_back(frame);
  }
  std::sort(found.begin(), found.end(), [](const Numbered& a, const Numbered& b) { return a.first < b.first; });
  std::vector<Frame> frames;
  frames.reserve(found.size());
  for (Numbered& frame : found) frames.push_back(std::move(frame.second));
  cursor = {.changes = newest_, .states = newest_, .links = newest_};
  return frames;
}

EventLog::Subscription EventLog::Subscribe(std::function<void()> wake) {
  MutexLock lock(mutex_);
  return {this, wakes_.insert(wakes_.end(), std::move(wake))};
}

EventLog::Subscription::~Subscription() {
  if (log_ == nullptr) return;
  MutexLock lock(log_->mutex_);
  log_->wakes_.erase(wake_);
}

void EventLog::WakeAll() {
  for (const auto& wake : wakes_) wake();
}

void EventLog::Stop() {
  MutexLock lock(mutex_);
  stopped_ = true;
  WakeAll();
}

bool EventLog::stopped() const {
  MutexLock lock(mutex_);
  return stopped_;
}

}  // namespace raftly
