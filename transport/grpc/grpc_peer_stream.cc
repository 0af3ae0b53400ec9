#include "transport/grpc/grpc_peer_stream.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "transport/grpc/grpc_errors.h"
#include "transport/grpc/grpc_limits.h"
#include "transport/grpc/request_parser.h"

namespace raftly {
namespace {

// These limits bound the memory that requests use while they wait for a peer that has stopped reading. Normally they
// are not reached, because the Raft core limits the number of appends in flight.
constexpr size_t kMaxQueuedMessages = 4096;
constexpr size_t kMaxOutgoingBytes = size_t{64} << 20;

}  // namespace

absl::Status UnsentError(const absl::Status& why, bool report_unsent) {
  return report_unsent ? absl::AbortedError(absl::StrCat(why.message(), "; the request was not sent")) : why;
}

void PeerStream::Open(const std::shared_ptr<grpc::Channel>& channel, grpc::CompletionQueue& completions, OnEnd on_end) {
  MutexLock lock(mutex_);
  on_end_ = std::move(on_end);
  completions_ = &completions;
  checksums_.Announce(context_);
  stream_ =
      grpc::GenericStub(channel).PrepareCall(&context_, std::string(kMethodPrefix).append(kReplicate), completions_);
  stream_->StartCall(starting_.Begin(shared_from_this()));
}

bool PeerStream::Send(const Outgoing& message, Duration timeout, ReplyFn& done) {
  {
    MutexLock lock(mutex_);
    if (ended_) return false;
    const bool full = waiting_.size() >= kMaxQueuedMessages || outgoing_.size() >= kMaxQueuedMessages ||
                      outgoing_bytes_ + message.bytes > kMaxOutgoingBytes;
    if (!full) {
      const uint64_t number = ++last_number_;
      const Time now = SteadyNow();
      const Time deadline = timeout < kNever - now ? now + timeout : kNever;
      const Time send_by = message.report_unsent ? now + (deadline - now) / 2 : kNever;
      waiting_.emplace(number, PendingCall{deadline, send_by, std::move(done)});
      outgoing_.push_back({number, message.encode(number, /*alone=*/waiting_.size() == 1)});
      outgoing_bytes_ += outgoing_.back().bytes.Length();
      largest_request_ = std::max(largest_request_, message.bytes);
      silent_since_ = std::min(silent_since_, now);
      Arm();
      WriteNext();
      ResumeReading();
      return true;
    }
  }
  done(UnsentError(absl::UnavailableError(absl::StrCat(peer_, ": too many unsent or unanswered requests")),
                   message.report_unsent));
  return true;
}

void PeerStream::Cancel(absl::Status why) {
  MutexLock lock(mutex_);
  if (cancelled_.ok()) cancelled_ = std::move(why);
  context_.TryCancel();
  ResumeReading();
}

void PeerStream::CancelBecause(absl::string_view why) {
  if (cancelled_.ok()) cancelled_ = absl::UnavailableError(absl::StrCat(peer_, ": ", why));
  context_.TryCancel();
}

void PeerStream::WriteNext() {
  if (!started_ || write_in_flight_ || ending_) return;
  while (!outgoing_.empty()) {
    const Unsent next = std::move(outgoing_.front());
    outgoing_.pop_front();
    outgoing_bytes_ -= next.bytes.Length();
    const auto call = waiting_.find(next.number);
    if (call == waiting_.end()) continue;  // the request has timed out
    call->second.send_by = kNever;
    write_in_flight_ = true;
    return stream_->Write(next.bytes, writing_.Begin(shared_from_this()));
  }
}

void PeerStream::OnStarted(bool ok) {
  MutexLock lock(mutex_);
  if (!ok) return Finish();
  started_ = true;
  stream_->Read(&response_bytes_, reading_.Begin(shared_from_this()));
  WriteNext();
}

void PeerStream::OnWritten(bool ok) {
  MutexLock lock(mutex_);
  write_in_flight_ = false;
  if (ok) WriteNext();  // if the write has failed, the pending read fails as well and ends the stream
}

void PeerStream::OnRead(bool ok) {
  ReplyFn done;
  absl::StatusOr<Reply> reply = absl::UnknownError("");
  const absl::Status parsed = ok ? ParseResponse() : absl::OkStatus();
  {
    MutexLock lock(mutex_);
    // We cannot tell which request an unreadable response answers, nor where the next response begins.
    if (!parsed.ok()) CancelBecause(parsed.message());
    if (!ok || !parsed.ok()) return Finish();
    silent_since_ = kNever;
    const auto found = waiting_.find(response_.number());
    if (found != waiting_.end()) {
      done = std::move(found->second.done);
      waiting_.erase(found);
      reply = DecodeResponse(response_);
    }
    // Write before reading (docs/decisions/consensus/0002-streams-for-appends.md). Only a read notices the end of the
    // stream, so the alarm ends the pause too.
    read_postponed_ = response_.has_append() && waiting_.empty() && armed_for_ != kNever && cancelled_.ok();
    if (!read_postponed_) stream_->Read(&response_bytes_, reading_.Begin(shared_from_this()));
  }
  if (done) done(std::move(reply));
}

void PeerStream::ResumeReading() {
  if (std::exchange(read_postponed_, false)) stream_->Read(&response_bytes_, reading_.Begin(shared_from_this()));
}

absl::Status PeerStream::ParseResponse() {
  absl::Status status = checksums_.VerifyReply(kReplicate, response_bytes_, context_);
  if (status.ok() && !ParseReply(response_bytes_, response_))
    status = absl::InternalError("the reply cannot be parsed");
  response_bytes_.Clear();
  return status;
}

absl::StatusOr<Reply> PeerStream::DecodeResponse(pb::ReplicateResponse& response) const {
  const pb::Error& error = response.error();
  if (error.code() == 0) return DecodeReply(response);
  // gRPC and Abseil use the same numbers for status codes.
  return absl::Status(static_cast<absl::StatusCode>(error.code()), absl::StrCat(peer_, ": ", error.message()));
}

// ---- Deadlines -----------------------------------------------------------------------------------------------------

// Sets a timer for the earliest deadline of all unanswered requests. They share one timer, because few ever time out.
void PeerStream::Arm() {
  if (ended_ || waiting_.empty()) return;
  Time earliest = kNever;
  for (const auto& [number, waiting] : waiting_) earliest = std::min(earliest, waiting.expiry());
  if (earliest >= armed_for_) return;
  const bool armed = armed_for_ != kNever;
  armed_for_ = earliest;
  if (armed) return alarm_.Cancel();  // cancelling triggers OnAlarm, which sets the alarm for the new deadline
  const auto left = std::chrono::ceil<std::chrono::system_clock::duration>(earliest - SteadyNow());
  alarm_.Set(completions_, std::chrono::system_clock::now() + left, timing_.Begin(shared_from_this()));
}

void PeerStream::OnAlarm(bool) {
  std::vector<PendingCall> late;
  {
    MutexLock lock(mutex_);
    armed_for_ = kNever;
    ResumeReading();
    // We have begun to close the stream, but that never completes if the peer keeps its side open. So cancel the RPC.
    if (ending_) context_.TryCancel();
    const Time now = SteadyNow();
    for (auto it = waiting_.begin(); it != waiting_.end();) {
      const auto next = std::next(it);
      if (it->second.expiry() <= now) {
        late.push_back(std::move(it->second));
        waiting_.erase(it);
      }
      it = next;
    }
    const Duration limit = max_silence_ + std::chrono::seconds(largest_request_ / kSlowestLinkBytesPerSecond);
    if (!late.empty() && silent_since_ <= now - limit) CancelBecause("no response before the timeout");
    Arm();
  }
  for (PendingCall& call : late)
    call.Fail(absl::DeadlineExceededError(absl::StrCat(peer_, ": no response before the timeout")));
}

// ---- End of the stream ---------------------------------------------------------------------------------------------

void PeerStream::Finish() {
  if (std::exchange(ending_, true)) return;
  stream_->Finish(&status_, finishing_.Begin(shared_from_this()));
}

void PeerStream::OnFinished(bool) {
  std::map<uint64_t, PendingCall> waiting;
  absl::Status why;
  {
    MutexLock lock(mutex_);
    ended_ = true;
    waiting.swap(waiting_);
    outgoing_.clear();
    alarm_.Cancel();
    // The status of a stream has no checksum. So we drop its code, which could claim that requests had no effect.
    why = status_.ok() ? absl::UnavailableError(absl::StrCat(peer_, ": connection closed"))
                       : absl::UnavailableError(FromGrpc(peer_, status_).message());
    if (!cancelled_.ok()) why = cancelled_;
  }
  for (auto& [number, call] : waiting) call.Fail(why);
  // Call on_end_ and then destroy it. It may hold a shared_ptr to this stream, which would otherwise never be freed.
  std::exchange(on_end_, nullptr)(status_);
}

}  // namespace raftly
