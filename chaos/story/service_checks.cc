#include "chaos/story/service_checks.h"

#include <algorithm>
#include <map>
#include <optional>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/wording.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Clients that send no write for this many election timeouts are no longer waiting for the cluster.
constexpr int kPauseTimeouts = 4;
constexpr size_t kMinDisruptions = 3;

// Calls `visit` for each event up to and including "closing", with the state of the cluster before that event.
void ReplayExperiment(const Experiment& experiment, const TraceEvents& events,
                      absl::FunctionRef<void(const TraceEvent&, const ReplayedCluster&)> visit) {
  ReplayedCluster view(experiment);
  for (const TraceEvent& event : events) {
    visit(event, view);
    if (event.type == EventType::kClosing) return;
    view.Apply(event);
  }
}

Finding PlainFinding(const std::string& sentence, std::vector<size_t> events) {
  return {.text = sentence, .events = std::move(events), .headline = sentence};
}

// A period in which clients tried to write, and none succeeded.
struct Outage {
  const TraceEvent* first = nullptr;
  const TraceEvent* last = nullptr;

  Duration length() const { return first == nullptr ? Duration() : last->time - first->time; }
};

class OutageFinder {
 public:
  // If `avoidable_only` is set, only time in which the cluster could have served the clients counts.
  OutageFinder(const Experiment& experiment, bool avoidable_only)
      : max_pause_(kPauseTimeouts * experiment.timings.election_timeout), avoidable_only_(avoidable_only) {}

  void Visit(const TraceEvent& event, const ReplayedCluster& view) {
    if (!waiting_.empty()) Extend(event);
    if (event.type == EventType::kCall && event.Get(field::kDo) != "get") {
      OnWrite(event, view);
    } else if (event.type == EventType::kAnswer) {
      waiting_.erase(event.Get(field::kOp));
      // "rejected" means that the write was committed but had no effect, so the cluster was available.
      const std::string outcome = event.Get(field::kOutcome);
      if (outcome == "rejected" || (outcome == "ok" && !event.Has(field::kValue))) End();
    } else if (avoidable_only_ && event.type == EventType::kHealth && event.Get(field::kNodes).empty()) {
      End();
    } else if (avoidable_only_ && event.type == EventType::kRole &&
               event.Get(field::kRole) == ToString(Role::kLeader)) {
      std::erase_if(waiting_, [&](const auto& write) { return write.second != event.Get(field::kNode); });
    }
  }
  const Outage& longest() const { return longest_; }

 private:
  void OnWrite(const TraceEvent& call, const ReplayedCluster& view) {
    const NodeId node = call.Get(field::kNode);
    const bool misdirected = view.leader() != nullptr && view.leader()->id != node;
    if (avoidable_only_ && (view.healthy().empty() || misdirected)) return;
    if (current_.first == nullptr || call.time - current_.last->time > max_pause_) current_.first = &call;
    waiting_[call.Get(field::kOp)] = node;
    Extend(call);
  }
  void Extend(const TraceEvent& event) {
    current_.last = &event;
    if (current_.length() > longest_.length()) longest_ = current_;
  }
  void End() {
    current_ = {};
    waiting_.clear();
  }

  const Duration max_pause_;
  const bool avoidable_only_;
  std::map<uint64_t, NodeId> waiting_;  // the unanswered writes, each with the node to which it was sent
  Outage current_;
  Outage longest_;
};

Outage LongestOutage(const Experiment& experiment, const TraceEvents& events, bool avoidable_only) {
  OutageFinder finder(experiment, avoidable_only);
  ReplayExperiment(experiment, events,
                   [&](const TraceEvent& event, const ReplayedCluster& view) { finder.Visit(event, view); });
  return finder.longest();
}

}  // namespace

Duration LongestTimeWithoutWrite(const Experiment& experiment, const TraceEvents& events) {
  return LongestOutage(experiment, events, false).length();
}

Finding FindOutage(const Experiment& experiment, const TraceEvents& events) {
  Duration timeout = experiment.timings.election_timeout;
  for (const Action& action : experiment.actions) {
    if (action.what == Action::Type::kSetTimeout) timeout = std::max(timeout, action.time);
  }
  const Outage outage = LongestOutage(experiment, events, true);
  if (outage.length() < kOutageTimeouts * timeout) return {};
  return PlainFinding(absl::StrCat("Unavailable: clients waited ", outage.length() / timeout, " election timeouts (",
                                   outage.length() / 1ms, " ms) although a healthy majority existed."),
                      {outage.first->position, outage.last->position});
}

Finding FindDisruptedLeaders(const Experiment& experiment, const TraceEvents& events) {
  std::vector<size_t> since_last_fault;
  std::vector<size_t> most;
  ReplayExperiment(experiment, events, [&](const TraceEvent& event, const ReplayedCluster& view) {
    if (event.type == EventType::kAction && !IsClientOperation(experiment.actions[event.Get(field::kAction)].what)) {
      since_last_fault.clear();
    }
    if (event.type != EventType::kRole || event.Find(field::kReason) != RoleReason::kHigherTerm) return;
    const NodeId node = event.Get(field::kNode);
    if (view.leader() != &view.node(node) || !view.healthy().contains(node)) return;
    since_last_fault.push_back(event.position);
    if (since_last_fault.size() > most.size()) most = since_last_fault;
  });
  if (most.size() < kMinDisruptions) return {};
  return PlainFinding(
      absl::StrCat("Unstable: the leader was deposed ", most.size(), " times although it reached a healthy majority."),
      {most.front(), most.back()});
}

Finding FindStalledLeader(const Experiment& experiment, const TraceEvents& events) {
  Duration longest = Limits().disk_timeout + kOutageTimeouts * experiment.timings.election_timeout;
  Finding finding;
  const TraceEvent* since = nullptr;
  const NodeView* stalled = nullptr;
  uint64_t durable = 0;
  ReplayExperiment(experiment, events, [&](const TraceEvent& event, const ReplayedCluster& view) {
    const NodeView* leader = view.leader();
    if (leader == nullptr || leader->paused || leader->durable >= leader->last() || view.healthy().empty()) {
      stalled = nullptr;
    } else if (leader != stalled || leader->durable != durable) {
      since = &event;
      stalled = leader;
      durable = leader->durable;
    } else if (event.time - since->time > longest) {
      longest = event.time - since->time;
      finding = PlainFinding(absl::StrCat(leader->id, " stayed leader although its disk wrote nothing for ",
                                          longest / 1s, " s. Its disk lacks ", leader->last() - durable, " entries."),
                             {since->position, event.position});
    }
  });
  return finding;
}

Finding FindFullDiskAborts(const Experiment& experiment, const TraceEvents& events) {
  Paragraph paragraph;
  std::vector<size_t> aborts;
  ReplayExperiment(experiment, events, [&](const TraceEvent& event, const ReplayedCluster& view) {
    if (event.type != EventType::kProcess || event.Get(field::kWhat) != "aborted") return;
    const NodeView& node = view.node(event.Get(field::kNode));
    if (!node.faults.contains(kDiskFullFault) || event.Get(field::kCause) != SimObserver::Cause::kDiskFull) return;
    paragraph.Add(node.id, "$ stopped because its disk was full.", "$ stopped because their disks were full.");
    aborts.push_back(event.position);
  });
  return PlainFinding(paragraph.text(), std::move(aborts));
}

}  // namespace raftly
