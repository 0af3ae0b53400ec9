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
    // The RPCs to answer once this snapshot chunk is stored: first the one that carried the chunk, then any in which
    // the leader only asked for our progress.
    std::vector<CallId> calls;
  };

  bool IsStoring() const { return !chunks_.empty(); }
  bool IsStoring(LogPosition snapshot) const { return IsStoring() && chunks_.back().last_included == snapshot; }
  uint64_t StoredBytes(LogPosition snapshot) const { return snapshot == snapshot_ ? offset_ : 0; }

  // Remembers `call`, so that it can be answered once the newest snapshot chunk is stored. A request without data only
  // asks for our progress. Add such a request only while IsStoring() is true.
  void Add(CallId call, const InstallSnapshotRequest& request) {
    if (!request.data.empty()) chunks_.push_back({request.leader, request.last_included});
    chunks_.back().calls.push_back(call);
  }
  // Call this when writing a snapshot chunk has succeeded or failed. Removes and returns the chunk's record, or returns
  // nullopt if there is no such record.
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
