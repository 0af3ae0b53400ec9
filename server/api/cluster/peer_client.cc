#include "server/api/cluster/peer_client.h"

#include <httplib.h>

#include <algorithm>
#include <atomic>
#include <map>
#include <utility>
#include <vector>

#include "base/mutex.h"
#include "raft/env/thread_loop.h"
#include "raftly/advanced/check.h"
#include "server/api/access/access_control.h"
#include "server/http/client/http_client.h"
#include "server/http/client/httplib_versions.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// Reuse a connection only if it has been idle for less than this, well below the server's default idle timeout. If
// the server closed the connection just as we sent a write, we could not tell whether the write was executed.
constexpr std::chrono::seconds kReuseWithin{20};
constexpr size_t kMaxIdlePerPeer = 64;
constexpr milliseconds kMinConnectTimeout{500};

using Connection = std::shared_ptr<httplib::Client>;

PeerResponse Failure(PeerResponse::Outcome outcome, std::string error) { return {outcome, {}, std::move(error)}; }

// Returns a readable message for `error`. httplib's own error texts are single words, such as "Read".
const char* Explain(httplib::Error error) {
  if (const char* tls = TlsErrorMessage(error)) return tls;
  switch (error) {
    case httplib::Error::Connection:
    case httplib::Error::BindIPAddress:
      return "cannot connect";
    case httplib::Error::ConnectionTimeout:
      return "cannot connect in time";
    case httplib::Error::Write:
      return "the connection broke while the request was sent";
    case httplib::Error::Read:
      return "no answer in time, or the connection broke";
    case httplib::Error::Canceled:
      return "the response is too large";
    default:
      return "the HTTP exchange failed";
  }
}

HttpResponse Convert(httplib::Response& response) {
  HttpResponse out{.status = response.status, .body = std::move(response.body)};
  out.content_type = response.get_header_value("Content-Type");
  out.headers.assign(response.headers.begin(), response.headers.end());
  return out;
}

}  // namespace

class PeerClient::Impl {
 public:
  Impl(Tls tls, milliseconds round_trip)
      : tls_(std::move(tls)), connect_timeout_(std::max(kMinConnectTimeout, 2 * round_trip)) {}

  PeerResponse Call(const NodeId& peer, const Address& address, const HttpRequest& request, milliseconds timeout) {
    const Destination to{address, tls_ ? tls_() : nullptr};
    const uint64_t call = ++calls_;
    const Connection connection = Acquire(peer, to, call);
    if (connection == nullptr) return Failure(PeerResponse::Outcome::kNotSent, "the node is stopping");
    // httplib's timeout applies to each read, so it does not stop a peer that keeps sending, for example headers.
    deadlines_.PostAt(deadlines_.Now() + connect_timeout_ + timeout, [this, call] { Cancel(call); });
    PeerResponse answer = Send(*connection, request, timeout);
    Release(peer, to, call);
    return answer;
  }

  void Stop() {
    MutexLock lock(mutex_);
    stopped_ = true;
    idle_.clear();
    for (const auto& [call, connection] : in_use_) connection->stop();
  }

 private:
  struct Destination {
    Address address;
    std::shared_ptr<const TlsMaterial> tls;  // the certificates for the connection; null: plain HTTP

    bool operator==(const Destination&) const = default;
  };
  struct Idle {
    Connection connection;
    Destination to;
    steady_clock::time_point since;
  };

  PeerResponse Send(httplib::Client& client, const HttpRequest& request, milliseconds timeout) const {
    timeout = std::max(timeout, milliseconds(1));
    client.set_connection_timeout(std::min(timeout, connect_timeout_));
    client.set_read_timeout(timeout);
    client.set_write_timeout(timeout);
    httplib::Request out;
    out.method = request.method;
    out.path = request.target;
    for (const auto& [name, value] : request.headers) out.headers.emplace(name, value);
    if (request.caller != nullptr) out.set_header(kCallerHeader, CallerHeader(*request.caller));
    out.body = request.body;
    auto result = SendToNode(client, std::move(out));
    if (result && !ComesFromRaftly(*result)) {
      return Failure(PeerResponse::Outcome::kNoResponse, DescribeForeignResponse(result->status));
    }
    if (result) return {PeerResponse::Outcome::kResponded, Convert(*result), {}};
    const auto outcome =
        CertainlyNotSent(result.error()) ? PeerResponse::Outcome::kNotSent : PeerResponse::Outcome::kNoResponse;
    return {outcome, {}, Explain(result.error()), result.error() == httplib::Error::SSLServerVerification};
  }

