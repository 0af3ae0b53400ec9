#include "chaos/sim/workload.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/sim/operation_generator.h"
#include "chaos/sim/requests.h"
#include "raft/node/errors.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Kind = Operation::Kind;

// Clients stop sending increments (Kind::kAdd) once this many have ended with an unknown outcome. Each such increment
// can double the work of the linearizability checker.
constexpr int kUnknownAdds = 6;

}  // namespace

// A client that runs one operation at a time. It retries an operation until it gets a response or its timeout expires.
// A write of unknown outcome is retried only if it has an Idempotency-Key.
class Workload::Client {
 public:
  Client(Workload& workload, int number, uint64_t seed)
      : workload_(workload), number_(number), operations_(workload.settings_, Mix64(seed ^ 0x31511e5) + number) {}

  void Think() {
    const Duration think = workload_.settings_.think;
    After(random().Between(think / 5, think * 9 / 5), [this] { StartOperation(); });
  }
  const Operation* open() const { return in_progress_ ? &operation_ : nullptr; }

 private:
  Random& random() { return workload_.scheduler_.random(); }
  SimCluster& cluster() { return workload_.cluster_; }
  Time now() const { return workload_.scheduler_.now(); }
  void After(Duration delay, Task task) { workload_.scheduler_.At(now() + delay, kActor + number_, std::move(task)); }
  // Runs `task` after the network delay between client and node.
  void Travel(Task task) { After(random().Between(50us, 1ms), std::move(task)); }

  void StartOperation();
  void ChooseWrite();
  bool uses_full_api() const { return number_ < workload_.settings_.full_api_clients; }
  // Whether this client retries writes of unknown outcome. If so, it gives each write an Idempotency-Key, so that the
  // write is not applied twice.
  bool retries_writes() const { return workload_.settings_.sessions || uses_full_api(); }
  Duration Timeout() const;
  void Try();
  void Arrive(uint64_t attempt);
  void OnProposed(uint64_t attempt, const absl::StatusOr<WriteOutcome>& outcome);
  void OnRead(uint64_t attempt, const absl::StatusOr<std::optional<VersionedValue>>& found);
  void OnTimeout(uint64_t attempt);
  void Uncertain();
  void TryElsewhere(const NodeId& hint);
  void Finish(Operation::Outcome outcome);

  static constexpr Actor kActor = 5000;

  Workload& workload_;
  const int number_;
  OperationGenerator operations_;
  Operation operation_;
  std::string command_;  // the current write, encoded as a state machine command
  uint64_t operation_count_ = 0;
  bool uncertain_ = false;
  bool in_progress_ = false;
  int node_ = 0;
  Time deadline_{};
  uint64_t attempt_ = 0;  // number of the current attempt; responses to earlier attempts are ignored
};

void Workload::Client::StartOperation() {
  if (workload_.ending_) return;
  const Settings& settings = workload_.settings_;
  operation_ = {.client = number_, .key = {}, .value = {}, .invoked = now()};
  operation_.key = absl::StrCat("k", random().Below(static_cast<uint64_t>(settings.keys)));
  // One client only writes. The simulator checks that the cluster keeps committing, and that needs a supply of writes.
  const bool only_writes = number_ == settings.clients;
  const uint64_t dice = only_writes ? 1000 : random().Below(1000);
  if (dice < settings.read_permille) {
    operation_.kind = Kind::kGet;
    if (settings.add_permille > 0 && random().Chance(200)) operation_.key = "sum";
  } else if (dice < settings.read_permille + settings.delete_permille) {
    operation_.kind = Kind::kDelete;
  } else {
    ChooseWrite();
  }
  if (uses_full_api()) {
    operations_.Change(operation_, ++workload_.values_, workload_.unknown_adds_ < kUnknownAdds);
  }
  ++operation_count_;
  const std::string idempotency_key =
      retries_writes() ? absl::StrCat("c", number_, ".", operation_count_) : std::string();
  if (operation_.kind != Kind::kGet) command_ = CommandOf(operation_, idempotency_key);
  uncertain_ = false;
  operation_.number = ++workload_.operation_count_;
  in_progress_ = true;
  deadline_ = now() + settings.client_timeout;
  // Sometimes switch to a random node, so that deposed leaders also receive requests.
  if (random().Chance(150)) node_ = static_cast<int>(random().Below(static_cast<uint64_t>(cluster().size())));
  if (SimObserver* observer = cluster().observer()) observer->OnCall(node_, operation_);
  Try();
}

