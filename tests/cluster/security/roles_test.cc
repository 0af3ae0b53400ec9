// Tests tokens and roles (docs/security.md) on every route in the OpenAPI document.
#include <gmock/gmock.h>

#include <csignal>
#include <nlohmann/json.hpp>

#include "server/api/access/roles.h"
#include "server/api/access/tokens.h"
#include "tests/cluster/support/certificate_files.h"
#include "tests/cluster/support/event_stream.h"
#include "tests/cluster/support/openapi_spec.h"
#include "tests/cluster/support/token_files.h"

namespace raftly::test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using Operation = OpenApiSpec::Operation;

// Returns the roles that an operation requires according to the OpenAPI document. Empty if it needs no token.
std::vector<std::string> RolesIn(const Operation& operation) {
  if (operation.security.empty()) return {};
  return operation.security.at(0).at("token").get<std::vector<std::string>>();
}

// Returns the first role in `needed` that is missing from the comma-separated list `roles`, or "" if none is missing.
std::string Missing(const std::vector<std::string>& needed, const std::string& roles) {
  for (const std::string& role : needed) {
    if (roles.find(role) == std::string::npos) return role;
  }
  return "";
}

TEST(Roles, RequiredRolesMatchTheOpenApiSpec) {
  for (const Operation& operation : ServerApiSpec().operations()) {
    ASSERT_TRUE(operation.security.is_array()) << operation.name() << " has no security field";
    const auto need = FindRequiredAccess(operation.method, operation.target.substr(0, operation.target.find('?')));
    ASSERT_TRUE(need.has_value()) << operation.name();
    std::vector<std::string> roles;
    for (const auto& role : {need->role, need->second_role}) {
      if (role) roles.emplace_back(ToString(*role));
    }
    EXPECT_EQ(roles, RolesIn(operation)) << operation.name();
  }
}

class RolesTest : public ::testing::Test {
 protected:
  void Start() {
    cluster_.Start(1, {"-tokens", tokens_.path()});
    ASSERT_TRUE(Eventually([&] { return AskAs("", "GET", "/readyz").status == 200; })) << cluster_.ErrorOutput(1);
  }
  Answer AskAs(const std::string& token, const std::string& method, const std::string& target,
               const std::string& body = "", const std::multimap<std::string, std::string>& headers = {}) const {
    return Ask(cluster_.http_port(1), method, target, body, kTimeout, headers, {.token = token});
  }
  // Sends a request that must be rejected. Repeats it while the status is 429, which the server returns for a while
  // after too many invalid tokens.
  Answer Rejected(const std::string& token, const Operation& operation) const {
    Answer answer;
    EXPECT_TRUE(Eventually([&] {
      answer = AskAs(token, operation.method, operation.target, operation.body);
      return answer.status != 429;
    }));
    return answer;
  }

  TokenFiles tokens_;
  TestCluster cluster_{1};
};

TEST_F(RolesTest, EveryRouteRequiresExactlyItsDocumentedRoles) {
  Start();
  for (const Operation& operation : ServerApiSpec().operations()) {
    const auto needed = RolesIn(operation);
    if (needed.empty()) continue;
    const Answer non_member = Rejected("", operation);
    EXPECT_EQ(non_member.status, 401) << operation.name();
    EXPECT_EQ(ServerApiSpec().CheckResponse(operation, non_member), "") << operation.name();
    std::string enough;
    for (const auto& [roles, token] : tokens_.all()) {
      const std::string missing = Missing(needed, roles);
      if (missing.empty()) {
        enough = token;
        continue;
      }
      const Answer answer = Rejected(token, operation);
      EXPECT_EQ(answer.status, 403) << operation.name() << " as " << roles;
      EXPECT_THAT(answer.body, HasSubstr("the role " + missing + " is needed"));
    }
    ASSERT_NE(enough, "") << operation.name();
    // Event streams never end, so they need tests of their own: events_test.cc and watch_test.cc.
    if (operation.path == "/api/events" || operation.path == "/api/watch") continue;
    const int status = AskAs(enough, operation.method, operation.target, operation.body).status;
    EXPECT_TRUE(status != 401 && status != 403 && status != 429) << operation.name() << ": " << status;
  }
}

