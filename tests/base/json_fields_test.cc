// Tests the exact bytes that JsonFields writes, because formats on disk depend on them.
#include "base/json_fields.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace raftly {
namespace {

TEST(JsonFields, FieldsAppearInOrderWithoutSpaces) {
  EXPECT_EQ(JsonFields().Close(), "{}");
  EXPECT_EQ(JsonFields().Text("z", "").Number("n", UINT64_MAX).Number("m", -1.5).Bool("b", false).Close(),
            R"({"z":"","n":18446744073709551615,"m":-1.5,"b":false})");
}

TEST(JsonFields, NamesAndTextsAreEscaped) { EXPECT_EQ(JsonFields().Text("a\"", "\\\n").Close(), R"({"a\"":"\\\n"})"); }

TEST(JsonFields, ObjectsAndArraysCanBeNested) {
  const auto item_json = [](int n) { return JsonFields().Number("n", n).Close(); };
  JsonFields json;
  json.Json("object", item_json(0)).List("list", std::vector{1, 2}, item_json);
  json.List("empty", std::vector<int>(), item_json).Texts("texts", std::vector<std::string>{"a", ""});
  EXPECT_EQ(json.Close(), R"({"object":{"n":0},"list":[{"n":1},{"n":2}],"empty":[],"texts":["a",""]})");
}

TEST(JsonFields, OptionalFieldsAreOmittedIfEmptyZeroOrFalse) {
  EXPECT_EQ(JsonFields().TextIfAny("t", "").NumberIfAny("n", 0).BoolIfTrue("b", false).Close(), "{}");
  EXPECT_EQ(JsonFields().TextIfAny("t", "x").NumberIfAny("n", -1).BoolIfTrue("b", true).Close(),
            R"({"t":"x","n":-1,"b":true})");
}

TEST(JsonFields, FieldsOfOtherObjectsAreSeparatedByOneComma) {
  EXPECT_EQ(JsonFields().FieldsOf("").FieldsOf(R"({"a":{}})").FieldsOf("{}").FieldsOf(R"({"b":1,"c":2})").Close(),
            R"({"a":{},"b":1,"c":2})");
}

}  // namespace
}  // namespace raftly
