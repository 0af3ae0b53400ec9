#include "chaos/env/sim_network.h"

#include <algorithm>

namespace raftly {

SimNetwork::Link& SimNetwork::LinkOf(int from, int to) {
  const auto [found, is_new] = links_.try_emplace({from, to});
  Link& link = found->second;
  if (is_new) {
    link.actor = LinkActor(from, to);
    link.bandwidth = bandwidth_;
  }
  return link;
}

int64_t SimNetwork::Link::CountBusyFlows() const {
  return std::count_if(flows.begin(), flows.end(), [](const Flow& flow) { return !flow.queue.empty(); });
}

void SimNetwork::Send(int from, int to, const InMemEnvelope& envelope, Delivery delivery) {
  Link& link = LinkOf(from, to);
  Flow& flow = envelope.is_reply ? link.replies(envelope.channel) : link.requests(envelope.channel);
  link.bytes_sent += envelope.bytes;
  if (ordered_ && envelope.is_reply) {
    delivery.arrived = [&requests = LinkOf(to, from).requests(envelope.channel), call = envelope.call,
                        arrived = std::move(delivery.arrived)]() mutable {
      requests.open_calls.erase(call);
      arrived();
    };
  } else if (ordered_) {
    flow.open_calls[envelope.call] = envelope;
  }
  if (!link.bandwidth.limited() && flow.queue.empty()) return ScheduleArrival(link, flow, std::move(delivery));
  Transmit(link);
  flow.queue.push_back({link.bandwidth.TimeFor(envelope.bytes), std::move(delivery)});
  if (flow.queue.size() == 1) SetTimer(link);
}

// Advances the link's transmissions to the current time, sharing the bandwidth equally among them. Call this before a
// connection starts or stops transmitting.
void SimNetwork::Transmit(Link& link) {
  const Duration elapsed = scheduler_.now() - std::exchange(link.updated_at, scheduler_.now());
  const int64_t busy = link.CountBusyFlows();
  if (busy == 0) return;
  for (Flow& flow : link.flows) {
    if (!flow.queue.empty()) flow.queue.front().remaining -= elapsed / busy;
  }
}

// Schedules the link's next event: the moment at which one of its connections finishes sending a message.
// The connections share the bandwidth, so call this again whenever one of them starts or stops sending.
void SimNetwork::SetTimer(Link& link) {
  ++link.timer;
  const int64_t busy = link.CountBusyFlows();
  if (busy == 0) return;
  Duration shortest = Duration::max();
  for (const Flow& flow : link.flows) {
    if (!flow.queue.empty()) shortest = std::min(shortest, flow.queue.front().remaining);
  }
  scheduler_.At(scheduler_.now() + shortest * busy, link.actor, [this, &link, timer = link.timer] {
    if (timer != link.timer) return;
    Transmit(link);
    for (Flow& flow : link.flows) {
      if (flow.queue.empty() || flow.queue.front().remaining > Duration(0)) continue;
      ScheduleArrival(link, flow, std::move(flow.queue.front().delivery));
      flow.queue.pop_front();
    }
    SetTimer(link);
  });
}

void SimNetwork::ScheduleArrival(const Link& link, Flow& flow, Delivery delivery) {
  const Time arrival = scheduler_.now() + delivery.latency;
  if (!ordered_) return scheduler_.At(arrival, link.actor, std::move(delivery.arrived));
  flow.last_arrival = std::max(flow.last_arrival, arrival);
  scheduler_.At(flow.last_arrival, link.actor, [&flow, breaks = flow.breaks, delivery = std::move(delivery)]() mutable {
    flow.breaks == breaks ? delivery.arrived() : delivery.lost();
  });
}

void SimNetwork::Lose(int from, int to, const InMemEnvelope& envelope, Duration delay) {
  if (!ordered_) return;
  if (envelope.is_reply) return Break(to, from, envelope.channel, delay);
  LinkOf(from, to).requests(envelope.channel).open_calls[envelope.call] = envelope;
  Break(from, to, envelope.channel, delay);
}

void SimNetwork::OnCrash(int node, bool resets) {
  for (auto& [ends, link] : links_) {
    const auto [from, to] = ends;
    if (from == node) {
      for (Flow& flow : link.flows) DiscardQueue(link, flow);
    } else if (to == node && ordered_ && resets) {
      for (const Channel channel : {Channel::kControl, Channel::kData}) Break(from, to, channel, Duration(0));
    }
  }
}

void SimNetwork::DiscardQueue(Link& link, Flow& flow) {
  if (flow.queue.empty()) return;
  Transmit(link);
  for (Transmission& transmission : flow.queue) transmission.delivery.lost();
  flow.queue.clear();
  SetTimer(link);
}

void SimNetwork::Break(int caller, int callee, Channel channel, Duration delay) {
  const auto reset = [this](Link& link, Flow& flow) {
    DiscardQueue(link, flow);
    flow.last_arrival = {};
    ++flow.breaks;
  };
  Link& out = LinkOf(caller, callee);
  Link& back = LinkOf(callee, caller);
  reset(out, out.requests(channel));
  reset(back, back.replies(channel));
  scheduler_.At(scheduler_.now() + delay, back.actor, [calls = std::exchange(out.requests(channel).open_calls, {})] {
    for (const auto& [call, envelope] : calls) envelope.CompleteCall(absl::UnavailableError("the connection broke"));
  });
}

}  // namespace raftly
