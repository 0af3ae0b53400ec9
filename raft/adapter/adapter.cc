#include "raftly/advanced/adapter.h"

#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "base/parse_number.h"
#include "raft/adapter/envelope.h"
#include "raft/adapter/request_table.h"
#include "raft/adapter/user_code.h"
#include "raft/storage/identity.h"
#include "raftly/advanced/string_state.h"

namespace raftly {
namespace {

// ---- What both kinds of state machine share -------------------------------------------------------------------------

// Decides which entries of a batch are commands to execute, and turns their results into responses.
class PlannedBatch final : public Batch {
 public:
  PlannedBatch(std::span<const Entry> entries, RequestTable& table) : table_(table) {
    for (const Entry& entry : entries) plans_.push_back(Plan(entry));
  }

  std::span<Command> commands() override { return {commands_.data(), commands_.size()}; }
  Records ChangedRecords() override {
    RememberResults();
    has_shown_records_ = true;
    Records records = table_.ChangedRecords();
    records.insert(more_records_.begin(), more_records_.end());
    return records;
  }

  void AddRecord(std::string key, std::string value) { more_records_[std::move(key)] = std::move(value); }
  // Whether the state machine has asked for the records, and has changed none of their results since.
  bool RecordsAreComplete() const {
    for (const Step& step : plans_) {
      if (step.new_request && step.new_request->result != commands_[*step.command].result) return false;
    }
    return has_shown_records_;
  }

  // Call this when the commands have been executed.
  void Respond(std::span<std::string> responses) {
    RememberResults();
    for (size_t i = 0; i < plans_.size(); ++i) {
      const Step& step = plans_[i];
      std::string result = step.earlier && step.outcome == CommandOutcome::kExecuted ? step.earlier->result : "";
      if (step.command) result = std::move(commands_[*step.command].result);
      responses[i] = step.outcome ? EncodeResponse(*step.outcome, result) : std::move(result);
    }
    table_.EndBatch();
  }

 private:
  struct Step {
    std::optional<CommandOutcome> outcome = {};  // nullopt if the entry has no envelope
    std::optional<size_t> command = {};          // a position in commands_
    std::shared_ptr<RequestTable::Request> new_request = {};
    std::shared_ptr<const RequestTable::Request> earlier = {};  // the first attempt, if this entry is a retry
  };

  Step Plan(const Entry& entry) {
    if (entry.type != EntryType::kNormal || entry.data.empty()) return {};
    const std::optional<Envelope> envelope = DecodeEnvelope(entry.data.view());
    if (!envelope) return {.command = Add(entry.index, entry.data.view())};
    const std::string_view id = envelope->request_id;
    if (!id.empty()) {
      if (auto earlier = table_.Find(id)) return {.outcome = CommandOutcome::kExecuted, .earlier = std::move(earlier)};
      // An id with an index from the future would still look new after the table has forgotten it.
      if (table_.MayHaveForgotten(id) || IndexOfRequestId(id) >= entry.index) return {CommandOutcome::kForgotten};
    }
    if (envelope->only_in_term && envelope->only_in_term != entry.term) return {CommandOutcome::kOtherTerm};
    return {.outcome = CommandOutcome::kExecuted,
            .command = Add(entry.index, envelope->command),
            .new_request = id.empty() ? nullptr : table_.Add(id, entry.index, envelope->remembered_requests)};
  }

  size_t Add(Index index, std::string_view data) {
    commands_.push_back({index, data});
    return commands_.size() - 1;
  }

  void RememberResults() {
    table_.BeginResults();
    for (Step& step : plans_) {
      if (step.new_request) table_.SetResult(*step.new_request, commands_[*step.command].result);
      // Only the results before a retry may displace the one that it asks for, because other nodes end their batch
      // here.
      if (step.earlier)
        step.outcome = table_.KeepsResult(*step.earlier) ? CommandOutcome::kExecuted : CommandOutcome::kResultDropped;
    }
  }

