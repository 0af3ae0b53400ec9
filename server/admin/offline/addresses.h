// Reads the members' network addresses from command-line flags, and warns if the Raft log stores different ones. Also
// implements `raftly-server -recover DIR -peers`, which changes the stored addresses.
#pragma once

#include <map>
#include <string>

#include "absl/status/status.h"
#include "library/logging/log.h"
#include "raft/repair/offline.h"
#include "raft/state/observer.h"
#include "raft/storage/members.h"
#include "server/admin/config/options.h"
#include "server/admin/offline/data_dir_tools.h"

namespace raftly {

// Builds the initial member list from the command-line flags. Addresses that were not given stay empty.
// If -grpc-addr has no host, as in ":7001", this node's host from -http-peers is used.
std::map<NodeId, Member> FirstMembers(const Options& options);

inline constexpr offline::Names kServerNames{
    .restore = "-restore", .continue_alone = "-recover -new-cluster", .addresses = "-grpc-addr, -peers or -http-peers"};

// Describes the node in `directory` to the offline operations.
offline::StoppedNode StoppedServer(FileSystem& files, const std::string& directory, const Options& options);

// Updates the member addresses stored in a stopped node's data directory (`options.directory`). The new addresses come
// from the command line. Asks the operator to confirm first.
absl::Status ChangeAddresses(const RecoverDependencies& dependencies, const Options& options);

// Warns at startup about addresses in -peers and -http-peers that are ignored because they differ from the Raft log.
class AddressWarner : public NodeObserver {
 public:
  // Both arguments must outlive this object.
  AddressWarner(const Options& options, const Logger& log) : options_(options), log_(log) {}

  void OnMembersChanged(const Members& members) override;

 private:
  const Options& options_;
  const Logger& log_;
  bool checked_ = false;
};

}  // namespace raftly
