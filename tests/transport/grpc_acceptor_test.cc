// Tests the limits on connections to the gRPC port that do not come from a member.
#include "transport/grpc/grpc_acceptor.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "tests/support/idle_connections.h"
#include "tests/transport/inbox.h"
#include "transport/grpc/grpc_transport.h"

namespace raftly {
namespace {

class PeerPort : public ::testing::Test {
 protected:
  static constexpr std::chrono::milliseconds kLong = std::chrono::minutes(1);
  static constexpr std::chrono::milliseconds kForever = std::chrono::hours(1);

  // Starts a server that imitates a node. The sender "member" is told the voters, the sender "removed" everything else
  // that a node says about membership, and the sender "stranger" gets an error.
  absl::Status Start(const GrpcAcceptorConfig& limits, const std::string& host = "127.0.0.1") {
    server_ = std::make_unique<GrpcTransport>(
        GrpcTransportConfig{.listen_address = host + ":0", .peers = {}, .acceptor = limits});
    return server_->Start([](const Request& request, ReplyFn reply) {
      MembershipStatus answer{.excluded_at = {5}, .has_cluster = true, .refusal = "why"};
      if (SenderOf(request) == "member") answer = {.voters = {"member"}};
      if (SenderOf(request) == "stranger") return reply(absl::FailedPreconditionError("not a member"));
      reply(ReplyWith(request, answer));
    });
  }
  void Connect(const std::string& host = "127.0.0.1") {
    client_ = std::make_unique<GrpcTransport>(
        GrpcTransportConfig{.listen_address = "127.0.0.1:0", .peers = {{"server", absl::StrCat(host, ":", port())}}});
    ASSERT_TRUE(client_->Start([](const Request&, ReplyFn) {}).ok());
  }
  absl::Status PreVote(const NodeId& from) {
    return Send(VoteRequest{.term = {1}, .candidate = from, .pre_vote = true});
  }
  // Sends a request, and retries until the server answers. If the server accepts the request, that authenticates only
  // one of the client's two connections: the one that carried the request.
  absl::Status Send(const Request& request) {
    absl::Status status;
    EXPECT_TRUE(Await([&] {
      client_->Call("server", request, kLong,
                    [this](const absl::StatusOr<Reply>& reply) { answers_.Put(reply.status()); });
      status = answers_.Take().value_or(absl::UnknownError("no answer"));
      return !absl::IsUnavailable(status);
    }));
    return status;
  }
  template <class Condition>
  static bool Await(Condition condition) {
    for (const Time end = SteadyNow() + kLong; SteadyNow() < end; poll(nullptr, 0, 5)) {
      if (condition()) return true;
    }
    return false;
  }
  bool AwaitUnauthenticated(size_t count) {
    return Await([&] { return server_->acceptor_status().unauthenticated == count; });
  }
  int port() const { return server_->bound_port(); }

