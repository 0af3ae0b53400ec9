// Damages the durable files of simulated nodes.
#include <algorithm>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/sim/sim_cluster.h"
#include "raft/storage/segments.h"
#include "raft/storage/wal_record.h"

namespace raftly {

// Returns the path of one of the node's log segments or snapshots, chosen at random. If the node has fewer than two
// such files, returns the path of the first log segment.
std::string SimCluster::SomeLogFile(int node) {
  const std::string directory = absl::StrCat("data/", ids_[node]);
  std::vector<std::string> paths;
  const auto names = machines_[node]->disk.List(directory);
  for (const std::string& name : *names) {
    if (name.ends_with(".wal") || name.ends_with(".snap")) paths.push_back(absl::StrCat(directory, "/", name));
  }
  return paths.size() < 2 ? wal::FirstSegmentPath(directory) : paths[scheduler_.random().Below(paths.size())];
}

bool SimCluster::CorruptLog(int node) {
  Machine& machine = *machines_[node];
  const std::string path = SomeLogFile(node);
  const std::string bytes = machine.disk.DurableContents(path);
  const uint64_t used = bytes.find_last_not_of('\0') + 1;
  if (used == 0) return false;
  const int bit = static_cast<int>(scheduler_.random().Below(8));
  machine.disk.FlipBit(path, scheduler_.random().Below(used), bit);
  machine.damaged = true;
  return true;
}

bool SimCluster::CorruptText(int node, const std::string& text) {
  Machine& machine = *machines_[node];
  const std::string directory = absl::StrCat("data/", ids_[node]);
  const auto names = machine.disk.List(directory);
  bool found = false;
  for (const std::string& name : *names) {
    const std::string path = absl::StrCat(directory, "/", name);
    const size_t at = machine.disk.DurableContents(path).rfind(text);
    if (at == std::string::npos) continue;
    machine.disk.FlipBit(path, at + text.size() - 1, 0);
    found = true;
  }
  machine.damaged = machine.damaged || found;
  return found;
}

bool SimCluster::CorruptEntry(int node, Index index) {
  Machine& machine = *machines_[node];
  const auto log = wal::RecoverLog(machine.disk, ConfigOf(node).data_dir, {});
  if (!log.ok()) return false;
  for (const Entry& entry : log->contents.entries) {
    if (entry.index != index || entry.type != EntryType::kNormal) continue;
    std::string record;
    wal::AppendEntry(record, entry);
    return CorruptText(node, record);
  }
  return false;
}

bool SimCluster::BreakSector(int node) {
  Machine& machine = *machines_[node];
  const std::string path = SomeLogFile(node);
  // Prefer a sector that holds records, because most of a log file may be preallocated zeros. If the records fill the
  // first n bytes, choose among the first 2 * n bytes.
  const std::string bytes = machine.disk.DurableContents(path);
  const uint64_t size = std::min(bytes.size(), 2 * (bytes.find_last_not_of('\0') + 1));
  if (size == 0 || !machine.disk.Read(path).ok()) return false;
  machine.disk.MakeUnreadable(path, scheduler_.random().Below(size));
  machine.damaged = true;
  LogTrace(absl::StrCat("a sector of ", path, " becomes unreadable"));
  return true;
}

bool SimCluster::LoseLogTail(int node) {
  Machine& machine = *machines_[node];
  const std::string directory = ConfigOf(node).data_dir;
  const auto log = wal::RecoverLog(machine.disk, directory, {});
  if (!log.ok()) return false;
  const wal::RecoveredSegment& last = log->segments.back();
  const uint64_t limit = last.recovery.end;
  if (limit == 0) return false;
  if (scheduler_.random().Chance(300)) {
    machine.disk.Remove(last.path).IgnoreError();
    machine.disk.SyncDirectory(directory).IgnoreError();
  } else {
    machine.disk.Shorten(last.path, scheduler_.random().Below(limit));
  }
  machine.damaged = true;
  return true;
}

int SimCluster::CountNodesWithoutVote() const {
  return static_cast<int>(std::count_if(machines_.begin(), machines_.end(), [](const auto& machine) {
    return machine->damaged || machine->lost_directory || machine->old_copy;
  }));
}

}  // namespace raftly
