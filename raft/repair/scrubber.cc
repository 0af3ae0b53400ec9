#include "raft/repair/scrubber.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "raft/storage/wal/entry_reader.h"

namespace raftly {
namespace {

constexpr uint64_t kScrubStepBytes = uint64_t{256} << 10;
// The pause after a step is this many times as long as the step, so that scrubbing is active for 1 % of the time.
constexpr int kScrubPauseFactor = 100;
// The background scan for corruption pauses after each step, in proportion to how long the step took. Without this
// upper limit, one very slow step (for example in a suspended process) could cause a pause of hours.
constexpr Duration kMaxScrubPause = std::chrono::seconds(1);

}  // namespace

void Scrubber::Start() { Schedule(environment_.apply, &Scrubber::CheckState, interval_); }

void Scrubber::Stop() {
  stopped_ = true;
  environment_.apply.Post([self = shared_from_this()] { self->state_.reset(); });
}

void Scrubber::Schedule(Executor& executor, Step step, Duration pause) {
  environment_.loop.PostAt(environment_.loop.Now() + pause, [weak = weak_from_this(), &executor, step] {
    if (weak.expired()) return;
    executor.Post([weak, step] {
      const auto self = weak.lock();
      if (self == nullptr || self->stopped_) return;
      self->step_began_ = self->environment_.loop.Now();
      (*self.*step)();
    });
  });
}

Duration Scrubber::PauseAfterStep() const {
  return std::min(kScrubPauseFactor * (environment_.loop.Now() - step_began_), kMaxScrubPause);
}

void Scrubber::CheckState() {
  if (state_ == nullptr) state_ = snapshots_->ExportState();
  std::string bytes;
  if (state_ != nullptr && state_->Read(kScrubStepBytes, bytes))
    return Schedule(environment_.apply, &Scrubber::CheckState, PauseAfterStep());
  // VerifyState reports corruption itself.
  if (state_ != nullptr) snapshots_->VerifyState(*std::exchange(state_, nullptr)).IgnoreError();
  const auto log = log_.lock();
  if (log == nullptr) return;
  log->ListSegments([self = shared_from_this(), pause = PauseAfterStep()](std::vector<WalSegment> segments) {
    std::erase_if(segments, [](const WalSegment& segment) { return segment.bytes == 0; });
    self->unchecked_segments_ = std::move(segments);
    self->Schedule(self->environment_.snapshots, &Scrubber::CheckLog, pause);
  });
}

void Scrubber::CheckLog() {
  if (unchecked_segments_.empty()) {
    unchecked_snapshots_ = snapshots_->store().indexes();
    return CheckSnapshots();
  }
  const WalSegment& segment = unchecked_segments_.back();
  if (offset_ == 0) environment_.files.DropCache(segment.path);
  const absl::StatusOr<uint64_t> next = wal::VerifyRecords(environment_.files, segment, offset_, kScrubStepBytes);
  if (absl::IsDataLoss(next.status())) {
    if (const auto log = log_.lock()) log->RetireSegment(segment.sequence, next.status());
  } else if (!next.ok()) {
    skipped_file_ = true;
  }
  offset_ = next.ok() && *next < segment.bytes ? *next : 0;
  if (offset_ == 0) unchecked_segments_.pop_back();
  Schedule(environment_.snapshots, &Scrubber::CheckLog, PauseAfterStep());
}

void Scrubber::CheckSnapshots() {
  if (unchecked_snapshots_.empty()) {
    if (!std::exchange(skipped_file_, false)) observer_.OnEvent(ScrubCompleted{});
    return Start();
  }
  const Index snapshot = unchecked_snapshots_.back();
  if (offset_ == 0) environment_.files.DropCache(snapshots_->store().PathOf(snapshot));
  const absl::StatusOr<std::string> bytes = snapshots_->ReadVerified({snapshot, offset_, kScrubStepBytes});
  if (!bytes.ok() && !absl::IsDataLoss(bytes.status()) && !absl::IsNotFound(bytes.status())) skipped_file_ = true;
  offset_ = bytes.ok() && bytes->size() == kScrubStepBytes ? offset_ + kScrubStepBytes : 0;
  if (offset_ == 0) unchecked_snapshots_.pop_back();
  Schedule(environment_.snapshots, &Scrubber::CheckSnapshots, PauseAfterStep());
}

}  // namespace raftly
