#include "chaos/checkers/checked_machine.h"

#include "raftly/sim/random.h"

namespace raftly {
namespace {

// How many of 1000 calls end in a crash. A run has thousands of batches, dozens of syncs and a few loads.
constexpr uint32_t kCrashesInApply = 1, kCrashesInSync = 20, kCrashesInLoad = 150;

class BusyExporter : public StateExporter {
 public:
  bool Read(size_t, std::string&) override { return false; }
  absl::Status Verify() const override { return absl::UnavailableError("the simulator lets Save fail"); }
};

}  // namespace

class CheckedMachine::Exporter : public StateExporter {
 public:
  explicit Exporter(CheckedMachine& owner) : owner_(owner), inner_(owner.machine_.Save()) {
    if (inner_ == nullptr) owner_.report_violation_({.kind = Violation::kNoExporter});
  }

  bool Read(size_t bytes, std::string& out) override {
    if (inner_ == nullptr) return false;
    if (calls_ == 0 && reads_ == 0) owner_.before_call_(Call::kFirstExport);
    if (owner_.stretches_snapshots_ && reads_ < kDelayedReads && ++calls_ % (kEmptyParts + 1) != 0) return true;
    if (++reads_ <= kMaxReads) return inner_->Read(bytes, out);
    owner_.report_violation_({.kind = Violation::kEndlessSnapshot, .number = kMaxReads});
    return false;
  }
  absl::Status Verify() const override {
    const absl::Status status = inner_ == nullptr ? absl::OkStatus() : inner_->Verify();
    return absl::IsDataLoss(status) || absl::IsAborted(status) ? status : owner_.Require(status);
  }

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
    if (inner_ == nullptr) owner_.report_violation_({.kind = Violation::kNoImporter});
  }

  // A node splits only large snapshots, and simulated snapshots are small. So this method splits the data itself.
  absl::Status Write(std::string_view bytes) override {
    if (inner_ == nullptr) return Missing();
    const size_t split = bytes.size() < 2 ? 0 : 1 + static_cast<size_t>(Mix64(at_.value) % (bytes.size() - 1));
    absl::Status status = split == 0 ? absl::OkStatus() : inner_->Write(bytes.substr(0, split));
    if (status.ok()) status = inner_->Write(bytes.substr(split));
    return Check("Write", status);
  }
  absl::Status Finish() override {
    if (owner_.before_load_) owner_.before_load_();
    owner_.before_call_(Call::kLoad);
    return Check("Finish",
                 owner_.Interruptible("Load", kCrashesInLoad, [&] { return inner_ ? inner_->Finish() : Missing(); }));
  }

 private:
  static absl::Status Missing() { return absl::InternalError("there is no importer"); }

  absl::Status Check(const char* method, absl::Status status) {
    if (status.ok() || owner_.crashed()) return status;
    owner_.report_violation_({.kind = Violation::kSnapshotRejected,
                              .node = owner_.node_,
                              .index = at_,
                              .key = method,
                              .detail = std::string(status.message())});
    return status;
  }

  CheckedMachine& owner_;
  const std::unique_ptr<StateImporter> inner_;
  const Index at_;
};

void CheckedMachine::OpenWithCrashes(std::shared_ptr<CrashingStorage> storage, std::function<bool()> may_crash) {
  storage_ = std::move(storage);
  may_crash_ = std::move(may_crash);
  const absl::Status status = machine_.Open(storage_);
  open_status_ = status;
  if (status.ok()) return;
  report_violation_(
      {.kind = Violation::kStoredStateUnreadable, .node = node_, .detail = std::string(status.message())});
}

absl::Status CheckedMachine::ApplyBatch(std::span<const Entry> entries, std::span<std::string> results) {
  return Require(Interruptible("Apply", kCrashesInApply, [&] { return machine_.ApplyBatch(entries, results); }));
}

absl::Status CheckedMachine::Sync() {
  before_call_(Call::kSync);
  return Require(Interruptible("Sync", kCrashesInSync, [&] { return machine_.Sync(); }));
}

absl::StatusOr<std::optional<std::string>> CheckedMachine::Tick(Duration elapsed) const {
  absl::StatusOr<std::optional<std::string>> command = machine_.Tick(elapsed);
  Require(command.status()).IgnoreError();
  return command;
}

absl::Status CheckedMachine::Interruptible(const char* method, uint32_t crash_permille,
                                           absl::FunctionRef<absl::Status()> call) {
  return storage_ == nullptr ? call() : storage_->Run(method, may_crash_() ? crash_permille : 0, call);
}

// The simulated files of a state machine fail only in a crash.
absl::Status CheckedMachine::Require(absl::Status status) const {
  if (!status.ok() && !crashed())
    report_violation_({.kind = Violation::kStateMachineFailed, .node = node_, .detail = std::string(status.message())});
  return status;
}

uint64_t CheckedMachine::MeasureSnapshot() {
  constexpr size_t kSliceBytes = 4096;
  Exporter exporter(*this);
  std::string snapshot;
  while (exporter.Read(kSliceBytes, snapshot)) {
  }
  exporter.Verify().IgnoreError();  // reports a violation
  return snapshot.size();
}

std::unique_ptr<StateExporter> CheckedMachine::Save() {
  if (before_call_(Call::kSave)) return std::make_unique<BusyExporter>();
  return std::make_unique<Exporter>(*this);
}

std::unique_ptr<StateImporter> CheckedMachine::Load(uint32_t version, Index at) {
  return std::make_unique<Importer>(*this, version, at);
}

}  // namespace raftly
