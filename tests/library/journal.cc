#include "tests/library/journal.h"

#include <algorithm>
#include <iomanip>
#include <sstream>
#include <stdexcept>
#include <utility>

namespace raftly::test {
namespace {

std::string Append(std::string& text, std::string_view command) {
  text.append(command.substr(0, command.find(' '))).push_back(';');
  return std::to_string(std::ranges::count(text, ';'));
}

class MemoryJournal : public AnyJournal, public MemoryStateMachine {
 public:
  explicit MemoryJournal(Probe& probe) : probe_(probe) {}

  StateMachine& machine() override { return *this; }
  std::string Apply(std::string_view command) override {
    probe_.Enter("Apply").IgnoreError();
    probe_.CheckVersionOf(command);
    return Append(text, command);
  }
  std::string Save() const override {
    probe_.Enter("Save").IgnoreError();
    return text;
  }
  void Load(std::string_view state) override {
    probe_.Enter("Load").IgnoreError();
    probe_.CheckVersionOf(state);
    text = state;
  }

 private:
  Probe& probe_;
};

class DiskJournal : public AnyJournal, public DiskStateMachine {
 public:
  DiskJournal(Probe& probe, bool is_lazy) : probe_(probe), is_lazy_(is_lazy) {}

  StateMachine& machine() override { return *this; }

  absl::StatusOr<Records> Open(std::shared_ptr<Storage> storage) override {
    if (absl::Status status = probe_.Enter("Open"); !status.ok()) return status;
    storage_ = std::move(storage);
    return absl::IsNotFound(storage_->Size(kFile).status()) ? Records() : ReadFile();
  }

  absl::Status Apply(Batch& batch) override {
    for (Batch::Command& command : batch.commands()) {
      if (absl::Status status = probe_.Enter("Apply"); !status.ok()) return status;
      probe_.CheckVersionOf(command.data);
      command.result = Append(text, command.data);
    }
    for (const auto& [key, value] : batch.ChangedRecords()) records_[key] = value;
    std::erase_if(records_, [](const auto& record) { return record.second.empty(); });
    return is_lazy_ ? absl::OkStatus() : WriteFile();
  }

  absl::Status Sync() override {
    const absl::Status status = probe_.Enter("Sync");
    return status.ok() && is_lazy_ ? WriteFile() : status;
  }

  absl::StatusOr<Exporter> Save() override {
    if (absl::Status status = probe_.Enter("Save"); !status.ok()) return status;
    return Exporter([this, rest = Encode()](size_t, std::string& out) mutable -> absl::StatusOr<bool> {
      if (absl::Status status = probe_.Enter("Export"); !status.ok()) return status;
      constexpr size_t kPartBytes = 64;
      out += rest.substr(0, kPartBytes);
      return !rest.erase(0, kPartBytes).empty();
    });
  }

  // Deletes the old state first, so that a failure leaves an empty one.
  absl::StatusOr<Records> Load(const std::string& file) override {
    probe_.CheckVersionOf(storage_->Read(file, 0, 1 << 20).value_or(""));
    absl::Status status = storage_->Remove(kFile);
    if (status.ok()) status = probe_.Enter("Load");
    if (status.ok()) status = storage_->Rename(file, kFile);
    return status.ok() ? ReadFile() : status;
  }

 private:
  static constexpr char kFile[] = "journal";
  static constexpr char kNextFile[] = "next";

  std::string Encode() const {
    std::ostringstream out;
    out << std::quoted(text);
    for (const auto& [key, value] : records_) out << std::quoted(key) << std::quoted(value);
    return out.str();
  }

  absl::StatusOr<Records> ReadFile() {
    const absl::StatusOr<uint64_t> size = storage_->Size(kFile);
    if (!size.ok()) return size.status();
    const absl::StatusOr<std::string> bytes = storage_->Read(kFile, 0, *size);
    if (!bytes.ok()) return bytes.status();
    std::istringstream in(*bytes);
    in >> std::quoted(text);
    records_.clear();
    for (std::string key, value; in >> std::quoted(key) >> std::quoted(value);) records_[key] = value;
    return records_;
  }

  absl::Status WriteFile() {
    absl::Status status = storage_->Truncate(kNextFile, 0);
    if (status.ok()) status = storage_->Write(kNextFile, 0, Encode());
    if (status.ok()) status = storage_->Sync(kNextFile);
    return status.ok() ? storage_->Rename(kNextFile, kFile) : status;
  }

  Probe& probe_;
  const bool is_lazy_;
  std::shared_ptr<Storage> storage_;
  Records records_;
};

}  // namespace

void Probe::Set(const std::string& method, Fault fault) {
  const std::lock_guard lock(mutex_);
  faults_[method] = fault;
  changed_.notify_all();
}

void Probe::Clear() {
  const std::lock_guard lock(mutex_);
  faults_.clear();
  changed_.notify_all();
}

int Probe::calls(const std::string& method) const {
  const std::lock_guard lock(mutex_);
  return calls_.contains(method) ? calls_.at(method) : 0;
}

absl::Status Probe::Enter(const std::string& method) {
  std::unique_lock lock(mutex_);
  ++calls_[method];
  changed_.wait(lock, [&] { return faults_[method] != Fault::kBlock; });
  if (faults_[method] == Fault::kThrow) throw std::runtime_error("planted in " + method);
  return faults_[method] == Fault::kError ? absl::DataLossError("planted in " + method) : absl::OkStatus();
}

std::unique_ptr<AnyJournal> NewJournal(Kind kind, Probe& probe) {
  if (kind == Kind::kMemory) return std::make_unique<MemoryJournal>(probe);
  return std::make_unique<DiskJournal>(probe, kind == Kind::kLazyDisk);
}

}  // namespace raftly::test
