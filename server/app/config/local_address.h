// Recognizes addresses that refer to this machine or this node, for example to catch a node listed as its own peer.
#pragma once

#include "base/net/address.h"

namespace raftly {

// Whether `peer` refers to `listen`, the address that this node listens on. Does not resolve host names, so it does not
// recognize a DNS alias of this machine.
bool IsOwnAddress(const Address& listen, const Address& peer);

}  // namespace raftly
