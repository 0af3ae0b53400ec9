// Counts the client requests that wait for a result, and checks them against NodeLimits.
#pragma once

#include <atomic>
#include <cstddef>

#include "absl/status/status.h"
#include "raft/node/raft_node.h"
#include "raft/state/errors.h"

namespace raftly {

// Limits how many client requests may be pending. Thread-safe.
// For each request, call Add*(), then Check*(), and finally Remove*(), even if the check failed. If the check came
// first, two threads could both pass it when there is room for only one more request.
class RequestLimiter {
 public:
  explicit RequestLimiter(const NodeLimits& limits) : limits_(limits) {}

  void AddProposal(size_t bytes) {
    ++proposals_;
    bytes_ += bytes;
  }
  absl::Status CheckProposal(size_t bytes) const {
    if (bytes > limits_.command_bytes) return TooLargeError(bytes, limits_.command_bytes);
    if (proposals_ > limits_.pending_proposals || bytes_ > limits_.pending_bytes) return QueueFullError();
    return absl::OkStatus();
  }
  void RemoveProposal(size_t bytes) {
    --proposals_;
    bytes_ -= bytes;
  }
  size_t proposals() const { return proposals_; }
  size_t proposal_bytes() const { return bytes_; }

  void AddRead() { ++reads_; }
  absl::Status CheckRead() const { return reads_ > limits_.pending_reads ? QueueFullError() : absl::OkStatus(); }
  void RemoveRead() { --reads_; }

 private:
  const NodeLimits limits_;
  std::atomic<size_t> proposals_{0};
  std::atomic<size_t> bytes_{0};
  std::atomic<size_t> reads_{0};
};

}  // namespace raftly
