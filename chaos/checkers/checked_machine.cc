#include "chaos/checkers/checked_machine.h"

#include "absl/strings/str_cat.h"
#include "raftly/sim/random.h"

namespace raftly {

class CheckedMachine::Exporter : public StateExporter {
 public:
  explicit Exporter(CheckedMachine& owner) : owner_(owner), inner_(owner.machine_.Save()) {
    if (inner_ == nullptr) owner_.report_violation_("application: StateMachine::Save returned no exporter");
  }

  bool Read(size_t bytes, std::string& out) override {
    if (inner_ == nullptr) return false;
    if (owner_.stretches_snapshots_ && reads_ < kDelayedReads && ++calls_ % (kEmptyParts + 1) != 0) return true;
    if (++reads_ <= kMaxReads) return inner_->Read(bytes, out);
    owner_.report_violation_(
        absl::StrCat("application: a snapshot is not complete after ", kMaxReads, " calls of StateExporter::Read"));
    return false;
  }
  absl::Status Verify() const override { return inner_ == nullptr ? absl::OkStatus() : inner_->Verify(); }

 private:
  static constexpr int kMaxReads = 5000;
  // In a stretched snapshot, kEmptyParts empty parts precede each of the first kDelayedReads real parts.
  static constexpr int kDelayedReads = 3;
  static constexpr int kEmptyParts = 3;

  CheckedMachine& owner_;
  const std::unique_ptr<StateExporter> inner_;
  int calls_ = 0;
  int reads_ = 0;
};

// A node verifies the checksums of a snapshot before it passes the data on. So an importer has no reason to fail.
class CheckedMachine::Importer : public StateImporter {
 public:
  Importer(CheckedMachine& owner, uint32_t version, Index at)
      : owner_(owner), inner_(owner.machine_.Load(version, at)), at_(at) {
    if (inner_ == nullptr) owner_.report_violation_("application: StateMachine::Load returned no importer");
  }

  // A node splits only large snapshots, and simulated snapshots are small. So this method splits the data itself.
  absl::Status Write(std::string_view bytes) override {
    if (inner_ == nullptr) return Missing();
    const size_t split = bytes.size() < 2 ? 0 : 1 + static_cast<size_t>(Mix64(at_.value) % (bytes.size() - 1));
    absl::Status status = split == 0 ? absl::OkStatus() : inner_->Write(bytes.substr(0, split));
    if (status.ok()) status = inner_->Write(bytes.substr(split));
    return Check("Write", status);
  }
  absl::Status Finish() override { return Check("Finish", inner_ ? inner_->Finish() : Missing()); }

 private:
  static absl::Status Missing() { return absl::InternalError("there is no importer"); }

  absl::Status Check(const char* method, absl::Status status) {
    if (status.ok()) return status;
    owner_.report_violation_(absl::StrCat("snapshot: on ", owner_.node_, ", StateImporter::", method,
                                          " rejects the intact snapshot at index ", at_.value, ": ", status.message()));
    return status;
  }

  CheckedMachine& owner_;
  const std::unique_ptr<StateImporter> inner_;
  const Index at_;
};

uint64_t CheckedMachine::MeasureSnapshot() {
  constexpr size_t kSliceBytes = 4096;
  Exporter exporter(*this);
  std::string snapshot;
  while (exporter.Read(kSliceBytes, snapshot)) {
  }
  return snapshot.size();
}

std::unique_ptr<StateExporter> CheckedMachine::Save() { return std::make_unique<Exporter>(*this); }

std::unique_ptr<StateImporter> CheckedMachine::Load(uint32_t version, Index at) {
  return std::make_unique<Importer>(*this, version, at);
}

}  // namespace raftly
