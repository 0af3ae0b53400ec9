// Decides what a node does with its state besides applying entries: when it takes a snapshot, when it streams the state
// to a peer or a backup, and which snapshots and log segments it deletes. Only one snapshot or stream runs at a time,
// because a state on disk cannot be synced during an export. raft/state/stream_rules.h has the rules for streams.
//
// A state in memory is sent from its snapshot file. A state on disk is streamed, and its snapshots normally have only a
// header. It has a full snapshot just after it was received, or while a peer repairs its directory from it.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "raft/membership/node_identity.h"
#include "raft/node/node_config.h"
#include "raft/repair/integrity.h"
#include "raft/repair/repair_server.h"
#include "raft/state/disk_writer.h"
#include "raft/state/log_sizes.h"
#include "raft/state/snapshot_schedule.h"
#include "raft/state/snapshot_stream.h"
#include "raft/state/stream_rules.h"

namespace raftly {

class SnapshotDriver : public std::enable_shared_from_this<SnapshotDriver> {
 public:
  // The references and functions are not used after Stop().
  struct Parts {
    Environment environment;
    std::shared_ptr<Snapshots> snapshots;
    std::shared_ptr<const Applier> applier;
    std::shared_ptr<DiskWriter> disk;
    const RaftCore& core;
    const NodeIdentity& identity;
    LogSizes& log_sizes;
    Integrity& integrity;
    RepairServer& repair_server;
    std::function<void(Input)> tell_core;
    std::function<void()> wake;  // makes the node call Step
  };

  SnapshotDriver(const NodeConfig& config, Parts parts)
      : policy_(config.snapshots), protections_(config.core.protections), parts_(std::move(parts)) {}

  // Starts whatever is due. Call it after each output of the core. `idle` means that no client waits for a write.
  void Step(const std::set<NodeId>& peers_need_stream, bool idle);
  // Fails all waiting requests.
  void Stop();

  // Whether the application is in a call that an export has caused: its Sync, its Save, the first call of its
  // exporter, or the Sync that it has postponed.
  bool waits_for_application() const { return waits_for_application_; }

  // See the functions of the same names in RaftNode.
  void TakeSnapshot(SnapshotSchedule::Callback done) { schedule_.AddRequest(std::move(done)); }
  void StreamSnapshot(SnapshotStream::OnOpened done) { stream_requests_.push_back(std::move(done)); }
  // Forces a new snapshot once the entry at `index` is applied.
  void Require(Index index) { schedule_.Require(index); }

  // Reads the data for a chunk that the core wants to send to `peer`. Calls `done` on any thread.
  void ReadChunk(const NodeId& peer, const InstallSnapshotRequest& chunk, uint64_t bytes,
                 absl::AnyInvocable<void(absl::StatusOr<SnapshotStream::Chunk>)> done);
  // Takes a new snapshot soon, in case the current file is unreadable.
  void OnTransferAborted() { schedule_.Expedite(); }
  void OnSnapshotReceived() { KeepFullSnapshot(); }
  // Keeps the newest snapshot, and deletes older snapshots and the log that it covers.
  void OnNoSpaceToReceive() { KeepOnlySnapshot(parts_.core.snapshot().index); }
  // Deletes old snapshots and log segments.
  void OnLogCompacted(LogCompacted compacted);

 private:
  struct PeerStream {
    NodeId peer;
    uint64_t id = 0;
    std::unique_ptr<SnapshotStream> stream;
  };

  bool IsBusy() const { return reader_ || parts_.snapshots->loading() || parts_.snapshots->taking(); }
  Time Now() const { return parts_.environment.loop.Now(); }

  void MaybeTakeSnapshot(bool idle);
  void RequireSnapshotForPeers();
  void BeginSnapshot(bool with_state, bool required, std::vector<SnapshotSchedule::Callback> requests);
  uint64_t LogBytesForPeers(uint64_t free_bytes) const;
  void OnSnapshotTaken(const Snapshots::Info& info);
  bool KeepsFullSnapshot();
  void KeepFullSnapshot();
  void MaybeFreeDiskSpace();
  void KeepOnlySnapshot(Index snapshot);

  void MaybeOpenStream(const std::set<NodeId>& peers);
  void OpenStream(const NodeId& reader, SnapshotStream::OnOpened on_opened);
  void OnStreamEnded(const absl::Status& why);
  void ApplyTurns(const std::set<NodeId>& waiting);
  void OnPeerStreamOpened(const NodeId& peer, absl::StatusOr<std::unique_ptr<SnapshotStream>> stream);
  const Progress::SnapshotTransfer* TransferOfStream() const;
  void CloseUnusedStream();

  const SnapshotPolicy policy_;
  const Protections protections_;
  const Parts parts_;
  SnapshotSchedule schedule_{policy_};
  bool stopped_ = false;
  // The index of the snapshot that was newest when the disk ran out of space. As long as it remains the newest, the
  // node saves space by keeping no older snapshot as a fallback.
  Index sole_snapshot_;
  uint64_t state_bytes_ = 0;  // size of the last full snapshot that this node has taken or streamed

  // For a state on disk: the newest full snapshot that was seen, and when it may be replaced by a header.
  LogPosition full_snapshot_;
  std::optional<Time> keep_full_snapshot_until_;

  std::deque<SnapshotStream::OnOpened> stream_requests_;
  StreamTurns turns_{policy_};
  std::optional<NodeId> reader_;  // of the current stream; an empty id for a backup
  SnapshotStream::Canceller cancel_stream_;
  bool waits_for_application_ = false;
  bool streamed_last_ = false;  // Streams and snapshots take turns, so that neither starves.
  std::optional<PeerStream> peer_stream_;
  uint64_t streams_opened_ = 0;
  std::set<NodeId> catching_up_;  // the peers that have received a stream, and still lack the entries after it
};

}  // namespace raftly
