#include "transport/grpc_credentials.h"

#include <fcntl.h>
#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_certificate_verifier.h>
#include <grpcpp/security/tls_credentials_options.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

namespace tls = grpc::experimental;

constexpr unsigned kRefreshSeconds = 1;

absl::Status NoDescriptor() {
  return absl::ResourceExhaustedError(
      absl::StrCat("cannot create an in-memory file for a TLS certificate: ", std::strerror(errno)));
}

absl::StatusOr<int> InMemory(const std::string& text) {
  const int fd = memfd_create("raftly-tls", MFD_CLOEXEC);
  if (fd < 0) return NoDescriptor();
  for (size_t written = 0; written < text.size();) {
    const ssize_t n = write(fd, text.data() + written, text.size() - written);
    if (n < 0 && errno != EINTR) {
      const absl::Status failed = NoDescriptor();
      close(fd);
      return failed;
    }
    if (n > 0) written += static_cast<size_t>(n);
  }
  return fd;
}

// Stores `text` in an in-memory file that gRPC can read as /proc/self/fd/<fd>. If `fd` is already open, the new file
// takes over its number, so that the path stays valid. The switch is atomic: gRPC never sees a partly written file.
absl::Status Put(const std::string& text, int& fd) {
  const auto made = InMemory(text);
  if (!made.ok()) return made.status();
  if (fd < 0) {
    fd = *made;
    return absl::OkStatus();
  }
  const bool replaced = dup3(*made, fd, O_CLOEXEC) >= 0;
  const absl::Status status = replaced ? absl::OkStatus() : NoDescriptor();
  close(*made);
  return status;
}

std::string PathOf(int fd) { return absl::StrCat("/proc/self/fd/", fd); }

std::vector<std::string> Strings(const std::vector<grpc::string_ref>& names) {
  std::vector<std::string> strings;
  for (const grpc::string_ref& name : names) strings.emplace_back(name.data(), name.size());
  return strings;
}

// Checks during the TLS handshake that the server's certificate names the intended node. The address alone does not
// prove which node it is.
class NodeIdentityVerifier : public tls::ExternalCertificateVerifier {
 public:
  explicit NodeIdentityVerifier(NodeId node) : node_(std::move(node)) {}

  bool Verify(tls::TlsCustomVerificationCheckRequest* request, std::function<void(grpc::Status)>,
              grpc::Status* sync_status) override {
    const auto uris = Strings(request->uri_names());
    if (NodeIdFromUris(uris) != node_) {
      *sync_status = grpc::Status(grpc::StatusCode::UNAUTHENTICATED,
                                  absl::StrCat("the server's ", DescribeWrongCertificate(uris, node_)));
    }
    return true;
  }
  void Cancel(tls::TlsCustomVerificationCheckRequest*) override {}

 private:
  const NodeId node_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<PeerCredentials>> PeerCredentials::Create(const TlsMaterial& material) {
  auto made = absl::WrapUnique(new PeerCredentials);
  if (auto status = made->Replace(material); !status.ok()) return status;
  const std::string identity = PathOf(made->identity_fd_);
  made->provider_ =
      std::make_shared<tls::FileWatcherCertificateProvider>(identity, identity, PathOf(made->ca_fd_), kRefreshSeconds);
  return std::shared_ptr<PeerCredentials>(std::move(made));
}

PeerCredentials::~PeerCredentials() {
  // Release `provider_` before closing the certificate files, because it keeps rereading them as long as it exists.
  provider_.reset();
  if (identity_fd_ >= 0) close(identity_fd_);
  if (ca_fd_ >= 0) close(ca_fd_);
}

absl::Status PeerCredentials::Replace(const TlsMaterial& material) {
  MutexLock lock(mutex_);
  // Write the key and the certificate to one file. With two files, gRPC could reload them when only one has been
  // updated, and get a key that does not match the certificate.
  if (auto status = Put(absl::StrCat(material.key, "\n", material.certificate), identity_fd_); !status.ok()) {
    return status;
  }
  return Put(material.ca_certificates, ca_fd_);
}

std::shared_ptr<grpc::ServerCredentials> PeerCredentials::ForServer() const {
  tls::TlsServerCredentialsOptions options(provider_);
  options.watch_root_certs();
  options.watch_identity_key_cert_pairs();
  options.set_cert_request_type(GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY);
  return tls::TlsServerCredentials(options);
}

std::shared_ptr<grpc::ChannelCredentials> PeerCredentials::ForChannelTo(const NodeId& node) const {
  tls::TlsChannelCredentialsOptions options;
  options.set_certificate_provider(provider_);
  options.watch_root_certs();
  options.watch_identity_key_cert_pairs();
  options.set_certificate_verifier(tls::ExternalCertificateVerifier::Create<NodeIdentityVerifier>(node));
  options.set_check_call_host(false);
  return tls::TlsCredentials(options);
}

}  // namespace raftly
