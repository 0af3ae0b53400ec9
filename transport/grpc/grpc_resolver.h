// Looks up the addresses of the peers' host names. Repeats the lookup whenever a peer cannot be reached.
//
// gRPC's own resolver waits 30 seconds between two lookups, and up to two minutes after a failed one. A restarted
// Kubernetes pod has a new address, and would not be found for that long. This resolver waits only kPause. If a name
// has both IPv4 and IPv6 addresses, it alternates between them until the peer can be reached.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

// Returns the numeric addresses of a host ("10.0.0.7", "fd00::7"), the preferred one first. May block for seconds.
using Lookup = std::function<absl::StatusOr<std::vector<std::string>>(const std::string& host)>;
absl::StatusOr<std::vector<std::string>> SystemLookup(const std::string& host);

// Converts an address such as "10.0.0.7:7002" to gRPC's target syntax, "ipv4:10.0.0.7:7002". Returns nullopt if the
// address has a host name instead of an IP address.
std::optional<std::string> NumericTarget(const std::string& address);

class Resolver {
 public:
  static constexpr Duration kPause = std::chrono::milliseconds(250);

  // Receives the result of looking up a peer's host name: an error, or the IP addresses in gRPC's syntax, such as
  // "ipv4:10.0.0.7:7002,10.0.0.8:7002". IPv4 and IPv6 addresses are never mixed.
  using OnResolved = std::function<void(const NodeId& peer, absl::StatusOr<std::string> target)>;

  // Starts looking up `addresses`, each of the form "host:port". `on_resolved` runs on the resolver's thread whenever a
  // peer's resolved address changes. A failed lookup is reported only if that peer has no resolved address yet.
  Resolver(const std::map<NodeId, std::string>& addresses, Lookup lookup, OnResolved on_resolved);
  // Does not wait for a lookup in progress. After the destructor returns, `on_resolved` is not called any more.
  ~Resolver();

  // Replaces the list of peers and their "host:port" addresses. Looks up only new or changed ones. Thread-safe.
  void SetAddresses(const std::map<NodeId, std::string>& addresses);

  // Call this when a peer could not be reached, so that its name is looked up again. Cheap enough to call after every
  // failed RPC. Thread-safe.
  void ResolveAgain(const NodeId& peer);

 private:
  struct State;
  const std::shared_ptr<State> state_;
};

}  // namespace raftly
