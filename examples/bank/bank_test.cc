// Tests the bank in the simulator, as part of a GoogleTest suite.
#include "bank_simulation.h"
#include "raftly/sim/gtest.h"

TEST(Bank, SurvivesFaults) {
  EXPECT_TRUE(raftly::sim::SeedsPass(raftly::sim::FactoryOf<bank::BankSimulation>(), {.last_seed = 20}));
}
