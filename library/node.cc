#include "raftly/node.h"

#include <atomic>
#include <cstdio>
#include <future>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/clock.h"
#include "library/backup.h"
#include "library/directory.h"
#include "library/host.h"
#include "library/leadership_watch.h"
#include "library/logging/node_logger.h"
#include "library/metrics.h"
#include "library/open_requests.h"
#include "library/peer_certificates.h"
#include "library/randomness.h"
#include "raft/adapter/envelope.h"
#include "raft/adapter/user_code.h"
#include "raft/membership/membership_steps.h"
#include "raft/node/change_checks.h"
#include "raft/node/joiner.h"
#include "raft/node/ticker.h"
#include "raft/state/errors.h"
#include "raft/storage/node_id.h"
#include "raft/storage/partial_backup.h"
#include "raftly/advanced/adapter.h"
#include "raftly/advanced/check.h"

namespace raftly {
namespace {

constexpr Duration kRetryPause = std::chrono::milliseconds(20);
constexpr Duration kMetricsInterval = std::chrono::seconds(1);
constexpr Duration kSlowStop = std::chrono::seconds(5);
constexpr int kMaxQueuedLogLines = 10'000;

// The node that owns the current thread, and whether the application may wait for that node on it.
thread_local const Node* owner_of_thread = nullptr;
thread_local bool thread_may_block = true;
thread_local bool is_callback_thread = false;

// Returns null if TLS is off.
absl::StatusOr<std::unique_ptr<PeerCertificates>> ReadCertificates(const TlsOptions& tls, const NodeId& self) {
  if (tls.certificate.empty()) return nullptr;
  return PeerCertificates::Read({.certificate = {"tls.certificate", tls.certificate, /*is_option=*/true},
                                 .key = {"tls.key", tls.key, /*is_option=*/true},
                                 .ca_certificates = {"tls.ca_certificates", tls.ca_certificates, /*is_option=*/true}},
                                self);
}

// Whether the request had no effect, and another attempt may succeed once a leader is known.
bool LacksLeader(const absl::Status& status) {
  return (absl::IsFailedPrecondition(status) && !IsSecondCluster(status)) || absl::IsAborted(status);
}

void DescribeReplication(const NodeStatus& leader, std::map<NodeId, Node::Member>& members) {
  for (auto& [id, member] : members) {
    const auto peer = std::ranges::find(leader.peers, id, &PeerStatus::id);
    if (id == leader.id) {
      member.answers = true;
      member.lag = 0;
    } else if (peer != leader.peers.end()) {
      if (!peer->awaiting_first_reply) member.answers = peer->reachable;
      if (peer->match) member.lag = leader.commit_index - std::min(leader.commit_index, peer->match);
    }
  }
}

// Each kind of request has one private method, whose callback runs on any thread and does not block. The public forms
// wrap that method with Wait or with Deliver.
class RunningNode final : public Node, private NodeObserver {
 public:
  RunningNode(NodeOptions options, StateMachine& machine, std::unique_ptr<PeerCertificates> certificates);
  ~RunningNode() override;
  absl::Status Open();

