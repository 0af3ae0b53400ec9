// Tests GrpcTransport's control and data connections to a peer, over a link that is slow, stalled or dead.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "bench/link/slow_link.h"
#include "tests/transport/inbox.h"
#include "tests/transport/requests.h"
#include "transport/grpc/grpc_transport.h"

namespace raftly {
namespace {

constexpr Duration kLong = 60s;
constexpr auto kAborted = absl::StatusCode::kAborted;

Request Heartbeat() { return Append("a"); }
Request EntryOf(size_t bytes) {
  // Raft assumes that entries with the same index and term are identical. This function always uses index 1, so give
  // each size its own term.
  const Term term{bytes};
  return AppendRequest{
      .term = term, .leader = "a", .entries = {{.index = {1}, .term = term, .data = Bytes(std::string(bytes, 'x'))}}};
}
Request Chunk(uint64_t offset, size_t bytes) {
  return InstallSnapshotRequest{.term = {1}, .leader = "a", .offset = offset, .data = Bytes(std::string(bytes, 'x'))};
}
Request Forward(size_t bytes = 1) {
  return ForwardRequest{.from = "a", .commands = {{.data = std::string(bytes, 'x')}}};
}

bool Eventually(const std::function<bool()>& condition) {
  const Time deadline = SteadyNow() + kLong;
  while (!condition()) {
    if (SteadyNow() > deadline) return false;
    std::this_thread::yield();
  }
  return true;
}

// Node a reaches node b through a SlowLink.
class GrpcLinkTest : public testing::Test {
 protected:
  struct Arrived {
    Request request;
    ReplyFn reply;
  };

  void Start(SlowLink::Options options = {}, const std::string& host = "127.0.0.1") {
    ASSERT_TRUE(b_.Start([this](Request request, ReplyFn reply) {
                    before_arrival_(request);
                    arrived_.Put({std::move(request), std::move(reply)});
                  }).ok());
    options.target_port = b_.bound_port();
    port_ = link_.emplace(options).Start().value();
    config_.peers = {{"b", host + ":" + std::to_string(port_)}};
    ASSERT_TRUE(a_.emplace(config_).Start([](const Request&, ReplyFn) {}).ok());
  }
  // Close the link first. Otherwise, stopping the transports would block on writes that are stuck in the link.
  void TearDown() override { link_.reset(); }
  // Sends a request whose result does not matter.
  void Send(const Request& request) {
    a_->Call("b", request, kLong, [](const absl::StatusOr<Reply>&) {});
  }
  void Call(const Request& request, Duration timeout = kLong) {
    a_->Call("b", request, timeout, [this](const absl::StatusOr<Reply>& reply) { codes_.Put(reply.status().code()); });
  }
  // Sends an append from node a to node b and returns the call's status. If the append arrives, b replies with success.
  absl::StatusCode RoundTrip(const Request& append) {
    Call(append);
    while (true) {
      if (const auto code = codes_.Take(1ms)) return *code;
      if (arrived_.size() > 0) arrived_.Take()->reply(Appended(true));
    }
  }
  // Stalls the connection that carries log entries: the test's proxy stops reading from it, and a huge message fills
  // all its buffers. Heartbeats still get through, because their own connection is opened later.
  void StallDataConnection() {
    ASSERT_EQ(RoundTrip(EntryOf(1)), kOk);
    link_->Freeze(SlowLink::kToTarget);
    Send(EntryOf(32 << 20));
  }