TEST_F(RolesTest, TokenWithPrefixesUsesOnlyItsOwnLeases) {
  const auto entry = [](const std::string& name) {
    return R"({"name":")" + name + R"(","sha256":")" + ToHex(Sha256(name)) +
           R"(","role":["read","write"],"prefixes":[")" + name + "\"]}";
  };
  WriteFile(tokens_.path(), "[" + entry("a") + "," + entry("b") + "]");
  Start();
  const std::string id = AskAs("a", "POST", "/api/leases", R"({"ttl_ms":600000})").Field("id");
  EXPECT_EQ(AskAs("a", "PUT", "/keys/a", R"({"value":"","lease":)" + id + "}").status, 200);
  for (const char* method : {"GET", "DELETE"}) {
    EXPECT_EQ(AskAs("b", method, "/api/leases/" + id).status, 404);
    EXPECT_EQ(AskAs("a", method, "/api/leases/" + id).status, 200);
  }
}

TEST_F(RolesTest, RejectedReadDoesNotRevealWhetherKeyExists) {
  Start();
  ASSERT_EQ(AskAs(tokens_.Of("write"), "PUT", "/keys/there", PutBody("v")).status, 200);
  for (const char* token : {"", "chaos"}) {
    const std::string shown = *token == '\0' ? "" : tokens_.Of(token);
    EXPECT_EQ(AskAs(shown, "GET", "/keys/there").body, AskAs(shown, "GET", "/keys/not").body);
  }
}

TEST_F(RolesTest, TokenFileContainsNothingThatGrantsAccess) {
  Start();
  const std::string file = ReadFile(tokens_.path());
  for (const auto& [role, token] : tokens_.all()) EXPECT_THAT(file, Not(HasSubstr(token))) << role;
  for (const auto& entry : nlohmann::json::parse(file)) {
    EXPECT_EQ(AskAs(entry.at("sha256").get<std::string>(), "GET", "/status").status, 401);
  }
}

TEST_F(RolesTest, TokenWithPrefixesReachesOnlyItsKeys) {
  auto entries = nlohmann::json::parse(ReadFile(tokens_.path()));
  for (auto& entry : entries) {
    if (entry.at("name") == "both") entry["prefixes"] = {"app/"};
  }
  WriteFile(tokens_.path(), entries.dump());
  Start();
  ASSERT_EQ(AskAs(tokens_.Of("write"), "PUT", "/keys/other", PutBody("secret")).status, 200);
  const std::string& token = tokens_.Of("read,write");
  const auto status = [&](const char* method, const char* target, const std::string& body = "") {
    int last = 0;
    Eventually([&] { return (last = AskAs(token, method, target, body).status) != 429; });
    return last;
  };
  EXPECT_EQ(status("PUT", "/keys/app/k", PutBody("v")), 200);
  EXPECT_EQ(status("GET", "/keys/app%2Fk"), 200);
  EXPECT_EQ(status("POST", "/api/txn", R"({"then":[{"op":"get","key":"app/k"}]})"), 200);
  EXPECT_EQ(status("GET", "/api/index"), 200);
  EXPECT_THAT(AskAs(token, "GET", "/keys?prefix=app/").body, AllOf(HasSubstr("app/k"), Not(HasSubstr("other"))));
  EXPECT_EQ(EventStream(cluster_.http_port(1), {.target = "/api/watch?prefix=app/", .token = token}).status(), 200);
  for (const char* target : {"/keys/other", "/keys", "/keys?prefix=app", "/api/watch", "/api/watch?prefix=o",
                             "/api/log", "/api/cluster/log", "/api/events"}) {
    EXPECT_EQ(status("GET", target), 403) << target;
  }
  EXPECT_EQ(status("PUT", "/keys/other", PutBody("v")), 403);
  EXPECT_EQ(status("DELETE", "/keys/other"), 403);
  EXPECT_EQ(status("POST", "/api/txn", R"({"then":[{"op":"delete","key":"other"}]})"), 403);
  for (const char* target : {"/keys/app/../other", "/keys?prefix=app/&prefix=", "/keys?prefix=&prefix=app/"}) {
    EXPECT_THAT(AskAs(token, "GET", target).body, Not(HasSubstr("secret"))) << target;
  }
  EXPECT_EQ(AskAs(tokens_.Of("read"), "GET", "/keys/other").Field("value"), "secret");
}

TEST_F(RolesTest, InvalidTokensAreRateLimitedWhileValidOnesWork) {
  Start();
  int limited = 0;
  for (int i = 0; i < 100; ++i) {
    const Answer answer = AskAs("guess" + std::to_string(i), "GET", "/status");
    if (answer.status != 429) continue;
    ++limited;
    EXPECT_EQ(answer.Header("retry-after"), "1");
  }
  EXPECT_GT(limited, 0);
  EXPECT_EQ(AskAs(tokens_.Of("read"), "GET", "/status").status, 200);
}

