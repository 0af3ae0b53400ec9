// Tests that bytes which change between two nodes without TLS count as a lost message.
#include <gmock/gmock.h>
#include <google/protobuf/descriptor.h>
#include <grpcpp/grpcpp.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "proto/raftly.grpc.pb.h"
#include "tests/support/frame_relay.h"
#include "tests/transport/inbox.h"
#include "transport/grpc/append_encoder.h"
#include "transport/grpc/grpc_transport.h"
#include "transport/grpc/message_checksums.h"
#include "transport/grpc/wire.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using test::FrameRelay;
using testing::HasSubstr;

constexpr size_t kPrefixBytes = 5;  // gRPC puts a flag for compression and a length before each message
constexpr LogPosition kAt{{3}, {7}};

struct Exchange {
  std::string name;
  Request request;
  absl::StatusOr<Reply> reply;
};

std::vector<Exchange> EveryKindOfExchange() {
  static_assert(std::variant_size_v<Request> == 10, "add the new type of request here");
  const Entries entries = {{{8}, {3}, EntryType::kNormal, Bytes("pay 100")}};
  const AppendRequest append{.term = {3}, .leader = "a", .prev = kAt, .entries = entries, .leader_last = {8}};
  return {
      {"Vote", VoteRequest{.term = {4}, .candidate = "a", .last_log = kAt}, VoteReply{.term = {4}}},
      {"PreVote", VoteRequest{.term = {4}, .candidate = "a", .pre_vote = true}, VoteReply{.granted = true}},
      {"Append", append, AppendReply{.term = {3}, .success = true, .may_vote = false}},
      {"Heartbeat", AppendRequest{.term = {3}, .leader = "a"}, AppendReply{.term = {3}}},
      {"Chunk", InstallSnapshotRequest{.term = {3}, .leader = "a", .data = Bytes("x")},
       InstallSnapshotReply{.offset = 1}},
      {"ReadIndex", ReadIndexRequest{.from = "a"}, ReadIndexReply{.term = {3}, .commit = Index{7}}},
      {"Forward", ForwardRequest{.from = "a", .commands = {{"pay 100"}}}, ForwardReply{.results = {{.at = kAt}}}},
      {"RefusedForward", ForwardRequest{.from = "a"}, absl::InternalError("why")},
      {"TimeoutNow", TimeoutNowRequest{.term = {3}, .leader = "a"}, TimeoutNowReply{.term = {3}}},
      {"Identify", IdentifyRequest{.from = "a"}, IdentifyReply{.is_empty = true}},
      {"Join", JoinRequest{.from = "a", .address = "host:1"}, JoinReply{.leader = "b"}},
      {"FetchEntries", FetchEntriesRequest{.from = "a", .first = {7}, .anchor = kAt},
       FetchEntriesReply{.previous = kAt, .entries = entries}},
      {"FetchSnapshot", FetchSnapshotRequest{.from = "a"}, FetchSnapshotReply{.size = 1, .data = Bytes("x")}},
  };
}

absl::StatusOr<Reply> CallB(GrpcTransport& transport, const Request& request, Duration timeout = 60s) {
  BlockingQueue<absl::StatusOr<Reply>> answer;
  transport.Call("b", request, timeout, [&](absl::StatusOr<Reply> reply) { answer.Put(std::move(reply)); });
  return answer.Take(2 * timeout + 60s).value();
}

// Node "a" calls node "b" through a relay. The test fails if "b" receives anything but the request of the exchange.
class Link {
 public:
  explicit Link(Exchange exchange) : exchange_(std::move(exchange)) {
    const auto answer = [this](const Request& request, ReplyFn reply) {
      EXPECT_TRUE(request == exchange_.request) << "a changed request has arrived";
      reply(exchange_.reply);
    };
    EXPECT_EQ(b_.Start(answer), absl::OkStatus());
    relay_.emplace(b_.bound_port());
    a_.emplace(Config({{"b", relay_->address()}}));
    EXPECT_EQ(a_->Start(answer), absl::OkStatus());
  }