  RequestTable& table_;
  // A state machine in memory gets batches of one entry, which thus need no allocation.
  absl::InlinedVector<Command, 1> commands_;
  absl::InlinedVector<Step, 1> plans_;  // one for each entry
  Records more_records_;
  bool has_shown_records_ = false;
};

// Adds to an error of Apply which commands may have caused it.
absl::Status WithIndexes(const absl::Status& error, std::span<const Batch::Command> commands) {
  if (commands.empty()) return error;
  const Index first = commands.front().index, last = commands.back().index;
  const std::string which = first == last ? absl::StrCat("command at index ", first.value)
                                          : absl::StrCat("commands at indexes ", first.value, " to ", last.value);
  absl::Status described(error.code(), absl::StrCat(error.message(), " (the ", which, ")"));
  error.ForEachPayload([&](absl::string_view type, const absl::Cord& payload) { described.SetPayload(type, payload); });
  return described;
}

class FailedExporter : public StateExporter {
 public:
  explicit FailedExporter(absl::Status why) : why_(std::move(why)) {}
  bool Read(size_t, std::string&) override { return false; }
  absl::Status Verify() const override { return why_; }

 private:
  const absl::Status why_;
};

template <class Machine>
class BaseAdapter : public Adapter {
 public:
  BaseAdapter(std::shared_ptr<Machine> machine, std::string application)
      : machine_(std::move(machine)), application_(std::move(application)) {}

  StateMachine& inner() const override { return *machine_; }
  Traits traits() const override { return {.verifies_state = false, .has_request_ids = true}; }
  bool Understands(std::string_view command) const override { return !IsBrokenEnvelope(command); }
  Format format() const override { return {.name = application_, .version = 1}; }
  std::string Apply(const Entry& entry) override {
    std::string response;
    const absl::Status status = ApplyBatch({&entry, 1}, {&response, 1});
    return status.ok() ? response : status.ToString();
  }
  absl::StatusOr<std::optional<std::string>> Tick(Duration elapsed) const override {
    std::optional<std::string> command;
    if (absl::Status status = CallUserCode("Tick", [&] { command = machine_->Tick(elapsed); }); !status.ok())
      return status;
    return command;
  }

 protected:
  // A restore continues at a much higher index. The old cluster may have executed requests in between.
  bool NoticeRestore(std::span<const Entry> entries) {
    const bool restored = entries.front().index > applied_.index + 1;
    if (restored) table_.ForgetThrough(entries.front().index);
    applied_ = entries.back().position();
    return restored;
  }

  const std::shared_ptr<Machine> machine_;
  const std::string application_;
  RequestTable table_;
  LogPosition applied_;
};

// ---- In memory -----------------------------------------------------------------------------------------------------

// snapshot = count:4 (key_size:4 key value_size:4 value)* state
class MemoryAdapter final : public BaseAdapter<MemoryStateMachine> {
 public:
  using BaseAdapter::BaseAdapter;

  absl::Status ApplyBatch(std::span<const Entry> entries, std::span<std::string> responses) override {
    NoticeRestore(entries);
    PlannedBatch batch(entries, table_);
    absl::Status status = CallUserCode("Apply", [&] {
      for (Batch::Command& command : batch.commands()) command.result = machine_->Apply(command.data);
    });
    if (!status.ok()) return WithIndexes(status, batch.commands());
    batch.Respond(responses);
    return status;
  }

  std::unique_ptr<StateExporter> Save() override {
    const Records records = table_.ToRecords();
    std::string snapshot;
    PutBigEndian(snapshot, static_cast<uint32_t>(records.size()));
    for (const auto& [key, value] : records) {
      PutString(snapshot, key);
      PutString(snapshot, value);
    }
    const absl::Status status = CallUserCode("Save", [&] { snapshot += machine_->Save(); });
    if (!status.ok()) return std::make_unique<FailedExporter>(status);
    return NewStringStateExporter(std::move(snapshot));
  }

  std::unique_ptr<StateImporter> Load(uint32_t, Index at) override {
    return NewStringStateImporter([this, at](const std::string& snapshot) {
      std::string_view rest = snapshot;
      std::optional<Records> records = TakeRecords(rest);
      if (!records) return absl::DataLossError("the records in the snapshot are incomplete");
      absl::StatusOr<RequestTable> table = RequestTable::FromRecords(*std::move(records));
      if (!table.ok()) return table.status();
      table_ = *std::move(table);
      applied_.index = at;
      return CallUserCode("Load", [&] { machine_->Load(rest); });
    });
  }

