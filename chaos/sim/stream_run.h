// Runs a DiskStateMachine in a healthy cluster whose snapshot streams meet trouble, and checks this promise:
//
// While a majority is up to date and has room for its writes, a slow, full or hung receiver or backup stops no other
// node, and causes no election. Writes pause only for the application's own calls. Compaction resumes when the stream
// ends. A late voter catches up once it has room and its stream fits into the sender's budget, and until then there is
// a warning.
//
// One of three voters is down while the others compact their logs. Then a learner joins or a backup begins, and later
// the voter returns.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "chaos/checkers/violation.h"
#include "chaos/sim/settings.h"
#include "raftly/sim/any_application.h"

namespace raftly {

struct StreamPlan {
  enum class Reader { kNone, kSlowLearner, kHungLearner, kFullLearner, kSlowBackup, kHungBackup };
  Reader reader = Reader::kNone;
  Duration voter_returns_after{};  // counted from the reader's start
  bool voter_is_empty = false;
  bool clients_write = true;

  Duration save_time{};
  bool saves_lazily = false;  // the first call of the exporter takes `save_time`, instead of Save
  Duration sync_time{};       // of the first Sync after a Save
  Duration load_time{};
  int failed_saves = 0;  // on the first leader

  // The bytes that the first leader has for its log and the application's journal; 0: no limit.
  uint64_t leader_space = 0;
};

StreamPlan StreamPlanOf(uint64_t seed);
std::string ToString(const StreamPlan& plan);

struct StreamResult {
  std::optional<Violation> violation;
  int saves = 0;
  uint64_t hash = 0;
  std::vector<std::string> trace;
};

// Takes the seed, the clients and the size of snapshots from `settings`, but none of its faults.
StreamResult RunStreamPlan(const sim::ApplicationFactory& factory, const Settings& settings, const StreamPlan& plan,
                           bool trace = false);

}  // namespace raftly
