#include "base/net/tls_files.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/net/node_certificate.h"
#include "base/net/token_file.h"
#include "base/secrets.h"

namespace raftly {
namespace {

constexpr char kNodeUri[] = "raftly:";

template <auto Free>
struct Deleter {
  template <class T>
  void operator()(T* value) const {
    Free(value);
  }
};
using Bio = std::unique_ptr<BIO, Deleter<BIO_free>>;
using Certificate = std::unique_ptr<X509, Deleter<X509_free>>;
using Key = std::unique_ptr<EVP_PKEY, Deleter<EVP_PKEY_free>>;

Bio Reading(const std::string& pem) { return Bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))); }

// Without a limit, a wrong path such as /dev/zero would make the server run out of memory.
constexpr size_t kMaxFileBytes = size_t{16} << 20;

constexpr size_t kMaxChainLength = 8;
constexpr size_t kMaxSubjectBytes = 200;

// Called if a key is encrypted. Prevents OpenSSL from asking for the passphrase on the terminal.
int NoPassphrase(char*, int, int, void*) { return 0; }

absl::Status FlagError(const TlsFile& file, const std::string& why) {
  ERR_clear_error();
  const std::string path = WithoutSecrets(file.flag, file.path);
  return absl::InvalidArgumentError(absl::StrCat(file.is_option ? "option " : "flag -", file.flag, ": \"", path,
                                                 "\": ", why,
                                                 path == file.path ? "" : "; give the file's path, not its contents"));
}

// `format` completes an error message.
absl::StatusOr<std::string> Read(const TlsFile& file, const char* format) {
  if (file.path.empty()) return std::string();
  errno = 0;
  std::ifstream in(file.path, std::ios::binary);
  std::string text;
  std::array<char, 4096> buffer{};
  while (in && text.size() <= kMaxFileBytes) {
    in.read(buffer.data(), buffer.size());
    text.append(buffer.data(), static_cast<size_t>(in.gcount()));
  }
  if (text.size() > kMaxFileBytes) return FlagError(file, "the file is larger than 16 MiB");
  // Some tools end a PEM file with a zero byte, but no text has one inside.
  if (text.find_first_not_of('\0', text.find('\0')) != std::string::npos)
    return FlagError(file, absl::StrCat("the file is binary or UTF-16; save it as ", format));
  // Editors on Windows may begin a file with a byte order mark.
  if (in.eof()) return std::string(absl::StripPrefix(text, "\uFEFF"));
  const int error = errno == 0 ? EIO : errno;
  const absl::Status status = FlagError(file, absl::StrCat("cannot read the file: ", std::strerror(error)));
  // Another service may be about to create the file, or to mount its volume.
  if (error == ENOENT) return absl::NotFoundError(status.message());
  return error == EIO || error == ESTALE ? absl::UnavailableError(status.message()) : status;
}

std::vector<Certificate> ParseCertificates(const std::string& pem) {
  std::vector<Certificate> all;
  const Bio in = Reading(pem);
  while (X509* one = PEM_read_bio_X509(in.get(), nullptr, NoPassphrase, nullptr)) all.emplace_back(one);
  ERR_clear_error();
  return all;
}

// Parses a file of certificates whole, or not at all. OpenSSL stops at a damaged certificate, and takes one with a
// damaged first line for a comment. So each line that begins or ends a certificate must be accounted for.
absl::StatusOr<std::vector<Certificate>> ParseBundle(const std::string& pem, const TlsFile& file) {
  size_t begins = 0, ends = 0, boundaries = 0;
  for (const absl::string_view line : absl::StrSplit(pem, '\n')) {
    if (absl::StartsWith(line, "#")) continue;
    begins += absl::StrContains(line, "-----BEGIN") ? 1 : 0;
    ends += absl::StrContains(line, "-----END") ? 1 : 0;
    boundaries += absl::StrContains(line, "CERTIFICATE-----") ? 1 : 0;
  }
  std::vector<Certificate> all = ParseCertificates(pem);
  if (all.empty() && boundaries == 0) return FlagError(file, "the file contains no PEM certificate");
  if (begins != ends || boundaries != 2 * all.size())
    return FlagError(file, "a certificate in the file is damaged or incomplete");
  return all;
}