  // Calls "b" until the relay has made the change, and returns the result of the last call.
  absl::StatusOr<Reply> CallWith(FrameRelay::Change change, Duration timeout = 60s) {
    relay_->Set(std::move(change));
    absl::StatusOr<Reply> reply;
    for (int attempt = 0; attempt < 1000 && !relay_->done(); ++attempt) reply = CallB(*a_, exchange_.request, timeout);
    EXPECT_TRUE(relay_->done());
    return reply;
  }

  bool IsIntact(const absl::StatusOr<Reply>& reply) const {
    if (exchange_.reply.ok()) return reply.ok() && *reply == *exchange_.reply;
    const absl::Status& sent = exchange_.reply.status();
    return reply.status() == absl::Status(sent.code(), absl::StrCat("b (", relay_->address(), "): ", sent.message()));
  }

  bool Recovers() {
    for (Duration timeout = 10ms; timeout < 60s; timeout += timeout / 4) {
      if (IsIntact(CallB(*a_, exchange_.request, timeout))) return true;
    }
    return false;
  }

  int reports() const { return reports_; }

 private:
  GrpcTransportConfig Config(std::map<NodeId, std::string> peers) {
    return {.listen_address = "127.0.0.1:0",
            .peers = std::move(peers),
            .connect_timeout = 60s,
            .on_corrupt_message =
                [this](const std::string& address) {
                  EXPECT_THAT(address, HasSubstr("127.0.0.1"));
                  ++reports_;
                },
            .max_stream_silence = 0s};
  }

  const Exchange exchange_;
  std::atomic<int> reports_ = 0;
  GrpcTransport b_{Config({})};
  std::optional<FrameRelay> relay_;
  std::optional<GrpcTransport> a_;
};

// Applies `change` to the next message in `direction`, including its prefix.
FrameRelay::Change InMessage(FrameRelay::Direction direction, const std::function<void(std::string&)>& change) {
  return [=](FrameRelay::Direction passing, FrameRelay::Type type, std::string& payload) {
    if (passing != direction || type != FrameRelay::kData) return false;
    change(payload);
    return true;
  };
}

FrameRelay::Change Flipping(FrameRelay::Direction direction, size_t bit) {
  return InMessage(direction, [bit](std::string& bytes) { bytes.at(bit / 8) ^= static_cast<char>(1 << bit % 8); });
}

class EveryMessage : public testing::TestWithParam<std::tuple<size_t, FrameRelay::Direction>> {
 protected:
  void SetUp() override {
    const auto measure = [this](const std::string& bytes) { size_ = bytes.size(); };
    ASSERT_TRUE(link_.IsIntact(link_.CallWith(InMessage(direction_, measure))));
    ASSERT_EQ(link_.reports(), 0);
  }
  void ExpectLostAndReported(const FrameRelay::Change& change) {
    const int before = link_.reports();
    const absl::Status status = link_.CallWith(change).status();
    EXPECT_EQ(status.code(), absl::StatusCode::kUnavailable);
    EXPECT_THAT(status.ToString(), HasSubstr("was corrupted in transit"));
    EXPECT_GT(link_.reports(), before);
    EXPECT_TRUE(link_.Recovers());
  }

  const FrameRelay::Direction direction_ = std::get<1>(GetParam());
  Link link_{EveryKindOfExchange()[std::get<0>(GetParam())]};
  std::atomic<size_t> size_ = 0;
};

INSTANTIATE_TEST_SUITE_P(, EveryMessage,
                         testing::Combine(testing::Range(size_t{0}, EveryKindOfExchange().size()),
                                          testing::Values(FrameRelay::kRequest, FrameRelay::kReply)),
                         [](const auto& one) {
                           const bool is_request = std::get<1>(one.param) == FrameRelay::kRequest;
                           return EveryKindOfExchange()[std::get<0>(one.param)].name +
                                  (is_request ? "Request" : "Reply");
                         });

TEST_P(EveryMessage, IsLostIfAnyBitFlips) {
  for (size_t bit = 8 * kPrefixBytes; bit < 8 * size_ && !HasFailure(); ++bit) {
    SCOPED_TRACE(bit);
    ExpectLostAndReported(Flipping(direction_, bit));
  }
}

