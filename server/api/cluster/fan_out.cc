#include "server/api/cluster/fan_out.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "server/http/client/http_client.h"
#include "server/http/http_handler.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// FanOut::Send waits for kTimeout plus this margin, so that a request that times out can still report its own error.
constexpr milliseconds kGrace{50};

absl::Status NoAnswer(const std::string& why) { return absl::UnavailableError(why); }

// Returns the body of a successful response, otherwise its error. Strips the trailing newline, because the body will be
// embedded in a larger JSON object.
FanOut::Body BodyOf(HttpResponse response) {
  if (response.status == 200 && !response.body.empty() && response.body.back() == '\n') response.body.pop_back();
  if (response.status == 200) return std::move(response.body);
  const std::string error = ParseErrorMessage(response.body);
  return NoAnswer(error.empty() ? absl::StrCat("HTTP status ", response.status) : error);
}

// Attaches the identity of the client that this thread is serving, so that the receiving node checks that client's
// permissions.
HttpRequest OnBehalf(HttpRequest request) {
  request.caller = CurrentCaller();
  return request;
}

milliseconds Left(steady_clock::time_point deadline) {
  return std::chrono::duration_cast<milliseconds>(deadline - steady_clock::now());
}

}  // namespace

// The responses collected by Send. Shared with the worker threads, because requests may still be running when Send
// returns.
struct FanOut::PendingResponses {
  void Put(const NodeId& node, Body body) {
    MutexLock lock(mutex);
    bodies.insert_or_assign(node, std::move(body));
    --missing;
    changed.NotifyAll();
  }

  Mutex mutex;
  CondVar changed;
  size_t missing ABSL_GUARDED_BY(mutex) = 0;
  Bodies bodies ABSL_GUARDED_BY(mutex);
};

FanOut::FanOut(NodeId self, Nodes nodes, Handler own, PeerClientInterface& peers, milliseconds round_trip)
    : self_(std::move(self)),
      nodes_(std::move(nodes)),
      local_handler_(std::move(own)),
      peers_(peers),
      timeout_(std::max(kTimeout, 4 * round_trip)) {}

FanOut::~FanOut() { Stop(); }

FanOut::Body FanOut::SendTo(const NodeId& node, const HttpRequest& request, milliseconds timeout) {
  if (node == self_) return BodyOf(local_handler_(request));
  const auto deadline = steady_clock::now() + timeout;
  PeerResponse answer = peers_.Call(node, request, timeout);
  // The peer may have closed the connection before this request arrived, for example because it restarted. A GET can
  // safely be sent again.
  const bool retryable = request.method == "GET" && answer.outcome == PeerResponse::Outcome::kNoResponse;
  if (retryable && Left(deadline) > timeout / 2) answer = peers_.Call(node, request, Left(deadline));
  if (answer.outcome != PeerResponse::Outcome::kResponded) return NoAnswer(answer.error);
  return BodyOf(std::move(answer.response));
}

bool FanOut::Submit(const NodeId& node, std::function<void()> task) {
  std::shared_ptr<WorkerPool> threads;
  {
    MutexLock lock(mutex_);
    if (stopped_) return false;
    std::shared_ptr<WorkerPool>& pool = threads_[node];
    if (pool == nullptr) pool = std::make_shared<WorkerPool>(kMaxCalls, kMaxWaiting);
    threads = pool;
  }
  return threads->Submit(std::move(task)) != WorkerPool::SubmitResult::kRejected;
}

FanOut::Bodies FanOut::Send(const std::map<NodeId, HttpRequest>& requests) {
  const auto deadline = steady_clock::now() + timeout_;
  const auto pending = std::make_shared<PendingResponses>();
  {
    MutexLock lock(pending->mutex);
    pending->missing = requests.size();
    for (const auto& [node, request] : requests) pending->bodies.emplace(node, NoAnswer("no answer in time"));
  }
  for (const auto& [node, request] : requests) {
    if (node == self_) continue;
    const bool queued = Submit(node, [this, pending, deadline, node = node, request = OnBehalf(request)] {
      const milliseconds left = Left(deadline);
      if (left > milliseconds::zero()) pending->Put(node, SendTo(node, request, left));
    });
    if (!queued) pending->Put(node, NoAnswer("too many requests to this node are in progress"));
  }
  const auto own = requests.find(self_);
  if (own != requests.end()) pending->Put(self_, SendTo(self_, own->second));
  MutexLock lock(pending->mutex);
  while (pending->missing > 0) {
    if (!pending->changed.WaitUntil(pending->mutex, deadline + kGrace)) break;
  }
  return pending->bodies;
}

FanOut::Bodies FanOut::Broadcast(const HttpRequest& request) {
  std::map<NodeId, HttpRequest> requests;
  for (const NodeId& node : nodes()) requests.emplace(node, request);
  return Send(requests);
}

void FanOut::Stop() {
  std::map<NodeId, std::shared_ptr<WorkerPool>> threads;
  {
    MutexLock lock(mutex_);
    stopped_ = true;
    threads = threads_;
  }
  for (auto& [node, pool] : threads) pool->Stop();
}

}  // namespace raftly
