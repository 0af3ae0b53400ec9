// Tests which requests are rejected before they reach a handler (docs/security.md).
#include "server/api/access/request_filter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace raftly {
namespace {

using ::testing::HasSubstr;

const std::vector<std::string> kOwn = {"localhost", "node1:8001", "node2.internal:8001"};

// Sends requests through a RequestFilter to handlers that always return 200.
class RequestFilterTest : public ::testing::Test {
 protected:
  RequestFilterTest() {
    for (const char* method : {"GET", "PUT", "POST", "DELETE"}) {
      for (const char* path : {"/keys/", "/api/cluster/chaos/", "/api/chaos/", "/api/cluster", "/"}) {
        router_.AddPriority(method, path, [](const HttpRequest&) { return HttpResponse(); });
      }
    }
  }
  HttpResponse HandleLocally(const RequestFilter& front, const std::string& method, const std::string& target,
                             HttpHeaders headers) {
    const auto enter = [&](HttpRequest request, HttpResponder reply) { front.Handle(request, std::move(reply)); };
    return Await(enter, {.method = method, .target = target, .headers = std::move(headers)});
  }
  int Status(const std::vector<std::string>& others, const std::string& method, HttpHeaders headers) {
    const RequestFilter front(router_, {}, {}, {.hosts = AllowedHosts(kOwn, others)});
    return HandleLocally(front, method, "/keys/k", std::move(headers)).status;
  }

