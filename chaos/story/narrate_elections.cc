// Tells who is elected, who tries without success, and why leaders step down.
#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "chaos/story/narration.h"
#include "raftly/advanced/core_event.h"

namespace raftly {
namespace {

// Campaigns that start within this time count as simultaneous.
constexpr Duration kSameMoment = std::chrono::milliseconds(5);

bool IsPreVote(const TraceEvent& campaign) { return campaign.Get(field::kRole) == ToString(Role::kPreCandidate); }

std::string PlainRejection(VoteRejection why) {
  constexpr std::pair<VoteRejection, const char*> kWords[] = {
      {VoteRejection::kNonMember, "the candidate is not a member"},
      {VoteRejection::kLeaderAlive, "the leader is still there"},
      {VoteRejection::kOldTerm, "the candidate's term is outdated"},
      {VoteRejection::kNoVotingRight, "a node that has lost its data may not vote"},
      {VoteRejection::kLogBehind, "the candidate's log is behind"},
      {VoteRejection::kVotedForOther, "each node has only one vote per term"},
  };
  for (const auto& [rejection, words] : kWords) {
    if (why == rejection) return words;
  }
  return std::string(ToString(why));
}

std::string PlainReason(RoleReason why) {
  constexpr std::pair<RoleReason, const char*> kWords[] = {
      {RoleReason::kLostQuorum, "it no longer hears from a majority"},
      {RoleReason::kReplicationStalled, "its entries no longer reach a majority"},
      {RoleReason::kNoSpace, "its disk is full"},
      {RoleReason::kDiskStalled, "its disk has stalled"},
      {RoleReason::kDiskLags, "its disk has fallen behind"},
      {RoleReason::kNetworkSlow, "its network is slow"},
      {RoleReason::kApplyLags, "its state machine has fallen behind"},
      {RoleReason::kCorruptData, "its data is corrupt"},
      {RoleReason::kRemoved, "it is no longer a voter"},
      {RoleReason::kClusterFound, "it has learned that a cluster exists"},
      {RoleReason::kLeaderFound, "it found another leader"},
      {RoleReason::kLeadershipTransfer, "it was asked to"},
  };
  for (const auto& [reason, words] : kWords) {
    if (why == reason) return words;
  }
  return std::string(ToString(why));
}

struct CampaignResult {
  bool failed = true;
  std::vector<std::pair<NodeId, VoteRejection>> rejections;  // who rejected the candidate, and why
};

// Looks ahead to the end of a campaign. A campaign does not count as failed if its candidate soon follows a leader,
// because that happens in many ordinary elections.
CampaignResult ResultOf(const Narration& narration, const TraceEvent& campaign) {
  const NodeId candidate = campaign.Get(field::kNode);
  CampaignResult result;
  for (const TraceEvent& event : narration.After(campaign)) {
    if (event.type == EventType::kClosing) break;
    if (event.type == EventType::kNoVote && event.Get(field::kFor) == candidate) {
      result.rejections.emplace_back(event.Get(field::kNode), event.Get(field::kRejection));
    } else if (event.type == EventType::kSent && event.Get(field::kTo) == candidate && event.Has(field::kRejection)) {
      result.rejections.emplace_back(event.Get(field::kFrom), event.Get(field::kRejection));
    }
    if (event.Get(field::kNode) != candidate) continue;
    if (event.type == EventType::kRole && event.Get(field::kRole) == ToString(Role::kLeader))
      return {.failed = false, .rejections = {}};
    if (event.type == EventType::kCampaign) {
      result.failed = IsPreVote(event) || !IsPreVote(campaign);
      break;
    }
    if (event.type == EventType::kProcess || (event.type == EventType::kLeader && !event.Get(field::kLeader).empty())) {
      result.failed = event.time - campaign.time > 2 * narration.experiment.timings.election_timeout;
      break;
    }
  }
  return result;
}

class ElectionNarrator {
 public:
  void operator()(Narration& narration, const TraceEvent& event) {
    if (event.type == EventType::kCampaign) {
      OnCampaign(narration, event);
    } else if (event.type == EventType::kVote) {
      OnVote(narration, event);
    } else if (event.type == EventType::kRole && narration.view.node(event.Get(field::kNode)).leads()) {
      OnElected(narration, event);
    } else if (event.type == EventType::kRole && narration.change.was_leader) {
      OnStepDown(narration, event);
    } else if (event.type == EventType::kTransfer) {
      const bool was_asked = narration.experiment.swarm && event.Get(field::kReason) == RoleReason::kLeadershipTransfer;
      const bool follows_request =
          was_asked && !narration.steps.empty() && narration.steps.back().key.starts_with("random:");
      DraftStep& step = follows_request ? narration.steps.back() : narration.Begin("step_down", event);
      if (follows_request) step.Include(event);
      step.variant = "transfer";
      step.tally = {"leadership is transferred", "leadership is transferred $ times"};
      step.text.Add(absl::StrCat(event.Get(field::kNode), " asks ", event.Get(field::kTo), " to take over as leader",
                                 follows_request ? "" : ", because " + PlainReason(event.Get(field::kReason)), "."));
    }
  }

