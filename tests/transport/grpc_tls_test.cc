// Tests mutual TLS between nodes (docs/security.md).
#include <fcntl.h>
#include <gmock/gmock.h>

#include <chrono>
#include <optional>

#include "absl/strings/str_cat.h"
#include "base/net/listener.h"
#include "tests/server/http/tls_client.h"
#include "tests/support/certificates.h"
#include "tests/transport/inbox.h"
#include "transport/grpc/grpc_credentials.h"
#include "transport/grpc/grpc_transport.h"

namespace raftly {
namespace {

using test::Authority;
using test::Signed;
using testing::HasSubstr;

constexpr Duration kTlsTimeout = std::chrono::seconds(60);

std::shared_ptr<PeerCredentials> Credentials(const Authority& trusted, const Signed& own) {
  return *PeerCredentials::Create({own.certificate, own.key, trusted.certificate()});
}

// A node that grants every vote. It records messages whose sender does not match the certificate of the connection.
struct Voter {
  explicit Voter(std::shared_ptr<PeerCredentials> credentials, std::map<NodeId, std::string> peers = {})
      : transport({.listen_address = "127.0.0.1:0",
                   .peers = std::move(peers),
                   .credentials = std::move(credentials),
                   .on_identity_mismatch = [this](const NodeId& claimed, const std::string& why) {
                     rejected.Put({claimed, why});
                   }}) {
    EXPECT_TRUE(transport
                    .Start([](Request request, ReplyFn reply) {
                      const auto* vote = std::get_if<VoteRequest>(&request);
                      reply(vote != nullptr ? absl::StatusOr<Reply>(VoteReply{.term = {1}, .granted = true})
                                            : absl::StatusOr<Reply>(AppendReply{}));
                    })
                    .ok());
  }
  std::string address() const { return absl::StrCat("127.0.0.1:", transport.bound_port()); }
  absl::Status Ask(const NodeId& to, Request request) {
    BlockingQueue<absl::Status> answer;
    transport.Call(to, std::move(request), kTlsTimeout,
                   [&](const absl::StatusOr<Reply>& reply) { answer.Put(reply.status()); });
    return answer.Take().value_or(absl::UnknownError("no answer"));
  }

  BlockingQueue<std::pair<NodeId, std::string>> rejected;
  GrpcTransport transport;
};

Request VoteOf(const NodeId& candidate) { return VoteRequest{.term = {1}, .candidate = candidate}; }
Request AppendOf(const NodeId& leader) {
  AppendRequest append;
  append.term = {1};
  append.leader = leader;
  return append;
}

struct GrpcTls : testing::Test {
  const Authority authority{"ours"};
  const Authority foreign{"another"};
  // The node "b", with a valid certificate.
  Voter b{Credentials(authority, authority.Sign({.names = "URI:raftly:b"}))};

