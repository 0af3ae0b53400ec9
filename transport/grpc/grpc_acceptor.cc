#include "transport/grpc/grpc_acceptor.h"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <string_view>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/clock.h"
#include "base/net/listener.h"
#include "transport/grpc/grpc_limits.h"
#include "transport/grpc/grpc_resolver.h"

namespace raftly {
namespace {

constexpr int kExpiryIntervalMs = 100;
constexpr int kAcceptRetryMs = 10;
// Limits the bytes received on all unauthenticated connections together. Otherwise they could exhaust our memory,
// because gRPC buffers unfinished messages.
constexpr uint64_t kMaxUnauthenticatedBytes = uint64_t{64} << 20;

// Removes the parts of an IP address that gRPC and the C library spell differently: the prefix that maps IPv4 into
// IPv6, and the name of the interface.
std::string PlainIp(std::string_view ip) {
  constexpr std::string_view kMapped = "::ffff:";
  if (ip.starts_with(kMapped)) ip.remove_prefix(kMapped.size());
  return std::string(ip.substr(0, ip.find('%')));
}

// Ends a connection that gRPC owns. `duplicate` is our copy of the socket's file descriptor. gRPC then sees that the
// connection has ended, and closes its own descriptor.
void HangUp(int duplicate) {
  shutdown(duplicate, SHUT_RDWR);
  close(duplicate);
}

}  // namespace

absl::Status GrpcAcceptor::Open(const std::string& address) {
  const Address wanted = SplitAddress(address);
  port_ = wanted.port;
  if (port_ < 0) {
    return absl::InvalidArgumentError(absl::StrCat("cannot listen on \"", address, "\": no port"));
  }
  if (stop_.fd() < 0)
    return absl::ResourceExhaustedError(absl::StrCat("cannot listen on ", address, ": no file descriptors are left"));
  // Like gRPC, treat 0.0.0.0 as all interfaces, including those with IPv6.
  std::vector<std::string> ips = {wanted.host == "0.0.0.0" ? "" : wanted.host};
  const std::vector<std::string> loopback = AddressesIfLocalhost(wanted.host);
  if (!ips.front().empty()) ips = loopback.empty() ? SystemLookup(wanted.host).value_or(ips) : loopback;
  absl::Status first_error;
  std::vector<Address> bound;
  for (const std::string& ip : ips) {
    const absl::StatusOr<int> fd = BindTo(ip, port_);
    first_error.Update(fd.status());
    if (!fd.ok() && !loopback.empty()) return fd.status();
    if (!fd.ok()) continue;
    listeners_.push_back(*fd);
    port_ = bound.emplace_back(LocalAddress(*fd)).port;
    // Accepted connections inherit this timeout. It ends them if the peer's machine stops acknowledging data.
    os::SetAcknowledgementTimeout(*fd, kMaxDataSilence);
    if (absl::Status listening = Listen(*fd, ip); !listening.ok()) return listening;
  }
  if (listeners_.empty()) return first_error;
  if (config_.on_listening) config_.on_listening(wanted, bound);
  return absl::OkStatus();
}

void GrpcAcceptor::Start(OnAccepted on_accepted) {
  thread_ = std::thread(&GrpcAcceptor::Run, this, std::move(on_accepted));
}

void GrpcAcceptor::Stop() {
  stop_.Signal();
  if (thread_.joinable()) thread_.join();
  for (const int fd : std::exchange(listeners_, {})) StopListening(fd);
  MutexLock lock(mutex_);
  for (const Connection& connection : std::exchange(unauthenticated_, {})) close(connection.fd);
}

void GrpcAcceptor::Run(const OnAccepted& on_accepted) {
  os::NameThisThread("raftly-accept");
  std::vector<pollfd> sockets = {{.fd = stop_.fd(), .events = POLLIN, .revents = 0}};
  for (const int fd : listeners_) sockets.push_back({.fd = fd, .events = POLLIN, .revents = 0});
  Time next_expiry = SteadyNow();
  while (true) {
    poll(sockets.data(), sockets.size(), status().unauthenticated == 0 ? -1 : kExpiryIntervalMs);
    if (sockets.front().revents != 0) return;
    for (const pollfd& listener : sockets) {
      if ((listener.revents & POLLIN) != 0) Accept(listener.fd, on_accepted);
    }
    if (const Time now = SteadyNow(); now >= next_expiry) {
      CloseExpired(now);
      next_expiry = now + std::chrono::milliseconds(kExpiryIntervalMs);
    }
  }
}

void GrpcAcceptor::Accept(int listener, const OnAccepted& on_accepted) {
  // Each connection needs two file descriptors: one for gRPC, and a duplicate with which we can hang up. Reserve a
  // descriptor for the duplicate first, so that we never accept a connection and then drop it for lack of descriptors.
  const int duplicate = fcntl(listener, F_DUPFD_CLOEXEC, 0);
  if (duplicate < 0) return OnOutOfResources(errno);
  sockaddr_storage storage{};
  auto* const from = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  const int fd = os::Accept(listener, from, &size);
  if (fd < 0 || os::DuplicateOnto(fd, duplicate) != 0) {
    const int error = errno;
    close(duplicate);
    if (fd >= 0) close(fd);
    if (error == EMFILE || error == ENFILE || error == ENOBUFS || error == ENOMEM) OnOutOfResources(error);
    return;
  }
  char ip[NI_MAXHOST] = {}, service[NI_MAXSERV] = {};
  getnameinfo(from, size, ip, sizeof ip, service, sizeof service, NI_NUMERICHOST | NI_NUMERICSERV);
  {
    MutexLock lock(mutex_);
    unauthenticated_.push_back({duplicate, PlainIp(ip), service, SteadyNow()});
    if (unauthenticated_.size() > config_.max_unauthenticated) EvictOne();
  }
  SetError("");
  on_accepted(fd, listener);
}

void GrpcAcceptor::OnOutOfResources(int error) {
  // Below, we close an unauthenticated connection to free resources. Pause first, so that gRPC has time to release the
  // connections that we closed earlier, and the newest connection has time to authenticate.
  poll(nullptr, 0, kAcceptRetryMs);
  {
    MutexLock lock(mutex_);
    if (!unauthenticated_.empty()) return EvictOne();
  }
  SetError(std::generic_category().message(error));
}

void GrpcAcceptor::SetError(const std::string& error) {
  {
    MutexLock lock(mutex_);
    if (std::exchange(error_, error) == error) return;
  }
  if (config_.on_error_changed) config_.on_error_changed(error);
}

// Finds the host with the most unauthenticated connections, and closes the oldest of them. A flood from one host
// therefore cannot interrupt the handshakes of another.
void GrpcAcceptor::EvictOne() {
  std::map<std::string_view, size_t> counts;
  for (const Connection& connection : unauthenticated_) ++counts[connection.host];
  const auto victim =
      std::max_element(unauthenticated_.begin(), unauthenticated_.end(),
                       [&](const Connection& a, const Connection& b) { return counts[a.host] < counts[b.host]; });
  HangUp(victim->fd);
  unauthenticated_.erase(victim);
  ++evicted_;
}

void GrpcAcceptor::CloseExpired(Time now) {
  MutexLock lock(mutex_);
  for (Connection& connection : unauthenticated_) {
    const os::TcpStatus tcp = os::TcpStatusOf(connection.fd);
    if (std::exchange(connection.bytes_received, tcp.bytes_received) != tcp.bytes_received) connection.heard_at = now;
    const bool silent = now - connection.heard_at >= config_.timeout;
    if (!tcp.established || silent || now - connection.accepted_at >= config_.max_age)
      HangUp(std::exchange(connection.fd, -1));
  }
  std::erase_if(unauthenticated_, [](const Connection& connection) { return connection.fd < 0; });
  std::multimap<uint64_t, int> by_bytes_received;
  for (const Connection& connection : unauthenticated_)
    by_bytes_received.emplace(connection.bytes_received, connection.fd);
  uint64_t total = 0;
  for (const auto& [bytes, fd] : by_bytes_received) {
    total += bytes;
    if (total > kMaxUnauthenticatedBytes) shutdown(fd, SHUT_RDWR);
  }
}

std::string AddressOfGrpcPeer(const std::string& peer) {
  return absl::StrReplaceAll(peer.substr(peer.find(':') + 1), {{"%5B", "["}, {"%5D", "]"}});
}

void GrpcAcceptor::Authenticate(const std::string& peer) {
  const Address from = SplitAddress(AddressOfGrpcPeer(peer));
  const std::string ip = PlainIp(from.host);
  MutexLock lock(mutex_);
  std::erase_if(unauthenticated_, [&](const Connection& connection) {
    const bool matches = connection.host == ip && connection.port == std::to_string(from.port);
    if (matches) close(connection.fd);
    return matches;
  });
}

GrpcAcceptorStatus GrpcAcceptor::status() const {
  MutexLock lock(mutex_);
  return {.error = error_, .unauthenticated = unauthenticated_.size(), .evicted = evicted_};
}

}  // namespace raftly
