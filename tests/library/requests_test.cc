// Options, proposals, request ids and the hooks of a node.
#include <atomic>
#include <regex>
#include <thread>

#include "raft/env/posix_files.h"
#include "raft/repair/directory_report.h"
#include "tests/library/cluster.h"

namespace raftly::test {
namespace {

using Starting = Cluster;

TEST_F(Starting, WrongOptionIsNamedAndCreatesNoDirectory) {
  const std::vector<std::pair<std::string, std::function<void(NodeOptions&)>>> mistakes = {
      {"id", [](NodeOptions& wrong) { wrong.id = ""; }},
      {"id",
       [](NodeOptions& wrong) {
         wrong.members = {{wrong.id = "a b", "127.0.0.1:1"}};
       }},
      {"directory", [](NodeOptions& wrong) { wrong.directory = ""; }},
      {"directory", [](NodeOptions& wrong) { wrong.directory += " # the fast disk"; }},
      {"application", [](NodeOptions& wrong) { wrong.application = ""; }},
      {"members", [](NodeOptions& wrong) { wrong.members = {}; }},
      {"members", [](NodeOptions& wrong) { wrong.id = "other"; }},
      {"members", [](NodeOptions& wrong) { wrong.members["b"] = "no port"; }},
      {"members", [](NodeOptions& wrong) { wrong.members["b"] = wrong.members["a"]; }},
      {"members",
       [](NodeOptions& wrong) {
         wrong.members = {{"a", "localhost:7001"}, {"b", "127.0.0.1:7001"}};
       }},
      {"join", [](NodeOptions& wrong) { wrong.join = true; }},
      {"listen_address", [](NodeOptions& wrong) { wrong.listen_address = "no port"; }},
      {"tls", [](NodeOptions& wrong) { wrong.tls.key = "only.key"; }},
      {"heartbeat", [](NodeOptions& wrong) { wrong.heartbeat = wrong.election_timeout; }},
      {"heartbeat", [](NodeOptions& wrong) { wrong.heartbeat = 0s; }},
      {"scrub_interval", [](NodeOptions& wrong) { wrong.scrub_interval = -1s; }},
      {"remembered_requests", [](NodeOptions& wrong) { wrong.remembered_requests = 0; }}};
  const NodeOptions right = options("a");
  for (const auto& [name, mistake] : mistakes) {
    mistake(options("a") = right);
    EXPECT_TRUE(Fails(TryStart("a"), Code::kInvalidArgument, name)) << name;
    EXPECT_TRUE(ReadTree(Path("")).empty()) << name;
  }
}

TEST_F(Starting, ReserveThatWouldFillTheDiskIsRefused) {
  options("a").reserve_bytes = UINT64_MAX;
  EXPECT_TRUE(Fails(TryStart("a"), Code::kResourceExhausted, "reserve_bytes"));
  EXPECT_TRUE(ReadTree(Path("")).empty());
}

TEST_F(Starting, DirectoryInUseOrOfAnotherNodeOrApplicationIsRefused) {
  StartCluster({"a"});
  Write("x");
  options("b").directory = Path("a");
  EXPECT_TRUE(Fails(TryStart("b"), Code::kFailedPrecondition));
  Stop("a");
  const Files before = ReadTree(Path("a"));
  EXPECT_TRUE(Fails(TryStart("b"), Code::kFailedPrecondition));
  options("a").application = "other";
  EXPECT_TRUE(Fails(TryStart("a"), Code::kFailedPrecondition, "\"journal\""));
  EXPECT_TRUE(ReadTree(Path("a")) == before);
}

TEST_F(Starting, AddressInUseIsRefusedUntilItIsFree) {
  StartCluster({"a"});
  options("b").members["b"] = address("a");
  EXPECT_TRUE(Fails(TryStart("b"), Code::kInvalidArgument, "in use by this process"));
  Stop("a");
  EXPECT_EQ(TryStart("b"), absl::OkStatus());
}

TEST_F(Starting, AddressOfAnotherProcessIsUnavailable) {
  const Process server({ServerBinary(), "-id=s", "-data-dir=" + Path("s"), "-grpc-addr=" + address("a"),
                        "-http-addr=" + address("http")},
                       Path("server"));
  ASSERT_TRUE(Eventually([&] { return ReadFile(Path("server.err")).find("serving") != std::string::npos; }));
  EXPECT_TRUE(Fails(TryStart("a"), Code::kUnavailable, "cannot listen"));
  options("s").directory = Path("s");
  EXPECT_TRUE(Fails(TryStart("s"), Code::kFailedPrecondition, "application \"kv\""));
}

TEST_F(Starting, UsedStateInMemoryIsRefused) {
  StartCluster({"a"});
  Write("x");
  Stop("a");
  EXPECT_FALSE(Node::Start(options("a"), journal("a").machine()).ok());
  EXPECT_TRUE(absl::IsInvalidArgument(RecoverAlone(options("a"), journal("a").machine())));
}

TEST_F(Starting, DefaultsCompactTheLog) {
  options("a") = {.id = "a", .directory = Path("a"), .application = "journal", .members = {{"a", address("a")}}};
  StartCluster({"a"});
  const auto files = NewPosixFileSystem();
  // The log reaches back to the older of two snapshots.
  for (uint64_t mib = 0; mib < 3 * (NodeOptions().snapshot_log_bytes >> 20); mib += 2)
    Write("big " + std::string(2 << 20, 'x'));
  EXPECT_TRUE(Eventually([&] {
    const auto report = InspectDataDirectory(*files, Path("a"));
    return report.ok() && report->base.index;
  }));
}

using Requests = ClusterOfKind;
INSTANTIATE_TEST_SUITE_P(, Requests, ::testing::Values(Kind::kMemory, Kind::kDisk, Kind::kLazyDisk), KindName);

TEST_P(Requests, AnyBytesAreACommandUpToTheLimit) {
  StartCluster({"a"});
  EXPECT_EQ(Show(node("a").Propose("")), "1");
  const std::string like_envelope = "\xff\x52" + std::string(16, '\0') + "x";
  EXPECT_EQ(Show(node("a").Propose(like_envelope)), "2");
  EXPECT_TRUE(Fails(node("a").Propose(std::string((3 << 20) + 1, 'x')), Code::kInvalidArgument));
  EXPECT_TRUE(Fails(node("a").Propose("x", {.request_id = "my own id"}), Code::kInvalidArgument));
  EXPECT_EQ(Text("a"), ";" + like_envelope + ";");
}

TEST_P(Requests, RetryGetsFirstResultOnAnyNodeAndAfterCompactionAndRestart) {
  StartCluster({"a", "b", "c"});
  const std::string id = NewId("a");
  for (const char* name : {"a", "b", "c"}) EXPECT_EQ(Retry(name, "once", id), "1");
  written_ = "once;";
  WriteUntilCompacted("b");
  StopAll();
  StartCluster({"a", "b", "c"});
  EXPECT_EQ(Retry("b", "once", id), "1");
  for (const char* name : {"a", "b", "c"}) EXPECT_EQ(Text(name), written_);
}

TEST_P(Requests, RetryIsRefusedAfterItsRecordWasDropped) {
  defaults_.remembered_requests = 2;
  StartCluster({"a"});
  const std::string id = NewId("a");
  EXPECT_EQ(Retry("a", "once", id), "1");
  written_ = "once;";
  for (const char* command : {"x", "y"}) Write(command);
  EXPECT_TRUE(Fails(node("a").Propose("once", {.request_id = id}), Code::kOutOfRange));
  Start("a");
  EXPECT_TRUE(Fails(node("a").Propose("once", {.timeout = kTimeout, .request_id = id}), Code::kOutOfRange));
  Write("z");
  EXPECT_EQ(Text("a"), written_);
}

TEST_P(Requests, DuplicatesInOneBatchAreExecutedOnce) {
  StartCluster({"a"});
  const std::string id = NewId("a");
  probe("a").Set("Apply", Fault::kBlock);
  node("a").Propose("blocker", {}, [](auto) {});
  ASSERT_TRUE(Eventually([&] { return probe("a").calls("Apply") == 1; }));
  const Index blocker = node("a").status().commit_index;
  std::vector<Outcome<absl::StatusOr<std::string>>> attempts(5);
  for (auto& attempt : attempts) node("a").Propose("once", {.timeout = kTimeout, .request_id = id}, attempt.callback());
  ASSERT_TRUE(Eventually([&] { return node("a").status().commit_index >= blocker + attempts.size(); }));
  probe("a").Clear();
  for (auto& attempt : attempts) EXPECT_EQ(Show(attempt.Wait()), "2");
  EXPECT_EQ(Text("a"), "blocker;once;");
}

TEST_P(Requests, PossiblyStaleReadNeedsNoMajority) {
  StartCluster({"a", "b"});
  Write("x");
  ASSERT_EQ(Text("a"), written_);
  Stop("b");
  const auto text = [&one = journal("a")] { return one.text; };
  EXPECT_FALSE(node("a").Read(text, 500ms).ok());
  EXPECT_EQ(Show(node("a").ReadPossiblyStale(text, kTimeout)), written_);
  Outcome<absl::Status> read;
  node("a").ReadPossiblyStale(kTimeout, read.callback());
  EXPECT_EQ(read.Wait(), absl::OkStatus());
}

using Proposals = Cluster;

TEST_F(Proposals, CommandForAnEarlierTermIsAborted) {
  StartCluster({"a"});
  const Term term = node("a").status().term;
  EXPECT_EQ(Show(node("a").Propose("x", {.only_in_term = term})), "1");
  Start("a");
  EXPECT_TRUE(Fails(node("a").Propose("late", {.timeout = kTimeout, .only_in_term = term}), Code::kAborted));
  EXPECT_EQ(Text("a"), "x;");
}

TEST_F(Proposals, RequestsWaitForTheFirstLeader) {
  SetMembers({"a", "b", "c"});
  Start("a");
  EXPECT_FALSE(node("a").Propose("alone", {.timeout = 50ms}).ok());
  EXPECT_FALSE(node("a").Read([] {}, 50ms).ok());
  EXPECT_FALSE(node("a").NewRequestId(50ms).ok());
  Outcome<absl::StatusOr<std::string>> id;
  node("a").NewRequestId(kTimeout, id.callback());
  Start("b");
  Start("c");
  EXPECT_EQ(Retry("a", "x", id.Wait().value()), "1");
}

TEST_F(Proposals, TimeoutMayBeEndless) {
  StartCluster({"a"});
  EXPECT_EQ(Show(node("a").Propose("x", {.timeout = Duration::max()})), "1");
  EXPECT_EQ(node("a").Read([] {}, Duration::max()), absl::OkStatus());
}

TEST_F(Proposals, DestructorCompletesEveryOpenRequest) {
  StartCluster({"a", "b", "c"});
  const NodeId leader = Leader();
  for (const char* name : {"a", "b", "c"}) {
    if (name != leader) Stop(name);
  }
  std::atomic<int> failed = 0;
  const auto count = [&](const auto& result) { failed += !result.ok(); };
  node(leader).Propose("x", {.timeout = 1h}, count);
  node(leader).Read(1h, count);
  node(leader).Backup(Path("backup"), 1h, count);
  node(leader).AddMember("d", address("d"), 1h, count);
  node(leader).TransferLeadership("", 1h, count);
  Stop(leader);
  EXPECT_EQ(failed, 5);
}

TEST_F(Proposals, CallbackMayProposeAgainWhileTheNodeIsDestroyed) {
  StartCluster({"a"});
  Node& a = node("a");
  std::atomic<int> open = 0;
  std::function<void()> propose = [&] {
    ++open;
    a.Propose("x", {}, [&](const absl::StatusOr<std::string>& result) {
      if (result.ok()) propose();
      --open;
    });
  };
  for (int i = 0; i < 8; ++i) propose();
  EXPECT_TRUE(Eventually([&] { return probe("a").calls("Apply") > 100; }));
  Stop("a");
  EXPECT_EQ(open, 0);
}

using Hooks = Cluster;

TEST_F(Hooks, MetricsHaveTheNamesAndLabelsOfTheServer) {
  const auto latest = std::make_shared<std::promise<std::map<std::string, double>>>();
  options("a").on_metrics = [latest, sent = false](const auto& metrics) mutable {
    if (metrics.contains(R"(raftly_peer_lag_entries{peer="b"})") && !std::exchange(sent, true))
      latest->set_value(metrics);
  };
  StartCluster({"a", "b"});
  const std::string server = ReadFile(RAFTLY_TEST_SOURCE_DIR "/../golden/v1/metrics.txt");
  const std::regex own(
      "raftly_(ready|stopped|has_leader|disk_has_space|open_proposals|peer_(answers|differences_total))");
  for (const auto& [key, value] : latest->get_future().get()) {
    std::smatch parts;
    ASSERT_TRUE(std::regex_match(key, parts, std::regex(R"((\w+?)(_sum|_count)?(\{(\w+)=.*)?)"))) << key;
    const std::string fact = parts.str(1) + (parts[2].matched   ? ": histogram"
                                             : parts[4].matched ? ": label " + parts.str(4)
                                                                : ": ");
    EXPECT_NE(server.find(fact) != server.npos, std::regex_match(parts.str(1), own)) << key;
  }
}

TEST_F(Hooks, TickProposesUntilItThrows) {
  struct Ticks : MemoryStateMachine {
    std::optional<std::string> Tick(Duration) const override {
      if (count == 3) throw std::runtime_error("enough");
      return "tick";
    }
    std::string Apply(std::string_view) override { return std::to_string(++count); }
    std::string Save() const override { return {}; }
    void Load(std::string_view) override {}
    int count = 0;
  } ticks;
  SetMembers({"a"});
  options("a").tick_interval = 5ms;
  const auto ticking = Node::Start(options("a"), ticks).value();
  ASSERT_TRUE(Eventually([&] { return !ticking->status().error.ok(); }));
  EXPECT_TRUE(Fails(ticking->status().error, Code::kInternal, "Tick threw an exception: enough"));
}

TEST_F(Hooks, FailedNodeTicksNoMore) {
  struct : MemoryStateMachine {
    std::optional<std::string> Tick(Duration) const override {
      ++ticks;
      return std::nullopt;
    }
    std::string Apply(std::string_view) override { return ""; }
    std::string Save() const override { return {}; }
    void Load(std::string_view) override {}
    mutable std::atomic<int> ticks = 0;
  } failing, running;
  for (const char* id : {"a", "b"}) options(id).tick_interval = 1ms;
  const auto failed = Node::Start(options("a"), failing).value(), other = Node::Start(options("b"), running).value();
  ASSERT_TRUE(Eventually([&] { return failing.ticks > 0; }));
  failed->Propose("x", {.timeout = kTimeout}, [](const auto&) { throw std::runtime_error("enough"); });
  ASSERT_TRUE(Eventually([&] { return !failed->status().error.ok(); }));
  const int before = failing.ticks, until = running.ticks + 100;
  ASSERT_TRUE(Eventually([&] { return running.ticks > until; }));
  EXPECT_LE(failing.ticks, before + 2) << "only a tick that was under way may still run";
}

TEST_F(Hooks, ErrorOfApplyNamesTheIndexOfTheCommand) {
  StartCluster({"a"});
  Write("x");
  probe("a").Set("Apply", Fault::kThrow);
  node("a").Propose("y").IgnoreError();
  const absl::Status error = WaitForError("a");
  EXPECT_TRUE(Fails(error, Code::kInternal,
                    "the command at index " + std::to_string(node("a").status().applied_index.value + 1)));
  EXPECT_EQ(error.message().rfind("in the application"), 0u) << "it must say so only once: " << error;
  EXPECT_TRUE(Eventually([&] { return Log("a").find("the application has failed") != std::string::npos; }));
}

TEST_F(Hooks, LogAndMetricsReachTheApplication) {
  const auto proposals = std::make_shared<std::atomic<double>>(0);
  defaults_.on_metrics = [proposals](std::map<std::string, double> metrics) {
    if (metrics["raftly_committed_index"] > 0) *proposals = metrics[R"(raftly_proposals_total{outcome="committed"})"];
  };
  StartCluster({"a"});
  Write("x");
  EXPECT_TRUE(Eventually([&] { return *proposals >= 1; }));
  EXPECT_TRUE(Eventually([&] { return Log("a").find("term=") != std::string::npos; }));
}

TEST_F(Hooks, OnLeadingMayProposeAndStopsWithTheLeadership) {
  struct Runs {
    std::atomic<int> begun = 0, ended = 0, current = 0;
  };
  const auto runs = std::make_shared<Runs>();
  for (const char* name : {"a", "b", "c"}) {
    options(name).on_leading = [runs](Node& self, Term term, std::stop_token lost) {
      ++runs->begun;
      if (self.Propose("leading", {.only_in_term = term}).ok()) ++runs->current;
      EXPECT_TRUE(Eventually([&] { return lost.stop_requested(); }, 2 * kTimeout));
      ++runs->ended;
    };
  }
  StartCluster({"a", "b", "c"});
  ASSERT_TRUE(Eventually([&] { return runs->current >= 1; }));
  OnLeader([](Node& leader) { return leader.TransferLeadership("").status(); });
  EXPECT_TRUE(Eventually([&] { return runs->current >= 2 && runs->begun == runs->ended + 1; }));
  StopAll();
  EXPECT_EQ(runs->begun, runs->ended);
}

TEST_F(Hooks, OnLeadingWaitsUntilTheLogIsApplied) {
  StartCluster({"a"});
  Write("earlier");
  Stop("a");
  const auto runs = std::make_shared<std::atomic<int>>(0);
  options("a").on_leading = [runs](Node&, Term, const std::stop_token&) { ++*runs; };
  probe("a").Set("Apply", Fault::kBlock);
  Start("a");
  ASSERT_TRUE(Eventually([&] { return probe("a").calls("Apply") == 2; }));
  EXPECT_FALSE(node("a").Read([] {}, 200ms).ok());
  EXPECT_EQ(*runs, 0);
  probe("a").Clear();
  EXPECT_TRUE(Eventually([&] { return *runs == 1; }));
}

}  // namespace
}  // namespace raftly::test
