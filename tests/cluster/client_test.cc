// Tests the output and the exit status of raftly-client (docs/configuration.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;

class Client : public ::testing::Test {
 protected:
  void SetUp() override {
    cluster_.StartAll();
    ASSERT_TRUE(cluster_.WaitForLeader()) << cluster_.ErrorOutput(1);
  }

  RunResult Call(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {ClientBinary(), "127.0.0.1:" + std::to_string(cluster_.http_port(1))});
    return RunToEnd(arguments);
  }

  std::string Version(const std::string& key) {
    const std::string etag = cluster_.Get(1, key).Header("etag");
    return etag.substr(1, etag.size() - 2);
  }

  TestCluster cluster_{1};
};

TEST_F(Client, TakesItsAddressFromTheEnvironment) {
  const std::string variable = "RAFTLY_CLIENT_ADDR=127.0.0.1:" + std::to_string(cluster_.http_port(1));
  EXPECT_EQ(RunToEnd({"/usr/bin/env", variable, ClientBinary(), "add", "n"}).out, "n = 1\n");
}

TEST_F(Client, HelpExplainsOneCommandOrAll) {
  EXPECT_EQ(RunToEnd({ClientBinary(), "help"}).out, RunToEnd({ClientBinary(), "-help"}).out);
  EXPECT_THAT(Call({"help", "member", "add"}).out,
              testing::AllOf(HasSubstr("-learner"), testing::Not(HasSubstr("member remove"))));
  EXPECT_THAT(RunToEnd({ClientBinary(), "help", "lok"}).err, HasSubstr("did you mean lock?"));
}

TEST_F(Client, PutsGetsAndDeletes) {
  const RunResult put = Call({"put", "hello", "big world"});
  EXPECT_EQ(put.exit, 0) << put.err;
  EXPECT_EQ(put.out, "OK: hello has version " + Version("hello") + "\n");

  const RunResult get = Call({"get", "hello"});
  EXPECT_EQ(get.exit, 0) << get.err;
  EXPECT_EQ(get.out, "hello = big world\n");

  const RunResult deleted = Call({"delete", "hello"});
  EXPECT_EQ(deleted.exit, 0) << deleted.err;
  EXPECT_EQ(deleted.out, "OK: hello is now absent\n");
  EXPECT_EQ(Call({"delete", "hello"}).out, deleted.out);

  const RunResult missing = Call({"get", "hello"});
  EXPECT_EQ(missing.exit, 3);
  EXPECT_EQ(missing.out, "");
  EXPECT_THAT(missing.err, HasSubstr("key \"hello\" not found"));
}

TEST_F(Client, PipelineCopiesAValueExactlyOrChangesNothing) {
  const std::string client = ClientBinary() + " 127.0.0.1:" + std::to_string(cluster_.http_port(1));
  const std::string copy = client + " get from -raw | " + client + " put to -stdin";
  ASSERT_EQ(Call({"put", "to", "live"}).exit, 0);
  EXPECT_EQ(RunToEnd({"/bin/sh", "-c", copy}).exit, 1);
  EXPECT_EQ(Call({"get", "to", "-raw"}).out, "live");
  ASSERT_EQ(Call({"put", "from", "from = 1\n\n"}).exit, 0);
  EXPECT_EQ(RunToEnd({"/bin/sh", "-c", copy}).exit, 0);
  EXPECT_EQ(Call({"get", "to", "-raw"}).out, "from = 1\n\n");
  EXPECT_EQ(RunToEnd({"/bin/sh", "-c", client + " put to -stdin -allow-empty </dev/null"}).exit, 0);
}

TEST_F(Client, DeletesAPrefixButAllKeysOnlyWithAFlag) {
  for (int i = 0; i < 130; ++i) ASSERT_EQ(cluster_.Put(1, "a" + std::to_string(i), "v").status, 200);
  ASSERT_EQ(cluster_.Put(1, "b", "v").status, 200);
  EXPECT_EQ(Call({"delete", "", "-prefix"}).exit, 1);
  EXPECT_EQ(Call({"delete", "a", "-prefix"}).out, "OK: deleted 130 keys\n");
  EXPECT_EQ(Call({"list"}).out, "b = v\n");
  EXPECT_EQ(Call({"delete", "", "-prefix", "-all"}).out, "OK: deleted 1 keys\n");
}

