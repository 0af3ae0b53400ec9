// Turns the events of a run into the first draft of its story: a list of steps, each a few plain sentences. TellStory
// (chaos/story/story.h) then shortens the list and adds the state of the nodes. Each topic has its own file:
// narrate_clients.cc, narrate_elections.cc, narrate_faults.cc and narrate_logs.cc.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/wording.h"

namespace raftly {

// The words with which a summary counts similar steps of a story, such as "a leader is elected" (`one`) and "$ leaders
// are elected" (`many`). "$" stands for the count.
struct Tally {
  const char* one = nullptr;
  const char* many = nullptr;
};

// Marks a step in which a client sends a request whose answer comes in a later step. A value of DraftStep::variant.
inline constexpr const char* kOpenCall = "open call";

struct DraftStep {
  std::string kind;
  std::string key;  // if empty, the key will be the kind and an ordinal number
  Duration time{};
  Duration until{};
  std::vector<size_t> events;
  Paragraph text;
  std::string damage;   // the harm that this step does, in one sentence; empty if the step is harmless
  bool action = false;  // the step is caused by a fault or repair in the experiment's list of actions
  bool pinned = false;  // show this step even if it repeats an earlier one
  std::string variant;  // steps of the same kind and variant are repetitions of each other
  Tally tally;
  std::vector<std::pair<Tally, int>> counts;  // in a summary: how many steps of each tally it replaces
  std::map<NodeId, std::vector<ViewEntry>> removed;
  Paragraph fault;  // see StoryStep::fault; each of its sentences ends with a semicolon
  // Adds the sentences that describe the state at the end of the step, which is known only once the story is complete.
  std::function<void(const ReplayedCluster&, Paragraph&)> describe_end;

  void Include(const TraceEvent& event) {
    until = event.time;
    events.push_back(event.position);
  }
};

// The client's write that the story highlights in the nodes' logs.
class Focus {
 public:
  // `op` is the number of the client operation, or 0 if the story has no focus.
  Focus(const TraceEvents& events, uint64_t op);

  uint64_t op() const { return op_; }
  // Whether `entry` holds the write, or is a corrupted copy of such an entry.
  bool Covers(const ViewEntry& entry) const { return positions_.contains({entry.index, entry.term}); }

 private:
  uint64_t op_;
  std::set<std::pair<uint64_t, uint64_t>> positions_;  // index and term
};

// The effect of the current event on its node.
struct NodeChange {
  bool was_up = false;
  bool was_leader = false;
  uint64_t old_term = 0;
  NodeId old_vote;
  std::vector<NodeId> old_voters;
  std::vector<ViewEntry> lost;
};

// Whether the nodes run another Raft library. Its story must not claim anything that is known only about Raftly.
inline bool IsForeignRun(const TraceEvents& events) {
  return !events.empty() && events.front().type == EventType::kAdapter;
}

// The state that all narrators share.
struct Narration {
  const Experiment& experiment;
  const TraceEvents& events;
  const Focus& focus;
  ReplayedCluster view;  // the cluster's state after the current event
  NodeChange change = {};
  std::deque<DraftStep> steps = {};
  // The writes that must never be lost, because they were committed or confirmed to a client. True means confirmed.
  std::map<ViewEntry, bool> committed = {};
  size_t actions = 0;          // how many steps so far are faults or repairs, whether scripted or random
  bool snapshot_told = false;  // a step since the latest action says that a node has taken a snapshot

  DraftStep& Begin(const std::string& kind, const TraceEvent& event);
  DraftStep& BeginAction(const std::string& kind, const std::string& key, const TraceEvent& event);
  // Returns the step that should describe `event`. That is the latest step if it is an action at the same time, or a
  // recent step of this `kind`. Otherwise it is a new step.
  DraftStep& Continue(const std::string& kind, const TraceEvent& event);
  // Returns the events that follow `event`, which must be an element of `events`.
  std::span<const TraceEvent> After(const TraceEvent& event) const;
  // Returns "the confirmed write k=v" or "the committed write k=v". Requires: `entry` is in `committed`.
  std::string NameOfCommitted(const ViewEntry& entry) const;
};

// A narrator is called for each event of a run, in order. It may add steps or extend them.
using Narrator = std::function<void(Narration&, const TraceEvent&)>;
Narrator NewClientNarrator();
Narrator NewElectionNarrator();
// Returns the request of a "call" event in a few words, such as "the write k=v".
std::string RequestOf(const TraceEvent& call);
void NarrateFaults(Narration& narration, const TraceEvent& event);
void NarrateLogs(Narration& narration, const TraceEvent& event);

std::vector<DraftStep> Narrate(const Experiment& experiment, const TraceEvents& events, const Focus& focus,
                               const std::vector<Clue>& clues);

}  // namespace raftly
