// The limit on the number of open files and sockets of this process.
#pragma once

#include <cstddef>

namespace raftly {

// Raises the limit on open file descriptors as far as the system allows, because the usual limit of 1024 is too low for
// a server. Ignores errors.
void RaiseDescriptorLimit();

// Returns how many file descriptors client connections may use. This is the process's limit, minus a reserve for Raft's
// files and sockets, minus `spare` descriptors that the caller wants to keep free. The result is at least 16 and below
// 65,536.
size_t DescriptorsForConnections(size_t spare);

}  // namespace raftly
