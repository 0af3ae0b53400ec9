#include "chaos/env/sim_disk.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr uint64_t kSector = SimDisk::kSectorBytes;
// The operating system reads whole pages, so an unreadable sector hides the rest of its page from a recovering node.
constexpr uint64_t kPage = 4096;

absl::Status DeadError(const std::string& path) { return absl::InternalError(absl::StrCat(path, ": process is dead")); }

}  // namespace

class SimDisk::OpenFile : public File {
 public:
  OpenFile(SimDisk& disk, std::string path, std::shared_ptr<Inode> inode)
      : disk_(disk), path_(std::move(path)), inode_(std::move(inode)), run_(disk.run_) {}

  absl::Status WriteAt(uint64_t offset, std::string_view data) override {
    if (run_ != disk_.run_) return DeadError(path_);
    if (std::exchange(disk_.fail_next_write_, false)) {
      // Part of the data is written, but the caller cannot know which part.
      const size_t done = disk_.random_.Below(data.size() + 1);
      if (done > 0) Record(*inode_, {.offset = offset, .data = std::string(data.substr(0, done))});
      return absl::InternalError(disk_.NoteFailure(Failure::kInputOutput, path_, "write"));
    }
    if (!disk_.CanGrow(*inode_, offset + data.size())) {
      return absl::InternalError(disk_.NoteFailure(Failure::kNoSpace, path_, "write"));
    }
    // To change a part of a page, the operating system must first read the rest.
    for (const uint64_t edge : {offset, offset + data.size()}) {
      const auto bad = inode_->unreadable.lower_bound(edge / kPage * kPage);
      if (edge % kPage != 0 && bad != inode_->unreadable.end() && *bad / kPage == edge / kPage)
        return absl::InternalError(disk_.NoteFailure(Failure::kInputOutput, path_, "write"));
    }
    Record(*inode_, {.offset = offset, .data = std::string(data)});
    disk_.uncharged_bytes_ += data.size();
    return absl::OkStatus();
  }

  absl::Status Reserve(uint64_t from, uint64_t to) override {
    if (run_ != disk_.run_) return DeadError(path_);
    if (!disk_.CanGrow(*inode_, to)) {
      return absl::ResourceExhaustedError(disk_.NoteFailure(Failure::kNoSpace, path_, "fallocate"));
    }
    const uint64_t size = inode_->current.size();
    if (from < size) Record(*inode_, {.offset = from, .data = std::string(std::min(to, size) - from, '\0')});
    if (to > size) Record(*inode_, {.kind = Change::Kind::kResize, .offset = to});
    return absl::OkStatus();
  }

  absl::Status Truncate(uint64_t size) override {
    if (run_ != disk_.run_) return DeadError(path_);
    Record(*inode_, {.kind = Change::Kind::kResize, .offset = size});
    return absl::OkStatus();
  }

  absl::Status Sync() override {
    if (run_ != disk_.run_) return DeadError(path_);
    return disk_.SyncInode(path_, *inode_);
  }

 private:
  SimDisk& disk_;
  std::string path_;
  std::shared_ptr<Inode> inode_;
  uint64_t run_;
};

class SimDisk::HeldLock : public FileLock {
 public:
  HeldLock(SimDisk& disk, std::string path) : disk_(disk), path_(std::move(path)), run_(disk.run_) {}
  ~HeldLock() override {
    if (run_ == disk_.run_) disk_.locks_.erase(path_);
  }

 private:
  SimDisk& disk_;
  std::string path_;
  uint64_t run_;
};

class SimDisk::ProcessFileSystem : public FileSystem {
 public:
  explicit ProcessFileSystem(SimDisk& disk) : disk_(disk), run_(disk.run_) {}

