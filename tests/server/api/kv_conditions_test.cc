// Tests versions, conditions, add, append, lists, transactions and idempotency keys in the HTTP API (docs/api.md).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "server/api/access/roles.h"
#include "server/api/kv/kv_api.h"
#include "server/kv/kv_service.h"
#include "tests/server/kv/fake_consensus.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class KvConditions : public ::testing::Test {
 protected:
  KvConditions() {
    Elect(leaders_, "node1");
    api_.Register(router_);
  }
  HttpResponse HandleLocally(const std::string& method, const std::string& target, const std::string& body = {},
                             const HttpHeaders& headers = {}) {
    return router_.HandleLocally({.method = method, .target = target, .headers = headers, .body = body});
  }
  int Status(const std::string& method, const std::string& target, const std::string& body = {},
             const HttpHeaders& headers = {}) {
    return HandleLocally(method, target, body, headers).status;
  }
  static std::string ETag(const HttpResponse& response) { return std::string(FindHeader(response.headers, "ETag")); }

  KvStore store_;
  FakeConsensus consensus_{store_};
  LeaderTracker leaders_;
  KvService service_{consensus_, store_, leaders_};
  KvApi api_{service_};
  Router router_;
};

TEST_F(KvConditions, ResponsesHaveVersionAsETag) {
  EXPECT_EQ(ETag(HandleLocally("PUT", "/keys/k", R"({"value":"a"})")), "\"1\"");
  EXPECT_EQ(ETag(HandleLocally("PUT", "/keys/other", R"({"value":"b"})")), "\"2\"");
  EXPECT_EQ(ETag(HandleLocally("GET", "/keys/k")), "\"1\"");
  EXPECT_EQ(ETag(HandleLocally("GET", "/keys/k?consistency=stale")), "\"1\"");
  EXPECT_EQ(ETag(HandleLocally("DELETE", "/keys/k")), "\"3\"");
  EXPECT_EQ(ETag(HandleLocally("GET", "/keys/k")), "");
}

TEST_F(KvConditions, RetryWhoseValueWasDroppedReportsOutcomeAndVersion) {
  const auto post = [this](const char* path, const char* body) {
    return HandleLocally("POST", path, body, {{"Idempotency-Key", std::string(body).substr(0, 9)}}).body;
  };
  const auto send_all = [&] {
    return std::vector{post("/keys/n", R"({"add":1})"), post("/api/txn", R"({"then":[{"op":"add","key":"n","by":1}]})"),
                       post("/api/txn", R"({"if":[{"key":"n","version":0}],"else":[{"op":"add","key":"n","by":1}]})")};
  };
  send_all();
  const auto write = [this](const KvWrite& command) {
    service_.Write(command, service_.Now() + std::chrono::minutes(1));
  };
  write({EncodePut("large", std::string(kMaxValueBytes, 'v'))});
  for (int i = 0; i < 70; ++i) write({WithIdempotencyKey(EncodeAppend("large", ""), std::to_string(i))});
  EXPECT_THAT(send_all(), ::testing::ElementsAre(R"({"version":1,"value_dropped":true})",
                                                 R"({"succeeded":true,"index":2,"results":[],"value_dropped":true})",
                                                 R"({"succeeded":false,"index":3,"results":[],"value_dropped":true})"));
  EXPECT_EQ(store_.Get("n")->view(), "3");
}

TEST_F(KvConditions, WriteWithFailedConditionGets412) {
  EXPECT_EQ(Status("PUT", "/keys/k", R"({"value":"a"})", {{"If-None-Match", "*"}}), 200);
  const HttpResponse rejected = HandleLocally("PUT", "/keys/k", R"({"value":"b"})", {{"If-None-Match", "*"}});
  EXPECT_EQ(rejected.status, 412);
  EXPECT_EQ(ETag(rejected), "\"1\"");
  EXPECT_THAT(rejected.body, HasSubstr("another version"));
  EXPECT_EQ(Status("PUT", "/keys/k", R"({"value":"c"})", {{"If-Match", "\"7\""}}), 412);
  EXPECT_EQ(Status("PUT", "/keys/k", R"({"value":"d"})", {{"If-Match", "\"1\""}}), 200);
  EXPECT_EQ(HandleLocally("GET", "/keys/k").body, R"({"key":"k","value":"d"})");
  EXPECT_EQ(Status("DELETE", "/keys/k", "", {{"If-Match", "\"1\""}}), 412);
  EXPECT_EQ(Status("DELETE", "/keys/k", "", {{"If-Match", "\"4\""}}), 200);
  const HttpResponse absent = HandleLocally("DELETE", "/keys/k", "", {{"If-Match", "\"4\""}});
  EXPECT_EQ(absent.status, 412);
  EXPECT_EQ(ETag(absent), "") << "the key does not exist";
}

