// Tests the HTTP API over real sockets. The test decides how the consensus module responds.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "server/api/access/request_filter.h"
#include "server/api/kv/kv_api.h"
#include "server/api/status_api.h"
#include "server/http/client/httplib_versions.h"
#include "server/http/engine/http_server.h"
#include "server/kv/kv_service.h"
#include "server/kv/store/command.h"
#include "tests/server/http/raw_client.h"
#include "tests/server/kv/fake_consensus.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using namespace std::chrono_literals;

// The HTTP server of one node, with a fake consensus module.
class TestNode {
 public:
  explicit TestNode(const NodeId& id)
      : http_({.listen = {"127.0.0.1", 0}, .headers = {{"Raftly-Node", id}}}, request_filter_) {
    api_.Register(router_);
    RegisterStatusApi(
        router_, [this] { return consensus.status(); }, [] { return Index{1}; });
    EXPECT_TRUE(http_.Bind().ok());
    EXPECT_TRUE(http_.Start().ok());
  }
  ~TestNode() { service_.Stop(); }

  int port() const { return http_.port(); }
  Address address() const { return {"127.0.0.1", port()}; }

  httplib::Response HandleLocally(const std::string& method, const std::string& target, const std::string& body = {},
                                  const httplib::Headers& headers = {}) const {
    httplib::Client client("127.0.0.1", port());
    client.set_tcp_nodelay(true);
    SendPathsAsTheyAre(client);
    client.set_read_timeout(60);
    httplib::Request request;
    request.method = method;
    request.path = target;
    request.body = body;
    request.headers = headers;
    auto result = client.send(request);
    EXPECT_TRUE(result) << httplib::to_string(result.error());
    return result ? *result : httplib::Response();
  }
  int Status(const std::string& method, const std::string& target, const std::string& body = {}) {
    return HandleLocally(method, target, body).status;
  }

  KvStore store;
  FakeConsensus consensus{store};
  LeaderTracker leaders;

 private:
  KvService service_{consensus, store, leaders};
  Router router_;
  KvApi api_{service_};
  RequestFilter request_filter_{router_};
  HttpServer http_;
};

class HttpTest : public ::testing::Test {
 protected:
  HttpTest() { Elect(node_.leaders, "node1"); }
  TestNode node_{"node1"};
};

std::string Value(const std::string& value) { return "{\"value\":\"" + value + "\"}"; }

TEST_F(HttpTest, PutGetDelete) {
  const auto put = node_.HandleLocally("PUT", "/keys/hello", Value("world"));
  EXPECT_EQ(put.status, 200);
  EXPECT_EQ(put.body, "{\"version\":1}\n");
  EXPECT_EQ(put.get_header_value("Raftly-Node"), "node1");
  const auto get = node_.HandleLocally("GET", "/keys/hello");
  EXPECT_EQ(get.status, 200);
  EXPECT_EQ(get.body, "{\"key\":\"hello\",\"value\":\"world\"}\n");
  EXPECT_EQ(node_.HandleLocally("DELETE", "/keys/hello").body, "{\"version\":2}\n");
  EXPECT_EQ(node_.Status("DELETE", "/keys/hello"), 200);
  EXPECT_EQ(node_.Status("GET", "/keys/hello"), 404);
}

TEST_F(HttpTest, KeyMayContainAnyPercentEncodedText) {
  for (const char* key : {"a/b/c", "a%0Ab", "a%00b", "%F0%9F%98%80", "a+b", "%2Fx", "a%20b", "//", "k%3Fx=1"}) {
    const std::string target = std::string("/keys/") + key;
    ASSERT_EQ(node_.Status("PUT", target, Value(key)), 200) << key;
    EXPECT_THAT(node_.HandleLocally("GET", target).body, HasSubstr(Value(key).substr(1))) << key;
  }
  EXPECT_EQ(node_.store.Get("a+b")->view(), "a+b");
  EXPECT_EQ(node_.store.Get("a\nb")->view(), "a%0Ab");
  EXPECT_EQ(node_.store.Get("/x")->view(), "%2Fx");
  EXPECT_EQ(node_.store.Get("k?x=1")->view(), "k%3Fx=1");
}

