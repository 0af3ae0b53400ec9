// The `import` command of raftly-client: writes the keys that `list -all -json` has printed.
#pragma once

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "raftly/client.h"

namespace raftly {

// The whole input is checked before the first write, so it has to fit into memory.
inline constexpr size_t kMaxImportBytes = size_t{1} << 30;

struct ImportCount {
  size_t imported = 0;
  size_t skipped = 0;  // the keys that had a lease
};

// Checks all of `lines`, and then writes their keys in order, in batches. A key that expires gets its remaining time,
// or the shortest time to live if that is longer. An error says how many keys were written. Input without any key is an
// error. Skips keys with a lease: they belong to a process, and a copy would outlive it or take its lock away.
absl::StatusOr<ImportCount> ImportKeys(client::Client& client, const std::string& lines);

}  // namespace raftly
