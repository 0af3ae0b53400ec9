// Decides which entries and snapshots a running node gives to a peer that repairs its data (repair.h).
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <map>
#include <set>
#include <variant>

#include "absl/status/statusor.h"
#include "raft/membership/member_table.h"
#include "raft/state/results.h"
#include "raftly/advanced/raft_core.h"

namespace raftly {

class RepairServer {
 public:
  // `members` must outlive this object.
  RepairServer(const Protections& protections, const MemberTable& members)
      : checks_terms_(protections.repair_log_matching), members_(members) {}

  // Returns the answer, or else the entries that the node must read from disk first. In that case, call this function
  // again with the entries in `read`, which is empty if the read has failed.
  using EntriesOrRead = std::variant<absl::StatusOr<Reply>, LogReadRequest>;
  EntriesOrRead ServeEntries(const FetchEntriesRequest& request, const RaftCore& core,
                             const Entries* read = nullptr) const;

  struct SnapshotChoice {
    enum class Kind { kNone, kExisting, kTakeNew };
    Kind kind = Kind::kNone;
    SnapshotInfo snapshot = {};  // with kExisting
  };
  // `applied` is the last index that a new snapshot would cover.
  SnapshotChoice ChooseSnapshot(const FetchSnapshotRequest& request, const RaftCore& core, Index applied) const;
  // Keeps `snapshot` available to `peer` for a while, even if newer ones are taken. The requested chunk ends at the
  // offset `chunk_end`.
  void OnChunkRequested(const NodeId& peer, SnapshotInfo snapshot, uint64_t chunk_end, Time now);
  // Whether a peer is in the middle of a download.
  bool ExpectsChunkRequests(Time now) const;
  // Returns the indexes of the snapshots that must not be deleted. A lack of space ends all downloads.
  std::set<Index> SnapshotsInUse(Time now, bool short_of_space);
  void ForgetDownloads() { downloads_.clear(); }

 private:
  struct Download {
    SnapshotInfo snapshot;
    Time expires;
    bool has_more_chunks = false;
  };

  const bool checks_terms_;
  const MemberTable& members_;
  std::map<NodeId, Download> downloads_;
};

}  // namespace raftly
