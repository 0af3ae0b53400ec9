// File descriptors that the process holds back for its storage, so that network connections cannot use up all of them.
#pragma once

#include "absl/functional/function_ref.h"

namespace raftly {

// Sets aside a few file descriptors, so that files can be opened even if network connections use up all the others.
// Call it at startup and after closing a file. Thread-safe.
void FillDescriptorReserve();

// Opens a file even if the process has run out of file descriptors. `open_file` must return a descriptor or set errno.
// If no descriptor is free, closes a spare one that was kept for this purpose, and retries. If no spare is left, waits
// for a free descriptor. Returns the result of `open_file`. Thread-safe.
int OpenWithDescriptorReserve(absl::FunctionRef<int()> open_file);

}  // namespace raftly
