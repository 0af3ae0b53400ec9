// A simulated disk. Only synced data is certain to survive a power failure.
//
//   SimDisk disk({.lost_permille = 700}, seed);
//   disk.Fail(SimDisk::Crash::kPower);   // unsynced writes survive in part, in any order, possibly corrupted
//
// In a power failure, every unsynced write is split at sector boundaries. Each part survives, is lost or is corrupted,
// independently of the others. Unsynced changes of a file's size and of directory entries also survive or are lost
// independently. Bytes that were not written change only if the disk garbles a whole sector. A rename happens
// completely or not at all.
//
// File operations take no simulated time. The caller simulates their duration, which it gets from ServiceTime(). To
// crash between a write and its sync, call BeginCrash(), run the code that writes and syncs, then call Fail(). Files
// that were opened before a crash cannot be used after it.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaos/env/byte_rate.h"
#include "raft/env/files.h"
#include "raftly/sim/random.h"

namespace raftly {

struct DiskSettings {
  Duration sync_low = std::chrono::microseconds(80);
  Duration sync_high = std::chrono::milliseconds(2);
  uint32_t slow_permille = 5;  // chance that a sync gets an extra delay of up to `slow`
  Duration slow = std::chrono::milliseconds(60);
  uint32_t lost_permille = 500;     // share of the unsynced data that a power failure loses
  uint32_t damaged_permille = 100;  // chance that unsynced data is corrupt if it survives a power failure
  // Chance that a power failure fills a sector that is being written with random bytes, including its older bytes.
  uint32_t garbled_permille = 0;
  ByteRate throughput = {};  // limits writes only, because reads usually come from the page cache
};

class SimDisk : public FileSystem {
 public:
  // The kinds of crash:
  // - kProcess: only the process dies. Unsynced writes stay in the page cache, so a later sync can make them durable.
  //   Exception: once the sync of a write has failed, later syncs skip that write (Rebello et al., ATC'20).
  // - kPower: the machine loses power. Only synced data is certain to survive.
  enum class Crash { kProcess, kPower };
  // The ways in which a file can be damaged at a certain offset, even after a sync.
  enum class Damage {
    kFlippedBit,
    kZeroedSector,
    kGarbledSector,
    // Reads fail until the file is deleted, or truncated before the sector. So do writes into a part of its page.
    kUnreadableSector,
    kShortened,  // the file ends at the offset
    kDeleted,    // a process that has the file open can still write to it
  };

  static constexpr uint64_t kSectorBytes = 512;

  SimDisk(DiskSettings settings, uint64_t seed) : settings_(settings), random_(seed) {}

