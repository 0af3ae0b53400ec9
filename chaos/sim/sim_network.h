// The bandwidth and the connections of a simulated network. SimCluster decides which messages are lost or delayed.
//
// A connection carries the requests of one Channel from a caller to a callee, and their replies. A link is one
// direction between two nodes, so it serves four connections. A message waits for the earlier messages of its
// connection, is transmitted, and arrives after its latency. The connections that have something to transmit get equal
// shares of the link's bandwidth, as with TCP.
//
// Ordered connections behave like gRPC streams: messages arrive in order, and one loss fails all open calls. Otherwise
// messages overtake each other and are lost one by one, which Raft must also tolerate.
//
// The network draws no random numbers. Without limits and order, it adds no event apart from the arrivals.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "chaos/sim/byte_rate.h"
#include "chaos/sim/sim_scheduler.h"
#include "transport/inmem_transport.h"

namespace raftly {

inline Actor LinkActor(int from, int to) { return static_cast<Actor>(1000 + from * 100 + to); }

class SimNetwork {
 public:
  // One of the two tasks runs: `lost` if the message is discarded on its way, otherwise `arrived`.
  struct Delivery {
    Duration latency{};
    Task arrived;
    Task lost;
  };

  SimNetwork(SimScheduler& scheduler, ByteRate bandwidth, bool ordered)
      : scheduler_(scheduler), bandwidth_(bandwidth), ordered_(ordered) {}

  void Send(int from, int to, const InMemEnvelope& envelope, Delivery delivery);
  // Call this instead of Send for a message that is lost. An ordered connection then discards all its messages, and its
  // open calls fail after `delay`. The next request opens it again.
  void Lose(int from, int to, const InMemEnvelope& envelope, Duration delay);
  // Discards the messages that a crashed node has not transmitted yet. If `resets` is true, its machine also breaks the
  // ordered connections to it. Otherwise the calls on them time out.
  void OnCrash(int node, bool resets);

  // Applies to the messages that are sent from now on.
  void SetBandwidth(int from, int to, ByteRate bandwidth) { LinkOf(from, to).bandwidth = bandwidth; }
  // The total size of the messages that were passed to Send, including those that still wait.
  uint64_t BytesSent(int from, int to) { return LinkOf(from, to).bytes_sent; }

 private:
  struct Transmission {
    Duration remaining;  // how long the rest of the message would take with the whole bandwidth
    Delivery delivery;
  };
  // One direction of a connection.
  struct Flow {
    std::deque<Transmission> queue;  // the first message is being transmitted
    Time last_arrival{};
    uint64_t breaks = 0;                         // a message is lost if this number changes before it arrives
    std::map<CallId, InMemEnvelope> open_calls;  // only for the requests of an ordered connection
  };
  struct Link {
    Actor actor = 0;
    ByteRate bandwidth;
    std::array<Flow, 4> flows;
    Time updated_at{};   // the time to which Transmission::remaining refers
    uint64_t timer = 0;  // number of the latest timer; earlier ones do nothing
    uint64_t bytes_sent = 0;

    Flow& requests(Channel channel) { return flows[channel == Channel::kControl ? 0 : 1]; }
    Flow& replies(Channel channel) { return flows[channel == Channel::kControl ? 2 : 3]; }
    int64_t CountBusyFlows() const;
  };

  Link& LinkOf(int from, int to);
  void Transmit(Link& link);
  void SetTimer(Link& link);
  void ScheduleArrival(const Link& link, Flow& flow, Delivery delivery);
  void DiscardQueue(Link& link, Flow& flow);
  void Break(int caller, int callee, Channel channel, Duration delay);

  SimScheduler& scheduler_;
  const ByteRate bandwidth_;
  const bool ordered_;
  std::map<std::pair<int, int>, Link> links_;  // by sender and receiver
};

}  // namespace raftly
