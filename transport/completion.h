// An operation on a gRPC completion queue. The queue returns the tag of each finished operation, and all our tags are
// pointers to a Completion.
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
