#include "raft/state/disk_writer.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft/state/errors.h"
#include "raftly/advanced/check.h"

namespace raftly {

DiskWriter::DiskWriter(Environment environment, std::unique_ptr<Wal> wal, Duration space_retry, NodeObserver& observer,
                       Callbacks callbacks)
    : environment_(environment),
      wal_(std::move(wal)),
      space_retry_(space_retry),
      observer_(observer),
      callbacks_(std::move(callbacks)) {}

void DiskWriter::Push(Write write, std::vector<Task> on_durable) {
  RAFTLY_CHECK(write.send_when_durable.empty(), "messages that wait for this write would never be sent");
  MutexLock lock(mutex_);
  queue_.push_back({std::move(write), std::move(on_durable)});
  Schedule();
}

// Makes the disk executor write everything that is queued. Writes that arrive during one sync share the next sync.
void DiskWriter::Schedule() {
  if (std::exchange(scheduled_, true)) return;
  environment_.disk.Post([self = shared_from_this()] { self->Drain(); });
}

void DiskWriter::Drain() {
  std::deque<Job> jobs = std::move(stalled_);
  stalled_.clear();
  {
    MutexLock lock(mutex_);
    scheduled_ = false;
    std::move(queue_.begin(), queue_.end(), std::back_inserter(jobs));
    queue_.clear();
  }
  if (finished_) return;

  absl::Status reserved = ResetLog(jobs);
  if (reserved.ok()) reserved = Reserve(jobs);
  if (absl::IsResourceExhausted(reserved)) {
    stalled_ = std::move(jobs);
    ReportSpace(DiskSpace::kNone);
    RetryLater();
    return;
  }
  if (const absl::Status status = reserved.ok() ? WriteAll(jobs) : reserved; !status.ok()) {
    Fail(status);
    return;
  }
  if (!jobs.empty()) Done(jobs);
  // Report the free space only after Done() has reported the finished writes. A leader may step down when it learns
  // that its disk is full, and should first get the chance to commit the entries just written.
  ReportSpace(wal_->space());
  if (wal_->space() != DiskSpace::kAvailable) RetryLater();
}

void DiskWriter::Done(std::deque<Job>& jobs) {
  for (Job& job : jobs) {
    RAFTLY_CHECK(std::exchange(last_done_, job.write.id) < job.write.id, "writes would be reported out of order");
    for (Task& send : job.on_durable) send();
  }
  callbacks_.done(jobs.back().write.id);
}

// Discards the log if a job asks to replace the log with a snapshot. The entries of earlier jobs belong to the old log,
// so they are dropped too. Discarding frees disk space, so call this function before reserving space for `jobs`.
absl::Status DiskWriter::ResetLog(std::deque<Job>& jobs) {
  for (auto job = jobs.begin(); job != jobs.end(); ++job) {
    if (!job->write.reset_log_to) continue;
    if (absl::Status status = wal_->ResetTo(*job->write.reset_log_to); !status.ok()) return status;
    job->write.reset_log_to.reset();
    for (auto earlier = jobs.begin(); earlier != job; ++earlier) earlier->write.entries.clear();
  }
  return absl::OkStatus();
}

// Reserves disk space for these writes. If the disk is full, returns an error before anything is written, so the writes
// can be tried again later.
absl::Status DiskWriter::Reserve(const std::deque<Job>& jobs) {
  uint64_t bytes = 0;
  for (const Job& job : jobs) bytes += Wal::MaxEncodedSize(job.write.hard_state, job.write.entries);
  return wal_->Reserve(bytes);
}

absl::Status DiskWriter::WriteAll(const std::deque<Job>& jobs) {
  size_t entries = 0;
  bool wrote = false;
  for (const Job& job : jobs) {
    if (!job.write.hard_state && job.write.entries.empty()) continue;
    wrote = true;
    entries += job.write.entries.size();
    if (absl::Status status = wal_->Append(job.write.hard_state, job.write.entries); !status.ok()) return status;
  }
  // No sync is needed: nothing was appended, and all earlier writes are already durable.
  if (!wrote) return absl::OkStatus();
  const Time begin = environment_.loop.Now();
  absl::Status status = wal_->Sync();
  if (status.ok()) observer_.OnEvent(LogSynced{entries, environment_.loop.Now() - begin});
  return status;
}

void DiskWriter::CompactTo(Index through) {
  environment_.disk.Post([self = shared_from_this(), through] {
    if (self->finished_) return;
    if (absl::Status status = self->wal_->CompactTo(through); !status.ok()) self->Fail(status);
  });
}

void DiskWriter::Read(LogReadRequest request) {
  Read(std::move(request), [this](LogReadDone read) { callbacks_.read(std::move(read)); });
}

void DiskWriter::Read(LogReadRequest request, absl::AnyInvocable<void(LogReadDone)> done) {
  environment_.disk.Post([self = shared_from_this(), request = std::move(request), done = std::move(done)]() mutable {
    if (self->finished_) return;
    uint64_t segment = 0;
    absl::StatusOr<Entries> entries = self->wal_->Read(request.from, request.entries, request.bytes, &segment);
    const bool corrupt = absl::IsDataLoss(entries.status());
    if (corrupt) self->RetireSegment(segment, entries.status(), /*needed=*/true);
    if (corrupt || absl::IsNotFound(entries.status())) entries = Entries{};
    if (!entries.ok()) return self->Fail(entries.status());
    done({request.reader, *std::move(entries), corrupt});
  });
}

void DiskWriter::ListSegments(absl::AnyInvocable<void(std::vector<WalSegment>)> done) {
  environment_.disk.Post([self = shared_from_this(), done = std::move(done)]() mutable {
    if (!self->finished_) done(self->wal_->Segments());
  });
}

void DiskWriter::RetireSegment(uint64_t sequence, absl::Status why, bool needed) {
  environment_.disk.Post([self = shared_from_this(), sequence, why = std::move(why), needed] {
    if (self->finished_) return;
    const std::optional<Index> through = self->wal_->RetireSegment(sequence);
    if (!through) return;
    self->Drain();  // starts a new log file if necessary, even if there is nothing to write
    self->callbacks_.corrupt({.place = Corruption::Place::kLog, .why = why, .through = *through, .needed = needed});
  });
}

void DiskWriter::CheckFiles(absl::AnyInvocable<void()> usable) {
  environment_.disk.Post([self = shared_from_this(), usable = std::move(usable)]() mutable {
    if (self->finished_) return;
    const absl::StatusOr<std::vector<LostLogFile>> lost = self->wal_->CheckFiles();
    if (!lost.ok()) return self->Fail(StorageLostError(lost.status()));
    for (const LostLogFile& file : *lost) {
      self->callbacks_.corrupt({.place = file.through ? Corruption::Place::kLog : Corruption::Place::kMetadata,
                                .why = file.why,
                                .through = file.through.value_or(Index{}),
                                .lost = true});
    }
    usable();
  });
}

void DiskWriter::ReportSpace(DiskSpace space) {
  if (std::exchange(space_, space) != space) callbacks_.space(space);
}

void DiskWriter::RetryLater() {
  if (std::exchange(retry_timer_set_, true)) return;
  environment_.loop.PostAt(environment_.loop.Now() + space_retry_, [self = shared_from_this()] {
    self->environment_.disk.Post([self] {
      self->retry_timer_set_ = false;
      self->Drain();
    });
  });
}

void DiskWriter::Fail(const absl::Status& status) {
  finished_ = true;
  // A write can fail because the directory is gone or read-only before CheckFiles has noticed that.
  const absl::Status directory = wal_->CheckDirectory();
  const absl::Status why = directory.ok() ? status : StorageLostError(directory);
  observer_.OnEvent(FatalError{why});
  callbacks_.failed(why);
}

void DiskWriter::Close(absl::AnyInvocable<void()> closed) {
  environment_.disk.Post([self = shared_from_this(), closed = std::move(closed)]() mutable {
    self->Drain();
    if (!std::exchange(self->finished_, true)) {
      if (absl::Status status = self->wal_->Close(); !status.ok()) {
        self->observer_.OnEvent(FatalError{status});
      }
    }
    closed();
  });
}

}  // namespace raftly
