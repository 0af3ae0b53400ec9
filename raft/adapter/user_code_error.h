// The fatal error of a node whose application has failed.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "absl/strings/cord.h"

namespace raftly {

inline constexpr char kUserCodePayload[] = "raftly/user-code";

// The application's own code is dropped, because a node would take DataLoss, for example, as a reason for a repair.
inline absl::Status UserCodeError(const std::string& what) {
  absl::Status status = absl::InternalError("in the application, " + what);
  status.SetPayload(kUserCodePayload, absl::Cord("1"));
  return status;
}

inline bool IsUserCodeError(const absl::Status& status) { return status.GetPayload(kUserCodePayload).has_value(); }

}  // namespace raftly
