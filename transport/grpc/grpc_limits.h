// Limits that the client and server side of GrpcTransport share.
#pragma once

#include <chrono>

namespace raftly {

// The largest message that a node accepts. It is this high because responses to forwarded commands can exceed 32 MiB
// (raft/node/forwarding.cc). All other messages stay below 4 MiB.
inline constexpr int kMaxReceiveBytes = 64 << 20;

// The initial flow control window of a stream: how many bytes a peer may send before we have read them.
inline constexpr int kReadAheadBytes = 4 << 20;

// If a connection for entries and snapshots receives nothing for this long, gRPC checks it with a ping. The time is
// long, so that a slow link is not mistaken for a dead one. At 100 KiB/s, the largest entry (3 MiB) takes 31 seconds.
inline constexpr std::chrono::milliseconds kMaxDataSilence = std::chrono::seconds(60);

}  // namespace raftly