  // Ends a call that is still in progress. Its connection is not reused.
  void Cancel(uint64_t call) {
    Connection connection;
    {
      MutexLock lock(mutex_);
      if (auto found = in_use_.extract(call)) connection = std::move(found.mapped());
    }
    if (connection != nullptr) connection->stop();  // may wait for a TLS handshake, so the lock must not be held
  }

  static Connection Connect(const Destination& to) {
    auto made = NewHttpClient(to.address, to.tls.get());
    RAFTLY_CHECK(made.ok(), "validated certificates must be usable");
    Connection client = *std::move(made);
    client->set_keep_alive(true);
    client->set_tcp_nodelay(true);
    SendPathsAsTheyAre(*client);
    client->set_follow_location(false);
    client->set_decompress(false);
    return client;
  }

  // Returns an idle connection to `peer`, or a new one if there is none. Prefers the most recently used one, so that
  // surplus connections expire. Returns nullptr after Stop.
  Connection Acquire(const NodeId& peer, const Destination& to, uint64_t call) {
    MutexLock lock(mutex_);
    if (stopped_) return nullptr;
    std::vector<Idle>& idle = idle_[peer];
    const auto oldest = steady_clock::now() - kReuseWithin;
    std::erase_if(idle, [&](const Idle& one) { return one.since < oldest || one.to != to; });
    Connection connection;
    if (idle.empty()) {
      connection = Connect(to);
    } else {
      connection = std::move(idle.back().connection);
      idle.pop_back();
    }
    in_use_.emplace(call, connection);
    return connection;
  }

  // Keeps an httplib client for reuse, even after a failed request: httplib has then closed the socket, and connects
  // again when needed. Creating an HTTPS client is expensive, and a peer that is down is asked several times per
  // second.
  void Release(const NodeId& peer, const Destination& to, uint64_t call) {
    MutexLock lock(mutex_);
    auto used = in_use_.extract(call);
    std::vector<Idle>& idle = idle_[peer];
    if (used.empty() || stopped_ || idle.size() >= kMaxIdlePerPeer) return;
    idle.push_back({std::move(used.mapped()), to, steady_clock::now()});
  }

  const Tls tls_;
  const milliseconds connect_timeout_;
  Mutex mutex_;
  bool stopped_ ABSL_GUARDED_BY(mutex_) = false;
  std::map<NodeId, std::vector<Idle>> idle_ ABSL_GUARDED_BY(mutex_);
  std::atomic<uint64_t> calls_ = 0;
  std::map<uint64_t, Connection> in_use_ ABSL_GUARDED_BY(mutex_);  // by the number of the call
  ThreadLoop deadlines_{"raftly-deadline"};
};

PeerClient::PeerClient(Addresses addresses, Tls tls, std::function<std::string()> cluster_id, milliseconds round_trip)
    : addresses_(std::move(addresses)),
      impl_(std::make_unique<Impl>(std::move(tls), round_trip)),
      cluster_id_(std::move(cluster_id)) {}
PeerClient::~PeerClient() = default;

PeerResponse PeerClient::Call(const NodeId& peer, const HttpRequest& request, milliseconds timeout) {
  const std::optional<Address> address = addresses_(peer);
  if (!address) return Failure(PeerResponse::Outcome::kNotSent, "the HTTP address of " + peer + " is unknown");
  return CallAt(peer, *address, request, timeout);
}

PeerResponse PeerClient::CallAt(const NodeId& peer, const Address& address, const HttpRequest& request,
                                milliseconds timeout) {
  HttpRequest outgoing = request;
  if (cluster_id_) outgoing.headers.emplace_back(kClusterHeader, cluster_id_());
  return impl_->Call(peer, address, outgoing, timeout);
}
void PeerClient::Stop() { impl_->Stop(); }

}  // namespace raftly
