#include "server/kv/watch_monitor.h"

#include <algorithm>

#include "absl/status/status.h"

namespace raftly {
namespace {

constexpr std::chrono::milliseconds kWatchPollInterval{250};

}  // namespace

void WatchMonitor::Start() {
  loop_.Post([this] { Poll(); });
}

void WatchMonitor::Poll() {
  using NodeState = WatchHub::NodeState;
  const Time now = loop_.Now();
  const ReadState read = *read_;
  if (read == ReadState::kSucceeded) trying_since_ = kNever;
  const bool lagging = trying_since_ <= now - kMaxWatchLag;
  hub_.SetNodeState(store_.corrupt() ? NodeState::kCorrupt : lagging ? NodeState::kLagging : NodeState::kCurrent);
  hub_.ReportPositions();
  // After a failure, go on even without watchers, because only a successful read lets the hub accept new ones.
  if (read == ReadState::kFailed || (read == ReadState::kSucceeded && hub_.watchers() > 0)) StartRead(now);
  loop_.PostAt(now + kWatchPollInterval, [this] { Poll(); });
}

void WatchMonitor::StartRead(Time now) {
  trying_since_ = std::min(trying_since_, now);
  *read_ = ReadState::kInProgress;
  consensus_.Read(
      consensus_.Now() + kMaxWatchLag,
      [read = read_](const absl::Status& status) { *read = status.ok() ? ReadState::kSucceeded : ReadState::kFailed; },
      Batching::kImmediate);
}

}  // namespace raftly
