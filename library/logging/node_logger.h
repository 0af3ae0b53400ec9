// Writes a log line for each important event of a Raft node, but limits how often the same event is logged.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "library/logging/flap_damper.h"
#include "library/logging/log.h"
#include "library/logging/log_rate_limiter.h"
#include "raft/membership/remedy.h"
#include "raft/state/observer.h"

namespace raftly {

class NodeLogger : public NodeObserver {
 public:
  // With these settings, the logger tells the user how to remedy a problem.
  struct Advice {
    NodeId self = {};
    std::map<NodeId, Member> given = {};  // the addresses in the user's settings
    std::function<LogField(const Remedy&, const Members&)> describe = [](const Remedy& remedy, const Members&) {
      return LogField("call", AsLibraryCall(remedy));
    };
    bool joins = false;                                     // whether the settings tell this node to join a cluster
    std::string first_start = "InitialClusterState::kNew";  // the setting that vouches for a first start
  };

  // `log` must outlive this object.
  NodeLogger(const Logger& log, Advice advice) : log_(log), advice_(std::move(advice)) {}

  void OnRecovered(const Wal::OpenResult& opened, Duration took) override;
  void OnEvent(const NodeEvent& event) override {
    std::visit([this](const auto& one) { On(one); }, event);
  }
  void OnMembersChanged(const Members& members) override;
  void OnInput(Time now, const Input&, const RaftCore&) override { now_ = now; }
  void OnStep(Time now, const RaftCore& core) override;
  // Logs that a message's sender id does not match the sender's TLS certificate. Call it on the node's event loop.
  void OnPeerIdentityMismatch(const NodeId& claimed, const std::string& why, Time now);

 private:
  void On(const RaftEvent& raft);
  void On(const CallFailed& event);
  void On(const RequestMisdirected& event);
  void On(const EntryRejected& event);
  void On(const ClusterIdLearned& event);
  void On(const IdentityRebuilt& event);
  void On(const OldCopyFound& event);
  void On(const DirectoryLost& event);
  void On(const BootstrapBlocked& event);
  void On(const BootstrapWaits& event);
  void On(const BootstrapListens& event);
  void On(const ApplyStalled& event);
  void On(const ApplyLags& event);
  void On(const Overloaded& event);
  void On(const ApplyResumed& event);
  void On(const RepairEvent& event);
  void On(const SnapshotAttempted& event);
  void On(const StreamFailed& event);
  void On(const SnapshotDamaged& event);
  void On(const StateOutdated& event);
  void On(const Corruption& corruption);
  void On(const StateLoaded& event);
  void On(const FilesReplaced& event);
  void On(const StatesDiffer& event);
  void On(const SnapshotRejected& event);
  void On(const FatalError& event);
  void On(const auto&) {}

  void LogEvent(const ElectionStarted& event);
  void LogEvent(const RoleChanged& event);
  void LogEvent(const LeaderChanged& event);
  void LogEvent(const VoteCast& event);
  void LogEvent(const LogTruncated& event);
  void LogEvent(const CommitAdvanced&) {}  // not logged, because it happens with every write
  void LogEvent(const PeerLostLog& event);
  void LogEvent(const RemovalLearned& event);
  void LogEvent(const VotingRightGranted& event);
  void LogEvent(const MessageRejected& event);
  void LogEvent(const SnapshotTransferEvent& event);
  void LogEvent(const SnapshotInstalled& event);
  void LogEvent(const ConfigurationChanged& event);
  void LogEvent(const LeadershipTransferEvent& event);
  void LogEvent(const VoteRejected& event);
  // Logs at most one line a minute for each `kind`.
  void WarnRarely(std::string_view message, const std::string& kind, LogFields fields);
  bool MayLogOwnLeadership();
  // Does nothing if this node has no leader.
  void LoseLeader(LogFields fields);
  void CountLeaderChange();
  void WatchLeader(const RaftCore& core);
  void WatchPeers(const RaftCore& core);
  void WatchPeer(const NodeId& peer, const Progress& progress, const Timings& timings);
  // An empty `failure` means that the peer is reachable.
  void SetReachability(const NodeId& peer, std::string failure);
  void LogReachability(const NodeId& peer, const std::string& failure) const;
  void WarnOfIgnoredSettings() const;
  LogField HowToReplace(const NodeId& node) const;

  const Logger& log_;
  const Advice advice_;
  std::atomic<bool> state_is_corrupt_ = false;
  // All following fields are used only on the node's event loop.
  Time now_ = Time::min();  // the time passed to the latest RaftEvent, OnInput or OnStep
  Time last_step_ = Time::min();
  Time awake_since_ = Time::min();  // when this node last continued after a pause
  struct Link {
    std::string failure;  // why the peer is unreachable; empty if it is not
    Time failed_at;
    Time reconnects_until = Time::min();  // after the peer's return, its second connection may fail until this time
    CallId answered;                      // the latest append that the peer has answered
    FlapDamper damper;
  };
  std::map<NodeId, Link> links_;  // empty unless this node leads
  NodeId leader_;
  std::optional<Time> leaderless_since_;  // when this node started, or last lost its leader
  bool warned_of_no_leader_ = false;
  bool warned_of_removal_ = false;
  LogLevel no_vote_level_ = LogLevel::kInfo;  // the level at which this node has said that it may not vote
  FlapDamper leader_damper_;
  // While `leader_damper_` flaps: how many changes to and from Leader were logged in the minute that ends at `until`.
  struct {
    int lines = 0;
    Time until = Time::min();
  } leadership_lines_;
  // Tracks the elections that this node has started since it last had a leader, so that only some of them are logged.
  struct Search {
    uint64_t campaigns = 0;
    Time next_line = Time::min();
    Duration interval{};
  };
  Search search_;
  Configuration logged_configuration_;
  std::optional<Members> members_;
  // Limits the log lines about rejected messages, because a faulty peer could cause any number of them.
  LogRateLimiter rejections_{std::chrono::minutes(1)};
  // Limits the log lines about rejected requests for votes.
  LogRateLimiter votes_{std::chrono::seconds(1)};
};

}  // namespace raftly