int64_t UnixMs(const ASN1_TIME* time) {
  std::tm fields{};
  return ASN1_TIME_to_tm(time, &fields) == 1 ? int64_t{timegm(&fields)} * 1000 : 0;
}

CertificateInfo Describe(const X509* certificate, bool is_trusted) {
  const Bio subject(BIO_new(BIO_s_mem()));
  X509_NAME_print_ex(subject.get(), X509_get_subject_name(certificate), 0, XN_FLAG_RFC2253);
  std::array<char, kMaxSubjectBytes> text{};
  const int size = BIO_read(subject.get(), text.data(), text.size());
  return {.subject = std::string(text.data(), static_cast<size_t>(std::max(size, 0))),
          .from_ms = UnixMs(X509_get0_notBefore(certificate)),
          .until_ms = UnixMs(X509_get0_notAfter(certificate)),
          .is_trusted = is_trusted};
}

// Checks the signature too, because an authority and its successor often have the same name.
bool HasSigned(X509* signer, X509* certificate) {
  return X509_check_issued(signer, certificate) == X509_V_OK && X509_verify(certificate, X509_get0_pubkey(signer)) == 1;
}

// Searches for the chain of a certificate. OpenSSL's own search is of no use here, because it stops at the first
// authority that is valid now, even if a renewed certificate of that authority follows.
class ChainFinder {
 public:
  struct Chain {
    std::vector<CertificateInfo> certificates;
    bool complete = false;         // the chain ends with a self-signed certificate
    int64_t until_ms = INT64_MAX;  // when the first of the certificates expires
  };

  ChainFinder(const std::vector<Certificate>& sent, const std::vector<Certificate>& trusted)
      : sent_(sent), trusted_(trusted) {}

  Chain From(X509* certificate, bool is_trusted) {
    const bool self_signed = X509_self_signed(certificate, /*verify_signature=*/1) == 1;
    std::optional<Chain> signers;
    path_.push_back(certificate);
    if (!(is_trusted && self_signed) && path_.size() < kMaxChainLength) {
      signers = BestOfSigners(certificate, trusted_);
      if (!signers && !self_signed) signers = BestOfSigners(certificate, sent_);
    }
    path_.pop_back();
    Chain chain = signers.value_or(Chain{.certificates = {}, .complete = self_signed});
    chain.certificates.insert(chain.certificates.begin(), Describe(certificate, is_trusted));
    chain.until_ms = std::min(chain.until_ms, chain.certificates.front().until_ms);
    return chain;
  }

 private:
  std::optional<Chain> BestOfSigners(X509* certificate, const std::vector<Certificate>& candidates) {
    std::optional<Chain> best;
    for (const Certificate& one : candidates) {
      const bool vouches = X509_cmp(one.get(), certificate) == 0 || HasSigned(one.get(), certificate);
      if (!vouches || std::ranges::count(path_, one.get()) > 0) continue;
      Chain chain = From(one.get(), &candidates == &trusted_);
      if (!best || std::pair(chain.complete, chain.until_ms) > std::pair(best->complete, best->until_ms))
        best = std::move(chain);
    }
    return best;
  }

  const std::vector<Certificate>& sent_;
  const std::vector<Certificate>& trusted_;
  std::vector<const X509*> path_;  // the certificates whose signers are being searched; prevents cycles
};

