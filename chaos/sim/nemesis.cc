#include "chaos/sim/nemesis.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/sim/restores.h"
#include "raft/storage/wal/wal_record.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// Faults and leadership transfers are numbered separately, but Settings::skipped_faults can list both. This offset is
// added to the number of a transfer, to keep the two apart.
constexpr uint64_t kTransfers = 1'000'000;
// The number of Settings::long_pause in Settings::skipped_faults.
constexpr uint64_t kLongPause = kTransfers - 1;

// About as many syncs as a start needs if it repairs the log.
constexpr uint64_t kSyncsPerStart = 12;

using Damage = SimDisk::Damage;

std::string DescribeDamage(Damage damage, const std::string& path) {
  const char* file = path.ends_with(".wal")       ? "the log"
                     : path.ends_with(".snap")    ? "a snapshot"
                     : path.ends_with(".end")     ? "the record of the log's end"
                     : path.ends_with("identity") ? "the identity file"
                                                  : "a spare file";
  switch (damage) {
    case Damage::kFlippedBit:
      return absl::StrCat("a bit flips in ", file);
    case Damage::kZeroedSector:
      return absl::StrCat("a sector of ", file, " turns into zeros");
    case Damage::kGarbledSector:
      return absl::StrCat("a sector of ", file, " turns into random bytes");
    case Damage::kUnreadableSector:
      return absl::StrCat("a sector of ", file, " becomes unreadable");
    case Damage::kShortened:
      return absl::StrCat("the last part of ", file, " disappears");
    case Damage::kDeleted:
      return absl::StrCat(path.ends_with(".wal") ? "a file of the log" : file, " disappears");
  }
  return "";
}

}  // namespace

Nemesis::Nemesis(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings, uint64_t seed)
    : scheduler_(scheduler),
      cluster_(cluster),
      settings_(settings),
      seed_(seed),
      plan_(Mix64(seed)),
      transfers_(Mix64(seed ^ 0x4a4d)),
      starts_(Mix64(seed ^ 0x57a27)),
      random_(Mix64(~seed)),
      membership_nemesis_(scheduler, cluster, settings, seed) {
  // Restart a process that ended because its disk failed, as a process supervisor would.
  cluster_.OnProcessEnded([this](int node) { Restart(node, random().Between(20ms, 1000ms)); });
}

void Nemesis::Begin() {
  membership_nemesis_.Begin();
  if (std::erase(settings_.faults, Fault::kTransferLeadership) > 0) PlanTransfers();
  if (!settings_.faults.empty()) ScheduleNext();
  if (settings_.long_pause > Duration(0) && !settings_.skipped_faults.contains(kLongPause)) PlanLongPause();
}

void Nemesis::PlanLongPause() {
  Random random(Mix64(seed_ ^ Mix64(kLongPause)));
  const int node = static_cast<int>(random.Below(static_cast<uint64_t>(settings_.nodes)));
  Later(random.Between(500ms, 2s), [this, node] {
    if (SimObserver* observer = cluster_.observer()) observer->OnFault(kLongPause, ToString(Fault::kPause));
    cluster_.Pause(node);
    Later(settings_.long_pause, [this, node] { cluster_.Resume(node); });
  });
}

void Nemesis::PlanTransfers() {
  Later(transfers_.Between(settings_.fault_interval / 5, settings_.fault_interval * 9 / 5), [this] {
    TransferLeadership();
    PlanTransfers();
  });
}

// Asks the leader to transfer leadership. The target is either picked at random or left to the leader. A random target
// may be down, lagging or isolated, so the transfer may fail. Such a failure is ignored.
void Nemesis::TransferLeadership() {
  const int to = static_cast<int>(transfers_.Below(static_cast<uint64_t>(cluster_.size()) + 1));
  const int leader = cluster_.leader();
  if (settings_.skipped_faults.contains(kTransfers + ++transfer_count_) || leader < 0 || cluster_.paused(leader))
    return;
  const NodeId name = to == cluster_.size() ? NodeId() : cluster_.id(to);
  if (SimObserver* observer = cluster_.observer())
    observer->OnFault(kTransfers + transfer_count_, ToString(Fault::kTransferLeadership));
  Report(absl::StrCat(cluster_.id(leader), " is asked to transfer leadership to ",
                      name.empty() ? "a node of its choice" : name));
  // A leadership transfer interrupts commits, so make the liveness checker allow more time.
  cluster_.Disturb(leader);
  if (to < cluster_.size()) cluster_.Disturb(to);
  cluster_.node(leader).TransferLeadership(name, kNever, [](const absl::StatusOr<NodeId>&) {});
}

