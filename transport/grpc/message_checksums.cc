#include "transport/grpc/message_checksums.h"

#include <map>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/checksum.h"
#include "transport/grpc/grpc_acceptor.h"

namespace raftly {
namespace {

constexpr char kAnnouncementKey[] = "raftly-checksum";
constexpr char kAnnouncement[] = "crc32";
constexpr char kErrorChecksumKey[] = "raftly-error-checksum";

constexpr std::string_view kTag = "\xfd\x7f";  // of kChecksumField, with the type fixed32
constexpr size_t kFieldBytes = kTag.size() + sizeof(uint32_t);

std::string FieldOf(uint32_t checksum) {
  std::string field(kTag);
  for (; field.size() < kFieldBytes; checksum >>= 8) field.push_back(static_cast<char>(checksum));
  return field;
}

std::vector<grpc::Slice> SlicesOf(const grpc::ByteBuffer& bytes) {
  std::vector<grpc::Slice> slices;
  std::ignore = bytes.Dump(&slices);  // fails only if there is no message
  return slices;
}

std::string_view ViewOf(const grpc::Slice& slice) {
  return {reinterpret_cast<const char*>(slice.begin()), slice.size()};
}

bool IsIntact(std::string_view method, const grpc::ByteBuffer& bytes,
              const std::multimap<grpc::string_ref, grpc::string_ref>& metadata) {
  const bool announced = metadata.contains(kAnnouncementKey);
  std::string field;
  uint32_t checksum = Checksum(method);
  for (const grpc::Slice& slice : SlicesOf(bytes)) {
    const std::string_view part_of_field = ViewOf(slice).substr(0, kFieldBytes - field.size());
    field.append(part_of_field);
    if (field.size() == kFieldBytes && !field.starts_with(kTag)) break;
    checksum = Checksum(ViewOf(slice).substr(part_of_field.size()), checksum);
  }
  return field.starts_with(kTag) ? field == FieldOf(checksum) : !announced;
}

std::string ChecksumOf(const grpc::Status& status) {
  return absl::StrCat(Checksum(absl::StrCat(static_cast<int>(status.error_code()), " ", status.error_message())));
}

}  // namespace

grpc::ByteBuffer Serialized(const google::protobuf::Message& message) {
  grpc::Slice slice(message.ByteSizeLong());
  std::ignore = message.SerializeWithCachedSizesToArray(const_cast<uint8_t*>(slice.begin()));
  return {&slice, 1};
}

void MessageChecksums::Announce(grpc::ClientContext& call) const {
  if (sends_) call.AddMetadata(kAnnouncementKey, kAnnouncement);
}

void MessageChecksums::Announce(grpc::ServerContext& call) const {
  if (sends_) call.AddInitialMetadata(kAnnouncementKey, kAnnouncement);
}

grpc::ByteBuffer MessageChecksums::Add(std::string_view method, const grpc::ByteBuffer& message,
                                       HashedTail tail) const {
  if (!sends_) return message;
  std::vector<grpc::Slice> slices = SlicesOf(message);
  uint32_t checksum = Checksum(method);
  size_t unhashed = message.Length() - tail.bytes;
  for (const grpc::Slice& slice : slices) {
    const std::string_view part = ViewOf(slice).substr(0, unhashed);
    checksum = Checksum(part, checksum);
    unhashed -= part.size();
  }
  slices.emplace(slices.begin(), FieldOf(CombinedChecksum(checksum, tail.checksum, tail.bytes)));
  return {slices.data(), slices.size()};
}

void MessageChecksums::AddToError(const grpc::Status& error, grpc::ServerContext& call) const {
  if (sends_) call.AddTrailingMetadata(kErrorChecksumKey, ChecksumOf(error));
}

absl::Status MessageChecksums::VerifyRequest(std::string_view method, const grpc::ByteBuffer& bytes,
                                             const grpc::ServerContext& call) const {
  return IsIntact(method, bytes, call.client_metadata()) ? absl::OkStatus() : Report("request", call.peer());
}

absl::Status MessageChecksums::VerifyReply(std::string_view method, const grpc::ByteBuffer& bytes,
                                           const grpc::ClientContext& call) const {
  return IsIntact(method, bytes, call.GetServerInitialMetadata()) ? absl::OkStatus() : Report("reply", call.peer());
}

absl::Status MessageChecksums::VerifyStatus(const grpc::Status& status, const grpc::ClientContext& call) const {
  // These codes mean a lost message anyway, and our own gRPC library may have put them in the place of the peer's.
  const grpc::StatusCode code = status.error_code();
  if (code == grpc::UNAVAILABLE || code == grpc::DEADLINE_EXCEEDED || code == grpc::CANCELLED) return absl::OkStatus();
  const auto& metadata = call.GetServerTrailingMetadata();
  const auto sent = metadata.find(kErrorChecksumKey);
  return sent == metadata.end() || sent->second == ChecksumOf(status) ? absl::OkStatus() : Report("reply", call.peer());
}

absl::Status MessageChecksums::Report(const char* what, const std::string& peer) const {
  if (on_corrupt_) on_corrupt_(AddressOfGrpcPeer(peer));
  return absl::UnavailableError(absl::StrCat("the ", what, " was corrupted in transit"));
}

}  // namespace raftly