TEST_F(HttpTest, InvalidKeysAreRejected) {
  EXPECT_EQ(node_.Status("GET", "/keys/"), 400);
  EXPECT_EQ(node_.Status("GET", "/keys/%FF"), 400);
  EXPECT_EQ(node_.Status("GET", "/keys/%ED%A0%80"), 400);
  EXPECT_EQ(node_.Status("GET", "/keys/%zz"), 400);
  EXPECT_EQ(node_.Status("GET", "/keys/%4"), 400);
  EXPECT_EQ(node_.Status("PUT", "/keys/" + std::string(1024, 'k'), Value("v")), 200);
  for (const char* method : {"GET", "PUT", "DELETE"}) {
    const std::string body = method == std::string_view("PUT") ? Value("v") : "";
    EXPECT_EQ(node_.Status(method, "/keys/" + std::string(1025, 'k'), body), 413) << method;
  }
}

TEST_F(HttpTest, InvalidBodiesGet400) {
  for (const char* body : {"", "{", "[]", "7", "{}", R"({"value":7})", R"({"value":null})", R"({"value":["x"]})",
                           "{\"value\":\"\xFF\"}", R"({"value":"x"} y)", R"({"value":"\ud800"})"}) {
    const auto answer = node_.HandleLocally("PUT", "/keys/k", body);
    EXPECT_EQ(answer.status, 400) << body;
    EXPECT_THAT(answer.body, HasSubstr("\"error\"")) << body;
  }
  EXPECT_THAT(node_.HandleLocally("PUT", "/keys/k", "{}").body, HasSubstr("value"));
  EXPECT_EQ(node_.Status("PUT", "/keys/k", "{\"value\":" + std::string(100'000, '[')), 400);
}

TEST_F(HttpTest, ValuesAboveSizeLimitGet413) {
  node_.consensus.deadlines_pass = false;  // With a sanitizer, parsing these bodies can take longer.
  EXPECT_EQ(node_.Status("PUT", "/keys/k", Value(std::string(1 << 20, 'v'))), 200);
  EXPECT_EQ(node_.HandleLocally("GET", "/keys/k").body.size(),
            (1 << 20) + std::string("{\"key\":\"k\",\"value\":\"\"}\n").size());
  EXPECT_EQ(node_.Status("PUT", "/keys/k", Value(std::string((1 << 20) + 1, 'v'))), 413);
  // Escapes do not count towards the limit.
  std::string escaped;
  for (int i = 0; i < 1 << 20; ++i) escaped += "\\u0001";
  EXPECT_EQ(node_.Status("PUT", "/keys/k", Value(escaped)), 200);
  const auto huge = node_.HandleLocally("PUT", "/keys/k", Value(std::string(9 << 20, 'v')));
  EXPECT_EQ(huge.status, 413);
  EXPECT_THAT(huge.body, HasSubstr("error"));
}

TEST_F(HttpTest, ContentTypeOfRequestIsIgnored) {
  const std::string body = Value(std::string(100'000, 'v'));
  for (const char* type : {"application/x-www-form-urlencoded", "multipart/form-data; boundary=x", "text/plain"}) {
    EXPECT_EQ(node_.HandleLocally("PUT", "/keys/k", body, {{"Content-Type", type}}).status, 200) << type;
  }
}

TEST_F(HttpTest, WrongMethodsGet405AndUnknownPaths404) {
  const auto patch = node_.HandleLocally("PATCH", "/keys/k", Value("v"));
  EXPECT_EQ(patch.status, 405);
  EXPECT_EQ(patch.get_header_value("Allow"), "GET, HEAD, PUT, DELETE, POST");
  EXPECT_THAT(patch.body, HasSubstr("error"));
  EXPECT_EQ(node_.HandleLocally("DELETE", "/status").get_header_value("Allow"), "GET, HEAD");
  for (const char* path : {"/nothing", "/keysy", "/status/"}) {
    const auto answer = node_.HandleLocally("GET", path);
    EXPECT_EQ(answer.status, 404) << path;
    EXPECT_THAT(answer.body, HasSubstr("error"));
    EXPECT_EQ(answer.get_header_value("Raftly-Node"), "node1");
  }
  const auto long_line = node_.HandleLocally("GET", "/keys/" + std::string(70'000, 'k'));
  EXPECT_EQ(long_line.status, 414);
  EXPECT_THAT(long_line.body, HasSubstr("error"));
}

TEST_F(HttpTest, StaleReadsNeedNoLeader) {
  node_.HandleLocally("PUT", "/keys/k", Value("v"));
  Elect(node_.leaders, "");
  EXPECT_EQ(node_.Status("GET", "/keys/k?consistency=stale"), 200);
  EXPECT_EQ(node_.Status("GET", "/keys/k?x=1&consistency=st%61le"), 200);
  EXPECT_EQ(node_.Status("GET", "/keys/k?consistency=strong"), 400);
  EXPECT_EQ(node_.Status("GET", "/keys/k?consistency="), 400);
}

TEST_F(HttpTest, ConsensusErrorsBecomeHttpStatuses) {
  node_.consensus.Reject(TimedOutError());
  EXPECT_EQ(node_.Status("PUT", "/keys/k", Value("v")), 504);
  node_.consensus.Reject(DiskFullError());
  EXPECT_EQ(node_.Status("PUT", "/keys/k", Value("v")), 507);
  node_.consensus.Reject(QueueFullError());
  const auto busy = node_.HandleLocally("PUT", "/keys/k", Value("v"));
  EXPECT_EQ(busy.status, 503);
  EXPECT_NE(busy.get_header_value("Retry-After"), "");
}

TEST_F(HttpTest, StatusAndReadinessDescribeNode) {
  EXPECT_EQ(node_.Status("GET", "/healthz"), 200);
  EXPECT_EQ(node_.Status("GET", "/readyz"), 503);
  NodeStatus status{.id = "node1",
                    .role = Role::kLeader,
                    .term = Term{3},
                    .leader = "node1",
                    .commit_index = Index{7},
                    .last_applied = Index{6},
                    .first_index = Index{2},
                    .snapshot_index = Index{1},
                    .snapshot_transfers = {{"node2", 37}}};
  node_.consensus.SetStatus(status);
  EXPECT_EQ(node_.Status("GET", "/readyz"), 503) << "entries that were committed before the start are not applied yet";
  status.ready = true;
  node_.consensus.SetStatus(status);
  EXPECT_EQ(node_.Status("GET", "/readyz"), 200);
  EXPECT_EQ(node_.HandleLocally("GET", "/status").body,
            R"({"id":"node1","state":"Leader","term":3,"leader_id":"node1","commit_index":7,"last_applied":6,)"
            R"("first_index":2,"snapshot_index":1,"log_bytes":0,"oldest_change":1,)"
            R"("snapshot_transfers":[{"to":"node2","percent":37}]})"
            "\n");
}

TEST_F(HttpTest, StatusAndReadinessReportTheConsistencyCheck) {
  node_.consensus.SetStatus({.id = "node1", .state_corrupt = true, .state_differs_from = {"node2"}});
  EXPECT_THAT(node_.HandleLocally("GET", "/readyz").body, HasSubstr("corrupt"));
  EXPECT_THAT(node_.HandleLocally("GET", "/status").body,
              HasSubstr(R"("state_corrupt":true,"state_differs_from":["node2"])"));
}

TEST_F(HttpTest, RequestThatWaitedTooLongForThreadIsNotExecuted) {
  KvService service(node_.consensus, node_.store, node_.leaders);
  KvApi api(service);
  Router router;
  api.Register(router);
  HttpRequest put{.method = "PUT", .target = "/keys/k", .body = Value("v")};
  put.received = service.Now() - 6s;
  EXPECT_EQ(router.HandleLocally(put).status, 503);
  EXPECT_EQ(node_.store.Get("k"), std::nullopt);
  put.received = Time();
  EXPECT_EQ(router.HandleLocally(put).status, 200);
}

TEST_F(HttpTest, BindFailsIfPortIsInUse) {
  const Router router;
  HttpServer second({.listen = node_.address()}, router);
  const absl::Status status = second.Bind();
  EXPECT_FALSE(status.ok());
  EXPECT_THAT(std::string(status.message()), HasSubstr(std::to_string(node_.port())));
}

TEST_F(HttpTest, ConnectionsAreRefusedBeforeStart) {
  const Router router;
  HttpServer server({.listen = {"127.0.0.1", 0}}, router);
  ASSERT_TRUE(server.Bind().ok());
  const auto connects = [&] { return httplib::Client("127.0.0.1", server.port()).Get("/healthz") != nullptr; };
  EXPECT_FALSE(connects());
  ASSERT_TRUE(server.Start().ok());
  EXPECT_TRUE(connects());
}

TEST_F(HttpTest, OnlyOneOfTwoServersGetsPort) {
  const Router router;
  HttpServer first({.listen = {"127.0.0.1", 0}}, router);
  ASSERT_TRUE(first.Bind().ok());
  const int port = first.port();
  HttpServer second({.listen = {"127.0.0.1", port}}, router);
  const absl::Status bound = second.Bind();
  ASSERT_TRUE(first.Start().ok());
  const absl::Status status = bound.ok() ? second.Start() : bound;
  EXPECT_FALSE(status.ok());
  EXPECT_THAT(std::string(status.message()), HasSubstr(std::to_string(port)));
}

// Sends `bytes`, and returns everything that the server sends until it closes the connection.
std::string Raw(int port, const std::string& bytes) {
  const RawClient client(port);
  client.Send(bytes);
  client.ShutdownWrite();
  return client.Rest();
}

TEST_F(HttpTest, BodyIsNeverParsedAsRequest) {
  const std::string hidden = "DELETE /keys/k HTTP/1.1\r\nHost: x\r\n\r\n";
  node_.HandleLocally("PUT", "/keys/k", Value("v"));
  const std::string length = "Content-Length: " + std::to_string(hidden.size()) + "\r\n\r\n";
  Raw(node_.port(), "GET /status HTTP/1.1\r\nHost: x\r\n" + length + hidden);
  Raw(node_.port(), "PUT /keys/x HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n" + length + hidden);
  Raw(node_.port(), "PUT /keys/x HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n" + length + hidden);
  Raw(node_.port(), "PUT /keys/x HTTP/1.1\r\nHost: x\r\nContent-Length: zero\r\n\r\n" + hidden);
  Raw(node_.port(), "PUT /keys/" + std::string(70'000, 'x') + " HTTP/1.1\r\nHost: x\r\n" + length + hidden);
  EXPECT_EQ(node_.Status("GET", "/keys/k"), 200);
}

TEST_F(HttpTest, PipelinedRequestsAreAnsweredInOrder) {
  const std::string all = Raw(node_.port(),
                              "PUT /keys/a HTTP/1.1\r\nHost: x\r\nContent-Length: 13\r\n\r\n{\"value\":\"1\"}"
                              "GET /keys/a HTTP/1.1\r\nHost: x\r\n\r\nGET /keys/b HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_LT(all.find("200 OK"), all.find(R"({"key":"a","value":"1"})"));
  EXPECT_LT(all.find(R"({"key":"a","value":"1"})"), all.find("404 Not Found"));
  EXPECT_THAT(all, HasSubstr("404 Not Found"));
}

TEST_F(HttpTest, ErrorThatEndsConnectionHasConnectionCloseHeader) {
  const std::string too_long = "GET /" + std::string(70'000, 'x') + " HTTP/1.1\r\nHost: x\r\n\r\n";
  for (const std::string& rejected :
       {std::string("GET /status HTTP/1.1\r\n\r\n"), std::string("no request at all\r\n\r\n"), too_long}) {
    const std::string answer = Raw(node_.port(), rejected + "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n");
    EXPECT_THAT(answer, HasSubstr("HTTP/1.1 4")) << rejected;
    EXPECT_THAT(answer, HasSubstr("\r\nConnection: close\r\n")) << rejected;
    EXPECT_THAT(answer, Not(HasSubstr("200 OK"))) << rejected;
  }
}

TEST(ForwardedByTheNode, WriteResponseNamesLeader) {
  TestNode follower("node1");
  Elect(follower.leaders, "node2");
  follower.consensus.Follow("node2");
  EXPECT_EQ(follower.HandleLocally("PUT", "/keys/k", Value("v")).get_header_value("Raftly-Node"), "node2");
  EXPECT_EQ(follower.HandleLocally("GET", "/keys/k").get_header_value("Raftly-Node"), "node1");
}

}  // namespace
}  // namespace raftly