TEST_P(EveryMessage, IsLostIfItIsCutOffAnywhere) {
  for (size_t length = 0; kPrefixBytes + length < size_ && !HasFailure(); ++length) {
    SCOPED_TRACE(length);
    ExpectLostAndReported(InMessage(direction_, [length](std::string& bytes) {
      bytes.resize(kPrefixBytes + length);
      bytes[kPrefixBytes - 1] = static_cast<char>(length);
    }));
  }
}

// With a greater length, the receiver of a stream takes the following messages for the rest of this one.
TEST_P(EveryMessage, IsIntactOrLostAndBlocksNoOtherIfABitOfItsPrefixFlips) {
  for (size_t bit = 0; bit < 8 * kPrefixBytes && !HasFailure(); ++bit) {
    SCOPED_TRACE(bit);
    const absl::StatusOr<Reply> reply = link_.CallWith(Flipping(direction_, bit), 20ms);
    EXPECT_TRUE(link_.IsIntact(reply) || !reply.ok());
    EXPECT_TRUE(link_.Recovers());
  }
}

Exchange ExchangeNamed(const std::string& name) {
  const std::vector<Exchange> all = EveryKindOfExchange();
  return *std::ranges::find(all, name, &Exchange::name);
}

TEST(Corruption, InALargeCommandIsNoticed) {
  Exchange exchange = ExchangeNamed("Append");
  std::get<AppendRequest>(exchange.request).entries[0].data = Bytes(std::string(1 << 20, 'x') + "pay 100");
  Link link(exchange);
  EXPECT_EQ(link.CallWith(FrameRelay::Replacing("pay 100", "pay 900")).status().code(), absl::StatusCode::kUnavailable);
  EXPECT_TRUE(link.Recovers());
  EXPECT_EQ(link.reports(), 1);
}

TEST(Corruption, OfThePathDoesNotTurnAVoteIntoAPreVote) {
  Link link(ExchangeNamed("Vote"));
  const auto change =
      FrameRelay::Replacing("\x22/raftly.v1.RaftService/RequestVote", "\x1e/raftly.v1.RaftService/PreVote");
  EXPECT_EQ(link.CallWith(change).status().code(), absl::StatusCode::kUnavailable);
  EXPECT_EQ(link.reports(), 1);
}

TEST(Corruption, IsNoticedAlthoughTheAnnouncementOfChecksumsWasCorruptedToo) {
  Link link(ExchangeNamed("Forward"));
  ASSERT_TRUE(link.IsIntact(link.CallWith(FrameRelay::Replacing("raftly-checksum", "raftly-checksuo"))));
  EXPECT_EQ(link.CallWith(FrameRelay::Replacing("pay 100", "pay 900")).status().code(), absl::StatusCode::kUnavailable);
}

// Returns a change of the status code with which a call ends. The codes have one digit.
FrameRelay::Change ChangingStatus(absl::StatusCode from, absl::StatusCode to) {
  const auto header = [](absl::StatusCode code) { return absl::StrCat("grpc-status\x01", static_cast<int>(code)); };
  return FrameRelay::Replacing(header(from), header(to));
}

TEST(Corruption, OfAnErrorMakesNeitherARefusalNorAReply) {
  const absl::Status error = absl::ResourceExhaustedError("busy");
  for (const auto& change :
       {ChangingStatus(error.code(), absl::StatusCode::kFailedPrecondition),
        ChangingStatus(error.code(), absl::StatusCode::kOk), FrameRelay::Replacing("busy", "bust")}) {
    Link link({"", IdentifyRequest{.from = "a"}, error});
    EXPECT_EQ(link.CallWith(change).status().code(), absl::StatusCode::kUnavailable);
    EXPECT_EQ(link.reports(), 1);
  }
}

TEST(Corruption, IsNotSuspectedOfAnErrorWithAnUnusualText) {
  for (const char* text : {"", " 100 % ", "%41", "gr\xc3\xbcn\n", "\xff"}) {
    Link link({"", IdentifyRequest{.from = "a"}, absl::FailedPreconditionError(text)});
    EXPECT_TRUE(link.Recovers()) << text;
    EXPECT_EQ(link.reports(), 0);
  }
}

// ---- Older nodes ---------------------------------------------------------------------------------------------------

