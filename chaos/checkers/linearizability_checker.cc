#include "chaos/checkers/linearizability_checker.h"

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
#include "absl/strings/str_join.h"
#include "chaos/checkers/operation_text.h"
#include "raftly/sim/random.h"

namespace raftly {
namespace {

using Operations = std::vector<const sim::Operation*>;
using State = std::shared_ptr<const sim::Model>;

constexpr size_t kShown = 6;  // a violation report lists at most this many operations before the failing one
constexpr size_t kNone = SIZE_MAX;

// A backtracking search for a linearization of the operations on one group of keys. It first tries the operations that
// got a response. If none of them fits, it assumes that a write of unknown outcome took effect.
class Search {
 public:
  Search(std::unique_ptr<sim::Model> model, const Operations& operations, uint64_t budget)
      : plan_(model->Plan(operations)), budget_(budget), state_(std::move(model)) {
    Prepare();
  }

  Linearizability Run();
  uint64_t steps() const { return steps_; }
  std::string Explain(const Specification& specification) const;
  std::string DescribeLongestOrder(const Specification& specification) const;
  // For a violation report: the last few operations that could be linearized, then the one that could not.
  Operations Contradicting() const;
  std::optional<std::string> ExpectedResponse() const { return best_state_->ExpectedResponse(best_blocked_->request); }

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
    const sim::Step* step;
    size_t time_rank = 0;  // position of the write's call among all calls and returns, sorted by time
    size_t write = 0;      // the bit in guessed_, which all variants of one write share
  };
  struct Choice {
    const sim::Step* step;
    State before;
    // The call or return that the search had reached. If this choice is undone, the search continues from there.
    Event* event;
    size_t guess;  // for a write of unknown outcome: its index in guesses_; otherwise kNone
    // True if the step is read-only and left the model's state unchanged. Such a step cannot block any other,
    // so backtracking does not try it at another place in the order.
    bool read_only;
  };
  using Bits = std::vector<uint64_t>;
  // A search state that was already visited.
  struct Seen {
    Bits done;  // bit i is set if operations_[i] was linearized
    State state;
    size_t pending = 0;  // the number of writes with a known log index that were not linearized yet
    // The writes of unknown outcome that each earlier visit had used: one copy of guessed_ per visit.
    Bits rows;
  };

  void Prepare();
  bool Enter(const sim::Step& step, Bits& bits, size_t bit);
  bool Take(Event* call);
  bool TryGuess(size_t guess, Event* blocked);
  void NoteDeadEnd(const Event* blocked);
  Choice Backtrack();
  void Undo(const Choice& choice);
  bool IsNew(size_t pending);
  static bool Has(const Bits& bits, size_t bit) { return (bits[bit / 64] >> (bit % 64) & 1) != 0; }
  void Flip(Bits& bits, size_t bit);
  static void Unlink(Event* event);
  static void Restore(Event* event);

  const std::vector<sim::Step> plan_;
  uint64_t budget_;
  uint64_t steps_ = 0;
  std::vector<const sim::Step*> operations_;  // the steps of all operations that have a response
  std::vector<Event> events_;
  Event head_;
  std::vector<Guess> guesses_;  // all writes of unknown outcome, in the order of their calls

  std::vector<Choice> choices_;
  State state_;
  Bits done_;     // bit i is set if operations_[i] has been linearized
  Bits guessed_;  // bit i is set if write i of unknown outcome has been linearized
  uint64_t done_hash_ = 0;
  std::unordered_map<uint64_t, std::vector<Seen>> seen_;  // visited search states, grouped by hash
  size_t remaining_ = 0;  // number of elements of operations_ that are not linearized yet
  // The known log indexes of the writes that are not linearized yet. Writes are linearized in the order of the log.
  std::multiset<Index> pending_indexes_;

