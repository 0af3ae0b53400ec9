// Writes text into a command that Raftly suggests, so that a shell passes it on unchanged.
#pragma once

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace raftly {

inline std::string ShellQuoted(const std::string& argument) {
  const auto is_plain = [](char c) { return absl::ascii_isalnum(c) || absl::StrContains("-_=.,:/@%+", c); };
  if (!argument.empty() && std::ranges::all_of(argument, is_plain)) return argument;
  return absl::StrCat("'", absl::StrReplaceAll(argument, {{"'", "'\\''"}}), "'");
}

}  // namespace raftly
