// The files of a DiskStateMachine, in one directory of a file system.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "raft/env/files.h"
#include "raftly/state_machine.h"

namespace raftly {

// Returns the directory that holds the state machine's files.
inline std::string StateDirectory(const std::string& data_dir) { return data_dir + "/state"; }

// How many files a Storage keeps open until they are synced. To open another one, it first syncs one of them.
inline constexpr size_t kMaxUnsyncedFiles = 64;

// `directory` must exist. Storage::directory() returns `shown_as`.
std::shared_ptr<Storage> NewFileStorage(std::shared_ptr<FileSystem> files, std::string directory, std::string shown_as);

}  // namespace raftly
