// The links between the nodes of a SimCluster. They decide which messages are lost, delayed or duplicated, and report
// each message to the SimObserver. SimNetwork adds bandwidth and connections.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "chaos/env/sim_network.h"
#include "chaos/sim/settings.h"
#include "chaos/sim/sim_observer.h"

namespace raftly {

class SimLinks {
 public:
  // `is_up` tells whether a node is running. `settings` must outlive this object.
  SimLinks(SimScheduler& scheduler, const Settings& settings, size_t nodes, std::function<bool(int)> is_up);

  LinkSettings& link(int from, int to) { return links_[Position(from, to)]; }
  const LinkSettings& link(int from, int to) const { return links_[Position(from, to)]; }
  // Gives all links their usual latency, and ends all other faults. Does not reset their bandwidth.
  void Heal();
  // Gives access to the bandwidth and the byte count of each link.
  SimNetwork& network() { return network_; }
  // Messages are numbered from 1 in the order of sending, and are counted only while there is an observer.
  void DropMessage(uint64_t number) { to_drop_.insert(number); }
  void SetObserver(SimObserver* observer) { observer_ = observer; }

  // Carries a message. `deliver` runs each time it arrives.
  void Carry(int from, int to, const InMemEnvelope& envelope, Task deliver);

  // The envelope does not show a message's content. So a node keeps one of these objects alive while it sends.
  class [[nodiscard]] Sending {
   public:
    Sending(SimLinks& links, const Request& request);
    // `answers` is the value that arriving() had when the request was delivered.
    Sending(SimLinks& links, uint64_t answers, const absl::StatusOr<Reply>& reply);
    ~Sending();

   private:
    SimLinks& links_;
    bool is_request_ = false;
  };
  // The number of the message that is being delivered right now, or 0.
  uint64_t arriving() const { return arriving_; }

 private:
  size_t Position(int from, int to) const { return static_cast<size_t>(from) * nodes_ + static_cast<size_t>(to); }
  Duration Latency(const LinkSettings& link);
  Task TrackDelivery(int from, int to, Task deliver);

  SimScheduler& scheduler_;
  const Settings& settings_;
  const size_t nodes_;
  const std::function<bool(int)> is_up_;
  std::vector<LinkSettings> links_;
  SimNetwork network_;
  SimObserver* observer_ = nullptr;
  std::optional<SimObserver::Message> sending_;
  // True while a follower forwards a client's command to the leader. That message must not be duplicated, because the
  // command would be applied twice.
  bool suppress_duplicate_ = false;
  uint64_t arriving_ = 0;
  uint64_t messages_ = 0;
  std::set<uint64_t> to_drop_;
};

}  // namespace raftly
