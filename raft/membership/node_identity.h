// The identity of a node: its id, the id of its data directory (incarnation) and the id of its cluster. It is stored
// next to the log and sent with every request, so that no node accepts a request for another node or from another
// cluster.
//
//   NodeIdentity identity(files, "data/node1", "node1", {.incarnation = UniqueId(a, b), .cluster_id = UniqueId(c, d)});
//   identity.LoadFile();               // before the log is opened: fails if the directory belongs to another node
//   identity.CheckAgainstLog(opened);  // fails if the log is from another directory; rebuilds the identity file
//
// A new node has no cluster id yet, so it accepts requests from any cluster if they are addressed to its node id. It
// adopts the first cluster id that it finds in a committed entry or a snapshot.
//
// Not thread-safe. The node uses it on its loop.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raft/storage/identity.h"
#include "raft/storage/members.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/messages.h"

namespace raftly {

// New random ids, for a node or a cluster that does not have one yet.
struct FreshIds {
  std::string incarnation;  // id for a new data directory; if empty, RaftNode generates one
  std::string cluster_id;  // the id that this node proposes if it leads a new cluster; see NodeConfig::draws_cluster_id
  uint64_t run_id = 0;     // a number that differs each time the node starts; if 0, RaftNode generates one
};

class NodeIdentity {
 public:
  // `supported` is a bit mask of the optional features that this program version supports (CoreConfig::features).
  // Requires: `fresh.incarnation` is not empty.
  NodeIdentity(FileSystem& files, std::string directory, NodeId self, FreshIds fresh, uint32_t supported = UINT32_MAX,
               std::string application = {});
  // For failure experiments only: makes a wiped node accept requests that were meant for its old data directory.
  void IgnoreIncarnations() { checks_incarnation_ = false; }

  // Reads the identity file. Returns whether the file exists, even if it is corrupt. Returns FailedPrecondition if the
  // directory belongs to another node.
  absl::StatusOr<bool> LoadFile();
  // Detects files that come from another node or another data directory. For this, the log and the identity file each
  // store a node id and a directory id. If only one of the two has the ids, this function also saves them in the other.
  // The identity file also records `application`. Requires: the data directory is locked.
  absl::Status CheckAgainstLog(Wal::OpenResult& opened, const std::string& application = {});
  // Returns the error that forced this node to rebuild its identity file from the log, or OK if there was none.
  const absl::Status& file_damage() const { return file_damage_; }

  // Takes away this node's right to vote. Call this if the node may have lost votes or log entries.
  // Clears `state.may_vote`, and stores a new id for the data directory (an "incarnation") in `state`. When the leader
  // sees the new id, it automatically removes the node from the cluster and adds it again.
  void BeginNextIncarnation(HardState& state) const;
  // Gives the running node's data directory a new id (incarnation). A directory's ids are ordered, and the new one
  // comes after `known`. The caller must write the new id to disk.
  void AdvanceIncarnation(const std::string& known) {
    identity_.node_id = self_;
    identity_.incarnation = NextIncarnation(known, run_id());
  }

  // Returns whether they have changed. The caller must then write the identity file.
  bool SetVetoes(Vetoes vetoes) { return std::exchange(identity_.vetoes, std::move(vetoes)) != identity_.vetoes; }

  uint64_t run_id() const { return fresh_.run_id; }
  const std::string& cluster_id() const { return identity_.cluster_id; }
  const std::string& incarnation() const { return identity_.incarnation; }

  const Identity& identity() const { return identity_; }
  // A bit mask of the optional features that all nodes support, as recorded in the log. Bits are never cleared.
  uint32_t features() const { return features_; }

  // Encodes the cluster id, the members and the feature bits (see features()), to be stored in a snapshot.
  std::string SnapshotConfiguration() const;
  // Reads the cluster id, the supported features and the members from a snapshot. Returns true if this node has just
  // learned its cluster id; the caller must then make it durable. Fails in the same cases as OnCommitted().
  absl::StatusOr<bool> OnSnapshot(Index last_included, const std::string& configuration);
  // Must be called for every committed entry, in log order. Returns true if this node has just learned its cluster id;
  // the caller must then make it durable. Returns an error if the log belongs to another cluster, or needs features
  // that this program does not support.
  absl::StatusOr<bool> OnCommitted(const Entry& entry);
  // Returns the command that a leader proposes to give a new cluster its id. Returns nullopt if an id is already
  // committed, or if FreshIds::cluster_id, the id to propose, is empty.
  // Requires: this leader has committed an entry of its own term, so it has seen any id chosen by an earlier leader.
  std::optional<std::string> ClusterIdProposal() const;
  // Whether this node would know its cluster after a restart without the identity file, or the cluster needs no id.
  bool LogProvesClusterId() const { return fresh_.cluster_id.empty() || lists_after_id_ >= kListsThatProveId; }
  // Returns the command which records that all nodes support `features`.
  std::string FeaturesProposal(uint32_t features) const { return EncodeConfiguration({}, features_ | features); }

  MessageHeader HeaderFor(const NodeId& to) const;
  // Returns a PeerRejectedError if `request` comes from another application. May be called on any thread.
  absl::Status CheckApplication(const Request& request) const;
  // Checks the sender, receiver and cluster id of a request. Returns a PeerRejectedError to reject it.
  // Once this node has a cluster id, a sender that gives none must use a data directory that is recorded in the
  // committed member list, or in `in_log`, the log's newest member list. Just after a restart, the committed list may
  // not be known yet. Such a sender then fails this check only if `in_log` records another directory for it.
  absl::Status CheckHeader(const NodeId& from, const MessageHeader& header,
                           const std::map<NodeId, Member>& in_log = {}) const;
  // Whether the sender of `request` may be about to bootstrap a cluster, and has addressed this node. A node with a
  // cluster must say so in a reply even if the request fails, because an error might come from a wrong address.
  bool MayComeFromEmptyNode(const Request& request) const;

  // A leader appends a member list only after the previous one is committed (thesis §4.1). So this many lists that
  // follow the cluster id in a log prove that the id is committed.
  static constexpr int kListsThatProveId = 2;

 private:
  // Whether `node` is a member and `incarnation` identifies its data directory. Also returns true if we cannot tell:
  // either no directory id is recorded for the member, or `node` is unlisted and no committed member list is known yet.
  bool IsKnownDirectory(const NodeId& node, const std::string& incarnation,
                        const std::map<NodeId, Member>& in_log) const;
  absl::Status CheckNode(const NodeId& owner) const;
  absl::Status ClusterMismatchError(Index index, const std::string& id) const;
  absl::Status IdentityError(const std::string& why) const;

  FileSystem& files_;
  const std::string directory_;
  const NodeId self_;
  const FreshIds fresh_;
  Identity identity_;
  absl::Status file_damage_;
  const uint32_t supported_;
  const std::string application_;
  bool checks_incarnation_ = true;
  uint32_t features_ = 0;
  std::optional<Members> members_;  // members in the latest committed configuration; nullopt: there is none yet
  Index members_index_;             // index of the entry or snapshot that contains members_
  bool log_names_cluster_ = false;  // true once we have found the cluster id in a committed entry or a snapshot
  int lists_after_id_ = 0;          // counted up to kListsThatProveId
};

}  // namespace raftly
