// The certificates with which a node talks to its peers. Loads renewed files, and warns before a certificate expires.
//
// Threads: once a FileWatch runs, only its thread may use this object, except for credentials() and expires_at_ms().
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/net/tls_files.h"
#include "library/file_watch.h"
#include "raftly/types.h"

namespace raftly {

class PeerCredentials;

class PeerCertificates {
 public:
  // Fails if peers would reject the certificate of the node `self`.
  static absl::StatusOr<std::unique_ptr<PeerCertificates>> Read(const TlsFiles& files, const NodeId& self);

  // Describes the files to a FileWatch, which this object and `log` must outlive.
  FileWatch::Files ToWatch(std::string description, const Logger& log);
  // Reads the files, and returns whether they have changed. After an error, also from `approve`, the old ones stay in
  // use.
  absl::StatusOr<bool> Reload(const std::function<absl::Status(const TlsMaterial&)>& approve = nullptr);

  const std::shared_ptr<PeerCredentials>& credentials() const { return credentials_; }
  const TlsMaterial& material() const { return material_; }
  // Returns the Unix time at which the first certificate of the chain expires.
  int64_t expires_at_ms() const { return expires_at_ms_; }

 private:
  PeerCertificates(TlsFiles files, NodeId self) : files_(std::move(files)), self_(std::move(self)) {}
  void WarnOfExpiry(const Logger& log);

  const TlsFiles files_;
  const NodeId self_;
  TlsMaterial material_;
  std::vector<CertificateInfo> chain_;
  std::shared_ptr<PeerCredentials> credentials_;
  std::atomic<int64_t> expires_at_ms_ = 0;
  bool expires_soon_ = false;
  int64_t next_warning_ms_ = 0;
};

}  // namespace raftly
