// A lab document: an experiment, the protections to compare, and the sentences that explain the runs. Incidents, shared
// links and saved pages all contain such a document.
//
//   {"title": "A write vanishes", "compare": ["quorum_commit"], "checker": "durability", "focus": 1,
//    "screens": [{"run": "off", "step": "op:1", "outcome": "harm", "text": "The leader confirms too early."}],
//    "experiment": {"format": 1, "nodes": 3, ...}}
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/trace/experiment.h"

namespace raftly {

struct Question {
  std::string text;
  std::vector<std::string> choices;
  uint64_t answer = 0;                // index into `choices`
  std::vector<std::string> feedback;  // explains for each choice why it is right or wrong; may be empty
};

// A sentence that explains a run to the reader. It points to the step of the run's story (chaos/story/story.h) that
// proves it.
struct Screen {
  std::string text;
  bool with_protections = false;  // `run` in JSON: "on" or "off"
  // The sentence belongs to the first step whose key or kind is `step`, and which has this `outcome`.
  std::string step;
  std::string outcome;  // "harm", or the outcome of a client's request in the step, such as "ok"; empty: any
  std::string says;     // words from the step's text; only tests read them, to check that the step proves the sentence
  std::vector<std::string> introduces;  // in a lesson: the concepts that the pictures show from now on
  std::string label;                    // marks that step, for example "(a)"
  std::optional<Question> question;
};

struct LabDocument {
  std::string title;
  // The protections that the second run switches off, in addition to Experiment::off. If empty, there is only one run.
  std::vector<std::string> compare;
  std::string checker;  // the checker whose verdict comes first; may be empty
  // The client whose write is highlighted. Clients are numbered from 1, in the order of their actions. If 0, the story
  // highlights a write that was lost or misread.
  uint64_t focus = 0;
  std::vector<Screen> screens;
  Experiment experiment;
};

// Reads the fields of a document from `object`, which may have further fields. Reports errors through object.Fail().
LabDocument ReadLabDocument(const JsonObject& object);
nlohmann::ordered_json ToJson(const LabDocument& document);

// Returns the experiment of the second run, in which the protections in `document.compare` are off.
Experiment Unprotected(const LabDocument& document);

}  // namespace raftly
