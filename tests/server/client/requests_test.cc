// Tests which requests the client library sends, and how it parses the responses.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "raftly/client.h"
#include "tests/server/client/scripted_server.h"

namespace raftly::client {
namespace {

using ::testing::HasSubstr;

class Requests : public ::testing::Test {
 protected:
  // Returns a client of a server that always returns `answer`.
  Client& Answered(const std::string& answer, const std::string& token = "") {
    server_ = std::make_unique<ScriptedServer>(std::vector<std::string>{answer});
    auto client = Client::Open({.endpoints = {"http://" + server_->address() + "/"}, .token = token});
    EXPECT_TRUE(client.ok()) << client.status();
    client_ = *std::move(client);
    return *client_;
  }
  ReceivedRequest asked() const { return server_->requests().back(); }

 private:
  std::unique_ptr<ScriptedServer> server_;
  std::unique_ptr<Client> client_;
};

TEST_F(Requests, OptionsThatACallCannotObeyAreNotDropped) {
  Client& client = Answered(RawResponse(200, R"({"succeeded":true,"index":1,"results":[],"id":1,"ttl_ms":1000})"));
  for (const absl::Status& status :
       {client.Delete("k", {.lease = 7}).status(), client.Transact({}, {.if_version = 7}).status(),
        client.Transact({}, {.lease = 7}).status(),
        client.GrantLease(std::chrono::seconds(1), {.if_version = 0}).status(),
        client.RevokeLease(1, {.if_version = 7})}) {
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
  }
  ASSERT_TRUE(client.Transact({.then = {{.op = Step::Op::kDelete, .key = "k", .value = "old"}}}).ok());
  EXPECT_THAT(asked().body, HasSubstr(R"("value":"old")"));
}

TEST_F(Requests, OversizedRequestsAreRefusedWithoutBeingSent) {
  Client& client = Answered(RawResponse(200, R"({"succeeded":true,"index":1,"results":[],"value":"","keys":[]})"));
  const std::string largest(size_t{1} << 20, 'v'), too_long = largest + "v", huge(size_t{9} << 20, 'v');
  const Step put{.op = Step::Op::kPut, .key = "k", .value = too_long};
  for (const absl::Status& status :
       {client.Put("k", too_long).status(), client.Append("k", too_long).status(), client.Get(huge).status(),
        client.Transact({.then = {put}}).status(), client.Transact({.otherwise = {put}}).status(),
        client.TransactJson(huge).status(), client.Delete(huge).status(), client.List({.prefix = huge}).status()}) {
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
    EXPECT_THAT(std::string(status.message()), HasSubstr("too long"));
  }
  EXPECT_TRUE(client.Put("k", largest).ok());
}

TEST_F(Requests, TokenMayEndWithALineBreakButNotContainOne) {
  ASSERT_TRUE(Answered(RawResponse(200), "secret\r\n").Get("k").ok());
  EXPECT_EQ(asked().Header("authorization"), "Bearer secret");
  EXPECT_EQ(Client::Open({.endpoints = {":1"}, .token = "secret\nentry"}).status(),
            absl::InvalidArgumentError("the token has several lines or a control character"));
}

TEST_F(Requests, GetReturnsValueAndVersion) {
  const auto value = Answered(RawResponse(200, "\xFF\n", "ETag: \"12\"\r\n"), "secret").Get("a/b \u2603");
  ASSERT_TRUE(value.ok()) << value.status();
  EXPECT_EQ(value->value, "\xFF\n");
  EXPECT_EQ(value->version, 12U);
  EXPECT_EQ(asked().line, "GET /keys/a%2Fb%20%E2%98%83?raw HTTP/1.1");
  EXPECT_EQ(asked().Header("authorization"), "Bearer secret");
  EXPECT_EQ(asked().Header("idempotency-key"), "") << "reads have no idempotency key";
  EXPECT_EQ(Answered(RawResponse(404, R"({"error":"no such key"})")).Get("k", {.stale = true}).status().code(),
            absl::StatusCode::kNotFound);
  EXPECT_EQ(asked().line, "GET /keys/k?raw&consistency=stale HTTP/1.1");
}

TEST_F(Requests, WriteWhoseValueWasDroppedSucceeds) {
  const auto sum = Answered(RawResponse(200, R"({"version":3,"value_dropped":true})", "ETag: \"3\"\r\n")).Add("k", 1);
  ASSERT_TRUE(sum.ok()) << sum.status();
  EXPECT_TRUE(sum->value_dropped);
  EXPECT_EQ(sum->version, 3U);
  const auto result = Answered(RawResponse(200, R"({"succeeded":true,"index":3,"results":[],"value_dropped":true})"))
                          .Transact({.then = {{.op = Step::Op::kPut, .key = "k", .lease = 7}}});
  EXPECT_TRUE(result->value_dropped);
  EXPECT_THAT(asked().body, HasSubstr(R"("lease":7})"));
}

TEST_F(Requests, WritesReturnNewVersion) {
  EXPECT_EQ(*Answered(RawResponse(200, "", "ETag: \"3\"\r\n")).Put("k", "a \"quote\""), 3U);
  EXPECT_EQ(asked().line, "PUT /keys/k?raw HTTP/1.1");
  EXPECT_EQ(asked().body, "a \"quote\"");
  EXPECT_EQ(*Answered(RawResponse(200)).Delete("k"), 0U) << "without an ETag";
  EXPECT_EQ(asked().line, "DELETE /keys/k HTTP/1.1");
  const auto sum = Answered(RawResponse(200, R"({"value":"-3","version":4})", "ETag: \"4\"\r\n")).Add("k", -5);
  EXPECT_EQ(sum->value, "-3");
  EXPECT_EQ(sum->version, 4U);
  EXPECT_EQ(asked().line, "POST /keys/k HTTP/1.1");
  EXPECT_EQ(asked().body, R"({"add":-5})");
  EXPECT_TRUE(Answered(RawResponse(200, R"({"value":"ab","version":4})")).Append("k", "b").ok());
  EXPECT_EQ(asked().body, R"({"append":"b"})");
}

TEST_F(Requests, ListReturnsPageOfKeys) {
  const auto page =
      Answered(
          RawResponse(200,
                      R"({"keys":[{"key":"a","value":"1","version":3},{"key":"b","version":4}],"next":"b","index":9})"))
          .List({.prefix = "p/", .after = "a b", .limit = 2});
  ASSERT_TRUE(page.ok()) << page.status();
  // Newer versions of cpp-httplib encode the query again, in another but equivalent way.
  EXPECT_THAT(asked().line, ::testing::AnyOf("GET /keys?limit=2&prefix=p%2F&after=a%20b HTTP/1.1",
                                             "GET /keys?limit=2&prefix=p/&after=a+b HTTP/1.1"));
  ASSERT_EQ(page->keys.size(), 2U);
  EXPECT_EQ(page->keys[0].value, "1");
  EXPECT_EQ(page->keys[1].key, "b");
  EXPECT_EQ(page->keys[1].version, 4U);
  EXPECT_EQ(page->next, "b");
  EXPECT_EQ(page->index, 9U);
  const auto last =
      Answered(RawResponse(200, R"({"keys":[],"next":null,"index":9})")).List({.values = false, .stale = true});
  EXPECT_EQ(last->next, std::nullopt);
  EXPECT_EQ(asked().line, "GET /keys?limit=100&values=false&consistency=stale HTTP/1.1");
}

TEST_F(Requests, TransactionSendsStepsAndReturnsResults) {
  const auto result = Answered(RawResponse(200, R"({"succeeded":false,"index":8,"results":[
      {"op":"get","key":"a","version":0},{"op":"add","key":"n","version":8,"value":"2"}]})"))
                          .Transact({.conditions = {{"a", 0}, {"b", 7}},
                                     .then = {{.op = Step::Op::kPut, .key = "a", .value = "1"}},
                                     .otherwise = {{.op = Step::Op::kGet, .key = "a"},
                                                   {.op = Step::Op::kAdd, .key = "n", .delta = 2},
                                                   {.op = Step::Op::kDelete, .key = "d"},
                                                   {.op = Step::Op::kAppend, .key = "e", .value = "x"}}});
  ASSERT_TRUE(result.ok()) << result.status();
  EXPECT_EQ(asked().line, "POST /api/txn HTTP/1.1");
  EXPECT_NE(asked().Header("idempotency-key"), "");
  EXPECT_EQ(asked().body,
            R"({"if":[{"key":"a","version":0},{"key":"b","version":7}],"then":[{"op":"put","key":"a","value":"1"}],)"
            R"("else":[{"op":"get","key":"a"},{"op":"add","key":"n","by":2},{"op":"delete","key":"d"},)"
            R"({"op":"append","key":"e","value":"x"}]})");
  EXPECT_FALSE(result->succeeded);
  EXPECT_EQ(result->index, 8U);
  ASSERT_EQ(result->results.size(), 2U);
  EXPECT_EQ(result->results[0].value, std::nullopt);
  EXPECT_EQ(result->results[1].value, "2");
  EXPECT_EQ(result->results[1].version, 8U);
}

TEST_F(Requests, CarryAnyBytesAndATimeToLive) {
  const std::chrono::seconds ttl(5);
  const std::string value = RawResponse(200, R"({"value_base64":"/w==","version":4})");
  EXPECT_TRUE(Answered(value).Put("k", "\xFF", {.ttl = ttl}).ok());
  EXPECT_EQ(asked().line, "PUT /keys/k?raw&ttl_ms=5000 HTTP/1.1");
  EXPECT_TRUE(Answered(value).Add("k", 1, {.ttl = ttl}).ok());
  EXPECT_EQ(asked().body, R"({"add":1,"ttl_ms":5000})");
  EXPECT_EQ(Answered(value).Append("k", "\xFF")->value, "\xFF");
  EXPECT_EQ(asked().body, R"({"append_base64":"/w=="})");
  const auto result =
      Answered(RawResponse(200, R"({"succeeded":true,"results":[{"op":"get","key":"k","value_base64":"/w=="}]})"))
          .Transact({.then = {{.op = Step::Op::kPut, .key = "k", .value = "\xFF", .ttl = ttl}}});
  EXPECT_EQ(result->results.at(0).value, "\xFF");
  EXPECT_THAT(asked().body, HasSubstr(R"("value_base64":"/w==","ttl_ms":5000})"));
  EXPECT_TRUE(absl::IsInvalidArgument(Answered(value).Delete("k", {.ttl = ttl}).status()));
}

TEST_F(Requests, InvalidResponsesAreErrors) {
  EXPECT_FALSE(Answered(RawResponse(200, "nonsense")).Add("k", 1).ok());
  EXPECT_FALSE(Answered(RawResponse(200, R"({"key":"k"})")).Add("k", 1).ok());
  const auto page = Answered(RawResponse(200, R"({"keys":[{"value":"1"}],"next":null,"index":9})")).List({});
  EXPECT_THAT(std::string(page.status().message()), HasSubstr("\"keys[0].key\""));
  EXPECT_FALSE(Answered(RawResponse(200, R"({"succeeded":true})")).Transact({}).ok());
  EXPECT_EQ(Answered(RawResponse(418)).Get("k").status().message(), "the server answered 418");
}

TEST(Opening, RejectsInvalidOptionsAndEmptyKeys) {
  const auto error = [](ClientOptions options) {
    return std::string(Client::Open(std::move(options)).status().message());
  };
  EXPECT_THAT(error({}), HasSubstr("no server address"));
  EXPECT_THAT(error({.endpoints = {":1", "nonsense"}}), HasSubstr("\"nonsense\""));
  EXPECT_THAT(error({.endpoints = {":1"}, .ca_certificates = "ca.crt"}), HasSubstr("https://"));
  EXPECT_THAT(error({.endpoints = {"https://:1"}, .ca_certificates = "/nowhere/ca.crt"}), HasSubstr("/nowhere/ca.crt"));
  const auto client = Client::Open({.endpoints = {":1"}});
  EXPECT_EQ((*client)->Get("").status().code(), absl::StatusCode::kInvalidArgument);
  EXPECT_EQ((*client)->Put("", "v").status().code(), absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace raftly::client
