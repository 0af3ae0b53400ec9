#include "chaos/sim/disk_damage.h"

#include <algorithm>
#include <vector>

#include "raft/storage/wal/segments.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

bool IsLogOrSnapshot(const std::string& path) { return path.ends_with(".wal") || path.ends_with(".snap"); }

}  // namespace

std::string ChooseFile(const SimDisk& disk, const std::string& directory, DamagedFiles which, Random& random) {
  std::vector<std::string> paths;
  std::string newest_segment;
  for (const auto& [path, contents] : disk.Contents()) {
    if (contents.empty() || (which == DamagedFiles::kLogAndSnapshots && !IsLogOrSnapshot(path))) continue;
    paths.push_back(path);
    if (path.ends_with(".wal") && (newest_segment.empty() || path != wal::FirstSegmentPath(directory)))
      newest_segment = path;
  }
  if (paths.empty()) return "";
  return !newest_segment.empty() && random.Chance(500) ? newest_segment : paths[random.Below(paths.size())];
}

uint64_t ChooseOffset(const std::string& bytes, Random& random) {
  constexpr uint64_t kLastWriteBytes = 200;
  // Most of raft.end is unused, so aim at the head of a slot, or at the copy after it.
  if (bytes.size() == 2 * wal::kLogEndSlotBytes && random.Chance(800)) {
    const uint64_t slot = random.Below(2);
    return slot * wal::kLogEndSlotBytes + random.Below(2 * wal::kLogEndHeadBytes);
  }
  const uint64_t used = wal::SizeWithoutZeros(bytes);
  if (used == 0 || random.Chance(100)) return random.Below(bytes.size());
  return used - 1 - random.Below(random.Chance(400) ? std::min(used, kLastWriteBytes) : used);
}

bool HasDamagedFile(const SimDisk& disk) {
  const auto files = disk.UndamagedContents();
  return std::any_of(files.begin(), files.end(), [&](const auto& file) {
    const std::string& path = file.first;
    return (IsLogOrSnapshot(path) || path.ends_with(".reserve")) && !disk.IsIntact(path);
  });
}

bool HasDamagedData(const SimDisk& disk) {
  const auto files = disk.UndamagedContents();
  return std::any_of(files.begin(), files.end(), [&](const auto& file) {
    const auto& [path, contents] = file;
    const uint64_t used = path.ends_with(".wal") ? wal::SizeWithoutZeros(contents) : contents.size();
    return IsLogOrSnapshot(path) && !disk.IsIntact(path, 0, used);
  });
}

}  // namespace raftly
