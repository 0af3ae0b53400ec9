#include "server/kv/kv_service.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/state/errors.h"
#include "server/kv/store/outcome.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

// How long to wait before retrying a rejected request, unless the leader changes first. The pause is short because many
// causes of rejection pass quickly.
constexpr Duration kRetryPause = milliseconds(20);
// A node whose disk is full cannot become the leader. A write on such a node waits at most this long for another node
// to be elected, and then fails.
constexpr Duration kFullDiskTimeout = milliseconds(1000);
// How long to keep waiting after a request's deadline before reporting a timeout. This is only a safety net, because
// the Raft node normally completes every request by its deadline.
constexpr Duration kGrace = milliseconds(1000);

KvResult Failure(KvResult::Code code, std::string message) { return {code, {}, {}, std::move(message)}; }

std::string Text(const absl::Status& status) { return std::string(status.message()); }

std::string WhyStopped(const NodeStatus& status) {
  return status.storage_error.empty() ? "the node is stopping" : "this node has lost its storage; use another node";
}

// A result that one thread waits for and another thread provides.
class PendingResult {
 public:
  void Complete(absl::StatusOr<Applied> applied) {
    MutexLock lock(mutex_);
    applied_ = std::move(applied);
    completed_.NotifyOne();
  }
  absl::StatusOr<Applied> Await(Time deadline) {
    const std::chrono::steady_clock::time_point until(deadline.time_since_epoch());
    MutexLock lock(mutex_);
    while (!applied_) {
      if (!completed_.WaitUntil(mutex_, until) && !applied_) return TimedOutError();
    }
    return *std::move(applied_);
  }

 private:
  Mutex mutex_;
  CondVar completed_;
  std::optional<absl::StatusOr<Applied>> applied_ ABSL_GUARDED_BY(mutex_);
};

std::optional<KvResult> BadRequest(const absl::Status& check) {
  if (check.ok()) return std::nullopt;
  return Failure(absl::IsOutOfRange(check) ? KvResult::Code::kTooLong : KvResult::Code::kInvalid, Text(check));
}

// Returns whether the request was certainly not applied, and a retry may succeed.
bool Retriable(const absl::Status& status) { return absl::IsFailedPrecondition(status) || absl::IsAborted(status); }

// Converts the outcome of a command, which KvStore::Apply returned, to the result for the client.
KvResult ResultOf(WriteOutcome outcome) {
  using Kind = WriteOutcome::Kind;
  KvResult result{.code = KvResult::Code::kOk, .version = outcome.version};
  switch (outcome.kind) {
    case Kind::kDone:
      result.value = Bytes(std::move(outcome.value));
      break;
    case Kind::kPreconditionFailed:
      result.code = KvResult::Code::kPreconditionFailed;
      result.message = outcome.version ? "the key has another version" : "there is no such key";
      break;
    case Kind::kNotNumber:
      result.code = KvResult::Code::kConflict;
      result.message = "the value is not a 64-bit integer, or the sum would overflow";
      if (!outcome.value.empty()) result.message = "key \"" + outcome.value + "\": " + result.message;
      break;
    case Kind::kIdempotencyKeyReused:
      result.code = KvResult::Code::kIdempotencyKeyReused;
      result.message = "this Idempotency-Key was already used for another request";
      break;
    case Kind::kTooLate:
      return Failure(KvResult::Code::kTooLate,
                     "this attempt was not executed, but an earlier one may have been: the index in the "
                     "Idempotency-Key is too old, or comes from another cluster");
    case Kind::kValueDropped:
    case Kind::kElseValueDropped:
      result.value_dropped = true;
      result.took_else = outcome.kind == Kind::kElseValueDropped;
      break;
    case Kind::kNoSuchLease:
      return Failure(KvResult::Code::kNotFound, kNoSuchLeaseMessage);
    case Kind::kLeaseFull:
      return Failure(KvResult::Code::kConflict,
                     absl::StrCat("a lease can have at most ", kMaxKeysPerLease, " keys; use another lease"));
    case Kind::kTooManyLeases:
      return Failure(KvResult::Code::kConflict,
                     absl::StrCat("there are already ", kMaxLeasesPerOwner,
                                  " leases, so none can be granted until one ends; to let a key expire, write it with "
                                  "ttl_ms instead of a lease of its own"));
    case Kind::kTooLong:
      result.code = KvResult::Code::kTooLong;
      result.message = "the new value or the response would be too long";
  }
  return result;
}

