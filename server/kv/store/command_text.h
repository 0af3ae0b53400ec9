// Turns commands into short texts for the dashboard's log and for the lab.
#pragma once

#include <string>

#include "server/kv/store/command.h"

namespace raftly {

// Returns a text such as "put k=v", "add k+=5" or "del k", or an empty string for a no-op. The caller must shorten or
// escape keys and values if necessary.
std::string ToString(const Command& command);

}  // namespace raftly
