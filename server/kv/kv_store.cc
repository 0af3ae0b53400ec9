#include "server/kv/kv_store.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "server/kv/apply_command.h"
#include "server/kv/kv_state.h"

namespace raftly {
namespace {

// Returns the 64-bit FNV-1a hash of `bytes`, starting from `hash`. It is the same on every machine and in every build.
uint64_t Fnv(uint64_t hash, std::string_view bytes) {
  for (const char c : bytes) hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001b3ULL;
  return hash;
}

// The separator 0xFF does not occur in UTF-8. It ensures that ("a","bc") and ("ab","c") have different hashes.
uint64_t PairHash(std::string_view key, std::string_view value) {
  return Fnv(Fnv(Fnv(0xcbf29ce484222325ULL, key), "\xFF"), value);
}

}  // namespace

// ---- Snapshots -----------------------------------------------------------------------------------------------------

// Serializes the store for a snapshot, in key order. Writes may continue, but the output shows the store as it was when
// the reader was created. To make this possible, the store calls SaveOldValue() before it changes a key. Saved values
// are reference-counted, not copied.
class KvStore::Reader : public StateExporter {
 public:
  explicit Reader(KvStore& store) : store_(store), values_(store.values_), table_reader_(*store.idempotency_table_) {
    store_.readers_.push_back(this);
    has_table_ =
        store.table_in_snapshots_ && (store.idempotency_table_->size() > 0 || store.idempotency_table_->clock_ms() > 0);
  }
  ~Reader() override { std::erase(store_.readers_, this); }

  bool Read(size_t bytes, std::string& out) override {
    const size_t enough = out.size() + bytes;
    const auto end = values_->in_order.end();
    auto live = begun_ ? values_->in_order.upper_bound(cursor_) : values_->in_order.begin();
    auto old = old_values_.begin();
    while (out.size() < enough && (live != end || old != old_values_.end())) {
      if (old == old_values_.end() || (live != end && live->first < old->first)) {
        Emit(live->first, *live->second, out);
        ++live;
        continue;
      }
      if (live != end && live->first == old->first) ++live;
      if (old->second) Emit(old->first, *old->second, out);
      MoveTo(old->first);
      old = old_values_.erase(old);
    }
    if (live != end || old != old_values_.end()) return true;
    return has_table_ && ReadTable(bytes, out);
  }

  // Called before `key` changes. Saves its old value (nullopt for a new key) if the snapshot has yet to serialize it.
  void SaveOldValue(const std::string& key, const std::optional<Value>& current) {
    if (!begun_ || key > cursor_) old_values_.try_emplace(key, current);
  }

 private:
  bool ReadTable(size_t bytes, std::string& out) {
    if (!std::exchange(marked_, true)) AppendMark(out);
    return table_reader_.Read(bytes, out);
  }
  void Emit(std::string_view key, const Value& value, std::string& out) {
    AppendPair(out, key, value.value.view(), value.version);
    MoveTo(key);
  }
  void MoveTo(std::string_view key) {
    cursor_ = key;
    begun_ = true;
  }

  KvStore& store_;
  // The store's live map of keys and values. This pointer keeps the map alive even if the store switches to a new one.
  const std::shared_ptr<const Values> values_;
  // The original values of keys that have changed since the snapshot began. Each is kept until it has been serialized.
  // nullopt means that the key did not exist.
  absl::btree_map<std::string, std::optional<Value>> old_values_;
  IdempotencyTable::Reader table_reader_;
  bool has_table_ = false;
  bool marked_ = false;
  bool begun_ = false;
  std::string cursor_;  // serialization continues after this key
};

// Loads a snapshot. Collects the new state separately and then replaces the old one in one step, so that clients see
// either the old or the new state.
class KvStore::Writer : public StateImporter {
 public:
  Writer(KvStore& store, Index at) : store_(store), at_(at) {}

  absl::Status Write(std::string_view bytes) override {
    pairs_.Feed(bytes);
    while (auto pair = pairs_.Next()) {
      const bool in_order = values_->in_order.empty() || values_->in_order.rbegin()->first < pair->key;
      if (!in_order)
        return absl::DataLossError(absl::StrCat("the state's keys are out of order at \"", pair->key, "\""));
      values_->Put(std::move(pair->key), Value{std::move(pair->value), pair->version});
    }
    return absl::OkStatus();
  }