absl::Status UseCertificate(SSL_CTX* context, const TlsMaterial& material, const TlsFiles& files) {
  const auto bundle = ParseBundle(material.certificate, files.certificate);
  if (!bundle.ok()) return bundle.status();
  const std::vector<Certificate>& chain = *bundle;
  if (SSL_CTX_use_certificate(context, chain.front().get()) != 1)
    return FlagError(files.certificate, "OpenSSL rejects the certificate");
  for (size_t i = 1; i < chain.size(); ++i) {
    if (SSL_CTX_add1_chain_cert(context, chain[i].get()) != 1)
      return FlagError(files.certificate, "OpenSSL rejects an intermediate certificate");
  }
  const Bio in = Reading(material.key);
  const Key key(PEM_read_bio_PrivateKey(in.get(), nullptr, NoPassphrase, nullptr));
  if (key == nullptr) return FlagError(files.key, "the file contains no PEM private key without a passphrase");
  if (SSL_CTX_use_PrivateKey(context, key.get()) != 1 || SSL_CTX_check_private_key(context) != 1) {
    const auto has_key = [&](const Certificate& one) { return X509_check_private_key(one.get(), key.get()) == 1; };
    if (std::any_of(chain.begin() + 1, chain.end(), has_key))
      return FlagError(files.certificate, "the certificate of the key must come first, before its authorities");
    return FlagError(files.key, absl::StrCat("is not the key of the certificate in ", files.certificate.path));
  }
  return absl::OkStatus();
}

absl::Status UseCaCertificates(SSL_CTX* context, const TlsMaterial& material, const TlsFiles& files) {
  const auto ca_certificates = ParseBundle(material.ca_certificates, files.ca_certificates);
  if (!ca_certificates.ok()) return ca_certificates.status();
  for (const Certificate& one : *ca_certificates) {
    if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context), one.get()) != 1) {
      return FlagError(files.ca_certificates, "OpenSSL rejects a certificate in the file");
    }
  }
  return absl::OkStatus();
}

// Lets a verification continue if its only complaint is that the chain ends at no trusted authority.
int AcceptUnknownAuthority(int verified, X509_STORE_CTX* context) {
  const int error = X509_STORE_CTX_get_error(context);
  return verified == 1 || error == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY ||
         error == X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE || error == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT ||
         error == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN;
}

// Returns X509_V_OK, or the error that a handshake would find in `chain`. `role` is OpenSSL's name for the side that
// sends the chain. Without `authorities`, we do not know whom the other side trusts, and check everything else.
int VerifyChain(const std::vector<Certificate>& chain, const char* role, const std::string& authorities,
                bool with_those_of_machine) {
  const std::unique_ptr<X509_STORE, Deleter<X509_STORE_free>> store(X509_STORE_new());
  for (const Certificate& one : ParseCertificates(authorities)) X509_STORE_add_cert(store.get(), one.get());
  if (authorities.empty()) X509_STORE_set_verify_cb(store.get(), AcceptUnknownAuthority);
  if (with_those_of_machine) X509_STORE_set_default_paths(store.get());
  const auto free_list = [](STACK_OF(X509) * list) { sk_X509_free(list); };
  const std::unique_ptr<STACK_OF(X509), decltype(free_list)> sent(sk_X509_new_null(), free_list);
  for (const Certificate& one : chain) sk_X509_push(sent.get(), one.get());
  const std::unique_ptr<X509_STORE_CTX, Deleter<X509_STORE_CTX_free>> context(X509_STORE_CTX_new());
  if (X509_STORE_CTX_init(context.get(), store.get(), chain.front().get(), sent.get()) != 1)
    return X509_V_ERR_UNSPECIFIED;
  X509_STORE_CTX_set_default(context.get(), role);
  // A handshake also refuses keys and signatures that are too weak for the machine's security level.
  const SslContext defaults(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(context.get()),
                                   SSL_CTX_get_security_level(defaults.get()));
  const bool verified = X509_verify_cert(context.get()) == 1;
  ERR_clear_error();
  return verified ? X509_V_OK : X509_STORE_CTX_get_error(context.get());
}

