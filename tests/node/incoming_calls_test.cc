#include "raft/node/incoming_calls.h"

#include <gtest/gtest.h>

namespace raftly {
namespace {

TEST(IncomingCalls, EachCallerGetsEitherItsAnswerOrOneError) {
  IncomingCalls calls;
  std::vector<bool> first, second;
  calls.Add({[&](const absl::StatusOr<Reply>& reply) { first.push_back(reply.ok()); }});
  const CallId id = calls.Add({[&](const absl::StatusOr<Reply>& reply) { second.push_back(reply.ok()); }});
  calls.Take(id).reply(Reply(VoteReply{}));
  calls.FailAll(absl::CancelledError());
  calls.FailAll(absl::CancelledError());
  EXPECT_EQ(first, std::vector{false});
  EXPECT_EQ(second, std::vector{true});
}

}  // namespace
}  // namespace raftly
