// Finds out why a connection to a server failed, because cpp-httplib does not report the cause.
#pragma once

#include <chrono>
#include <string>

#include "base/net/address.h"

namespace raftly {

// Connects to `server` again to find out why a connection failed. Returns a text such as "connection refused". Blocks
// for a DNS lookup, plus up to `timeout` per IP address.
std::string DescribeConnectError(const Address& server, std::chrono::milliseconds timeout);

}  // namespace raftly