void Nemesis::ScheduleNext() {
  Later(plan_.Between(settings_.fault_interval / 5, settings_.fault_interval * 9 / 5), [this] {
    Next();
    ScheduleNext();
  });
}

void Nemesis::Next() {
  const Fault fault = settings_.faults[plan_.Below(settings_.faults.size())];
  if (settings_.skipped_faults.contains(++faults_)) return;
  random_ = Random(Mix64(seed_ ^ Mix64(faults_)));
  if (SimObserver* observer = cluster_.observer()) observer->OnFault(faults_, ToString(fault));
  Inject(fault);
}

void Nemesis::Report(const std::string& what) {
  cluster_.LogTrace(what);
  if (SimObserver* observer = cluster_.observer()) observer->OnFault(0, what);
}

void Nemesis::ReportEnd(const std::string& what) {
  cluster_.LogTrace(what);
  if (SimObserver* observer = cluster_.observer()) observer->OnFaultEnded(what);
}

void Nemesis::Later(Duration delay, std::function<void()> action) {
  scheduler_.At(scheduler_.now() + delay, kEnvironment, [this, action = std::move(action)] {
    if (!stopped_) action();
  });
}

void Nemesis::Stop() {
  stopped_ = true;
  membership_nemesis_.Stop();
  scheduler_.AfterEvents(0, nullptr);
  cluster_.LogTrace("all faults end");
  cluster_.HealAll();
}

int Nemesis::CutLeaderInbound() {
  const Configuration* members = cluster_.StableConfiguration();
  const int size = members == nullptr ? 0 : static_cast<int>(members->voters.size());
  const bool others_form_majority = size - cluster_.CountNodesWithoutVote() - 1 > size / 2;
  const int leader = cluster_.leader();
  if (!settings_.cut_leader_inbound || !others_form_majority || leader < 0) return -1;
  for (int i = 0; i < cluster_.size(); ++i) cluster_.link(i, leader).loss_permille = 1000;
  Report(absl::StrCat(cluster_.id(leader), " can still send messages, but receives no more"));
  return leader;
}

void Nemesis::Inject(Fault fault) {
  switch (fault) {
    case Fault::kIsolate:
      return Isolate(AnyNode());
    case Fault::kIsolateLeader:
      return Isolate(LeaderOrAny());
    case Fault::kPartition:
      return Partition();
    case Fault::kOneWay:
      return CutOneWay();
    case Fault::kFlap: {
      const int times = static_cast<int>(random().Between(int64_t{3}, int64_t{20}));
      const int to = AnyNode();
      return BeginFlapping(LeaderOrAny(), to, times);
    }
    case Fault::kBadLinks:
      return DegradeLinks();
    case Fault::kCrash:
      return CrashNode(AnyNode());
    case Fault::kCrashLeader:
      return CrashNode(LeaderOrAny());
    case Fault::kCrashAtEvent:
      return CrashAtEvent();
    case Fault::kCrashAll:
      for (int i = 0; i < cluster_.size(); ++i) CrashNode(i);
      return;
    case Fault::kPause:
      return PauseNode(random().Chance(500) ? LeaderOrAny() : AnyNode());
    case Fault::kSlowDisk:
    case Fault::kStalledDisk:
    case Fault::kWriteError:
    case Fault::kSyncError:
    case Fault::kDiskFull:
      return DiskFault(fault, random().Chance(500) ? LeaderOrAny() : AnyNode());
    case Fault::kBitRot: {
      const Damage whole_sector = random().Chance(500) ? Damage::kZeroedSector : Damage::kGarbledSector;
      const int node = AnyNode();
      return DamageAndRestart(node, random().Chance(600) ? Damage::kFlippedBit : whole_sector);
    }
    case Fault::kUnreadableSector:
      return DamageAndRestart(AnyNode(), Damage::kUnreadableSector);
    case Fault::kTruncatedFile: {
      const int node = random().Chance(500) ? LeaderOrAny() : AnyNode();
      return DamageAndRestart(node, random().Chance(700) ? Damage::kShortened : Damage::kDeleted);
    }
    case Fault::kDamageEverywhere:
      for (int node = 0; node < cluster_.size(); ++node) {
        if (cluster_.is_deployed(node))
          DamageAndRestart(node, random().Chance(800) ? Damage::kFlippedBit : AnyDamage());
      }
      return;
    case Fault::kFalsePeerFailure:
      return InjectFalsePeerFailure(LeaderOrAny());
    case Fault::kOldCopy:
    case Fault::kClone:
      return CopyDirectory(fault, AnyNode());
    case Fault::kBackup:
      return cluster_.restores().TakeBackup(AnyNode());
    case Fault::kTransferLeadership:
      return TransferLeadership();
    case Fault::kMemoryFlip:
      return FlipMemoryBit(random().Chance(500) ? LeaderOrAny() : AnyNode());
    case Fault::kLatentDamage: {
      const int node = AnyNode();
      return DamageFile(node, AnyDamage());
    }
    case Fault::kCutDataChannel:
      return CutDataChannel(LeaderOrAny());
    case Fault::kCleanStop:
      return StopCleanly(LeaderOrAny());
    case Fault::kForgedRecords:
      return DamageForgedRecords(AnyNode());
  }
}