 private:
  // The failed elections, or the failed pre-votes, since the latest fault or repair. The story tells them in one step.
  struct Failures {
    size_t step = 0;
    size_t actions = 0;  // Narration::actions at the first failure
    std::map<NodeId, int> campaigns;
    std::set<NodeId> simultaneous;
    std::optional<VoteRejection> why;  // the reason of the first rejection
    std::set<NodeId> rejecting;
  };

  void OnCampaign(Narration& narration, const TraceEvent& campaign) {
    const bool pre_vote = IsPreVote(campaign);
    if (!pre_vote) first_candidates_.try_emplace(campaign.Get(field::kTerm), campaign.Get(field::kNode));
    const CampaignResult result = ResultOf(narration, campaign);
    // Skip successful campaigns. Also skip a failed pre-vote that no node rejected, because it changes nothing.
    if (!result.failed || (pre_vote && result.rejections.empty())) return;
    const auto known = failures_.find(pre_vote);
    const bool still_unheard = known != failures_.end() && !known->second.why && result.rejections.empty() &&
                               known->second.campaigns.contains(campaign.Get(field::kNode));
    if (known == failures_.end() || (known->second.actions != narration.actions && !still_unheard)) {
      failures_[pre_vote] = {};
      failures_[pre_vote].step = narration.steps.size();
      failures_[pre_vote].actions = narration.actions;
      narration.Begin("campaign", campaign).variant = pre_vote ? "pre-vote" : "vote";
    }
    Failures& failures = failures_[pre_vote];
    DraftStep& step = narration.steps[failures.step];
    ++failures.campaigns[campaign.Get(field::kNode)];
    if (!pre_vote && campaign.time - step.time < kSameMoment) failures.simultaneous.insert(campaign.Get(field::kNode));
    for (const auto& [node, why] : result.rejections) {
      if (!failures.why) failures.why = why;
      if (failures.why == why) failures.rejecting.insert(node);
    }
    step.text = Describe(failures, pre_vote);
  }

  static Paragraph Describe(const Failures& failures, bool pre_vote) {
    Paragraph text;
    if (failures.simultaneous.size() > 1) {
      for (const NodeId& node : failures.simultaneous) {
        text.Add(node, "$", "$ start an election at the same moment, and each votes for itself.");
      }
      if (failures.campaigns.at(*failures.simultaneous.begin()) > 1) text.Add("This happens again and again.");
      text.Add("Nobody gets a majority.");
      return text;
    }
    for (const auto& [node, count] : failures.campaigns) {
      if (pre_vote) {
        text.Add(node, "$ hears no leader, and asks whether it could win an election.",
                 "$ hear no leader, and ask whether they could win an election.");
      } else if (failures.campaigns.size() > 1) {
        text.Add(node, "$", "$ start elections, but none of them gets a majority.");
      } else if (count == 1) {
        text.Add(node, "$ starts an election, but does not win.", "$ start elections, but do not win.");
      } else {
        text.Add(node, "$ starts one election after another, without success.",
                 "$ start one election after another, without success.");
      }
    }
    // If several candidates compete, the reader need not be told that a node voted for another one.
    if (failures.campaigns.size() > 1 && failures.why == VoteRejection::kVotedForOther) return text;
    if (!failures.why) return text;
    const std::string why = PlainRejection(*failures.why);
    for (const NodeId& node : failures.rejecting) {
      text.Add(node, absl::StrCat("$ says no: ", why, "."), absl::StrCat("$ say no: ", why, "."));
    }
    return text;
  }

