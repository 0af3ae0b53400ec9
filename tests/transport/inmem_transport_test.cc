#include "transport/inmem_transport.h"

#include <algorithm>
#include <deque>
#include <optional>

#include "raft/env/thread_loop.h"
#include "tests/support/manual_loop.h"
#include "tests/transport/inbox.h"
#include "tests/transport/requests.h"

namespace raftly {
namespace {

// A node that stores incoming requests until the test replies to them.
struct ManualNode {
  ManualNode(InMemNetwork& network, NodeId id, EventLoop& loop) : transport(network, std::move(id), loop) {}

  absl::Status Start() {
    return transport.Start([this](Request request, ReplyFn reply) {
      requests.push_back(std::move(request));
      replies.push_back(std::move(reply));
    });
  }
  void Answer(Reply reply) {
    ReplyFn next = std::move(replies.front());
    replies.pop_front();
    next(std::move(reply));
  }

  std::deque<Request> requests;
  std::deque<ReplyFn> replies;
  InMemTransport transport;
};

struct InMemTransportTest : testing::Test {
  void SetUp() override {
    ASSERT_TRUE(a.Start().ok());
    ASSERT_TRUE(b.Start().ok());
  }

  // Must outlive the nodes, whose destructors still add results to `answers`.
  Answers answers;
  ManualLoop loop;
  InMemNetwork network;
  ManualNode a{network, "a", loop};
  ManualNode b{network, "b", loop};
};

TEST_F(InMemTransportTest, DeliversRequestAndReply) {
  a.transport.Call("b", Vote("a", 7), 100ms, answers.Callback());
  ASSERT_EQ(b.requests.size(), 1u);
  EXPECT_EQ(b.requests[0], Vote("a", 7));
  b.Answer(Granted(7));
  ASSERT_EQ(answers.codes(), Codes{kOk});
  EXPECT_EQ(*answers.all[0], Granted(7));
}

TEST_F(InMemTransportTest, NodeCanCallItself) {
  a.transport.Call("a", Vote("a"), 100ms, answers.Callback());
  a.Answer(Granted());
  EXPECT_EQ(answers.codes(), Codes{kOk});
}

TEST_F(InMemTransportTest, CallToMissingNodeFailsImmediately) {
  a.transport.Call("nobody", Vote("a"), 100ms, answers.Callback());
  EXPECT_EQ(answers.codes(), Codes{kUnavailable});
  b.transport.Stop();
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  EXPECT_EQ(answers.codes(), (Codes{kUnavailable, kUnavailable}));
}

TEST_F(InMemTransportTest, UnansweredCallTimesOutAndIgnoresLateReply) {
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  loop.Advance(100ms);
  EXPECT_EQ(answers.codes(), Codes{kDeadlineExceeded});
  b.Answer(Granted());
  EXPECT_EQ(answers.codes(), Codes{kDeadlineExceeded});
}

TEST_F(InMemTransportTest, StopCancelsOpenCallsAndNothingRunsAfterwards) {
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  b.transport.Call("a", Vote("b"), 100ms, [](const absl::StatusOr<Reply>&) {});
  a.transport.Stop();
  EXPECT_EQ(answers.codes(), Codes{kCancelled});
  b.Answer(Granted());  // b replies to a call that was cancelled
  a.Answer(Granted());  // node `a` replies after its transport has stopped
  b.transport.Call("a", Vote("b"), 1ms, [](const absl::StatusOr<Reply>&) {});
  loop.Advance(1s);
  EXPECT_EQ(answers.codes(), Codes{kCancelled});
  EXPECT_EQ(a.requests.size(), 1u);
}

TEST_F(InMemTransportTest, ReplyAfterDestructionHasNoEffect) {
  std::optional<ManualNode> c(std::in_place, network, "c", loop);
  ASSERT_TRUE(c->Start().ok());
  a.transport.Call("c", Vote("a"), 100ms, answers.Callback());
  ReplyFn reply = std::move(c->replies.front());
  c.reset();
  reply(Granted());
  loop.Advance(100ms);
  EXPECT_EQ(answers.codes(), Codes{kDeadlineExceeded});
}

TEST_F(InMemTransportTest, NodeIdCanBeReusedAfterStop) {
  ManualNode second(network, "b", loop);
  EXPECT_EQ(second.Start().code(), absl::StatusCode::kAlreadyExists);
  second.transport.Stop();  // stopping the duplicate must not disconnect the original node b
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  EXPECT_EQ(b.requests.size(), 1u);

  b.transport.Stop();
  ManualNode restarted(network, "b", loop);
  ASSERT_TRUE(restarted.Start().ok());
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  EXPECT_EQ(restarted.requests.size(), 1u);
}

// Stores all messages of the network until the test delivers them, in any order and any number of times.
struct Mailbag {
  struct Letter {
    NodeId from, to;
    Task deliver;
  };
  std::deque<Letter> letters;

