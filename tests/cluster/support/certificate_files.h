// Writes certificates and keys to files for the servers that tests start.
#pragma once

#include <string>
#include <vector>

#include "tests/support/certificates.h"
#include "tests/support/process.h"

namespace raftly::test {

class CertificateFiles {
 public:
  // The certificate authority that the cluster trusts.
  const Authority ours{"ours"};
  // A certificate authority that the cluster does not trust.
  const Authority foreign{"foreign"};

  CertificateFiles() {
    Write("ca.crt", ours.certificate());
    Write("foreign.crt", foreign.certificate());
  }

  std::string Path(const std::string& name) const { return directory_.path() + "/" + name; }
  void Write(const std::string& name, const std::string& text) const { WriteFile(Path(name), text); }
  // Writes the certificate to <name>.crt and its private key to <name>.key.
  void Write(const std::string& name, const Signed& one) const {
    Write(name + ".crt", one.certificate);
    Write(name + ".key", one.key);
  }
  // Returns the names that a node's certificate must contain: its node id, and the addresses that clients on this
  // machine use.
  static std::string NamesOf(const std::string& node) { return "URI:raftly:" + node + ",DNS:localhost,IP:127.0.0.1"; }

  // Returns the flags for a node that uses TLS for its peers. `name` is the name of its certificate.
  std::vector<std::string> PeerFlags(const std::string& name, const std::string& ca_certificates = "ca") const {
    return {"-tls-cert",         Path(name + ".crt"), "-tls-key",
            Path(name + ".key"), "-tls-ca",           Path(ca_certificates + ".crt")};
  }
  std::vector<std::string> HttpFlags(const std::string& name) const {
    return {"-http-tls-cert", Path(name + ".crt"), "-http-tls-key", Path(name + ".key")};
  }

 private:
  TemporaryDirectory directory_;
};

inline std::vector<std::string> operator+(std::vector<std::string> one, const std::vector<std::string>& other) {
  one.insert(one.end(), other.begin(), other.end());
  return one;
}

}  // namespace raftly::test
