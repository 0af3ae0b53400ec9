// Tests how the client library handles failures: when it retries, with which node and idempotency key, and which errors
// it returns.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "raftly/client.h"
#include "tests/server/client/scripted_server.h"

namespace raftly::client {
namespace {

using std::chrono::milliseconds;
using ::testing::HasSubstr;

constexpr milliseconds kLong{60'000};
constexpr milliseconds kShort{400};
constexpr char kSum[] = R"({"value":"7","version":9})";

std::unique_ptr<Client> ClientOf(const std::vector<std::string>& endpoints, milliseconds deadline = kLong) {
  auto client = Client::Open({.endpoints = endpoints, .deadline = deadline});
  EXPECT_TRUE(client.ok()) << client.status();
  return *std::move(client);
}

std::string KeyOf(const ScriptedServer& server, size_t request) {
  return server.requests().at(request).Header("idempotency-key");
}

TEST(Retry, WriteIsRetriedOnNextNodeWithSameKey) {
  const ScriptedServer first({RawResponse(503, R"({"error":"no leader"})")});
  const ScriptedServer second({RawResponse(200, kSum, "ETag: \"9\"\r\n")});
  const auto sum = ClientOf({first.address(), second.address()})->Add("k", 7);
  ASSERT_TRUE(sum.ok()) << sum.status();
  EXPECT_EQ(sum->value, "7");
  EXPECT_EQ(sum->version, 9U);
  EXPECT_EQ(KeyOf(first, 0).substr(32), "@index=5") << "the index follows 128 random bits";
  EXPECT_EQ(KeyOf(first, 0), KeyOf(second, 0));
}

TEST(Retry, FirstContactTimeoutEndsCallsAndWatchesLongBeforeTheDeadline) {
  const ClientOptions options{.endpoints = {UnusedAddress(), UnusedAddress()},
                              .deadline = std::chrono::hours(24),
                              .first_contact_timeout = kShort};
  for (const absl::Status& status : {(*Client::Open(options))->Put("k", "v").status(),
                                     (*Client::Open(options))->Watch({}, [](const Change&) { return true; })}) {
    EXPECT_TRUE(absl::IsUnavailable(status)) << status;
    EXPECT_THAT(std::string(status.message()), HasSubstr("connection refused"));
  }
}

TEST(Retry, FirstContactTimeoutTriesEveryNodeAndEndsWithTheFirstResponse) {
  const ScriptedServer server({RawResponse(503), RawResponse(503), RawResponse(200, kSum)});
  const auto client = Client::Open(
      {.endpoints = {UnusedAddress(), server.address()}, .deadline = kLong, .first_contact_timeout = milliseconds(0)});
  EXPECT_EQ((*client)->Add("k", 7).status(), absl::OkStatus());
}

TEST(Retry, UnknownOutcomeIsRetriedWithSameKeyUntilKnown) {
  for (const std::string& unknown :
       {RawResponse(504, R"({"error":"outcome unknown"})"), kReset, std::string("HTTP/1.1 2")}) {
    const ScriptedServer server({unknown, unknown, RawResponse(200, kSum)});
    const auto sum = ClientOf({server.address()})->Add("k", 7);
    ASSERT_TRUE(sum.ok()) << sum.status();
    ASSERT_EQ(server.requests().size(), 3U);
    EXPECT_EQ(KeyOf(server, 0), KeyOf(server, 1));
    EXPECT_EQ(KeyOf(server, 0), KeyOf(server, 2));
    EXPECT_EQ(server.requests()[0].body, server.requests()[2].body);
  }
}

TEST(Retry, EveryWriteHasItsOwnIdempotencyKey) {
  const ScriptedServer server({RawResponse(200, kSum)});
  const auto client = ClientOf({server.address()});
  ASSERT_TRUE(client->Add("k", 1).ok());
  ASSERT_TRUE(client->Add("k", 1).ok());
  ASSERT_TRUE(client->Add("k", 1, {.idempotency_key = "mine"}).ok());
  EXPECT_NE(KeyOf(server, 0), KeyOf(server, 1));
  EXPECT_EQ(KeyOf(server, 2), "mine@index=5");
}

TEST(Retry, WriteUsesIndexOfPreviousResponseAndRepeatsItInRetries) {
  const ScriptedServer server({RawResponse(200, kSum, "Raftly-Index: 9\r\n"),
                               RawResponse(504, "", "Raftly-Index: 10\r\n"), RawResponse(200, kSum)});
  const auto client = ClientOf({server.address()});
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(client->Add("k", 1).ok());
  EXPECT_EQ(server.index_requests(), 1);
  EXPECT_EQ(KeyOf(server, 1).substr(32), "@index=9");
  EXPECT_EQ(KeyOf(server, 2), KeyOf(server, 1));
}

TEST(Retry, RefusedFirstAttemptIsSentOnceMoreWithCurrentIndex) {
  const std::string refusal = RawResponse(410, "", "Raftly-Index: 3\r\n");
  const ScriptedServer server({refusal, RawResponse(200, kSum), refusal});
  const auto client = ClientOf({server.address()});
  EXPECT_TRUE(client->Add("k", 1).ok());
  EXPECT_EQ(KeyOf(server, 1), KeyOf(server, 0).substr(0, 32) + "@index=3");
  EXPECT_EQ(client->Add("k", 1).status().code(), absl::StatusCode::kUnavailable);
  EXPECT_EQ(server.requests().size(), 4U);
}

TEST(Retry, RefusedRetryNeverGetsANewIndex) {
  const ScriptedServer server({kReset, RawResponse(410, "", "Raftly-Index: 900\r\n")});
  const auto client = ClientOf({server.address()});
  const std::string key = IdempotencyKeyOf(client->Add("k", 1).status());
  EXPECT_EQ(key.substr(32), "@index=5");
  const absl::Status manual = client->Add("k", 1, {.idempotency_key = key}).status();
  EXPECT_EQ(manual.code(), absl::StatusCode::kDeadlineExceeded) << manual;
  EXPECT_TRUE(IsTooLateToRetry(manual));
  EXPECT_EQ(IdempotencyKeyOf(manual), key);
  ASSERT_EQ(server.requests().size(), 3U);
  EXPECT_EQ(KeyOf(server, 2), key);
}

TEST(Retry, ManualRetryThatReachesNoNodeLeavesTheOutcomeUnknown) {
  const auto add = ClientOf({UnusedAddress()}, kShort)->Add("k", 1, {.idempotency_key = "a@index=5"});
  EXPECT_EQ(add.status().code(), absl::StatusCode::kDeadlineExceeded) << add.status();
}

TEST(Retry, UnknownPathIsNotAMissingKey) {
  const ScriptedServer server({RawResponse(404, R"({"unknown_path":true,"error":"no such path"})")});
  EXPECT_EQ(ClientOf({server.address()})->Get("k").status().code(), absl::StatusCode::kInvalidArgument);
}

TEST(Retry, NoReachableNodeUntilDeadlineIsUnavailable) {
  const std::string first = UnusedAddress(), second = UnusedAddress();
  const auto put = ClientOf({first, second}, kShort)->Put("k", "v");
  EXPECT_EQ(put.status().code(), absl::StatusCode::kUnavailable) << put.status();
  EXPECT_THAT(std::string(put.status().message()), HasSubstr(": connection refused"));
}

TEST(Retry, OnlyStatus503UntilDeadlineIsUnavailable) {
  const ScriptedServer server({RawResponse(503, R"({"error":"no leader"})")});
  const auto put = ClientOf({server.address()}, kShort)->Put("k", "v");
  EXPECT_EQ(put.status().code(), absl::StatusCode::kUnavailable) << put.status();
  EXPECT_EQ(put.status().message(), "the server answered 503: no leader");
  EXPECT_GT(server.requests().size(), 2U);
}

TEST(Retry, OneAttemptWithUnknownOutcomeMakesWriteUnknown) {
  const ScriptedServer server({kReset, RawResponse(503)});
  const auto add = ClientOf({server.address()}, kShort)->Add("k", 1);
  EXPECT_EQ(add.status().code(), absl::StatusCode::kDeadlineExceeded) << add.status();
  EXPECT_EQ(IdempotencyKeyOf(add.status()), KeyOf(server, 0));
  const ScriptedServer lost({kReset, RawResponse(503)});
  const auto get = ClientOf({lost.address()}, kShort)->Get("k");
  EXPECT_EQ(get.status().code(), absl::StatusCode::kUnavailable)
      << "a read changes nothing, so its outcome is not unknown";
}

TEST(Retry, HangingNodeLeavesTimeForNextNode) {
  const ScriptedServer hangs({kHang});
  const ScriptedServer answers({RawResponse(200, kSum)});
  const auto add = ClientOf({hangs.address(), answers.address()}, milliseconds(2'000))->Add("k", 7);
  EXPECT_TRUE(add.ok()) << add.status();
  EXPECT_EQ(KeyOf(hangs, 0), KeyOf(answers, 0));
}

TEST(Retry, ClientStaysWithNodeThatResponds) {
  const ScriptedServer answers({RawResponse(200, kSum)}), other({RawResponse(200, kSum)});
  const auto client = ClientOf({UnusedAddress(), answers.address(), other.address()});
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(client->Add("k", 7).ok());
  EXPECT_EQ(answers.requests().size(), 3U);
  EXPECT_TRUE(other.requests().empty());
}

TEST(Retry, FinalErrorsAreNotRetried) {
  const std::vector<std::pair<int, absl::StatusCode>> decided = {
      {400, absl::StatusCode::kInvalidArgument},   {401, absl::StatusCode::kUnauthenticated},
      {403, absl::StatusCode::kPermissionDenied},  {409, absl::StatusCode::kFailedPrecondition},
      {413, absl::StatusCode::kInvalidArgument},   {422, absl::StatusCode::kInvalidArgument},
      {507, absl::StatusCode::kResourceExhausted},
  };
  for (const auto& [status, code] : decided) {
    const ScriptedServer server({RawResponse(status, R"({"error":"because"})")}), other({RawResponse(200, kSum)});
    const auto add = ClientOf({server.address(), other.address()})->Add("k", 1);
    EXPECT_EQ(add.status().code(), code) << status;
    EXPECT_EQ(add.status().message(), "the server answered " + std::to_string(status) + ": because");
    EXPECT_EQ(ConflictingVersion(add.status()), std::nullopt);
    EXPECT_EQ(server.requests().size(), 1U);
    EXPECT_TRUE(other.requests().empty());
  }
}

TEST(Retry, WeakETagOfAProxyIsAVersion) {
  const ScriptedServer server({RawResponse(200, "", "ETag: W/\"17\"\r\n")});
  EXPECT_EQ(ClientOf({server.address()})->Put("k", "v").value_or(0), 17U);
}

TEST(Retry, FailedConditionReturnsCurrentVersion) {
  const ScriptedServer server({RawResponse(412, "", "ETag: \"17\"\r\n"), RawResponse(412)});
  const auto client = ClientOf({server.address()});
  const auto put = client->Put("k", "v", {.if_version = 16});
  EXPECT_EQ(put.status().code(), absl::StatusCode::kAborted);
  EXPECT_EQ(ConflictingVersion(put.status()), 17U);
  EXPECT_EQ(server.requests()[0].Header("if-match"), "\"16\"");
  EXPECT_EQ(ConflictingVersion(client->Delete("k", {.if_version = 16}).status()), 0U) << "the key is absent";
  EXPECT_FALSE(client->Put("k", "v", {.if_version = 0}).ok());
  EXPECT_EQ(server.requests()[2].Header("if-none-match"), "*");
  EXPECT_EQ(server.requests()[2].Header("if-match"), "");
}

TEST(Retry, RetryAfterIsRespected) {
  const ScriptedServer busy({RawResponse(429, "", "Retry-After: 1\r\n"), RawResponse(200, kSum)});
  const auto begin = std::chrono::steady_clock::now();
  ASSERT_TRUE(ClientOf({busy.address()})->Add("k", 1).ok());
  EXPECT_GE(std::chrono::steady_clock::now() - begin, std::chrono::seconds(1));
  EXPECT_EQ(KeyOf(busy, 0), KeyOf(busy, 1));
}

TEST(Retry, NodeWithRetryAfterBeyondDeadlineIsSkipped) {
  const ScriptedServer busy({RawResponse(429, R"({"error":"too many"})", "Retry-After: 3000\r\n")});
  const ScriptedServer other({RawResponse(200, kSum)});
  const auto alone = ClientOf({busy.address()});
  EXPECT_EQ(alone->Add("k", 1).status().message(), "the server answered 429: too many");
  EXPECT_THAT(std::string(alone->Add("k", 1).status().message()), HasSubstr("back-off"));
  EXPECT_EQ(busy.requests().size(), 1U);
  const auto both = ClientOf({busy.address(), other.address()});
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(both->Add("k", 1).ok());
  EXPECT_EQ(busy.requests().size(), 2U);
}

TEST(Retry, PutAndDeleteKeepTheirKeyAfterStatus501) {
  for (const bool is_put : {true, false}) {
    const ScriptedServer server({RawResponse(501), kReset, RawResponse(200)});
    const auto client = ClientOf({server.address()});
    ASSERT_TRUE((is_put ? client->Put("k", "v") : client->Delete("k")).ok());
    EXPECT_NE(KeyOf(server, 0), "");
    EXPECT_EQ(KeyOf(server, 1), KeyOf(server, 0));
    EXPECT_EQ(KeyOf(server, 2), KeyOf(server, 0));
  }
}

TEST(Retry, RejectedRetryLeavesOutcomeUnknown) {
  for (const int status : {401, 403, 408, 410, 507}) {
    const ScriptedServer server({RawResponse(504), RawResponse(status)});
    const auto add = ClientOf({server.address()})->Add("k", 1);
    EXPECT_EQ(add.status().code(), absl::StatusCode::kDeadlineExceeded) << add.status();
    EXPECT_THAT(std::string(add.status().message()), HasSubstr(std::to_string(status)));
    EXPECT_EQ(IdempotencyKeyOf(add.status()), KeyOf(server, 0));
  }
}

TEST(Retry, FailedConditionOfRetrySettlesUnknownOutcome) {
  const ScriptedServer server({RawResponse(504), RawResponse(412)});
  const auto put = ClientOf({server.address()})->Put("k", "v", {.if_version = 3});
  EXPECT_EQ(put.status().code(), absl::StatusCode::kAborted) << put.status();
}

TEST(Retry, WritesRetryStatus501BeforeFailing) {
  const ScriptedServer soon({RawResponse(501), RawResponse(501), RawResponse(200, kSum)});
  EXPECT_TRUE(ClientOf({soon.address()})->Add("k", 7).ok());
  EXPECT_EQ(KeyOf(soon, 0), KeyOf(soon, 2));
  const ScriptedServer never({RawResponse(501, R"({"error":"node3 is too old"})")});
  const auto put = ClientOf({never.address()})->Put("k", "v", {.if_version = 3});
  EXPECT_EQ(put.status().code(), absl::StatusCode::kUnimplemented);
  EXPECT_EQ(put.status().message(), "the server answered 501: node3 is too old");
}

TEST(Retry, ThreadsCanShareClient) {
  const ScriptedServer server({RawResponse(200, kSum)});
  const auto client = ClientOf({UnusedAddress(), server.address()});
  std::vector<std::thread> threads;
  threads.reserve(8);
  for (int i = 0; i < 8; ++i) {
    threads.emplace_back([&] {
      for (int n = 0; n < 20; ++n) EXPECT_TRUE(client->Add("k", 7).ok());
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(server.requests().size(), 160U);
}

}  // namespace
}  // namespace raftly::client