TEST_F(Client, GrantsRenewsShowsAndRevokesLeases) {
  const std::string id = std::to_string(std::stoull(Call({"lease", "grant", "600"}).out));
  EXPECT_EQ(Call({"put", "k", "v", "-lease", id}).exit, 0);
  EXPECT_EQ(Call({"lease", "keep-alive", id, "-once", "-json"}).out, "{\"id\":" + id + ",\"ttl_ms\":600000}\n");
  EXPECT_THAT(Call({"lease", "show", id}).out, HasSubstr(" of 600000 ms left\nk\n"));
  EXPECT_EQ(Call({"lease", "revoke", id}).out, "OK: revoked lease " + id + "\n");
  EXPECT_EQ(cluster_.Get(1, "k").status, 404);
  const RunResult ended = Call({"lease", "keep-alive", id});
  EXPECT_EQ(ended.exit, 1);
  EXPECT_THAT(ended.err, HasSubstr("no such lease"));
}

TEST_F(Client, KeepAliveExitsAfterSuspensionThatOutlastsTheLease) {
  const std::string id = std::to_string(std::stoull(Call({"lease", "grant", "3600"}).out));
  const TemporaryDirectory directory;
  const std::string suspended = directory.path() + "/suspended", output = directory.path() + "/holder";
  Process holder({"/usr/bin/env", std::string("LD_PRELOAD=") + RAFTLY_CLOCK_JUMP, "SUSPEND_FILE=" + suspended,
                  "ASAN_OPTIONS=verify_asan_link_order=0", ClientBinary(),
                  "127.0.0.1:" + std::to_string(cluster_.http_port(1)), "lease", "keep-alive", id},
                 output);
  ASSERT_TRUE(Eventually([&] { return !ReadFile(output + ".out").empty(); }));

  WriteFile(suspended, "");

  EXPECT_EQ(holder.WaitForExit(kTimeout), 1);
  EXPECT_THAT(ReadFile(output + ".err"), HasSubstr("lease " + id + " may have expired"));
}

TEST_F(Client, EncodesKeys) {
  EXPECT_THAT(Call({"put", "a/b c?\u2603", "v"}).out, testing::StartsWith("OK: a/b c?\u2603 has version "));
  EXPECT_EQ(cluster_.Get(1, "a/b c?\u2603").Field("value"), "v");
}

TEST_F(Client, PrintsTheStatusFieldByField) {
  const RunResult status = Call({"status"});
  EXPECT_EQ(status.exit, 0) << status.err;
  EXPECT_THAT(status.out, HasSubstr("id: node1\n"));
  EXPECT_THAT(status.out, HasSubstr("state: Leader\n"));
  EXPECT_THAT(status.out, HasSubstr("leader_id: node1\n"));
  for (const char* field : {"term: ", "commit_index: ", "last_applied: "}) EXPECT_THAT(status.out, HasSubstr(field));
}

TEST_F(Client, ErrorsGoToStderrWithExitOne) {
  for (const std::vector<std::string>& arguments :
       std::vector<std::vector<std::string>>{{},
                                             {"put", "key"},
                                             {"get"},
                                             {"delete"},
                                             {"frobnicate"},
                                             {"put", "", "v"},
                                             {"put", std::string(2000, 'k'), "v"}}) {
    const RunResult result = Call(arguments);
    EXPECT_EQ(result.exit, 1) << result.out;
    EXPECT_EQ(result.out, "");
    EXPECT_NE(result.err, "");
  }
}

TEST_F(Client, FailedConditionIsExitStatusFour) {
  const RunResult put = Call({"put", "k", "1", "-if-absent", "-json"});
  EXPECT_EQ(put.exit, 0) << put.err;
  const std::string version = cluster_.Get(1, "k").Header("etag");
  const std::string bare = version.substr(1, version.size() - 2);
  EXPECT_EQ(put.out, "{\"key\":\"k\",\"version\":" + bare + "}\n");
  const RunResult there = Call({"put", "--if-absent", "k", "2"});
  EXPECT_EQ(there.exit, 4);
  EXPECT_EQ(there.out, "");
  EXPECT_THAT(there.err, HasSubstr("(the key's version is " + bare + ")\n"));
  const RunResult json = Call({"delete", "k", "-if-version", "999", "-json"});
  EXPECT_EQ(json.exit, 4);
  EXPECT_THAT(json.err, HasSubstr("\"version\":" + bare + "}\n"));
  EXPECT_THAT(Call({"put", "k", "2", "-if-version=" + bare}).out, testing::StartsWith("OK: k has version "));
  EXPECT_THAT(Call({"put", "--", "-k", "-5"}).out, testing::StartsWith("OK: -k has version "));
}

