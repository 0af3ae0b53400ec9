// Injects faults into a simulated cluster. Most faults end after a random time; Stop() ends all of them.
//
// To find out which faults cause a failure, a run can be repeated without some of them (Settings::skipped_faults). Each
// fault has its own random seed, so skipping one does not change the random numbers that the others get. Leadership
// transfers and membership changes can be skipped too, but are numbered separately from faults.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "chaos/sim/membership_nemesis.h"
#include "chaos/sim/sim_cluster.h"

namespace raftly {

class Nemesis {
 public:
  Nemesis(SimScheduler& scheduler, SimCluster& cluster, const Settings& settings, uint64_t seed);

  void Begin();
  // Number of faults so far, including those that Settings::skipped_faults suppressed. Leadership transfers and
  // membership changes do not count.
  uint64_t faults() const { return faults_; }
  // Stops injecting faults, heals the network and the disks, and starts all nodes that are down.
  void Stop();
  // Blocks all messages to the leader for good, if Settings::cut_leader_inbound is set and the other nodes are enough
  // to elect a new leader. Returns that leader, or -1 if nothing was blocked.
  int CutLeaderInbound();

 private:
  void ScheduleNext();
  void PlanTransfers();
  void TransferLeadership();
  void PlanLongPause();
  void Next();
  void Inject(Fault fault);
  // Tells the trace and the observer what a fault does. The lab's stories use `what` as a sentence. If its last word is
  // "ends", they show it as a repair.
  void Report(const std::string& what);
  void ReportEnd(const std::string& what);
  // Runs `action` after `delay`, unless Stop was called before.
  void Later(Duration delay, std::function<void()> action);

  void Isolate(int node);
  void Partition();
  void CutOneWay();
  void CutDataChannel(int node);
  void StopCleanly(int node);
  void BeginFlapping(int from, int to, int times);
  void Flap(int from, int to, int times);
  void DegradeLinks();
  void CrashNode(int node);
  void CrashAtEvent();
  void InjectFalsePeerFailure(int node);
  void PauseNode(int node);
  void DiskFault(Fault fault, int node);
  SimDisk::Damage AnyDamage();
  void DamageFile(int node, SimDisk::Damage damage);
  void DamageAndRestart(int node, SimDisk::Damage damage);
  void DamageForgedRecords(int node);
  bool IsSettled(const Configuration& configuration) const;
  void SetBackLater(int node, SimCluster::DirectoryCopy copy);
  void CopyDirectory(Fault fault, int node);
  void FlipMemoryBit(int node);
  void Cut(int from, int to, std::vector<std::string>& ids);
  void Heal(const std::vector<std::string>& ids);
  void Restart(int node, Duration after);

  Random& random() { return random_; }
  // Returns a random node that is or was a member, or will become one.
  int AnyNode();
  int LeaderOrAny() { return cluster_.leader() >= 0 ? cluster_.leader() : AnyNode(); }
  Duration RandomFaultDuration() {
    return random().Between(settings_.fault_duration / 10, settings_.fault_duration * 2);
  }
  SimDisk::Crash AnyCrash() { return random().Chance(700) ? SimDisk::Crash::kPower : SimDisk::Crash::kProcess; }

  SimScheduler& scheduler_;
  SimCluster& cluster_;
  Settings settings_;
  const uint64_t seed_;
  Random plan_;
  Random transfers_;
  Random starts_;
  Random random_;  // draws the parameters of a fault; seeded again for each fault
  MembershipNemesis membership_nemesis_;
  uint64_t faults_ = 0;
  uint64_t transfer_count_ = 0;
  bool stopped_ = false;
  bool data_channel_is_cut_ = false;
  int cuts_ = 0;
};

}  // namespace raftly
