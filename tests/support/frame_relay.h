// A TCP relay on 127.0.0.1 that lets a test change the HTTP/2 frames between two nodes.
#pragma once

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

namespace raftly::test {

class FrameRelay {
 public:
  enum Direction { kRequest, kReply };
  enum Type : uint8_t { kData = 0, kHeaders = 1 };
  // Changes the payload of a frame. Returns true if it has done its work, and is not to be called again.
  using Change = std::function<bool(Direction, Type, std::string& payload)>;

  explicit FrameRelay(int target_port) : target_port_(target_port) {
    sockaddr_in address = Loopback(0);
    socklen_t size = sizeof address;
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    if (bind(listener_, generic, size) == 0 && listen(listener_, 64) == 0) getsockname(listener_, generic, &size);
    port_ = ntohs(address.sin_port);
    acceptor_ = std::thread([this] { Accept(); });
  }
  ~FrameRelay() {
    shutdown(listener_, SHUT_RDWR);
    acceptor_.join();
    close(listener_);
  }

  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  void Set(Change change) {
    const std::lock_guard lock(mutex_);
    change_ = std::move(change);
  }
  bool done() {
    const std::lock_guard lock(mutex_);
    return !change_;
  }

  // Replaces the first `text` that passes.
  static Change Replacing(const std::string& text, const std::string& replacement) {
    return [=](Direction, Type, std::string& payload) {
      const size_t at = payload.find(text);
      if (at != std::string::npos) payload.replace(at, text.size(), replacement);
      return at != std::string::npos;
    };
  }

 private:
  struct Connection {
    ~Connection() {
      for (const int fd : {near, far}) shutdown(fd, SHUT_RDWR);
      requests.join();
      replies.join();
      for (const int fd : {near, far}) close(fd);
    }
    int near = -1, far = -1;
    std::thread requests, replies;
  };

  static sockaddr_in Loopback(int port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<uint16_t>(port));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return address;
  }

  void Accept() {
    std::list<Connection> connections;
    for (int near = -1; (near = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0;) {
      const int far = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
      const sockaddr_in target = Loopback(target_port_);
      if (connect(far, reinterpret_cast<const sockaddr*>(&target), sizeof target) != 0) shutdown(near, SHUT_RDWR);
      for (const int fd : {near, far}) setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
      Connection& connection = connections.emplace_back();
      connection.near = near;
      connection.far = far;
      connection.requests = std::thread([=, this] { Copy(near, far, kRequest); });
      connection.replies = std::thread([=, this] { Copy(far, near, kReply); });
    }
  }

  static bool Receive(int fd, size_t bytes, std::string& out) {
    out.resize(bytes);
    return bytes == 0 || recv(fd, out.data(), bytes, MSG_WAITALL) == static_cast<ssize_t>(bytes);
  }
  static bool Send(int fd, std::string_view bytes) {
    return send(fd, bytes.data(), bytes.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(bytes.size());
  }

  void Copy(int from, int to, Direction direction) {
    constexpr size_t kPrefaceBytes = 24, kHeadBytes = 9;
    std::string head, payload;
    bool open = direction == kReply || (Receive(from, kPrefaceBytes, head) && Send(to, head));
    while (open && Receive(from, kHeadBytes, head)) {
      size_t length = 0;
      for (int i = 0; i < 3; ++i) length = length << 8 | static_cast<uint8_t>(head[i]);
      if (!Receive(from, length, payload)) break;
      Apply(direction, static_cast<Type>(head[3]), payload);
      for (int i = 0; i < 3; ++i) head[i] = static_cast<char>(payload.size() >> (16 - 8 * i));
      open = Send(to, head + payload);
    }
    for (const int fd : {from, to}) shutdown(fd, SHUT_RDWR);
  }

  void Apply(Direction direction, Type type, std::string& payload) {
    const std::lock_guard lock(mutex_);
    if (change_ && type <= kHeaders && !payload.empty() && change_(direction, type, payload)) change_ = nullptr;
  }

  const int target_port_;
  const int listener_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  int port_ = 0;
  std::mutex mutex_;
  Change change_;
  std::thread acceptor_;
};

}  // namespace raftly::test
