#include "server/app/exit_status.h"

#include "raft/env/posix_files.h"

namespace raftly {

int ExitStatusFor(const absl::Status& why) {
  if (IsLockedByAnotherProcess(why)) return kExitTemporaryFailure;
  switch (why.code()) {
    case absl::StatusCode::kInvalidArgument:     // a wrong flag, certificate or token file
    case absl::StatusCode::kPermissionDenied:    // a file or port that this user may not use
    case absl::StatusCode::kFailedPrecondition:  // the data of another node, or a cluster that rejects -join
    case absl::StatusCode::kAlreadyExists:       // a copy of a running node, or a file in place of the data directory
    case absl::StatusCode::kUnimplemented:       // data that a newer version wrote
    case absl::StatusCode::kDataLoss:            // damage that the peers cannot repair
      return kExitPermanentFailure;
    default:
      return kExitTemporaryFailure;
  }
}

}  // namespace raftly
