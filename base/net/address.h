// A network address: host and port, written as "host:port", ":port" or "[::1]:port".
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace raftly {

struct Address {
  // Host name or IP address, without the brackets of IPv6. An empty host means all interfaces when listening, and
  // localhost when connecting.
  std::string host;
  int port = 0;

  bool operator==(const Address&) const = default;
};

// Parses "host:port", with a port from 1 to 65535. Every address from a user or a peer passes through this function.
// Returns InvalidArgument if `text` is malformed. The error message does not include `text`.
absl::StatusOr<Address> ParseAddress(std::string_view text);

// Takes an address apart without judging it, because it is stored already or comes from the system. The port is -1 if
// there is none from 0 to 65535.
Address SplitAddress(std::string_view text);

// Returns the same text for all spellings of a host: a name in lower case, or the shortest form of an IP address.
std::string CanonicalHost(const std::string& host);

// True for "localhost", "::1" and 127.0.0.0/8.
bool IsLoopback(const std::string& host);

// Whether `host` stands for all interfaces. True for an empty host too.
bool IsWildcardHost(const std::string& host);

// Whether a connection to `address` certainly stays on this machine, so that it needs no encryption.
inline bool StaysOnThisMachine(const Address& address) { return address.host.empty() || IsLoopback(address.host); }

// Returns "host:port", with an IPv6 address in brackets.
std::string ToString(const Address& address);

// Returns the key that identifies a client for per-client limits. For IPv4, this is the address itself. For IPv6, it is
// the address's /64 network, because one customer usually owns a whole /64.
std::string ClientNetwork(const std::string& ip_address);

}  // namespace raftly