void Workload::Client::ChooseWrite() {
  const Settings& settings = workload_.settings_;
  operation_.kind = Kind::kPut;
  operation_.value = absl::StrCat("v", ++workload_.values_);
  if (settings.append_permille == 0) return;
  const uint64_t dice = random().Below(1000);
  if (dice < settings.append_permille) {
    operation_.kind = Kind::kAppend;
    operation_.value->insert(0, ",");
  }
  if (dice < 1000 - settings.add_permille || workload_.unknown_adds_ >= kUnknownAdds) return;
  operation_.kind = Kind::kAdd;
  operation_.key = "sum";
  operation_.value = absl::StrCat(workload_.values_);
}

// Returns how long the client waits for the response to one attempt.
Duration Workload::Client::Timeout() const {
  const Duration left = deadline_ - now();
  const Settings& settings = workload_.settings_;
  return std::max(retries_writes() ? std::min(left, settings.client_timeout / 3) : left, Duration(1ms));
}

void Workload::Client::Try() {
  const uint64_t attempt = ++attempt_;
  Travel([this, attempt] { Arrive(attempt); });
  After(Timeout(), [this, attempt] { OnTimeout(attempt); });
}

void Workload::Client::Arrive(uint64_t attempt) {
  if (attempt != attempt_ || !in_progress_) return;
  if (!cluster().up(node_)) return Travel([this, attempt] { OnProposed(attempt, NotLeaderError("")); });
  const Duration left = Timeout();
  if (operation_.kind == Kind::kGet) {
    return cluster().Get(node_, operation_.key, left, [this, attempt](auto found) {
      Travel([this, attempt, found = std::move(found)] { OnRead(attempt, found); });
    });
  }
  auto on_response = [this, attempt](absl::StatusOr<WriteOutcome> outcome) {
    Travel([this, attempt, outcome = std::move(outcome)] { OnProposed(attempt, outcome); });
  };
  cluster().Propose(node_, command_, left, std::move(on_response));
}

void Workload::Client::OnProposed(uint64_t attempt, const absl::StatusOr<WriteOutcome>& outcome) {
  if (attempt != attempt_ || !in_progress_) return;
  if (outcome.ok()) {
    if (const absl::Status parsed = TakeAnswer(*outcome, operation_); !parsed.ok()) {
      return cluster().ReportViolation(absl::StrCat("responses: ", std::string(parsed.message())));
    }
    return Finish(operation_.outcome);
  }
  const absl::Status& status = outcome.status();
  const bool certainly_not = absl::IsFailedPrecondition(status) || absl::IsAborted(status) ||
                             absl::IsResourceExhausted(status) || absl::IsUnimplemented(status);
  if (certainly_not || operation_.kind == Kind::kGet) return TryElsewhere(LeaderHint(status));
  // The write's outcome is unknown. The linearizability checker can handle only a limited number of such writes, and a
  // broken connection would produce many in a short time. So let the client wait for this write's timeout before it
  // continues.
  if (workload_.settings_.ordered_connections && !retries_writes()) return;
  Uncertain();
}

// Handles an attempt that may or may not have taken effect. Only a write with an Idempotency-Key is retried, because
// any other write could be applied twice.
void Workload::Client::Uncertain() {
  uncertain_ = true;
  if (retries_writes() && now() < deadline_) return TryElsewhere({});
  Finish(Operation::Outcome::kUnknown);
}

