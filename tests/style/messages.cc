#include "tests/style/messages.h"

#include <algorithm>
#include <cctype>
#include <regex>
#include <sstream>

namespace raftly::style {
namespace {

struct Literal {
  size_t begin;  // position of the opening quote
  size_t end;    // position after the closing quote
  std::string text;
};

size_t LineNumber(std::string_view text, size_t at) {
  return 1 + static_cast<size_t>(std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(at), '\n'));
}

bool IsBlank(std::string_view text) { return text.find_first_not_of(" \n") == std::string_view::npos; }

// Whether `c` is kept when punctuation is trimmed from the ends of a message. Hyphens are kept for flags like "-join".
bool BelongsToText(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-'; }

std::string WithoutPunctuation(const std::string& text) {
  const auto begin = std::find_if(text.begin(), text.end(), BelongsToText);
  const auto end = std::find_if(text.rbegin(), std::make_reverse_iterator(begin), BelongsToText).base();
  return {begin, end};
}

// Returns the string literals in `text`. Adjacent literals count as one. `code` must be CodeOf(text): the same text
// with its comments and literals blanked out.
std::vector<Literal> LiteralsIn(std::string_view text, std::string_view code) {
  std::vector<Literal> literals;
  for (size_t begin = code.find('"'); begin != std::string_view::npos;) {
    const size_t end = code.find('"', begin + 1);
    if (end == std::string_view::npos) break;
    const bool raw = begin > 0 && code[begin - 1] == 'R';
    std::string content;
    for (size_t i = begin + 1; i < end && !raw; ++i) {
      if (text[i] == '\\') ++i;
      content += text[i];
    }
    const bool adjacent = !literals.empty() && IsBlank(code.substr(literals.back().end, begin - literals.back().end));
    if (adjacent) {
      literals.back().text += content;
      literals.back().end = end + 1;
    } else {
      literals.push_back({begin, end + 1, content});
    }
    begin = code.find('"', end + 1);
  }
  return literals;
}

// Returns the end of the argument that begins at `at`: the next comma or closing bracket outside of inner brackets.
size_t EndOfArgument(std::string_view code, size_t at) {
  for (int depth = 0; at < code.size(); ++at) {
    const char c = code[at];
    if (depth == 0 && (c == ',' || c == ')')) break;
    if (c == '(' || c == '{' || c == '[') ++depth;
    if (c == ')' || c == '}' || c == ']') --depth;
  }
  return at;
}

}  // namespace

std::vector<Message> LoggedEvents(const Source& source) {
  // Matches the calls that log a warning or an error.
  static const std::regex call(R"(\.(Warn|Error)\(| WarnRarely\(|Format\(LogLevel::k(Warn|Error), )");
  const std::string code = CodeOf(source.text);
  const std::vector<Literal> literals = LiteralsIn(source.text, code);
  std::vector<Message> events;
  for (auto it = std::sregex_iterator(code.begin(), code.end(), call); it != std::sregex_iterator(); ++it) {
    const auto begin = static_cast<size_t>(it->position() + it->length());
    const size_t end = EndOfArgument(code, begin);
    const size_t before = events.size();
    for (const Literal& literal : literals) {
      if (literal.begin < begin || literal.end > end) continue;
      events.push_back({LineNumber(code, literal.begin), WithoutPunctuation(literal.text)});
    }
    if (events.size() == before) events.push_back({LineNumber(code, begin), ""});
  }
  return events;
}

std::vector<Message> Sentences(const Source& source) {
  static const std::regex check(R"(RAFTLY_CHECK\([^;]*;)");
  std::string code = CodeOf(source.text);
  const std::vector<Literal> literals = LiteralsIn(source.text, code);
  for (auto it = std::sregex_iterator(code.begin(), code.end(), check); it != std::sregex_iterator(); ++it) {
    std::fill_n(code.begin() + it->position(), it->length(), ' ');
  }
  std::vector<Message> sentences;
  for (const Literal& literal : literals) {
    const std::string text = WithoutPunctuation(literal.text);
    const bool is_sentence = std::count(text.begin(), text.end(), ' ') >= 2;
    if (is_sentence && code[literal.begin] == '"') sentences.push_back({LineNumber(source.text, literal.begin), text});
  }
  return sentences;
}

std::string CollapseSpaces(std::string_view text) {
  std::istringstream words{std::string(text)};
  std::string collapsed;
  for (std::string word; words >> word;) collapsed += (collapsed.empty() ? "" : " ") + word;
  return collapsed;
}

}  // namespace raftly::style
