// Reads and checks the TLS files (PEM) that command-line flags name: certificate, private key and trusted authorities.
//
//   const TlsFiles files{{"tls-cert", "node1.crt"}, {"tls-key", "node1.key"}, {"tls-ca", "ca.crt"}};
//   absl::StatusOr<TlsMaterial> material = ReadTlsFiles(files);
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

struct ssl_ctx_st;
struct x509_st;

namespace raftly {

struct TlsFile {
  std::string flag = {};   // the command-line flag that names this file, such as "tls-cert"; for error messages
  std::string path = {};   // empty if no file was configured
  bool is_option = false;  // `flag` names a field of NodeOptions instead
};

struct TlsFiles {
  TlsFile certificate = {};  // certificate of this process, followed by any intermediate certificates
  TlsFile key = {};          // private key without a passphrase
  TlsFile ca_certificates = {};

  bool configured() const { return !certificate.path.empty(); }
};

// The contents of the files that TlsFiles names.
struct TlsMaterial {
  std::string certificate = {};
  std::string key = {};
  std::string ca_certificates = {};  // empty if no file was configured

  bool operator==(const TlsMaterial&) const = default;
};

// Returns the contents of one TLS file. If it cannot be read, returns InvalidArgument with the flag and the path.
absl::StatusOr<std::string> ReadTlsFile(const TlsFile& file);

// Reads and validates the TLS files. An InvalidArgument error names the flag, the file and the problem, such as a key
// that does not match the certificate. An expired certificate is accepted, because it may be the only one available.
absl::StatusOr<TlsMaterial> ReadTlsFiles(const TlsFiles& files);

struct CertificateInfo {
  std::string subject;      // such as "CN=Example Root"
  int64_t from_ms = 0;      // the start of the validity period, as Unix time
  int64_t until_ms = 0;     // the end of the validity period, as Unix time
  bool is_trusted = false;  // the certificate comes from the list of trusted authorities
};

// Returns the chain in use: the first certificate in `certificates`, the one that has signed it, and so on. Signers are
// looked up in the trusted `authorities`, and then in `certificates`; the chain ends where there is none. If an
// authority has several certificates, returns the chain that is valid longest. Both arguments are in PEM format.
std::vector<CertificateInfo> FindChain(const std::string& certificates, const std::string& authorities);
// Returns the PEM certificate that expires last, or nullopt if `authorities` contains none.
std::optional<CertificateInfo> FindLastToExpire(const std::string& authorities);

using SslContext = std::shared_ptr<ssl_ctx_st>;

// Creates an OpenSSL server or client context that uses the certificate and key in `material`, and TLS 1.2 or later.
absl::StatusOr<SslContext> NewSslContext(const TlsMaterial& material, const TlsFiles& files, bool server);

// Like NewSslContext, but configures an existing OpenSSL context. Where a part of `material` is empty, the current
// setting of the context remains.
absl::Status ConfigureSslContext(ssl_ctx_st* context, const TlsMaterial& material, const TlsFiles& files);

// Makes OpenSSL refuse a server whose certificate is not for `host`, which is a DNS name or an IP address.
void ExpectHostName(ssl_ctx_st* client_context, const std::string& host);

// Extracts the node id from a certificate's URIs: "raftly:node1" gives "node1". Returns an empty id if there is no
// "raftly:" URI, or more than one.
std::string NodeIdFromUris(const std::vector<std::string>& uris);
// Returns a list with the id of the node that owns the certificate, or an empty list if it is not a node's certificate.
std::vector<std::string> NodeIdsFromCertificate(x509_st* certificate);
// Explains why a certificate with these URIs does not belong to `node`, for an error message.
std::string DescribeWrongCertificate(const std::vector<std::string>& uris, const std::string& node);

}  // namespace raftly
