// The client side of the Replicate RPC: one long-lived stream to a peer. It carries a leader's appends and snapshot
// chunks, and a follower's ReadIndex requests and forwarded commands. Requests arrive in order. Each has a number, and
// the response repeats it.
//
//   auto stream = std::make_shared<PeerStream>("node2 (10.0.0.2:7001)", checksums, kMaxStreamSilence);
//   stream->Open(channel, completions, on_end);
//   stream->Send({.encode = ..., .bytes = 100}, timeout, done);
//
// A stream is opened once. When it breaks, the caller creates a new one. Thread-safe.
#pragma once

#include <grpcpp/alarm.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "base/mutex.h"
#include "raftly/advanced/messages.h"
#include "raftly/advanced/transport.h"
#include "raftly/time.h"
#include "transport/grpc/completion.h"
#include "transport/grpc/message_checksums.h"
#include "transport/grpc/wire.h"

namespace raftly {

// Returns the error for a request that failed before it was sent. If `report_unsent` is true, returns Aborted, which
// tells the caller that a retry is safe. Otherwise returns `why`.
absl::Status UnsentError(const absl::Status& why, bool report_unsent);

class PeerStream : public std::enable_shared_from_this<PeerStream> {
 public:
  // A request to send. PeerStream::Send() gives it a number that is unique on this stream, and calls `encode` to
  // serialize it with its checksum. `alone` says that no other request is unanswered.
  struct Outgoing {
    absl::FunctionRef<grpc::ByteBuffer(uint64_t number, bool alone)> encode;
    size_t bytes = 0;  // approximate size of the request
    // Set this to learn when a retry is safe: a request that was never sent then fails with Aborted. To leave time for
    // the retry, the stream gives up on an unsent request after half of its timeout.
    bool report_unsent = false;
  };
  // Called once when the stream has ended, on the thread that polls the gRPC completion queue. By then all pending
  // requests have failed, and the stream no longer uses the queue.
  using OnEnd = absl::AnyInvocable<void(const grpc::Status& why)>;

  // `peer` is the peer's name for error messages. `checksums` must exist until the stream has ended.
  PeerStream(std::string peer, const MessageChecksums& checksums, Duration max_silence)
      : peer_(std::move(peer)), checksums_(checksums), max_silence_(max_silence) {}

  // Starts the stream. Call it exactly once. Another thread must poll the queue `completions` and call
  // Completion::OnDone for each event. Keep the queue open and polled until the callback `on_end` has run.
  void Open(const std::shared_ptr<grpc::Channel>& channel, grpc::CompletionQueue& completions, OnEnd on_end);
  // Sends a request and passes the reply or error to `done`. If too many requests are pending, nothing is sent and
  // `done` gets an error immediately.
  // If the stream has ended, returns false and leaves `done` untouched, so that the caller can retry on a new stream.
  bool Send(const Outgoing& message, Duration timeout, ReplyFn& done);
  // Ends the stream, and fails all pending requests. The given status describes the reason.
  void Cancel(absl::Status why);

 private:
  // An asynchronous gRPC operation, such as a read or a write. Keeps the PeerStream alive until the operation
  // completes.
  class Operation final : public Completion {
   public:
    using Then = void (PeerStream::*)(bool ok);
    explicit Operation(Then then) : then_(then) {}
    void* Begin(std::shared_ptr<PeerStream> stream) {
      stream_ = std::move(stream);
      return AsTag();
    }
    void OnDone(bool ok) override {
      const std::shared_ptr<PeerStream> stream = std::move(stream_);
      (stream.get()->*then_)(ok);
    }

   private:
    const Then then_;
    std::shared_ptr<PeerStream> stream_;
  };
  struct PendingCall {
    Time expiry() const { return std::min(deadline, send_by); }
    void Fail(const absl::Status& why) { done(UnsentError(why, /*report_unsent=*/send_by != kNever)); }

    Time deadline;
    // Deadline for sending the request. kNever if there is none, or once the request has been sent.
    Time send_by;
    ReplyFn done;
  };
  struct Unsent {
    uint64_t number;
    grpc::ByteBuffer bytes;
  };

  void OnStarted(bool ok);
  void OnRead(bool ok);
  void OnWritten(bool ok);
  void OnAlarm(bool ok);
  void OnFinished(bool ok);
  void WriteNext() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void ResumeReading() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  absl::Status ParseResponse();
  void CancelBecause(absl::string_view why) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Finish() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Arm() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  absl::StatusOr<Reply> DecodeResponse(pb::ReplicateResponse& response) const;

  const std::string peer_;
  const MessageChecksums& checksums_;
  const Duration max_silence_;  // see kMaxStreamSilence
  OnEnd on_end_;

  Operation starting_{&PeerStream::OnStarted};
  Operation reading_{&PeerStream::OnRead};
  Operation writing_{&PeerStream::OnWritten};
  Operation timing_{&PeerStream::OnAlarm};
  Operation finishing_{&PeerStream::OnFinished};
  grpc::CompletionQueue* completions_ = nullptr;
  grpc::ClientContext context_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream_;
  grpc::ByteBuffer response_bytes_;
  pb::ReplicateResponse response_;
  grpc::Status status_;

  Mutex mutex_;
  bool started_ ABSL_GUARDED_BY(mutex_) = false;
  bool write_in_flight_ ABSL_GUARDED_BY(mutex_) = false;
  bool read_postponed_ ABSL_GUARDED_BY(mutex_) = false;
  bool ending_ ABSL_GUARDED_BY(mutex_) = false;  // the stream is closing, so no read or write may start
  bool ended_ ABSL_GUARDED_BY(mutex_) = false;   // the stream has finished and no longer uses the completion queue
  absl::Status cancelled_ ABSL_GUARDED_BY(mutex_);
  uint64_t last_number_ ABSL_GUARDED_BY(mutex_) = 0;
  std::map<uint64_t, PendingCall> waiting_ ABSL_GUARDED_BY(mutex_);
  std::deque<Unsent> outgoing_ ABSL_GUARDED_BY(mutex_);
  size_t outgoing_bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  size_t largest_request_ ABSL_GUARDED_BY(mutex_) = 0;
  Time silent_since_ ABSL_GUARDED_BY(mutex_) = kNever;  // when the first request after the last response was sent
  grpc::Alarm alarm_ ABSL_GUARDED_BY(mutex_);
  Time armed_for_ ABSL_GUARDED_BY(mutex_) = kNever;
};

}  // namespace raftly
