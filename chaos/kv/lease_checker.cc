#include "chaos/kv/lease_checker.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/checkers/violation.h"

namespace raftly {
namespace {

bool HasLease(const KvMachine& machine, LeaseId id) { return machine.store().FindLease(id, LeaseOwner{}).has_value(); }

// Checks that the entry at `at` has deleted `keys` and changed nothing else, both for readers and for watchers.
absl::Status CheckDeleted(const std::set<std::string>& keys, Index at, const KvMachine& machine) {
  for (const std::string& key : keys) {
    if (machine.Find(key))
      return ViolationError(
          {.kind = Violation::kKeyOutlivesLease, .index = at, .key = key, .expected = absl::StrJoin(keys, ", ")});
  }
  std::vector<std::string> seen;
  for (const Change& change : machine.ChangesAt(at))
    seen.push_back(change.value ? "a put of " + change.key : change.key);
  if (std::ranges::equal(seen, keys)) return absl::OkStatus();
  return ViolationError({.kind = Violation::kLeaseEndMisreported,
                         .index = at,
                         .actual = absl::StrJoin(seen, ", "),
                         .expected = absl::StrJoin(keys, ", ")});
}

}  // namespace

absl::Status LeaseChecker::OnApplied(const Entry& entry, const KvMachine& machine, Time now) {
  if (entry.index <= checked_) return absl::OkStatus();
  checked_ = entry.index;
  const KvStats stats = machine.store().stats();
  if (live_.empty() && expiring_.empty() && stats.leases == 0 && stats.expiring_keys == 0) return absl::OkStatus();
  const Command command = entry.type == EntryType::kNormal ? DecodeCommand(entry.data.view()) : Command();
  FollowCommand(command, entry.index, machine);
  for (auto& [key, expiring] : expiring_) expiring.promised = expiring.promised.value_or(now);

  absl::Status status;
  const size_t ended = std::erase_if(live_, [&](LeaseId id) {
    if (HasLease(machine, id)) return false;
    if (command.op != Command::Op::kRevoke || command.lease != id) leases_.at(id).expired = now;
    status.Update(CheckDuration(id));
    return true;
  });
  // Clients use keys with a time to live in no transactions, but a leader on full disks deletes them with one.
  std::set<std::string> doomed;
  if (command.op == Command::Op::kClock) OnTick(machine, now);
  if (command.op == Command::Op::kClock || command.op == Command::Op::kTransaction)
    status.Update(TakeExpiredKeys(machine, now, doomed));
  const bool writes_keys = !command.key.empty() || command.op == Command::Op::kTransaction;
  if (ended == 0 && doomed.empty() && writes_keys) return status;
  for (const auto& [key, id] : attached_) {
    if (!live_.contains(id)) doomed.insert(key);
  }
  for (const std::string& key : doomed) attached_.erase(key);
  status.Update(CheckDeleted(doomed, entry.index, machine));
  return status;
}

void LeaseChecker::OnRead(const std::string& key, const KvMachine& machine, Time now) {
  const auto found = machine.Find(key);
  const auto known = expiring_.find(key);
  if (!found || known == expiring_.end() || !known->second.promised) return;
  ExpiringKey& expiring = known->second;
  const std::chrono::milliseconds shown(machine.store().RemainingMs(*found).value_or(0));
  if (now + shown > *expiring.promised + expiring.ttl) expiring = {shown, now, expiring.remaining};
}

void LeaseChecker::OnTick(const KvMachine& machine, Time now) {
  for (auto& [key, expiring] : expiring_) {
    // A read just before this tick gives the strongest promise.
    if (now + expiring.remaining > *expiring.promised + expiring.ttl) expiring = {expiring.remaining, now};
    if (const auto found = machine.Find(key))
      expiring.remaining = std::chrono::milliseconds(machine.store().RemainingMs(*found).value_or(0));
  }
}

absl::Status LeaseChecker::TakeExpiredKeys(const KvMachine& machine, Time now, std::set<std::string>& expired) {
  absl::Status status;
  std::erase_if(expiring_, [&](const auto& one) {
    const auto& [key, expiring] = one;
    if (machine.Find(key)) return false;
    expired.insert(key);
    if (const Duration lasted = now - *expiring.promised; !IsLongEnough(lasted, expiring.ttl))
      status.Update(
          ViolationError({.kind = Violation::kKeyExpiredEarly, .time = lasted, .limit = expiring.ttl, .key = key}));
    return true;
  });
  return status;
}

// The store tells only whether the command took effect. It may be a retry, or its condition may have failed.
void LeaseChecker::FollowCommand(const Command& command, Index at, const KvMachine& machine) {
  if (const LeaseId id{at.value}; command.op == Command::Op::kGrant && HasLease(machine, id)) {
    leases_[id].ttl = std::chrono::milliseconds(command.ttl_ms);
    live_.insert(id);
  }
  const bool replaces_key = command.op == Command::Op::kPut || command.op == Command::Op::kDelete;
  if (!replaces_key || machine.ChangesAt(at).empty()) return;
  attached_.erase(command.key);
  if (command.lease) attached_.emplace(command.key, command.lease);
  expiring_.erase(command.key);
  if (command.ttl_ms != 0) expiring_[command.key] = {std::chrono::milliseconds(command.ttl_ms)};
}

absl::Status LeaseChecker::OnCompleted(const Operation& operation) {
  const bool is_grant = operation.kind == Operation::Kind::kGrant;
  const bool renews =
      (is_grant || operation.kind == Operation::Kind::kKeepAlive) && operation.outcome == Operation::Outcome::kOk;
  if (!renews && !operation.no_such_lease) return absl::OkStatus();
  const LeaseId id{is_grant ? operation.version.value_or(0) : operation.lease};
  // The linearizability checker accepts that a lease is gone at any time, so this claim must be checked here.
  if (operation.no_such_lease && !live_.contains(id)) return absl::OkStatus();
  if (operation.no_such_lease || !leases_.contains(id)) {
    return ViolationError({.kind = live_.contains(id) ? Violation::kLiveLeaseDenied : Violation::kAbsentLeaseRenewed,
                           .number = id.value,
                           .command = ToString(operation)});
  }
  // The response may arrive after the lease has expired.
  leases_.at(id).renewed = std::max(leases_.at(id).renewed, std::optional(operation.invoked));
  return CheckDuration(id);
}

absl::Status LeaseChecker::CheckDuration(LeaseId id) const {
  const Lease& lease = leases_.at(id);
  if (!lease.renewed || !lease.expired) return absl::OkStatus();
  const Duration lasted = *lease.expired - *lease.renewed;
  if (IsLongEnough(lasted, lease.ttl)) return absl::OkStatus();
  return ViolationError(
      {.kind = Violation::kLeaseExpiredEarly, .number = id.value, .time = lasted, .limit = lease.ttl});
}

void LeaseChecker::OnRestored(const KvMachine& machine) {
  std::erase_if(leases_, [&](const auto& lease) { return !HasLease(machine, lease.first); });
  live_.clear();
  attached_.clear();
  expiring_.clear();
  for (auto& [id, lease] : leases_) {
    lease = {.ttl = lease.ttl};
    live_.insert(id);
  }
  const KvStore::Page all = machine.store().List("", "", SIZE_MAX, SIZE_MAX);
  for (const auto& [key, found, remaining_ms] : all.keys) {
    if (found.lease) attached_.emplace(key, found.lease);
    if (remaining_ms) expiring_[key] = {std::chrono::milliseconds(*remaining_ms)};
  }
}

absl::Status LeaseChecker::CheckAllEnded(const KvMachine& machine) {
  const KvStats stats = machine.store().stats();
  if (stats.leases > 0) return absl::InternalError(absl::StrCat(stats.leases, " leases have not expired"));
  if (stats.expiring_keys > 0) return absl::InternalError(absl::StrCat(stats.expiring_keys, " keys have not expired"));
  return absl::OkStatus();
}

}  // namespace raftly
