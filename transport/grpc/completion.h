// The base class of our asynchronous gRPC operations. gRPC identifies an operation by a void* "tag", which its
// completion queue returns when the operation has finished. We always use a Completion* as the tag.
#pragma once

#include "transport/grpc/tsan_annotations.h"

namespace raftly {

class Completion {
 public:
  // Returns the tag for an operation that starts now.
  void* AsTag() {
    AnnotateHappensBefore(this);
    return this;
  }
  // Calls OnDone for a tag that the completion queue has returned.
  static void Run(void* tag, bool ok) {
    AnnotateHappensAfter(tag);
    static_cast<Completion*>(tag)->OnDone(ok);
  }

  // Called when the operation has finished. Runs on the thread that polls the completion queue.
  // `ok` has the same meaning as in grpc::CompletionQueue::Next.
  virtual void OnDone(bool ok) = 0;

 protected:
  ~Completion() = default;
};

}  // namespace raftly
