// The fields and private functions of RaftNode. Included only by the files in this folder that implement RaftNode.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "raft/core/raft_core.h"
#include "raft/membership/member_table.h"
#include "raft/membership/membership_steps.h"
#include "raft/membership/node_identity.h"
#include "raft/membership/proposal_pacer.h"
#include "raft/node/forward_queue.h"
#include "raft/node/inbox.h"
#include "raft/node/incoming_calls.h"
#include "raft/node/memory_budget.h"
#include "raft/node/published_status.h"
#include "raft/node/raft_node.h"
#include "raft/node/request_limiter.h"
#include "raft/repair/repair.h"
#include "raft/repair/scrubber.h"
#include "raft/repair/storage_monitor.h"
#include "raft/state/applier.h"
#include "raft/state/disk_writer.h"
#include "raft/state/log_sizes.h"
#include "raft/state/pending.h"
#include "raft/state/snapshot_schedule.h"
#include "raft/state/snapshots.h"
#include "raft/storage/address_changes.h"

namespace raftly {

// Tasks and callbacks hold a shared_ptr or a weak_ptr to this object, so they never use a node that was destroyed.
class RaftNode::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(NodeConfig config, Environment environment, StateMachine& state_machine, NodeObserver* observer)
      : config_(WithDefaults(std::move(config), environment.seed)),
        environment_(environment),
        observer_(observer),
        identity_(environment.files, config_.data_dir, config_.core.self, config_.fresh_ids, config_.core.features),
        applier_(std::make_shared<Applier>(environment, state_machine, observer)),
        snapshots_(std::make_shared<Snapshots>(environment, state_machine, applier_, config_.data_dir,
                                               config_.snapshots, config_.core.protections, observer)) {
    if (!config_.core.protections.new_directory_cannot_vote) identity_.IgnoreIncarnations();
  }

  absl::Status Start();
  void Stop(absl::AnyInvocable<void()> stopped);
  void Abandon();
  void Propose(std::string command, Time deadline, ProposalCompletion::Callback done, Batching batching, Effect effect,
               uint32_t features);
  void Read(Time deadline, ReadCompletion::Callback done, Batching batching);
  void ChangeMembers(RaftNode::MembersChange change, Time deadline, ProposalCompletion::Callback done) {
    Enqueue(MembershipChangeRequest{std::move(change), deadline, ProposalCompletion(std::move(done))});
  }
  void TransferLeadership(NodeId to, Time deadline, absl::AnyInvocable<void(absl::StatusOr<NodeId>)> done);
  void IntroduceMembers(std::set<NodeId> members);
  void EndBatch();
  void SetTimings(Timings timings) { Enqueue(Input(TimingsChanged{timings})); }
  void TakeSnapshot(absl::AnyInvocable<void(absl::StatusOr<SnapshotInfo>)> done) {
    Enqueue(TakeSnapshotRequest{std::move(done)});
  }
  NodeStatus status() const;
  void Tail(size_t n, absl::AnyInvocable<void(Entries)> done);
  WalStats wal_stats() const { return published_.wal_stats(); }

 private:
  // The following types are requests and replies that wait in inbox_ for the node's event loop. Each type has its own
  // overload of Handle().
  struct PeerRequest {
    Request request;
    ReplyFn reply;
  };
  struct PeerReply {
    CallId call;
    NodeId peer;
    absl::StatusOr<Reply> reply;
  };
  struct ProposeRequest {
    std::string command;
    Effect effect;
    Time deadline;
    ProposalCompletion done;
    EntryType type = EntryType::kNormal;
    uint32_t features = 0;
  };
  struct ReadRequest {
    Time deadline;
    ReadCompletion done;
  };
  struct TransferLeadershipRequest {
    NodeId to;
    Time deadline;
    ProposalCompletion done;  // receives the new leader's id in the `by` field of the result
  };
  struct LogTailRequest {
    size_t n;
    absl::AnyInvocable<void(Entries)> done;
  };
  struct TakeSnapshotRequest {
    absl::AnyInvocable<void(absl::StatusOr<SnapshotInfo>)> done;
  };
  struct MembershipChangeRequest {
    RaftNode::MembersChange change;
    Time deadline;
    ProposalCompletion done;
  };
  // The result of forwarding clients' commands to the leader: either the leader's reply or an RPC error.
  struct ForwardedReply {
    NodeId leader;
    Term term;  // this node's term when it forwarded the commands
    std::vector<RequestId> ids;
    absl::StatusOr<Reply> reply;
  };
  using Item = std::variant<Input, PeerRequest, PeerReply, ProposeRequest, ReadRequest, TransferLeadershipRequest,
                            LogTailRequest, TakeSnapshotRequest, MembershipChangeRequest, ForwardedReply>;