// Restarts a node as in a rolling upgrade, or two at about the same time as when a zone is shut down. Begins only while
// all nodes are healthy.
void Nemesis::StopCleanly(int node) {
  for (int other = 0; other < cluster_.size(); ++other) {
    if (cluster_.is_deployed(other) && (!cluster_.IsHealthy(other) || !cluster_.status(other).ready)) return;
  }
  const int second = random().Chance(700) ? AnyNode() : node;
  for (const int one : std::set{node, second}) {
    const Duration longest_drain = random().Chance(100) ? 5s : 100ms;
    const Duration drain = random().Chance(300) ? Duration(0) : random().Between(Duration(0), longest_drain);
    Later(random().Between(Duration(0), 3 * settings_.links.latency_high), [this, one, drain] {
      if (!cluster_.up(one)) return;
      cluster_.Stop(
          one, [this, one] { Restart(one, stopped_ ? Duration(0) : RandomFaultDuration()); }, drain);
    });
  }
}

int Nemesis::AnyNode() {
  std::vector<int> nodes;
  for (int node = 0; node < cluster_.size(); ++node) {
    if (cluster_.is_deployed(node)) nodes.push_back(node);
  }
  return nodes[random().Below(nodes.size())];
}

// ---- Links ---------------------------------------------------------------------------------------------------------

void Nemesis::Cut(int from, int to, std::vector<std::string>& ids) {
  if (from == to) return;
  cluster_.Disturb(from);
  cluster_.Disturb(to);
  ids.push_back(absl::StrCat("cut", ++cuts_));
  // Either the sender or the receiver can drop the messages. Pick one at random to cover both cases.
  const int at = random().Chance(500) ? from : to;
  cluster_.rules(at)
      .Install({.id = ids.back(), .from_node = cluster_.id(from), .to_node = cluster_.id(to), .action = Drop{}})
      .IgnoreError();
}

void Nemesis::Heal(const std::vector<std::string>& ids) {
  for (int i = 0; i < cluster_.size(); ++i) {
    for (const std::string& id : ids) cluster_.rules(i).Remove(id);
  }
}

void Nemesis::Isolate(int node) {
  std::vector<std::string> ids;
  for (int i = 0; i < cluster_.size(); ++i) {
    Cut(node, i, ids);
    Cut(i, node, ids);
  }
  Report(absl::StrCat("the network cuts ", cluster_.id(node), " off from the other nodes"));
  Later(RandomFaultDuration(), [this, node, ids] {
    Heal(ids);
    ReportEnd(absl::StrCat("the isolation of ", cluster_.id(node), " ends"));
  });
}

// Simulates a network that passes small packets and drops large ones. A leader with this fault still reaches its
// followers with heartbeats, but commits nothing.
void Nemesis::CutDataChannel(int node) {
  // Cut only one node's links at a time, because the liveness checker needs a healthy majority to check anything.
  if (data_channel_is_cut_) return;
  const auto set_cut = [this, node](bool cut) {
    data_channel_is_cut_ = cut;
    cut ? Report(absl::StrCat("the links of ", cluster_.id(node), " now carry heartbeats and votes, but no entries"))
        : ReportEnd(absl::StrCat("the loss of entries on the links of ", cluster_.id(node), " ends"));
    cluster_.Disturb(node);
    for (int i = 0; i < cluster_.size(); ++i) cluster_.link(node, i).data_cut = cluster_.link(i, node).data_cut = cut;
  };
  set_cut(true);
  // In 25% of the cases, leave the links cut. This tests that a leader steps down if it cannot replicate.
  if (random().Chance(750)) Later(RandomFaultDuration(), [set_cut] { set_cut(false); });
}

