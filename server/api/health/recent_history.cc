#include "server/api/health/recent_history.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "base/clock.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "base/readable.h"

namespace raftly {
namespace {

// Events from different nodes are the same event only if their timestamps differ by at most this many milliseconds.
constexpr int64_t kSameEventWithinMs = 3'000;

struct MergedEvent {
  HistoryEvent event;
  std::set<NodeId> reported_by;
};

struct NodeSamples {
  NodeId node;
  std::vector<HistorySample> samples = {};
  std::string error = {};
};

template <class Item>
void PushBounded(std::deque<std::pair<Time, Item>>& items, Time now, Item item, size_t limit) {
  items.emplace_back(now, std::move(item));
  while (items.size() > limit || now - items.front().first > RecentHistory::kWindow) items.pop_front();
}

template <class Item>
std::vector<Item> NewerThan(const std::deque<std::pair<Time, Item>>& items, Time now, int64_t since_ms) {
  std::vector<Item> found;
  for (const auto& [added, item] : items) {
    if (now - added <= RecentHistory::kWindow && item.timestamp_ms > since_ms) found.push_back(item);
  }
  return found;
}

Json EventFields(const HistoryEvent& event) {
  Json json = {{"timestamp", event.timestamp_ms},      {"type", event.type}, {"node_id", event.node},
               {"severity", ToString(event.severity)}, {"kind", event.kind}, {"text", event.text}};
  if (event.since_ms != 0) json["since"] = event.since_ms;
  if (event.term != 0) json["term"] = event.term;
  return json;
}

Json SampleJson(const HistorySample& sample) {
  const auto rounded = [](double value) { return JsonNumber(std::round(value * 100) / 100); };
  return {{"timestamp", sample.timestamp_ms},
          {"term", sample.term},
          {"commit_index", sample.commit_index},
          {"lag", sample.lag},
          {"reads_per_s", rounded(sample.reads_per_s)},
          {"writes_per_s", rounded(sample.writes_per_s)},
          {"errors_per_s", rounded(sample.errors_per_s)},
          {"write_ms", rounded(sample.write_ms)},
          {"sync_ms", rounded(sample.sync_ms)}};
}

HistoryEvent ReadHistoryEvent(const JsonObject& object) {
  HistoryEvent event{.type = object.Get<std::string>("type"),
                     .node = object.Get<std::string>("node_id"),
                     .text = object.Get<std::string>("text"),
                     .kind = object.Get<std::string>("kind"),
                     .timestamp_ms = object.GetInRange<int64_t>("timestamp", 0, INT64_MAX),
                     .since_ms = object.GetInRange<int64_t>("since", 0, INT64_MAX, 0),
                     .term = object.GetInRange<uint64_t>("term", 0, UINT64_MAX, 0)};
  for (const Severity severity : {Severity::kWarning, Severity::kCritical}) {
    if (object.Get<std::string>("severity") == ToString(severity)) event.severity = severity;
  }
  return event;
}

HistorySample ReadSample(const JsonObject& object) {
  const auto measured = [&](std::string_view name) { return object.GetInRange<double>(name, 0, 1e15); };
  return {.timestamp_ms = object.Get<int64_t>("timestamp"),
          .term = object.Get<uint64_t>("term"),
          .commit_index = object.Get<uint64_t>("commit_index"),
          .lag = object.Get<uint64_t>("lag"),
          .reads_per_s = measured("reads_per_s"),
          .writes_per_s = measured("writes_per_s"),
          .errors_per_s = measured("errors_per_s"),
          .write_ms = measured("write_ms"),
          .sync_ms = measured("sync_ms")};
}

// Parses one node's response to GET /api/history. Returns the node's samples, and appends its events to `events`.
NodeSamples ReadHistory(const NodeId& node, const FanOut::Body& body, std::vector<MergedEvent>& events) {
  if (!body.ok()) return {.node = node, .error = std::string(body.status().message())};
  JsonDocument document(*body);
  const JsonObject object = document.object();
  if (object.Get<std::string>("node") != node) object.Fail("node", "names another node");
  NodeSamples row{.node = node};
  std::vector<MergedEvent> own;
  for (const JsonObject& one : object.Get<std::vector<JsonObject>>("samples")) row.samples.push_back(ReadSample(one));
  for (const JsonObject& one : object.Get<std::vector<JsonObject>>("events"))
    own.push_back({ReadHistoryEvent(one), {node}});
  if (!document.ok()) return {.node = node, .error = absl::StrCat("invalid response: ", document.status().message())};
  events.insert(events.end(), own.begin(), own.end());
  return row;
}

// Events about a problem are compared without their text, because each node may describe the problem differently.
bool IsSameEvent(const HistoryEvent& a, const HistoryEvent& b) {
  return a.type == b.type && a.node == b.node && a.kind == b.kind && (!a.kind.empty() || a.text == b.text);
}

std::vector<MergedEvent> WithoutDuplicates(std::vector<MergedEvent> events) {
  std::stable_sort(events.begin(), events.end(),
                   [](const auto& a, const auto& b) { return a.event.timestamp_ms < b.event.timestamp_ms; });
  std::vector<MergedEvent> merged;
  std::map<std::tuple<std::string, NodeId, uint64_t>, size_t> elections;  // positions in `merged`
  for (MergedEvent& next : events) {
    const NodeId& reporter = *next.reported_by.begin();
    // A node that was cut off learns of an election much later. The term shows that it is the same election.
    if (next.event.term != 0) {
      const auto [first, is_new] =
          elections.try_emplace({next.event.type, next.event.node, next.event.term}, merged.size());
      if (is_new) merged.push_back({std::move(next.event), {}});
      merged[first->second].reported_by.insert(reporter);
      continue;
    }
    const auto recent = std::partition_point(merged.begin(), merged.end(), [&](const MergedEvent& old) {
      return next.event.timestamp_ms - old.event.timestamp_ms > kSameEventWithinMs;
    });
    const auto same = std::find_if(recent, merged.end(), [&](const MergedEvent& old) {
      return IsSameEvent(old.event, next.event) && !old.reported_by.contains(reporter);
    });
    if (same == merged.end()) {
      merged.push_back(std::move(next));
    } else {
      same->reported_by.insert(reporter);
    }
  }
  return merged;
}

}  // namespace

void RecentHistory::Add(Time now, HistoryEvent event) {
  if (event.timestamp_ms == 0) event.timestamp_ms = WallClockMs();
  event.text = Abbreviated(event.text, kMaxTextBytes);
  MutexLock lock(mutex_);
  PushBounded(events_, now, std::move(event), kMaxEvents);
}

void RecentHistory::Add(Time now, const HistorySample& sample) {
  MutexLock lock(mutex_);
  PushBounded(samples_, now, sample, kWindow / kSampleInterval);
}

std::string RecentHistory::ToJson(Time now, int64_t since_ms) const {
  std::vector<HistoryEvent> events;
  std::vector<HistorySample> samples;
  {
    // The Raft node's event loop needs this lock to add an event, so the JSON is built after releasing the lock.
    MutexLock lock(mutex_);
    events = NewerThan(events_, now, since_ms);
    samples = NewerThan(samples_, now, since_ms);
  }
  return Dump(
      {{"node", self_}, {"events", JsonArray(events, EventFields)}, {"samples", JsonArray(samples, SampleJson)}});
}

std::string MergeHistories(const FanOut::Bodies& bodies, int64_t now_ms) {
  std::vector<MergedEvent> events;
  std::vector<NodeSamples> nodes;
  for (const auto& [node, body] : bodies) nodes.push_back(ReadHistory(node, body, events));
  const auto event_json = [](const MergedEvent& one) {
    Json json = EventFields(one.event);
    json["reported_by"] = one.reported_by;
    return json;
  };
  const auto node_json = [](const NodeSamples& row) {
    Json fields = {{"node", row.node}, {"samples", JsonArray(row.samples, SampleJson)}};
    if (!row.error.empty()) fields["error"] = row.error;
    return fields;
  };
  return Dump({{"timestamp", now_ms},
               {"window_ms", RecentHistory::kWindow.count()},
               {"sample_interval_ms", RecentHistory::kSampleInterval.count()},
               {"events", JsonArray(WithoutDuplicates(std::move(events)), event_json)},
               {"nodes", JsonArray(nodes, node_json)}});
}

}  // namespace raftly