  class ForwardedCommands;

  // The result of reading the data directory. If the directory needs a repair, only `damage` is set. Otherwise `opened`
  // holds the log, and `snapshot` is set if a snapshot was loaded.
  struct DirectoryContents {
    std::optional<Wal::OpenResult> opened;
    std::optional<Snapshots::Info> snapshot;
    std::optional<DirectoryDamage> damage;
  };
  absl::StatusOr<DirectoryContents> ReadDirectory();
  absl::StatusOr<DirectoryContents> AssessDamage(const absl::Status& what, const WalOptions& wal);
  void CollectClusterInfoFromSnapshots(DirectoryDamage& damage) const;
  absl::Status LoadDirectory(DirectoryContents found);
  absl::Status StartTransport();
  void StartParticipating();
  void BeginRepair(DirectoryDamage damage);
  void OnFetched(const absl::Status& status, DirectoryDamage damage);
  absl::StatusOr<DirectoryContents> RepairLog(DirectoryDamage& damage);
  void RepairOldCopy(const std::string& evidence, DirectoryDamage damage);
  void OnLogRepaired(absl::StatusOr<DirectoryContents> found, DirectoryDamage damage);
  void AbortStart(const absl::Status& why);

  // These functions are defined in serve_repair.cc.
  void ServeEntries(const FetchEntriesRequest& request, ReplyFn reply, const Entries* read = nullptr);
  void ServeFetchSnapshot(const FetchSnapshotRequest& request, ReplyFn reply);
  void SendSnapshotChunk(const FetchSnapshotRequest& request, SnapshotInfo snapshot, ReplyFn reply);

  static NodeConfig WithDefaults(NodeConfig config, uint64_t seed);
  void Enqueue(Item item, Batching batching = Batching::kImmediate);
  void PostDrain();
  void Drain();
  void Handle(Input& input) { StepCore(environment_.loop.Now(), std::move(input)); }
  void Handle(PeerRequest& item);
  void Handle(PeerReply& item);
  void Handle(ProposeRequest& item);
  void Handle(ReadRequest& item);
  void Handle(TransferLeadershipRequest& item);
  void Handle(LogTailRequest& item);
  void Handle(TakeSnapshotRequest& item) { snapshot_schedule_.AddRequest(std::move(item.done)); }
  void Handle(ForwardedReply& item);
  void Handle(MembershipChangeRequest& item);

  // Does what the core has decided: sends messages, writes to disk, applies entries and completes requests.
  void StepCore(Time now, Input input);
  void ProcessOutput();
  void WriteToDisk(Write write);
  template <class Use>
  void PrepareMessage(Message&& message, Use use);
  void SendCall(Call&& call);
  void ReadChunkForPeer(Call call);
  void StoreChunk(SnapshotChunk chunk);
  void LoadState(LogPosition at);
  void MaybeTakeSnapshot();
  void OnSnapshotTaken(const Snapshots::Info& info);
  void MaybeFreeDiskSpace();
  void KeepOnlySnapshot(Index snapshot);
  void DeleteCompactedFiles(LogCompacted compacted);
  void Apply(Entries committed, Time now);
  void UpdateIdentity(const Entries& committed);
  // Handles the result of looking for the cluster id in a committed entry or a snapshot. If `learned` is true, the id
  // is new to this node and is saved to disk. If `learned` holds an error, the node stops.
  void OnIdentityLearned(const absl::StatusOr<bool>& learned);
  void ProposeClusterId();
  void ProposeClusterFeatures();
  absl::Status CheckFeatures(uint32_t features) const;
  void ProposeConfiguration(std::string command, Time deadline, ProposalCompletion done = {},
                            Effect effect = Effect::kGrowsState);
  static ProposeRequest ConfigurationProposal(std::string command, Time deadline, ProposalCompletion done,
                                              Effect effect);

