// Finds out how much memory the server may use, and derives the defaults of its flags from that.
#pragma once

#include <cstdint>
#include <string>

#include "server/app/config/options.h"

namespace raftly {

// Returns the machine's memory in bytes, or the lowest limit of this process's control groups (version 1 or 2) if that
// is less. `root` is the directory that contains /proc and /sys.
uint64_t UsableMemory(const std::string& root = "");

// Returns the default options for a process that may use `memory` bytes.
Options DefaultOptionsFor(uint64_t memory);

}  // namespace raftly
