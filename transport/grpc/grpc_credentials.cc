#include "transport/grpc/grpc_credentials.h"

#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_certificate_verifier.h>
#include <grpcpp/security/tls_credentials_options.h>

#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/strings/str_cat.h"
#include "transport/grpc/grpc_versions.h"
#include "transport/grpc/tsan_annotations.h"

namespace raftly {
namespace {

namespace tls = grpc::experimental;

constexpr unsigned kRefreshSeconds = 1;

std::vector<std::string> Strings(const std::vector<grpc::string_ref>& names) {
  std::vector<std::string> strings;
  strings.reserve(names.size());
  for (const grpc::string_ref& name : names) strings.emplace_back(name.data(), name.size());
  return strings;
}

// Checks during the TLS handshake that the server's certificate names the intended node. The address alone does not
// prove which node it is.
class NodeIdentityVerifier : public tls::ExternalCertificateVerifier {
 public:
  explicit NodeIdentityVerifier(NodeId node) : node_(std::move(node)) { AnnotateHappensBefore(this); }
  // gRPC owns the verifier, and may call or destroy it on any thread.
  ~NodeIdentityVerifier() override { AnnotateHappensAfter(this); }

  bool Verify(tls::TlsCustomVerificationCheckRequest* request, std::function<void(grpc::Status)>,
              grpc::Status* sync_status) override {
    AnnotateHappensAfter(this);
    const auto uris = Strings(request->uri_names());
    if (NodeIdFromUris(uris) != node_) {
      *sync_status = grpc::Status(grpc::StatusCode::UNAUTHENTICATED,
                                  absl::StrCat("the server's ", DescribeWrongCertificate(uris, node_)));
    }
    AnnotateHappensBefore(this);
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
  const std::string& identity = made->identity_.path();
  made->provider_ = std::make_shared<tls::FileWatcherCertificateProvider>(identity, identity, made->authorities_.path(),
                                                                          kRefreshSeconds);
  return std::shared_ptr<PeerCredentials>(std::move(made));
}

absl::Status PeerCredentials::Replace(const TlsMaterial& material) {
  MutexLock lock(mutex_);
  // Write the key and the certificate to one file. With two files, gRPC could reload them when only one has been
  // updated, and get a key that does not match the certificate.
  if (identity_.Write(absl::StrCat(material.key, "\n", material.certificate)) == 0 &&
      authorities_.Write(material.ca_certificates) == 0) {
    return absl::OkStatus();
  }
  return absl::ResourceExhaustedError(
      absl::StrCat("cannot create a private file for a TLS certificate: ", std::strerror(errno)));
}

std::shared_ptr<grpc::ServerCredentials> PeerCredentials::ForServer() const {
  tls::TlsServerCredentialsOptions options = TlsServerOptions(provider_);
  options.set_cert_request_type(GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY);
  return tls::TlsServerCredentials(options);
}

std::shared_ptr<grpc::ChannelCredentials> PeerCredentials::ForChannelTo(const NodeId& node) const {
  tls::TlsChannelCredentialsOptions options = TlsChannelOptions(provider_);
  options.set_certificate_verifier(tls::ExternalCertificateVerifier::Create<NodeIdentityVerifier>(node));
  options.set_check_call_host(false);
  return tls::TlsCredentials(options);
}

}  // namespace raftly
