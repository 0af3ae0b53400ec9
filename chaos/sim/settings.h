// The random settings of a simulated cluster, which its seed determines before the run begins.
//
// Runs differ in size, speed, limits and in the kinds of faults that occur. Many runs with a few kinds of faults each
// find more bugs than a run with all kinds at once (Groce et al., "Swarm Testing", 2012).
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "chaos/env/sim_disk.h"
#include "chaos/env/sim_scheduler.h"
#include "raft/state/snapshot_policy.h"
#include "raftly/advanced/config.h"
#include "raftly/options.h"
#include "raftly/sim/application.h"

namespace raftly {

// The behavior of a network link in one direction.
struct LinkSettings {
  Duration latency_low = std::chrono::microseconds(100);
  // Each message gets a random latency between latency_low and latency_high, so one message may overtake another.
  Duration latency_high = std::chrono::milliseconds(2);
  bool cut = false;
  // If true, the link drops only the bulk traffic on Channel::kData. Heartbeats and votes still arrive.
  bool data_cut = false;
  uint32_t loss_permille = 0;
  uint32_t duplicate_permille = 0;
  // How many of every 1000 messages get an extra delay, which is at most `late`.
  uint32_t late_permille = 0;
  Duration late = std::chrono::milliseconds(300);
};

inline constexpr int kMaxClusterSize = 7;
// In runs with membership changes, the members are chosen from this many nodes.
inline constexpr int kPool = 9;

enum class Fault {
  kIsolate,
  kIsolateLeader,
  kPartition,
  kOneWay,
  kFlap,
  kBadLinks,
  kCrash,
  kCrashLeader,
  kCrashAtEvent,
  kCrashAll,
  kPause,
  kSlowDisk,
  kStalledDisk,
  kWriteError,
  kSyncError,
  kDiskFull,
  kBitRot,
  kFalsePeerFailure,
  kOldCopy,
  kClone,
  kBackup,  // not a fault, but it happens among them; the cluster is later restored from the last backup
  kTransferLeadership,
  kUnreadableSector,
  kTruncatedFile,
  kDamageEverywhere,
  kMemoryFlip,
  kLatentDamage,  // a file is damaged while the node keeps running
  kCutDataChannel,
  kCleanStop,      // of one node, or of two together
  kForgedRecords,  // a client writes a value that looks like log records, and that entry is damaged
};
inline constexpr int kFaultKinds = static_cast<int>(Fault::kForgedRecords) + 1;
std::string ToString(Fault fault);

// The moment at which a client begins an operation. The moment and the client also determine what the operation does.
struct PlannedOperation {
  Duration at{};
  int client = 0;

  bool operator==(const PlannedOperation&) const = default;
};

// SnapshotPolicy::free_margin_bytes for the small files of a simulation.
inline constexpr uint64_t kSimFreeMarginBytes = 8192;

struct Settings {
  uint64_t seed = 0;  // the seed from which these settings were drawn
  int nodes = 3;
  int non_members = 0;  // extra nodes that list the members as their peers but are not in the cluster configuration
  int spares = 0;       // extra nodes that may join later; a value above 0 enables random membership changes
  // Allows membership changes, including the replacement of members that lost their data. The simulator adds and
  // removes members at random only if `spares` is above 0.
  bool members_may_change = true;
  bool has_cluster_id = true;  // the leader gives a new cluster a unique id
  bool has_addresses = true;   // the members in the log have addresses, although the links do not use them
  // With kAuto, the nodes form a cluster only once all of them have been up and connected.
  InitialClusterState initial_cluster_state = InitialClusterState::kNew;
  // How many current members a node that joins is told about. With 0, it is told about all other nodes.
  int join_contacts = 0;
  Duration change_every = std::chrono::milliseconds(1500);  // average time between membership changes
  // Multiplies `change_every` until the faults end. Afterwards, the operator starts and replaces members at full speed.
  int change_slowdown = 1;
  Duration record_progress_every = std::chrono::minutes(1);  // see NodeConfig
  Timings timings;
  Limits limits;
  Protections protections;
  LinkSettings links;
  ByteRate bandwidth;                  // bandwidth of each link, in each direction
  bool ordered_connections = false;    // messages arrive in order, and one loss breaks the connection
  bool drop_in_flight_on_cut = false;  // messages in flight are lost when their link is cut; otherwise they arrive
  WakeupLatency wakeup_latency;
  DiskSettings disks;
  // A crash interrupts the disk's current task after at most this many further syncs. If it is above 0, the power can
  // also fail while a node is starting.
  uint64_t syncs_during_crash = 0;
  uint64_t wal_reserve = 16 << 10;
  // Each node's clock starts ahead of simulated time by a random amount up to this limit.
  Duration clock_offset = std::chrono::hours(1);
  int64_t clock_drift_ppm = 0;  // each node's clock runs fast or slow by up to this many parts per million
  uint64_t segment_bytes = 1 << 20;
  uint64_t copy_bytes = UINT64_MAX;    // see WalOptions
  SnapshotPolicy snapshots;            // by default, nodes take no snapshots
  uint64_t large_snapshot_bytes = 0;   // set by FitToSnapshotSize
  uint32_t remembered_requests = 100;  // see NodeOptions
  Duration scrub_interval{};           // see NodeConfig::scrub_interval

