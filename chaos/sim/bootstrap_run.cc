#include "chaos/sim/bootstrap_run.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "chaos/sim/sim_cluster.h"
#include "raft/membership/membership_steps.h"
#include "raft/state/errors.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

constexpr int kOperatorSteps = 8;
// A round trip on a slow link takes longer than an election among the other nodes, but is still in time.
constexpr Duration kSlowLinkLatency = 450ms;
// A node needs a moment to handle a message that has arrived.
constexpr Duration kReactionTime = 20ms;
constexpr Duration kBootstrapTimeout = 20s;

bool IsCommand(const Entry& entry) { return entry.type == EntryType::kNormal && !entry.data.empty(); }

// The checks look only at the logs, which stay too short for a snapshot.
class NoState final : public RawStateMachine {
  std::string Apply(const Entry&) override { return {}; }
  Traits traits() const override { return {.verifies_state = false}; }
  Format format() const override { return {"none", 1}; }
  std::unique_ptr<StateExporter> Save() override { return nullptr; }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override { return nullptr; }
};

class BootstrapRun {
 public:
  BootstrapRun(uint64_t seed, const Protections& protections, std::function<void(Reply&)> tamper)
      : protections_(protections),
        tamper_(std::move(tamper)),
        random_(Mix64(seed ^ 0xf0d1)),
        is_cautious_(random_.Chance(750)),
        is_loopback_(random_.Chance(400)),
        scheduler_(Mix64(seed)) {
    for (const NodeId& id : SimCluster::Ids(random_.Chance(700) ? 3 : 5)) hosts_[id].id = id;
  }
  ~BootstrapRun() {
    for (auto& [id, host] : hosts_) Stop(host);
    scheduler_.Close();
  }

  BootstrapResult Go() {
    const bool begins_alone = hosts_.begin()->second.starts_alone = random_.Chance(400);
    for (auto& [id, host] : hosts_) {
      host.slow = random_.Chance(200);
      if (host.starts_alone || (!begins_alone && random_.Chance(850))) Start(host);
    }
    Wait(random_.Chance(300) ? 10ms : 3s);
    if (begins_alone && random_.Chance(500)) Grow();
    for (int step = 0; step < kOperatorSteps && !scheduler_.stopped(); ++step) Operate();
    StartAfresh();
    result_.hash = scheduler_.hash();
    return std::move(result_);
  }

 private:
  class Process;
  struct Host {
    NodeId id;
    SimDisk disk{{}, /*seed=*/1};
    Process* process = nullptr;  // null while the node is down
    bool starts_alone = false;
    bool slow = false;
    Time connected_since;  // kNever while its links are cut
    Time wiped_at;
    bool has_log = false;
    Time member_since = kNever;  // since when its process has had a cluster id, or has been the only initial member
    Time leads_since = kNever;
    std::set<std::string> commands;  // in its log
    std::map<NodeId, Time> heard;    // when each member of a cluster first spoke to it while it was empty
  };

  // One run of a node. It watches the node's messages, but judges them by what their senders really are.
  class Process final : public NodeObserver, public Transport {
   public:
    Process(BootstrapRun& run, Host& host, const NodeConfig& config, uint64_t seed)
        : run_(run),
          host_(host),
          loop_(run.scheduler_, kEnvironment, {}, {}),
          transport_(run.network_, host.id, loop_),
          node_(std::in_place, config, Environment{loop_, loop_, loop_, loop_, host.disk, *this, seed}, machine_,
                this) {}

    RaftNode& node() { return *node_; }
    bool ForgotCluster() const { return recovered_command_ && node_->status().cluster_id.empty(); }
    void End() {
      loop_.Die();
      node_->Stop([] {});
      while (loop_.RunPendingTask()) {
      }
      loop_.Discard();
      node_.reset();
    }

   private:
    void OnStep(Time now, const RaftCore& core) override {
      const bool had_log = std::exchange(host_.has_log, bool{core.log().last().index});
      host_.commands.clear();
      for (Index index = core.log().first(); index <= core.log().last().index; ++index) {
        if (const Entry& entry = core.log().At(index); IsCommand(entry)) host_.commands.emplace(entry.data.view());
      }
      if (core.role() != Role::kLeader) {
        host_.leads_since = kNever;
      } else if (host_.leads_since == kNever) {
        host_.leads_since = now;
        CheckElection(had_log);
      }
      if (host_.member_since == kNever && (host_.starts_alone || !node_->status().cluster_id.empty()))
        host_.member_since = now;
    }
    void OnRecovered(const Wal::OpenResult& opened, Duration) override {
      recovered_command_ = std::ranges::any_of(opened.entries, IsCommand);
    }

