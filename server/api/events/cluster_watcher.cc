#include "server/api/events/cluster_watcher.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "server/api/cluster/cluster_view.h"
#include "server/api/cluster/leader_proxy.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// How long one poll of the nodes waits for responses. A healthy node needs only a few milliseconds. A response that
// arrives too late is kept for the next poll.
constexpr milliseconds kPollTimeout{60};
// Topic::kHealth is absent from this list, because the HealthMonitor publishes that topic.
constexpr std::array<Topic, 6> kPolledTopics = {Topic::kStatus, Topic::kChaos,   Topic::kLog,
                                                Topic::kLinks,  Topic::kMembers, Topic::kCommands};

size_t IndexOf(Topic topic) { return static_cast<size_t>(topic); }

HttpRequest Get(const std::string& target) { return {.method = "GET", .target = target}; }

// Builds a request for a node's own member list. kForwardedHeader marks the request as already forwarded, so the node
// answers it instead of passing it to the leader.
HttpRequest MembersRequest(const NodeId& self) {
  return {.method = "GET", .target = "/api/cluster/members", .headers = {{kForwardedHeader, self}}};
}

// Collects the given field, such as &NodeResponses::log, of every node. Returns nullopt if it is unset for any node.
template <class SeenT, class MemberT>
std::optional<FanOut::Bodies> Gather(const std::map<NodeId, SeenT>& responses, MemberT member) {
  FanOut::Bodies bodies;
  for (const auto& [node, one] : responses) {
    const std::optional<FanOut::Body>& body = one.*member;
    if (!body) return std::nullopt;
    bodies.emplace(node, *body);
  }
  return bodies;
}

}  // namespace

ClusterWatcher::ClusterWatcher(FanOut& fan_out, EventLog& events) : fan_out_(fan_out), events_(events) {
  for (const NodeId& node : fan_out.nodes()) responses_.try_emplace(node);
}

ClusterWatcher::~ClusterWatcher() { Stop(); }

void ClusterWatcher::Start() {
  thread_ = std::thread([this] { Run(); });
}

void ClusterWatcher::Stop() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
    changed_.NotifyAll();
  }
  if (thread_.joinable()) thread_.join();
  // Wait for the requests in progress, because they use this object. They end after their timeout at the latest.
  MutexLock lock(mutex_);
  const auto request_in_flight = [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return std::any_of(responses_.begin(), responses_.end(),
                       [](const auto& one) { return one.second.request_in_flight; });
  };
  while (request_in_flight()) changed_.Wait(mutex_);
}

std::unique_ptr<ClusterWatcher::TopicSubscription> ClusterWatcher::Watch(Topics topics) {
  topics.Add(Topic::kStatus);
  MutexLock lock(mutex_);
  for (const Topic topic : kPolledTopics) subscriber_counts_[IndexOf(topic)] += topics.Has(topic) ? 1 : 0;
  changed_.NotifyAll();
  return std::make_unique<TopicSubscription>(*this, topics);
}

void ClusterWatcher::Unwatch(Topics topics) {
  MutexLock lock(mutex_);
  for (const Topic topic : kPolledTopics) subscriber_counts_[IndexOf(topic)] -= topics.Has(topic) ? 1 : 0;
  last_left_ = steady_clock::now();
}

size_t ClusterWatcher::streams() const {
  MutexLock lock(mutex_);
  return subscriber_counts_[IndexOf(Topic::kStatus)];
}

void ClusterWatcher::Run() {
  while (WaitForSubscribers()) {
    const TimePoint now = steady_clock::now();
    const bool details = now >= details_due_;
    if (details) details_due_ = now + kDetailsEvery;
    const Topics topics = SubscribedTopics();
    const Topics frequent =
        topics.Has(Topic::kChaos) ? Topics({Topic::kStatus, Topic::kChaos}) : Topics({Topic::kStatus});
    PollNodes(details ? topics : frequent);
    const std::map<NodeId, NodeResponses> responses = CopyResponses();
    // The faults come first, so that no client sees an election before its cause.
    PublishTopic(topics, Topic::kChaos, "chaos", Gather(responses, &NodeResponses::rules), MergeRules);
    PublishStatus(now, responses);
    if (details) PublishDetails(topics, responses);
    MutexLock lock(mutex_);
    while (!stopping_ && changed_.WaitUntil(mutex_, now + kTick)) {
    }
  }
}

Topics ClusterWatcher::SubscribedTopics() const {
  Topics topics;
  MutexLock lock(mutex_);
  for (const Topic topic : kPolledTopics) {
    if (subscriber_counts_[IndexOf(topic)] > 0) topics.Add(topic);
  }
  return topics;
}

bool ClusterWatcher::WaitForSubscribers() {
  MutexLock lock(mutex_);
  const auto idle = [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return subscriber_counts_[IndexOf(Topic::kStatus)] == 0 && steady_clock::now() >= last_left_ + kLinger;
  };
  if (idle()) {
    // Polling pauses while nobody is subscribed. Discard the cached responses, because they will become outdated.
    ForgetAll();
    for (auto& [node, responses] : responses_) responses = {.request_in_flight = responses.request_in_flight};
  }
  while (!stopping_ && idle()) changed_.Wait(mutex_);
  return !stopping_;
}

void ClusterWatcher::ForgetAll() {
  for (const Topic topic : kPolledTopics) events_.RemoveState(topic);
  published_.clear();
  changes_.Reset();
  link_changes_.Reset();
}

