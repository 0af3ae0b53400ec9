// A client socket with TLS. The handshake runs within Receive, one step per event, and never blocks.
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <string_view>
#include <vector>

#include "server/http/client_socket.h"
#include "transport/tls_files.h"

namespace raftly {

class TlsSocket : public ClientSocket {
 public:
  // Takes ownership of `fd`. `peers` holds the CAs that sign the certificates of other Raftly servers, and may be null.
  TlsSocket(int fd, const SslContext& context, SslContext peers);
  ~TlsSocket() override;

  IoResult Receive(char* buffer, size_t size) override;
  // If it returns kWouldBlock, the next call must start with the same data.
  IoResult Send(std::string_view data) override;
  void ShutdownWrite() override;
  bool handshake_done() const override { return handshake_done_; }
  bool encrypted() const override { return true; }
  std::vector<std::string> PeerNames() const override;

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
  bool failed_ = false;         // TLS has failed: nothing more can be sent or received
  bool drained_ = false;        // the kernel has no more data until the poller reports an event
  bool drain_assumed_ = false;  // `drained_` was inferred from a short read, not confirmed by EWOULDBLOCK
  bool ended_ = false;          // the client has closed its sending side
};

}  // namespace raftly
