// Tests PosixFileSystem with real files in a temporary directory.
#include "raft/env/posix_files.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <csignal>

#include <cerrno>
#include <filesystem>
#include <vector>

#include "base/descriptor_reserve.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

// The paths of all files and directories for which fsync was called, in order.
static std::vector<std::string> synced_paths;

// Replaces the C library's fsync by a function that records its calls.
extern "C" int fsync(int fd) {
  std::error_code error;
  synced_paths.push_back(std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(fd), error).string());
  return static_cast<int>(syscall(SYS_fsync, fd));
}

// A full XFS refuses every allocation, even of a range that is allocated already.
static bool xfs_is_full = false;

extern "C" int fallocate(int fd, int mode, off_t offset, off_t len) {
  if (!xfs_is_full) return static_cast<int>(syscall(SYS_fallocate, fd, mode, offset, len));
  errno = ENOSPC;
  return -1;
}

namespace raftly {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;

class PosixFiles : public ::testing::Test {
 protected:
  PosixFiles() {
    std::string pattern = (std::filesystem::temp_directory_path() / "raftly-posix-XXXXXX").string();
    directory_ = mkdtemp(pattern.data());
  }
  ~PosixFiles() override { std::filesystem::remove_all(directory_); }

  std::string Path(const std::string& name) const { return directory_ + "/" + name; }
  std::unique_ptr<File> Open(const std::string& name) { return *files_->Open(Path(name)); }
  std::string Contents(const std::string& name) { return *files_->Read(Path(name)); }

  std::string directory_;
  std::unique_ptr<FileSystem> files_ = NewPosixFileSystem();
};

TEST_F(PosixFiles, ExistingDirectoryBecomesPrivateOnlyIfItIsEmpty) {
  using std::filesystem::perms;
  std::filesystem::create_directories(Path("shared/empty"));
  std::filesystem::create_directories(Path("disk/lost+found"));
  for (const char* name : {"shared", "shared/empty", "disk"}) {
    std::filesystem::permissions(Path(name), perms::all);
    ASSERT_TRUE(files_->CreateDirectory(Path(name)).ok());
  }
  EXPECT_EQ(std::filesystem::status(Path("shared")).permissions(), perms::all);
  EXPECT_EQ(std::filesystem::status(Path("shared/empty")).permissions(), perms::owner_all);
  EXPECT_EQ(std::filesystem::status(Path("disk")).permissions(), perms::owner_all);
}

// Skip this test in the ASan build, which includes UndefinedBehaviorSanitizer. The test uses up all file descriptors,
// and that sanitizer reports false errors if it cannot open a pipe.
#ifndef __SANITIZE_ADDRESS__
TEST_F(PosixFiles, OperationsSucceedWhileOthersTakeEveryFreeDescriptor) {
  rlimit before{};
  getrlimit(RLIMIT_NOFILE, &before);
  const rlimit low{.rlim_cur = 128, .rlim_max = before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &low), 0);
  std::vector<int> taken;
  const auto take_all = [&] {
    for (int fd = dup(STDERR_FILENO); fd >= 0; fd = dup(STDERR_FILENO)) taken.push_back(fd);
  };
  // The file system keeps a few spare descriptors for when the process has none left. Repeat more often than there are
  // spares, to check that each operation gives its spare back.
  for (int round = 0; round < 20; ++round) {
    take_all();
    EXPECT_TRUE(files_->ReplaceAtomically(Path("file"), "text").ok());
    take_all();
    EXPECT_TRUE(files_->List(directory_).ok());
    take_all();
    EXPECT_TRUE(absl::IsNotFound(files_->Read(Path("missing")).status()));
  }
  for (const int fd : taken) close(fd);
  setrlimit(RLIMIT_NOFILE, &before);
}
#endif

