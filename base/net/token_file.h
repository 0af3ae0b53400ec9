// Reads the file that holds a client's access token.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/net/tls_files.h"

namespace raftly {

// Returns the token in `file`, or an empty string if no file was configured. Fails unless the file contains exactly one
// token. An error names the flag, the file and the cause, but never the token.
absl::StatusOr<std::string> ReadTokenFile(const TlsFile& file);

}  // namespace raftly