TEST_F(Client, RefusedRetryHasAnUnknownOutcomeAndIsNotRepeated) {
  const RunResult retry = Call({"add", "n", "-idempotency-key", "from-another-cluster@index=1000000"});
  EXPECT_EQ(retry.exit, 5);
  EXPECT_THAT(retry.err, HasSubstr("the outcome is unknown; check it with \"get\""));
  EXPECT_EQ(Call({"add", "n"}).out, "n = 1\n");
}

TEST_F(Client, AddsAndAppendsOncePerIdempotencyKey) {
  EXPECT_EQ(Call({"add", "n", "5"}).out, "n = 5\n");
  EXPECT_EQ(Call({"add", "n"}).out, "n = 6\n");
  EXPECT_EQ(Call({"add", "n", "-10", "-idempotency-key", "once"}).out, "n = -4\n");
  EXPECT_EQ(Call({"add", "n", "-10", "-idempotency-key", "once"}).out, "n = -4\n");
  EXPECT_THAT(Call({"append", "n", "1", "--json"}).out, HasSubstr(R"({"key":"n","value":"-41","version":)"));
  EXPECT_EQ(Call({"append", "n", "x", "-idempotency-key", "once"}).exit, 1)
      << "another request has used this idempotency key";
  const RunResult text = Call({"append", "text", "a\"\n"});
  EXPECT_EQ(text.out, "text = a\"\n\n");
  const RunResult number = Call({"add", "text"});
  EXPECT_EQ(number.exit, 1);
  EXPECT_THAT(number.err, HasSubstr("409"));
}

TEST_F(Client, GetOfMissingKeyWithJsonIsExitStatusThree) {
  const RunResult get = Call({"get", "k", "-json"});
  EXPECT_EQ(get.exit, 3);
  EXPECT_EQ(get.out, "");
  EXPECT_THAT(get.err, HasSubstr("{\"error\":"));
}

TEST_F(Client, ListsInPagesOrAll) {
  for (const char* key : {"a/1", "a/2", "b"}) ASSERT_EQ(Call({"put", key, "v"}).exit, 0);
  const RunResult first = Call({"list", "a/", "-limit", "1"});
  EXPECT_EQ(first.out, "a/1 = v\n");
  EXPECT_THAT(first.err, HasSubstr("-after a/1\n"));
  EXPECT_EQ(Call({"list", "a/", "-after", "a/1"}).out, "a/2 = v\n");
  EXPECT_EQ(Call({"list", "-all", "-values=false"}).out, "a/1\na/2\nb\n");
  EXPECT_THAT(Call({"list", "b", "-json"}).out,
              testing::MatchesRegex(R"(\{"key":"b","value":"v","version":[0-9]+\}.)"));
}

TEST_F(Client, RunsTransactionFromFile) {
  const TemporaryDirectory directory;
  const std::string file = directory.path() + "/txn.json";
  WriteFile(file, R"({"if":[{"key":"k","version":0}],"then":[{"op":"put","key":"k","value":"v"}],
                      "else":[{"op":"get","key":"k"},{"op":"get","key":"none"}]})");
  const RunResult done = Call({"txn", file});
  EXPECT_EQ(done.exit, 0) << done.err;
  EXPECT_THAT(done.out, testing::MatchesRegex("succeeded: true\nindex: [0-9]+\nput k\n"));
  const RunResult otherwise = Call({"txn", file});
  EXPECT_EQ(otherwise.exit, 4);
  EXPECT_THAT(otherwise.out, HasSubstr("succeeded: false\n"));
  EXPECT_THAT(otherwise.out, HasSubstr("\nget k = v\nget none not found\n"));
  EXPECT_THAT(Call({"txn", file, "-json"}).out, HasSubstr(R"({"succeeded":false,"index":)"));
  WriteFile(file, "nonsense");
  EXPECT_THAT(Call({"txn", file}).err, HasSubstr("400"));
  EXPECT_THAT(Call({"txn", directory.path() + "/none"}).err, HasSubstr("cannot be read"));
}

