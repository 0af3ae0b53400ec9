// A request that a peer has not answered yet. A reply does not repeat the index or term of its request, so the sender
// remembers them here.
#pragma once

#include <optional>

#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

struct PendingCall {
  enum class Kind { kPreVote, kVote, kAppend, kChunk, kReadIndex, kTimeoutNow, kIdentify };

  bool is_pre_vote_or_identify() const { return kind == Kind::kPreVote || kind == Kind::kIdentify; }

  Kind kind = Kind::kAppend;
  CallId id;
  NodeId peer;
  Time sent_at = {};
  Term term;  // the term of the election for which a vote or pre-vote is requested
  // For an append, the position before its first entry. For a snapshot chunk, the snapshot's last included entry.
  LogPosition prev;
  Index last;  // if the peer accepts an append, it has all entries up to here
  Index match_when_sent;
  // If the request carries a snapshot chunk: the offset in the snapshot at which that chunk ends.
  uint64_t end_offset = 0;
  size_t bytes = 0;  // size of the entries or snapshot chunk in the request; 0 if it carries neither
  // Set only if this call is a heartbeat: the bytes in flight to all responding peers at the time of sending. The
  // heartbeat may have been queued behind these bytes, which lengthens its round trip.
  std::optional<size_t> bytes_ahead;
};

}  // namespace raftly
