// Tests the flag parser that all programs share.
#include "base/flags.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace raftly {
namespace {

using ::testing::ElementsAre;

absl::Status StoreText(const std::string& name, const std::string& value, std::string& out) {
  out = value;
  return value == "bad" ? absl::InvalidArgumentError(name + " is bad") : absl::OkStatus();
}

class FlagTableTest : public ::testing::Test {
 protected:
  FlagTable Table(FlagStyle style = {}) {
    return FlagTable({{"name", ValueFlag(StoreText, name_)},
                      {"file", {.value_name = "file"}},
                      {"chaos", BooleanFlag(StoreText, chaos_)},
                      {"no-shrink", SwitchFlag(shrink_, false)},
                      {"help", SwitchFlag(help_)}},
                     style);
  }
  std::string ErrorOf(const std::vector<std::string>& arguments, FlagStyle style = {}) {
    return std::string(Table(style).Parse(arguments).status().message());
  }

  std::string name_;
  std::string chaos_;
  bool shrink_ = true;
  bool help_ = false;
};

TEST_F(FlagTableTest, ValueFollowsAfterEqualsSignOrAsNextArgument) {
  for (const auto& arguments : std::vector<std::vector<std::string>>{
           {"-name", "a=b"}, {"--name", "a=b"}, {"-name=a=b"}, {"--name=first", "--name=a=b"}}) {
    name_.clear();
    EXPECT_EQ(ErrorOf(arguments), "");
    EXPECT_EQ(name_, "a=b") << arguments[0];
  }
}

TEST_F(FlagTableTest, OtherArgumentsAreReturnedInOrder) {
  const auto operands = Table().Parse({"run", "--chaos", "false", "--file", "f", "-", "--no-shrink", ""});
  ASSERT_TRUE(operands.ok());
  EXPECT_THAT(*operands, ElementsAre("run", "false", "-", ""));
  EXPECT_EQ(chaos_, "true");
  EXPECT_FALSE(shrink_);
}

TEST_F(FlagTableTest, BooleanAcceptsAValueButSwitchDoesNot) {
  EXPECT_EQ(ErrorOf({"--chaos=false", "-no-shrink=false"}), "--no-shrink takes no value");
  EXPECT_EQ(chaos_, "false");
}

TEST_F(FlagTableTest, KnownFlagIsNotTakenAsAValue) {
  EXPECT_EQ(ErrorOf({"--name"}), "flag --name needs a value");
  EXPECT_EQ(ErrorOf({"--file", "-chaos=false"}, {.dashes = "-"}), "flag -file needs a file");
  EXPECT_EQ(ErrorOf({"--name", "-other"}), "");
}

TEST_F(FlagTableTest, StrictStyleRejectsEveryValueThatLooksLikeAFlag) {
  EXPECT_EQ(ErrorOf({"--name", "-other"}, {.strict_values = true}), "flag --name needs a value");
  EXPECT_EQ(ErrorOf({"--name", "-5", "--name", "-", "--name=-other"}, {.strict_values = true}), "");
}

TEST_F(FlagTableTest, UnknownFlagGetsASuggestionInTheStyleOfTheProgram) {
  EXPECT_EQ(ErrorOf({"-nmae=secret"}), R"(unknown flag "-nmae"; did you mean --name?)");
  EXPECT_EQ(ErrorOf({"--nmae"}, {.dashes = "-"}), R"(unknown flag "--nmae"; did you mean -name?)");
}

TEST_F(FlagTableTest, FirstErrorOfASetterIsReturned) { EXPECT_EQ(ErrorOf({"--name=bad", "--unknown"}), "name is bad"); }

TEST_F(FlagTableTest, ArgumentsAfterHelpAreIgnored) {
  EXPECT_EQ(ErrorOf({"-h", "--unknown"}), "");
  EXPECT_TRUE(help_);
}

TEST_F(FlagTableTest, ReadAdvancesToTheValueWithoutSettingIt) {
  size_t at = 1;
  const auto flag = Table().Read({"put", "-name", "a", "b"}, at);
  ASSERT_TRUE(flag.ok());
  EXPECT_EQ(flag->name + "=" + flag->value, "name=a");
  EXPECT_EQ(at, 2u);
  EXPECT_EQ(name_, "");
}

}  // namespace
}  // namespace raftly
