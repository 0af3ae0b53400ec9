#include "server/http/response_stream.h"

#include <optional>
#include <utility>

#include "base/mutex.h"

namespace raftly {
namespace {

// A stream that prefetches its next chunk on a worker thread. The worker holds a shared_ptr to the stream, so the
// stream cannot be destroyed during a read.
class ReadAheadStream : public ResponseStream, public std::enable_shared_from_this<ReadAheadStream> {
 public:
  explicit ReadAheadStream(std::function<absl::StatusOr<std::string>()> read) : read_(std::move(read)) {}

  void Begin(std::weak_ptr<ResponseSink> sink) override {
    sink_ = std::move(sink);
    ReadNext();
  }
  ReadResult Next(std::string& out) override {
    {
      MutexLock lock(mutex_);
      if (!chunk_) return ReadResult::kPending;
      if (!chunk_->ok()) return ReadResult::kFailed;
      if ((*chunk_)->empty()) return ReadResult::kEnd;
      out = **std::exchange(chunk_, std::nullopt);
    }
    ReadNext();
    return ReadResult::kData;
  }
  bool ends_on_half_close() const override { return false; }
  size_t held_bytes() const override { return kMaxReadAheadBytes; }

 private:
  void ReadNext() {
    const auto sink = sink_.lock();
    if (!sink || !sink->SubmitBlocking([self = shared_from_this()] { self->Put(self->read_()); })) {
      Put(absl::UnavailableError("no worker thread is available"));
    }
  }
  void Put(absl::StatusOr<std::string> chunk) {
    {
      MutexLock lock(mutex_);
      chunk_ = std::move(chunk);
    }
    if (const auto sink = sink_.lock()) sink->Wake();
  }

  const std::function<absl::StatusOr<std::string>()> read_;
  std::weak_ptr<ResponseSink> sink_;
  Mutex mutex_;
  // The next chunk to send, or nullopt while a worker thread is still reading it. An empty chunk ends the stream.
  std::optional<absl::StatusOr<std::string>> chunk_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace

std::shared_ptr<ResponseStream> ReadAhead(std::function<absl::StatusOr<std::string>()> read) {
  return std::make_shared<ReadAheadStream>(std::move(read));
}

}  // namespace raftly
