// Compares server/api/openapi.yaml with real servers. Every example must work, and every route must be documented.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <future>
#include <set>
#include <sstream>

#include "library/logging/log.h"
#include "server/app/server.h"
#include "tests/cluster/support/openapi_spec.h"

namespace raftly::test {
namespace {

using Operation = OpenApiSpec::Operation;

// Event streams never end, so they need tests of their own: events_test.cc and watch_test.cc.
bool IsStream(const std::string& path) { return path == "/api/events" || path == "/api/watch"; }

// Replaces the parameter in a documented path, such as {key}, by `parameter`.
std::string With(const std::string& parameter, std::string path) {
  const size_t begin = path.find('{');
  if (begin != std::string::npos) path.replace(begin, path.find('}') + 1 - begin, parameter);
  return path;
}

class OpenApi : public ::testing::Test {
 protected:
  static void SetUpTestSuite() {
    cluster_ = new TestCluster(3);
    cluster_->StartAll();
    ASSERT_TRUE(cluster_->WaitForLeader()) << cluster_->ErrorOutput(1);
  }
  static void TearDownTestSuite() {
    delete cluster_;
    cluster_ = nullptr;
  }
  void SetUp() override { ResetCluster(); }

  // Resets the cluster: removes all faults and waits for a leader. Then creates the key, the network rule and the
  // member that the examples in the OpenAPI document refer to.
  static void ResetCluster() {
    ASSERT_EQ(AskNode("POST", "/api/cluster/chaos/heal").status, 200);
    ASSERT_TRUE(cluster_->WaitForLeader()) << cluster_->ErrorOutput(1);
    for (const Operation& operation : ServerApiSpec().operations()) {
      const bool prepares = operation.name() == "PUT /keys/{key}" || operation.name() == "POST /api/chaos/apply" ||
                            operation.name() == "POST /api/cluster/members";
      if (!prepares) continue;
      ASSERT_EQ(AskNode(operation.method, operation.target, operation.body).status, 200);
    }
  }

  static Answer AskNode(const std::string& method, const std::string& target, const std::string& body = "",
                        const std::multimap<std::string, std::string>& headers = {}) {
    return Ask(cluster_->http_port(1), method, target, body, kTimeout, headers);
  }

  // Returns the path and query to request for this operation, normally from its example in the OpenAPI document. Asset
  // file names contain a hash that can change, so for /assets/{file} a real name is taken from the dashboard's HTML.
  static std::string TargetOf(const Operation& operation) {
    if (operation.path.starts_with("/api/leases/")) {
      return With(AskNode("POST", "/api/leases", R"({"ttl_ms":600000})").Field("id"), operation.path);
    }
    if (operation.path != "/assets/{file}") return operation.target;
    const std::string page = AskNode("GET", "/").body;
    const size_t begin = std::min(page.find("/assets/"), page.size());
    return page.substr(begin, page.find('"', begin) - begin);
  }

  // Sends a request, and expects a response that conforms to the OpenAPI document.
  static Answer AskAndCheck(const Operation& operation, const std::string& target, const std::string& body,
                            const std::multimap<std::string, std::string>& headers = {}) {
    Answer answer = AskNode(operation.method, target, body, headers);
    EXPECT_EQ(ServerApiSpec().CheckResponse(operation, answer), "") << operation.method << " " << target;
    EXPECT_NE(answer.Header("raftly-node"), "") << operation.name();
    return answer;
  }

  // Like AskAndCheck, and also expects this status.
  static void Expect(int status, const Operation& operation, const std::string& target, const std::string& body,
                     const std::multimap<std::string, std::string>& headers = {}) {
    const Answer answer = AskAndCheck(operation, target, body, headers);
    EXPECT_EQ(answer.status, status) << operation.method << " " << target << ": " << answer.body;
  }

  // Sends a request for the operation with this name, such as "GET /keys", and expects a documented response with
  // status 200.
  static Answer ExpectOk(const std::string& name, const std::string& target, const std::string& body = "") {
    const std::vector<Operation>& operations = ServerApiSpec().operations();
    const auto operation = std::ranges::find(operations, name, &Operation::name);
    if (operation == operations.end()) {
      ADD_FAILURE() << name << " is not described";
      return {};
    }
    Answer answer = AskAndCheck(*operation, target, body);
    EXPECT_EQ(answer.status, 200) << name << " " << target << ": " << answer.body;
    return answer;
  }