  absl::StatusOr<std::string> Propose(std::string command, const ProposeOptions& options) override {
    return Wait<Text>([&](auto done) { BeginProposal(std::move(command), options, std::move(done)); });
  }
  void Propose(std::string command, const ProposeOptions& options,
               Callback<absl::StatusOr<std::string>> done) override {
    BeginProposal(std::move(command), options, Deliver(std::move(done)));
  }
  absl::StatusOr<std::string> NewRequestId(Duration timeout) override {
    if (KnowsRecentCommit()) return RequestIdOfNow();
    return Wait<Text>([&](auto done) { BeginRequestId(timeout, std::move(done)); });
  }
  void NewRequestId(Duration timeout, Callback<absl::StatusOr<std::string>> done) override {
    BeginRequestId(timeout, Deliver(std::move(done)));
  }
  void Read(Duration timeout, Callback<absl::Status> done) override {
    BeginRead(Freshness::kCurrent, timeout, DeliverRead(std::move(done)));
  }
  void ReadPossiblyStale(Duration timeout, Callback<absl::Status> done) override {
    BeginRead(Freshness::kPossiblyStale, timeout, DeliverRead(std::move(done)));
  }
  absl::Status AddMember(NodeId id, std::string address, Duration timeout) override {
    return Wait<absl::Status>(
        [&](auto done) { BeginChange(Addition(id, address, As::kVoter), timeout, std::move(done)); });
  }
  void AddMember(NodeId id, std::string address, Duration timeout, Callback<absl::Status> done) override {
    BeginChange(Addition(id, address, As::kVoter), timeout, Deliver(std::move(done)));
  }
  absl::Status AddLearner(NodeId id, std::string address, Duration timeout) override {
    return Wait<absl::Status>(
        [&](auto done) { BeginChange(Addition(id, address, As::kLearner), timeout, std::move(done)); });
  }
  void AddLearner(NodeId id, std::string address, Duration timeout, Callback<absl::Status> done) override {
    BeginChange(Addition(id, address, As::kLearner), timeout, Deliver(std::move(done)));
  }
  absl::Status PromoteLearner(NodeId id, Duration timeout) override {
    return Wait<absl::Status>([&](auto done) { BeginChange(Promotion(id), timeout, std::move(done)); });
  }
  void PromoteLearner(NodeId id, Duration timeout, Callback<absl::Status> done) override {
    BeginChange(Promotion(id), timeout, Deliver(std::move(done)));
  }
  absl::Status RemoveMember(NodeId id, Duration timeout) override {
    return Wait<absl::Status>([&](auto done) { BeginChange(Removal(id), timeout, std::move(done)); });
  }
  void RemoveMember(NodeId id, Duration timeout, Callback<absl::Status> done) override {
    BeginChange(Removal(id), timeout, Deliver(std::move(done)));
  }
  absl::StatusOr<NodeId> TransferLeadership(NodeId to, Duration timeout) override {
    return Wait<Text>([&](auto done) { BeginTransfer(to, timeout, std::move(done)); });
  }
  void TransferLeadership(NodeId to, Duration timeout, Callback<absl::StatusOr<NodeId>> done) override {
    BeginTransfer(to, timeout, Deliver(std::move(done)));
  }
  absl::Status Backup(std::string path, Duration timeout) override {
    return Wait<absl::Status>([&](auto done) { BeginBackup(path, timeout, std::move(done)); });
  }
  void Backup(std::string path, Duration timeout, Callback<absl::Status> done) override {
    BeginBackup(path, timeout, Deliver(std::move(done)));
  }
  Status status() const override;

 private:
  using Text = absl::StatusOr<std::string>;
  template <class Result>
  using Handle = OpenRequests::Handle<Result>;
  using Access = OpenRequests::Access;
  enum class As { kVoter, kLearner };

  absl::Status RunRead(Freshness freshness, absl::FunctionRef<void()> read, Duration timeout) override;
  void OnEvent(const NodeEvent& event) override;