absl::Status VerificationError(const TlsFile& file, int error, const char* usages) {
  if (error == X509_V_ERR_INVALID_PURPOSE)
    return FlagError(file, absl::StrCat("the certificate and all its authorities must permit ", usages));
  const char* reason = X509_verify_cert_error_string(error);
  if (error != X509_V_ERR_CERT_HAS_EXPIRED && error != X509_V_ERR_CERT_NOT_YET_VALID) {
    return FlagError(file, absl::StrCat("this node does not trust its own certificate (", reason,
                                        "); add its authority to the file of authorities on all nodes"));
  }
  const absl::Status status = FlagError(file, absl::StrCat("the certificate or its authority is not valid now (",
                                                           reason, "); renew it, or correct the clock"));
  return absl::UnavailableError(status.message());
}

bool IsValidForHost(X509* certificate, const std::string& host) {
  constexpr int kNoIpAddress = -2;
  const int as_address = X509_check_ip_asc(certificate, host.c_str(), 0);
  if (as_address != kNoIpAddress) return as_address == 1;
  return X509_check_host(certificate, host.data(), host.size(), X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS, nullptr) == 1;
}

}  // namespace

std::vector<CertificateInfo> FindChain(const std::string& certificates, const std::string& authorities) {
  const std::vector<Certificate> sent = ParseCertificates(certificates);
  const std::vector<Certificate> trusted = ParseCertificates(authorities);
  if (sent.empty()) return {};
  ChainFinder::Chain chain = ChainFinder(sent, trusted).From(sent.front().get(), /*is_trusted=*/false);
  ERR_clear_error();
  return std::move(chain.certificates);
}

std::optional<CertificateInfo> FindLastToExpire(const std::string& authorities) {
  std::optional<CertificateInfo> last;
  for (const Certificate& one : ParseCertificates(authorities)) {
    CertificateInfo info = Describe(one.get(), /*is_trusted=*/true);
    if (!last || info.until_ms > last->until_ms) last = std::move(info);
  }
  return last;
}

absl::Status ConfigureSslContext(ssl_ctx_st* context, const TlsMaterial& material, const TlsFiles& files) {
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  if (!material.certificate.empty() || files.configured()) {
    if (auto status = UseCertificate(context, material, files); !status.ok()) return status;
  }
  if (material.ca_certificates.empty() && files.ca_certificates.path.empty()) return absl::OkStatus();
  return UseCaCertificates(context, material, files);
}

void ExpectHostName(ssl_ctx_st* client_context, const std::string& host) {
  X509_VERIFY_PARAM* const expected = SSL_CTX_get0_param(client_context);
  X509_VERIFY_PARAM_set_hostflags(expected, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  if (X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) == 1) return;
  // An empty or invalid name would switch the check off. Expect a name that no certificate can have instead.
  if (host.empty() || X509_VERIFY_PARAM_set1_host(expected, host.data(), host.size()) != 1)
    X509_VERIFY_PARAM_set1_host(expected, "invalid!", 0);
}

absl::StatusOr<SslContext> NewSslContext(const TlsMaterial& material, const TlsFiles& files, bool server) {
  SslContext context(SSL_CTX_new(server ? TLS_server_method() : TLS_client_method()), SSL_CTX_free);
  if (auto status = ConfigureSslContext(context.get(), material, files); !status.ok()) return status;
  return context;
}

absl::StatusOr<std::string> ReadTlsFile(const TlsFile& file) { return Read(file, "UTF-8"); }

absl::StatusOr<std::string> ReadTokenFile(const TlsFile& file) {
  absl::StatusOr<std::string> token = ReadTlsFile(file);
  if (!token.ok() || file.path.empty()) return token;
  absl::StripAsciiWhitespace(&*token);
  if (token->empty()) return FlagError(file, "the file is empty");
  const char* const advice = "; it must contain only the token, which is the first line that -new-token prints";
  if (std::ranges::any_of(*token, absl::ascii_iscntrl))
    return FlagError(file, absl::StrCat("the file has several lines or a control character", advice));
  if (absl::StrContains(*token, R"("sha256")"))
    return FlagError(file, absl::StrCat("the file has an entry for -tokens", advice));
  return token;
}

