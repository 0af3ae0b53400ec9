// Tests TLS between the nodes of a cluster (docs/security.md).
#include <gmock/gmock.h>

#include <csignal>
#include <future>
#include <sstream>

#include "tests/cluster/support/certificate_files.h"
#include "tests/cluster/support/test_cluster.h"
#include "tests/cluster/support/token_files.h"
#include "tests/support/every_request.h"
#include "transport/grpc/grpc_credentials.h"
#include "transport/grpc/grpc_transport.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;

class PeerTls : public ::testing::Test {
 protected:
  void SetUp() override {
    for (int node = 1; node <= 3; ++node) Renew(node);
  }
  void Renew(int node) {
    files_.Write(cluster_.Name(node), files_.ours.Sign({.names = CertificateFiles::NamesOf(cluster_.Name(node))}));
  }
  void Start(int node) { cluster_.Start(node, files_.PeerFlags(cluster_.Name(node))); }
  void StartTwo() {
    Start(1);
    Start(2);
    ASSERT_TRUE(cluster_.WaitForLeader()) << cluster_.ErrorOutput(1);
    ASSERT_EQ(cluster_.Put(1, "k", "v").status, 200);
  }
  // Expects that node 3 receives no entries from nodes 1 and 2, and that these two still accept writes.
  void ExpectThirdLeftOut() {
    ASSERT_TRUE(Eventually([&] { return cluster_.Status(3).status == 200; }));
    ASSERT_TRUE(Eventually([&] {
      return cluster_.ErrorOutput(3).find("call to a peer failed") != std::string::npos ||
             cluster_.ErrorOutput(3).find("peer rejected this node") != std::string::npos;
    })) << cluster_.ErrorOutput(3);
    EXPECT_EQ(cluster_.Put(1, "k", "w").status, 200);
    EXPECT_EQ(cluster_.GetStale(3, "k").status, 503);
    EXPECT_EQ(cluster_.Status(3).Field("last_applied"), "0");
  }
  bool WaitForLogLine(int node, const std::string& text) const {
    return Eventually([&] { return cluster_.ErrorOutput(node).find(text) != std::string::npos; });
  }
  // Sends every type of request to `node`, with a valid certificate for `sender`. Returns how many were accepted.
  int CountAcceptedRequests(const NodeId& sender, int node, const std::string& cluster_id) {
    return CountAccepted(EveryRequestFrom(sender, {.cluster_id = cluster_id}), sender, node);
  }
  int CountAccepted(const std::vector<Request>& requests, const NodeId& sender, int node) {
    const Signed own = files_.ours.Sign({.names = CertificateFiles::NamesOf(sender)});
    GrpcTransport transport(
        {.listen_address = "127.0.0.1:0",
         .peers = {{cluster_.Name(node), Local(cluster_.grpc_port(node))}},
         .credentials = *PeerCredentials::Create({own.certificate, own.key, files_.ours.certificate()})});
    EXPECT_TRUE(transport.Start([](Request&&, ReplyFn&&) {}).ok());
    int accepted = 0;
    for (const Request& request : requests) {
      absl::StatusOr<Reply> reply;
      // Repeat the request until the node itself answers it, so that a network error does not pass for a rejection.
      EXPECT_TRUE(Eventually([&] {
        std::promise<absl::StatusOr<Reply>> promise;
        auto answer = promise.get_future();
        transport.Call(
            cluster_.Name(node), request, kTimeout,
            [done = std::move(promise)](absl::StatusOr<Reply> result) mutable { done.set_value(std::move(result)); });
        reply = answer.get();
        return reply.ok() || absl::IsFailedPrecondition(reply.status()) ||
               reply.status().message().find("join request") != std::string::npos;
      })) << reply.status();
      EXPECT_TRUE(cluster_id_.empty() || reply.status().message().find(cluster_id_) == std::string::npos)
          << reply.status();
      accepted += reply.ok() && !IsExclusionNotice(*reply);
    }
    return accepted;
  }
  void StartThree() {
    StartTwo();
    Start(3);
    EXPECT_TRUE(cluster_.WaitForMembers() && cluster_.WaitForAgreement());
    cluster_id_ = cluster_.Ask(1, "GET", "/api/cluster/members").Field("cluster_id");
    EXPECT_EQ(cluster_id_.size(), 32u);
  }

