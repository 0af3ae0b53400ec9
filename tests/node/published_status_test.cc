#include "raft/node/published_status.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(PublishedStatus, IsReadyOnceALeaderIsKnownAndTheTargetIsApplied) {
  PublishedStatus published;
  published.Update({}, Index{5}, [](NodeStatus&) {});
  EXPECT_FALSE(published.Get(Index{5}).ready);
  published.Update({}, Index{5}, [](NodeStatus& status) { status.leader = "node2"; });
  EXPECT_FALSE(published.Get(Index{4}).ready);
  EXPECT_TRUE(published.Get(Index{5}).ready);
}

TEST(PublishedStatus, NeverShowsMoreAppliedThanCommitted) {
  PublishedStatus published;
  published.Update({}, std::nullopt, [](NodeStatus& status) { status.commit_index = Index{3}; });
  EXPECT_EQ(published.Get(Index{4}).last_applied, Index{3});
}

TEST(PublishedStatus, ShowsAnErrorForALimitedTime) {
  PublishedStatus published;
  published.ShowError({}, "wrong cluster");
  published.Update(Time(1s), std::nullopt, [](NodeStatus&) {});
  EXPECT_EQ(published.Get({}).error, "wrong cluster");
  published.Update(Time(PublishedStatus::kErrorShownFor), std::nullopt, [](NodeStatus&) {});
  EXPECT_EQ(published.Get({}).error, "");
}

}  // namespace
}  // namespace raftly
