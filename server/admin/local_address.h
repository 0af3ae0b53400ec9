// Recognizes addresses of this machine and of this node, for example to catch a -peers flag that gives this node's own
// address for a peer.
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
