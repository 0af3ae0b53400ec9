#include "server/kv/keep_alive_batcher.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "tests/server/kv/fake_consensus.h"
#include "tests/support/manual_loop.h"

namespace raftly {
namespace {

using ::testing::ElementsAre;

class KeepAliveBatcherTest : public ::testing::Test {
 protected:
  // Answers a proposal only when the test says so.
  struct SlowNode : FakeConsensus {
    using FakeConsensus::FakeConsensus;
    void Propose(std::string command, Time deadline, ProposeFn done, Batching batching, Effect, uint32_t) override {
      proposed.push_back(command + (batching == Batching::kImmediate ? "!" : ""));
      deadlines.push_back(deadline);
      open.push_back(std::move(done));
    }
    std::vector<std::string> proposed;  // with "!" if the proposal wakes the node
    std::vector<Time> deadlines;
    std::vector<ProposeFn> open;
  };

  void Renew(const std::string& lease) {
    batcher_.Propose(lease, loop_.Now() + std::chrono::seconds(5), [this](auto) { ++answered_; });
  }
  void Commit() {
    for (auto& done : std::exchange(node_.open, {})) done(Applied());
  }

  KvStore store_;
  SlowNode node_{store_};
  ManualLoop loop_;
  KeepAliveBatcher batcher_{node_, loop_};
  int answered_ = 0;
};

TEST_F(KeepAliveBatcherTest, OverlappingKeepAlivesShareABatchAndKeepTheirDeadlines) {
  for (const char* lease : {"a", "b", "c"}) Renew(lease);
  Commit();
  EXPECT_THAT(node_.proposed, ElementsAre("a!"));
  loop_.Advance(KeepAliveBatcher::kMaxDelay);
  EXPECT_THAT(node_.proposed, ElementsAre("a!", "b", "c!"));
  EXPECT_THAT(node_.deadlines, ::testing::Each(node_.deadlines.front()));
  EXPECT_EQ(answered_, 1) << "only what is applied is answered";
  Commit();
  EXPECT_EQ(answered_, 3);
}

TEST_F(KeepAliveBatcherTest, ClientThatRenewsOneLeaseAfterTheOtherStopsWaitingAfterABurst) {
  for (const char* lease : {"a", "b", "c"}) Renew(lease);
  loop_.Advance(KeepAliveBatcher::kMaxDelay);
  Commit();
  Renew("d");
  loop_.Advance(KeepAliveBatcher::kMaxDelay);
  for (int i = 0; i < 100; ++i) {
    Commit();
    Renew("e");
  }
  EXPECT_EQ(node_.proposed.size(), 104u);
  EXPECT_EQ(loop_.tasks(), 0u);
}

}  // namespace
}  // namespace raftly
