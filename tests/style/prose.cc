#include "tests/style/prose.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <set>
#include <sstream>
#include <string_view>

namespace raftly::style {
namespace {

struct Term {
  std::string_view words;  // the words to avoid, in lower case
  std::string_view better;
};

constexpr std::array kTerms = {
    Term{"hand over the lead", "transfer leadership"},
    Term{"hands over the lead", "transfers leadership"},
    Term{"hand-over", "leadership transfer"},
    Term{"hand-overs", "leadership transfers"},
    Term{"handed over", "transferred, passed on"},
    Term{"the lead", "leadership"},
    Term{"taken in", "added, received"},
    Term{"takes in", "adds, receives"},
    Term{"takes up a snapshot", "installs or loads a snapshot"},
    Term{"patience", "timeout"},
    Term{"stranger", "non-member, unknown peer, unauthenticated client"},
    Term{"strangers", "non-members, unknown peers, unauthenticated clients"},
    Term{"mend", "repair"},
    Term{"mends", "repairs"},
    Term{"mended", "repaired"},
    Term{"under way", "in progress, in flight"},
    Term{"for ever", "forever, permanently"},
    Term{"anew", "again"},
    Term{"gives way", "is closed, yields"},
    Term{"let go of", "discarded, closed"},
    Term{"lets go of", "discards, closes"},
    Term{"as good as", "the exact condition"},
    Term{"in vain", "without success"},
    Term{"has no say", "does not vote"},
    Term{"is to lead", "is the transfer target"},
    Term{"is to vote", "is to become a voter"},
    Term{"laboratory", "lab"},
    Term{"front door", "request filter"},
    Term{"defence", "protection"},
    Term{"defences", "protections"},
    Term{"rotten", "corrupt"},
};

bool IsWord(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

bool HasWords(std::string_view text, std::string_view words) {
  for (size_t at = text.find(words); at != std::string_view::npos; at = text.find(words, at + 1)) {
    const size_t end = at + words.size();
    if ((at == 0 || !IsWord(text[at - 1])) && (end == text.size() || !IsWord(text[end]))) return true;
  }
  return false;
}

std::string Extension(const std::string& path) { return std::filesystem::path(path).extension().string(); }

// Returns the characters that begin a comment in this file, or "" if the whole file is prose.
std::string_view CommentMark(const std::string& path) {
  const std::string extension = Extension(path);
  if (extension == ".md") return "";
  const bool has_hashes = extension == ".sh" || extension == ".py" || extension == ".yaml" || extension == ".yml";
  return has_hashes || extension == ".txt" || extension == ".cmake" ? "#" : "//";
}

// Returns the comment or document text of each line, without code in backquotes. Lines without such text yield "".
std::vector<std::string> ProseLines(const Source& source) {
  const std::string_view mark = CommentMark(source.path);
  std::vector<std::string> lines;
  std::istringstream stream(source.text);
  bool in_code_block = false;
  for (std::string line; std::getline(stream, line);) {
    const size_t first = line.find_first_not_of(' ');
    std::string prose;
    if (mark.empty()) {
      const bool fence = first != std::string::npos && line.compare(first, 3, "```") == 0;
      in_code_block ^= fence;
      if (!fence && !in_code_block && line.compare(0, 4, "    ") != 0) prose = line;
    } else if (first != std::string::npos && line.compare(first, mark.size(), mark) == 0) {
      prose = line.substr(first + mark.size());
    } else if (const size_t at = line.find(" " + std::string(mark) + " "); at != std::string::npos) {
      prose = line.substr(at + 1 + mark.size());
    }
    bool quoted = false;
    for (char& c : prose) {
      if (c == '`') quoted = !quoted;
      if (quoted) c = '_';
    }
    lines.push_back(std::move(prose));
  }
  return lines;
}

// Whether a sentence starts at offset `at` of the paragraph `text`.
bool BeginsStatement(std::string_view text, size_t at) {
  const size_t last = at == 0 ? std::string_view::npos : text.find_last_not_of(" \n", at - 1);
  return last == std::string_view::npos || std::string_view(".!?:;|*").find(text[last]) != std::string_view::npos;
}

// Reports sentences that start with "Who", "Whoever", "Whom" or "What" and are not questions. `begin` is the line at
// which the paragraph starts.
void CheckOpenings(const Source& source, size_t begin, std::string_view paragraph, std::vector<Violation>& violations) {
  for (const std::string_view word : {"Who", "Whoever", "Whom", "What"}) {
    for (size_t at = paragraph.find(word); at != std::string_view::npos; at = paragraph.find(word, at + 1)) {
      const size_t end = at + word.size();
      if (end == paragraph.size() || std::isspace(static_cast<unsigned char>(paragraph[end])) == 0 ||
          !BeginsStatement(paragraph, at))
        continue;
      const size_t stop = paragraph.find_first_of(".?!|", at);
      if (stop != std::string_view::npos && paragraph[stop] == '?') continue;
      const auto line = static_cast<size_t>(std::count(paragraph.begin(), paragraph.begin() + at, '\n'));
      violations.push_back(
          {source.path, begin + line + 1, "a statement begins with \"" + std::string(word) + "\": name the subject"});
    }
  }
}

}  // namespace

bool HasProse(const std::string& path) {
  static const std::set<std::string> extensions = {".h",  ".cc", ".ts",   ".tsx", ".proto", ".md",
                                                   ".sh", ".py", ".yaml", ".yml", ".txt",   ".cmake"};
  return extensions.contains(Extension(path));
}

std::vector<Violation> CheckProse(const Source& source) {
  std::vector<Violation> violations;
  const std::vector<std::string> lines = ProseLines(source);
  std::string paragraph;
  size_t begin = 0;
  for (size_t i = 0; i <= lines.size(); ++i) {
    const bool ends = i == lines.size() || lines[i].find_first_not_of(' ') == std::string::npos;
    if (ends) {
      CheckOpenings(source, begin, paragraph, violations);
      paragraph.clear();
      begin = i + 1;
      continue;
    }
    paragraph += lines[i] + '\n';
    std::string lower = lines[i];
    std::transform(lower.begin(), lower.end(), lower.begin(), [](unsigned char c) { return std::tolower(c); });
    for (const Term& term : kTerms) {
      if (!HasWords(lower, term.words)) continue;
      violations.push_back(
          {source.path, i + 1, "\"" + std::string(term.words) + "\": better " + std::string(term.better)});
    }
  }
  return violations;
}

}  // namespace raftly::style
