#include "transport/grpc/grpc_transport.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <grpcpp/grpcpp.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <optional>
#include <thread>

#include "absl/strings/str_cat.h"
#include "proto/raftly.grpc.pb.h"
#include "tests/transport/inbox.h"
#include "tests/transport/requests.h"
#include "transport/grpc/grpc_limits.h"
#include "transport/grpc/grpc_versions.h"
#include "transport/grpc/wire.h"

namespace raftly {
namespace {

using testing::HasSubstr;

// Timeout for operations that should succeed. It is far longer than any of them takes.
constexpr Duration kLong = 60s;

std::string Local(int port) { return absl::StrCat("127.0.0.1:", port); }

// A node that stores incoming requests until the test replies to them.
struct Node {
  struct Request {
    raftly::Request request;
    ReplyFn reply;
  };

  explicit Node(std::map<NodeId, std::string> peers = {}, const std::string& listen = "127.0.0.1:0")
      : transport({.listen_address = listen, .peers = std::move(peers)}) {}

  absl::Status Start() {
    return transport.Start([this](raftly::Request request, ReplyFn reply) {
      requests.Put({std::move(request), std::move(reply)});
    });
  }
  std::string address() const { return Local(transport.bound_port()); }
  absl::StatusCode CodeOf(const NodeId& to, raftly::Request request, Duration timeout = kLong) {
    BlockingQueue<absl::StatusOr<Reply>> answer;
    transport.Call(to, std::move(request), timeout, [&](absl::StatusOr<Reply> reply) { answer.Put(std::move(reply)); });
    const auto taken = answer.Take();
    return taken ? taken->status().code() : absl::StatusCode::kUnknown;
  }

  BlockingQueue<Request> requests;
  GrpcTransport transport;
};

// Two nodes, "a" and "b". Requests go only from "a" to "b", because "b" does not know the address of "a".
struct GrpcTransportTest : testing::Test {
  void SetUp() override {
    b.emplace();
    ASSERT_TRUE(b->Start().ok());
    a.emplace(std::map<NodeId, std::string>{{"b", b->address()}});
    ASSERT_TRUE(a->Start().ok());
  }
  void CallB(Request request, Duration timeout = kLong) {
    a->transport.Call("b", std::move(request), timeout,
                      [this](absl::StatusOr<Reply> answer) { answers.Put(std::move(answer)); });
  }
  // Checks that b receives `request` unchanged, and that a receives `reply` unchanged.
  void ExpectRoundTrip(const Request& request, const Reply& reply) {
    CallB(request);
    auto arrived = b->requests.Take();
    ASSERT_TRUE(arrived);
    EXPECT_EQ(arrived->request, request);
    arrived->reply(reply);
    const auto answer = answers.Take();
    ASSERT_TRUE(answer && answer->ok()) << (answer ? answer->status() : absl::UnknownError("no answer"));
    EXPECT_EQ(**answer, reply);
  }
  absl::StatusCode NextCode() {
    const auto answer = answers.Take();
    return answer ? answer->status().code() : absl::StatusCode::kUnknown;
  }

