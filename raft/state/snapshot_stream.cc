#include "raft/state/snapshot_stream.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "raft/state/errors.h"

namespace raftly {
namespace {

// The log grows even while the reader is silent.
constexpr Duration kCheckSpaceEvery = std::chrono::milliseconds(100);

}  // namespace

// The part of a stream that lives on the apply executor.
class SnapshotStream::Export : public std::enable_shared_from_this<Export> {
 public:
  Export(const Environment& environment, std::shared_ptr<Snapshots> snapshots, Task on_ended)
      : environment_(environment), snapshots_(std::move(snapshots)), on_ended_(std::move(on_ended)) {}

  Executor& executor() const { return environment_.apply; }
  LogPosition last_included() const { return header_.last_included; }

  absl::Status Begin(std::string configuration) {
    // Sync first, because that may free space.
    absl::Status status = snapshots_->SyncState();
    if (status.ok()) status = snapshots_->CheckSpace();
    if (!status.ok()) return status;
    header_.configuration = std::move(configuration);
    exporter_ = snapshots_->BeginExport(header_);
    encoder_.Header(header_, buffer_);
    CheckSpaceLater();
    return absl::OkStatus();
  }

  absl::StatusOr<Chunk> Read(uint64_t offset, uint64_t bytes, uint64_t keep_from) {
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

  // Releases the exporter. An error is reported to the observer, and to all later reads.
  void End(absl::Status why) {
    if (!on_ended_) return;
    exporter_.reset();
    status_ = why;
    environment_.loop.Post([snapshots = snapshots_, failure = SnapshotAttempted{last_included(), 0, {}, std::move(why)},
                            on_ended = std::exchange(on_ended_, nullptr)]() mutable {
      if (!failure.status.ok()) snapshots->observer().OnEvent(failure);
      on_ended();
    });
  }

 private:
  uint64_t end() const { return buffer_offset_ + buffer_.size(); }

  absl::Status EncodeSlice() {
    std::string slice;
    const absl::StatusOr<bool> more = snapshots_->ExportSlice(*exporter_, slice);
    if (!more.ok()) return more.status();
    for (size_t at = 0; at < slice.size(); at += kMaxSnapshotBlockBytes)
      encoder_.Block(std::string_view(slice).substr(at, kMaxSnapshotBlockBytes), buffer_);
    if (*more) return snapshots_->CheckSpace();
    encoder_.End(buffer_);
    exporter_.reset();
    return absl::OkStatus();
  }

  void CheckSpaceLater() {
    environment_.loop.PostAt(environment_.loop.Now() + kCheckSpaceEvery,
                             [&apply = executor(), weak = weak_from_this()] {
                               apply.Post([weak] {
                                 const auto self = weak.lock();
                                 if (self == nullptr || !self->on_ended_) return;
                                 absl::Status status = self->snapshots_->CheckSpace();
                                 status.ok() ? self->CheckSpaceLater() : self->End(std::move(status));
                               });
                             });
  }

  const Environment environment_;
  const std::shared_ptr<Snapshots> snapshots_;
  Task on_ended_;                            // null once the stream has ended
  SnapshotHeader header_;                    // constant after Begin
  std::unique_ptr<StateExporter> exporter_;  // null once the whole state is encoded
  SnapshotEncoder encoder_;
  std::string buffer_;  // the encoded bytes from buffer_offset_ on
  uint64_t buffer_offset_ = 0;
  absl::Status status_;
};

void SnapshotStream::Open(const Environment& environment, std::shared_ptr<Snapshots> snapshots,
                          std::string configuration, OnOpened on_opened, Task on_ended) {
  auto work = std::make_shared<Export>(environment, std::move(snapshots), std::move(on_ended));
  environment.apply.Post([&loop = environment.loop, work = std::move(work), configuration = std::move(configuration),
                          on_opened = std::move(on_opened)]() mutable {
    const absl::Status status = work->Begin(std::move(configuration));
    absl::StatusOr<std::unique_ptr<SnapshotStream>> stream;
    status.ok() ? stream = std::make_unique<SnapshotStream>(work) : stream = status;
    loop.Post(
        [on_opened = std::move(on_opened), stream = std::move(stream)]() mutable { on_opened(std::move(stream)); });
    if (!status.ok()) work->End(status);
  });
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

}  // namespace raftly
