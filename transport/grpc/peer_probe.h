// Detects that a peer's process has died, by checking whether its machine refuses TCP connections. No response at all
// proves nothing, because the machine may be overloaded or the network partitioned.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "base/mutex.h"
#include "raft/env/thread_loop.h"
#include "raftly/types.h"

namespace raftly {

class PeerProbe {
 public:
  // Called on the probe's thread when the peer's machine refuses connections. Must not block.
  using OnRefused = std::function<void(const NodeId& peer)>;

  explicit PeerProbe(OnRefused on_refused) : on_refused_(std::move(on_refused)) {}

  // Checks whether the peer's process is gone: calls OnRefused if every address in `target` refuses connections.
  // `target` lists IP addresses, not host names, as in "ipv4:10.0.0.7:7002".
  // Tries a few times, because a dying process may briefly keep its port open.
  // Does nothing if the peer is already being probed. Thread-safe.
  void Probe(const NodeId& peer, const std::string& target);
  // Stops probing, which can take up to two seconds. The OnRefused callback never runs afterwards.
  // Stop may be called more than once, but never from that callback.
  void Stop() { loop_.Stop(); }

 private:
  void Try(const NodeId& peer, const std::string& target, int attempts);

  const OnRefused on_refused_;
  Mutex mutex_;
  std::set<NodeId> probing_ ABSL_GUARDED_BY(mutex_);
  ThreadLoop loop_{"raftly-probe"};
};

// Returns whether every IP address in `target`, such as "ipv4:10.0.0.7:7002,10.0.0.8:7002", refuses TCP connections.
// Waits up to a second for each address.
bool RefusesConnections(const std::string& target);

}  // namespace raftly
