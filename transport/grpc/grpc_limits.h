// Limits that the client and server side of GrpcTransport share.
#pragma once

#include <chrono>
#include <cstddef>

namespace raftly {

// The largest response that a node accepts. It is this high because responses to forwarded commands can exceed 32 MiB
// (raft/node/forwarding.cc). All other messages stay below 4 MiB.
inline constexpr int kMaxReceiveBytes = 64 << 20;

// Limits for a request, which a node must parse before it knows the sender. A field of two bytes can take a hundred in
// memory, so the fields are counted first. Our own requests have fewer than 10,000.
inline constexpr int kMaxRequestBytes = 16 << 20;
inline constexpr int kMaxRequestFields = 100'000;
// The limit for each id and address in a request. Errors and log lines repeat them, also for a non-member.
inline constexpr size_t kMaxNameBytes = 512;
// The limit on the open calls of one incoming connection. Further calls wait at the sender.
inline constexpr int kMaxCallsPerConnection = 32;

// The initial flow control window of a stream: how many bytes a peer may send before we have read them.
inline constexpr int kReadAheadBytes = 4 << 20;

// If a connection for entries and snapshots receives nothing for this long, gRPC checks it with a ping. The time is
// long, so that a slow link is not mistaken for a dead one. At 100 KiB/s, the largest entry (3 MiB) takes 31 seconds.
inline constexpr std::chrono::milliseconds kMaxDataSilence = std::chrono::seconds(60);

// A flipped bit in the length of a message can make its receiver wait for bytes that never come, although the
// connection works. So a stream is replaced if a request times out, and no response has arrived for this long, plus
// the time that its largest request would take on the slowest link.
inline constexpr std::chrono::milliseconds kMaxStreamSilence = std::chrono::seconds(10);
inline constexpr size_t kSlowestLinkBytesPerSecond = 10 << 10;

}  // namespace raftly
