// A client socket with TLS. It never blocks: each call to Receive advances the handshake as far as it can.
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <string_view>
#include <vector>

#include "base/net/tls_files.h"
#include "server/http/engine/client_socket.h"

namespace raftly {

class TlsSocket : public ClientSocket {
 public:
  // Takes ownership of `fd`. `peers` holds the CAs that sign the certificates of other Raftly servers, and may be null.
  TlsSocket(int fd, const SslContext& context, SslContext peers);
  ~TlsSocket() override;

  IoResult Receive(char* buffer, size_t size) override;
  // After Send has returned kWouldBlock, OpenSSL requires the next call's `data` to begin with the same unsent bytes.
  IoResult Send(std::string_view data) override;
  void ShutdownWrite() override;
  bool handshake_done() const override { return handshake_done_; }
  bool encrypted() const override { return true; }
  std::vector<std::string> PeerNames() const override;
  // OpenSSL needs memory for its state, and for one record of 16 KiB in each direction.
  size_t held_bytes() const override { return size_t{48} << 10; }

 private:
  // The functions through which OpenSSL uses the socket.
  static const BIO_METHOD* Wire();
  static int ReadWire(BIO* bio, char* buffer, int size);
  static int WriteWire(BIO* bio, const char* data, int size);
  static long ControlWire(BIO* bio, int command, long number, void* pointer);

  IoStatus IoStatusFromError(int result);

  SSL* const ssl_;
  const SslContext peers_;
  bool handshake_done_ = false;
  bool failed_ = false;  // TLS has failed: nothing more can be sent or received
  // True if the socket seems to have no more data. Reads are then skipped, to save system calls.
  bool drained_ = false;
  // True if we only assume that the socket is empty, because the last read got some bytes but fewer than requested.
  bool drain_assumed_ = false;
  bool ended_ = false;  // the client has closed its sending side
};

}  // namespace raftly
