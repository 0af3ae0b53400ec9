#include "server/kv/store/kv_store.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/container/btree_set.h"
#include "absl/strings/str_cat.h"
#include "server/kv/store/idempotency_table.h"
#include "server/kv/store/kv_state.h"
#include "server/kv/store/lease_table.h"
#include "server/kv/store/state_map.h"

namespace raftly {
namespace {

// Approximate limit on the expired items that one tick deletes, because a slow tick would delay writes. A tick is a log
// entry that advances the store's clock. The limit applies separately to keys with a time to live, to idempotency
// records, and to leases, including their keys. Later ticks delete the rest.
constexpr size_t kExpiriesPerTick = 10'000;
// Each write that adds an idempotency record deletes up to this many expired ones, so expiry keeps up with any load.
constexpr size_t kExpiriesPerWrite = 2;
constexpr size_t kDeadlineBytes = 32;  // estimate of the additional memory for a key with a time to live

bool IsSafeToRepeat(const Command& command) {
  return command.op == Command::Op::kKeepAlive ||
         (command.op == Command::Op::kTransaction && IsReadOnly(command.transaction));
}

}  // namespace

// Everything that a snapshot contains.
struct KvStore::State {
  struct Clock {
    static constexpr ItemType kType = ItemType::kClock;
    static constexpr size_t kOverheadBytes = 0;
    static constexpr uint8_t kId = 0;
    static auto Fields(auto& self, auto visit) { return visit(self.now_ms, self.limits.keys, self.limits.ttl_ms); }

    uint64_t now_ms = 0;
    IdempotencyLimits limits;
  };

  explicit State(EarlyDrops& early_drops) : idempotency(early_drops) {}

  Clock clock() const {
    const Clock* const found = last_tick.Find(Clock::kId);
    return found != nullptr ? *found : Clock();
  }
  bool Load(ItemDecoder& item) {
    if (item.type() == ItemType::kClock) return last_tick.Load(item);
    if (item.type() == ItemType::kLease) return leases.Load(item);
    if (item.type() != ItemType::kKey) return idempotency.Load(item);
    if (!keys.Load(item)) return false;
    const auto& [key, value] = *keys.sorted().rbegin();
    if (value.get().expires_ms > kMaxDeadlineMs) return false;
    if (value.get().expires_ms != 0) deadlines.emplace(value.get().expires_ms, key);
    const LeaseId lease = value.get().lease;
    if (!lease) return true;
    leases.Move(std::string(key), LeaseId{}, lease);
    return leases.Find(lease, LeaseOwner{}) != nullptr;
  }
  // Like StateMap::Exchange, but also updates the key's lease and deadline.
  void ExchangeKey(const std::string& key, std::optional<VersionedValue>& value) {
    const LeaseId lease = value ? value->lease : LeaseId{};
    const uint64_t expires_ms = value ? value->expires_ms : 0;
    if (const VersionedValue* old = deadlines.empty() ? nullptr : keys.Find(key))
      deadlines.erase({old->expires_ms, key});
    keys.Exchange(key, value);
    if (expires_ms != 0) deadlines.emplace(expires_ms, keys.sorted().find(key)->first);
    leases.Move(key, value ? value->lease : LeaseId{}, lease);
  }

  // The replicated clock. Holds one item, or none until a log entry first advances the clock.
  StateMap<uint8_t, Clock> last_tick;
  LeaseTable leases;
  StateMap<std::string, VersionedValue, HashStorage<VersionedValue>> keys;
  // The keys that have a time to live, in the order of their expiry. The views refer to `keys`.
  absl::btree_set<std::pair<uint64_t, std::string_view>> deadlines;
  IdempotencyTable idempotency;
};

// ---- Snapshots -----------------------------------------------------------------------------------------------------

// Serializes the store as it was when the reader was created.
class KvStore::Reader : public StateExporter {
 public:
  explicit Reader(KvStore& store) : store_(store), state_(store.state_), expected_(store.digest()) {
    parts_.push_back(state_->last_tick.Save());
    parts_.push_back(state_->leases.Save());
    parts_.push_back(state_->keys.Save());
    if (store.table_in_snapshots_) state_->idempotency.Save(parts_);
  }

