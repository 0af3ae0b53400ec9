// The interfaces through which a node reaches its threads, disk and network. Production, tests and the simulator
// provide different implementations.
#pragma once

#include <cstdint>

#include "raft/env/executor.h"
#include "raft/env/files.h"
#include "raftly/advanced/transport.h"

namespace raftly {

// All of these objects must outlive the node.
struct Environment {
  EventLoop& loop;  // runs the Raft protocol
  Executor& disk;   // writes the log
  // Runs the slow reads and writes of snapshot files. If this is the same executor as `disk`, writes to the log have to
  // wait for them.
  Executor& snapshots;
  Executor& apply;  // runs the state machine
  FileSystem& files;
  Transport& transport;
  uint64_t seed;
};

}  // namespace raftly