  absl::Status Finish() override {
    if (!pairs_.done()) return absl::DataLossError("the state ends in the middle of a pair");
    auto table = std::make_shared<IdempotencyTable>();
    if (pairs_.table_bytes()) {
      if (absl::Status status = IdempotencyTable::Load(*pairs_.table_bytes(), *table); !status.ok()) return status;
    }
    store_.Replace(std::move(values_), std::move(table), at_);
    return absl::OkStatus();
  }

 private:
  KvStore& store_;
  const Index at_;
  KvPairReader pairs_;
  std::shared_ptr<Values> values_ = std::make_shared<Values>();
};

StateMachine::Format KvStore::format() const { return {std::string(kKvFormatName), kKvFormatVersion}; }

std::unique_ptr<StateExporter> KvStore::Save() { return std::make_unique<Reader>(*this); }

std::unique_ptr<StateImporter> KvStore::Load(uint32_t, Index at) { return std::make_unique<Writer>(*this, at); }

void KvStore::Replace(std::shared_ptr<Values> values, std::shared_ptr<IdempotencyTable> table, Index applied) {
  // Unregister the readers that are serializing snapshots. They keep the old map, so later writes do not affect them.
  readers_.clear();
  {
    MutexLock lock(mutex_);
    values_.swap(values);
    idempotency_table_.swap(table);
    idempotency_table_size_ = idempotency_table_->size();
    applied_ = applied;
  }
  changes_.Reset(applied);
}

// ---- Commands ------------------------------------------------------------------------------------------------------

KvStore::KvStore(const Protections& protections, size_t change_bytes)
    : changes_(change_bytes),
      deduplication_(protections.deduplication),
      table_in_snapshots_(protections.idempotency_table_in_snapshots),
      values_(std::make_shared<Values>()),
      idempotency_table_(std::make_shared<IdempotencyTable>()) {}
KvStore::~KvStore() = default;

// Call this only on the executor that runs Apply(). Only that executor changes keys, so no lock is needed.
const VersionedValue* KvStore::FindCurrent(std::string_view key) const {
  const auto found = values_->by_key.find(key);
  return found == values_->by_key.end() ? nullptr : &found->second;
}

std::string KvStore::Apply(const Entry& entry) {
  Command command;
  if (entry.type == EntryType::kNormal) command = DecodeCommand(entry.data.view());
  if (command.op == Command::Op::kClock) {
    idempotency_table_->SetClock(command.now_ms, command.limits);
    idempotency_table_size_ = idempotency_table_->size();
  }
  if (command.idempotency_key.empty() || !deduplication_) return ApplyCommand(command, entry.index);
  const uint64_t request =
      Fnv(0xcbf29ce484222325ULL, WithoutIdempotencyKey(entry.data.view(), command.idempotency_key));
  if (const IdempotencyTable::Record* first = idempotency_table_->Find(command.idempotency_key)) {
    std::string answer = first->request == request
                             ? first->answer
                             : EncodeOutcome({.kind = WriteOutcome::Kind::kIdempotencyKeyReused, .version = {}});
    command.op = Command::Op::kNoOp;
    ApplyCommand(command, entry.index);
    return answer;
  }
  std::string idempotency_key = std::move(command.idempotency_key);
  std::string outcome = ApplyCommand(command, entry.index);
  // An empty outcome is short for "success, with this entry's index as the version". Store the full form, because a
  // retry has a different index but must return the same version.
  if (outcome.empty()) outcome = EncodeOutcome({.kind = WriteOutcome::Kind::kDone, .version = entry.index});
  idempotency_table_->Insert(std::move(idempotency_key), request, outcome);
  idempotency_table_size_ = idempotency_table_->size();
  return outcome;
}

std::string KvStore::ApplyCommand(Command& command, Index at) {
  if (command.op == Command::Op::kTransaction) return Transact(*command.transaction, at);
  const WriteOutcome evaluated = EvaluateCommand(command, FindCurrent(command.key));
  std::string outcome = EncodeResult(command, evaluated, at);
  const bool changes = command.op != Command::Op::kNoOp && command.op != Command::Op::kClock &&
                       evaluated.kind == WriteOutcome::Kind::kDone;
  std::optional<Value> value;
  // Reads must wait while the lock is held. So allocate the new value before locking, and free the old value after
  // unlocking.
  if (command.op != Command::Op::kDelete) value = Value{Bytes(std::move(command.value)), at};
  Change change;
  // Deleting a key that does not exist changes nothing, so watchers are not notified.
  const bool seen = changes && (value || FindCurrent(command.key) != nullptr);
  if (seen) change = {.key = command.key, .value = value ? std::optional(value->value) : std::nullopt};
  {
    MutexLock lock(mutex_);
    applied_ = at;
    if (changes) Set(std::move(command.key), value);
  }
  // Notify watchers only after the change, so that a watcher that reads the key finds the new value.
  changes_.Append(at, std::span(&change, seen ? 1 : 0));
  return outcome;
}

std::string KvStore::Transact(const Transaction& transaction, Index at) {
  Changes changes;
  std::string outcome = RunTransaction(
      transaction, at, [this](std::string_view key) { return FindCurrent(key); }, changes);
  std::vector<Change> seen;
  for (const auto& [key, value] : changes) {
    if (value || FindCurrent(key) != nullptr) {
      seen.push_back({.key = key, .value = value ? std::optional(value->value) : std::nullopt});
    }
  }
  {
    MutexLock lock(mutex_);
    applied_ = at;
    for (auto& [key, value] : changes) Set(key, value);
  }
  changes_.Append(at, seen);
  return outcome;
}

// Sets the value of a key, or deletes the key if `value` is nullopt. On return, `value` contains the old value.
void KvStore::Set(std::string key, std::optional<Value>& value) {
  const auto found = values_->by_key.find(key);
  const bool known = found != values_->by_key.end();
  for (Reader* reader : readers_) reader->SaveOldValue(key, known ? std::optional(found->second) : std::nullopt);
  if (known && value) {
    std::swap(found->second, *value);
  } else if (known) {
    value = std::move(found->second);
    values_->in_order.erase(found->first);
    values_->by_key.erase(found);
  } else if (value) {
    values_->Put(std::move(key), *std::exchange(value, std::nullopt));
  }
}

// Adds a key, which must not exist yet.
void KvStore::Values::Put(std::string key, Value value) {
  const auto pair = by_key.emplace(std::move(key), std::move(value)).first;
  in_order.emplace(pair->first, &pair->second);
}

std::optional<VersionedValue> KvStore::Find(std::string_view key) const {
  MutexLock lock(mutex_);
  const auto found = values_->by_key.find(key);
  if (found == values_->by_key.end()) return std::nullopt;
  return found->second;
}

std::optional<Bytes> KvStore::Get(std::string_view key) const {
  const auto found = Find(key);
  return found ? std::optional(found->value) : std::nullopt;
}

KvStore::Page KvStore::List(std::string_view prefix, std::string_view after, size_t limit, size_t bytes) const {
  Page page;
  size_t taken = 0;
  MutexLock lock(mutex_);
  page.applied = applied_;
  auto next = after < prefix ? values_->in_order.lower_bound(prefix) : values_->in_order.upper_bound(after);
  for (; next != values_->in_order.end() && next->first.substr(0, prefix.size()) == prefix; ++next) {
    if (page.keys.size() == limit || taken >= bytes) {
      page.next = page.keys.back().key;
      break;
    }
    taken += next->first.size() + next->second->value.size();
    page.keys.push_back({std::string(next->first), *next->second});
  }
  return page;
}

size_t KvStore::size() const {
  MutexLock lock(mutex_);
  return values_->by_key.size();
}

void KvStore::ForEach(absl::FunctionRef<void(std::string_view, const VersionedValue&)> visit) const {
  MutexLock lock(mutex_);
  for (const auto& [key, found] : values_->in_order) visit(key, *found);
}

KvStore::Digest KvStore::digest() const {
  MutexLock lock(mutex_);
  Digest digest{.applied = applied_};
  // The digest contains the sum of all hashes, so the order of the keys does not matter.
  for (const auto& [key, value] : values_->by_key) digest.hash += PairHash(key, value.value.view());
  return digest;
}

}  // namespace raftly
