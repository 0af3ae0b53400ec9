#include "server/kv/store/idempotency_table.h"

#include <algorithm>
#include <string>
#include <utility>

namespace raftly {

IdempotentRequest IdempotentRequest::Of(const Command& command) {
  Fingerprint key = FingerprintOf(command.idempotency_key);
  key[0] ^= command.owner.value;
  return {key, command.fingerprint};
}

std::optional<WriteOutcome> IdempotencyTable::Find(const IdempotentRequest& request) const {
  using Kind = WriteOutcome::Kind;
  const auto at = by_key_.find(request.key);
  const Record* const record = at == by_key_.end() ? nullptr : records_.Find(at->second);
  if (record == nullptr) return std::nullopt;
  if (record->request.command != request.command) return WriteOutcome{Kind::kIdempotencyKeyReused, {}};
  const Value* const value = values_.Find(at->second);
  if (value == nullptr) return WriteOutcome{static_cast<Kind>(record->kind_without_value), record->version};
  return WriteOutcome{static_cast<Kind>(record->kind), record->version, std::string(value->bytes.view())};
}

void IdempotencyTable::Insert(const IdempotentRequest& request, Index at, const WriteOutcome& outcome,
                              WriteOutcome::Kind without_value) {
  records_.Set(
      at, Record{request, outcome.version, static_cast<uint8_t>(outcome.kind), static_cast<uint8_t>(without_value)});
  by_key_[request.key] = at;
  if (!outcome.value.empty()) values_.Set(at, Value{Bytes(outcome.value)});
  for (; values_.totals().bytes > kMaxStoredValueBytes; ++early_drops_.values) {
    values_.Set(values_.sorted().begin()->first, std::nullopt);
  }
}

void IdempotencyTable::Renew(const IdempotentRequest& request, Index seen, Index at) {
  Index& place = by_key_.at(request.key);
  const Record record = *records_.Find(place);
  if (seen < place || record.request.command != request.command) return;
  records_.Set(at, record);
  if (const Value* const value = values_.Find(place)) values_.Set(at, Value(*value));
  Erase(std::exchange(place, at));
}

void IdempotencyTable::OnTick(uint64_t now_ms) {
  if (size() == 0) return;
  const Index newest = records_.sorted().rbegin()->first;
  if (timestamps_.Find(newest) == nullptr) timestamps_.Set(newest, Timestamp{now_ms});
}

void IdempotencyTable::Expire(uint64_t now_ms, IdempotencyLimits limits, size_t count) {
  for (; count > 0 && size() > 0 && timestamps_.size() > 0; --count) {
    const uint64_t age_ms = now_ms - timestamps_.sorted().begin()->second.ms;
    if (age_ms < limits.ttl_ms) {
      if (size() <= limits.keys || age_ms < kGuaranteedMs) return;
      ++early_drops_.records;
    }
    Drop(records_.sorted().begin()->first);
  }
}

void IdempotencyTable::Erase(Index at) {
  records_.Set(at, std::nullopt);
  values_.Set(at, std::nullopt);
  timestamps_.Set(at, std::nullopt);
}

void IdempotencyTable::Drop(Index at) {
  by_key_.erase(records_.Find(at)->request.key);
  Erase(at);
  if (at <= dropped_through()) return;
  while (dropped_.size() > 0) dropped_.Set(dropped_through(), std::nullopt);
  dropped_.Set(at, Dropped{});
}

std::string IdempotencyTable::EncodeDroppedThrough(Index index) {
  std::string item;
  ItemEncoder().Encode(index, Dropped{}).AppendTo(item);
  return item;
}

void IdempotencyTable::Save(std::vector<std::unique_ptr<StateExporter>>& exporters) {
  exporters.push_back(records_.Save());
  exporters.push_back(values_.Save());
  exporters.push_back(timestamps_.Save());
  exporters.push_back(dropped_.Save());
}

bool IdempotencyTable::Load(ItemDecoder& item) {
  const auto belongs_to_record = [this](const auto& map) {
    return records_.Find(map.sorted().rbegin()->first) != nullptr;
  };
  if (item.type() == Value::kType) return values_.Load(item) && belongs_to_record(values_);
  if (item.type() == Timestamp::kType) return timestamps_.Load(item) && belongs_to_record(timestamps_);
  if (item.type() == Dropped::kType) return dropped_.Load(item);
  if (item.type() != Record::kType || !records_.Load(item)) return false;
  const auto& [at, record] = *records_.sorted().rbegin();
  return std::max(record.kind, record.kind_without_value) < kOutcomeLetters.size() &&
         by_key_.emplace(record.request.key, at).second;
}

}  // namespace raftly
