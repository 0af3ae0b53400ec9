#include "storage_vfs.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace sql {

template <class Operation>
int StorageVfs::Try(Operation operation) {
  if (error_.ok()) error_ = operation(*storage_);
  return error_.ok() ? SQLITE_OK : SQLITE_IOERR;
}

// An open file. The storage creates it with the first write, and until then it counts as empty.
struct StorageVfs::File {
  sqlite3_file base;
  StorageVfs* vfs;
  const char* name;  // SQLite keeps the text until it closes the file.

  static File& Of(sqlite3_file* file) { return *reinterpret_cast<File*>(file); }
  static StorageVfs& Of(sqlite3_vfs* vfs) { return *static_cast<StorageVfs*>(vfs->pAppData); }
  static absl::Status UnlessMissing(const absl::Status& status) {
    return absl::IsNotFound(status) ? absl::OkStatus() : status;
  }

  static int Read(sqlite3_file* file, void* out, int size, sqlite3_int64 offset) {
    std::string bytes;
    const int code = Of(file).vfs->Try([&](raftly::Storage& storage) {
      absl::StatusOr<std::string> read = storage.Read(Of(file).name, offset, size);
      if (read.ok()) bytes.swap(*read);
      return UnlessMissing(read.status());
    });
    const bool is_short = std::cmp_less(bytes.size(), size);
    bytes.resize(size);  // SQLite requires zeros after the end of the file.
    std::ranges::copy(bytes, static_cast<char*>(out));
    return code == SQLITE_OK && is_short ? SQLITE_IOERR_SHORT_READ : code;
  }

  static int Write(sqlite3_file* file, const void* data, int size, sqlite3_int64 offset) {
    const std::string_view bytes(static_cast<const char*>(data), size);
    return Of(file).vfs->Try([&](raftly::Storage& storage) { return storage.Write(Of(file).name, offset, bytes); });
  }

  static int Truncate(sqlite3_file* file, sqlite3_int64 size) {
    return Of(file).vfs->Try([&](raftly::Storage& storage) { return storage.Truncate(Of(file).name, size); });
  }

  static int Sync(sqlite3_file* file, int /*flags*/) {
    return Of(file).vfs->Try([&](raftly::Storage& storage) { return UnlessMissing(storage.Sync(Of(file).name)); });
  }

  static int Size(sqlite3_file* file, sqlite3_int64* out) {
    return Of(file).vfs->Try([&](raftly::Storage& storage) {
      const absl::StatusOr<uint64_t> size = storage.Size(Of(file).name);
      *out = static_cast<sqlite3_int64>(size.value_or(0));
      return UnlessMissing(size.status());
    });
  }

  static int Open(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* flags_out) {
    static constexpr sqlite3_io_methods kMethods = {
        .iVersion = 1,
        .xClose = [](sqlite3_file*) { return SQLITE_OK; },
        .xRead = Read,
        .xWrite = Write,
        .xTruncate = Truncate,
        .xSync = Sync,
        .xFileSize = Size,
        .xLock = [](sqlite3_file*, int) { return SQLITE_OK; },
        .xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; },
        .xCheckReservedLock = [](sqlite3_file*, int* is_locked) { return *is_locked = 0; },
        .xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; },
        .xSectorSize = [](sqlite3_file*) { return 4096; },
        .xDeviceCharacteristics = [](sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; }};
    Of(file) = {{name == nullptr ? nullptr : &kMethods}, &Of(vfs), name};
    if (flags_out != nullptr) *flags_out = flags;
    return name == nullptr ? SQLITE_CANTOPEN : SQLITE_OK;
  }

  static int Delete(sqlite3_vfs* vfs, const char* name, int /*sync_directory*/) {
    return Of(vfs).Try([&](raftly::Storage& storage) { return storage.Remove(name); });
  }

  static int Exists(sqlite3_vfs* vfs, const char* name, int /*flags*/, int* exists) {
    return Of(vfs).Try([&](raftly::Storage& storage) {
      const absl::StatusOr<uint64_t> size = storage.Size(name);
      *exists = size.value_or(0) > 0;
      return UnlessMissing(size.status());
    });
  }
};

StorageVfs::StorageVfs(std::shared_ptr<raftly::Storage> storage)
    : storage_(std::move(storage)), name_("raftly-" + std::to_string(reinterpret_cast<uintptr_t>(this))) {
  vfs_.iVersion = 1;
  vfs_.szOsFile = sizeof(File);
  vfs_.mxPathname = 255;
  vfs_.zName = name();
  vfs_.pAppData = this;
  vfs_.xOpen = File::Open;
  vfs_.xDelete = File::Delete;
  vfs_.xAccess = File::Exists;
  vfs_.xFullPathname = [](sqlite3_vfs*, const char* name, int size, char* out) {
    sqlite3_snprintf(size, out, "%s", name);
    return SQLITE_OK;
  };
  vfs_.xRandomness = [](sqlite3_vfs*, int, char*) { return 0; };
  vfs_.xSleep = [](sqlite3_vfs*, int) { return 0; };
  vfs_.xCurrentTime = [](sqlite3_vfs*, double*) { return SQLITE_ERROR; };
  sqlite3_vfs_register(&vfs_, /*makeDflt=*/0);
}

StorageVfs::~StorageVfs() { sqlite3_vfs_unregister(&vfs_); }

}  // namespace sql
