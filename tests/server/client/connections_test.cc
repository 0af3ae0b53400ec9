// Tests that the client returns only Raftly's response to its own request: after a fork, on a reused connection, and
// behind a proxy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <functional>
#include <set>
#include <thread>

#include "absl/strings/match.h"
#include "raftly/client.h"
#include "server/client/commands.h"
#include "server/client/endpoints.h"
#include "tests/server/client/scripted_server.h"
#include "tests/support/certificates.h"
#include "tests/support/process.h"

namespace raftly::client {
namespace {

using ::testing::HasSubstr;

constexpr std::chrono::seconds kTestTimeout{60};

std::unique_ptr<Client> OpenClient(std::vector<std::string> endpoints) {
  return *Client::Open({.endpoints = std::move(endpoints), .deadline = kTestTimeout});
}

// Like fork(), but a child that hangs is killed.
pid_t ForkWithTimeout() {
  const pid_t child = fork();
  if (child == 0) alarm(kTestTimeout.count());
  return child;
}

bool Succeeds(pid_t child) {
  int status = -1;
  return waitpid(child, &status, 0) == child && status == 0;
}

bool HoldsInChild(const std::function<bool()>& condition) {
  const pid_t child = ForkWithTimeout();
  if (child == 0) _exit(condition() ? 0 : 1);
  return Succeeds(child);
}

std::string DeleteEvent(int version) {
  const std::string id = std::to_string(version);
  return "id: " + id + "\ndata: {\"op\":\"delete\",\"key\":\"k\",\"version\":" + id + "}\n\n";
}

// A server that keeps connections open, with TLS if the parameter is true. The value of a key is its name, and its
// version is the port of the client. A new watch gets change 1, and then change 2 after `second_change_` is set.
class OpenConnection : public ::testing::TestWithParam<bool> {
 protected:
  OpenConnection() {
    const test::Authority authority("test");
    const test::Signed node = authority.Sign({.names = "IP:127.0.0.1"});
    const std::string pem = directory_.path() + "/node.pem", ca = directory_.path() + "/ca.pem";
    test::WriteFile(pem, node.certificate + node.key);
    test::WriteFile(ca, authority.certificate());
    server_ = GetParam() ? std::make_unique<httplib::SSLServer>(pem.c_str(), pem.c_str())
                         : std::make_unique<httplib::Server>();
    server_->set_default_headers({{"Raftly-Node", "node1"}});
    server_->set_tcp_nodelay(true);
    server_->set_keep_alive_max_count(1000);
    server_->set_keep_alive_timeout(kTestTimeout.count());
    server_->Get("/keys/(.*)", [](const httplib::Request& request, httplib::Response& response) {
      response.set_header("ETag", '"' + std::to_string(request.remote_port) + '"');
      response.set_content(request.matches[1].str(), "text/plain");
    });
    server_->Get("/api/watch", [this](const auto& request, auto& response) { ServeWatch(request, response); });
    const std::string address = "127.0.0.1:" + std::to_string(server_->bind_to_any_port("127.0.0.1"));
    thread_ = std::jthread([this] { server_->listen_after_bind(); });
    client_ = *Client::Open({.endpoints = {(GetParam() ? "https://" : "") + address},
                             .ca_certificates = GetParam() ? ca : "",
                             .deadline = kTestTimeout});
    port_ = client_->Get("first")->version;
  }
  ~OpenConnection() override {
    client_.reset();
    server_->stop();
  }

  void ServeWatch(const httplib::Request& request, httplib::Response& response) {
    ++watches_;
    const bool resumed = request.get_header_value("Last-Event-ID") == "1";
    response.set_chunked_content_provider("text/event-stream", [this, resumed](size_t, httplib::DataSink& sink) {
      if (!resumed) {
        sink.write(DeleteEvent(1).data(), DeleteEvent(1).size());
        second_change_.wait(false);
      }
      sink.write(DeleteEvent(2).data(), DeleteEvent(2).size());
      sink.done();
      return true;
    });
  }