  CertificateFiles files_;
  TestCluster cluster_{3};
  std::string cluster_id_;
};

TEST_F(PeerTls, ClusterElectsLeaderAndReplicatesOverTls) {
  StartTwo();
  Start(3);
  ASSERT_TRUE(cluster_.WaitForAgreement()) << cluster_.ErrorOutput(3);
  EXPECT_EQ(cluster_.GetStale(3, "k").Field("value"), "v");
  // Forwarding a write from a follower and replacing a dead leader must also work over TLS.
  const int leader = *cluster_.Leader();
  EXPECT_EQ(cluster_.Put(leader % 3 + 1, "k", "w").status, 200);
  cluster_.Kill(leader);
  // Repeat the write: the first one may fail with an unknown outcome, if it was forwarded to the dead leader.
  EXPECT_TRUE(Eventually([&] { return cluster_.Put(leader % 3 + 1, "k", "x").status == 200; }));
}

TEST_F(PeerTls, CertificateOfANonMemberGetsNothing) {
  StartThree();
  for (int node = 1; node <= 3; ++node) EXPECT_EQ(CountAcceptedRequests("shop", node, cluster_id_), 0);
  EXPECT_EQ(cluster_.Get(1, "forged").status, 404);

  std::vector<Request> write = EveryRequestFrom("node3", {.cluster_id = cluster_id_});
  std::erase_if(write, [](const Request& request) { return !std::holds_alternative<ForwardRequest>(request); });
  EXPECT_TRUE(Eventually([&] {
    const int leader = cluster_.Leader().value_or(1);
    std::get<ForwardRequest>(write[0]).from = cluster_.Name(leader % 3 + 1);
    CountAccepted(write, cluster_.Name(leader % 3 + 1), leader);
    return cluster_.Get(1, "forged").status == 200;
  })) << "the same write must succeed for a member";
  EXPECT_GT(CountAcceptedRequests("node3", 1, cluster_id_), 0) << "the same requests must succeed for a member";
}

TEST_F(PeerTls, ErrorsOfGrpcReachTheLogButCannotFloodIt) {
  Start(1);
  ASSERT_TRUE(Eventually([&] { return cluster_.Status(1).status == 200; }));
  const Signed own = files_.ours.Sign({.names = CertificateFiles::NamesOf("node2")});
  GrpcTransport transport(
      {.listen_address = "127.0.0.1:0",
       .peers = {{"node1", Local(cluster_.grpc_port(1))}},
       .credentials = *PeerCredentials::Create({own.certificate, own.key, files_.ours.certificate()})});
  ASSERT_TRUE(transport.Start([](Request&&, ReplyFn&&) {}).ok());
  const auto send_invalid_text = [&] {
    std::promise<void> answered;
    transport.Call("node1", VoteRequest{.candidate = "\xff"}, kTimeout, [&](const auto&) { answered.set_value(); });
    answered.get_future().wait();
    return cluster_.ErrorOutput(1).find("UTF-8") != std::string::npos;
  };
  ASSERT_TRUE(Eventually(send_invalid_text)) << cluster_.ErrorOutput(1);
  for (int i = 0; i < 10; ++i) send_invalid_text();

  int lines = 0;
  std::istringstream log(cluster_.ErrorOutput(1));
  for (std::string line; std::getline(log, line);) {
    if (line.find("UTF-8") == std::string::npos) continue;
    EXPECT_THAT(line, ::testing::HasSubstr(" WARN node1 gRPC reports an error "));
    ++lines;
  }
  EXPECT_LT(lines, 10);
}

TEST_F(PeerTls, NodeOfAnotherClusterWithAMembersIdGetsNothing) {
  StartThree();
  EXPECT_EQ(CountAcceptedRequests("node3", 1, std::string(32, 'f')), 0);
  EXPECT_EQ(CountAcceptedRequests("node3", 1, ""), 0);
}