  absl::Status CreateDirectory(const std::string& path) override;
  absl::StatusOr<std::string> Read(const std::string& path) override;
  absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override;
  absl::StatusOr<SpaceInfo> Space(const std::string& path) override;
  void DropCache(const std::string& path) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& directory) override;
  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) override;
  absl::Status ReplaceAtomically(const std::string& path, std::string_view contents) override;
  absl::Status Rename(const std::string& from, const std::string& to) override;
  absl::Status Remove(const std::string& path) override;
  absl::Status SyncDirectory(const std::string& path) override;
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override;

  // Returns a FileSystem through which one simulated process uses this disk. The FileSystem stops working at the next
  // call of Fail() or Wipe(), and must not outlive the disk.
  std::unique_ptr<FileSystem> OpenForProcess();

  // Returns the simulated duration of the next write, including its sync. The size of that write is not known yet. As
  // an estimate, this uses the number of bytes written since the previous call.
  Duration ServiceTime(Time now);
  // Returns when the disk, with its limited throughput, will have finished all writes so far.
  Time IdleAt(Time now) const { return std::max(busy_until_, now) + settings_.throughput.TimeFor(uncharged_bytes_); }

  // Makes all syncs fail after the next `syncs`, so that a simulated crash can fall between any write and its sync.
  // Call Fail() afterwards to simulate the crash itself, or CancelCrash().
  void BeginCrash(uint64_t syncs = 0) { syncs_until_crash_ = syncs; }
  void CancelCrash() { syncs_until_crash_.reset(); }
  bool dying() const { return syncs_until_crash_ == uint64_t{0}; }
  void Fail(Crash crash);
  // Deletes all files. No file may be open.
  void Wipe();
  // Returns the contents of all files by path, including unsynced writes.
  std::map<std::string, std::string> Contents() const;
  // Creates a durable file, regardless of injected faults.
  void Put(const std::string& path, std::string_view contents);

  // ---- Faults. The FailNext functions affect one call; SetFull and SetExtraLatency last until they are reset.
  void SetFull(bool full) { full_ = full; }
  // Limits the total size of all files. Unlike with SetFull, deleting a file then makes room for others.
  void SetCapacity(uint64_t bytes) { capacity_ = bytes; }
  // Lets `free_bytes` decide how much space is free, for example because two disks share it. Files can grow while it
  // returns more than 0. Null removes this limit.
  void SetFreeSpace(std::function<uint64_t()> free_bytes) { free_bytes_ = std::move(free_bytes); }
  // The total size of the files whose path contains `part`.
  uint64_t UsedBytes(std::string_view part = {}) const;
  void FailNextWrite() { fail_next_write_ = true; }
  void FailNextSync() { fail_next_sync_ = true; }
  // Until `time`, no sync completes.
  void StallUntil(Time time) { stalled_until_ = time; }
  void SetExtraLatency(Duration by) { slower_by_ = by; }
  // Whether no injected fault is active or pending.
  bool IsHealthy(Time now) const {
    return !full_ && capacity_ == UINT64_MAX && !free_bytes_ && !fail_next_write_ && !fail_next_sync_ &&
           stalled_until_ <= now && slower_by_ == Duration(0);
  }
  void ForgetErrors() { fail_next_write_ = fail_next_sync_ = false; }
  // In the next power failure, the last write to each file is cut short (but not within a whole first sector), and all
  // earlier writes survive.
  void TearLastWrites() { tears_ = true; }

  // ---- Damage. The disk remembers what a damaged file would contain otherwise, for the checkers.
  // Requires: the file exists, and is longer than `offset`. By default, the offset also decides which bit flips.
  void Inflict(Damage damage, const std::string& path, uint64_t offset, std::optional<int> bit = {});
  // Whether a process can read the undamaged contents of the file between these offsets.
  bool IsIntact(const std::string& path, uint64_t from = 0, uint64_t to = UINT64_MAX) const;
  // Returns the synced contents of all files by path, as they would be without damage. The views are valid until the
  // disk changes.
  std::map<std::string, std::string_view> UndamagedContents() const;
  // Makes UndamagedContents() leave out the files that Damage::kDeleted has removed so far.
  void ForgetDeletedFiles();

  // The disk tells its observer what happened to written bytes: they were synced, their sync failed, or the power
  // failed before they were synced.
  enum class Seen { kSynced, kSyncFailed, kFoundUnsynced };
  void SetObserver(std::function<void(Seen, uint64_t bytes)> watch) { watch_ = std::move(watch); }

  // Why the latest failed write or sync since the last crash has failed.
  enum class Failure { kNoSpace, kInputOutput };
  std::optional<Failure> last_failure() const { return last_failure_; }

  // Returns the part of the file that is certain to survive a power failure. Empty if the file does not exist.
  std::string DurableContents(const std::string& path) const;

 private:
  class ProcessFileSystem;
  class OpenFile;
  class HeldLock;

  struct Change {
    enum class Kind { kWrite, kResize } kind = Kind::kWrite;
    uint64_t offset = 0;  // position of `data` in the file; for kResize: the new size of the file
    std::string data = {};
  };
  struct Inode {
    std::string durable;
    std::string current;
    std::vector<Change> changes;           // unsynced changes, in order; contained in `current` but not in `durable`
    std::set<uint64_t> unreadable;         // offsets of the sectors that cannot be read
    std::optional<std::string> undamaged;  // what `durable` would be without damage; set by the first damage
    bool deleted = false;                  // by damage; only the checkers still see the file
  };
  using Names = std::map<std::string, std::shared_ptr<Inode>>;

  static void Record(Inode& inode, Change change);
  void NotifyObserver(Seen what, const Inode& inode) const;
  absl::Status SyncInode(const std::string& path, Inode& inode);
  // Records the failure, and returns the message of its error.
  std::string NoteFailure(Failure failure, const std::string& path, const char* call);
  bool CanGrow(const Inode& inode, uint64_t size) const;
  void LosePower(Inode& inode);
  void SurviveInPart(Inode& inode, const Change& change, uint32_t garbled_permille);
  void Overwrite(Inode& inode, uint64_t offset, Damage damage, std::optional<int> bit = {});
  // Returns nullptr if a process would not find the file.
  std::shared_ptr<Inode> Find(const std::string& path) const;
  // Returns false if the crash that BeginCrash has announced prevents this sync.
  bool MaySync();
  static void Persist(Inode& inode, const Change& change);
  static void Apply(std::string& image, const Change& change);
  // Applies a change to the directory entries. It is visible immediately, and durable once the directory is synced.
  void Relist(std::function<void(Names&)> change);
  static std::string DirectoryOf(const std::string& path) { return path.substr(0, path.find_last_of('/')); }

  DiskSettings settings_;
  Random random_;
  Names files_;
  Names listed_;  // durable directory entries
  // File creations, renames and deletions that are not durable yet, because their directory has not been synced.
  std::vector<std::function<void(Names&)>> unlisted_;
  std::set<std::string> directories_;
  std::set<std::string> locks_;
  uint64_t run_ = 0;  // incremented by each crash or wipe, which invalidates all open files and locks
  std::optional<uint64_t> syncs_until_crash_;
  bool full_ = false;
  std::function<uint64_t()> free_bytes_;
  uint64_t capacity_ = UINT64_MAX;
  bool fail_next_write_ = false;
  bool fail_next_sync_ = false;
  std::optional<Failure> last_failure_;
  bool tears_ = false;
  Time stalled_until_{};
  Duration slower_by_{};
  uint64_t uncharged_bytes_ = 0;  // bytes written since the last call of ServiceTime
  // The time at which the disk, with its limited throughput, will have finished the writes that are queued.
  Time busy_until_{};
  std::function<void(Seen, uint64_t)> watch_;
};

}  // namespace raftly
