// The limit on the number of open files and sockets of this process.
#pragma once

#include <cstddef>

namespace raftly {

// Raises the limit on open file descriptors as far as the system allows, because the usual limit of 1024 is too low for
// a server. Ignores errors.
void RaiseDescriptorLimit();

// Returns how many file descriptors are available for client connections: at least 16 and fewer than 65,536. Starts
// from the process's limit, subtracts a reserve for Raft's log, snapshots and peers, and then subtracts `spare`.
size_t DescriptorsForConnections(size_t spare);

}  // namespace raftly
