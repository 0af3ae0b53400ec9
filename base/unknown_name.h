// Builds the error message that all programs print after a mistyped flag or command, and finds the nearest name.
//
//   UnknownName("flag", "-peer", {"-id", "-peers"})   // unknown flag "-peer"; did you mean -peers?
#pragma once

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace raftly {

// Returns the number of edits that turn `a` into `b`. An edit inserts, deletes or replaces a character, or swaps two
// adjacent characters.
inline size_t EditDistance(std::string_view a, std::string_view b) {
  std::vector<std::vector<size_t>> edits(a.size() + 1, std::vector<size_t>(b.size() + 1));
  for (size_t i = 0; i <= a.size(); ++i) {
    for (size_t j = 0; j <= b.size(); ++j) {
      if (i == 0 || j == 0) {
        edits[i][j] = i + j;
        continue;
      }
      const size_t replaced = edits[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      edits[i][j] = std::min({replaced, edits[i - 1][j] + 1, edits[i][j - 1] + 1});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) edits[i][j] = std::min(edits[i][j], edits[i - 2][j - 2] + 1);
    }
  }
  return edits[a.size()][b.size()];
}

// Returns only the letters and digits of `name`, in lower case, so that "--Data_Dir" equals "-data-dir".
inline std::string LettersOf(std::string_view name) {
  std::string letters;
  for (const unsigned char c : name) {
    if (std::isalnum(c) != 0) letters += static_cast<char>(std::tolower(c));
  }
  return letters;
}

enum class Similarity { kTypo, kSharedPart, kNone };

// Rates how well `valid` explains the mistyped `name`. A smaller result means a better match.
inline std::pair<Similarity, size_t> SimilarityOf(std::string_view name, std::string_view valid) {
  const std::string a = LettersOf(name);
  const std::string b = LettersOf(valid);
  const size_t distance = EditDistance(a, b);
  if (distance <= std::max(a.size(), b.size()) / 3) return {Similarity::kTypo, distance};
  const bool shared = (a.size() > 1 && b.find(a) != b.npos) || (b.size() > 2 && a.find(b) != a.npos);
  return {shared ? Similarity::kSharedPart : Similarity::kNone, distance};
}

// Returns the element of `valid` that is most similar to `name`. `valid` must not be empty.
template <typename Names>
std::string Nearest(std::string_view name, const Names& valid) {
  // A name may come from a client, and the time for a comparison grows with its length.
  constexpr size_t kMaxComparedBytes = 64;
  name = name.substr(0, kMaxComparedBytes);
  return *std::min_element(valid.begin(), valid.end(),
                           [&](const auto& a, const auto& b) { return SimilarityOf(name, a) < SimilarityOf(name, b); });
}

// Returns a one-line error that rejects `word` and names the most similar element of `valid`, which must not be empty.
// `kind` is a noun such as "flag". A value in `word`, as in "-name=value", is ignored.
inline std::string UnknownName(std::string_view kind, std::string_view word, const std::vector<std::string>& valid) {
  const std::string name(word.substr(0, word.find('=')));
  const std::string nearest = Nearest(name, valid);
  const std::string error = "unknown " + std::string(kind) + " \"" + name + "\"; ";
  if (SimilarityOf(name, nearest).first == Similarity::kNone)
    return error + "the nearest is " + nearest + ", see --help";
  return error + "did you mean " + nearest + "?";
}

// Returns the keys of `map`, each with `prefix` in front.
template <typename Map>
std::vector<std::string> NamesIn(const Map& map, const std::string& prefix = {}) {
  std::vector<std::string> names;
  names.reserve(map.size());
  for (const auto& entry : map) names.push_back(prefix + entry.first);
  return names;
}

}  // namespace raftly
