// Finds out why a connection to a server failed, because cpp-httplib does not report the cause.
#pragma once

#include <chrono>
#include <string>

#include "server/http/address.h"

namespace raftly {

// Explains a failed connection to `server` by trying to connect once more. Returns a text such as "connection refused"
// or "no answer within 3 s", or the generic "cannot connect" if this attempt succeeds. Blocks for the DNS lookup, and
// then for at most `timeout` per address of the host.
std::string DescribeConnectError(const Address& server, std::chrono::milliseconds timeout);

}  // namespace raftly