TEST(DescriptorReserve, OpenIsRetriedEvenAfterTheReserveIsEmpty) {
  int attempts = 0;
  const auto open_file = [&] {
    errno = ENFILE;
    return ++attempts < 20 ? -1 : 7;
  };
  EXPECT_EQ(OpenWithDescriptorReserve(open_file), 7);
}

TEST_F(PosixFiles, AMissingFileIsReportedAsNotFound) {
  const absl::Status status = files_->Read(Path("none")).status();
  EXPECT_TRUE(absl::IsNotFound(status));
  EXPECT_THAT(std::string(status.message()), HasSubstr(Path("none")));
  EXPECT_TRUE(absl::IsNotFound(files_->SyncDirectory(Path("none"))));
}

TEST_F(PosixFiles, WritesAtAnyOffsetAndReadsBack) {
  auto file = Open("log");
  ASSERT_TRUE(file->WriteAt(3, "def").ok());
  ASSERT_TRUE(file->WriteAt(0, "abc").ok());
  ASSERT_TRUE(file->Sync().ok());
  EXPECT_EQ(Contents("log"), "abcdef");
}

TEST_F(PosixFiles, OpeningAFileKeepsItsContents) {
  ASSERT_TRUE(Open("log")->WriteAt(0, "kept").ok());
  ASSERT_TRUE(Open("log")->Sync().ok());
  EXPECT_EQ(Contents("log"), "kept");
}

TEST_F(PosixFiles, TruncatesAndSyncs) {
  auto file = Open("log");
  ASSERT_TRUE(file->WriteAt(0, "abcdef").ok());
  ASSERT_TRUE(file->Truncate(2).ok());
  ASSERT_TRUE(file->Sync().ok());
  EXPECT_EQ(Contents("log"), "ab");
}

TEST_F(PosixFiles, ReservedSpaceIsZeroAndAllocated) {
  constexpr uint64_t kSize = (uint64_t{2} << 20) + 17;
  auto file = Open("log");
  ASSERT_TRUE(file->WriteAt(0, "abc").ok());
  ASSERT_TRUE(file->Reserve(3, kSize).ok());
  ASSERT_TRUE(file->Sync().ok());
  EXPECT_EQ(Contents("log"), "abc" + std::string(kSize - 3, '\0'));
  struct stat info {};
  ASSERT_EQ(stat(Path("log").c_str(), &info), 0);
  EXPECT_GE(static_cast<uint64_t>(info.st_blocks) * 512, kSize);
}

TEST_F(PosixFiles, ReservedSpaceCanBeReservedAgainOnAFullXfs) {
  ASSERT_TRUE(Open("reserve")->Reserve(0, 1 << 20).ok());
  xfs_is_full = true;
  EXPECT_EQ(Open("reserve")->Reserve(0, 1 << 20), absl::OkStatus());
  EXPECT_EQ(Open("reserve")->Reserve(100, 200), absl::OkStatus());
  xfs_is_full = false;
}

// A copy of a data directory may have holes where the original had reserved space.
TEST_F(PosixFiles, ReserveFillsHoles) {
  auto file = Open("reserve");
  ASSERT_TRUE(file->Truncate(1 << 20).ok());
  ASSERT_TRUE(file->Reserve(0, 1 << 20).ok());
  ASSERT_TRUE(file->Sync().ok());
  struct stat info {};
  ASSERT_EQ(stat(Path("reserve").c_str(), &info), 0);
  EXPECT_GE(info.st_blocks * 512, 1 << 20);
}

// Simulates a full disk by limiting the file size with RLIMIT_FSIZE.
TEST_F(PosixFiles, AFailedReservationKeepsTheSize) {
  auto file = Open("log");
  ASSERT_TRUE(file->WriteAt(0, "abc").ok());
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  signal(SIGXFSZ, SIG_IGN);
  const rlimit tight{1 << 20, before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &tight), 0);
  const absl::Status status = file->Reserve(3, 8 << 20);
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &before), 0);
  EXPECT_TRUE(absl::IsResourceExhausted(status)) << status;
  EXPECT_THAT(std::string(status.message()), HasSubstr(Path("log")));
  EXPECT_EQ(Contents("log"), "abc");
  EXPECT_TRUE(file->Reserve(3, 8 << 20).ok());
}

