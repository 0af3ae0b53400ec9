#include "library/peer_certificates.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/net/node_certificate.h"
#include "transport/grpc/grpc_credentials.h"

namespace raftly {

absl::StatusOr<std::unique_ptr<PeerCertificates>> PeerCertificates::Read(const TlsFiles& files, const NodeId& self) {
  std::unique_ptr<PeerCertificates> certificates(new PeerCertificates(files, self));
  if (absl::Status status = certificates->Reload().status(); !status.ok()) return status;
  return certificates;
}

FileWatch::Files PeerCertificates::ToWatch(std::string description, const Logger& log) {
  return {.description = std::move(description),
          .paths = {files_.certificate.path, files_.key.path, files_.ca_certificates.path},
          .read = [this] { return Reload(); },
          .after_check = [this, &log] { WarnOfExpiry(log); }};
}

absl::StatusOr<bool> PeerCertificates::Reload(const std::function<absl::Status(const TlsMaterial&)>& approve) {
  absl::StatusOr<TlsMaterial> material = ReadTlsFilesOfNode(files_, self_);
  if (!material.ok()) return material.status();
  if (*material == material_) return false;
  if (absl::Status status = approve ? approve(*material) : absl::OkStatus(); !status.ok()) return status;
  if (credentials_ == nullptr) {
    auto created = PeerCredentials::Create(*material);
    if (!created.ok()) return created.status();
    credentials_ = *std::move(created);
  } else if (absl::Status status = credentials_->Replace(*material); !status.ok()) {
    return status;
  }
  material_ = *std::move(material);
  chain_ = FindChain(material_.certificate, material_.ca_certificates);
  if (!chain_.empty()) expires_at_ms_ = std::ranges::min_element(chain_, {}, &CertificateInfo::until_ms)->until_ms;
  next_warning_ms_ = 0;
  return true;
}

void PeerCertificates::WarnOfExpiry(const Logger& log) {
  constexpr int64_t kRepeatAfterMs = 60 * 60 * 1000;
  const int64_t now_ms = WallClockMs();
  if (now_ms < next_warning_ms_) return;
  const bool had_warned = std::exchange(expires_soon_, false);
  for (const CertificateInfo& one : chain_) {
    if (!ExpiresSoon(one.until_ms - one.from_ms, one.until_ms - now_ms)) continue;
    expires_soon_ = true;
    next_warning_ms_ = now_ms + kRepeatAfterMs;
    log.Warn("a certificate expires soon or has expired: renew it, or new connections to peers fail",
             {{"file", (one.is_trusted ? files_.ca_certificates : files_.certificate).path},
              {"subject", one.subject},
              {"seconds_left", absl::StrCat((one.until_ms - now_ms) / 1000)}});
  }
  if (had_warned && !expires_soon_) log.Warn("certificate renewed: none expires soon");
}

}  // namespace raftly
