// Tests the key-value service with a fake Raft node (FakeConsensus).
#include "server/kv/kv_service.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <thread>

#include "server/kv/store/command.h"
#include "tests/server/kv/fake_consensus.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

using Code = KvResult::Code;
using Op = Command::Op;

const KvWrite kWrite{EncodePut("k", "v")};
using namespace std::chrono_literals;

class KvServiceTest : public ::testing::Test {
 protected:
  Time Soon() const { return consensus_.Now() + 30ms; }
  Time Later() const { return consensus_.Now() + 60s; }

  KvStore store_;
  FakeConsensus consensus_{store_};
  LeaderTracker leaders_;
  KvService service_{consensus_, store_, leaders_};
};

TEST_F(KvServiceTest, LeaderServesReadsAndWrites) {
  Elect(leaders_, "node1");
  EXPECT_EQ(service_.Write(kWrite, Later()).code, Code::kOk);
  EXPECT_EQ(service_.Get("k", Later()).value.view(), "v");
  EXPECT_EQ(service_.Write(*MakeWrite({Op::kDelete, "k"}), Later()).code, Code::kOk);
  EXPECT_EQ(service_.Get("k", Later()).code, Code::kNotFound);
}

TEST_F(KvServiceTest, ACorruptStoreServesNoStaleReadsUntilItHasLoadedASnapshot) {
  Elect(leaders_, "node1");
  ASSERT_EQ(service_.Write(kWrite, Later()).code, Code::kOk);
  const_cast<char&>(store_.Get("k")->view().front()) ^= 1;
  const auto exporter = store_.Save();
  std::string bytes;
  ASSERT_FALSE(exporter->Read(1 << 20, bytes));
  EXPECT_TRUE(absl::IsDataLoss(exporter->Verify()));
  EXPECT_EQ(service_.GetStale("k").code, Code::kUnavailable);
  ASSERT_TRUE(store_.Load(store_.format().version, Index{9})->Finish().ok());
  EXPECT_EQ(service_.GetStale("k").code, Code::kNotFound);
}

TEST_F(KvServiceTest, ACorruptStateThatWasReplacedIsNotReportedAgain) {
  Elect(leaders_, "node1");
  ASSERT_EQ(service_.Write(kWrite, Later()).code, Code::kOk);
  const_cast<char&>(store_.Get("k")->view().front()) ^= 1;
  const auto exporter = store_.Save();
  ASSERT_TRUE(store_.Load(store_.format().version, Index{9})->Finish().ok());
  std::string bytes;
  ASSERT_FALSE(exporter->Read(1 << 20, bytes));
  EXPECT_TRUE(absl::IsAborted(exporter->Verify()));
}

TEST_F(KvServiceTest, WriteThatNeedsAMissingFeatureIsUnsupported) {
  Elect(leaders_, "node1");
  KvWrite write = kWrite;
  write.features = 1;
  EXPECT_EQ(service_.Write(write, Later()).code, Code::kUnsupported);
  std::optional<KvResult> tried;
  service_.TryWrite(write, Later(), [&](std::optional<KvResult> result) { tried = std::move(result); });
  EXPECT_EQ(tried.value().code, Code::kUnsupported);
}

TEST_F(KvServiceTest, FollowerForwardsWritesToTheLeader) {
  Elect(leaders_, "node2");
  consensus_.Follow("node2");
  const KvResult written = service_.Write(kWrite, Later());
  EXPECT_EQ(written.code, Code::kOk);
  EXPECT_EQ(written.leader, "node2") << "node2 has committed and applied the write";
  const KvResult read = service_.Get("k", Later());
  EXPECT_EQ(read.value.view(), "v");
  EXPECT_EQ(read.leader, "") << "this node serves the read itself";
}

TEST_F(KvServiceTest, WriteWaitsForALeader) {
  std::thread election([&] { Elect(leaders_, "node1"); });
  EXPECT_EQ(service_.Write(kWrite, Later()).code, Code::kOk);
  election.join();
}

