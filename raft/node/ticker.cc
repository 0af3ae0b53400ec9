#include "raft/node/ticker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/adapter/envelope.h"
#include "raft/adapter/user_code_error.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr Duration kTickProposalTimeout = std::chrono::seconds(5);
// How soon a node notices that it leads, even if it ticks rarely.
constexpr Duration kLeadershipPollInterval = std::chrono::milliseconds(250);

}  // namespace

void Ticker::Start() {
  RAFTLY_CHECK(interval_ > Duration(0), "tick_interval must be positive");
  PollLater();
}

// Only this pause counts as elapsed time. While a tick waits for its place in the log, a renewal can overtake it, and
// the next tick must not count that wait against the renewal.
void Ticker::PollLater() {
  paused_at_ = loop_.Now();
  loop_.PostAt(paused_at_ + (measures_ ? interval_ : std::min(interval_, kLeadershipPollInterval)), [this] { Poll(); });
}

void Ticker::Poll() {
  if (stopped_) return;
  const NodeStatus status = node_.status();
  const bool leads = status.role == Role::kLeader;
  if (leads && std::exchange(term_, status.term) != status.term) {
    entry_of_term_ = status.last_index;
    measures_ = false;
  }
  const bool is_current = leads && status.last_applied >= entry_of_term_;
  if (!std::exchange(measures_, is_current) || !is_current) return PollLater();
  // A much longer pause means that this process was suspended, so clients could not renew anything.
  const Duration elapsed = std::min(loop_.Now() - paused_at_, interval_ * 3 / 2);
  node_.WithState(
      [this, term = term_, elapsed](const absl::Status& usable) { usable.ok() ? Tick(term, elapsed) : PollLater(); });
}

void Ticker::Tick(Term term, Duration elapsed) {
  const absl::StatusOr<std::optional<std::string>> command = machine_.Tick(elapsed);
  if (!command.ok()) return node_.Abort(command.status());
  if (!*command) return PollLater();
  node_.Propose(EncodeEnvelope({.command = **command, .only_in_term = term}), loop_.Now() + kTickProposalTimeout,
                [this](const absl::StatusOr<Applied>& applied) {
                  // A command that is too large would fail at every tick, and nobody would notice.
                  if (absl::IsInvalidArgument(applied.status()))
                    return node_.Abort(UserCodeError(absl::StrCat("Tick failed: ", applied.status().message())));
                  PollLater();
                });
}

}  // namespace raftly
