#include "raft/env/posix_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "base/descriptor_reserve.h"
#include "base/os/os.h"

namespace raftly {
namespace {

constexpr mode_t kFileMode = 0600;
constexpr mode_t kDirectoryMode = 0700;
constexpr size_t kZeroBlock = size_t{256} << 10;
constexpr char kLockedPayload[] = "raftly/locked";
constexpr size_t kSampleBytes = 32;

absl::StatusCode CodeOf(int error) {
  switch (error) {
    case ENOENT:
      return absl::StatusCode::kNotFound;
    case EEXIST:
    case ENOTDIR:
      return absl::StatusCode::kAlreadyExists;
    case EACCES:
    case EPERM:
    case EROFS:
      return absl::StatusCode::kPermissionDenied;
    case ENOSPC:
    case EDQUOT:
    case EFBIG:  // the file size limit was reached, which callers handle like a full disk
      return absl::StatusCode::kResourceExhausted;
    default:
      return absl::StatusCode::kInternal;
  }
}

absl::Status ErrorAt(const std::string& path, const char* operation, int error = errno) {
  // Do not use strerror: it is not thread-safe.
  return absl::Status(CodeOf(error), absl::StrCat(path, ": ", operation, ": ", std::generic_category().message(error)));
}

class Descriptor {
 public:
  explicit Descriptor(int fd = -1) : fd_(fd) {}
  Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Descriptor& operator=(Descriptor&&) = delete;
  ~Descriptor() {
    if (fd_ < 0) return;
    close(fd_);
    FillDescriptorReserve();
  }
  int get() const { return fd_; }
  int Release() { return std::exchange(fd_, -1); }

