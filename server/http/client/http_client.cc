#include "server/http/client/http_client.h"

#include <httplib.h>
#include <openssl/err.h>

#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "server/http/client/httplib_versions.h"

namespace raftly {
namespace {

// Parsing the operating system's file of authorities takes about 60 ms of CPU time.
const STACK_OF(X509) * AuthoritiesOfSystem() {
  static const STACK_OF(X509)* const authorities = [] {
    const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(X509_STORE_new(), X509_STORE_free);
    X509_STORE_set_default_paths(store.get());
    return X509_STORE_get1_all_certs(store.get());
  }();
  return authorities;
}

// Whether the certificates that the server has sent lead to an authority in the store of `handshake`.
bool HasKnownAuthority(X509_STORE_CTX* handshake) {
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> trial(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  ERR_set_mark();
  const bool known =
      trial != nullptr &&
      X509_STORE_CTX_init(trial.get(), X509_STORE_CTX_get0_store(handshake), X509_STORE_CTX_get0_cert(handshake),
                          X509_STORE_CTX_get0_untrusted(handshake)) == 1 &&
      X509_verify_cert(trial.get()) == 1;
  ERR_pop_to_mark();
  return known;
}

// Adds the system's authorities if they are needed, and leaves the verdict to OpenSSL's usual verification.
int VerifyServer(X509_STORE_CTX* handshake, void* /*unused*/) {
  if (!HasKnownAuthority(handshake)) {
    for (int i = 0; i < sk_X509_num(AuthoritiesOfSystem()); ++i)
      X509_STORE_add_cert(X509_STORE_CTX_get0_store(handshake), sk_X509_value(AuthoritiesOfSystem(), i));
  }
  return X509_verify_cert(handshake);
}

}  // namespace

absl::StatusOr<std::unique_ptr<httplib::Client>> NewHttpClient(const Address& server, const TlsMaterial* tls) {
  const Address address{server.host.empty() ? "localhost" : server.host, server.port};
  if (tls == nullptr) return std::make_unique<httplib::Client>(address.host, address.port);
  auto client = std::make_unique<httplib::Client>(absl::StrCat("https://", ToString(address)));
  client->enable_server_certificate_verification(true);
  // Some versions of httplib accept a certificate that names ::1 at every IPv4 address.
  SkipOwnHostNameCheck(*client);
  ExpectHostName(SslContextOf(*client), address.host);
  if (auto status = ConfigureSslContext(SslContextOf(*client), *tls, {}); !status.ok()) return status;
  SSL_CTX_set_cert_verify_callback(SslContextOf(*client), VerifyServer, nullptr);
  // Given a directory, httplib does not read the system's file. OpenSSL reads only the directory's files that it needs.
  const char* const directory = std::getenv(X509_get_default_cert_dir_env());
  client->set_ca_cert_path("", directory != nullptr ? directory : X509_get_default_cert_dir());
  return client;
}

bool ComesFromRaftly(const httplib::Response& response) { return response.has_header("Raftly-Node"); }

std::string DescribeForeignResponse(int status) {
  return absl::StrCat("the response (status ", status, ") does not come from Raftly: it has no header Raftly-Node");
}

httplib::Result SendToNode(httplib::Client& client, httplib::Request request) {
  std::string body;
  request.content_receiver = [&body](const char* data, size_t size, auto /*offset*/, auto /*total*/) {
    if (body.size() + size > kMaxNodeResponseBytes) return false;
    body.append(data, size);
    return true;
  };
  httplib::Result result = SendOnce(client, std::move(request));
  if (result) result->body = std::move(body);
  return result;
}

std::string ParseErrorMessage(std::string_view body) {
  JsonDocument document(body);
  return document.object().Get<std::string>("error", "");
}

const char* TlsErrorMessage(httplib::Error error) {
  switch (error) {
    case httplib::Error::SSLConnection:
      return "TLS handshake failed: the server does not use TLS, or it rejects our certificate";
    case httplib::Error::SSLServerVerification:
      return "the server's certificate has expired, is for another name, or its authority is not trusted";
    case httplib::Error::SSLLoadingCerts:
      return "cannot load the CA certificates";
    default:
      return nullptr;
  }
}

// Whether `error` proves that the server did not receive the whole request. This includes Error::Write, because
// httplib reports it only if part of the request was never written to the socket.
bool CertainlyNotSent(httplib::Error error) {
  return error == httplib::Error::Connection || error == httplib::Error::ConnectionTimeout ||
         error == httplib::Error::BindIPAddress || error == httplib::Error::Write || TlsErrorMessage(error) != nullptr;
}

}  // namespace raftly
