#include "transport/grpc/grpc_resolver.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/mutex.h"
#include "base/net/address.h"

namespace raftly {
namespace {

using SteadyTime = std::chrono::steady_clock::time_point;

bool IsIpv6(const std::string& address) { return address.find(':') != std::string::npos; }

// Groups the addresses into at most two gRPC target strings, one for IPv4 and one for IPv6. The family of addresses[0]
// comes first.
std::vector<std::string> TargetsOf(const std::vector<std::string>& addresses, int port) {
  std::vector<std::string> v4, v6;
  for (const std::string& ip : addresses) (IsIpv6(ip) ? v6 : v4).push_back(ToString(Address{ip, port}));
  std::vector<std::string> targets;
  if (!v4.empty()) targets.push_back(absl::StrCat("ipv4:", absl::StrJoin(v4, ",")));
  if (!v6.empty()) targets.push_back(absl::StrCat("ipv6:", absl::StrJoin(v6, ",")));
  if (!addresses.empty() && IsIpv6(addresses.front())) std::reverse(targets.begin(), targets.end());
  return targets;
}

}  // namespace

std::optional<std::string> NumericTarget(const std::string& address) {
  const auto [host, port] = SplitAddress(address);
  in6_addr bytes;
  const bool numeric = inet_pton(AF_INET, host.c_str(), &bytes) == 1 || inet_pton(AF_INET6, host.c_str(), &bytes) == 1;
  return numeric ? std::optional(TargetsOf({host}, port).front()) : std::nullopt;
}

absl::StatusOr<std::vector<std::string>> SystemLookup(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(host.c_str(), nullptr, &hints, &found); error != 0) {
    return absl::UnavailableError(absl::StrCat("cannot resolve ", host, ": ", gai_strerror(error)));
  }
  std::vector<std::string> addresses;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    char text[NI_MAXHOST];
    if (getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0) {
      addresses.emplace_back(text);
    }
  }
  freeaddrinfo(found);
  return addresses;
}

struct Resolver::State {
  struct Name {
    std::string host;
    int port = 0;
    std::vector<std::string> targets;  // result of the last successful lookup
    size_t used = 0;                   // we connect to the peer at targets[used]
    bool needs_lookup = true;
    SteadyTime not_before = SteadyTime::min();
  };

  Lookup lookup;
  OnResolved on_resolved;
  Mutex mutex;
  CondVar changed;
  bool stopped ABSL_GUARDED_BY(mutex) = false;
  bool in_callback ABSL_GUARDED_BY(mutex) = false;  // on_resolved is running
  std::map<NodeId, Name> names ABSL_GUARDED_BY(mutex);

  void Run();
  std::pair<NodeId, Name> Next();
  void HandleResult(const NodeId& peer, const Name& requested, absl::StatusOr<std::vector<std::string>> addresses);
};

Resolver::Resolver(const std::map<NodeId, std::string>& addresses, Lookup lookup, OnResolved on_resolved)
    : state_(std::make_shared<State>()) {
  state_->lookup = std::move(lookup);
  state_->on_resolved = std::move(on_resolved);
  SetAddresses(addresses);
  // Detached, because nothing can interrupt a lookup, and a stopping server must not wait for it.
  std::thread([state = state_] { state->Run(); }).detach();
}

Resolver::~Resolver() {
  MutexLock lock(state_->mutex);
  state_->stopped = true;
  state_->changed.NotifyAll();
  while (state_->in_callback) state_->changed.Wait(state_->mutex);
}

void Resolver::SetAddresses(const std::map<NodeId, std::string>& addresses) {
  MutexLock lock(state_->mutex);
  std::map<NodeId, State::Name> names;
  for (const auto& [peer, address] : addresses) {
    auto [host, port] = SplitAddress(address);
    const auto known = state_->names.find(peer);
    const bool same = known != state_->names.end() && known->second.host == host && known->second.port == port;
    names.emplace(peer, same ? std::move(known->second) : State::Name{.host = std::move(host), .port = port});
  }
  state_->names = std::move(names);
  state_->changed.NotifyAll();
}

void Resolver::ResolveAgain(const NodeId& peer) {
  MutexLock lock(state_->mutex);
  const auto name = state_->names.find(peer);
  if (name == state_->names.end() || std::exchange(name->second.needs_lookup, true)) return;
  state_->changed.NotifyAll();
}

void Resolver::State::Run() {
  while (true) {
    const auto [peer, name] = Next();
    if (peer.empty()) return;
    HandleResult(peer, name, lookup(name.host));
  }
}

// Waits until some peer's host name is due for a lookup, and returns that peer and its name. Returns an empty peer id
// once the resolver has stopped.
std::pair<NodeId, Resolver::State::Name> Resolver::State::Next() {
  MutexLock lock(mutex);
  while (!stopped) {
    SteadyTime earliest = SteadyTime::max();
    for (auto& [peer, name] : names) {
      if (!name.needs_lookup) continue;
      if (name.not_before <= std::chrono::steady_clock::now()) {
        name.needs_lookup = false;
        return {peer, name};
      }
      earliest = std::min(earliest, name.not_before);
    }
    if (earliest == SteadyTime::max()) {
      changed.Wait(mutex);
    } else {
      changed.WaitUntil(mutex, earliest);
    }
  }
  return {};
}

void Resolver::State::HandleResult(const NodeId& peer, const Name& requested,
                                   absl::StatusOr<std::vector<std::string>> addresses) {
  if (addresses.ok() && addresses->empty()) addresses = absl::UnavailableError("the name has no address");
  absl::StatusOr<std::string> answer = std::string();
  {
    MutexLock lock(mutex);
    if (stopped) return;
    const auto found = names.find(peer);
    if (found == names.end() || found->second.host != requested.host || found->second.port != requested.port) return;
    Name& name = found->second;
    name.not_before = std::chrono::steady_clock::now() + kPause;
    if (!addresses.ok()) {
      // The lookup failed, so schedule another one. Keep any previous address meanwhile, because it may still be valid.
      name.needs_lookup = true;
      if (!name.targets.empty()) return;
      answer = addresses.status();
    } else {
      std::vector<std::string> targets = TargetsOf(*addresses, name.port);
      const bool same = targets == name.targets;
      if (same && targets.size() == 1) return;
      name.used = same ? (name.used + 1) % targets.size() : 0;
      name.targets = std::move(targets);
      answer = name.targets[name.used];
    }
    in_callback = true;
  }
  on_resolved(peer, std::move(answer));
  MutexLock lock(mutex);
  in_callback = false;
  changed.NotifyAll();
}

}  // namespace raftly
