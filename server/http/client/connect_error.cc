#include "server/http/client/connect_error.h"

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/os/os.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

// Returns 0 if the connection succeeded, otherwise the errno.
int TryToConnect(const addrinfo& address, milliseconds timeout) {
  const int fd = os::NewTcpSocket(address.ai_family);
  if (fd < 0) return errno;
  int error = connect(fd, address.ai_addr, address.ai_addrlen) == 0 ? 0 : errno;
  if (error == EINPROGRESS) {
    pollfd one{.fd = fd, .events = POLLOUT, .revents = 0};
    socklen_t size = sizeof error;
    const bool ready = poll(&one, 1, static_cast<int>(timeout.count())) > 0;
    if (!ready || getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = ETIMEDOUT;
  }
  close(fd);
  return error;
}

}  // namespace

std::string DescribeConnectError(const Address& server, milliseconds timeout) {
  const std::string host = server.host.empty() ? "localhost" : server.host;
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int failed = getaddrinfo(host.c_str(), std::to_string(server.port).c_str(), &hints, &found);
  if (failed != 0) return absl::StrCat("unknown host: ", gai_strerror(failed));
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, freeaddrinfo);
  int error = 0;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    error = TryToConnect(*one, timeout);
    if (error == 0) return "cannot connect";
  }
  if (error == ETIMEDOUT) return absl::StrCat("no answer within ", timeout.count() / 1000.0, " s");
  return absl::AsciiStrToLower(std::strerror(error));
}

}  // namespace raftly