TEST_F(PeerTls, HttpRequestsOfNodesNeedTheClusterId) {
  StartThree();
  ASSERT_EQ(cluster_.Terminate(1), 0);
  const TokenFiles tokens;
  cluster_.Start(
      1, files_.PeerFlags("node1") + files_.HttpFlags("node1") + std::vector<std::string>{"-tokens", tokens.path()});
  const auto ask_as_node3 = [&](const std::string& cluster_id) {
    return Ask(cluster_.http_port(1), "GET", "/api/log", "", kTimeout, {{"Raftly-Cluster", cluster_id}},
               {.ca_certificates = files_.Path("ca.crt"),
                .certificate = files_.Path("node3.crt"),
                .key = files_.Path("node3.key")})
        .status;
  };
  ASSERT_TRUE(Eventually([&] { return ask_as_node3(cluster_id_) == 200; }));
  EXPECT_EQ(ask_as_node3(std::string(32, 'f')), 401);
  EXPECT_EQ(ask_as_node3(""), 401);
}

TEST_F(PeerTls, RemovedNodeGetsNothingEvenAfterARestart) {
  StartThree();
  cluster_.Kill(3);
  ASSERT_TRUE(Eventually([&] { return cluster_.Ask(1, "DELETE", "/api/cluster/members/node3").status == 404; }));
  // Removing node3 takes several log entries. To wait for them, do two writes in a row. The leader appends all removal
  // entries before the second write, so they are committed once that write succeeds.
  for (const char* value : {"1", "2"})
    ASSERT_TRUE(Eventually([&] { return cluster_.Put(1, "k", value).status == 200; }));
  EXPECT_EQ(CountAcceptedRequests("node3", 1, cluster_id_), 0);
  cluster_.Kill(1);
  cluster_.Kill(2);
  Start(1);
  EXPECT_EQ(CountAcceptedRequests("node3", 1, cluster_id_), 0);
}

TEST_F(PeerTls, AdmissionKeysAreNotShown) {
  StartThree();
  ASSERT_THAT(ReadFile(cluster_.Wal(1)), HasSubstr("admission_keys"));
  const std::string log = cluster_.Ask(1, "GET", "/api/log").body;
  EXPECT_THAT(log, HasSubstr("voters"));
  EXPECT_THAT(log + cluster_.ErrorOutput(1), ::testing::Not(HasSubstr("admission_keys")));
}

TEST_F(PeerTls, JoiningNodeFollowsNobodyBeforeTheClusterHasAnswered) {
  cluster_.StartToJoin(3, 1, files_.PeerFlags("node3"));
  EXPECT_EQ(CountAcceptedRequests("shop", 3, ""), 0);
}

TEST_F(PeerTls, NodeWithoutCertificateIsExcluded) {
  StartTwo();
  cluster_.Start(3);
  ExpectThirdLeftOut();
}

TEST_F(PeerTls, NodeWithCertificateOfAnotherAuthorityIsExcluded) {
  StartTwo();
  files_.Write("node3", files_.foreign.Sign({.names = CertificateFiles::NamesOf("node3")}));
  files_.Write("both.crt", files_.ours.certificate() + files_.foreign.certificate());
  cluster_.Start(3, files_.PeerFlags("node3", "both"));
  ExpectThirdLeftOut();
}

TEST_F(PeerTls, NodeWithAnUntrustedOrExpiredCertificateDoesNotStart) {
  const auto expect_refusal = [&](const Signed& own, int exit, const std::string& reason) {
    files_.Write("node3", own);
    const RunResult run = RunToEnd(cluster_.Arguments(3, files_.PeerFlags("node3")));
    EXPECT_EQ(run.exit, exit);
    EXPECT_THAT(run.err, HasSubstr(reason));
  };
  const std::string names = CertificateFiles::NamesOf("node3");
  expect_refusal(files_.foreign.Sign({.names = names}), 1, "does not trust its own certificate");
  expect_refusal(files_.ours.Sign({.names = names, .valid_until = -60}), 75, "has expired");
  expect_refusal(files_.ours.Sign({.names = names, .valid_from = 1800}), 75, "not yet valid");
  files_.Write("ca.crt", files_.ours.Renew(-60));
  expect_refusal(files_.ours.Sign({.names = names}), 75, "has expired");
}

TEST_F(PeerTls, AuthorityThatIsRemovedTooEarlyStaysInUse) {
  StartTwo();
  files_.Write("old.crt", files_.ours.certificate());
  files_.Write("ca.crt", files_.foreign.certificate());
  for (const int node : {1, 2}) {
    cluster_.Signal(node, SIGHUP);
    ASSERT_TRUE(WaitForLogLine(node, "does not trust its own certificate"));
  }
  cluster_.Start(3, files_.PeerFlags("node3", "old"));
  EXPECT_TRUE(cluster_.WaitForAgreement()) << cluster_.ErrorOutput(3);
}