  Operations best_;  // the longest valid order of operations found so far
  // For the error report: the operation that could not be appended to best_, the longest valid order found so far.
  const sim::Operation* best_blocked_ = nullptr;
  State best_state_;  // the state of the model after the operations in best_
};

void Search::Prepare() {
  struct TimedEvent {
    Time time;
    bool is_return;
    size_t operation;
    auto operator<=>(const TimedEvent&) const = default;
  };
  // If a call and a return have the same time, the call comes first. So the two operations count as concurrent.
  std::vector<TimedEvent> points;
  const auto has_response = [](const sim::Step& step) {
    return step.operation->outcome == sim::Operation::Outcome::kOk;
  };
  for (size_t i = 0; i < plan_.size(); ++i) {
    points.push_back({plan_[i].operation->invoked, false, i});
    if (has_response(plan_[i])) points.push_back({plan_[i].operation->returned, true, i});
  }
  std::sort(points.begin(), points.end());
  events_.reserve(points.size());
  std::map<size_t, Event*> calls;
  Event* last = &head_;
  for (size_t time_rank = 0; time_rank < points.size(); ++time_rank) {
    const auto& [time, is_return, i] = points[time_rank];
    const sim::Step& step = plan_[i];
    const bool is_first_variant = i == 0 || plan_[i - 1].operation != step.operation;
    if (step.index && !is_return && is_first_variant) pending_indexes_.insert(*step.index);
    if (!has_response(step)) {
      guesses_.push_back({&step, time_rank, is_first_variant ? guesses_.size() : guesses_.back().write});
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
      operations_.push_back(&step);
    }
  }
  remaining_ = operations_.size();
  done_.resize(operations_.size() / 64 + 1);
  guessed_.resize(guesses_.size() / 64 + 1);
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
    // first. Try each such write that started before the operation returned. Skipping those that are in the order
    // already costs no steps, or a long history would use up its budget without any backtracking.
    while (guess < guesses_.size() && Has(guessed_, guesses_[guess].write)) ++guess;
    if (guess < guesses_.size() && guesses_[guess].time_rank < event->time_rank) {
      const bool taken = TryGuess(guess, event);
      event = taken ? head_.next : event;
      guess = taken ? 0 : guess + 1;
      continue;
    }
    // Dead end: no operation can come next. Keep the longest partial linearization for the report, then backtrack.
    if (choices_.size() >= best_.size()) NoteDeadEnd(event);
    if (choices_.empty()) return Linearizability::kViolated;
    const Choice wrong = Backtrack();
    if (wrong.read_only) return Linearizability::kViolated;
    event = wrong.guess == kNone ? wrong.event->next : wrong.event;
    guess = wrong.guess == kNone ? 0 : wrong.guess + 1;
  }
  return Linearizability::kHolds;
}

void Search::NoteDeadEnd(const Event* blocked) {
  best_.clear();
  for (const Choice& choice : choices_) best_.push_back(choice.step->operation);
  best_state_ = state_;
  best_blocked_ = operations_[blocked->operation]->operation;
  // The blocked operation may only be waiting for the next write in the log. If that write's response differs from what
  // the model expects, the report names that write instead.
  for (const Event* call = head_.next; call != blocked; call = call->next) {
    const sim::Step& step = *operations_[call->operation];
    if (!step.index || step.index != *pending_indexes_.begin()) continue;
    const std::optional<std::string> expected = state_->ExpectedResponse(step.operation->request);
    if (expected && expected != step.operation->response) best_blocked_ = step.operation;
  }
}

// Tries `step` as the next step of the linearization. On success, sets `bit` in `bits` to mark the step as used.
// Returns false if the step is impossible now, or if the search has already explored the resulting state.
bool Search::Enter(const sim::Step& step, Bits& bits, size_t bit) {
  if (step.index && *step.index > *pending_indexes_.begin()) return false;
  std::unique_ptr<sim::Model> next = state_->Clone();
  if (!next->Take(step)) return false;
  const bool read_only = step.read_only && next->Equals(*state_);
  State after = read_only ? state_ : State(std::move(next));
  std::swap(state_, after);
  Flip(bits, bit);
  if (!IsNew(pending_indexes_.size() - (step.index ? 1 : 0))) {
    Flip(bits, bit);
    std::swap(state_, after);
    return false;
  }
  choices_.push_back({&step, std::move(after), nullptr, kNone, read_only});
  if (step.index) pending_indexes_.erase(pending_indexes_.find(*step.index));
  return true;
}

bool Search::Take(Event* call) {
  if (!Enter(*operations_[call->operation], done_, call->operation)) return false;
  choices_.back().event = call;
  Unlink(call);
  Unlink(call->match);
  --remaining_;
  return true;
}

bool Search::TryGuess(size_t guess, Event* blocked) {
  const auto& [step, time_rank, write] = guesses_[guess];
  if (!Enter(*step, guessed_, write)) return false;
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
  if (choice.step->index) pending_indexes_.insert(*choice.step->index);
  if (choice.guess != kNone) return Flip(guessed_, guesses_[choice.guess].write);
  Flip(done_, choice.event->operation);
  Restore(choice.event->match);
  Restore(choice.event);
  ++remaining_;
}

