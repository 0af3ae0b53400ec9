// Finds the texts that an operator of raftly-server can see, so that messages_test.cc can check that docs/messages.md
// explains them.
//
//   for (const Message& event : LoggedEvents(source)) { ... }
//
// Like source_rules.h, it uses regular expressions instead of a C++ parser.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tests/style/source_rules.h"

namespace raftly::style {

struct Message {
  size_t line = 0;
  std::string text;  // one string literal, without punctuation at its ends
};

// Returns one Message for each call of Logger::Warn() or Logger::Error() in `source`. If a call logs something other
// than a string literal, Message::text is empty.
std::vector<Message> LoggedEvents(const Source& source);

// All string literals of at least three words, except raw strings and the texts of RAFTLY_CHECK.
std::vector<Message> Sentences(const Source& source);

std::string CollapseSpaces(std::string_view text);

}  // namespace raftly::style