void ClusterWatcher::PollNodes(Topics topics) {
  const std::vector<NodeId> nodes = fan_out_.nodes();
  {
    MutexLock lock(mutex_);
    std::erase_if(responses_, [&](const auto& one) {
      return !one.second.request_in_flight && !std::binary_search(nodes.begin(), nodes.end(), one.first);
    });
  }
  for (const NodeId& node : nodes) {
    {
      MutexLock lock(mutex_);
      if (std::exchange(responses_[node].request_in_flight, true)) continue;
    }
    if (node == fan_out_.self()) {
      AskNode(node, topics);
    } else if (!fan_out_.Submit(node, [this, node, topics] { AskNode(node, topics); })) {
      MutexLock lock(mutex_);
      responses_[node].request_in_flight = false;
    }
  }
  const TimePoint deadline = steady_clock::now() + kPollTimeout;
  MutexLock lock(mutex_);
  for (const auto& [node, responses] : responses_) {
    while (responses.request_in_flight && !stopping_ && changed_.WaitUntil(mutex_, deadline)) {
    }
  }
}

void ClusterWatcher::AskNode(const NodeId& node, Topics topics) {
  const FanOut::Body status = fan_out_.SendTo(node, StatusRequest());
  // If the node's status request failed, skip the other requests to it and report the same error for each.
  const auto ask = [&](Topic topic, const HttpRequest& request) -> std::optional<FanOut::Body> {
    if (!topics.Has(topic)) return std::nullopt;
    return status.ok() ? fan_out_.SendTo(node, request) : status;
  };
  std::optional<FanOut::Body> rules = ask(Topic::kChaos, Get("/api/chaos/rules"));
  std::optional<FanOut::Body> log = ask(Topic::kLog, Get("/api/log"));
  std::optional<FanOut::Body> commands = ask(Topic::kCommands, Get("/api/log?clock=false"));
  std::optional<FanOut::Body> links = ask(Topic::kLinks, Get("/api/links"));
  std::optional<FanOut::Body> members = ask(Topic::kMembers, MembersRequest(fan_out_.self()));
  MutexLock lock(mutex_);
  NodeResponses& responses = responses_[node];
  responses.request_in_flight = false;
  responses.status = status;
  if (rules) responses.rules = std::move(rules);
  if (log) responses.log = std::move(log);
  if (commands) responses.commands = std::move(commands);
  if (links) responses.links = std::move(links);
  if (members) responses.members = std::move(members);
  changed_.NotifyAll();
}

std::map<NodeId, ClusterWatcher::NodeResponses> ClusterWatcher::CopyResponses() const {
  MutexLock lock(mutex_);
  return responses_;
}

void ClusterWatcher::PublishStatus(TimePoint now, const std::map<NodeId, NodeResponses>& responses) {
  const auto statuses = Gather(responses, &NodeResponses::status);
  if (!statuses) return;
  std::vector<NodeSummary> rows;
  for (const auto& [node, body] : *statuses) rows.push_back(ParseNodeSummary(node, body));
  const ClusterView view = Summarize(std::move(rows), WallClockMs());
  leader_ = view.leader_id;
  for (const Event& change : changes_.Next(view)) events_.AddChange(change);
  const auto role = [](const NodeSummary& node) { return std::tie(node.id, node.state, node.term); };
  const bool same_roles = std::ranges::equal(std::exchange(nodes_, view.nodes), view.nodes, {}, role, role);
  if (same_roles && now < status_due_) return;
  if (now >= status_due_) status_due_ = std::max(status_due_ + kStatusEvery, now + kStatusEvery - kTick);
  events_.SetLatestState(Topic::kStatus,
                         {.type = "status", .timestamp_ms = view.timestamp_ms, .node = {}, .data = ToJson(view)});
}

void ClusterWatcher::PublishTopic(Topics subscribed, Topic topic, std::string_view type,
                                  const std::optional<FanOut::Bodies>& bodies,
                                  absl::FunctionRef<std::string(const FanOut::Bodies&)> merge) {
  if (!subscribed.Has(topic)) {
    published_.erase(topic);
    events_.RemoveState(topic);
  } else if (bodies) {
    PublishIfChanged(topic, type, merge(*bodies));
  }
}

void ClusterWatcher::PublishDetails(Topics topics, const std::map<NodeId, NodeResponses>& responses) {
  PublishTopic(topics, Topic::kLog, "log", Gather(responses, &NodeResponses::log), MergeLogs);
  PublishTopic(topics, Topic::kCommands, "commands", Gather(responses, &NodeResponses::commands), MergeLogs);
  PublishTopic(topics, Topic::kMembers, "members", Gather(responses, &NodeResponses::members),
               [this](const FanOut::Bodies& bodies) { return ChooseMembers(bodies); });
  if (topics.Has(Topic::kLinks)) {
    PublishLinks(responses);
  } else {
    link_changes_.Reset();
  }
}

std::string ClusterWatcher::ChooseMembers(const FanOut::Bodies& bodies) const {
  for (const NodeId& node : {leader_, fan_out_.self()}) {
    const auto body = bodies.find(node);
    if (body != bodies.end() && body->second.ok()) return *body->second;
  }
  return {};
}

void ClusterWatcher::PublishLinks(const std::map<NodeId, NodeResponses>& responses) {
  for (const auto& [node, one] : responses) {
    if (one.links && one.links->ok()) link_changes_.Add(node, **one.links);
  }
  const LinkChanges::Links links = link_changes_.Take();
  if (links.empty()) return;
  events_.AddLinks({.type = "links", .timestamp_ms = WallClockMs(), .node = {}, .data = ToJson(links)});
}

void ClusterWatcher::PublishIfChanged(Topic topic, std::string_view type, std::string json) {
  std::string& before = published_[topic];
  if (json.empty() || before == json) return;
  before = json;
  events_.SetLatestState(topic, {.type = type, .timestamp_ms = WallClockMs(), .node = {}, .data = std::move(json)});
}

}  // namespace raftly
