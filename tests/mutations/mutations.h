// Mutation tests. A protection is a rule of the implementation that can be switched off, such as "one vote per term".
// Each mutation switches off one protection, plus any others that would hide the effect. A named test or the simulator
// must then fail. Otherwise nothing tests that protection.
//
//   make mutants                      prints a table: the protections, what detected the mutation, seeds and CPU time
//   build/release/bin/mutations_test  runs the mutations as test cases, and tests RunMutation itself
//
// - A named test must pass with all protections on, and fail with the protection off (RAFTLY_WITHOUT, see
//   tests/support/mutation.h). It must fail with an assertion. A crash counts only if the mutation expects one.
// - The simulator must report a violation of the named property within the given number of seeds. The same seed must
//   pass with all protections on.
//
// Every field of Protections needs at least one mutation in mutations.cc, and a row in tests/tla/mutations.md.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace raftly {

struct NamedTest {
  std::string binary;   // name of the test program, such as "core_test"
  std::string test;     // the full name of one test, such as "Vote.Figure2_AVoteSurvivesACrash"
  bool aborts = false;  // whether the test aborts in a RAFTLY_CHECK instead of failing with an assertion
};

struct Simulator {
  std::string property;  // the violated property as the simulator prints it, such as "log matching"
  uint64_t seeds = 0;    // the simulator runs the seeds from 1 to this number
};

struct Mutation {
  std::string off;  // comma-separated names of the rules to disable, such as "pre_vote,check_quorum"
  std::variant<NamedTest, Simulator> detector;
};

const std::vector<Mutation>& AllMutations();

struct MutationResult {
  bool caught = false;
  std::string by;          // the test or the simulator property that detects the mutation
  uint64_t seeds = 0;      // number of seeds that the simulator ran; 0 for a named test
  double cpu_seconds = 0;  // CPU time that the simulator used for all seeds
  std::string why;         // the reason if the mutation was not caught
};

// Runs the named test or the simulator in child processes, and returns whether it detects the mutation.
MutationResult RunMutation(const Mutation& mutation);

}  // namespace raftly
