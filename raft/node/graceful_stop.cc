#include "raft/node/graceful_stop.h"

#include <utility>

#include "raft/state/errors.h"

namespace raftly {
namespace {

constexpr Duration kStopTransferTimeout = std::chrono::milliseconds(1500);
constexpr Duration kStopPollInterval = std::chrono::milliseconds(5);

bool LeadsOtherVoters(const NodeStatus& status) {
  return status.role == Role::kLeader && status.members->configuration.voters != std::set{status.id};
}

// Followers keep forwarding for a moment after a transfer, until they have heard of the new term.
void AwaitForwarded(RaftNode& node, EventLoop& loop, Time deadline, Task done) {
  const NodeStatus status = node.status();
  if (loop.Now() >= deadline || status.forwards_idle_since <= loop.Now() - status.timings.heartbeat) return done();
  loop.PostAt(loop.Now() + kStopPollInterval, [&node, &loop, deadline, done = std::move(done)]() mutable {
    AwaitForwarded(node, loop, deadline, std::move(done));
  });
}

// Waits until the node no longer leads or campaigns, or until no voter is left that could take over. A follower asks
// too, because a leader's request to take over may be ahead in its queue. `done` runs on `loop`.
void Transfer(RaftNode& node, EventLoop& loop, Time deadline, absl::AnyInvocable<void(absl::Status)> done) {
  auto on_result = [&node, &loop, deadline, done = std::move(done)](const absl::StatusOr<NodeId>& leader) mutable {
    const bool again = leader.status() == TransferFailedError() && loop.Now() < deadline;
    loop.PostAt(loop.Now() + (again ? kStopPollInterval : Duration(0)),
                [&node, &loop, deadline, again, error = leader.status(), done = std::move(done)]() mutable {
                  if (again) return Transfer(node, loop, deadline, std::move(done));
                  done(error);
                });
  };
  node.TransferLeadership({}, deadline, std::move(on_result));
}

}  // namespace

void PrepareToStop(RaftNode& node, EventLoop& loop, absl::AnyInvocable<void(absl::Status)> done) {
  loop.Post([&node, &loop, now = loop.Now(), done = std::move(done)]() mutable {
    // A node that is repairing its data answers no request, and does not lead.
    if (node.status().repairing) return done(absl::OkStatus());
    node.BeginStop(/*no_election_for=*/kGracefulStopTimeout);
    Transfer(node, loop, now + kStopTransferTimeout,
             [&node, &loop, now, done = std::move(done)](const absl::Status& error) mutable {
               AwaitForwarded(node, loop, now + kGracefulStopTimeout, [&node, error, done = std::move(done)]() mutable {
                 done(LeadsOtherVoters(node.status()) ? error : absl::OkStatus());
               });
             });
  });
}

}  // namespace raftly
