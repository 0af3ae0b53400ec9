// Parses messages. A request comes from an unknown sender, so it gets a limited amount of memory (grpc_limits.h).
#pragma once

#include <google/protobuf/message.h>
#include <grpcpp/support/byte_buffer.h>

#include "absl/status/status.h"

namespace raftly {

// Empties `bytes`. Returns ResourceExhausted if they have too many fields, and Internal if they are malformed.
absl::Status ParseRequest(grpc::ByteBuffer& bytes, google::protobuf::Message& message);

// Returns false if `bytes` are malformed, or hold no message.
bool ParseReply(grpc::ByteBuffer& bytes, google::protobuf::Message& message);

}  // namespace raftly
