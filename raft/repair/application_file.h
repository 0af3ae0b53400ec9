// The file <data-dir>/application, whose only line names the application that owns a data directory. Only the library
// writes it. So a directory with a node's files but without this one belongs to raftly-server.
#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"

namespace raftly {

std::string ApplicationPath(const std::string& directory);
// Returns nullopt if the file or the directory is missing.
absl::StatusOr<std::optional<std::string>> ReadApplication(FileSystem& files, const std::string& directory);
absl::Status WriteApplication(FileSystem& files, const std::string& directory, const std::string& application);

}  // namespace raftly
