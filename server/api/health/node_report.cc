#include "server/api/health/node_report.h"

#include <utility>

#include "base/json.h"
#include "base/json_fields.h"

namespace raftly {
namespace {

std::string PeerReportJson(const std::pair<const NodeId, PeerReport>& entry) {
  const auto& [id, peer] = entry;
  return JsonFields()
      .Text("id", id)
      .Number("match_index", peer.match_index)
      .Bool("responding", peer.responding)
      .Number("silent_ms", peer.silent_ms)
      .Bool("lagging", peer.lagging)
      .Bool("state_differs", peer.state_differs)
      .Number("memory_limit_bytes", peer.memory_limit)
      .Text("grpc", peer.grpc)
      .Text("http", peer.http)
      .Close();
}

std::string CertificateJson(const CertificateReport& certificate) {
  return JsonFields()
      .Text("flag", certificate.flag)
      .Number("lifetime_ms", certificate.lifetime_ms)
      .Number("expires_in_ms", certificate.expires_in_ms)
      .Text("authority", certificate.authority)
      .Bool("untrusted", certificate.untrusted)
      .Close();
}

// Reads a duration in milliseconds. The range is limited, so that adding the duration to a timestamp cannot overflow.
int64_t ReadMs(const JsonObject& object, std::string_view name) {
  constexpr int64_t kLimit = int64_t{1} << 52;
  return object.GetInRange<int64_t>(name, -kLimit, kLimit);
}

}  // namespace

std::string ToJson(const NodeReport& report) {
  return JsonFields()
      .Text("node", report.id)
      .Text("version", report.version)
      .Number("term", report.term)
      .Text("leader_id", report.leader_id)
      .Number("leaderless_ms", report.leaderless_ms)
      .Number("terms_last_minute", report.terms_last_minute)
      .Number("commit_index", report.commit_index)
      .Bool("lost_vote", report.lost_vote)
      .Bool("removed", report.removed)
      .Bool("repairing", report.repairing)
      .Bool("state_corrupt", report.state_corrupt)
      .Text("peer_error", report.peer_error)
      .Bool("disk_full", report.disk.full)
      .Number("disk_free_bytes", report.disk.free_bytes)
      .Number("disk_size_bytes", report.disk.size_bytes)
      .Number("disk_stalled_ms", report.disk.stalled_ms)
      .Number("mean_sync_ms", report.disk.mean_sync_ms)
      .Number("memory_bytes", report.memory.bytes)
      .Number("memory_limit_bytes", report.memory.limit)
      .Number("snapshot_due_ms", report.snapshot.due_ms)
      .Text("snapshot_error", report.snapshot.error)
      .List("certificates", report.certificates, CertificateJson)
      .Texts("faults", report.faults.descriptions)
      .Number("faults_end_in_ms", report.faults.end_in_ms)
      .Number("requests_last_minute", report.clients.requests_last_minute)
      .Number("watchers", report.clients.watchers)
      .Number("leases", report.clients.leases)
      .Number("failed_requests", report.failed.count)
      .Number("answered_requests", report.failed.answered)
      .Number("failing_seconds", report.failed.seconds)
      .Number("last_failure_status", report.failed.last_status)
      .Number("leader_unreachable_ms", report.leader_unreachable_ms)
      .Number("disk_free_inodes", report.disk.free_inodes)
      .Number("disk_inodes", report.disk.inodes)
      .Bool("memory_rejects_writes", report.memory_rejects_writes)
      .Text("storage_error", report.files.storage_error)
      .Text("file_damage", report.files.damage)
      .Bool("file_damage_repaired", report.files.damage_repaired)
      .Text("settings_error", report.files.settings_error)
      .Number("open_descriptors", report.process.open_descriptors)
      .Number("descriptor_limit", report.process.descriptor_limit)
      .Number("resident_memory_bytes", report.process.resident_bytes)
      .Number("usable_memory_bytes", report.process.usable_bytes)
      .Bool("lost_directory", report.lost_directory)
      .Bool("second_cluster", report.second_cluster)
      .Text("grpc", report.grpc)
      .List("peers", report.peers, PeerReportJson)
      .Close();
}

absl::StatusOr<NodeReport> ParseNodeReport(const std::string& json) {
  JsonDocument document(json);
  const JsonObject object = document.object();
  const auto text = [&](std::string_view name) { return object.Get<std::string>(name); };
  const auto number = [&](std::string_view name) { return object.Get<uint64_t>(name); };
  NodeReport report{.id = text("node"),
                    .version = text("version"),
                    .term = number("term"),
                    .leader_id = text("leader_id"),
                    .leaderless_ms = ReadMs(object, "leaderless_ms"),
                    .terms_last_minute = number("terms_last_minute"),
                    .commit_index = number("commit_index"),
                    .lost_vote = object.Get<bool>("lost_vote"),
                    .removed = object.Get<bool>("removed"),
                    .repairing = object.Get<bool>("repairing"),
                    .state_corrupt = object.Get<bool>("state_corrupt"),
                    .peer_error = text("peer_error"),
                    .disk = {.full = object.Get<bool>("disk_full"),
                             .free_bytes = number("disk_free_bytes"),
                             .size_bytes = number("disk_size_bytes"),
                             .stalled_ms = ReadMs(object, "disk_stalled_ms"),
                             .mean_sync_ms = ReadMs(object, "mean_sync_ms"),
                             .free_inodes = number("disk_free_inodes"),
                             .inodes = number("disk_inodes")},
                    .memory = {.bytes = number("memory_bytes"), .limit = number("memory_limit_bytes")},
                    .snapshot = {.due_ms = ReadMs(object, "snapshot_due_ms"), .error = text("snapshot_error")},
                    .faults = {object.Get<std::vector<std::string>>("faults"), ReadMs(object, "faults_end_in_ms")},
                    .clients = {number("requests_last_minute"), number("watchers"), number("leases")},
                    .failed = {number("failed_requests"), number("answered_requests"), number("failing_seconds"),
                               number("last_failure_status")},
                    .leader_unreachable_ms = ReadMs(object, "leader_unreachable_ms"),
                    .memory_rejects_writes = object.Get<bool>("memory_rejects_writes"),
                    .files = {text("storage_error"), text("file_damage"), object.Get<bool>("file_damage_repaired"),
                              text("settings_error")},
                    .process = {number("open_descriptors"), number("descriptor_limit"), number("resident_memory_bytes"),
                                number("usable_memory_bytes")},
                    .lost_directory = object.Get<bool>("lost_directory"),
                    .second_cluster = object.Get<bool>("second_cluster"),
                    .grpc = text("grpc")};
  for (const JsonObject& one : object.Get<std::vector<JsonObject>>("certificates")) {
    report.certificates.push_back({one.Get<std::string>("flag"), ReadMs(one, "lifetime_ms"),
                                   ReadMs(one, "expires_in_ms"), one.Get<std::string>("authority"),
                                   one.Get<bool>("untrusted")});
  }
  for (const JsonObject& one : object.Get<std::vector<JsonObject>>("peers")) {
    report.peers[one.Get<std::string>("id")] = {.match_index = one.Get<uint64_t>("match_index"),
                                                .responding = one.Get<bool>("responding"),
                                                .silent_ms = ReadMs(one, "silent_ms"),
                                                .lagging = one.Get<bool>("lagging"),
                                                .state_differs = one.Get<bool>("state_differs"),
                                                .memory_limit = one.Get<uint64_t>("memory_limit_bytes"),
                                                .grpc = one.Get<std::string>("grpc"),
                                                .http = one.Get<std::string>("http")};
  }
  if (!document.ok()) return document.status();
  return report;
}

}  // namespace raftly
