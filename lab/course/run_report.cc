#include "lab/course/run_report.h"

#include <optional>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/wording.h"

namespace raftly {
namespace {

// The facts about a run up to the moment at which the lab heals all faults.
struct RunFacts {
  ReplayedCluster cluster;           // the state at the end
  std::vector<NodeId> leaders = {};  // the winners of all elections, in order
  std::string write = {};            // the command of the write that ReportRun() focuses on
  std::string label = {};            // its short name
  int attempts = 0;                  // how often the client sent that write
  std::optional<ViewEntry> ok = {};  // the log entry of that write, if the client got an OK
  std::string last_read = {};        // a sentence about the latest read
};

RunFacts CollectFacts(const Experiment& experiment, const TraceEvents& events, uint64_t focus) {
  RunFacts facts{.cluster = ReplayedCluster(experiment)};
  const TraceEvent* read = nullptr;
  for (const TraceEvent& event : events) {
    if (event.type == EventType::kClosing) break;
    facts.cluster.Apply(event);
    const bool is_ok = event.type == EventType::kAnswer && event.Get(field::kOutcome) == "ok";
    if (event.type == EventType::kRole && event.Get(field::kRole) == ToString(Role::kLeader)) {
      facts.leaders.push_back(event.Get(field::kNode));
    } else if (event.type == EventType::kCall && event.Get(field::kDo) == "get") {
      read = &event;
      facts.last_read = absl::StrCat("The last read of ", event.Get(field::kKey), " got no value.");
    } else if (event.type == EventType::kCall && event.Get(field::kOp) == focus) {
      facts.write = event.Get(field::kText);
      facts.label = CallLabel(event);
      ++facts.attempts;
    } else if (is_ok && read != nullptr && event.Get(field::kOp) == read->Get(field::kOp)) {
      const std::string value = Shortened(event.Find(field::kValue).value_or("not found"));
      facts.last_read = absl::StrCat("Asked for ", read->Get(field::kKey), ", ", read->Get(field::kNode),
                                     " answered \"", value, "\".");
    } else if (is_ok && event.Get(field::kOp) == focus) {
      facts.ok = ViewEntry{event.Get(field::kIndex), event.Get(field::kTerm), facts.write};
    }
  }
  return facts;
}

std::string SentenceAboutLeaders(const RunFacts& facts) {
  if (facts.leaders.empty()) return "No server was ever elected leader.";
  if (facts.cluster.leader() == nullptr) return "At the end, no server leads.";
  const NodeId& leader = facts.cluster.leader()->id;
  if (facts.leaders.size() == 1) return absl::StrCat(leader, " stayed the leader.");
  if (facts.leaders.front() == leader) return absl::StrCat(leader, " was elected leader again.");
  return absl::StrCat(leader, " took over as leader from ", facts.leaders.front(), ".");
}

std::string SentenceAboutWrite(const RunFacts& facts) {
  const std::string write = absl::StrCat("The write ", facts.label);
  if (!facts.ok) return absl::StrCat(write, " never got an OK, so nothing was promised.");
  const std::vector<NodeId> holders = facts.cluster.Holders(*facts.ok);
  return absl::StrCat(write, " got an OK", facts.attempts > 1 ? " after it was sent again" : "", ", and ",
                      holders.empty() ? "no server" : JoinWithAnd(holders), holders.size() > 1 ? " have" : " has",
                      " it at the end.");
}

std::string SentencesAboutAllWrites(const RunFacts& facts, const TraceSummary& summary) {
  const uint64_t writes = summary.acknowledged + summary.failed + summary.unknown;
  if (writes == 0) return "";
  std::string count = absl::StrCat("Writes that got an OK: ", summary.acknowledged, " of ", writes, ".");
  const std::set<NodeId>& healthy = facts.cluster.healthy();
  if (healthy.empty()) return count;
  return absl::StrCat("At the end, a majority can work together: ", JoinWithAnd({healthy.begin(), healthy.end()}), ". ",
                      count);
}

}  // namespace

std::string ReportRun(const Experiment& experiment, const LabResult& result, uint64_t focus) {
  const RunFacts facts = CollectFacts(experiment, result.events, focus);
  std::vector<std::string> sentences = {
      SentenceAboutLeaders(facts),
      facts.attempts > 0 ? SentenceAboutWrite(facts) : SentencesAboutAllWrites(facts, result.summary), facts.last_read};
  std::erase(sentences, "");
  return absl::StrJoin(sentences, " ");
}

}  // namespace raftly
