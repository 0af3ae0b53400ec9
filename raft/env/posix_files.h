// Access to files on a real disk. Simulations and some tests use other implementations of FileSystem.
#pragma once

#include <memory>

#include "absl/status/status.h"
#include "raft/env/files.h"

namespace raftly {

// Returns a thread-safe FileSystem for the machine's disks. It creates files and directories with owner-only
// permissions. It keeps working when the process runs out of file descriptors (see descriptor_reserve.h).
std::unique_ptr<FileSystem> NewPosixFileSystem();

// Whether `status` is the error of that file system's Lock() for a directory that is already locked.
bool IsLockedByAnotherProcess(const absl::Status& status);

}  // namespace raftly