  absl::Status CreateDirectory(const std::string& path) override {
    return dead() ? DeadError(path) : disk_.CreateDirectory(path);
  }
  absl::StatusOr<std::string> Read(const std::string& path) override {
    if (dead()) return DeadError(path);
    return disk_.Read(path);
  }
  absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override {
    if (dead()) return DeadError(path);
    return disk_.ReadPart(path, offset, size);
  }
  absl::StatusOr<SpaceInfo> Space(const std::string& path) override {
    if (dead()) return DeadError(path);
    return disk_.Space(path);
  }
  void DropCache(const std::string& path) override {
    if (!dead()) disk_.DropCache(path);
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string& directory) override {
    if (dead()) return DeadError(directory);
    return disk_.List(directory);
  }
  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) override {
    if (dead()) return DeadError(path);
    return disk_.Open(path);
  }
  absl::Status ReplaceAtomically(const std::string& path, std::string_view contents) override {
    return dead() ? DeadError(path) : disk_.ReplaceAtomically(path, contents);
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    return dead() ? DeadError(from) : disk_.Rename(from, to);
  }
  absl::Status Remove(const std::string& path) override { return dead() ? DeadError(path) : disk_.Remove(path); }
  absl::Status SyncDirectory(const std::string& path) override {
    return dead() ? DeadError(path) : disk_.SyncDirectory(path);
  }
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override {
    if (dead()) return DeadError(path);
    return disk_.Lock(path);
  }

 private:
  bool dead() const { return run_ != disk_.run_; }

  SimDisk& disk_;
  const uint64_t run_;
};

std::unique_ptr<FileSystem> SimDisk::OpenForProcess() { return std::make_unique<ProcessFileSystem>(*this); }

absl::Status SimDisk::CreateDirectory(const std::string& path) {
  directories_.insert(path);
  return absl::OkStatus();
}

absl::StatusOr<std::string> SimDisk::Read(const std::string& path) { return ReadPart(path, 0, UINT64_MAX); }

absl::StatusOr<std::unique_ptr<File>> SimDisk::Open(const std::string& path) {
  if (!directories_.contains(DirectoryOf(path))) {
    return absl::NotFoundError(absl::StrCat(path, ": No such file or directory"));
  }
  if (Find(path) == nullptr) {
    Relist([path, inode = std::make_shared<Inode>()](Names& names) {
      const auto [file, is_new] = names.emplace(path, inode);
      if (!is_new && file->second->deleted) file->second = inode;
    });
  }
  return std::make_unique<OpenFile>(*this, path, files_[path]);
}

absl::StatusOr<std::string> SimDisk::ReadPart(const std::string& path, uint64_t offset, uint64_t size) {
  const auto inode = Find(path);
  if (inode == nullptr) return absl::NotFoundError(absl::StrCat(path, ": No such file or directory"));
  const std::string& whole = inode->current;
  const auto bad = inode->unreadable.lower_bound(offset / kSector * kSector);
  if (bad != inode->unreadable.end() && std::max(*bad, offset) - offset < size)
    return absl::DataLossError(absl::StrCat(path, ": read: Input/output error"));
  return offset < whole.size() ? whole.substr(offset, size) : std::string();
}

// Reveals what a failed sync has not stored. Like an operating system, the disk keeps the writes that are unsynced.
void SimDisk::DropCache(const std::string& path) {
  const auto inode = Find(path);
  if (inode != nullptr && inode->changes.empty()) inode->current = inode->durable;
}

absl::StatusOr<std::vector<std::string>> SimDisk::List(const std::string& directory) {
  std::vector<std::string> names;
  for (const auto& [path, inode] : files_) {
    if (DirectoryOf(path) == directory && !inode->deleted) names.push_back(path.substr(directory.size() + 1));
  }
  return names;
}

absl::Status SimDisk::Rename(const std::string& from, const std::string& to) {
  if (dying()) return DeadError(from);
  const auto found = Find(from);
  if (found == nullptr) {
    // If damage has deleted the file, the process has now noticed that.
    Remove(from).IgnoreError();
    return absl::NotFoundError(absl::StrCat(from, ": No such file or directory"));
  }
  Relist([from, to, inode = found](Names& names) {
    names.erase(from);
    names[to] = inode;
  });
  return absl::OkStatus();
}

