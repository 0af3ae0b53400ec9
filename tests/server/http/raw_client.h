// A TCP client that sends and receives raw bytes, to test HTTP servers.
#pragma once

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

namespace raftly {

class RawClient {
 public:
  // Connects to `port` on this machine. `receive_buffer` limits how many bytes the kernel buffers while the client does
  // not read; 0 keeps the system's default. `from` is the client's own address, such as 127.0.0.2.
  explicit RawClient(int port, int receive_buffer = 0, const char* from = nullptr)
      : fd_(socket(AF_INET, SOCK_STREAM, 0)) {
    if (receive_buffer > 0) setsockopt(fd_, SOL_SOCKET, SO_RCVBUF, &receive_buffer, sizeof receive_buffer);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    if (from != nullptr) {
      inet_pton(AF_INET, from, &address.sin_addr);
      EXPECT_EQ(bind(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    }
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(static_cast<uint16_t>(port));
    EXPECT_EQ(connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    const int at_once = 1;
    setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &at_once, sizeof at_once);
    const timeval timeout{.tv_sec = 60, .tv_usec = 0};
    setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  }
  ~RawClient() { close(fd_); }
  RawClient(const RawClient&) = delete;
  RawClient& operator=(const RawClient&) = delete;

  void Send(std::string_view bytes) const {
    EXPECT_EQ(send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL), static_cast<ssize_t>(bytes.size()));
  }
  // Ignores errors, since the server may have closed the connection.
  void TrySend(std::string_view bytes) const { send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL); }
  void ShutdownWrite() const { shutdown(fd_, SHUT_WR); }

  // Whether data or the end of the connection arrives within `limit`.
  bool HasData(std::chrono::milliseconds limit) const {
    pollfd ready{.fd = fd_, .events = POLLIN, .revents = 0};
    return poll(&ready, 1, static_cast<int>(limit.count())) > 0;
  }
  // Waits for the server to close the connection. Returns false if it does not.
  bool AwaitEnd() const {
    Rest();
    return HasData({});
  }
  // Like AwaitEnd, but reads nothing. A closed socket answers our next byte with a reset.
  bool AwaitReset() const {
    pollfd reset{.fd = fd_, .events = 0, .revents = 0};
    for (int i = 0; i < 600 && poll(&reset, 1, 100) == 0; ++i) TrySend("x");
    return reset.revents != 0;
  }
  // Returns everything until the server closes the connection.
  std::string Rest() const {
    std::string out;
    while (Receive(out)) {
    }
    return out;
  }
  // Reads until `text` has arrived or the connection ends. Returns everything that was read.
  std::string Until(std::string_view text) const {
    std::string out;
    size_t searched = 0;
    while (out.find(text, searched) == std::string::npos) {
      searched = out.size() - std::min(out.size(), text.size());
      if (!Receive(out)) break;
    }
    return out;
  }

 private:
  bool Receive(std::string& out) const {
    char buffer[65536];
    const ssize_t got = recv(fd_, buffer, sizeof buffer, 0);
    if (got > 0) out.append(buffer, static_cast<size_t>(got));
    return got > 0;
  }

  const int fd_;
};

}  // namespace raftly