TEST_F(PosixFiles, AWriteWithoutSpaceIsNotReportedAsRetryable) {
  auto file = Open("log");
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  signal(SIGXFSZ, SIG_IGN);
  const rlimit tight{16, before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &tight), 0);
  const absl::Status status = file->WriteAt(0, std::string(100, 'x'));
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &before), 0);
  EXPECT_TRUE(absl::IsInternal(status)) << status;
}

// CreateDirectory() must sync the parent even if the directory already exists. An earlier process may have created the
// directory and crashed before that sync, so a power failure could still remove it.
TEST_F(PosixFiles, AnExistingDirectoryIsMadeDurableInItsParent) {
  std::filesystem::create_directories(Path("a/b"));
  synced_paths.clear();
  EXPECT_TRUE(files_->CreateDirectory(Path("a/b")).ok());
  EXPECT_EQ(synced_paths, std::vector<std::string>{Path("a")});
  EXPECT_TRUE(files_->CreateDirectory(Path("a/b/c")).ok());
  EXPECT_THAT(synced_paths, Contains(Path("a/b")));
}

TEST_F(PosixFiles, CreatesDirectoriesWithTheirParents) {
  EXPECT_TRUE(files_->CreateDirectory(Path("a/b/c")).ok());
  EXPECT_TRUE(files_->CreateDirectory(Path("a/b/c")).ok());
  EXPECT_TRUE(files_->CreateDirectory(Path("a/b/d/")).ok());
  EXPECT_TRUE(std::filesystem::is_directory(Path("a/b/c")));
  EXPECT_TRUE(std::filesystem::is_directory(Path("a/b/d")));
}

TEST_F(PosixFiles, AFileInPlaceOfADirectoryIsAnError) {
  ASSERT_TRUE(Open("a")->Sync().ok());
  EXPECT_TRUE(absl::IsAlreadyExists(files_->CreateDirectory(Path("a"))));
  EXPECT_TRUE(absl::IsAlreadyExists(files_->CreateDirectory(Path("a/b"))));
}

TEST_F(PosixFiles, ReplacesAtomicallyAndLeavesNoTemporaryFile) {
  ASSERT_TRUE(files_->ReplaceAtomically(Path("x"), "old").ok());
  ASSERT_TRUE(files_->ReplaceAtomically(Path("x"), "new").ok());
  EXPECT_EQ(Contents("x"), "new");
  EXPECT_FALSE(std::filesystem::exists(Path("x.tmp")));
}

TEST_F(PosixFiles, AFailedReplacementKeepsTheOldFile) {
  std::filesystem::create_directory(Path("x"));
  std::filesystem::create_directory(Path("x/y"));
  EXPECT_FALSE(files_->ReplaceAtomically(Path("x"), "new").ok());
  EXPECT_TRUE(std::filesystem::is_directory(Path("x/y")));
  EXPECT_FALSE(std::filesystem::exists(Path("x.tmp")));
}

TEST_F(PosixFiles, ALockCanHaveOnlyOneHolder) {
  ASSERT_TRUE(files_->CreateDirectory(Path("lock")).ok());
  auto lock = files_->Lock(Path("lock"));
  ASSERT_TRUE(lock.ok());
  const absl::Status rejected = files_->Lock(Path("lock")).status();
  EXPECT_TRUE(absl::IsFailedPrecondition(rejected));
  EXPECT_THAT(std::string(rejected.message()), HasSubstr("another process holds"));
  lock->reset();
  EXPECT_TRUE(files_->Lock(Path("lock")).ok());
}

}  // namespace
}  // namespace raftly
