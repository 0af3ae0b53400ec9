// The condition of a conditional write: which versions its key may have. Version 0 means that the key does not exist.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace raftly {

struct Condition {
  Condition() = default;  // always holds
  // These constructors create a condition that holds only if the key has `version`. With nullopt, it always holds.
  Condition(uint64_t version) : one_of(std::vector<uint64_t>{version}) {}  // NOLINT(google-explicit-constructor)
  Condition(std::optional<uint64_t> version) {                             // NOLINT(google-explicit-constructor)
    if (version) one_of = std::vector<uint64_t>{*version};
  }

  bool Holds(uint64_t version) const {
    return (!one_of || std::ranges::count(*one_of, version) > 0) && std::ranges::count(none_of, version) == 0;
  }
  // False for an empty condition, which allows every version of a key.
  explicit operator bool() const { return one_of || !none_of.empty(); }
  bool operator==(const Condition&) const = default;

  std::optional<std::vector<uint64_t>> one_of;  // nullopt allows every version
  std::vector<uint64_t> none_of;
};

}  // namespace raftly