TEST_F(Client, WatchesUntilItIsStopped) {
  const TemporaryDirectory directory;
  const std::string address = "127.0.0.1:" + std::to_string(cluster_.http_port(1));
  Process words({ClientBinary(), address, "watch", "w/", "-from", "1"}, directory.path() + "/words");
  Process json({ClientBinary(), address, "watch", "-json"}, directory.path() + "/json");
  // Without the flag -from, a watch misses writes that happen before it is connected. Keep writing until it prints a
  // change.
  ASSERT_TRUE(Eventually([&] {
    return Call({"put", "w/k", "v"}).exit == 0 && !ReadFile(directory.path() + "/json.out").empty();
  }));
  ASSERT_EQ(Call({"delete", "w/k"}).exit, 0);
  const auto has_printed = [&](const char* what, const char* text) {
    return Eventually([&] { return ReadFile(directory.path() + what).find(text) != std::string::npos; });
  };
  EXPECT_TRUE(has_printed("/words.out", " put w/k = v\n"));
  EXPECT_TRUE(has_printed("/words.out", " delete w/k\n"));
  EXPECT_TRUE(has_printed("/json.out", R"("op":"delete","key":"w/k","version":)"));
  EXPECT_TRUE(words.running());
}

TEST_F(Client, TriesNextEndpointWhenOneIsDown) {
  const std::string up = "127.0.0.1:" + std::to_string(cluster_.http_port(1));
  const std::string all = "127.0.0.1:" + std::to_string(FreePorts(1)[0]) + "," + up;
  EXPECT_THAT(RunToEnd({ClientBinary(), all, "put", "k", "v"}).out, testing::StartsWith("OK: k has version "));
  EXPECT_EQ(RunToEnd({ClientBinary(), all, "get", "k"}).out, "k = v\n");
  EXPECT_THAT(RunToEnd({ClientBinary(), all, "status"}).out, HasSubstr("id: node1\n"));
  EXPECT_THAT(RunToEnd({ClientBinary(), all, "status", "-json"}).out, HasSubstr(R"({"id":"node1",)"));
  const TemporaryDirectory directory;
  EXPECT_THAT(RunToEnd({ClientBinary(), all, "backup", directory.path() + "/b", "-json"}).out,
              HasSubstr(R"("index":)"));
}

TEST_F(Client, ChangesMembersAndLeader) {
  const std::vector<int> ports = FreePorts(6);
  const TemporaryDirectory directory;
  std::vector<std::unique_ptr<Process>> joined;
  const auto address_of = [](int port) { return "127.0.0.1:" + std::to_string(port); };
  const auto id = [](size_t i) { return "other" + std::to_string(i); };
  for (size_t i = 0; i < 3; ++i) {
    const std::string data = directory.path() + "/" + id(i);
    joined.push_back(std::make_unique<Process>(
        std::vector<std::string>{ServerBinary(), "-id", id(i), "-grpc-addr", address_of(ports[2 * i]), "-http-addr",
                                 address_of(ports[2 * i + 1]), "-data-dir", data, "-join",
                                 "http://" + address_of(cluster_.http_port(1))},
        data));
  }
  const auto listed = [&](const std::string& line) {
    return Eventually([&] { return Call({"member", "list"}).out.find(line) != std::string::npos; });
  };
  for (size_t i = 0; i < 3; ++i) EXPECT_TRUE(listed("\n" + id(i) + "  voter")) << Call({"member", "list"}).out;
  EXPECT_THAT(Call({"member", "list", "-json"}).out, HasSubstr(R"({"id":"node1",)"));
  // The joint configuration already lists the last node as a voter. Wait for the end of that change.
  EXPECT_TRUE(Eventually([&] { return cluster_.Ask(1, "GET", "/api/cluster/members").Field("joint") == "false"; }));
  EXPECT_TRUE(cluster_.WaitForAgreement());

  const RunResult led = Call({"leader", "other0"});
  EXPECT_THAT(led.out, testing::StartsWith("OK: other0 is the leader, after ")) << led.err;
  EXPECT_TRUE(Eventually([&] { return Call({"status"}).out.find("leader_id: other0\n") != std::string::npos; }));
  EXPECT_THAT(Call({"leader", "nobody"}).err, HasSubstr("404: there is no such voter"));

  EXPECT_EQ(Call({"member", "remove", "other1"}).out, "OK: removed other1\n");
  EXPECT_TRUE(Eventually([&] { return Call({"member", "list"}).out.find("other1") == std::string::npos; }));
  EXPECT_THAT(Call({"member", "remove", "other1"}).err, HasSubstr("404: other1 is not a member"));
  EXPECT_EQ(Call({"member", "promote", "other2"}).out, "OK: other2 is a voter\n");
  const RunResult twice = Call({"member", "add", "other3", address_of(ports[0]), ":1"});
  EXPECT_EQ(twice.exit, 1);
  EXPECT_THAT(twice.err, HasSubstr("is the address of other0"));
  const RunResult learner = Call({"member", "add", "replica", "127.0.0.1:1", "127.0.0.1:2", "-learner"});
  EXPECT_EQ(learner.out, "OK: replica is a learner\n") << learner.err;
  EXPECT_TRUE(listed("\nreplica  learner")) << Call({"member", "list"}).out;
  // Leave only two voters and pause one of them. The other one has no majority, so membership changes must fail.
  EXPECT_EQ(Call({"member", "remove", "other2"}).exit, 0);
  joined[0]->Signal(SIGSTOP);
  const RunResult alone = Call({"-deadline", "0.5", "member", "remove", "replica"});
  EXPECT_NE(alone.exit, 0) << "a membership change must fail without a majority: " << alone.out;
  joined[0]->Signal(SIGCONT);
}