// Returns whether the search should explore its current state, and if so, records this visit. The search can skip the
// state if an earlier visit had every option that is left now, that is, every unused write of unknown outcome. A write
// with a known log index is not optional: the search must take it before any later write, even if it changes nothing.
// So only visits with the same number of such `pending` writes are comparable.
bool Search::IsNew(size_t pending) {
  std::vector<Seen>& alike = seen_[done_hash_ ^ state_->Hash()];
  const auto same = [&](const Seen& seen) {
    return seen.pending == pending && seen.done == done_ && seen.state->Equals(*state_);
  };
  auto seen = std::find_if(alike.begin(), alike.end(), same);
  if (seen == alike.end()) seen = alike.insert(seen, {.done = done_, .state = state_, .pending = pending, .rows = {}});
  const size_t words = guessed_.size();
  // Comparisons with many earlier visits are slow, so they count against the search's step limit.
  steps_ += alike.size() / 4 + seen->rows.size() / 64;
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

std::string Search::Explain(const Specification& specification) const {
  std::string text = absl::StrCat("no order explains\n    ", specification.describe(*best_blocked_));
  sim::Operation expected = *best_blocked_;
  expected.response = ExpectedResponse().value_or(expected.response);
  if (expected.response != best_blocked_->response)
    absl::StrAppend(&text, "\n  where the model expects\n    ", specification.describe(expected));
  return text;
}

std::string Search::DescribeLongestOrder(const Specification& specification) const {
  std::string text = "\n  after the longest order found:";
  const size_t shown = std::min(best_.size(), kShown);
  if (shown < best_.size()) absl::StrAppend(&text, "\n    ... ", best_.size() - shown, " before");
  for (size_t i = best_.size() - shown; i < best_.size(); ++i) {
    absl::StrAppend(&text, "\n    ", specification.describe(*best_[i]));
  }
  if (best_.empty()) absl::StrAppend(&text, "\n    (nothing)");
  return text;
}

Operations Search::Contradicting() const {
  Operations shown(best_.end() - static_cast<ptrdiff_t>(std::min(best_.size(), kShown)), best_.end());
  shown.push_back(best_blocked_);
  return shown;
}

// Keys that must be checked together because operations connect them, and all operations on these keys.
struct Part {
  std::string prefix;  // the beginning of messages about this part, such as "keys a, b: "
  Operations operations;
};

std::vector<Part> PartsOf(const Specification& specification, const sim::History& history) {
  std::map<std::string, std::string> parent_of;  // union-find: the parent of each key
  const std::function<std::string(const std::string&)> root = [&](const std::string& key) {
    const auto found = parent_of.try_emplace(key, key).first;
    return found->second == key ? key : found->second = root(found->second);
  };
  Operations relevant;
  std::vector<std::string> first_keys;  // one key of each relevant operation that names its keys
  for (const sim::Operation& operation : history) {
    const bool unanswered_read = operation.request.is_read && operation.outcome == sim::Operation::Outcome::kUnknown;
    if (operation.outcome == sim::Operation::Outcome::kFailed || unanswered_read) continue;
    relevant.push_back(&operation);
    const std::vector<std::string> keys = specification.keys_of(operation);
    for (const std::string& key : keys) parent_of[root(key)] = root(keys.front());
    if (!keys.empty()) first_keys.push_back(keys.front());
  }
  // An operation that names no keys concerns all keys.
  if (first_keys.size() < relevant.size()) return {{.prefix = "", .operations = relevant}};
  std::map<std::string, std::vector<std::string>> names;
  for (const auto& [key, unused] : std::map(parent_of)) names[root(key)].push_back(key);
  std::map<std::string, Part> parts;
  for (size_t i = 0; i < relevant.size(); ++i) parts[root(first_keys[i])].operations.push_back(relevant[i]);
  std::vector<Part> all;
  for (auto& [of, part] : parts) {
    part.prefix =
        absl::StrCat(names[of].size() > 1 ? "keys " : "key ", Printable(absl::StrJoin(names[of], ", ")), ": ");
    all.push_back(std::move(part));
  }
  return all;
}

}  // namespace

LinearizabilityVerdict CheckLinearizable(const Specification& specification, const sim::History& history,
                                         uint64_t steps_per_part) {
  LinearizabilityVerdict verdict;
  for (const Part& part : PartsOf(specification, history)) {
    Search search(specification.new_model(), part.operations, steps_per_part);
    const Linearizability result = search.Run();
    verdict.steps += search.steps();
    if (result == Linearizability::kViolated) {
      verdict.result = result;
      verdict.explanation = part.prefix + search.Explain(specification);
      verdict.longest_order = search.DescribeLongestOrder(specification);
      verdict.expected_response = search.ExpectedResponse();
      for (const sim::Operation* operation : search.Contradicting()) {
        verdict.operations.push_back(static_cast<size_t>(operation - history.data()));
      }
      return verdict;  // the history is not linearizable, so the remaining keys need no check
    }
    if (result == Linearizability::kUnknown) {
      verdict.result = result;
      verdict.explanation = absl::StrCat(part.prefix, "undecided after ", search.steps(), " steps");
    }
  }
  return verdict;
}

LinearizabilityVerdict CheckLinearizable(sim::AnyApplication& application, const sim::History& history) {
  if (application.NewModel() == nullptr) return {};
  const Specification specification{
      .new_model = [&] { return application.NewModel(); },
      .keys_of = [&](const sim::Operation& operation) { return application.KeysOf(operation); },
      .describe = [&](const sim::Operation& operation) { return OperationText(application, operation); }};
  return CheckLinearizable(specification, history);
}

}  // namespace raftly
