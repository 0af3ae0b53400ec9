#include "raft/state/snapshot_stream.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <optional>
#include <utility>

#include "raft/state/errors.h"
#include "raft/state/stream_rules.h"

namespace raftly {
namespace {

// The log grows even while the reader is silent.
constexpr Duration kCheckEvery = std::chrono::milliseconds(100);

}  // namespace

// The part of a stream that lives on the apply executor.
class SnapshotStream::Export : public std::enable_shared_from_this<Export> {
 public:
  Export(const Environment& environment, std::shared_ptr<Snapshots> snapshots, OnEnded on_ended)
      : environment_(environment), snapshots_(std::move(snapshots)), on_ended_(std::move(on_ended)) {}

  Executor& executor() const { return environment_.apply; }
  LogPosition last_included() const { return header_.last_included; }

  void NoteCopy(uint64_t device, uint64_t bytes) {
    if (device == device_) own_bytes_ = bytes;
  }

  absl::Status Begin(std::string configuration) {
    // Sync first, because that may free space.
    if (absl::Status status = snapshots_->SyncState(); !status.ok()) return status;
    header_.configuration = std::move(configuration);
    exporter_ = snapshots_->BeginExport(header_);
    // Measure after Save, because the space that it takes does not grow with the writes.
    const std::optional<SpaceInfo> disk = snapshots_->Space();
    limits_.emplace(snapshots_->policy(), disk);
    if (disk) device_ = disk->device;
    encoder_.Header(header_, buffer_);
    CheckLimitsLater();
    // An exporter may prepare its work in its first call, so that call counts as a part of Save.
    return EncodeSlice();
  }

  absl::StatusOr<Chunk> Read(uint64_t offset, uint64_t bytes, uint64_t keep_from) {
    unread_for_ = {};
    if (offset < buffer_offset_) return absl::OutOfRangeError("the stream cannot go back that far");
    // Read ahead, so that the last chunk is known to be the last.
    while (status_.ok() && exporter_ != nullptr && end() <= offset + bytes) {
      if (absl::Status status = EncodeSlice(); !status.ok()) End(std::move(status));
    }
    if (!status_.ok()) return status_;
    Chunk chunk{Bytes(
        buffer_.substr(static_cast<size_t>(std::min(offset, end()) - buffer_offset_), static_cast<size_t>(bytes)))};
    if (exporter_ == nullptr) chunk.snapshot_size = end();
    const uint64_t first_kept = std::clamp(keep_from, buffer_offset_, end());
    buffer_.erase(0, static_cast<size_t>(first_kept - buffer_offset_));
    buffer_offset_ = first_kept;
    return chunk;
  }

  // Releases the exporter. An error is reported to the owner, and to all later reads.
  void End(absl::Status why) {
    if (!on_ended_) return;
    exporter_.reset();
    status_ = why;
    environment_.loop.Post(
        [why = std::move(why), on_ended = std::exchange(on_ended_, nullptr)]() mutable { on_ended(why); });
  }

 private:
  uint64_t end() const { return buffer_offset_ + buffer_.size(); }

  absl::Status CheckLimits() const { return limits_->Check(snapshots_->Space(), own_bytes_, unread_for_); }

  absl::Status EncodeSlice() {
    std::string slice;
    const absl::StatusOr<bool> more = snapshots_->ExportSlice(*exporter_, slice);
    if (!more.ok()) return more.status();
    for (size_t at = 0; at < slice.size(); at += kMaxSnapshotBlockBytes)
      encoder_.Block(std::string_view(slice).substr(at, kMaxSnapshotBlockBytes), buffer_);
    if (*more) return CheckLimits();
    encoder_.End(buffer_);
    exporter_.reset();
    return absl::OkStatus();
  }

  void CheckLimitsLater() {
    environment_.loop.PostAt(environment_.loop.Now() + kCheckEvery, [&apply = executor(), weak = weak_from_this()] {
      apply.Post([weak] {
        const auto self = weak.lock();
        if (self == nullptr || !self->on_ended_) return;
        self->unread_for_ += kCheckEvery;
        absl::Status status = self->CheckLimits();
        status.ok() ? self->CheckLimitsLater() : self->End(std::move(status));
      });
    });
  }

  const Environment environment_;
  const std::shared_ptr<Snapshots> snapshots_;
  OnEnded on_ended_;                         // null once the stream has ended
  SnapshotHeader header_;                    // constant after Begin
  std::unique_ptr<StateExporter> exporter_;  // null once the whole state is encoded
  SnapshotEncoder encoder_;
  std::string buffer_;  // the encoded bytes from buffer_offset_ on
  uint64_t buffer_offset_ = 0;
  absl::Status status_;
  std::optional<StreamLimits> limits_;
  uint64_t device_ = 0;  // constant after Begin
  std::atomic<uint64_t> own_bytes_ = 0;
  // Counts checks instead of time, so that a slow call of the state machine is not held against the reader.
  Duration unread_for_{};
};

SnapshotStream::Canceller SnapshotStream::Open(const Environment& environment, std::shared_ptr<Snapshots> snapshots,
                                               std::string configuration, OnOpened on_opened, OnEnded on_ended) {
  auto work = std::make_shared<Export>(environment, std::move(snapshots), std::move(on_ended));
  environment.apply.Post([&loop = environment.loop, work, configuration = std::move(configuration),
                          on_opened = std::move(on_opened)]() mutable {
    const absl::Status status = work->Begin(std::move(configuration));
    absl::StatusOr<std::unique_ptr<SnapshotStream>> stream;
    status.ok() ? stream = std::make_unique<SnapshotStream>(work) : stream = status;
    loop.Post(
        [on_opened = std::move(on_opened), stream = std::move(stream)]() mutable { on_opened(std::move(stream)); });
    if (!status.ok()) work->End(status);
  });
  return [&apply = environment.apply, weak = std::weak_ptr(work)](absl::Status why) {
    apply.Post([weak, why = std::move(why)] {
      if (const auto running = weak.lock()) running->End(why);
    });
  };
}

SnapshotStream::~SnapshotStream() {
  export_->executor().Post([work = export_] { work->End(absl::OkStatus()); });
}

LogPosition SnapshotStream::last_included() const { return export_->last_included(); }

void SnapshotStream::Read(uint64_t offset, uint64_t bytes, uint64_t keep_from,
                          absl::AnyInvocable<void(absl::StatusOr<Chunk>)> done) {
  export_->executor().Post([work = export_, offset, bytes, keep_from, done = std::move(done)]() mutable {
    done(work->Read(offset, bytes, keep_from));
  });
}

void SnapshotStream::NoteCopy(uint64_t device, uint64_t bytes) { export_->NoteCopy(device, bytes); }

}  // namespace raftly
