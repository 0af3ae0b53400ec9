#include "raft/node/forward_queue.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

using namespace std::chrono_literals;

using RequestIds = std::vector<RequestId>;

TEST(ForwardQueue, SmallCommandsShareABatchAndAnOversizedOneIsSentAlone) {
  ForwardQueue queue;
  queue.Push({.id = {1}, .data = Bytes("a"), .deadline = Time(2s)});
  queue.Push({.id = {2}, .data = Bytes("b"), .deadline = Time(1s)});
  queue.Push({.id = {3}, .data = Bytes(std::string(ForwardQueue::kMaxBatchBytes + 1, 'c')), .deadline = Time(3s)});
  const ForwardQueue::Batch first = queue.TakeBatch(Term{1}).value();
  EXPECT_EQ(first.ids, (RequestIds{{1}, {2}}));
  EXPECT_EQ(first.latest_deadline, Time(2s));
  EXPECT_EQ(queue.TakeBatch(Term{1}).value().ids, RequestIds{RequestId{3}});
  EXPECT_FALSE(queue.TakeBatch(Term{1}));
}

TEST(ForwardQueue, LimitsTheBatchesInFlightToEachLeader) {
  ForwardQueue queue;
  const auto send = [&](Term term) {
    queue.Push({});
    return queue.TakeBatch(term).has_value();
  };
  for (const Term term : {Term{1}, Term{2}}) {
    for (size_t i = 0; i < ForwardQueue::kMaxBatchesInFlight; ++i) EXPECT_TRUE(send(term));
  }
  queue.OnBatchDone(Term{1});
  EXPECT_FALSE(send(Term{2}));
  queue.OnBatchDone(Term{2});
  EXPECT_TRUE(send(Term{2}));
}

TEST(ForwardQueue, EachCommandExpiresAtItsOwnDeadline) {
  ForwardQueue queue;
  queue.Push({.id = {1}, .deadline = Time(3s)});
  queue.Push({.id = {2}, .deadline = Time(2s)});
  EXPECT_EQ(queue.TakeExpired(Time(1s)), RequestIds{});
  EXPECT_EQ(queue.TakeExpired(Time(2s)), RequestIds{RequestId{2}});
  EXPECT_EQ(queue.TakeExpired(Time(3s)), RequestIds{RequestId{1}});
  EXPECT_TRUE(queue.empty());
}

}  // namespace
}  // namespace raftly
