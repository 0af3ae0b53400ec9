#include "server/api/health/local_problems.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "server/api/health/assessment.h"
#include "server/api/readable.h"

namespace raftly {
namespace {

using Finding = std::optional<HealthProblem>;

// A disk is nearly full if its free space is below both a tenth of its size and this many bytes plus two snapshots.
constexpr uint64_t kAmpleDiskBytes = uint64_t{4} << 30;
constexpr int64_t kSnapshotOverdueMs = int64_t{60} * 60 * 1000;
constexpr int64_t kCertificateNoticeMs = int64_t{30} * 24 * 60 * 60 * 1000;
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
  const bool keys_fill_disk = report.memory.bytes >= disk.size_bytes / 20;
  return HealthProblem{.kind = disk.full ? "disk_full" : "disk_nearly_full",
                       .severity = disk.full ? Severity::kCritical : Severity::kWarning,
                       .title = absl::StrCat("the disk of ", report.id, condition),
                       .evidence = absl::StrCat(report.id, " has ", ReadableSize(disk.free_bytes), " of ",
                                                ReadableSize(disk.size_bytes), " free", consequence),
                       .action = absl::StrCat("Free space on the disk of the data directory, or enlarge the disk.",
                                              keys_fill_disk ? " Deleting keys also frees space." : ""),
                       .docs = "docs/operations/disks.md#a-full-disk"};
}

Finding CheckDiskSpeed(const NodeReport& report, Duration election_timeout, int64_t now_ms) {
  const DiskReport& disk = report.disk;
  const bool stalled = IsDiskStalled(disk, election_timeout);
  if (!stalled && disk.mean_sync_ms < InMs(election_timeout / 2)) return std::nullopt;
  return HealthProblem{
      .kind = "disk_slow",
      .since_ms = now_ms - disk.stalled_ms,
      .title = absl::StrCat("the disk of ", report.id, stalled ? " is stalled" : " is slow"),
      .evidence = stalled ? absl::StrCat("The disk of ", report.id, " has completed no write for ",
                                         ReadableDuration(disk.stalled_ms), ".")
                          : absl::StrCat(report.id, " needs ", disk.mean_sync_ms, " ms on average to sync its log."),
      .action = "Check the disk with `dmesg` and `smartctl`, and look for other programs that write to it.",
      .docs = "docs/operations/disks.md#a-slow-disk"};
}

Finding CheckMemory(const NodeReport& report) {
  const MemoryUse& memory = report.memory;
  if (memory.limit == 0 || memory.bytes <= memory.limit / 5 * 4) return std::nullopt;
  return HealthProblem{
      .kind = "memory_nearly_full",
      .title = absl::StrCat(report.id, " is close to its memory limit"),
      .evidence = absl::StrCat("The data of ", report.id, " needs ", ReadableSize(memory.bytes), " of the permitted ",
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

// Of the certificates that expire soon, reports the first to expire. A short-lived certificate counts only in the last
// fifth of its lifetime, because tools renew certificates after about two thirds of it.
Finding CheckCertificates(const NodeReport& report) {
  const CertificateReport* first = nullptr;
  for (const CertificateReport& one : report.certificates) {
    if (one.expires_in_ms >= std::min(kCertificateNoticeMs, one.lifetime_ms / 5)) continue;
    if (first == nullptr || one.expires_in_ms < first->expires_in_ms) first = &one;
  }
  if (first == nullptr) return std::nullopt;
  const bool expired = first->expires_in_ms <= 0;
  return HealthProblem{
      .kind = "certificate_expires",
      .severity = expired ? Severity::kCritical : Severity::kWarning,
      .title = absl::StrCat("a certificate of ", report.id, expired ? " has expired" : " expires soon"),
      .evidence = absl::StrCat("The certificate in `-", first->flag, "` of ", report.id,
                               expired ? " expired " + ReadableDuration(-first->expires_in_ms) + " ago"
                                       : " expires in " + ReadableDuration(first->expires_in_ms),
                               ". New connections fail with an expired certificate."),
      .action = "Replace the file. The node loads the new certificate without a restart.",
      .docs = "docs/security.md#certificates"};
}

Finding CheckState(const NodeReport& report) {
  if (!report.state_corrupt) return std::nullopt;
  return HealthProblem{
      .kind = "state_corrupt",
      .severity = Severity::kCritical,
      .title = absl::StrCat("the data of ", report.id, " is corrupt"),
      .evidence = report.id + " has found corrupt data. It may have served wrong values, and now rejects reads.",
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
      .evidence = report.id + " runs on an old or damaged data directory, so it may have forgotten earlier votes.",
      .action = "Start all other nodes. The leader then admits the node again automatically.",
      .docs = "docs/operations/copies.md"};
}

}  // namespace

std::vector<HealthProblem> FindLocalProblems(const NodeReport& report, Duration election_timeout, int64_t now_ms) {
  std::vector<HealthProblem> problems;
  for (Finding finding :
       {CheckDiskSpace(report), CheckDiskSpeed(report, election_timeout, now_ms), CheckMemory(report),
        CheckSnapshots(report, now_ms), CheckCertificates(report), CheckState(report), CheckVotingRight(report)}) {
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

bool CanStoreEntries(const NodeReport& report, Duration election_timeout) {
  return !report.disk.full && !IsDiskStalled(report.disk, election_timeout) && !report.repairing && !report.lost_vote;
}

}  // namespace raftly
