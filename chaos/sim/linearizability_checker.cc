#include "chaos/sim/linearizability_checker.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "chaos/sim/map_model.h"
#include "chaos/sim/random.h"

namespace raftly {
namespace {

using Kind = Operation::Kind;
using Operations = std::vector<const Operation*>;
using State = MapModel::State;

constexpr size_t kShown = 6;  // a violation report lists at most this many operations before the failing one
constexpr size_t kNone = SIZE_MAX;

// The log index of each write of unknown outcome, if another operation's response revealed it.
using Versions = std::map<const Operation*, uint64_t>;

bool Returned(const Operation& operation) {
  return operation.outcome == Operation::Outcome::kOk || operation.outcome == Operation::Outcome::kRejected;
}

uint64_t HashOf(const State& state) {
  uint64_t hash = state.last;
  for (const auto& key : state.keys)
    hash = Mix64(hash ^ key.value ^ (key.version << 20) ^ (key.version_known ? 1 : 0) << 19);
  return hash;
}

// A backtracking search for a linearization of the operations on one group of keys. It first tries the operations that
// got a response. If none of them fits, it assumes that a write of unknown outcome took effect.
class Search {
 public:
  Search(const Operations& operations, const Versions& seen, uint64_t budget) : model_(operations), budget_(budget) {
    Prepare(operations, seen);
  }

  Linearizability Run();
  uint64_t steps() const { return steps_; }
  std::string Explain() const;
  // For a violation report: the last few operations that could be linearized, then the one that could not.
  Operations Contradicting() const;

 private:
  // The call or the return of an operation that has a response. The events form a doubly linked list, sorted by time.
  // When the search linearizes an operation, it removes the operation's two events from the list.
  struct Event {
    size_t operation = 0;
    size_t time_rank = 0;  // position among all calls and returns, sorted by time
    bool is_call = true;
    Event* previous = nullptr;
    Event* next = nullptr;
    Event* match = nullptr;  // for a call: the return of the same operation
  };
  struct Guess {
    MapModel::Move move;
    size_t time_rank = 0;  // position of the write's call among all calls and returns, sorted by time
    // The index in guesses_ of the same transaction's other branch. A transaction of unknown outcome is listed there
    // twice: once for its `then` branch and once for its `else` branch. The search may use only one of the two.
    size_t other_branch = kNone;
  };
  struct Choice {
    MapModel::Move move;
    State before;
    // The call or return that the search had reached. If this choice is undone, the search continues from there.
    Event* event;
    size_t guess;  // for a write of unknown outcome: its index in guesses_; otherwise kNone
    // True if the operation is a read or a rejected write, and left the state unchanged. Such an operation cannot block
    // any other, so backtracking does not try it at another place in the order.
    bool read_only;
  };
  using Bits = std::vector<uint64_t>;
  // A search state that was already visited.
  struct Seen {
    Bits done;  // bit i is set if operations_[i] was linearized
    State state;
    // The writes of unknown outcome that each earlier visit had used: one copy of guessed_ per visit.
    Bits rows;
  };

  void Prepare(const Operations& operations, const Versions& seen);
  bool Enter(const MapModel::Move& move, Bits& bits, size_t bit);
  static std::optional<uint64_t> WriteVersionOf(const MapModel::Move& move);
  bool Take(Event* call);
  bool TryGuess(size_t guess, Event* blocked);
  Choice Backtrack();
  void Undo(const Choice& choice);
  bool IsNew();
  static bool Has(const Bits& bits, size_t bit) { return (bits[bit / 64] >> (bit % 64) & 1) != 0; }
  void Flip(Bits& bits, size_t bit);
  static void Unlink(Event* event);
  static void Restore(Event* event);

  MapModel model_;
  uint64_t budget_;
  uint64_t steps_ = 0;
  Operations operations_;  // operations that have a response
  std::vector<Event> events_;
  Event head_;
  std::vector<Guess> guesses_;  // all writes of unknown outcome, in the order of their calls

