// The samples in this file are frozen. To cover a new field, add a sample instead of changing one.
#include <google/protobuf/descriptor.h>

#include <chrono>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "raftly/advanced/check.h"
#include "tests/compatibility/interface.h"
#include "transport/grpc/message_checksums.h"
#include "transport/grpc/wire.h"

namespace raftly::compatibility {
namespace {

class Samples {
 public:
  template <class Value>
  void Add(const Value& value) {
    auto message = Encode(value);
    const std::string bytes = Record(message);
    RAFTLY_CHECK(message.ParseFromString(bytes), "a sample must be a valid message");
    const absl::StatusOr<Value> decoded = Decode(std::move(message));
    RAFTLY_CHECK(decoded.ok() && *decoded == value, "decoding the bytes of a sample must give the sample again");
  }

  // Records the bytes of a message, and returns them.
  std::string Record(const google::protobuf::Message& message) {
    std::string bytes = message.SerializeAsString();
    facts_.insert(absl::StrCat("bytes of a ", message.GetDescriptor()->name(), ": ", absl::BytesToHexString(bytes)));
    types_.insert(message.GetDescriptor());
    for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
      const google::protobuf::FieldDescriptor* field = message.GetDescriptor()->field(i);
      const google::protobuf::Reflection& reflection = *message.GetReflection();
      if (field->is_repeated() ? reflection.FieldSize(message, field) > 0 : reflection.HasField(message, field))
        types_.insert(field->message_type());
    }
    return bytes;
  }

  bool Covers(const google::protobuf::Descriptor* type) const { return types_.contains(type); }
  const Facts& facts() const { return facts_; }

