// Reads the flags of raftly-server from the command line, the environment and a configuration file.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/flags.h"

namespace raftly {

absl::StatusOr<std::string> ReadConfigFile(const std::string& path);

// Gives the flag parser access to environment variables and files. Tests replace both.
struct FlagSources {
  std::map<std::string, std::string> variables = {};
  std::function<absl::StatusOr<std::string>(const std::string& path)> read_file = ReadConfigFile;
};

std::map<std::string, std::string> EnvironmentVariables();

// Returns the environment variable that sets a flag, for example RAFTLY_DATA_DIR for "data-dir".
std::string VariableOf(const std::string& flag);

// Returns the flags of the configuration file, the environment and `command_line`, in this order, so later values
// override earlier ones. The environment is ignored if `command_line` contains a command. A RAFTLY_ variable that sets
// no flag is an error if it looks misspelled, and otherwise adds a line to `warnings`.
absl::StatusOr<std::vector<FlagValue>> CollectFlags(const std::vector<FlagValue>& command_line,
                                                    const FlagSources& sources, const FlagTable& known,
                                                    std::vector<std::string>& warnings);

// Returns `error` with `origin` in front of its message, as in "node1.conf:3: …". An empty origin is omitted.
absl::Status WithOrigin(const std::string& origin, const absl::Status& error);

}  // namespace raftly
