#include "raft/node/graceful_stop.h"

#include <utility>

namespace raftly {
namespace {

constexpr Duration kStopTransferTimeout = std::chrono::milliseconds(1500);
constexpr Duration kStopPollInterval = std::chrono::milliseconds(5);

// Followers keep forwarding for a moment after a transfer, until they have heard of the new term.
void AwaitForwarded(RaftNode& node, EventLoop& loop, Time deadline, Task done) {
  const NodeStatus status = node.status();
  if (loop.Now() >= deadline || status.forwards_idle_since <= loop.Now() - status.timings.heartbeat) return done();
  loop.PostAt(loop.Now() + kStopPollInterval, [&node, &loop, deadline, done = std::move(done)]() mutable {
    AwaitForwarded(node, loop, deadline, std::move(done));
  });
}

}  // namespace

void PrepareToStop(RaftNode& node, EventLoop& loop, absl::AnyInvocable<void(absl::Status)> done) {
  const Time now = loop.Now();
  auto on_transferred = [&node, &loop, now, done = std::move(done)](const absl::StatusOr<NodeId>& leader) mutable {
    // FailedPrecondition means that the node has lost its leadership meanwhile.
    const absl::Status error = absl::IsFailedPrecondition(leader.status()) ? absl::OkStatus() : leader.status();
    loop.Post([&node, &loop, now, error, done = std::move(done)]() mutable {
      AwaitForwarded(node, loop, now + kGracefulStopTimeout,
                     [error, done = std::move(done)]() mutable { done(error); });
    });
  };
  const NodeStatus status = node.status();
  if (status.role != Role::kLeader || status.members->configuration.voters == std::set{status.id})
    return on_transferred(status.leader);
  node.TransferLeadership({}, now + kStopTransferTimeout, std::move(on_transferred));
}

}  // namespace raftly