void Nemesis::Partition() {
  std::vector<bool> side;
  std::array<std::vector<NodeId>, 2> groups;
  for (int i = 0; i < cluster_.size(); ++i) {
    side.push_back(random().Chance(500));
    if (cluster_.is_deployed(i)) groups[side.back() ? 0 : 1].push_back(cluster_.id(i));
  }
  std::vector<std::string> ids;
  for (int i = 0; i < cluster_.size(); ++i) {
    for (int j = 0; j < cluster_.size(); ++j) {
      if (side[i] != side[j]) Cut(i, j, ids);
    }
  }
  const bool splits = !groups[0].empty() && !groups[1].empty();
  if (splits) {
    Report(absl::StrCat("a partition splits the network into two groups: (", absl::StrJoin(groups[0], ", "), ") and (",
                        absl::StrJoin(groups[1], ", "), ")"));
  }
  Later(RandomFaultDuration(), [this, ids, splits] {
    Heal(ids);
    if (splits) ReportEnd("the partition ends");
  });
}

void Nemesis::CutOneWay() {
  std::vector<std::string> ids;
  const int node = random().Chance(500) ? LeaderOrAny() : AnyNode();
  const bool inbound = random().Chance(500);
  const bool all_links = random().Chance(500);
  const int other = AnyNode();
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!all_links && i != other) continue;
    Cut(inbound ? i : node, inbound ? node : i, ids);
  }
  const std::string peers = all_links ? "the other nodes" : cluster_.id(other);
  const std::string way =
      absl::StrCat("from ", inbound ? peers : cluster_.id(node), " to ", inbound ? cluster_.id(node) : peers);
  if (!ids.empty()) Report("the network now loses all messages " + way);
  Later(RandomFaultDuration(), [this, way, ids] {
    Heal(ids);
    if (!ids.empty()) ReportEnd(absl::StrCat("the loss of messages ", way, " ends"));
  });
}

void Nemesis::BeginFlapping(int from, int to, int times) {
  if (from != to) {
    Report(absl::StrCat("the link between ", cluster_.id(from), " and ", cluster_.id(to),
                        " begins to fail and recover, ", times, " times in a row"));
  }
  Flap(from, to, times);
}

void Nemesis::Flap(int from, int to, int times) {
  if (times == 0) return;
  std::vector<std::string> ids;
  Cut(from, to, ids);
  Cut(to, from, ids);
  Later(random().Between(5ms, 200ms), [this, from, to, times, ids] {
    Heal(ids);
    Later(random().Between(5ms, 200ms), [this, from, to, times] { Flap(from, to, times - 1); });
  });
}

void Nemesis::DegradeLinks() {
  Report("some links begin to lose, duplicate and delay messages");
  std::vector<std::pair<int, int>> links;
  for (int i = 0; i < cluster_.size(); ++i) {
    for (int j = 0; j < cluster_.size(); ++j) {
      if (i == j || !random().Chance(400)) continue;
      links.emplace_back(i, j);
      cluster_.Disturb(i);
      cluster_.Disturb(j);
      LinkSettings& link = cluster_.link(i, j);
      link.loss_permille = static_cast<uint32_t>(random().Below(600));
      link.duplicate_permille = static_cast<uint32_t>(random().Below(300));
      link.late_permille = static_cast<uint32_t>(random().Below(300));
      if (random().Chance(300)) link.late = 3s;
    }
  }
  Later(RandomFaultDuration(), [this, links] {
    ReportEnd("the fault of the unreliable links ends");
    for (const auto& [i, j] : links) cluster_.link(i, j) = settings_.links;
  });
}

// ---- Processes -----------------------------------------------------------------------------------------------------

void Nemesis::Restart(int node, Duration after) {
  // Do not use Later(): it skips its task once fault injection has stopped, and the node would then stay down.
  scheduler_.At(scheduler_.now() + after, kEnvironment, [this, node] {
    if (cluster_.up(node) || !cluster_.is_deployed(node)) return;
    if (stopped_ || settings_.syncs_during_crash == 0 || !starts_.Chance(100)) return cluster_.Start(node);
    cluster_.StartWithFailingPower(node, starts_.Below(kSyncsPerStart));
  });
}

