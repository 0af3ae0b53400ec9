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

// Lists the safeguards that tests can switch off. Each is named after its field in Protections, and they are in the
// order of those fields.
const std::vector<NamedProtection>& AllProtections();
// Switches off the safeguard called `name` in `protections`. Returns false if the name is unknown.
bool DisableProtection(const std::string& name, Protections& protections);
std::string DisabledProtectionNames(const Protections& protections);

}  // namespace raftly
