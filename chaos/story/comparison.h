// Runs an experiment twice: with and without some safety mechanisms (protections). Describes each run as a list of
// steps (chaos/story/story.h), and puts both lists side by side in a table.
//
//   const Comparison comparison = CompareRuns(document, run_experiment);
//   std::puts(comparison.off->story.outcome.c_str());  // The confirmed write order-17=paid is gone.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "chaos/story/document.h"
#include "chaos/story/story.h"

namespace raftly {

struct ToldRun {
  LabResult result;
  Story story;
};

// A row of the table that compares both runs. `on` and `off` are indexes into Story::steps of the runs with and without
// the protections. One of them is nullopt if only the other run has this step.
struct ComparisonRow {
  std::optional<size_t> on;
  std::optional<size_t> off;
  bool same = false;  // both runs have this step with the same text, or there is only one run
};

// The table's most important row, and a period around it. For a violation, the period starts before the first evidence.
struct DecisiveMoment {
  size_t row = 0;
  Duration from{};
  Duration to{};
};

struct Comparison {
  LabDocument document;
  ToldRun on;
  std::optional<ToldRun> off;  // nullopt if the document compares no protections
  std::vector<ComparisonRow> rows;
  std::optional<size_t> first_difference;  // the first row with something that happens in only one run
  // The table's most important row: the one that shows a violation, or else the first in which the runs differ, or else
  // the last. Nullopt if the table is empty.
  std::optional<DecisiveMoment> decisive;
  // For each sentence in `document.screens`, the row that shows what it describes. Nullopt if that did not happen.
  std::vector<std::optional<size_t>> screen_rows;

  bool has_violation() const { return on.story.bad || (off && off->story.bad); }
};

Comparison CompareRuns(const LabDocument& document, const RunFunction& run_experiment,
                       const OnProgress& on_progress = {});
// Returns the comparison, with the complete traces, as the JSON document that `raftly-lab story` prints.
std::string ToJsonText(const Comparison& comparison);

}  // namespace raftly