TEST_F(KvConditions, InvalidConditionGets400) {
  std::string many;
  for (int i = 0; i < 129; ++i) many += R"("7",)";
  for (const char* tags : {"7", "\"", "\"7", "W/", "W/7", R"(w/"7")", R"("7" "8")", R"("7"x)", R"(*, "7")", R"("7", *)",
                           R"("7 ")", many.c_str()}) {
    for (const char* header : {"If-Match", "If-None-Match"}) {
      EXPECT_EQ(Status("PUT", "/keys/k", R"({"value":"a"})", {{header, tags}}), 400) << header << ": " << tags;
    }
  }
  EXPECT_EQ(Status("POST", "/api/txn", R"({"then":[]})", {{"If-Match", "\"7\""}}), 400);
  EXPECT_EQ(consensus_.calls(), 0);
}

struct PreconditionCase {
  HttpHeaders headers;
  // Expected HTTP status of a GET with `headers` if the key has version 1. A write with the same headers must succeed
  // only if this is 200.
  int read;
  bool holds_if_absent;
};

const PreconditionCase kPreconditionCases[] = {
    {{{"If-Match", R"("1")"}}, 200, false},
    {{{"If-Match", R"(W/"1")"}}, 200, false},
    {{{"If-Match", R"(W/"7")"}}, 412, false},
    {{{"If-Match", "*"}}, 200, false},
    {{{"If-Match", R"(, "7" ,, "a,b",W/"1",)"}}, 200, false},
    {{{"If-Match", R"("7")"}, {"if-match", R"("1")"}}, 200, false},
    {{{"If-Match", R"("7", "8")"}}, 412, false},
    {{{"If-Match", R"("0", "01", "", "*", "18446744073709551617")"}}, 412, false},
    {{{"If-None-Match", "*"}}, 304, true},
    {{{"If-None-Match", R"("1")"}}, 304, true},
    {{{"If-None-Match", R"("7", W/"1")"}}, 304, true},
    {{{"If-None-Match", R"("7", "8")"}}, 200, true},
    {{{"If-Match", "*"}, {"If-None-Match", "*"}}, 304, false},
    {{{"If-Match", "*"}, {"If-None-Match", R"("7")"}}, 200, false},
    {{{"If-Match", R"("1")"}, {"If-None-Match", R"("1")"}}, 304, false},
    {{{"If-Match", R"("7")"}, {"If-None-Match", R"("1")"}}, 412, false},
};

class KvPreconditions : public KvConditions, public ::testing::WithParamInterface<size_t> {};

TEST_P(KvPreconditions, ReadsAndWritesFollowRfc9110) {
  const auto& [headers, read, holds_if_absent] = kPreconditionCases[GetParam()];
  const std::string body = R"({"value":"a"})";
  ASSERT_EQ(Status("PUT", "/keys/k", body), 200);
  const HttpResponse response = HandleLocally("GET", "/keys/k", "", headers);
  EXPECT_EQ(response.status, read);
  EXPECT_EQ(response.body.empty(), read == 304);
  EXPECT_EQ(ETag(response), "\"1\"");
  EXPECT_EQ(Status("HEAD", "/keys/k?consistency=stale", "", headers), read);
  EXPECT_EQ(Status("DELETE", "/keys/k", "", headers), read == 200 ? 200 : 412);
  EXPECT_EQ(Status("GET", "/keys/absent", "", headers), 404);
  EXPECT_EQ(Status("PUT", "/keys/absent", body, headers), holds_if_absent ? 200 : 412);
}

INSTANTIATE_TEST_SUITE_P(, KvPreconditions, ::testing::Range<size_t>(0, std::size(kPreconditionCases)));

TEST_F(KvConditions, HeadersThatCannotRestrictAWriteAreRejectedButReadsFollowRfc9110) {
  ASSERT_EQ(Status("PUT", "/keys/k", R"({"value":"a"})"), 200);
  const std::pair<HttpHeaders, int> headers_and_status_of_read[] = {
      {{{"If-Match", ""}}, 412},
      {{{"If-None-Match", ""}}, 200},
      {{{"If-None-Match", ","}}, 200},
      {{{"If-None-Match", R"("")"}}, 200},
      {{{"If-None-Match", R"("*")"}}, 200},
      {{{"If-None-Match", R"("7", "0")"}}, 200},
      {{{"If-None-Match", R"("7")"}, {"If-None-Match", ""}}, 200},
      {{{"If-Unmodified-Since", "Sun, 06 Nov 1994 08:49:37 GMT"}}, 200},
      {{{"If-Range", R"("7")"}}, 200},
      {{{"If_Match", R"("7")"}}, 200},
      {{{"X-Idempotency-Key", "a"}}, 200},
      {{{"Idempotancy-Key", "a"}}, 200},
      {{{"Raftly-Index", "1"}}, 200},
      {{{"X-TTL", "5"}}, 200},
      {{{"Lease", "5"}}, 200},
      {{{"Idempotency-Key", "a"}, {"idempotency-key", "b"}}, 200}};
  for (const auto& [headers, read] : headers_and_status_of_read) {
    SCOPED_TRACE(::testing::PrintToString(headers));
    EXPECT_EQ(Status("DELETE", "/keys/k", "", headers), 400);
    EXPECT_EQ(Status("GET", "/keys/k", "", headers), read);
  }
  EXPECT_THAT(HandleLocally("DELETE", "/keys/k", "", {{"If-Not-Match", "*"}}).body,
              HasSubstr(R"(the nearest valid header is \"If-None-Match\")"));
}