  int clients = 3;
  Duration think = std::chrono::milliseconds(60);
  Duration client_timeout = std::chrono::seconds(1);
  // If not 0, an extra client writes values of this size to put load on links and disks.
  uint64_t large_value_bytes = 0;
  bool forward = true;  // if true, followers serve clients by contacting the leader; if false, they reject requests
  // The next five fields are suggestions for the application's workload. See sim::Profile.
  int keys = 3;
  uint32_t read_permille = 450;
  bool retries = false;
  int complex_clients = 0;
  Random application_random{0};
  // If set, the clients perform only these operations, which are sorted by time. A client skips the operations that are
  // due while it waits for a response.
  std::optional<std::vector<PlannedOperation>> operations;
  // Runs with different variants have the same plan of faults, but different latencies and election timeouts.
  uint64_t variant = 0;

  std::vector<Fault> faults;          // kinds of faults that may occur, each with the same probability
  std::set<uint64_t> skipped_faults;  // sequence numbers of random faults to skip, for minimizing a failing run
  Duration fault_interval = std::chrono::milliseconds(1000);  // average time between faults
  Duration fault_duration = std::chrono::milliseconds(1000);
  Duration chaos_duration = std::chrono::seconds(20);  // after this time all faults end
  // If not 0, one node is paused for this long, in addition to `faults`. Writes wait in that node, and it proposes them
  // when it continues, long after their clients have succeeded elsewhere or given up.
  Duration long_pause{};
  // Length of the quiet phase after the faults, in which the cluster must make progress.
  Duration quiet_duration = std::chrono::seconds(8);
  // If true, all messages to the leader are blocked after the random faults have ended. The leader can still send. The
  // other nodes must then elect a stable leader. Modelled on Cloudflare's outage of November 2020.
  bool cut_leader_inbound = false;
};

// Returns the settings of Raft as the paper first presents it: fixed members, no entries but commands and no-ops, and
// only the leader serves clients. Lessons and tests that show or count entries need that.
inline Settings TextbookSettings() {
  return {.members_may_change = false, .has_cluster_id = false, .has_addresses = false, .forward = false};
}

// Whether a simulation changes the cluster's members. kBySeed leaves the decision to the seed.
enum class MembershipChangeMode { kBySeed, kAlways, kDisabled };
// Whether a simulation limits the bandwidth of links. With kBySeed, the random seed decides. Only runs with a limit may
// also use large values, limited disk throughput, in-order delivery and Fault::kCutDataChannel.
enum class BandwidthMode { kBySeed, kLimited, kUnlimited };

Settings SettingsOf(uint64_t seed, MembershipChangeMode changing = MembershipChangeMode::kBySeed,
                    BandwidthMode bandwidth = BandwidthMode::kBySeed);
// Enlarges snapshot chunks and deadlines, so that a correct cluster can take and send snapshots of this size in time.
void FitToSnapshotSize(Settings& settings, uint64_t bytes);
// Changes the settings by the factors by which an application's options differ from the defaults.
void FitToOptions(Settings& settings, const NodeOptions& options);
// Returns the settings for the cluster that is restored from a backup of a cluster with `settings`. It begins with one
// node, and then grows and shrinks at random.
Settings SettingsAfterRestore(Settings settings);
sim::Profile ProfileOf(const Settings& settings);
// Returns how long it takes to send `bytes` over a link and then write them to disk. Latencies are not included.
Duration TransferTime(const Settings& settings, uint64_t bytes);
// Returns how much to extend timeouts so that a lagging node can receive a snapshot despite limited link and disk
// bandwidth.
Duration CatchUpAllowance(const Settings& settings);
std::string ToString(const Settings& settings);

}  // namespace raftly