    absl::Status Start(Handler handler) override {
      return transport_.Start([this, handler = std::move(handler)](Request&& request, ReplyFn&& reply) {
        if (!HeaderOf(request).cluster_id.empty()) Hear(SenderOf(request));
        const bool bootstraps = IsBootstrapVote(request);
        handler(std::move(request),
                [this, bootstraps, reply = std::move(reply)](absl::StatusOr<Reply>&& answer) mutable {
                  if (answer.ok() && MembershipOf(*answer) != nullptr) {
                    const auto* vote = std::get_if<VoteReply>(&*answer);
                    if (vote != nullptr && vote->granted) CheckVote(bootstraps);
                    if (run_.tamper_) run_.tamper_(*answer);
                  }
                  reply(std::move(answer));
                });
      });
    }
    void Call(const NodeId& to, Request request, Duration timeout, ReplyFn done) override {
      if (std::holds_alternative<VoteRequest>(request)) CheckVote(IsBootstrapVote(request));
      transport_.Call(to, std::move(request), timeout,
                      [this, to, sent = loop_.Now(), done = std::move(done)](absl::StatusOr<Reply>&& reply) mutable {
                        if ((reply.ok() || IsPeerRejected(reply.status())) && run_.hosts_.at(to).member_since <= sent)
                          Hear(to);
                        done(std::move(reply));
                      });
    }
    void Stop() override { transport_.Stop(); }
    void OnPeerFailureSuspected(PeerFailureFn) override {}

    static bool IsBootstrapVote(const Request& request) {
      const auto* vote = std::get_if<VoteRequest>(&request);
      return vote != nullptr && !vote->last_log.index;
    }
    bool HasHeard(const Host& member) const {
      return host_.heard.contains(member.id) && host_.heard.at(member.id) > member.wiped_at;
    }
    void Hear(const NodeId& member) {
      if (!host_.has_log && !HasHeard(run_.hosts_.at(member))) host_.heard[member] = loop_.Now();
    }
    // `bootstraps` says that the candidate has no log.
    void CheckVote(bool bootstraps) {
      const NodeStatus status = node_->status();
      const auto own = status.members->nodes.find(host_.id);
      if (own != status.members->nodes.end() && own->second.incarnation == status.incarnation) host_.heard.clear();
      for (const auto& [id, other] : run_.hosts_) {
        if (HasHeard(other) && loop_.Now() > host_.heard.at(id) + kReactionTime && (bootstraps || run_.is_cautious_)) {
          run_.Fail({.kind = bootstraps ? Violation::kBootstrapsAfterVeto : Violation::kVotesAfterVeto,
                     .node = host_.id,
                     .other = id});
        }
        if (bootstraps && WasReachableAtStart(other, other.member_since))
          run_.Fail({.kind = Violation::kBootstrapsWithoutAsking, .node = host_.id, .other = id});
      }
    }
    void CheckElection(bool had_log) {
      for (const auto& [id, other] : run_.hosts_) {
        if (!run_.is_cautious_) break;
        if (host_.starts_alone && !had_log) {
          if (WasReachableAtStart(other, other.leads_since) && run_.Lists(other, host_))
            run_.Fail({.kind = Violation::kBootstrapsWithoutListening, .node = host_.id, .other = id});
        } else if (!run_.is_loopback_ && run_.HasWriteThatLacks(other, host_)) {
          run_.Fail({.kind = Violation::kBootstrapLosesWrite, .node = host_.id, .other = id});
        }
      }
      if (!had_log) run_.OnBootstrapped(host_);
    }
    // Whether `other` has been connected to this process since its start, and `since` is earlier too.
    bool WasReachableAtStart(const Host& other, Time since) const {
      return std::max({since, other.connected_since, host_.connected_since}) < started_at_;
    }

    BootstrapRun& run_;
    Host& host_;
    SimExecutor loop_;
    const Time started_at_ = loop_.Now();
    bool recovered_command_ = false;
    NoState machine_;
    InMemTransport transport_;
    std::optional<RaftNode> node_;
  };