  // Calls begin(done), and waits for the result.
  template <class Result, class Begin>
  Result Wait(Begin begin) {
    if (owner_of_thread == this && !thread_may_block) {
      return absl::FailedPreconditionError(
          "a callback or the state machine must not wait for its own node; use the form with a callback");
    }
    std::promise<Result> promise;
    std::future<Result> future = promise.get_future();
    begin(Callback<Result>(
        [promise = std::move(promise)](Result result) mutable { promise.set_value(std::move(result)); }));
    return future.get();
  }
  // Returns a function that runs `done` on the callback thread.
  template <class Result>
  Callback<Result> Deliver(Callback<Result> done) {
    return [this, done = std::move(done)](Result result) mutable {
      if (!done) return;
      callbacks_.Post([this, done = std::move(done), result = std::move(result)]() mutable {
        Guard("a callback", [&] { done(std::move(result)); }).IgnoreError();
      });
    };
  }
  // Runs code of the application, and stops the node if it throws.
  template <class Function>
  absl::Status Guard(const char* name, Function&& function) {
    absl::Status status = CallUserCode(name, function);
    if (!status.ok()) Fail(status);
    return status;
  }
  // The event loop reports a failure of the state machine first. So the request gets that cause, if there is one.
  template <class Result>
  void FinishWithError(const Handle<Result>& request, absl::Status why) {
    loop().Post([this, request, why = std::move(why)] { requests_.Finish(request, request->Explain(why)); });
  }
  // Runs `attempt` after a pause if a leader may be known by then. Otherwise fails the request.
  template <class Result>
  void RetryOrFail(const Handle<Result>& request, absl::Status why, bool may_retry, Task attempt) {
    const Time at = loop().Now() + kRetryPause;
    if (!may_retry || at + kRetryPause >= request->deadline()) return FinishWithError(request, std::move(why));
    loop().PostAt(at, [this, request, attempt = std::move(attempt)]() mutable {
      if (requests_.IsOpen(request->key)) attempt();
    });
  }
  // Runs `then` once the state contains every command that was acknowledged before this call.
  template <class Result>
  void WhenCurrent(const Handle<Result>& request, std::function<void()> then) {
    raft_->Read(request->deadline(), [this, request, then](absl::Status status) {
      if (status.ok()) return then();
      const bool may_retry = LacksLeader(status) || absl::IsUnavailable(status);
      RetryOrFail(request, std::move(status), may_retry, [this, request, then] { WhenCurrent(request, then); });
    });
  }

  void BeginProposal(std::string command, const ProposeOptions& options, Callback<Text> done);
  void TryProposal(const Handle<Text>& request, const Bytes& entry, bool has_envelope);
  Batching BatchingOfThisThread();
  bool KnowsRecentCommit() const;
  std::string RequestIdOfNow() const;
  void BeginRequestId(Duration timeout, Callback<Text> done);
  void BeginRead(Freshness freshness, Duration timeout, Callback<absl::Status> done);
  Callback<absl::Status> DeliverRead(Callback<absl::Status> done);
  RaftNode::MembersChange Addition(const NodeId& id, const std::string& address, As as) const;
  absl::StatusOr<Members> KeepOrReplace(const Members& now, const NodeId& id, const std::string& address,
                                        Time asked_at) const;
  static RaftNode::MembersChange Promotion(const NodeId& id);
  static RaftNode::MembersChange Removal(const NodeId& id);
  void BeginChange(RaftNode::MembersChange change, Duration timeout, Callback<absl::Status> done);
  void TryChange(const Handle<absl::Status>& request, const std::shared_ptr<RaftNode::MembersChange>& change,
                 ChangeArrival arrival);
  void BeginTransfer(const NodeId& to, Duration timeout, Callback<Text> done);
  void BeginBackup(const std::string& path, Duration timeout, Callback<absl::Status> done);
  bool ClaimBackupPath(const std::string& path);
  void ReleaseBackupPath(const std::string& path);

  void Fail(const absl::Status& why);
  void Tolerate(const absl::Status& status);
  Logger::Sink LogSink();
  void Lead(Term term, std::stop_token lost);
  void ReportMetrics();
  EventLoop& loop() { return host_.threads().loop; }

  const NodeOptions options_;
  const std::string unique_ = NewUniqueId();  // tells this node's request ids from those of all others
  mutable std::atomic<uint64_t> request_ids_ = 0;
  std::atomic<int> queued_log_lines_ = 0;
  mutable Mutex mutex_;
  absl::Status error_ ABSL_GUARDED_BY(mutex_);
  std::map<NodeId, Difference> differences_ ABSL_GUARDED_BY(mutex_);
  std::set<std::string> backup_paths_ ABSL_GUARDED_BY(mutex_);  // of the backups that have no result yet