 private:
  static std::optional<uint32_t> TakeNumber(std::string_view& rest) {
    if (rest.size() < sizeof(uint32_t)) return std::nullopt;
    return GetBigEndian<uint32_t>(std::exchange(rest, rest.substr(sizeof(uint32_t))), 0);
  }
  static std::optional<std::string> TakeString(std::string_view& rest) {
    const std::optional<uint32_t> size = TakeNumber(rest);
    if (!size || *size > rest.size()) return std::nullopt;
    return std::string(std::exchange(rest, rest.substr(*size)).substr(0, *size));
  }
  static std::optional<Records> TakeRecords(std::string_view& rest) {
    const std::optional<uint32_t> count = TakeNumber(rest);
    if (!count) return std::nullopt;
    Records records;
    for (uint32_t i = 0; i < *count; ++i) {
      std::optional<std::string> key = TakeString(rest);
      std::optional<std::string> value = TakeString(rest);
      if (!key || !value) return std::nullopt;
      records.emplace(*std::move(key), *std::move(value));
    }
    return records;
  }
};

// ---- On disk -------------------------------------------------------------------------------------------------------

// The records of a DiskStateMachine, besides those of its RequestTable.
constexpr char kIndexKey[] = "index";
constexpr char kTermKey[] = "term";
constexpr char kClusterKey[] = "cluster";
// The file that collects a snapshot until it is complete.
constexpr char kIncomingFile[] = "raftly-incoming";

// An export changes nothing, so its error fails only that export, unless the application has found corrupt data.
template <class Function>
absl::Status CallExport(const char* name, Function function) {
  absl::Status returned;
  const absl::Status status = CallUserCode(name, [&] { return returned = function(); });
  return status.ok() || absl::IsDataLoss(returned) ? status : absl::UnavailableError(status.message());
}

// A snapshot holds only what the application exports, because the records are a part of its state.
class DiskAdapter final : public BaseAdapter<DiskStateMachine> {
 public:
  using BaseAdapter::BaseAdapter;

  absl::Status Open(const std::shared_ptr<Storage>& storage) override {
    storage_ = storage;
    if (absl::Status status = storage_->Remove(kIncomingFile); !status.ok()) return status;
    return CallUserCode("Open", [&] { return Adopt(machine_->Open(storage_)); });
  }
  std::optional<Stored> stored() const override { return Stored{applied_, cluster_id_}; }

  absl::Status ApplyBatch(std::span<const Entry> entries, std::span<std::string> responses) override {
    if (NoticeRestore(entries)) cluster_id_.clear();
    PlannedBatch batch(entries, table_);
    batch.AddRecord(kIndexKey, absl::StrCat(applied_.index.value));
    batch.AddRecord(kTermKey, absl::StrCat(applied_.term.value));
    for (const Entry& entry : entries) {
      if (!cluster_id_.empty()) break;
      cluster_id_ = DecodeClusterId(entry).value_or("");
      if (!cluster_id_.empty()) batch.AddRecord(kClusterKey, cluster_id_);
    }
    is_synced_ = false;
    if (absl::Status status = CallUserCode("Apply", [&] { return machine_->Apply(batch); }); !status.ok())
      return WithIndexes(status, batch.commands());
    if (!batch.RecordsAreComplete())
      return UserCodeError("Apply must store Batch::ChangedRecords(), after it has set all results");
    batch.Respond(responses);
    return absl::OkStatus();
  }

  absl::Status Sync() override {
    CancelExport();
    absl::Status status = is_synced_ ? absl::OkStatus() : CallUserCode("Sync", [&] { return machine_->Sync(); });
    is_synced_ = status.ok();
    return status;
  }

  std::unique_ptr<StateExporter> Save() override {
    const auto read = std::make_shared<DiskStateMachine::Exporter>();
    absl::Status status = Sync();
    if (!status.ok()) return std::make_unique<FailedExporter>(status);
    status = CallExport("Save", [&] {
      absl::StatusOr<DiskStateMachine::Exporter> exporter = machine_->Save();
      if (!exporter.ok()) return exporter.status();
      *read = *std::move(exporter);
      return *read ? absl::OkStatus() : absl::InternalError("it returned no exporter");
    });
    if (!status.ok()) return std::make_unique<FailedExporter>(status);
    export_ = read;
    return std::make_unique<Exporter>(read);
  }

