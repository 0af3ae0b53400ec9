// Tests tokens, sessions and the rate limit for rejected requests (docs/security.md).
#include "server/api/access/access_control.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "server/api/access/rate_limiter.h"
#include "server/api/access/request_filter.h"
#include "server/api/assets.h"
#include "server/api/snapshot_api.h"
#include "server/http/engine/http_server.h"
#include "server/http/response_stream.h"
#include "tests/server/http/raw_client.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string Line(const std::string& name, const std::string& token, const std::string& more) {
  return absl::StrCat("{\"name\":\"", name, "\",\"sha256\":\"", ToHex(Sha256(token)), "\",", more, "}");
}

TEST(TokenFile, PrefixesThatAreNullOrMisspelledDoNotGiveAccessToAllKeys) {
  for (const char* prefixes : {R"("prefixes":null)", R"("prefix":["app/"])"}) {
    const auto table = TokenTable::Parse("[" + Line("app", "token", absl::StrCat(R"("role":"read",)", prefixes)) + "]");
    EXPECT_THAT(std::string(table.status().message()), ::testing::HasSubstr(R"("[0].prefix)"));
  }
}

class AccessTest : public ::testing::Test {
 protected:
  AccessTest() {
    access_.Register(router_);
    for (const char* method : {"GET", "PUT", "DELETE"}) {
      router_.AddPriority(method, "/keys/", [](const HttpRequest&) { return HttpResponse(); });
    }
    router_.AddPriority("GET", "/status", [](const HttpRequest&) { return HttpResponse(); });
    router_.AddPriority("GET", "/api/log", [](const HttpRequest&) { return HttpResponse(); });
    router_.AddPriority("GET", "/forgotten", [](const HttpRequest&) { return HttpResponse(); });
    router_.AddPriority("GET", "/healthz", [](const HttpRequest&) { return HttpResponse(); });
    SetTokens({Line("reader", "r-token", R"("role":"read")"), Line("writer", "w-token", R"("role":["read","write"])"),
               Line("scoped", "s-token", R"("role":["read","write"],"prefixes":["app/","é"])")});
  }
  void SetTokens(const std::vector<std::string>& lines) {
    std::string text = "[";
    for (const std::string& line : lines) absl::StrAppend(&text, text.size() > 1 ? "," : "", line);
    const auto table = TokenTable::Parse(text + "]");
    ASSERT_TRUE(table.ok()) << table.status();
    access_.SetTokens(*table);
  }
  HttpResponse HandleLocally(const HttpRequest& request) {
    const RequestFilter front(router_, {}, {}, {.access = &access_});
    const auto enter = [&](HttpRequest asked, HttpResponder reply) { front.Handle(asked, std::move(reply)); };
    return Await(enter, request);
  }
  HttpResponse HandleLocally(const std::string& method, const std::string& target, const std::string& token) {
    HttpRequest request{.method = method, .target = target};
    if (!token.empty()) request.headers = {{"Authorization", "Bearer " + token}};
    return HandleLocally(request);
  }
  // Starts a session with `token`. Returns the session cookie in the form in which a browser sends it.
  std::string LogIn(const std::string& token) {
    const HttpResponse response = HandleLocally(
        {.method = "POST", .target = "/api/session", .body = absl::StrCat("{\"token\":\"", token, "\"}")});
    const std::string cookie(FindHeader(response.headers, "Set-Cookie"));
    return cookie.substr(0, cookie.find(';'));
  }
  int StatusWith(const std::string& cookie) {
    return HandleLocally({.method = "GET", .target = "/status", .headers = {{"Cookie", "other=1; " + cookie}}}).status;
  }

  int drawn_ = 0;
  Router router_;
  AccessControl access_{[](const NodeId& node, std::string_view) { return node == "node1" || node == "node2"; },
                        "node1", [this] { return absl::StrCat("random", ++drawn_); }};
};

TEST_F(AccessTest, WithoutTokensAllRoutesAreOpen) {
  access_.SetTokens(nullptr);
  EXPECT_EQ(HandleLocally("PUT", "/keys/k", "").status, 200);
  EXPECT_EQ(HandleLocally("GET", "/forgotten", "").status, 200);
}

TEST_F(AccessTest, RequestWithoutValidTokenGets401) {
  const HttpResponse response = HandleLocally("PUT", "/keys/k", "");
  EXPECT_EQ(response.status, 401);
  EXPECT_THAT(response.body, HasSubstr("the role write"));
  EXPECT_THAT(std::string(FindHeader(response.headers, "WWW-Authenticate")), HasSubstr("Bearer"));
  EXPECT_EQ(HandleLocally("PUT", "/keys/k", "wrong").status, 401);
  EXPECT_EQ(HandleLocally("GET", "/nothing", "").status, 401);
  EXPECT_EQ(HandleLocally("GET", "/healthz", "").status, 200);
}

TEST_F(AccessTest, RoleAllowsOnlyItsRoutes) {
  EXPECT_EQ(HandleLocally("GET", "/keys/k", "r-token").status, 200);
  EXPECT_EQ(HandleLocally("HEAD", "/keys/k", "r-token").status, 200);
  const HttpResponse rejected = HandleLocally("PUT", "/keys/k", "r-token");
  EXPECT_EQ(rejected.status, 403);
  EXPECT_THAT(rejected.body, HasSubstr(R"(the role write is needed; the roles of the token \"reader\" are: read)"));
  EXPECT_EQ(HandleLocally("PUT", "/keys/k", "w-token").status, 200);
  EXPECT_EQ(HandleLocally("GET", "/nothing", "r-token").status, 404);
  EXPECT_EQ(HandleLocally("PATCH", "/status", "r-token").status, 405);
}

TEST_F(AccessTest, RouteWithoutRoleIsForbidden) {
  EXPECT_EQ(HandleLocally("GET", "/forgotten", "w-token").status, 403);
}

TEST_F(AccessTest, TokenWithPrefixesAllowsOnlyMatchingKeys) {
  EXPECT_EQ(HandleLocally("PUT", "/keys/app/x", "s-token").status, 200);
  EXPECT_EQ(HandleLocally("PUT", "/keys/%61pp%2Fx", "s-token").status, 200);
  EXPECT_EQ(HandleLocally("GET", "/keys/%C3%A9", "s-token").status, 200);
  EXPECT_EQ(HandleLocally("GET", "/keys/app", "s-token").status, 403);
  EXPECT_EQ(HandleLocally("DELETE", "/keys/other", "s-token").status, 403);
  EXPECT_EQ(HandleLocally("GET", "/api/log", "s-token").status, 403);
  EXPECT_EQ(HandleLocally("GET", "/status", "s-token").status, 200);
}

TEST_F(AccessTest, CookieIsValidUntilSessionEnds) {
  const std::string cookie = LogIn("r-token");
  EXPECT_EQ(StatusWith(cookie), 200);
  EXPECT_EQ(StatusWith(cookie + "x"), 401);
  EXPECT_EQ(HandleLocally({.method = "DELETE", .target = "/api/session", .headers = {{"Cookie", cookie}}}).status, 200);
  EXPECT_EQ(StatusWith(cookie), 401);  // the cookie is invalid after logout
  EXPECT_EQ(LogIn("wrong"), "");
}

TEST(Sessions, EndAfterTwelveHoursEvenIfTheyAreUsed) {
  Sessions sessions([] { return "id"; });
  const Time login{std::chrono::hours(100)};
  const std::string id = sessions.Begin(Sha256("token"), login);
  EXPECT_TRUE(sessions.Find(id, login + std::chrono::hours(12) - std::chrono::seconds(1)));
  EXPECT_FALSE(sessions.Find(id, login + std::chrono::hours(12)));
}

TEST_F(AccessTest, RemovingTokenEndsItsSessions) {
  const std::string cookie = LogIn("r-token");
  SetTokens({Line("writer", "w-token", R"("role":"write")")});
  EXPECT_EQ(StatusWith(cookie), 401);
  EXPECT_EQ(HandleLocally("GET", "/status", "r-token").status, 401);
}

TEST_F(AccessTest, SessionCookieIsHttpOnlyAndSameSite) {
  HttpRequest request{.method = "POST", .target = "/api/session", .body = R"({"token":"r-token"})"};
  EXPECT_THAT(std::string(FindHeader(HandleLocally(request).headers, "Set-Cookie")),
              HasSubstr("; HttpOnly; SameSite=Strict"));
  EXPECT_THAT(std::string(FindHeader(HandleLocally(request).headers, "Set-Cookie")), Not(HasSubstr("Secure")));
  request.client = std::make_shared<ClientInfo>(ClientInfo{.address = "10.0.0.1", .encrypted = true});
  EXPECT_THAT(std::string(FindHeader(HandleLocally(request).headers, "Set-Cookie")), HasSubstr("; Secure"));
  request.headers = {{"Origin", "https://elsewhere.example"}, {"Host", "localhost"}};
  EXPECT_EQ(HandleLocally(request).status, 403);
}

TEST_F(AccessTest, CallerHeaderIsAcceptedFromNodesOnly) {
  HttpRequest request{.method = "PUT", .target = "/keys/k", .headers = {{kCallerHeader, "writer;write"}}};
  EXPECT_EQ(HandleLocally(request).status, 401);
  request.client =
      std::make_shared<ClientInfo>(ClientInfo{.address = "10.0.0.2", .encrypted = true, .peer_names = {"node2"}});
  EXPECT_EQ(HandleLocally(request).status, 200);
  request.headers = {{kCallerHeader, "reader;read"}};
  EXPECT_EQ(HandleLocally(request).status, 403);
  // A peer that forwards a request names the original caller in kCallerHeader. A peer that sends no such header gets
  // read-only access.
  request.headers = {};
  EXPECT_EQ(HandleLocally(request).status, 403);
  request.method = "GET";
  EXPECT_EQ(HandleLocally(request).status, 200);
}

TEST_F(AccessTest, ForwardedCallerKeepsItsPrefixes) {
  const Caller scoped{.name = "scoped", .roles = {AccessRole::kRead}, .prefixes = {"app/", "a;b\n"}};
  const auto node = std::make_shared<ClientInfo>(ClientInfo{.peer_names = {"node2"}});
  const auto status = [&](const std::string& target, const std::string& header) {
    return HandleLocally({.method = "GET", .target = target, .headers = {{kCallerHeader, header}}, .client = node})
        .status;
  };
  EXPECT_EQ(status("/keys/app/x", CallerHeader(scoped)), 200);
  EXPECT_EQ(status("/keys/a%3Bb%0Ax", CallerHeader(scoped)), 200);
  EXPECT_EQ(status("/keys/another", CallerHeader(scoped)), 403);
  EXPECT_EQ(status("/keys/another", "scoped;read;%"), 401);
}

TEST_F(AccessTest, TokenAndBodySizeAreCheckedBeforeBodyArrives) {
  const RequestFilter front(router_, {}, {}, {.access = &access_});
  HttpServer http({.listen = {"127.0.0.1", 0}}, front);
  ASSERT_TRUE(http.Bind().ok());
  ASSERT_TRUE(http.Start().ok());
  const auto status = [&](const char* request, const char* token, const char* length, const char* body = "") {
    const RawClient client(http.port());
    client.Send(absl::StrCat(request, " HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nAuthorization: Bearer ", token,
                             "\r\n", length, "\r\n\r\n", body));
    return std::stoi(client.Until("\r\n\r\n").substr(9, 3));
  };
  EXPECT_EQ(status("PUT /keys/k", "w-token", "Content-Length: 8000000"), 100);
  EXPECT_EQ(status("PUT /keys/k", "wrong", "Content-Length: 8000000"), 401);
  EXPECT_EQ(status("PUT /keys/k", "r-token", "Content-Length: 8000000"), 403);
  EXPECT_EQ(status("PUT /keys/k", "s-token", "Transfer-Encoding: chunked"), 403);
  EXPECT_EQ(status("POST /api/session", "", "Content-Length: 4096"), 100);
  EXPECT_EQ(status("POST /api/session", "", "Content-Length: 4097"), 413);
  EXPECT_EQ(status("POST /api/session", "", "Transfer-Encoding: chunked", "1001\r\n"), 413);
  EXPECT_EQ(status("GET /healthz", "", "Content-Length: 4097"), 413);
  EXPECT_EQ(status("POST /api/config", "w-token", "Content-Length: 65537"), 413);
}

TEST_F(AccessTest, LimitsCountRequestsUnderNameOfToken) {
  const RequestFilter front(router_, {}, {}, {.access = &access_});
  HttpRequest request{.method = "GET", .target = "/status", .headers = {{"Authorization", "Bearer r-token"}}};
  ASSERT_FALSE(front.CheckHead(request).has_value());
  EXPECT_EQ(front.CallerName(request), "reader");
}

// The nodes' certificate authority may also sign certificates for clients or other servers. The holder of such a
// certificate must not be treated as a node.
TEST_F(AccessTest, CallerHeaderIsIgnoredIfCertificateNamesNoMember) {
  HttpRequest request{.method = "PUT", .target = "/keys/k", .headers = {{kCallerHeader, "writer;write"}}};
  request.client = std::make_shared<ClientInfo>(
      ClientInfo{.address = "10.0.0.2", .encrypted = true, .peer_names = {"alice.example"}});
  EXPECT_EQ(HandleLocally(request).status, 401);
  request.client = std::make_shared<ClientInfo>(
      ClientInfo{.address = "10.0.0.2", .encrypted = true, .peer_names = {"alice.example", "node2"}});
  EXPECT_EQ(HandleLocally(request).status, 200);
}

TEST_F(AccessTest, AddressWithManyRejectedRequestsGets429) {
  int rejections = 0;
  const RequestFilter front(router_, {}, {},
                            {.access = &access_, .on_rejected = [&](const HttpRequest&, int) { ++rejections; }});
  const auto enter = [&](HttpRequest asked, HttpResponder reply) { front.Handle(asked, std::move(reply)); };
  const auto from = [&](const char* address, const std::string& token) {
    HttpRequest request{.method = "GET", .target = "/status", .headers = {{"Authorization", "Bearer " + token}}};
    request.client = std::make_shared<ClientInfo>(ClientInfo{.address = address});
    return Await(enter, request).status;
  };
  std::map<int, int> answers;
  for (int i = 0; i < 1000; ++i) ++answers[from("10.0.0.1", absl::StrCat("guess", i))];
  EXPECT_GT(answers[429], 900);
  EXPECT_EQ(answers[401], rejections);
  EXPECT_EQ(from("10.0.0.2", "wrong"), 401);
  EXPECT_EQ(from("10.0.0.1", "r-token"), 200);  // the rate limit does not block requests with a valid token
}

TEST_F(AccessTest, LoginAttemptsWithWrongTokensAreLimited) {
  int rejections = 0;
  const RequestFilter front(router_, {}, {},
                            {.access = &access_, .on_rejected = [&](const HttpRequest&, int) { ++rejections; }});
  const auto enter = [&](HttpRequest asked, HttpResponder reply) { front.Handle(asked, std::move(reply)); };
  std::map<int, int> answers;
  const auto log_in = [&](const std::string& token) {
    HttpRequest request{.method = "POST", .target = "/api/session"};
    request.body = absl::StrCat("{\"token\":\"", token, "\"}");
    return Await(enter, request).status;
  };
  for (int i = 0; i < 1000; ++i) ++answers[log_in(absl::StrCat("guess", i))];
  EXPECT_GT(answers[429], 900);
  EXPECT_EQ(answers[401], rejections);
  EXPECT_EQ(log_in("r-token"), 200);
}

TEST_F(AccessTest, TooManySessionsEndOnlyThoseOfSameToken) {
  const std::string cookie = LogIn("w-token");
  const std::string first = LogIn("r-token");
  for (size_t i = 0; i < Sessions::kMaxSessions; ++i) LogIn("r-token");
  EXPECT_EQ(StatusWith(first), 401);
  EXPECT_EQ(StatusWith(cookie), 200);
}

class Endless : public ResponseStream {
 public:
  void Begin(std::weak_ptr<ResponseSink>) override {}
  ReadResult Next(std::string& out) override {
    out += "more";
    return ReadResult::kData;
  }
};

TEST_F(AccessTest, StreamEndsWithItsTokenOrSession) {
  const auto open = [&](HttpHeaders headers) {
    return access_.WrapStream({.method = "GET", .target = "/api/watch", .headers = std::move(headers)},
                              std::make_shared<Endless>());
  };
  const auto next = [](ResponseStream& stream) {
    std::string out;
    const auto read_result = stream.Next(out);
    EXPECT_EQ(out, read_result == ResponseStream::ReadResult::kData ? "more" : "");
    return read_result;
  };
  const std::string cookie = LogIn("r-token");
  const auto by_token = open({{"Authorization", "Bearer r-token"}});
  const auto by_cookie = open({{"Cookie", cookie}});
  const auto other = open({{"Authorization", "Bearer w-token"}});
  for (const auto& stream : {by_token, by_cookie, other}) EXPECT_EQ(next(*stream), ResponseStream::ReadResult::kData);
  HandleLocally({.method = "DELETE", .target = "/api/session", .headers = {{"Cookie", cookie}}});
  EXPECT_EQ(next(*by_cookie), ResponseStream::ReadResult::kFailed);
  EXPECT_EQ(next(*by_token), ResponseStream::ReadResult::kData);
  SetTokens({Line("writer", "w-token", R"("role":"read")"), Line("reader", "r-token", R"("role":"chaos")")});
  EXPECT_EQ(next(*by_token), ResponseStream::ReadResult::kFailed);
  EXPECT_EQ(next(*other), ResponseStream::ReadResult::kData);
}

TEST(Pages, OnlyTheLabWorkerMayCompileWebAssembly) {
  Router router;
  RegisterAssets(router);
  std::vector<std::string> targets = {"/", "/lab", "/lab/stale-read"};
  for (const Asset& asset : EmbeddedAssets()) targets.push_back("/" + std::string(asset.name));
  std::vector<std::string> allowed;
  for (const std::string& target : targets) {
    const HttpResponse response = router.HandleLocally({.method = "GET", .target = target});
    const std::string_view policy = FindHeader(response.headers, "Content-Security-Policy");
    if (policy.find("unsafe") == std::string_view::npos) continue;
    EXPECT_EQ(policy, "default-src 'none'; script-src 'wasm-unsafe-eval'");
    allowed.push_back(target);
  }
  EXPECT_THAT(allowed, ::testing::ElementsAre(::testing::MatchesRegex("/assets/engine-[0-9a-f]+\\.js")));
}

TEST(Pages, OpenWithAnyQuery) {
  Router router;
  RegisterAssets(router);
  for (const char* link : {"/?utm=1&utm=2", "/lab?q=100%"})
    EXPECT_EQ(router.HandleLocally({.method = "GET", .target = link}).status, 200) << link;
}

TEST(Pages, RunNoInlineScripts) {
  Router router;
  RegisterAssets(router);
  for (const char* page : {"/", "/lab"}) {
    const HttpResponse response = router.HandleLocally({.method = "GET", .target = page});
    const std::string policy(FindHeader(response.headers, "Content-Security-Policy"));
    EXPECT_THAT(policy, HasSubstr("default-src 'self'"));
    EXPECT_EQ(policy.find("frame-ancestors 'none'") != std::string::npos, std::string_view(page) == "/") << page;
    EXPECT_THAT(policy, Not(HasSubstr("unsafe")));
    EXPECT_EQ(FindHeader(response.headers, "X-Content-Type-Options"), "nosniff");
    const std::string html(response.static_body);
    size_t scripts = 0;
    for (size_t at = html.find("<script"); at != std::string::npos; at = html.find("<script", at + 1)) {
      EXPECT_LT(html.find(" src=", at), html.find('>', at)) << page;
      ++scripts;
    }
    EXPECT_GT(scripts, 0U);
    EXPECT_THAT(html, Not(::testing::ContainsRegex(" on[a-z]+=")));
  }
}

TEST(BackupRateLimit, AllowsBurstAndThenOnePerInterval) {
  BackupRateLimit limit;
  for (const Time now : {Time(), Time(std::chrono::hours(1))}) {
    for (int i = 0; i < BackupRateLimit::kBurst; ++i) EXPECT_EQ(limit.Acquire(now), Duration::zero());
    EXPECT_EQ(limit.Acquire(now), BackupRateLimit::kInterval);
    EXPECT_EQ(limit.Acquire(now + BackupRateLimit::kInterval), Duration::zero());
    EXPECT_EQ(limit.Acquire(now + BackupRateLimit::kInterval), BackupRateLimit::kInterval);
  }
}

TEST(RateLimiter, AllowsTenPerSecondPerAddressOrIpv6Network) {
  RateLimiter limit;
  const Time now{std::chrono::seconds(100)};
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(limit.Allow(absl::StrCat("2001:db8::", i), now));
  EXPECT_FALSE(limit.Allow("2001:db8::ffff", now));
  EXPECT_TRUE(limit.Allow("2001:db8:0:1::1", now));
  EXPECT_TRUE(limit.Allow("2001:db8::1", now + std::chrono::seconds(1)));
}

TEST(Tokens, FileErrorsNameFieldButNotItsValue) {
  const auto error = [](const std::string& text) { return std::string(TokenTable::Parse(text).status().message()); };
  const std::string good = Line("a", "token", R"("role":"read")");
  EXPECT_TRUE(TokenTable::Parse("[" + good + "]").ok());
  EXPECT_TRUE(TokenTable::Parse("[]").ok());
  EXPECT_THAT(error("[" + good + "," + good + "]"), HasSubstr("\"[1].name"));
  EXPECT_THAT(error(R"([{"name":"a","sha256":"secret","role":"read"}])"), HasSubstr("\"[0].sha256"));
  EXPECT_THAT(error(R"([{"name":"a","sha256":"secret","role":"read"}])"), Not(HasSubstr("secret")));
  EXPECT_THAT(error("[" + Line("a", "t", R"("role":"admin")") + "]"), HasSubstr("\"[0].role"));
  EXPECT_THAT(error("[" + Line("a b", "t", R"("role":"read")") + "]"), HasSubstr("\"[0].name"));
  EXPECT_THAT(error("[" + Line("a", "t", R"("role":"read","prefixes":[])") + "]"), HasSubstr("prefixes"));
  EXPECT_FALSE(TokenTable::Parse("nonsense").ok());
  // Unknown fields are errors. If a misspelt "prefixes" were ignored, the token would give access to all keys.
  EXPECT_THAT(error("[" + Line("a", "t", R"("role":"read","prefix":["app/"])") + "]"), HasSubstr("\"[0].prefix"));
  EXPECT_THAT(error("[" + good + "," + Line("b", "token", R"("role":"chaos")") + "]"), HasSubstr("\"[1].sha256"));
}

}  // namespace
}  // namespace raftly
