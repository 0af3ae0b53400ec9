// A follower's record of the snapshot that it is receiving: how much of it has arrived, and which chunks the node is
// still storing.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "raft/core/input_output.h"

namespace raftly {

class SnapshotReceiver {
 public:
  struct PendingChunk {
    NodeId leader;
    LogPosition last_included;
    // The calls to answer once the chunk is stored. The first call carried the chunk. Any others are requests without
    // data, with which the leader asks how many bytes are stored.
    std::vector<CallId> calls;
  };

  bool IsStoring() const { return !chunks_.empty(); }
  bool IsStoring(LogPosition snapshot) const { return IsStoring() && chunks_.back().last_included == snapshot; }
  uint64_t StoredBytes(LogPosition snapshot) const { return snapshot == snapshot_ ? offset_ : 0; }

  // Records a request to answer later. A request without data asks how many bytes are stored, and is answered once the
  // most recent chunk is stored. Requires: the request has data, or IsStoring() is true.
  void Add(CallId call, const InstallSnapshotRequest& request) {
    if (!request.data.empty()) chunks_.push_back({request.leader, request.last_included});
    chunks_.back().calls.push_back(call);
  }
  // Removes and returns the chunk that the node has processed. Returns nullopt if the call is unknown.
  std::optional<PendingChunk> Stored(const ChunkStored& stored) {
    const auto found = std::find_if(chunks_.begin(), chunks_.end(),
                                    [&](const PendingChunk& chunk) { return chunk.calls.front() == stored.call; });
    if (found == chunks_.end()) return std::nullopt;
    PendingChunk chunk = std::move(*found);
    chunks_.erase(found);
    snapshot_ = stored.failed || stored.complete ? LogPosition{} : stored.last_included;
    offset_ = stored.offset;
    return chunk;
  }

 private:
  std::deque<PendingChunk> chunks_;
  LogPosition snapshot_;
  uint64_t offset_ = 0;
};

}  // namespace raftly
