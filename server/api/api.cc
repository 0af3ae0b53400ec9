#include "server/api/api.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "server/api/assets.h"
#include "server/api/cluster_api.h"
#include "server/api/event_api.h"
#include "server/api/health_api.h"
#include "server/api/kv/watch_api.h"
#include "server/api/leader_api.h"
#include "server/api/log_api.h"
#include "server/api/status_api.h"

namespace raftly {
namespace {

// Operators choose an election timeout of at least ten round trips (docs/operations/networks.md).
std::chrono::milliseconds LongestRoundTrip(const Timings& timings) {
  return std::chrono::ceil<std::chrono::milliseconds>(
      std::min<Duration>(timings.election_timeout / 10, std::chrono::seconds(1)));
}

}  // namespace

Api::Api(ApiConfig config, KvReplica& replica, const Environment& environment, NetworkRules& rules,
         const NetworkProxy& network)
    : replica_(replica),
      node_(replica, environment, config.data_dir),
      member_addresses_(config.self, config.others, config.http_addresses),
      peers_([this](const NodeId& node) { return member_addresses_.HttpAddressOf(node); }, config.tls,
             [this] { return node_.status().cluster_id; }, LongestRoundTrip(config.timings)),
      fan_out_(
          config.self, [this] { return member_addresses_.nodes(); },
          [this](const HttpRequest& request) { return router_.HandleLocally(request); }, peers_,
          LongestRoundTrip(config.timings)),
      leader_proxy_(config.self, peers_, replica.leaders()),
      events_(absl::StrCat(absl::Hex(WallClockMs()))),
      watcher_(fan_out_, events_),
      history_(config.self),
      faults_(rules, timers_,
              [this, report = config.on_fault_changed](const FaultEvent& event) {
                history_.Add(timers_.Now(), ToHistoryEvent(event));
                if (report) report(event);
              }),
      monitor_({.loop = timers_,
                .fan_out = fan_out_,
                .peers = peers_,
                .history = history_,
                .status = [this] { return node_.status(); },
                .own_report = config.own_report,
                .on_assessed =
                    [this](const ClusterHealth& health) {
                      events_.SetLatestState(
                          Topic::kHealth,
                          {.type = "health", .timestamp_ms = health.timestamp_ms, .data = ToJson(health)});
                    },
                .remedy_formatter = config.remedy_formatter}),
      kv_api_(replica.service(),
              [this](const HttpRequest& request, HttpResponse rejection) {
                return request_filter_.LimitRejections(request, std::move(rejection));
              }),
      chaos_api_(
          config.self, [this] { return member_addresses_.nodes(); }, faults_, [&network] { return network.traffic(); }),
      cluster_chaos_api_(fan_out_),
      snapshot_api_({.self = config.self,
                     .service = replica.service(),
                     .cluster_id = [this] { return node_.status().cluster_id; },
                     .snapshot_is_current =
                         [this] {
                           const NodeStatus status = node_.status();
                           return status.snapshot_index >= status.last_applied;
                         },
                     .take_snapshot = [this] { return node_.TakeSnapshot(); },
                     .read_snapshot = [this](Index index, uint64_t offset,
                                             uint64_t size) { return node_.ReadSnapshot(index, offset, size); }}),
      members_api_({.leader_proxy = leader_proxy_,
                    .version = config.version,
                    .status = [this] { return node_.status(); },
                    .change = [this](RaftNode::MembersChange change) { return node_.ChangeMembers(std::move(change)); },
                    .note_join_attempt = std::bind_front(&RaftNode::NoteJoinAttempt, &replica_.node()),
                    .remedy_formatter = config.remedy_formatter}),
      config_api_(
          config.self, config.timings, [this](Timings timings) { replica_.node().SetTimings(timings); }, fan_out_),
      access_(
          [this](const NodeId& node, std::string_view cluster_id) {
            const std::string own_id = node_.status().cluster_id;
            return member_addresses_.Has(node) && (own_id.empty() || own_id == cluster_id);
          },
          config.self, [new_unique_id = config.new_unique_id] { return new_unique_id() + new_unique_id(); },
          {.chaos = config.chaos, .peer_tls = config.peer_tls}),
      request_filter_(router_, std::move(config.on_request_completed), [this] { replica_.node().EndBatch(); },
                      {.hosts = std::move(config.hosts),
                       .chaos = config.chaos,
                       .access = &access_,
                       .on_rejected = std::move(config.on_rejected)}) {
  replica.AddObserver(member_addresses_);
  RegisterAll(config);
}

void Api::RegisterAll(const ApiConfig& config) {
  access_.Register(router_);
  kv_api_.Register(router_);
  RegisterStatusApi(
      router_, [this] { return node_.status(); }, [this] { return replica_.store().changes().bounds().begin.index; },
      config.peer_port_error);
  RegisterLogApi(router_, [this](size_t n) { return node_.Tail(n); });
  RegisterClusterApi(router_, fan_out_);
  RegisterHealthApi(
      router_, config.own_report, [this] { return node_.status().cluster_id; }, monitor_, history_, fan_out_);
  RegisterEventApi(router_, watcher_, events_);
  RegisterWatchApi(router_, replica_.watch_hub(), replica_.service());
  chaos_api_.Register(router_);
  cluster_chaos_api_.Register(router_);
  snapshot_api_.Register(router_);
  RegisterLeaderApi(router_, leader_proxy_, [this](const NodeId& to) { return node_.TransferLeadership(to); });
  members_api_.Register(router_);
  config_api_.Register(router_);
  RegisterAssets(router_);
}

void Api::Stop() {
  timers_.Stop();
  watcher_.Stop();
  fan_out_.Stop();
}

}  // namespace raftly
