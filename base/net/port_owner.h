// Finds the process that listens on a TCP port, so that an "address in use" error can name that process.
#pragma once

#include <sys/socket.h>

#include <string>

namespace raftly {

inline constexpr char kThisProcess[] = "this process itself";

// Returns a text like "nginx (pid 812)" for the process whose listening socket conflicts with `address`. If the process
// is hidden from the current user, the text contains only a user id. Returns "" if no socket conflicts.
std::string DescribePortOwner(const sockaddr& address);

}  // namespace raftly
