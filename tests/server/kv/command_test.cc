// Tests the encoding and decoding of commands, the limits for keys and values, and the order in which the store applies
// commands.
#include "server/kv/store/command.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "server/kv/store/kv_store.h"

namespace raftly {
namespace {

Command Decoded(std::string_view data) { return DecodeCommand(data); }

TEST(Command, PutAndDeleteAreEncodedAsJson) {
  EXPECT_EQ(*EncodePut("k", "v"), R"({"op":"put","key":"k","value":"v"})");
  EXPECT_EQ(EncodeDelete("k"), R"({"op":"delete","key":"k"})");
}

TEST(Command, ConditionsAddAndAppendAreEncodedAndDecoded) {
  EXPECT_EQ(*EncodePut("k", "v", 7), R"({"op":"put","key":"k","value":"v","if_version":7})");
  EXPECT_EQ(*EncodeAppend("k", "v"), R"({"op":"append","key":"k","value":"v"})");
  EXPECT_EQ(EncodeAdd("k", -3, 0), R"({"op":"add","key":"k","by":-3,"if_version":0})");
  EXPECT_EQ(EncodeDelete("k", 9), R"({"op":"delete","key":"k","if_version":9})");
  EXPECT_EQ(Decoded(*EncodePut("k", "v", 7)), (Command{Command::Op::kPut, "k", "v", 0, 7}));
  EXPECT_EQ(Decoded(*EncodeAppend("k", "v")), (Command{Command::Op::kAppend, "k", "v"}));
  EXPECT_EQ(Decoded(EncodeAdd("k", -3, 0)), (Command{Command::Op::kAdd, "k", "", -3, 0}));
  EXPECT_EQ(Decoded(EncodeDelete("k", UINT64_MAX)), (Command{Command::Op::kDelete, "k", "", 0, UINT64_MAX}));
}

TEST(Command, InvalidConditionOrAmountMakesCommandANoOp) {
  for (const char* version : {"-1", "1.5", "\"7\"", "[7]", "18446744073709551616"}) {
    EXPECT_EQ(Decoded(absl::StrCat(R"({"op":"put","key":"k","value":"v","if_version":)", version, "}")).op,
              Command::Op::kNoOp)
        << version;
  }
  for (const char* by : {"1.5", "\"7\"", "9223372036854775808", "null"}) {
    EXPECT_EQ(Decoded(absl::StrCat(R"({"op":"add","key":"k","by":)", by, "}")).op, Command::Op::kNoOp) << by;
  }
  EXPECT_EQ(Decoded(R"({"op":"put","key":"k","value":"v","by":"somebody"})").op, Command::Op::kPut)
      << "a put ignores the field of another command";
}

TEST(Command, ValidKeysAndValuesRoundTrip) {
  const std::string key("a\0b\n\"\\/\xF0\x9F\x98\x80 \x1F\x7F", 14);
  const auto encoded = EncodePut(key, key + key);
  ASSERT_TRUE(encoded.ok());
  EXPECT_EQ(Decoded(*encoded), (Command{Command::Op::kPut, key, key + key}));
  EXPECT_EQ(Decoded(EncodeDelete(key)), (Command{Command::Op::kDelete, key, ""}));
}

TEST(Command, UnknownFieldsAndMissingValueAreAccepted) {
  const Command put{Command::Op::kPut, "k", ""};
  EXPECT_EQ(Decoded(R"({"op":"put","key":"k"})"), put);
  EXPECT_EQ(Decoded(R"({"op":"put","key":"k","value":null})"), put);
  EXPECT_EQ(Decoded(R"( {"id":7,"more":{"value":["x"]},"value":"","key":"k","op":"put"} )"), put);
  EXPECT_EQ(Decoded(R"({"op":"put","key":"\u003ck\u003e"})").key, "<k>");
}

TEST(Command, InvalidCommandIsANoOp) {
  for (const char* data : {"", "x", "{", "[]", "\"put\"", R"({"op":"put")", R"({"op":"swap","key":"k"})",
                           R"({"op":"put","key":1})", R"({"op":"put","key":"k","value":5})",
                           R"({"op":["put"],"key":"k"})", "{\"op\":\"put\",\"key\":\"\xFF\"}", R"({"op":"put"} x)"}) {
    EXPECT_EQ(Decoded(data).op, Command::Op::kNoOp) << data;
  }
}

TEST(Command, EncodingAbove2MiBIsRejected) {
  EXPECT_TRUE(EncodePut("k", std::string(kMaxValueBytes, 'x')).ok());
  EXPECT_TRUE(absl::IsOutOfRange(EncodePut("k", std::string(kMaxValueBytes, '\x01')).status()));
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

// The encoder scans strings eight bytes at a time, so test each special character at every offset.
TEST(Command, SpecialCharactersAreEscapedAtEveryPosition) {
  const std::map<std::string, std::string> as_json = {
      {"\x01", "\\u0001"}, {"\x1f", "\\u001f"}, {"\n", "\\n"},  {" ", " "},       {"!", "!"},           {"\"", "\\\""},
      {"#", "#"},          {"[", "["},          {"\\", "\\\\"}, {"\x7f", "\x7f"}, {"\u00e9", "\u00e9"},
  };
  for (const auto& [character, escaped] : as_json) {
    for (size_t before = 0; before <= 17; ++before) {
      const std::string left(before, 'v');
      const std::string right(17 - before, 'v');
      const std::string encoded = *EncodePut("k", absl::StrCat(left, character, right));
      EXPECT_EQ(encoded, absl::StrCat(R"({"op":"put","key":"k","value":")", left, escaped, right, R"("})"));
      EXPECT_EQ(DecodeCommand(encoded).value, absl::StrCat(left, character, right));
    }
  }
}

TEST(KvStore, AppliesInOrder) {
  KvStore store;
  store.Apply(At(1, ""));
  store.Apply(At(2, *EncodePut("a", "1")));
  store.Apply(At(3, *EncodePut("a", "2")));
  store.Apply(At(4, *EncodePut("b", "")));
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
  one.Apply(At(1, *EncodePut("a", "1")));
  one.Apply(At(2, *EncodePut("b", "2")));
  KvStore other;
  other.Apply(At(1, *EncodePut("b", "0")));
  other.Apply(At(2, *EncodePut("b", "2")));
  EXPECT_NE(one.digest().hash, other.digest().hash);
  other.Apply(At(3, *EncodePut("a", "1")));
  EXPECT_NE(one.digest().hash, other.digest().hash) << "the versions differ";
  one.Apply(At(3, *EncodePut("a", "1")));
  EXPECT_EQ(one.digest().hash, other.digest().hash);
}

}  // namespace
}  // namespace raftly