absl::Status SimDisk::Remove(const std::string& path) {
  if (dying()) return DeadError(path);
  Relist([path](Names& names) { names.erase(path); });
  return absl::OkStatus();
}

absl::Status SimDisk::ReplaceAtomically(const std::string& path, std::string_view contents) {
  auto inode = std::make_shared<Inode>();
  if (!CanGrow(*inode, contents.size()))
    return absl::ResourceExhaustedError(NoteFailure(Failure::kNoSpace, path, "write"));
  Record(*inode, {.offset = 0, .data = std::string(contents)});
  absl::Status synced = SyncInode(path, *inode);
  if (!synced.ok()) return synced;
  // As a simplification, the new file's name is durable at once. A crash before the directory sync is not simulated.
  listed_[path] = files_[path] = std::move(inode);
  return absl::OkStatus();
}

// Makes the creation, renaming and removal of files durable. Affects the whole disk, because a simulated node has only
// one directory.
absl::Status SimDisk::SyncDirectory(const std::string& path) {
  if (!MaySync()) return DeadError(path);
  if (!directories_.contains(path)) return absl::OkStatus();
  listed_ = files_;
  unlisted_.clear();
  return absl::OkStatus();
}

void SimDisk::Relist(std::function<void(Names&)> change) {
  change(files_);
  unlisted_.push_back(std::move(change));
}

absl::StatusOr<std::unique_ptr<FileLock>> SimDisk::Lock(const std::string& path) {
  if (!locks_.insert(path).second) return absl::FailedPreconditionError(absl::StrCat(path, ": locked"));
  return std::make_unique<HeldLock>(*this, path);
}

std::string SimDisk::NoteFailure(Failure failure, const std::string& path, const char* call) {
  last_failure_ = failure;
  return absl::StrCat(path, ": ", call,
                      failure == Failure::kNoSpace ? ": No space left on device" : ": Input/output error");
}

void SimDisk::Fail(Crash crash) {
  ++run_;
  last_failure_.reset();
  locks_.clear();
  CancelCrash();
  fail_next_write_ = fail_next_sync_ = false;
  if (crash == Crash::kProcess) return;
  for (const auto& relist : std::exchange(unlisted_, {})) {
    if (!random_.Chance(settings_.lost_permille)) relist(listed_);
  }
  files_ = listed_;
  for (auto& [path, inode] : files_) LosePower(*inode);
  tears_ = false;
}

void SimDisk::NotifyObserver(Seen what, const Inode& inode) const {
  if (watch_ == nullptr || inode.changes.empty()) return;
  uint64_t bytes = 0;
  for (const Change& change : inode.changes) bytes += change.data.size();
  if (bytes > 0) watch_(what, bytes);
}

void SimDisk::LosePower(Inode& inode) {
  NotifyObserver(Seen::kFoundUnsynced, inode);
  for (size_t i = 0; i < inode.changes.size(); ++i) {
    Change& change = inode.changes[i];
    if (!tears_) {
      SurviveInPart(inode, change, settings_.garbled_permille);
      continue;
    }
    const uint64_t atomic = change.offset % kSector == 0 && change.data.size() > kSector ? kSector : 0;
    if (i + 1 == inode.changes.size()) change.data.resize(std::max<size_t>(atomic, change.data.size() * 3 / 4));
    Persist(inode, change);
  }
  inode.changes.clear();
  inode.current = inode.durable;
}

