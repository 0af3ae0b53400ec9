#include "server/app/node_reporter.h"

#include <sys/statvfs.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/readable.h"
#include "raft/state/errors.h"
#include "server/api/health/assessment.h"
#include "server/app/config/memory_size.h"

namespace raftly {
namespace {

// The dashboard marks its own requests with this header, so that they do not make the cluster look as if it had
// clients.
constexpr char kDashboardHeader[] = "Raftly-Dashboard";
// The mean duration of a sync is taken over this period.
constexpr Duration kSyncPeriod = std::chrono::seconds(10);
// A mean over fewer syncs than this is not reported, because a single slow sync would dominate it.
constexpr uint64_t kMinSyncs = 5;
// A brief event, such as a rejected write or a lost file that was replaced at once, is reported for this long.
constexpr Duration kReportEventFor = std::chrono::seconds(10);

// Returns the milliseconds from `then` to `now`. Returns 0 if `then` is kNever.
int64_t MsSince(Time then, Time now) { return then >= now ? 0 : (now - then) / std::chrono::milliseconds(1); }

double MeanMs(uint64_t microseconds, uint64_t count) {
  return count == 0 ? 0 : static_cast<double>(microseconds) / 1e3 / static_cast<double>(count);
}

int64_t CurrentSampleTimestamp() {
  const int64_t interval_ms = RecentHistory::kSampleInterval.count();
  return WallClockMs() / interval_ms * interval_ms;
}

HistoryEvent TermBegan(Term term, const NodeId& candidate) {
  return {.type = "term_began",
          .node = candidate,
          .text = absl::StrCat("Term ", term.value, " began: ", candidate, " asked for votes."),
          .term = term.value};
}

HistoryEvent LeaderElectedIn(Term term, const NodeId& leader) {
  return {.type = "leader_elected",
          .node = leader,
          .text = absl::StrCat(leader, " became leader in term ", term.value, "."),
          .term = term.value};
}

// Returns the history's entry for a Raft event on the node `self`, or nullopt if operators need not know of the event.
std::optional<HistoryEvent> DescribeForHistory(const NodeId& self, const CoreEvent& event) {
  if (const auto* role = std::get_if<RoleChanged>(&event)) {
    if (role->to == Role::kLeader) return LeaderElectedIn(role->term, self);
    if (role->from != Role::kLeader) return std::nullopt;
    return {
        {"leader_stepped_down", self, absl::StrCat(self, " stepped down: ", std::string(ToString(role->reason)), ".")}};
  }
  if (const auto* election = std::get_if<ElectionStarted>(&event); election && election->role == Role::kCandidate)
    return TermBegan(election->term, self);
  // Voters record a new term too, so that the event survives a crash of the candidate.
  if (const auto* vote = std::get_if<VoteCast>(&event)) return TermBegan(vote->term, vote->candidate);
  // Followers record an election too, so that the event survives a crash of the leader.
  if (const auto* change = std::get_if<LeaderChanged>(&event); change && !change->leader.empty()) {
    if (change->leader == self) return std::nullopt;
    return LeaderElectedIn(change->term, change->leader);
  }
  if (const auto* installed = std::get_if<SnapshotInstalled>(&event)) {
    return {{"snapshot_installed", self,
             absl::StrCat(self, " installed a snapshot from ", installed->leader, " up to index ",
                          installed->last_included.index.value, ".")}};
  }
  if (const auto* truncated = std::get_if<LogTruncated>(&event)) {
    return {{"log_truncated", self,
             absl::StrCat(self, " discarded its uncommitted entries from index ", truncated->from.value, " onward.")}};
  }
  return std::nullopt;
}

}  // namespace

void NodeReporter::Tally::Add(Duration took) {
  count.fetch_add(1, std::memory_order_relaxed);
  microseconds.fetch_add(static_cast<uint64_t>(took / std::chrono::microseconds(1)), std::memory_order_relaxed);
}

NodeReporter::NodeReporter(const Options& options, const Credentials& credentials, KvReplica& replica, Api& api,
                           std::function<std::string()> peer_port_error,
                           std::function<bool(const NodeId&)> check_connection)
    : options_(options),
      credentials_(credentials),
      replica_(replica),
      api_(api),
      peer_port_error_(std::move(peer_port_error)),
      check_connection_(std::move(check_connection)),
      leaderless_since_(SteadyNow()),
      sampled_(Read(SteadyNow(), {})),
      sample_timestamp_ms_(CurrentSampleTimestamp()) {
  readings_.push_back(sampled_);
  Record({"node_started", options.id, absl::StrCat(options.id, " started, running version ", RAFTLY_VERSION, ".")});
}

void NodeReporter::Record(HistoryEvent event) { api_.history().Add(SteadyNow(), std::move(event)); }

void NodeReporter::OnRequestCompleted(const CompletedRequest& served) {
  const std::string_view route = served.route;
  if (!route.starts_with("/keys") && route != "/api/txn" && route != "/api/index" && !route.starts_with("/api/leases"))
    return;
  if (served.request->header(kDashboardHeader).empty()) requests_.fetch_add(1, std::memory_order_relaxed);
  if (served.status >= 500) {
    errors_.fetch_add(1, std::memory_order_relaxed);
    if (SteadyNow() - served.took > excused_at_.load()) {
      last_error_status_ = static_cast<uint64_t>(served.status);
      ++unexcused_errors_;
    }
  } else if (served.method == "GET" || served.method == "HEAD") {
    reads_.fetch_add(1, std::memory_order_relaxed);
  } else {
    writes_.Add(served.took);
  }
}

void NodeReporter::On(const RaftEvent& raft) {
  if (std::holds_alternative<LeaderChanged>(raft.what)) excused_at_ = raft.at;
  if (const auto* vote = std::get_if<VoteCast>(&raft.what)) unreported_vote_ = vote->term;
  // Only a node that voted in an election records the winner. Any other node may learn of the winner much later.
  if (const auto* change = std::get_if<LeaderChanged>(&raft.what); change && !change->leader.empty()) {
    if (std::exchange(unreported_vote_, Term{}) != change->term) return;
  }
  if (auto described = DescribeForHistory(options_.id, raft.what)) Record(*std::move(described));
}

void NodeReporter::OnStep(Time now, const RaftCore& core) {
  if (std::exchange(term_, core.term()).value_or(core.term()) != core.term()) ++terms_;
  leaderless_since_.store(core.leader().empty() ? std::min(leaderless_since_.load(), now) : kNever,
                          std::memory_order_relaxed);

  const bool busy = core.stable() < core.log().last().index || core.HasUnsyncedHardState();
  const bool advanced = std::exchange(stable_, core.stable()) != core.stable();
  if (!busy || advanced || disk_busy_since_.load(std::memory_order_relaxed) == kNever)
    disk_busy_since_.store(busy ? now : kNever, std::memory_order_relaxed);

  if (std::exchange(configuration_index_, core.configuration_index()) == core.configuration_index()) return;
  if (core.configuration().joint()) return;
  // Only the leader records a change of the members. A follower may be replaying a change that happened long ago.
  const Configuration before = std::exchange(configuration_, core.configuration());
  if (core.role() != Role::kLeader || before == configuration_) return;
  Record({.type = "members_changed", .text = absl::StrCat("The members are now ", ToString(configuration_), ".")});
}

void NodeReporter::On(const LogSynced& event) { syncs_.Add(event.took); }

void NodeReporter::On(const ProposalCompleted& event) {
  if (event.status.ok() || !IsMemoryFull(event.status)) return;
  memory_rejected_with_ = replica_.store().memory_bytes();
  memory_rejected_at_ = SteadyNow();
}

void NodeReporter::On(const FatalError&) { leaderless_since_ = SteadyNow(); }

void NodeReporter::On(const Corruption& corruption) {
  Record({"corruption_found", options_.id,
          absl::StrCat(options_.id, " found corrupt data: ", corruption.why.message(), "."), Severity::kWarning});
  if (corruption.place == Corruption::Place::kState) return;
  MutexLock lock(mutex_);
  last_file_damage_ = std::string(corruption.why.message());
  file_damaged_at_ = SteadyNow();
}

void NodeReporter::On(const SnapshotAttempted& event) {
  if (event.status.ok()) {
    Record({"snapshot_taken", options_.id,
            absl::StrCat(options_.id, " took a snapshot of ", ReadableSize(event.bytes), " up to index ",
                         event.last_included.index.value, ".")});
  }
  MutexLock lock(mutex_);
  snapshot_error_ = std::string(event.status.message());
  if (event.status.ok()) snapshot_due_since_ = kNever;
}

NodeReporter::Reading NodeReporter::Read(Time now, const NodeStatus& status) const {
  return {.at = now,
          .term = status.term,
          .commit = status.commit_index,
          .terms = terms_,
          .requests = requests_,
          .reads = reads_,
          .errors = errors_,
          .unexcused_errors = unexcused_errors_,
          .writes = writes_.count,
          .write_us = writes_.microseconds,
          .syncs = syncs_.count,
          .sync_us = syncs_.microseconds};
}

const NodeReporter::Reading& NodeReporter::ReadingBefore(Time now, Duration age) const {
  const auto found =
      std::find_if(readings_.rbegin(), readings_.rend(), [&](const Reading& one) { return now - one.at >= age; });
  return found == readings_.rend() ? readings_.front() : *found;
}

void NodeReporter::Store(const Reading& reading) {
  if (reading.at - readings_.back().at >= std::chrono::seconds(1)) readings_.push_back(reading);
  while (readings_.size() > 1 && reading.at - readings_[1].at >= std::chrono::minutes(1)) readings_.pop_front();

  const int64_t timestamp_ms = CurrentSampleTimestamp();
  if (std::exchange(sample_timestamp_ms_, timestamp_ms) == timestamp_ms) return;
  const Reading before = std::exchange(sampled_, reading);
  const double seconds = std::max(1e-3, std::chrono::duration<double>(reading.at - before.at).count());
  HistorySample sample{.timestamp_ms = timestamp_ms,
                       .term = reading.term.value,
                       .commit_index = reading.commit.value,
                       .reads_per_s = static_cast<double>(reading.reads - before.reads) / seconds,
                       .writes_per_s = static_cast<double>(reading.writes - before.writes) / seconds,
                       .errors_per_s = static_cast<double>(reading.errors - before.errors) / seconds,
                       .write_ms = MeanMs(reading.write_us - before.write_us, reading.writes - before.writes),
                       .sync_ms = MeanMs(reading.sync_us - before.sync_us, reading.syncs - before.syncs)};
  if (const auto health = api_.health()) {
    for (const MemberHealth& member : health->nodes) {
      if (member.id == options_.id) sample.lag = member.lag.value_or(0);
    }
  }
  api_.history().Add(reading.at, sample);
}

std::map<NodeId, PeerReport> NodeReporter::DescribePeers(Time now, const NodeStatus& status) const {
  const Reading& earlier = ReadingBefore(now, std::chrono::milliseconds(kMaxLagMs));
  const std::vector<NodeId>& differing = status.state_differs_from;
  std::map<NodeId, PeerReport> peers;
  for (const PeerStatus& peer : status.peers) {
    // A peer lags if it lacks an entry that was committed kMaxLagMs ago. Check this only if the term has not changed
    // since then, because a new leader does not know its peers' logs yet.
    peers[peer.id] = {.match_index = peer.match.value,
                      .responding = peer.reachable,
                      .silent_ms = MsSince(peer.last_contact, now),
                      .lagging = earlier.term == status.term && peer.match < earlier.commit,
                      .state_differs = std::find(differing.begin(), differing.end(), peer.id) != differing.end(),
                      .memory_limit = peer.memory_limit};
    if (const auto stored = status.members->nodes.find(peer.id); stored != status.members->nodes.end()) {
      peers[peer.id].grpc = stored->second.peer_address;
      peers[peer.id].http = stored->second.client_address;
    }
  }
  return peers;
}

FailedRequests NodeReporter::DescribeFailures(const Reading& current) const {
  const Time from = std::max(excused_at_.load(), current.at - std::chrono::milliseconds(kFailureWindowMs));
  FailedRequests failed;
  const Reading* first = &current;
  for (auto earlier = readings_.rbegin(); earlier != readings_.rend() && earlier->at >= from; ++earlier) {
    if (earlier->unexcused_errors != first->unexcused_errors) ++failed.seconds;
    first = &*earlier;
  }
  failed.count = current.unexcused_errors - first->unexcused_errors;
  failed.answered = failed.count + (current.reads - first->reads) + (current.writes - first->writes);
  if (failed.count > 0) failed.last_status = last_error_status_;
  return failed;
}

FilesReport NodeReporter::DescribeFiles(Time now, const NodeStatus& status) {
  // `status` was read before the lock was taken, so it may be older than `file_damaged_at_`.
  const std::string damage = replica_.node().status().file_damage;
  if (!damage.empty()) file_damaged_at_ = now;
  const bool repaired = damage.empty() && now < file_damaged_at_ + kReportEventFor;
  return {.storage_error = status.storage_error,
          .damage = repaired ? last_file_damage_ : damage,
          .damage_repaired = repaired,
          .settings_error = credentials_.file_error()};
}

// Counting thousands of descriptors is slow, so a measurement is reused: for a second, or up to five after a slow one.
ProcessReport NodeReporter::DescribeProcess() {
  MutexLock lock(process_mutex_);
  const Time begin = SteadyNow();
  if (begin < measure_process_at_) return process_;
  const auto number = [](std::optional<double> value) { return static_cast<uint64_t>(value.value_or(0)); };
  process_ = {.open_descriptors = number(process_metrics_.CountDescriptors()),
              .descriptor_limit = number(ProcessMetrics::MaxDescriptors()),
              .resident_bytes = number(process_metrics_.ResidentBytes()),
              .usable_bytes = UsableMemory()};
  const Duration took = SteadyNow() - begin;
  measure_process_at_ = begin + std::clamp<Duration>(200 * took, std::chrono::seconds(1), std::chrono::seconds(5));
  return process_;
}

NodeReport NodeReporter::Report() {
  const NodeStatus status = replica_.node().status();
  const KvStats store = replica_.store().stats();
  NodeReport report{
      .id = options_.id,
      .version = RAFTLY_VERSION,
      .term = status.term.value,
      .leader_id = status.leader,
      .commit_index = status.commit_index.value,
      .lost_vote = !status.may_vote && status.last_index && status.members->configuration.IsVoter(options_.id),
      .removed = status.removed,
      .repairing = status.repairing,
      .state_corrupt = status.state_corrupt,
      .peer_error = status.error.empty() ? peer_port_error_() : status.error,
      .disk = {.full = !status.has_space},
      .memory = status.memory,
      .certificates = credentials_.DescribeCertificates(WallClockMs()),
      .faults = api_.faults().Report(),
      .clients = {.watchers = replica_.watch_hub().watchers(),
                  .leases = store.leases,
                  .most_leases_of_one_owner = store.most_leases_of_one_owner}};
  if (struct statvfs disk{}; statvfs(options_.data_dir.c_str(), &disk) == 0) {
    report.disk.free_bytes = disk.f_bavail * disk.f_frsize;
    report.disk.size_bytes = disk.f_blocks * disk.f_frsize;
    report.disk.free_inodes = disk.f_favail;
    report.disk.inodes = disk.f_files;
  }
  report.process = DescribeProcess();
  const bool follows = !status.leader.empty() && status.leader != options_.id;
  const bool leader_unreachable = follows && (status.rejected_by_leader || !check_connection_(status.leader));
  const auto health = api_.health();

  MutexLock lock(mutex_);
  const Time now = SteadyNow();
  const Reading reading = Read(now, status);
  Store(reading);
  if (status.leader.empty()) report.leaderless_ms = MsSince(leaderless_since_, now);
  report.peers = DescribePeers(now, status);
  report.lost_directory = status.lost_directory;
  report.bootstrap_blocked_by = status.bootstrap_blocked_by;
  report.second_cluster = status.second_cluster;
  if (status.ready && status.members->nodes.contains(options_.id)) {
    const std::string& stored = status.members->nodes.at(options_.id).peer_address;
    if (std::exchange(stored_address_, stored) != stored) stored_by_ = status.last_index;
    // A leader learns from its followers that its stored address works. A follower that has not committed the address
    // may still be connected to the previous one.
    if (follows ||
        (health != nullptr && health->leader_id == options_.id && health->leader_reached_index >= stored_by_.value))
      reached_at_ = stored;
  }
  report.grpc = reached_at_.empty() ? ToString(OwnGrpcAddress(options_)) : reached_at_;
  report.files = DescribeFiles(now, status);
  report.memory_rejects_writes =
      now < memory_rejected_at_.load() + kReportEventFor && status.memory.bytes >= memory_rejected_with_;
  const Reading& minute_ago = ReadingBefore(now, std::chrono::minutes(1));
  report.terms_last_minute = reading.terms - minute_ago.terms;
  report.clients.requests_last_minute = reading.requests - minute_ago.requests;

  if (status.leader.empty() || (health != nullptr && ExplainsFailedRequests(*health, options_.id))) excused_at_ = now;
  report.failed = DescribeFailures(reading);
  if (std::exchange(checked_term_, status.term) != status.term) leader_unreachable_since_ = kNever;
  leader_unreachable_since_ = leader_unreachable ? std::min(leader_unreachable_since_, now) : kNever;
  // Report at least 1 ms, because 0 means that this node is connected.
  if (leader_unreachable) report.leader_unreachable_ms = std::max<int64_t>(1, MsSince(leader_unreachable_since_, now));

  report.disk.stalled_ms = MsSince(disk_busy_since_, now);
  if (const Reading& before = ReadingBefore(now, kSyncPeriod); reading.syncs - before.syncs >= kMinSyncs) {
    report.disk.mean_sync_ms =
        static_cast<int64_t>(MeanMs(reading.sync_us - before.sync_us, reading.syncs - before.syncs));
  }
  const uint64_t snapshot_limit = Mebibytes(options_.snapshot_log_mib);
  const bool snapshot_due = snapshot_limit > 0 && status.log_since_snapshot >= snapshot_limit;
  snapshot_due_since_ = snapshot_due ? std::min(snapshot_due_since_, now) : kNever;
  report.snapshot = {.due_ms = MsSince(snapshot_due_since_, now), .error = snapshot_error_};
  return report;
}

}  // namespace raftly
