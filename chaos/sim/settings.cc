#include "chaos/sim/settings.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr std::array<std::string_view, kFaultKinds> kFaultNames = {"isolate",
                                                                   "isolate-leader",
                                                                   "partition",
                                                                   "one-way",
                                                                   "flap",
                                                                   "bad-links",
                                                                   "crash",
                                                                   "crash-leader",
                                                                   "crash-at-event",
                                                                   "crash-all",
                                                                   "pause",
                                                                   "slow-disk",
                                                                   "stalled-disk",
                                                                   "write-error",
                                                                   "sync-error",
                                                                   "disk-full",
                                                                   "bit-rot",
                                                                   "false-peer-failure",
                                                                   "old-copy",
                                                                   "clone",
                                                                   "backup",
                                                                   "transfer-leadership",
                                                                   "unreadable-sector",
                                                                   "truncated-file",
                                                                   "damage-everywhere",
                                                                   "memory-flip",
                                                                   "latent-damage",
                                                                   "cut-data-channel",
                                                                   "clean-stop",
                                                                   "forged-records"};

// The share of seeds that run a simplified three-node simulation, which finds basic bugs in less CPU time (see
// README.md).
constexpr uint64_t kSmallSeedPermille = 330;

constexpr std::array<int, 10> kSizes = {1, 2, 3, 3, 3, 3, 4, 5, 5, 7};