// If a write gets no response because a majority is down, the write may still be applied later. The client learns the
// outcome by retrying with the same idempotency key.
TEST(ClientAlone, AnUnknownOutcomeIsExitStatusFive) {
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader());
  const std::optional<int> leader = cluster.Leader();
  ASSERT_TRUE(leader);
  const std::string address = "127.0.0.1:" + std::to_string(cluster.http_port(*leader));
  ASSERT_TRUE(Eventually([&] { return RunToEnd({ClientBinary(), address, "add", "begin"}).exit == 0; }));
  ASSERT_EQ(RunToEnd({ClientBinary(), address, "add", "n"}).out, "n = 1\n");
  // Without a majority, the client could not get an index itself, and would not send the write.
  const std::string key = "once@index=" + cluster.Ask(*leader, "GET", "/api/index").Field("index");
  for (int node = 1; node <= 3; ++node) {
    if (node != *leader) cluster.Signal(node, SIGSTOP);
  }
  const RunResult unknown =
      RunToEnd({ClientBinary(), "-deadline", "0.5", "-json", address, "add", "n", "-idempotency-key", key});
  EXPECT_EQ(unknown.exit, 5) << unknown.err;
  EXPECT_THAT(unknown.err, HasSubstr("\"idempotency_key\":\"" + key + "\""));
  for (int node = 1; node <= 3; ++node) cluster.Signal(node, SIGCONT);
  const RunResult known = RunToEnd({ClientBinary(), address, "add", "n", "-idempotency-key", key});
  EXPECT_EQ(known.out, "n = 2\n") << known.err;
  EXPECT_EQ(cluster.Get(*leader, "n").Field("value"), "2");
}

TEST(ClientAlone, ReportsWhyNoServerIsReachable) {
  const int port = FreePorts(1)[0];
  for (const std::vector<std::string>& command :
       std::vector<std::vector<std::string>>{{"get", "k"}, {"put", "k", "v"}, {"delete", "k"}, {"status"}}) {
    std::vector<std::string> arguments = {ClientBinary(), "-deadline", "0.3", "127.0.0.1:" + std::to_string(port)};
    arguments.insert(arguments.end(), command.begin(), command.end());
    const RunResult result = RunToEnd(arguments);
    EXPECT_EQ(result.exit, 1);
    EXPECT_EQ(result.out, "");
    EXPECT_EQ(result.err, "raftly-client: no answer from 127.0.0.1:" + std::to_string(port) + ": connection refused\n");
  }
  EXPECT_THAT(RunToEnd({ClientBinary(), "nowhere.invalid:80", "status"}).err, HasSubstr(": unknown host: "));
  const RunResult health =
      RunToEnd({ServerBinary(), "-health-check", "http://127.0.0.1:" + std::to_string(port) + "/"});
  EXPECT_EQ(health.exit, 1);
  EXPECT_THAT(health.err, HasSubstr("connection refused"));
}

}  // namespace
}  // namespace raftly::test
