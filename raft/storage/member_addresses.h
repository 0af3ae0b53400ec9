// Which addresses a cluster may store for its members. Every other member must be able to connect to them.
#pragma once

#include <map>
#include <string_view>

#include "absl/status/status.h"
#include "raft/storage/members.h"

namespace raftly {

// Whether `host`, without brackets, stands for all interfaces. True for an empty host too.
bool IsWildcardHost(std::string_view host);

// Returns InvalidArgument if a member has a wildcard address, or a loopback address while another member has none. An
// address without a host counts as loopback. Peer addresses and client addresses are checked separately.
absl::Status CheckMemberAddresses(const std::map<NodeId, Member>& members);

}  // namespace raftly
