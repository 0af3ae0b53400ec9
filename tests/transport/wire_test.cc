// Checks the encoding of messages against bytes that were derived by hand from the proto3 specification:
// - Each field begins with the number (field << 3 | wire type).
// - Numbers are varints (wire type 0).
// - Strings, bytes and messages begin with their length (wire type 2).
// - Default values are omitted.
#include "transport/grpc/wire.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <limits>
#include <string>
#include <utility>
#include <vector>

namespace raftly {
namespace {

using testing::HasSubstr;

constexpr uint64_t kMax = std::numeric_limits<uint64_t>::max();

// Converts hexadecimal text such as "08 03 …" to bytes. Ignores all other characters.
std::string Hex(const std::string& text) {
  std::string digits, bytes;
  for (const char c : text) {
    if (std::isxdigit(static_cast<unsigned char>(c))) digits += c;
  }
  for (size_t i = 0; i + 1 < digits.size(); i += 2) {
    bytes += static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16));
  }
  return bytes;
}

// Checks that `value` is encoded as these bytes, and that the bytes are decoded to `value` again.
template <class Message, class Value>
void ExpectGolden(const Value& value, const std::string& hex) {
  EXPECT_EQ(Encode(value).SerializeAsString(), Hex(hex));
  Message message;
  ASSERT_TRUE(message.ParseFromString(Hex(hex)));
  const auto decoded = Decode(std::move(message));
  ASSERT_TRUE(decoded.ok()) << decoded.status();
  EXPECT_EQ(*decoded, value);
}

absl::StatusOr<AppendRequest> DecodeAppend(const std::string& hex) {
  pb::AppendEntriesRequest message;
  if (!message.ParseFromString(Hex(hex))) return absl::DataLossError("not protobuf");
  return Decode(std::move(message));
}

AppendRequest TwoEntries() {
  AppendRequest request;
  request.term = {3};
  request.leader = "n2";
  request.prev = {.term = {2}, .index = {4}};
  request.entries = {{.index = {5}, .term = {3}, .type = EntryType::kConfig, .data = Bytes("x")},
                     {.index = {6}, .term = {3}, .type = EntryType::kNormal, .data = Bytes()}};
  request.commit = {4};
  request.leader_last = {6};
  return request;
}

TEST(Wire, ReadIndex) {
  ExpectGolden<pb::ReadIndexRequest>(ReadIndexRequest{.from = "n2", .term = {3}}, "0a 02 6e32  10 03  1a 00");
  ExpectGolden<pb::ReadIndexResponse>(ReadIndexReply{.term = {3}, .commit = Index{300}}, "08 03  10 01  18 ac02");
  ExpectGolden<pb::ReadIndexResponse>(ReadIndexReply{.term = {3}, .commit = Index{0}}, "08 03  10 01");
  ExpectGolden<pb::ReadIndexResponse>(ReadIndexReply{.term = {3}, .commit = {}}, "08 03");
}

TEST(Wire, Header) {
  const MessageHeader header{"c", "n3", "i", "j", /*wants_peer_info=*/true, {"k"}, /*run_id=*/7, {{2}, {9}}, "app"};
  ExpectGolden<pb::IdentifyRequest>(
      IdentifyRequest{"a", header},
      "0a 01 61  12 1d [0a 01 63  12 02 6e33  1a 01 69  22 01 6a  28 07  30 09  38 02  42 01 6b  48 01  52 03 617070]");
}

TEST(Wire, IdentifyResponse) {
  ExpectGolden<pb::IdentifyResponse>(IdentifyReply{.peer_info = PeerInfo{"i", "v", 7}, .is_empty = true},
                                     "0a 00  12 08 [0a 01 69  12 01 76  18 07]  18 01");
  ExpectGolden<pb::IdentifyResponse>(IdentifyReply{.membership = {{9}, {"a"}, true, true, "x"}},
                                     "0a 0c [08 09  12 01 61  18 01  20 01  2a 01 78]");
}

TEST(Wire, AppendReplyDescribesTheFollower) {
  AppendReply answers;
  answers.term = {3};
  answers.success = true;
  answers.peer_info = {.incarnation = "i", .version = "v"};
  answers.needed_snapshot = Index{7};
  answers.digest = {Index{6}, 0xfedcba9876543210};
  ExpectGolden<pb::AppendEntriesResponse>(
      answers, "08 03  10 01  60 06  69 1032547698badcfe  70 07  8201 06 [0a 01 69  12 01 76]");
}