void SimDisk::SurviveInPart(Inode& inode, const Change& change, uint32_t garbled_permille) {
  if (change.kind == Change::Kind::kResize) {
    if (!random_.Chance(settings_.lost_permille)) Persist(inode, change);
    return;
  }
  for (uint64_t at = change.offset; at < change.offset + change.data.size();) {
    const uint64_t end = std::min((at / kSector + 1) * kSector, change.offset + change.data.size());
    Change part{.offset = at, .data = change.data.substr(at - change.offset, end - at)};
    at = end;
    if (random_.Chance(settings_.lost_permille)) continue;
    // If the write only repeats durable bytes, a wrong bit damages those bytes, and not just the interrupted write.
    const bool is_repetition =
        end <= inode.durable.size() && inode.durable.compare(part.offset, end - part.offset, part.data) == 0;
    const Change intended = part;
    if (random_.Chance(settings_.damaged_permille)) {
      const auto bit = static_cast<char>(1 << random_.Below(8));
      part.data[random_.Below(part.data.size())] ^= bit;
      if (is_repetition && !inode.undamaged) inode.undamaged = inode.durable;
    }
    Persist(inode, part);
    if (is_repetition && inode.undamaged) Apply(*inode.undamaged, intended);
    if (garbled_permille > 0 && random_.Chance(garbled_permille)) Overwrite(inode, part.offset, Damage::kGarbledSector);
  }
}

std::map<std::string, std::string> SimDisk::Contents() const {
  std::map<std::string, std::string> contents;
  for (const auto& [path, inode] : files_) {
    if (!inode->deleted) contents.emplace(path, inode->current);
  }
  return contents;
}

void SimDisk::Put(const std::string& path, std::string_view contents) {
  const auto inode = std::make_shared<Inode>();
  inode->durable = inode->current = contents;
  listed_[path] = files_[path] = inode;
}

void SimDisk::Wipe() {
  ++run_;
  files_.clear();
  listed_.clear();
  unlisted_.clear();
  locks_.clear();
}

void SimDisk::Inflict(Damage damage, const std::string& path, uint64_t offset, std::optional<int> bit) {
  Inode& inode = *files_.at(path);
  RAFTLY_CHECK(offset < inode.current.size(), "the damage must lie within the file");
  if (!inode.undamaged) inode.undamaged = inode.durable;
  switch (damage) {
    case Damage::kUnreadableSector:
      inode.unreadable.insert(offset / kSector * kSector);
      return;
    case Damage::kShortened:
      for (std::string* image : {&inode.durable, &inode.current})
        image->resize(std::min<uint64_t>(image->size(), offset));
      inode.unreadable.erase(inode.unreadable.lower_bound(offset), inode.unreadable.end());
      return;
    case Damage::kDeleted:
      inode.deleted = true;
      return;
    default:
      return Overwrite(inode, offset, damage, bit);
  }
}

// Changes one bit at `offset`, or the whole sector around it.
void SimDisk::Overwrite(Inode& inode, uint64_t offset, Damage damage, std::optional<int> bit) {
  if (!inode.undamaged) inode.undamaged = inode.durable;
  const bool one_bit = damage == Damage::kFlippedBit;
  const uint64_t begin = one_bit ? offset : offset / kSector * kSector;
  for (uint64_t at = begin; at < begin + (one_bit ? 1 : kSector); ++at) {
    const auto noise = static_cast<char>(one_bit ? 1 << bit.value_or(offset % 8) : random_.Below(256));
    for (std::string* image : {&inode.durable, &inode.current}) {
      if (at < image->size())
        (*image)[at] = damage == Damage::kZeroedSector ? '\0' : static_cast<char>((*image)[at] ^ noise);
    }
  }
}

bool SimDisk::IsIntact(const std::string& path, uint64_t from, uint64_t to) const {
  const auto inode = Find(path);
  if (inode == nullptr || !inode->undamaged) return inode != nullptr;
  const auto bad = inode->unreadable.lower_bound(from / kPage * kPage);
  if (bad != inode->unreadable.end() && *bad / kPage * kPage < to) return false;
  const auto part = [&](std::string_view image) {
    return image.substr(std::min<uint64_t>(from, image.size()), std::min<uint64_t>(to - from, image.size()));
  };
  return part(inode->current) == part(*inode->undamaged);
}

