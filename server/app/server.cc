#include "server/app/server.h"

#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/net/token_file.h"
#include "library/randomness.h"
#include "raft/node/joiner.h"
#include "raft/state/errors.h"
#include "server/api/api.h"
#include "server/app/cluster_joiner.h"
#include "server/app/config/credentials.h"
#include "server/app/node_environment.h"
#include "server/app/node_reporter.h"
#include "server/app/remedy.h"
#include "server/app/replica_config.h"
#include "server/app/telemetry.h"
#include "server/http/engine/http_server.h"
#include "server/kv/kv_replica.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

// Time limits for the steps of a shutdown. With kGracefulStopTimeout, their sum must stay below the 5 s after which
// signals.cc forces an exit.
constexpr milliseconds kDrain{2000};             // how long a shutdown waits for requests in progress
constexpr milliseconds kFinalDrainTimeout{500};  // how long a shutdown waits to send the last responses
// How long a starting server waits for a leader before it accepts clients. An election usually takes less time.
constexpr milliseconds kStartupLeaderTimeout{500};

class FatalObserver : public NodeObserver {
 public:
  explicit FatalObserver(std::function<void(const absl::Status&)> on_fatal) : on_fatal_(std::move(on_fatal)) {}
  void OnEvent(const NodeEvent& event) override {
    if (const auto* fatal = std::get_if<FatalError>(&event)) on_fatal_(fatal->why);
  }

 private:
  const std::function<void(const absl::Status&)> on_fatal_;
};

ApiConfig ApiConfigOf(const Options& options, const Credentials& credentials) {
  ApiConfig config{.version = RAFTLY_VERSION,
                   .self = options.id,
                   .http_addresses = options.http_peers,
                   .data_dir = options.data_dir,
                   .timings = options.timings,
                   .hosts = AllowedHosts(DefaultAllowedHosts(options), options.allowed_hosts),
                   .chaos = options.chaos,
                   .peer_tls = !options.tls.certificate.path.empty(),
                   .tls = [&credentials] { return credentials.peer_http_tls(); },
                   .new_unique_id = NewUniqueId,
                   .remedy_formatter = RemedyFormatterOf(options)};
  for (const auto& [id, address] : options.peers) config.others.push_back(id);
  return config;
}

}  // namespace

// Owns all components of a server and wires them together.
class Server::Impl {
 public:
  Impl(const Options& options, const Logger& log, std::function<void(const absl::Status&)> on_fatal)
      : options_(options),
        log_(log),
        credentials_(options_, log),
        environment_(options_, log, credentials_.peers(),
                     [this](const NodeId& node, const std::string& why) {
                       telemetry_.OnPeerIdentityMismatch(node, why, environment_.loop().Now());
                     }),
        replica_(ReplicaConfig(options_), environment_.get(), environment_.watch_loop()),
        api_(WithCallbacks(ApiConfigOf(options_, credentials_)), replica_, environment_.get(), environment_.rules(),
             environment_.network()),
        reporter_(
            options_, credentials_, replica_, api_, [this] { return environment_.peer_port().error; },
            [this](const NodeId& peer) { return environment_.CheckConnection(peer); }),
        telemetry_(options_, log, environment_, replica_, api_),
        fatal_([this, on_fatal = std::move(on_fatal)](const absl::Status& why) {
          IsStorageLost(why) ? RejectClients() : on_fatal(why);
        }),
        http_({.listen = HttpListenAddress(options_),
               .headers = {{"Raftly-Node", options_.id}},
               .tls = credentials_.http(),
               .max_memory_bytes = Mebibytes(options_.http_memory_mib),
               .idle_timeout = std::chrono::ceil<milliseconds>(options_.http_idle_timeout)},
              api_.application()) {
    replica_.AddObserver(reporter_);
    // This observer exits the process on a fatal error. Add it last, so that the other observers log the error first.
    replica_.AddObserver(fatal_);
    api_.SetTokens(credentials_.tokens());
  }

  ~Impl() { Stop(); }

  absl::Status Start() {
    if (!credentials_.status().ok()) return credentials_.status();
    const absl::StatusOr<std::string> join_token = ReadTokenFile(options_.join_token);
    if (!join_token.ok()) return join_token.status();
    // Bind the HTTP port first, so that a server started twice by mistake fails before it touches the data directory.
    if (auto status = http_.Bind(); !status.ok()) return status;
    LogListening(log_, "clients", HttpListenAddress(options_), {http_.bound_address()});
    if (auto status = replica_.Start(); !status.ok()) return status;
    api_.Start();
    AwaitLeader();
    if (auto status = http_.Start(); !status.ok()) return status;
    if (options_.join) Join(*join_token);
    credentials_.Watch([this](std::shared_ptr<const TokenTable> tokens) { api_.SetTokens(std::move(tokens)); });
    return absl::OkStatus();
  }

