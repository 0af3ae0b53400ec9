// Reads the flags of raftly-server from the command line, the environment and a configuration file.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace raftly {

struct FlagSyntax {
  bool boolean = false;  // A boolean flag needs no value on the command line.
  bool command = false;  // A command, such as -inspect, is allowed only on the command line.
};
// Maps the name of each valid flag, without dashes, to its syntax.
using KnownFlags = std::map<std::string, FlagSyntax>;

// One assignment of a value to a flag.
struct FlagValue {
  std::string name;
  std::string value;
  std::string origin = {};  // "FILE:LINE" or the name of an environment variable; empty for the command line
};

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
                                                    const FlagSources& sources, const KnownFlags& known,
                                                    std::vector<std::string>& warnings);

// Parses the flag at `arguments[at]`. If its value is the next argument, also advances `at` to that argument.
absl::StatusOr<FlagValue> ReadFlag(const std::vector<std::string>& arguments, size_t& at, const KnownFlags& known);

// Returns `error` with `origin` in front of its message, as in "node1.conf:3: …". An empty origin is omitted.
absl::Status WithOrigin(const std::string& origin, const absl::Status& error);

}  // namespace raftly
