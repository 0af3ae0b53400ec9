// Damages the files of simulated nodes, and checks that the nodes survive whatever the fault model includes.
#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/checkers/surviving_data.h"
#include "chaos/sim/sim_cluster.h"
#include "chaos/sim/sim_node.h"
#include "raft/storage/wal/segments.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

bool IsLogOrSnapshot(const std::string& path) { return path.ends_with(".wal") || path.ends_with(".snap"); }

// Returns one of the non-empty files, or "" if there is none. The newest log segment matters most, so it is chosen in
// half of the cases.
std::string ChooseFile(SimDisk& disk, const std::string& directory, SimCluster::Files which, Random& random) {
  std::vector<std::string> paths;
  std::string newest_segment;
  for (const auto& [path, contents] : disk.Contents()) {
    if (contents.empty() || (which == SimCluster::Files::kLogAndSnapshots && !IsLogOrSnapshot(path))) continue;
    paths.push_back(path);
    if (path.ends_with(".wal") && (newest_segment.empty() || path != wal::FirstSegmentPath(directory)))
      newest_segment = path;
  }
  if (paths.empty()) return "";
  return !newest_segment.empty() && random.Chance(500) ? newest_segment : paths[random.Below(paths.size())];
}

// Returns any offset in the file. Prefers the part that is not preallocated space, and there the last write.
uint64_t ChooseOffset(const std::string& bytes, Random& random) {
  constexpr uint64_t kLastWriteBytes = 200;
  const uint64_t used = bytes.find_last_not_of('\0') + 1;
  if (used == 0 || random.Chance(100)) return random.Below(bytes.size());
  return used - 1 - random.Below(random.Chance(400) ? std::min(used, kLastWriteBytes) : used);
}

}  // namespace

// ---- Damage --------------------------------------------------------------------------------------------------------

std::string SimCluster::DamageFile(int node, SimDisk::Damage damage, Files which) {
  Random& random = scheduler_.random();
  const std::string path = ChooseFile(disk(node), ConfigOf(node).data_dir, which, random);
  if (path.empty()) return "";
  const uint64_t offset = ChooseOffset(disk(node).Contents().at(path), random);
  LogTrace(absl::StrCat(path, " is damaged at offset ", offset));
  DamageFile(node, damage, path, offset);
  return path;
}

void SimCluster::DamageFile(int node, SimDisk::Damage damage, const std::string& path, uint64_t offset) {
  disk(node).Inflict(damage, path, offset);
  machines_[node]->damaged = true;
  if (!up(node)) return;
  machines_[node]->run->disk_was_damaged = true;
  // A node reads its files again during a repair.
  if (status(node).repairing) CheckFaultModel(node);
}

bool SimCluster::DamageText(int node, SimDisk::Damage damage, const std::string& text) {
  bool found = false;
  for (const auto& [path, contents] : disk(node).Contents()) {
    const size_t at = disk(node).DurableContents(path).rfind(text);
    if (at == std::string::npos) continue;
    DamageFile(node, damage, path, at + text.size() - 1);
    found = true;
  }
  return found;
}

// Whether any log segment or snapshot of the node, or the space reserved for one, is damaged.
bool SimCluster::HasDamagedFile(int node) {
  const auto files = disk(node).UndamagedContents();
  return std::any_of(files.begin(), files.end(), [&](const auto& file) {
    const std::string& path = file.first;
    return (IsLogOrSnapshot(path) || path.ends_with(".reserve")) && !disk(node).IsIntact(path);
  });
}

// Like HasDamagedFile, but ignores the preallocated space of the log, which a running node never reads.
bool SimCluster::HasDamagedData(int node) {
  const auto files = disk(node).UndamagedContents();
  return std::any_of(files.begin(), files.end(), [&](const auto& file) {
    const auto& [path, contents] = file;
    const uint64_t used = path.ends_with(".wal") ? contents.find_last_not_of('\0') + 1 : contents.size();
    return IsLogOrSnapshot(path) && !disk(node).IsIntact(path, 0, used);
  });
}

// ---- Checks --------------------------------------------------------------------------------------------------------

// Ends the run, without a violation, if the node is about to read damage that no recovery could notice.
void SimCluster::CheckFaultModel(int node) {
  if (!machines_[node]->damaged || !FindSurvivingData(disk(node), ConfigOf(node).data_dir).loss_is_invisible) return;
  outside_fault_model_ = id(node) + " has lost both the newest record of its log's end and the batch that it covers";
  LogTrace("the run leaves the fault model: " + outside_fault_model_);
  scheduler_.Stop();
}

// Whether the node can repair its damaged files without an operator. It can ask only the members that it knows.
bool SimCluster::CanBeRepaired(int node) {
  const std::vector<NodeId> founders = ConfigOf(node).core.peers;
  std::vector<SurvivingData> peers;
  for (int peer = 0; peer < size(); ++peer) {
    const bool is_known = std::count(founders.begin(), founders.end(), id(peer)) > 0 ||
                          (up(node) && status(node).members->nodes.contains(id(peer)));
    if (peer != node && is_known && IsMember(peer) && is_deployed(peer))
      peers.push_back(FindSurvivingData(disk(peer), ConfigOf(peer).data_dir));
  }
  const SurvivingData own = FindSurvivingData(disk(node), ConfigOf(node).data_dir);
  return HasEnoughCopies(own, peers);
}

// A node may stop repairing only if copies are missing, or if it may have lost its vote.
void SimCluster::CheckGivingUp(int node, const absl::Status& why) {
  if (!machines_[node]->damaged) {
    return ReportViolation(absl::StrCat("recovery: a log is corrupt, although no fault corrupted it: ", why.message()));
  }
  if (!CanBeRepaired(node) || FindSurvivingData(disk(node), ConfigOf(node).data_dir).end_is_unknown) return;
  ReportViolation(absl::StrCat("recovery: ", id(node), " gives up, although intact copies exist: ", why.message()));
}

void SimCluster::CheckGivingUpVote(int node) {
  if (FindSurvivingData(disk(node), ConfigOf(node).data_dir).end_is_unknown) return;
  ReportViolation(absl::StrCat("recovery: ", id(node), " gives up its vote, although raft.end shows it"));
}

bool SimCluster::HasTooFewCopies() {
  NodeSet able = 0;
  for (int node = 0; node < size(); ++node) {
    const Machine& machine = *machines_[node];
    const bool needs_repair = machine.damaged && (!up(node) || status(node).repairing);
    if (!machine.lost_directory && !machine.old_copy && (!needs_repair || CanBeRepaired(node))) able |= SetOf(node);
  }
  const auto configurations = safety_checker_.ActiveConfigurations();
  return std::any_of(configurations.begin(), configurations.end(),
                     [able](const MembershipChecker::Known* known) { return !known->quorum_config.IsQuorum(able); });
}

int SimCluster::CountNodesWithoutVote() const {
  int count = 0;
  for (int node = 0; node < size(); ++node) {
    const Machine& machine = *machines_[node];
    const bool needs_repair = machine.damaged && (!up(node) || status(node).repairing);
    if (needs_repair || machine.lost_directory || machine.old_copy) ++count;
  }
  return count;
}

}  // namespace raftly
