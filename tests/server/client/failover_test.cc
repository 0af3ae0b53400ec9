// Tests that the client moves on to other nodes if one node is busy or has an untrusted certificate.
#include <gmock/gmock.h>
#include <httplib.h>

#include <chrono>
#include <cstdio>
#include <thread>

#include "absl/strings/str_cat.h"
#include "raftly/client.h"
#include "server/client/commands.h"
#include "server/client/health.h"
#include "tests/server/client/scripted_server.h"
#include "tests/support/certificates.h"
#include "tests/support/process.h"

namespace raftly::client {
namespace {

// An HTTPS server whose certificate the client does not trust.
class UntrustedServer {
 public:
  UntrustedServer() {
    const test::Signed node = test::Authority("foreign").Sign({.names = "IP:127.0.0.1"});
    const std::string file = directory_.path() + "/node.pem";
    test::WriteFile(file, node.certificate + node.key);
    server_ = std::make_unique<httplib::SSLServer>(file.c_str(), file.c_str());
    port_ = server_->bind_to_any_port("127.0.0.1");
    thread_ = std::jthread([this] { server_->listen_after_bind(); });
  }
  // Requires: a client has connected, which proves that the server's thread is listening. Before that, stop() has no
  // effect, so the destructor would wait forever for the thread.
  ~UntrustedServer() { server_->stop(); }

  std::string address() const { return "https://127.0.0.1:" + std::to_string(port_); }

 private:
  test::TemporaryDirectory directory_;
  std::unique_ptr<httplib::SSLServer> server_;
  int port_ = 0;
  std::jthread thread_;
};

TEST(Failover, OneUntrustedEndpointDoesNotEndRetriesAtOthers) {
  const UntrustedServer untrusted;
  const ScriptedServer busy({RawResponse(503), RawResponse(503), RawResponse(503), RawResponse(200)});
  const auto client =
      Client::Open({.endpoints = {untrusted.address(), busy.address()}, .deadline = std::chrono::seconds(60)});
  const auto put = (*client)->Put("k", "v");
  EXPECT_TRUE(put.ok()) << put.status();
}

TEST(Failover, WatchFailsAtOnceIfNoEndpointIsTrusted) {
  const UntrustedServer untrusted;
  const auto client = Client::Open({.endpoints = {untrusted.address()}, .deadline = std::chrono::hours(1)});
  EXPECT_TRUE(absl::IsUnavailable((*client)->Watch({}, [](const Change&) { return true; })));
}

TEST(Failover, BackupLeavesAFrozenNode) {
  const test::TemporaryDirectory directory;
  const ScriptedServer frozen({kHang}), second({RawResponse(403)});
  const auto command =
      ParseClientCommand({frozen.address() + "," + second.address(), "backup", directory.path() + "/backup"});
  std::FILE* output = std::tmpfile();
  EXPECT_NE(RunClientCommand(*command, output, output), ExitCode::kDone);
  std::fclose(output);
  EXPECT_EQ(second.requests().size(), 1U);
  // The probe waited in the listen queue, and is read now that the download has been closed.
  while (frozen.requests().size() < 2) std::this_thread::yield();
  EXPECT_EQ(frozen.requests()[1].line, "GET /healthz HTTP/1.1");
}

TEST(Failover, BackupTriesNextNodeOnlyAfterTemporaryError) {
  const test::TemporaryDirectory directory;
  for (const int status : {403, 429, 500, 502, 503, 504, 507}) {
    const ScriptedServer first({RawResponse(status)}), second({RawResponse(status)});
    const auto command =
        ParseClientCommand({first.address() + "," + second.address(), "backup", directory.path() + "/backup"});
    ASSERT_TRUE(command.ok()) << command.status();
    std::FILE* output = std::tmpfile();
    EXPECT_NE(RunClientCommand(*command, output, output), ExitCode::kDone);
    std::fclose(output);
    EXPECT_EQ(second.requests().size(), status == 403 ? 0U : 1U) << status;
  }
}

TEST(Failover, AnswerOfAServerIsPreferredToALaterRefusedConnection) {
  const ScriptedServer survivor({RawResponse(503, R"({"error":"no leader"})", "Retry-After: 60\r\n")});
  const auto open = [&] {
    return *Client::Open({.endpoints = {survivor.address(), UnusedAddress()}, .deadline = std::chrono::seconds(3)});
  };
  EXPECT_THAT(open()->Get("k").status().ToString(), ::testing::HasSubstr("no leader"));
  EXPECT_THAT(open()->Watch({}, [](const Change&) { return true; }).ToString(), ::testing::HasSubstr("no leader"));
}

TEST(Failover, OnlyARequestThatMayBeRepeatedLeavesTimeForAnotherNode) {
  const Endpoints two({{}, {}}, {}, "", std::nullopt);
  const Clock::time_point deadline = Clock::now() + std::chrono::seconds(5);
  const Clock::duration shared = two.AttemptTimeout(deadline), whole = two.AttemptTimeout(deadline, true);
  const Clock::duration remaining = deadline - Clock::now();
  EXPECT_GE(whole, remaining);
  EXPECT_GE(shared, remaining / 5 * 3);
  EXPECT_LE(shared, std::chrono::seconds(3));
}

std::string AssessmentBy(const char* node, const char* state, int tolerated) {
  return absl::StrCat(R"({"state":")", state, R"(","assessed_by":")", node, R"(","failures_tolerated":)", tolerated,
                      R"(,"summary":"","leader_id":"","term":1,"voters":3,"voters_available":0,"problems":[],"nodes":[
      {"id":"a","role":"voter","state":"healthy","version":"","reachable":true,"acknowledging":false}]})");
}

TEST(Failover, HealthIsTheWorstViewThatAcceptsWrites) {
  const ScriptedServer a({RawResponse(200, AssessmentBy("a", "healthy", 1))});
  const ScriptedServer b({RawResponse(200, AssessmentBy("b", "degraded", 0))});
  const ScriptedServer c({RawResponse(200, AssessmentBy("c", "critical", -1))});
  Endpoints all({*ParseEndpoint(a.address()), *ParseEndpoint(b.address()), *ParseEndpoint(c.address())}, {}, "", {});
  EXPECT_EQ(FetchHealth(all, std::chrono::seconds(60))->assessed_by, "b");
}

TEST(Failover, HealthWithoutALeaderCountsReachableVoters) {
  EXPECT_THAT(FormatHealth(AssessmentBy("a", "critical", -1))->text, ::testing::HasSubstr("1 of 3 voters reachable"));
}

}  // namespace
}  // namespace raftly::client