 private:
  int fd_;
};

struct CloseDirectory {
  void operator()(DIR* directory) const {
    closedir(directory);
    FillDescriptorReserve();
  }
};

absl::StatusOr<Descriptor> OpenPath(const std::string& path, int flags) {
  int fd = -1;
  do {
    fd = OpenWithDescriptorReserve([&] { return open(path.c_str(), flags | O_CLOEXEC, kFileMode); });
  } while (fd < 0 && errno == EINTR);
  if (fd < 0) return ErrorAt(path, "open");
  return Descriptor(fd);
}

absl::Status WriteAllAt(int fd, const std::string& path, uint64_t offset, std::string_view data) {
  while (!data.empty()) {
    const ssize_t n = pwrite(fd, data.data(), data.size(), static_cast<off_t>(offset));
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return ErrorAt(path, "write");
    offset += static_cast<uint64_t>(n);
    data.remove_prefix(static_cast<size_t>(n));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> ReadAt(int fd, const std::string& path, uint64_t offset, uint64_t size) {
  std::string contents(size, '\0');
  size_t have = 0;
  while (have < contents.size()) {
    const ssize_t n = pread(fd, contents.data() + have, contents.size() - have, static_cast<off_t>(offset + have));
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && os::MeansDamagedData(errno)) return absl::DataLossError(ErrorAt(path, "read").message());
    if (n < 0) return ErrorAt(path, "read");
    if (n == 0) break;
    have += static_cast<size_t>(n);
  }
  contents.resize(have);
  return contents;
}

// Returns false and sets errno if the permissions or a read-only file system forbid the access. Other errors do not
// count, because a sandbox may reject the system call itself.
bool MayAccess(const std::string& path, int mode) {
  return faccessat(AT_FDCWD, path.c_str(), mode, AT_EACCESS) == 0 || (errno != EACCES && errno != EROFS);
}

// Returns an error unless `path` leads to the open file `fd`, and this process may use it as `access_mode` says. An
// inode number is not reused while its file is open, so the comparison cannot be deceived.
absl::StatusOr<struct stat> StatIfSameFile(int fd, const std::string& path, int access_mode) {
  struct stat opened {};
  struct stat named {};
  if (stat(path.c_str(), &named) != 0 || fstat(fd, &opened) != 0) return ErrorAt(path, "stat");
  if (named.st_dev != opened.st_dev || named.st_ino != opened.st_ino)
    return absl::NotFoundError(absl::StrCat(path, ": was replaced, unmounted or hidden by a mount"));
  if (!MayAccess(path, access_mode)) return ErrorAt(path, "access");
  return opened;
}

// The first bytes of a write to a file.
struct WriteSample {
  uint64_t offset = 0;
  std::string bytes;
};

class PosixFile : public File {
 public:
  PosixFile(std::string path, Descriptor fd, uint64_t size)
      : path_(std::move(path)), fd_(std::move(fd)), zeroed_(size), size_(size) {}

  absl::Status WriteAt(uint64_t offset, std::string_view data) override {
    absl::Status status = WriteAllAt(fd_.get(), path_, offset, data);
    if (!status.ok()) return PermanentError(status);
    size_ = std::max<uint64_t>(size_, offset + data.size());
    if (offset < checked_write_.offset + checked_write_.bytes.size()) checked_write_ = {};
    last_write_.offset = offset;
    last_write_.bytes = data.substr(0, kSampleBytes);
    ZeroAhead(offset + data.size());
    return absl::OkStatus();
  }

  absl::Status Reserve(uint64_t from, uint64_t to) override {
    if (from >= to) return absl::OkStatus();
    struct stat info {};
    if (fstat(fd_.get(), &info) != 0) return ErrorAt(path_, "stat");
    const auto before = static_cast<uint64_t>(info.st_size);
    shortened_ |= before < size_;
    // Skip the space that the file has already, unless it has holes. A full XFS refuses to allocate it a second time.
    if (static_cast<uint64_t>(info.st_blocks) * 512 >= before) from = std::max(from, before);
    absl::Status status = from < to ? Allocate(from, to) : absl::OkStatus();
    if (status.ok()) size_ = std::max(size_, to);
    if (status.ok() || !absl::IsResourceExhausted(status)) return status;
    // A failed allocation may still have enlarged the file. Restore the old size, so other files can use the space.
    if (fstat(fd_.get(), &info) == 0 && static_cast<uint64_t>(info.st_size) == before) return status;
    if (absl::Status undone = Truncate(before); !undone.ok()) return PermanentError(undone);
    return status;
  }

  absl::Status Truncate(uint64_t size) override {
    resized_ = true;
    zeroed_ = std::min(zeroed_, size);
    allocated_ = std::min(allocated_, size);
    size_ = size;
    last_write_ = checked_write_ = {};
    if (ftruncate(fd_.get(), static_cast<off_t>(size)) != 0) return ErrorAt(path_, "truncate");
    return absl::OkStatus();
  }

  void RangeSync(uint64_t from, uint64_t to) override { os::StartWriteback(fd_.get(), from, to); }

  absl::Status Sync() override {
    const bool resized = std::exchange(resized_, false);
    if ((resized ? os::Sync(fd_.get()) : os::SyncData(fd_.get())) != 0) return PermanentError(ErrorAt(path_, "sync"));
    return absl::OkStatus();
  }

  absl::Status CheckStillAt(const std::string& path) override {
    const absl::StatusOr<struct stat> info = StatIfSameFile(fd_.get(), path, R_OK | W_OK);
    if (!info.ok()) return info.status();
    if (shortened_ || static_cast<uint64_t>(info->st_size) < size_)
      return absl::DataLossError(absl::StrCat(path, ": was shortened by another program"));
    // Copying an older version over the file keeps its inode, and often its size. But it undoes a recent write.
    for (const WriteSample* sample : {&checked_write_, &last_write_}) {
      const absl::StatusOr<std::string> found = ReadAt(fd_.get(), path, sample->offset, sample->bytes.size());
      if (!found.ok()) return found.status();
      if (*found != sample->bytes)
        return absl::DataLossError(absl::StrCat(path, ": was overwritten by another program"));
    }
    checked_write_ = last_write_;
    return absl::OkStatus();
  }

 private:
  // Allocates disk space, so that a full disk is reported before anything is written. Writes zeros if the system has
  // no better way.
  absl::Status Allocate(uint64_t from, uint64_t to) {
    int result = 0;
    do {
      result = os::Allocate(fd_.get(), from, to);
    } while (result != 0 && errno == EINTR);
    if (result == 0) {
      allocated_ = to;
      return absl::OkStatus();
    }
    if (errno != EOPNOTSUPP) return ErrorAt(path_, "allocate");
    return ZeroFill(from, to);
  }

  absl::Status ZeroFill(uint64_t from, uint64_t to) {
    static const std::string zeros(kZeroBlock, '\0');
    while (from < to) {
      const uint64_t n = std::min<uint64_t>(to - from, zeros.size());
      absl::Status status = WriteAllAt(fd_.get(), path_, from, std::string_view(zeros.data(), n));
      if (!status.ok()) return status;
      from += n;
    }
    return absl::OkStatus();
  }

  // Fills some of the preallocated space after `end` with zeros. This speeds up later syncs, because overwriting a disk
  // block is faster than writing it for the first time.
  void ZeroAhead(uint64_t end) {
    zeroed_ = std::max(zeroed_, end);
    if (zeroed_ - end >= kZeroBlock || zeroed_ >= allocated_) return;
    const uint64_t to = std::min(zeroed_ + kZeroBlock, allocated_);
    // Writing zeros in advance only speeds up later syncs, so an error is harmless. After an error, pretend that all
    // preallocated space is zeroed, so that the write is not retried.
    zeroed_ = ZeroFill(zeroed_, to).ok() ? to : allocated_;
  }

  const std::string path_;
  const Descriptor fd_;
  bool resized_ = false;  // whether Truncate was called since the last Sync
  // ZeroAhead() fills preallocated space with zeros to speed up later syncs. It continues at this file offset. Bytes
  // before the offset may hold data and must not be zeroed.
  uint64_t zeroed_;
  uint64_t allocated_ = 0;  // end of the space that Reserve has allocated

  // With the following fields, CheckStillAt notices changes by other programs.
  uint64_t size_;           // the size that the file should have
  bool shortened_ = false;  // Reserve has found the file too short, and has then extended it
  WriteSample last_write_;
  WriteSample checked_write_;  // the last write before the previous check; empty if we have overwritten it since
};

// The lock on a directory. The kernel releases it when the descriptor is closed, and also if the process dies.
class PosixLock : public FileLock {
 public:
  PosixLock(std::string path, Descriptor fd) : path_(std::move(path)), fd_(std::move(fd)) {}

  absl::Status CheckDirectory() const override { return StatIfSameFile(fd_.get(), path_, R_OK | W_OK | X_OK).status(); }

 private:
  const std::string path_;
  const Descriptor fd_;
};

bool IsDirectory(const std::string& path) {
  struct stat info {};
  return stat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode);
}

std::string ParentOf(std::string path) {
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  const size_t slash = path.rfind('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

class PosixFileSystem : public FileSystem {
 public:
  absl::Status CreateDirectory(const std::string& path) override {
    // If the directory already exists and is empty, assume that it is meant for us alone, and try to make it private.
    // Leave it unchanged if it has files or the sticky bit (like /tmp), because other programs may use it.
    struct stat info {};
    if (stat(path.c_str(), &info) == 0 && (info.st_mode & S_ISVTX) == 0) {
      auto names = List(path);
      if (names.ok()) std::erase(*names, "lost+found");  // the root of a newly formatted disk counts as empty
      if (names.ok() && names->empty()) chmod(path.c_str(), kDirectoryMode);
    }
    return CreateWithParents(path);
  }

  absl::StatusOr<std::string> Read(const std::string& path) override {
    absl::StatusOr<Descriptor> fd = OpenPath(path, O_RDONLY);
    if (!fd.ok()) return fd.status();
    struct stat info {};
    if (fstat(fd->get(), &info) != 0) return ErrorAt(path, "stat");
    return ReadAt(fd->get(), path, 0, static_cast<uint64_t>(info.st_size));
  }

  absl::StatusOr<FileInfo> Stat(const std::string& path) override {
    struct stat info {};
    if (stat(path.c_str(), &info) != 0) return ErrorAt(path, "stat");
    if (!MayAccess(path, R_OK)) return ErrorAt(path, "access");
    return FileInfo{static_cast<uint64_t>(info.st_size), os::ChangedAtNs(info), S_ISDIR(info.st_mode)};
  }

  absl::StatusOr<SpaceInfo> Space(const std::string& path) override {
    struct statvfs disk {};
    struct stat info {};
    if (statvfs(path.c_str(), &disk) != 0 || stat(path.c_str(), &info) != 0) return ErrorAt(path, "statvfs");
    return SpaceInfo{uint64_t{disk.f_bavail} * disk.f_frsize, uint64_t{disk.f_blocks} * disk.f_frsize,
                     static_cast<uint64_t>(info.st_dev)};
  }

  void DropCache(const std::string& path) override {
    const absl::StatusOr<Descriptor> fd = OpenPath(path, O_RDONLY);
    if (fd.ok()) os::DropCache(fd->get());
  }

  bool DisableCopyOnWrite(const std::string& directory) override {
    const absl::StatusOr<Descriptor> fd = OpenPath(directory, O_RDONLY | O_DIRECTORY);
    return fd.ok() && os::DisableCopyOnWrite(fd->get());
  }

  absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override {
    absl::StatusOr<Descriptor> fd = OpenPath(path, O_RDONLY);
    if (!fd.ok()) return fd.status();
    return ReadAt(fd->get(), path, offset, size);
  }

  absl::StatusOr<std::vector<std::string>> List(const std::string& directory) override {
    absl::StatusOr<Descriptor> fd = OpenPath(directory, O_RDONLY | O_DIRECTORY);
    if (!fd.ok()) return fd.status();
    const std::unique_ptr<DIR, CloseDirectory> entries(fdopendir(fd->get()));
    if (entries == nullptr) return ErrorAt(directory, "list");
    fd->Release();
    std::vector<std::string> names;
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread uses this stream.
    for (errno = 0; const dirent* entry = readdir(entries.get()); errno = 0) {
      const std::string_view name = entry->d_name;
      if (name != "." && name != "..") names.emplace_back(name);
    }
    if (errno != 0) return ErrorAt(directory, "list");
    std::sort(names.begin(), names.end());
    return names;
  }

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) override {
    absl::StatusOr<Descriptor> fd = OpenPath(path, O_RDWR | O_CREAT);
    if (!fd.ok()) return fd.status();
    struct stat info {};
    if (fstat(fd->get(), &info) != 0) return ErrorAt(path, "stat");
    return std::make_unique<PosixFile>(path, *std::move(fd), static_cast<uint64_t>(info.st_size));
  }

  absl::Status ReplaceAtomically(const std::string& path, std::string_view contents) override {
    const std::string temporary = path + ".tmp";
    absl::Status status = WriteDurably(temporary, contents);
    if (status.ok() && rename(temporary.c_str(), path.c_str()) != 0) status = ErrorAt(path, "rename");
    if (status.ok()) return SyncDirectory(ParentOf(path));
    unlink(temporary.c_str());
    return status;
  }

  absl::Status Rename(const std::string& from, const std::string& to) override {
    return rename(from.c_str(), to.c_str()) == 0 ? absl::OkStatus() : ErrorAt(from, "rename");
  }

  absl::Status Remove(const std::string& path) override {
    return unlink(path.c_str()) == 0 || errno == ENOENT ? absl::OkStatus() : ErrorAt(path, "remove");
  }

  absl::Status SyncDirectory(const std::string& path) override {
    absl::StatusOr<Descriptor> fd = OpenPath(path, O_RDONLY | O_DIRECTORY);
    if (!fd.ok()) return fd.status();
    if (os::Sync(fd->get()) != 0) return ErrorAt(path, "sync directory");
    return absl::OkStatus();
  }

  // Uses flock, not fcntl: a lock from flock also keeps out other callers in this process, and stays locked if the
  // process closes another descriptor of the same file.
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override {
    absl::StatusOr<Descriptor> fd = OpenPath(path, O_RDONLY | O_DIRECTORY);
    if (!fd.ok()) return fd.status();
    int result = 0;
    do {
      result = flock(fd->get(), LOCK_EX | LOCK_NB);
    } while (result != 0 && errno == EINTR);
    if (result != 0 && errno == EWOULDBLOCK) {
      absl::Status locked = absl::FailedPreconditionError(
          absl::StrCat(path, ": another process holds this lock; is another server running on this directory?"));
      locked.SetPayload(kLockedPayload, absl::Cord("1"));
      return locked;
    }
    if (result != 0) return ErrorAt(path, "lock");
    return std::make_unique<PosixLock>(path, *std::move(fd));
  }

  // Other users need no check, because they cannot read the owner's files.
  absl::Status CheckOwner(const std::string& path, bool (*matters)(std::string_view)) override {
    if (geteuid() != 0) return absl::OkStatus();
    std::vector<std::string> names = List(path).value_or(std::vector<std::string>());
    names.emplace_back(".");
    for (const std::string& name : names) {
      struct stat info {};
      if (!matters(name) || stat(absl::StrCat(path, "/", name).c_str(), &info) != 0 || info.st_uid == 0) continue;
      return absl::PermissionDeniedError(
          absl::StrCat(name == "." ? path : absl::StrCat(path, "/", name),
                       ": belongs to another user, who could not use files of root; run the command with sudo -u '#",
                       info.st_uid, "'"));
    }
    return absl::OkStatus();
  }

 private:
  absl::Status CreateWithParents(const std::string& path) {
    const std::string parent = ParentOf(path);
    if (IsDirectory(path)) {
      // The process that created `path` may have crashed before making it durable, so sync the parent directory now.
      // Ignore a permission error: it means that someone else has set up `path` for us.
      absl::Status synced = SyncDirectory(parent);
      return absl::IsPermissionDenied(synced) ? absl::OkStatus() : synced;
    }
    if (parent == path) return ErrorAt(path, "create directory", ENOENT);
    if (absl::Status status = CreateWithParents(parent); !status.ok()) return status;
    if (mkdir(path.c_str(), kDirectoryMode) != 0) {
      const int error = errno;
      if (error != EEXIST || !IsDirectory(path))
        return ErrorAt(path, "create directory", error == EEXIST ? ENOTDIR : error);
    }
    return SyncDirectory(parent);
  }

  static absl::Status WriteDurably(const std::string& path, std::string_view contents) {
    absl::StatusOr<Descriptor> fd = OpenPath(path, O_WRONLY | O_CREAT | O_TRUNC);
    if (!fd.ok()) return fd.status();
    if (absl::Status status = WriteAllAt(fd->get(), path, 0, contents); !status.ok()) return status;
    if (os::Sync(fd->get()) != 0) return ErrorAt(path, "sync");
    return absl::OkStatus();
  }
};

}  // namespace

std::unique_ptr<FileSystem> NewPosixFileSystem() {
  FillDescriptorReserve();
  return std::make_unique<PosixFileSystem>();
}

bool IsLockedByAnotherProcess(const absl::Status& status) { return status.GetPayload(kLockedPayload).has_value(); }

}  // namespace raftly
