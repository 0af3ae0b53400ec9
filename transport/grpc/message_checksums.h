// Protects the messages between nodes that do not use TLS (docs/formats.md, "Checksums of messages").
//
// The checksum is the first field of a message, so that neither a wrong length nor a user's bytes can move it. Older
// nodes send none. A node therefore also announces checksums in the metadata of each call, which keeps a corrupt
// message from passing for that of an older node.
#pragma once

#include <google/protobuf/message.h>
#include <grpcpp/client_context.h>
#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

namespace raftly {

// No message of raftly.proto may use this field number for anything else.
inline constexpr int kChecksumField = 2047;

// The path of a method of raftly.proto is this prefix and the method's name.
inline constexpr std::string_view kMethodPrefix = "/raftly.v1.RaftService/";
inline constexpr std::string_view kReplicate = "Replicate";

grpc::ByteBuffer Serialized(const google::protobuf::Message& message);

// The last bytes of a message, if their checksum is already known.
struct HashedTail {
  size_t bytes = 0;
  uint32_t checksum = 0;
};

// A checksum also covers `method`, the name of the RPC. Otherwise a flipped bit in the path of a call could turn a vote
// into a pre-vote, whose reply would count as a vote. Thread-safe.
class MessageChecksums {
 public:
  // Receives the address from which a corrupt message has come.
  using OnCorrupt = std::function<void(const std::string& address)>;

  // If `sends` is false, this node adds no checksums, but still verifies those that arrive.
  MessageChecksums(bool sends, OnCorrupt on_corrupt) : sends_(sends), on_corrupt_(std::move(on_corrupt)) {}

  bool sends() const { return sends_; }

  // Call it before a call starts.
  void Announce(grpc::ClientContext& call) const;
  void Announce(grpc::ServerContext& call) const;

  // Returns `message` with its checksum. Copies none of its bytes, and does not read those of `tail`.
  grpc::ByteBuffer Add(std::string_view method, const grpc::ByteBuffer& message, HashedTail tail = {}) const;
  // Protects the error with which a unary call is about to end.
  void AddToError(const grpc::Status& error, grpc::ServerContext& call) const;

  // These report what is corrupt to `on_corrupt`, and return Unavailable for it, as for a lost message.
  absl::Status VerifyRequest(std::string_view method, const grpc::ByteBuffer& bytes,
                             const grpc::ServerContext& call) const;
  absl::Status VerifyReply(std::string_view method, const grpc::ByteBuffer& bytes,
                           const grpc::ClientContext& call) const;
  absl::Status VerifyStatus(const grpc::Status& status, const grpc::ClientContext& call) const;

 private:
  absl::Status Report(const char* what, const std::string& peer) const;

  const bool sends_;
  const OnCorrupt on_corrupt_;
};

}  // namespace raftly
