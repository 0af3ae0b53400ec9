#include "tests/core/support/core_checker.h"

#include <algorithm>
#include <utility>

namespace raftly {

void CoreChecker::OnCrash() {
  open_calls_.clear();
  asked_.clear();
  committed_.clear();
  leaders_.clear();
  commit_ = core().commit();
  snapshot_index_ = core().applying_index();
  Require(votes_.empty() || core().term() >= votes_.rbegin()->first, "the node forgot a term in which it had voted");
  term_ = core().term();
  voted_for_ = core().voted_for();
}

void CoreChecker::Check() {
  CheckState();
  CheckRole();
  CheckProgress();
  CheckCommitted();
  CheckMessages();
  for (const CoreEvent& event : node_.events) {
    if (std::holds_alternative<MessageRejected>(event)) ++tally_.rejected;
    if (std::holds_alternative<LogTruncated>(event)) ++tally_.truncated;
    if (std::holds_alternative<SnapshotInstalled>(event)) ++tally_.installed;
    const auto* campaign = std::get_if<ElectionStarted>(&event);
    if (campaign != nullptr && campaign->reason == ElectionReason::kLeadershipTransfer) ++tally_.leadership_transfers;
    const auto* transfer = std::get_if<LeadershipTransferEvent>(&event);
    if (transfer != nullptr && transfer->what == LeadershipTransferEvent::Phase::kDone) ++tally_.leadership_transfers;
    if (const auto* found = std::get_if<LeaderChanged>(&event); found != nullptr && !found->leader.empty()) {
      const auto [known, first] = leaders_.emplace(found->term, found->leader);
      Require(known->second == found->leader, "two leaders in one term");
    }
    const auto* changed = std::get_if<RoleChanged>(&event);
    if (changed != nullptr && changed->to == Role::kLeader) ++tally_.led;
  }
  node_.events.clear();
  node_.outcomes.clear();
}

void CoreChecker::CheckState() {
  Require(core().term() >= term_, "the term decreased");
  Require(core().term() <= kMaxTerm, "the term exceeds the maximum");
  const bool kept = core().term() > term_ || voted_for_.empty() || core().voted_for() == voted_for_;
  Require(kept, "the vote of a term changed");
  Require(core().commit() >= commit_, "the commit index decreased");
  const Log& log = core().log();
  Require(core().snapshot().index >= log.base().index, "there is a gap between the snapshot and the log");
  Require(core().snapshot().index <= core().commit(), "the snapshot contains uncommitted entries");
  Require(core().commit() <= log.last().index, "the commit index is after the end of the log");
  Require(core().stable() <= log.last().index, "an index after the end of the log is marked as durable");
  Require(log.last().term <= core().term(), "the last entry has a later term than the node");
  if (log.last().index > log.first()) {
    const Index any = log.first() + 1 + Any(log.last().index - log.first());
    Require(log.TermAt(any - 1) <= log.TermAt(any), "terms decrease in the log");
  }
  term_ = core().term();
  voted_for_ = core().voted_for();
  commit_ = core().commit();
}

void CoreChecker::CheckRole() {
  const bool leads = core().role() == Role::kLeader;
  Require(leads == (core().leader() == core().self()), "only a leader may name itself as leader, and it must");
  Require(core().progress().size() == (leads ? peers_.size() : 0),
          "a leader must track all peers, and other nodes none");
  if (core().role() == Role::kCandidate || leads) {
    Require(core().voted_for() == core().self(), "campaigns or leads without a vote for itself");
    Require(core().may_vote(), "campaigns or leads without the right to vote");
  }
  if (core().role() == Role::kCandidate || core().role() == Role::kPreCandidate) {
    Require(core().leader().empty(), "campaigns while it follows a leader");
  }
}

void CoreChecker::CheckProgress() {
  const Index last = core().log().last().index;
  for (const auto& [peer, progress] : core().progress()) {
    Require(progress.match() < progress.next(), "the next entry to send is already acknowledged");
    Require(progress.next() <= last + 1, "the next entry to send is more than one after the end of the log");
    const size_t in_flight = progress.window().in_flight().size();
    Require(in_flight <= (progress.state() == Progress::State::kProbe ? 1 : 64), "too many appends in flight");
  }
}

// Checks that committed entries reach the state machine in order and only once, and that they never change.
void CoreChecker::CheckCommitted() {
  for (const LogPosition& at : std::exchange(node_.loads, {})) {
    Require(at.index > snapshot_index_ + committed_.size(), "loaded a snapshot that is older than the applied state");
    snapshot_index_ = at.index;
    committed_.clear();
  }
  for (Entry& entry : node_.committed) {
    Require(entry.index == snapshot_index_ + committed_.size() + 1, "delivered out of order");
    committed_.push_back(std::move(entry));
    ++tally_.committed;
  }
  node_.committed.clear();
  Require(snapshot_index_ + committed_.size() == core().applying_index(),
          "applying_index() differs from the last delivered entry");
  Require(core().applying_index() == core().commit() || !node_.reads.empty(), "committed entries were not delivered");
  if (committed_.empty() || !violation_.empty()) return;
  const Entry& any = committed_[Any(committed_.size())];
  const auto unchanged = [&](const Entry& entry) {
    const Log& log = core().log();
    if (!log.Contains(entry.index)) return entry.index <= log.base().index;
    return log.TermAt(entry.index) == entry.term && (!log.IsInMemory(entry.index) || log.At(entry.index) == entry);
  };
  Require(unchanged(any), "a committed entry changed");
  Require(unchanged(committed_.back()), "the last committed entry changed");
}

void CoreChecker::CheckMessages() {
  for (Message& message : node_.outbox) {
    if (const auto* answer = std::get_if<Answer>(&message)) {
      CheckAnswer(*answer);
      continue;
    }
    auto& call = std::get<Call>(message);
    Require(std::find(peers_.begin(), peers_.end(), call.to) != peers_.end(), "sent a request to a non-member");
    if (const auto* append = std::get_if<AppendRequest>(&call.request)) CheckAppend(*append);
    if (const auto* chunk = std::get_if<InstallSnapshotRequest>(&call.request)) CheckChunk(*chunk);
    open_calls_.push_back(std::move(call));
    if (open_calls_.size() > kMaxOpenCalls) open_calls_.pop_front();
  }
  node_.outbox.clear();
  if (node_.disk_is_busy() || !node_.chunks.empty()) return;
  // Once all disk writes are complete, the node must have answered every request. The exception is a ReadIndex request
  // to a leader, which must first confirm its leadership with a quorum.
  const bool leads = core().role() == Role::kLeader;
  Require(std::all_of(asked_.begin(), asked_.end(),
                      [&](const auto& open) { return leads && std::holds_alternative<ReadIndexRequest>(open.second); }),
          "a request was not answered although the disk is idle");
}

void CoreChecker::CheckAnswer(const Answer& answer) {
  const auto asked = asked_.extract(answer.id);
  Require(!asked.empty(), "answered an unknown request, or answered twice");
  if (asked.empty() || !answer.reply) return;
  const Request& request = asked.mapped();
  if (std::holds_alternative<IdentifyRequest>(request))
    return Require(std::holds_alternative<IdentifyReply>(*answer.reply), "the reply does not fit the request");
  const auto* vote = std::get_if<VoteRequest>(&request);
  Require((vote != nullptr) == std::holds_alternative<VoteReply>(*answer.reply), "the reply does not fit the request");
  if (!violation_.empty()) return;
  const bool to_read = std::holds_alternative<ReadIndexRequest>(request);
  Require(to_read == std::holds_alternative<ReadIndexReply>(*answer.reply), "the reply does not fit the request");
  if (to_read) return;
  const bool to_take_over = std::holds_alternative<TimeoutNowRequest>(request);
  Require(to_take_over == std::holds_alternative<TimeoutNowReply>(*answer.reply), "the reply does not fit the request");
  if (to_take_over) return;
  const bool to_chunk = std::holds_alternative<InstallSnapshotRequest>(request);
  Require(to_chunk == std::holds_alternative<InstallSnapshotReply>(*answer.reply),
          "the reply does not fit the request");
  if (to_chunk) return;
  if (vote == nullptr) {
    tally_.accepted += std::get<AppendReply>(*answer.reply).success ? 1 : 0;
  } else if (std::get<VoteReply>(*answer.reply).granted && !vote->pre_vote) {
    const auto [cast, first] = votes_.emplace(vote->term, vote->candidate);
    Require(cast->second == vote->candidate, "two votes in one term");
  }
}

void CoreChecker::CheckAppend(const AppendRequest& append) {
  Require(append.leader == core().self(), "sent an append in another node's name");
  Require(append.commit <= append.prev.index + append.entries.size(),
          "sent a commit index that the append does not prove");
  Require(append.leader_last >= append.prev.index + append.entries.size(),
          "sent entries after its reported end of the log");
  Term previous = append.prev.term;
  for (const Entry& entry : append.entries) {
    Require(entry.term >= previous && entry.term <= append.term,
            "sent entries with decreasing terms or of a later term");
    previous = entry.term;
  }
}

void CoreChecker::CheckChunk(const InstallSnapshotRequest& chunk) {
  ++tally_.sent;
  Require(chunk.leader == core().self(), "sent a snapshot in another node's name");
  Require(chunk.last_included.index <= core().snapshot().index, "sends a snapshot that it does not have");
  Require(chunk.last_included.index >= core().log().base().index,
          "sent a snapshot after compacting the log that follows it");
  Require(chunk.offset <= chunk.size, "sent a chunk that starts after the end of the snapshot");
}

}  // namespace raftly