void Nemesis::CrashNode(int node) {
  cluster_.Crash(node, AnyCrash());
  Restart(node, random().Chance(300) ? random().Between(1ms, 50ms) : RandomFaultDuration());
}

// Tells some peers that `node` seems to have died, although it has not. In reality, this happens when a network device
// briefly breaks connections and refuses new ones.
void Nemesis::InjectFalsePeerFailure(int node) {
  Report(absl::StrCat("other nodes may now suspect wrongly that ", cluster_.id(node), " has crashed"));
  for (int i = 0; i < cluster_.size(); ++i) {
    if (i == node || !random().Chance(400)) continue;
    cluster_.Disturb(i);
    cluster_.SchedulePeerFailureReport(i, node, random().Between(Duration(0), 5ms));
  }
}

void Nemesis::CrashAtEvent() {
  const int node = random().Chance(500) ? LeaderOrAny() : AnyNode();
  scheduler_.AfterEvents(1 + random().Below(200), [this, node] { CrashNode(node); });
}

void Nemesis::PauseNode(int node) {
  cluster_.Pause(node);
  Later(RandomFaultDuration(), [this, node] { cluster_.Resume(node); });
}

// ---- Copies of data directories ------------------------------------------------------------------------------------

// Returns true if `configuration` is in effect, all its members are healthy, and they all know the ids of each other's
// data directories.
bool Nemesis::IsSettled(const Configuration& configuration) const {
  const Configuration* stable = cluster_.StableConfiguration();
  if (stable == nullptr || *stable != configuration || cluster_.CountNodesWithoutVote() > 0) return false;
  for (const NodeId& id : configuration.OtherMembers({})) {
    if (!cluster_.IsHealthy(cluster_.IndexOf(id))) return false;
    const auto members = cluster_.status(cluster_.IndexOf(id)).members;
    const auto is_unknown = [](const auto& member) { return member.second.incarnation.empty(); };
    if (members->configuration != configuration ||
        std::any_of(members->nodes.begin(), members->nodes.end(), is_unknown))
      return false;
  }
  return true;
}

// Copies the node's data directory. Depending on `fault`, the copy later replaces the directory, or a second process
// runs on it. The cluster may then have to replace the node, which needs a majority without it. So the fault is skipped
// if there are fewer than three voters.
void Nemesis::CopyDirectory(Fault fault, int node) {
  auto copy = cluster_.CopyDirectory(node);
  if (!copy || copy->configuration.voters.size() < 3) return;
  if (fault == Fault::kOldCopy) return SetBackLater(node, *std::move(copy));
  if (!IsSettled(copy->configuration)) return;
  Report(absl::StrCat("an operator starts a second process with a copy of the data of ", cluster_.id(node)));
  cluster_.StartClone(node, *copy);
}

void Nemesis::SetBackLater(int node, SimCluster::DirectoryCopy copy) {
  Later(RandomFaultDuration(), [this, node, old = std::move(copy)] {
    if (!IsSettled(old.configuration) || !cluster_.IsRecognizablyOld(node, old)) return SetBackLater(node, old);
    CrashNode(node);
    cluster_.RestoreCopy(node, old);
    Report(absl::StrCat("an operator replaces the data of ", cluster_.id(node), " with an older copy"));
  });
}

// ---- Memory ---------------------------------------------------------------------------------------------------------

// Simulates corrupt memory: writes a value that no client reads, and later flips a bit of that value on `node`. Even a
// correct node serves a corrupt value until its next integrity check, so a read would cause a false alarm.
void Nemesis::FlipMemoryBit(int node) {
  if (cluster_.leader() < 0) return;
  // A restored cluster may still have the values of the first one. Overwriting a flipped bit would hide it.
  const bool restored = cluster_.safety_checker().first_index() > Index{1};
  const std::string name = absl::StrCat("unread", faults_, restored ? "b" : "");
  const std::optional<std::string> command = cluster_.application().WriteToCorrupt(name);
  if (!command) return;
  cluster_.Propose(cluster_.leader(), *command, 1s, [](const absl::StatusOr<Applied>&) {});
  Later(RandomFaultDuration(), [this, node, name] {
    if (cluster_.FlipMemoryBit(node, name)) Report("a bit flips in the memory of " + cluster_.id(node));
  });
}

// ---- Disks ---------------------------------------------------------------------------------------------------------