 private:
  static TestCluster* cluster_;
};

TestCluster* OpenApi::cluster_ = nullptr;

TEST_F(OpenApi, EveryExampleReturns200AndMatchesTheSpec) {
  for (const Operation& operation : ServerApiSpec().operations()) {
    if (IsStream(operation.path)) continue;
    ResetCluster();
    // A leadership transfer gives up after one election timeout, which a busy machine can exceed. Repeat it then, as
    // the document tells clients to.
    Answer answer;
    Eventually([&] {
      answer = AskAndCheck(operation, TargetOf(operation), operation.body);
      return answer.status != 503 || operation.name() != "POST /api/cluster/leader";
    });
    EXPECT_EQ(answer.status, 200) << operation.name() << ": " << answer.body;
  }
}

TEST_F(OpenApi, ResponsesWithBinaryValuesMatchTheSpec) {
  ExpectOk("PUT /keys/{key}", "/keys/binary", R"({"value_base64":"/w=="})");
  EXPECT_EQ(ExpectOk("POST /keys/{key}", "/keys/binary", R"({"append_base64":"AA=="})").Field("value_base64"), "/wA=");
  EXPECT_EQ(ExpectOk("GET /keys/{key}", "/keys/binary").Field("value_base64"), "/wA=");
  EXPECT_NE(ExpectOk("GET /keys", "/keys?prefix=binary").body.find("/wA="), std::string::npos);
  const Answer transaction =
      ExpectOk("POST /api/txn", "/api/txn", R"({"then":[{"op":"append","key":"binary","value_base64":"AA=="}]})");
  EXPECT_NE(transaction.body.find("/wAA"), std::string::npos);
}

TEST_F(OpenApi, ResponsesWithBareValuesMatchTheSpec) {
  for (const char* value : {"text", "\xff"}) {
    ExpectOk("PUT /keys/{key}", "/keys/bare?raw", value);
    EXPECT_EQ(ExpectOk("GET /keys/{key}", "/keys/bare?raw=true").body, value);
  }
  const std::string lease = ExpectOk("POST /api/leases", "/api/leases", R"({"ttl_ms":600000})").Field("id");
  ExpectOk("PUT /keys/{key}", "/keys/bare?raw=true&lease=" + lease, "text");
  EXPECT_EQ(ExpectOk("GET /keys/{key}", "/keys/bare").Field("lease"), lease);
}

TEST_F(OpenApi, ResponsesAboutKeysThatExpireMatchTheSpec) {
  ExpectOk("PUT /keys/{key}", "/keys/ttl/json", R"({"value":"","ttl_ms":600000})");
  ExpectOk("PUT /keys/{key}", "/keys/ttl/bare?raw&ttl_ms=600000", "text");
  ExpectOk("POST /keys/{key}", "/keys/ttl/add", R"({"add":1,"ttl_ms":600000})");
  ExpectOk("POST /api/txn", "/api/txn", R"({"then":[{"op":"put","key":"ttl/txn","value":"","ttl_ms":600000}]})");
  for (const std::string key : {"json", "bare", "add", "txn"}) {
    EXPECT_NE(ExpectOk("GET /keys/{key}", "/keys/ttl/" + key).Field("remaining_ms"), "") << key;
  }
}

TEST_F(OpenApi, RepeatedQueryParametersAre400) {
  for (const Operation& operation : ServerApiSpec().operations()) {
    const std::string target = TargetOf(operation);
    const bool has_query = target.find('?') != std::string::npos;
    const Answer answer = AskNode(operation.method, target + (has_query ? "&" : "?") + "a=1&a=2", operation.body);
    const bool is_file = ::testing::Value(
        operation.name(), ::testing::MatchesRegex("GET /(api/openapi.yaml|assets/.*|favicon.svg|lab.*)?"));
    EXPECT_EQ(answer.status, is_file ? 200 : 400) << operation.name();
    // An operation without parameters may leave this status to its `default` response.
    EXPECT_TRUE(!has_query || operation.Describes(400)) << operation.name();
  }
}

TEST_F(OpenApi, ResponsesMatchTheSpecWhileNodesAreDown) {
  TestCluster alone(3);
  alone.Start(1);
  ASSERT_TRUE(Eventually([&] { return alone.Status(1).status == 200; }));
  for (const Operation& operation : ServerApiSpec().operations()) {
    // Test only the /api/cluster operations that work without a leader. An operation needs a leader if it documents the
    // status 503.
    if (operation.path.rfind("/api/cluster", 0) != 0 || operation.Describes(503)) continue;
    const Answer answer = Ask(alone.http_port(1), operation.method, operation.target, operation.body);
    EXPECT_EQ(answer.status, 200) << operation.name();
    EXPECT_EQ(ServerApiSpec().CheckResponse(operation, answer), "") << operation.name();
  }
}

TEST_F(OpenApi, RequestsThatNeedALeaderAre503WithoutOne) {
  TestCluster alone(3);
  alone.Start(1);
  ASSERT_TRUE(Eventually([&] { return alone.Status(1).status == 200; }));
  // Send the requests in parallel, because each of them waits five seconds for a leader.
  std::vector<std::pair<Operation, std::future<Answer>>> asked;
  for (const Operation& operation : ServerApiSpec().operations()) {
    if (!operation.Describes(503) || IsStream(operation.path)) continue;
    asked.emplace_back(operation, std::async(std::launch::async, [&alone, operation] {
                         return Ask(alone.http_port(1), operation.method, operation.target, operation.body);
                       }));
  }
  for (auto& [operation, promise] : asked) {
    const Answer answer = promise.get();
    EXPECT_EQ(answer.status, 503) << operation.name();
    EXPECT_EQ(ServerApiSpec().CheckResponse(operation, answer), "") << operation.name();
  }
}

TEST_F(OpenApi, InvalidJsonBodiesAre400) {
  for (const Operation& operation : ServerApiSpec().operations()) {
    if (operation.body.empty()) continue;
    for (const char* body : {"", "{", "[]", R"({"value":7,"node":7,"a":7,"rules":7,"election_timeout_ms":"7"})"}) {
      Expect(400, operation, operation.target, body);
    }
  }
}

// Returns copies of `body`, each with the field "unknown" in another of its objects.
std::vector<std::string> WithUnknownField(const std::string& body) {
  std::vector<std::string> bodies;
  for (size_t at = body.find('{'); at != body.npos; at = body.find('{', at + 1)) {
    bodies.push_back(std::string(body).insert(at + 1, body[at + 1] == '}' ? R"("unknown":1)" : R"("unknown":1,)"));
  }
  return bodies;
}

// Every route is documented, so this test also covers the routes that are added later.
TEST_F(OpenApi, RequestsThatChangeSomethingRejectUnknownInput) {
  for (const Operation& operation : ServerApiSpec().operations()) {
    if (operation.method == "GET" || operation.method == "OPTIONS") continue;
    const std::string target = TargetOf(operation);
    for (const std::string& body : WithUnknownField(operation.body.empty() ? "{}" : operation.body)) {
      const Answer answer = AskNode(operation.method, target, body);
      EXPECT_EQ(answer.status, 400) << operation.name() << " " << body;
      EXPECT_NE(answer.body.find(R"(unknown\" is not expected here)"), std::string::npos) << answer.body;
    }
    Expect(400, operation, target + "?unknown", operation.body);
    Expect(400, operation, target, operation.body, {{"If-Unknown", "1"}});
    if (operation.path.starts_with("/keys/")) continue;
    Expect(400, operation, target, operation.body, {{"If-Match", "*"}});
    if (!operation.Describes(422) && !operation.path.ends_with("/keep-alive")) {
      Expect(400, operation, target, operation.body, {{"Idempotency-Key", "once"}});
    }
  }
}

TEST_F(OpenApi, MembershipChangesIgnoreNoField) {
  const auto replace = [](const std::string& id, const std::string& more) {
    const std::string body = R"({"id":")" + id + R"(","grpc":"localhost:7005","http":"localhost:8005",)" + more + "}";
    return AskNode("POST", "/api/cluster/members/" + id + "/replace", body).status;
  };
  EXPECT_EQ(replace("node4", R"("learner":true)"), 400);
  EXPECT_EQ(replace("node4", R"("incarnation":"")"), 400);
  const std::string leader = AskNode("GET", "/status").Field("leader_id");
  EXPECT_EQ(replace(leader, R"("incarnation":"0123456789abcdef0123456789abcdef")"), 409);
}

TEST_F(OpenApi, InvalidNamesAre400AndUnknownNamesAre404) {
  for (const Operation& operation : ServerApiSpec().operations()) {
    if (operation.path == "/keys/{key}") Expect(400, operation, "/keys/%FF", operation.body);
    if (operation.path == "/api/chaos/rules/{id}") Expect(400, operation, "/api/chaos/rules/%F", "");
    if (operation.path == "/api/events") Expect(400, operation, "/api/events?include=nonsense", "");
    if (operation.path == "/api/watch") Expect(400, operation, "/api/watch?from=nonsense", "");
    if (!operation.Describes(404)) continue;
    if (operation.name() == "PUT /keys/{key}" || operation.path == "/api/txn") {
      Expect(404, operation, operation.target,
             operation.method == "PUT" ? R"({"value":"","lease":1})"
                                       : R"({"then":[{"op":"put","key":"k","value":"","lease":1}]})");
      continue;
    }
    const bool named = operation.path.find('{') != std::string::npos;
    Expect(404, operation, With("there-is-none", operation.path) + (named ? "" : "there-is-none"), operation.body);
  }
}

TEST_F(OpenApi, TooLongKeysAndBodiesAre413) {
  const std::string huge(size_t{8} << 20, ' ');
  for (const Operation& operation : ServerApiSpec().operations()) {
    if (!operation.Describes(413)) continue;
    if (operation.method == "PUT") Expect(413, operation, "/keys/" + std::string(1025, 'k'), operation.body);
    if (operation.method == "POST") Expect(413, operation, operation.target, huge + "{}");
  }
}

TEST_F(OpenApi, ForeignOriginAndUnknownHostAre403) {
  for (const Operation& operation : ServerApiSpec().operations()) {
    Expect(403, operation, TargetOf(operation), operation.body, {{"Origin", "http://elsewhere.example"}});
    const bool health_check =
        operation.path == "/healthz" || operation.path == "/readyz" || operation.method == "OPTIONS";
    if (health_check) continue;
    Expect(403, operation, TargetOf(operation), operation.body, {{"Host", "elsewhere.example"}});
  }
}

TEST_F(OpenApi, InjectingFaultsIs403WhenChaosIsDisabled) {
  TestCluster calm(1, {"-chaos=false"});
  calm.StartAll();
  ASSERT_TRUE(calm.WaitForLeader()) << calm.ErrorOutput(1);
  for (const Operation& operation : ServerApiSpec().operations()) {
    if (operation.path.find("/chaos/") == std::string::npos) continue;
    const Answer answer = Ask(calm.http_port(1), operation.method, operation.target, operation.body);
    EXPECT_EQ(answer.status, operation.method == "GET" ? 200 : 403) << operation.name();
    EXPECT_EQ(ServerApiSpec().CheckResponse(operation, answer), "") << operation.name();
  }
}

TEST_F(OpenApi, UndocumentedMethodsAre405) {
  for (const std::string& path : ServerApiSpec().paths()) {
    const std::set<std::string> described = ServerApiSpec().MethodsOf(path);
    for (const char* method : {"GET", "PUT", "POST", "DELETE", "PATCH", "OPTIONS"}) {
      if (described.contains(method)) continue;
      const Answer answer = AskNode(method, With("x", path));
      if (answer.status == 404) continue;  // the placeholder "x" in the path names no existing resource
      EXPECT_EQ(answer.status, 405) << method << " " << path;
      std::set<std::string> allowed;
      std::istringstream list(answer.Header("allow"));
      for (std::string one; std::getline(list >> std::ws, one, ',');) allowed.insert(one);
      EXPECT_EQ(allowed, described) << path;
    }
  }
}

TEST(OpenApiSchemas, CheckSchemaReportsMissingWrongAndUnknownFields) {
  const auto error_text = [](const char* json) {
    return ServerApiSpec().CheckSchema("Link", OpenApiSpec::Json::parse(json));
  };
  EXPECT_EQ(error_text(R"({"from":"a","to":"b","appends":1,"votes":0,"losses":0})"), "");
  EXPECT_EQ(error_text(R"({"from":"a","to":"b","appends":1,"votes":0})"), "$.losses is missing");
  EXPECT_EQ(error_text(R"({"from":"a","to":7,"appends":1,"votes":0,"losses":0})"), "$.to is not of type string");
  EXPECT_EQ(error_text(R"({"from":"a","to":"b","appends":1,"votes":0,"losses":-1})"), "$.losses is below 0");
  EXPECT_EQ(error_text(R"({"from":"a","to":"b","appends":1,"votes":0,"losses":0,"x":0})"), "$.x is not described");
}

// For each schema X, a generated Go client declares the function NewX, which would clash with a schema of that name.
TEST(OpenApiSchemas, NoNameBeginsWithNew) {
  for (const std::string& name : ServerApiSpec().schema_names()) EXPECT_FALSE(name.starts_with("New")) << name;
}

TEST(OpenApiPaths, SpecDescribesExactlyTheServersPaths) {
  const TemporaryDirectory directory;
  Options options;
  options.id = "node1";
  options.http_peers = {{"node1", {}}};
  options.data_dir = directory.path();
  const Logger log("node1", LogLevel::kError);
  const Server server(options, log, [](const absl::Status&) {});
  std::set<std::string> served;
  for (const std::string& path : server.paths()) {
    const std::set<std::string> described = ServerApiSpec().PathsOf(path);
    EXPECT_FALSE(described.empty()) << path << " is not described";
    served.insert(described.begin(), described.end());
  }
  EXPECT_EQ(served, ServerApiSpec().paths());
}

}  // namespace
}  // namespace raftly::test
