#include "raft/adapter/file_storage.h"

#include <algorithm>
#include <list>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

// Keeps a written file open until it is synced. If a write fails in the background, Linux remembers the error only
// while the file is in its cache, and it may drop a closed file from there.
class FileStorage : public Storage {
 public:
  FileStorage(std::shared_ptr<FileSystem> files, std::string directory, std::string shown_as)
      : files_(std::move(files)), directory_(std::move(directory)), shown_as_(std::move(shown_as)) {}

  std::string directory() const override { return shown_as_; }

  absl::StatusOr<std::vector<std::string>> List() override {
    absl::StatusOr<std::vector<std::string>> names = files_->List(directory_);
    if (!names.ok()) return names;
    std::erase_if(*names, [&](const std::string& name) {
      return name.starts_with("raftly-") || files_->Stat(PathOf(name)).value_or(FileInfo{}).is_directory;
    });
    return names;
  }

  absl::StatusOr<uint64_t> Size(const std::string& name) override {
    const absl::StatusOr<FileInfo> info = files_->Stat(PathOf(name));
    if (info.ok()) return info->size;
    if (!absl::IsUnimplemented(info.status())) return info.status();
    const absl::StatusOr<std::string> contents = files_->Read(PathOf(name));
    if (!contents.ok()) return contents.status();
    return contents->size();
  }

  absl::StatusOr<std::string> Read(const std::string& name, uint64_t offset, uint64_t size) override {
    return files_->ReadPart(PathOf(name), offset, size);
  }

  absl::Status Write(const std::string& name, uint64_t offset, std::string_view data) override {
    const absl::StatusOr<File*> file = Open(name);
    return file.ok() ? (*file)->WriteAt(offset, data) : file.status();
  }

  absl::Status Truncate(const std::string& name, uint64_t size) override {
    const absl::StatusOr<File*> file = Open(name);
    return file.ok() ? (*file)->Truncate(size) : file.status();
  }

  absl::Status Sync(const std::string& name) override {
    if (absl::Status exists = Read(name, 0, 1).status(); !exists.ok()) return exists;
    // One of the moved files may be this one. Others may be deleted, and keep their disk space until they are closed.
    for (auto file = unsynced_.begin(); file != unsynced_.end();) file = HasMoved(*file) ? Retire(file) : ++file;
    const absl::StatusOr<File*> file = Open(name);
    absl::Status status = file.ok() ? (*file)->Sync() : file.status();
    Close(name);
    status.Update(retired_error_);
    return status.ok() ? files_->SyncDirectory(directory_) : status;
  }

  absl::Status Rename(const std::string& from, const std::string& to) override {
    if (absl::Status status = files_->Rename(PathOf(from), PathOf(to)); !status.ok()) return status;
    if (from != to) Close(to);
    if (const auto file = Find(from); file != unsynced_.end()) file->name = to;
    return files_->SyncDirectory(directory_);
  }

  absl::Status Remove(const std::string& name) override {
    if (absl::Status status = files_->Remove(PathOf(name)); !status.ok()) return status;
    Close(name);
    return files_->SyncDirectory(directory_);
  }

 private:
  struct UnsyncedFile {
    std::string name;
    std::unique_ptr<File> file;
  };
  using Position = std::list<UnsyncedFile>::iterator;

  std::string PathOf(const std::string& name) const { return absl::StrCat(directory_, "/", name); }
  Position Find(const std::string& name) { return std::ranges::find(unsynced_, name, &UnsyncedFile::name); }

  // A database may delete, rename or replace its files without telling us.
  bool HasMoved(const UnsyncedFile& open) const { return absl::IsNotFound(open.file->CheckStillAt(PathOf(open.name))); }

  absl::StatusOr<File*> Open(const std::string& name) {
    if (name.empty() || name.find('/') != name.npos)
      return absl::InvalidArgumentError(absl::StrCat("\"", name, "\" is not a file name"));
    if (const auto open = Find(name); open != unsynced_.end()) {
      if (!HasMoved(*open)) {
        unsynced_.splice(unsynced_.end(), unsynced_, open);
        return open->file.get();
      }
      Retire(open);
    }
    if (unsynced_.size() == kMaxUnsyncedFiles) Retire(unsynced_.begin());
    absl::StatusOr<std::unique_ptr<File>> file = files_->Open(PathOf(name));
    if (!file.ok()) return file.status();
    unsynced_.push_back({name, *std::move(file)});
    return unsynced_.back().file.get();
  }

  void Close(const std::string& name) {
    if (const auto open = Find(name); open != unsynced_.end()) unsynced_.erase(open);
  }

  // Syncs and closes a file although the application has not asked for it. Returns the position of the next one.
  Position Retire(Position open) {
    retired_error_.Update(open->file->Sync());
    return unsynced_.erase(open);
  }

  const std::shared_ptr<FileSystem> files_;
  const std::string directory_;
  const std::string shown_as_;
  std::list<UnsyncedFile> unsynced_;  // the most recently used file is the last one
  // The first error of Retire. Every later Sync returns it, because we may not know the file's present name.
  absl::Status retired_error_;
};

}  // namespace

std::shared_ptr<Storage> NewFileStorage(std::shared_ptr<FileSystem> files, std::string directory,
                                        std::string shown_as) {
  return std::make_shared<FileStorage>(std::move(files), std::move(directory), std::move(shown_as));
}

}  // namespace raftly
