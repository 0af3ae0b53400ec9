#include "raftly/advanced/configuration_history.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

TEST(ConfigurationHistory, TruncationRestoresThePreviousConfiguration) {
  ConfigurationHistory history("a", {.voters = {"a"}});
  history.Append(Index{5}, {.voters = {"b"}});
  EXPECT_FALSE(history.TruncateFrom(Index{6}));
  EXPECT_TRUE(history.TruncateFrom(Index{5}));
  EXPECT_TRUE(history.latest().IsVoter("a"));
}

TEST(ConfigurationHistory, ACommitForgetsEarlierConfigurations) {
  ConfigurationHistory history("a", {.voters = {"a"}});
  history.Append(Index{5}, {.voters = {"b"}});
  EXPECT_FALSE(history.CommitTo(Index{4}));
  EXPECT_TRUE(history.IsVoterInAny("a"));
  EXPECT_TRUE(history.CommitTo(Index{5}));
  EXPECT_FALSE(history.IsVoterInAny("a"));
  EXPECT_FALSE(history.TruncateFrom(Index{1}));
}

}  // namespace
}  // namespace raftly
