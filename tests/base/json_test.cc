// Tests which JSON documents are accepted, and that errors name the field and the position.
#include "base/json.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <bit>
#include <nlohmann/json.hpp>
#include <random>

#include "absl/strings/str_cat.h"
#include "base/utf8.h"

namespace raftly {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string ErrorOf(const std::string& text) {
  JsonDocument document(text);
  document.object();
  return std::string(document.status().message());
}

TEST(JsonDocument, ReadsFieldsOfEveryType) {
  JsonDocument document(
      R"({"text":"a\n\u00e4","on":true,"int":-9223372036854775808,"whole":40.0,"uint":18446744073709551615,)"
      R"("double":1.5e3,"texts":["a","b"],"inner":{"x":[{"y":1},{"y":2}]},"none":null})");
  const JsonObject object = document.object();
  EXPECT_EQ(object.Get<std::string>("text"), "a\n\u00e4");
  EXPECT_TRUE(object.Get<bool>("on"));
  EXPECT_EQ(object.Get<int64_t>("int"), INT64_MIN);
  EXPECT_EQ(object.Get<uint64_t>("uint"), UINT64_MAX);
  EXPECT_EQ(object.Get<int>("whole"), 40);
  EXPECT_EQ(object.Get<double>("double"), 1500);
  EXPECT_THAT(object.Get<std::vector<std::string>>("texts"), ElementsAre("a", "b"));
  const auto items = object.Get<JsonObject>("inner").Get<std::vector<JsonObject>>("x");
  ASSERT_EQ(items.size(), 2u);
  EXPECT_EQ(items[1].Get<int>("y"), 2);
  EXPECT_EQ(object.Find<std::string>("none"), std::nullopt);
  EXPECT_EQ(object.Find<std::string>("absent"), std::nullopt);
  object.RejectUnknownFields();
  EXPECT_TRUE(document.ok()) << document.status();
}

TEST(JsonDocument, ErrorNamesFieldAndPosition) {
  const auto error = [](const auto& read) {
    JsonDocument document("{\"a\": 1,\n \"list\": [{\"b\": 2}, {\"b\": -3.5}],\n \"c\": \"x\\\"\\u0041\", \"d\": []}");
    read(document.object());
    return std::string(document.status().message());
  };
  const auto second = [](const JsonObject& object) { return object.Get<std::vector<JsonObject>>("list").at(1); };
  EXPECT_EQ(error([](const auto& object) { object.template Get<std::string>("z"); }),
            "field \"z\" is missing (line 1, column 1)");
  EXPECT_EQ(error([](const auto& object) { object.template Get<std::string>("a"); }),
            "field \"a\" must be a string (line 1, column 7)");
  EXPECT_EQ(error([&](const auto& object) { second(object).template Get<int64_t>("b"); }),
            "field \"list[1].b\" must be an integer (line 2, column 27)");
  EXPECT_EQ(error([&](const auto& object) { second(object).template Get<bool>("x"); }),
            "field \"list[1].x\" is missing (line 2, column 21)");
  EXPECT_EQ(error([](const auto& object) { object.template GetInRange<int>("a", 2, 7); }),
            "field \"a\" must be from 2 to 7 (line 1, column 7)");
  EXPECT_EQ(error([](const auto& object) { object.template Get<std::vector<std::string>>("list"); }),
            "field \"list[0]\" must be a string (line 2, column 11)");
  EXPECT_EQ(error([](const auto& object) { object.Fail("d", absl::OutOfRangeError("too short")); }),
            "field \"d\": too short (line 3, column 25)");
  EXPECT_EQ(error([](const auto& object) {
              for (const char* known : {"a", "list", "c"}) object.Has(known);
              object.RejectUnknownFields();
            }),
            "field \"d\" is not expected here (line 3, column 25)");
}

// Reads a document with the required field "name" and the optional field "items", whose objects have a "size".
std::string StrictErrorOf(std::string_view text) {
  StrictJsonDocument document(text);
  document.object().Get<std::string>("name");
  for (const JsonObject& item : document.object().Get<std::vector<JsonObject>>("items", {})) item.Find<int>("size");
  return std::string(document.Finish().message());
}

TEST(StrictJsonDocument, UnknownFieldAtAnyDepthIsAnErrorThatNamesTheNearestField) {
  EXPECT_EQ(StrictErrorOf(R"({"name":"a","items":[{"size":1},{}]})"), "");
  EXPECT_EQ(StrictErrorOf(R"({"name":"a","item":{"size":1}})"),
            R"(field "item" is not expected here (line 1, column 20); the nearest valid field is "items" )"
            "(all: items, name)");
  EXPECT_THAT(StrictErrorOf(R"({"name":"a","items":[{},{"sise":1}]})"), HasSubstr(R"("items[1].sise" is not)"));
  EXPECT_THAT(StrictErrorOf(R"({"name":"a","":1})"), HasSubstr("is not expected here"));
}

TEST(StrictJsonDocument, UnknownFieldIsReportedInsteadOfAMissingOneButNotOfAnInvalidOne) {
  EXPECT_THAT(StrictErrorOf(R"({"nmae":"a"})"), HasSubstr(R"(the nearest valid field is "name")"));
  EXPECT_THAT(StrictErrorOf(R"({"name":{"first":"a"},"other":1})"), HasSubstr(R"("name" must be a string)"));
}

TEST(StrictJsonDocument, NullIsAnError) {
  EXPECT_THAT(StrictErrorOf(R"({"name":"a","items":null})"), HasSubstr(R"("items" must be a list)"));
}

TEST(JsonDocument, KeepsTheFirstErrorAndReturnsDefaultsAfterIt) {
  JsonDocument document(R"({"a":1,"b":2})");
  const JsonObject missing = document.object().Get<JsonObject>("c");
  EXPECT_EQ(missing.Get<std::string>("d"), "");
  missing.RejectUnknownFields();
  document.object().Fail("a", absl::OutOfRangeError("later"));
  EXPECT_THAT(std::string(document.status().message()), HasSubstr("\"c\" is missing"));
}

TEST(JsonDocument, RejectsInvalidJsonAndValuesThatAreNoObjects) {
  EXPECT_EQ(ErrorOf("[]"), "the document must be an object (line 1, column 1)");
  EXPECT_THAT(ErrorOf(""), HasSubstr("invalid JSON: unexpected end of input"));
  EXPECT_THAT(ErrorOf("{\"a\":1\n\"b\":2}"), HasSubstr("expected '}' (line 2, column 3)"));
  EXPECT_EQ(ErrorOf("{\"a\":\"secret\xFF\"}"),
            "invalid JSON: invalid string: ill-formed UTF-8 byte (line 1, column 13)");
  EXPECT_THAT(ErrorOf(R"({"a":1e999})"), HasSubstr("a number is too large"));
  EXPECT_THAT(ErrorOf(R"({"a":{"b":1,"c":2,"b":3}})"), HasSubstr("field \"b\" is repeated (line 1, column 19)"));
  EXPECT_THAT(ErrorOf(R"({"a":"1","a":"2"})"), HasSubstr("is repeated"));
  EXPECT_EQ(ErrorOf("\xEF\xBB\xBF{\"a\":\"1\"}"), "") << "a byte order mark is accepted";
}

TEST(JsonDocument, RejectsDeepNestingAndTooManyValues) {
  const auto nested = [](size_t levels) {
    return "{\"a\":" + std::string(levels, '[') + std::string(levels, ']') + "}";
  };
  EXPECT_EQ(ErrorOf(nested(kMaxJsonDepth - 1)), "");
  EXPECT_THAT(ErrorOf(nested(kMaxJsonDepth)), HasSubstr("more than 64 levels"));
  EXPECT_THAT(ErrorOf("{\"a\":" + std::string(1'000'000, '[')), HasSubstr("more than 64 levels"));
  std::string many = "{\"a\":[0";
  for (size_t i = 3; i < kMaxJsonValues; ++i) many += ",0";
  EXPECT_EQ(ErrorOf(many + "]}"), "");
  EXPECT_THAT(ErrorOf(many + ",0]}"), HasSubstr("more than 200000 values"));
}

// Parses "{" + members + "}". Returns the names and values of the fields, or "invalid" if parsing fails. Skips the
// dummy field "n", which the test below adds to bypass the parser's fast path.
std::string Fields(const std::string& members) {
  const std::string text = "{" + members + "}";
  JsonDocument document(text);
  std::string out;
  for (const auto& [name, value] : document.object().fields()) {
    if (name != "n") absl::StrAppend(&out, std::string(name), "|", std::string(value), "|");
  }
  return document.ok() ? out : "invalid";
}

// JsonDocument has a fast parser for simple documents, which must agree with its general parser. To reach the general
// parser, the test adds a null field, which the fast one does not handle.
TEST(JsonDocument, FlatObjectsAreReadExactlyAsByTheGeneralParser) {
  static constexpr std::array<std::string_view, 34> kFragments{"\"a\"",   "\"value\"",
                                                               ":",       ",",
                                                               " ",       "\t",
                                                               "\n",      "\"",
                                                               "\\",      "\\n",
                                                               "\\u0041", "\x01",
                                                               "\x7F",    "\xC3\xA4",
                                                               "\xC3",    "\xFF",
                                                               "x",       "{",
                                                               "}",       "1",
                                                               "\\u00",   "\\uD83D",
                                                               "\\uDE00", "\\uD83D\\uDE00",
                                                               "\\u20ac", "\\u0000",
                                                               "\\/",     "\\b\\f\\r\\t",
                                                               "\\q",     "0",
                                                               "-",       ".5",
                                                               "e1",      "abcdefghijklmnopq\xC3\xA4"};
  std::mt19937_64 random(7);
  int valid = 0;
  for (int i = 0; i < 100'000; ++i) {
    // Start with valid JSON members. Most iterations then make random edits, which may break the syntax.
    std::string members = R"("key": "k\u00e9y" , "value":"v")";
    if (random() % 2 == 0) members = R"("key":"k","value":"v")";
    if (random() % 2 == 0) members += R"(,"i":-10)";
    for (uint64_t n = random() % 4; n > 0; --n) {
      const std::string_view fragment = kFragments.at(random() % kFragments.size());
      const size_t replaced = random() % 3;
      members.replace(random() % members.size(), replaced, fragment.data(), fragment.size());
    }
    const std::string fields = Fields(members);
    ASSERT_EQ(fields, Fields("\"n\":null," + members)) << members;
    if (fields != "invalid") ++valid;
  }
  EXPECT_GT(valid, 10'000);
  EXPECT_LT(valid, 90'000);
}

// Returns the fields of `object` at any depth, in a form that shows the structure. Lists must contain objects.
std::string Outline(const JsonObject& object) {
  std::string out = "{";
  for (const auto& [name, value] : object.fields()) {
    if (name == "n") continue;
    absl::StrAppend(&out, std::string(name), "|", std::string(value), "|");
    if (object.HasList(name)) {
      for (const JsonObject& item : object.Get<std::vector<JsonObject>>(name)) out += Outline(item);
    } else if (value.empty()) {
      out += Outline(object.Get<JsonObject>(name));
    }
  }
  return out + "}";
}

// Both dummy fields have the same length, so even the positions in error messages must be equal.
TEST(JsonDocument, NestedValuesAreReadExactlyAsByTheGeneralParser) {
  static constexpr std::array<std::string_view, 16> kFragments{
      "", " ", ",", ":", "{", "}", "[", "]", "{}", "[]", "\"a\":", "\"b\":1,", "true", "fals", "0", "\"x\""};
  const auto read = [](const std::string& text) {
    JsonDocument document(text);
    const std::string outline = Outline(document.object());
    return std::pair(outline, document.status().ToString());
  };
  std::mt19937_64 random(7);
  int valid = 0;
  for (int i = 0; i < 20'000; ++i) {
    std::string rest = R"("a":{"a":true, "b":[ {"a":-1,"c":false} , {} ],"c":{"b":"x"}},"b":[],"c":7})";
    for (uint64_t n = random() % 4; n > 0; --n) {
      const std::string_view fragment = kFragments.at(random() % kFragments.size());
      const size_t replaced = random() % 3;
      rest.replace(random() % rest.size(), replaced, fragment.data(), fragment.size());
    }
    const auto fast = read("{\"n\":1234," + rest);
    ASSERT_EQ(fast, read("{\"n\":null," + rest)) << rest;
    if (fast.second == "OK") ++valid;
  }
  EXPECT_GT(valid, 2'000);
  EXPECT_LT(valid, 18'000);
}

TEST(JsonString, EscapesOnlyWhatJsonRequires) {
  EXPECT_EQ(JsonString("\"\\/\b\f\n\r\t\x01\x1F\x7F\u00e4"), R"("\"\\/\b\f\n\r\t\u0001\u001f)"
                                                             "\x7F\u00e4\"");
  EXPECT_EQ(JsonStrings(std::array<std::string, 2>{"a", "\""}), R"(["a","\""])");
}

// Returns random fragments, between runs of letters that move them across the edges of blocks and of pieces.
template <size_t kCount>
std::string RandomText(std::mt19937_64& random, const std::array<std::string_view, kCount>& fragments) {
  std::string text;
  for (uint64_t n = random() % 6; n > 0; --n) {
    text.append(random() % 2 == 0 ? random() % 20 : 500 + random() % 16, 'x');
    for (uint64_t run = 1 + random() % 3; run > 0; --run) text += fragments.at(random() % kCount);
  }
  return text;
}

TEST(JsonString, WritesTheSameBytesAsNlohmann) {
  constexpr std::array<std::string_view, 11> kFragments{
      "\"", "\\", "/", "\n", "\b\f\r\t", "\x1F", std::string_view("\0", 1), "\x7F", "\u00e4", "\u20ac", "\U0001F600"};
  std::mt19937_64 random(7);
  for (int i = 0; i < 20'000; ++i) {
    const std::string text = i < 1100 ? std::string(static_cast<size_t>(i), '\1') : RandomText(random, kFragments);
    ASSERT_EQ(JsonString(text), nlohmann::json(text).dump());
  }
}

TEST(JsonDocument, AcceptsAndDecodesTheSameStringsAsNlohmann) {
  constexpr std::array<std::string_view, 30> kFragments{
      R"(\")",     R"(\\)",      R"(\\\\)",   R"(\/)",     R"(\n)",     R"(\b\f\r\t)", R"(\u0000)",       R"(\u007f)",
      R"(\u0080)", R"(\u07FF)",  R"(\u0800)", R"(\uD7ff)", R"(\ue000)", R"(\uffff)",   R"(\ud83d\ude00)", R"(\\u0041)",
      "\u00e4",    "\U0001F600", "u",         "n",         R"(\ud83d)", R"(\ude00)",   R"(\u00)",         R"(\u-041)",
      R"(\u0x41)", "\\",         "\"",        "\n",        "\xC3",      "\xA4"};
  std::mt19937_64 random(7);
  int valid = 0;
  for (int i = 0; i < 40'000; ++i) {
    const std::string text = R"({"s":")" + RandomText(random, kFragments) + R"("})";
    const auto expected = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
    JsonDocument document(text);
    ASSERT_EQ(document.ok(), !expected.is_discarded()) << text;
    if (!document.ok()) continue;
    ASSERT_EQ(document.object().Get<std::string>("s"), expected.at("s").get<std::string>()) << text;
    ++valid;
  }
  EXPECT_GT(valid, 10'000);
}

TEST(Utf8, AcceptsExactlyTheSequencesThatRfc3629Allows) {
  for (const char* good : {"", "a", "\x7F", "\xC2\x80", "\xDF\xBF", "\xE0\xA0\x80", "\xED\x9F\xBF", "\xEE\x80\x80",
                           "\xEF\xBF\xBF", "\xF0\x90\x80\x80", "\xF4\x8F\xBF\xBF", "x\xF0\x9F\x98\x80y"}) {
    EXPECT_TRUE(IsUtf8(good)) << good;
  }
  for (const char* bad : {"\x80", "\xBF", "\xC0\x80", "\xC1\xBF", "\xC2", "\xC2z", "\xE0\x9F\xBF", "\xE1\x80",
                          "\xED\xA0\x80", "\xED\xBF\xBF", "\xF0\x8F\xBF\xBF", "\xF4\x90\x80\x80", "\xF5\x80\x80\x80",
                          "\xF0\x9F\x98", "\xFE", "\xFF", "a\xE2\x28\xA1"}) {
    EXPECT_FALSE(IsUtf8(bad)) << bad;
  }
  EXPECT_TRUE(IsUtf8(std::string("\0", 1)));
}

// An independent validator, which computes each code point instead of comparing bytes with ranges.
bool DecodesAsUtf8(std::string_view text) {
  constexpr std::array<uint32_t, 5> kSmallest = {0, 0, 0x80, 0x800, 0x10000};  // by the number of bytes
  while (!text.empty()) {
    const auto first = static_cast<uint8_t>(text[0]);
    const auto ones = static_cast<size_t>(std::countl_one(first));
    const size_t length = std::max<size_t>(ones, 1);
    if (ones == 1 || ones > 4 || text.size() < length) return false;
    uint32_t code = first & (0x7FU >> ones);
    for (const char next : text.substr(1, length - 1)) {
      if (static_cast<uint8_t>(next) >> 6 != 2) return false;
      code = code << 6 | (next & 0x3F);
    }
    if (code < kSmallest[length] || code > 0x10FFFF || code >> 11 == 0xD800 >> 11) return false;
    text.remove_prefix(length);
  }
  return true;
}

// IsUtf8 decides which commands are valid, so all nodes must agree on it. It checks 16 bytes at a time.
TEST(Utf8, FindsAnInvalidByteAnywhereInALongText) {
  std::string text;
  while (text.size() < 3300) text += "\u20AC";
  EXPECT_TRUE(IsUtf8(text));
  for (char& byte : text) {
    const char valid = std::exchange(byte, 'a');
    EXPECT_FALSE(IsUtf8(text)) << &byte - text.data();
    byte = valid;
  }
}

TEST(Utf8, StopsSoonAfterAnInvalidByte) {
  constexpr size_t kReadable = 64 << 10;
  void* const memory = mmap(nullptr, 2 * kReadable, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  ASSERT_EQ(mprotect(memory, kReadable, PROT_READ | PROT_WRITE), 0);
  char* const bytes = static_cast<char*>(memory);
  bytes[100] = '\xFF';
  EXPECT_FALSE(IsUtf8({bytes, 2 * kReadable}));
  munmap(memory, 2 * kReadable);
}

TEST(Utf8, AgreesWithAnIndependentValidatorAtEveryPositionInABlock) {
  const std::string edges("\0\x7F\x80\x8F\x90\x9F\xA0\xBF\xC0\xC1\xC2\xDF\xE0\xE1\xED\xEF\xF0\xF1\xF4\xF5\xFF", 21);
  std::mt19937 random(1);
  const auto text_of = [&](size_t bytes) {
    std::string text;
    const bool is_ascii = random() % 2 == 0;
    while (text.size() < bytes) text += is_ascii || bytes - text.size() < 2 ? "a" : "\xD0\xB6";
    return text;
  };
  for (size_t number = 0; number < 21 * 21 * 21 * 21; ++number) {
    const std::string four = {edges[number % 21], edges[number / 21 % 21], edges[number / 441 % 21],
                              edges[number / 9261]};
    // Only a sequence that is valid, or nearly so, is worth trying everywhere.
    const bool everywhere = DecodesAsUtf8(four) || DecodesAsUtf8(four.substr(0, 3) + "\x80");
    for (size_t before = everywhere ? 0 : random() % 50; before < 50; before += everywhere ? 1 : 50) {
      const std::string text = text_of(before) + four + text_of(random() % 20);
      for (const size_t size : {before + 1, before + 2, before + 3, before + 4, text.size()}) {
        const std::string_view part(text.data(), size);
        ASSERT_EQ(IsUtf8(part), DecodesAsUtf8(part)) << ::testing::PrintToString(part);
      }
    }
  }
}

}  // namespace
}  // namespace raftly