  ThreadLoop callbacks_{"raftly-callback"};
  ThreadLoop leading_{"raftly-leading"};
  ThreadLoop losses_{"raftly-lost"};  // requests the stop of on_leading, which must not wait for a slow callback
  ThreadLoop backups_{"raftly-backup"};
  const Logger log_;
  NodeLogger node_logger_{log_, {.self = options_.id, .given = MembersOf(options_), .joins = options_.join}};
  LogRateLimiter exceptions_{std::chrono::minutes(1)};  // used only on the event loop
  EventCounters counters_;
  LeadershipWatch leadership_;
  Observers observers_{{this, &node_logger_, &leadership_}};
  const std::unique_ptr<PeerCertificates> certificates_;  // null without TLS
  std::optional<FileWatch> file_watch_;
  NodeHost host_;
  OpenRequests requests_{loop()};
  std::unique_ptr<FileLock> state_lock_;
  const std::unique_ptr<Adapter> machine_;
  std::optional<Ticker> ticker_;
  std::unique_ptr<RaftNode> raft_;  // created when the state machine is open
  std::unique_ptr<Joiner> joiner_;
  bool started_ = false;
  bool batch_is_open_ = false;  // used only on the callback thread
};

// ---- Starting and stopping ------------------------------------------------------------------------------------------

RunningNode::RunningNode(NodeOptions options, StateMachine& machine, std::unique_ptr<PeerCertificates> certificates)
    : options_(std::move(options)),
      log_(options_.id, options_.log_level, LogFormat::kText, /*fd=*/2, LogSink()),
      leadership_([this](Term term, std::stop_token lost) { Lead(term, std::move(lost)); },
                  [this](std::stop_source source) {
                    losses_.Post([source = std::move(source)]() mutable { source.request_stop(); });
                  }),
      certificates_(std::move(certificates)),
      host_(options_, log_, certificates_ ? certificates_->credentials() : nullptr,
            [this](const NodeId& node, const std::string& why) {
              node_logger_.OnPeerIdentityMismatch(node, why, loop().Now());
            }),
      machine_(Adapt({&machine, [](StateMachine*) {}}, options_.application)) {
  if (options_.on_metrics) observers_.Add(counters_);
  for (ThreadLoop* thread : {&callbacks_, &leading_, &losses_, &host_.threads().apply}) {
    thread->Post([this, thread] {
      owner_of_thread = this;
      thread_may_block = thread == &leading_;
      is_callback_thread = thread == &callbacks_;
    });
  }
}

absl::Status RunningNode::Open() {
  if (absl::Status status = CheckHasData(*host_.files(), options_); !status.ok()) return status;
  if (absl::Status status = ClaimDirectory(*host_.files(), options_); !status.ok()) return status;
  if (machine_->stored()) {
    if (absl::Status status = ClaimState(*host_.files(), options_.directory); !status.ok()) return status;
  }
  absl::StatusOr<std::unique_ptr<FileLock>> lock = OpenState(host_.files(), options_.directory, *machine_);
  if (!lock.ok()) return lock.status();
  state_lock_ = *std::move(lock);
  raft_ = std::make_unique<RaftNode>(MakeNodeConfig(options_), host_.EnvironmentWith(host_.transport()), *machine_,
                                     &observers_);
  ticker_.emplace(*raft_, *machine_, loop(), options_.tick_interval);
  if (options_.join) {
    Joiner::Config config{options_.id, options_.directory, options_.members, options_.application};
    config.on_refusal = [this](const NodeId& asked, const std::string& reason) {
      log_.Warn("not a member of the cluster yet: retrying to join", {{"cluster", asked}, {"reason", reason}});
    };
    config.on_joined = [this](bool was_refused) {
      log_.Write(was_refused ? LogLevel::kWarn : LogLevel::kInfo, "this node is a member of the cluster");
    };
    joiner_ = std::make_unique<Joiner>(std::move(config), *raft_, host_.EnvironmentWith(host_.transport()));
  }
  if (absl::Status status = raft_->Start(); !status.ok()) return status;
  started_ = true;
  RemoveMarkerOfNewState(*host_.files(), options_.directory).IgnoreError();  // The next start repeats it.
  if (certificates_ != nullptr) {
    file_watch_.emplace(std::vector{certificates_->ToWatch("certificates (NodeOptions::tls)", log_)}, log_);
    file_watch_->Start();
  }
  if (joiner_ != nullptr && HasJoined(raft_->status())) {
    log_.Info("join is ignored: the directory already belongs to a cluster; to join another, use an empty one",
              {{"directory", options_.directory}});
  }
  if (joiner_ != nullptr) joiner_->Start();
  ticker_->Start();
  if (options_.on_metrics) callbacks_.Post([this] { ReportMetrics(); });
  return absl::OkStatus();
}

RunningNode::~RunningNode() {
  RAFTLY_CHECK(owner_of_thread != this, "a node cannot be destroyed by its own callback or state machine");
  file_watch_.reset();
  leadership_.Stop();
  if (joiner_ != nullptr) joiner_->Stop();
  if (started_ && status().error.ok()) PrepareToStop(*raft_, loop(), log_);
  requests_.Close(absl::UnavailableError("the node has stopped"));
  // The timer is dropped when the loop stops.
  std::atomic<bool> was_slow = false;
  loop().PostAt(loop().Now() + kSlowStop, [this, &was_slow] {
    was_slow = true;
    log_.Warn("the node is slow to stop: it waits for on_leading, the state machine or the disk");
  });
  losses_.Stop();
  leading_.Stop();
  backups_.Stop();
  if (started_) raft_->Stop();
  host_.threads().Stop();
  if (was_slow) log_.Warn("the node has stopped");
  callbacks_.Stop();
}

// Stops the node for good. RaftNode then reports a FatalError, which is logged.
void RunningNode::Fail(const absl::Status& why) {
  {
    MutexLock lock(mutex_);
    if (!error_.ok()) return;
    error_ = why;
  }
  if (ticker_) ticker_->Stop();
  requests_.Close(absl::UnavailableError(absl::StrCat("the node has stopped: ", why.message())));
  if (joiner_ != nullptr) joiner_->Stop();
  raft_->Abort(why);
}

// Reports an exception from code that only observes the node.
void RunningNode::Tolerate(const absl::Status& status) {
  if (status.ok()) return;
  loop().Post([this, reason = std::string(status.message())] {
    if (exceptions_.Allow(reason, loop().Now()))
      log_.Warn("a function of the application has failed: the node goes on", {{"reason", reason}});
  });
}

void RunningNode::OnEvent(const NodeEvent& event) {
  if (const auto* fatal = std::get_if<FatalError>(&event)) Fail(fatal->why);
  if (const auto* found = std::get_if<StatesDiffer>(&event)) {
    MutexLock lock(mutex_);
    Difference& difference = differences_[found->peer];
    difference = {.count = difference.count + 1, .last_index = found->at};
  }
}

Node::Status RunningNode::status() const {
  const NodeStatus raft = raft_->status();
  Status result{
      .id = options_.id, .term = raft.term, .commit_index = raft.commit_index, .applied_index = raft.last_applied};
  // During a joint configuration, the old voters are still needed. A new one cannot yet stand in for any of them (§6).
  const Configuration& configuration = raft.members->configuration;
  const std::set<NodeId>& voters = configuration.joint() ? configuration.outgoing : configuration.voters;
  for (const auto& [id, member] : raft.members->nodes) result.members[id] = {member.peer_address, voters.contains(id)};
  // A node is rarely sent the entry that removes it, so its own log may still list it.
  result.removed = raft.removed;
  if (raft.removed) result.members.erase(options_.id);
  MutexLock lock(mutex_);
  result.differences = differences_;
  result.error = error_;
  if (!error_.ok()) return result;
  result.role = raft.role;
  result.leader = raft.leader;
  result.ready = raft.ready;
  if (!raft.bootstrap_blocked_by.empty()) {
    result.bootstrap_blocked = absl::FailedPreconditionError(
        absl::StrCat("bootstrap is blocked: this node is empty, and a cluster exists on ",
                     absl::StrJoin(raft.bootstrap_blocked_by, ", "),
                     "; to join it, start its other members, or call AddMember on its leader; if it is gone for good, "
                     "restart this node with InitialClusterState::kNew"));
  } else if (!raft.bootstrap_waits_for.empty()) {
    result.bootstrap_blocked = absl::UnavailableError(absl::StrCat(
        "bootstrap waits: this node is empty, and has no answer from ", absl::StrJoin(raft.bootstrap_waits_for, ", "),
        "; if this is a first start, InitialClusterState::kNew skips the wait"));
  }
  if (raft.role == Role::kLeader) DescribeReplication(raft, result.members);
  return result;
}

// ---- Hooks ---------------------------------------------------------------------------------------------------------

Logger::Sink RunningNode::LogSink() {
  if (!options_.log) return nullptr;
  return [this](LogLevel level, std::string line) {
    if (queued_log_lines_ >= kMaxQueuedLogLines) return;
    ++queued_log_lines_;
    callbacks_.Post([this, level, line = std::move(line)] {
      --queued_log_lines_;
      const absl::Status status = CallUserCode("the function NodeOptions::log", [&] { options_.log(level, line); });
      if (!status.ok()) std::fputs(absl::StrCat(line, " (", status.message(), ")\n").c_str(), stderr);
    });
  };
}

void RunningNode::Lead(Term term, std::stop_token lost) {
  if (!options_.on_leading) return;
  leading_.Post([this, term, lost = std::move(lost)] {
    if (!lost.stop_requested()) Guard("on_leading", [&] { options_.on_leading(*this, term, lost); }).IgnoreError();
  });
}

void RunningNode::ReportMetrics() {
  std::map<std::string, double> metrics = counters_.Collect(status(), raft_->status());
  metrics["raftly_corrupt_messages_total"] = static_cast<double>(host_.corrupt_messages());
  if (certificates_ != nullptr)
    metrics["raftly_certificate_expires_in_seconds"] =
        static_cast<double>(certificates_->expires_at_ms() - WallClockMs()) / 1000;
  Tolerate(CallUserCode("on_metrics", [&] { options_.on_metrics(metrics); }));
  callbacks_.PostAt(callbacks_.Now() + kMetricsInterval, [this] { ReportMetrics(); });
}

// ---- Proposals and reads --------------------------------------------------------------------------------------------

void RunningNode::BeginProposal(std::string command, const ProposeOptions& options, Callback<Text> done) {
  if (!options.request_id.empty() && !IndexOfRequestId(options.request_id))
    return done(absl::InvalidArgumentError("a request id must come from Node::NewRequestId"));
  const Envelope envelope{command, options.request_id, options_.remembered_requests, options.only_in_term};
  const bool has_envelope = NeedsEnvelope(envelope);
  TryProposal(requests_.Begin(options.timeout, std::move(done), Access::kWrite),
              Bytes(has_envelope ? EncodeEnvelope(envelope) : std::move(command)), has_envelope);
}

void RunningNode::TryProposal(const Handle<Text>& request, const Bytes& entry, bool has_envelope) {
  if (request->is_refused) return;
  auto on_result = [this, request, entry, has_envelope](absl::StatusOr<Applied> applied) {
    if (applied.ok()) {
      std::string& response = applied->result;
      return requests_.Finish(request, has_envelope ? DecodeResponse(std::move(response)) : Text(std::move(response)));
    }
    RetryOrFail(request, applied.status(), LacksLeader(applied.status()),
                [this, request, entry, has_envelope] { TryProposal(request, entry, has_envelope); });
  };
  raft_->Propose(entry, request->deadline(), std::move(on_result), BatchingOfThisThread());
}

// Results arrive in batches. The proposals that their callbacks make form one batch too. If a callback is slow, the
// node takes the earlier proposals with its next heartbeat.
Batching RunningNode::BatchingOfThisThread() {
  if (owner_of_thread != this || !is_callback_thread) return Batching::kImmediate;
  if (!std::exchange(batch_is_open_, true)) {
    callbacks_.Post([this] {
      batch_is_open_ = false;
      raft_->EndBatch();
    });
  }
  return Batching::kBatched;
}

// Unlike Status::ready, this also holds while the state machine lags. The node can then still forward proposals.
bool RunningNode::KnowsRecentCommit() const {
  const Status now = status();
  return now.ready || (!now.leader.empty() && !raft_->status().catching_up);
}

std::string RunningNode::RequestIdOfNow() const {
  return MakeRequestId(raft_->status().commit_index, absl::StrCat(unique_, "-", ++request_ids_));
}

// A node that has just started knows only an old commit index, which would make the id look too old.
void RunningNode::BeginRequestId(Duration timeout, Callback<Text> done) {
  const Handle<Text> request = requests_.Begin(timeout, std::move(done));
  const auto finish = [this, request] { requests_.Finish(request, RequestIdOfNow()); };
  KnowsRecentCommit() ? finish() : WhenCurrent(request, finish);
}

// `done` receives OK on the state machine's thread.
void RunningNode::BeginRead(Freshness freshness, Duration timeout, Callback<absl::Status> done) {
  const Handle<absl::Status> request = requests_.Begin(timeout, std::move(done));
  const auto read = [this, request] {
    raft_->WithState([this, request](const absl::Status& status) {
      status.ok() ? requests_.Finish(request, status) : FinishWithError(request, status);
    });
  };
  freshness == Freshness::kCurrent ? WhenCurrent(request, read) : read();
}

absl::Status RunningNode::RunRead(Freshness freshness, absl::FunctionRef<void()> read, Duration timeout) {
  return Wait<absl::Status>([&](Callback<absl::Status> done) {
    BeginRead(freshness, timeout, [read, done = std::move(done)](const absl::Status& status) mutable {
      done(status.ok() ? CallUserCode("the function of Read", read) : status);
    });
  });
}

// Like Deliver, but `done` receives OK on the state machine's thread.
Node::Callback<absl::Status> RunningNode::DeliverRead(Callback<absl::Status> done) {
  return [this, done = std::move(done)](absl::Status status) mutable {
    if (!done) return;
    Task call = [this, status, done = std::move(done)]() mutable {
      Tolerate(CallUserCode("the callback of Read", [&] { done(status); }));
    };
    status.ok() ? call() : callbacks_.Post(std::move(call));
  };
}

// ---- Members and backups --------------------------------------------------------------------------------------------

RaftNode::MembersChange RunningNode::Addition(const NodeId& id, const std::string& address, As as) const {
  absl::Status valid = CheckNodeId(id);
  if (valid.ok()) valid = CheckAddress(address, AddressFormOf(options_));
  return [this, valid, id, address, as, asked_at = SteadyNow()](const Members& now) -> absl::StatusOr<Members> {
    if (!valid.ok()) return valid;
    const auto joining = now.joining.find(id);
    const bool is_member = now.configuration.IsMember(id);
    const bool will_vote = now.configuration.IsVoter(id) || (is_member && now.nodes.at(id).promote) ||
                           (joining != now.joining.end() && joining->second.promote);
    if (as == As::kLearner && will_vote)
      return absl::AlreadyExistsError(absl::StrCat(id, " is a voter, or is about to become one; remove it first"));
    if (!is_member) {
      absl::StatusOr<Members> next = raftly::AddMember(now, id, {.peer_address = address}, as == As::kLearner);
      if (next.ok() && as == As::kVoter && joining != now.joining.end()) next->joining.at(id).promote = true;
      return next;
    }
    if (as == As::kLearner || will_vote) return KeepOrReplace(now, id, address, asked_at);
    const absl::StatusOr<Members> promoted = PromoteMember(now, id);
    return promoted.ok() ? KeepOrReplace(*promoted, id, address, asked_at) : promoted;
  };
}

// Keeps the member `id` if it responds at `address`. Otherwise replaces it by the node at that address.
absl::StatusOr<Members> RunningNode::KeepOrReplace(const Members& now, const NodeId& id, const std::string& address,
                                                   Time asked_at) const {
  if (now.nodes.at(id).peer_address == address) {
    const absl::StatusOr<bool> answers = MemberAnswers(id, raft_->status(), asked_at);
    if (!answers.ok()) return answers.status();
    if (*answers) return now;
  }
  // The leader has its directory, so only its address changes.
  const std::string incarnation = id == options_.id ? raft_->status().incarnation : "";
  return ReplaceMember(now, id, id, {.peer_address = address, .incarnation = incarnation});
}

RaftNode::MembersChange RunningNode::Promotion(const NodeId& id) {
  return [id](const Members& now) { return PromoteMember(now, id); };
}

RaftNode::MembersChange RunningNode::Removal(const NodeId& id) {
  return [id](const Members& now) { return raftly::RemoveMember(now, id); };
}

void RunningNode::BeginChange(RaftNode::MembersChange change, Duration timeout, Callback<absl::Status> done) {
  TryChange(requests_.Begin(timeout, std::move(done), Access::kWrite),
            std::make_shared<RaftNode::MembersChange>(std::move(change)), {SteadyNow(), raft_->status().commit_index});
}

void RunningNode::TryChange(const Handle<absl::Status>& request, const std::shared_ptr<RaftNode::MembersChange>& change,
                            ChangeArrival arrival) {
  if (request->is_refused) return;
  const auto checked = [this, change, arrival](const Members& now) {
    return CheckChange(now, (*change)(now), raft_->status(), arrival, AddressFormOf(options_));
  };
  const auto on_result = [this, request, change, arrival](const absl::StatusOr<Applied>& applied) {
    absl::Status why = WithLibraryCall(applied.status());
    const bool may_retry = absl::IsAborted(why) || AwaitsVoters(why);
    // To the application, OutOfRange would mean that the request may have taken effect.
    if (absl::IsOutOfRange(why)) why = absl::FailedPreconditionError(why.message());
    RetryOrFail(request, why, may_retry, [this, request, change, arrival] { TryChange(request, change, arrival); });
  };
  raft_->ChangeMembers(checked, request->deadline(), on_result);
}

void RunningNode::BeginTransfer(const NodeId& to, Duration timeout, Callback<Text> done) {
  const Handle<Text> request = requests_.Begin(timeout, std::move(done), Access::kWrite);
  if (request->is_refused) return;
  raft_->TransferLeadership(to, request->deadline(), [this, request](Text leader) {
    leader.ok() ? requests_.Finish(request, std::move(leader)) : FinishWithError(request, leader.status());
  });
}

// The backups of one node run one after the other, so the lock of the file refuses only those of other nodes.
bool RunningNode::ClaimBackupPath(const std::string& path) {
  MutexLock lock(mutex_);
  return backup_paths_.insert(path).second;
}

void RunningNode::ReleaseBackupPath(const std::string& path) {
  MutexLock lock(mutex_);
  backup_paths_.erase(path);
}

void RunningNode::BeginBackup(const std::string& path, Duration timeout, Callback<absl::Status> done) {
  if (!ClaimBackupPath(path)) return done(BackupIsRunningError(path));
  const Handle<absl::Status> request =
      requests_.Begin<absl::Status>(timeout, [this, path, done = std::move(done)](absl::Status status) mutable {
        ReleaseBackupPath(path);
        done(std::move(status));
      });
  WhenCurrent(request, [this, request, path] {
    backups_.Post([this, request, path] {
      const absl::Status status =
          WriteBackup(*host_.files(), *raft_, path, [&] { return requests_.IsOpen(request->key); });
      status.ok() ? requests_.Finish(request, status) : FinishWithError(request, status);
    });
  });
}

}  // namespace

absl::StatusOr<std::unique_ptr<Node>> Node::Start(NodeOptions options, StateMachine& machine) {
  if (absl::Status status = CheckOptions(options); !status.ok()) return status;
  if (absl::Status status = CheckUnused(machine); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<PeerCertificates>> certificates = ReadCertificates(options.tls, options.id);
  if (!certificates.ok()) return absl::InvalidArgumentError(certificates.status().message());
  if (options.transport == nullptr) options.listen_address = ListenAddressOf(options);
  auto node = std::make_unique<RunningNode>(std::move(options), machine, *std::move(certificates));
  if (absl::Status status = node->Open(); !status.ok()) return WithLibraryCall(status);
  MarkUsed(machine);
  return node;
}

absl::Status Node::CheckUnused(StateMachine& machine) {
  if (IsOnDisk(machine) || !static_cast<MemoryStateMachine&>(machine).has_run_) return absl::OkStatus();
  return absl::InvalidArgumentError("this state machine has been used by a node before; create a new one");
}

void Node::MarkUsed(StateMachine& machine) {
  if (!IsOnDisk(machine)) static_cast<MemoryStateMachine&>(machine).has_run_ = true;
}

}  // namespace raftly
