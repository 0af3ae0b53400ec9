#include "raft/membership/proposal_pacer.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

using namespace std::chrono_literals;

TEST(ProposalPacer, OnlyARepetitionWaitsForTheDeadline) {
  ProposalPacer pacer;
  pacer.OnProposed(Time(5s), Index{1});
  EXPECT_FALSE(pacer.MayPropose(Time(4s), Index{1}));
  EXPECT_TRUE(pacer.MayPropose(Time(4s), Index{2}));
  EXPECT_TRUE(pacer.MayPropose(Time(5s), Index{1}));
}

TEST(ProposalPacer, AFailureCanOnlyShortenTheWait) {
  ProposalPacer pacer;
  pacer.OnProposed(Time(5s));
  pacer.OnFailed(Time(2s));
  pacer.OnFailed(Time(9s));
  EXPECT_FALSE(pacer.MayPropose(Time(1s)));
  EXPECT_TRUE(pacer.MayPropose(Time(2s)));
}

}  // namespace
}  // namespace raftly
