// Builds the sentences of stories and verdicts.
#pragma once

#include <string>
#include <vector>

namespace raftly {

// Returns "a", "a and b", or "a, b and c".
std::string JoinWithAnd(const std::vector<std::string>& words);
// Cuts `text` to a length that suits a sentence.
std::string Shortened(const std::string& text);
// Adds a capital letter and a full stop. The name of a node, such as "n1", keeps its small letter.
std::string AsSentence(std::string clause);
// Returns the short name of a client's write: its label in the trace, or else its shortened command.
std::string WriteLabel(const std::string& label, const std::string& command);

// A list of sentences. Sentences that differ only in their subject are merged.
//
//   paragraph.Add("n1", "$ crashes.", "$ crash.");
//   paragraph.Add("n2", "$ crashes.", "$ crash.");
//   paragraph.text();  // "n1 and n2 crash."
class Paragraph {
 public:
  // Adds a sentence without a variable subject, unless the paragraph contains that sentence already.
  void Add(const std::string& sentence);
  // In `singular` and `plural`, "$" stands for the subjects.
  void Add(const std::string& subject, const std::string& singular, const std::string& plural);
  // Adds a sentence about messages on a link. In `sentence`, "$" stands for words such as "from n1 to n2".
  void AddLink(const std::string& from, const std::string& to, const std::string& sentence);

  bool empty() const { return sentences_.empty(); }
  std::string text() const;

 private:
  struct Sentence {
    std::string singular;
    std::string plural;
    std::vector<std::string> subjects;
    bool about_links = false;
  };

  Sentence& FindOrAdd(const std::string& singular, const std::string& plural);

  std::vector<Sentence> sentences_;
};

}  // namespace raftly
