#include "raftly/advanced/read_only.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

TEST(ReadOnly, AnAnswerConfirmsOnlyReadsThatArrivedBeforeItsCall) {
  ReadOnly reads;
  reads.Add({.id = RequestId{1}, .first_confirming_call = CallId{5}});
  reads.Add({.id = RequestId{2}, .first_confirming_call = CallId{7}});
  EXPECT_FALSE(reads.TakeConfirmed(CallId{4}));
  EXPECT_EQ(reads.TakeConfirmed(CallId{6}).value().id, RequestId{1});
  EXPECT_FALSE(reads.TakeConfirmed(CallId{6}));
  EXPECT_TRUE(reads.NeedsCallAfter(CallId{6}));
}

TEST(ReadOnly, TakingAllReadsEndsTheRound) {
  ReadOnly reads;
  reads.Add({.first_confirming_call = CallId{5}});
  reads.BeginRound(Time(Duration(10)), CallId{5});
  EXPECT_EQ(reads.RoundDeadline(Duration(3)), Time(Duration(13)));
  EXPECT_EQ(reads.TakeAll().size(), 1u);
  EXPECT_FALSE(reads.round());
  EXPECT_EQ(reads.RoundDeadline(Duration(3)), kNever);
}

}  // namespace
}  // namespace raftly
