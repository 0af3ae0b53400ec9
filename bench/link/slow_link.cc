#include "bench/link/slow_link.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <deque>
#include <string>
#include <vector>

#include "base/clock.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Size of the proxy's send queue, measured as the time needed to transmit the queued data. The queue keeps the
// simulated link busy even if the proxy's thread wakes up late.
constexpr Duration kMaxQueueTime = 10ms;
// The proxy forwards data in packets. A full packet holds one millisecond's worth of bandwidth, clamped to these
// limits.
constexpr size_t kMinPacketBytes = 1500;
constexpr size_t kMaxPacketBytes = 64 << 10;
// Keep the receive buffer small, so that a backlog builds up at the sender instead of in the proxy. The kernel lets
// the sender continue only when a full buffer is nearly empty again. A real link has no such pauses, so the buffer
// holds a tenth of a second's worth of bandwidth, clamped to these limits.
constexpr double kMinReceiveBufferBytes = 16 << 10;
constexpr double kMaxReceiveBufferBytes = 128 << 10;

sockaddr_in Loopback(int port) {
  return {.sin_family = AF_INET, .sin_port = htons(static_cast<uint16_t>(port)), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

// Creates a TCP socket with TCP_NODELAY and a small receive buffer. If it is used for listening, the accepted sockets
// inherit both options.
int NewSocket(double bytes_per_second) {
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int on = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const auto buffer_bytes = static_cast<int>(
      bytes_per_second > 0 ? std::clamp(bytes_per_second / 10, kMinReceiveBufferBytes, kMaxReceiveBufferBytes)
                           : kMaxReceiveBufferBytes);
  setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &buffer_bytes, sizeof buffer_bytes);
  return fd;
}

}  // namespace

// One direction of a connection.
struct SlowLink::Pipe {
  struct Packet {
    Time due;
    std::string bytes;  // empty if this packet signals that the sender closed the connection
  };

  // Writes each packet whose arrival time has come to the socket `sink`. Returns false if the connection has ended.
  bool Deliver() {
    sink_full = false;
    while (!packets.empty() && packets.front().due <= SteadyNow()) {
      std::string& bytes = packets.front().bytes;
      if (bytes.empty()) return false;
      const ssize_t sent = send(sink, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
      if (sent < 0) {
        sink_full = errno == EAGAIN;
        return sink_full;
      }
      if (bytes.erase(0, static_cast<size_t>(sent)).empty()) packets.pop_front();
    }
    return true;
  }

  int source;
  int sink;
  std::deque<Packet> packets{};
  bool source_closed = false;
  bool sink_full = false;
};

struct SlowLink::Connection {
  Connection(int its_number, int client, int target)
      : number(its_number), pipes{{{client, target}, {target, client}}} {}
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() {
    for (const Pipe& pipe : pipes) close(pipe.source);
  }

  bool MayReceive(Direction direction, const Wire& wire) const {
    return number > wire.frozen_through && !pipes[direction].source_closed && !pipes[direction].sink_full;
  }

  const int number;
  std::array<Pipe, 2> pipes;
};

SlowLink::SlowLink(Options options) : options_(options), listener_(NewSocket(options.bytes_per_second)) {}

SlowLink::~SlowLink() {
  shutdown(listener_, SHUT_RDWR);  // wakes the proxy's thread and makes it exit
  if (thread_.joinable()) thread_.join();
  close(listener_);
}

absl::StatusOr<int> SlowLink::Start() {
  sockaddr_in address = Loopback(0);
  socklen_t size = sizeof address;
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  if (bind(listener_, generic, size) != 0 || listen(listener_, SOMAXCONN) != 0 ||
      getsockname(listener_, generic, &size) != 0) {
    return absl::ErrnoToStatus(errno, "cannot listen on 127.0.0.1");
  }
  thread_ = std::thread([this] { Run(); });
  return ntohs(address.sin_port);
}

void SlowLink::Run() {
  while (Wait()) {
    for (const Direction direction : {kToTarget, kFromTarget}) {
      Wire& wire = wires_[direction];
      if (wire.busy_until > SteadyNow() + kMaxQueueTime) continue;
      for (Connection& connection : connections_) {
        if (connection.MayReceive(direction, wire)) Receive(connection.pipes[direction], wire);
      }
    }
    closed_ += static_cast<int>(connections_.remove_if([](Connection& connection) {
      return !connection.pipes[kToTarget].Deliver() || !connection.pipes[kFromTarget].Deliver();
    }));
  }
}

bool SlowLink::Wait() {
  const Time now = SteadyNow();
  Time until = now + 1h;
  std::vector<pollfd> sockets{{.fd = listener_, .events = POLLIN}};
  for (const Direction direction : {kToTarget, kFromTarget}) {
    const Wire& wire = wires_[direction];
    const bool queue_full = wire.busy_until > now + kMaxQueueTime;
    if (queue_full) until = std::min(until, wire.busy_until - kMaxQueueTime);
    for (const Connection& connection : connections_) {
      const Pipe& pipe = connection.pipes[direction];
      if (!queue_full && connection.MayReceive(direction, wire))
        sockets.push_back({.fd = pipe.source, .events = POLLIN});
      if (pipe.sink_full) {
        sockets.push_back({.fd = pipe.sink, .events = POLLOUT});
      } else if (!pipe.packets.empty()) {
        until = std::min(until, pipe.packets.front().due);
      }
    }
  }
  const Duration left = std::max(until, now) - now;
  const timespec timeout{.tv_sec = left / 1s, .tv_nsec = left % 1s / 1ns};
  ppoll(sockets.data(), sockets.size(), &timeout, nullptr);
  if ((sockets[0].revents & POLLHUP) != 0) return false;
  if ((sockets[0].revents & POLLIN) != 0) Accept();
  return true;
}

void SlowLink::Accept() {
  const int client = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
  if (client < 0) return;
  const int target = NewSocket(options_.bytes_per_second);
  const sockaddr_in address = Loopback(options_.target_port);
  if (connect(target, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) {
    connections_.emplace_back(++accepted_, client, target);
  } else {
    close(client);
    close(target);
  }
}

void SlowLink::Receive(Pipe& pipe, Wire& wire) const {
  const double rate = options_.bytes_per_second;
  const size_t limit =
      rate > 0 ? std::clamp(static_cast<size_t>(rate / 1000), kMinPacketBytes, kMaxPacketBytes) : kMaxPacketBytes;
  std::array<char, kMaxPacketBytes> buffer;
  const ssize_t received = recv(pipe.source, buffer.data(), limit, MSG_DONTWAIT);
  if (received < 0 && errno == EAGAIN) return;
  pipe.source_closed = received <= 0;
  const size_t size = pipe.source_closed ? 0 : static_cast<size_t>(received);
  wire.bytes += size;
  wire.busy_until = std::max(wire.busy_until, SteadyNow());
  if (rate > 0) wire.busy_until += std::chrono::round<Duration>(1s * (static_cast<double>(size) / rate));
  pipe.packets.push_back({wire.busy_until + options_.round_trip / 2, std::string(buffer.data(), size)});
}

}  // namespace raftly
