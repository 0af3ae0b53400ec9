// A TCP proxy on 127.0.0.1 that behaves like a network link with limited bandwidth and a delay.
//
//   SlowLink link({.target_port = 7001, .bytes_per_second = 2 << 20, .round_trip = 100ms});
//   absl::StatusOr<int> port = link.Start();
//
// Each direction has the full bandwidth, and the connections share it equally. The proxy copies bytes between two local
// TCP connections, so it does not imitate packet loss, slow start or the round trip of TCP's handshake.
#pragma once

#include <array>
#include <atomic>
#include <list>
#include <thread>

#include "absl/status/statusor.h"
#include "raftly/time.h"

namespace raftly {

class SlowLink {
 public:
  struct Options {
    int target_port = 0;
    double bytes_per_second = 0;  // 0 means unlimited bandwidth
    Duration round_trip{};
  };
  enum Direction { kToTarget, kFromTarget };

  explicit SlowLink(Options options);
  ~SlowLink();

  // Starts the proxy's thread, and returns the port on which it listens. Call it once.
  absl::StatusOr<int> Start();
  // Simulates a stall: the proxy stops reading in `direction` on all existing connections, but keeps them open. Later
  // connections are not affected. Thread-safe.
  void Freeze(Direction direction) { wires_[direction].frozen_through = accepted(); }
  // How many connections the proxy has made to the target, and how many of them have ended. Thread-safe.
  int accepted() const { return accepted_; }
  int closed() const { return closed_; }
  // How many bytes the link has received in `direction`. Thread-safe.
  size_t bytes(Direction direction) const { return wires_[direction].bytes; }

 private:
  // One direction of the link.
  struct Wire {
    Time busy_until{};
    std::atomic<size_t> bytes{0};
    // The first `frozen_through` connections that the proxy accepted are stalled; see Freeze().
    std::atomic<int> frozen_through{0};
  };
  struct Pipe;
  struct Connection;

  void Run();
  // Waits until a connection or bytes arrive, or until a packet is due. Returns false if the proxy must stop.
  bool Wait();
  void Accept();
  // Reads up to one packet of data from the socket pipe.source, and queues it with its simulated arrival time.
  void Receive(Pipe& pipe, Wire& wire) const;

  const Options options_;
  const int listener_;
  std::array<Wire, 2> wires_;
  std::list<Connection> connections_;
  std::atomic<int> accepted_{0};
  std::atomic<int> closed_{0};
  std::thread thread_;
};

}  // namespace raftly
