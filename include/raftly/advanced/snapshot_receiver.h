// Tracks a snapshot that a follower is receiving: how many bytes are stored, and which chunks are still being written.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "raftly/advanced/input_output.h"

namespace raftly {

class SnapshotReceiver {
 public:
  struct PendingChunk {
    NodeId leader;
    SnapshotId snapshot;
    // The InstallSnapshot RPCs to answer once this chunk is stored. The first RPC delivered the chunk. Any later ones
    // carried no data and only asked how much of the snapshot is stored.
    std::vector<CallId> calls;
  };

  bool IsStoring() const { return !chunks_.empty(); }
  bool IsStoring(SnapshotId snapshot) const { return IsStoring() && chunks_.back().snapshot == snapshot; }
  uint64_t StoredBytes(SnapshotId snapshot) const { return snapshot == snapshot_ ? offset_ : 0; }

  // Remembers an InstallSnapshot RPC, so that it can be answered once its chunk is on disk.
  // A request without data is a progress query, and is answered together with the most recently added chunk. Add such a
  // request only while IsStoring() is true.
  void Add(CallId call, const InstallSnapshotRequest& request) {
    if (!request.data.empty()) chunks_.push_back({request.leader, request.snapshot_id()});
    chunks_.back().calls.push_back(call);
  }
  // Call this when the disk write of a snapshot chunk has ended, successfully or not. Stops tracking the chunk and
  // returns it, with the RPCs that now need an answer. Returns nullopt if the chunk is unknown.
  std::optional<PendingChunk> Stored(const ChunkStored& stored) {
    if (stored.loaded) return PendingChunk{leader_, std::exchange(snapshot_, {}), {}};
    const auto found = std::find_if(chunks_.begin(), chunks_.end(),
                                    [&](const PendingChunk& chunk) { return chunk.calls.front() == stored.call; });
    if (found == chunks_.end()) return std::nullopt;
    PendingChunk chunk = std::move(*found);
    chunks_.erase(found);
    snapshot_ = stored.failed || stored.complete ? SnapshotId{} : chunk.snapshot;
    offset_ = stored.offset;
    leader_ = chunk.leader;
    return chunk;
  }

 private:
  std::deque<PendingChunk> chunks_;
  SnapshotId snapshot_;
  uint64_t offset_ = 0;
  NodeId leader_;
};

}  // namespace raftly
