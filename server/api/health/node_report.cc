#include "server/api/health/node_report.h"

#include <utility>

#include "base/json.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

Json PeerReportJson(const std::pair<const NodeId, PeerReport>& entry) {
  const auto& [id, peer] = entry;
  return {{"id", id},
          {"match_index", peer.match_index},
          {"responding", peer.responding},
          {"silent_ms", peer.silent_ms},
          {"lagging", peer.lagging},
          {"state_differs", peer.state_differs},
          {"memory_limit_bytes", peer.memory_limit},
          {"grpc", peer.grpc},
          {"http", peer.http}};
}

Json CertificateJson(const CertificateReport& certificate) {
  return {{"flag", certificate.flag},
          {"lifetime_ms", certificate.lifetime_ms},
          {"expires_in_ms", certificate.expires_in_ms},
          {"authority", certificate.authority},
          {"untrusted", certificate.untrusted}};
}

// Reads a duration in milliseconds. The range is limited, so that adding the duration to a timestamp cannot overflow.
int64_t ReadMs(const JsonObject& object, std::string_view name) {
  constexpr int64_t kLimit = int64_t{1} << 52;
  return object.GetInRange<int64_t>(name, -kLimit, kLimit);
}

}  // namespace

std::string ToJson(const NodeReport& report) {
  return Dump({{"node", report.id},
               {"version", report.version},
               {"term", report.term},
               {"leader_id", report.leader_id},
               {"leaderless_ms", report.leaderless_ms},
               {"terms_last_minute", report.terms_last_minute},
               {"commit_index", report.commit_index},
               {"lost_vote", report.lost_vote},
               {"removed", report.removed},
               {"repairing", report.repairing},
               {"state_corrupt", report.state_corrupt},
               {"peer_error", report.peer_error},
               {"disk_full", report.disk.full},
               {"disk_free_bytes", report.disk.free_bytes},
               {"disk_size_bytes", report.disk.size_bytes},
               {"disk_stalled_ms", report.disk.stalled_ms},
               {"mean_sync_ms", report.disk.mean_sync_ms},
               {"memory_bytes", report.memory.bytes},
               {"memory_limit_bytes", report.memory.limit},
               {"snapshot_due_ms", report.snapshot.due_ms},
               {"snapshot_error", report.snapshot.error},
               {"certificates", JsonArray(report.certificates, CertificateJson)},
               {"faults", report.faults.descriptions},
               {"faults_end_in_ms", report.faults.end_in_ms},
               {"requests_last_minute", report.clients.requests_last_minute},
               {"watchers", report.clients.watchers},
               {"leases", report.clients.leases},
               {"most_leases_of_one_owner", report.clients.most_leases_of_one_owner},
               {"failed_requests", report.failed.count},
               {"answered_requests", report.failed.answered},
               {"failing_seconds", report.failed.seconds},
               {"last_failure_status", report.failed.last_status},
               {"leader_unreachable_ms", report.leader_unreachable_ms},
               {"disk_free_inodes", report.disk.free_inodes},
               {"disk_inodes", report.disk.inodes},
               {"memory_rejects_writes", report.memory_rejects_writes},
               {"storage_error", report.files.storage_error},
               {"file_damage", report.files.damage},
               {"file_damage_repaired", report.files.damage_repaired},
               {"settings_error", report.files.settings_error},
               {"open_descriptors", report.process.open_descriptors},
               {"descriptor_limit", report.process.descriptor_limit},
               {"resident_memory_bytes", report.process.resident_bytes},
               {"usable_memory_bytes", report.process.usable_bytes},
               {"lost_directory", report.lost_directory},
               {"bootstrap_blocked_by", report.bootstrap_blocked_by},
               {"second_cluster", report.second_cluster},
               {"grpc", report.grpc},
               {"peers", JsonArray(report.peers, PeerReportJson)}});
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
                    .clients = {number("requests_last_minute"), number("watchers"), number("leases"),
                                number("most_leases_of_one_owner")},
                    .failed = {number("failed_requests"), number("answered_requests"), number("failing_seconds"),
                               number("last_failure_status")},
                    .leader_unreachable_ms = ReadMs(object, "leader_unreachable_ms"),
                    .memory_rejects_writes = object.Get<bool>("memory_rejects_writes"),
                    .files = {text("storage_error"), text("file_damage"), object.Get<bool>("file_damage_repaired"),
                              text("settings_error")},
                    .process = {number("open_descriptors"), number("descriptor_limit"), number("resident_memory_bytes"),
                                number("usable_memory_bytes")},
                    .lost_directory = object.Get<bool>("lost_directory"),
                    .bootstrap_blocked_by = object.Get<std::vector<std::string>>("bootstrap_blocked_by", {}),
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
