#include "chaos/harness/clients.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "chaos/kv/kv_machine.h"

namespace raftly {

size_t Clients::AddInvocation(int node, Operation::Kind kind, const std::string& key,
                              std::optional<std::string> value) {
  Invocation invocation;
  invocation.operation = {.client = node + 1,
                          .kind = kind,
                          .key = key,
                          .value = std::move(value),
                          .invoked = harness_.now(),
                          .returned = harness_.now(),
                          .outcome = Operation::Outcome::kUnknown};
  invocation.node = harness_.id(node);
  invocations_->push_back(std::move(invocation));
  return invocations_->size() - 1;
}

void Clients::RecordResponse(Invocation& invocation, Time now, const absl::Status& status) {
  invocation.answered = true;
  invocation.status = status;
  invocation.operation.returned = now;
  invocation.operation.outcome = OutcomeOf(invocation.operation.kind, status);
}

size_t Clients::Put(int node, const std::string& key, const std::string& value, Duration timeout) {
  const size_t number = AddInvocation(node, Operation::Kind::kPut, key, value);
  harness_.Propose(node, PutCommand(key, value), timeout,
                   [&harness = harness_, invocations = invocations_, number](const absl::StatusOr<Applied>& applied) {
                     Invocation& invocation = (*invocations)[number];
                     RecordResponse(invocation, harness.now(), applied.status());
                     if (applied.ok()) invocation.at = applied->at;
                   });
  return number;
}

size_t Clients::Get(int node, const std::string& key, Duration timeout) {
  const size_t number = AddInvocation(node, Operation::Kind::kGet, key, std::nullopt);
  harness_.Read(
      node, key, timeout,
      [&harness = harness_, invocations = invocations_, number](absl::StatusOr<std::optional<std::string>> got) {
        Invocation& invocation = (*invocations)[number];
        RecordResponse(invocation, harness.now(), got.status());
        if (got.ok()) invocation.operation.value = *std::move(got);
      });
  return number;
}

History Clients::history() const {
  History history;
  for (const Invocation& invocation : *invocations_) {
    history.push_back(invocation.operation);
    if (!invocation.answered) history.back().returned = harness_.now();
  }
  return history;
}

std::vector<AcknowledgedWrite> Clients::acknowledged() const {
  std::vector<AcknowledgedWrite> writes;
  for (size_t i = 0; i < invocations_->size(); ++i) {
    const Invocation& invocation = At(i);
    if (invocation.operation.kind != Operation::Kind::kPut || !succeeded(i)) continue;
    const Operation& put = invocation.operation;
    writes.push_back({invocation.node, PutCommand(put.key, put.value.value_or("")), invocation.at, i});
  }
  return writes;
}

std::vector<std::string> Clients::keys() const {
  std::vector<std::string> keys;
  for (const Invocation& invocation : *invocations_) {
    const Operation& operation = invocation.operation;
    if (operation.kind != Operation::Kind::kPut) continue;
    if (std::find(keys.begin(), keys.end(), operation.key) == keys.end()) keys.push_back(operation.key);
  }
  return keys;
}

}  // namespace raftly
