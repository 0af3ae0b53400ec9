// The simulator passes messages without encoding them, so it would not notice a field that the wire drops.
#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <chrono>

#include "transport/grpc/wire.h"

namespace raftly {
namespace {

// Expects that `value` survives encoding, and that it uses every field of its message. So a new field needs a sample.
template <class Value>
void ExpectAllFieldsSurvive(const Value& value) {
  auto message = Encode(value);
  std::vector<const google::protobuf::FieldDescriptor*> used;
  message.GetReflection()->ListFields(message, &used);
  SCOPED_TRACE(message.GetTypeName());
  EXPECT_EQ(static_cast<int>(used.size()), message.GetDescriptor()->field_count());
  ASSERT_TRUE(message.ParseFromString(message.SerializeAsString()));
  EXPECT_TRUE(Decode(std::move(message)).value() == value);
}

constexpr LogPosition kAt{{3}, {300}};
const Entries kEntries = {{{301}, {4}, EntryType::kConfig, Bytes("members")}};
const PeerInfo kPeer{"directory", "0.1.0", 77};

TEST(WireFields, OfRequestsSurviveEncoding) {
  const MessageHeader header{"cluster", "n2", "from", "to", true, {"key1", "key2"}, 77, {{2}, {100}}};
  ExpectAllFieldsSurvive(ReadIndexRequest{"n1", {7}, header});
  ExpectAllFieldsSurvive(ForwardRequest{"n1", {{"delete", true, 4}}, std::chrono::seconds(5), header});
  ExpectAllFieldsSurvive(VoteRequest{{7}, "n1", kAt, true, true, header});
  ExpectAllFieldsSurvive(AppendRequest{{7}, "n1", kAt, kEntries, {299}, {310}, header, /*probe=*/false, {298}});
  ExpectAllFieldsSurvive(InstallSnapshotRequest{{7}, "n1", kAt, 9, 14, Bytes("chunk"), header, 5});
  ExpectAllFieldsSurvive(TimeoutNowRequest{{7}, "n1", header});
  ExpectAllFieldsSurvive(IdentifyRequest{"n1", header});
  ExpectAllFieldsSurvive(JoinRequest{"n1", "host:7001", header});
  ExpectAllFieldsSurvive(FetchEntriesRequest{"n1", {200}, kAt, header, {250}});
  ExpectAllFieldsSurvive(FetchSnapshotRequest{"n1", {200}, kAt, 9, header});
}

TEST(WireFields, OfRepliesSurviveEncoding) {
  const Duration time = std::chrono::microseconds(250);
  const MembershipStatus membership{{300}, {"n1", "n2"}, true, true, "why"};
  ExpectAllFieldsSurvive(VoteReply{{7}, true, membership});
  ExpectAllFieldsSurvive(IdentifyReply{membership, kPeer, true});
  ExpectAllFieldsSurvive(AppendReply{
      {7}, true, {3}, {300}, DiskSpace::kReserve, 5, false, kPeer, true, time, 9, {8}, {{299}, 0xfe}, {298}, true});
  ExpectAllFieldsSurvive(InstallSnapshotReply{{7}, 14, true, time});
  ExpectAllFieldsSurvive(ReadIndexReply{{7}, Index{300}});
  ExpectAllFieldsSurvive(TimeoutNowReply{{7}, true});
  ExpectAllFieldsSurvive(ForwardReply{{7}, {{8, kAt, "text", true, true}}});
  ExpectAllFieldsSurvive(
      FetchEntriesReply{{7}, AnchorStatus::kHeld, kAt, kEntries, {100}, {{2}, {150}}, {{1}, {50}}, {250}});
  ExpectAllFieldsSurvive(FetchSnapshotReply{{7}, kAt, 14, Bytes("chunk")});
  ExpectAllFieldsSurvive(JoinReply{"n2", {{"n2", "host:7002"}}, "why"});
}

}  // namespace
}  // namespace raftly
