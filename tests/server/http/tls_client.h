// A blocking TLS client, to test HTTPS servers.
#pragma once

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <string_view>

#include "tests/support/certificates.h"

namespace raftly::test {

class TlsClient {
 public:
  struct Options {
    std::string ca_certificates = {};  // trusted CAs in PEM format; if empty, the server is not verified
    Signed own = {};                   // optional client certificate
    int max_version = TLS1_3_VERSION;
    std::string protocols = {};  // ALPN protocols in wire format
  };

  // Connects to `port` on this machine and performs the TLS handshake.
  TlsClient(int port, const Options& options)
      : context_(SSL_CTX_new(TLS_client_method())), fd_(socket(AF_INET, SOCK_STREAM, 0)) {
    SSL_CTX_set_max_proto_version(context_, options.max_version);
    // Also offer old versions of TLS, which OpenSSL does not do by default.
    SSL_CTX_set_min_proto_version(context_, TLS1_VERSION);
    if (options.max_version < TLS1_2_VERSION) SSL_CTX_set_cipher_list(context_, "ALL:@SECLEVEL=0");
    if (!options.ca_certificates.empty()) {
      SSL_CTX_set_verify(context_, SSL_VERIFY_PEER, nullptr);
      X509* authority = Read(options.ca_certificates, PEM_read_bio_X509);
      X509_STORE_add_cert(SSL_CTX_get_cert_store(context_), authority);
      X509_free(authority);
    }
    if (!options.own.key.empty()) {
      X509* certificate = Read(options.own.certificate, PEM_read_bio_X509);
      EVP_PKEY* key = Read(options.own.key, PEM_read_bio_PrivateKey);
      SSL_CTX_use_certificate(context_, certificate);
      SSL_CTX_use_PrivateKey(context_, key);
      X509_free(certificate);
      EVP_PKEY_free(key);
    }
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(static_cast<uint16_t>(port));
    EXPECT_EQ(connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    ssl_ = SSL_new(context_);
    if (!options.protocols.empty()) {
      SSL_set_alpn_protos(ssl_, reinterpret_cast<const unsigned char*>(options.protocols.data()),
                          static_cast<unsigned>(options.protocols.size()));
    }
    SSL_set_fd(ssl_, fd_);
    ERR_clear_error();
    agreed_ = SSL_connect(ssl_) == 1;
    rejection_ = ERR_GET_REASON(ERR_peek_error());
  }
  ~TlsClient() {
    SSL_free(ssl_);
    SSL_CTX_free(context_);
    close(fd_);
  }
  TlsClient(const TlsClient&) = delete;
  TlsClient& operator=(const TlsClient&) = delete;

  // Whether the handshake succeeded for the client. With TLS 1.3, the server may still reject the client's certificate.
  bool agreed() const { return agreed_; }
  // Why the handshake failed: an SSL_R_… code of OpenSSL.
  int rejection() const { return rejection_; }
  std::string protocol() const {
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl_, &name, &size);
    return std::string(reinterpret_cast<const char*>(name), size);
  }
  void Send(std::string_view data) { SSL_write(ssl_, data.data(), static_cast<int>(data.size())); }
  // Reads until `text` has arrived or the connection ends. Returns everything that was read.
  std::string Until(std::string_view text) {
    std::string out;
    char buffer[16384];
    while (out.find(text) == std::string::npos) {
      const int got = SSL_read(ssl_, buffer, sizeof buffer);
      if (got <= 0) break;
      out.append(buffer, static_cast<size_t>(got));
    }
    return out;
  }

 private:
  template <class T>
  static T* Read(const std::string& pem, T* (*reader)(BIO*, T**, pem_password_cb*, void*)) {
    BIO* in = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
    T* read = reader(in, nullptr, nullptr, nullptr);
    BIO_free(in);
    return read;
  }

  SSL_CTX* const context_;
  const int fd_;
  SSL* ssl_ = nullptr;
  bool agreed_ = false;
  int rejection_ = 0;
};

}  // namespace raftly::test
