// Implements raftly-server -health-check: a container runs this command to check its server.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "base/net/tls_files.h"

namespace raftly {

// Returns OK if a GET request for `url` ("http://host:port/path", or https) gets status 200 within a few seconds.
// If the file `ca_certificates` is given, the certificate authorities in it are trusted too.
absl::Status CheckHealth(const std::string& url, const TlsFile& ca_certificates = {});

}  // namespace raftly