void Workload::Client::OnRead(uint64_t attempt, const absl::StatusOr<std::optional<VersionedValue>>& found) {
  if (attempt != attempt_ || !in_progress_) return;
  if (!found.ok()) return TryElsewhere(LeaderHint(found.status()));
  operation_.version = 0;
  if (found->has_value()) {
    operation_.value = std::string((*found)->value.view());
    operation_.version = (*found)->version.value;
  }
  Finish(Operation::Outcome::kOk);
}

void Workload::Client::OnTimeout(uint64_t attempt) {
  if (attempt != attempt_ || !in_progress_) return;
  node_ = static_cast<int>(random().Below(static_cast<uint64_t>(cluster().size())));
  Uncertain();
}

void Workload::Client::TryElsewhere(const NodeId& hint) {
  const int hinted = cluster().IndexOf(hint);
  node_ = hinted >= 0 ? hinted : static_cast<int>(random().Below(static_cast<uint64_t>(cluster().size())));
  const uint64_t attempt = ++attempt_;
  After(random().Between(2ms, 60ms), [this, attempt] {
    if (attempt != attempt_ || !in_progress_) return;
    if (now() >= deadline_) return Finish(uncertain_ ? Operation::Outcome::kUnknown : Operation::Outcome::kFailed);
    Try();
  });
}

void Workload::Client::Finish(Operation::Outcome outcome) {
  in_progress_ = false;
  operation_.outcome = outcome;
  operation_.returned = now();
  operations_.Learn(operation_);
  const bool may_add = operation_.kind == Kind::kAdd || operation_.kind == Kind::kTransaction;
  if (outcome == Operation::Outcome::kUnknown && may_add) ++workload_.unknown_adds_;
  if ((outcome == Operation::Outcome::kOk || outcome == Operation::Outcome::kRejected) && workload_.cluster_.tracing())
    workload_.cluster_.LogTrace(ToString(operation_));
  if (SimObserver* observer = cluster().observer()) observer->OnAnswer(operation_);
  workload_.history_.push_back(operation_);
  Think();
}

Workload::Workload(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings, uint64_t seed)
    : scheduler_(scheduler), cluster_(cluster), settings_(settings) {
  for (int i = 0; i <= settings.clients; ++i) clients_.push_back(std::make_unique<Client>(*this, i, seed));
}
Workload::~Workload() = default;

void Workload::Begin() {
  for (auto& client : clients_) client->Think();
  if (settings_.large_value_bytes > 0) ScheduleLargeValue();
}

// Schedules the next write of a large value. On average, these writes use at most an eighth of the network bandwidth.
// They are not recorded for the linearizability check, because no client reads their key.
void Workload::ScheduleLargeValue() {
  // Estimate the time to replicate one large value. Allow one extra disk access per node, because the leader may have
  // to reread the value from its log.
  const Duration cost =
      TransferTime(settings_, settings_.large_value_bytes) + settings_.nodes * settings_.disks.sync_high;
  const Duration interval = std::max<Duration>(8 * cost, 1s);
  scheduler_.At(scheduler_.now() + scheduler_.random().Between(Duration(0), 2 * interval), kEnvironment, [this] {
    if (ending_) return;
    if (const int leader = cluster_.leader(); leader >= 0) {
      std::string value = absl::StrCat("v", ++values_);
      value.resize(settings_.large_value_bytes, '.');
      cluster_.Propose(leader, PutCommand("large", value), settings_.client_timeout, [](const auto&) {});
    }
    ScheduleLargeValue();
  });
}

History Workload::history() const {
  History history = history_;
  for (const auto& client : clients_) {
    if (client->open() == nullptr) continue;
    history.push_back(*client->open());
    history.back().outcome = Operation::Outcome::kUnknown;
  }
  return history;
}

int Workload::AcknowledgedSince(Time since) const {
  int count = 0;
  for (auto operation = history_.rbegin(); operation != history_.rend(); ++operation) {
    if (operation->returned < since) break;
    if (operation->invoked >= since && operation->kind != Kind::kGet && operation->outcome == Operation::Outcome::kOk)
      ++count;
  }
  return count;
}

}  // namespace raftly