  test::TemporaryDirectory directory_;
  std::atomic<int> watches_ = 0;
  std::atomic<bool> second_change_ = false;
  std::unique_ptr<httplib::Server> server_;
  std::jthread thread_;
  std::unique_ptr<Client> client_;
  uint64_t port_ = 0;  // of the client's idle connection
};

INSTANTIATE_TEST_SUITE_P(Tls, OpenConnection, ::testing::Bool());

TEST(ClientAuthorities, ChangedFileIsReadAgainUnlessItIsInvalid) {
  const test::TemporaryDirectory directory;
  const test::Authority old("old"), next("next");
  const test::Signed node = next.Sign({.names = "IP:127.0.0.1"});
  const std::string pem = directory.path() + "/node.pem", ca = directory.path() + "/ca.pem";
  test::WriteFile(pem, node.certificate + node.key);
  test::WriteFile(ca, old.certificate());
  httplib::SSLServer server(pem.c_str(), pem.c_str());
  server.set_default_headers({{"Raftly-Node", "node1"}});
  server.set_keep_alive_max_count(1);
  server.Get("/status", [](const auto&, auto& response) { response.set_content("{}", "application/json"); });
  const std::string address = "https://127.0.0.1:" + std::to_string(server.bind_to_any_port("127.0.0.1"));
  const std::jthread thread([&] { server.listen_after_bind(); });
  const auto opened = *Client::Open({.endpoints = {address}, .ca_certificates = ca, .deadline = kTestTimeout});

  EXPECT_FALSE(opened->ServerStatus().ok());
  test::WriteFile(ca, next.certificate());
  EXPECT_TRUE(opened->ServerStatus().ok());
  test::WriteFile(ca, "half written");
  EXPECT_TRUE(opened->ServerStatus().ok());
  server.stop();
}

TEST_P(OpenConnection, ChildNeitherUsesNorEndsConnectionOfParent) {
#ifdef __SANITIZE_THREAD__
  GTEST_SKIP() << "ThreadSanitizer does not support new threads in the child of a process that has threads";
#endif
  EXPECT_TRUE(HoldsInChild([&] { return client_->Get("k")->version != port_; }));
  EXPECT_TRUE(HoldsInChild([&] { return (client_ = nullptr) == nullptr; }));
  EXPECT_EQ(client_->Get("k")->version, port_);
}

TEST_P(OpenConnection, ChildContinuesWatchOnItsOwnConnection) {
#ifdef __SANITIZE_THREAD__
  GTEST_SKIP() << "ThreadSanitizer does not support new threads in the child of a process that has threads";
#endif
  pid_t child = -1;
  std::vector<uint64_t> versions;
  const absl::Status end = client_->Watch({}, [&](const Change& change) {
    versions.push_back(change.version);
    if (change.version == 1 && (child = ForkWithTimeout()) != 0) {
      EXPECT_TRUE(Succeeds(child));
      second_change_ = true;
      second_change_.notify_all();
    }
    return change.version == 1;
  });
  const bool complete = end.ok() && versions == std::vector<uint64_t>{1, 2};
  if (child == 0) _exit(complete ? 0 : 1);
  EXPECT_TRUE(complete) << end;
  EXPECT_EQ(watches_, 2) << "the parent has not had to reconnect";
}

TEST_P(OpenConnection, EachThreadGetsItsOwnResponses) {
  std::vector<std::jthread> threads;
  for (const std::string key : {"a", "b", "c"}) {
    threads.emplace_back([this, key] {
      for (int i = 0; i < 50; ++i) EXPECT_EQ(client_->Get(key)->value, key);
    });
  }
}

TEST(Fork, ChildDoesNotInheritLockOfAnotherThread) {
  Endpoints endpoints({{.address = {"localhost", 1}}}, {}, "", std::nullopt);
  const std::jthread busy([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) endpoints.ReportSuccess(0);
  });
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(HoldsInChild([&] { return (endpoints.ReportSuccess(0), true); }));
}

TEST(Fork, ChildrenChooseDifferentIdempotencyKeys) {
#ifdef __SANITIZE_THREAD__
  GTEST_SKIP() << "ThreadSanitizer does not support new threads in the child of a process that has threads";
#endif
  const ScriptedServer server({RawResponse(200)});
  const auto client = OpenClient({server.address()});
  const auto put = [&] { return client->Put("k", "v").ok(); };
  ASSERT_TRUE(put() && HoldsInChild(put) && HoldsInChild(put) && put());
  std::set<std::string> keys;
  for (const ReceivedRequest& request : server.requests()) keys.insert(request.Header("idempotency-key"));
  EXPECT_EQ(keys.size(), 4U);
}

TEST(Fork, HeldLeaseStaysWithParent) {
  const ScriptedServer server({RawResponse(200, R"({"id":7,"ttl_ms":86400000})")});
  const auto client = OpenClient({server.address()});
  auto held = *client->HoldLease(7, [](const absl::Status& why) { ADD_FAILURE() << why; });
  EXPECT_TRUE(HoldsInChild([&] { return held->may_be_lost() && (held = nullptr) == nullptr; }));
  EXPECT_FALSE(held->may_be_lost());
}

// Tries a write at `host`, where the server has a certificate for `names`. Returns whether the server got the request.
bool ReachesServerWith(const std::string& names, const std::string& host) {
  const test::TemporaryDirectory directory;
  const test::Authority authority("test");
  const test::Signed node = authority.Sign({.names = names});
  const std::string pem = directory.path() + "/node.pem", ca = directory.path() + "/ca.pem";
  test::WriteFile(pem, node.certificate + node.key);
  test::WriteFile(ca, authority.certificate());
  httplib::SSLServer server(pem.c_str(), pem.c_str());
  std::atomic<bool> reached = false;
  const auto answer = [&](const httplib::Request&, httplib::Response& response) {
    reached = true;
    response.headers = {{"Raftly-Node", "node1"}, {"Raftly-Index", "1"}};
    response.set_content(R"({"version":1,"index":1})", "application/json");
  };
  server.Get(".*", answer).Put(".*", answer);
  const std::string port = std::to_string(server.bind_to_any_port("127.0.0.1"));
  const std::jthread thread([&] { server.listen_after_bind(); });
  while (!server.is_running()) std::this_thread::yield();

  // The deadline is so far away that the test would time out if the client kept trying.
  const auto result =
      (*Client::Open(
           {.endpoints = {"https://" + host + ":" + port}, .ca_certificates = ca, .deadline = std::chrono::hours(1)}))
          ->Put("key", "value");
  server.stop();
  EXPECT_EQ(result.ok(), reached) << result.status();
  if (!reached) {
    EXPECT_THAT(std::string(result.status().message()), ::testing::HasSubstr("is for another name"));
    EXPECT_FALSE(absl::IsDeadlineExceeded(result.status())) << "the outcome is known";
  }
  return reached;
}

TEST(HostName, CertificateForTheHostIsAccepted) {
  EXPECT_TRUE(ReachesServerWith("IP:127.0.0.1", "127.0.0.1"));
  EXPECT_TRUE(ReachesServerWith("IP:127.0.0.2,DNS:localhost", "localhost"));
}

TEST(HostName, CertificateForAnotherHostIsRefusedAtOnce) {
  for (const char* names : {"IP:127.0.0.2", "IP:127.0.0.2,IP:::1", "DNS:localhost", "DNS:127.0.0.1", "DNS:*.0.0.1"})
    EXPECT_FALSE(ReachesServerWith(names, "127.0.0.1")) << names;
  for (const char* names : {"IP:127.0.0.1,IP:::1", "DNS:other", "DNS:local*"})
    EXPECT_FALSE(ReachesServerWith(names, "localhost")) << names;
}

TEST(ReusedConnection, ResponseThatArrivesWhileItIsIdleIsNotReturned) {
  const auto value = [](const std::string& text) { return RawResponse(200, text); };
  ScriptedServer server({KeepOpen(value("first")), value("next")});
  const auto client = OpenClient({server.address()});
  ASSERT_EQ(client->Get("first")->value, "first");
  server.SendOnOpenConnection(value("surplus"));
  EXPECT_EQ(client->Get("next")->value, "next");
}

constexpr int kForeignStatuses[] = {200, 204, 302, 401, 404, 410, 412, 429, 501, 502, 503};

TEST(ForeignResponses, RequestIsRepeatedAtNextNode) {
  for (const int status : kForeignStatuses) {
    const ScriptedServer proxy({ForeignResponse(status, R"({"value":"foreign"})")});
    const ScriptedServer node({RawResponse(200, R"({"value":"7"})")});
    const auto open = [&] { return OpenClient({proxy.address(), node.address()}); };
    EXPECT_EQ(open()->Get("k").value_or(VersionedValue()).value, R"({"value":"7"})") << status;
    EXPECT_EQ(open()->Add("k", 7).value_or(VersionedValue()).value, "7") << status;
    EXPECT_EQ(open()->ServerStatus().value_or(""), R"({"value":"7"})") << status;
  }
}

TEST(ForeignResponses, OutcomeOfWriteIsUnknown) {
  for (const int status : kForeignStatuses) {
    const ScriptedServer server({ForeignResponse(status), RawResponse(507)});
    EXPECT_TRUE(absl::IsDeadlineExceeded(OpenClient({server.address()})->Put("k", "v").status())) << status;
  }
}

TEST(ForeignResponses, WatchContinuesAtNextNode) {
  for (const int status : kForeignStatuses) {
    const ScriptedServer proxy({ForeignResponse(status, DeleteEvent(1))}), node({RawEventStream(DeleteEvent(2))});
    uint64_t version = 0;
    const absl::Status end = OpenClient({proxy.address(), node.address()})->Watch({}, [&](const Change& change) {
      version = change.version;
      return false;
    });
    EXPECT_EQ(version, 2U) << status << ": " << end;
  }
}

// Runs a command of raftly-client, and appends its output to `output`.
ExitCode RunCommand(const std::vector<std::string>& arguments, std::string& output) {
  const test::TemporaryDirectory directory;
  std::FILE* file = std::fopen((directory.path() + "/output").c_str(), "w");
  const ExitCode code = RunClientCommand(*ParseClientCommand(arguments), file, file);
  std::fclose(file);
  output += test::ReadFile(directory.path() + "/output");
  return code;
}

TEST(ForeignResponses, EveryKindOfCommandNamesTheCause) {
  constexpr char kCause[] = ") does not come from Raftly";
  const test::TemporaryDirectory directory;
  const std::vector<std::vector<std::string>> commands = {
      {"get", "k"}, {"watch"}, {"status"}, {"health"}, {"backup", directory.path() + "/backup"}, {"leader"}};
  for (const int status : {200, 404}) {
    for (std::vector<std::string> arguments : commands) {
      const std::string verb = arguments[0];
      const ScriptedServer proxy({ForeignResponse(status, "Welcome")});
      arguments.insert(arguments.begin(), {"-deadline", "", proxy.address()});
      std::string output;
      ExitCode code = ExitCode::kDone;
      // The message describes the last attempt, which may have timed out if the machine is overloaded.
      for (const char* deadline : {"0.2", "2", "5", "10"}) {
        arguments[1] = deadline;
        code = RunCommand(arguments, output);
        if (absl::StrContains(output, kCause)) break;
      }
      EXPECT_EQ(code, verb == "leader" ? ExitCode::kUnknown : ExitCode::kError) << verb;
      EXPECT_THAT(output, HasSubstr(kCause)) << verb;
    }
  }
}

}  // namespace
}  // namespace raftly::client
