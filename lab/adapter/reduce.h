// Shrinks a failing script of another library.
#pragma once

#include <functional>
#include <string>

#include "chaos/trace/result.h"
#include "lab/adapter/protocol.h"
#include "lab/adapter/script.h"

namespace raftly::foreign {

struct FailedRun {
  Script script;
  LabResult result;
  std::string error_output;  // the adapter's standard error during this run

  const LabVerdict& verdict() const;
};

// Searches for a run that breaks the same rule and has a short story. That run has really happened, even if the library
// is not deterministic. The search ends early if the adapter fails, or once `time_is_up` returns true.
FailedRun Reduce(AdapterClient& adapter, FailedRun failure, const OnProgress& on_progress,
                 const std::function<bool()>& time_is_up);

}  // namespace raftly::foreign
