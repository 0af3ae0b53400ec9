// Finds out what disk damage has left of a node's data. The simulator damages files without regard to the consequences,
// and uses this to decide what Raftly still promises (docs/faults.md).
//
// It compares the files with their undamaged contents. The log's recovery code reads only those contents, so a mistake
// in its handling of damage cannot hide itself.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "chaos/env/sim_disk.h"
#include "raftly/types.h"

namespace raftly {

struct SurvivingData {
  // True if the node has lost both the newest record in raft.end and a part of the batch that this record covers. It
  // cannot notice that, so the run is outside the fault model.
  bool loss_is_invisible = false;
  // True if nothing proves where the log ends: raft.end has no valid record, or it is damaged, and so is the last
  // segment's header or the log after the position that raft.end still shows. The node may then give up its vote.
  bool end_is_unknown = false;
  Index snapshot;             // the last index in the newest intact snapshot
  Index snapshot_with_state;  // the same, among the snapshots that need no files of a DiskStateMachine
  bool runs = false;          // the node needs no repair, so it can export those files
  // The log as it would be without damage.
  LogPosition base;
  std::vector<LogPosition> log;
  // The entries in `log` of which the node has an intact copy. A copy must also show the term of the entry before it.
  std::set<LogPosition> copies;
  // Those of them that the node finds without a search, because no damage precedes them in their segment.
  std::set<LogPosition> certain_copies;

  bool HasCertainCopy(LogPosition entry) const {
    return certain_copies.contains(entry) || (runs ? snapshot : snapshot_with_state) >= entry.index;
  }
};

SurvivingData FindSurvivingData(SimDisk& disk, const std::string& directory);

// Whether `node` and `peers` together have an intact copy of everything that `node` had, in a log or a snapshot.
bool HasEnoughCopies(const SurvivingData& node, std::vector<SurvivingData> peers);

}  // namespace raftly
