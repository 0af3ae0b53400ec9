#include "chaos/kv/kv_workload.h"

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;

constexpr uint32_t kDeletePermille = 50;
// Clients stop sending increments (Kind::kAdd) once this many have ended with an unknown outcome. Each such increment
// can double the work of the linearizability checker.
constexpr int kUnknownAdds = 6;

}  // namespace

KvWorkload::KvWorkload(const sim::Profile& profile, OperationGenerator::Shares shares)
    : profile_(profile), shares_(shares) {
  Random random(Mix64(profile.seed ^ 0xadd0a99e));
  if (!random.Chance(250)) return;
  append_permille_ = static_cast<uint32_t>(random.Between(int64_t{200}, int64_t{900}));
  add_permille_ = static_cast<uint32_t>(random.Below(100));
}

KvWorkload::ClientState& KvWorkload::StateOf(int client) {
  const uint64_t seed = Mix64(profile_.seed ^ 0x31511e5) + client;
  return clients_
      .try_emplace(client, ClientState{OperationGenerator(shares_, seed), LeaseGenerator(Mix64(seed ^ 0x1ea5e))})
      .first->second;
}

Operation KvWorkload::Next(Random& random, const sim::Client& client) {
  Operation operation{
      .number = client.operation, .client = client.id, .key = {}, .value = {}, .outcome = Operation::Outcome::kUnknown};
  operation.key = absl::StrCat("k", random.Below(static_cast<uint64_t>(profile_.keys)));
  const uint64_t dice = client.only_writes ? 1000 : random.Below(1000);
  if (dice < profile_.read_permille) {
    operation.kind = Kind::kGet;
    if (add_permille_ > 0 && random.Chance(200)) operation.key = kCounterKey;
  } else if (dice < profile_.read_permille + kDeletePermille) {
    operation.kind = Kind::kDelete;
  } else {
    ChooseWrite(random, operation);
  }
  if (client.id >= profile_.complex_clients) return operation;
  ClientState& state = StateOf(client.id);
  if (client.is_planned) {
    const uint64_t seed = random.Next();
    state.generator.Reseed(seed);
    state.leases.Reseed(Mix64(seed));
  }
  ++values_;
  if (!state.leases.MaybeUseExpiringKey(operation, values_, shares_.expiry_permille) &&
      !state.leases.MaybeReplace(operation, values_, shares_.lease_permille))
    state.generator.Change(operation, values_, unknown_adds_ < kUnknownAdds);
  return operation;
}

void KvWorkload::ChooseWrite(Random& random, Operation& operation) {
  operation.kind = Kind::kPut;
  operation.value = NextValue();
  if (append_permille_ == 0) return;
  const uint64_t dice = random.Below(1000);
  if (dice < append_permille_) {
    operation.kind = Kind::kAppend;
    operation.value->insert(0, ",");
  }
  if (dice < 1000 - add_permille_ || unknown_adds_ >= kUnknownAdds) return;
  operation.kind = Kind::kAdd;
  operation.key = kCounterKey;
  operation.value = absl::StrCat(values_);
}

std::string KvWorkload::NextIdempotencyKey(int client) {
  if (!profile_.retries && client >= profile_.complex_clients) return "";
  return absl::StrCat("c", client, ".", ++StateOf(client).operations);
}

std::string KvWorkload::NextValue() { return absl::StrCat("v", ++values_); }

void KvWorkload::OnCompleted(const Operation& operation) {
  if (operation.client < profile_.complex_clients) {
    StateOf(operation.client).generator.Learn(operation);
    StateOf(operation.client).leases.Learn(operation);
  }
  const bool may_add = operation.kind == Kind::kAdd || operation.kind == Kind::kTransaction;
  if (operation.outcome == Operation::Outcome::kUnknown && may_add) ++unknown_adds_;
}

std::string KvWorkload::Describe() const {
  std::string text = absl::StrCat(append_permille_, " appends and ", add_permille_, " adds of 1000 writes");
  if (profile_.complex_clients == 0) return text;
  return absl::StrCat(text, "; ", profile_.complex_clients, " of the clients use the whole API, with ",
                      shares_.condition_permille, " conditions and ", shares_.transaction_permille,
                      " transactions of 1000 writes, and leases in ", shares_.lease_permille, " and expiring keys in ",
                      shares_.expiry_permille, " of 1000 operations");
}

}  // namespace raftly
