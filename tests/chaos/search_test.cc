// Compares the linearizability search with a brute-force search, on small random histories of a user's model.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "chaos/checkers/linearizability_checker.h"

namespace raftly {
namespace {

// Two small registers. The command "b2" stores 2 in the register b. The command "b+" increments b up to the limit 2,
// and "b=" copies the other register. So many writes are equal or change nothing, and responses can be empty or binary.
struct Registers {
  std::string Execute(const sim::Request& request) {
    const size_t which = request.command[0] == 'a' ? 0 : 1;
    char& value = values[which];
    if (request.is_read) return std::string(1, value);
    const char verb = request.command[1];
    if (verb == '+') return value < 2 ? std::string(1, ++value) : "full";
    value = verb == '=' ? values[1 - which] : static_cast<char>(verb - '0');
    return "";
  }
  bool operator==(const Registers&) const = default;

  std::array<char, 2> values = {};
};

Specification SpecificationOfRegisters() {
  return {.new_model = [] { return sim::ModelOf(Registers{}); },
          .keys_of = [](const sim::Operation& operation) -> std::vector<std::string> {
            if (operation.request.command == "a=") return {"a", "b"};
            if (operation.request.command == "b=") return {};
            return {operation.request.command.substr(0, 1)};
          },
          .describe = [](const sim::Operation& operation) { return operation.request.command; }};
}

bool HasResponse(const sim::Operation& operation) { return operation.outcome == sim::Operation::Outcome::kOk; }
bool HasPlaceInLog(const sim::Operation& operation) { return operation.index && !operation.request.retry; }

// Tries every order of the remaining operations.
bool HasOrder(const Registers& state, const sim::History& remaining) {
  if (std::none_of(remaining.begin(), remaining.end(), HasResponse)) return true;
  for (size_t i = 0; i < remaining.size(); ++i) {
    const sim::Operation& next = remaining[i];
    const auto must_precede = [&](const sim::Operation& other) {
      return (HasResponse(other) && other.returned < next.invoked) ||
             (HasPlaceInLog(other) && HasPlaceInLog(next) && *other.index < *next.index);
    };
    if (std::any_of(remaining.begin(), remaining.end(), must_precede)) continue;
    Registers after = state;
    if (after.Execute(next.request) != next.response && HasResponse(next)) continue;
    sim::History rest = remaining;
    rest.erase(rest.begin() + static_cast<ptrdiff_t>(i));
    if (HasOrder(after, rest)) return true;
  }
  return false;
}

bool IsLinearizableByBruteForce(sim::History history) {
  std::erase_if(history, [](const sim::Operation& operation) {
    return operation.outcome == sim::Operation::Outcome::kFailed || operation.index == Index{0};
  });
  return HasOrder({}, history);
}

// Returns the history of correct registers. The operation with the number n takes effect at 10 * n ns, or never.
sim::History CorrectHistory(Random& random) {
  sim::History history;
  Registers registers;
  const bool knows_log = random.Chance(600);
  for (uint64_t number = 1; number <= 7; ++number) {
    sim::Operation& operation = history.emplace_back();
    operation.request = {.command = {random.Chance(700) ? 'a' : 'b', "012+++="[random.Below(7)]},
                         .is_read = random.Chance(350),
                         .retry = random.Chance(200)};
    operation.invoked = Time(Duration(10 * (static_cast<int64_t>(number) - random.Between(int64_t{0}, int64_t{2}))));
    operation.returned = Time(Duration(10 * (number + random.Below(3))));
    const bool happens = random.Chance(850);
    if (knows_log && !operation.request.is_read) operation.index = Index{happens ? number : 0};
    const std::string response = happens ? registers.Execute(operation.request) : "";
    if (random.Chance(300)) continue;
    operation.outcome = happens ? sim::Operation::Outcome::kOk : sim::Operation::Outcome::kFailed;
    operation.response = response;
  }
  return history;
}

TEST(Search, AgreesWithBruteForce) {
  Random random(1);
  int violations = 0;
  for (int round = 0; round < 5000; ++round) {
    sim::History history = CorrectHistory(random);
    ASSERT_EQ(CheckLinearizable(SpecificationOfRegisters(), history).result, Linearizability::kHolds) << round;
    sim::Operation& changed = history[random.Below(history.size())];
    if (random.Chance(500)) {
      changed.response = std::string(1, static_cast<char>(random.Below(3)));
    } else {
      changed.request.command[1] = "012+"[random.Below(4)];
    }
    const bool holds = IsLinearizableByBruteForce(history);
    ASSERT_EQ(CheckLinearizable(SpecificationOfRegisters(), history).result,
              holds ? Linearizability::kHolds : Linearizability::kViolated)
        << round;
    violations += holds ? 0 : 1;
  }
  EXPECT_GT(violations, 1000);
}

TEST(Search, EscapesBinaryKeysInItsExplanation) {
  Specification specification = SpecificationOfRegisters();
  specification.keys_of = [](const sim::Operation&) { return std::vector<std::string>{"\x1b"}; };
  const sim::History history = {{.request = sim::Request::Read("a"), .outcome = sim::Operation::Outcome::kOk}};
  EXPECT_TRUE(CheckLinearizable(specification, history).explanation.starts_with("key \\x1b: "));
}

}  // namespace
}  // namespace raftly
