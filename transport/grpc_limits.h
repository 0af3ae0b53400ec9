// Limits that the client and server side of GrpcTransport share.
#pragma once

#include <chrono>

namespace raftly {

// The largest message that a node accepts. It is this high because responses to forwarded commands can exceed 32 MiB
// (raft/node/forwarding.cc). All other messages stay below 4 MiB.
inline constexpr int kMaxReceiveBytes = 64 << 20;

// The initial flow control window of a stream: how many bytes a peer may send before we have read them.
inline constexpr int kReadAheadBytes = 4 << 20;

// gRPC pings a connection that carries entries and snapshots after this much silence. The time is long because of slow
// links: at 100 KiB/s, sending the largest entry (3 MiB) takes 31 seconds.
inline constexpr std::chrono::milliseconds kMaxDataSilence = std::chrono::seconds(60);

}  // namespace raftly
