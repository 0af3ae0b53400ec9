// Tests leases in the HTTP API (docs/leases.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "server/api/access/roles.h"
#include "server/api/kv/kv_api.h"
#include "tests/server/kv/fake_consensus.h"

namespace raftly {
namespace {

class LeaseApi : public ::testing::Test {
 protected:
  LeaseApi() {
    Elect(leaders_, "node1");
    api_.Register(router_);
  }
  void UsePrefixes(std::vector<std::string> prefixes) {
    caller_ = std::make_shared<const Caller>(Caller{"app", {}, std::move(prefixes)});
  }
  HttpResponse Send(const std::string& method, const std::string& target, const std::string& body = {},
                    const HttpHeaders& headers = {}) {
    return router_.HandleLocally(
        {.method = method, .target = target, .headers = headers, .body = body, .caller = caller_});
  }
  std::string Grant(const HttpHeaders& headers = {}) {
    return Send("POST", "/api/leases", R"({"ttl_ms":5000})", headers).body;
  }
  // Uses lease 1 in every way: attaches a key directly and in a transaction, and reads, renews and revokes the lease.
  std::vector<int> StatusesOfAllUses() {
    return {Send("PUT", "/keys/a", R"({"value":"v","lease":1})").status,
            Send("POST", "/api/txn", R"({"then":[{"op":"put","key":"a","value":"v","lease":1}]})").status,
            Send("GET", "/api/leases/1").status, Send("POST", "/api/leases/1/keep-alive").status,
            Send("DELETE", "/api/leases/1").status};
  }

  KvStore store_;
  FakeConsensus consensus_{store_};
  LeaderTracker leaders_;
  KvService service_{consensus_, store_, leaders_};
  KvApi api_{service_};
  Router router_;
  std::shared_ptr<const Caller> caller_;
};

TEST_F(LeaseApi, RevokingDeletesTheAttachedKeys) {
  EXPECT_EQ(Grant(), R"({"id":1,"ttl_ms":5000})");
  Send("PUT", "/keys/k", R"({"value":"v","lease":1})");
  EXPECT_EQ(Send("GET", "/keys/k").body, R"({"key":"k","value":"v","lease":1})");
  EXPECT_EQ(Send("GET", "/api/leases/1").body, R"({"id":1,"ttl_ms":5000,"remaining_ms":5000,"keys":["k"]})");
  EXPECT_EQ(Send("POST", "/api/leases/1/keep-alive").body, R"({"id":1,"ttl_ms":5000})");
  EXPECT_THAT(StatusesOfAllUses(), ::testing::Each(200));
  EXPECT_THAT(StatusesOfAllUses(), ::testing::Each(404));
  EXPECT_EQ(store_.size(), 0u);
}

TEST_F(LeaseApi, RetryRepeatsAKeepAliveButNotAGrant) {
  EXPECT_EQ(Grant({{"Idempotency-Key", "a"}}), Grant({{"Idempotency-Key", "a"}}));
  EXPECT_EQ(Send("POST", "/api/leases/1/keep-alive", "", {{"Idempotency-Key", "b"}}).status, 200);
  Send("DELETE", "/api/leases/1");
  EXPECT_EQ(Send("POST", "/api/leases/1/keep-alive", "", {{"Idempotency-Key", "b"}}).status, 404);
}

TEST_F(LeaseApi, InvalidRequestsAreNotProposed) {
  for (const char* body : {"{}", R"({"ttl_ms":999})", R"({"ttl_ms":-1})", R"({"ttl_ms":31536000001})"}) {
    EXPECT_EQ(Send("POST", "/api/leases", body).status, 400) << body;
  }
  EXPECT_EQ(Send("POST", "/keys/k", R"({"add":1,"lease":1})").status, 400);
  EXPECT_EQ(Send("POST", "/api/txn", R"({"then":[{"op":"add","key":"k","by":1,"lease":1}]})").status, 400);
  EXPECT_EQ(Send("DELETE", "/api/leases/1", "", {{"If-Match", "*"}}).status, 400);
  EXPECT_EQ(Send("DELETE", "/api/leases/1/keep-alive").status, 405);
  EXPECT_EQ(Send("POST", "/api/leases/1").status, 405);
  EXPECT_EQ(Send("GET", "/api/leases/").status, 404);
  EXPECT_EQ(consensus_.calls(), 0);
}

TEST_F(LeaseApi, OnlyTokensWithTheSamePrefixesShareALease) {
  UsePrefixes({"a", "b"});
  Grant();
  UsePrefixes({"a"});
  EXPECT_THAT(StatusesOfAllUses(), ::testing::Each(404));
  UsePrefixes({"b", "a"});
  EXPECT_THAT(StatusesOfAllUses(), ::testing::Each(200));
}

TEST_F(LeaseApi, TokenWithPrefixesCannotUseTheLeaseOfAnUnrestrictedOne) {
  Grant();
  UsePrefixes({"a"});
  EXPECT_THAT(StatusesOfAllUses(), ::testing::Each(404));
}

TEST_F(LeaseApi, UnrestrictedTokenManagesForeignLeasesButCannotAttachKeys) {
  UsePrefixes({"a"});
  Grant();
  UsePrefixes({});
  EXPECT_THAT(StatusesOfAllUses(), ::testing::ElementsAre(404, 404, 200, 200, 200));
}

TEST_F(LeaseApi, OnlyAGrantNeedsFreeMemory) {
  const auto effect = [](const HttpRequest& request) { return ParseKvRequest(request)->write.effect; };
  EXPECT_EQ(effect({.method = "POST", .target = "/api/leases", .body = R"({"ttl_ms":1000})"}), Effect::kGrowsState);
  EXPECT_EQ(effect({.method = "POST", .target = "/api/leases/1/keep-alive"}), Effect::kShrinksState);
  EXPECT_EQ(effect({.method = "DELETE", .target = "/api/leases/1"}), Effect::kShrinksState);
}

TEST_F(LeaseApi, IdempotencyKeysAreScopedByPrefixesLikeLeases) {
  const auto add = [this](const std::string& key) {
    return Send("POST", "/keys/" + key, R"({"add":1})", {{"Idempotency-Key", "order-1"}}).body;
  };
  EXPECT_EQ(add("a/n"), R"({"value":"1","version":1})");
  UsePrefixes({"a/", "c/"});
  EXPECT_EQ(add("a/n"), R"({"value":"2","version":2})");
  UsePrefixes({"b/"});
  EXPECT_EQ(add("b/n"), R"({"value":"1","version":3})");
  UsePrefixes({"c/", "a/"});
  EXPECT_EQ(add("a/n"), R"({"value":"2","version":2})") << "a new token for the same prefixes gets the first response";
}

}  // namespace
}  // namespace raftly