TEST_F(KvServiceTest, RequestsAreUnavailableIfNoLeaderIsElectedInTime) {
  EXPECT_EQ(service_.Write(kWrite, Soon()).code, Code::kUnavailable);
  EXPECT_EQ(service_.Get("k", Soon()).code, Code::kUnavailable);
}

TEST_F(KvServiceTest, WriteThatWasNotAppliedIsRetried) {
  Elect(leaders_, "node1");
  consensus_.Reject(NotLeaderError(""));
  consensus_.Reject(OverwrittenError({Term{1}, Index{1}}, Term{2}));
  EXPECT_EQ(service_.Write(kWrite, Later()).code, Code::kOk);
  EXPECT_EQ(consensus_.calls(), 3);
}

TEST_F(KvServiceTest, WriteWithUnknownOutcomeIsNotRetried) {
  Elect(leaders_, "node1");
  for (const auto& status : {TimedOutError(), StoppingError()}) {
    consensus_.Reject(status);
    EXPECT_EQ(service_.Write(kWrite, Later()).code, Code::kUnknown);
  }
  EXPECT_EQ(consensus_.calls(), 2);
}

TEST_F(KvServiceTest, TimedOutReadIsUnavailableNotUnknown) {
  Elect(leaders_, "node1");
  consensus_.Reject(TimedOutError());
  EXPECT_EQ(service_.Get("k", Later()).code, Code::kUnavailable);
}

TEST_F(KvServiceTest, FullDiskAndFullQueueHaveDifferentCodes) {
  Elect(leaders_, "node1");
  consensus_.Reject(DiskFullError());
  EXPECT_EQ(service_.Write(kWrite, Later()).code, Code::kDiskFull);
  consensus_.Reject(QueueFullError());
  EXPECT_EQ(service_.Write(kWrite, Later()).code, Code::kUnavailable);
}

TEST_F(KvServiceTest, WriteWithoutLeaderAndDiskSpaceReportsFullDisk) {
  NodeStatus status;
  status.has_space = false;
  consensus_.SetStatus(status);
  EXPECT_EQ(service_.Write(kWrite, Soon()).code, Code::kDiskFull);
  EXPECT_EQ(service_.Get("k", Soon()).code, Code::kUnavailable);
}

TEST_F(KvServiceTest, StaleReadUsesOnlyLocalState) {
  store_.Apply({Index{1}, Term{1}, EntryType::kNormal, Bytes(EncodePut("k", "old"))});
  EXPECT_EQ(service_.GetStale("k").value.view(), "old");
  EXPECT_EQ(service_.GetStale("other").code, Code::kNotFound);
  EXPECT_EQ(consensus_.calls(), 0);
}

TEST_F(KvServiceTest, InvalidAndTooLongArgumentsAreRejected) {
  EXPECT_TRUE(absl::IsInvalidArgument(MakeWrite({Op::kPut, "", "v"}).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(MakeWrite({Op::kPut, "\xFF", "v"}).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(MakeWrite({Op::kAdd, ""}).status()));
  EXPECT_EQ(service_.Get(std::string(1025, 'k'), Later()).code, Code::kTooLong);
  EXPECT_TRUE(absl::IsOutOfRange(MakeWrite({Op::kPut, "k", std::string(kMaxValueBytes + 1, 'v')}).status()));
  const Transaction::Step large{Transaction::Step::Op::kPut, "k", std::string(kMaxValueBytes, '\x01')};
  EXPECT_TRUE(MakeWrite({.op = Op::kTransaction, .transaction = {.then = {large}}}).ok());
  EXPECT_TRUE(
      absl::IsOutOfRange(MakeWrite({.op = Op::kTransaction, .transaction = {.then = {large, large}}}).status()));
  EXPECT_TRUE(absl::IsOutOfRange(MakeWrite({Op::kDelete, std::string(1025, 'k')}).status()));
}

TEST_F(KvServiceTest, StopEndsWaitingForALeader) {
  std::thread stop([&] { service_.Stop(); });
  EXPECT_EQ(service_.Write(kWrite, Later()).code, Code::kUnavailable);
  stop.join();
}

}  // namespace
}  // namespace raftly
