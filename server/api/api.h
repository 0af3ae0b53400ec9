// The HTTP API of a node: creates and connects the request handlers, access control, the view of the cluster and its
// event streams.
//
//   Api api({.self = "node1", ...}, replica, environment, rules, network);
//   HttpServer http({.listen = ..., }, api.application());
//   api.Start();
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "raft/env/environment.h"
#include "raft/env/thread_loop.h"
#include "raftly/advanced/config.h"
#include "server/api/access/access_control.h"
#include "server/api/access/request_filter.h"
#include "server/api/chaos/chaos_api.h"
#include "server/api/chaos/injected_faults.h"
#include "server/api/cluster/fan_out.h"
#include "server/api/cluster/leader_proxy.h"
#include "server/api/cluster/member_addresses.h"
#include "server/api/cluster/peer_client.h"
#include "server/api/config_api.h"
#include "server/api/events/cluster_watcher.h"
#include "server/api/events/event_log.h"
#include "server/api/health/health_monitor.h"
#include "server/api/kv/kv_api.h"
#include "server/api/members_api.h"
#include "server/api/node_operations.h"
#include "server/api/snapshot_api.h"
#include "server/http/router.h"
#include "server/kv/kv_replica.h"
#include "transport/network_proxy.h"
#include "transport/network_rules.h"

namespace raftly {

struct ApiConfig {
  std::string version;
  NodeId self;
  std::vector<NodeId> others;                // the other members of the initial configuration
  std::map<NodeId, Address> http_addresses;  // HTTP addresses of the members; may be incomplete
  std::string data_dir;
  Timings timings;
  AllowedHosts hosts;
  bool chaos = true;                           // whether fault injection is allowed
  bool peer_tls = false;                       // whether the nodes use TLS among each other
  PeerClient::Tls tls;                         // provides the certificates for HTTPS requests to other nodes
  std::function<std::string()> new_unique_id;  // returns 128 random bits as text, for session ids
  // Callbacks for metrics and logs. They run on the threads of the HTTP server.
  RequestFilter::RequestObserver on_request_completed;
  std::function<void(const HttpRequest& request, int status)> on_rejected;
  // Called on any thread when a network fault is injected or ends.
  InjectedFaults::OnEvent on_fault_changed = {};
  // Returns why the gRPC port accepts no connections, or "" if it does.
  std::function<std::string()> peer_port_error = {};
  // Returns this node's report for the health assessment. Must be thread-safe.
  std::function<NodeReport()> own_report = {};
  RemedyFormatter remedy_formatter = {};
};

class Api {
 public:
  // Arguments passed by reference must outlive this object. `rules` and `network` are used for fault injection.
  Api(ApiConfig config, KvReplica& replica, const Environment& environment, NetworkRules& rules,
      const NetworkProxy& network);

  const HttpApplication& application() const { return request_filter_; }
  // More routes can be added before the HTTP server starts.
  Router& router() { return router_; }
  NodeOperations& node() { return node_; }
  // Replaces the access tokens. Passing null turns authentication off. Thread-safe.
  void SetTokens(std::shared_ptr<const TokenTable> tokens) { access_.SetTokens(std::move(tokens)); }
  size_t event_streams() const { return watcher_.streams(); }
  RecentHistory& history() { return history_; }
  const InjectedFaults& faults() const { return faults_; }
  // Returns the latest assessment of the cluster's health, or null before Start. Thread-safe.
  std::shared_ptr<const ClusterHealth> health() const { return monitor_.health(); }

  // Starts polling the nodes for the health assessment and the clients' event streams. Call it once, after the replica
  // has started.
  void Start() {
    watcher_.Start();
    monitor_.Start();
  }
  // Ends the clients' /api/events streams. To shut the API down, call EndStreams(), then CancelCalls(), then Stop().
  void EndStreams() { events_.Stop(); }
  // Cancels the HTTP requests to other nodes. Call it during shutdown, after EndStreams().
  void CancelCalls() { peers_.Stop(); }
  // Joins the API's threads. Call it after CancelCalls(), once the HTTP server has stopped.
  void Stop();

 private:
  void RegisterAll(const ApiConfig& config);

  KvReplica& replica_;
  NodeOperations node_;
  Router router_;

  MemberAddresses member_addresses_;
  PeerClient peers_;
  FanOut fan_out_;
  LeaderProxy leader_proxy_;
  EventLog events_;
  ClusterWatcher watcher_;

  ThreadLoop timers_{"raftly-health"};  // runs the health assessments and lets injected faults expire
  RecentHistory history_;
  InjectedFaults faults_;
  HealthMonitor monitor_;

  KvApi kv_api_;
  ChaosApi chaos_api_;
  ClusterChaosApi cluster_chaos_api_;
  SnapshotApi snapshot_api_;
  MembersApi members_api_;
  ConfigApi config_api_;

  AccessControl access_;
  RequestFilter request_filter_;
};

}  // namespace raftly