  bool Read(size_t bytes, std::string& out) override {
    const size_t begin = out.size(), enough = begin + bytes;
    while (!parts_.empty() && !parts_.front()->Read(enough - std::min(enough, out.size()), out)) {
      parts_.erase(parts_.begin());
    }
    hasher_.Feed(std::string_view(out).substr(begin));
    return !parts_.empty();
  }

  absl::Status Verify() const override {
    // Detect corruption: the exported bytes must have the same hash as the store's state. Skip the check if the store
    // is configured to leave its idempotency records out of snapshots, because the hashes would then differ anyway.
    if (hasher_.digest() == expected_.hash || !store_.table_in_snapshots_) return absl::OkStatus();
    if (state_ != store_.state_) return absl::AbortedError("the state was corrupt, and a snapshot has replaced it");
    store_.corrupt_ = true;
    return absl::DataLossError(
        absl::StrCat("the state at index ", expected_.applied.value, " does not match its digest"));
  }

 private:
  KvStore& store_;
  const std::shared_ptr<State> state_;  // stays alive even if the store loads another state
  const Digest expected_;
  KvStateHasher hasher_;
  std::vector<std::unique_ptr<StateExporter>> parts_;
};

// Loads a snapshot. Collects the new state separately and then replaces the old one in one step, so that clients see
// either the old or the new state.
class KvStore::Writer : public StateImporter {
 public:
  Writer(KvStore& store, Index at) : store_(store), at_(at), state_(std::make_shared<State>(store.early_drops_)) {}

  // Leaves errors to Finish(). Until then, an invalid item may just be part of a corrupt file.
  absl::Status Write(std::string_view bytes) override {
    while (const auto encoded = invalid_ ? std::nullopt : items_.Next(bytes)) {
      ItemDecoder item(*encoded);
      if (!state_->Load(item)) invalid_ = item.type();
    }
    return absl::OkStatus();
  }

  absl::Status Finish() override {
    if (invalid_ || items_.in_item()) {
      return absl::UnimplementedError(absl::StrCat(
          "the snapshot of index ", at_.value, " is intact, but this version cannot read it: ",
          invalid_ ? absl::StrCat("an item of type ", static_cast<int>(*invalid_), " is invalid or out of order")
                   : "it ends in the middle of an item",
          "; see docs/operations/upgrade.md"));
    }
    store_.Replace(std::move(state_), at_);
    return absl::OkStatus();
  }

