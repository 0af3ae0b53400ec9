// Reads the TLS files with which a node identifies itself to its peers.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/net/tls_files.h"

namespace raftly {

// Like ReadTlsFiles, but also returns InvalidArgument unless the certificate names `node`, and may be used both to
// accept and to open connections. Peers reject any other certificate.
absl::StatusOr<TlsMaterial> ReadTlsFilesOfNode(const TlsFiles& files, const std::string& node);

}  // namespace raftly
