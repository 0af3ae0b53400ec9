#include "chaos/sim/sim_links.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace raftly {
namespace {

absl::StatusOr<Reply> DownError() { return absl::UnavailableError("the node is down"); }

}  // namespace

SimLinks::SimLinks(SimScheduler& scheduler, const Settings& settings, size_t nodes, std::function<bool(int)> is_up)
    : scheduler_(scheduler),
      settings_(settings),
      nodes_(nodes),
      is_up_(std::move(is_up)),
      links_(nodes * nodes, settings.links),
      network_(scheduler, settings.bandwidth, settings.ordered_connections) {}

void SimLinks::Heal() {
  std::fill(links_.begin(), links_.end(),
            LinkSettings{.latency_low = settings_.links.latency_low, .latency_high = settings_.links.latency_high});
}

SimLinks::Sending::Sending(SimLinks& links, const Request& request) : links_(links), is_request_(true) {
  if (links.observer_ != nullptr) links.sending_ = {.content = request};
  links.suppress_duplicate_ = std::holds_alternative<ForwardRequest>(request);
}

SimLinks::Sending::Sending(SimLinks& links, uint64_t answers, const absl::StatusOr<Reply>& reply) : links_(links) {
  if (links.observer_ != nullptr) links.sending_ = {.answers = answers, .content = reply};
}

SimLinks::Sending::~Sending() {
  links_.sending_.reset();
  if (is_request_) links_.suppress_duplicate_ = false;
}

Duration SimLinks::Latency(const LinkSettings& link) {
  Duration latency = scheduler_.random().Between(link.latency_low, link.latency_high);
  if (scheduler_.random().Chance(link.late_permille)) latency += scheduler_.random().Between(Duration(0), link.late);
  return latency;
}

// Lets the observer follow a message: gives the message a number and reports it as sent. Returns a task to run in place
// of `deliver`, which also reports whether the message arrived.
Task SimLinks::TrackDelivery(int from, int to, Task deliver) {
  // Describe the message for the observer. A message from a node is already described in `sending_`. Any other message
  // is the "node is down" error with which the simulator answers a request to a stopped node.
  SimObserver::Message message = sending_.has_value()
                                     ? *std::exchange(sending_, std::nullopt)
                                     : SimObserver::Message{.answers = arriving_, .content = DownError()};
  message.number = ++messages_;
  message.from = from;
  message.to = to;
  message.sender_is_down = !is_up_(from);
  observer_->OnSent(message);
  return [this, number = message.number, to, deliver = std::move(deliver)]() mutable {
    if (is_up_(to)) {
      observer_->OnArrived(number);
    } else {
      observer_->OnLost(number, SimObserver::Lost::kDown);
    }
    arriving_ = number;
    deliver();
    arriving_ = 0;
  };
}

void SimLinks::Carry(int from, int to, const InMemEnvelope& envelope, Task deliver) {
  if (observer_ != nullptr) deliver = TrackDelivery(from, to, std::move(deliver));
  const auto lose = [this, number = messages_](SimObserver::Lost why) {
    if (observer_ != nullptr) observer_->OnLost(number, why);
  };
  const LinkSettings& way = link(from, to);
  if (way.cut || (way.data_cut && envelope.channel == Channel::kData)) return lose(SimObserver::Lost::kCut);
  if (to_drop_.contains(messages_)) return lose(SimObserver::Lost::kDropped);
  if (scheduler_.random().Chance(way.loss_permille)) {
    network_.Lose(from, to, envelope, way.latency_high);
    return lose(SimObserver::Lost::kChance);
  }
  if (settings_.drop_in_flight_on_cut) {
    deliver = [this, &way, lose, number = messages_, deliver = std::move(deliver)]() mutable {
      if (to_drop_.contains(number)) return lose(SimObserver::Lost::kDropped);
      way.cut ? lose(SimObserver::Lost::kCut) : deliver();
    };
  }
  const auto send = [&](Task arrived) {
    network_.Send(from, to, envelope, {Latency(way), std::move(arrived), [lose] { lose(SimObserver::Lost::kCut); }});
  };
  if (scheduler_.random().Chance(way.duplicate_permille) && !suppress_duplicate_ && !settings_.ordered_connections) {
    auto shared = std::make_shared<Task>(std::move(deliver));
    send([shared] { (*shared)(); });
    deliver = [shared] { (*shared)(); };
  }
  send(std::move(deliver));
}

}  // namespace raftly
