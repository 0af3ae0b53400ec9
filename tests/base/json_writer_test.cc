#include "base/json_writer.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

TEST(JsonWriter, FieldsKeepTheirOrderAndWholeNumbersHaveNoFraction) {
  EXPECT_EQ(Dump({{"z", JsonNumber(2)}, {"a", JsonNumber(0.25)}, {"m", UINT64_MAX}}),
            R"({"z":2,"a":0.25,"m":18446744073709551615})");
}

TEST(JsonWriter, AnyByteGivesValidJsonAndAsciiIsEscapedAsInValues) {
  for (int byte = 0; byte < 256; ++byte) {
    const std::string text(1, static_cast<char>(byte));
    EXPECT_TRUE(Json::accept(Dump({{text, text}}))) << byte;
    EXPECT_EQ(Dump(text), JsonString(byte < 128 ? text : "\uFFFD"));
  }
}

TEST(JsonWriter, FinishedObjectsAreJoinedAsText) {
  EXPECT_EQ(JoinObjects(ObjectWith("a", "[1, 2]"), R"({"b":3})"), R"({"a":[1, 2],"b":3})");
  EXPECT_EQ(JoinObjects("{}", R"({"b":3})"), R"({"b":3})");
  EXPECT_EQ(JoinObjects("", "{}"), "{}");
}

}  // namespace
}  // namespace raftly
