// The gRPC server aborts if a node answers a request with the reply of another call.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "tests/node/scripted_node.h"
#include "tests/support/every_request.h"

namespace raftly::testing {

inline Reply ReplyTo(const VoteRequest&) { return VoteReply{}; }
inline Reply ReplyTo(const IdentifyRequest&) { return IdentifyReply{}; }
inline Reply ReplyTo(const AppendRequest&) { return AppendReply{}; }
inline Reply ReplyTo(const InstallSnapshotRequest&) { return InstallSnapshotReply{}; }
inline Reply ReplyTo(const ReadIndexRequest&) { return ReadIndexReply{}; }
inline Reply ReplyTo(const ForwardRequest&) { return ForwardReply{}; }
inline Reply ReplyTo(const TimeoutNowRequest&) { return TimeoutNowReply{}; }
inline Reply ReplyTo(const FetchEntriesRequest&) { return FetchEntriesReply{}; }
inline Reply ReplyTo(const FetchSnapshotRequest&) { return FetchSnapshotReply{}; }
inline Reply ReplyTo(const JoinRequest&) { return JoinReply{}; }

// Sends `node` every kind of request, from `peer` and from a stranger, with right and wrong headers. Expects an error
// or a reply of the request's kind for each.
inline void ExpectFittingReplies(ScriptedNode& node, const NodeId& peer) {
  const NodeStatus own = node.node.status();
  const MessageHeader headers[] = {
      {.cluster_id = own.cluster_id, .to = own.id},
      {.cluster_id = own.cluster_id, .to = own.id, .wants_peer_info = true},
      {.to = own.id},
      {.to = own.id, .incarnation = UniqueId(8, 8), .to_incarnation = UniqueId(9, 9)},
      {.cluster_id = own.cluster_id, .to = "another"},
      {.cluster_id = UniqueId(9, 9), .to = own.id},
      {.cluster_id = own.cluster_id, .to = own.id, .to_incarnation = own.incarnation, .to_held = {{99}, {5000}}}};
  int replies = 0;
  for (const MessageHeader& header : headers) {
    for (const NodeId& from : {NodeId("stranger"), peer}) {
      std::vector<Request> requests = {IdentifyRequest{from, header}, JoinRequest{from, "host:1", header}};
      for (Request& request : EveryRequestFrom(from, header)) requests.push_back(std::move(request));
      for (const Request& request : requests) {
        const auto answer = std::make_shared<std::optional<absl::StatusOr<Reply>>>();
        node.transport.Deliver(request, [answer](absl::StatusOr<Reply> reply) { *answer = std::move(reply); });
        for (int wait = 0; wait < 100 && !*answer; ++wait) node.loop.Advance(std::chrono::milliseconds(100));
        ASSERT_TRUE(*answer) << "no answer to request " << request.index() << " of " << from;
        if (!(*answer)->ok()) continue;
        ++replies;
        EXPECT_EQ((**answer)->index(), std::visit([](const auto& any) { return ReplyTo(any); }, request).index())
            << "request " << request.index() << " of " << from;
      }
    }
  }
  EXPECT_GT(replies, 0);
}

}  // namespace raftly::testing
