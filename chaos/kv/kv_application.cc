#include "chaos/kv/kv_application.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "chaos/checkers/violation.h"
#include "chaos/kv/early_conditions.h"
#include "chaos/kv/kv_linearizability.h"
#include "chaos/kv/requests.h"
#include "server/kv/cluster_clock.h"
#include "server/kv/consensus.h"
#include "server/kv/store/outcome.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

absl::Status MalformedResponse(const absl::Status& why) {
  return ViolationError({.kind = Violation::kMalformedResponse, .detail = std::string(why.message())});
}

}  // namespace

KvApplication::KvApplication(const sim::Profile& profile, const Protections& protections)
    : protections_(protections),
      features_(ChooseFeatures(profile)),
      workload_(profile, features_.shares),
      exactly_once_([this](const Violation& violation) { Report(violation); }),
      watches_([this](const Violation& violation) { Report(violation); }),
      leases_(profile.clock_drift_ppm),
      repeating_caller_(Mix64(profile.seed ^ 0x2e9ea7), features_.saved_responses.ttl_ms * 1ms, features_.clock_every,
                        [this](const Violation& violation) { Report(violation); }) {}

void KvApplication::Report(const Violation& violation) {
  violation_.Update(ViolationError(WithCommandText(violation)));
}

KvApplication::Features KvApplication::ChooseFeatures(const sim::Profile& profile) {
  Features features;
  if (profile.complex_clients == 0) return features;
  Random random = profile.random;
  features.shares.condition_permille = static_cast<uint32_t>(random.Between(int64_t{100}, int64_t{500}));
  features.shares.transaction_permille = static_cast<uint32_t>(random.Between(int64_t{50}, int64_t{400}));
  if (Random leases(Mix64(profile.seed ^ 0x1ea5e5)); leases.Chance(750)) {
    features.shares.lease_permille = static_cast<uint32_t>(leases.Between(int64_t{200}, int64_t{700}));
    features.lease_clock_every = leases.Between(100ms, 1s);
  }
  if (Random expiry(Mix64(profile.seed ^ 0x771)); expiry.Chance(600)) {
    // If such writes are rare and there are no leases, the cluster's clock is often idle before a write.
    features.shares.expiry_permille = 2U << expiry.Below(7);
    if (features.lease_clock_every == Duration(0)) features.lease_clock_every = expiry.Between(100ms, 1s);
  }
  if (!random.Chance(700)) return features;
  features.clock_every = random.Between(500ms, 5s);
  // The limits are so high that no saved response is evicted while its client may still retry.
  features.saved_responses.keys = static_cast<uint64_t>(random.Between(int64_t{1000}, int64_t{3000}));
  features.saved_responses.ttl_ms = static_cast<uint64_t>((profile.retry_window + random.Between(2s, 5s)) / 1ms);
  return features;
}

TickIntervals KvApplication::Ticks() const {
  TickIntervals intervals;
  if (features_.clock_every != Duration(0)) intervals = {features_.clock_every, features_.clock_every};
  if (features_.lease_clock_every != Duration(0)) intervals.busy = features_.lease_clock_every;
  // Without a margin, short faults suffice for keys to expire on full disks, and any error in their timing shows.
  intervals.countdown_delay = intervals.deletion_delay = Duration(0);
  return intervals;
}

std::string KvApplication::DescribeWorkload() const {
  std::string text = workload_.Describe();
  if (features_.clock_every == Duration(0)) return text;
  return absl::StrCat(text, "; the cluster clock advances every ", features_.clock_every / 1ms,
                      "ms, responses are kept for ", features_.saved_responses.ttl_ms, "ms");
}

// ---- Clients -------------------------------------------------------------------------------------------------------

