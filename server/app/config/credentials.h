// Holds the certificates, keys and tokens that the server uses. Reads their files at the start, and again when they
// change.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "base/mutex.h"
#include "base/net/tls_files.h"
#include "library/file_watch.h"
#include "library/logging/log.h"
#include "library/peer_certificates.h"
#include "server/api/access/tokens.h"
#include "server/api/health/node_report.h"
#include "server/app/config/options.h"

namespace raftly {

class TlsContext;

class Credentials {
 public:
  // Reads the certificate, key and token files named in `options`. `options` and `log` must outlive this object.
  Credentials(const Options& options, const Logger& log);
  ~Credentials();

  // Returns InvalidArgument if the constructor could not load a certificate, key or token file. In that case, call no
  // other method.
  const absl::Status& status() const { return status_; }
  // Returns the TLS credentials for gRPC between nodes, or null if those connections are unencrypted.
  std::shared_ptr<PeerCredentials> peers() const { return peers_ ? peers_->credentials() : nullptr; }

  // TLS for the connections of clients; null: plain HTTP.
  TlsContext* http() const { return http_.get(); }
  // Returns the certificates and key for HTTPS requests to other nodes. Null if this node serves plain HTTP, in which
  // case the others are assumed to do so too. Thread-safe.
  std::shared_ptr<const TlsMaterial> peer_http_tls() const;

  // Returns how long each certificate of the chains in use remains valid at the Unix time `now_ms`. Thread-safe.
  std::vector<CertificateReport> DescribeCertificates(int64_t now_ms) const;
  // Returns why one of the watched files could not be loaded at a restart, or an empty string. Thread-safe.
  std::string file_error() const;

  // Returns the access tokens and their roles, or null if authentication is off.
  std::shared_ptr<const TokenTable> tokens() const { return tokens_; }

  // Starts a thread that reloads the certificate, key and token files when they change. That thread passes changed
  // tokens to `on_tokens`. Call once.
  void Watch(std::function<void(std::shared_ptr<const TokenTable>)> on_tokens);
  // Reloads the certificate, key and token files now. Callable from any thread, once Watch() has been called.
  void Reload();
  // Stops watching the certificate, key and token files. Idempotent.
  void Stop();

 private:
  TlsMaterial PeerMaterial() const { return peers_ ? peers_->material() : TlsMaterial{}; }
  void UpdateValidity();
  absl::Status ReadPeers();
  absl::Status ReadTokens();
  absl::StatusOr<bool> ReloadTokens();
  absl::Status ReadHttp();
  absl::StatusOr<bool> ReloadHttpCertificates();
  absl::StatusOr<bool> ReloadPeerCertificates();

  const Options& options_;
  const Logger& log_;
  absl::Status status_;
  std::unique_ptr<PeerCertificates> peers_;  // null without TLS between nodes
  // TLS certificates and key for serving HTTPS. Once Watch() has started its thread, only that thread uses them.
  TlsMaterial http_material_;
  std::unique_ptr<TlsContext> http_;
  mutable Mutex mutex_;
  std::shared_ptr<const TlsMaterial> peer_http_tls_ ABSL_GUARDED_BY(mutex_);
  // The certificates of the chains in use, as described at the Unix time 0.
  std::vector<CertificateReport> certificates_ ABSL_GUARDED_BY(mutex_);
  std::string file_error_ ABSL_GUARDED_BY(mutex_);
  // Contents of the -tokens file. Once Watch has been called, only the file-watching thread uses this field.
  std::string token_text_;
  std::shared_ptr<const TokenTable> tokens_;
  std::function<void(std::shared_ptr<const TokenTable>)> on_tokens_;
  std::unique_ptr<FileWatch> watch_;
};

}  // namespace raftly
