#include "raft/state/snapshot_schedule.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(SnapshotSchedule, PausesAfterAFailure) {
  SnapshotSchedule schedule({.log_bytes = 100, .retry = 2s});
  EXPECT_TRUE(schedule.IsDue(Time(1s), 100, true));
  schedule.OnFailed(Time(1s));
  EXPECT_FALSE(schedule.IsDue(Time(2s), 100, true));
  EXPECT_TRUE(schedule.IsDue(Time(3s), 100, true));
}

TEST(SnapshotSchedule, ExpeditingAffectsOneSnapshot) {
  SnapshotSchedule schedule({.log_bytes = 100});
  schedule.Expedite();
  EXPECT_TRUE(schedule.IsDue({}, 0, false));
  schedule.OnStarted();
  EXPECT_FALSE(schedule.IsDue({}, 0, false));
}

TEST(SnapshotSchedule, WithoutAutomaticSnapshotsOnlyARequestMakesOneDue) {
  SnapshotSchedule schedule({.log_bytes = 0});
  schedule.Expedite();
  schedule.AddRequest([](const absl::StatusOr<SnapshotInfo>&) {});
  EXPECT_TRUE(schedule.IsDue({}, 100, true));
  EXPECT_EQ(schedule.TakeRequests().size(), 1u);
  EXPECT_FALSE(schedule.IsDue({}, 100, true));
}

}  // namespace
}  // namespace raftly
