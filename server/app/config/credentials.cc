#include "server/app/config/credentials.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/net/node_certificate.h"
#include "base/net/token_file.h"
#include "raftly/advanced/check.h"
#include "server/http/engine/tls_context.h"

namespace raftly {
namespace {

std::vector<std::string> PathsOf(const TlsFiles& files) {
  std::vector<std::string> paths;
  for (const TlsFile& file : {files.certificate, files.key, files.ca_certificates}) {
    if (!file.path.empty()) paths.push_back(file.path);
  }
  return paths;
}

absl::StatusOr<TlsMaterial> ReadHttpsFiles(const Options& options, const TlsMaterial& for_peers) {
  const std::string host = options.has_own_http_address ? options.http_peers.at(options.id).host : "";
  return ReadHttpsFilesOfNode(options.http_tls, host, for_peers.ca_certificates);
}

CertificateReport ReportOf(const TlsFile& file, const CertificateInfo& certificate, bool is_authority) {
  return {.flag = file.flag,
          .lifetime_ms = certificate.until_ms - certificate.from_ms,
          .expires_in_ms = certificate.until_ms,
          .authority = is_authority ? certificate.subject : ""};
}

std::vector<std::string> PathsOf(const Options& options) {
  std::vector<std::string> paths = PathsOf(options.tls);
  std::ranges::copy(PathsOf(options.http_tls), std::back_inserter(paths));
  paths.insert(paths.end(), {options.tokens.path, options.join_token.path});
  return paths;
}

// Returns why a restart would refuse the configuration file as it is now, or the other files that it names.
absl::Status CheckConfigFile(const Options& running, const Logger& log) {
  const absl::StatusOr<Options> next = OptionsOfNextStart(running);
  // The files that are in use have their own watches.
  if (!next.ok() || PathsOf(*next) == PathsOf(running)) return next.status();
  const Credentials credentials(*next, log);
  return credentials.status().ok() ? ReadTokenFile(next->join_token).status() : credentials.status();
}

}  // namespace

Credentials::Credentials(const Options& options, const Logger& log) : options_(options), log_(log) {
  status_ = ReadPeers();
  if (status_.ok()) status_ = ReadHttp();
  if (status_.ok()) status_ = ReadTokens();
  if (!status_.ok()) return;
  UpdateValidity();
  RAFTLY_CHECK(options.tls.configured() == (peers_ != nullptr), "nodes would communicate without the configured TLS");
  RAFTLY_CHECK(options.http_tls.configured() == (http_ != nullptr),
               "clients would be served without the configured TLS");
  RAFTLY_CHECK(options.tokens.path.empty() == (tokens_ == nullptr), "the configured tokens would be ignored");
}

Credentials::~Credentials() { Stop(); }

void Credentials::UpdateValidity() {
  std::vector<CertificateReport> reports;
  const auto add_chain = [&](const TlsFile& file, const std::vector<CertificateInfo>& chain) {
    for (const CertificateInfo& one : chain) {
      const TlsFile& source = one.is_trusted ? options_.tls.ca_certificates : file;
      reports.push_back(ReportOf(source, one, /*is_authority=*/&one != &chain.front()));
    }
  };
  const std::vector<CertificateInfo> chain = FindChain(PeerMaterial().certificate, PeerMaterial().ca_certificates);
  add_chain(options_.tls.certificate, chain);
  if (!chain.empty()) reports.front().untrusted = std::ranges::none_of(chain, &CertificateInfo::is_trusted);
  // Other nodes check the certificate for HTTPS against -tls-ca. Its authority may also be one that the machine trusts.
  add_chain(options_.http_tls.certificate, FindChain(http_material_.certificate, PeerMaterial().ca_certificates));
  // We do not know which authority has signed the certificates of clients. But none is valid after the last one
  // expires.
  if (const auto last = FindLastToExpire(http_material_.ca_certificates))
    reports.push_back(ReportOf(options_.http_tls.ca_certificates, *last, /*is_authority=*/true));
  MutexLock lock(mutex_);
  certificates_ = std::move(reports);
}

std::vector<CertificateReport> Credentials::DescribeCertificates(int64_t now_ms) const {
  MutexLock lock(mutex_);
  std::vector<CertificateReport> reports = certificates_;
  for (CertificateReport& report : reports) report.expires_in_ms -= now_ms;
  return reports;
}

std::string Credentials::file_error() const {
  MutexLock lock(mutex_);
  return file_error_;
}

absl::Status Credentials::ReadPeers() {
  if (!options_.tls.configured()) return absl::OkStatus();
  auto read = PeerCertificates::Read(options_.tls, options_.id);
  if (!read.ok()) return read.status();
  peers_ = *std::move(read);
  return absl::OkStatus();
}

absl::StatusOr<bool> Credentials::ReloadPeerCertificates() {
  absl::StatusOr<bool> changed = peers_->Reload([this](const TlsMaterial& material) {
    if (material.ca_certificates == peers_->material().ca_certificates) return absl::OkStatus();
    // Peers verify our certificate for HTTPS with these authorities too. Its expiry is no reason to refuse them.
    const absl::Status status = ReadHttpsFiles(options_, material).status();
    return absl::IsInvalidArgument(status) ? status : absl::OkStatus();
  });
  if (!changed.value_or(false)) return changed;
  UpdateValidity();
  if (http_ == nullptr) return true;
  {
    MutexLock lock(mutex_);
    peer_http_tls_ = std::make_shared<const TlsMaterial>(PeerMaterial());
  }
  if (auto status = http_->Replace(http_material_, PeerMaterial().ca_certificates); !status.ok()) return status;
  return true;
}

absl::Status Credentials::ReadHttp() {
  if (!options_.http_tls.configured()) return absl::OkStatus();
  auto material = ReadHttpsFiles(options_, PeerMaterial());
  if (!material.ok()) return material.status();
  http_material_ = *std::move(material);
  auto created = TlsContext::Create(options_.http_tls, http_material_, PeerMaterial().ca_certificates);
  if (!created.ok()) return created.status();
  http_ = *std::move(created);
  MutexLock lock(mutex_);
  peer_http_tls_ = std::make_shared<const TlsMaterial>(PeerMaterial());
  return absl::OkStatus();
}

absl::StatusOr<bool> Credentials::ReloadHttpCertificates() {
  auto material = ReadHttpsFiles(options_, PeerMaterial());
  if (!material.ok()) return material.status();
  if (*material == http_material_) return false;
  if (auto status = http_->Replace(*material, PeerMaterial().ca_certificates); !status.ok()) return status;
  http_material_ = *std::move(material);
  UpdateValidity();
  return true;
}

absl::Status Credentials::ReadTokens() {
  if (options_.tokens.path.empty()) return absl::OkStatus();
  auto text = ReadTlsFile(options_.tokens);
  if (!text.ok()) return text.status();
  auto parsed = TokenTable::Parse(*text);
  if (!parsed.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("flag -tokens: \"", options_.tokens.path, "\": ", parsed.status().message()));
  }
  token_text_ = *std::move(text);
  tokens_ = *std::move(parsed);
  return absl::OkStatus();
}

