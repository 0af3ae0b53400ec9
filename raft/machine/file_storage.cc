#include "raft/machine/file_storage.h"

#include <map>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

class FileStorage : public Storage {
 public:
  FileStorage(std::shared_ptr<FileSystem> files, std::string directory, std::string shown_as)
      : files_(std::move(files)), directory_(std::move(directory)), shown_as_(std::move(shown_as)) {}

  std::string directory() const override { return shown_as_; }

  absl::StatusOr<std::vector<std::string>> List() override {
    absl::StatusOr<std::vector<std::string>> names = files_->List(directory_);
    if (names.ok()) std::erase_if(*names, [](const std::string& name) { return name.starts_with("raftly-"); });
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
    const absl::StatusOr<OpenFile*> open = Open(name);
    return open.ok() ? (*open)->file->WriteAt(offset, data) : open.status();
  }

  absl::Status Truncate(const std::string& name, uint64_t size) override {
    const absl::StatusOr<OpenFile*> open = Open(name);
    return open.ok() ? (*open)->file->Truncate(size) : open.status();
  }

  absl::Status Sync(const std::string& name) override {
    const absl::StatusOr<OpenFile*> open = open_.contains(name) ? Open(name) : OpenExisting(name);
    if (!open.ok()) return open.status();
    absl::Status status = (*open)->file->Sync();
    if (status.ok() && !(*open)->name_is_durable) status = files_->SyncDirectory(directory_);
    (*open)->name_is_durable = status.ok();
    return status;
  }

  absl::Status Rename(const std::string& from, const std::string& to) override {
    open_.erase(from);
    open_.erase(to);
    const absl::Status status = files_->Rename(PathOf(from), PathOf(to));
    return status.ok() ? files_->SyncDirectory(directory_) : status;
  }

  absl::Status Remove(const std::string& name) override {
    open_.erase(name);
    const absl::Status status = files_->Remove(PathOf(name));
    return status.ok() ? files_->SyncDirectory(directory_) : status;
  }

 private:
  struct OpenFile {
    std::unique_ptr<File> file;
    bool name_is_durable = false;
  };

  std::string PathOf(const std::string& name) const { return absl::StrCat(directory_, "/", name); }

  absl::StatusOr<OpenFile*> Open(const std::string& name) {
    if (const auto found = open_.find(name); found != open_.end()) return &found->second;
    if (name.empty() || name.find('/') != name.npos)
      return absl::InvalidArgumentError(absl::StrCat("\"", name, "\" is not a file name"));
    absl::StatusOr<std::unique_ptr<File>> file = files_->Open(PathOf(name));
    if (!file.ok()) return file.status();
    return &(open_[name] = {*std::move(file)});
  }

  absl::StatusOr<OpenFile*> OpenExisting(const std::string& name) {
    const absl::Status exists = Read(name, 0, 1).status();
    return exists.ok() ? Open(name) : exists;
  }

  const std::shared_ptr<FileSystem> files_;
  const std::string directory_;
  const std::string shown_as_;
  std::map<std::string, OpenFile> open_;
};

}  // namespace

std::shared_ptr<Storage> NewFileStorage(std::shared_ptr<FileSystem> files, std::string directory,
                                        std::string shown_as) {
  return std::make_shared<FileStorage>(std::move(files), std::move(directory), std::move(shown_as));
}

}  // namespace raftly
