// Recognizes addresses of this machine and of this node. If -peers contained the node's own address, the node would
// talk to itself instead of the peer.
#pragma once

#include <string>

#include "server/http/address.h"

namespace raftly {

// True for "localhost", "::1" and 127.0.0.0/8.
bool IsLoopback(const std::string& host);

// Whether `peer` is the address that this node listens on. Host names are not resolved, so an alias of this machine
// goes undetected until the node receives its own messages (raft/node/node_identity.h).
bool IsOwnAddress(const Address& listen, const Address& peer);

}  // namespace raftly