TEST(Wire, UnknownLevelOfDiskSpaceCountsAsFull) {
  pb::AppendEntriesResponse message;
  ASSERT_TRUE(message.ParseFromString(Hex("40 07")));
  EXPECT_EQ(Decode(std::move(message))->space, DiskSpace::kNone);
}

TEST(Wire, TimeoutNow) {
  ExpectGolden<pb::TimeoutNowRequest>(
      TimeoutNowRequest{.term = {3}, .leader = "n2", .header = {.cluster_id = "c", .to = "n1", .incarnation = "i"}},
      "08 03  12 02 6e32  1a 0a [0a 01 63  12 02 6e31  1a 01 69]");
  ExpectGolden<pb::TimeoutNowResponse>(TimeoutNowReply{.term = {3}, .campaigns = true}, "08 03  10 01");
  ExpectGolden<pb::TimeoutNowResponse>(TimeoutNowReply{.term = {3}}, "08 03");
  ExpectGolden<pb::VoteRequest>(VoteRequest{.term = {4}, .candidate = "n1", .leadership_transfer = true},
                                "08 04  12 02 6e31  30 01  3a 00");
}

TEST(Wire, FetchEntries) {
  ExpectGolden<pb::FetchEntriesRequest>(
      FetchEntriesRequest{.from = "n1",
                          .first = {2},
                          .anchor = {{3}, {5}},
                          .header = {.cluster_id = "c", .to = "n2", .incarnation = "i"}},
      "0a 02 6e31  10 02  18 05  20 03  2a 0a [0a 01 63  12 02 6e32  1a 01 69]");
  ExpectGolden<pb::FetchEntriesResponse>(FetchEntriesReply{.term = {4},
                                                           .anchor = AnchorStatus::kHeld,
                                                           .previous = {{1}, {1}},
                                                           .entries = {{{2}, {3}, EntryType::kNormal, Bytes("x")}},
                                                           .first_index = {1},
                                                           .snapshot = {{3}, {4}}},
                                         "08 04  10 01  18 01  20 01  2a 07 0802 1003 1a 01 78  30 01  38 04  40 03");
  ExpectGolden<pb::FetchEntriesResponse>(FetchEntriesReply{.term = {4}, .anchor = AnchorStatus::kReplaced},
                                         "08 04  10 02");
  ExpectGolden<pb::FetchEntriesResponse>(FetchEntriesReply{.anchor = AnchorStatus::kCompacted}, "10 03");
  ExpectGolden<pb::FetchEntriesResponse>(FetchEntriesReply{.anchor = AnchorStatus::kMissing}, "");
  ExpectGolden<pb::FetchEntriesResponse>(FetchEntriesReply{.held = {{3}, {4}}}, "48 04  50 03");
}

TEST(Wire, InvalidFetchEntriesMessagesAreRejected) {
  pb::FetchEntriesRequest request;
  EXPECT_TRUE(absl::IsInvalidArgument(Decode(pb::FetchEntriesRequest(request)).status()));
  request.set_first_index(7);
  request.set_anchor_index(6);
  EXPECT_TRUE(absl::IsInvalidArgument(Decode(pb::FetchEntriesRequest(request)).status()));
  pb::FetchEntriesResponse gap;
  gap.add_entries()->set_index(3);
  EXPECT_TRUE(absl::IsInvalidArgument(Decode(pb::FetchEntriesResponse(gap)).status()));
}

TEST(Wire, FetchSnapshot) {
  ExpectGolden<pb::FetchSnapshotRequest>(
      FetchSnapshotRequest{.from = "n1", .at_least = {6}, .last_included = {{3}, {5}}, .offset = 4},
      "0a 02 6e31  10 05  18 03  20 04  28 06  32 00");
  ExpectGolden<pb::FetchSnapshotResponse>(
      FetchSnapshotReply{.term = {4}, .last_included = {{3}, {5}}, .size = 9, .data = Bytes("x")},
      "08 04  10 05  18 03  20 09  2a 01 78  30 83adf0e608");
  pb::FetchSnapshotResponse damaged;
  damaged.set_data("x");
  EXPECT_TRUE(absl::IsInvalidArgument(Decode(std::move(damaged)).status()));
}

TEST(Wire, Join) {
  ExpectGolden<pb::JoinRequest>(JoinRequest{.from = "n4", .address = "h:1", .header = {.incarnation = "d"}},
                                "0a 02 6e34  12 03 683a31  1a 03 [1a 01 64]");
  ExpectGolden<pb::JoinResponse>(JoinReply{.leader = "n1", .members = {{"n1", "h:2"}}, .refusal = "no"},
                                 "0a 02 6e31  12 09 0a026e31 1203683a32  1a 02 6e6f");
}

