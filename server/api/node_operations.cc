#include "server/api/node_operations.h"

#include <future>
#include <memory>

#include "raft/storage/snapshot_store.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kTailTimeout{1000};
constexpr milliseconds kChangeTimeout{5000};

}  // namespace

std::pair<Entries, NodeStatus> NodeOperations::Tail(size_t n) const {
  // The callback shares ownership of the promise, because it may run after this function has timed out.
  const auto answer = std::make_shared<std::promise<Entries>>();
  auto future = answer->get_future();
  replica_.node().Tail(n, [answer](Entries entries) { answer->set_value(std::move(entries)); });
  Entries entries;
  if (future.wait_for(kTailTimeout) == std::future_status::ready) entries = future.get();
  return {std::move(entries), status()};
}

absl::StatusOr<Applied> NodeOperations::ChangeMembers(RaftNode::MembersChange change) const {
  const EventLoop& loop = environment_.loop;
  const Time deadline = loop.Now() + kChangeTimeout;
  std::promise<absl::StatusOr<Applied>> done;
  replica_.node().ChangeMembers(std::move(change), deadline,
                                [&done](absl::StatusOr<Applied> applied) { done.set_value(std::move(applied)); });
  absl::StatusOr<Applied> begun = done.get_future().get();
  // Wait until the cluster has left the joint configuration. The caller may shut a removed voter down as soon as we
  // return, but the joint configuration may still need that voter for a quorum.
  const LeaderTracker& leaders = replica_.leaders();
  const auto joint = [this] { return status().members->configuration.joint(); };
  while (begun.ok() && joint() && loop.Now() < deadline) {
    leaders.Await(leaders.view().version, loop.Now() + milliseconds(2));
  }
  return begun;
}

absl::StatusOr<NodeId> NodeOperations::TransferLeadership(const NodeId& to, milliseconds timeout) const {
  std::promise<absl::StatusOr<NodeId>> done;
  replica_.node().TransferLeadership(to, environment_.loop.Now() + timeout,
                                     [&done](absl::StatusOr<NodeId> leader) { done.set_value(std::move(leader)); });
  return done.get_future().get();
}

absl::StatusOr<SnapshotInfo> NodeOperations::TakeSnapshot() const {
  std::promise<absl::StatusOr<SnapshotInfo>> done;
  replica_.node().TakeSnapshot([&done](absl::StatusOr<SnapshotInfo> info) { done.set_value(std::move(info)); });
  return done.get_future().get();
}

absl::StatusOr<std::string> NodeOperations::ReadSnapshot(Index index, uint64_t offset, uint64_t size) const {
  return SnapshotStore(environment_.files, data_dir_).ReadBytes(index, offset, size);
}

}  // namespace raftly
