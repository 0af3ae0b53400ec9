// Tests the encoding and decoding of commands, the limits for keys and values, and the order in which the store applies
// commands.
#include "server/kv/store/command.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "base/json_bytes.h"
#include "server/kv/store/kv_store.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

using Op = Command::Op;
using Step = Transaction::Step;

// Abseil has no HexStringToBytes() that all supported versions offer without a deprecation warning.
std::string FromHex(const std::string& hex) {
  const std::string digits = absl::StrReplaceAll(hex, {{" ", ""}});
  std::string bytes;
  for (size_t i = 0; i < digits.size(); i += 2) bytes += static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16));
  return bytes;
}

// The examples of docs/formats.md. Logs of users contain these bytes.
TEST(Command, EncodingMatchesTheDocumentation) {
  EXPECT_EQ(EncodePut("hello", "world", 17),
            FromHex("01 00000001 01  02 00000005 68656c6c6f  03 00000005 776f726c64  07 00000005 00000001 11"));
  EXPECT_EQ(EncodeTransaction(R"({"if":[{"key":"n","version":0}],"then":[{"op":"add","key":"n","by":3}]})"),
            FromHex("01 00000001 05  09 0000000a 00000006 02 00000001 6e"
                    "0a 00000016 00000012 01 00000001 03  02 00000001 6e  04 00000001 03"));
}

TEST(Command, EveryFieldSurvivesTheEncoding) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  const std::string key("a\0b\n\"\\/\xF0\x9F\x98\x80 \x1F\x7F", 14);
  Condition lists;
  lists.one_of = {0, 256, UINT64_MAX};
  lists.none_of = {1, 0};
  Condition never;
  never.one_of.emplace();
  const Transaction transaction{.checks = {{key, 0}, {"b", 7}},
                                .then = {{Step::Op::kGet, key}, {Step::Op::kPut, "b", bytes, 0, {9}}},
                                .otherwise = {{.op = Step::Op::kAdd, .key = "c", .delta = -1, .ttl_ms = 1000}}};
  for (const Command& command : std::vector<Command>{
           {.op = Op::kPut, .key = key, .value = bytes, .if_version = lists, .lease = {7}, .owner = {UINT64_MAX}},
           {.op = Op::kPut, .key = "k", .if_version = never, .ttl_ms = kMaxTtlMs},
           {.op = Op::kAdd, .key = "k", .delta = INT64_MIN, .if_version = 0},
           {.op = Op::kAppend, .key = "k", .value = std::string(kMaxValueBytes, '\0')},
           {.op = Op::kTransaction, .transaction = transaction},
           {.op = Op::kClock, .tick = {0, 2, {.keys = 0, .ttl_ms = 4}}},
           {.op = Op::kClock, .tick = {1, 2, {}}},
           {.op = Op::kGrant, .ttl_ms = kMinTtlMs}}) {
    EXPECT_TRUE(KvStore().Understands(EncodeCommand(command)));
    EXPECT_EQ(DecodeCommand(EncodeCommand(command)), command);
  }
}

TEST(Command, FingerprintIdentifiesTheWriteButNotItsIndex) {
  const auto fingerprint = [](const std::string& command, std::optional<Index> index = {}) {
    const Command decoded = DecodeCommand(WithIdempotencyKey(command, "once", index));
    EXPECT_EQ(decoded.idempotency_index, index);
    return decoded.fingerprint;
  };
  const std::string put = EncodePut("k", "v");
  EXPECT_EQ(DecodeCommand(put).fingerprint, 0u) << "a write without an idempotency key is not hashed";
  EXPECT_EQ(fingerprint(put), fingerprint(put, Index{0}));
  EXPECT_EQ(fingerprint(put), fingerprint(put, Index{7}));
  for (const std::string& other : {EncodePut("k", "w"), EncodePut("kv", ""), EncodeAppend("k", "v"),
                                   EncodePut("k", "v", 0), WithLease(put, {1}), WithTtl(put, 1000)}) {
    EXPECT_NE(fingerprint(other), fingerprint(put));
  }
}

