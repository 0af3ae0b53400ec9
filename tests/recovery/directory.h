// A data directory as a value, and a simulated disk that starts from one.
#pragma once

#include <map>
#include <set>
#include <string>

#include "chaos/env/sim_disk.h"

namespace raftly::recovery {

inline constexpr uint64_t kSector = SimDisk::kSectorBytes, kPage = 4096;
inline const std::string kDirectory = "d", kEndFile = "d/raft.end";

struct Contents {
  bool IsReadable(uint64_t from, uint64_t to) const;
  auto operator<=>(const Contents&) const = default;

  std::string bytes;
  std::set<uint64_t> bad_pages = {};  // their numbers
};
using Files = std::map<std::string, Contents>;  // by path

// Changes of names are durable at once on this disk.
class Disk : public SimDisk {
 public:
  explicit Disk(const Files& files = {});

  Files files();
  // From now on, adds to `crashes` what a power failure could leave before each sync, and after each change of a name.
  // The unsynced bytes of a file survive wholly, not at all, or only on one side of a sector's edge. Null ends this.
  void CollectCrashes(std::set<Files>* crashes) { crashes_ = crashes; }

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  absl::Status ReplaceAtomically(const std::string& path, std::string_view contents) override;
  absl::Status Rename(const std::string& from, const std::string& to) override;
  absl::Status Remove(const std::string& path) override;
  // Throws if recovery keeps opening the log.
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override;

 private:
  class WatchedFile;
  absl::Status AfterChangeOfName(absl::Status status);
  void Collect();

  std::set<Files>* crashes_ = nullptr;
  int locks_ = 0;
};

// Throws unless `status` is OK.
void Require(const absl::Status& status);

}  // namespace raftly::recovery
