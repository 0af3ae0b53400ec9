// Saves a thread switch: if a gRPC operation finishes immediately, the thread that started it also runs its OnDone.
// Without this class, the thread that serves the completion queue would have to wake up. For example, Write finishes
// immediately if the message fits into the socket buffer.
//
//   {
//     InlineCompletion inline_completion(queue);
//     MutexLock lock(mutex);
//     stream->Write(message, tag);
//   }  // may call the tag's OnDone, after the mutex is released
//
// Runs at most one OnDone; further operations are reported through the queue. Has no effect inside an OnDone that an
// InlineCompletion runs.
#pragma once

#include <grpc/grpc.h>
#include <grpcpp/completion_queue.h>

#include "transport/completion.h"

namespace raftly {

class InlineCompletion {
 public:
  // The queue must not be shut down before this object is destroyed.
  explicit InlineCompletion(grpc::CompletionQueue& queue) : queue_(active ? nullptr : queue.cq()) {
    if (queue_ != nullptr) grpc_completion_queue_thread_local_cache_init(queue_);
  }
  ~InlineCompletion() {
    if (queue_ == nullptr) return;
    void* tag = nullptr;
    int success = 0;
    if (grpc_completion_queue_thread_local_cache_flush(queue_, &tag, &success) == 0) return;
    bool ok = success != 0;
    // Finalize the event as grpc::CompletionQueue::Next would. FinalizeResult returns false for events that are
    // internal to gRPC.
    if (!static_cast<grpc::internal::CompletionQueueTag*>(tag)->FinalizeResult(&tag, &ok)) return;
    active = true;
    static_cast<Completion*>(tag)->OnDone(ok);
    active = false;
  }
  InlineCompletion(const InlineCompletion&) = delete;
  InlineCompletion& operator=(const InlineCompletion&) = delete;

 private:
  static inline thread_local bool active = false;

  grpc_completion_queue* const queue_;
};

}  // namespace raftly
