// The `import` command of raftly-client: writes the keys that `list -all -json` has printed.
#pragma once

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "raftly/client.h"

namespace raftly {

// Checks all of `lines`, and then writes their keys in order, in batches. Returns the number of keys. An error says how
// many were written. Input without any key is an error.
absl::StatusOr<size_t> ImportKeys(client::Client& client, const std::string& lines);

}  // namespace raftly