TEST(Command, MalformedOrUnknownCommandIsInvalid) {
  const std::string put = EncodePut("k", "v");
  const auto transaction = [](const Step& step, size_t count = 1) {
    return EncodeCommand({.op = Op::kTransaction, .transaction = {.otherwise = std::vector(count, step)}});
  };
  for (const std::string& data : {std::string(),
                                  std::string("x"),
                                  put + '\x03',
                                  FromHex("ff 00000002 0102") + put,
                                  put + FromHex("0c 00000001 01"),
                                  FromHex("01 00000001 05  0a 0000000f 0000000b 02 00000001 6e  ff 00000000"),
                                  FromHex("01 00000001 05  09 0000000f 0000000b 02 00000001 6e  03 00000000"),
                                  put.substr(0, put.size() - 1),
                                  put + FromHex("01 00000001 0a"),
                                  put + FromHex("01 00000002 0101"),
                                  put + FromHex("11 00000009 010203040506070809"),
                                  put + FromHex("07 00000004 00000001"),
                                  EncodePut("", "v"),
                                  EncodePut("\xFF", "v"),
                                  EncodePut("k", std::string(kMaxValueBytes + 1, 'v')),
                                  WithTtl(put, kMinTtlMs - 1),
                                  WithTtl(put, kMaxTtlMs + 1),
                                  WithTtl(WithLease(put, {1}), 1000),
                                  WithTtl(EncodeAppend("k", "v"), 1000),
                                  WithLease(EncodeAdd("k", 1), {1}),
                                  EncodeGrant(0),
                                  transaction({Step::Op::kGet, "\xFF"}),
                                  transaction({static_cast<Step::Op>(5), "k"}),
                                  transaction({Step::Op::kGet, "k"}, kMaxSteps + 1)}) {
    EXPECT_FALSE(KvStore().Understands(data)) << absl::BytesToHexString(data.substr(0, 60));
    EXPECT_EQ(DecodeCommand(data), Command()) << absl::BytesToHexString(data.substr(0, 60));
  }
}

TEST(Limits, KeyAndValueLengthsAreLimited) {
  EXPECT_TRUE(CheckKey(std::string(1024, 'k')).ok());
  EXPECT_TRUE(absl::IsOutOfRange(CheckKey(std::string(1025, 'k'))));
  EXPECT_TRUE(absl::IsInvalidArgument(CheckKey("")));
  EXPECT_TRUE(absl::IsInvalidArgument(CheckKey("\xC3")));
  EXPECT_TRUE(CheckValue("").ok());
  EXPECT_TRUE(CheckValue(std::string(1 << 20, 'v')).ok());
  EXPECT_TRUE(absl::IsOutOfRange(CheckValue(std::string((1 << 20) + 1, 'v'))));
}

Entry At(uint64_t index, std::string data) {
  return {Index{index}, Term{1}, EntryType::kNormal, Bytes(std::move(data))};
}

// The JSON writer scans strings in blocks, so test each special character at every offset.
TEST(JsonValue, SpecialCharactersAreEscapedAtEveryPosition) {
  const std::map<std::string, std::string> as_json = {
      {"\x01", "\\u0001"}, {"\x1f", "\\u001f"}, {"\n", "\\n"},  {" ", " "},       {"!", "!"},           {"\"", "\\\""},
      {"#", "#"},          {"[", "["},          {"\\", "\\\\"}, {"\x7f", "\x7f"}, {"\u00e9", "\u00e9"},
  };
  for (const auto& [character, escaped] : as_json) {
    for (size_t before = 0; before <= 17; ++before) {
      const std::string left(before, 'v');
      const std::string right(17 - before, 'v');
      std::string json = "{";
      AppendBytesField(json, "value", absl::StrCat(left, character, right));
      EXPECT_EQ(json += '}', absl::StrCat(R"({"value":")", left, escaped, right, R"("})"));
      EXPECT_EQ(GetBytes(JsonDocument(json).object(), "value"), absl::StrCat(left, character, right));
    }
  }
}

TEST(KvStore, AppliesInOrder) {
  KvStore store;
  store.Apply(At(1, ""));
  store.Apply(At(2, EncodePut("a", "1")));
  store.Apply(At(3, EncodePut("a", "2")));
  store.Apply(At(4, EncodePut("b", "")));
  EXPECT_EQ(store.Get("a")->view(), "2");
  EXPECT_EQ(store.Get("b")->view(), "");
  store.Apply(At(5, EncodeDelete("a")));
  store.Apply(At(6, "garbage"));
  EXPECT_FALSE(store.Get("a").has_value());
  EXPECT_EQ(store.digest().applied, Index{6});
  EXPECT_EQ(store.size(), 1u);
}

TEST(KvStore, EqualStatesHaveEqualHashes) {
  KvStore one;
  one.Apply(At(1, EncodePut("a", "1")));
  one.Apply(At(2, EncodePut("b", "2")));
  KvStore other;
  other.Apply(At(1, EncodePut("b", "0")));
  other.Apply(At(2, EncodePut("b", "2")));
  EXPECT_NE(one.digest().hash, other.digest().hash);
  other.Apply(At(3, EncodePut("a", "1")));
  EXPECT_NE(one.digest().hash, other.digest().hash) << "the versions differ";
  one.Apply(At(3, EncodePut("a", "1")));
  EXPECT_EQ(one.digest().hash, other.digest().hash);
}

}  // namespace
}  // namespace raftly
