// Reads, writes and sends a node's snapshots. SnapshotDriver decides when to take one, and RaftCore
// decides which peers need one.
//
// Methods are called on the node's loop, unless their comment says otherwise. The state machine is used on the apply
// executor, and files are read and written on the snapshots executor.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include <functional>
#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/environment.h"
#include "raft/state/applier.h"
#include "raft/state/observer.h"
#include "raft/state/snapshot_policy.h"
#include "raft/state/state_loader.h"
#include "raft/storage/snapshot_store.h"
#include "raftly/advanced/raft_core.h"
#include "raftly/advanced/raw_state_machine.h"

namespace raftly {

class Snapshots : public std::enable_shared_from_this<Snapshots> {
 public:
  struct Info {
    LogPosition last_included;
    uint64_t size = 0;
    std::string configuration;
    bool has_state = true;             // see SnapshotHeader
    uint64_t free_bytes = UINT64_MAX;  // on the disk afterwards; set by Take() for a state on disk
  };

  Snapshots(Environment environment, RawStateMachine& machine, std::shared_ptr<Applier> applier, std::string directory,
            SnapshotPolicy policy, const Protections& protections, NodeObserver& observer)
      : environment_(environment),
        machine_(machine),
        applier_(std::move(applier)),
        policy_(policy),
        atomic_snapshot_index_(protections.atomic_snapshot_index),
        state_verification_(protections.state_verification),
        observer_(observer),
        store_(environment.files, std::move(directory), protections.sync_before_rename, policy.reserve_bytes) {}

  // Call this before the node runs.
  void SetCorruptionHandler(CorruptionHandler handler) { on_corruption_ = std::move(handler); }

  // Loads the newest intact snapshot into the state machine at startup. Corrupt snapshots are renamed and skipped.
  // The log has been compacted up to `log_base`, so only a snapshot that reaches at least that far is usable.
  // A state on disk is replaced only if it is older than that snapshot.
  //
  // Without a usable snapshot, returns nullopt if the log was never compacted, and DataLoss otherwise.
  // Returns Unimplemented if the snapshot was written by a newer version or by a different state machine.
  absl::StatusOr<std::optional<Info>> Open(LogPosition log_base);

  // Returns the header of the newest snapshot, even if the rest of it is corrupt. Call this only before the node runs.
  std::optional<SnapshotHeader> NewestHeader() const { return store_.NewestHeader(); }

  const std::string& application() const { return format_.name; }
  // Whether the state survives a restart, so that a snapshot needs it only for a peer or a backup.
  bool state_is_on_disk() const { return state_is_on_disk_; }
  // Takes a snapshot of the state machine. `done` runs on the node's event loop once the snapshot is durable, or after
  // an error. Only one snapshot may be in progress. Requires: `with_state`, or state_is_on_disk().
  void Take(std::string configuration, absl::AnyInvocable<void(absl::StatusOr<Info>)> done, bool with_state = true);
  bool taking() const { return taking_; }
  // Writes the rest of the current snapshot at full speed, even if the node is busy. May be called from any thread.
  void StopThrottling() { unthrottled_ = true; }
  // Cancels the snapshot that is being taken, and the one that is being loaded. May be called from any thread.
  void Stop();
  // Deletes old snapshots. `retained` says how many of the newest to keep. Also keeps those in `needed`, which peers
  // still use. If the newest has no state, the others drop theirs unless they are needed.
  //
  // If at least `retained` snapshots remain, calls done(index) on the snapshots executor. `index` is the last entry
  // that the oldest remaining snapshot covers. The log may be compacted up to there.
  void Prune(std::set<Index> needed, size_t retained, absl::AnyInvocable<void(Index)> done);
  // Sets disk space aside for the next snapshot. Call this, from any thread, when a full disk has space again.
  void RestoreReserve() {
    environment_.snapshots.Post([self = shared_from_this()] { self->store_.RestoreReserve(); });
  }

  // Whether the state machine may load a snapshot while its chunks are still arriving.
  enum class EagerLoad { kDisabled, kEnabled };
  // Stores a chunk of a snapshot from another node, then calls `done` on the node's event loop. Fails if the chunk
  // cannot be written or the snapshot is invalid. Unless `cluster_id` is empty, also rejects a snapshot from a
  // different cluster.
  void Store(InstallSnapshotRequest chunk, std::string cluster_id, EagerLoad eager_load,
             absl::AnyInvocable<void(absl::StatusOr<ChunkStored>, std::string configuration)> done);
  // The stored snapshot heals a crash inside the load. An empty state on disk has nothing to lose, so it does without
  // that copy, provided that the log is not compacted.
  bool MayLoadDirectly() const {
    return loading_ || (state_is_on_disk_ && !taking_ && !applier_->applied() && !applier_->skipping());
  }
  // Like Store, but passes the chunk to the state machine. After the last one, loads the state, writes the snapshot's
  // header, and calls `done` a second time (see ChunkStored::loaded).
  using OnStored = std::function<void(absl::StatusOr<ChunkStored>, const std::string& configuration)>;
  void LoadDirectly(InstallSnapshotRequest chunk, std::string cluster_id, OnStored done);
  bool loading() const { return loading_.has_value(); }

  // Loads a received snapshot into the state machine, once the entries already queued have been applied. `at` is the
  // snapshot's last log position. If loading fails, so does the Applier.
  void Load(LogPosition at);