  const Members& members() const { return *member_table_.current(); }

  // These functions are defined in membership.cc.
  void RecordConfiguration(const Entry& entry);
  void UpdateMembers();
  void DropCommittedAddressChanges();
  void FillPeerStatus(const NodeId& peer, const Progress& progress, PeerStatus& peer_status) const;
  std::map<NodeId, std::string> AddressesOf(const std::map<NodeId, Member>& members) const;
  void UpdateVotingRight();
  MessageHeader HeaderFor(const NodeId& to) const;
  void UpdatePeerInfo(const NodeId& peer, const absl::StatusOr<Reply>& reply);
  NodeId FindLaggingNewVoter(const Configuration& next) const;
  std::string EncodeProposal(Members next) const;
  bool NeedsAdmissionKeys(const Call& call) const;
  void ResumeWaitingChanges();
  void AdvanceMembershipChange();
  void RetryMembershipStep();
  MemberReport MemberReportFor(const NodeId& node) const;

  // These functions are defined in copies.cc.
  LogPosition HeldBy(const NodeId& node) const;
  std::optional<std::string> RecognizeOldCopy(const NodeId& from, const MessageHeader& header);
  void LookForLaterIncarnation(const NodeId& peer);
  bool MayBeClone(const VoteRequest& request) const;
  void CheckForClone(PeerRequest item);
  void StopIfClone(const NodeId& peer, const absl::StatusOr<Reply>& reply);
  void AskForPeerInfo(const NodeId& peer, absl::AnyInvocable<void(std::optional<PeerInfo>)> done);
  PeerInfo OwnPeerInfo() const { return {identity_.incarnation(), config_.version, identity_.start()}; }

  Request IdentityProbe(MessageHeader header) const;
  void SaveIdentity();
  void ProbePeerIdentity(const NodeId& peer);
  void OnRejectedByPeer(const NodeId& peer, const absl::Status& why);
  void Complete(const RequestOutcome& outcome);

  // These functions are defined in integrity.cc.
  CorruptionHandler NewCorruptionHandler();
  void OnCorruption(const Corruption& corruption);
  void StartStorageMonitor();
  void OnFileDamaged(const Corruption& corruption);
  bool StallsCluster(const Corruption& corruption);
  void StopForRepair(const Corruption& corruption);
  bool WaitsForLostFile() const;
  void DeleteCorruptSegments(SnapshotTaken& taken);
  void RequireSnapshotForPeers();
  void CheckStateReplacement(Time now);
  void ServeReadsAfterLoad();
  void CompareStates(const NodeId& peer, const Reply& reply);

  // These functions are defined in forwarding.cc.
  void ProposeHere(RequestId id, std::string command, Effect effect, uint32_t features);
  absl::Status CheckUseOfReserve(const std::string& command) const;
  void ProposeForwarded(ForwardRequest request, ReplyFn reply);
  bool ShouldForward();
  void ForwardCommands(Time now);
  void ForwardBatch(ForwardQueue::Batch batch, Time now);

  void ArmTimer();
  void OnTimer(Time armed_for);
  void Publish();
  void FillStatus(NodeStatus& status) const;
  void Halt(const absl::Status& why);
  static void Reject(Item item);

