// Repeats a proposal while the cluster changes its leader or is overloaded. raftly/node.h explains the error codes.
#pragma once

#include <chrono>
#include <string>
#include <thread>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace sql {

inline constexpr int kMaxAttempts = 5;
inline constexpr std::chrono::milliseconds kFirstPause{100};

// Calls `propose` until it succeeds, until it fails for good, or kMaxAttempts times. All attempts must use the same
// request id. An overloaded node refuses at once, so the loop pauses, each time for twice as long.
inline absl::StatusOr<std::string> Retry(absl::FunctionRef<absl::StatusOr<std::string>()> propose,
                                         std::chrono::milliseconds first_pause = kFirstPause) {
  absl::Status error;
  bool may_take_effect = false;
  for (int attempt = 0; attempt < kMaxAttempts; ++attempt) {
    if (attempt > 0) std::this_thread::sleep_for(first_pause * (1 << (attempt - 1)));
    absl::StatusOr<std::string> result = propose();
    switch (result.status().code()) {
      case absl::StatusCode::kDeadlineExceeded:
        error = result.status();
        may_take_effect = true;
        break;
      case absl::StatusCode::kFailedPrecondition:
      case absl::StatusCode::kAborted:
      case absl::StatusCode::kUnavailable:
      case absl::StatusCode::kResourceExhausted:
        // This attempt has no effect. The caller must not conclude that from the error if an earlier one may have.
        if (!may_take_effect) error = result.status();
        break;
      default:
        return result;
    }
  }
  return error;
}

}  // namespace sql
