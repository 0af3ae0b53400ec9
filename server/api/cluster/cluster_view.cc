#include "server/api/cluster/cluster_view.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

// Checks that `answer` came from `node`, and not from another node at its address. `name` is the JSON field that holds
// the responder's id. Returns an error message, or "" if the id matches.
std::string CheckResponder(JsonDocument& answer, std::string_view name, const NodeId& node) {
  const auto id = answer.object().Get<std::string>(name);
  if (!answer.ok()) return absl::StrCat("invalid response: ", answer.status().message());
  return id == node ? std::string() : absl::StrCat("\"", id, "\" responds at this node's address");
}

Json NodeSummaryJson(const NodeSummary& row) {
  Json json = {{"id", row.id},
               {"state", row.state},
               {"term", row.term},
               {"leader_id", row.leader_id},
               {"commit_index", row.commit_index},
               {"last_applied", row.last_applied},
               {"first_index", row.first_index},
               {"snapshot_index", row.snapshot_index},
               {"log_bytes", row.log_bytes}};
  AddSnapshotTransfers(json, row.snapshot_transfers);
  json["reachable"] = row.reachable;
  AddMemoryUse(json, row.memory);
  AddStateProblems(json, row.state_corrupt, row.state_differs_from);
  if (!row.error.empty()) json["error"] = row.error;
  return json;
}

}  // namespace

void AddMemoryUse(Json& json, const MemoryUse& memory) {
  if (memory.limit == 0) return;
  json["memory_bytes"] = memory.bytes;
  json["memory_limit_bytes"] = memory.limit;
}

void AddSnapshotTransfers(Json& json, const std::vector<SnapshotTransferStatus>& snapshot_transfers) {
  if (snapshot_transfers.empty()) return;
  json["snapshot_transfers"] = JsonArray(snapshot_transfers, [](const SnapshotTransferStatus& transfer) {
    return Json{{"to", transfer.to}, {"percent", transfer.percent}};
  });
}

void AddStateProblems(Json& json, bool corrupt, const std::vector<NodeId>& differs_from) {
  if (corrupt) json["state_corrupt"] = true;
  if (!differs_from.empty()) json["state_differs_from"] = differs_from;
}

HttpRequest StatusRequest() { return {.method = "GET", .target = "/status"}; }

NodeSummary ParseNodeSummary(const NodeId& node, const FanOut::Body& status) {
  NodeSummary row{.id = node};
  if (!status.ok()) {
    row.error = std::string(status.status().message());
    return row;
  }
  JsonDocument document(*status);
  row.error = CheckResponder(document, "id", node);
  if (!row.error.empty()) return row;
  const JsonObject object = document.object();
  const auto text = [&object](std::string_view name) { return object.Get<std::string>(name, ""); };
  const auto number = [&object](std::string_view name) { return object.Get<uint64_t>(name, 0); };
  row.state = text("state");
  row.term = number("term");
  row.leader_id = text("leader_id");
  row.commit_index = number("commit_index");
  row.last_applied = number("last_applied");
  row.first_index = number("first_index");
  row.snapshot_index = number("snapshot_index");
  row.log_bytes = number("log_bytes");
  row.memory = {.bytes = number("memory_bytes"), .limit = number("memory_limit_bytes")};
  row.error = text("error");
  row.state_corrupt = object.Get<bool>("state_corrupt", false);
  row.state_differs_from = object.Get<std::vector<std::string>>("state_differs_from", {});
  for (const JsonObject& one : object.Get<std::vector<JsonObject>>("snapshot_transfers", {})) {
    const int percent = one.Get<int>("percent", -1);
    if (percent >= 0 && percent <= 100)
      row.snapshot_transfers.push_back({one.Get<std::string>("to"), static_cast<uint32_t>(percent)});
  }
  row.reachable = true;
  return row;
}

ClusterView Summarize(std::vector<NodeSummary> nodes, int64_t timestamp_ms) {
  ClusterView view{.nodes = std::move(nodes), .leader_id = {}, .timestamp_ms = timestamp_ms};
  uint64_t leader_term = 0;
  for (const NodeSummary& row : view.nodes) {
    if (!row.reachable) continue;
    view.term = std::max(view.term, row.term);
    if (row.state != "Leader" || row.term < leader_term) continue;
    view.leader_id = row.id;
    leader_term = row.term;
  }
  return view;
}

ClusterView FetchClusterView(FanOut& fan_out) {
  std::vector<NodeSummary> rows;
  for (const auto& [node, body] : fan_out.Broadcast(StatusRequest())) rows.push_back(ParseNodeSummary(node, body));
  return Summarize(std::move(rows), WallClockMs());
}

std::string ToJson(const ClusterView& view) {
  return Dump({{"nodes", JsonArray(view.nodes, NodeSummaryJson)},
               {"leader_id", view.leader_id},
               {"term", view.term},
               {"timestamp", view.timestamp_ms}});
}

std::string MergeResponses(std::string_view name, const FanOut::Bodies& bodies, std::string_view blank) {
  std::vector<std::string> responses;
  for (const auto& [node, body] : bodies) {
    std::string error(body.status().message());
    if (body.ok()) {
      JsonDocument answer(*body);
      error = CheckResponder(answer, "node", node);
    }
    responses.push_back(
        error.empty() ? *body : JoinObjects(JoinObjects(Dump({{"node", node}}), blank), Dump({{"error", error}})));
  }
  return ObjectWith(name, "[" + absl::StrJoin(responses, ",") + "]");
}

std::string MergeRules(const FanOut::Bodies& bodies) { return MergeResponses("peers", bodies, R"({"rules":[]})"); }

std::string MergeLogs(const FanOut::Bodies& bodies) {
  return MergeResponses("nodes", bodies, R"({"last_index":0,"commit_index":0,"last_applied":0,"entries":[]})");
}

std::string MergeTimings(const FanOut::Bodies& bodies) {
  return MergeResponses("nodes", bodies, R"({"election_timeout_ms":0,"heartbeat_ms":0})");
}

}  // namespace raftly
