#include "server/app/config/memory_size.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace raftly {
namespace {

// Returns the lowest memory limit of the cgroup `group` and its ancestors. For the group "/a/b", reads `file` in the
// directories <mount>/a/b, <mount>/a and <mount>. Skips missing directories: a container may have only <mount>.
uint64_t LowestGroupLimit(const std::string& mount, std::string group, const char* file) {
  uint64_t lowest = UINT64_MAX;
  while (true) {
    if (uint64_t limit = 0; std::ifstream(absl::StrCat(mount, group, "/", file)) >> limit)
      lowest = std::min(lowest, limit);
    const size_t slash = group.rfind('/');
    if (slash == std::string::npos) return lowest;
    group.resize(slash);
  }
}

}  // namespace

uint64_t UsableMemory(const std::string& root) {
  uint64_t memory = static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES)) * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    // Each line is "id:controllers:group". Version 2 of control groups lists no controllers.
    const std::vector<std::string> fields = absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (fields.size() != 3) continue;
    if (fields[1].empty()) {
      memory = std::min(memory, LowestGroupLimit(root + "/sys/fs/cgroup", fields[2], "memory.max"));
    } else if (absl::StrContains(fields[1], "memory")) {
      memory = std::min(memory, LowestGroupLimit(root + "/sys/fs/cgroup/memory", fields[2], "memory.limit_in_bytes"));
    }
  }
  return memory;
}

Options DefaultOptionsFor(uint64_t memory) {
  const int mib = static_cast<int>(memory >> 20);
  Options options;
  // Limit the data to an eighth of the memory. A starting node needs several times the size of its data, because it
  // reads the whole log. The rest is for caches and requests.
  options.memory_limit_mib = std::max(mib / 8, 1);
  // With less than 1 GiB of memory, shrink the caches, the log and the clients' memory in proportion. The log on disk
  // needs memory too, because a node reads all of it when it starts.
  constexpr int kAmpleMib = 1024;
  for (int* size : {&options.log_cache_mib, &options.watch_cache_mib, &options.snapshot_log_mib, &options.keep_log_mib,
                    &options.http_memory_mib}) {
    *size = std::max(*size * std::min(mib, kAmpleMib) / kAmpleMib, 1);
  }
  return options;
}

}  // namespace raftly
