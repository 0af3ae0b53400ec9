// Membership changes, leadership transfer, and the connections between nodes.
#include <filesystem>

#include "base/net/address.h"
#include "bench/link/slow_link.h"
#include "library/host.h"
#include "raft/env/thread_loop.h"
#include "tests/library/cluster.h"
#include "tests/support/certificates.h"
#include "transport/inmem_transport.h"

namespace raftly::test {
namespace {

using Membership = Cluster;

TEST_F(Membership, JoiningNodeIsAddedThroughAFollowerIfJoinsAreAccepted) {
  defaults_.accept_joins = true;
  StartCluster({"a", "b", "c"});
  WriteUntilCompacted(Leader());
  Join("d", Follower());
  WaitUntilVoter("d");
  EXPECT_EQ(Text("d"), written_);
  // The application may leave `join` set.
  EXPECT_EQ(Log("d").find("join is ignored"), std::string::npos);
  Start("d");
  EXPECT_TRUE(Eventually([&] { return Log("d").find("join is ignored") != std::string::npos; }));
  Write("later");
  EXPECT_EQ(Text("d"), written_);
  EXPECT_EQ(node("d").status().members.size(), 4U);
}

TEST_F(Membership, JoiningNodeWaitsForAddMemberByDefault) {
  StartCluster({"a"});
  Write("x");
  Join("b", "a");
  ASSERT_TRUE(Eventually([&] { return Log("b").find("accept_joins") != std::string::npos; }));
  EXPECT_EQ(node("a").status().members.size(), 1U);
  EXPECT_FALSE(node("b").status().ready);
  EXPECT_EQ(node("a").AddMember("b", address("b"), kTimeout), absl::OkStatus());
  WaitUntilVoter("b");
  EXPECT_EQ(Text("b"), written_);
}

TEST(ListenAddress, WithoutAHostIsLoopbackOnlyIfAllOfSeveralMembersAreLocal) {
  const auto of = [](std::map<NodeId, std::string> members, std::string given = "") {
    return ListenAddressOf({.id = "a", .members = std::move(members), .listen_address = std::move(given)});
  };
  EXPECT_EQ(of({{"a", ":1"}, {"b", ":2"}}), "localhost:1");
  EXPECT_EQ(of({{"a", "127.0.0.1:1"}, {"b", "[::1]:2"}}, ":3"), "localhost:3");
  EXPECT_EQ(of({{"a", ":1"}, {"b", ":2"}}, "0.0.0.0:1"), "0.0.0.0:1");
  EXPECT_EQ(of({{"a", "one:1"}, {"b", "two:2"}}, ":1"), ":1");
  EXPECT_EQ(of({{"a", ":1"}}), ":1");
}

TEST_F(Membership, JoiningNodeWarnsOfAnAddressThatDoesNotReachIt) {
  defaults_.accept_joins = true;
  StartCluster({"a"});
  const std::string wrong = address("c");
  options("b").join = true;
  options("b").members = {{"a", address("a")}, {"b", wrong}};
  options("b").listen_address = address("b");
  Start("b");
  ASSERT_TRUE(Eventually([&] { return Log("b").find("has not called at " + wrong) != std::string::npos; }));
  options("b").members["b"] = address("b");
  Start("b");
  OnLeader([&](Node& leader) { return leader.AddMember("b", address("b")); });
  WaitUntilVoter("b");
}

TEST_F(Membership, AddedNodeNeedsToKnowOnlyAFollower) {
  StartCluster({"a", "b", "c"});
  Join("d", Follower());
  OnLeader([&](Node& leader) { return leader.AddMember("d", address("d")); });
  WaitUntilVoter("d");
}

TEST_F(Membership, LearnerServesButVotesOnlyAfterItsPromotion) {
  StartCluster({"a"});
  Join("b", "a");
  for (int call = 0; call < 2; ++call) OnLeader([&](Node& leader) { return leader.AddLearner("b", address("b")); });
  Write("x");
  EXPECT_EQ(Text("b"), written_);
  EXPECT_FALSE(node("a").status().members.at("b").is_voter);
  Stop("b");
  Write("without the learner");

  Start("b");
  OnLeader([](Node& leader) { return leader.PromoteLearner("b"); });
  WaitUntilVoter("b");
  OnLeader([](Node& leader) { return leader.PromoteLearner("b"); });
  EXPECT_TRUE(Fails(node(Leader()).AddLearner("b", address("b")), Code::kAlreadyExists, "voter"));
  EXPECT_TRUE(Fails(node(Leader()).PromoteLearner("c"), Code::kNotFound));
}

TEST_F(Membership, LearnerThatHasLostItsDirectoryReturnsAsALearnerUntilAddMember) {
  StartCluster({"a"});
  for (int round = 0; round < 2; ++round) {
    Join("b", "a");
    OnLeader([&](Node& leader) { return leader.AddLearner("b", address("b")); });
    Write("x");
    EXPECT_EQ(Text("b"), written_);
    ASSERT_TRUE(Eventually([&] { return std::filesystem::exists(options("b").directory + "/joined"); }));
    EXPECT_FALSE(node("a").status().members.at("b").is_voter);
  }
  OnLeader([&](Node& leader) { return leader.AddMember("b", address("b")); });
  WaitUntilVoter("b");
}

TEST_F(Membership, RemovedNodeReportsThatUntilItIsAddedAgain) {
  StartCluster({"a", "b", "c"});
  const NodeId removed = Follower();
  EXPECT_FALSE(node(removed).status().removed);
  OnLeader([&](Node& leader) { return leader.RemoveMember(removed); });
  ASSERT_TRUE(Eventually([&] { return node(removed).status().removed; }));
  Start(removed);
  ASSERT_TRUE(Eventually([&] { return node(removed).status().removed; }));
  EXPECT_FALSE(node(removed).status().ready);
  EXPECT_FALSE(node(removed).status().members.contains(removed));

  OnLeader([&](Node& leader) { return leader.AddMember(removed, address(removed)); });
  WaitUntilVoter(removed);
  EXPECT_FALSE(node(removed).status().removed);
}

TEST_F(Membership, RemovedLearnerReportsThat) {
  StartCluster({"a"});
  Join("b", "a");
  OnLeader([&](Node& leader) { return leader.AddLearner("b", address("b")); });
  ASSERT_TRUE(Eventually([&] { return std::filesystem::exists(options("b").directory + "/joined"); }));
  OnLeader([](Node& leader) { return leader.RemoveMember("b"); });
  EXPECT_TRUE(Eventually([&] { return node("b").status().removed; }));
}

TEST_F(Membership, WrongChangesAreRefused) {
  defaults_.election_timeout = 1s;
  StartCluster({"a", "b", "c"});
  Node& leader = node(Leader());
  EXPECT_TRUE(Fails(leader.AddMember("d", "no port"), Code::kInvalidArgument));
  EXPECT_TRUE(Fails(leader.AddMember("d d", address("d")), Code::kInvalidArgument));
  EXPECT_TRUE(Fails(leader.RemoveMember("d"), Code::kNotFound));
  EXPECT_TRUE(Fails(leader.TransferLeadership("d"), Code::kNotFound));
  Node& follower = node(Follower());
  EXPECT_TRUE(Fails(follower.AddMember("d", address("d")), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(follower.RemoveMember("a"), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(follower.TransferLeadership("a"), Code::kFailedPrecondition));
}

TEST_F(Membership, LeaderRemovesItselfAndTheOthersContinue) {
  StartCluster({"a", "b", "c"});
  const NodeId removed = Leader(), other = Follower();
  OnLeader([&](Node& leader) {
    const absl::Status status = leader.RemoveMember(removed);
    return absl::IsNotFound(status) ? absl::OkStatus() : status;
  });
  EXPECT_TRUE(Eventually([&] { return !node(other).status().members.contains(removed); }));
  EXPECT_TRUE(Eventually([&] { return node(removed).status().removed; }));
  Stop(removed);
  Write("x");
}

TEST_F(Membership, NodeOfAnotherApplicationCannotJoinAndBothSidesNameBoth) {
  defaults_.accept_joins = true;
  StartCluster({"a"});
  options("b").application = "counter";
  Join("b", "a");
  const auto names_both = [&](const NodeId& id) {
    return Log(id).find(R"(application \"journal\", but b to \"counter\")") != std::string::npos;
  };
  EXPECT_TRUE(Eventually([&] { return names_both("a") && names_both("b"); })) << Log("b");
  EXPECT_FALSE(node("a").status().members.contains("b"));
}

TEST_F(Membership, RemovedNodeDoesNotJoinAgainByItself) {
  defaults_.accept_joins = true;
  StartCluster({"a"});
  Join("b", "a");
  WaitUntilVoter("b");
  OnLeader([](Node& leader) { return leader.RemoveMember("b"); });

  Start("b");
  EXPECT_FALSE(node("b").Read([] {}, 2s).ok());
  EXPECT_FALSE(node("a").status().members.contains("b"));
}

TEST_F(Membership, NodeThatWasRemovedWhileItWasDownDoesNotJoinAgain) {
  defaults_.accept_joins = true;
  StartCluster({"a", "b"});
  Join("c", "a");
  WaitUntilVoter("c");
  ASSERT_TRUE(Eventually([&] { return std::filesystem::exists(options("c").directory + "/joined"); }));
  Stop("c");
  OnLeader([](Node& leader) { return leader.RemoveMember("c"); });
  ASSERT_TRUE(Eventually([&] { return !node("a").status().members.contains("c"); }));

  Start("c");
  EXPECT_FALSE(node("c").Read([] {}, 2s).ok());
  EXPECT_FALSE(node("a").status().members.contains("c"));
}

TEST_F(Membership, LostDirectoryIsReplacedByJoining) {
  defaults_.accept_joins = true;
  StartCluster({"a", "b", "c"});
  Write("x");
  Join("c", "a");
  WaitUntilVoter("c");
  Stop("a");
  Write("y");
  EXPECT_EQ(Text("c"), written_);
}

TEST_F(Membership, LostDirectoryIsReplacedByAddMember) {
  StartCluster({"a", "b", "c"});
  Write("x");
  Stop("c");
  Join("c", Follower());
  OnLeader([&](Node& leader) { return leader.AddMember("c", address("c")); });
  WaitUntilVoter("c");
  Stop("a");
  Write("y");
  EXPECT_EQ(Text("c"), written_);
}

TEST_F(Membership, WipedNodeDoesNotElectALeaderThatLacksAnAcknowledgedWrite) {
  StartCluster({"a", "b", "c"});
  Stop("c");
  Write("acknowledged");
  StopAll();
  std::filesystem::remove_all(Path("b"));
  Start("b");
  Start("c");
  EXPECT_FALSE(node("c").Read([] {}, 10 * defaults_.election_timeout).ok());
  Start("a");
  EXPECT_EQ(Text("c"), written_);
}

// b has never seen the directory of c. Without `join`, the two would elect b.
TEST_F(Membership, WipedNodeDoesNotVoteForAPeerThatNeverKnewIt) {
  defaults_.initial_cluster_state = InitialClusterState::kNew;
  SetMembers({"a", "b", "c"});
  for (const NodeId id : {"a", "b"}) Start(id);
  Write("first");
  Stop("b");
  Start("c");
  Write("acknowledged");
  StopAll();
  std::filesystem::remove_all(Path("c"));
  for (const NodeId id : {"a", "b", "c"}) options(id).initial_cluster_state = InitialClusterState::kAuto;
  for (const NodeId id : {"b", "c"}) Start(id);
  EXPECT_FALSE(node("b").Read([] {}, 20 * defaults_.election_timeout).ok());
  Start("a");
  EXPECT_EQ(Text("b"), written_);
}

TEST_F(Membership, LeadershipMovesToTheChosenVoter) {
  StartCluster({"a", "b", "c"});
  const NodeId target = Follower();
  OnLeader([&](Node& leader) {
    const absl::StatusOr<NodeId> next = leader.TransferLeadership(target);
    return next.ok() && *next != target ? absl::AbortedError(*next + " has won") : next.status();
  });
  EXPECT_TRUE(Eventually([&] { return node(target).status().role == Role::kLeader; }));
}

class Connections : public Cluster {
 protected:
  void UseTls(const NodeId& id, const Authority& signer) {
    const Signed own = signer.Sign({.names = "URI:raftly:" + id});
    const TlsOptions& tls = options(id).tls = {Path(id + ".crt"), Path(id + ".key"), Path("ca.crt")};
    WriteFile(tls.certificate, own.certificate);
    WriteFile(tls.key, own.key);
    WriteFile(tls.ca_certificates, authority_.certificate());
  }

  const Authority authority_{"cluster"};
};

TEST_F(Connections, HandshakesMayTakeLongerThanASecondIfTheElectionTimeoutDoes) {
  defaults_.election_timeout = 6s;
  UseTls("a", authority_);
  UseTls("b", authority_);
  SlowLink link({.target_port = SplitAddress(address("b")).port, .round_trip = 1200ms});
  const std::string distant = "127.0.0.1:" + std::to_string(link.Start().value());
  StartCluster({"a"});
  Join("b", "a");
  OnLeader([&](Node& leader) { return leader.AddLearner("b", distant); });
  EXPECT_TRUE(Eventually([&] { return node("b").status().leader == "a"; }));
}

TEST_F(Connections, OnlyNodesWithACertificateOfTheAuthorityJoin) {
  defaults_.accept_joins = true;
  for (const char* name : {"a", "b"}) UseTls(name, authority_);
  StartCluster({"a"});
  Write("x");
  Join("plain", "a");
  Join("b", "a");
  WaitUntilVoter("b");
  EXPECT_EQ(Text("b"), written_);
  EXPECT_FALSE(node("plain").Read([] {}, 1s).ok());
  EXPECT_EQ(node("a").status().members.size(), 2U);
}

TEST_F(Connections, MissingOrWrongCertificateIsRefusedAtTheStart) {
  UseTls("a", authority_);
  options("b").tls = options("a").tls;
  EXPECT_TRUE(Fails(TryStart("b"), Code::kInvalidArgument));
  std::filesystem::remove(options("a").tls.key);
  EXPECT_TRUE(Fails(TryStart("a"), Code::kInvalidArgument, "a.key"));
}

class OwnTransport : public Cluster {
 protected:
  void TearDown() override {
    Cluster::TearDown();
    for (const char* name : {"a", "b", "c"}) options(name).transport = nullptr;
  }

  InMemNetwork network_;
  ThreadLoop timers_{"timers"};
};

TEST_F(OwnTransport, ReplacesGrpc) {
  for (const char* name : {"a", "b", "c"})
    options(name).transport = std::make_shared<InMemTransport>(network_, name, timers_);
  StartCluster({"a", "b", "c"});
  EXPECT_EQ(Retry(Follower(), "x", NewId("a")), "1");
  // No node listens on its address.
  options("d").members["d"] = address("a");
  EXPECT_EQ(TryStart("d"), absl::OkStatus());
}

TEST_F(Membership, ChangesThatWouldLeaveNoReachableMajorityDoNoHarm) {
  defaults_.election_timeout = 1s;
  StartCluster({"a", "b", "c"});
  const NodeId leader = Leader(), healthy = Follower();
  for (const char* id : {"a", "b", "c"}) {
    if (id != leader && id != healthy) Stop(id);
  }
  EXPECT_TRUE(Fails(node(leader).RemoveMember(healthy, kTimeout), Code::kFailedPrecondition, "majority"));
  EXPECT_EQ(node(leader).AddMember(healthy, address(healthy), kTimeout), absl::OkStatus());
  EXPECT_EQ(node(leader).AddMember(leader, address(leader), kTimeout), absl::OkStatus());
  Write("x");
  for (const auto& [id, one] : node(leader).status().members) EXPECT_TRUE(one.is_voter) << id;
}

TEST_F(Membership, AddressesThatOtherMachinesCannotUseAreRefused) {
  StartCluster({"a"});
  for (const char* wildcard : {"0.0.0.0:7001", "[::]:7001"})
    EXPECT_TRUE(Fails(node("a").AddMember("b", wildcard), Code::kInvalidArgument, "wildcard"));
  EXPECT_TRUE(Fails(node("a").AddMember("b", "192.0.2.1:7001"), Code::kInvalidArgument, "loopback"));
  options("b").members = {{"b", "0.0.0.0:7001"}};
  EXPECT_TRUE(Fails(TryStart("b"), Code::kInvalidArgument, "listen_address"));
}

TEST_F(Membership, SoleInitialMemberThatLostItsDirectoryRefusesClientsUntilItJoins) {
  defaults_.accept_joins = true;
  StartCluster({"a"});
  for (const char* id : {"b", "c"}) {
    Join(id, "a");
    WaitUntilVoter(id);
  }
  Write("x");
  Stop("a");
  std::filesystem::remove_all(options("a").directory);
  options("a").initial_cluster_state = InitialClusterState::kNew;
  Start("a");
  ASSERT_TRUE(Eventually([&] { return Log("a").find("refuses clients") != std::string::npos; }));
  EXPECT_TRUE(Fails(node("a").Read([] {}, 1s), Code::kFailedPrecondition, "older data directory"));
  EXPECT_TRUE(Fails(node("a").Propose("y", {.timeout = 1s}), Code::kFailedPrecondition, "older data directory"));
  EXPECT_TRUE(Fails(node("a").ReadPossiblyStale([] {}), Code::kFailedPrecondition, "older data directory"));
  EXPECT_FALSE(node("a").status().ready);

  Join("a", "b");
  WaitUntilVoter("a");
  EXPECT_EQ(Text("a"), written_);
}

TEST_F(Membership, NodeWhoseClusterExistsRefusesOnlyAnEmptyDirectory) {
  StartCluster({"a"});
  Write("x");
  Stop("a");
  options("a").initial_cluster_state = InitialClusterState::kExisting;
  Start("a");
  EXPECT_EQ(Text("a"), written_);
  Stop("a");
  std::filesystem::remove_all(options("a").directory);
  EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "contains no data"));
}

TEST_F(Membership, CallThatAWipedNodeLogsBringsItBack) {
  StartCluster({"a", "b", "c"});
  Write("x");
  Stop("c");
  std::filesystem::remove_all(Path("c"));
  Start("c");
  const std::string call = R"(AddMember(\"c\", \")" + address("c");
  ASSERT_TRUE(Eventually([&] { return Log("c").find(call) != std::string::npos; })) << Log("c");
  OnLeader([&](Node& leader) { return leader.AddMember("c", address("c")); });
  EXPECT_EQ(Text("c"), written_);
  WaitUntilVoter("c");
}

TEST_F(Membership, CallInTheRefusalMovesAnInitialMemberOffLoopback) {
  StartCluster({"a"});
  EXPECT_TRUE(Fails(node("a").AddMember("b", "http://b:7002"), Code::kInvalidArgument, "host:port"));
  EXPECT_TRUE(
      Fails(node("a").AddMember("b", "b.invalid:1", kTimeout), Code::kInvalidArgument, R"(AddMember("a", "<host>:)"));
  OnLeader([](Node& leader) { return leader.AddMember("a", "a.invalid:1"); });
  OnLeader([](Node& leader) { return leader.AddMember("b", "b.invalid:1"); });
}

TEST_F(Connections, NodeWarnsOfExpiryAndLoadsRenewedFiles) {
  UseTls("a", authority_);
  const TlsOptions tls = options("a").tls;
  const Signed old = authority_.Sign({.names = "URI:raftly:a", .valid_from = -100'000});
  WriteFile(tls.certificate, old.certificate);
  WriteFile(tls.key, old.key);
  options("a").accept_joins = true;
  StartCluster({"a"});
  EXPECT_TRUE(Eventually([&] { return Log("a").find("a certificate expires soon") != std::string::npos; }));

  // The second node accepts only the renewed certificate.
  const Authority next("next");
  for (const char* name : {"a", "b"}) UseTls(name, next);
  WriteFile(tls.ca_certificates, next.certificate());
  Join("b", "a");
  WaitUntilVoter("b");
}

}  // namespace
}  // namespace raftly::test