absl::StatusOr<TlsMaterial> ReadTlsFiles(const TlsFiles& files) {
  TlsMaterial material;
  for (const auto& [file, into] :
       {std::pair(&files.certificate, &material.certificate), std::pair(&files.key, &material.key),
        std::pair(&files.ca_certificates, &material.ca_certificates)}) {
    auto text = Read(*file, "PEM in UTF-8");
    if (!text.ok()) return text.status();
    *into = *std::move(text);
  }
  // Setting up OpenSSL takes milliseconds, which a client without TLS need not spend.
  if (!files.configured() && files.ca_certificates.path.empty()) return material;
  const auto context = NewSslContext(material, files, true);
  if (!context.ok()) return context.status();
  return material;
}

absl::StatusOr<TlsMaterial> ReadTlsFilesOfNode(const TlsFiles& files, const std::string& node) {
  absl::StatusOr<TlsMaterial> material = ReadTlsFiles(files);
  if (!material.ok()) return material;
  const std::vector<Certificate> chain = ParseCertificates(material->certificate);
  if (chain.empty() || NodeIdsFromCertificate(chain.front().get()) != std::vector{node}) {
    return FlagError(files.certificate,
                     absl::StrCat("the certificate must name this node with the URI ", kNodeUri, node));
  }
  for (const char* role : {"ssl_server", "ssl_client"}) {
    const int error = VerifyChain(chain, role, material->ca_certificates, /*with_those_of_machine=*/false);
    if (error != X509_V_OK) return VerificationError(files.certificate, error, "both serverAuth and clientAuth");
  }
  return material;
}

absl::StatusOr<TlsMaterial> ReadHttpsFilesOfNode(const TlsFiles& files, const std::string& host,
                                                 const std::string& authorities) {
  absl::StatusOr<TlsMaterial> material = ReadTlsFiles(files);
  if (!material.ok() || !files.configured()) return material;
  const std::vector<Certificate> chain = ParseCertificates(material->certificate);
  if (!host.empty() && !IsValidForHost(chain.front().get(), host)) {
    return FlagError(files.certificate, absl::StrCat("the certificate must be valid for ", host,
                                                     ", this node's host in -http-peers; correct one of them"));
  }

  // Loading the machine's authorities is slow, so try without them first.
  int error = VerifyChain(chain, "ssl_server", authorities, /*with_those_of_machine=*/false);
  if (error != X509_V_OK) error = VerifyChain(chain, "ssl_server", authorities, /*with_those_of_machine=*/true);
  if (error != X509_V_OK) return VerificationError(files.certificate, error, "serverAuth");
  return material;
}

std::string NodeIdFromUris(const std::vector<std::string>& uris) {
  const auto names_node = [](const std::string& uri) { return uri.starts_with(kNodeUri); };
  if (std::count_if(uris.begin(), uris.end(), names_node) != 1) return {};
  return std::find_if(uris.begin(), uris.end(), names_node)->substr(sizeof kNodeUri - 1);
}

std::vector<std::string> NodeIdsFromCertificate(x509_st* certificate) {
  std::vector<std::string> uris;
  const std::unique_ptr<GENERAL_NAMES, Deleter<GENERAL_NAMES_free>> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; names != nullptr && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_URI) continue;
    uris.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name->d.ia5)),
                      static_cast<size_t>(ASN1_STRING_length(name->d.ia5)));
  }
  const std::string node = NodeIdFromUris(uris);
  return node.empty() ? std::vector<std::string>{} : std::vector<std::string>{node};
}

std::string DescribeWrongCertificate(const std::vector<std::string>& uris, const std::string& node) {
  return absl::StrCat("certificate names ", uris.empty() ? "no node" : absl::StrJoin(uris, ", "), "; it needs the URI ",
                      kNodeUri, node, " and no other node's");
}

}  // namespace raftly
