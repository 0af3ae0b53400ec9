#include "raft/membership/node_identity.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"

namespace raftly {
namespace {

absl::Status SaveHardState(Wal& log, const HardState& state) {
  if (absl::Status status = log.Reserve(Wal::MaxEncodedSize(state, {})); !status.ok()) return status;
  if (absl::Status status = log.Append(state, {}); !status.ok()) return status;
  return log.Sync();
}

// Returns the cluster id if the log proves that its entry is committed, and otherwise "".
std::string CommittedClusterId(const Wal::OpenResult& log) {
  if (log.base.index) return {};  // only the first id counts, and the snapshot has that one
  std::optional<std::string> id;
  int later_lists = 0;
  for (const Entry& entry : log.entries) {
    if (!id) {
      id = DecodeClusterId(entry);
    } else if (DecodeConfiguration(entry) && ++later_lists == NodeIdentity::kListsThatProveId) {
      return *id;
    }
  }
  return {};
}

}  // namespace

NodeIdentity::NodeIdentity(FileSystem& files, std::string directory, NodeId self, FreshIds fresh, uint32_t supported,
                           std::string application)
    : files_(files),
      directory_(std::move(directory)),
      self_(std::move(self)),
      fresh_(std::move(fresh)),
      supported_(supported),
      application_(std::move(application)) {}

absl::StatusOr<bool> NodeIdentity::LoadFile() {
  absl::StatusOr<std::optional<Identity>> found = ReadIdentity(files_, directory_);
  if (absl::IsDataLoss(found.status())) {
    file_damage_ = found.status();
    return true;
  }
  if (!found.ok()) return found.status();
  if (!*found) return false;
  if (absl::Status status = CheckNode((*found)->node_id); !status.ok()) return status;
  identity_ = **std::move(found);
  return true;
}

absl::Status NodeIdentity::CheckNode(const NodeId& owner) const {
  if (owner == self_) return absl::OkStatus();
  return IdentityError(absl::StrCat("this is the data directory of ", owner, ", but this node is ", self_,
                                    "; correct the id or the directory (raftly-server: -id or -data-dir)"));
}

absl::Status NodeIdentity::CheckAgainstLog(Wal::OpenResult& opened, const std::string& application) {
  // Another process may have written the identity file before we locked the directory, so read it again.
  const absl::StatusOr<bool> has_file = LoadFile();
  if (!has_file.ok()) return has_file.status();
  const Identity loaded = identity_;
  const std::string& in_file = loaded.incarnation;
  HardState state = opened.hard_state;
  if (state.owner.node.empty()) {
    state.owner = {self_, in_file.empty() ? fresh_.incarnation : in_file};
  } else if (!*has_file) {
    file_damage_ = absl::NotFoundError(IdentityPath(directory_) + " is missing");
  }
  if (absl::Status status = CheckNode(state.owner.node); !status.ok()) return status;
  // The cluster ids are not compared here. The log's entry may be uncommitted, and the identity file may have got the
  // committed id before the log was overwritten. OnCommitted compares the two.
  if (!in_file.empty() && !IsSameDirectory(in_file, state.owner.incarnation)) {
    return IdentityError(
        "the identity file and the log come from different data directories; if the log is the right one, run "
        "-recover");
  }
  // Both the identity file and the log store the data directory's id (incarnation). If the log's id is the older one,
  // the log was restored from a backup or has lost its last write. This node may then have forgotten a vote that it
  // cast, so it takes a new id and gives up its right to vote.
  if (IsLaterIncarnation(in_file, state.owner.incarnation)) BeginNextIncarnation(state);
  if (state != opened.hard_state) {
    if (absl::Status status = SaveHardState(*opened.log, state); !status.ok()) return status;
    opened.hard_state = state;
  }
  identity_.node_id = self_;
  identity_.incarnation = state.owner.incarnation;
  if (identity_.application.empty()) identity_.application = application;
  // Do not wait for the next commit: until then, the node would accept the requests of any cluster.
  if (std::string proven = CommittedClusterId(opened); !proven.empty()) {
    lists_after_id_ = kListsThatProveId;
    if (cluster_id().empty()) identity_.cluster_id = std::move(proven);
  }
  if (identity_ == loaded) return absl::OkStatus();
  // The node can start even if the disk is too full for the identity file, because the log contains the identity too.
  const absl::Status written = WriteIdentity(files_, directory_, identity_);
  return absl::IsResourceExhausted(written) ? absl::OkStatus() : written;
}

void NodeIdentity::BeginNextIncarnation(HardState& state) const {
  Owner& owner = state.owner;
  if (owner.node.empty()) owner = {self_, incarnation().empty() ? fresh_.incarnation : incarnation()};
  if (IsLaterIncarnation(incarnation(), owner.incarnation)) owner.incarnation = incarnation();
  owner.incarnation = NextIncarnation(owner.incarnation, run_id());
  state.may_vote = false;
}

absl::StatusOr<bool> NodeIdentity::OnCommitted(const Entry& entry) {
  // Stop if the cluster uses features that only newer versions support. Later entries may contain commands that this
  // version would misunderstand.
  const uint32_t features = DecodeFeatures(entry);
  if ((features & ~supported_) != 0) {
    return IdentityError(absl::StrCat("the log needs a newer version of this program: the cluster uses features ",
                                      features, ", this version supports ", supported_));
  }
  features_ |= features;
  // Do not let an old configuration entry overwrite the members from a newer snapshot.
  if (entry.type == EntryType::kConfig && entry.index >= members_index_) {
    if (auto members = DecodeMembers(entry.data.view())) {
      members_ = std::move(members);
      members_index_ = entry.index;
      if (log_names_cluster_ && lists_after_id_ < kListsThatProveId) ++lists_after_id_;
    }
  }
  if (log_names_cluster_) return false;
  const auto id = DecodeClusterId(entry);
  if (!id) return false;
  log_names_cluster_ = true;
  if (!cluster_id().empty())
    return *id == cluster_id() ? absl::StatusOr<bool>(false) : ClusterMismatchError(entry.index, *id);
  identity_.cluster_id = *id;
  return true;
}

std::string NodeIdentity::SnapshotConfiguration() const {
  if (!log_names_cluster_ && features_ == 0 && !members_) return {};
  return EncodeConfiguration(log_names_cluster_ ? cluster_id() : std::string(), features_,
                             members_ ? EncodeMembers(*members_) : std::string());
}

absl::StatusOr<bool> NodeIdentity::OnSnapshot(Index last_included, const std::string& configuration) {
  const Entry entry{.index = last_included, .type = EntryType::kConfig, .data = Bytes(configuration)};
  if (DecodeClusterId(entry)) lists_after_id_ = kListsThatProveId;  // a snapshot contains only what is committed
  return OnCommitted(entry);
}

std::optional<std::string> NodeIdentity::ClusterIdProposal() const {
  if (fresh_.cluster_id.empty() || log_names_cluster_) return std::nullopt;
  // A truncation may have removed the cluster id from the log, while this node's identity file still has it. In that
  // case, propose the same id again instead of a new one.
  return EncodeConfiguration(cluster_id().empty() ? fresh_.cluster_id : cluster_id(), 0);
}

MessageHeader NodeIdentity::HeaderFor(const NodeId& to) const {
  return {.cluster_id = cluster_id(),
          .to = to,
          .incarnation = incarnation(),
          .run_id = run_id(),
          .application = application_};
}

absl::Status NodeIdentity::CheckApplication(const Request& request) const {
  const std::string& theirs = HeaderOf(request).application;
  if (theirs.empty() || application_.empty() || theirs == application_) return absl::OkStatus();
  return PeerRejectedError(absl::StrCat(self_, " belongs to the application \"", application_, "\", but ",
                                        SenderOf(request), " to \"", theirs, "\"; correct the address"));
}

bool NodeIdentity::MayComeFromEmptyNode(const Request& request) const {
  const MessageHeader& header = HeaderOf(request);
  return IsVoteOrIdentify(request) && header.to == self_ && header.cluster_id.empty();
}

bool NodeIdentity::IsKnownDirectory(const NodeId& node, const std::string& incarnation,
                                    const std::map<NodeId, Member>& in_log) const {
  // The committed members may be far behind the log after a restart, and may stay so until this very node has voted.
  const auto newest = in_log.find(node);
  if (newest != in_log.end() && IsSameDirectory(newest->second.incarnation, incarnation)) return true;
  const std::map<NodeId, Member>& nodes = members_ ? members_->nodes : in_log;
  const auto member = nodes.find(node);
  if (member == nodes.end()) return !members_;
  return member->second.incarnation.empty() || IsSameDirectory(member->second.incarnation, incarnation);
}

// The error is sent to the request's sender, so it must not reveal the correct cluster id or data directory id.
absl::Status NodeIdentity::CheckHeader(const NodeId& from, const MessageHeader& header,
                                       const std::map<NodeId, Member>& in_log) const {
  if (from == self_ && header.incarnation == incarnation()) {
    return PeerRejectedError(
        absl::StrCat(self_, " calls itself at the address of ", header.to, ": this address is wrong"));
  }
  if (!header.cluster_id.empty() && !cluster_id().empty() && header.cluster_id != cluster_id()) {
    return PeerRejectedError(absl::StrCat(self_, " rejects ", from, " of cluster ", header.cluster_id,
                                          ": an address belongs to another cluster"));
  }
  if (!header.to.empty() && header.to != self_) {
    return PeerRejectedError(absl::StrCat(self_, " rejects ", from, ", which addressed ", header.to,
                                          ": its address for ", header.to, " leads to ", self_));
  }
  if (!cluster_id().empty() && header.cluster_id.empty() && !IsKnownDirectory(from, header.incarnation, in_log)) {
    return PeerRejectedError(absl::StrCat(self_, " rejects ", from, ", which sent no cluster id"));
  }
  if (IsLaterIncarnation(incarnation(), header.to_incarnation)) {
    return PeerRejectedError(
        absl::StrCat(self_, " may have lost votes or entries, and waits for the leader to admit it again"));
  }
  if (checks_incarnation_ && !header.to_incarnation.empty() && !IsSameDirectory(header.to_incarnation, incarnation())) {
    return NewDirectoryError(absl::StrCat(self_, " has a new data directory, but ", from,
                                          " addressed the old one: the cluster ", "configuration names incarnation ",
                                          header.to_incarnation, "; replace it as a member of the cluster"));
  }
  return absl::OkStatus();
}

absl::Status NodeIdentity::ClusterMismatchError(Index index, const std::string& id) const {
  return IdentityError(absl::StrCat("the identity file names cluster ", cluster_id(), ", but entry ", index.value,
                                    " of the log names ", id, ": the log belongs to another cluster"));
}

absl::Status NodeIdentity::IdentityError(const std::string& why) const {
  return absl::FailedPreconditionError(absl::StrCat(directory_, ": ", why));
}

}  // namespace raftly
