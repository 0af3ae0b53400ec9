#include "raft/adapter/file_storage.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tests/support/faulty_files.h"

namespace raftly {
namespace {

// Like Linux when it is short of memory, this file system forgets a failed write once nobody has the file open.
class ForgetfulFiles : public testing::FaultyFiles {
 public:
  void FailWriteback(const std::string& path) {
    if (const auto inode = cache_[path].lock()) inode->failed = true;
  }
  size_t open_files() const { return static_cast<size_t>(open_.use_count() - 1); }

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) override {
    std::shared_ptr<Inode> inode = cache_[path].lock();
    if (inode == nullptr) cache_[path] = inode = std::make_shared<Inode>();
    return std::make_unique<CachedFile>(*this, *FaultyFiles::Open(path), std::move(inode));
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    const std::weak_ptr<Inode> moved = std::exchange(cache_[from], {});
    cache_[to] = moved;
    return FaultyFiles::Rename(from, to);
  }
  absl::Status Remove(const std::string& path) override {
    cache_.erase(path);
    return FaultyFiles::Remove(path);
  }

 private:
  struct Inode {
    bool failed = false;
  };

  class CachedFile : public File {
   public:
    CachedFile(ForgetfulFiles& files, std::unique_ptr<File> file, std::shared_ptr<Inode> inode)
        : files_(files), file_(std::move(file)), inode_(std::move(inode)), open_(files.open_) {}
    absl::Status WriteAt(uint64_t offset, std::string_view data) override { return file_->WriteAt(offset, data); }
    absl::Status Reserve(uint64_t from, uint64_t to) override { return file_->Reserve(from, to); }
    absl::Status Truncate(uint64_t size) override { return file_->Truncate(size); }
    absl::Status Sync() override {
      return std::exchange(inode_->failed, false) ? absl::InternalError("sync: Input/output error") : file_->Sync();
    }
    absl::Status CheckStillAt(const std::string& path) override {
      return files_.cache_[path].lock() == inode_ ? absl::OkStatus() : absl::NotFoundError(path);
    }

   private:
    ForgetfulFiles& files_;
    const std::unique_ptr<File> file_;
    const std::shared_ptr<Inode> inode_;
    const std::shared_ptr<int> open_;
  };

  std::map<std::string, std::weak_ptr<Inode>> cache_;
  const std::shared_ptr<int> open_ = std::make_shared<int>();  // each open file holds a copy
};

class FileStorageTest : public ::testing::Test {
 protected:
  void Write(const std::string& name) { ASSERT_EQ(storage_->Write(name, 0, name), absl::OkStatus()); }
  void WriteInVain(const std::string& name) {
    Write(name);
    files_->FailWriteback("state/" + name);
  }
  bool SyncFails(const std::string& name) { return absl::IsInternal(storage_->Sync(name)); }

  const std::shared_ptr<ForgetfulFiles> files_ = std::make_shared<ForgetfulFiles>();
  const std::shared_ptr<Storage> storage_ = NewFileStorage(files_, "state", "");
};

TEST_F(FileStorageTest, SyncReportsAWriteOrATruncationThatFailedInTheBackground) {
  WriteInVain("a");
  Write("a");
  ASSERT_EQ(storage_->Truncate("b", 5), absl::OkStatus());
  files_->FailWriteback("state/b");
  Write("c");
  EXPECT_TRUE(SyncFails("a"));
  EXPECT_TRUE(SyncFails("b"));
  EXPECT_EQ(storage_->Sync("c"), absl::OkStatus());
  EXPECT_EQ(files_->open_files(), 0u);
}

TEST_F(FileStorageTest, ErrorFollowsARenamedFile) {
  WriteInVain("a");
  ASSERT_EQ(storage_->Rename("a", "b"), absl::OkStatus());
  ASSERT_EQ(storage_->Rename("b", "b"), absl::OkStatus());
  Write("a");
  EXPECT_EQ(storage_->Sync("a"), absl::OkStatus());
  EXPECT_TRUE(SyncFails("b"));
}

TEST_F(FileStorageTest, ErrorFollowsAFileThatTheDatabaseHasRenamed) {
  WriteInVain("a");
  ASSERT_EQ(files_->Rename("state/a", "state/b"), absl::OkStatus());
  ASSERT_EQ(storage_->Write("a", 0, "new"), absl::OkStatus());
  EXPECT_EQ(files_->Contents("state/b"), "a");
  EXPECT_TRUE(SyncFails("b"));
}

TEST_F(FileStorageTest, RemovedAndReplacedFilesAreClosedAndTheirErrorsDoNotMatter) {
  WriteInVain("removed");
  WriteInVain("replaced");
  Write("new");
  ASSERT_EQ(storage_->Remove("removed"), absl::OkStatus());
  ASSERT_EQ(storage_->Rename("new", "replaced"), absl::OkStatus());
  EXPECT_EQ(files_->open_files(), 1u);
  EXPECT_EQ(storage_->Sync("replaced"), absl::OkStatus());
  EXPECT_EQ(files_->Durable("state/replaced"), "new");
}

TEST_F(FileStorageTest, AnySyncClosesAFileThatTheDatabaseHasDeleted) {
  Write("a");
  Write("b");
  ASSERT_EQ(files_->Remove("state/a"), absl::OkStatus());
  EXPECT_EQ(storage_->Sync("b"), absl::OkStatus());
  EXPECT_EQ(files_->open_files(), 0u);
}

TEST_F(FileStorageTest, ManyFilesStayWithinTheLimitAndTheBusyOneIsNotSynced) {
  for (size_t i = 0; i < 3 * kMaxUnsyncedFiles; ++i) {
    Write("busy");
    Write(absl::StrCat(i));
    ASSERT_LE(files_->open_files(), kMaxUnsyncedFiles);
  }
  EXPECT_EQ(files_->Durable("state/busy"), "");
  for (size_t i = 0; i < 3 * kMaxUnsyncedFiles; ++i) {
    ASSERT_EQ(storage_->Sync(absl::StrCat(i)), absl::OkStatus());
    EXPECT_EQ(files_->Durable(absl::StrCat("state/", i)), absl::StrCat(i));
  }
}

TEST_F(FileStorageTest, ErrorOfAFileThatWasClosedAtTheLimitIsNotLost) {
  WriteInVain("a");
  for (size_t i = 0; i < kMaxUnsyncedFiles; ++i) Write(absl::StrCat(i));
  EXPECT_TRUE(SyncFails("0"));
  EXPECT_TRUE(SyncFails("a"));
}

}  // namespace
}  // namespace raftly