  void OnVote(Narration& narration, const TraceEvent& vote) {
    const NodeId voter = vote.Get(field::kNode);
    const NodeId candidate = vote.Get(field::kFor);
    const uint64_t term = vote.Get(field::kTerm);
    voters_[{term, candidate}].insert(voter);
    const NodeId& first = first_votes_.try_emplace({term, voter}, candidate).first->second;
    if (first == candidate) return;
    DraftStep& step = narration.Begin("vote", vote);
    step.damage = absl::StrCat(voter, " votes for ", candidate, " in term ", term,
                               ", although it has already voted for ", first, " in this term.");
    step.text.Add(step.damage);
  }

  void OnElected(Narration& narration, const TraceEvent& event) {
    const NodeView& winner = narration.view.node(event.Get(field::kNode));
    std::erase_if(failures_, [&](const auto& failures) { return failures.second.campaigns.contains(winner.id); });
    DraftStep& step = narration.Begin("election", event);
    step.tally = {"a leader is elected", "$ leaders are elected"};
    std::string problem;
    for (const auto& [entry, confirmed] : narration.committed) {
      const ViewEntry* own = winner.At(entry.index);
      if (winner.Holds(entry) || (own != nullptr && own->term == entry.term)) continue;
      problem = absl::StrCat(winner.id, " does not have ", narration.NameOfCommitted(entry), ".");
      step.damage = absl::StrCat(winner.id, " becomes leader without ", narration.NameOfCommitted(entry), ".");
      if (narration.focus.Covers(entry)) break;
    }
    const NodeId& first = leaders_.try_emplace(winner.term, winner.id).first->second;
    if (first != winner.id) {
      problem = step.damage = absl::StrCat("Term ", winner.term, " has two leaders: ", first, " and ", winner.id, ".");
    }
    std::vector<NodeId> voters;
    for (const NodeId& voter : voters_[{winner.term, winner.id}]) {
      if (voter != winner.id && !problem.empty()) voters.push_back(voter);
    }
    step.text.Add(absl::StrCat(winner.id, " is elected leader of term ", winner.term,
                               voters.empty()       ? ""
                               : voters.size() == 1 ? " with a vote from "
                                                    : " with votes from ",
                               JoinWithAnd(voters), "."));
    if (!problem.empty()) step.text.Add(problem);
    step.describe_end = [term = winner.term](const ReplayedCluster& view, Paragraph& text) {
      for (const NodeView& other : view.nodes()) {
        if (!other.leads() || other.paused || other.term >= term) continue;
        text.Add(other.id, "$ still thinks it is the leader.", "$ still think they are the leader.");
      }
    };
  }

  void OnStepDown(Narration& narration, const TraceEvent& event) {
    const std::optional<RoleReason> why = event.Find(field::kReason);
    // The story has already said that the leader transfers leadership.
    if (why == RoleReason::kLeadershipTransfer) return;
    const uint64_t term = event.Get(field::kTerm);
    std::string reason = why ? PlainReason(*why) : "";
    if (why == RoleReason::kHigherTerm) {
      reason = leaders_.contains(term) ? absl::StrCat("it learns that ", leaders_[term], " was elected in term ", term)
               : first_candidates_.contains(term)
                   ? absl::StrCat(first_candidates_[term], " has started an election for term ", term)
                   : absl::StrCat("it learns of term ", term);
    }
    DraftStep& step = narration.Begin("step_down", event);
    if (why) step.variant = absl::StrCat(static_cast<int>(*why));
    step.tally = {"a leader steps down", "$ leaders step down"};
    step.text.Add(
        absl::StrCat(event.Get(field::kNode), " steps down as leader", reason.empty() ? "" : " because ", reason, "."));
  }

  std::map<bool, Failures> failures_;                               // key: true for pre-votes
  std::map<uint64_t, NodeId> leaders_;                              // the first leader of each term
  std::map<uint64_t, NodeId> first_candidates_;                     // by term
  std::map<std::pair<uint64_t, NodeId>, NodeId> first_votes_;       // by term and voter
  std::map<std::pair<uint64_t, NodeId>, std::set<NodeId>> voters_;  // by term and candidate
};

}  // namespace

Narrator NewElectionNarrator() { return ElectionNarrator(); }

}  // namespace raftly
