// Checks the project's rules for source files: which layers a file may include, and which identifiers a folder may
// use, so that the layers stay apart and simulations stay deterministic.
//
//   for (const Violation& violation : Check({.path = "include/raftly/advanced/log.h", .text = "..."})) { ... }
//
// The checks use regular expressions instead of a C++ parser. They rely on the formatting of clang-format.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raftly::style {

struct Source {
  std::string path;  // relative to the project's root, such as "include/raftly/advanced/log.h"
  std::string text;
};

struct Violation {
  std::string path;
  size_t line = 0;  // counted from 1; 0 if the violation concerns the whole file
  std::string what;
};

// Returns the position of the file's folder among the layers, or nullopt if the folder is none of them.
std::optional<size_t> LayerOf(std::string_view path);

// Returns the text with comments and the contents of string and character literals replaced by spaces, so that all
// positions stay the same.
std::string CodeOf(std::string_view text);

// Returns all violations in one file. The file's path determines which rules apply.
std::vector<Violation> Check(const Source& source);

// Checks the two style rules that need to see all source files at once:
// - No two types in a namespace have the same name.
// - No expression draws two random numbers, because compilers evaluate the arguments of a call in different orders.
std::vector<Violation> CheckTogether(const std::vector<Source>& sources);

}  // namespace raftly::style
