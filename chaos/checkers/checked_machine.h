// Stands between a node and an application's state machine, and reports mistakes in the application's snapshot code.
// Without these reports, such mistakes would look like corrupt disks, or would crash the simulator.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/env/state_machine.h"

namespace raftly {

class CheckedMachine : public StateMachine {
 public:
  // `machine` must outlive this object, and this object must outlive its exporters and importers.
  CheckedMachine(StateMachine& machine, NodeId node, std::function<void(std::string)> report_violation)
      : machine_(machine), node_(std::move(node)), report_violation_(std::move(report_violation)) {}

  // Makes exporters return some empty parts early in each snapshot. The node needs time to write each part.
  void StretchSnapshots() { stretches_snapshots_ = true; }

  std::string Apply(const Entry& entry) override { return machine_.Apply(entry); }
  std::optional<uint64_t> running_digest() const override { return machine_.running_digest(); }
  uint64_t memory_bytes() const override { return machine_.memory_bytes(); }
  bool FreesSpace(std::string_view command) const override { return machine_.FreesSpace(command); }
  Format format() const override { return machine_.format(); }
  std::unique_ptr<StateExporter> Save() override;
  std::unique_ptr<StateImporter> Load(uint32_t version, Index at) override;

  // Exports the current state, and returns its size in bytes.
  uint64_t MeasureSnapshot();

 private:
  class Exporter;
  class Importer;

  StateMachine& machine_;
  const NodeId node_;
  const std::function<void(std::string)> report_violation_;
  bool stretches_snapshots_ = false;
};

}  // namespace raftly
