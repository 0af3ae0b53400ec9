// Simulates backups and restores, and checks the promises of docs/operations/backup.md:
// - A backup contains every write that was committed before the request, whichever node provides it.
// - A restored cluster has the state of the backup, and repeats no log index of the old cluster.
// - After an interrupted restore, the node cannot start until the restore has been repeated.
// - Repeating a finished restore keeps the node's data.
// - The nodes of the old cluster cannot mix with the new one, even if they keep running at the same addresses.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "chaos/sim/sim_cluster.h"

namespace raftly {

class Restores {
 public:
  Restores(SimCluster& cluster, SafetyChecker& safety_checker, uint64_t seed);
  ~Restores();

  struct Backup {
    std::string file;
    Index index;
    uint64_t digest = 0;  // of the state that the log had produced at `index`
  };
  // The backup and the nodes of a cluster that an operator replaces by a restored one.
  struct Remains {
    struct Node {
      NodeConfig config;
      std::map<std::string, std::string> files;  // contents by path
      std::string incarnation;
    };
    Backup backup;
    Index highest_commit;
    std::map<int, Node> nodes;
  };
  // Asks a node for a backup. If it provides one, that backup replaces the previous one.
  void TakeBackup(int node);
  // Returns nullopt if there is no backup.
  std::optional<Remains> remains() const;
  // Restores the backup on node 0, and starts some old nodes at the other addresses. Returns false after a violation.
  // Requires: node 0 is the only member, and no node has started yet.
  bool Restore(const Remains& remains);

  // The following functions must be called before `node` starts.
  // Ends the process of the old cluster at the node's address, if there is one.
  void EndOldNode(int node);
  // The operator forgets to remove -restore from the flags of the first node. If that changed the data directory, the
  // safety checker would miss the node's entries and votes.
  void Repeat(int node);

 private:
  class OldNode;

  void DownloadBackup(int node, Index index, Index committed_before);
  absl::Status RunRestore(Random& random);
  absl::Status CheckRestoredState(const Remains& remains);

  SimCluster& cluster_;
  SafetyChecker& safety_checker_;
  const uint64_t seed_;
  std::optional<Backup> backup_;
  std::optional<sim::RestoreRequest> request_;  // set if the cluster was restored from a backup
  std::map<NodeId, std::unique_ptr<OldNode>> old_nodes_;
};

}  // namespace raftly
