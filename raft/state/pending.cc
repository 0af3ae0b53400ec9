#include "raft/state/pending.h"

#include "raft/state/errors.h"
#include "raftly/advanced/check.h"

namespace raftly {

template <class Result>
absl::Status CompletionCallback<Result>::StoppingStatus() {
  return StoppingError();
}
template class CompletionCallback<absl::StatusOr<Applied>>;
template class CompletionCallback<absl::Status>;

RequestId PendingRequests::AddProposal(Time deadline, ProposalCompletion done) {
  const RequestId id = ++last_id_;
  proposals_.emplace(id, Proposal{deadline, {}, std::move(done)});
  deadlines_.emplace(deadline, id);
  return id;
}

RequestId PendingRequests::AddRead(Time deadline, ReadCompletion done) {
  const RequestId id = ++last_id_;
  reads_.emplace(id, Read{deadline, {}, std::move(done)});
  deadlines_.emplace(deadline, id);
  return id;
}

void PendingRequests::Accept(RequestId id, LogPosition at) {
  const auto found = proposals_.find(id);
  if (found == proposals_.end()) return;
  found->second.at = at;
  by_index_.emplace(at.index, id);
}

void PendingRequests::Complete(RequestId id, absl::StatusOr<Applied> applied) {
  const auto found = proposals_.find(id);
  if (found != proposals_.end()) TakeProposal(found).done(std::move(applied));
}

void PendingRequests::Fail(RequestId id, const absl::Status& why) {
  if (const auto found = proposals_.find(id); found != proposals_.end()) {
    TakeProposal(found).done(why);
  } else {
    TakeRead(id)(why);
  }
}

void PendingRequests::SetReadIndex(RequestId id, Index index) {
  const auto found = reads_.find(id);
  if (found == reads_.end()) return;
  found->second.index = index;
  reads_by_index_.emplace(index, id);
}

std::optional<ConfirmedRead> PendingRequests::TakeReadUpTo(Index through) {
  if (reads_by_index_.empty() || reads_by_index_.begin()->first > through) return std::nullopt;
  const auto [index, id] = *reads_by_index_.begin();
  return ConfirmedRead{index, TakeRead(id)};
}

// Removes the pending read `id` and returns its callback. Returns an empty callback if the read is no longer pending.
ReadCompletion PendingRequests::TakeRead(RequestId id) {
  const auto found = reads_.find(id);
  if (found == reads_.end()) return {};
  deadlines_.erase({found->second.deadline, id});
  reads_by_index_.erase({found->second.index, id});
  ReadCompletion done = std::move(found->second.done);
  reads_.erase(found);
  return done;
}

PendingRequests::Proposal PendingRequests::TakeProposal(std::map<RequestId, Proposal>::iterator proposal) {
  const RequestId id = proposal->first;
  Proposal taken = std::move(proposal->second);
  deadlines_.erase({taken.deadline, id});
  const auto [begin, end] = by_index_.equal_range(taken.at.index);
  for (auto it = begin; it != end; ++it) {
    if (it->second != id) continue;
    by_index_.erase(it);
    break;
  }
  proposals_.erase(proposal);
  return taken;
}

std::vector<CommittedEntry> PendingRequests::Commit(Entries committed, bool match_term) {
  std::vector<CommittedEntry> result;
  result.reserve(committed.size());
  for (Entry& entry : committed) {
    result.push_back({std::move(entry), {}});
    const LogPosition at = result.back().entry.position();
    if (match_term && at.term > std::exchange(committed_term_, at.term)) AbortBelow(at.term);
    for (auto it = by_index_.find(at.index); it != by_index_.end(); it = by_index_.find(at.index)) {
      Proposal proposal = TakeProposal(proposals_.find(it->second));
      if (proposal.at == at || !match_term) {
        result.back().waiters.push_back(std::move(proposal.done));
      } else {
        proposal.done(OverwrittenError(proposal.at, at.term));
      }
    }
  }
  return result;
}

// Fails all uncommitted proposals from terms before `term`. Requires: an entry of `term` is committed. Terms in a log
// never decrease, so no proposal from an older term can be committed after that entry.
void PendingRequests::AbortBelow(Term term) {
  std::vector<RequestId> lost;
  for (const auto& [index, id] : by_index_) {
    if (proposals_.at(id).at.term < term) lost.push_back(id);
  }
  for (const RequestId id : lost) {
    Proposal proposal = TakeProposal(proposals_.find(id));
    proposal.done(OverwrittenError(proposal.at, term));
  }
}

void PendingRequests::Skip(Index through) {
  while (!by_index_.empty() && by_index_.begin()->first <= through) {
    TakeProposal(proposals_.find(by_index_.begin()->second)).done(TimedOutError());
  }
}

void PendingRequests::Expire(Time now) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) Fail(deadlines_.begin()->second, TimedOutError());
}

Time PendingRequests::next_deadline() const { return deadlines_.empty() ? kNever : deadlines_.begin()->first; }

void PendingRequests::FailAll(const absl::Status& why) {
  while (!deadlines_.empty()) Fail(deadlines_.begin()->second, why);
}

}  // namespace raftly
