// Message size and flow control limits that the client and server side of GrpcTransport share.
#pragma once

namespace raftly {

// The largest message that a node accepts. It is this high because responses to forwarded commands can exceed 32 MiB
// (raft/node/forwarding.cc). All other messages stay below 4 MiB.
inline constexpr int kMaxReceiveBytes = 64 << 20;

// Flow control: how many bytes a peer may send before we have read them. This fixed size replaces gRPC's bandwidth
// probe, which sends a ping for each burst of data and so nearly doubles the number of packets per append.
inline constexpr int kReadAheadBytes = 4 << 20;

}  // namespace raftly
