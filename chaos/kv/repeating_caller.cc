#include "chaos/kv/repeating_caller.h"

#include "chaos/kv/requests.h"
#include "server/kv/store/command.h"
#include "server/kv/store/outcome.h"

namespace raftly {
namespace {

constexpr Duration kPollInterval = std::chrono::milliseconds(100);
// An attempt that no leader has taken within this time is given up. A repetition is recognized only while its record
// exists, and that is at least two seconds after the first call has ended.
constexpr Duration kAttemptTimeout = std::chrono::milliseconds(500);

}  // namespace

void RepeatingCaller::OnSucceeded(const Operation& operation, const std::string& command, Index seen, Time now) {
  if (call_ && now < call_->due + kAttemptTimeout) return;
  const std::string key = DecodeCommand(command).idempotency_key;
  if (!key.empty()) call_ = Call{.command = CommandOf(operation, key, seen), .due = now};
}

void RepeatingCaller::Attach(RaftNode& node, EventLoop& loop, const std::function<Time()>& now) {
  loop.PostAt(loop.Now() + kPollInterval, [this, &node, &loop, now] {
    SendIfDue(node, loop, now());
    Attach(node, loop, now);
  });
}

void RepeatingCaller::SendIfDue(RaftNode& node, EventLoop& loop, Time now) {
  if (!call_ || call_->in_flight || now < call_->due || now >= call_->due + kAttemptTimeout) return;
  if (node.status().role != Role::kLeader) return;
  call_->in_flight = true;
  node.Propose(call_->command, loop.Now() + kAttemptTimeout,
               [this, command = call_->command](const absl::StatusOr<Applied>& applied) {
                 if (applied.ok()) OnResponse(command, *applied);
               });
}

void RepeatingCaller::OnResponse(const std::string& command, const Applied& applied) {
  const absl::StatusOr<WriteOutcome> outcome = DecodeOutcome(applied.result, applied.at.index);
  if (outcome.ok() && outcome->version == applied.at.index)
    report_({.kind = Violation::kLateCallRepeated, .index = applied.at.index, .command = command});
  if (!call_ || call_->command != command || std::exchange(call_->recognized, true)) return;
  call_->due += time_to_live_ + random_.Between(Duration(0), 2 * clock_every_);
  call_->in_flight = false;
}

}  // namespace raftly
