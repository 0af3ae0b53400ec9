// Chooses where damage strikes the files of a simulated node, and tells whether any is left.
#pragma once

#include <cstdint>
#include <string>

#include "chaos/env/sim_disk.h"

namespace raftly {

enum class DamagedFiles { kAny, kLogAndSnapshots };

// Returns one of the non-empty files, or "" if there is none. The newest log segment matters most, so it is chosen in
// half of the cases.
std::string ChooseFile(const SimDisk& disk, const std::string& directory, DamagedFiles which, Random& random);
// Returns any offset in the file. Prefers the part that is not preallocated space, and there the last write.
uint64_t ChooseOffset(const std::string& bytes, Random& random);

// Whether any log segment or snapshot, or the space reserved for one, is damaged.
bool HasDamagedFile(const SimDisk& disk);
// Like HasDamagedFile, but ignores the preallocated space of the log, which a running node never reads.
bool HasDamagedData(const SimDisk& disk);

}  // namespace raftly
