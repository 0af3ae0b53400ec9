// Reads the TLS files with which a node identifies itself to its peers.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "base/net/tls_files.h"

namespace raftly {

// Like ReadTlsFiles, but also checks the certificate as peers with the same authorities will. Returns InvalidArgument
// unless it names `node`, is trusted, and may be used both to accept and to open connections. Returns Unavailable if it
// is not valid at this time, because another service may be about to renew it, or to set the clock.
absl::StatusOr<TlsMaterial> ReadTlsFilesOfNode(const TlsFiles& files, const std::string& node);

// The same for the certificate with which a node serves HTTPS. It must be valid for `host`, and be signed by one of the
// PEM `authorities` or by one that the machine trusts. An empty argument skips its check.
absl::StatusOr<TlsMaterial> ReadHttpsFilesOfNode(const TlsFiles& files, const std::string& host,
                                                 const std::string& authorities);

// Whether it is time to warn of a certificate's expiry: 30 days ahead. A short-lived certificate counts only in the
// last fifth of its lifetime, because tools renew certificates after about two thirds of it.
inline bool ExpiresSoon(int64_t lifetime_ms, int64_t expires_in_ms) {
  return expires_in_ms < std::min(int64_t{30} * 24 * 60 * 60 * 1000, lifetime_ms / 5);
}

}  // namespace raftly
