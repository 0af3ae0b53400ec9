// The bandwidth and the connections of a simulated network. SimCluster decides which messages are lost or delayed.
//
// Each node opens two connections to each peer: one for control messages and one for bulk data (see Channel). A link
// carries all traffic from one node to another, in one direction. Busy connections share the link's bandwidth equally,
// as with TCP. A message waits for the earlier messages of its connection, is transmitted, and arrives after its
// latency.
//
// Connections are either ordered or unordered. Ordered ones behave like gRPC streams: messages arrive in order, and one
// loss fails all unanswered requests. On unordered ones, messages may overtake each other and are lost one by one.
//
// The network draws no random numbers. With unlimited bandwidth and unordered connections, the only events that it
// schedules are message arrivals.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "chaos/env/byte_rate.h"
#include "chaos/env/sim_scheduler.h"
#include "transport/inmem_transport.h"

namespace raftly {

inline Actor LinkActor(int from, int to) { return static_cast<Actor>(1000 + from * 100 + to); }

class SimNetwork {
 public:
  // Tells Send how to deliver a message. `arrived` runs when it arrives. If it is discarded, `lost` runs instead.
  struct Delivery {
    Duration latency{};
    Task arrived;
    Task lost;
  };

  SimNetwork(SimScheduler& scheduler, ByteRate bandwidth, bool ordered)
      : scheduler_(scheduler), bandwidth_(bandwidth), ordered_(ordered) {}

  void Send(int from, int to, const InMemEnvelope& envelope, Delivery delivery);
  // Simulates the loss of a message; call it instead of Send(). If the network is `ordered`, like TCP, the loss breaks
  // the whole connection. All messages on that connection are then discarded, and its unanswered requests fail after
  // `delay`. The next request reconnects.
  void Lose(int from, int to, const InMemEnvelope& envelope, Duration delay);
  // Discards the messages that the crashed `node` has not transmitted yet. Unanswered requests to `node` normally time
  // out. If `resets` is true and connections are ordered, these requests fail immediately, as after a TCP reset.
  void OnCrash(int node, bool resets);

  // Sets the bandwidth of a link. Messages that were already sent are not affected.
  void SetBandwidth(int from, int to, ByteRate bandwidth) { LinkOf(from, to).bandwidth = bandwidth; }
  // The total size of the messages passed to Send() for this link, including those not yet transmitted.
  uint64_t BytesSent(int from, int to) { return LinkOf(from, to).bytes_sent; }

 private:
  struct Transmission {
    Duration remaining;  // transmission time left if this message had the link to itself
    Delivery delivery;
  };
  // One direction of a connection.
  struct Flow {
    std::deque<Transmission> queue;  // the first message is being transmitted
    Time last_arrival{};
    // Counts how often the connection has broken. Messages sent before the latest break are lost.
    uint64_t breaks = 0;
    // Unanswered requests, kept so that they can be failed if the connection breaks. Used only if `ordered_` is true,
    // that is, if connections behave like gRPC streams.
    std::map<CallId, InMemEnvelope> open_calls;
  };
  struct Link {
    Actor actor = 0;
    ByteRate bandwidth;
    std::array<Flow, 4> flows;
    Time updated_at{};   // when the progress of the link's transmissions was last updated
    uint64_t timer = 0;  // id of the latest timer; older timers are ignored when they fire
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
  std::map<std::pair<int, int>, Link> links_;  // keyed by (sender, receiver)
};

}  // namespace raftly
