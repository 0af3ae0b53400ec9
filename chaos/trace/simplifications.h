// The ways in which a random run can be made simpler. A seed switches on many features at once, such as snapshots,
// lossy links and transactions. Most violations need few of them, so shrinking switches the others off.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "chaos/sim/settings.h"

namespace raftly {

struct Simplification {
  std::string_view name;  // as listed in Experiment::simplified
  // Returns whether the settings have changed.
  bool (*apply)(Settings& settings);
};

std::span<const Simplification> AllSimplifications();
// Returns nullptr if no simplification has this name.
const Simplification* FindSimplification(std::string_view name);

// Returns sentences about the disturbances that last for a whole run, such as message loss. The result may be empty.
std::string DescribeConditions(const Settings& settings);

}  // namespace raftly