  BlockingQueue<absl::Status> answers_;
  std::unique_ptr<GrpcTransport> server_;
  std::unique_ptr<GrpcTransport> client_;
};

TEST_F(PeerPort, OnlyAnAcceptedMessageAuthenticatesAConnection) {
  const std::pair<std::string, std::string> kListenAndConnect[] = {
      {"127.0.0.1", "127.0.0.1"}, {"", "127.0.0.1"}, {"localhost", "127.0.0.1"}, {"[::1]", "[::1]"}};
  for (const auto& [own, dialed] : kListenAndConnect) {
    SCOPED_TRACE(own);
    const absl::Status started = Start({.timeout = kForever}, own);
    if (!started.ok() && own == "[::1]") continue;  // this machine has no IPv6
    ASSERT_TRUE(started.ok()) << started;
    Connect(dialed);
    EXPECT_FALSE(PreVote("stranger").ok());
    EXPECT_TRUE(PreVote("removed").ok());
    ASSERT_TRUE(AwaitUnauthenticated(2));
    EXPECT_TRUE(PreVote("member").ok());
    ASSERT_TRUE(AwaitUnauthenticated(1));
  }
}

TEST_F(PeerPort, IdentifyAuthenticatesOnlyAMember) {
  ASSERT_TRUE(Start({.timeout = kForever}).ok());
  Connect();
  EXPECT_FALSE(Send(IdentifyRequest{.from = "stranger"}).ok());
  EXPECT_TRUE(Send(IdentifyRequest{.from = "removed"}).ok());
  ASSERT_TRUE(AwaitUnauthenticated(2));
  EXPECT_TRUE(Send(IdentifyRequest{.from = "member"}).ok());
  ASSERT_TRUE(AwaitUnauthenticated(1));
}

TEST_F(PeerPort, HostWithTheMostConnectionsLosesItsOldest) {
  ASSERT_TRUE(Start({.max_unauthenticated = 8, .timeout = kForever}).ok());
  const test::IdleConnections modest(port(), 1);
  const test::IdleConnections flood(port(), 50, "", "127.0.0.2");
  for (size_t i = 0; i < 43; ++i) ASSERT_TRUE(flood.IsClosed(i, kLong)) << i;
  for (size_t i = 43; i < 50; ++i) EXPECT_FALSE(flood.IsClosed(i)) << i;
  EXPECT_FALSE(modest.IsClosed(0));
  EXPECT_EQ(server_->acceptor_status().evicted, 43u);
  Connect();
  EXPECT_TRUE(PreVote("member").ok());
}

TEST_F(PeerPort, SilentConnectionIsClosedBeforeAndAfterItsHandshake) {
  ASSERT_TRUE(Start({.timeout = std::chrono::milliseconds(200)}).ok());
  EXPECT_TRUE(test::IdleConnections(port(), 1).IsClosed(0, kLong));
  EXPECT_TRUE(test::IdleConnections(port(), 1, test::kHttp2Greeting).IsClosed(0, kLong));
}

TEST_F(PeerPort, PeerReconnectsAfterItsConnectionsReachedTheMaximumAge) {
  ASSERT_TRUE(Start({.timeout = kForever, .max_age = std::chrono::milliseconds(500)}).ok());
  Connect();
  EXPECT_TRUE(PreVote("removed").ok());
  ASSERT_TRUE(AwaitUnauthenticated(0));
  EXPECT_TRUE(PreVote("member").ok());
}

TEST_F(PeerPort, ConnectionThatSendsTooMuchIsClosed) {
  ASSERT_TRUE(Start({.timeout = kForever, .max_age = kForever}).ok());
  const test::IdleConnections modest(port(), 1, test::kHttp2Greeting);
  const test::IdleConnections flood(port(), 1, test::kHttp2Greeting);
  // HTTP/2 ignores frames of an unknown type. This one has 16 KiB.
  const std::string frame = std::string("\0\x40\0\x7f\0\0\0\0\0", 9) + std::string(16 << 10, 'x');
  int mebibytes = 0;
  ASSERT_TRUE(Await([&] {
    for (int i = 0; i < 64; ++i) flood.Send(0, frame);
    ++mebibytes;
    return flood.IsClosed(0);
  }));
  EXPECT_GE(mebibytes, 64);
  EXPECT_FALSE(modest.IsClosed(0));
}

// The idle timeout must not close an unauthenticated connection that is still sending. It may belong to a cluster
// member whose first message is crossing a slow link.
TEST_F(PeerPort, ConnectionThatKeepsSendingOutlivesTheTimeout) {
  ASSERT_TRUE(Start({.timeout = std::chrono::seconds(1)}).ok());
  const std::string_view window_update("\0\0\4\10\0\0\0\0\0\0\0\0\1", 13);
  // Open two connections and keep sending on one. The server must close only the other one. Retry on failure, because
  // a long pause of this thread interrupts the sending, and the server then closes both.
  EXPECT_TRUE(Await([&] {
    const test::IdleConnections sender(port(), 1, test::kHttp2Greeting);
    const test::IdleConnections silent(port(), 1, test::kHttp2Greeting);
    Await([&] {
      sender.Send(0, window_update);
      return silent.IsClosed(0);
    });
    return !sender.IsClosed(0);
  }));
}

}  // namespace
}  // namespace raftly
