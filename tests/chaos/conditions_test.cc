// Tests conditional writes in a simulated cluster: if two concurrent writes expect the same version, only one succeeds.
#include <gtest/gtest.h>

#include "chaos/kv/kv_simulation.h"
#include "chaos/kv/requests.h"
#include "tests/support/mutation.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class Conditions : public ::testing::Test {
 protected:
  static Settings SettingsForTest() {
    Settings settings;
    settings.protections = ProtectionsUnderTest();
    return settings;
  }
  void SetUp() override {
    for (int node = 0; node < 3; ++node) cluster_.Start(node);
    for (int i = 0; i < 1000 && cluster_.leader() < 0; ++i) scheduler_.RunUntil(scheduler_.now() + 10ms);
    ASSERT_GE(cluster_.leader(), 0);
  }
  // Proposes all operations before any of them is applied, and returns them with their outcomes.
  std::vector<Operation> AtOnce(std::vector<Operation> operations) {
    for (Operation& operation : operations) {
      operation.outcome = Operation::Outcome::kUnknown;
      const auto take = [&operation](const absl::StatusOr<Applied>& applied) {
        ASSERT_TRUE(applied.ok()) << applied.status();
        ASSERT_TRUE(TakeAnswer(DecodeOutcome(applied->result, applied->at.index).value(), operation).ok());
      };
      const std::string command = CommandOf(operation, absl::StrCat("once", ++asked_));
      const sim::Proposal proposal = cluster_.application().BeforePropose(cluster_.machine(cluster_.leader()), command);
      if (proposal.response) {
        take(Applied{.at = {}, .result = *proposal.response});
      } else {
        cluster_.Propose(cluster_.leader(), proposal.command, 5s, take);
      }
    }
    scheduler_.RunUntil(scheduler_.now() + 1s);
    EXPECT_EQ(safety_checker_.violation(), "");
    return operations;
  }
  static Operation Put(std::string value, uint64_t if_version) {
    return {.kind = Operation::Kind::kPut, .key = "k", .value = std::move(value), .if_version = if_version};
  }

  SimScheduler scheduler_{1};
  SafetyChecker safety_checker_{scheduler_, SimCluster::Ids(3)};
  KvCluster cluster_{scheduler_, safety_checker_, SettingsForTest(), 1, nullptr};
  int asked_ = 0;
};

TEST_F(Conditions, AreEvaluatedWhenAppliedNotWhenProposed) {
  const auto first = AtOnce({Put("a", 0), Put("b", 0)});
  EXPECT_EQ(first[0].outcome, Operation::Outcome::kOk);
  EXPECT_EQ(first[1].outcome, Operation::Outcome::kRejected);
  EXPECT_EQ(first[1].version, first[0].version);
  const auto second = AtOnce({Put("c", *first[0].version), Put("d", *first[0].version)});
  EXPECT_EQ(second[0].outcome, Operation::Outcome::kOk);
  EXPECT_EQ(second[1].outcome, Operation::Outcome::kRejected);
}

TEST_F(Conditions, OfTransactionsAreEvaluatedWhenApplied) {
  auto transaction = std::make_shared<Transaction>();
  transaction->checks = {{"k", 0}};
  transaction->then = {{.op = Transaction::Step::Op::kPut, .key = "k", .value = "t"}};
  transaction->otherwise = {{.op = Transaction::Step::Op::kGet, .key = "k"}};
  const Operation both{.kind = Operation::Kind::kTransaction, .transaction = transaction};
  const auto operations = AtOnce({both, both});
  EXPECT_EQ(operations[0].outcome, Operation::Outcome::kOk);
  EXPECT_TRUE(operations[0].succeeded);
  EXPECT_FALSE(operations[1].succeeded);
  ASSERT_EQ(operations[1].results.size(), 1u);
  EXPECT_EQ(operations[1].results[0].value, "t");
  EXPECT_EQ(operations[1].results[0].version, *operations[0].version);
}

}  // namespace
}  // namespace raftly