  GrpcTransportConfig config_{.listen_address = "127.0.0.1:0"};
  std::function<void(const Request&)> before_arrival_ = [](const Request&) {};
  BlockingQueue<Arrived> arrived_;
  BlockingQueue<absl::StatusCode> codes_;
  GrpcTransport b_{config_};
  std::optional<SlowLink> link_;
  int port_ = 0;
  std::optional<GrpcTransport> a_;
};

TEST_F(GrpcLinkTest, HeartbeatsAndVotesPassStalledEntries) {
  Start();
  StallDataConnection();
  EXPECT_EQ(RoundTrip(Heartbeat()), kOk);
  Send(Vote("a"));
  EXPECT_EQ(arrived_.Take().value().request, Vote("a"));
}

TEST_F(GrpcLinkTest, HeartbeatOpensTheDataConnectionInAdvance) {
  Start();
  EXPECT_EQ(RoundTrip(Heartbeat()), kOk);
  EXPECT_TRUE(Eventually([&] { return link_->accepted() >= 2; }));
}

TEST_F(GrpcLinkTest, HeartbeatsAloneSufficeToDetectADeadLeader) {
  b_.OnPeerFailureSuspected([this](const NodeId&) { codes_.Put(kUnavailable); });
  Start();
  b_.SetPeers({{"a", ":" + std::to_string(a_->bound_port())}});
  ASSERT_EQ(RoundTrip(Heartbeat()), kOk);
  // When `b` loses its connection from `a`, it probes the port of `a`, and reports a failure only if that port is
  // closed. While `a` shuts down, its connection may close before its port does. Freeze the link, so that `b` sees the
  // disconnect only after `a` is completely gone.
  link_->Freeze(SlowLink::kToTarget);
  a_.reset();
  link_.reset();
  EXPECT_EQ(codes_.Take(), kUnavailable);
}

TEST_F(GrpcLinkTest, LargeAndEmptyChunksInFlightArriveInOrder) {
  Start();
  const auto chunk = [](uint64_t i) { return Chunk(i, i % 2 == 0 ? 1 << 20 : 0); };
  for (uint64_t i = 0; i < 20; ++i) Send(chunk(i));
  for (uint64_t i = 0; i < 20; ++i) ASSERT_TRUE(arrived_.Take().value().request == chunk(i)) << i;
}

// A request must wait for the handler of the previous request, even if that handler runs on another thread.
// To set this up, the test leaves 256 requests unanswered, which pauses the receiver. Replying to one of them resumes
// the receiver, so the handler of request 257 runs on the test's thread. Request 258 must wait for that handler.
TEST_F(GrpcLinkTest, RequestIsNotOvertakenWhileAnotherThreadHandlesIt) {
  constexpr uint64_t kLimit = 256;
  std::vector<Arrived> held;
  before_arrival_ = [&](const Request& request) {
    if (request != Chunk(kLimit, 0)) return;
    // Finish two earlier requests, so that the receiver is below its limit of unanswered requests. Then only this
    // running handler can hold back the next request.
    held[1].reply(InstallSnapshotReply{});
    held[2].reply = nullptr;
    EXPECT_FALSE(arrived_.Take(50ms));
  };
  Start();
  for (uint64_t i = 0; i < kLimit + 2; ++i) Send(Chunk(i, 0));
  for (uint64_t i = 0; i < kLimit; ++i) held.push_back(arrived_.Take().value());
  ASSERT_FALSE(arrived_.Take(50ms));
  held[0].reply(InstallSnapshotReply{});
  EXPECT_TRUE(Eventually([&] { return arrived_.size() == 2; }));
}

// A new connection must not have to wait for HTTP/2 flow control. At 20 MiB/s and a round trip of 100 ms, a node sends
// 2 MiB before the receiver can grant it more. So the initial window must be larger than that.
TEST_F(GrpcLinkTest, NewConnectionCarries3MiBWithoutWindowUpdate) {
  Start();
  ASSERT_EQ(RoundTrip(EntryOf(1)), kOk);
  link_->Freeze(SlowLink::kFromTarget);
  for (int i = 0; i < 48; ++i) Send(EntryOf(64 << 10));
  for (int i = 0; i < 48; ++i) ASSERT_TRUE(arrived_.Take()) << i;
}

TEST_F(GrpcLinkTest, KeepaliveToleratesLargestEntryAt100KiBPerSecond) {
  Start({.bytes_per_second = 100 << 10});
  ASSERT_EQ(RoundTrip(Heartbeat()), kOk);
  EXPECT_EQ(RoundTrip(EntryOf(3 << 20)), kOk);
}

TEST_F(GrpcLinkTest, SilentDataConnectionIsReplaced) {
  config_.max_data_silence = 1s;
  Start();
  ASSERT_EQ(RoundTrip(EntryOf(1)), kOk);
  link_->Freeze(SlowLink::kToTarget);
  link_->Freeze(SlowLink::kFromTarget);
  EXPECT_EQ(RoundTrip(EntryOf(1)), kUnavailable);
  EXPECT_TRUE(Eventually([&] { return RoundTrip(EntryOf(1)) == kOk; }));
}

// TCP_USER_TIMEOUT makes the kernel close a connection during a partition. This test only checks that the option is
// set, because it cannot cause a real partition on the loopback interface.
TEST_F(GrpcLinkTest, BothConnectionsHaveAShortTcpUserTimeout) {
  Start();
  ASSERT_EQ(RoundTrip(Heartbeat()), kOk);
  ASSERT_EQ(RoundTrip(EntryOf(1)), kOk);
  std::set<int> timeouts_ms;
  for (int fd = 0; fd < 1024; ++fd) {
    sockaddr_in6 peer{};  // also works for IPv4, because sockaddr_in stores the port at the same offset
    socklen_t size = sizeof peer;
    if (getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &size) != 0 || ntohs(peer.sin6_port) != port_) continue;
    int timeout_ms = 0;
    size = sizeof timeout_ms;
    if (getsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, &size) == 0) timeouts_ms.insert(timeout_ms);
  }
  EXPECT_EQ(timeouts_ms, (std::set{2000, 3000}));
}

TEST_F(GrpcLinkTest, ConnectionsCloseWhenTheNameResolvesToAnotherAddress) {
  const auto address = std::make_shared<std::atomic<const char*>>("127.0.0.1");
  config_.lookup = [address](const std::string&) { return std::vector<std::string>{address->load()}; };
  Start({}, "host-b");
  ASSERT_TRUE(Eventually([&] { return RoundTrip(Heartbeat()) == kOk && RoundTrip(EntryOf(1)) == kOk; }));
  *address = "127.0.0.2";
  Call(Vote("a"), 1ms);  // this call times out, which makes the transport resolve the host name again
  EXPECT_TRUE(Eventually([&] { return link_->closed() == link_->accepted(); }));
}

TEST_F(GrpcLinkTest, ForwardRequestThatDoesNotFitIntoTheQueueIsAborted) {
  Start();
  Call(Forward(65 << 20));  // a request of 65 MiB does not fit into the stream's send queue
  EXPECT_EQ(codes_.Take(0s), kAborted);
}

TEST_F(GrpcLinkTest, ForwardRequestThatExpiresInTheQueueIsAborted) {
  Start();
  StallDataConnection();
  Call(Forward(), 20ms);
  EXPECT_EQ(codes_.Take(), kAborted);
}

TEST_F(GrpcLinkTest, ForwardRequestToAnUnresolvedNameIsAborted) {
  config_.lookup = [](const std::string&) { return absl::UnavailableError("no such host"); };
  Start({}, "host-b");
  Call(Forward());
  EXPECT_EQ(codes_.Take(), kAborted);
}

}  // namespace
}  // namespace raftly
