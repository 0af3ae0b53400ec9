// Explains a failing seed of a user's application, as text and as a page of the lab.
#pragma once

#include <iosfwd>
#include <optional>

#include "chaos/checkers/violation.h"
#include "raftly/sim/runner.h"

namespace raftly::sim {

// Shrinks the failing run, prints its story and its diagnosis to `out`, and writes its page unless options.pages is
// empty.
void ExplainFailure(const ApplicationFactory& application, const RunOptions& options, SeedFailure& failure,
                    const std::optional<Violation>& violation, std::ostream& out);

}  // namespace raftly::sim