sim::Request KvApplication::NextRequest(Random& random, const sim::Client& client) {
  const Operation& operation = operations_.emplace_back(workload_.Next(random, client));
  const std::string idempotency_key = workload_.NextIdempotencyKey(client.id);
  const bool is_read = operation.kind == Operation::Kind::kGet;
  // Records expire only if `clock_every` is set. The other runs cover the keys that have no index.
  const auto index = features_.clock_every == Duration(0) ? std::nullopt : std::optional(applied_);
  return {.command = is_read ? operation.key : CommandOf(operation, idempotency_key, index),
          .is_read = is_read,
          .retry = !idempotency_key.empty()};
}

std::string KvApplication::Read(const KvMachine& machine, std::string_view query) {
  const std::optional<VersionedValue> found = machine.Find(query);
  if (!found) return EncodeOutcome({});
  return EncodeOutcome({.version = found->version, .value = std::string(found->value.view())});
}

absl::Status KvApplication::OnCompleted(const sim::Operation& completed) {
  Operation& operation = operations_[completed.number - 1];
  if (completed.outcome == sim::Operation::Outcome::kFailed) operation.outcome = Operation::Outcome::kFailed;
  if (completed.outcome == sim::Operation::Outcome::kOk) {
    const absl::StatusOr<WriteOutcome> answer = DecodeOutcome(completed.response, completed.index.value_or(Index{}));
    if (answer.ok() && answer->kind == WriteOutcome::Kind::kTooLate) {
      return ViolationError(
          {.kind = Violation::kRefusedAsTooLate, .command = EncodedCommandText(completed.request.command)});
    }
    const absl::Status taken = answer.ok() ? TakeAnswer(*answer, operation) : answer.status();
    if (!taken.ok()) return MalformedResponse(taken);
    if (completed.request.is_read && (answer->version || !answer->value.empty())) operation.value = answer->value;
  }
  workload_.OnCompleted(operation);
  const bool changes_value = operation.kind == Operation::Kind::kAdd || operation.kind == Operation::Kind::kAppend;
  if (changes_value && operation.outcome == Operation::Outcome::kOk && features_.clock_every != Duration(0))
    repeating_caller_.OnSucceeded(operation, completed.request.command, applied_, completed.returned);
  return leases_.OnCompleted(OperationOf(completed));
}

Operation KvApplication::OperationOf(const sim::Operation& operation) const {
  Operation details = operations_[operation.number - 1];
  details.invoked = operation.invoked;
  details.returned = operation.returned;
  details.never_committed = operation.index == Index{0};
  return details;
}

std::string KvApplication::DescribeRequest(const sim::Request& request) {
  return request.is_read ? "get " + request.command : EncodedCommandText(request.command);
}

std::string KvApplication::DescribeResponse(const sim::Request& request, std::string_view response) {
  if (response.empty()) return "OK";
  const absl::StatusOr<WriteOutcome> answer = DecodeOutcome(response, Index{});
  if (!answer.ok()) return std::string(response);
  if (request.is_read && !answer->version) return "nothing";
  if (answer->kind == WriteOutcome::Kind::kNoSuchLease) return "no such lease";
  const std::string text = answer->kind != WriteOutcome::Kind::kDone ? "rejected"
                           : answer->value.empty()                   ? "OK"
                                                                     : answer->value;
  return absl::StrCat(text, " @", answer->version.value);
}

// ---- Checks --------------------------------------------------------------------------------------------------------

std::unique_ptr<sim::Model> KvApplication::NewModel() { return NewMapModel(operations_, restored_keys_); }

std::vector<std::string> KvApplication::KeysOf(const sim::Operation& operation) {
  return raftly::KeysOf(operations_[operation.number - 1]);
}

absl::Status KvApplication::OnApplied(int node, const Entry& entry, const KvMachine& machine) {
  applied_ = std::max(applied_, entry.index);
  exactly_once_.OnApplied(entry, machine);
  watches_.OnApplied(node, entry, machine);
  violation_.Update(leases_.OnApplied(entry, machine, now_()));
  return std::exchange(violation_, absl::OkStatus());
}