 private:
  Facts facts_;
  std::set<const google::protobuf::Descriptor*> types_;
};

constexpr LogPosition kPosition{.term = {3}, .index = {300}};

Entries SampleEntries() {
  return {{.index = {301}, .term = {4}, .type = EntryType::kConfig, .data = Bytes("members")},
          {.index = {302}, .term = {5}, .type = EntryType::kNormal, .data = Bytes("command")}};
}

// All numbers in a sample differ from each other, so that exchanging two fields changes the bytes.
void AddRequests(Samples& samples) {
  const MessageHeader header{.cluster_id = "cluster", .to = "n2"};
  samples.Add(IdentifyRequest{"n1", {"cluster", "n2", "from", "to", true, {"key1", "key2"}, 77, {{2}, {100}}}});
  samples.Add(FetchEntriesRequest{.from = "n1", .first = {200}, .anchor = kPosition, .header = header});
  samples.Add(
      FetchSnapshotRequest{.from = "n1", .at_least = {200}, .last_included = kPosition, .offset = 9, .header = header});
  samples.Add(ReadIndexRequest{.from = "n1", .term = {7}, .header = header});
  samples.Add(ForwardRequest{"n1", {{"put", false, 2}, {"delete", true, 4}}, std::chrono::seconds(5), header});
  samples.Add(JoinRequest{.from = "n1", .address = "host:7001", .header = header});
  samples.Add(TimeoutNowRequest{.term = {7}, .leader = "n1", .header = header});
  samples.Add(InstallSnapshotRequest{{7}, "n1", kPosition, /*offset=*/9, /*size=*/14, Bytes("chunk"), header});
  samples.Add(AppendRequest{{7}, "n1", kPosition, SampleEntries(), /*commit=*/{299}, /*leader_last=*/{310}, header});
  samples.Add(AppendRequest{.term = {7}, .leader = "n1", .applied = {298}});
  samples.Add(VoteRequest{.term = {7}, .candidate = "n1", .last_log = kPosition, .pre_vote = true, .header = header});
  samples.Add(VoteRequest{.term = {7}, .candidate = "n1", .last_log = kPosition, .leadership_transfer = true});
}

void AddReplies(Samples& samples) {
  const PeerInfo peer{.incarnation = "incarnation", .version = "0.1.0", .run_id = 77};
  const Duration time = std::chrono::microseconds(250);
  samples.Add(VoteReply{.term = {7}, .granted = true});
  samples.Add(
      VoteReply{.term = {7}, .membership = {.excluded_at = {300}, .voters = {"n1", "n2"}, .sender_is_clone = true}});
  samples.Add(IdentifyReply{.membership = {.has_cluster = true, .refusal = "why"}});
  samples.Add(IdentifyReply{.peer_info = peer});
  samples.Add(IdentifyReply{.is_empty = true});
  samples.Add(AppendReply{.term = {7}, .conflict_term = {3}, .conflict_index = {300}, .may_vote = false});
  samples.Add(AppendReply{.term = {7}, .success = true, .features = 5, .peer_info = peer, .processing_time = time});
  samples.Add(AppendReply{.writing = true, .memory_limit = 9, .needed_snapshot = {8}, .digest = {{300}, 0xfedcba98}});
  samples.Add(AppendReply{.applied = {298}, .apply_stalled = true});
  samples.Add(AppendReply{.term = {8}, .space = DiskSpace::kReserve});
  samples.Add(AppendReply{.term = {9}, .space = DiskSpace::kNone});
  samples.Add(InstallSnapshotReply{.term = {7}, .offset = 14, .installed = true, .processing_time = time});
  samples.Add(ReadIndexReply{.term = {7}, .commit = Index{300}});
  samples.Add(TimeoutNowReply{.term = {7}, .campaigns = true});
  samples.Add(FetchEntriesReply{{7}, AnchorStatus::kHeld, kPosition, SampleEntries(), {100}, {{2}, {150}}});
  samples.Add(FetchEntriesReply{.term = {8}, .anchor = AnchorStatus::kReplaced});
  samples.Add(FetchEntriesReply{.term = {9}, .anchor = AnchorStatus::kCompacted});
  samples.Add(FetchSnapshotReply{.term = {7}, .last_included = kPosition, .size = 14, .data = Bytes("chunk")});
  samples.Add(JoinReply{.leader = "n2", .members = {{"n2", "host:7002"}, {"n3", "host:7003"}}, .refusal = "why"});
  samples.Add(ForwardReply{.term = {7},
                           .results = {{.at = kPosition, .text = "result"},
                                       {.code = 8, .text = "disk", .disk_full = true},
                                       {.code = 8, .text = "memory", .memory_full = true}}});
}

void AddStreamMessages(Samples& samples) {
  for (const Request& request : {Request(InstallSnapshotRequest{.term = {7}}), Request(ReadIndexRequest{.term = {7}}),
                                 Request(ForwardRequest{.from = "n1"})}) {
    pb::ReplicateRequest message;
    message.set_number(9);
    EncodeRequest(request, message);
    samples.Record(message);
  }
  for (const Reply& reply : {Reply(AppendReply{.term = {7}}), Reply(InstallSnapshotReply{.term = {7}}),
                             Reply(ReadIndexReply{.term = {7}}), Reply(ForwardReply{.term = {7}})}) {
    pb::ReplicateResponse message;
    message.set_number(9);
    EncodeReply(reply, message);
    samples.Record(message);
  }
  pb::ReplicateResponse failure;
  failure.mutable_error()->set_code(9);
  failure.mutable_error()->set_message("why");
  samples.Record(failure);
}

std::string ChecksumSample() {
  const grpc::ByteBuffer message = Serialized(Encode(VoteReply{.term = {7}, .granted = true}));
  grpc::Slice bytes;
  RAFTLY_CHECK(MessageChecksums(/*sends=*/true, {}).Add("PreVote", message).DumpToSingleSlice(&bytes).ok(),
               "the sample must have bytes");
  return absl::BytesToHexString(std::string(bytes.begin(), bytes.end()));
}

void AddFields(const google::protobuf::Descriptor& type, Facts& facts) {
  for (int i = 0; i < type.field_count(); ++i) {
    const google::protobuf::FieldDescriptor& field = *type.field(i);
    facts.insert(absl::StrCat("field ", type.name(), ".", field.name(), " = ", field.number(), ": ",
                              field.is_repeated() ? "repeated " : "",
                              field.message_type() != nullptr ? field.message_type()->name() : field.type_name()));
  }
}

}  // namespace

Facts WireFacts() {
  Samples samples;
  AddRequests(samples);
  AddReplies(samples);
  AddStreamMessages(samples);

  Facts facts = samples.facts();
  facts.insert("bytes of a reply to PreVote with its checksum: " + ChecksumSample());
  const google::protobuf::FileDescriptor& file = *pb::VoteRequest::descriptor()->file();
  for (int i = 0; i < file.message_type_count(); ++i) {
    RAFTLY_CHECK(samples.Covers(file.message_type(i)), "every message type needs a sample in wire_interface.cc");
    AddFields(*file.message_type(i), facts);
  }
  const google::protobuf::ServiceDescriptor* service = file.pool()->FindServiceByName("raftly.v1.RaftService");
  RAFTLY_CHECK(service != nullptr, "the service must keep its name, which is part of the path of each call");
  for (int i = 0; i < service->method_count(); ++i) {
    const google::protobuf::MethodDescriptor& rpc = *service->method(i);
    facts.insert(absl::StrCat("rpc ", rpc.full_name(), ": ", rpc.client_streaming() ? "stream " : "",
                              rpc.input_type()->name(), " -> ", rpc.server_streaming() ? "stream " : "",
                              rpc.output_type()->name()));
  }
  return facts;
}

}  // namespace raftly::compatibility
