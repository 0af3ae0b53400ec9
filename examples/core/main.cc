// Runs the Raft protocol for a cluster of one node, without threads, a clock or a disk. The program needs only the C++
// standard library.
#include <iostream>

#include "raftly/advanced/raft_core.h"

namespace {

// Carries out the outputs of the Raft core until it has nothing left to do. A real program must sync each write to disk
// before it reports WriteDone, and must send the core's messages to the other nodes.
void ProcessOutputs(raftly::RaftCore& core, raftly::Time now) {
  while (true) {
    const raftly::Output output = core.TakeOutput();
    for (const raftly::Entry& entry : output.committed) {
      if (!entry.data.empty()) std::cout << "committed " << entry.data.view() << "\n";
    }
    if (!output.write) return;
    core.Step(now, raftly::WriteDone{output.write->id});
  }
}

}  // namespace

int main() {
  raftly::Time now;
  raftly::RaftCore core({.self = "node1"}, /*recovered=*/{}, /*seed=*/1, now);
  while (core.role() != raftly::Role::kLeader) {
    now = core.next_deadline();
    core.Step(now, raftly::TimePassed{});
    ProcessOutputs(core, now);
  }

  core.Step(now, raftly::Proposed{.id = {1}, .data = raftly::Bytes("x=1")});
  core.Step(now, raftly::Proposed{.id = {2}, .data = raftly::Bytes("y=2")});
  ProcessOutputs(core, now);
}
