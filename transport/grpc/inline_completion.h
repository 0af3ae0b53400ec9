// Saves a thread switch when a gRPC operation finishes immediately, such as a write that fits into the socket buffer.
// Normally the thread that polls the completion queue must wake up to run the operation's callback, OnDone(). With this
// class, the thread that started the operation runs the callback itself.
//
//   {
//     InlineCompletion inline_completion(queue);
//     MutexLock lock(mutex);
//     stream->Write(message, tag);
//   }  // may call the tag's OnDone, after the mutex is released
//
// Each object runs at most one callback; any others go through the queue as usual. To prevent recursion, an
// InlineCompletion that is created inside that callback does nothing.
#pragma once

#include <grpc/grpc.h>
#include <grpcpp/completion_queue.h>

#include "transport/grpc/completion.h"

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
    // Convert gRPC's internal tag to our Completion pointer, as grpc::CompletionQueue::Next() does. A result of false
    // means that the event is only for gRPC itself.
    if (!static_cast<grpc::internal::CompletionQueueTag*>(tag)->FinalizeResult(&tag, &ok)) return;
    active = true;
    Completion::Run(tag, ok);
    active = false;
  }
  InlineCompletion(const InlineCompletion&) = delete;
  InlineCompletion& operator=(const InlineCompletion&) = delete;

 private:
  static inline thread_local bool active = false;

  grpc_completion_queue* const queue_;
};

}  // namespace raftly
