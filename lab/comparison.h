// Runs a document with and without its protections, tells both stories, and aligns their steps in rows.
//
//   const Comparison comparison = CompareRuns(FindIncident("ack-before-quorum")->document);
//   std::puts(comparison.off->story.outcome.c_str());  // The confirmed write order-17=paid is gone.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "lab/document.h"
#include "lab/story.h"

namespace raftly {

struct ToldRun {
  LabResult result;
  Story story;
};

// One step of each run, or a step that only one run has. The values are indexes into Story::steps.
struct ComparisonRow {
  std::optional<size_t> on;
  std::optional<size_t> off;
  bool same = false;  // both runs have this step with the same text, or there is only one run
};

// The row in which the damage happens, and the period from the first evidence to that row.
struct DecisiveMoment {
  size_t row = 0;
  Duration time{};
  Duration from{};
  Duration to{};
};

struct Comparison {
  LabDocument document;
  ToldRun on;
  std::optional<ToldRun> off;  // nullopt if the document compares no protections
  std::vector<ComparisonRow> rows;
  std::optional<size_t> first_difference;  // index into `rows`
  // Without a violation, the decisive row is the first difference, or else the last row. Nullopt if there are no rows.
  std::optional<DecisiveMoment> decisive;
  // For each of the document's screens, the row of the step that proves it. Nullopt if that step did not occur.
  std::vector<std::optional<size_t>> screen_rows;

  bool has_violation() const { return on.story.bad || (off && off->story.bad); }
};

Comparison CompareRuns(const LabDocument& document, const OnProgress& on_progress = {});
// Returns the comparison, with the complete traces, as the JSON document that `raftly-lab story` prints.
std::string ToJsonText(const Comparison& comparison);

}  // namespace raftly