TEST_F(RolesTest, SessionCookieWorksUntilLogout) {
  Start();
  const Answer begun = AskAs("", "POST", "/api/session", "{\"token\":\"" + tokens_.Of("read") + "\"}");
  ASSERT_EQ(begun.status, 200) << begun.body;
  EXPECT_THAT(begun.Header("set-cookie"), HasSubstr("HttpOnly; SameSite=Strict"));
  const std::string cookie = begun.Header("set-cookie").substr(0, begun.Header("set-cookie").find(';'));
  const auto status = [&] { return AskAs("", "GET", "/status", "", {{"Cookie", cookie}}).status; };
  EXPECT_EQ(status(), 200);
  EXPECT_EQ(AskAs("", "PUT", "/keys/k", PutBody("v"), {{"Cookie", cookie}}).status, 403);
  const Answer foreign =
      AskAs("", "POST", "/api/session", "{}", {{"Cookie", cookie}, {"Origin", "http://elsewhere.example"}});
  EXPECT_EQ(foreign.status, 403);
  EXPECT_EQ(AskAs("", "DELETE", "/api/session", "", {{"Cookie", cookie}}).status, 200);
  EXPECT_EQ(status(), 401);
}

TEST_F(RolesTest, ChangedTokenFileIsReloadedAndInvalidOneIsIgnored) {
  Start();
  ASSERT_EQ(AskAs(tokens_.Of("read"), "GET", "/status").status, 200);
  WriteFile(tokens_.path(), "nonsense");
  cluster_.Signal(1, SIGHUP);
  ASSERT_TRUE(
      Eventually([&] { return cluster_.ErrorOutput(1).find("cannot use changed files") != std::string::npos; }));
  EXPECT_EQ(AskAs(tokens_.Of("read"), "GET", "/status").status, 200);
  tokens_.Write({"write"});
  EXPECT_TRUE(Eventually([&] { return AskAs(tokens_.Of("read"), "GET", "/status").status == 401; }));
}

TEST_F(RolesTest, WatchEndsWhenItsTokenIsRevoked) {
  Start();
  EventStream stream(cluster_.http_port(1), {.target = "/api/watch?prefix=k", .token = tokens_.Of("read")});
  ASSERT_EQ(stream.status(), 200) << stream.head();
  const auto put = [&] { return AskAs(tokens_.Of("write"), "PUT", "/keys/k", PutBody("v")).status; };
  ASSERT_EQ(put(), 200);
  ASSERT_TRUE(stream.Next());
  tokens_.Write({"write"});
  ASSERT_TRUE(Eventually([&] { return AskAs(tokens_.Of("read"), "GET", "/status").status == 401; }));
  ASSERT_EQ(put(), 200);
  EXPECT_FALSE(stream.Next()) << "the stream must not deliver changes after its token was revoked";
  EXPECT_TRUE(stream.ended());
}