TEST_F(PeerTls, NodeWhoseCertificateNamesAnotherNodeIsRejected) {
  files_.Write("node3", files_.ours.Sign({.names = CertificateFiles::NamesOf("node9")}));
  const RunResult run = RunToEnd(cluster_.Arguments(3, files_.PeerFlags("node3")));
  EXPECT_EQ(run.exit, 1);
  EXPECT_THAT(run.err, HasSubstr("must name this node with the URI raftly:node3"));
}

TEST_F(PeerTls, RenewedCertificateThatPeersWouldRejectIsNotLoaded) {
  StartTwo();
  files_.Write("node1", files_.ours.Sign({.names = "DNS:localhost"}));
  files_.Write("node2", files_.ours.Sign({.names = CertificateFiles::NamesOf("node2"), .usage = "serverAuth"}));
  EXPECT_TRUE(WaitForLogLine(1, "must name this node"));
  EXPECT_TRUE(WaitForLogLine(2, "must permit both serverAuth and clientAuth"));
  Start(3);
  EXPECT_TRUE(cluster_.WaitForAgreement()) << cluster_.ErrorOutput(3);
}

TEST_F(PeerTls, ChangedCaFileIsReloadedWithoutRestart) {
  StartTwo();
  // Node 3 has a certificate from another authority. Nodes 1 and 2 reject it until that authority is in their CA file.
  files_.Write("node3", files_.foreign.Sign({.names = CertificateFiles::NamesOf("node3")}));
  files_.Write("both.crt", files_.ours.certificate() + files_.foreign.certificate());
  cluster_.Start(3, files_.PeerFlags("node3", "both"));
  ExpectThirdLeftOut();
  files_.Write("ca.crt", files_.ours.certificate() + files_.foreign.certificate());
  ASSERT_TRUE(WaitForLogLine(1, "files reloaded"));
  ASSERT_TRUE(WaitForLogLine(2, "files reloaded"));
  ASSERT_TRUE(cluster_.WaitForAgreement()) << cluster_.ErrorOutput(3);
}

TEST_F(PeerTls, SighupReloadsFilesAndInvalidKeyIsIgnored) {
  StartTwo();
  const std::string good = ReadFile(files_.Path("node1.key"));
  files_.Write("node1.key", "nonsense");
  cluster_.Signal(1, SIGHUP);
  ASSERT_TRUE(WaitForLogLine(1, "cannot use changed files"));
  EXPECT_THAT(cluster_.ErrorOutput(1), HasSubstr("flag -tls-key"));
  Start(3);
  ASSERT_TRUE(cluster_.WaitForAgreement()) << cluster_.ErrorOutput(3);
  Renew(1);
  cluster_.Signal(1, SIGHUP);
  EXPECT_TRUE(WaitForLogLine(1, "files reloaded"));
}

TEST_F(PeerTls, InvalidTlsFlagsAndFilesPreventStart) {
  const auto error = [&](const std::vector<std::string>& flags) {
    const RunResult run = RunToEnd(cluster_.Arguments(1, flags));
    EXPECT_EQ(run.exit, run.err.find("No such file") == std::string::npos ? 1 : 75) << run.err;
    return run.err;
  };
  EXPECT_THAT(error({"-tls-cert", files_.Path("node1.crt")}), HasSubstr("needs -tls-"));
  EXPECT_THAT(error(files_.PeerFlags("nobody")), HasSubstr("flag -tls-cert: \"" + files_.Path("nobody.crt")));
  EXPECT_THAT(error(files_.PeerFlags("node1", "nobody")), HasSubstr("flag -tls-ca: \"" + files_.Path("nobody.crt")));
  files_.Write("node1.key", ReadFile(files_.Path("node2.key")));
  EXPECT_THAT(error(files_.PeerFlags("node1")), HasSubstr("is not the key of the certificate"));
  files_.Write("node1.key", "");
  EXPECT_THAT(error(files_.PeerFlags("node1")), HasSubstr("flag -tls-key"));
}

}  // namespace
}  // namespace raftly::test
