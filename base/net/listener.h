// Creates the TCP sockets on which the HTTP server and the gRPC server accept connections.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/net/address.h"

namespace raftly {

// Returns where a node listens that was told to listen on `given`, and that others reach at `own`. An address without a
// host means loopback if the node calls `others`, and the whole cluster is on this machine.
Address ListenAddress(Address given, const Address& own, const std::vector<Address>& others);

// Returns the addresses of "localhost", whatever /etc/hosts says: that of IPv4, and that of IPv6 if the machine has it.
// A server must bind them all, or the name could lead to another server too. Returns nothing for any other host.
std::vector<std::string> AddressesIfLocalhost(const std::string& host);

// Binds the port and returns the non-blocking socket. Until Listen is called, connections are refused. Port 0 picks a
// free port. An empty host means all interfaces, IPv6 and IPv4. Error messages contain the address and the cause. The
// code is Unavailable if the cause may pass: the port is in use by another process, or the address or name does not
// exist yet.
absl::StatusOr<int> BindTo(const std::string& host, int port);

// Starts listening on a socket from BindTo(). This can still fail because the port is in use: two processes can bind
// the same port, but only one can listen on it.
absl::Status Listen(int fd, const std::string& host);

// Closes a socket from BindTo(), and frees its port.
void StopListening(int fd);

// Returns the IP address and the port that the socket is bound to. The port is 0 on an error.
Address LocalAddress(int fd);

}  // namespace raftly