TEST_F(RolesTest, AdministrativeAndRejectedRequestsAreLoggedWithoutSecrets) {
  cluster_.Start(1, {"-tokens", tokens_.path(), "-log-level", "debug"});
  ASSERT_TRUE(Eventually([&] { return AskAs("", "GET", "/readyz").status == 200; }));
  const std::string guess = "raftly_guessed-token";
  AskAs(guess, "GET", "/keys/k?token=secret-query");
  AskAs(tokens_.Of("read"), "GET", "/keys?prefix=secret-query");
  AskAs(tokens_.Of("read"), "PUT", "/keys/k", PutBody("v"));
  AskAs(tokens_.Of("write"), "PUT", "/keys/k", PutBody("secret-value"));
  AskAs(tokens_.Of("operate"), "POST", "/api/config", R"({"heartbeat_ms":51})");
  AskAs(tokens_.Of("operate"), "POST", "/api/snapshot");
  AskAs(tokens_.Of("chaos"), "POST", "/api/chaos/heal?secret-query");
  const Answer begun = AskAs("", "POST", "/api/session", "{\"token\":\"" + tokens_.Of("read") + "\"}");
  AskAs("", "POST", "/api/session", "{\"token\":\"" + guess + "\"}");
  ASSERT_EQ(cluster_.Terminate(1), 0);
  const std::string log = cluster_.ErrorOutput(1);
  const std::string from = " address=127.0.0.1 request=";
  EXPECT_THAT(log, HasSubstr("request rejected name=\"\"" + from + "\"GET /keys/k\" status=401"));
  EXPECT_THAT(log, HasSubstr("request rejected name=read" + from + "\"PUT /keys/k\" status=403"));
  EXPECT_THAT(log, HasSubstr("administrative request name=operate" + from + "\"POST /api/config\" status=200"));
  EXPECT_THAT(log, HasSubstr("administrative request name=operate" + from + "\"POST /api/snapshot\" status=200"));
  EXPECT_THAT(log, HasSubstr("administrative request name=chaos" + from + "\"POST /api/chaos/heal\" status=400"));
  EXPECT_THAT(log, HasSubstr("request method=GET path=/keys status=200"));
  EXPECT_THAT(log,
              ::testing::ContainsRegex("request method=PUT path=/keys/k status=200 us=[0-9]+ name=write address=127"));
  for (const auto& [role, token] : tokens_.all()) EXPECT_THAT(log, Not(HasSubstr(token))) << role;
  const std::string cookie = begun.Header("set-cookie");
  EXPECT_THAT(log, Not(HasSubstr(cookie.substr(cookie.find('=') + 1, 64))));
  for (const char* secret : {"guessed-token", "secret-value", "secret-query"}) EXPECT_THAT(log, Not(HasSubstr(secret)));
}

TEST_F(RolesTest, RequestsToOtherNodesUseTheCallersRole) {
  const CertificateFiles files;
  TestCluster cluster(3);
  for (int node = 1; node <= 3; ++node) {
    const std::string name = cluster.Name(node);
    files.Write(name, files.ours.Sign({.names = CertificateFiles::NamesOf(name)}));
    cluster.Start(node,
                  files.PeerFlags(name) + files.HttpFlags(name) + std::vector<std::string>{"-tokens", tokens_.path()});
  }
  const auto as = [&](const std::string& role) {
    cluster.SetAccess({.ca_certificates = files.Path("ca.crt"), .token = tokens_.Of(role)});
  };
  as("read");
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  EXPECT_TRUE(Eventually([&] {
    const Answer answer = cluster.Ask(1, "GET", "/api/cluster");
    return answer.status == 200 && answer.body.find("Down") == std::string::npos;
  }));
  const std::string change = R"({"heartbeat_ms":81})";
  EXPECT_EQ(cluster.Ask(1, "POST", "/api/cluster/config", change).status, 403);
  as("operate");
  EXPECT_TRUE(Eventually([&] {
    const Answer answer = cluster.Ask(1, "POST", "/api/cluster/config", change);
    return answer.status == 200 && answer.body.find("error") == std::string::npos;
  }));
  as("write");
  for (int node = 1; node <= 3; ++node) EXPECT_EQ(cluster.Put(node, "k", "v").status, 200);
  // The request that changed heartbeat_ms used the token named "operate". Node 1 forwarded the request to the other
  // nodes, so all three must log that name.
  for (int node = 1; node <= 3; ++node) {
    EXPECT_TRUE(Eventually([&] {
      return cluster.ErrorOutput(node).find("administrative request name=operate") != std::string::npos;
    })) << cluster.ErrorOutput(node);
  }
}

TEST_F(RolesTest, ClientReadsItsTokenFromAFile) {
  Start();
  const std::string address = "127.0.0.1:" + std::to_string(cluster_.http_port(1));
  const TemporaryDirectory directory;
  WriteFile(directory.path() + "/token", tokens_.Of("write") + "\n");
  const std::vector<std::string> with = {ClientBinary(), "-token-file", directory.path() + "/token", address};
  EXPECT_THAT(RunToEnd(with + std::vector<std::string>{"put", "k", "v"}).out,
              testing::StartsWith("OK: k has version "));
  EXPECT_THAT(RunToEnd(with + std::vector<std::string>{"get", "k"}).err, HasSubstr("the role read is needed"));
  EXPECT_THAT(RunToEnd({ClientBinary(), address, "get", "k"}).err, HasSubstr("401"));
  EXPECT_EQ(RunToEnd({ClientBinary(), address, "get", "k"}).exit, 6);
  EXPECT_EQ(RunToEnd(with + std::vector<std::string>{"get", "k"}).exit, 6);
}

}  // namespace
}  // namespace raftly::test
