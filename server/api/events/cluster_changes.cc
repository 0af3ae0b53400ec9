#include "server/api/events/cluster_changes.h"

#include <algorithm>

#include "base/json.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

// Returns how much a counter has increased. If it is lower than before, its node has restarted and counts from 0 again.
uint64_t Since(uint64_t before, uint64_t now) { return now >= before ? now - before : now; }

}  // namespace

std::vector<Event> ClusterChanges::Next(const ClusterView& view) {
  std::vector<Event> events;
  Nodes(view, events);
  Term(view, events);
  Leader(view, events);
  for (Event& event : events) event.timestamp_ms = view.timestamp_ms;
  if (std::exchange(first_, false)) events.clear();
  return events;
}

// Reports a change only when there is a new leader (docs/api.md), not when the leader is lost.
void ClusterChanges::Leader(const ClusterView& view, std::vector<Event>& events) {
  if (view.leader_id.empty() || view.leader_id == leader_) return;
  std::string data = Dump({{"from", leader_}, {"to", view.leader_id}});
  events.push_back({.type = "leader_change", .node = view.leader_id, .data = std::move(data)});
  leader_ = view.leader_id;
}

// Reports only increases of the term. The cluster's term can appear to drop when the node with the highest term becomes
// unreachable.
void ClusterChanges::Term(const ClusterView& view, std::vector<Event>& events) {
  if (view.term <= term_) return;
  events.push_back({.type = "term_change", .data = Dump({{"from", term_}, {"to", view.term}})});
  term_ = view.term;
}

void ClusterChanges::Nodes(const ClusterView& view, std::vector<Event>& events) {
  // Forget nodes that have left the cluster, so that a node that rejoins causes no false node_up or node_down event.
  std::erase_if(reachable_, [&](const auto& one) {
    return std::none_of(view.nodes.begin(), view.nodes.end(),
                        [&](const NodeSummary& row) { return row.id == one.first; });
  });
  for (const NodeSummary& row : view.nodes) {
    const auto [known, is_new] = reachable_.emplace(row.id, row.reachable);
    if (is_new || known->second == row.reachable) continue;
    known->second = row.reachable;
    events.push_back({.type = row.reachable ? "node_up" : "node_down", .node = row.id, .data = Dump({{"id", row.id}})});
  }
}

void LinkChanges::Add(const NodeId& node, const std::string& answer) {
  JsonDocument document(answer);
  const auto links = document.object().Get<std::vector<JsonObject>>("links");
  if (!document.ok()) return;
  const auto [seen, is_new] = seen_.try_emplace(node);
  for (const JsonObject& link : links) {
    const std::pair ends(link.Get<std::string>("from"), link.Get<std::string>("to"));
    const Counts now{link.Get<uint64_t>("appends"), link.Get<uint64_t>("votes"), link.Get<uint64_t>("losses")};
    if (!document.ok()) return;
    const Counts before = std::exchange(seen->second[ends], now);
    // Count each message once. Both ends of a link report the same appends and votes, so ignore the receiver's numbers.
    // A lost message is reported by only one end, so add the losses of both ends.
    const bool sender = ends.first == node;
    const Counts more{.appends = sender ? Since(before.appends, now.appends) : 0,
                      .votes = sender ? Since(before.votes, now.votes) : 0,
                      .losses = Since(before.losses, now.losses)};
    if (is_new || more.appends + more.votes + more.losses == 0) continue;
    Counts& since = since_[ends];
    since.appends += more.appends;
    since.votes += more.votes;
    since.losses += more.losses;
  }
}

std::string ToJson(const LinkChanges::Links& links) {
  const auto link_json = [](const auto& link) {
    const auto& [ends, counts] = link;
    return Json{{"from", ends.first},
                {"to", ends.second},
                {"appends", counts.appends},
                {"votes", counts.votes},
                {"losses", counts.losses}};
  };
  return Dump({{"links", JsonArray(links, link_json)}});
}

}  // namespace raftly
