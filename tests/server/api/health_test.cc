// Tests the health assessment, the history and expiring faults without processes, in situations that depend on timing.
#include <gmock/gmock.h>

#include "server/api/chaos/injected_faults.h"
#include "server/api/health/assessment.h"
#include "server/api/health/recent_history.h"
#include "tests/support/manual_loop.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::UnorderedElementsAre;

// Starts with what node2 observes in a healthy cluster of three that node1 leads.
class Assessing : public ::testing::Test {
 protected:
  Assessing() {
    for (const NodeId& id : seen_.configuration.voters)
      seen_.nodes[id].report = NodeReport{.id = id, .term = 4, .leader_id = "node1", .commit_index = 500};
    for (const char* id : {"node2", "node3"}) ReportOf("node1").peers[id] = {.match_index = 500, .responding = true};
  }

  NodeReport& ReportOf(const NodeId& id) { return *seen_.nodes.at(id).report; }
  void LoseLeader(const NodeId& id, int64_t for_ms) {
    ReportOf(id).leader_id.clear();
    ReportOf(id).peers.clear();
    ReportOf(id).leaderless_ms = for_ms;
  }
  void StopAnswering(const NodeId& id, int64_t for_ms) {
    seen_.nodes.at(id).age_ms = for_ms;
    seen_.nodes.at(id).error = "cannot connect";
  }
  // Assesses the cluster, and returns each problem as its kind and its node.
  std::vector<std::string> Assess() {
    health_ = AssessHealth(seen_, health_.problems);
    std::vector<std::string> problems;
    for (const HealthProblem& problem : health_.problems) problems.push_back(problem.kind + ":" + problem.node);
    return problems;
  }

  ClusterObservation seen_{.self = "node2",
                           .now_ms = 1'000'000,
                           .election_timeout = 150ms,
                           .configuration = {.voters = {"node1", "node2", "node3"}}};
  ClusterHealth health_;
};

