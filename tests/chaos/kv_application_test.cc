// Tests what the key-value application tells the simulator about responses and about its workload.
#include "chaos/kv/kv_application.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/checkers/linearizability_checker.h"
#include "server/kv/store/outcome.h"

namespace raftly {
namespace {

// Completes the application's first operation with `answer`.
sim::Operation CompleteWith(KvApplication& application, const WriteOutcome& answer) {
  Random random(1);
  sim::Operation operation{.number = 1,
                           .request = application.NextRequest(random, {.operation = 1}),
                           .outcome = sim::Operation::Outcome::kOk,
                           .response = EncodeOutcome(answer)};
  EXPECT_TRUE(application.OnCompleted(operation).ok());
  return operation;
}

TEST(KvApplication, AWriteWhoseConditionFailedHasNotSucceeded) {
  for (const auto kind : {WriteOutcome::Kind::kDone, WriteOutcome::Kind::kPreconditionFailed}) {
    KvApplication application({.read_permille = 0}, {});
    const sim::Operation write = CompleteWith(application, {.kind = kind, .version = Index{7}});
    EXPECT_EQ(application.Succeeded(write), kind == WriteOutcome::Kind::kDone);
  }
}

TEST(KvApplication, AValueWithoutAVersionIsNotTakenForAnAbsentKey) {
  auto application = std::make_unique<KvApplication>(sim::Profile{.read_permille = 1000}, Protections{});
  const sim::Operation read = CompleteWith(*application, {.value = "ghost"});
  EXPECT_EQ(CheckLinearizable(*sim::Erase(std::move(application)), {read}).result, Linearizability::kViolated);
}

TEST(KvApplication, DescribesItsWorkload) {
  EXPECT_THAT(KvApplication({.complex_clients = 2}, {}).DescribeWorkload(),
              ::testing::MatchesRegex("[0-9]+ appends and [0-9]+ adds of 1000 writes; 2 of the clients use the whole "
                                      "API, with [0-9]+ conditions and [0-9]+ transactions of 1000 writes, and leases "
                                      "in [0-9]+ and expiring keys in [0-9]+ of 1000 operations; the cluster "
                                      "clock advances every [0-9]+ms, responses are kept for [0-9]+ms"));
}

}  // namespace
}  // namespace raftly