  absl::Status CheckCapacity(size_t command_bytes) const;
  ProposalCompletion::Callback TrackProposal(size_t bytes, ProposalCompletion::Callback done);

  const NodeConfig config_;
  const Environment environment_;
  NodeObserver* const observer_;
  NodeIdentity identity_;  // after startup, used only on the node's event loop
  const std::shared_ptr<Applier> applier_;
  const std::shared_ptr<Snapshots> snapshots_;

  // The following fields may be used on any thread.
  Inbox<Item> inbox_;
  PublishedStatus published_;
  RequestLimiter limiter_{config_.limits};
  std::atomic<bool> repairing_{false};

  // Information collected during startup. The node reports it to its observer once the log is open.
  struct StartReport {
    Time started_at;
    bool log_repaired = false;
    // Set if the repair of a corrupt log also discarded intact entries.
    std::optional<LogTruncated> truncation;
  };
  StartReport start_report_;
  bool files_may_vanish_ = false;  // false if the file system is simulated; see FileSystem::Stat

  // The following fields are used only on the node's event loop.
  std::shared_ptr<Repair> repair_;
  std::optional<RaftCore> core_;
  std::shared_ptr<DiskWriter> disk_;
  PendingRequests pending_;
  ForwardQueue forward_queue_;
  IncomingCalls incoming_;
  Time armed_for_ = kNever;  // when the earliest pending timer fires
  bool halted_ = false;
  LogSizes log_sizes_;
  // The index of the snapshot that was newest when the disk ran out of space. As long as it remains the newest, the
  // node saves space by keeping no older snapshot as a fallback.
  Index sole_snapshot_;
  MemoryBudget memory_budget_{config_.core.self, config_.limits.memory_bytes};
  SnapshotSchedule snapshot_schedule_{config_.snapshots};
  std::shared_ptr<Scrubber> scrubber_;
  // One index per corrupt log file. Compacting the log up to that index deletes the file.
  std::set<Index> corrupt_segments_;
  std::shared_ptr<StorageMonitor> storage_monitor_;
  // Describes the damaged log files and snapshots, until a new snapshot has replaced all of them.
  struct FileDamage {
    std::string why;
    // Set if a lost file is needed for a restart: the index that the new snapshot must cover.
    std::optional<Index> lost_through;
  };
  FileDamage file_damage_;
  // Since when reads of a corrupt log file have been failing while the commit index has stayed the same.
  struct FailingReads {
    Index commit;
    Time since;
  };
  std::optional<FailingReads> failing_reads_;
  // The snapshots that repairing peers are fetching. Each is kept until `expires`, even if newer ones are taken.
  struct Download {
    SnapshotInfo snapshot;
    Time expires;
  };
  std::map<NodeId, Download> downloads_;
  bool state_corrupt_ = false;  // see NodeStatus::state_corrupt
  // Since when this node has been leading with a corrupt state machine; kNever if it is not doing so.
  Time corrupt_leader_since_ = kNever;
  std::set<NodeId> state_differs_from_;
  // The term of the last entry passed to the state machine. A new leader compares this with its own term: if they are
  // equal, it has processed all entries that earlier leaders committed.
  Term delivered_term_;
  ProposalPacer cluster_id_pacer_;
  ProposalPacer features_pacer_;
  ProposalPacer membership_step_pacer_;
  Time record_progress_at_;
  // Remembers that a peer passed CheckForClone(), which looks for a second process with the peer's identity. `start` is
  // the random id of the process that passed. That process is not checked again before the time `until`.
  struct CheckedStart {
    uint64_t start = 0;
    Time until;
  };
  std::map<NodeId, CheckedStart> checked_starts_;
  MemberTable member_table_{config_.first_members};
  Admission admission_{config_.core.joins && !config_.needs_introduction};
  AddressChanges address_changes_;
  // Membership changes that wait until the current configuration is committed.
  std::vector<MembershipChangeRequest> waiting_changes_;
};

}  // namespace raftly