  void ReloadCredentials() { credentials_.Reload(); }
  size_t max_connections() const { return http_.max_connections(); }
  std::vector<std::string> paths() { return api_.router().paths(); }

  void Stop() {
    if (stopped_) return;
    stopped_ = true;
    if (joiner_ != nullptr) joiner_->Stop();
    credentials_.Stop();
    PrepareToStop(replica_.node(), environment_.loop(), log_);
    api_.EndStreams();
    replica_.watch_hub().Stop();
    if (!http_.Drain(Now() + kDrain))
      log_.Warn("requests did not finish before the shutdown: their clients are told that the outcome is unknown");
    replica_.service().Stop();
    api_.CancelCalls();
    replica_.node().Stop();
    http_.Drain(Now() + kFinalDrainTimeout);
    http_.Stop();
    api_.Stop();
    environment_.Stop();
  }

 private:
  ApiConfig WithCallbacks(ApiConfig config) {
    config.peer_port_error = [this] { return environment_.peer_port().error; };
    config.on_request_completed = [this](const CompletedRequest& served) {
      reporter_.OnRequestCompleted(served);
      telemetry_.OnRequestCompleted(served);
    };
    config.own_report = [this] { return reporter_.Report(); };
    config.on_rejected = [this](const HttpRequest& request, int status) { telemetry_.OnRejected(request, status); };
    config.on_fault_changed = [this](const FaultEvent& event) { telemetry_.OnFaultChanged(event); };
    return config;
  }

  // A node that has lost its storage does not exit. Its memory may hold the last copy of the data, the health
  // assessment needs its report, and a supervisor would restart it on an empty or wrong directory.
  void RejectClients() {
    replica_.service().Stop();
    replica_.watch_hub().Stop();
  }

  Time Now() { return environment_.loop().Now(); }
  NodeStatus status() { return replica_.node().status(); }

  // Waits until a restarted node knows a leader and has caught up, so that it can answer its first clients. Gives up
  // after kStartupLeaderTimeout, because operators need the HTTP API even if there is no leader.
  void AwaitLeader() {
    const auto can_answer = [this] {
      const NodeStatus now = status();
      return now.last_index == Index{0} || now.repairing || (!now.leader.empty() && now.ready);
    };
    const Time until = Now() + kStartupLeaderTimeout;
    while (!can_answer() && Now() < until)
      replica_.leaders().Await(replica_.leaders().view().version, Now() + milliseconds(5));
  }

  void Join(const std::string& token) {
    // The other cluster would add a node that can never accept its log.
    if (const NodeStatus now = status();
        now.may_vote && now.members->nodes.size() == 1 && now.members->nodes.contains(options_.id)) {
      return log_.Warn(
          "-join is ignored: the data directory holds a cluster of only this node; to join another, empty it",
          {{"data_dir", options_.data_dir}});
    }
    if (HasJoined(status())) {
      return log_.Info(
          "-join is ignored: the data directory already belongs to a cluster; to join another, use an empty one",
          {{"data_dir", options_.data_dir}});
    }
    joiner_ = std::make_unique<ClusterJoiner>(
        options_, status().incarnation, token,
        ClusterJoiner::Dependencies{
            .status = [this] { return status(); },
            .introduce = [this](std::set<NodeId> members) { replica_.node().IntroduceMembers(std::move(members)); },
            .tls = credentials_.peer_http_tls(),
            .on_rejected = [this](const absl::Status& why) { fatal_.OnEvent(FatalError{why}); }},
        log_);
  }

  const Options options_;
  const Logger& log_;
  bool stopped_ = false;

  Credentials credentials_;
  NodeEnvironment environment_;
  KvReplica replica_;
  Api api_;
  NodeReporter reporter_;
  Telemetry telemetry_;
  FatalObserver fatal_;
  HttpServer http_;
  std::unique_ptr<ClusterJoiner> joiner_;
};

Server::Server(const Options& options, const Logger& log, std::function<void(const absl::Status&)> on_fatal)
    : impl_(std::make_unique<Impl>(options, log, std::move(on_fatal))) {}
Server::~Server() = default;

absl::Status Server::Start() { return impl_->Start(); }
size_t Server::max_connections() const { return impl_->max_connections(); }
std::vector<std::string> Server::paths() const { return impl_->paths(); }
void Server::ReloadCredentials() { impl_->ReloadCredentials(); }
void Server::Stop() { impl_->Stop(); }

}  // namespace raftly
