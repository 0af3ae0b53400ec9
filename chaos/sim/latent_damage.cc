// Faults that a running node does not notice until it reads the data: a flipped bit in memory, and a bad sector.
#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/sim_node.h"

namespace raftly {
namespace {

std::vector<std::string> SegmentsAndSnapshots(SimDisk& disk, const std::string& directory) {
  std::vector<std::string> paths;
  for (const std::string& name : disk.List(directory).value_or(std::vector<std::string>())) {
    if (name.ends_with(".wal") || name.ends_with(".snap")) paths.push_back(absl::StrCat(directory, "/", name));
  }
  return paths;
}

}  // namespace

void SimCluster::NodeRun::ToggleFlippedBit() {
  if (!flipped_value.empty()) const_cast<char&>(flipped_value.view().back()) ^= 1;
}

bool SimCluster::FlipMemoryBit(int node, const std::string& name) {
  if (!up(node)) return false;
  NodeRun& run = *machines_[node]->run;
  const Bytes value = application_.MemoryToCorrupt(*run.machine, name);
  if (value.empty() || !run.flipped_value.empty()) return false;
  run.flipped_value = value;
  run.memory_was_flipped = true;
  run.ToggleFlippedBit();
  LogTrace(absl::StrCat("a bit of ", name, " flips in the memory of ", ids_[node]));
  return true;
}

bool SimCluster::BreakSectorWith(int node, const std::string& text) {
  for (const std::string& path : SegmentsAndSnapshots(disk(node), ConfigOf(node).data_dir)) {
    const size_t offset = disk(node).DurableContents(path).rfind(text);
    if (offset == std::string::npos) continue;
    disk(node).MakeUnreadable(path, offset);
    machines_[node]->damaged = true;
    return true;
  }
  return false;
}

bool SimCluster::HasLatentDamage(int node) {
  if (up(node) && !machines_[node]->run->flipped_value.empty()) return true;
  const std::vector<std::string> paths = SegmentsAndSnapshots(disk(node), ConfigOf(node).data_dir);
  return std::any_of(paths.begin(), paths.end(), [&](const std::string& path) {
    return !disk(node).ReadPart(path, 0, disk(node).DurableContents(path).find_last_not_of('\0') + 1).ok();
  });
}

void SimCluster::Observer::OnCorruption(const Corruption& corruption) {
  if (!run_.alive) return;
  const std::string what = absl::StrCat(cluster_.id(run_.index), " finds corrupt data: ", corruption.why.message());
  cluster_.LogTrace(what);
  if (cluster_.observer_ != nullptr) cluster_.observer_->OnCorruption(run_.index, corruption);
  const bool in_memory = corruption.place == Corruption::Place::kState;
  if (in_memory ? run_.memory_was_flipped : cluster_.machines_[run_.index]->damaged) return;
  cluster_.ReportViolation(absl::StrCat("recovery: although no fault corrupted it, ", what));
}

}  // namespace raftly
