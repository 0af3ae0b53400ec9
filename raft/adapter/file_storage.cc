#include "raft/adapter/file_storage.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

// Keeps no file open between two calls, because a database may delete or rename its files without telling us.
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
    const auto file = Open(name);
    return file.ok() ? (*file)->WriteAt(offset, data) : file.status();
  }

  absl::Status Truncate(const std::string& name, uint64_t size) override {
    const auto file = Open(name);
    return file.ok() ? (*file)->Truncate(size) : file.status();
  }

  absl::Status Sync(const std::string& name) override {
    if (absl::Status exists = Read(name, 0, 1).status(); !exists.ok()) return exists;
    const auto file = Open(name);
    const absl::Status status = file.ok() ? (*file)->Sync() : file.status();
    return status.ok() ? files_->SyncDirectory(directory_) : status;
  }

  absl::Status Rename(const std::string& from, const std::string& to) override {
    const absl::Status status = files_->Rename(PathOf(from), PathOf(to));
    return status.ok() ? files_->SyncDirectory(directory_) : status;
  }

  absl::Status Remove(const std::string& name) override {
    const absl::Status status = files_->Remove(PathOf(name));
    return status.ok() ? files_->SyncDirectory(directory_) : status;
  }

 private:
  std::string PathOf(const std::string& name) const { return absl::StrCat(directory_, "/", name); }

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& name) {
    if (name.empty() || name.find('/') != name.npos)
      return absl::InvalidArgumentError(absl::StrCat("\"", name, "\" is not a file name"));
    return files_->Open(PathOf(name));
  }

  const std::shared_ptr<FileSystem> files_;
  const std::string directory_;
  const std::string shown_as_;
};

}  // namespace

std::shared_ptr<Storage> NewFileStorage(std::shared_ptr<FileSystem> files, std::string directory,
                                        std::string shown_as) {
  return std::make_shared<FileStorage>(std::move(files), std::move(directory), std::move(shown_as));
}

}  // namespace raftly
