// HTTP endpoints that inject network faults, such as partitions and delays. /api/chaos controls only this node.
// /api/cluster/chaos controls the whole cluster, by contacting each node that a fault involves.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "server/api/chaos/injected_faults.h"
#include "server/api/cluster/fan_out.h"
#include "server/http/router.h"
#include "transport/network_proxy.h"
#include "transport/network_rules.h"

namespace raftly {

class ChaosApi {
 public:
  // `faults` must outlive this object. `nodes` returns the node ids that a fault
  // rule may refer to. `links` returns the message counters between this node and its peers.
  ChaosApi(NodeId self, std::function<std::vector<NodeId>()> nodes, InjectedFaults& faults,
           std::function<std::vector<LinkTraffic>()> links);

  // This object must outlive all requests to `router`.
  void Register(Router& router);

 private:
  HttpResponse List() const;
  HttpResponse Apply(const HttpRequest& request);
  HttpResponse Heal();
  HttpResponse Remove(const HttpRequest& request);
  HttpResponse Links() const;

  const NodeId self_;
  const std::function<std::vector<NodeId>()> nodes_;
  InjectedFaults& faults_;
  const std::function<std::vector<LinkTraffic>()> links_;
};

class ClusterChaosApi {
 public:
  // `fan_out` must outlive this object.
  explicit ClusterChaosApi(FanOut& fan_out) : fan_out_(fan_out) {}

  // This object must outlive all requests to `router`.
  void Register(Router& router);

 private:
  HttpResponse State();
  HttpResponse Isolate(const HttpRequest& request);
  HttpResponse Partition(const HttpRequest& request);
  HttpResponse Delay(const HttpRequest& request);
  HttpResponse Loss(const HttpRequest& request);
  HttpResponse Heal();

  // Installs the same rules on each of `nodes`.
  HttpResponse Install(const char* action, const std::vector<NodeId>& nodes, const std::vector<Rule>& rules,
                       FaultLifetime lifetime);

  FanOut& fan_out_;
};

}  // namespace raftly