void ChooseSpeeds(Settings& settings, Random& random) {
  settings.timings.election_timeout = random.Between(100ms, 400ms);
  settings.timings.heartbeat = settings.timings.election_timeout / random.Between(int64_t{3}, int64_t{5});
  settings.links.latency_high = random.Chance(300) ? random.Between(2ms, 15ms) : random.Between(300us, 2ms);
  settings.wakeup_latency.spike_permille = random.Chance(500) ? 0 : 3;
  settings.disks.sync_high = random.Chance(250) ? random.Between(2ms, 20ms) : random.Between(200us, 2ms);
  settings.disks.slow_permille = random.Chance(500) ? 0 : 5;
  settings.disks.lost_permille = static_cast<uint32_t>(random.Between(int64_t{100}, int64_t{900}));
  settings.disks.damaged_permille = random.Chance(500) ? 0 : 200;
  settings.clock_drift_ppm = random.Chance(500) ? 0 : random.Between(int64_t{100}, int64_t{30'000});
}

void ChooseLimits(Settings& settings, Random& random) {
  constexpr std::array<size_t, 4> kEntries = {1, 2, 8, 1024};
  constexpr std::array<size_t, 3> kBytes = {90, 700, size_t{1} << 20};
  settings.limits.entries_per_append = kEntries[random.Below(kEntries.size())];
  settings.limits.bytes_per_append = kBytes[random.Below(kBytes.size())];
  settings.limits.appends_in_flight = static_cast<size_t>(random.Between(int64_t{1}, int64_t{4}));
}

void ChooseClients(Settings& settings, Random& random) {
  settings.clients = static_cast<int>(random.Between(int64_t{1}, int64_t{6}));
  settings.keys = static_cast<int>(random.Between(int64_t{1}, int64_t{4}));
  settings.think = random.Between(20ms, 250ms);
  settings.client_timeout = random.Between(300ms, 2000ms);
  settings.read_permille = static_cast<uint32_t>(random.Between(int64_t{200}, int64_t{700}));
}

void ChooseFaults(Settings& settings, Random& random) {
  for (int kind = 0; kind < static_cast<int>(Fault::kFalsePeerFailure); ++kind) {
    if (random.Chance(350)) settings.faults.push_back(static_cast<Fault>(kind));
  }
  settings.fault_interval = random.Between(200ms, 3000ms);
  settings.fault_duration = random.Between(100ms, 3000ms);
  if (random.Chance(300))
    settings.links.loss_permille = static_cast<uint32_t>(random.Between(int64_t{1}, int64_t{200}));
  if (random.Chance(300)) settings.links.duplicate_permille = static_cast<uint32_t>(random.Below(100));
  if (random.Chance(300)) settings.links.late_permille = static_cast<uint32_t>(random.Below(50));
  settings.chaos_duration = random.Between(10s, 30s);
  settings.cut_leader_inbound = settings.nodes >= 3 && random.Chance(150);
  // A leader whose incoming links are cut steps down and then keeps starting elections, at growing intervals. Run long
  // enough to see whether these elections disrupt the other nodes.
  if (settings.cut_leader_inbound) settings.quiet_duration = 24s;
}

void ChooseDiskDamage(Settings& settings, Random random) {
  for (const Fault fault : {Fault::kUnreadableSector, Fault::kTruncatedFile, Fault::kDamageEverywhere}) {
    if (random.Chance(150)) settings.faults.push_back(fault);
  }
  if (random.Chance(500)) settings.snapshots.reserve_bytes = random.Below(4000);
  if (random.Chance(200)) settings.disks.garbled_permille = 200;
  if (random.Chance(600)) settings.syncs_during_crash = 1 + random.Below(4);
  // Simulated batches are small, so some runs lower the size above which a batch takes two syncs in sequence.
  if (random.Chance(400)) settings.copy_bytes = random.Below(300);
  if (random.Chance(100)) settings.faults.push_back(Fault::kForgedRecords);
}

// With fewer than three nodes, the first damage often stops the cluster for good, and the rest of the run tests little.
// So most of these runs get no damage.
void SpareSmallClusters(Settings& settings, Random random) {
  if (settings.nodes >= 3 || random.Chance(200)) return;
  settings.disks.garbled_permille = 0;
  for (const Fault fault : {Fault::kBitRot, Fault::kUnreadableSector, Fault::kTruncatedFile, Fault::kDamageEverywhere,
                            Fault::kLatentDamage, Fault::kForgedRecords})
    std::erase(settings.faults, fault);
}

// In a random 6% of the runs, makes all disks so slow that a sync may take longer than an election timeout.
void ChooseSlowDisks(Settings& settings, Random& random) {
  if (!random.Chance(60)) return;
  settings.disks.sync_low = 50ms;
  settings.disks.sync_high = random.Between(200ms, 1000ms);
  settings.client_timeout = 10s;
  settings.quiet_duration = 60s;
}

// Enables snapshots in most runs. The size limits are tiny, so that even a short run takes many snapshots, sends them
// in several chunks and starts many log files.
void ChooseSnapshots(Settings& settings, Random& random) {
  if (!random.Chance(700)) return;
  settings.snapshots.log_bytes = static_cast<uint64_t>(random.Between(int64_t{500}, int64_t{9000}));
  settings.snapshots.keep_bytes = random.Chance(400) ? 0 : random.Below(4500);
  settings.snapshots.slice_bytes = static_cast<size_t>(random.Between(int64_t{8}, int64_t{60}));
  settings.snapshots.chunk_bytes = static_cast<uint64_t>(random.Between(int64_t{20}, int64_t{400}));
  settings.snapshots.retry = 500ms;
  settings.segment_bytes = static_cast<uint64_t>(random.Between(int64_t{500}, int64_t{7000}));
}

// Chooses the size of the in-memory log cache. It is often so small that most entries must be read from disk.
void ChooseMemory(Settings& settings, Random& random) {
  constexpr std::array<size_t, 4> kBytes = {0, 1100, 7000, size_t{64} << 20};
  settings.limits.bytes_in_memory = kBytes[random.Below(kBytes.size())];
  settings.limits.entries_per_read = random.Chance(500) ? 16 : 1024;
  // Only seeds with fast syncs read the log in small parts. Each read waits for the disk's current sync, so with slow
  // syncs, small reads would deliver about one entry per second, which is less than the clients write.
  const bool small_reads = random.Chance(500) && settings.disks.sync_high < 200ms;
  settings.limits.bytes_per_read = small_reads ? 700 : size_t{1} << 20;
}

void ChooseRetries(Settings& settings, Random random) {
  // Clients do not repeat writes on very slow disks, where the attempts would pile up.
  settings.retries = random.Chance(250) && settings.disks.sync_low < 50ms;
}

void ChooseComplexClients(Settings& settings, Random random, bool small) {
  if (random.Chance(400) && !small && settings.disks.sync_low < 50ms)
    settings.complex_clients = static_cast<int>(random.Between(int64_t{1}, int64_t{settings.clients}));
  settings.application_random = random;
}

// Raises the snapshot threshold and chunk sizes if clients repeat writes. Snapshots are much larger then,
// because they include the responses that are kept for answering retries.
void WidenSnapshots(Settings& settings) {
  if (!settings.retries && settings.complex_clients == 0) return;
  settings.snapshots.log_bytes *= 3;
  settings.snapshots.slice_bytes *= 20;
  settings.snapshots.chunk_bytes *= 20;
}

void ChooseDiskTimeout(Settings& settings, Random random) {
  if (random.Chance(250)) settings.limits.disk_timeout = random.Between(500ms, 2s) + 3 * settings.disks.sync_high;
}

void ChooseFalsePeerFailures(Settings& settings, Random random) {
  if (random.Chance(350)) settings.faults.push_back(Fault::kFalsePeerFailure);
}

void ChooseCopies(Settings& settings, Random random) {
  if (random.Chance(200)) settings.faults.push_back(Fault::kClone);
  if (!random.Chance(250)) return;
  settings.faults.push_back(Fault::kOldCopy);
  settings.record_progress_every = random.Between(500ms, 3s) + 10 * settings.disks.sync_high;
}

void ChooseBackups(Settings& settings, Random random) {
  if (random.Chance(250)) settings.faults.push_back(Fault::kBackup);
}

void ChooseTransfers(Settings& settings, Random random) {
  if (random.Chance(400)) settings.faults.push_back(Fault::kTransferLeadership);
}

void ChooseCleanStops(Settings& settings, Random random) {
  if (random.Chance(250)) settings.faults.push_back(Fault::kCleanStop);
}

void ChooseScrubbing(Settings& settings, Random random) {
  if (!random.Chance(250)) return;
  settings.scrub_interval = random.Between(500ms, 3s) + 10 * settings.disks.sync_high;
  if (random.Chance(700)) settings.faults.push_back(Fault::kMemoryFlip);
  if (random.Chance(700)) settings.faults.push_back(Fault::kLatentDamage);
}

void ChooseMembers(Settings& settings, Random random, MembershipChangeMode changing) {
  const bool chosen = random.Chance(250);
  if (changing == MembershipChangeMode::kDisabled || (changing == MembershipChangeMode::kBySeed && !chosen)) return;
  settings.nodes = static_cast<int>(random.Between(int64_t{1}, int64_t{5}));
  settings.spares = kPool - settings.nodes;
  settings.change_every = random.Between(300ms, 3000ms);
  if (settings.cut_leader_inbound || settings.disks.sync_low >= 50ms) return;
  // Lengthen the fault-free phase at the end of the run: an unfinished membership change may need several more commits.
  settings.quiet_duration = 16s;
}

// Chooses the network bandwidth and the size of the largest value that clients write. Sending such a value takes
// between 0.01 and 20 heartbeat intervals.
void ChooseLargestAppend(Settings& settings, Random& random) {
  constexpr std::array<int64_t, 8> kPercentOfHeartbeat = {1, 3, 10, 30, 100, 300, 1000, 2000};
  constexpr uint64_t kLowestBandwidth = 100 << 10;
  const Duration time =
      settings.timings.heartbeat * kPercentOfHeartbeat[random.Below(kPercentOfHeartbeat.size())] / 100;
  const auto microseconds = static_cast<uint64_t>(time / 1us);
  // Aim for values of 1 to 32 KiB, because larger ones slow down the simulator.
  const uint64_t wanted_bytes = uint64_t{1024} << random.Below(6);
  settings.bandwidth = {std::max(kLowestBandwidth, wanted_bytes * 1'000'000 / microseconds)};
  settings.large_value_bytes = settings.bandwidth.per_second * microseconds / 1'000'000;
  settings.limits.bytes_per_append = std::min<size_t>(settings.limits.bytes_per_append, settings.large_value_bytes);
}

// Increases the log and snapshot sizes in `settings` to suit large values. Otherwise a single value could fill the log,
// or take thousands of snapshot chunks.
void FitSizesToLargeValues(Settings& settings, Random& random) {
  const uint64_t bytes = settings.large_value_bytes;
  settings.wal_reserve += 4 * bytes;
  if (settings.limits.bytes_in_memory > 0) settings.limits.bytes_in_memory += bytes;
  if (settings.snapshots.log_bytes == 0) return;
  settings.segment_bytes += bytes;
  settings.snapshots.log_bytes += bytes;
  settings.snapshots.slice_bytes += bytes / 4;
  settings.snapshots.chunk_bytes += bytes >> random.Below(4);
}

// Slows down the clients and extends the timeouts, so that a correct cluster passes despite its limited bandwidth.
void FitTimesToBandwidth(Settings& settings) {
  // Make clients pause between operations, so that together they use at most a quarter of the bandwidth. For that,
  // budget 2000 bytes per operation, four times the typical size of 500 bytes.
  settings.think = std::max(settings.think, (settings.clients + 1) * TransferTime(settings, 2000));
  // Extend the client timeout by the time to transfer three large values. A request may take three attempts, and each
  // attempt may have to wait while a large value is transferred.
  const Duration longer = 3 * TransferTime(settings, settings.large_value_bytes);
  const Duration allowance = CatchUpAllowance(settings);
  settings.client_timeout += longer;
  settings.quiet_duration += 2 * allowance;
  if (settings.disks.throughput.limited()) settings.limits.disk_timeout += allowance;
}

void ChooseBandwidth(Settings& settings, Random random, BandwidthMode mode) {
  const bool chosen = random.Chance(750);
  if (mode == BandwidthMode::kUnlimited || (mode == BandwidthMode::kBySeed && !chosen)) return;
  ChooseLargestAppend(settings, random);
  if (random.Chance(500)) settings.disks.throughput = {uint64_t{100 << 10} << random.Below(10)};
  settings.ordered_connections = random.Chance(667);
  if (random.Chance(250)) settings.faults.push_back(Fault::kCutDataChannel);
  FitSizesToLargeValues(settings, random);
  FitTimesToBandwidth(settings);
}

// Pauses a node until an application may have forgotten the responses that it keeps for retries. Most pauses last less
// than half a minute, because simulated minutes are expensive.
void ChooseLongPause(Settings& settings, Random random) {
  if (settings.complex_clients == 0 || settings.nodes < 3) return;
  settings.long_pause = ProfileOf(settings).retry_window + random.Between(10s, 20s);
  if (random.Chance(50)) {
    // Keep the number of other faults about as low as in a short run. A crash would end the pause.
    constexpr int kSlowdown = 8;
    settings.long_pause = random.Between(2min, 3min);
    settings.fault_interval *= kSlowdown;
    settings.change_slowdown = kSlowdown;
  }
  settings.chaos_duration = std::max<Duration>(settings.chaos_duration, settings.long_pause + 2s);
}

std::string DescribeBandwidth(const Settings& settings) {
  if (!settings.bandwidth.limited()) return "";
  const ByteRate disks = settings.disks.throughput;
  return absl::StrCat("links of ", settings.bandwidth.per_second >> 10, " KiB/s, ",
                      disks.limited() ? absl::StrCat("disks of ", disks.per_second >> 10, " KiB/s, ") : std::string(),
                      settings.ordered_connections ? "ordered connections, " : "", "values of up to ",
                      settings.large_value_bytes, " bytes, ");
}

}  // namespace

Duration TransferTime(const Settings& settings, uint64_t bytes) {
  return settings.bandwidth.TimeFor(bytes) + settings.disks.throughput.TimeFor(bytes);
}

// Allows time for two snapshot transfers, because a lagging node's transfer may have to wait for another one. A
// snapshot's size is estimated as one large value plus the responses that are stored for client retries.
Duration CatchUpAllowance(const Settings& settings) {
  constexpr uint64_t kResponseBytes = 128 << 10;
  return 2 * TransferTime(settings, settings.large_value_bytes + settings.large_snapshot_bytes + kResponseBytes);
}

std::string ToString(Fault fault) { return std::string(kFaultNames[static_cast<size_t>(fault)]); }

Settings SettingsOf(uint64_t seed, MembershipChangeMode changing, BandwidthMode bandwidth) {
  Random random(Mix64(seed ^ 0x5e771465));
  Settings settings;
  settings.seed = seed;
  settings.nodes = kSizes[random.Below(kSizes.size())];
  const bool small = Random(Mix64(seed ^ 0x53a11)).Chance(kSmallSeedPermille);
  if (small) {
    settings.nodes = 3;
    if (changing == MembershipChangeMode::kBySeed) changing = MembershipChangeMode::kDisabled;
    if (bandwidth == BandwidthMode::kBySeed) bandwidth = BandwidthMode::kUnlimited;
  }
  ChooseSpeeds(settings, random);
  ChooseLimits(settings, random);
  ChooseClients(settings, random);
  ChooseFaults(settings, random);
  ChooseSlowDisks(settings, random);
  ChooseSnapshots(settings, random);
  ChooseMemory(settings, random);
  ChooseRetries(settings, Random(Mix64(seed ^ 0x5e5510)));
  ChooseComplexClients(settings, Random(Mix64(seed ^ 0xb011de5)), small);
  WidenSnapshots(settings);
  ChooseDiskTimeout(settings, Random(Mix64(seed ^ 0xd15cfa7)));
  ChooseFalsePeerFailures(settings, Random(Mix64(seed ^ 0xfa15e)));
  ChooseDiskDamage(settings, Random(Mix64(seed ^ 0xbad5ec7)));
  settings.join_contacts = Random(Mix64(seed ^ 0xf0a3a2d)).Chance(500) ? 1 : 2;
  if (!small) ChooseCopies(settings, Random(Mix64(seed ^ 0xc091e5)));
  if (!small) ChooseBackups(settings, Random(Mix64(seed ^ 0xbac4c9)));
  ChooseTransfers(settings, Random(Mix64(seed ^ 0x4a4d0e)));
  if (!small) ChooseCleanStops(settings, Random(Mix64(seed ^ 0x570b5)));
  ChooseScrubbing(settings, Random(Mix64(seed ^ 0x5c2bb)));
  ChooseMembers(settings, Random(Mix64(seed ^ 0x3e3be25)), changing);
  SpareSmallClusters(settings, Random(Mix64(seed ^ 0x5ba2e)));
  ChooseBandwidth(settings, Random(Mix64(seed ^ 0xba2d71d)), bandwidth);
  ChooseLongPause(settings, Random(Mix64(seed ^ 0x1a7e)));
  if (Random(Mix64(seed ^ 0xa070)).Chance(500)) settings.initial_cluster_state = InitialClusterState::kAuto;
  return settings;
}

void FitToSnapshotSize(Settings& settings, uint64_t bytes) {
  constexpr uint64_t kSmallSnapshotBytes = 1024;
  constexpr uint64_t kParts = 16;
  if (bytes <= kSmallSnapshotBytes) return;
  settings.large_snapshot_bytes = bytes;
  settings.snapshots.slice_bytes += static_cast<size_t>(bytes / kParts);
  settings.snapshots.chunk_bytes += bytes / kParts;
  settings.quiet_duration += 4 * TransferTime(settings, bytes);
}

void FitToOptions(Settings& settings, const NodeOptions& options) {
  const NodeOptions usual;
  // Larger factors would leave a short run without snapshots, or with nothing else.
  const auto scale = [](auto& setting, double factor) {
    if (factor == 1) return;
    using Type = std::remove_reference_t<decltype(setting)>;
    const double limited = factor == 0 ? 0 : std::clamp(factor, 0.25, 4.0);
    if constexpr (std::is_same_v<Type, Duration>) {
      setting = std::chrono::duration_cast<Duration>(setting * limited);
    } else {
      setting = static_cast<Type>(static_cast<double>(setting) * limited);
    }
  };
  const auto ratio = [](auto a, auto b) { return 1.0 * a / b; };
  scale(settings.snapshots.log_bytes, ratio(options.snapshot_log_bytes, usual.snapshot_log_bytes));
  scale(settings.snapshots.keep_bytes, ratio(options.keep_log_bytes, usual.keep_log_bytes));
  scale(settings.limits.bytes_in_memory, ratio(options.log_cache_bytes, usual.log_cache_bytes));
  scale(settings.scrub_interval, ratio(options.scrub_interval, usual.scrub_interval));
  scale(settings.remembered_requests, ratio(std::max(options.remembered_requests, 1u), usual.remembered_requests));
  // The seed fits the election timeout to its links and disks, so only the heartbeat follows the application.
  const double heartbeat =
      ratio(options.heartbeat, options.election_timeout) / ratio(usual.heartbeat, usual.election_timeout);
  if (heartbeat > 0 && heartbeat * settings.timings.heartbeat < settings.timings.election_timeout / 2)
    scale(settings.timings.heartbeat, heartbeat);
}

Settings SettingsAfterRestore(Settings settings) {
  // Keep the addresses of all old nodes, but few others, so that new members often get the address of an old node.
  settings.spares = std::max(settings.nodes + settings.spares, 4) - 1;
  settings.nodes = 1;
  settings.change_every = 500ms;
  settings.change_slowdown = 1;
  settings.chaos_duration = 6s;
  settings.long_pause = {};
  settings.quiet_duration = std::max<Duration>(settings.quiet_duration, 16s);
  std::erase(settings.faults, Fault::kBackup);
  SpareSmallClusters(settings, Random(Mix64(settings.seed ^ 0x5ba2e2)));
  return settings;
}

sim::Profile ProfileOf(const Settings& settings) {
  return {.seed = settings.seed,
          .keys = settings.keys,
          .read_permille = settings.read_permille,
          .retries = settings.retries,
          .complex_clients = settings.complex_clients,
          .retry_window = settings.client_timeout + CatchUpAllowance(settings),
          .random = settings.application_random,
          .clock_drift_ppm = settings.clock_drift_ppm};
}

std::string ToString(const Settings& settings) {
  const auto ms = [](Duration duration) { return absl::StrCat(duration / 1us / 1000.0, "ms"); };
  std::string text = absl::StrCat(
      settings.nodes, " nodes, ",
      settings.spares > 0
          ? absl::StrCat("out of ", settings.nodes + settings.spares, " possible members, a membership change every ",
                         ms(settings.change_every * settings.change_slowdown), ", ")
          : std::string(),
      "election timeout ", ms(settings.timings.election_timeout), ", heartbeat ", ms(settings.timings.heartbeat),
      ", latency up to ", ms(settings.links.latency_high), ", sync up to ", ms(settings.disks.sync_high), ", loss ",
      settings.links.loss_permille, ", duplicates ", settings.links.duplicate_permille, " and late ",
      settings.links.late_permille, " of 1000, clock drift ", settings.clock_drift_ppm, " ppm, ",
      DescribeBandwidth(settings),
      settings.snapshots.log_bytes > 0 ? absl::StrCat("snapshots every ", settings.snapshots.log_bytes, " bytes, ")
                                       : std::string("no snapshots, "),
      settings.limits.bytes_in_memory < (size_t{1} << 20)
          ? absl::StrCat(settings.limits.bytes_in_memory, " bytes of log in memory, ")
          : std::string(),
      settings.clients, " clients on ", settings.keys, " keys, ",
      settings.forward ? "" : "only the leader serves clients, ", settings.retries ? "clients may repeat writes, " : "",
      settings.complex_clients > 0
          ? absl::StrCat(settings.complex_clients, " of the clients may use complex requests, ")
          : std::string(),
      "disk timeout ", ms(settings.limits.disk_timeout), ", ", "faults for ", ms(settings.chaos_duration),
      ", a fault every ", ms(settings.fault_interval),
      settings.long_pause > Duration(0) ? absl::StrCat(", a pause of ", ms(settings.long_pause)) : std::string(),
      settings.cut_leader_inbound ? ", then a leader that receives no messages:" : ":");
  for (const Fault fault : settings.faults) absl::StrAppend(&text, " ", ToString(fault));
  return text;
}

}  // namespace raftly
