// A follower's record of the snapshot that it is receiving: how much of it has arrived, and which chunks the node is
// still storing.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "raft/core/input_output.h"

namespace raftly {

class SnapshotReceiver {
 public:
  struct PendingChunk {
    NodeId leader;
    LogPosition last_included;
    uint64_t begin = 0;
    uint64_t end = 0;
    uint64_t size = 0;
    bool answered = false;
  };

  void Add(CallId call, const InstallSnapshotRequest& chunk) {
    chunks_.emplace(call, PendingChunk{chunk.leader, chunk.last_included, chunk.offset,
                                       chunk.offset + chunk.data.size(), chunk.size});
  }
  // Returns the call of a chunk that may be acknowledged before it is stored, or 0 if there is none.
  CallId AcknowledgeEarly() {
    if (chunks_.size() != 1 || !snapshot_.index) return {};
    auto& [call, chunk] = *chunks_.begin();
    const bool follows = chunk.last_included == snapshot_ && chunk.begin == offset_ && chunk.end > chunk.begin;
    if (chunk.answered || !follows || chunk.end >= chunk.size) return {};
    chunk.answered = true;
    offset_ = chunk.end;
    return call;
  }
  // Removes and returns the chunk that the node has processed. Returns nullopt if the call is unknown.
  std::optional<PendingChunk> Stored(const ChunkStored& stored) {
    auto chunk = chunks_.extract(stored.call);
    if (chunk.empty()) return std::nullopt;
    if (!chunk.mapped().answered || stored.failed || stored.offset != chunk.mapped().end) {
      snapshot_ = stored.failed || stored.complete ? LogPosition{} : stored.last_included;
      offset_ = stored.offset;
    }
    return std::move(chunk.mapped());
  }
  uint64_t offset() const { return offset_; }

 private:
  std::map<CallId, PendingChunk> chunks_;
  LogPosition snapshot_;
  uint64_t offset_ = 0;
};

}  // namespace raftly