  // Declared before the nodes, because they add results to this queue until they are destroyed.
  BlockingQueue<absl::StatusOr<Reply>> answers;
  std::optional<Node> b, a;
};

TEST_F(GrpcTransportTest, RequestWithAHugeNameDoesNotReachTheNode) {
  const std::string huge(100'000, 'x'), longest_id(128, 'x'), longest_address = std::string(253, 'x') + ":65535";
  Node node;
  ASSERT_TRUE(node.transport.Start([](const Request&, ReplyFn reply) { reply(absl::AbortedError("arrived")); }).ok());
  a->transport.SetPeers({{"c", node.address()}});
  for (const Request& request : std::vector<Request>{
           Vote(huge), Append(huge), JoinRequest{"a", huge}, IdentifyRequest{"a", {.cluster_id = huge}},
           IdentifyRequest{"a", {.to = huge}}, IdentifyRequest{"a", {.incarnation = huge}},
           IdentifyRequest{"a", {.to_incarnation = huge}}}) {
    EXPECT_EQ(a->CodeOf("c", request), absl::StatusCode::kInvalidArgument);
  }
  EXPECT_EQ(a->CodeOf("c", JoinRequest{longest_id, longest_address, {.to = longest_id}}), absl::StatusCode::kAborted);
}

TEST_F(GrpcTransportTest, CallsGoToCurrentAddressesOfPeers) {
  const auto arrives_at = [&](Node& node) {
    CallB(AppendRequest{.term = {1}, .leader = "a"});
    auto arrived = node.requests.Take();
    ASSERT_TRUE(arrived);
    arrived->reply(Appended(true));
    EXPECT_EQ(NextCode(), absl::StatusCode::kOk);
  };
  arrives_at(*b);
  Node elsewhere;
  ASSERT_TRUE(elsewhere.Start().ok());
  a->transport.SetPeers({{"b", elsewhere.address()}, {"c", b->address()}});
  arrives_at(elsewhere);
  a->transport.SetPeers({{"b", ""}});
  arrives_at(elsewhere);
  EXPECT_EQ(a->CodeOf("c", VoteRequest{}), absl::StatusCode::kNotFound);
  // When a peer is removed, an unanswered call to it must fail soon, and not only at its deadline.
  CallB(AppendRequest{.term = {1}, .leader = "a"});
  auto arrived = elsewhere.requests.Take();
  ASSERT_TRUE(arrived);
  a->transport.SetPeers({});
  EXPECT_EQ(NextCode(), absl::StatusCode::kUnavailable);
  EXPECT_EQ(a->CodeOf("b", VoteRequest{}), absl::StatusCode::kNotFound);
  arrived->reply(Appended(true));
}

TEST_F(GrpcTransportTest, TransfersEveryRequestAndReplyUnchanged) {
  VoteRequest vote{.term = {3}, .candidate = "a", .last_log = {.term = {2}, .index = {300}}, .pre_vote = false};
  ExpectRoundTrip(vote, VoteReply{.term = {3}, .granted = true});
  vote.pre_vote = true;
  ExpectRoundTrip(vote, VoteReply{.term = {2}, .granted = false});
  AppendRequest append;
  append.term = {3};
  append.leader = "a";
  append.prev = {.term = {2}, .index = {4}};
  append.entries = {{.index = {5}, .term = {3}, .type = EntryType::kConfig, .data = Bytes(std::string("\0\xff", 2))}};
  append.commit = {4};
  append.leader_last = {5};
  AppendReply rejected;
  rejected.term = {3};
  rejected.conflict_term = {1};
  rejected.conflict_index = {2};
  ExpectRoundTrip(append, rejected);
  ExpectRoundTrip(append, Appended(true));
  const InstallSnapshotRequest chunk{.term = {3},
                                     .leader = "a",
                                     .last_included = {.term = {2}, .index = {9}},
                                     .offset = 5,
                                     .size = 100,
                                     .data = Bytes(std::string("\0\xff", 2))};
  ExpectRoundTrip(chunk, InstallSnapshotReply{.term = {3}, .offset = 7, .installed = false});
  ExpectRoundTrip(chunk, InstallSnapshotReply{.term = {3}, .offset = 100, .installed = true});
  ExpectRoundTrip(JoinRequest{.from = "a", .address = "host:1"}, JoinReply{.leader = "b", .members = {{"b", "b:2"}}});
}

TEST_F(GrpcTransportTest, CarriesMoreThanTheDefaultLimitOf4MiB) {
  AppendRequest append;
  for (uint64_t index = 1; index <= 5; ++index) {
    append.entries.push_back(
        {.index = {index}, .term = {1}, .type = EntryType::kNormal, .data = Bytes(std::string(3 << 20, 'x'))});
  }
  ExpectRoundTrip(append, Appended(true));
  append.entries.resize(1);
  ExpectRoundTrip(append, Appended(true));
}

TEST_F(GrpcTransportTest, HandlerErrorReachesTheCaller) {
  CallB(Vote("a"));
  b->requests.Take()->reply(absl::ResourceExhaustedError("too busy"));
  const auto answer = answers.Take();
  EXPECT_EQ(answer->status().code(), absl::StatusCode::kResourceExhausted);
  EXPECT_THAT(std::string(answer->status().message()), HasSubstr("too busy"));
  EXPECT_THAT(std::string(answer->status().message()), HasSubstr(b->address()));
}

TEST_F(GrpcTransportTest, CallToUnknownNodeReturnsNotFound) {
  EXPECT_EQ(a->CodeOf("stranger", Vote("a")), absl::StatusCode::kNotFound);
}

TEST_F(GrpcTransportTest, CallToDownPeerFailsFastAndReconnectsAfterRestart) {
  const std::string address = b->address();
  b.reset();
  EXPECT_EQ(a->CodeOf("b", Vote("a")), kUnavailable);
  EXPECT_EQ(a->CodeOf("b", Vote("a")), kUnavailable);

  b.emplace(std::map<NodeId, std::string>{}, address);
  ASSERT_TRUE(b->Start().ok());
  std::thread server([&] {
    if (auto arrived = b->requests.Take()) arrived->reply(Granted());
  });
  absl::StatusCode code = kUnavailable;
  while (code == kUnavailable) code = a->CodeOf("b", Vote("a"));
  EXPECT_EQ(code, kOk);
  server.join();
}

// A restarted Kubernetes pod keeps its name and port, but gets a new IP address. In this test, the name also cannot be
// resolved for a while.
TEST(GrpcTransportNames, FindsPeerAtItsNewAddress) {
  std::atomic<const char*> where{"127.0.0.1"};
  std::atomic<bool> resolves{true};
  GrpcTransportConfig config{.listen_address = "127.0.0.1:0", .peers = {}};
  std::optional<Node> b;
  b.emplace();
  ASSERT_TRUE(b->Start().ok());
  const int port = b->transport.bound_port();
  config.peers = {{"b", absl::StrCat("host-b:", port)}};
  config.lookup = [&](const std::string&) -> absl::StatusOr<std::vector<std::string>> {
    if (!resolves) return absl::UnavailableError("no resolver");
    return std::vector<std::string>{where.load()};
  };
  GrpcTransport a(std::move(config));
  ASSERT_TRUE(a.Start([](const Request&, ReplyFn reply) { reply(absl::UnavailableError("")); }).ok());
  const auto found = [&] {
    BlockingQueue<absl::StatusCode> code;
    a.Call("b", Vote("a"), kLong, [&](const absl::StatusOr<Reply>& reply) { code.Put(reply.status().code()); });
    while (true) {
      if (const auto failed = code.Take(1ms)) return *failed == absl::StatusCode::kOk;
      if (b && b->requests.size() > 0) b->requests.Take()->reply(VoteReply{});
    }
  };
  while (!found()) continue;
  b.reset();
  resolves = false;
  EXPECT_FALSE(found());
  b.emplace(std::map<NodeId, std::string>{}, absl::StrCat("127.0.0.2:", port));
  ASSERT_TRUE(b->Start().ok());
  EXPECT_FALSE(found()) << "the new address is not known yet";
  where = "127.0.0.2";
  resolves = true;
  while (!found()) continue;
}

TEST_F(GrpcTransportTest, PortInUseReturnsErrorWithAddress) {
  Node second({}, b->address());
  const absl::Status status = second.Start();
  EXPECT_TRUE(absl::IsInvalidArgument(status)) << "this process has the port itself, so waiting would not help";
  EXPECT_THAT(std::string(status.message()), HasSubstr(b->address()));
  ExpectRoundTrip(Vote("a"), Granted());  // node b, which already listens on the port, is unaffected
}

TEST(GrpcTransportAddress, MissingPortIsInvalid) {
  for (const char* address : {"", "localhost", "localhost:"}) {
    Node node({}, address);
    EXPECT_EQ(node.Start().code(), absl::StatusCode::kInvalidArgument) << address;
  }
}

TEST(GrpcTransportAddress, EmptyHostMeansAllInterfacesOrLocalhost) {
  Node all({}, ":0");
  ASSERT_TRUE(all.Start().ok());
  Node caller({{"all", absl::StrCat(":", all.transport.bound_port())}});
  ASSERT_TRUE(caller.Start().ok());
  std::thread server([&] {
    if (auto arrived = all.requests.Take()) arrived->reply(Granted());
  });
  EXPECT_EQ(caller.CodeOf("all", Vote("a")), kOk);
  server.join();
}

TEST_F(GrpcTransportTest, UnansweredCallTimesOut) {
  CallB(Vote("a"), 50ms);
  EXPECT_EQ(NextCode(), kDeadlineExceeded);
  auto arrived = b->requests.Take();  // b has received the request, but has not replied yet
  arrived->reply(Granted());          // has no effect, because the call has already timed out
  ExpectRoundTrip(Vote("a", 2), Granted(2));
}

TEST_F(GrpcTransportTest, CallTimesOutIfHandlerDropsItsReplyFn) {
  CallB(Vote("a"), 200ms);
  b->requests.Take();  // b discards the request without replying to it
  EXPECT_EQ(NextCode(), kDeadlineExceeded);
}

// Simulates a suspended process: the kernel accepts connections on its port, but nobody responds.
TEST(GrpcTransportSilence, CallToUnresponsiveProcessTimesOut) {
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(address);
  ASSERT_EQ(bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(listen(listener, 8), 0);
  ASSERT_EQ(getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
  Node node({{"mute", Local(ntohs(address.sin_port))}});
  ASSERT_TRUE(node.Start().ok());
  EXPECT_EQ(node.CodeOf("mute", Vote("a"), 100ms), kDeadlineExceeded);
  close(listener);
}

TEST_F(GrpcTransportTest, StopCancelsEachOpenCallOnce) {
  for (int i = 0; i < 10; ++i) CallB(Vote("a"));
  ASSERT_TRUE(b->requests.Take());
  a->transport.Stop();
  ASSERT_EQ(answers.size(), 10u);  // all calls have completed before Stop returns
  for (int i = 0; i < 10; ++i) EXPECT_EQ(NextCode(), kCancelled);
  CallB(Vote("a"));
  EXPECT_EQ(NextCode(), kCancelled);
  a->transport.Stop();
  a.reset();
  EXPECT_EQ(answers.size(), 0u);
}

TEST_F(GrpcTransportTest, ReplyAfterStopHasNoEffect) {
  for (int i = 0; i < 3; ++i) CallB(Vote("a"));
  auto first = b->requests.Take(), second = b->requests.Take(), third = b->requests.Take();
  b->transport.Stop();
  for (int i = 0; i < 3; ++i) EXPECT_NE(NextCode(), kOk);
  first->reply(Granted());
  b.reset();
  second->reply(Granted());
  third.reset();
}

TEST_F(GrpcTransportTest, StopDuringRepliesCompletesAllCalls) {
  for (int i = 0; i < 200; ++i) CallB(Vote("a"));
  std::atomic<int> replied{0};
  std::thread replies([&] {
    while (auto arrived = b->requests.Take()) {
      if (std::get<VoteRequest>(arrived->request).term == Term{99}) return;
      arrived->reply(Granted());
      ++replied;
    }
  });
  ASSERT_TRUE(answers.Take());
  b->transport.Stop();
  for (int i = 1; i < 200; ++i) ASSERT_TRUE(answers.Take());
  b->requests.Put({Vote("end", 99), {}});
  replies.join();
  EXPECT_GT(replied, 0);
}

TEST_F(GrpcTransportTest, ConcurrentCallsGetTheirOwnReplies) {
  constexpr uint64_t kCallers = 4, kCalls = 200;
  std::atomic<uint64_t> right{0};
  BlockingQueue<absl::StatusCode> done;
  std::thread server([&] {
    for (uint64_t i = 0; i < kCallers * kCalls; ++i) {
      auto arrived = b->requests.Take();
      if (!arrived) return;
      arrived->reply(Granted(std::get<VoteRequest>(arrived->request).term.value));
    }
  });
  std::vector<std::thread> callers;
  for (uint64_t caller = 0; caller < kCallers; ++caller) {
    callers.emplace_back([&, caller] {
      for (uint64_t i = 0; i < kCalls; ++i) {
        const uint64_t term = caller * kCalls + i + 1;
        a->transport.Call("b", Vote("a", term), kLong, [&, term](absl::StatusOr<Reply> answer) {
          if (answer.ok() && *answer == Granted(term)) ++right;
          done.Put(answer.status().code());
        });
      }
    });
  }
  for (std::thread& caller : callers) caller.join();
  for (uint64_t i = 0; i < kCallers * kCalls; ++i) ASSERT_TRUE(done.Take());
  server.join();
  EXPECT_EQ(right, kCallers * kCalls);
}

// ---- Calls from generated code -------------------------------------------------------------------------------------

struct PlainStubTest : testing::Test {
  void SetUp() override {
    ASSERT_TRUE(transport
                    .Start([this](const Request& request, ReplyFn reply) {
                      seen.Put(request);
                      if (std::holds_alternative<VoteRequest>(request))
                        return reply(VoteReply{.term = {4}, .granted = true});
                      AppendReply appended;
                      appended.term = {4};
                      appended.conflict_index = {8};
                      reply(appended);
                    })
                    .ok());
    stub = pb::RaftService::NewStub(
        grpc::CreateChannel(Local(transport.bound_port()), grpc::InsecureChannelCredentials()));
    context.set_wait_for_ready(true);
  }

  BlockingQueue<Request> seen;
  GrpcTransport transport{{.listen_address = "127.0.0.1:0", .peers = {}}};
  std::unique_ptr<pb::RaftService::Stub> stub;
  grpc::ClientContext context;
};

// Sends the three calls of Figure 2 and the thesis, with only the fields that these have.
TEST_F(PlainStubTest, TheThreeUnaryRpcsAreServed) {
  pb::VoteRequest vote;
  vote.set_term(4);
  vote.set_candidate_id("b");
  vote.set_last_log_index(9);
  VoteRequest expected{.term = {4}, .candidate = "b", .last_log = {.term = {}, .index = {9}}};
  pb::VoteResponse granted;
  ASSERT_TRUE(stub->RequestVote(&context, vote, &granted).ok());
  EXPECT_EQ(granted.term(), 4u);
  EXPECT_TRUE(granted.vote_granted());
  EXPECT_EQ(*seen.Take(), Request(expected));

  grpc::ClientContext pre_vote;
  ASSERT_TRUE(stub->PreVote(&pre_vote, vote, &granted).ok());
  expected.pre_vote = true;
  EXPECT_EQ(*seen.Take(), Request(expected)) << "the PreVote method implies the flag";

  grpc::ClientContext append;
  pb::AppendEntriesResponse appended;
  ASSERT_TRUE(stub->AppendEntries(&append, pb::AppendEntriesRequest(), &appended).ok());
  EXPECT_FALSE(appended.success());
  EXPECT_EQ(appended.conflict_index(), 8u);
  EXPECT_EQ(*seen.Take(), Request(AppendRequest{}));
}

// By default, Protobuf logs an error for each text that is not valid UTF-8. An attacker could fill the disk with such
// messages.
TEST_F(PlainStubTest, InvalidUtf8IsRejectedAndReportedToTheProgramInsteadOfStandardError) {
  std::atomic<int> errors = 0;
  const GrpcLogRedirection redirection([&](const std::string&, const std::string&) { ++errors; });
  pb::VoteRequest request;
  request.set_candidate_id("\xFF");
  pb::VoteResponse response;
  testing::internal::CaptureStderr();
  const grpc::Status status = stub->RequestVote(&context, request, &response);
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
  EXPECT_GT(errors, 0);
  EXPECT_EQ(status.error_code(), grpc::StatusCode::INVALID_ARGUMENT);
}

TEST_F(PlainStubTest, MalformedRequestIsRejectedAndNotHandled) {
  pb::AppendEntriesRequest request;
  request.add_entries()->set_index(2);
  pb::AppendEntriesResponse response;
  const grpc::Status status = stub->AppendEntries(&context, request, &response);
  EXPECT_EQ(status.error_code(), grpc::StatusCode::INVALID_ARGUMENT);
  EXPECT_THAT(status.error_message(), HasSubstr("entries[0].index"));
  EXPECT_EQ(seen.size(), 0u);
}

TEST_F(PlainStubTest, CompressedRequestIsRejected) {
  pb::AppendEntriesRequest request;
  request.set_leader_id(std::string(100'000, 'a'));
  pb::AppendEntriesResponse response;
  context.set_compression_algorithm(GRPC_COMPRESS_GZIP);
  EXPECT_FALSE(stub->AppendEntries(&context, request, &response).ok());
  EXPECT_EQ(seen.size(), 0u);
}

TEST_F(PlainStubTest, RequestWithTooManyFieldsIsRejectedBeforeItIsParsed) {
  pb::ReplicateRequest request;
  for (int i = 0; i <= kMaxRequestFields; ++i) request.mutable_append()->add_entries();
  pb::AppendEntriesResponse unary;
  EXPECT_EQ(stub->AppendEntries(&context, request.append(), &unary).error_code(), grpc::StatusCode::RESOURCE_EXHAUSTED);

  grpc::ClientContext stream_context;
  const auto stream = stub->Replicate(&stream_context);
  pb::ReplicateResponse response;
  ASSERT_TRUE(stream->Write(request) && stream->Read(&response));
  EXPECT_EQ(response.error().code(), static_cast<uint32_t>(grpc::StatusCode::RESOURCE_EXHAUSTED));
  EXPECT_FALSE(stream->Read(&response));
}

}  // namespace
}  // namespace raftly
