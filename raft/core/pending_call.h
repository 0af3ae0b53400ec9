// The core's record of a request that a peer has not answered yet. A reply contains neither the index nor the term of
// its request, so the core needs this record to interpret it.
#pragma once

#include <optional>

#include "raft/core/time.h"
#include "raft/core/types.h"

namespace raftly {

struct PendingCall {
  enum class Kind { kPreVote, kVote, kAppend, kChunk, kReadIndex, kTimeoutNow };

  Kind kind = Kind::kAppend;
  CallId id;
  NodeId peer;
  Time sent_at = {};
  Term term;  // the term of the election for which a vote or pre-vote is requested
  // For an append, the position before its first entry. For a snapshot chunk, the snapshot's last included entry.
  LogPosition prev;
  Index last;  // if the peer accepts an append, it has all entries up to here
  Index match_when_sent;
  uint64_t end_offset = 0;  // the offset in the snapshot at which a chunk ends
  size_t bytes = 0;         // the size of the entries or of the chunk; 0 for heartbeats and probes
  // Set for heartbeats only: how many bytes the leader had in flight to all peers when it sent this one.
  std::optional<size_t> bytes_ahead;
};

}  // namespace raftly
