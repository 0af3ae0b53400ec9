// Switches off individual Raft rules ("protections"), to check that the tests notice. The environment variable
// RAFTLY_WITHOUT names the rules to switch off.
//
//   RAFTLY_WITHOUT=quorum_commit build/release/bin/core_test
//
// tests/mutations sets the variable, runs a test, and expects it to fail. No other code reads the variable.
#pragma once

#include <cstdlib>
#include <string>

#include "raftly/advanced/check.h"
#include "raftly/advanced/protections.h"

namespace raftly {

inline constexpr char kMutationVariable[] = "RAFTLY_WITHOUT";

inline Protections ProtectionsUnderTest() {
  Protections protections;
  const char* const value = std::getenv(kMutationVariable);
  std::string names = value == nullptr ? "" : value;
  while (!names.empty()) {
    const size_t comma = names.find(',');
    RAFTLY_CHECK(DisableProtection(names.substr(0, comma), protections), "RAFTLY_WITHOUT names an unknown protection");
    names = comma == names.npos ? "" : names.substr(comma + 1);
  }
  return protections;
}

}  // namespace raftly
