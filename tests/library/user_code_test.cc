// An application's code may be slow, may fail, and may call the node.
#include <atomic>
#include <stdexcept>
#include <thread>

#include "tests/library/cluster.h"

namespace raftly::test {
namespace {

using Proposal = Outcome<absl::StatusOr<std::string>>;

class SlowCode : public Cluster {
 protected:
  // Blocks the calling thread until the end of the test, or until probe(id).Clear().
  std::function<void()> Blocker(const NodeId& id) {
    probe(id).Set("Blocker", Fault::kBlock);
    return [&one = probe(id)] { one.Enter("Blocker").IgnoreError(); };
  }
  void WaitUntilBlocked(const NodeId& id) {
    ASSERT_TRUE(Eventually([&] { return probe(id).calls("Blocker") > 0; }));
  }

  // Lets a proposal wait for longer than any election timeout.
  void ExpectTimeoutWithoutElection(const NodeId& leader) {
    const Term term = node(leader).status().term;
    EXPECT_TRUE(Fails(node(leader).Propose("x", {.timeout = 3 * defaults_.election_timeout}), Code::kDeadlineExceeded));
    for (const char* name : {"a", "b", "c"}) EXPECT_EQ(node(name).status().term.value, term.value);
    probe(leader).Clear();
    EXPECT_EQ(Text(leader), "x;");
  }
};

TEST_F(SlowCode, LeaderWhoseApplyStaysBlockedTransfersLeadership) {
  defaults_.election_timeout = 1s;
  StartCluster({"a", "b", "c"});
  const NodeId stalled = Leader(), other = Follower();
  probe(stalled).Set("Apply", Fault::kBlock);
  EXPECT_EQ(Retry(other, "x", NewId(other)), "1");
  EXPECT_TRUE(Eventually([&] { return Log(stalled).find("state machine is stalled") != std::string::npos; }));
  EXPECT_TRUE(Eventually([&] { return Log(stalled).find("lags behind a voter") != std::string::npos; }));
  EXPECT_EQ(Retry(stalled, "y", NewId(stalled)), "2");
  EXPECT_FALSE(node(stalled).status().ready);
  probe(stalled).Clear();
  EXPECT_TRUE(Eventually([&] { return node(stalled).status().ready; }));
}

TEST_F(SlowCode, BlockedApplyKeepsTheLeader) {
  defaults_.election_timeout = 1s;
  StartCluster({"a", "b", "c"});
  const NodeId leader = Leader();
  probe(leader).Set("Apply", Fault::kBlock);
  ExpectTimeoutWithoutElection(leader);
}

TEST_F(SlowCode, BlockedReaderKeepsTheLeader) {
  defaults_.election_timeout = 1s;
  StartCluster({"a", "b", "c"});
  const NodeId leader = Leader();
  node(leader).Read(kTimeout, [block = Blocker(leader)](const absl::Status&) { block(); });
  WaitUntilBlocked(leader);
  ExpectTimeoutWithoutElection(leader);
}

TEST_F(SlowCode, ProposalOfABlockedCallbackIsApplied) {
  StartCluster({"a", "b", "c"});
  for (const NodeId& id : {Leader(), Follower()}) {
    node(id).Propose("first", {}, [this, id, block = Blocker(id)](const absl::StatusOr<std::string>&) {
      node(id).Propose("from-" + id, {.timeout = kTimeout}, nullptr);
      block();
    });
    WaitUntilBlocked(id);
    EXPECT_TRUE(Eventually([&] { return Text(id).ends_with("from-" + id + ";"); }));
    probe(id).Clear();
  }
}

TEST_F(SlowCode, DeadlinesHoldWhileApplyIsBlocked) {
  StartCluster({"a"});
  probe("a").Set("Apply", Fault::kBlock);
  Proposal proposal;
  node("a").Propose("x", {.timeout = 100ms}, proposal.callback());
  EXPECT_TRUE(Fails(proposal.Wait(), Code::kDeadlineExceeded));
  ASSERT_TRUE(Eventually([&] { return probe("a").calls("Apply") == 1; }));
  Outcome<absl::Status> read;
  node("a").Read(100ms, read.callback());
  EXPECT_TRUE(Fails(read.Wait(), Code::kDeadlineExceeded));
  EXPECT_TRUE(Fails(node("a").Read([] { ADD_FAILURE() << "a read ran late"; }, 100ms), Code::kDeadlineExceeded));
  EXPECT_TRUE(Fails(node("a").Backup(Path("backup"), 100ms), Code::kDeadlineExceeded));
  probe("a").Clear();
  EXPECT_EQ(Text("a"), "x;");
}

TEST_F(SlowCode, SecondBackupToTheSameFileIsRefusedOnEveryNode) {
  StartCluster({"a", "b", "c"});
  Write("x");
  const NodeId slow = Follower();
  probe(slow).Set("Save", Fault::kBlock);
  Outcome<absl::Status> first;
  node(slow).Backup(Path("backup"), 1h, first.callback());
  ASSERT_TRUE(Eventually([&] { return probe(slow).calls("Save") > 0; }));
  for (const char* name : {"a", "b", "c"})
    EXPECT_TRUE(Fails(node(name).Backup(Path("backup"), kTimeout), Code::kFailedPrecondition, "another backup"));
  probe(slow).Clear();
  EXPECT_EQ(first.Wait(), absl::OkStatus());
  EXPECT_EQ(node(slow).Backup(Path("backup"), kTimeout), absl::OkStatus());
}

TEST_F(SlowCode, DeadlinesHoldWhileAReaderIsBlocked) {
  StartCluster({"a"});
  node("a").Read(kTimeout, [block = Blocker("a")](const absl::Status&) { block(); });
  WaitUntilBlocked("a");
  EXPECT_TRUE(Fails(node("a").Read([] { ADD_FAILURE() << "a read ran late"; }, 100ms), Code::kDeadlineExceeded));
  Outcome<absl::Status> read;
  node("a").Read(100ms, read.callback());
  EXPECT_TRUE(Fails(read.Wait(), Code::kDeadlineExceeded));
  probe("a").Clear();
  EXPECT_EQ(Text("a"), "");
}

TEST_F(SlowCode, DeadlinesHoldOnAFollowerWhileTheLeadersApplyIsBlocked) {
  defaults_.election_timeout = 1s;
  StartCluster({"a", "b", "c"});
  for (const char* name : {"a", "b", "c"}) probe(name).Set("Apply", Fault::kBlock);
  EXPECT_TRUE(Fails(node(Follower()).Propose("x", {.timeout = 100ms}), Code::kDeadlineExceeded));
}

TEST_F(SlowCode, BlockedCallbackDelaysNoBlockingCall) {
  StartCluster({"a"});
  node("a").Propose("x", {}, [block = Blocker("a")](auto) { block(); });
  WaitUntilBlocked("a");
  written_ = "x;";
  Write("y");
  EXPECT_EQ(Text("a"), written_);
  EXPECT_EQ(node("a").Backup(Path("backup"), kTimeout), absl::OkStatus());
}

TEST_F(SlowCode, BlockedCallbackDoesNotDelayTheEndOfOnLeading) {
  const auto running = std::make_shared<std::atomic<int>>(0);
  options("a").on_leading = [running](Node&, Term, std::stop_token lost) {
    ++*running;
    EXPECT_TRUE(Eventually([&] { return lost.stop_requested(); }, 2 * kTimeout));
    --*running;
  };
  defaults_.accept_joins = options("a").accept_joins = true;
  StartCluster({"a"});
  Join("b", "a");
  WaitUntilVoter("b");
  node("a").Propose("x", {}, [block = Blocker("a")](auto) { block(); });
  WaitUntilBlocked("a");
  Stop("b");
  EXPECT_TRUE(Eventually([&] { return node("a").status().role != Role::kLeader && *running == 0; }));
}

TEST_F(SlowCode, BlockedLogHookDelaysNoBlockingCall) {
  options("a").log = [block = Blocker("a")](LogLevel, const std::string&) { block(); };
  StartCluster({"a"});
  WaitUntilBlocked("a");
  Write("x");
}

void ExpectBlockingCallsFail(Node& node) {
  EXPECT_TRUE(Fails(node.Propose("inner"), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(node.Read([] {}), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(node.AddMember("b", "127.0.0.1:1"), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(node.RemoveMember("b"), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(node.TransferLeadership("b"), Code::kFailedPrecondition));
  EXPECT_TRUE(Fails(node.Backup("unused", 1s), Code::kFailedPrecondition));
  EXPECT_EQ(node.status().id, "a");
}

using NestedCalls = Cluster;

TEST_F(NestedCalls, BlockingCallFailsInsideCallbackAndReader) {
  StartCluster({"a"});
  Node& a = node("a");
  Proposal inner;
  a.Propose("outer", {}, [&](auto) {
    ExpectBlockingCallsFail(a);
    a.Propose("later", {}, inner.callback());
  });
  EXPECT_EQ(Show(inner.Wait()), "2");
  EXPECT_EQ(a.Read([&] { ExpectBlockingCallsFail(a); }), absl::OkStatus());
}

TEST_F(NestedCalls, BlockingCallFailsInsideApplyWhichNeverRunsOnTheCallersThread) {
  struct Caller : MemoryStateMachine {
    std::string Apply(std::string_view) override {
      EXPECT_NE(std::this_thread::get_id(), test_thread);
      ExpectBlockingCallsFail(*node);
      return "done";
    }
    std::string Save() const override { return ""; }
    void Load(std::string_view) override {}
    const std::thread::id test_thread = std::this_thread::get_id();
    Node* node = nullptr;
  } machine;
  const std::unique_ptr<Node> a = Node::Start(options("a"), machine).value();
  machine.node = a.get();
  for (int i = 0; i < 50; ++i) ASSERT_EQ(Show(a->Propose("x", {.timeout = kTimeout})), "done");
}

class FailingCode : public Cluster {
 protected:
  void ExpectStopped(const NodeId& id, const std::string& cause) {
    EXPECT_TRUE(Fails(WaitForError(id), Code::kInternal, cause));
    EXPECT_FALSE(node(id).status().ready);
    EXPECT_TRUE(Fails(node(id).Propose("x"), Code::kUnavailable));
    EXPECT_TRUE(Fails(node(id).Read([] {}), Code::kUnavailable));
    EXPECT_TRUE(Fails(node(id).NewRequestId(), Code::kUnavailable));
    EXPECT_TRUE(Fails(node(id).Backup(Path("backup"), kTimeout), Code::kUnavailable));
    Proposal proposal;
    node(id).Propose("x", {}, proposal.callback());
    EXPECT_TRUE(Fails(proposal.Wait(), Code::kUnavailable));
  }
  void ExpectStoppedAndLogged(const NodeId& id, const std::string& cause) {
    ExpectStopped(id, cause);
    EXPECT_TRUE(Eventually([&] { return Log(id).find(cause) != std::string::npos; }));
  }
  static constexpr auto kThrow = [](auto&&...) { throw std::runtime_error("planted"); };
};

TEST_F(FailingCode, ExceptionFromCallbackStopsTheNode) {
  StartCluster({"a"});
  node("a").Propose("x", {}, kThrow);
  ExpectStoppedAndLogged("a", "planted");
}

TEST_F(FailingCode, ExceptionFromReadFailsOnlyThatRead) {
  StartCluster({"a"});
  EXPECT_TRUE(Fails(node("a").Read(kThrow, kTimeout), Code::kInternal, "planted"));
  node("a").Read(kTimeout, kThrow);
  EXPECT_TRUE(Eventually([&] { return Log("a").find("planted") != std::string::npos; }));
  Write("x");
}

TEST_F(FailingCode, ExceptionFromOnLeadingStopsTheNode) {
  options("a").on_leading = kThrow;
  Start("a");
  ExpectStoppedAndLogged("a", "planted");
}

TEST_F(FailingCode, ExceptionsFromLogAndMetricsStopNothing) {
  const auto calls = std::make_shared<std::atomic<int>>(0);
  options("a").log = kThrow;
  options("a").on_metrics = [calls](const auto&) { kThrow(++*calls); };
  Start("a");
  EXPECT_TRUE(Eventually([&] { return *calls >= 2; }));
  Write("x");
}

TEST_F(FailingCode, MetricsShowAMissingMemberAndAStoppedNode) {
  struct Latest {
    std::mutex mutex;
    std::map<std::string, double> metrics;
  };
  const auto latest = std::make_shared<Latest>();
  options("a").on_metrics = [latest](const auto& metrics) {
    const std::lock_guard lock(latest->mutex);
    latest->metrics = metrics;
  };
  const auto metric = [&](const std::string& name) {
    const std::lock_guard lock(latest->mutex);
    return latest->metrics.contains(name) ? latest->metrics.at(name) : -1;
  };
  StartCluster({"a"});
  Join("b", "a");
  OnLeader([&](Node& leader) { return leader.AddLearner("b", address("b")); });
  ASSERT_TRUE(Eventually([&] { return node("a").status().members["b"].lag == 0u && metric("raftly_ready") == 1; }));
  EXPECT_EQ(node("b").status().members["a"].answers, std::nullopt);

  Stop("b");
  Write("x");
  EXPECT_TRUE(Eventually([&] {
    return metric(R"(raftly_peer_answers{peer="b"})") == 0 && metric(R"(raftly_peer_lag_entries{peer="b"})") > 0;
  }));

  node("a").Propose("x", {}, kThrow);
  ASSERT_TRUE(Eventually([&] { return metric("raftly_stopped") == 1; }));
  for (const char* name : {"raftly_state", "raftly_has_leader", "raftly_ready"}) EXPECT_EQ(metric(name), 0) << name;
}

TEST_F(FailingCode, StoppedLeaderIsReplacedAndEndsOnLeading) {
  const auto running = std::make_shared<std::atomic<int>>(0);
  defaults_.on_leading = [running](Node&, Term, std::stop_token lost) {
    ++*running;
    Eventually([&] { return lost.stop_requested(); }, 2 * kTimeout);
    --*running;
  };
  StartCluster({"a", "b", "c"});
  const NodeId first = Leader();
  node(first).NewRequestId(kTimeout, kThrow);
  ExpectStopped(first, "planted");
  Write("x");
  for (const char* name : {"a", "b", "c"}) {
    if (name != first) Stop(name);
  }
  EXPECT_TRUE(Eventually([&] { return *running == 0; }));
}

struct Failure {
  Kind kind;
  const char* method;
  Fault fault;
};

class FailingMachine : public FailingCode, public ::testing::WithParamInterface<Failure> {};

std::vector<Failure> AllFailures() {
  std::vector<Failure> failures;
  for (const char* method : {"Apply", "Save", "Load"}) failures.push_back({Kind::kMemory, method, Fault::kThrow});
  for (const char* method : {"Open", "Apply", "Sync", "Save", "Export"}) {
    for (const Fault fault : {Fault::kThrow, Fault::kError}) failures.push_back({Kind::kDisk, method, fault});
  }
  return failures;
}

std::string FailureName(const ::testing::TestParamInfo<Failure>& info) {
  return std::string(info.param.kind == Kind::kMemory ? "Memory" : "Disk") + info.param.method +
         (info.param.fault == Fault::kThrow ? "Throws" : "Fails");
}

INSTANTIATE_TEST_SUITE_P(, FailingMachine, ::testing::ValuesIn(AllFailures()), FailureName);

TEST_P(FailingMachine, StopsTheNodeOrTheExportAndLosesNothing) {
  kind_ = GetParam().kind;
  const std::string method = GetParam().method, cause = "planted in " + method;
  StartCluster({"a"});
  const bool runs_at_start = method == "Open" || method == "Load";
  if (runs_at_start) WriteUntilCompacted("a");
  Write("last");
  probe("a").Set(method, GetParam().fault);
  if (runs_at_start) {
    EXPECT_TRUE(Fails(TryStart("a"), Code::kInternal, cause));
  } else if (method == "Apply") {
    EXPECT_TRUE(Fails(node("a").Propose("x", {.timeout = kTimeout}), Code::kDeadlineExceeded, "unknown"));
    written_ += "x;";
    ExpectStoppedAndLogged("a", cause);
  } else if (kind_ == Kind::kDisk && method != "Sync" && GetParam().fault == Fault::kThrow) {
    // The planted error, in contrast, is DataLoss.
    EXPECT_TRUE(Fails(node("a").Backup(Path("backup"), kTimeout), Code::kUnavailable, cause));
    EXPECT_EQ(ReadFile(Path("backup")), "");
    WriteUntilCompacted("a");
  } else {
    EXPECT_FALSE(node("a").Backup(Path("backup"), kTimeout).ok());
    ExpectStoppedAndLogged("a", cause);
    EXPECT_EQ(ReadFile(Path("backup")), "");
  }
  probe("a").Clear();
  Start("a");
  EXPECT_EQ(Text("a"), written_);
}

// Follows "Upgrade your application" in docs/library.md.
class Upgrading : public ClusterOfKind {
 protected:
  void SetUp() override {
    for (const NodeId& id : all_) probe(id).SetVersion(1);
    StartCluster(all_);
    Write("v1");
  }
  void Upgrade(const NodeId& id) {
    Stop(id);
    probe(id).SetVersion(2);
    Start(id);
    ASSERT_TRUE(Eventually([&] { return node(id).status().ready; }));
  }
  void ExpectDownUntilUpgraded(const NodeId& id) {
    EXPECT_TRUE(Fails(WaitForError(id), Code::kInternal, "upgrade this node"));
    const absl::Status restart = TryStart(id);
    EXPECT_TRUE(Fails(restart.ok() ? WaitForError(id) : restart, Code::kInternal, "upgrade this node"));
    Upgrade(id);
    for (const NodeId& each : all_) EXPECT_EQ(Text(each), written_);
  }

  const std::vector<NodeId> all_ = {"a", "b", "c"};
};

INSTANTIATE_TEST_SUITE_P(, Upgrading, ::testing::Values(Kind::kMemory, Kind::kDisk), KindName);

TEST_P(Upgrading, TwoStepsKeepAllNodesEqual) {
  for (const NodeId& id : all_) {
    Upgrade(id);
    Write("v1");
  }
  Write("v2");
  for (const NodeId& id : all_) EXPECT_EQ(Text(id), written_);
}

TEST_P(Upgrading, EarlyCommandStopsTheOldNode) {
  for (const char* id : {"a", "b"}) Upgrade(id);
  ASSERT_EQ(Retry("a", "v2", NewId("a")), "2");
  written_ += "v2;";
  ExpectDownUntilUpgraded("c");
}

TEST_P(Upgrading, EarlySnapshotStopsTheOldNode) {
  for (const char* id : {"a", "b"}) Upgrade(id);
  Stop("c");
  Write("v2");
  for (const char* id : {"a", "b"}) WriteUntilCompacted(id);
  Start("c");
  ExpectDownUntilUpgraded("c");
}

}  // namespace
}  // namespace raftly::test
