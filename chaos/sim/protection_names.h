// Names and descriptions of the protections: the safeguards, such as pre-vote or checksums, that tests can switch off
// to provoke a failure.
#pragma once

#include <string>
#include <vector>

#include "raft/core/config.h"

namespace raftly {

struct NamedProtection {
  const char* name;
  const char* words;  // a plain-language description for users
  bool Protections::*is_on;
};

// All protections, in the same order as the fields of Protections. `name` is the name of the field.
const std::vector<NamedProtection>& AllProtections();
// Switches one protection off. Returns false if there is no protection of this name.
bool DisableProtection(const std::string& name, Protections& protections);
std::string DisabledProtectionNames(const Protections& protections);

}  // namespace raftly
