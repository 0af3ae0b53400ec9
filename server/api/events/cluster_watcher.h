// Polls the nodes while clients are connected to /api/events, and stores the results in the EventLog for those clients.
//
//   auto watching = watcher.Watch({Topic::kStatus, Topic::kLog});
//   auto cursor = events.Connect();
//   ... events.Take(cursor, topics) ...                       // while `watching` exists
//
// Polling pauses once no client has been connected for the duration kLinger.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "absl/functional/function_ref.h"
#include "base/mutex.h"
#include "server/api/cluster/fan_out.h"
#include "server/api/events/cluster_changes.h"
#include "server/api/events/event_log.h"

namespace raftly {

class ClusterWatcher {
 public:
  static constexpr std::chrono::milliseconds kTick{100};         // how often status and injected faults are polled
  static constexpr std::chrono::milliseconds kStatusEvery{500};  // how often an unchanged status is published
  // How often the nodes are polled for their log entries, message counters and member lists.
  static constexpr std::chrono::milliseconds kDetailsEvery{250};
  // Polling continues for this long after the last client has disconnected, so that a client that reconnects soon
  // misses no events.
  static constexpr std::chrono::milliseconds kLinger{30'000};

  // `fan_out` and `events` must outlive this object.
  ClusterWatcher(FanOut& fan_out, EventLog& events);
  ~ClusterWatcher();

  // As long as this object exists, the watcher polls the kinds of state (status, log, …) that were passed to Watch.
  class TopicSubscription {
   public:
    TopicSubscription(ClusterWatcher& watcher, Topics topics) : watcher_(watcher), topics_(topics) {}
    ~TopicSubscription() { watcher_.Unwatch(topics_); }
    TopicSubscription(const TopicSubscription&) = delete;
    TopicSubscription& operator=(const TopicSubscription&) = delete;

   private:
    ClusterWatcher& watcher_;
    const Topics topics_;
  };
  // Subscribes one client's event stream to `topics`. Thread-safe.
  std::unique_ptr<TopicSubscription> Watch(Topics topics);
  size_t streams() const;

  void Start();
  // Stops polling and waits for the requests in progress. Idempotent.
  void Stop();

 private:
  using TimePoint = std::chrono::steady_clock::time_point;
  static constexpr size_t kTopics = 6;

  // The latest results of polling one node, with one field per kind of request. A field is nullopt while there is no
  // result for it.
  struct NodeResponses {
    bool request_in_flight = false;
    std::optional<FanOut::Body> status;
    std::optional<FanOut::Body> rules;
    std::optional<FanOut::Body> log;
    std::optional<FanOut::Body> commands;
    std::optional<FanOut::Body> links;
    std::optional<FanOut::Body> members;
  };

  void Unwatch(Topics topics);
  void Run();
  // Blocks until there is a subscriber. Returns false if the watcher is stopped.
  bool WaitForSubscribers();
  // Asks each node for the kinds of state listed in `topics` (status, log, …), and waits briefly for the responses.
  // Skips nodes whose previous poll is still in progress.
  void PollNodes(Topics topics);
  void AskNode(const NodeId& node, Topics topics);
  Topics SubscribedTopics() const;
  std::map<NodeId, NodeResponses> CopyResponses() const;
  void PublishStatus(TimePoint now, const std::map<NodeId, NodeResponses>& responses);
  void PublishTopic(Topics subscribed, Topic topic, std::string_view type, const std::optional<FanOut::Bodies>& bodies,
                    absl::FunctionRef<std::string(const FanOut::Bodies&)> merge);
  void PublishDetails(Topics topics, const std::map<NodeId, NodeResponses>& responses);
  // Returns the member list reported by the leader, because only the leader knows each member's progress. Falls back to
  // this node's own list.
  std::string ChooseMembers(const FanOut::Bodies& bodies) const;
  void PublishLinks(const std::map<NodeId, NodeResponses>& responses);
  void PublishIfChanged(Topic topic, std::string_view type, std::string json);
  void ForgetAll();

  FanOut& fan_out_;
  EventLog& events_;

  // The following fields are used only by the watcher's own thread.
  ClusterChanges changes_;
  LinkChanges link_changes_;
  std::map<Topic, std::string> published_;
  NodeId leader_;                   // the leader found by the latest poll; empty if there is none
  std::vector<NodeSummary> nodes_;  // the result of the latest poll
  TimePoint status_due_{};
  TimePoint details_due_{};

  mutable Mutex mutex_;
  CondVar changed_;
  // The number of clients subscribed to each Topic. Every client subscribes to Topic::kStatus.
  std::array<size_t, kTopics> subscriber_counts_ ABSL_GUARDED_BY(mutex_) = {};
  TimePoint last_left_ ABSL_GUARDED_BY(mutex_){};
  std::map<NodeId, NodeResponses> responses_ ABSL_GUARDED_BY(mutex_);
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace raftly