TEST_F(KvConditions, WriteWithInputThatWouldBeIgnoredGets400AndIsNotProposed) {
  const struct {
    const char* method;
    const char* target;
    const char* body;
    const char* error;
  } requests[] = {{"PUT", "/keys/k", R"({"value":"v","lease_id":7})", R"(nearest valid field is \"lease\")"},
                  {"PUT", "/keys/k", R"({"value":"v","lease":null})", R"(\"lease\" must be an integer)"},
                  {"PUT", "/keys/k?cas=0", R"({"value":"v"})", R"(parameter \"cas\")"},
                  {"PUT", "/keys/k?rwa", "v", R"(nearest valid parameter is \"raw\")"},
                  {"PUT", "/keys/k?raw&ttl=1000", "v", R"(nearest valid parameter is \"ttl_ms\")"},
                  {"PUT", "/keys/k?raw=false", "v", "raw: want"},
                  {"PUT", "/keys/k?ttl_ms=1000", R"({"value":"v"})", "only together with ?raw"},
                  {"PUT", "/keys/k?raw&ttl_ms=", "v", "ttl_ms: want"},
                  {"PUT", "/keys/k?raw&ttl_ms=999", "v", "from 1000 to"},
                  {"PUT", "/keys/k?raw&lease=0", "v", "lease: want"},
                  {"PUT", "/keys/k", R"({"value":"v","ttl_ms":0})", "from 1000 to"},
                  {"PUT", "/keys/k", R"({"value":"v","ttl_ms":1000,"lease":1})", "but not both"},
                  {"PUT", "/keys/k", R"({"value":"v","value_base64":"dg=="})", "must not be used together"},
                  {"PUT", "/keys/k", R"({"value_base64":"!"})", "not valid Base64"},
                  {"POST", "/keys/k?raw", R"({"append":"v"})", R"(parameter \"raw\")"},
                  {"POST", "/keys/k", R"({"append":"v","ttl_ms":1000})", "only a put and an add"},
                  {"POST", "/api/txn", R"({"then":[{"op":"delete","key":"k","ttl_ms":1000}]})", "then[0].ttl_ms"},
                  {"DELETE", "/keys/k?%FF", "", R"(parameter \"%FF\")"},
                  {"DELETE", "/keys/k", R"({"version":7})", R"(\"version\" is not expected)"},
                  {"DELETE", "/keys/k", "version=7", "invalid JSON"},
                  {"POST", "/api/txn", R"({"If":[],"then":[]})", R"(nearest valid field is \"if\")"},
                  {"POST", "/api/txn", R"({"if":null,"then":[]})", R"(\"if\" must be a list)"},
                  {"POST", "/api/txn", R"({"if":[{"key":"k","version":0,"value":"v"}],"then":[]})", "if[0].value"},
                  {"POST", "/api/txn", R"({"then":[{"op":"delete","key":"k","value":"v"}]})", "then[0].value"},
                  {"POST", "/api/txn", R"({"then":[{"key":"k","value":"v"}]})", R"(then[0].op\" is missing)"}};
  for (const auto& [method, target, body, error] : requests) {
    const HttpResponse response = HandleLocally(method, target, body);
    EXPECT_EQ(response.status, 400) << target << " " << body;
    EXPECT_THAT(response.body, HasSubstr(error));
  }
  EXPECT_EQ(consensus_.calls(), 0);
  EXPECT_EQ(Status("DELETE", "/keys/k?", "{}"), 200);
}