TEST_F(Assessing, SilentFollowerIsDescribedWithEvidenceAndConsequence) {
  ReportOf("node1").peers["node3"] = {.match_index = 57, .silent_ms = 41'000};
  ReportOf("node3").commit_index = 57;
  ASSERT_THAT(Assess(), ElementsAre("not_acknowledging:node3"));
  EXPECT_EQ(
      health_.problems[0].evidence,
      "node3 has not acknowledged anything for 41 s and is 443 entries behind; one more failure stops all writes.");
  EXPECT_EQ(health_.problems[0].since_ms, seen_.now_ms - 41'000);
}

TEST_F(Assessing, InjectedFaultExplainsASilenceThatFollowsIt) {
  ReportOf("node3").faults.descriptions = {"messages are dropped"};
  Assess();
  seen_.now_ms += 1'000;
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 1'050};
  for (int assessment = 0; assessment < 2; ++assessment) {
    ASSERT_THAT(Assess(), UnorderedElementsAre("fault_injected:", "not_acknowledging:node3"));
    EXPECT_EQ(health_.problems[0].since_ms, health_.problems[1].since_ms);
    for (const HealthProblem& problem : health_.problems) EXPECT_THAT(problem.action, HasSubstr("chaos/heal"));
  }
}

TEST_F(Assessing, InjectedFaultDoesNotExplainAnOlderSilence) {
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 41'000};
  Assess();
  ReportOf("node3").faults.descriptions = {"messages are dropped"};
  ASSERT_THAT(Assess(), ElementsAre("not_acknowledging:node3", "fault_injected:"));
  EXPECT_THAT(health_.problems[0].action, HasSubstr("gRPC port"));
}

TEST_F(Assessing, NoFailureIsPromisedToBeSurvivedWhileAFaultIsInjected) {
  ReportOf("node3").faults.descriptions = {"messages between node2 and node3 are dropped"};
  Assess();
  EXPECT_EQ(health_.failures_tolerated, 0);
  EXPECT_EQ(health_.summary, "The cluster accepts writes.");
  ReportOf("node3").faults = {};
  Assess();
  EXPECT_THAT(health_.summary, HasSubstr("survives the failure of 1 voter"));
}

TEST_F(Assessing, ShortSilenceIsNoProblem) {
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 999};
  StopAnswering("node3", 999);
  EXPECT_THAT(Assess(), IsEmpty());
}

TEST_F(Assessing, ElectionIsNoProblemUntilItTakesTooLong) {
  for (const NodeId& id : seen_.configuration.voters) LoseLeader(id, 999);
  EXPECT_THAT(Assess(), IsEmpty());
  for (const NodeId& id : seen_.configuration.voters) LoseLeader(id, 1'000);
  EXPECT_THAT(Assess(), ElementsAre("no_leader:"));
}

TEST_F(Assessing, LongElectionTimeoutAllowsLongerSilence) {
  seen_.election_timeout = 1s;
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 2'999};
  EXPECT_THAT(Assess(), IsEmpty());
}

TEST_F(Assessing, ProblemKeepsItsStartWhenANewLeaderKnowsNothingOfIt) {
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 30'000};
  LoseLeader("node3", 29'800);
  Assess();
  seen_.now_ms += 1'000;
  ReportOf("node1").peers["node3"] = {.silent_ms = 10};
  ASSERT_THAT(Assess(), ElementsAre("not_acknowledging:node3"));
  EXPECT_EQ(health_.problems[0].since_ms, seen_.now_ms - 31'000);
  EXPECT_EQ(health_.nodes[2].lag, 0U);
}

TEST_F(Assessing, DeposedLeaderIsIgnored) {
  ReportOf("node3").term = 3;
  ReportOf("node3").leader_id = "node3";
  Assess();
  EXPECT_EQ(health_.leader_id, "node1");
}

TEST_F(Assessing, FollowerWithoutReportsStillKnowsThatItsLeaderHasAMajority) {
  StopAnswering("node1", 5'000);
  StopAnswering("node3", 5'000);
  EXPECT_THAT(Assess(), UnorderedElementsAre("no_report:node1", "node_unreachable:node3"));
  EXPECT_EQ(health_.failures_tolerated, 0);
  EXPECT_EQ(health_.summary, "The cluster accepts writes.");
}

TEST_F(Assessing, PeerThatRejectsRequestsIsNotDownUnlessTheLeaderMissesIt) {
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 5'000};
  seen_.nodes["node3"] = {.age_ms = 5'000, .error = "HTTP status 404", .rejected = true};
  EXPECT_THAT(Assess(), ElementsAre("node_unreachable:node3"));
  seen_.nodes["node1"] = seen_.nodes["node3"];
  ASSERT_THAT(Assess(), ElementsAre("no_report:node1", "no_report:node3"));
  EXPECT_EQ(health_.problems[1].evidence, "node3 is running, but rejects HTTP requests from node2 (HTTP status 404).");
}

TEST_F(Assessing, AbsurdDurationsNeitherOverflowNorGiveAnImpossibleStart) {
  ReportOf("node1").disk = {.stalled_ms = -5'000, .mean_sync_ms = 10'000'000'000'000};
  ReportOf("node3").disk.stalled_ms = 10'000'000'000'000;
  ASSERT_THAT(Assess(), ElementsAre("disk_slow:node3", "disk_slow:node1"));
  EXPECT_EQ(health_.problems[0].since_ms, 0);
  EXPECT_EQ(health_.problems[1].since_ms, seen_.now_ms);
}

TEST_F(Assessing, LostLearnerDoesNotReduceTheFailuresTolerated) {
  seen_.configuration.learners = {"node4"};
  seen_.nodes["node4"] = {.age_ms = 5'000, .error = "cannot connect"};
  ASSERT_THAT(Assess(), ElementsAre("node_unreachable:node4"));
  EXPECT_EQ(health_.failures_tolerated, 1);
}

TEST_F(Assessing, JointConfigurationNeedsBothMajorities) {
  seen_.configuration.outgoing = {"node1", "node2", "node4"};
  seen_.nodes["node4"] = {.age_ms = 5'000, .error = "cannot connect"};
  Assess();
  EXPECT_EQ(health_.failures_tolerated, 0);
}

TEST_F(Assessing, DiskAdviceMentionsKeysOnlyIfTheyTakeMuchOfTheDisk) {
  ReportOf("node3").disk = {.free_bytes = 0, .size_bytes = uint64_t{400} << 20};
  ReportOf("node3").memory.bytes = uint64_t{10} << 10;
  ASSERT_THAT(Assess(), ElementsAre("disk_nearly_full:node3"));
  EXPECT_EQ(health_.problems[0].title, "the disk of node3 has no free space");
  EXPECT_THAT(health_.problems[0].action, Not(HasSubstr("keys")));
  ReportOf("node3").memory.bytes = uint64_t{100} << 20;
  ASSERT_THAT(Assess(), ElementsAre("disk_nearly_full:node3"));
  EXPECT_THAT(health_.problems[0].action, HasSubstr("keys"));
}

TEST_F(Assessing, LargeDiskWithLessThanATenthFreeIsNoProblem) {
  ReportOf("node3").disk = {.free_bytes = uint64_t{50} << 30, .size_bytes = uint64_t{1000} << 30};
  EXPECT_THAT(Assess(), IsEmpty());
}

TEST_F(Assessing, ShortLivedCertificateIsAProblemOnlyInTheLastFifthOfItsLife) {
  ReportOf("node3").certificates = {{"tls-cert", 100'000, 20'000}};
  EXPECT_THAT(Assess(), IsEmpty());
  ReportOf("node3").certificates = {{"tls-cert", 100'000, 19'999}};
  EXPECT_THAT(Assess(), ElementsAre("certificate_expires:node3"));
}

TEST_F(Assessing, ExpiredAuthorityAndNotTheNetworkIsBlamedForASilentNode) {
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 5'000};
  ReportOf("node3").certificates = {{"tls-cert", 100'000, 90'000}, {"tls-ca", 100'000, -5'000, "CN=old"}};
  ASSERT_THAT(Assess(), ElementsAre("certificate_expires:node3", "not_acknowledging:node3"));
  EXPECT_THAT(health_.problems[0].evidence, HasSubstr("authority CN=old in `-tls-ca` of node3 expired 5 s ago"));
  EXPECT_THAT(health_.problems[1].action, HasSubstr("A certificate of node3 has expired"));
}

TEST_F(Assessing, RejectedCertificateIsBlamedForAMissingReport) {
  seen_.nodes["node3"] = {.age_ms = 5'000, .error = "TLS", .certificate_rejected = true};
  ASSERT_THAT(Assess(), ElementsAre("no_report:node3"));
  EXPECT_THAT(health_.problems[0].action, HasSubstr("A certificate of node3"));
}

TEST_F(Assessing, CertificateThatIsUntrustedOrNotYetValidIsCritical) {
  ReportOf("node1").certificates = {{"tls-cert", 100'000, 90'000, "", true}};
  ReportOf("node3").certificates = {{"tls-cert", 100'000, 160'000}};
  EXPECT_THAT(Assess(), ElementsAre("certificate_invalid:node1", "certificate_invalid:node3"));
  EXPECT_EQ(health_.severity, Severity::kCritical);
}

TEST_F(Assessing, MemoryIsFullAtTheLimitOfAVoterThatIsDownButNotOfALearner) {
  ReportOf("node1").memory = {.bytes = 1'000'000, .limit = 9'000'000};
  seen_.configuration.learners = {"node4"};
  seen_.nodes["node4"].report =
      NodeReport{.id = "node4", .term = 4, .leader_id = "node1", .memory = {1'000'000, 1'000}};
  EXPECT_THAT(Assess(), ElementsAre("memory_nearly_full:node4"));
  ReportOf("node1").peers["node3"] = {.match_index = 500, .silent_ms = 5'000, .memory_limit = 1'000'100};
  StopAnswering("node3", 5'000);
  ASSERT_THAT(Assess(), ElementsAre("memory_full:", "node_unreachable:node3"));
  EXPECT_EQ(health_.problems[0].action, "Delete keys, or raise `-memory-limit-mib` on node3.");
}

TEST_F(Assessing, OwnerThatRunsOutOfLeasesIsReported) {
  ReportOf("node1").clients = {.leases = 150'000, .most_leases_of_one_owner = 80'000};
  EXPECT_THAT(Assess(), IsEmpty()) << "the limit applies to each owner";
  ReportOf("node1").clients.most_leases_of_one_owner = 80'001;
  ASSERT_THAT(Assess(), ElementsAre("too_many_leases:"));
  EXPECT_EQ(health_.severity, Severity::kWarning);
  ReportOf("node1").clients.most_leases_of_one_owner = 100'000;
  Assess();
  EXPECT_EQ(health_.severity, Severity::kCritical);
}

TEST_F(Assessing, RejectedWriteMeansFullMemoryOnlyNearTheLimit) {
  ReportOf("node1").memory_rejects_writes = true;
  ReportOf("node1").memory = {.bytes = 600'000, .limit = 1'000'000};
  EXPECT_THAT(Assess(), IsEmpty());
  ReportOf("node1").memory.bytes = 900'000;
  EXPECT_THAT(Assess(), ElementsAre("memory_full:"));
}

TEST_F(Assessing, MachineWithTooLittleMemoryToRunOrToStartIsReported) {
  ReportOf("node1").process = {.resident_bytes = 950, .usable_bytes = 1'000};
  ReportOf("node2").process = ReportOf("node3").process = {.resident_bytes = 500, .usable_bytes = 1'000};
  ReportOf("node3").memory.bytes = 400;
  EXPECT_THAT(Assess(), ElementsAre("machine_memory_low:node1", "machine_memory_low:node3"));
}

TEST_F(Assessing, LostStorageAndNotTheNetworkIsBlamedForAMissingLeader) {
  for (const NodeId& id : seen_.configuration.voters) LoseLeader(id, 5'000);
  ReportOf("node1").files.storage_error = ReportOf("node3").files.storage_error = "gone";
  ASSERT_THAT(Assess(), ElementsAre("no_quorum:", "storage_lost:node1", "storage_lost:node3"));
  EXPECT_THAT(health_.problems[0].action, HasSubstr("individual nodes"));
}

TEST_F(Assessing, SnapshotWithoutAnErrorIsOverdueAfterAnHour) {
  ReportOf("node3").snapshot.due_ms = 3'599'999;
  EXPECT_THAT(Assess(), IsEmpty());
  ReportOf("node3").snapshot.due_ms = 3'600'000;
  EXPECT_THAT(Assess(), ElementsAre("snapshot_overdue:node3"));
}

TEST_F(Assessing, NodeThatKeepsFailingRequestsIsReportedWithEvidenceAndAdvice) {
  ReportOf("node3").failed = {.count = 40, .answered = 50, .seconds = 4, .last_status = 504};
  ASSERT_THAT(Assess(), ElementsAre("requests_failing:node3"));
  EXPECT_EQ(health_.problems[0].evidence,
            "node3 has failed 40 of 50 client requests within the last 30 s, most recently with status 504.");
  EXPECT_THAT(health_.problems[0].action, HasSubstr("gRPC port of the leader, node1."));
}

TEST_F(Assessing, BurstOfFailuresAndRareFailuresAreNoProblem) {
  ReportOf("node1").failed = {.count = 1, .answered = 1, .seconds = 1};
  ReportOf("node2").failed = {.count = 900, .answered = 900, .seconds = 3};
  ReportOf("node3").failed = {.count = 99, .answered = 1'000, .seconds = 30};
  EXPECT_THAT(Assess(), IsEmpty());
}

TEST_F(Assessing, FailedRequestsAreExplainedOnlyByAProblemThatCanCauseThem) {
  ReportOf("node3").failed = {.count = 40, .answered = 40, .seconds = 10};
  ReportOf("node2").disk.full = true;
  ReportOf("node3").snapshot.due_ms = 3'600'000;
  EXPECT_THAT(Assess(), UnorderedElementsAre("disk_full:node2", "snapshot_overdue:node3", "requests_failing:node3"));
  ReportOf("node2").disk.full = false;
  ReportOf("node1").disk.full = true;
  EXPECT_THAT(Assess(), UnorderedElementsAre("disk_full:node1", "snapshot_overdue:node3"));
}

TEST_F(Assessing, FollowerThatCannotConnectToTheLeaderIsReportedAfterFiveSeconds) {
  ReportOf("node3").leader_unreachable_ms = 4'999;
  EXPECT_THAT(Assess(), IsEmpty());
  ReportOf("node3").leader_unreachable_ms = 5'000;
  ReportOf("node3").failed = {.count = 40, .answered = 40, .seconds = 5};
  ASSERT_THAT(Assess(), ElementsAre("leader_unreachable:node3"));
  EXPECT_EQ(health_.problems[0].since_ms, seen_.now_ms - 5'000);
}

TEST_F(Assessing, FailuresUnderAnEarlierLeaderAreNoProblem) {
  ReportOf("node3").term = 3;
  ReportOf("node3").leader_id = "node2";
  ReportOf("node3").leader_unreachable_ms = 9'000;
  ReportOf("node3").failed = {.count = 40, .answered = 40, .seconds = 9};
  EXPECT_THAT(Assess(), IsEmpty());
}

TEST(NodeReportJson, RoundTripKeepsEveryField) {
  const NodeReport report{"node1",
                          "1.2",
                          3,
                          "node2",
                          4,
                          5,
                          6,
                          true,
                          true,
                          true,
                          true,
                          "error",
                          {true, 7, 8, 9, 10, 27, 28},
                          {11, 12},
                          {13, "failed"},
                          {{"tls-cert", 14, -15, "CN=root", true}},
                          {{"fault"}, 16},
                          {17, 18, 19},
                          {{"node2", {20, true, 21, true, true, 29}}},
                          {22, 23, 24, 25},
                          26,
                          true,
                          {"gone", "damage", true, "invalid"},
                          {30, 31, 32, 33}};
  EXPECT_EQ(*ParseNodeReport(ToJson(report)), report);
  EXPECT_FALSE(ParseNodeReport("{}").ok());
}

TEST(RecentHistory, ForgetsEventsAfterFifteenMinutesAndBeyondItsLimit) {
  RecentHistory history("node1");
  history.Add(Time(), {.type = "first"});
  EXPECT_THAT(history.ToJson(Time(15min), 0), HasSubstr("first"));
  EXPECT_THAT(history.ToJson(Time(15min + 1s), 0), Not(HasSubstr("first")));
  for (size_t i = 0; i < RecentHistory::kMaxEvents; ++i) history.Add(Time(), {.type = "later"});
  EXPECT_THAT(history.ToJson(Time(), 0), Not(HasSubstr("first")));
}

TEST(RecentHistory, EventOfSeveralNodesIsMergedButARepeatedEventIsNot) {
  const auto history_of = [](const NodeId& node, const std::vector<int64_t>& timestamps) {
    RecentHistory history(node);
    for (const int64_t at : timestamps) history.Add(Time(), {.type = "fault_injected", .timestamp_ms = at});
    return history.ToJson(Time(), 0);
  };
  const std::string merged = MergeHistories({{"node1", history_of("node1", {1'000, 1'500})},
                                             {"node2", history_of("node2", {1'020, 9'000})},
                                             {"node3", history_of("node1", {5})}},
                                            10'000);
  JsonDocument document(merged);
  std::vector<std::string> reporters;
  for (const JsonObject& event : document.object().Get<std::vector<JsonObject>>("events"))
    reporters.push_back(JsonStrings(event.Get<std::vector<std::string>>("reported_by")));
  EXPECT_THAT(reporters, ElementsAre(R"(["node1","node2"])", R"(["node1"])", R"(["node2"])"));
  EXPECT_THAT(merged, HasSubstr(R"({"node":"node3","samples":[],"error":"invalid response: )"));
}

TEST(RecentHistory, ElectionAppearsOnceAlthoughANodeLearnsOfItLate) {
  const auto history_of = [](const NodeId& node, int64_t at) {
    RecentHistory history(node);
    history.Add(Time(), {.type = "leader_elected", .text = "words of " + node, .timestamp_ms = at, .term = 2});
    return history.ToJson(Time(), 0);
  };
  EXPECT_THAT(MergeHistories({{"node1", history_of("node1", 60'000)}, {"node2", history_of("node2", 1'000)}}, 70'000),
              HasSubstr(R"("text":"words of node2","term":2,"reported_by":["node1","node2"]}],"nodes")"));
}

TEST(DescribeFaults, OppositeRulesWithTheSameActionAreOneFault) {
  EXPECT_THAT(DescribeFaults({{.from_node = "a"},
                              {.from_node = "b", .to_node = "c"},
                              {.to_node = "a", .action = Delay{5ms}},
                              {.to_node = "a"},
                              {.from_node = "c", .to_node = "b"}}),
              ElementsAre("messages to and from a are dropped", "messages between b and c are dropped",
                          "messages to a are delayed by 5 ms"));
}

TEST(DescribeFaults, AnEndedFaultDoesNotReadLikeAnActiveOne) {
  EXPECT_THAT(DescribeEndedFaults({{.from_node = "a"},
                                   {.to_node = "a"},
                                   {.to_node = "b", .action = Delay{5ms}},
                                   {.to_node = "c", .action = Loss{0.5}}}),
              ElementsAre("it no longer drops messages to and from a", "it no longer delays messages to b by 5 ms",
                          "it no longer drops 50% of the messages to c"));
}

class ExpiringFaults : public ::testing::Test {
 protected:
  void Inject(const std::string& id, FaultLifetime lifetime) {
    ASSERT_TRUE(faults_.Install({{.id = id}}, lifetime).ok());
  }

  NetworkRules rules_{"node1"};
  ManualLoop loop_;
  RecentHistory history_{"node1"};
  InjectedFaults faults_{rules_, loop_,
                         [this](const FaultEvent& event) { history_.Add(loop_.Now(), ToHistoryEvent(event)); }};
};

TEST_F(ExpiringFaults, OnlyFaultsWithALifetimeExpire) {
  Inject("short", 1000ms);
  Inject("permanent", std::nullopt);
  EXPECT_THAT(faults_.ToJson(), HasSubstr(R"("for_ms":1000,"expires_at":)"));
  loop_.Advance(999ms);
  EXPECT_EQ(rules_.List().size(), 2U);
  loop_.Advance(1ms);
  EXPECT_THAT(rules_.List(), ElementsAre(Rule{.id = "permanent"}));
  EXPECT_EQ(loop_.tasks(), 0U);
}

TEST_F(ExpiringFaults, InjectingAFaultAgainReplacesItsLifetime) {
  Inject("renewed", 1000ms);
  Inject("permanent", 1000ms);
  loop_.Advance(900ms);
  Inject("renewed", 1000ms);
  Inject("permanent", std::nullopt);
  loop_.Advance(900ms);
  EXPECT_EQ(rules_.List().size(), 2U);
  loop_.Advance(100ms);
  EXPECT_THAT(rules_.List(), ElementsAre(Rule{.id = "permanent"}));
}

TEST(FaultLifetime, InvalidValuesAreRejected) {
  for (const std::string json :
       {R"({"for_ms":0})", R"({"for_ms":-1})", R"({"for_ms":86400001})", R"({"for_ms":"5"})"}) {
    JsonDocument document(json);
    ReadLifetime(document.object());
    EXPECT_THAT(std::string(document.status().message()), HasSubstr("for_ms")) << json;
  }
}

}  // namespace
}  // namespace raftly
