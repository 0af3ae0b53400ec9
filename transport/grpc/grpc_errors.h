// Converts the errors of gRPC calls.
#pragma once

#include <grpcpp/support/status.h>

#include <string>

#include "absl/status/status.h"

namespace raftly {

// Keeps the code. The message names `peer`, and says in plain words what has happened to the connection.
absl::Status FromGrpc(const std::string& peer, const grpc::Status& status);

}  // namespace raftly