void Nemesis::DiskFault(Fault fault, int node) {
  const std::string name = "the disk of " + cluster_.id(node);
  SimDisk& disk = cluster_.disk(node);
  cluster_.Disturb(node);
  switch (fault) {
    case Fault::kSlowDisk:
      Report(name + " becomes slow");
      disk.SetExtraLatency(random().Between(2ms, 100ms));
      return Later(RandomFaultDuration(), [this, &disk, name] {
        disk.SetExtraLatency(Duration(0));
        ReportEnd(absl::StrCat("the slow period of ", name, " ends"));
      });
    case Fault::kStalledDisk: {
      const Duration stall = RandomFaultDuration();
      Report(absl::StrCat(name, " stalls for ", stall / 1ms, " ms"));
      return disk.StallUntil(scheduler_.now() + stall);
    }
    case Fault::kWriteError:
      Report(name + " will reject the next write");
      return disk.FailNextWrite();
    case Fault::kSyncError:
      Report(name + " will accept the next write, but fail to store it");
      return disk.FailNextSync();
    default:
      if (cluster_.state_is_on_disk() && random().Chance(500)) {
        Report(name + " is nearly full");
        cluster_.LimitSpaceForCopies(node, uint64_t{1} << random().Between(0, 18));
        return Later(3 * RandomFaultDuration(), [this, node, name] {
          cluster_.LimitSpaceForCopies(node, std::nullopt);
          Report(absl::StrCat("the lack of space on ", name, " ends"));
        });
      }
      Report(name + " is full");
      // Make the disk full. In half of the cases, the node can make room by deleting files. In the other half, the disk
      // stays full, as if another program took all freed space.
      random().Chance(500) ? disk.SetCapacity(disk.UsedBytes()) : disk.SetFull(true);
      return Later(RandomFaultDuration(), [this, &disk, name] {
        disk.SetFull(false);
        disk.SetCapacity(UINT64_MAX);
        ReportEnd(absl::StrCat("the lack of space on ", name, " ends"));
      });
  }
}

// The following functions damage any file of any node, whatever has happened before. SimCluster decides afterwards what
// Raftly still promises.

Damage Nemesis::AnyDamage() { return static_cast<Damage>(random().Below(static_cast<uint64_t>(Damage::kDeleted) + 1)); }

void Nemesis::DamageFile(int node, Damage damage) {
  if (stopped_) return;
  const std::string path = cluster_.DamageFile(node, damage);
  if (!path.empty()) Report(absl::StrCat("on the disk of ", cluster_.id(node), ", ", DescribeDamage(damage, path)));
}

// Damages a file just before a crash, or after a crash or a proper shutdown. Sometimes strikes again right after the
// restart, when the node is probably repairing its log.
void Nemesis::DamageAndRestart(int node, Damage damage) {
  const Duration down_for = random().Chance(300) ? random().Between(1ms, 50ms) : RandomFaultDuration();
  if (random().Chance(150)) {
    const Duration during_repair = down_for + random().Between(Duration(0), 2 * settings_.links.latency_high);
    Later(during_repair, [this, node, again = AnyDamage()] { DamageFile(node, again); });
  }
  if (cluster_.up(node) && random().Chance(300)) {
    return cluster_.Stop(node, [this, node, damage, down_for] {
      DamageFile(node, damage);
      Restart(node, stopped_ ? Duration(0) : down_for);
    });
  }
  const bool before_crash = random().Chance(300);
  if (before_crash) DamageFile(node, damage);
  cluster_.Crash(node, AnyCrash());
  if (!before_crash) DamageFile(node, damage);
  Restart(node, down_for);
}

void Nemesis::DamageForgedRecords(int node) {
  const Forgery forgery = random().Chance(500) ? Forgery::kMarker : Forgery::kSharedChecksum;
  // The bit flips in the size of the command, which makes the entry unrecognizable, or in the command.
  const size_t flips_at = sizeof(uint32_t) + wal::kEntryBytes - (random().Chance(800) ? 1 : 0);
  const std::string record = cluster_.ProposeForgedRecords(node, forgery);
  if (record.empty()) return;
  Report("a client writes a value that looks like records of the log");
  Later(RandomFaultDuration(), [this, node, text = record.substr(0, flips_at + 1)] {
    CrashNode(node);
    if (cluster_.DamageText(node, Damage::kFlippedBit, text))
      Report(absl::StrCat("on the disk of ", cluster_.id(node), ", a bit flips in the entry with that value"));
  });
}

}  // namespace raftly
