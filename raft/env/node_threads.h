// The threads of a node that runs in real time.
#pragma once

#include <cstdint>

#include "raft/env/environment.h"
#include "raft/env/thread_loop.h"

namespace raftly {

// Environment says what each thread does.
struct NodeThreads {
  Environment With(FileSystem& files, Transport& transport, uint64_t seed) {
    return {loop, disk, snapshots, apply, files, transport, seed};
  }
  // Joins all threads, which must happen before the node is destroyed. Idempotent. Without an earlier RaftNode::Stop(),
  // the node ends as if its process was killed.
  void Stop() {
    for (ThreadLoop* thread : {&apply, &snapshots, &disk, &loop}) thread->Stop();
  }

  ThreadLoop loop{"raftly-node"};
  ThreadLoop disk{"raftly-disk"};
  ThreadLoop snapshots{"raftly-snap"};
  ThreadLoop apply{"raftly-apply"};
};

}  // namespace raftly
