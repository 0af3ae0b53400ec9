#include "tests/recovery/directory.h"

#include <algorithm>
#include <stdexcept>
#include <vector>

namespace raftly::recovery {

void Require(const absl::Status& status) {
  if (!status.ok()) throw std::runtime_error(status.ToString());
}

bool Contents::IsReadable(uint64_t from, uint64_t to) const {
  const auto bad = bad_pages.lower_bound(from / kPage);
  return from >= bytes.size() || bad == bad_pages.end() || *bad * kPage >= std::min<uint64_t>(to, bytes.size());
}

class Disk::WatchedFile : public File {
 public:
  WatchedFile(Disk& disk, std::unique_ptr<File> file) : disk_(disk), file_(std::move(file)) {}

  absl::Status WriteAt(uint64_t offset, std::string_view data) override { return file_->WriteAt(offset, data); }
  absl::Status Reserve(uint64_t from, uint64_t to) override { return file_->Reserve(from, to); }
  absl::Status Truncate(uint64_t size) override { return file_->Truncate(size); }
  absl::Status Sync() override {
    disk_.Collect();
    return file_->Sync();
  }

 private:
  Disk& disk_;
  const std::unique_ptr<File> file_;
};

Disk::Disk(const Files& files) : SimDisk({}, /*seed=*/1) {
  Require(CreateDirectory(kDirectory));
  for (const auto& [path, file] : files) {
    Put(path, file.bytes);
    for (const uint64_t page : file.bad_pages) {
      const uint64_t end = std::min<uint64_t>((page + 1) * kPage, file.bytes.size());
      for (uint64_t at = page * kPage; at < end; at += kSector) Inflict(Damage::kUnreadableSector, path, at);
    }
  }
}

Files Disk::files() {
  Files all;
  for (auto& [path, bytes] : Contents()) {
    recovery::Contents& file = all[path] = {std::move(bytes)};
    for (uint64_t at = 0; at < file.bytes.size(); at += kPage) {
      if (!ReadPart(path, at, 1).ok()) file.bad_pages.insert(at / kPage);
    }
  }
  return all;
}

void Disk::Collect() {
  if (crashes_ == nullptr) return;
  const Files current = files();
  std::vector<Files> possible{current};
  for (const auto& [path, file] : current) {
    const std::string synced = DurableContents(path), &now = file.bytes;
    if (synced == now) continue;
    std::string old = synced;
    old.resize(now.size());
    const size_t first_change = std::ranges::mismatch(old, now).in1 - old.begin();
    const size_t edge = std::min<size_t>((first_change / kSector + 1) * kSector, now.size());
    for (const Files& others : std::vector(possible)) {
      for (const std::string& left :
           {synced, now.substr(0, edge) + old.substr(edge), old.substr(0, edge) + now.substr(edge)})
        possible.emplace_back(others)[path].bytes = left;
    }
  }
  crashes_->insert(possible.begin(), possible.end());
}

absl::Status Disk::AfterChangeOfName(absl::Status status) {
  Require(SyncDirectory(kDirectory));
  Collect();
  return status;
}

absl::StatusOr<std::unique_ptr<File>> Disk::Open(const std::string& path) {
  std::unique_ptr<File> file = SimDisk::Open(path).value();
  Require(SyncDirectory(kDirectory));
  return std::make_unique<WatchedFile>(*this, std::move(file));
}

absl::Status Disk::ReplaceAtomically(const std::string& path, std::string_view contents) {
  return AfterChangeOfName(SimDisk::ReplaceAtomically(path, contents));
}

absl::Status Disk::Rename(const std::string& from, const std::string& to) {
  return AfterChangeOfName(SimDisk::Rename(from, to));
}

absl::Status Disk::Remove(const std::string& path) { return AfterChangeOfName(SimDisk::Remove(path)); }

absl::StatusOr<std::unique_ptr<FileLock>> Disk::Lock(const std::string&) {
  if (++locks_ > 50) throw std::runtime_error("recovery does not end");
  return std::make_unique<FileLock>();
}

}  // namespace raftly::recovery
