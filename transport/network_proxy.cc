#include "transport/network_proxy.h"

#include <map>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/mutex.h"
#include "transport/gate.h"
#include "transport/open_calls.h"

namespace raftly {
namespace {

// Whether the proxy may drop or delay this result of an RPC, like a message on the network. True for replies and for
// Unavailable errors. All other errors reach the caller at once.
bool IsFromNetwork(const absl::StatusOr<Reply>& result) { return result.ok() || absl::IsUnavailable(result.status()); }

}  // namespace

// Counts the messages of each link, separately for each direction. Thread-safe.
class NetworkProxy::Links {
 public:
  void CountRequest(const NodeId& from, const NodeId& to, const Request& request) {
    const bool vote = std::holds_alternative<VoteRequest>(request);
    const bool append =
        std::holds_alternative<AppendRequest>(request) || std::holds_alternative<InstallSnapshotRequest>(request);
    if (!vote && !append) return;
    MutexLock lock(mutex_);
    if (LinkTraffic* link = Find(from, to)) ++(vote ? link->votes : link->appends);
  }
  void CountLoss(const NodeId& from, const NodeId& to) {
    MutexLock lock(mutex_);
    if (LinkTraffic* link = Find(from, to)) ++link->losses;
  }
  std::vector<LinkTraffic> List() const {
    MutexLock lock(mutex_);
    std::vector<LinkTraffic> list;
    for (const auto& [ends, link] : links_) list.push_back(link);
    return list;
  }

 private:
  // Returns the counters of the link from `from` to `to`, and creates them if needed. Returns nullptr if that would
  // exceed kMaxLinks. The limit bounds memory use, because any client can send requests with invented node names.
  LinkTraffic* Find(const NodeId& from, const NodeId& to) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    const auto ends = std::make_pair(from, to);
    const auto found = links_.find(ends);
    if (found != links_.end()) return &found->second;
    if (links_.size() >= kMaxLinks) return nullptr;
    return &links_.emplace(ends, LinkTraffic{.from = from, .to = to}).first->second;
  }

  mutable Mutex mutex_;
  std::map<std::pair<NodeId, NodeId>, LinkTraffic> links_ ABSL_GUARDED_BY(mutex_);
};

struct NetworkProxy::State : std::enable_shared_from_this<State> {
  State(Transport& inner_transport, NodeId self_id, const NetworkRules& network_rules, EventLoop& event_loop,
        uint64_t seed)
      : inner(inner_transport),
        self(std::move(self_id)),
        rules(network_rules),
        loop(event_loop),
        calls(std::make_shared<OpenCalls>(event_loop)),
        random(seed) {}

  // Applies the network rules to one message. Returns false if a rule drops it. Otherwise runs `deliver`, now or after
  // a delay.
  template <class Deliver>
  bool Pass(const NodeId& from, const NodeId& to, Deliver&& deliver);
  void SendRequest(CallId call, const NodeId& to, Request&& request, Time deadline);
  void ReceiveReply(CallId call, const NodeId& from, absl::StatusOr<Reply>&& result);
  void ReceiveRequest(Request&& request, ReplyFn&& reply);
  void SendReply(const NodeId& to, absl::StatusOr<Reply>&& result, ReplyFn&& reply);

  Transport& inner;
  const NodeId self;
  const NetworkRules& rules;
  EventLoop& loop;
  const std::shared_ptr<OpenCalls> calls;  // requests that this node has sent
  Links links;
  Gate gate;  // keeps pending callbacks from running after the proxy has stopped
  // Handles incoming requests. Needs no lock, because it is set before the wrapped transport starts.
  Handler handler;
  Mutex mutex;
  std::mt19937_64 random ABSL_GUARDED_BY(mutex);
};

// This is a template so that a message without a delay needs no allocation for its `deliver` callback.
template <class Deliver>
bool NetworkProxy::State::Pass(const NodeId& from, const NodeId& to, Deliver&& deliver) {
  MessageFault fault;
  {
    MutexLock lock(mutex);
    fault = rules.SampleFault(from, to, random);
  }
  if (fault.dropped) {
    links.CountLoss(from, to);
    return false;
  }
  if (fault.delay == Duration::zero()) {
    deliver();
    return true;
  }
  loop.PostAt(loop.Now() + fault.delay,
              [state = shared_from_this(), deliver = std::forward<Deliver>(deliver)]() mutable {
                Gate::Pass pass(state->gate);
                if (pass) deliver();
              });
  return true;
}