absl::Status KvApplication::OnResponse(std::string_view command, Index index, std::string_view response) {
  const absl::StatusOr<WriteOutcome> outcome = DecodeOutcome(response, index);
  if (!outcome.ok()) return MalformedResponse(outcome.status());
  exactly_once_.OnResponse(std::string(command), *outcome);
  return std::exchange(violation_, absl::OkStatus());
}

absl::Status KvApplication::CheckFinalState(const KvMachine& machine, const sim::History&) {
  exactly_once_.CheckCounter(operations_, kCounterKey, machine.Get(kCounterKey).value_or("0"));
  return std::exchange(violation_, absl::OkStatus());
}

bool KvApplication::Succeeded(const sim::Operation& operation) {
  return operations_[operation.number - 1].outcome == Operation::Outcome::kOk;
}

// ---- The server around the state machine ---------------------------------------------------------------------------

sim::Proposal KvApplication::BeforePropose(const KvMachine& machine, std::string command) {
  if (protections_.evaluate_conditions_on_apply) return {std::move(command)};
  const auto decided = DecideNow(command, machine);
  if (const auto* outcome = std::get_if<WriteOutcome>(&decided))
    return {.command = {}, .response = EncodeOutcome(*outcome)};
  return {std::get<std::string>(decided)};
}

std::shared_ptr<void> KvApplication::StartBackgroundWork(KvMachine& machine, RaftNode& node, EventLoop& loop) {
  struct RunningClock : RaftConsensus {
    RunningClock(KvApplication& owner, KvMachine& state, RaftNode& raft, EventLoop& timers)
        : RaftConsensus(raft, timers),
          application(owner),
          replica(state),
          clock(*this, state.store(), timers, owner.features_.saved_responses, owner.Ticks(), /*reserve_bytes=*/4096) {
      clock.Start();
    }
    void Propose(std::string command, Time deadline, ProposeFn done, Batching batching, Effect effect,
                 uint32_t features) override {
      // A client could read the keys just before the leader decides to delete them.
      const Command decoded = DecodeCommand(command);
      for (const Transaction::Check& check : decoded.transaction.checks)
        application.leases_.OnRead(check.key, replica, application.now_());
      RaftConsensus::Propose(std::move(command), deadline, std::move(done), batching, effect, features);
    }
    KvApplication& application;
    const KvMachine& replica;
    ClusterClock clock;
  };
  if (features_.clock_every == Duration(0) && features_.lease_clock_every == Duration(0)) return nullptr;
  if (features_.clock_every != Duration(0)) repeating_caller_.Attach(node, loop, now_);
  return std::make_shared<RunningClock>(*this, machine, node, loop);
}

// ---- Faults --------------------------------------------------------------------------------------------------------

std::optional<std::string> KvApplication::LargeWrite(size_t bytes) {
  std::string value = workload_.NextValue();
  value.resize(bytes, '.');
  return PutCommand("large", value);
}

Bytes KvApplication::MemoryToCorrupt(const KvMachine& machine, std::string_view name) {
  const std::optional<VersionedValue> found = machine.Find(name);
  return found ? found->value : Bytes();
}

// WatchChecker needs no notice. Like a real watcher, it must learn from the store that its position is gone.
void KvApplication::OnRestored(const KvMachine& machine, Index index) {
  operations_.clear();
  repeating_caller_.Forget();
  applied_ = index;
  machine.store().ForEach([&](std::string_view key, const VersionedValue& found) {
    restored_keys_.push_back({.kind = Operation::Kind::kPut,
                              .key = std::string(key),
                              .value = std::string(found.value.view()),
                              .version = found.version.value,
                              .lease = found.lease.value,
                              .ttl_ms = found.expires_ms == 0 ? 0 : kMinTtlMs});
  });
  exactly_once_.OnRestored(machine, index);
  leases_.OnRestored(machine);
}

}  // namespace raftly
