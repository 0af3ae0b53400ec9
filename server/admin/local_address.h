// Recognizes addresses that refer to this machine or this node, for example to catch a node listed as its own peer.
#pragma once

#include <string>

#include "server/http/address.h"

namespace raftly {

// True for "localhost", "::1" and 127.0.0.0/8.
bool IsLoopback(const std::string& host);

// Whether `peer` refers to `listen`, the address that this node listens on. Does not resolve host names, so it does not
// recognize a DNS alias of this machine.
bool IsOwnAddress(const Address& listen, const Address& peer);

}  // namespace raftly
