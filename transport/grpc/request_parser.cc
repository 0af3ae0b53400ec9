#include "transport/grpc/request_parser.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <grpcpp/support/proto_buffer_reader.h>

#include <climits>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "transport/grpc/grpc_limits.h"

namespace raftly {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::io::CodedInputStream;

// Subtracts the fields of a message, and of the messages inside it, from `budget`. Returns false if the budget is used
// up or the bytes are malformed. No type of ours contains itself, so the recursion ends.
bool CountFields(CodedInputStream& in, const Descriptor& type, int& budget) {
  constexpr uint32_t kVarint = 0, kFixed64 = 1, kBytes = 2, kFixed32 = 5;  // Protobuf's wire types, without groups
  while (const uint32_t tag = in.ReadTag()) {
    const uint32_t wire_type = tag % 8;
    uint64_t size = wire_type == kFixed64 ? 8 : 4;
    const bool has_varint = wire_type == kVarint || wire_type == kBytes;
    if (has_varint ? !in.ReadVarint64(&size) : wire_type != kFixed64 && wire_type != kFixed32) return false;
    if (--budget < 0) return false;
    if (wire_type == kVarint) continue;
    if (size > INT_MAX) return false;
    const auto* field = type.FindFieldByNumber(static_cast<int>(tag / 8));
    if (wire_type == kBytes && field != nullptr && field->message_type() != nullptr) {
      const CodedInputStream::Limit outer = in.PushLimit(static_cast<int>(size));
      if (!CountFields(in, *field->message_type(), budget)) return false;
      in.PopLimit(outer);
    } else if (!in.Skip(static_cast<int>(size))) {
      return false;
    }
  }
  return true;
}

absl::Status ParseWithinLimit(grpc::ByteBuffer& bytes, google::protobuf::Message& message) {
  int budget = kMaxRequestFields;
  bool valid = bytes.Valid();
  // Every field has at least two bytes, so most requests need no counting.
  if (valid && bytes.Length() > size_t{2} * kMaxRequestFields) {
    grpc::ProtoBufferReader reader(&bytes);
    CodedInputStream in(&reader);
    valid = CountFields(in, *message.GetDescriptor(), budget);
  }
  if (budget < 0)
    return absl::ResourceExhaustedError(absl::StrCat("a request has at most ", kMaxRequestFields, " fields"));
  if (valid) {
    grpc::ProtoBufferReader reader(&bytes);
    if (message.ParseFromZeroCopyStream(&reader)) return absl::OkStatus();
  }
  return absl::InvalidArgumentError("the request cannot be parsed");
}

}  // namespace

absl::Status ParseRequest(grpc::ByteBuffer& bytes, google::protobuf::Message& message) {
  absl::Status status = ParseWithinLimit(bytes, message);
  bytes.Clear();
  return status;
}

bool ParseReply(grpc::ByteBuffer& bytes, google::protobuf::Message& message) {
  if (!bytes.Valid()) return false;
  grpc::ProtoBufferReader reader(&bytes);
  return message.ParseFromZeroCopyStream(&reader);
}

}  // namespace raftly
