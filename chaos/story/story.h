// Tells a run as a story: a short list of steps in plain words, each with the state of all nodes. The page, the
// terminal and screen readers only display these steps.
//
//   const Story story = TellStory(experiment, RunExperiment(experiment), {.checker = "durability"});
//   for (const StoryStep& step : story.steps) std::puts(step.text.c_str());
#pragma once

#include <string>
#include <vector>

#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/result.h"

namespace raftly {

inline constexpr size_t kMaxStorySteps = 80;
inline constexpr size_t kMaxShrunkStorySteps = 20;  // for a random run that was shrunk
inline constexpr size_t kMaxShownEntries = 6;       // per node and step

struct ShownEntry {
  uint64_t index = 0;
  uint64_t term = 0;
  std::string text;       // such as "k=v"; empty for a no-op
  bool focus = false;     // the entry holds the write that the story highlights
  bool unsynced = false;  // the node's disk lacks the entry
  bool believed = false;  // the node treats the entry as committed, but it is not; see chaos/trace/beliefs.h
};

struct ShownNode {
  NodeId id;
  std::string role;  // leader, candidate, follower, down, paused, or absent if the node has never started
  uint64_t term = 0;
  NodeId vote;
  std::string member;        // voter, learner or none, according to the node itself
  std::vector<NodeId> cut;   // the peers that this node's messages do not reach
  std::vector<NodeId> deaf;  // the peers whose messages do not reach this node
  std::vector<std::string> faults;
  uint64_t base = 0;
  uint64_t commit = 0;
  uint64_t last = 0;
  std::vector<ShownEntry> log;      // the last entries and the highlighted write; indexes may have a gap
  std::vector<ShownEntry> removed;  // the entries that the node loses in this step, or one that counts them
};

struct StoryStep {
  // Identifies the step within its run, and its counterpart in another run of the same actions. "op:2" is the call of
  // client 2, "op:2.3" its third attempt, "answer:2" a late answer, and "action:4" the experiment's fifth action. Other
  // keys consist of the kind and an ordinal number, such as "election:2".
  std::string key;
  // One of election, campaign, vote, step_down, client, fault, repair, crash, restart, copy, commit, truncate,
  // snapshot, members, violation, clue, closing, and summary (several steps that repeat earlier ones).
  std::string kind;
  size_t number = 0;  // from 1; two compared runs share their numbers, so a run may skip some
  Duration time{};
  // The step is complete after `end` events of the trace, the last of which happens at `until`. See StepSpan.
  size_t cause = 0;
  size_t end = 0;
  Duration until{};
  std::string text;
  bool bad = false;              // the step does harm, or proves a violation
  std::string label;             // marks the step, for example as part "(a)" of a figure
  std::string fault;             // names the step's faults and repairs, such as "crash n1 and n2; heal"; may be empty
  std::vector<size_t> events;    // positions in the trace
  std::vector<ShownNode> nodes;  // the state after `end` events
};

struct StoryVerdict {
  LabVerdict verdict;
  std::vector<size_t> steps;  // the steps that contain the evidence; the last one is the most important
};

struct Story {
  std::vector<StoryStep> steps;
  std::vector<std::string> omitted;    // the texts of the steps that were left out, or replaced with a summary
  std::vector<StoryVerdict> verdicts;  // violations first; within each group, StoryOptions::checker comes first
  std::string outcome;                 // one sentence
  bool bad = false;                    // a guarantee is violated
};

struct StoryOptions {
  std::string checker = {};  // the checker whose verdict comes first
  uint64_t focus = 0;        // the client whose write is highlighted; 0: none
};

Story TellStory(const Experiment& experiment, const LabResult& result, const StoryOptions& options = {});
// Returns the client whose write was lost or misread, or 0 if there is no such write.
uint64_t FocusOf(const LabResult& result);

nlohmann::ordered_json ToJson(const StoryStep& step);
// Converts `time` to milliseconds, the unit of all times in the lab's JSON documents.
double InMilliseconds(Duration time);

}  // namespace raftly