// A node that knows nothing of checksums. It echoes forwarded commands, and ends the stream at any other request.
struct OlderNode : pb::RaftService::Service {
  OlderNode() {
    int port = 0;
    server = grpc::ServerBuilder()
                 .AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port)
                 .RegisterService(this)
                 .BuildAndStart();
    caller.emplace(GrpcTransportConfig{
        .listen_address = "127.0.0.1:0", .peers = {{"b", absl::StrCat("127.0.0.1:", port)}}, .connect_timeout = 60s});
    EXPECT_EQ(caller->Start([](const Request&, const ReplyFn&) {}), absl::OkStatus());
  }

  grpc::Status TimeoutNow(grpc::ServerContext*, const pb::TimeoutNowRequest* request,
                          pb::TimeoutNowResponse* response) override {
    response->set_term(request->term());
    return request->leader_id() == "a" ? grpc::Status::OK : grpc::Status(grpc::FAILED_PRECONDITION, "unknown");
  }
  grpc::Status Replicate(grpc::ServerContext*,
                         grpc::ServerReaderWriter<pb::ReplicateResponse, pb::ReplicateRequest>* stream) override {
    for (pb::ReplicateRequest request; stream->Read(&request) && request.forward().commands_size() > 0;) {
      pb::ReplicateResponse response;
      response.set_number(request.number());
      response.mutable_forward()->add_results()->set_text(request.forward().commands(0).data());
      stream->Write(response);
    }
    return {grpc::FAILED_PRECONDITION, "one bit away from CANCELLED"};
  }

  std::unique_ptr<grpc::Server> server;
  std::optional<GrpcTransport> caller;
};

TEST(OlderNodes, AreUnderstoodEvenIfTheirReplyIsEmptyOrAnError) {
  OlderNode node;
  for (const Term term : {Term{0}, Term{4}})
    EXPECT_EQ(CallB(*node.caller, TimeoutNowRequest{.term = term, .leader = "a"}).value(),
              Reply(TimeoutNowReply{term}));
  EXPECT_EQ(CallB(*node.caller, TimeoutNowRequest{}).status().code(), absl::StatusCode::kFailedPrecondition);
}

TEST(OlderNodes, MaySendAValueThatLooksLikeAChecksum) {
  OlderNode node;
  const std::string value = "\xfd\x7fwxyz";
  EXPECT_EQ(CallB(*node.caller, ForwardRequest{.from = "a", .commands = {{value}}}).value(),
            Reply(ForwardReply{.results = {{.text = value}}}));
}

TEST(Corruption, OfTheStatusOfAStreamCannotClaimThatCommandsHadNoEffect) {
  OlderNode node;
  EXPECT_EQ(CallB(*node.caller, ForwardRequest{.from = "a"}).status().code(), absl::StatusCode::kUnavailable);
}

// ---- Bytes ---------------------------------------------------------------------------------------------------------

TEST(MessageChecksums, AreAFieldThatNoMessageUses) {
  const google::protobuf::FileDescriptor& file = *pb::VoteRequest::descriptor()->file();
  for (int i = 0; i < file.message_type_count(); ++i)
    EXPECT_EQ(file.message_type(i)->FindFieldByNumber(kChecksumField), nullptr);
}

TEST(MessageChecksums, AreLeftOutWithTls) {
  const grpc::ByteBuffer message = Serialized(Encode(VoteReply{.term = {4}}));
  EXPECT_EQ(MessageChecksums(/*sends=*/false, {}).Add("PreVote", message).Length(), message.Length());
}

TEST(MessageChecksums, DoNotCopyEncodedEntries) {
  AppendRequest append = std::get<AppendRequest>(ExchangeNamed("Append").request);
  append.entries[0].data = Bytes(std::string(1 << 20, 'x'));
  const EncodedEntries entries = EntryEncoder().Encode(append.entries);
  std::vector<grpc::Slice> slices;
  ASSERT_TRUE(MessageChecksums(/*sends=*/true, {})
                  .Add(kReplicate, EncodeReplicate(1, append, entries), {entries.bytes, entries.checksum})
                  .Dump(&slices)
                  .ok());
  EXPECT_EQ(static_cast<const void*>(slices.back().begin()), append.entries[0].data.view().data());
}

}  // namespace
}  // namespace raftly
