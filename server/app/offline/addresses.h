// Reads the members' network addresses from command-line flags. Also implements `raftly-server -recover DIR -peers`,
// which changes the stored addresses.
#pragma once

#include <map>
#include <string>

#include "absl/status/status.h"
#include "raft/repair/offline.h"
#include "raft/storage/members.h"
#include "server/app/config/options.h"
#include "server/app/offline/data_dir_tools.h"

namespace raftly {

// Builds the initial member list from the command-line flags. Addresses that were not given stay empty.
std::map<NodeId, Member> FirstMembers(const Options& options);

inline constexpr offline::Names kServerNames{
    .restore = "-restore", .continue_alone = "-recover -new-cluster", .addresses = "-grpc-addr, -peers or -http-peers"};

// Describes the node in `directory` to the offline operations.
offline::StoppedNode StoppedServer(FileSystem& files, const std::string& directory, const Options& options);

// Updates the member addresses stored in a stopped node's data directory (`options.directory`). The new addresses come
// from the command line. Asks the operator to confirm first.
absl::Status ChangeAddresses(const RecoverDependencies& dependencies, const Options& options);

}  // namespace raftly
