#include "server/admin/credentials.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "raft/core/check.h"
#include "server/http/tls_context.h"
#include "transport/grpc_credentials.h"

namespace raftly {
namespace {

std::vector<std::string> PathsOf(const TlsFiles& files) {
  std::vector<std::string> paths;
  for (const TlsFile& file : {files.certificate, files.key, files.ca_certificates}) {
    if (!file.path.empty()) paths.push_back(file.path);
  }
  return paths;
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
  std::map<std::string, CertificateValidity> validity;
  const auto add = [&](const TlsFile& file, std::optional<CertificateValidity> period) {
    if (period) validity.emplace(file.flag, *period);
  };
  add(options_.tls.certificate, ValidityOfChain(peer_material_.certificate));
  add(options_.tls.ca_certificates, ValidityOfAuthorities(peer_material_.ca_certificates));
  add(options_.http_tls.certificate, ValidityOfChain(http_material_.certificate));
  MutexLock lock(mutex_);
  validity_ = std::move(validity);
}

std::vector<CertificateReport> Credentials::DescribeCertificates(int64_t now_ms) const {
  MutexLock lock(mutex_);
  std::vector<CertificateReport> reports;
  reports.reserve(validity_.size());
  for (const auto& [flag, period] : validity_)
    reports.push_back({flag, period.until_ms - period.from_ms, period.until_ms - now_ms});
  return reports;
}

absl::Status Credentials::ReadPeers() {
  if (!options_.tls.configured()) return absl::OkStatus();
  auto material = ReadTlsFiles(options_.tls);
  if (!material.ok()) return material.status();
  peer_material_ = *std::move(material);
  auto created = PeerCredentials::Create(peer_material_);
  if (!created.ok()) return created.status();
  peers_ = *std::move(created);
  return absl::OkStatus();
}

absl::StatusOr<bool> Credentials::ReloadPeerCertificates() {
  auto material = ReadTlsFiles(options_.tls);
  if (!material.ok()) return material.status();
  if (*material == peer_material_) return false;
  if (auto status = peers_->Replace(*material); !status.ok()) return status;
  peer_material_ = *std::move(material);
  UpdateValidity();
  if (http_ == nullptr) return true;
  {
    MutexLock lock(mutex_);
    peer_http_tls_ = std::make_shared<const TlsMaterial>(peer_material_);
  }
  if (auto status = http_->Replace(http_material_, peer_material_.ca_certificates); !status.ok()) return status;
  return true;
}

absl::Status Credentials::ReadHttp() {
  if (!options_.http_tls.configured()) return absl::OkStatus();
  auto material = ReadTlsFiles(options_.http_tls);
  if (!material.ok()) return material.status();
  http_material_ = *std::move(material);
  auto created = TlsContext::Create(options_.http_tls, http_material_, peer_material_.ca_certificates);
  if (!created.ok()) return created.status();
  http_ = *std::move(created);
  MutexLock lock(mutex_);
  peer_http_tls_ = std::make_shared<const TlsMaterial>(peer_material_);
  return absl::OkStatus();
}

absl::StatusOr<bool> Credentials::ReloadHttpCertificates() {
  auto material = ReadTlsFiles(options_.http_tls);
  if (!material.ok()) return material.status();
  if (*material == http_material_) return false;
  if (auto status = http_->Replace(*material, peer_material_.ca_certificates); !status.ok()) return status;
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
    files.push_back(
        {"certificates for other nodes (-tls-*)", PathsOf(options_.tls), [this] { return ReloadPeerCertificates(); }});
  }
  if (options_.http_tls.configured()) {
    files.push_back({"certificates for clients (-http-tls-*)", PathsOf(options_.http_tls),
                     [this] { return ReloadHttpCertificates(); }});
  }
  if (!options_.tokens.path.empty()) {
    files.push_back({"tokens (-tokens)", {options_.tokens.path}, [this] { return ReloadTokens(); }});
  }
  watch_ = std::make_unique<FileWatch>(std::move(files), log_);
  // The files may have changed since the constructor read them, and FileWatch notices only later changes.
  watch_->ReadNow();
  watch_->Start();
}

void Credentials::Reload() { watch_->ReadNow(); }

void Credentials::Stop() {
  if (watch_ != nullptr) watch_->Stop();
}

}  // namespace raftly
