#include "server/api/health/local_problems.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/net/node_certificate.h"
#include "base/readable.h"
#include "server/api/health/assessment.h"

namespace raftly {
namespace {

using Finding = std::optional<HealthProblem>;

// A disk is nearly full if its free space is below both a tenth of its size and this many bytes plus two snapshots.
constexpr uint64_t kAmpleDiskBytes = uint64_t{4} << 30;
// A disk is short of inodes if fewer than a tenth of them and fewer than this many are free.
constexpr uint64_t kAmpleInodes = 1000;
constexpr int64_t kSnapshotOverdueMs = int64_t{60} * 60 * 1000;
// One burst of failed requests is no problem. Requests must fail in at least this many different seconds.
constexpr uint64_t kMinFailingSeconds = 4;
// Failed requests are a problem only if at least one request in this many fails.
constexpr uint64_t kRequestsPerFailure = 10;

// Reported durations are compared in milliseconds, because a huge one would overflow when converted to a Duration.
int64_t InMs(Duration duration) { return std::chrono::ceil<std::chrono::milliseconds>(duration).count(); }

bool IsDiskStalled(const DiskReport& disk, Duration election_timeout) {
  return disk.stalled_ms >= InMs(SilenceLimit(election_timeout));
}

Finding CheckDiskSpace(const NodeReport& report) {
  const DiskReport& disk = report.disk;
  const bool nearly_full = disk.free_bytes < std::min(disk.size_bytes / 10, kAmpleDiskBytes + 2 * report.memory.bytes);
  if (!disk.full && !nearly_full) return std::nullopt;
  const char* condition = " is nearly full";
  const char* consequence = ".";
  if (disk.full) {
    condition = " is full";
    consequence = ", and has no room for new writes.";
  } else if (disk.free_bytes == 0) {
    condition = " has no free space";
    consequence = ", and will reject writes when its preallocated log space is used up.";
  }
  const bool has_other_limit = disk.full && !nearly_full;
  const bool keys_fill_disk = report.memory.bytes >= disk.size_bytes / 20;
  return HealthProblem{.kind = disk.full ? "disk_full" : "disk_nearly_full",
                       .severity = disk.full ? Severity::kCritical : Severity::kWarning,
                       .title = absl::StrCat("the disk of ", report.id, condition),
                       .evidence = absl::StrCat(report.id, " has ", ReadableSize(disk.free_bytes), " of ",
                                                ReadableSize(disk.size_bytes), " free", consequence),
                       .action = absl::StrCat("Free space on the disk of the data directory, or enlarge the disk.",
                                              has_other_limit ? " Also check quotas and `ulimit -f`." : "",
                                              keys_fill_disk ? " Deleting keys also frees space." : ""),
                       .docs = "docs/operations/disks.md#a-full-disk"};
}

Finding CheckInodes(const NodeReport& report) {
  const DiskReport& disk = report.disk;
  if (disk.free_inodes >= std::min(disk.inodes / 10, kAmpleInodes)) return std::nullopt;
  return HealthProblem{
      .kind = "inodes_low",
      .title = absl::StrCat("the disk of ", report.id, disk.free_inodes == 0 ? " has no" : " has few", " inodes left"),
      .evidence = absl::StrCat(report.id, " has ", disk.free_inodes, " of ", disk.inodes,
                               " inodes free. Without inodes, it can neither take snapshots nor shorten its log."),
      .action = "Delete files of other programs on the disk of the data directory. `df -i` shows the inodes.",
      .docs = "docs/operations/disks.md#a-full-disk"};
}

Finding CheckStorage(const NodeReport& report) {
  if (report.files.storage_error.empty()) return std::nullopt;
  return HealthProblem{
      .kind = "storage_lost",
      .severity = Severity::kCritical,
      .node = report.id,
      .title = report.id + " has lost its storage",
      .evidence = absl::StrCat("Writes on ", report.id, " would not survive a restart, so it has stopped taking part (",
                               report.files.storage_error, ")."),
      .action = absl::StrCat("Put the data directory back, make it writable, and restart ", report.id,
                             ". If the directory is gone, replace the member. If no other node has the data, first ",
                             "copy the keys with stale reads."),
      .docs = "docs/operations/disks.md#lost-files"};
}

HealthProblem SecondCluster(const NodeReport& report) {
  return {.kind = "directory_lost",
          .severity = Severity::kCritical,
          .node = report.id,
          .title = report.id + " refuses clients",
          .evidence = "Possible split brain: " + report.id +
                      " has bootstrapped a cluster, but another cluster knows it with an older data directory.",
          .action = "Stop it first, and then follow the manual. Its log says what to do after a false alarm.",
          .docs = "docs/operations/recovery.md#a-lost-data-directory"};
}

Finding CheckFileDamage(const NodeReport& report) {
  const FilesReport& files = report.files;
  if (files.damage.empty()) return std::nullopt;
  return HealthProblem{
      .kind = "file_damaged",
      .severity = files.damage_repaired ? Severity::kWarning : Severity::kCritical,
      .title = absl::StrCat("a file of ", report.id, files.damage_repaired ? " was" : " is", " lost or damaged"),
      .evidence = absl::StrCat(report.id, files.damage_repaired ? " has just replaced" : " has not yet replaced",
                               " a file of its data directory (", files.damage, ")."),
      .action =
          absl::StrCat(files.damage_repaired
                           ? ""
                           : "Do not restart the node: it replaces the file with a snapshot, which needs disk space. ",
                       "Keep other programs away from the data directory, and check the disk."),
      .docs = "docs/operations/disks.md#lost-files"};
}

Finding CheckSettings(const NodeReport& report) {
  if (report.files.settings_error.empty()) return std::nullopt;
  return HealthProblem{
      .kind = "cannot_restart",
      .title = report.id + " could not start again",
      .evidence =
          absl::StrCat(report.id, " keeps using the previous contents of a file that is now missing or invalid (",
                       report.files.settings_error, ")."),
      .action = "Restore or correct the file before the node restarts. The node notices that automatically.",
      .docs = "docs/security.md#certificates"};
}

Finding CheckDescriptors(const NodeReport& report) {
  const ProcessReport& process = report.process;
  if (process.descriptor_limit == 0 || process.open_descriptors <= process.descriptor_limit / 10 * 9)
    return std::nullopt;
  const bool none_left = process.open_descriptors >= process.descriptor_limit;
  return HealthProblem{
      .kind = "descriptors_low",
      .severity = none_left ? Severity::kCritical : Severity::kWarning,
      .title = absl::StrCat(report.id, none_left ? " has no" : " has few", " file descriptors left"),
      .evidence = absl::StrCat(report.id, " uses ", process.open_descriptors, " of ", process.descriptor_limit,
                               " file descriptors. If they run out, it cannot accept connections."),
      .action = "Raise `ulimit -n` or `LimitNOFILE`, or find the clients that keep many connections open.",
      .docs = "docs/operations/monitor.md#limits-of-the-process"};
}

Finding CheckProcessMemory(const NodeReport& report) {
  const ProcessReport& process = report.process;
  const bool data_too_large = report.memory.bytes > process.usable_bytes / 3;
  if (process.usable_bytes == 0 || (process.resident_bytes <= process.usable_bytes / 10 * 9 && !data_too_large))
    return std::nullopt;
  return HealthProblem{
      .kind = "machine_memory_low",
      .title = report.id + " may run out of memory",
      .evidence = absl::StrCat(report.id, " is using ", ReadableSize(process.resident_bytes), " of the ",
                               ReadableSize(process.usable_bytes), " that its machine or control group has.",
                               data_too_large ? " A start needs several times the size of the data, which is " +
                                                    ReadableSize(report.memory.bytes) + "."
                                              : ""),
      .action = "Give the node more memory, or delete keys and lower `-memory-limit-mib`.",
      .docs = "docs/operations/monitor.md#limits-of-the-process"};
}

Finding CheckDiskSpeed(const NodeReport& report, Duration election_timeout, int64_t now_ms) {
  const DiskReport& disk = report.disk;
  const bool stalled = IsDiskStalled(disk, election_timeout);
  if (!stalled && disk.mean_sync_ms < InMs(election_timeout / 2)) return std::nullopt;
  return HealthProblem{
      .kind = "disk_slow",
      .since_ms = now_ms - disk.stalled_ms,
      .title = absl::StrCat("the disk of ", report.id, stalled ? " is stalled" : " is slow"),
      .evidence = stalled ? absl::StrCat(report.id, "'s disk has not completed a write for ",
                                         ReadableDuration(disk.stalled_ms), ".")
                          : absl::StrCat(report.id, " takes ", disk.mean_sync_ms, " ms on average to sync its log."),
      .action = "Check the disk with `dmesg` and `smartctl`, and look for other programs that write to it.",
      .docs = "docs/operations/disks.md#a-slow-disk"};
}

Finding CheckMemory(const NodeReport& report) {
  const MemoryUse& memory = report.memory;
  if (!IsNearLimit(memory)) return std::nullopt;
  return HealthProblem{
      .kind = "memory_nearly_full",
      .title = absl::StrCat(report.id, " is close to its memory limit"),
      .evidence = absl::StrCat(report.id, "'s data uses ", ReadableSize(memory.bytes), " of the permitted ",
                               ReadableSize(memory.limit), ". Writes that would exceed the limit are rejected."),
      .action = "Delete keys, or raise `-memory-limit-mib`.",
      .docs = "docs/configuration.md#memory"};
}

Finding CheckSnapshots(const NodeReport& report, int64_t now_ms) {
  const PendingSnapshot& snapshot = report.snapshot;
  if (snapshot.due_ms == 0 || (snapshot.error.empty() && snapshot.due_ms < kSnapshotOverdueMs)) return std::nullopt;
  return HealthProblem{
      .kind = "snapshot_overdue",
      .since_ms = now_ms - snapshot.due_ms,
      .title = absl::StrCat("a snapshot of ", report.id, " is overdue"),
      .evidence = absl::StrCat(report.id, " has needed a snapshot for ", ReadableDuration(snapshot.due_ms),
                               ", and its log keeps growing.",
                               snapshot.error.empty() ? "" : " The last attempt failed: " + snapshot.error + "."),
      .action = "Check the free space and the permissions of the data directory.",
      .docs = "docs/operations/disks.md#how-much-space-a-node-needs"};
}

// Of the certificates that expire soon, reports the first to expire.
Finding CheckCertificates(const NodeReport& report) {
  const CertificateReport* first = nullptr;
  for (const CertificateReport& one : report.certificates) {
    if (!ExpiresSoon(one.lifetime_ms, one.expires_in_ms)) continue;
    if (first == nullptr || one.expires_in_ms < first->expires_in_ms) first = &one;
  }
  if (first == nullptr) return std::nullopt;
  const bool expired = first->expires_in_ms <= 0;
  return HealthProblem{
      .kind = "certificate_expires",
      .severity = expired ? Severity::kCritical : Severity::kWarning,
      .title = absl::StrCat("a certificate of ", report.id, expired ? " has expired" : " expires soon"),
      .evidence =
          absl::StrCat("The certificate", first->authority.empty() ? "" : " of the authority " + first->authority,
                       " in `-", first->flag, "` of ", report.id,
                       expired ? " expired " + ReadableDuration(-first->expires_in_ms) + " ago"
                               : " expires in " + ReadableDuration(first->expires_in_ms),
                       ". New connections fail with an expired certificate."),
      .action =
          first->authority.empty()
              ? "Replace the file. The node loads the new certificate without a restart."
              : "Renew the authority on all nodes, or add a new one and replace the certificates that the old one "
                "has signed. The nodes load changed files without a restart.",
      .docs = "docs/security.md#certificates"};
}

Finding CheckCertificateUse(const NodeReport& report) {
  for (const CertificateReport& one : report.certificates) {
    // An authority may be listed before it becomes valid, to succeed one that is still in use.
    const int64_t valid_in_ms = one.authority.empty() ? one.expires_in_ms - one.lifetime_ms : 0;
    if (!one.untrusted && valid_in_ms <= 0) continue;
    return HealthProblem{
        .kind = "certificate_invalid",
        .severity = Severity::kCritical,
        .title = absl::StrCat("a certificate of ", report.id, one.untrusted ? " is not trusted" : " is not valid yet"),
        .evidence = absl::StrCat("The certificate in `-", one.flag, "` of ", report.id,
                                 one.untrusted ? " is signed by no authority in its `-tls-ca`"
                                               : " becomes valid only in " + ReadableDuration(valid_in_ms),
                                 ". New connections fail with such a certificate."),
        .action = one.untrusted ? "Add the authority to `-tls-ca` on all nodes, or replace the certificate."
                                : "Correct the clock of the machine, or replace the certificate.",
        .docs = "docs/security.md#certificates"};
  }
  return std::nullopt;
}

Finding CheckState(const NodeReport& report) {
  if (!report.state_corrupt) return std::nullopt;
  return HealthProblem{
      .kind = "state_corrupt",
      .severity = Severity::kCritical,
      .title = absl::StrCat("the data of ", report.id, " is corrupt"),
      .evidence = report.id + " found corrupt data. It may have served wrong values, and now rejects reads.",
      .action = "The node repairs itself with a snapshot from the leader. Test the memory of its machine.",
      .docs = "docs/operations/corruption.md#a-corrupt-state"};
}

Finding CheckVotingRight(const NodeReport& report) {
  if (report.repairing) {
    return HealthProblem{
        .kind = "repairing",
        .title = report.id + " is repairing its log",
        .evidence = report.id + " found corrupt files when it started. It does not vote until it has repaired them.",
        .action = "Keep the other nodes running, because they supply the missing entries. Check the node's disk.",
        .docs = "docs/operations/recovery.md#a-corrupt-log-or-snapshot"};
  }
  if (!report.lost_vote) return std::nullopt;
  return HealthProblem{
      .kind = "cannot_vote",
      .title = report.id + " may not vote",
      .evidence = report.id + " runs on a new, old or damaged data directory, so it may have forgotten earlier votes.",
      .action = "Start all other nodes. The leader then admits the node automatically.",
      .docs = "docs/operations/copies.md"};
}

}  // namespace

std::vector<HealthProblem> FindLocalProblems(const NodeReport& report, Duration election_timeout, int64_t now_ms) {
  // A node without storage has stopped, so its other facts are out of date.
  if (Finding lost = CheckStorage(report)) return {*std::move(lost)};
  if (report.second_cluster) return {SecondCluster(report)};
  std::vector<HealthProblem> problems;
  for (Finding finding :
       {CheckDiskSpace(report), CheckInodes(report), CheckDiskSpeed(report, election_timeout, now_ms),
        CheckFileDamage(report), CheckSettings(report), CheckMemory(report), CheckProcessMemory(report),
        CheckDescriptors(report), CheckSnapshots(report, now_ms), CheckCertificates(report),
        CheckCertificateUse(report), CheckState(report), CheckVotingRight(report)}) {
    if (!finding) continue;
    finding->node = report.id;
    problems.push_back(*std::move(finding));
  }
  return problems;
}

std::optional<HealthProblem> FindFailingRequests(const NodeReport& report) {
  const FailedRequests& failed = report.failed;
  if (failed.seconds < kMinFailingSeconds || failed.count < failed.answered / kRequestsPerFailure) return std::nullopt;
  const bool forwards = !report.leader_id.empty() && report.leader_id != report.id;
  return HealthProblem{
      .kind = "requests_failing",
      .node = report.id,
      .title = report.id + " keeps failing client requests",
      .evidence = absl::StrCat(report.id, " has failed ", failed.count, " of ", failed.answered,
                               " client requests within the last ", ReadableDuration(kFailureWindowMs),
                               ", most recently with status ", failed.last_status, "."),
      .action = absl::StrCat(
          "Send a write to ", report.id, " and read the error. Check the node's log and its load",
          forwards ? ", and whether it can reach the gRPC port of the leader, " + report.leader_id : "", "."),
      .docs = "docs/operations/monitor.md#failing-requests"};
}

bool IsNearLimit(const MemoryUse& memory) { return memory.limit > 0 && memory.bytes > memory.limit / 5 * 4; }

bool CanStoreEntries(const NodeReport& report, Duration election_timeout) {
  return !report.disk.full && !IsDiskStalled(report.disk, election_timeout) && !report.repairing && !report.lost_vote;
}

}  // namespace raftly
