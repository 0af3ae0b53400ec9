#include "raft/node/graceful_stop.h"

#include <utility>

#include "raft/state/errors.h"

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

// Tries again if the target does not take over, because it may be stopping too. `done` runs on `loop`.
void Transfer(RaftNode& node, EventLoop& loop, Time deadline, absl::AnyInvocable<void(absl::Status)> done) {
  const NodeStatus status = node.status();
  if (status.role != Role::kLeader || status.members->configuration.voters == std::set{status.id})
    return done(absl::OkStatus());
  node.TransferLeadership(
      {}, deadline, [&node, &loop, deadline, done = std::move(done)](const absl::StatusOr<NodeId>& leader) mutable {
        loop.Post([&node, &loop, deadline, error = leader.status(), done = std::move(done)]() mutable {
          if (error == TransferFailedError() && loop.Now() < deadline)
            return Transfer(node, loop, deadline, std::move(done));
          // FailedPrecondition means that the node has lost its leadership meanwhile.
          done(absl::IsFailedPrecondition(error) ? absl::OkStatus() : error);
        });
      });
}

}  // namespace

void PrepareToStop(RaftNode& node, EventLoop& loop, absl::AnyInvocable<void(absl::Status)> done) {
  loop.Post([&node, &loop, now = loop.Now(), done = std::move(done)]() mutable {
    Transfer(node, loop, now + kStopTransferTimeout,
             [&node, &loop, now, done = std::move(done)](const absl::Status& error) mutable {
               AwaitForwarded(node, loop, now + kGracefulStopTimeout,
                              [error, done = std::move(done)]() mutable { done(error); });
             });
  });
}

}  // namespace raftly