  std::vector<Choice> choices_;
  State state_;
  Bits done_;     // bit i is set if operations_[i] has been linearized
  Bits guessed_;  // bit i is set if guesses_[i], a write of unknown outcome, has been linearized
  uint64_t done_hash_ = 0;
  std::unordered_map<uint64_t, std::vector<Seen>> seen_;  // visited search states, grouped by hash
  size_t remaining_ = 0;  // number of elements of operations_ that are not linearized yet
  // The known log indexes of the writes that are not linearized yet. Writes are linearized in the order of the log.
  std::multiset<uint64_t> pending_versions_;

  Operations best_;  // the longest valid order of operations found so far
  // For the error report: the operation that could not be appended to best_, the longest valid order found so far.
  const Operation* best_blocked_ = nullptr;
};

void Search::Prepare(const Operations& operations, const Versions& seen) {
  struct TimedEvent {
    Time time;
    bool is_return;
    size_t operation;
    auto operator<=>(const TimedEvent&) const = default;
  };
  // If a call and a return have the same time, the call comes first. So the two operations count as concurrent.
  std::vector<TimedEvent> points;
  for (size_t i = 0; i < operations.size(); ++i) {
    points.push_back({operations[i]->invoked, false, i});
    if (Returned(*operations[i])) points.push_back({operations[i]->returned, true, i});
  }
  std::sort(points.begin(), points.end());
  events_.reserve(points.size());
  std::map<size_t, Event*> calls;
  Event* last = &head_;
  for (size_t time_rank = 0; time_rank < points.size(); ++time_rank) {
    const auto& [time, is_return, i] = points[time_rank];
    const Operation* operation = operations[i];
    if (!Returned(*operation)) {
      const auto version = seen.find(operation);
      guesses_.push_back({.move = {.operation = operation}, .time_rank = time_rank});
      if (version != seen.end()) pending_versions_.insert(*(guesses_.back().move.version = version->second));
      if (operation->kind != Kind::kTransaction) continue;
      guesses_.back().other_branch = guesses_.size();
      guesses_.push_back({{operation, true, guesses_.back().move.version}, time_rank, guesses_.size() - 1});
      continue;
    }
    events_.push_back(
        {.operation = operations_.size(), .time_rank = time_rank, .is_call = !is_return, .previous = last});
    Event* const event = &events_.back();
    last = last->next = event;
    if (is_return) {
      event->operation = calls[i]->operation;
      calls[i]->match = event;
    } else {
      calls[i] = event;
      operations_.push_back(operation);
      if (const auto write_version = WriteVersionOf({.operation = operation})) pending_versions_.insert(*write_version);
    }
  }
  remaining_ = operations_.size();
  done_.resize(operations_.size() / 64 + 1);
  guessed_.resize(guesses_.size() / 64 + 1);
  state_ = model_.Empty();
}

Linearizability Search::Run() {
  Event* event = head_.next;
  size_t guess = 0;
  // Only operations that got a response must be linearized: a write of unknown outcome may never have taken effect.
  while (remaining_ > 0) {
    if (++steps_ > budget_) return Linearizability::kUnknown;
    if (event->is_call) {
      event = Take(event) ? head_.next : event->next;
      guess = 0;
      continue;
    }
    // This operation has returned, but does not fit into the order yet. Perhaps a write of unknown outcome took effect
    // first. Try each such write that started before the operation returned.
    if (guess < guesses_.size() && guesses_[guess].time_rank < event->time_rank) {
      const bool taken = TryGuess(guess, event);
      event = taken ? head_.next : event;
      guess = taken ? 0 : guess + 1;
      continue;
    }
    // Dead end: no operation can come next. Keep the longest partial linearization for the report, then backtrack.
    if (choices_.size() >= best_.size()) {
      best_.clear();
      for (const Choice& choice : choices_) best_.push_back(choice.move.operation);
      best_blocked_ = operations_[event->operation];
    }
    if (choices_.empty()) return Linearizability::kViolated;
    const Choice wrong = Backtrack();
    if (wrong.read_only) return Linearizability::kViolated;
    event = wrong.guess == kNone ? wrong.event->next : wrong.event;
    guess = wrong.guess == kNone ? 0 : wrong.guess + 1;
  }
  return Linearizability::kHolds;
}

// Returns the version (log index) of a write. Returns nullopt for an unknown version, a read or a rejected write.
std::optional<uint64_t> Search::WriteVersionOf(const MapModel::Move& move) {
  const Operation& operation = *move.operation;
  const bool changes = operation.kind != Kind::kGet && operation.outcome != Operation::Outcome::kRejected;
  return changes ? move.own_version() : std::nullopt;
}

// Tries the operation `move` as the next step of the linearization. On success, sets `bit` in `bits` to mark it as
// used. Returns false if the operation is impossible now, or if the search has already explored the resulting state.
bool Search::Enter(const MapModel::Move& move, Bits& bits, size_t bit) {
  const std::optional<uint64_t> write_version = WriteVersionOf(move);
  if (write_version && *write_version > *pending_versions_.begin()) return false;
  State after = state_;
  if (!model_.Happen(move, after)) return false;
  const bool only_reads =
      move.operation->kind == Kind::kGet || move.operation->outcome == Operation::Outcome::kRejected;
  const bool read_only = only_reads && after == state_;
  std::swap(state_, after);
  Flip(bits, bit);
  if (!IsNew()) {
    Flip(bits, bit);
    std::swap(state_, after);
    return false;
  }
  choices_.push_back({move, std::move(after), nullptr, kNone, read_only});
  if (write_version) pending_versions_.erase(pending_versions_.find(*write_version));
  return true;
}

bool Search::Take(Event* call) {
  if (!Enter({.operation = operations_[call->operation]}, done_, call->operation)) return false;
  choices_.back().event = call;
  Unlink(call);
  Unlink(call->match);
  --remaining_;
  return true;
}

bool Search::TryGuess(size_t guess, Event* blocked) {
  const auto& [move, time_rank, other_branch] = guesses_[guess];
  if (Has(guessed_, guess) || (other_branch != kNone && Has(guessed_, other_branch))) return false;
  if (!Enter(move, guessed_, guess)) return false;
  choices_.back().event = blocked;
  choices_.back().guess = guess;
  return true;
}

// Undoes the newest choices, until it has undone one that changed the state or none is left. Returns the last of them.
Search::Choice Search::Backtrack() {
  while (true) {
    Choice choice = std::move(choices_.back());
    choices_.pop_back();
    Undo(choice);
    if (!choice.read_only || choices_.empty()) return choice;
  }
}

void Search::Undo(const Choice& choice) {
  state_ = choice.before;
  if (const auto write_version = WriteVersionOf(choice.move)) pending_versions_.insert(*write_version);
  if (choice.guess != kNone) return Flip(guessed_, choice.guess);
  Flip(done_, choice.event->operation);
  Restore(choice.event->match);
  Restore(choice.event);
  ++remaining_;
}

// Returns whether the search should explore its current state, and if so, records this visit. The search can skip the
// state if an earlier visit had every option that is left now, that is, every unused write of unknown outcome.
bool Search::IsNew() {
  std::vector<Seen>& alike = seen_[done_hash_ ^ HashOf(state_)];
  const auto same = [this](const Seen& seen) { return seen.done == done_ && seen.state == state_; };
  auto seen = std::find_if(alike.begin(), alike.end(), same);
  if (seen == alike.end()) seen = alike.insert(seen, {.done = done_, .state = state_, .rows = {}});
  const size_t words = guessed_.size();
  // The loop below can be slow, so count it against the search's step limit.
  steps_ += seen->rows.size() / 64;
  for (size_t row = 0; row < seen->rows.size(); row += words) {
    bool within = true;
    for (size_t i = 0; within && i < words; ++i) within = (seen->rows[row + i] & ~guessed_[i]) == 0;
    if (within) return false;
  }
  seen->rows.insert(seen->rows.end(), guessed_.begin(), guessed_.end());
  return true;
}

void Search::Flip(Bits& bits, size_t bit) {
  bits[bit / 64] ^= uint64_t{1} << (bit % 64);
  if (&bits == &done_) done_hash_ ^= Mix64(bit);
}

void Search::Unlink(Event* event) {
  event->previous->next = event->next;
  if (event->next != nullptr) event->next->previous = event->previous;
}

void Search::Restore(Event* event) {
  event->previous->next = event;
  if (event->next != nullptr) event->next->previous = event;
}

std::string Search::Explain() const {
  std::string text =
      absl::StrCat("no order explains\n    ", ToString(*best_blocked_), "\n  after the longest order found:");
  const size_t shown = std::min(best_.size(), kShown);
  if (shown < best_.size()) absl::StrAppend(&text, "\n    ... ", best_.size() - shown, " before");
  for (size_t i = best_.size() - shown; i < best_.size(); ++i) {
    absl::StrAppend(&text, "\n    ", ToString(*best_[i]));
  }
  if (best_.empty()) absl::StrAppend(&text, "\n    (nothing)");
  return text;
}

Operations Search::Contradicting() const {
  Operations shown(best_.end() - static_cast<ptrdiff_t>(std::min(best_.size(), kShown)), best_.end());
  shown.push_back(best_blocked_);
  return shown;
}

// ---- Splitting and simplifying the history --------------------------------------------------------------------------

std::set<std::string> KeysOf(const Operation& operation) {
  if (operation.transaction == nullptr) return {operation.key};
  std::set<std::string> keys;
  for (const auto& check : operation.transaction->checks) keys.insert(check.key);
  for (const auto* steps : {&operation.transaction->then, &operation.transaction->otherwise}) {
    for (const auto& step : *steps) keys.insert(step.key);
  }
  return keys;
}

// Keys that must be checked together because transactions connect them, and all operations on these keys.
struct Part {
  std::string keys;
  Operations operations;
};

std::vector<Part> PartsOf(const History& history) {
  std::map<std::string, std::string> parent_of;  // union-find: the parent of each key
  const std::function<std::string(const std::string&)> root = [&](const std::string& key) {
    const auto found = parent_of.try_emplace(key, key).first;
    return found->second == key ? key : found->second = root(found->second);
  };
  std::vector<const Operation*> relevant;
  for (const Operation& operation : history) {
    const bool unanswered_read = operation.kind == Kind::kGet && operation.outcome == Operation::Outcome::kUnknown;
    const std::set<std::string> keys = KeysOf(operation);
    if (operation.outcome == Operation::Outcome::kFailed || unanswered_read || keys.empty()) continue;
    for (const std::string& key : keys) parent_of[root(key)] = root(*keys.begin());
    relevant.push_back(&operation);
  }
  std::map<std::string, std::vector<std::string>> names;
  for (const auto& [key, unused] : std::map(parent_of)) names[root(key)].push_back(key);
  std::map<std::string, Part> parts;
  for (const Operation* operation : relevant) {
    const std::string of = root(*KeysOf(*operation).begin());
    parts[of].operations.push_back(operation);
  }
  std::vector<Part> all;
  for (auto& [of, part] : parts) {
    part.keys = absl::StrCat(names[of].size() > 1 ? "keys " : "key ", absl::StrJoin(names[of], ", "));
    all.push_back(std::move(part));
  }
  return all;
}

// Speeds up the search: drops each put or append whose outcome is unknown and whose value no client ever read.
// Drops nothing if a client could have noticed such a write indirectly, for example through a transaction.
void LeaveOutUnread(Operations& operations) {
  std::set<std::string> reads;
  std::set<char> append_first_chars;
  std::set<uint64_t> known{0};  // versions that successful operations reported; 0 stands for an absent key
  for (const Operation* operation : operations) {
    if (operation->outcome == Operation::Outcome::kOk && operation->version) known.insert(*operation->version);
  }
  for (const Operation* operation : operations) {
    if (operation->transaction || operation->kind == Kind::kAdd) return;
    const bool rejected = operation->outcome == Operation::Outcome::kRejected;
    if (rejected && (!operation->version || !known.contains(*operation->version))) return;
    const auto& value = operation->kind == Kind::kGet ? operation->value : operation->found;
    if (value) reads.insert(*value);
    if (operation->kind == Kind::kAppend && !operation->value->empty())
      append_first_chars.insert(operation->value->front());
  }
  // A value consists of the text of a put and the texts of appends. Such a text can end only at the end of the value,
  // or before a character with which some append begins.
  const auto ends = [&](const std::string& read, size_t at) {
    return at == read.size() || append_first_chars.contains(read[at]);
  };
  const auto holds = [&](const std::string& read, const std::string& word, bool at_the_beginning) {
    if (at_the_beginning) return read.starts_with(word) && ends(read, word.size());
    for (size_t at = read.find(word); at != read.npos; at = read.find(word, at + 1)) {
      if (ends(read, at + word.size())) return true;
    }
    return false;
  };
  std::erase_if(operations, [&](const Operation* operation) {
    const bool puts = operation->kind == Kind::kPut;
    if (operation->outcome != Operation::Outcome::kUnknown || (!puts && operation->kind != Kind::kAppend)) return false;
    const std::string word = operation->value.value_or("");
    return std::none_of(reads.begin(), reads.end(), [&](const std::string& read) { return holds(read, word, puts); });
  });
}

// The value and version of a key that a response reported.
struct ReportedValue {
  std::string key;
  std::string value;
  uint64_t version;
  auto operator<=>(const ReportedValue&) const = default;
};

std::set<ReportedValue> ReportedValues(const Operations& operations) {
  std::set<ReportedValue> reported_values;
  for (const Operation* operation : operations) {
    const auto& value = operation->kind == Kind::kGet ? operation->value : operation->found;
    if (operation->outcome == Operation::Outcome::kOk && value && operation->version) {
      reported_values.insert({operation->key, *value, *operation->version});
    }
    for (const auto& result : operation->results) {
      if (result.value) reported_values.insert({result.key, *result.value, result.version});
    }
  }
  return reported_values;
}

// Whether `operation` could have written `reported`, a value that a client saw in a response.
bool MayHaveWritten(const Operation& operation, const ReportedValue& reported) {
  const auto made = [&](bool put, bool append, const std::string& word) {
    return (put && reported.value == word) || (append && reported.value.ends_with(word));
  };
  if (operation.transaction == nullptr) {
    return operation.key == reported.key &&
           (operation.kind == Kind::kAdd ||
            made(operation.kind == Kind::kPut, operation.kind == Kind::kAppend, operation.value.value_or("")));
  }
  using Op = Transaction::Step::Op;
  for (const auto* steps : {&operation.transaction->then, &operation.transaction->otherwise}) {
    for (const auto& step : *steps) {
      if (step.key != reported.key) continue;
      if (step.op == Op::kAdd || made(step.op == Op::kPut, step.op == Op::kAppend, step.value)) return true;
    }
  }
  return false;
}

// Infers the versions (log indexes) of writes of unknown outcome. Suppose that a client read "v7" at version 12, and
// only one write can have produced "v7". Then that write has version 12.
Versions SeenVersions(const Operations& operations) {
  Versions versions;
  for (const ReportedValue& reported : ReportedValues(operations)) {
    const Operation* writer = nullptr;
    int writers = 0;
    for (const Operation* operation : operations) {
      if (operation->kind == Kind::kGet || !MayHaveWritten(*operation, reported)) continue;
      writer = operation;
      ++writers;
    }
    if (writers == 1 && writer->outcome == Operation::Outcome::kUnknown) versions.emplace(writer, reported.version);
  }
  return versions;
}

}  // namespace

LinearizabilityVerdict CheckLinearizable(const History& history, uint64_t steps_per_part) {
  LinearizabilityVerdict verdict;
  for (Part& part : PartsOf(history)) {
    LeaveOutUnread(part.operations);
    Search search(part.operations, SeenVersions(part.operations), steps_per_part);
    const Linearizability result = search.Run();
    verdict.steps += search.steps();
    if (result == Linearizability::kViolated) {
      verdict.result = result;
      verdict.explanation = absl::StrCat(part.keys, ": ", search.Explain());
      for (const Operation* operation : search.Contradicting()) {
        verdict.operations.push_back(static_cast<size_t>(operation - history.data()));
      }
      return verdict;  // the history is not linearizable, so the remaining keys need no check
    }
    if (result == Linearizability::kUnknown) {
      verdict.result = result;
      verdict.explanation = absl::StrCat(part.keys, ": undecided after ", search.steps(), " steps");
    }
  }
  return verdict;
}

}  // namespace raftly
