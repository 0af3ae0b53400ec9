#include "chaos/kv/lease_generator.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "server/kv/store/lease.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;

}  // namespace

bool LeaseGenerator::MaybeReplace(Operation& operation, uint64_t number, uint32_t permille) {
  if (!random_.Chance(permille)) return false;
  operation.key.clear();
  operation.value.reset();
  if (lease_ != 0 && random_.Chance(70)) GiveUpLease();
  if (lease_ == 0) {
    // Leases are short, so that many of them expire while faults occur.
    operation.kind = Kind::kGrant;
    operation.ttl_ms = kMinTtlMs + random_.Below(2000);
  } else if (random_.Chance(300)) {
    operation.kind = random_.Chance(100) ? Kind::kRevoke : Kind::kKeepAlive;
    operation.lease = SomeLease();
  } else {
    ChooseKeyRequest(operation, number);
  }
  return true;
}

void LeaseGenerator::ChooseKeyRequest(Operation& operation, uint64_t number) {
  operation.key = kLeasedKeys[random_.Below(kLeasedKeys.size())];
  const uint64_t dice = random_.Below(1000);
  operation.kind = dice < 500 ? Kind::kGet : dice < 560 ? Kind::kDelete : Kind::kPut;
  if (operation.kind != Kind::kPut) return;
  operation.value = absl::StrCat("v", number);
  // A put without a lease detaches the key.
  if (random_.Chance(900)) operation.lease = SomeLease();
  // This is how a client takes a lock.
  if (random_.Chance(500)) operation.if_version = 0;
}

bool LeaseGenerator::MaybeUseExpiringKey(Operation& operation, uint64_t number, uint32_t permille) {
  if (permille == 0 || !random_.Chance(permille)) return false;
  operation.key = absl::StrCat("e", random_.Below(2));
  operation.kind = random_.Chance(400) ? Kind::kGet : Kind::kPut;
  operation.value.reset();
  if (operation.kind == Kind::kGet) return true;
  operation.value = absl::StrCat("v", number);
  // Most puts do not replace a key, so that it gets the time to expire.
  if (random_.Chance(800)) operation.if_version = 0;
  if (operation.if_version || random_.Chance(800)) operation.ttl_ms = kMinTtlMs + random_.Below(2000);
  return true;
}

uint64_t LeaseGenerator::SomeLease() { return previous_lease_ != 0 && random_.Chance(150) ? previous_lease_ : lease_; }

void LeaseGenerator::GiveUpLease() { previous_lease_ = std::exchange(lease_, 0); }

void LeaseGenerator::Learn(const Operation& operation) {
  const bool succeeded = operation.outcome == Operation::Outcome::kOk;
  if (succeeded && operation.kind == Operation::Kind::kGrant) lease_ = *operation.version;
  const bool has_ended = operation.no_such_lease || (succeeded && operation.kind == Operation::Kind::kRevoke);
  if (has_ended && operation.lease == lease_) GiveUpLease();
}

}  // namespace raftly
