// Which addresses a cluster may store for its members. Every other member must be able to connect to them.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/net/address.h"
#include "raft/storage/members.h"

namespace raftly {

// Normalizes an address for comparison: the hosts "localhost" and "[::1]" become "127.0.0.1".
std::string CanonicalAddress(const std::string& address);

// An application's own transport gives its addresses a meaning that Raftly does not know.
enum class AddressForm { kHostAndPort, kOpaque };

// Returns InvalidArgument unless a cluster can store `address`, and other nodes can connect to it.
absl::Status CheckAddress(const std::string& address, AddressForm form);

// Whether only the same machine can connect to the stored `address`.
bool IsLoopbackAddress(const std::string& address);

// Returns InvalidArgument if a member has a loopback address while another member has none. An address without a host
// counts as loopback. Peer addresses and client addresses are checked separately.
absl::Status CheckMemberAddresses(const std::map<NodeId, Member>& members,
                                  AddressForm form = AddressForm::kHostAndPort);

// Returns InvalidArgument if two members have the same address, unless they had one address `before` too. A member may
// share its address with the node that is replacing it.
absl::Status CheckAddressesDiffer(const std::map<NodeId, Member>& members, const std::map<NodeId, Member>& before = {});

// Applies all these checks to the initial members of a cluster, and limits their number.
absl::Status CheckFirstMembers(const std::map<NodeId, Member>& members, AddressForm form);

}  // namespace raftly