  InMemNetwork::Carrier carrier() {
    return [this](const InMemEnvelope& envelope, Task deliver) {
      letters.push_back({envelope.from(), envelope.to(), std::move(deliver)});
    };
  }
  Letter Take() {
    Letter letter = std::move(letters.front());
    letters.pop_front();
    return letter;
  }
};

struct CarrierTest : testing::Test {
  void SetUp() override {
    ASSERT_TRUE(a.Start().ok());
    ASSERT_TRUE(b.Start().ok());
  }

  // Must outlive the nodes, whose destructors still add results to `answers`.
  Answers answers;
  ManualLoop loop;
  Mailbag bag;
  InMemNetwork network{bag.carrier()};
  ManualNode a{network, "a", loop};
  ManualNode b{network, "b", loop};
};

TEST_F(CarrierTest, CarrierReceivesRequestsAndReplies) {
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  EXPECT_TRUE(b.requests.empty());
  Mailbag::Letter request = bag.Take();
  EXPECT_EQ(request.from + request.to, "ab");
  request.deliver();
  b.Answer(Granted());
  EXPECT_TRUE(answers.all.empty());
  Mailbag::Letter reply = bag.Take();
  EXPECT_EQ(reply.from + reply.to, "ba");
  reply.deliver();
  EXPECT_EQ(answers.codes(), Codes{kOk});
}

TEST_F(CarrierTest, DuplicatedRequestIsHandledTwiceAndAnsweredOnce) {
  a.transport.Call("b", Append("a", 5), 100ms, answers.Callback());
  Mailbag::Letter request = bag.Take();
  request.deliver();
  request.deliver();
  ASSERT_EQ(b.requests.size(), 2u);
  EXPECT_EQ(b.requests[0], b.requests[1]);
  b.Answer(Appended(true));
  b.Answer(Appended(false));
  Mailbag::Letter first = bag.Take();
  Mailbag::Letter second = bag.Take();
  second.deliver();  // the second reply arrives first
  first.deliver();
  second.deliver();
  ASSERT_EQ(answers.codes(), Codes{kOk});
  EXPECT_EQ(std::get<AppendReply>(*answers.all[0]).success, false);
}

TEST_F(CarrierTest, CallTimesOutIfRequestOrReplyIsLost) {
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  bag.Take();
  a.transport.Call("b", Vote("a"), 100ms, answers.Callback());
  bag.Take().deliver();
  b.Answer(Granted());
  bag.Take();
  loop.Advance(100ms);
  EXPECT_EQ(answers.codes(), (Codes{kDeadlineExceeded, kDeadlineExceeded}));
}

TEST_F(CarrierTest, CarrierDeliversUnavailableErrors) {
  a.transport.Call("nobody", Vote("a"), 100ms, answers.Callback());
  bag.Take().deliver();
  EXPECT_TRUE(answers.all.empty());
  bag.Take().deliver();
  EXPECT_EQ(answers.codes(), Codes{kUnavailable});
}

TEST_F(CarrierTest, MessagesOfDestroyedNodesAreDropped) {
  std::optional<ManualNode> c(std::in_place, network, "c", loop);
  ASSERT_TRUE(c->Start().ok());
  c->transport.Call("b", Vote("c"), 100ms, answers.Callback());
  Mailbag::Letter request = bag.Take();
  c.reset();
  EXPECT_EQ(answers.codes(), Codes{kCancelled});
  request.deliver();
  b.Answer(Granted());
  bag.Take().deliver();
  EXPECT_EQ(answers.codes(), Codes{kCancelled});
}

TEST(InMemTransportThreads, EveryCallCompletesOnceWhileANodeStops) {
  constexpr int kCalls = 2000;
  ThreadLoop loop("test");
  InMemNetwork network;
  InMemTransport a(network, "a", loop);
  InMemTransport b(network, "b", loop);
  const auto grant = [](const Request&, ReplyFn reply) { reply(Granted()); };
  ASSERT_TRUE(a.Start(grant).ok());
  ASSERT_TRUE(b.Start(grant).ok());

  BlockingQueue<absl::StatusCode> answers;
  const auto call = [&](InMemTransport& from, const NodeId& to) {
    for (int i = 0; i < kCalls; ++i) {
      from.Call(to, Vote("x"), 10s, [&](const absl::StatusOr<Reply>& answer) { answers.Put(answer.status().code()); });
    }
  };
  std::thread caller_a([&] { call(a, "b"); });
  std::thread caller_b([&] { call(b, "a"); });
  ASSERT_TRUE(answers.Take());
  b.Stop();
  caller_a.join();
  caller_b.join();
  a.Stop();
  EXPECT_EQ(answers.size() + 1, size_t{2} * kCalls);
}

}  // namespace
}  // namespace raftly