absl::StatusOr<bool> Credentials::ReloadTokens() {
  const std::string before = token_text_;
  if (auto status = ReadTokens(); !status.ok()) return status;
  if (token_text_ == before) return false;
  on_tokens_(tokens_);
  return true;
}

std::shared_ptr<const TlsMaterial> Credentials::peer_http_tls() const {
  MutexLock lock(mutex_);
  return peer_http_tls_;
}

void Credentials::Watch(std::function<void(std::shared_ptr<const TokenTable>)> on_tokens) {
  on_tokens_ = std::move(on_tokens);
  std::vector<FileWatch::Files> files;
  if (options_.tls.configured()) {
    files.push_back(peers_->ToWatch("certificates for other nodes (-tls-*)", log_));
    files.back().read = [this] { return ReloadPeerCertificates(); };
  }
  if (options_.http_tls.configured()) {
    files.push_back({"certificates for clients (-http-tls-*)", PathsOf(options_.http_tls),
                     [this] { return ReloadHttpCertificates(); }});
  }
  if (!options_.tokens.path.empty()) {
    files.push_back({"tokens (-tokens)", {options_.tokens.path}, [this] { return ReloadTokens(); }});
  }
  // The server needs the following files only when it starts. Watch them, so that a fault is noticed before that.
  const auto watch_for_next_start = [&](const TlsFile& file, const std::function<absl::Status()>& check) {
    // A pipe, such as /dev/stdin, cannot be read a second time.
    if (std::error_code error; file.path.empty() || std::filesystem::is_other(file.path, error)) return;
    files.push_back({"-" + file.flag, {file.path}, [check]() -> absl::StatusOr<bool> {
                       if (absl::Status status = check(); !status.ok()) return status;
                       return false;
                     }});
  };
  watch_for_next_start(options_.join_token, [this] { return ReadTokenFile(options_.join_token).status(); });
  const auto config = std::ranges::find(options_.flags.rbegin(), options_.flags.rend(), "config", &FlagValue::name);
  if (config != options_.flags.rend())
    watch_for_next_start({"config", config->value}, [this] { return CheckConfigFile(options_, log_); });
  watch_ = std::make_unique<FileWatch>(std::move(files), log_, [this](std::string error) {
    MutexLock lock(mutex_);
    file_error_ = std::move(error);
  });
  watch_->Start();
}

void Credentials::Reload() { watch_->ReadNow(); }

void Credentials::Stop() {
  if (watch_ != nullptr) watch_->Stop();
}

}  // namespace raftly
