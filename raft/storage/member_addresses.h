// Which addresses a cluster may store for its members. Every other member must be able to connect to them.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "raft/storage/members.h"

namespace raftly {

// Normalizes an address for comparison: the hosts "localhost" and "[::1]" become "127.0.0.1".
std::string CanonicalAddress(const std::string& address);

// Whether `host`, without brackets, stands for all interfaces. True for an empty host too.
bool IsWildcardHost(std::string_view host);

// Returns InvalidArgument if a member has a wildcard address, or a loopback address while another member has none. An
// address without a host counts as loopback. Peer addresses and client addresses are checked separately.
absl::Status CheckMemberAddresses(const std::map<NodeId, Member>& members);

// Returns InvalidArgument if two members have the same address, unless they had one address `before` too. A member may
// share its address with the node that is replacing it.
absl::Status CheckAddressesDiffer(const std::map<NodeId, Member>& members, const std::map<NodeId, Member>& before = {});

}  // namespace raftly