  Router router_;
};

TEST_F(RequestFilterTest, RequestsFromOtherOriginsAreRejected) {
  for (const char* method : {"GET", "PUT", "POST", "DELETE"}) {
    const HttpHeaders host = {{"Host", "localhost:8001"}};
    const auto with = [&](const char* origin) {
      HttpHeaders headers = host;
      headers.emplace_back("Origin", origin);
      return Status({}, method, headers);
    };
    EXPECT_EQ(Status({}, method, host), 200) << method;
    EXPECT_EQ(with("http://localhost:8001"), 200) << method;
    EXPECT_EQ(with("http://LOCALHOST:8001"), 200) << method;
    // A server on another port has another origin, even if the host name is allowed.
    EXPECT_EQ(with("http://localhost:3000"), 403) << method;
    EXPECT_EQ(with("http://localhost"), 403) << method;
    EXPECT_EQ(with("http://evil.example"), 403) << method;
    EXPECT_EQ(with("http://evil.example/localhost:8001"), 403) << method;
    EXPECT_EQ(with("null"), 403) << method;
  }
}

TEST_F(RequestFilterTest, OtherSitesMayLinkToPagesButNotToApi) {
  const RequestFilter front(router_);
  for (const char* site : {"cross-site", "same-site"}) {
    for (const char* path : {"/keys/k", "/api/snapshot", "/api/session", "/api/cluster", "/metrics"}) {
      EXPECT_EQ(HandleLocally(front, "GET", path, {{"Sec-Fetch-Site", site}}).status, 403) << site << path;
    }
    EXPECT_EQ(HandleLocally(front, "GET", "/", {{"Sec-Fetch-Site", site}}).status, 200) << site;
    EXPECT_EQ(Status({"app.example"}, "GET", {{"Sec-Fetch-Site", site}, {"Origin", "https://app.example"}}), 403);
  }
  for (const char* site : {"same-origin", "none"})
    EXPECT_EQ(Status({}, "GET", {{"Sec-Fetch-Site", site}}), 200) << site;
  EXPECT_EQ(Status({"proxy.example"}, "PUT", {{"Sec-Fetch-Site", "same-origin"}, {"Origin", "https://proxy.example"}}),
            200)
      << "the dashboard behind a proxy that rewrites Host";
}

// DNS rebinding: evil.example resolves to this node, so for the browser a page from evil.example:8001 and this node
// have the same origin.
TEST_F(RequestFilterTest, DnsRebindingIsRejected) {
  for (const char* method : {"GET", "PUT", "POST", "DELETE"}) {
    EXPECT_EQ(Status({}, method, {{"Host", "evil.example:8001"}, {"Origin", "http://evil.example:8001"}}), 403);
    EXPECT_EQ(Status({}, method, {{"Host", "evil.example:8001"}}), 403);
    EXPECT_EQ(Status({}, method, {{"Host", "localhost.evil.example:8001"}}), 403);
  }
  EXPECT_EQ(Status({"*"}, "GET", {{"Host", "evil.example:8001"}}), 200);
  EXPECT_EQ(Status({"*"}, "GET", {{"Host", "here"}, {"Origin", "http://elsewhere"}}), 403);
}

TEST_F(RequestFilterTest, MemberNamesAndIpAddressesAreAllowedHosts) {
  for (const char* host : {"localhost", "LocalHost:8002", "node1:8001", "node1", "node1.:8001", "node2.internal:8001",
                           "10.0.0.7:8001", "127.0.0.1", "[::1]:8001", "[fe80::1%25eth0]:8001", ""}) {
    EXPECT_EQ(Status({}, "GET", {{"Host", host}}), 200) << host;
  }
  EXPECT_EQ(Status({}, "GET", {}), 200);  // HTTP/1.0 requests need no Host header
  EXPECT_EQ(Status({}, "GET", {{"Host", "10.0.0.7.evil.example"}}), 403);
  EXPECT_EQ(Status({}, "GET", {{"Host", "2130706433.evil"}}), 403);
}

// A reverse proxy rewrites the Host header to the node's address, so Host no longer matches the browser's Origin.
TEST_F(RequestFilterTest, OriginBehindProxyMustBeAllowed) {
  const HttpHeaders proxied = {{"Host", "10.0.0.7:8001"}, {"Origin", "https://raftly.example.com"}};
  EXPECT_EQ(Status({}, "POST", proxied), 403);
  EXPECT_EQ(Status({"raftly.example.com"}, "POST", proxied), 200);
  EXPECT_EQ(Status({"RAFTLY.example.com:443"}, "POST", proxied), 200);
  EXPECT_EQ(Status({"raftly.example.com:80"}, "POST", proxied), 403);
  EXPECT_EQ(Status({".example.com"}, "POST", proxied), 200);
  EXPECT_EQ(Status({"other.example.com"}, "POST", proxied), 403);
  // If a proxy forwards the browser's Host header unchanged, the name in that header must be an allowed host.
  EXPECT_EQ(Status({}, "GET", {{"Host", "raftly.example.com"}}), 403);
  EXPECT_EQ(Status({"raftly.example.com"}, "GET", {{"Host", "raftly.example.com"}}), 200);
  EXPECT_EQ(Status({".example.com"}, "GET", {{"Host", "example.com"}}), 403);
}

TEST_F(RequestFilterTest, RejectionNamesAllowedHostsFlag) {
  const RequestFilter front(router_, {}, {}, {.hosts = AllowedHosts(kOwn, {})});
  const HttpResponse unknown = HandleLocally(front, "GET", "/keys/k", {{"Host", "raftly.example.com"}});
  EXPECT_THAT(unknown.body, HasSubstr("raftly.example.com"));
  EXPECT_THAT(unknown.body, HasSubstr("-allowed-hosts"));
  const HttpResponse foreign = HandleLocally(front, "GET", "/keys/k", {{"Origin", "http://evil.example"}});
  EXPECT_THAT(foreign.body, HasSubstr("-allowed-hosts"));
}

TEST_F(RequestFilterTest, ChaosFalseAllowsReadingButNotChangingFaults) {
  const RequestFilter front(router_, {}, {}, {.chaos = false});
  for (const char* path : {"/api/chaos/apply", "/api/chaos/heal", "/api/chaos/rules/x", "/api/cluster/chaos/isolate"}) {
    for (const char* method : {"POST", "DELETE"}) {
      const HttpResponse rejected = HandleLocally(front, method, path, {});
      EXPECT_EQ(rejected.status, 403) << method << " " << path;
      EXPECT_THAT(rejected.body, HasSubstr("-chaos=false"));
    }
    EXPECT_EQ(HandleLocally(front, "GET", path, {}).status, 200) << path;
  }
  EXPECT_EQ(HandleLocally(front, "POST", "/api/cluster", {}).status, 200);
  EXPECT_EQ(HandleLocally(front, "DELETE", "/keys/k", {}).status, 200);
}

TEST(AllowedHosts, EntryIsHostNameOrAddress) {
  for (const char* good : {"raftly", "raftly.example.com", "raftly:8001", ".svc", "10.0.0.7", "[::1]:80", "*", "a_b"}) {
    EXPECT_TRUE(AllowedHosts::IsEntry(good)) << good;
  }
  for (const char* bad : {"", ".", ":80", "http://raftly", "raftly/", "*.example.com", "a b", "[x]"}) {
    EXPECT_FALSE(AllowedHosts::IsEntry(bad)) << bad;
  }
}

}  // namespace
}  // namespace raftly
