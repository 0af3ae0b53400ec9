// The socket of one client. No function blocks: an operation that cannot continue returns kWouldBlock, and the caller
// retries it when the poller reports an event for the socket.
//
// A subclass adds TLS by overriding Receive(), Send() and ShutdownWrite(). With TLS, receiving may require a write to
// the socket, and sending may require a read. So the caller must retry on every event, whether readable or writable.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/os/os.h"

namespace raftly {

class ClientSocket {
 public:
  enum class IoStatus {
    // Receive or Send may be called again immediately.
    kReady,
    // Wait for the socket's next event before calling Receive or Send again.
    kWouldBlock,
    kClosed,  // the client has disconnected, or Receive has reached the end of the input
  };
  struct IoResult {
    size_t bytes = 0;
    IoStatus status = IoStatus::kReady;
  };

  // Approximate limit on the unsent data that the kernel buffers for one socket. Without it, the kernel would buffer
  // megabytes for every client that has stopped reading.
  static constexpr int kMaxUnsentBytes = 64 << 10;

  // Owns `fd`, a non-blocking socket, and closes it.
  explicit ClientSocket(int fd);
  virtual ~ClientSocket();
  ClientSocket(const ClientSocket&) = delete;
  ClientSocket& operator=(const ClientSocket&) = delete;

  int fd() const { return fd_; }
  os::AwaitedEvents& awaited() { return awaited_; }

  virtual IoResult Receive(char* buffer, size_t size);
  virtual IoResult Send(std::string_view data);
  // Tells the client that no more data will follow. Data from the client can still be received.
  virtual void ShutdownWrite();
  // Whether the socket is ready for HTTP. With TLS, the handshake must finish first; Receive performs it.
  virtual bool handshake_done() const { return true; }
  virtual bool encrypted() const { return false; }
  // If the client is another Raftly server, returns the node ids in its TLS certificate. Returns an empty list for
  // ordinary clients, whose certificates are not signed by a peer CA. Requires: handshake_done().
  virtual std::vector<std::string> PeerNames() const { return {}; }
  // An estimate of the memory that an idle connection needs, in this process and in the kernel.
  virtual size_t held_bytes() const { return size_t{4} << 10; }
  // The client's IP address; empty if the client disconnected before it was accepted.
  const std::string& address() const { return address_; }

 private:
  const int fd_;
  const std::string address_;
  os::AwaitedEvents awaited_;
};

}  // namespace raftly
