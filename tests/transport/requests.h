// Functions that create requests and replies for tests, and a struct that records the results of calls.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "raftly/advanced/transport.h"

namespace raftly {

using namespace std::chrono_literals;

inline Request Vote(NodeId candidate, uint64_t term = 1) {
  VoteRequest request;
  request.term = {term};
  request.candidate = std::move(candidate);
  return request;
}
inline Request Append(NodeId leader, uint64_t term = 1) {
  AppendRequest request;
  request.term = {term};
  request.leader = std::move(leader);
  return request;
}
inline Reply Granted(uint64_t term = 1) { return VoteReply{.term = {term}, .granted = true}; }

inline Reply Appended(bool success) {
  AppendReply reply;
  reply.success = success;
  return reply;
}

// Records the results of calls in the order in which they arrive. Not thread-safe.
struct Answers {
  std::vector<absl::StatusOr<Reply>> all;

  ReplyFn Callback() {
    return [this](absl::StatusOr<Reply> answer) { all.push_back(std::move(answer)); };
  }
  std::vector<absl::StatusCode> codes() const {
    std::vector<absl::StatusCode> codes;
    for (const auto& answer : all) codes.push_back(answer.status().code());
    return codes;
  }
};

using Codes = std::vector<absl::StatusCode>;
inline constexpr auto kOk = absl::StatusCode::kOk;
inline constexpr auto kDeadlineExceeded = absl::StatusCode::kDeadlineExceeded;
inline constexpr auto kUnavailable = absl::StatusCode::kUnavailable;
inline constexpr auto kCancelled = absl::StatusCode::kCancelled;

}  // namespace raftly