TEST(Wire, Forward) {
  const ForwardRequest request{.from = "n2",
                               .commands = {{.data = "x"}, {.data = "", .frees_space = true}},
                               .timeout = std::chrono::milliseconds(300),
                               .header = {.cluster_id = "c", .to = "n1", .incarnation = "i"}};
  ExpectGolden<pb::ForwardRequest>(
      request, "0a 02 6e32  12 03 0a0178  12 02 1001  18 ac02  22 0a [0a 01 63  12 02 6e31  1a 01 69]");
  const ForwardReply reply{
      .term = {3},
      .results = {{.at = {.term = {3}, .index = {7}}, .text = "ok"}, {.code = 8, .text = "full", .disk_full = true}}};
  ExpectGolden<pb::ForwardResponse>(reply, "08 03  12 08 1007 1803 22026f6b  12 0a 0808 220466756c6c 2801");
}

TEST(Wire, FeaturesAreBits) {
  ExpectGolden<pb::AppendEntriesResponse>(AppendReply{.term = {3}, .success = true, .features = 5},
                                          "08 03 10 01 78 05");
  ExpectGolden<pb::ForwardRequest>(ForwardRequest{.from = "n2", .commands = {{.data = "x", .features = 1}}},
                                   "0a 02 6e32  12 05 0a0178 1801  22 00");
}

TEST(Wire, TooManyForwardedCommandsAreRejected) {
  pb::ForwardRequest message;
  for (int i = 0; i < 65537; ++i) message.add_commands();
  const auto decoded = Decode(std::move(message));
  EXPECT_THAT(std::string(decoded.status().message()), HasSubstr("commands: 65537"));
}

TEST(Wire, StreamCarriesThreeRequestTypes) {
  pb::ReplicateRequest message;
  EXPECT_TRUE(absl::IsUnimplemented(DecodeRequest(message).status())) << "a request type of a later version";
  message.mutable_append();
  EXPECT_TRUE(std::holds_alternative<AppendRequest>(*DecodeRequest(message)));
  message.Clear();
  message.mutable_read_index();
  EXPECT_TRUE(std::holds_alternative<ReadIndexRequest>(*DecodeRequest(message)));
  message.Clear();
  message.mutable_forward();
  EXPECT_TRUE(std::holds_alternative<ForwardRequest>(*DecodeRequest(message)));
  const std::vector<Reply> replies = {AppendReply{.term = {3}, .success = true},
                                      ReadIndexReply{.term = {3}, .commit = Index{4}},
                                      ForwardReply{.term = {3}, .results = {{.code = 4, .text = "late"}}}};
  for (const Reply& reply : replies) {
    pb::ReplicateResponse response;
    EncodeReply(reply, response);
    EXPECT_EQ(*DecodeReply(response), reply);
  }
}

TEST(Wire, VoteRequest) {
  ExpectGolden<pb::VoteRequest>(
      VoteRequest{.term = {3}, .candidate = "node1", .last_log = {.term = {2}, .index = {300}}, .pre_vote = true},
      "08 03  12 05 6e6f646531  18 ac02  20 02  28 01  3a 00");
  ExpectGolden<pb::VoteRequest>(VoteRequest{}, "3a 00");
}

TEST(Wire, VoteResponse) {
  ExpectGolden<pb::VoteResponse>(VoteReply{.term = {7}, .granted = true}, "08 07  10 01  1a 00");
  ExpectGolden<pb::VoteResponse>(VoteReply{.term = {7}, .granted = false}, "08 07  1a 00");
  ExpectGolden<pb::VoteResponse>(VoteReply{}, "1a 00");
  ExpectGolden<pb::VoteResponse>(VoteReply{.membership = {.excluded_at = {9}}}, "1a 02 [08 09]");
}

TEST(Wire, AppendReplyCarriesTheMemoryLimit) {
  ExpectGolden<pb::AppendEntriesResponse>(AppendReply{.memory_limit = 5}, "48 05");
}

TEST(Wire, RepliesCarryTheFieldsForFlowControl) {
  ExpectGolden<pb::AppendEntriesResponse>(AppendReply{.writing = true, .processing_time = Duration(5)}, "30 01  38 05");
  ExpectGolden<pb::InstallSnapshotResponse>(InstallSnapshotReply{.processing_time = Duration(5)}, "20 05");
}

TEST(Wire, AppendEntriesRequest) {
  ExpectGolden<pb::AppendEntriesRequest>(TwoEntries(),
                                         "08 03  12 02 6e32  18 04  20 02"
                                         "  2a 09 [08 05  10 03  1a 01 78  20 01]"
                                         "  2a 04 [08 06  10 03]"
                                         "  30 04  38 06  4a 00");
  ExpectGolden<pb::AppendEntriesRequest>(AppendRequest{}, "4a 00");
}

