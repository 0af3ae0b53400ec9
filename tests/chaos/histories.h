// Helpers for the tests of the linearizability checker.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "chaos/kv/kv_linearizability.h"

namespace raftly {

inline Operation WithKey(std::string key, Operation operation) {
  operation.key = std::move(key);
  return operation;
}

inline void ExpectHolds(const History& history) {
  const auto verdict = CheckLinearizable(history);
  EXPECT_EQ(verdict.result, Linearizability::kHolds) << verdict.explanation;
}
inline void ExpectViolated(const History& history) {
  EXPECT_EQ(CheckLinearizable(history).result, Linearizability::kViolated);
}

}  // namespace raftly