  // Starts the node "a" with these credentials, sends a request from it to b, and returns the result.
  absl::Status FromB(std::shared_ptr<PeerCredentials> own, Request request = VoteOf("a")) const {
    Voter a(std::move(own), {{"b", b.address()}});
    return a.Ask("b", std::move(request));
  }
};

TEST_F(GrpcTls, AcceptsNodeIdAsUri) {
  EXPECT_TRUE(FromB(Credentials(authority, authority.Sign({.names = "URI:raftly:a"}))).ok());
  EXPECT_TRUE(FromB(Credentials(authority, authority.Sign({.names = "DNS:x,URI:raftly:a"})), AppendOf("a")).ok());
}

TEST_F(GrpcTls, RejectsMissingForeignAndExpiredCertificates) {
  EXPECT_EQ(FromB(nullptr).code(), absl::StatusCode::kUnavailable);
  EXPECT_EQ(FromB(Credentials(authority, foreign.Sign({.names = "URI:raftly:a"}))).code(),
            absl::StatusCode::kUnavailable);
  const Authority::Options expired{.names = "URI:raftly:a", .valid_from = -7200, .valid_until = -3600};
  EXPECT_EQ(FromB(Credentials(authority, authority.Sign(expired))).code(), absl::StatusCode::kUnavailable);
}

TEST_F(GrpcTls, RejectsMessageFromAnotherNodeId) {
  for (const Request& request : {VoteOf("c"), AppendOf("c"), Request(JoinRequest{.from = "c"})}) {
    const absl::Status status =
        FromB(Credentials(authority, authority.Sign({.names = "URI:raftly:a,URI:other:c"})), request);
    EXPECT_EQ(status.code(), absl::StatusCode::kPermissionDenied);
    EXPECT_THAT(std::string(status.message()), HasSubstr("from c"));
    EXPECT_THAT(std::string(status.message()), HasSubstr("names raftly:a"));
    const auto rejected = b.rejected.Take();
    ASSERT_TRUE(rejected);
    EXPECT_EQ(rejected->first, "c");
  }
}

TEST_F(GrpcTls, OnlyASingleRaftlyUriIdentifiesANode) {
  for (const char* names :
       {"DNS:a", "URI:raftly:a,URI:raftly:c", "DNS:*", "DNS:a.example", "URI:raftly:ab", "URI:a", "email:a"}) {
    const absl::Status status =
        FromB(Credentials(authority, authority.Sign({.names = names, .common_name = "a"})), VoteOf("a"));
    EXPECT_EQ(status.code(), absl::StatusCode::kPermissionDenied) << names;
  }
}

TEST_F(GrpcTls, ClientRejectsServerWithAnotherNodeId) {
  const auto own = Credentials(authority, authority.Sign({.names = "URI:raftly:a"}));
  Voter a(own, {{"c", b.address()}});
  const absl::Status status = a.Ask("c", VoteOf("a"));
  EXPECT_EQ(status.code(), absl::StatusCode::kUnavailable);
  EXPECT_THAT(std::string(status.message()), HasSubstr("names raftly:b; it needs the URI raftly:c"));

  Voter trusting_another(Credentials(foreign, authority.Sign({.names = "URI:raftly:a"})), {{"b", b.address()}});
  EXPECT_EQ(trusting_another.Ask("b", VoteOf("a")).code(), absl::StatusCode::kUnavailable);
}

TEST_F(GrpcTls, ReplacedCertificatesApplyToNewConnectionsOnly) {
  const auto own = Credentials(authority, authority.Sign({.names = "URI:raftly:a"}));
  Voter a(own, {{"b", b.address()}});
  ASSERT_TRUE(a.Ask("b", AppendOf("a")).ok());
  // Switch node a to a certificate that node b does not trust. The open stream must keep working, but b must reject new
  // connections.
  const Signed strange = foreign.Sign({.names = "URI:raftly:a"});
  ASSERT_TRUE(own->Replace({strange.certificate, strange.key, authority.certificate()}).ok());
  absl::Status as_new;
  for (int i = 0; i < 1000 && as_new.ok(); ++i) {
    EXPECT_TRUE(a.Ask("b", AppendOf("a")).ok());
    Voter fresh(own, {{"b", b.address()}});
    as_new = fresh.Ask("b", VoteOf("a"));
  }
  EXPECT_EQ(as_new.code(), absl::StatusCode::kUnavailable);
  EXPECT_TRUE(a.Ask("b", AppendOf("a")).ok());
}

TEST_F(GrpcTls, ServerRejectsOldTlsVersions) {
  const Signed own = authority.Sign({.names = "URI:raftly:a"});
  for (const int version : {TLS1_VERSION, TLS1_1_VERSION, TLS1_2_VERSION}) {
    const test::TlsClient client(b.transport.bound_port(), {.own = own, .max_version = version, .protocols = "\2h2"});
    EXPECT_EQ(client.agreed(), version == TLS1_2_VERSION) << version;
    EXPECT_NE(client.rejection(), SSL_R_NO_PROTOCOLS_AVAILABLE) << "the server must reject the version, not the client";
  }
}

TEST_F(GrpcTls, ClientDoesNotOfferOldTlsVersions) {
  const int listener = BindTo("127.0.0.1", 0).value();
  ASSERT_TRUE(Listen(listener, "127.0.0.1").ok());
  fcntl(listener, F_SETFL, 0);  // blocking
  Voter a(Credentials(authority, authority.Sign({.names = "URI:raftly:a"})),
          {{"old", absl::StrCat("127.0.0.1:", raftly::LocalAddress(listener).port)}});
  a.transport.Call("old", VoteOf("a"), kTlsTimeout, [](const absl::StatusOr<Reply>&) {});
  SSL_CTX* const context = SSL_CTX_new(TLS_server_method());
  SSL_CTX_set_security_level(context, 0);
  SSL_CTX_set_min_proto_version(context, TLS1_VERSION);
  SSL_CTX_set_max_proto_version(context, TLS1_1_VERSION);
  SSL* const server = SSL_new(context);
  const int fd = accept(listener, nullptr, nullptr);
  SSL_set_fd(server, fd);
  ERR_clear_error();
  EXPECT_LE(SSL_accept(server), 0);
  EXPECT_EQ(ERR_GET_REASON(ERR_peek_error()), SSL_R_UNSUPPORTED_PROTOCOL);
  SSL_free(server);
  SSL_CTX_free(context);
  close(fd);
  close(listener);
}

}  // namespace
}  // namespace raftly