 private:
  KvStore& store_;
  const Index at_;
  ItemSplitter items_;
  std::optional<ItemType> invalid_;  // the type of the first invalid item
  std::shared_ptr<State> state_;
};

RawStateMachine::Format KvStore::format() const { return {std::string(kKvFormatName), kKvFormatVersion}; }

std::unique_ptr<StateExporter> KvStore::Save() { return std::make_unique<Reader>(*this); }

std::unique_ptr<StateImporter> KvStore::Load(uint32_t, Index at) { return std::make_unique<Writer>(*this, at); }

void KvStore::Replace(std::shared_ptr<State> state, Index applied) {
  {
    MutexLock lock(mutex_);
    state_.swap(state);
    OnDeadlinesSet(applied);
    Publish(applied);
  }
  corrupt_ = false;
  changes_.Reset(applied);
}

// ---- Commands ------------------------------------------------------------------------------------------------------

KvStore::KvStore(const Protections& protections, size_t change_bytes)
    : changes_(change_bytes),
      deduplication_(protections.deduplication),
      table_in_snapshots_(protections.idempotency_table_in_snapshots),
      reject_late_requests_(protections.reject_late_requests),
      limit_ticks_(protections.limit_clock_ticks),
      state_(std::make_shared<State>(early_drops_)) {}
KvStore::~KvStore() = default;

std::string KvStore::Apply(const Entry& entry) {
  const WriteOutcome outcome =
      ApplyCommand(entry.type == EntryType::kNormal ? DecodeCommand(entry.data.view()) : Command(), entry.index);
  return outcome == WriteOutcome{.version = entry.index} ? std::string() : EncodeOutcome(outcome);
}

WriteOutcome KvStore::ApplyCommand(Command command, Index at) {
  Effects effects;
  WriteOutcome outcome = command.idempotency_key.empty() || !deduplication_ ? Execute(command, at, effects)
                                                                            : ExecuteOnce(command, at, effects);
  Commit(effects, at, command.op == Command::Op::kClock);
  return outcome;
}

WriteOutcome KvStore::ExecuteOnce(Command& command, Index at, Effects& effects) {
  const IdempotentRequest request = IdempotentRequest::Of(command);
  const std::optional<Index> seen = command.idempotency_index;
  if (auto first = state_->idempotency.Find(request)) {
    if (seen) state_->idempotency.Renew(request, *seen, at);
    return *std::move(first);
  }
  if (IsSafeToRepeat(command)) return Execute(command, at, effects);
  if (seen && reject_late_requests_ && !state_->idempotency.IsCertainlyNew(*seen, at)) {
    return {WriteOutcome::Kind::kTooLate, {}};
  }
  WriteOutcome outcome = Execute(command, at, effects);
  WriteOutcome::Kind without_value = outcome.kind;
  if (outcome.kind == WriteOutcome::Kind::kDone && !outcome.value.empty()) {
    without_value = effects.took_else ? WriteOutcome::Kind::kElseValueDropped : WriteOutcome::Kind::kValueDropped;
  }
  state_->idempotency.Insert(request, at, outcome, without_value);
  const State::Clock clock = state_->clock();
  state_->idempotency.Expire(clock.now_ms, clock.limits, kExpiriesPerWrite);
  return outcome;
}

WriteOutcome KvStore::Execute(Command& command, Index at, Effects& effects) {
  switch (command.op) {
    case Command::Op::kPut:
    case Command::Op::kDelete:
    case Command::Op::kAdd:
    case Command::Op::kAppend:
    case Command::Op::kTransaction:
      return WriteKeys(command, at, effects);
    case Command::Op::kGrant:
    case Command::Op::kKeepAlive:
    case Command::Op::kRevoke:
      return ChangeLease(command, at, effects);
    case Command::Op::kClock:
      AdvanceClock(command.tick, effects);
      DeleteOverdueKeys(effects);
      break;
    case Command::Op::kNoOp:
      break;
  }
  return {.version = at};
}

WriteOutcome KvStore::WriteKeys(Command& command, Index at, Effects& effects) const {
  const auto may_attach = [&](LeaseId id) {
    const LeaseTable::Lease* const lease = state_->leases.Find(id, command.owner);
    return lease != nullptr && lease->owner == command.owner;
  };
  const auto find = [this](std::string_view key) { return state_->keys.Find(key); };
  WriteOutcome outcome = EvaluateWrite(command, at, {find, may_attach, state_->clock().now_ms}, effects);
  if (FitsIntoLeases(effects.keys)) return outcome;
  effects.keys.clear();
  return {WriteOutcome::Kind::kLeaseFull, {}};
}

bool KvStore::FitsIntoLeases(const Changes& changes) const {
  if (state_->leases.size() == 0) return true;
  std::map<LeaseId, size_t> counts;
  const auto count = [&](LeaseId id) -> size_t& {
    return counts.try_emplace(id, state_->leases.KeysOf(id).size()).first->second;
  };
  for (const auto& [key, value] : changes) {
    const VersionedValue* const old = state_->keys.Find(key);
    if (old != nullptr && old->lease) --count(old->lease);
    if (value && value->lease) ++count(value->lease);
  }
  return std::all_of(counts.begin(), counts.end(), [](const auto& one) { return one.second <= kMaxKeysPerLease; });
}

WriteOutcome KvStore::ChangeLease(const Command& command, Index at, Effects& effects) {
  MutexLock lock(mutex_);
  LeaseTable& leases = state_->leases;
  if (command.op == Command::Op::kGrant) {
    if (leases.CountOf(command.owner) >= kMaxLeasesPerOwner) return {WriteOutcome::Kind::kTooManyLeases, {}};
    leases.Set(LeaseId{at.value}, LeaseTable::Lease{command.owner, command.ttl_ms});
    return {.version = at};
  }
  const LeaseTable::Lease* const lease = leases.Find(command.lease, command.owner);
  if (lease == nullptr) return {WriteOutcome::Kind::kNoSuchLease, {}};
  if (command.op == Command::Op::kRevoke) {
    effects.ended_leases.push_back(command.lease);
    return {.version = at};
  }
  const LeaseTable::Lease renewed{lease->owner, lease->ttl_ms};
  leases.Set(command.lease, renewed);
  return {.version = at, .value = LeaseJson(command.lease, renewed.ttl_ms)};
}

void KvStore::AdvanceClock(const ClockTick& tick, Effects& effects) {
  // Ignore a tick if the clock has moved since the leader measured it. Otherwise two ticks that measured the same
  // period would both be counted.
  if (tick.from_ms != state_->clock().now_ms || tick.by_ms == 0) return;
  const uint64_t max_ms = limit_ticks_ && !state_->deadlines.empty() ? kMaxExpiryTickMs : kMaxTickMs;
  const uint64_t now_ms = tick.from_ms + std::min(tick.by_ms, max_ms);
  state_->last_tick.Set(State::Clock::kId, State::Clock{now_ms, tick.limits});
  state_->idempotency.OnTick(now_ms);
  state_->idempotency.Expire(now_ms, tick.limits, kExpiriesPerTick);
  MutexLock lock(mutex_);
  state_->leases.OnTick(now_ms);
  effects.ended_leases = state_->leases.Expired(now_ms, kExpiriesPerTick);
  stats_.expired_leases += effects.ended_leases.size();
}

void KvStore::DeleteOverdueKeys(Effects& effects) const {
  const uint64_t now_ms = state_->clock().now_ms;
  for (const auto& [expires_ms, key] : state_->deadlines) {
    if (expires_ms > now_ms || effects.keys.size() == kExpiriesPerTick) break;
    effects.keys.emplace(key, std::nullopt);
  }
}

// Makes all effects of a log entry visible at once. Slow work stays outside the lock, so that it does not block reads:
// new values are hashed before locking, and old values are left in `effects` for the caller to free.
void KvStore::Commit(Effects& effects, Index at, bool is_tick) {
  for (const LeaseId id : effects.ended_leases) {
    for (const std::string& key : state_->leases.KeysOf(id)) effects.keys.emplace(key, std::nullopt);
  }
  std::vector<Change> seen;
  bool sets_deadlines = is_tick;
  for (const auto& [key, value] : effects.keys) {
    sets_deadlines = sets_deadlines || (value && value->expires_ms != 0);
    state_->keys.Prepare(key, value);
    // Deleting a key that does not exist changes nothing, so watchers are not notified.
    if (!value && state_->keys.Find(key) == nullptr) continue;
    seen.push_back(value ? Change{key, value->value, value->lease, value->expires_ms} : Change{key});
  }
  {
    MutexLock lock(mutex_);
    for (auto& [key, value] : effects.keys) state_->ExchangeKey(key, value);
    for (const LeaseId id : effects.ended_leases) state_->leases.Set(id, std::nullopt);
    if (sets_deadlines) OnDeadlinesSet(at);
    Publish(at);
  }
  // Notify watchers only after the change, so that a watcher that reads the key finds the new value.
  changes_.Append(at, seen, state_->clock().now_ms);
}

void KvStore::OnDeadlinesSet(Index at) {
  stats_.deadlines_set_at = at.value;
  changes_.CountDown(counted_down_ms_ = 0);
}

void KvStore::Publish(Index applied) {
  const StateTotals totals =
      state_->last_tick.totals() + state_->leases.totals() + state_->keys.totals() + state_->idempotency.totals();
  digest_ = {applied, totals.digest};
  stats_.stored_bytes = totals.bytes + state_->deadlines.size() * kDeadlineBytes;
  memory_bytes_ = stats_.stored_bytes;
  stats_.clock_ms = state_->clock().now_ms;
  stats_.leases = state_->leases.size();
  stats_.expiring_keys = state_->deadlines.size();
  stats_.has_overdue_keys = stats_.expiring_keys > 0 && state_->deadlines.begin()->first <= stats_.clock_ms;
  stats_.idempotency_records = state_->idempotency.size();
  stats_.early_drops = early_drops_;
}

// ---- Reads ---------------------------------------------------------------------------------------------------------

std::optional<VersionedValue> KvStore::Find(std::string_view key) const {
  MutexLock lock(mutex_);
  const VersionedValue* const found = state_->keys.Find(key);
  return found != nullptr ? std::optional(*found) : std::nullopt;
}

std::optional<uint64_t> KvStore::RemainingMs(const VersionedValue& found) const {
  if (found.expires_ms == 0) return std::nullopt;
  MutexLock lock(mutex_);
  return RemainingMsAt(stats_.clock_ms + counted_down_ms_, found.expires_ms);
}

void KvStore::CountDown(uint64_t since, uint64_t ms) {
  MutexLock lock(mutex_);
  if (since == stats_.deadlines_set_at) changes_.CountDown(counted_down_ms_ = ms);
}

Transaction KvStore::DeletionOfKeysDueIn(uint64_t since, uint64_t ms) const {
  Transaction deletion;
  MutexLock lock(mutex_);
  if (since != stats_.deadlines_set_at) return deletion;
  for (const auto& [expires_ms, key] : state_->deadlines) {
    if (expires_ms > stats_.clock_ms + ms || deletion.then.size() == kMaxSteps) break;
    deletion.checks.push_back({std::string(key), state_->keys.Find(key)->version.value});
    deletion.then.push_back({Transaction::Step::Op::kDelete, std::string(key)});
  }
  return deletion;
}

std::optional<Bytes> KvStore::Get(std::string_view key) const {
  const auto found = Find(key);
  return found ? std::optional(found->value) : std::nullopt;
}

KvStore::Page KvStore::List(std::string_view prefix, std::string_view after, size_t limit, size_t bytes) const {
  Page page;
  size_t taken = 0;
  MutexLock lock(mutex_);
  page.applied = digest_.applied;
  const auto& sorted = state_->keys.sorted();
  auto next = after < prefix ? sorted.lower_bound(prefix) : sorted.upper_bound(after);
  for (; next != sorted.end() && next->first.substr(0, prefix.size()) == prefix; ++next) {
    if (page.keys.size() == limit || taken >= bytes) {
      page.next = page.keys.back().key;
      break;
    }
    const VersionedValue& found = next->second.get();
    taken += next->first.size() + found.value.size();
    page.keys.push_back(
        {std::string(next->first), found, RemainingMsAt(stats_.clock_ms + counted_down_ms_, found.expires_ms)});
  }
  return page;
}

KvStore::Page KvStore::FindKeysOf(const Transaction& transaction) const {
  Page page;
  MutexLock lock(mutex_);
  page.applied = digest_.applied;
  const auto add = [&page, &keys = state_->keys](const auto& items) {
    for (const auto& item : items) {
      if (const VersionedValue* const found = keys.Find(std::string_view(item.key)))
        page.keys.push_back({item.key, *found});
    }
  };
  add(transaction.checks);
  add(transaction.then);
  add(transaction.otherwise);
  return page;
}

std::optional<LeaseInfo> KvStore::FindLease(LeaseId id, LeaseOwner caller) const {
  MutexLock lock(mutex_);
  const LeaseTable::Lease* const lease = state_->leases.Find(id, caller);
  if (lease == nullptr) return std::nullopt;
  const uint64_t left_ms = lease->expires_ms - std::min(lease->expires_ms, stats_.clock_ms);
  const LeaseTable::Keys& keys = state_->leases.KeysOf(id);
  return LeaseInfo{.ttl_ms = lease->ttl_ms,
                   .remaining_ms = lease->expires_ms == 0 ? lease->ttl_ms : std::min(left_ms, lease->ttl_ms),
                   .keys = {keys.begin(), keys.end()}};
}

bool KvStore::FreesSpace(std::string_view encoded) const {
  Command command = DecodeCommand(encoded);
  MutexLock lock(mutex_);
  if (command.op == Command::Op::kRevoke) return state_->leases.Find(command.lease, command.owner) != nullptr;
  if (command.op != Command::Op::kDelete && command.op != Command::Op::kTransaction) return false;
  Effects effects;
  WriteKeys(command, digest_.applied + 1, effects);
  return std::any_of(effects.keys.begin(), effects.keys.end(),
                     [this](const auto& change) { return !change.second && state_->keys.Find(change.first); });
}

size_t KvStore::size() const {
  MutexLock lock(mutex_);
  return state_->keys.size();
}

void KvStore::ForEach(absl::FunctionRef<void(std::string_view, const VersionedValue&)> visit) const {
  MutexLock lock(mutex_);
  for (const auto& [key, found] : state_->keys.sorted()) visit(key, found);
}

KvStats KvStore::stats() const {
  MutexLock lock(mutex_);
  KvStats stats = stats_;
  stats.most_leases_of_one_owner = state_->leases.HighestCount();
  return stats;
}

KvStore::Digest KvStore::digest() const {
  MutexLock lock(mutex_);
  return digest_;
}

}  // namespace raftly
