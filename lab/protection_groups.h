// Sorts the protections (chaos/sim/protection_names.h) into groups, and explains each in one sentence for beginners.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

namespace raftly {

struct ProtectionGroup {
  const char* title;
  std::vector<std::pair<std::string_view, const char*>> explanations;  // the name of a protection, and its sentence
};

std::vector<ProtectionGroup> ProtectionGroups();

}  // namespace raftly