  // Does the same to one or more nodes at once, sometimes while all others are down, and then waits.
  void Operate() {
    const uint64_t action = random_.Below(8);
    const bool is_outage = random_.Chance(150);
    for (auto& [id, host] : hosts_) {
      if (is_outage) Stop(host);
      if (!random_.Chance(is_outage ? 650 : 400)) continue;
      if (action == 0) {
        Stop(host);
      } else if (action == 1) {
        Connect(host, host.connected_since == kNever);
      } else if (action == 2) {
        Add(host);
      } else {
        if (action < 5) Wipe(host, /*keeps_flags=*/random_.Chance(500));
        if (action == 5) LoseIdentityFile(host);
        Start(host);
      }
    }
    Wait(random_.Between(1ms, 3s));
    Write();
  }

  // Adds the other nodes to the one that has begun alone, and lets one of them lead.
  void Grow() {
    for (auto& [id, host] : hosts_) {
      if (host.starts_alone) continue;
      Start(host);
      Add(host);
      Wait(2s);
    }
    Host& first = hosts_.begin()->second;
    Stop(first);
    Wait(2s);
    if (random_.Chance(500)) Wipe(first, /*keeps_flags=*/true);
    Start(first);
  }

  // Sends a new command to each node.
  void Write() {
    for (auto& [id, host] : hosts_) {
      if (host.process == nullptr) continue;
      std::string command = absl::StrCat(++commands_);
      host.process->node().Propose(Bytes(command), scheduler_.now() + 1s, [this, command](const auto& applied) {
        if (applied.ok()) acknowledged_.insert(command);
      });
    }
    Wait(random_.Between(1ms, 100ms));
  }

  void StartAfresh() {
    for (auto& [id, host] : hosts_) {
      host.slow = false;
      Connect(host, true);
    }
    for (auto& [id, host] : hosts_) {
      Wait(random_.Between(1ms, 2s));
      Wipe(host, /*keeps_flags=*/false);
      Start(host);
    }
    // A node that the old cluster had not recorded yet may have fetched its log again.
    if (CountLogs() > 0) return;
    for (const Time end = scheduler_.now() + kBootstrapTimeout; !scheduler_.stopped(); Wait(100ms)) {
      const auto votes = [](const auto& one) {
        const NodeStatus status = one.second.process->node().status();
        return status.ready && status.may_vote;
      };
      if (std::ranges::all_of(hosts_, votes)) return;
      if (scheduler_.now() >= end) Fail({.kind = Violation::kEmptyNodesNeverBootstrap, .time = kBootstrapTimeout});
    }
  }

  void Start(Host& host) {
    Stop(host);
    Note(host, host.starts_alone ? "starts without peers" : "starts");
    const uint64_t number = processes_.size() + 1;
    NodeConfig config{.core = {.self = host.id, .protections = protections_},
                      .initial_cluster_state = is_cautious_ ? InitialClusterState::kAuto : InitialClusterState::kNew,
                      .new_admission_key = [number, keys = uint64_t{0}]() mutable { return UniqueId(number, ++keys); },
                      .data_dir = "data",
                      .fresh_ids = {UniqueId(Mix64(number), number), UniqueId(Mix64(~number), number)},
                      .wal = {.reserve_bytes = 16 << 10, .low_water_bytes = 4 << 10, .delete_reserve_bytes = 0}};
    config.snapshots.reserve_bytes = 0;
    for (const auto& [id, peer] : hosts_) {
      if (id != host.id && host.starts_alone) continue;
      if (id != host.id) config.core.peers.push_back(id);
      config.first_members[id].peer_address = AddressOf(id);
    }
    host.process = processes_.emplace_back(std::make_unique<Process>(*this, host, config, random_.Next())).get();
    if (const absl::Status started = host.process->node().Start(); !started.ok())
      Fail({.kind = Violation::kOwnDirectoryRejected, .detail = std::string(started.message())});
    if (host.process->ForgotCluster()) Fail({.kind = Violation::kClusterIdForgotten, .node = host.id});
  }
  void Stop(Host& host) {
    if (host.process == nullptr) return;
    Note(host, "stops");
    std::exchange(host.process, nullptr)->End();
    host.disk.Fail(SimDisk::Crash::kProcess);
    host.member_since = host.leads_since = kNever;
    // Only a cautious node remembers what it has heard, and only if it has had time to write that down.
    std::erase_if(host.heard,
                  [&](const auto& one) { return !is_cautious_ || scheduler_.now() <= one.second + kReactionTime; });
  }
  void LoseIdentityFile(Host& host) {
    Stop(host);
    Note(host, "loses its identity file");
    RAFTLY_CHECK(host.disk.Remove(IdentityPath("data")).ok(), "a healthy disk cannot delete a file");
    if (!host.has_log) host.heard.clear();
  }
  void Wipe(Host& host, bool keeps_flags) {
    Stop(host);
    Note(host, "loses its data directory");
    host.disk.Wipe();
    host.wiped_at = scheduler_.now();
    host.has_log = false;
    host.starts_alone &= keeps_flags;
    host.commands.clear();
    host.heard.clear();
  }
  void Connect(Host& host, bool connected) {
    if (connected == (host.connected_since != kNever)) return;
    Note(host, connected ? "is connected again" : "is cut off");
    host.connected_since = connected ? scheduler_.now() : kNever;
  }
  // Asks all nodes to add or replace `added`. Only a leader does so.
  void Add(const Host& added) {
    Note(added, "is to be added");
    const auto change = [id = added.id, member = Member{.peer_address = AddressOf(added.id)}](const Members& now) {
      return now.nodes.contains(id) ? ReplaceMember(now, id, id, member)
                                    : AddMember(now, id, member, /*stays_learner=*/false);
    };
    for (auto& [id, host] : hosts_) {
      if (host.process != nullptr)
        host.process->node().ChangeMembers(change, scheduler_.now() + 1s, [](const auto&) {});
    }
  }

