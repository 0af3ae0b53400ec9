#include "base/net/listener.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "base/net/port_owner.h"
#include "base/os/os.h"
#include "base/parse_number.h"

namespace raftly {
namespace {

constexpr int kBacklog = 1024;
// Loopback answers at once, unless a firewall drops the packet.
constexpr int kProbeTimeoutMs = 200;

absl::Status Failure(const std::string& host, int port, absl::StatusCode code, const std::string& why) {
  return absl::Status(code, absl::StrCat("cannot listen on ", ToString(Address{host, port}), ": ", why));
}

// Explains why binding or listening failed. If `address` is in use, the explanation names the process that uses it.
absl::Status ExplainError(const std::string& host, int port, int error, const sockaddr& address) {
  const std::string owner = error == EADDRINUSE ? DescribePortOwner(address) : "";
  const absl::StatusCode code = error == EACCES         ? absl::StatusCode::kPermissionDenied
                                : owner == kThisProcess ? absl::StatusCode::kInvalidArgument
                                                        : absl::StatusCode::kUnavailable;
  return Failure(host, port, code, owner.empty() ? std::strerror(error) : "the port is in use by " + owner);
}

void SetOption(int fd, int level, int name, int value) { setsockopt(fd, level, name, &value, sizeof value); }

sockaddr_in Loopback(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

// Whether a socket that is bound to `address` would get the connections to 127.0.0.1.
bool CoversLoopback(const sockaddr& address) {
  if (address.sa_family == AF_INET6)
    return IN6_IS_ADDR_UNSPECIFIED(&reinterpret_cast<const sockaddr_in6&>(address).sin6_addr);
  const uint32_t host = ntohl(reinterpret_cast<const sockaddr_in&>(address).sin_addr.s_addr);
  return host == INADDR_ANY || host == INADDR_LOOPBACK;
}

bool AnswersOnLoopback(int port) {
  const int fd = os::NewTcpSocket(AF_INET);
  if (fd < 0) return false;
  // If the kernel picks `port` for this end too, the socket connects to itself. That must not block the port.
  SetOption(fd, SOL_SOCKET, SO_REUSEADDR, 1);
  sockaddr_in loopback = Loopback(port);
  auto* const address = reinterpret_cast<sockaddr*>(&loopback);
  socklen_t size = sizeof loopback;
  pollfd writable{.fd = fd, .events = POLLOUT};
  if (connect(fd, address, size) != 0 && errno == EINPROGRESS) poll(&writable, 1, kProbeTimeoutMs);
  const bool answers = getpeername(fd, address, &size) == 0 && LocalAddress(fd).port != port;
  close(fd);
  return answers;
}

// Returns a bound socket. On an error, returns -1 and sets errno.
int TryBind(const addrinfo& candidate) {
  const int fd = os::NewTcpSocket(candidate.ai_family);
  if (fd < 0) return -1;
  // SO_REUSEADDR allows binding the port soon after an earlier run of the server. SO_REUSEPORT is not set, because it
  // would let two servers share one port unnoticed.
  SetOption(fd, SOL_SOCKET, SO_REUSEADDR, 1);
  SetOption(fd, IPPROTO_TCP, TCP_NODELAY, 1);  // inherited by accepted connections
  if (candidate.ai_family == AF_INET6) SetOption(fd, IPPROTO_IPV6, IPV6_V6ONLY, 0);
  if (bind(fd, candidate.ai_addr, candidate.ai_addrlen) == 0) return fd;
  const int error = errno;
  close(fd);
  errno = error;
  return -1;
}

}  // namespace

Address ListenAddress(Address given, const Address& own, const std::vector<Address>& others) {
  const bool is_local = !others.empty() && StaysOnThisMachine(own) && std::ranges::all_of(others, StaysOnThisMachine);
  if (!given.host.empty() || !is_local) return given;
  // "localhost" does not cover an address such as 127.0.0.2.
  given.host = own.host.starts_with("127.") && own.host != "127.0.0.1" ? own.host : "localhost";
  return given;
}

std::vector<std::string> AddressesIfLocalhost(const std::string& host) {
  if (CanonicalHost(host) != "localhost") return {};
  const absl::StatusOr<int> ipv6 = BindTo("::1", 0);
  if (!ipv6.ok()) return {"127.0.0.1"};
  close(*ipv6);
  return {"127.0.0.1", "::1"};
}

absl::StatusOr<int> BindTo(const std::string& host, int port) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const int failed = getaddrinfo(host.empty() ? nullptr : host.c_str(), std::to_string(port).c_str(), &hints, &found);
  if (failed != 0) return Failure(host, port, absl::StatusCode::kUnavailable, gai_strerror(failed));
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, freeaddrinfo);
  int error = EADDRNOTAVAIL;
  const addrinfo* rejected = found;
  // Try IPv6 first, because an IPv6 socket for all interfaces accepts IPv4 connections as well.
  for (const int family : {AF_INET6, AF_INET}) {
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
      if (one->ai_family != family) continue;
      // macOS lets :8001 listen beside 127.0.0.1:8001. The name localhost would then lead to two servers.
      if (port != 0 && CoversLoopback(*one->ai_addr) && AnswersOnLoopback(port))
        return ExplainError(host, port, EADDRINUSE, *one->ai_addr);
      const int fd = TryBind(*one);
      if (fd >= 0) return fd;
      if (error == EADDRINUSE) continue;  // "address in use" is the most helpful error, so keep it
      error = errno;
      rejected = one;
    }
  }
  return ExplainError(host, port, error, *rejected->ai_addr);
}

absl::Status Listen(int fd, const std::string& host) {
  if (listen(fd, kBacklog) == 0) return absl::OkStatus();
  const int error = errno;
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  getsockname(fd, reinterpret_cast<sockaddr*>(&address), &size);
  return ExplainError(host, LocalAddress(fd).port, error, reinterpret_cast<const sockaddr&>(address));
}

void StopListening(int fd) {
  // Closing alone is not enough on Linux: a child process that is just starting may hold a copy of the descriptor.
  shutdown(fd, SHUT_RDWR);
  close(fd);
}

Address LocalAddress(int fd) {
  sockaddr_storage storage{};
  auto* const address = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  char host[NI_MAXHOST] = {}, port[NI_MAXSERV] = {};
  if (getsockname(fd, address, &size) == 0)
    getnameinfo(address, size, host, sizeof host, port, sizeof port, NI_NUMERICHOST | NI_NUMERICSERV);
  return {host, ParseNumber<int>(port).value_or(0)};
}

}  // namespace raftly