void NetworkProxy::State::SendRequest(CallId call, const NodeId& to, Request&& request, Time deadline) {
  const Time now = loop.Now();
  if (now >= deadline) return;  // the call timed out while the request was being delayed
  inner.Call(to, std::move(request), deadline - now,
             [state = shared_from_this(), call, to](absl::StatusOr<Reply>&& result) {
               state->ReceiveReply(call, to, std::move(result));
             });
}

void NetworkProxy::State::ReceiveReply(CallId call, const NodeId& from, absl::StatusOr<Reply>&& result) {
  Gate::Pass pass(gate);
  if (!pass) return;
  // The proxy reports timeouts with its own timer for each call, so ignore those from the transport that it wraps.
  if (absl::IsDeadlineExceeded(result.status())) return;
  if (!IsFromNetwork(result)) return calls->Complete(call, std::move(result));
  Pass(from, self,
       [open = calls, call, result = std::move(result)]() mutable { open->Complete(call, std::move(result)); });
}

void NetworkProxy::State::ReceiveRequest(Request&& request, ReplyFn&& reply) {
  Gate::Pass pass(gate);
  if (!pass) return;
  const NodeId from = SenderOf(request);
  links.CountRequest(from, self, request);
  ReplyFn answer = [state = shared_from_this(), from,
                    reply = std::move(reply)](absl::StatusOr<Reply>&& result) mutable {
    state->SendReply(from, std::move(result), std::move(reply));
  };
  Pass(from, self, [this, request = std::move(request), answer = std::move(answer)]() mutable {
    handler(std::move(request), std::move(answer));
  });
}

void NetworkProxy::State::SendReply(const NodeId& to, absl::StatusOr<Reply>&& result, ReplyFn&& reply) {
  Gate::Pass pass(gate);
  if (!pass) return;
  Pass(self, to, [result = std::move(result), reply = std::move(reply)]() mutable { reply(std::move(result)); });
}

NetworkProxy::NetworkProxy(Transport& inner, NodeId self, const NetworkRules& rules, EventLoop& loop, uint64_t seed)
    : state_(std::make_shared<State>(inner, std::move(self), rules, loop, seed)) {}

NetworkProxy::~NetworkProxy() { Stop(); }

void NetworkProxy::SetPeers(const std::map<NodeId, std::string>& addresses) { state_->inner.SetPeers(addresses); }

void NetworkProxy::OnPeerFailureSuspected(PeerFailureFn on_peer_failure) {
  state_->inner.OnPeerFailureSuspected(
      [state = state_, on_peer_failure = std::move(on_peer_failure)](const NodeId& peer) {
        Gate::Pass pass(state->gate);
        if (!pass) return;
        // Injected network faults must also delay or prevent the detection of a dead peer. So treat the detection as
        // two messages: our connection attempt to the peer, and the refusal that comes back.
        state->Pass(state->self, peer, [state, peer, on_peer_failure] {
          state->Pass(peer, state->self, [peer, on_peer_failure] { on_peer_failure(peer); });
        });
      });
}

absl::Status NetworkProxy::Start(Handler handler) {
  state_->handler = std::move(handler);
  return state_->inner.Start([state = state_](Request&& request, ReplyFn&& reply) {
    state->ReceiveRequest(std::move(request), std::move(reply));
  });
}

void NetworkProxy::Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) {
  State& state = *state_;
  const Time now = state.loop.Now();
  const Time deadline = timeout < kNever - now ? now + timeout : kNever;
  const CallId call = state.calls->Open(timeout, std::move(done));
  if (!call) return;
  state.links.CountRequest(state.self, to, request);
  const bool report_unsent = std::holds_alternative<ForwardRequest>(request);
  const bool passed = state.Pass(state.self, to, [&state, call, to, request = std::move(request), deadline]() mutable {
    state.SendRequest(call, to, std::move(request), deadline);
  });
  if (!passed && report_unsent)
    state.calls->Complete(call, absl::AbortedError(absl::StrCat(to, ": a network rule dropped the request")));
}

void NetworkProxy::Stop() {
  state_->gate.Close();
  state_->calls->Close();
  state_->inner.Stop();
}

std::vector<LinkTraffic> NetworkProxy::traffic() const { return state_->links.List(); }

}  // namespace raftly
