#include "lab/run/scripted_clients.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "server/kv/store/outcome.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Type = Action::Type;

constexpr Duration kRetryAfter = 50ms;
constexpr Actor kClients = 6000;

std::string EncodedCommand(const Action& action, int client) {
  using enum Command::Op;
  const Command::Op op = action.what == Type::kPut      ? kPut
                         : action.what == Type::kAppend ? kAppend
                         : action.what == Type::kAdd    ? kAdd
                                                        : kDelete;
  return EncodeCommand({.op = op,
                        .key = action.key,
                        .value = op == kPut || op == kAppend ? action.value : "",
                        .delta = op == kAdd ? action.number : 0,
                        .idempotency_key = action.retries == 0 ? "" : absl::StrCat("action", client)});
}

// Returns OUT_OF_RANGE if the command was an addition that the store could not perform.
absl::Status StatusOfWrite(const absl::StatusOr<Applied>& applied) {
  if (!applied.ok()) return applied.status();
  const absl::StatusOr<WriteOutcome> outcome = DecodeOutcome(applied->result, applied->at.index);
  if (!outcome.ok() || outcome->kind != WriteOutcome::Kind::kNotNumber) return absl::OkStatus();
  return absl::OutOfRangeError("the value is not a number, or the sum is too large");
}

}  // namespace

void ScriptedClients::StartOperation(const Action& action, int node) {
  using Kind = Operation::Kind;
  Invocation invocation{.action = action,
                        .operation = {.client = static_cast<int>(invocations_.size()) + 1,
                                      .kind = action.what == Type::kPut      ? Kind::kPut
                                              : action.what == Type::kAppend ? Kind::kAppend
                                              : action.what == Type::kAdd    ? Kind::kAdd
                                              : action.what == Type::kDelete ? Kind::kDelete
                                                                             : Kind::kGet,
                                      .key = action.key,
                                      .value = {},
                                      .invoked = scheduler_.now(),
                                      .outcome = Operation::Outcome::kUnknown},
                        .node = node};
  if (action.what == Type::kPut || action.what == Type::kAppend) invocation.operation.value = action.value;
  if (action.what == Type::kAdd) invocation.operation.value = std::to_string(action.number);
  if (action.what != Type::kGet) invocation.command = EncodedCommand(action, invocation.operation.client);
  invocations_.push_back(std::move(invocation));
  Send(invocations_.size() - 1);
}

bool ScriptedClients::Awaited(size_t number, int attempt) const {
  return !over_ && !invocations_[number].answered && invocations_[number].attempt == attempt;
}

void ScriptedClients::Send(size_t number) {
  Invocation& invocation = invocations_[number];
  const int node = invocation.node;
  const int attempt = invocation.attempt;
  invocation.waiting = true;
  invocation.node_is_down = node >= 0 && !cluster_.up(node);
  invocation.call = trace_.Add(EventType::kCall, trace_.CallOf(number + 1, attempt, node, invocation.operation));
  if (node < 0) return OnReply(number, attempt, absl::FailedPreconditionError("there is no leader"));
  if (invocation.node_is_down) return OnReply(number, attempt, absl::FailedPreconditionError("the node is down"));
  const Time deadline = scheduler_.now() + invocation.action.time;
  // A paused or dead node sends no response, so the client needs a timeout of its own.
  scheduler_.At(deadline + kRetryAfter, kClients, [this, number, attempt] {
    if (Awaited(number, attempt)) OnReply(number, attempt, absl::UnavailableError("no response"));
  });
  if (invocation.action.what == Type::kGet) {
    const KvMachine& machine = cluster_.machine(node);
    return cluster_.node(node).Read(deadline, [this, number, attempt, &machine](const absl::Status& status) {
      if (!Awaited(number, attempt)) return;
      if (status.ok()) invocations_[number].operation.value = machine.Get(invocations_[number].operation.key);
      OnReply(number, attempt, status);
    });
  }
  const auto on_applied = [this, number, attempt](absl::StatusOr<Applied> applied) {
    if (!Awaited(number, attempt)) return;
    const absl::Status status = StatusOfWrite(applied);
    if (status.ok()) {
      invocations_[number].at = applied->at;
      safety_checker_.OnClientAcknowledged(applied->at, invocations_[number].command);
      trace_.OnWriteConfirmed(invocations_[number].node, applied->at, invocations_[number].command);
    }
    OnReply(number, attempt, status);
  };
  const Effect effect = invocation.action.what == Type::kDelete ? Effect::kShrinksState : Effect::kGrowsState;
  cluster_.node(node).Propose(invocation.command, deadline, on_applied, Batching::kImmediate, effect);
}

void ScriptedClients::OnReply(size_t number, int attempt, const absl::Status& status) {
  const bool retry = !status.ok() && !absl::IsOutOfRange(status) && attempt <= invocations_[number].action.retries;
  RecordAnswer(number, status, retry);
  if (!retry) return;
  ++invocations_[number].attempt;
  scheduler_.At(scheduler_.now() + kRetryAfter, kClients, [this, number, attempt] {
    if (!Awaited(number, attempt + 1)) return;
    invocations_[number].node = cluster_.leader();
    Send(number);
  });
}

void ScriptedClients::RecordAnswer(size_t number, const absl::Status& status, bool retry) {
  using Outcome = Operation::Outcome;
  Invocation& invocation = invocations_[number];
  Operation& operation = invocation.operation;
  invocation.waiting = false;
  invocation.answered = !retry;
  operation.returned = scheduler_.now();
  // Reads are classified like writes, so that the trace can tell a refusal from a missing answer.
  operation.outcome = absl::IsOutOfRange(status) ? Outcome::kRejected : OutcomeOf(Operation::Kind::kPut, status);
  Trace::Fields fields = trace_.AnswerOf(number + 1, operation);
  if (!status.ok()) {
    fields.Set(field::kWhy, std::string(status.message()));
    if (invocation.node_is_down) fields.Set(field::kDown, true);
  } else if (operation.kind != Operation::Kind::kGet) {
    fields.Set(field::kIndex, invocation.at.index.value);
    fields.Set(field::kTerm, invocation.at.term.value);
  }
  if (retry) fields.Set(field::kRetry, true);
  invocation.answer = trace_.Add(EventType::kAnswer, fields);
  invocation.uncertain = invocation.uncertain || operation.outcome == Outcome::kUnknown;
  if (retry || (operation.outcome == Outcome::kFailed && invocation.uncertain)) operation.outcome = Outcome::kUnknown;
  on_answer_();
}

void ScriptedClients::AbandonOpenOperations() {
  over_ = true;
  for (size_t number = 0; number < invocations_.size(); ++number) {
    if (invocations_[number].waiting) RecordAnswer(number, absl::UnavailableError("the run has ended"), false);
  }
}

std::vector<AcknowledgedWrite> ScriptedClients::acknowledged() const {
  std::vector<AcknowledgedWrite> writes;
  for (size_t i = 0; i < invocations_.size(); ++i) {
    const Invocation& invocation = invocations_[i];
    if (invocation.command.empty() || invocation.operation.outcome != Operation::Outcome::kOk) continue;
    writes.push_back(
        {.by = cluster_.id(invocation.node), .command = invocation.command, .at = invocation.at, .operation = i});
  }
  return writes;
}

}  // namespace raftly