TEST(Wire, AppendEntriesResponse) {
  AppendReply rejected;
  rejected.term = {9};
  rejected.conflict_term = {2};
  rejected.conflict_index = {17};
  ExpectGolden<pb::AppendEntriesResponse>(rejected, "08 09  18 02  20 11");
  AppendReply accepted;
  accepted.term = {9};
  accepted.success = true;
  ExpectGolden<pb::AppendEntriesResponse>(accepted, "08 09  10 01");
  ExpectGolden<pb::AppendEntriesResponse>(AppendReply{}, "");
}

TEST(Wire, MaximumNumbers) {
  ExpectGolden<pb::VoteResponse>(VoteReply{.term = {kMax}, .granted = false},
                                 "08 ff ff ff ff ff ff ff ff ff 01  1a 00");
}

TEST(Wire, DataIsBytesNotText) {
  AppendRequest request;
  request.entries = {{.index = {1}, .term = {1}, .type = EntryType::kNormal, .data = Bytes(Hex("00 ff 80"))}};
  ExpectGolden<pb::AppendEntriesRequest>(request, "2a 09 [08 01  10 01  1a 03 00ff80]  4a 00");
}

TEST(Wire, UnknownEntryTypesAreCarried) {
  AppendRequest request;
  request.entries = {{.index = {1}, .term = {1}, .type = static_cast<EntryType>(-5), .data = Bytes()}};
  ExpectGolden<pb::AppendEntriesRequest>(request, "2a 0f [08 01  10 01  20 fb ff ff ff ff ff ff ff ff 01]  4a 00");
  request.entries[0].type = static_cast<EntryType>(7);
  ExpectGolden<pb::AppendEntriesRequest>(request, "2a 06 [08 01  10 01  20 07]  4a 00");
}

TEST(Wire, UnknownFieldsOfALaterVersionAreIgnored) {
  pb::VoteResponse message;
  // The last bytes are an unknown field with the number 110 and the value "abc".
  ASSERT_TRUE(message.ParseFromString(Hex("08 07  10 01  f2 06 03 616263")));
  EXPECT_EQ(*Decode(std::move(message)), (VoteReply{.term = {7}, .granted = true}));
}

TEST(Wire, EntriesMustFollowWithoutAGap) {
  for (const char* bytes : {
           "18 04  2a 04 [08 06  10 03]",                        // prev_log_index is 4, but the first entry has index 6
           "18 04  2a 04 [08 04  10 03]",                        // the first entry has the same index as prev_log_index
           "18 04  2a 02 [10 03]",                               // the entry has no index
           "18 04  2a 04 [08 05  10 03]  2a 04 [08 07  10 03]",  // the second entry has index 7 instead of 6
           "18 04  2a 04 [08 05  10 03]  2a 04 [08 05  10 03]",  // both entries have index 5
       }) {
    const auto decoded = DecodeAppend(bytes);
    EXPECT_EQ(decoded.status().code(), absl::StatusCode::kInvalidArgument) << bytes;
    EXPECT_THAT(std::string(decoded.status().message()), HasSubstr(".index")) << bytes;
  }
}

TEST(Wire, ErrorNamesTheEntry) {
  const auto decoded = DecodeAppend("18 04  2a 04 [08 05  10 03]  2a 04 [08 07  10 03]");
  EXPECT_EQ(decoded.status().message(), "entries[1].index: 7, but index 6 is expected");
}

TEST(Wire, EntriesPastTheLastIndexAreRejected) {
  const auto decoded = DecodeAppend("18 ff ff ff ff ff ff ff ff ff 01  2a 02 [10 03]");
  EXPECT_EQ(decoded.status().code(), absl::StatusCode::kInvalidArgument);
  EXPECT_THAT(std::string(decoded.status().message()), HasSubstr("prev_log_index"));
  // An append without entries may have the highest possible prev_log_index.
  EXPECT_TRUE(DecodeAppend("18 ff ff ff ff ff ff ff ff ff 01").ok());
}

TEST(Wire, DecodesEveryTruncationWithoutCrashing) {
  const std::string whole = Encode(TwoEntries()).SerializeAsString();
  for (size_t size = 0; size < whole.size(); ++size) {
    pb::AppendEntriesRequest message;
    if (message.ParseFromString(whole.substr(0, size))) (void)Decode(std::move(message)).ok();
  }
}

}  // namespace
}  // namespace raftly
