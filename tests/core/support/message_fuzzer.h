// Sends random requests and replies to one core. Most of them are nearly valid, because their terms and indexes are
// close to those of the core. CoreChecker checks the core after each step.
//
//   MessageFuzzer fuzzer(seed);
//   EXPECT_EQ(fuzzer.Run(500), "");
#pragma once

#include <random>
#include <string>
#include <vector>

#include "tests/core/support/core_checker.h"
#include "tests/core/support/driver.h"

namespace raftly {

class MessageFuzzer {
 public:
  explicit MessageFuzzer(uint64_t seed, bool tracing = false);

  // Sends random messages for at most `steps` steps. Returns the first violated invariant, or an empty string.
  std::string Run(int steps);
  const std::vector<std::string>& trace() const { return trace_; }
  // Counts events, so that a test can check that the random messages reach all parts of the protocol.
  struct Tally : CoreChecker::Tally {
    uint64_t messages = 0;            // number of requests and replies that were sent to the core
    uint64_t read = 0;                // how often the core has read log entries from disk
    uint64_t read_index_replies = 0;  // number of ReadIndex replies that contained a commit index
  };
  Tally tally() const;

 private:
  // ---- Random steps
  void Step();
  void SendRequest();
  void ReplyToCall();
  void AdvanceTime();
  void RunDisk();
  void StoreAChunk();
  void TakeSnapshot();
  void Crash();
  Request AnyVote();
  Request AnyAppend();
  Request AnyChunk();
  Request AnyReadIndex() { return ReadIndexRequest{.from = AnySender(), .term = AnyTerm()}; }
  Request AnyTimeoutNow();
  Entry AnyEntry(Index index, Term at_least);
  Reply AnyReply(const Call& call);
  Reply AnyVoteReply();
  Reply AnyAppendReply();
  Reply AnySnapshotReply();
  Reply AnyReadIndexReply();

  // ---- Random values close to those of the core
  bool Chance(int in_a_thousand) { return static_cast<int>(random_() % 1000) < in_a_thousand; }
  uint64_t Below(uint64_t n) { return random_() % n; }
  uint64_t Near(uint64_t value);
  Term AnyTerm();
  Term TermOfAReply() { return Chance(calm_ ? 995 : 900) ? core().term() : AnyTerm(); }
  Index AnyIndex();
  LogPosition AnyPosition();
  NodeId AnySender();

  void NoteEvents();
  void Note(const std::string& what) { trace_.push_back(what); }

  const RaftCore& core() const { return node_.core(); }

  std::mt19937_64 random_;
  const bool tracing_;
  const bool calm_;  // if true, the fuzzer sends fewer requests, so that the node is deposed less often
  DrivenNode node_;
  CoreChecker checker_;
  uint64_t last_request_ = 0;
  std::vector<std::string> trace_;
  Tally tally_;
};

}  // namespace raftly