TEST_F(KvConditions, RepeatedParameterGets400) {
  for (const char* target : {"/keys?prefix=a&prefix=b", "/keys?prefix=a&%70refix=a", "/keys/k?raw&raw", "/keys?x&x"}) {
    const HttpResponse response = HandleLocally("GET", target);
    EXPECT_EQ(response.status, 400) << target;
    EXPECT_THAT(response.body, HasSubstr("is repeated"));
  }
  EXPECT_EQ(Status("PUT", "/keys/k?raw&ttl_ms=1000&ttl_ms=2000", "v"), 400);
  EXPECT_EQ(Status("GET", "/keys?&prefix=a&&after=a&"), 200) << "empty items are no parameters";
}

TEST_F(KvConditions, BareValuesComeBackExactlyAndCannotRunAsPages) {
  const struct {
    std::string value;
    const char* type;
  } values[] = {{"", "text/plain; charset=utf-8"},
                {R"({"value":"without a final newline"})", "text/plain; charset=utf-8"},
                {"<script>alert(1)</script>\n", "text/plain; charset=utf-8"},
                {std::string(kMaxValueBytes, '\xFF'), "application/octet-stream"}};
  for (const auto& [value, type] : values) {
    const HttpHeaders headers = {{"Content-Type", "text/html"}, {"Content-Length", std::to_string(value.size())}};
    const HttpResponse put = HandleLocally("PUT", "/keys/k?raw", value, headers);
    const HttpResponse get = HandleLocally("GET", "/keys/k?raw");
    EXPECT_TRUE(get.body == value);
    EXPECT_EQ(get.content_type, type);
    EXPECT_EQ(ETag(get), ETag(put));
    EXPECT_EQ(FindHeader(get.headers, "X-Content-Type-Options"), "nosniff");
    EXPECT_EQ(FindHeader(get.headers, "Content-Security-Policy"), "sandbox");
  }
  EXPECT_EQ(HandleLocally("GET", "/keys/k?raw=json").content_type, "application/json; charset=utf-8");
  EXPECT_EQ(Status("GET", "/keys/k?raw=html"), 400);
  EXPECT_EQ(Status("GET", "/keys/k?raw=true&consistency=stale", "", {{"If-None-Match", R"("4")"}}), 304);
  EXPECT_EQ(Status("GET", "/keys/absent?raw"), 404);
  EXPECT_EQ(Status("PUT", "/keys/k?raw", "v", {{"If-None-Match", "*"}}), 412);
  EXPECT_EQ(Status("PUT", "/keys/k?raw", "v", {{"Content-Range", "bytes 9-9/10"}}), 400) << "a resumed upload";
  EXPECT_EQ(Status("PUT", "/keys/k?raw", std::string(kMaxValueBytes + 1, 'v')), 413);
}

TEST_F(KvConditions, BareBodyWithoutRawGetsAnErrorThatNamesBothForms) {
  for (const char* body : {"pool:\n  size: 4\n", R"({"pool":4})", "[1]", "\xFF", ""})
    EXPECT_THAT(HandleLocally("PUT", "/keys/k", body).body, AllOf(HasSubstr(R"({\"value\":)"), HasSubstr("?raw")))
        << body;
}

TEST_F(KvConditions, RetryMayUseAnotherFormOfTheRequest) {
  const HttpHeaders once = {{"Idempotency-Key", "once"}};
  const std::string first = HandleLocally("PUT", "/keys/k?raw&ttl_ms=5000", "v", once).body;
  EXPECT_EQ(HandleLocally("PUT", "/keys/k", R"({"ttl_ms":5000,"value":"v"})", once).body, first);
  EXPECT_EQ(HandleLocally("PUT", "/keys/k", R"({"value_base64":"dg==","ttl_ms":5000})", once).body, first);
  EXPECT_EQ(Status("PUT", "/keys/k?raw", "v", once), 422);
}

TEST_F(KvConditions, ValueIsInBase64ExactlyWhileItIsNotUtf8) {
  HandleLocally("PUT", "/keys/k?raw", "\xC3");
  EXPECT_EQ(HandleLocally("GET", "/keys/k").body, R"({"key":"k","value_base64":"ww=="})");
  EXPECT_THAT(HandleLocally("GET", "/keys").body, HasSubstr(R"({"key":"k","value_base64":"ww==","version":1})"));
  EXPECT_EQ(HandleLocally("POST", "/keys/k", R"({"append_base64":"qQ=="})").body, R"({"value":"é","version":2})");
  EXPECT_THAT(HandleLocally("POST", "/api/txn", R"({"then":[{"op":"append","key":"k","value_base64":"/w=="}]})").body,
              HasSubstr(R"("value_base64":"w6n/")"));
  EXPECT_EQ(HandleLocally("POST", "/keys/k", R"({"append":""})").body, R"({"value_base64":"w6n/","version":4})");
}