  std::unique_ptr<StateImporter> Load(uint32_t, Index at) override { return std::make_unique<Importer>(*this, at); }

 private:
  class Exporter : public StateExporter {
   public:
    explicit Exporter(std::shared_ptr<DiskStateMachine::Exporter> read) : read_(std::move(read)) {}

    bool Read(size_t bytes, std::string& out) override {
      if (!*read_) status_ = absl::AbortedError("the state has been replaced meanwhile");
      if (!status_.ok()) return false;
      absl::StatusOr<bool> more;
      status_ = CallExport("the exporter of Save", [&] { return (more = (*read_)(bytes, out)).status(); });
      return status_.ok() && *more;
    }
    absl::Status Verify() const override { return status_; }

   private:
    const std::shared_ptr<DiskStateMachine::Exporter> read_;  // The function is null after CancelExport.
    absl::Status status_;
  };

  // All importers share one file, which belongs to the newest of them.
  class Importer : public StateImporter {
   public:
    Importer(DiskAdapter& owner, Index at) : owner_(owner), at_(at), status_(storage().Truncate(kIncomingFile, 0)) {
      owner_.importer_ = this;
    }
    ~Importer() override {
      // If the removal fails, the next start repeats it.
      if (owner_.importer_ == this) storage().Remove(kIncomingFile).IgnoreError();
    }

    absl::Status Write(std::string_view bytes) override {
      if (status_.ok()) status_ = storage().Write(kIncomingFile, size_, bytes);
      size_ += bytes.size();
      return status_;
    }
    absl::Status Finish() override {
      if (status_.ok()) status_ = storage().Sync(kIncomingFile);
      return status_.ok() ? owner_.LoadIncomingFile(at_) : status_;
    }

   private:
    Storage& storage() { return *owner_.storage_; }

    DiskAdapter& owner_;
    const Index at_;
    absl::Status status_;
    uint64_t size_ = 0;
  };

  void CancelExport() {
    if (const auto read = export_.lock()) *read = nullptr;
  }

  absl::Status LoadIncomingFile(Index at) {
    CancelExport();
    absl::Status status = CallUserCode("Load", [&] { return Adopt(machine_->Load(kIncomingFile)); });
    is_synced_ = status.ok();
    if (!status.ok() || applied_.index == at) return status;
    return UserCodeError(absl::StrCat("Load returned the records of index ", applied_.index.value,
                                      " for the snapshot of index ", at.value,
                                      "; an exporter must show the state as it was when Save was called"));
  }

  absl::Status Adopt(absl::StatusOr<Records> records) {
    if (!records.ok()) return records.status();
    const bool is_new = records->empty();
    const std::optional<uint64_t> index = is_new ? 0 : ParseNumber<uint64_t>((*records)[kIndexKey]);
    const std::optional<uint64_t> term = is_new ? 0 : ParseNumber<uint64_t>((*records)[kTermKey]);
    if (!index || !term) return absl::DataLossError("its records lack a position in the log");
    const std::string cluster_id = (*records)[kClusterKey];
    absl::StatusOr<RequestTable> table = RequestTable::FromRecords(*std::move(records));
    if (!table.ok()) return table.status();
    table_ = *std::move(table);
    applied_ = {Term{*term}, Index{*index}};
    cluster_id_ = cluster_id;
    return absl::OkStatus();
  }

  std::shared_ptr<Storage> storage_;
  std::string cluster_id_;
  bool is_synced_ = false;  // The previous process may have left unsynced writes.
  std::weak_ptr<DiskStateMachine::Exporter> export_;
  const Importer* importer_ = nullptr;
};

}  // namespace

std::unique_ptr<Adapter> Adapt(const std::shared_ptr<StateMachine>& machine, std::string application) {
  if (IsOnDisk(*machine))
    return std::make_unique<DiskAdapter>(std::static_pointer_cast<DiskStateMachine>(machine), std::move(application));
  return std::make_unique<MemoryAdapter>(std::static_pointer_cast<MemoryStateMachine>(machine), std::move(application));
}

}  // namespace raftly