std::map<std::string, std::string_view> SimDisk::UndamagedContents() const {
  std::map<std::string, std::string_view> contents;
  for (const auto& [path, inode] : files_)
    contents.emplace(path, inode->undamaged ? *inode->undamaged : inode->durable);
  return contents;
}

void SimDisk::ForgetDeletedFiles() {
  for (Names* names : {&files_, &listed_}) std::erase_if(*names, [](const auto& file) { return file.second->deleted; });
}

std::string SimDisk::DurableContents(const std::string& path) const {
  const auto found = listed_.find(path);
  return found == listed_.end() || found->second->deleted ? std::string() : found->second->durable;
}

std::shared_ptr<SimDisk::Inode> SimDisk::Find(const std::string& path) const {
  const auto found = files_.find(path);
  return found == files_.end() || found->second->deleted ? nullptr : found->second;
}

bool SimDisk::MaySync() {
  if (dying()) return false;
  if (syncs_until_crash_) --*syncs_until_crash_;
  return true;
}

void SimDisk::Persist(Inode& inode, const Change& change) {
  Apply(inode.durable, change);
  if (inode.undamaged) Apply(*inode.undamaged, change);
}

void SimDisk::Record(Inode& inode, Change change) {
  Apply(inode.current, change);
  inode.unreadable.erase(inode.unreadable.lower_bound(inode.current.size()), inode.unreadable.end());
  inode.changes.push_back(std::move(change));
}

absl::Status SimDisk::SyncInode(const std::string& path, Inode& inode) {
  if (!MaySync()) return DeadError(path);
  if (std::exchange(fail_next_sync_, false)) {
    NotifyObserver(Seen::kSyncFailed, inode);
    // A failed sync stores only a random part of the changes. Later syncs do not retry the rest, because a real
    // operating system marks the pages as clean even if writing them failed.
    for (const Change& change : inode.changes) SurviveInPart(inode, change, /*garbled_permille=*/0);
    inode.changes.clear();
    return absl::InternalError(NoteFailure(Failure::kInputOutput, path, "sync"));
  }
  NotifyObserver(Seen::kSynced, inode);
  for (const Change& change : inode.changes) Persist(inode, change);
  inode.changes.clear();
  return absl::OkStatus();
}

uint64_t SimDisk::UsedBytes(std::string_view part) const {
  uint64_t bytes = 0;
  for (const auto& [path, inode] : files_) {
    if (!inode->deleted && path.find(part) != std::string::npos) bytes += inode->current.size();
  }
  return bytes;
}

bool SimDisk::CanGrow(const Inode& inode, uint64_t size) const {
  if (size <= inode.current.size()) return true;
  return !full_ && UsedBytes() + (size - inode.current.size()) <= capacity_ && (!free_bytes_ || free_bytes_() > 0);
}

absl::StatusOr<SpaceInfo> SimDisk::Space(const std::string&) {
  if (full_) return SpaceInfo{};
  return SpaceInfo{.free_bytes = free_bytes_ ? free_bytes_() : capacity_ - std::min(capacity_, UsedBytes())};
}

Duration SimDisk::ServiceTime(Time now) {
  Duration time = random_.Between(settings_.sync_low, settings_.sync_high) + slower_by_;
  if (random_.Chance(settings_.slow_permille)) time += random_.Between(Duration(0), settings_.slow);
  busy_until_ = IdleAt(now);
  uncharged_bytes_ = 0;
  return std::max(busy_until_ - now + time, stalled_until_ - now);
}

void SimDisk::Apply(std::string& image, const Change& change) {
  if (change.kind == Change::Kind::kResize) {
    image.resize(change.offset);
    return;
  }
  if (image.size() < change.offset) image.resize(change.offset);
  image.replace(change.offset, change.data.size(), change.data);
}

}  // namespace raftly
