// Reads the data directory of a node that starts. If the log or the snapshots are corrupt, fetches the missing parts
// from peers (raft/repair/repair.h), and reads the directory again.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "raft/membership/member_table.h"
#include "raft/node/node_config.h"
#include "raft/repair/repair.h"

namespace raftly {

// If the directory needs a repair, only `damage` is set. Otherwise `opened` holds the log, and `snapshot` is set if a
// snapshot was loaded.
struct DirectoryContents {
  std::optional<Wal::OpenResult> opened;
  std::optional<Snapshots::Info> snapshot;
  std::optional<DirectoryDamage> damage;
};

class Startup : public std::enable_shared_from_this<Startup> {
 public:
  // All references must stay valid while the executors run tasks of this object.
  Startup(const NodeConfig& config, Environment environment, NodeIdentity& identity, const MemberTable& members,
          std::shared_ptr<Snapshots> snapshots, std::optional<RawStateMachine::Stored> stored, NodeObserver& observer)
      : config_(config),
        environment_(environment),
        identity_(identity),
        members_(members),
        snapshots_(std::move(snapshots)),
        stored_(std::move(stored).value_or(RawStateMachine::Stored{})),
        observer_(observer) {}

  // Blocks. Repairs the damage for which it needs no peer. RaftNode::Start lists the errors.
  absl::StatusOr<DirectoryContents> ReadDirectory();

  // Fails if the state machine's own files, as they were at the start, belong to another cluster than this node.
  absl::Status CheckClusterOfState() const;

  // The remaining methods must be called on the node's loop.

  // Runs `done` on the loop, with an error or with contents that have no damage.
  using Done = std::function<void(absl::StatusOr<DirectoryContents>)>;
  void RepairFromPeers(DirectoryDamage damage, Done done);
  // Answers a peer's request during the repair.
  void Serve(const Request& request, ReplyFn reply);
  // Cancels the repair. `done` does not run.
  void Stop();

  bool repaired() const { return repaired_; }
  // Set if a repair without peers has also discarded intact entries.
  const std::optional<LogTruncated>& truncation() const { return truncation_; }

 private:
  absl::Status CheckStateHasLog() const;
  absl::StatusOr<DirectoryContents> AssessDamage(const absl::Status& what, const WalOptions& wal);
  void Fetch(DirectoryDamage damage);
  void OnFetched(const absl::Status& status, DirectoryDamage damage);
  void RepairOldCopy(const std::string& evidence, DirectoryDamage damage);
  absl::StatusOr<DirectoryContents> WriteRepairedLog(DirectoryDamage& damage);
  void OnLogWritten(absl::StatusOr<DirectoryContents> found, DirectoryDamage damage);

  const NodeConfig& config_;
  const Environment environment_;
  NodeIdentity& identity_;
  const MemberTable& members_;
  const std::shared_ptr<Snapshots> snapshots_;
  const RawStateMachine::Stored stored_;  // empty if the state lives in memory
  NodeObserver& observer_;

  Done done_;
  std::shared_ptr<Repair> repair_;  // null unless RepairFromPeers() is in progress
  bool stopped_ = false;
  bool repaired_ = false;
  std::optional<LogTruncated> truncation_;
};

// A state on disk may be ahead of the log if other voters have committed its entries. A node that is the only voter
// applies only durable entries, so it has lost a part of its log, and would reuse those indexes. Returns DataLoss then.
absl::Status CheckStateAheadOfLog(const NodeConfig& config, const RecoveredState& recovered);

}  // namespace raftly
