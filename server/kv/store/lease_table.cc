#include "server/kv/store/lease_table.h"

#include <algorithm>

namespace raftly {
namespace {

constexpr size_t kAttachedKeyOverheadBytes = 48;

}  // namespace

const LeaseTable::Lease* LeaseTable::Find(LeaseId id, LeaseOwner caller) const {
  const Lease* const lease = leases_.Find(id);
  return lease != nullptr && (!caller || caller == lease->owner) ? lease : nullptr;
}

const LeaseTable::Keys& LeaseTable::KeysOf(LeaseId id) const {
  static const Keys none;
  const auto found = keys_.find(id);
  return found == keys_.end() ? none : found->second;
}

size_t LeaseTable::CountOf(LeaseOwner owner) const {
  const auto found = counts_.find(owner);
  return found == counts_.end() ? 0 : found->second;
}

size_t LeaseTable::HighestCount() const {
  size_t highest = 0;
  for (const auto& [owner, count] : counts_) highest = std::max(highest, count);
  return highest;
}

void LeaseTable::Set(LeaseId id, std::optional<Lease> lease) {
  if (const Lease* const old = leases_.Find(id)) {
    by_expiry_.erase({old->expires_ms, id});
    if (--counts_[old->owner] == 0) counts_.erase(old->owner);
  }
  if (lease) {
    AddToIndexes(id, *lease);
  } else {
    keys_.erase(id);
  }
  leases_.Set(id, lease);
}

void LeaseTable::AddToIndexes(LeaseId id, const Lease& lease) {
  by_expiry_.emplace(lease.expires_ms, id);
  ++counts_[lease.owner];
}

void LeaseTable::Move(const std::string& key, LeaseId from, LeaseId to) {
  if (from == to) return;
  if (from && keys_[from].erase(key) > 0) key_bytes_ -= key.size() + kAttachedKeyOverheadBytes;
  if (to && keys_[to].insert(key).second) key_bytes_ += key.size() + kAttachedKeyOverheadBytes;
}

void LeaseTable::OnTick(uint64_t now_ms) {
  const std::vector renewed(by_expiry_.begin(), by_expiry_.lower_bound({1, LeaseId{}}));
  for (const auto& [expires_ms, id] : renewed) {
    if (const Lease* const lease = leases_.Find(id))
      Set(id, Lease{lease->owner, lease->ttl_ms, now_ms + lease->ttl_ms});
  }
}

std::vector<LeaseId> LeaseTable::Expired(uint64_t now_ms, size_t count) const {
  std::vector<LeaseId> expired;
  size_t taken = 0;
  for (const auto& [expires_ms, id] : by_expiry_) {
    if (expires_ms > now_ms || taken >= count) break;
    expired.push_back(id);
    taken += 1 + KeysOf(id).size();
  }
  return expired;
}

bool LeaseTable::Load(ItemDecoder& item) {
  if (!leases_.Load(item)) return false;
  const auto& [id, lease] = *leases_.sorted().rbegin();
  AddToIndexes(id, lease);
  return true;
}

}  // namespace raftly
