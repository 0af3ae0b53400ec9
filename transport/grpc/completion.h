// The base class of our asynchronous gRPC operations. gRPC identifies an operation by a void* "tag", which its
// completion queue returns when the operation has finished. We always use a Completion* as the tag.
#pragma once

namespace raftly {

class Completion {
 public:
  // Called when the operation has finished. Normally runs on the thread that polls the completion queue; see
  // inline_completion.h for the exception. `ok` has the same meaning as in grpc::CompletionQueue::Next.
  virtual void OnDone(bool ok) = 0;

 protected:
  ~Completion() = default;
};

}  // namespace raftly