TEST_F(KvConditions, Base64MayHaveLineBreaksAndLackPaddingButNoOtherCharacters) {
  const auto statuses = [&](const std::string& text) {
    const std::string quoted = JsonString(text);
    return std::vector{Status("POST", "/keys/k", R"({"append_base64":)" + quoted + "}"),
                       Status("POST", "/api/txn", R"({"then":[{"op":"put","key":"k","value_base64":)" + quoted + "}]}"),
                       Status("PUT", "/keys/k", R"({"value_base64":)" + quoted + "}")};
  };
  for (const char* text : {"YWJjZA==", "YWJjZA", "YWJj\nZA==\n", "YWJj\r\nZA\r\n"}) {
    EXPECT_EQ(statuses(text), std::vector(3, 200)) << text;
    EXPECT_EQ(HandleLocally("GET", "/keys/k?raw").body, "abcd");
  }
  for (const char* text : {"YWJj ZA==", " YWJj", "YWJj\t", "YWJj\v", "YWJj\f", "YWJjZA..", "YWJjZGU.", "YW-_"}) {
    EXPECT_EQ(statuses(text), std::vector(3, 400)) << text;
  }
  EXPECT_EQ(statuses(std::string("YWJj\0ZA==", 9)), std::vector(3, 400));
}

TEST_F(KvConditions, ReadShowsTheTimeThatAKeyHasLeft) {
  HandleLocally("PUT", "/keys/put", R"({"value":"v","ttl_ms":5000})");
  HandleLocally("POST", "/keys/add", R"({"add":1,"ttl_ms":6000})");
  HandleLocally("POST", "/api/txn", R"({"then":[{"op":"add","key":"step","by":1,"ttl_ms":7000}]})");
  service_.Write({EncodeClock(0, 1000)}, service_.Now() + std::chrono::minutes(1));
  EXPECT_EQ(HandleLocally("GET", "/keys/put").body, R"({"key":"put","value":"v","remaining_ms":4000})");
  EXPECT_EQ(HandleLocally("GET", "/keys/add").body, R"({"key":"add","value":"1","remaining_ms":5000})");
  EXPECT_EQ(HandleLocally("GET", "/keys/step").body, R"({"key":"step","value":"1","remaining_ms":6000})");
}

TEST_F(KvConditions, ListsAndBareReadsShowTheLeaseOrTheRemainingTime) {
  HandleLocally("POST", "/api/leases", R"({"ttl_ms":9000})");
  HandleLocally("PUT", "/keys/a?raw&lease=1", "v");
  HandleLocally("PUT", "/keys/b?raw&ttl_ms=5000", "v");
  HandleLocally("PUT", "/keys/c?raw", "v");
  service_.Write({EncodeClock(0, 1000)}, service_.Now() + std::chrono::minutes(1));
  EXPECT_THAT(HandleLocally("GET", "/keys?values=false").body,
              HasSubstr(R"([{"key":"a","version":2,"lease":1},{"key":"b","version":3,"remaining_ms":4000},)"
                        R"({"key":"c","version":4}])"));
  const auto lifetime = [&](const std::string& target) {
    HttpHeaders headers = HandleLocally("GET", target).headers;
    std::erase_if(headers, [](const auto& header) { return !header.first.starts_with("Raftly-"); });
    return headers;
  };
  EXPECT_EQ(lifetime("/keys/a?raw"), (HttpHeaders{{"Raftly-Lease", "1"}}));
  EXPECT_EQ(lifetime("/keys/b?raw=json&consistency=stale"), (HttpHeaders{{"Raftly-Remaining-Ms", "4000"}}));
  EXPECT_EQ(lifetime("/keys/c?raw"), HttpHeaders());
}

