// Writes a data directory from a script, remembers what was acknowledged, and starts a node's recovery on it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/node/startup.h"
#include "tests/recovery/directory.h"

namespace raftly::recovery {

inline const std::string kIncarnation(32, '1');

using Place = std::pair<uint64_t, uint64_t>;  // the number of a segment, and an offset in it

// What the node had after one record.
struct Moment {
  HardState state;
  LogPosition last;
  Place synced = {UINT64_MAX, 0};  // set if this moment was acknowledged
};

struct History {
  struct Written {
    bool operator==(const Written&) const = default;

    Entry entry;
    LogPosition previous;
  };
  NodeConfig config;
  std::map<LogPosition, Written> entries;  // all that ever existed
  std::vector<Moment> moments;
  size_t acknowledged = 0;      // the newest acknowledged one of `moments`
  std::string segment;          // the path of the last acknowledged batch
  bool damaged_before = false;  // the script itself has damaged the log since then
};

struct StartedNode {
  std::unique_ptr<Wal> log;
  RecoveredState found;
  // Set if the node needed a peer: the entries that it offers to other damaged nodes meanwhile.
  std::optional<std::vector<LogFragment>> offered;
};

// The node's peer has every entry that ever existed, even the replaced ones, so it corrects no mistake of the node.
absl::StatusOr<StartedNode> StartNode(Disk& disk, const History& history,
                                      const std::string& fresh_incarnation = std::string(32, '7'));
void Store(Wal& log, const std::optional<HardState>& state, const Entries& entries);

// A step is either one batch, in which each letter is a record:
//
//   v  vote in a new term          e, E, B, u  append 90, 1,500, 33,000 or 98 bytes
//   n  give up the right to vote   t           take back one entry
//
// or one of these:
//
//   /  begin a segment             I  install a snapshot   O  start again
//   S  take a snapshot, compact    C  close the log        R  start again, after damage to an entry
class Script {
 public:
  explicit Script(uint64_t sector_bytes);

  void Run(const std::string& step);
  void Acknowledge();

  Disk& disk() { return disk_; }
  const History& history() const { return history_; }

 private:
  void WriteBatch(const std::string& records);
  Entry NextEntry(size_t size);
  void WriteSnapshot();

  Disk disk_;
  History history_;
  std::unique_ptr<Wal> log_;
  Moment now_;
};

}  // namespace raftly::recovery