  void Carry(const InMemEnvelope& envelope, Task deliver) {
    const Host &from = hosts_.at(envelope.from()), &to = hosts_.at(envelope.to());
    if (from.connected_since == kNever || to.connected_since == kNever) return;
    const Duration latency = scheduler_.random().Between(100us, from.slow || to.slow ? kSlowLinkLatency : 5ms);
    // A connection ends with its process.
    scheduler_.At(scheduler_.now() + latency, kEnvironment,
                  [&from, sender = from.process, deliver = std::move(deliver)]() mutable {
                    if (from.process == sender) deliver();
                  });
  }

  void OnBootstrapped(const Host& leader) {
    Note(leader, "bootstraps a cluster");
    if (CountLogs() == 1 || scheduler_.stopped()) return;
    result_.ended_early = true;
    scheduler_.Stop();
  }
  void Fail(Violation violation) {
    if (!scheduler_.stopped()) result_.violation = std::move(violation);
    scheduler_.Stop();
  }
  std::string AddressOf(const NodeId& id) const {
    return is_loopback_ ? absl::StrCat("127.0.0.1:700", id.substr(1)) : SimCluster::AddressOf(id);
  }
  static bool Lists(const Host& leader, const Host& member) {
    return leader.process->node().status().members->nodes.contains(member.id);
  }
  bool HasWriteThatLacks(const Host& holder, const Host& leader) const {
    return std::ranges::any_of(holder.commands, [&](const std::string& command) {
      return acknowledged_.contains(command) && !leader.commands.contains(command);
    });
  }
  int64_t CountLogs() const {
    return std::ranges::count_if(hosts_, [](const auto& one) { return one.second.has_log; });
  }
  void Wait(Duration time) { scheduler_.RunUntil(scheduler_.now() + time); }
  void Note(const Host& host, const char* what) {
    if (scheduler_.stopped()) return;
    result_.trace.push_back(
        absl::StrFormat("%10.6fs  %s %s", scheduler_.now().time_since_epoch().count() / 1e9, host.id, what));
  }

  const Protections protections_;
  const std::function<void(Reply&)> tamper_;
  Random random_;  // for the operator
  const bool is_cautious_;
  const bool is_loopback_;
  int commands_ = 0;
  std::set<std::string> acknowledged_;
  BootstrapResult result_;
  SimScheduler scheduler_;
  InMemNetwork network_{[this](const InMemEnvelope& envelope, Task deliver) { Carry(envelope, std::move(deliver)); }};
  std::map<NodeId, Host> hosts_;
  std::vector<std::unique_ptr<Process>> processes_;  // ended ones too, because timers still refer to them
};

}  // namespace

bool SuitsBootstrapRun(Protections protections) {
  protections.veto_suspends_vote = protections.wait_for_peers = true;
  protections.listen_before_bootstrap = protections.prove_cluster_id = true;
  return protections == Protections{};
}

BootstrapResult RunBootstrap(uint64_t seed, const Protections& protections, const std::function<void(Reply&)>& tamper) {
  return BootstrapRun(seed, protections, tamper).Go();
}

}  // namespace raftly
