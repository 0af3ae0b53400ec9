#include "server/http/engine/client_socket.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>

namespace raftly {
namespace {

using IoStatus = ClientSocket::IoStatus;

IoStatus IoStatusFromError() {
  if (errno == EINTR) return IoStatus::kReady;
  return errno == EAGAIN || errno == EWOULDBLOCK ? IoStatus::kWouldBlock : IoStatus::kClosed;
}

std::string RemoteAddress(int fd) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  if (getpeername(fd, reinterpret_cast<sockaddr*>(&address), &size) != 0) return {};
  char text[INET6_ADDRSTRLEN] = {};
  if (address.ss_family == AF_INET) {
    inet_ntop(AF_INET, &reinterpret_cast<const sockaddr_in&>(address).sin_addr, text, sizeof text);
    return text;
  }
  const in6_addr& ipv6 = reinterpret_cast<const sockaddr_in6&>(address).sin6_addr;
  // On an IPv6 socket, an IPv4 client has an address such as ::ffff:10.0.0.1. Return only the IPv4 part.
  if (IN6_IS_ADDR_V4MAPPED(&ipv6)) {
    inet_ntop(AF_INET, &ipv6.s6_addr[12], text, sizeof text);
  } else {
    inet_ntop(AF_INET6, &ipv6, text, sizeof text);
  }
  return text;
}

}  // namespace

ClientSocket::ClientSocket(int fd) : fd_(fd), address_(RemoteAddress(fd)) {
  setsockopt(fd_, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &kMaxUnsentBytes, sizeof kMaxUnsentBytes);
}

ClientSocket::~ClientSocket() { close(fd_); }

ClientSocket::IoResult ClientSocket::Receive(char* buffer, size_t size) {
  awaited_.input = true;
  const ssize_t got = recv(fd_, buffer, size, 0);
  if (got == 0) return {0, IoStatus::kClosed};
  if (got < 0) return {0, IoStatusFromError()};
  const auto bytes = static_cast<size_t>(got);
  return {bytes, bytes < size ? IoStatus::kWouldBlock : IoStatus::kReady};
}

ClientSocket::IoResult ClientSocket::Send(std::string_view data) {
  const ssize_t sent = send(fd_, data.data(), data.size(), MSG_NOSIGNAL);
  if (sent >= 0) return {static_cast<size_t>(sent), IoStatus::kReady};
  awaited_.space = true;
  return {0, IoStatusFromError()};
}

void ClientSocket::ShutdownWrite() { shutdown(fd_, SHUT_WR); }

}  // namespace raftly
