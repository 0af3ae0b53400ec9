// Lets several observers watch the same node.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "raft/state/observer.h"

namespace raftly {

// Forwards each call to all added observers, in the order in which they were added. The observers must outlive this
// object.
class Observers : public NodeObserver {
 public:
  explicit Observers(std::vector<NodeObserver*> all) : all_(std::move(all)) {}
  // Adds an observer. Must not be called after the node has started.
  void Add(NodeObserver& one) { all_.push_back(&one); }

  void OnRecovered(const Wal::OpenResult& opened, Duration took) override {
    for (auto* one : all_) one->OnRecovered(opened, took);
  }
  void OnEvent(Time now, const NodeEvent& event) override {
    for (auto* one : all_) one->OnEvent(now, event);
  }
  void OnStep(Time now, const RaftCore& core) override {
    for (auto* one : all_) one->OnStep(now, core);
  }
  void OnInput(Time now, const Input& input, const RaftCore& core) override {
    for (auto* one : all_) one->OnInput(now, input, core);
  }
  void OnInputsHandled(const RaftCore& core) override {
    for (auto* one : all_) one->OnInputsHandled(core);
  }
  void OnOutput(const Output& output, const RaftCore& core) override {
    for (auto* one : all_) one->OnOutput(output, core);
  }
  void OnCallFailed(const NodeId& peer, const absl::Status& why) override {
    for (auto* one : all_) one->OnCallFailed(peer, why);
  }
  void OnMisdirected(const NodeId& from, const std::string& why) override {
    for (auto* one : all_) one->OnMisdirected(from, why);
  }
  void OnClusterKnown(const Identity& identity) override {
    for (auto* one : all_) one->OnClusterKnown(identity);
  }
  void OnIdentityRebuilt(const absl::Status& damage) override {
    for (auto* one : all_) one->OnIdentityRebuilt(damage);
  }
  void OnOldCopy(const std::string& evidence) override {
    for (auto* one : all_) one->OnOldCopy(evidence);
  }
  void OnMembersChanged(const Members& members) override {
    for (auto* one : all_) one->OnMembersChanged(members);
  }
  void OnSynced(size_t entries, Duration took) override {
    for (auto* one : all_) one->OnSynced(entries, took);
  }
  void OnApplied(const Entry& entry) override {
    for (auto* one : all_) one->OnApplied(entry);
  }
  void OnRepair(const RepairEvent& news) override {
    for (auto* one : all_) one->OnRepair(news);
  }
  void OnSnapshotDamaged(const absl::Status& why) override {
    for (auto* one : all_) one->OnSnapshotDamaged(why);
  }
  void OnCorruption(const Corruption& corruption) override {
    for (auto* one : all_) one->OnCorruption(corruption);
  }
  void OnStatesDiffer(const NodeId& peer, Index at) override {
    for (auto* one : all_) one->OnStatesDiffer(peer, at);
  }
  void OnScrubbed() override {
    for (auto* one : all_) one->OnScrubbed();
  }
  void OnSnapshotTaken(LogPosition at, uint64_t bytes, Duration took, const absl::Status& status) override {
    for (auto* one : all_) one->OnSnapshotTaken(at, bytes, took, status);
  }
  void OnSnapshotRejected(const absl::Status& why) override {
    for (auto* one : all_) one->OnSnapshotRejected(why);
  }
  void OnStateLoaded(LogPosition at) override {
    for (auto* one : all_) one->OnStateLoaded(at);
  }
  void OnApplyPaused(Duration paused) override {
    for (auto* one : all_) one->OnApplyPaused(paused);
  }
  void OnBatchApplied(size_t entries, Duration took) override {
    for (auto* one : all_) one->OnBatchApplied(entries, took);
  }
  void OnProposalCompleted(const absl::Status& status, Duration took) override {
    for (auto* one : all_) one->OnProposalCompleted(status, took);
  }
  void OnFatal(const absl::Status& why) override {
    for (auto* one : all_) one->OnFatal(why);
  }

 private:
  std::vector<NodeObserver*> all_;
};

}  // namespace raftly