// Whether the command needs no memory. A full disk accepts only those of them that free space (KvStore::FreesSpace).
bool ShrinksState(const Command& command) {
  using enum Command::Op;
  if (command.op != kTransaction) return command.op == kDelete || command.op == kKeepAlive || command.op == kRevoke;
  const auto deletes = [](const Transaction::Step& step) { return step.op == Transaction::Step::Op::kDelete; };
  const Transaction& transaction = command.transaction;
  return !transaction.then.empty() && std::ranges::all_of(transaction.then, deletes) &&
         std::ranges::all_of(transaction.otherwise, deletes);
}

}  // namespace

absl::StatusOr<KvWrite> MakeWrite(const Command& command) {
  if (absl::Status status = CheckCommand(command); !status.ok()) return status;
  std::string encoded = EncodeCommand(command);
  if (encoded.size() > kMaxCommandBytes) {
    return absl::OutOfRangeError(absl::StrCat("the transaction is too large: ", encoded.size(), " bytes, the limit is ",
                                              kMaxCommandBytes, " bytes"));
  }
  return KvWrite{std::move(encoded), ShrinksState(command) ? Effect::kShrinksState : Effect::kGrowsState};
}

KvResult ExecuteReadOnly(const Transaction& transaction, const KvStore::Page& keys) {
  const auto find = [&](std::string_view key) -> const VersionedValue* {
    const auto found = std::ranges::find(keys.keys, key, &KvStore::KeyValue::key);
    return found == keys.keys.end() ? nullptr : &found->found;
  };
  const auto may_attach = [](LeaseId) { return false; };
  Effects none;
  return ResultOf(EvaluateTransaction(transaction, keys.applied, {find, may_attach}, none));
}

KvService::KvService(Consensus& consensus, const KvStore& store, LeaderTracker& leaders)
    : consensus_(consensus), store_(store), leaders_(leaders) {}

KvResult KvService::Get(std::string_view key, Time deadline) {
  if (auto bad = BadRequest(CheckKey(key))) return *bad;
  KvResult result = ReadBarrier(deadline);
  return result.code == KvResult::Code::kOk ? Lookup(key) : result;
}

KvResult KvService::ReadBarrier(Time deadline, Kind kind) {
  return RetryUntilDecided(kind, deadline, [&]() -> absl::StatusOr<Applied> {
    auto ticket = std::make_shared<PendingResult>();
    consensus_.Read(
        deadline,
        [ticket](absl::Status status) {
          status.ok() ? ticket->Complete(Applied()) : ticket->Complete(std::move(status));
        },
        Batching::kImmediate);
    return ticket->Await(deadline + kGrace);
  });
}

KvResult KvService::GetStale(std::string_view key) const {
  if (auto bad = BadRequest(CheckKey(key))) return *bad;
  if (auto error = CheckStaleRead()) return *error;
  return Lookup(key);
}

std::optional<KvResult> KvService::CheckIntact() const {
  if (!store_.corrupt()) return std::nullopt;
  return Failure(KvResult::Code::kUnavailable, "this node has found corrupt data; try another node");
}

std::optional<KvResult> KvService::CheckStaleRead() const {
  if (auto error = CheckIntact()) return error;
  if (const absl::Status refusal = consensus_.CheckServesClients(); !refusal.ok())
    return Failure(KvResult::Code::kUnavailable, Text(refusal));
  if (caught_up_) return std::nullopt;
  if (consensus_.status().catching_up) {
    return Failure(KvResult::Code::kUnavailable,
                   "this node has not caught up with a leader since it started, so it may lack committed writes; try "
                   "another node");
  }
  caught_up_ = true;
  return std::nullopt;
}

KvResult KvService::Lookup(std::string_view key) const {
  auto found = store_.Find(key);
  if (!found) return Failure(KvResult::Code::kNotFound, "no such key");
  return {.code = KvResult::Code::kOk,
          .value = found->value,
          .version = found->version,
          .lease = found->lease,
          .remaining_ms = store_.RemainingMs(*found)};
}

KvResult KvService::Write(const KvWrite& write, Time deadline) {
  return RetryUntilDecided(Kind::kWrite, deadline, [&] {
    auto ticket = std::make_shared<PendingResult>();
    consensus_.Propose(
        write.command, deadline, [ticket](absl::StatusOr<Applied> applied) { ticket->Complete(std::move(applied)); },
        Batching::kImmediate, write.effect, write.features);
    return ticket->Await(deadline + kGrace);
  });
}

