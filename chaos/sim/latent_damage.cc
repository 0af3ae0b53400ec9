// Faults that a running node does not notice until it reads the data: a flipped bit in memory, and a bad sector.
#include <string>

#include "absl/strings/str_cat.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/sim_node.h"

namespace raftly {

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

bool SimCluster::HasLatentDamage(int node) {
  return (up(node) && !machines_[node]->run->flipped_value.empty()) || HasDamagedData(node);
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
