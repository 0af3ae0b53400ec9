// Stands between a node and an application's state machine, and reports mistakes in the application's snapshot code.
// Without these reports, such mistakes would look like corrupt disks, or would crash the simulator.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "chaos/checkers/violation.h"
#include "chaos/env/crashing_storage.h"
#include "raftly/advanced/raw_state_machine.h"

namespace raftly {

class CheckedMachine : public RawStateMachine {
 public:
  // `machine` must outlive this object, and this object must outlive its exporters and importers.
  CheckedMachine(RawStateMachine& machine, NodeId node, OnViolation report_violation)
      : machine_(machine), node_(std::move(node)), report_violation_(std::move(report_violation)) {}

  // Makes exporters return some empty parts early in each snapshot. The node needs time to write each part.
  void StretchSnapshots() { stretches_snapshots_ = true; }
  // `action` runs whenever a snapshot is about to replace the state.
  void BeforeLoad(std::function<void()> action) { before_load_ = std::move(action); }
  // `hook` runs before each of these calls. If it returns true for kSave, that export fails.
  enum class Call { kSync, kSave, kFirstExport, kLoad };
  void BeforeCall(std::function<bool(Call)> hook) { before_call_ = std::move(hook); }

  // Opens the state machine's files. While `may_crash` returns true, a crash may interrupt Apply, Sync and Load.
  void OpenWithCrashes(std::shared_ptr<CrashingStorage> storage, std::function<bool()> may_crash);
  // After an error, the state machine has no state, and none of its methods may be called.
  const absl::Status& open_status() const { return open_status_; }
  bool crashed() const { return storage_ != nullptr && storage_->crashed(); }

  Traits traits() const override { return machine_.traits(); }
  std::optional<Stored> stored() const override { return machine_.stored(); }
  absl::Status Sync() override;
  std::string Apply(const Entry& entry) override { return machine_.Apply(entry); }
  absl::Status ApplyBatch(std::span<const Entry> entries, std::span<std::string> results) override;
  std::optional<uint64_t> running_digest() const override { return machine_.running_digest(); }
  absl::StatusOr<std::optional<std::string>> Tick(Duration elapsed) const override;
  uint64_t memory_bytes() const override { return machine_.memory_bytes(); }
  bool Understands(std::string_view command) const override { return machine_.Understands(command); }
  bool FreesSpace(std::string_view command) const override { return machine_.FreesSpace(command); }
  Format format() const override { return machine_.format(); }
  std::unique_ptr<StateExporter> Save() override;
  std::unique_ptr<StateImporter> Load(uint32_t version, Index at) override;

  // Exports the current state, and returns its size in bytes.
  uint64_t MeasureSnapshot();

 private:
  class Exporter;
  class Importer;

  absl::Status Interruptible(const char* method, uint32_t crash_permille, absl::FunctionRef<absl::Status()> call);
  absl::Status Require(absl::Status status) const;

  RawStateMachine& machine_;
  const NodeId node_;
  const OnViolation report_violation_;
  std::shared_ptr<CrashingStorage> storage_;  // null if the state lives in memory
  absl::Status open_status_;
  std::function<bool()> may_crash_;
  std::function<void()> before_load_;
  std::function<bool(Call)> before_call_ = [](Call) { return false; };
  bool stretches_snapshots_ = false;
};

}  // namespace raftly
