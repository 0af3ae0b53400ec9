#include "chaos/trace/wording.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace raftly {

std::string JoinWithAnd(const std::vector<std::string>& words) {
  if (words.size() < 2) return absl::StrJoin(words, "");
  return absl::StrCat(absl::StrJoin(words.begin(), words.end() - 1, ", "), " and ", words.back());
}

std::string Shortened(const std::string& text) {
  constexpr size_t kMaxBytes = 28;
  return text.size() <= kMaxBytes ? text : text.substr(0, kMaxBytes - 3) + "...";
}

std::string AsSentence(std::string clause) {
  const bool begins_with_node = clause.size() > 1 && absl::ascii_isdigit(static_cast<unsigned char>(clause[1]));
  if (!clause.empty() && !begins_with_node) clause[0] = absl::ascii_toupper(static_cast<unsigned char>(clause[0]));
  return clause + ".";
}

std::string WriteLabel(const std::string& label, const std::string& command) {
  return label.empty() ? Shortened(command) : label;
}

Paragraph::Sentence& Paragraph::FindOrAdd(const std::string& singular, const std::string& plural) {
  for (Sentence& sentence : sentences_) {
    if (sentence.singular == singular) return sentence;
  }
  return sentences_.emplace_back(Sentence{.singular = singular, .plural = plural, .subjects = {}});
}

void Paragraph::Add(const std::string& sentence) { FindOrAdd(sentence, sentence); }

void Paragraph::Add(const std::string& subject, const std::string& singular, const std::string& plural) {
  std::vector<std::string>& subjects = FindOrAdd(singular, plural).subjects;
  const auto place = std::lower_bound(subjects.begin(), subjects.end(), subject);
  if (place == subjects.end() || *place != subject) subjects.insert(place, subject);
}

void Paragraph::AddLink(const std::string& from, const std::string& to, const std::string& sentence) {
  Sentence& links = FindOrAdd(sentence, sentence);
  links.about_links = true;
  const bool both_ways = std::erase(links.subjects, absl::StrCat("from ", to, " to ", from)) > 0;
  Add(both_ways ? absl::StrCat("between ", std::min(from, to), " and ", std::max(from, to))
                : absl::StrCat("from ", from, " to ", to),
      sentence, sentence);
}

std::string Paragraph::text() const {
  constexpr size_t kMaxNamedLinks = 3;
  std::vector<std::string> texts;
  for (const Sentence& sentence : sentences_) {
    const size_t count = sentence.subjects.size();
    const std::string subjects = sentence.about_links && count > kMaxNamedLinks ? absl::StrCat("on ", count, " links")
                                                                                : JoinWithAnd(sentence.subjects);
    std::string& text = texts.emplace_back(count > 1 ? sentence.plural : sentence.singular);
    // Only the first "$" stands for the subjects, because a sentence may quote a command such as "pay $5".
    if (const size_t at = text.find('$'); count > 0 && at != text.npos) text.replace(at, 1, subjects);
  }
  return absl::StrJoin(texts, " ");
}

}  // namespace raftly