  struct Range {
    Index snapshot;
    uint64_t offset = 0;
    uint64_t bytes = 0;
    // The node that this part of the snapshot is sent to. Empty if the file is read only to check it for corruption.
    NodeId peer = {};
    // Whether to check the snapshot file for corruption while reading it. Must be false during the node's startup, to
    // avoid a data race: the check reads the list of snapshots, which Open() may be changing at that time.
    bool verify = true;
  };
  // Reads a part of a snapshot file for a peer, then calls `done` on the snapshots executor. Results arrive in the
  // order of the calls.
  void ReadChunk(Range range, absl::AnyInvocable<void(absl::StatusOr<Bytes>)> done);
  // Reads and verifies a part of a snapshot file. A corrupt file is reported and renamed, so that it is never read
  // again. Called on the snapshots executor.
  absl::StatusOr<std::string> ReadVerified(const Range& range);
  // Reports snapshot files that another program has deleted or shortened. Called on the snapshots executor.
  void CheckFiles();
  // Gives access to the snapshot files. Call it on the executor that reads and writes those files.
  const SnapshotStore& store() const { return store_; }

  // Returns an object that serializes the state machine's data for VerifyState, or null if that could detect nothing.
  // Call it on the executor that applies entries.
  std::unique_ptr<StateExporter> ExportState() { return machine_.traits().verifies_state ? machine_.Save() : nullptr; }
  // Detects memory corruption: reports an error if the data from `exporter` does not match the state machine's
  // checksum. Requires: `exporter` has been read to the end. Call it on the executor that applies entries.
  absl::Status VerifyState(const StateExporter& exporter);

  // The steps of an export, which SnapshotStream uses too. Call them on the apply executor.
  // Makes a state on disk durable. Fails if the state machine has failed.
  absl::Status SyncState();
  // Completes `header`, and returns the exporter of the state that it describes.
  std::unique_ptr<StateExporter> BeginExport(SnapshotHeader& header);
  // Appends the next slice of the state to `out`. Returns false if it was the last one, and the state was intact.
  absl::StatusOr<bool> ExportSlice(StateExporter& exporter, std::string& out);

  // Fails if a state on disk would get short of space after `bytes` more are written. May be called on any executor.
  absl::Status CheckSpace(uint64_t bytes = 0) const;
  // Returns nullopt if the space of the disk is unknown. May be called on any executor.
  std::optional<SpaceInfo> Space() const;
  const SnapshotPolicy& policy() const { return policy_; }
  NodeObserver& observer() const { return observer_; }

 private:
  struct SnapshotJob;

  absl::StatusOr<Info> Resume(Index index);
  absl::StatusOr<Info> Load(Index index);
  void DropUnneededStates(const std::set<Index>& needed);
  absl::StatusOr<Info> FinishLoading(Index index, StateLoader& loader);
  void LoadEagerly(LogPosition at, uint64_t end);
  void DiscardReceived();
  absl::Status CheckReceived(const absl::StatusOr<SnapshotHeader>& header, LogPosition announced,
                             const std::string& cluster_id) const;
  absl::StatusOr<ChunkStored> FeedDirectly(const InstallSnapshotRequest& chunk, const std::string& cluster_id);
  absl::StatusOr<SnapshotHeader> FinishDirectly(SnapshotId snapshot);
  absl::Status ResumeDirectLoad();
  void CompleteDirectLoad(SnapshotId snapshot, OnStored done);
  void Describe(SnapshotHeader& header) const;
  void Begin(const std::shared_ptr<SnapshotJob>& job);
  void ReadSlice(const std::shared_ptr<SnapshotJob>& job);
  void NextSlice(const std::shared_ptr<SnapshotJob>& job, Duration pause);
  void WriteSlice(const std::shared_ptr<SnapshotJob>& job, const std::string& bytes, bool last, Duration read_time);
  absl::StatusOr<ChunkStored> AppendChunk(const InstallSnapshotRequest& chunk, const std::string& cluster_id,
                                          EagerLoad eager_load, std::string& configuration);

  const Environment environment_;
  RawStateMachine& machine_;
  const RawStateMachine::Format format_ = machine_.format();
  const bool state_is_on_disk_ = machine_.stored().has_value();
  const std::shared_ptr<Applier> applier_;
  const SnapshotPolicy policy_;
  // If true (the normal case), a snapshot captures the state and the last applied index at the same instant.
  // Experiments set this to false to provoke a bug: the snapshot's index then covers entries that are missing from its
  // state.
  const bool atomic_snapshot_index_;
  const bool state_verification_;
  NodeObserver& observer_;
  CorruptionHandler on_corruption_ = [](const Corruption&) {};

  std::atomic<bool> stopping_ = false;
  std::atomic<bool> unthrottled_ = false;
  bool taking_ = false;
  std::optional<SnapshotId> loading_;  // the snapshot that LoadDirectly has received completely
  uint64_t loading_bytes_ = 0;

  // After startup, the next three fields are used only on the executor for snapshot work (environment_.snapshots).
  // Exception: loading a snapshot reads store_ on the executor that applies entries.
  SnapshotStore store_;
  std::unique_ptr<SnapshotStore::Receiver> receiver_;
  SnapshotId receiving_;

  // Loads a snapshot while its chunks are still arriving, so that little work is left after the last one. Used on the
  // apply executor.
  std::optional<StateLoader> eager_loader_;
  LogPosition eager_snapshot_;
  std::optional<SnapshotId> direct_;  // set if LoadDirectly feeds `eager_loader_`
  LogPosition loaded_directly_;
  std::atomic<uint64_t> eager_bytes_ = 0;  // how much of the incoming snapshot the state machine has got
};

}  // namespace raftly
