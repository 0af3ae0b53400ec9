#include "server/http/engine/tls_socket.h"

#include <openssl/err.h>

#include <algorithm>
#include <climits>
#include <utility>

namespace raftly {
namespace {

// The reply to a client that uses HTTP instead of HTTPS. It is sent unencrypted, because such a client does not
// understand TLS. Clients need the header Raftly-Node to accept it.
constexpr std::string_view kUseHttpsResponse =
    "HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nContent-Length: 45\r\nConnection: close\r\n"
    "Raftly-Node: unknown\r\n\r\n"
    "{\"error\":\"this port speaks https, not http\"}\n";
static_assert(kUseHttpsResponse.size() - kUseHttpsResponse.find("\r\n\r\n") - 4 == 45);

}  // namespace

const BIO_METHOD* TlsSocket::Wire() {
  static const BIO_METHOD* const wire = [] {
    BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "raftly client");
    BIO_meth_set_read(method, ReadWire);
    BIO_meth_set_write(method, WriteWire);
    BIO_meth_set_ctrl(method, ControlWire);
    return method;
  }();
  return wire;
}

TlsSocket::TlsSocket(int fd, const SslContext& context, SslContext peers)
    : ClientSocket(fd), ssl_(SSL_new(context.get())), peers_(std::move(peers)) {
  BIO* const wire = BIO_new(Wire());
  BIO_set_data(wire, this);
  BIO_set_init(wire, 1);
  SSL_set_bio(ssl_, wire, wire);
  SSL_set_accept_state(ssl_);
}

TlsSocket::~TlsSocket() { SSL_free(ssl_); }

// OpenSSL calls this function to read from the socket. If a read returns fewer bytes than requested, we assume that the
// socket is now empty and set `drained_`. This saves the system call that would confirm it.
int TlsSocket::ReadWire(BIO* bio, char* buffer, int size) {
  auto& self = *static_cast<TlsSocket*>(BIO_get_data(bio));
  BIO_clear_retry_flags(bio);
  while (!self.drained_ && !self.ended_) {
    const IoResult progress = self.ClientSocket::Receive(buffer, static_cast<size_t>(size));
    self.drained_ = progress.status == IoStatus::kWouldBlock;
    self.ended_ = progress.status == IoStatus::kClosed;
    self.drain_assumed_ = self.drained_ && progress.bytes > 0;
    if (progress.bytes > 0) return static_cast<int>(progress.bytes);
  }
  if (self.ended_) return 0;
  BIO_set_retry_read(bio);
  return -1;
}

int TlsSocket::WriteWire(BIO* bio, const char* data, int size) {
  auto& self = *static_cast<TlsSocket*>(BIO_get_data(bio));
  BIO_clear_retry_flags(bio);
  while (true) {
    const IoResult progress = self.ClientSocket::Send({data, static_cast<size_t>(size)});
    if (progress.bytes > 0) return static_cast<int>(progress.bytes);
    if (progress.status == IoStatus::kReady) continue;
    if (progress.status == IoStatus::kWouldBlock) BIO_set_retry_write(bio);
    return -1;
  }
}

long TlsSocket::ControlWire(BIO* bio, int command, long, void*) {
  if (command == BIO_CTRL_FLUSH) return 1;
  if (command == BIO_CTRL_EOF) return static_cast<TlsSocket*>(BIO_get_data(bio))->ended_ ? 1 : 0;
  return 0;
}

ClientSocket::IoStatus TlsSocket::IoStatusFromError(int result) {
  const int error = SSL_get_error(ssl_, result);
  if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) {
    drained_ = false;
    return IoStatus::kWouldBlock;
  }
  if (error != SSL_ERROR_ZERO_RETURN) {
    const bool plain = !handshake_done_ && ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST;
    if (plain) ClientSocket::Send(kUseHttpsResponse);
    failed_ = true;
  }
  ERR_clear_error();
  return IoStatus::kClosed;
}

ClientSocket::IoResult TlsSocket::Receive(char* buffer, size_t size) {
  if (failed_) return {0, IoStatus::kClosed};
  drained_ = drain_assumed_ = false;  // more data may have arrived since the last call
  ERR_clear_error();
  const int max_bytes = static_cast<int>(std::min<size_t>(size, INT_MAX));
  int got = SSL_read(ssl_, buffer, max_bytes);
  // OpenSSL may lack data only because ReadWire() assumed that the socket was empty and skipped a read. In that case,
  // retry with a real read. Otherwise we could miss that the client has hung up, which is reported only once.
  while (got <= 0 && drain_assumed_ && SSL_get_error(ssl_, got) == SSL_ERROR_WANT_READ) {
    drained_ = drain_assumed_ = false;
    got = SSL_read(ssl_, buffer, max_bytes);
  }
  if (!handshake_done_ && SSL_is_init_finished(ssl_) != 0) handshake_done_ = true;
  if (got <= 0) return {0, IoStatusFromError(got)};
  const bool all = drained_ && SSL_has_pending(ssl_) == 0;
  if (all) drained_ = false;
  return {static_cast<size_t>(got), all ? IoStatus::kWouldBlock : IoStatus::kReady};
}

ClientSocket::IoResult TlsSocket::Send(std::string_view data) {
  if (failed_) return {0, IoStatus::kClosed};
  ERR_clear_error();
  const int sent = SSL_write(ssl_, data.data(), static_cast<int>(std::min<size_t>(data.size(), INT_MAX)));
  return sent > 0 ? IoResult{static_cast<size_t>(sent), IoStatus::kReady} : IoResult{0, IoStatusFromError(sent)};
}

void TlsSocket::ShutdownWrite() {
  if (handshake_done_ && !failed_) {
    ERR_clear_error();
    SSL_shutdown(ssl_);
    ERR_clear_error();
  }
  ClientSocket::ShutdownWrite();
}

// If the client is another Raftly server, returns the node ids in its certificate. Otherwise returns an empty list.
// A successful TLS handshake does not prove that the client is a server, because ordinary clients pass it too. So the
// certificate is verified again here, against only the CAs that sign Raftly servers' certificates.
std::vector<std::string> TlsSocket::PeerNames() const {
  const std::unique_ptr<X509, decltype(&X509_free)> certificate(SSL_get1_peer_certificate(ssl_), X509_free);
  if (certificate == nullptr || peers_ == nullptr) return {};
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(peers_.get()), certificate.get(),
                      SSL_get_peer_cert_chain(ssl_));
  X509_STORE_CTX_set_default(check.get(), "ssl_client");
  const bool is_peer = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  return is_peer ? NodeIdsFromCertificate(certificate.get()) : std::vector<std::string>{};
}

}  // namespace raftly
