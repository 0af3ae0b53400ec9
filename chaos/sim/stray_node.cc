#include "chaos/sim/stray_node.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/sim/state_files.h"

namespace raftly {

StrayNode::StrayNode(SimCluster& cluster, int node, const std::map<std::string, std::string>& files, uint64_t seed)
    : cluster_(cluster),
      seed_(seed),
      disk_({}, seed),
      loop_(cluster.scheduler(), SimCluster::ActorOf(node, 0), cluster.settings().wakeup_latency, {}),
      machine_(NewScratchMachine(cluster.application())),
      transport_(cluster.endpoints(), cluster.id(node), loop_) {
  for (const auto& [path, contents] : files) disk_.Put(path, contents);
}

absl::Status StrayNode::StartNode(NodeConfig config) {
  const Environment environment{loop_, loop_, loop_, loop_, disk_, *this, seed_};
  node_ = std::make_unique<RaftNode>(std::move(config), environment, *machine_, this);
  return node_->Start();
}

void StrayNode::End() {
  const std::unique_ptr<RaftNode> ending = std::move(node_);
  if (ending == nullptr) return;
  loop_.Die();
  ending->Stop([] {});
  while (loop_.RunPendingTask()) {
  }
  loop_.Discard();
}

Clone::Clone(SimCluster& cluster, int original, const std::map<std::string, std::string>& files, uint64_t seed)
    : StrayNode(cluster, original, files, seed),
      name_("a clone of " + cluster.id(original)),
      proxy_(transport_, cluster.id(original), cluster.rules(original), loop_, seed) {
  cluster.LogTrace(name_ + " starts");
  const absl::Status started = StartNode(cluster.ConfigOf(original));
  if (!started.ok())
    cluster.ReportViolation(
        {.kind = Violation::kCloneCannotStart, .node = name_, .detail = std::string(started.message())});
}

void Clone::OnStep(Time, const RaftCore& core) {
  if (running() && core.role() == Role::kLeader)
    cluster_.ReportViolation({.kind = Violation::kCloneElected, .node = name_});
}

void Clone::OnEvent(const NodeEvent& event) {
  const auto* fatal = std::get_if<FatalError>(&event);
  if (fatal == nullptr) return;
  cluster_.LogTrace(absl::StrCat(name_, " stops: ", fatal->why.message()));
  was_detected_ = absl::IsAlreadyExists(fatal->why);
}

void Clone::Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) {
  const SimLinks::Sending sending(cluster_.links(), request);
  proxy_.Call(to, std::move(request), timeout, std::move(done));
}

}  // namespace raftly
