// Checks the wording of comments and documents. Reports statements that begin with "Who" or "What", and unusual words
// that should be replaced by a standard technical term (docs/glossary.md).
//
//   for (const Violation& violation : CheckProse({.path = "raft/core/log.h", .text = "..."})) { ... }
#pragma once

#include <string>
#include <vector>

#include "tests/style/source_rules.h"

namespace raftly::style {

// Whether CheckProse can check files of this type.
bool HasProse(const std::string& path);

// Returns all places that should be worded differently, each with a suggestion. Text in backquotes is not checked.
std::vector<Violation> CheckProse(const Source& source);

}  // namespace raftly::style
