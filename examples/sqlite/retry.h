// Repeats a proposal while the cluster changes its leader. raftly/node.h explains the error codes.
#pragma once

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace sql {

inline constexpr int kMaxAttempts = 5;

// Calls `propose` until it succeeds, until it fails for good, or kMaxAttempts times. All attempts must use the same
// request id. The loop needs no pause, because Node::Propose itself waits for a leader.
inline absl::StatusOr<std::string> Retry(absl::FunctionRef<absl::StatusOr<std::string>()> propose) {
  absl::Status error;
  bool may_take_effect = false;
  for (int attempt = 0; attempt < kMaxAttempts; ++attempt) {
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
