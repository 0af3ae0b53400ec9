#include "server/app/config/local_address.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <climits>
#include <memory>
#include <set>
#include <string>

namespace raftly {
namespace {

std::string MachineName() {
  char name[_POSIX_HOST_NAME_MAX + 1] = {};
  return gethostname(name, _POSIX_HOST_NAME_MAX) == 0 ? name : "";
}

std::set<std::string> InterfaceAddresses() {
  std::set<std::string> addresses;
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0) return addresses;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, freeifaddrs);
  for (const ifaddrs* one = first; one != nullptr; one = one->ifa_next) {
    if (one->ifa_addr == nullptr) continue;
    const int family = one->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    const socklen_t size = family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    char host[NI_MAXHOST] = {};
    if (getnameinfo(one->ifa_addr, size, host, sizeof(host), nullptr, 0, NI_NUMERICHOST) == 0) addresses.insert(host);
  }
  return addresses;
}

}  // namespace

bool IsOwnAddress(const Address& listen, const Address& peer) {
  if (listen.port != peer.port) return false;
  const std::string host = CanonicalHost(peer.host);
  if (IsWildcardHost(listen.host)) {
    return IsLoopback(host) || IsWildcardHost(host) || host == CanonicalHost(MachineName()) ||
           InterfaceAddresses().contains(host);
  }
  if (IsLoopback(listen.host) && (listen.host == "localhost" || host == "localhost")) return IsLoopback(host);
  return host == CanonicalHost(listen.host);
}

}  // namespace raftly