void KvService::TryGet(std::string key, Time deadline, TryDone done) {
  if (auto bad = BadRequest(CheckKey(key))) return done(std::move(bad));
  TryReadBarrier(deadline,
                 [this, key = std::move(key), done = std::move(done)](std::optional<KvResult> result) mutable {
                   done(result && result->code == KvResult::Code::kOk ? Lookup(key) : std::move(result));
                 });
}

void KvService::TryReadBarrier(Time deadline, TryDone done, Batching batching) {
  if (!HasLeader()) return done(std::nullopt);
  auto answer = [done = std::move(done)](const absl::Status& status) mutable { done(Outcome(Kind::kRead, status)); };
  consensus_.Read(deadline, std::move(answer), batching);
}

void KvService::TryWrite(KvWrite write, Time deadline, TryDone done, Batching batching) {
  if (!HasLeader()) return done(std::nullopt);
  auto answer = [done = std::move(done)](const absl::StatusOr<Applied>& applied) mutable { done(Outcome(applied)); };
  consensus_.Propose(std::move(write.command), deadline, std::move(answer), batching, write.effect, write.features);
}

bool KvService::HasLeader() const {
  const LeaderTracker::View view = leaders_.view();
  return !view.stopped && !view.leader.empty();
}

std::optional<KvResult> KvService::Outcome(Kind kind, const absl::Status& status) {
  if (status.ok()) return KvResult{.code = KvResult::Code::kOk};
  if (absl::IsUnimplemented(status)) return Failure(KvResult::Code::kUnsupported, Text(status));
  if (IsDiskFull(status)) return Failure(KvResult::Code::kDiskFull, Text(status));
  if (IsMemoryFull(status)) return Failure(KvResult::Code::kMemoryFull, Text(status));
  if (absl::IsResourceExhausted(status) || IsSecondCluster(status))
    return Failure(KvResult::Code::kUnavailable, Text(status));
  if (Retriable(status)) return std::nullopt;
  // The remaining errors leave open whether the request was executed. For a write, the result is therefore kUnknown.
  // A read is always safe to retry, so its result is kUnavailable.
  return Failure(kind == Kind::kWrite ? KvResult::Code::kUnknown : KvResult::Code::kUnavailable, Text(status));
}

std::optional<KvResult> KvService::Outcome(const absl::StatusOr<Applied>& applied) {
  if (!applied.ok()) return Outcome(Kind::kWrite, applied.status());
  auto outcome = DecodeOutcome(applied->result, applied->at.index);
  if (!outcome.ok()) return Failure(KvResult::Code::kUnknown, Text(outcome.status()));
  KvResult result = ResultOf(*std::move(outcome));
  result.leader = applied->by;
  result.index = applied->at.index;
  return result;
}

KvResult KvService::RetryUntilDecided(Kind kind, Time deadline,
                                      const std::function<absl::StatusOr<Applied>()>& attempt) const {
  while (true) {
    const LeaderTracker::View view = leaders_.view();
    if (view.stopped) return Failure(KvResult::Code::kUnavailable, WhyStopped(consensus_.status()));
    if (view.removed) return Failure(KvResult::Code::kUnavailable, kRemovedMessage);
    if (!view.leader.empty()) {
      const absl::StatusOr<Applied> applied = attempt();
      auto result = kind == Kind::kWrite ? Outcome(applied) : Outcome(kind, applied.status());
      if (result) return *std::move(result);
      leaders_.Await(view.version, std::min(deadline, Now() + kRetryPause));
    } else if (!AwaitLeader(view.version, kind, deadline)) {
      return Failure(KvResult::Code::kDiskFull, "the disk is full and no other node leads");
    }
    if (Now() >= deadline) return Failure(KvResult::Code::kUnavailable, "no leader within the deadline");
  }
}

bool KvService::AwaitLeader(uint64_t seen, Kind kind, Time deadline) const {
  const bool full = kind != Kind::kRead && !consensus_.status().has_space;
  const Time until = full ? std::min(deadline, Now() + kFullDiskTimeout) : deadline;
  const LeaderTracker::View view = leaders_.Await(seen, until);
  return !full || view.version != seen || view.stopped || consensus_.status().has_space;
}

}  // namespace raftly