TEST_F(KvConditions, StaleReadWithLargeBodyDoesNotAskTheLeader) {
  EXPECT_EQ(Status("GET", "/keys/k?consistency=stale", std::string(100'000, '[')), 404);
  EXPECT_EQ(consensus_.calls(), 0);
}

TEST_F(KvConditions, AddAndAppendReturnNewValue) {
  EXPECT_EQ(HandleLocally("POST", "/keys/n", R"({"add":5})").body, R"({"value":"5","version":1})");
  EXPECT_EQ(HandleLocally("POST", "/keys/n", R"({"add":-6})").body, R"({"value":"-1","version":2})");
  EXPECT_EQ(HandleLocally("POST", "/keys/w", R"({"append":"a\"b"})").body, R"({"value":"a\"b","version":3})");
  EXPECT_EQ(Status("POST", "/keys/w", R"({"add":1})"), 409);
  EXPECT_EQ(Status("POST", "/keys/w", R"({"append":"c"})", {{"If-Match", "\"2\""}}), 412);
  EXPECT_EQ(HandleLocally("GET", "/keys/w").body, R"({"key":"w","value":"a\"b"})");
  for (const char* body : {"{}", R"({"add":1,"append":"x"})", R"({"add":1.5})", R"({"add":"1"})", R"({"append":1})",
                           R"({"add":9223372036854775808})", "[]", ""}) {
    EXPECT_EQ(Status("POST", "/keys/w", body), 400) << body;
  }
}

TEST_F(KvConditions, UnsupportedCommandGets501NamingNode) {
  consensus_.Reject(UnsupportedError("node3"));
  const HttpResponse rejected = HandleLocally("POST", "/keys/n", R"({"add":5})");
  EXPECT_EQ(rejected.status, 501);
  EXPECT_THAT(rejected.body, HasSubstr("node3"));
}

TEST_F(KvConditions, ListsArePaginated) {
  for (const char* key : {"a", "b%2F1", "b%2F2", "c"}) {
    HandleLocally("PUT", std::string("/keys/") + key, R"({"value":"v"})");
  }
  EXPECT_EQ(HandleLocally("GET", "/keys?prefix=b/&limit=1").body,
            R"({"keys":[{"key":"b/1","value":"v","version":2}],"next":"b/1","index":4})");
  EXPECT_EQ(HandleLocally("GET", "/keys?prefix=b/&after=b/1&values=false").body,
            R"({"keys":[{"key":"b/2","version":3}],"next":null,"index":4})");
  EXPECT_EQ(HandleLocally("GET", "/keys?prefix=x&consistency=stale").body, R"({"keys":[],"next":null,"index":4})");
  for (const char* query : {"limit=0", "limit=1001", "limit=x", "values=maybe", "values=", "values",
                            "consistency=other", "consistency=", "prefix=%zz"}) {
    EXPECT_EQ(Status("GET", std::string("/keys?") + query), 400) << query;
  }
}

TEST_F(KvConditions, PagesAreLimitedByTheirEncodedSize) {
  const std::string value = std::string(750'000, 'x') + std::string(20'000, '\x01');  // 870 kB as JSON
  uint64_t index = 0;
  for (const char* key : {"a", "b", "c", "d", "e", "f", "g"}) {
    store_.Apply({Index{++index}, Term{1}, EntryType::kNormal, Bytes(EncodePut(key, value))});
  }
  const std::string first = HandleLocally("GET", "/keys").body;
  EXPECT_LE(first.size(), size_t{4} << 20);
  EXPECT_TRUE(first.ends_with(R"("version":4}],"next":"d","index":7})"));
  EXPECT_TRUE(HandleLocally("GET", "/keys?after=d").body.ends_with(R"("version":7}],"next":null,"index":7})"));
  EXPECT_THAT(HandleLocally("GET", "/keys?values=false").body, HasSubstr(R"("next":null)"));
}

TEST_F(KvConditions, TransactionIsLimitedToPrefixesOfToken) {
  int reported = 0;
  KvApi api(service_, [&](const HttpRequest&, HttpResponse rejection) {
    ++reported;
    return rejection;
  });
  Router router;
  api.Register(router);
  const auto caller = std::make_shared<const Caller>(Caller{.name = "app", .roles = {}, .prefixes = {"app/"}});
  const auto ask = [&](const std::string& body) {
    return router.HandleLocally({.method = "POST", .target = "/api/txn", .body = body, .caller = caller}).status;
  };
  EXPECT_EQ(ask(R"({"if":[{"key":"app/a","version":0}],"then":[{"op":"put","key":"app/b","value":"v"}]})"), 200);
  EXPECT_EQ(ask(R"({"if":[{"key":"other","version":0}],"then":[{"op":"put","key":"app/b","value":"v"}]})"), 403);
  EXPECT_EQ(ask(R"({"then":[{"op":"get","key":"app/b"},{"op":"get","key":"other"}]})"), 403);
  EXPECT_EQ(ask(R"({"if":[{"key":"app/a","version":7}],"else":[{"op":"delete","key":"ap"}]})"), 403);
  EXPECT_EQ(reported, 3);
  EXPECT_EQ(consensus_.calls(), 1);
}

TEST_F(KvConditions, AddIsExactInsideAndOutsideOfTransactions) {
  const auto add = [&](const std::string& by) {
    const int alone = Status("POST", "/keys/alone" + by, absl::StrCat(R"({"add":)", by, "}"));
    EXPECT_EQ(
        Status("POST", "/api/txn", absl::StrCat(R"({"then":[{"op":"add","key":"txn)", by, R"(","by":)", by, "}]}")),
        alone)
        << by;
    return alone;
  };
  for (const std::string by :
       {"9007199254740993", "-9007199254740993", "9223372036854775807", "-9223372036854775808"}) {
    ASSERT_EQ(add(by), 200);
    EXPECT_EQ(store_.Get("alone" + by)->view(), by);
    EXPECT_EQ(store_.Get("txn" + by)->view(), by);
  }
  EXPECT_EQ(add("9223372036854775807"), 409) << "the sum would overflow";
  for (const char* by : {"9223372036854775808", "-9223372036854775809", "9007199254740993.5", "1e3"}) {
    EXPECT_EQ(add(by), 400) << by;
  }
}

TEST_F(KvConditions, TransactionIsAllOrNothing) {
  HandleLocally("PUT", "/keys/a", R"({"value":"1"})");
  const std::string move = R"({"if":[{"key":"a","version":1},{"key":"b","version":0}],
      "then":[{"op":"delete","key":"a"},{"op":"put","key":"b","value":"x"},{"op":"append","key":"b","value":"y"},
              {"op":"add","key":"n","by":2},{"op":"get","key":"b"},{"op":"get","key":"a"}],
      "else":[{"op":"get","key":"b"}]})";
  EXPECT_EQ(HandleLocally("POST", "/api/txn", move).body,
            R"({"succeeded":true,"index":2,"results":[{"op":"delete","key":"a","version":0},)"
            R"({"op":"put","key":"b","version":2},{"op":"append","key":"b","version":2,"value":"xy"},)"
            R"({"op":"add","key":"n","version":2,"value":"2"},{"op":"get","key":"b","version":2,"value":"xy"},)"
            R"({"op":"get","key":"a","version":0}]})");
  EXPECT_EQ(Status("GET", "/keys/a"), 404);
  EXPECT_EQ(HandleLocally("POST", "/api/txn", move).body,
            R"({"succeeded":false,"index":3,"results":[{"op":"get","key":"b","version":2,"value":"xy"}]})");
  // If one operation of a transaction fails, its earlier operations are not applied either.
  const HttpResponse rejected = HandleLocally(
      "POST", "/api/txn", R"({"then":[{"op":"put","key":"c","value":"z"},{"op":"add","key":"b","by":1}]})");
  EXPECT_EQ(rejected.status, 409);
  EXPECT_THAT(rejected.body, HasSubstr(R"(key \"b\")"));
  EXPECT_EQ(Status("GET", "/keys/c"), 404);
  EXPECT_EQ(HandleLocally("POST", "/api/txn", R"({"then":[]})").body, R"({"succeeded":true,"index":4,"results":[]})")
      << "a transaction without writes needs no log entry";
}

TEST_F(KvConditions, InvalidTransactionErrorNamesField) {
  const std::pair<const char*, const char*> wrong[] = {
      {R"({"then":{}})", "then\\\" must be a list"},
      {R"({"then":[1]})", "then[0]\\\" must be an object"},
      {R"({"then":[{"op":"swap","key":"k"}]})", "then[0].op"},
      {R"({"then":[{"op":"put","key":"k"}]})", "then[0].value"},
      {R"({"else":[{"op":"get","key":"a"},{"op":"add","key":"k"}]})", "else[1].by"},
      {R"({"then":[{"op":"get","key":""}]})", "then[0].key\\\": the key is empty"},
      {R"({"if":[{"key":"k"}],"then":[]})", "if[0].version"},
      {R"({"if":[{"key":"k","version":-1}],"then":[]})", "if[0].version"},
      {"{}", "then"},
      {"[]", "object"}};
  for (const auto& [body, why] : wrong) {
    const HttpResponse answer = HandleLocally("POST", "/api/txn", body);
    EXPECT_EQ(answer.status, 400) << body;
    EXPECT_THAT(answer.body, HasSubstr(why)) << body;
  }
  std::string many = R"({"then":[{"op":"get","key":"k"})";
  for (int i = 0; i < 128; ++i) many += R"(,{"op":"get","key":"k"})";
  EXPECT_EQ(Status("POST", "/api/txn", many + "]}"), 413);
  EXPECT_EQ(consensus_.calls(), 0);
}

TEST_F(KvConditions, TransactionWithTooLargeResponseChangesNothing) {
  ASSERT_EQ(Status("PUT", "/keys/big", "{\"value\":\"" + std::string(1 << 20, 'x') + "\"}"), 200);
  std::string body = R"({"then":[{"op":"put","key":"c","value":"z"})";
  for (int i = 0; i < 5; ++i) body += R"(,{"op":"get","key":"big"})";
  EXPECT_EQ(Status("POST", "/api/txn", body + "]}"), 413);
  EXPECT_EQ(Status("GET", "/keys/c"), 404);
}

// ---- Idempotency-Key -----------------------------------------------------------------------------------------------

TEST_F(KvConditions, RetryWithSameIdempotencyKeyIsNotAppliedAgain) {
  const HttpHeaders key = {{"Idempotency-Key", "k1"}};
  EXPECT_EQ(HandleLocally("POST", "/keys/n", R"({"add":1})", key).body, R"({"value":"1","version":1})");
  EXPECT_EQ(HandleLocally("POST", "/keys/n", R"({"add":1})").body, R"({"value":"2","version":2})");
  EXPECT_EQ(HandleLocally("POST", "/keys/n", R"({"add":1})", key).body, R"({"value":"1","version":1})")
      << "the first response";
  EXPECT_EQ(store_.Get("n")->view(), "2");
  EXPECT_EQ(Status("POST", "/keys/n", R"({"add":2})", key), 422);
  EXPECT_EQ(Status("PUT", "/keys/m", R"({"value":"v"})", key), 422);
  // A retry gets the same response as the original request, even if that was an error or the key has since been
  // deleted.
  EXPECT_EQ(ETag(HandleLocally("PUT", "/keys/p", R"({"value":"v"})", {{"Idempotency-Key", "k2"}})), "\"6\"");
  HandleLocally("DELETE", "/keys/p");
  EXPECT_EQ(ETag(HandleLocally("PUT", "/keys/p", R"({"value":"v"})", {{"Idempotency-Key", "k2"}})), "\"6\"");
  EXPECT_EQ(Status("GET", "/keys/p"), 404);
  const HttpHeaders taken = {{"Idempotency-Key", "k3"}, {"If-None-Match", "*"}};
  EXPECT_EQ(Status("PUT", "/keys/n", R"({"value":"v"})", taken), 412);
  HandleLocally("DELETE", "/keys/n");
  EXPECT_EQ(Status("PUT", "/keys/n", R"({"value":"v"})", taken), 412) << "the first response is repeated";
  const HttpHeaders several = {{"Idempotency-Key", "k4"}};
  const std::string body = R"({"then":[{"op":"add","key":"t","by":1}]})";
  EXPECT_EQ(HandleLocally("POST", "/api/txn", body, several).body,
            HandleLocally("POST", "/api/txn", body, several).body);
  EXPECT_EQ(store_.Get("t")->view(), "1");
}

TEST_F(KvConditions, LateRetryGets410WithTheCurrentIndex) {
  const auto add = [this](const std::string& key) {
    return HandleLocally("POST", "/keys/n", R"({"add":100})", {{"Idempotency-Key", key}});
  };
  Status("PUT", "/keys/other", R"({"value":""})");
  const HttpResponse index = HandleLocally("GET", "/api/index");
  EXPECT_EQ(index.body, R"({"index":1})");
  EXPECT_EQ(FindHeader(index.headers, "Raftly-Index"), "1");
  const std::string key = std::string(64, 'k') + "@index=1";
  EXPECT_EQ(FindHeader(add(key).headers, "Raftly-Index"), "2");
  for (uint64_t now_ms = 0; now_ms < 2; ++now_ms) {
    service_.Write({EncodeClock(now_ms, 1, {.ttl_ms = 1})}, service_.Now() + std::chrono::minutes(1));
  }
  const HttpResponse late = add(key);
  EXPECT_EQ(late.status, 410);
  EXPECT_THAT(late.body, HasSubstr("an earlier one may have been"));
  EXPECT_EQ(FindHeader(late.headers, "Raftly-Index"), "5");
  EXPECT_EQ(store_.Get("n")->view(), "100");
  EXPECT_EQ(add("new@index=5").status, 200);
}

TEST_F(KvConditions, IndexGets507IfTheDiskIsFullAndThereIsNoLeader) {
  Elect(leaders_, "");
  NodeStatus status;
  status.has_space = false;
  consensus_.SetStatus(status);
  EXPECT_EQ(Status("GET", "/api/index"), 507);
}

TEST_F(KvConditions, LeaseZeroDoesNotCreateAPermanentKey) {
  EXPECT_EQ(Status("PUT", "/keys/k", R"({"value":"v","lease":0})"), 400);
  EXPECT_EQ(Status("POST", "/api/txn", R"({"if":[],"then":[{"op":"put","key":"k","value":"v","lease":0}]})"), 400);
}

TEST_F(KvConditions, InvalidIdempotencyKeyGets400) {
  for (const std::string& key : std::vector<std::string>{"", std::string(65, 'x'), "\xFF", "@index=0",
                                                         "k@index=", "k@index=-1", "k@index=0@index=0", "k@Index=0"}) {
    EXPECT_EQ(Status("PUT", "/keys/k", R"({"value":"v"})", {{"Idempotency-Key", key}}), 400) << key;
  }
  EXPECT_EQ(Status("GET", "/keys/k", "", {{"Idempotency-Key", std::string(65, 'x')}}), 404)
      << "reads ignore the header";
}

}  // namespace
}  // namespace raftly
