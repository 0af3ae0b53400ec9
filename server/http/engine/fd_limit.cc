#include "server/http/engine/fd_limit.h"

#include <sys/resource.h>

#include <algorithm>

#include "base/os/os.h"

namespace raftly {
namespace {

// Number of file descriptors reserved for the node's log, snapshots and connections to peers.
constexpr size_t kNodeDescriptors = 512;
constexpr size_t kMinDescriptors = 16;
constexpr size_t kMaxDescriptors = size_t{1} << 16;

}  // namespace

void RaiseDescriptorLimit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = os::HighestDescriptorLimit();
  setrlimit(RLIMIT_NOFILE, &limit);
}

size_t DescriptorsForConnections(size_t spare) {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return kMinDescriptors;
  const size_t all =
      limit.rlim_cur == RLIM_INFINITY ? kMaxDescriptors : std::min<size_t>(limit.rlim_cur, kMaxDescriptors);
  // Reserve file descriptors for Raft's log, snapshots and peer connections. Raft gets at most half of all descriptors,
  // so that some always remain for clients.
  const size_t reserved = std::min(kNodeDescriptors, all / 2) + spare;
  return all > reserved + kMinDescriptors ? all - reserved : kMinDescriptors;
}

}  // namespace raftly
