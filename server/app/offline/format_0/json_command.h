// Decodes the commands of format 0, which are JSON objects (docs/formats.md#format-0).
#pragma once

#include <string_view>

#include "absl/status/statusor.h"
#include "server/kv/store/command.h"

namespace raftly::format_0 {

// No command of format 1 has a field with the tag '{'.
inline bool IsJsonCommand(std::string_view data) { return data.starts_with('{'); }

// Fails if the command has an unknown operation or field. The earliest servers ticked with the time of day. Such a tick
// becomes a kNoOp.
absl::StatusOr<Command> DecodeJsonCommand(std::string_view data);

}  // namespace raftly::format_0
