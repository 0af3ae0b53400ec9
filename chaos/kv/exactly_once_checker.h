// Checks that a write with an Idempotency-Key is applied once, however often it is retried. Also checks that the
// version reported to the client is the log index of the write.
//
// It sees each committed entry once, in log order, when the first node applies it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "chaos/checkers/offset_vector.h"
#include "chaos/checkers/violation.h"
#include "chaos/kv/history.h"
#include "chaos/kv/kv_machine.h"
#include "raftly/types.h"
#include "server/kv/store/outcome.h"

namespace raftly {

class ExactlyOnceChecker {
 public:
  explicit ExactlyOnceChecker(OnViolation report_violation) : report_violation_(std::move(report_violation)) {}

  // Call this after a node has applied `entry` to `machine`.
  void OnApplied(const Entry& entry, const KvMachine& machine);
  // Checks that the version returned for a successful write is the log index at which the write was committed.
  void OnResponse(const std::string& command, const WriteOutcome& outcome);
  // Checks a counter's `value` at the end of a run. It must be at least the sum of the acknowledged additions, and may
  // exceed that only by the additions of unknown outcome. Requires that clients only added positive numbers to `key`.
  void CheckCounter(const History& history, const std::string& key, const std::string& value);
  // Starts again with the state `machine`, whose log continues after `index`.
  void OnRestored(const KvMachine& machine, Index index);

 private:
  // The expected value of a counter: the sum of all numbers added to its key. It is valid only as long as all writes to
  // the key were unconditional additions.
  struct Sum {
    int64_t value = 0;
    bool only_added_to = true;
    int64_t restored = 0;  // the part of `value` that came from a backup
  };
  void Count(const Command& command, bool is_duplicate, Index at, const KvMachine& machine);

  const OnViolation report_violation_;
  OffsetVector<uint64_t> command_hashes_;  // element i is the hash of the command committed at index i + 1
  std::set<std::string> seen_idempotency_keys_;
  // Maps a command's hash to the log index at which the command was first committed. Contains only commands that have
  // an idempotency key.
  std::map<uint64_t, Index> first_index_by_hash_;
  std::map<std::string, Sum> sums_;
};

}  // namespace raftly
