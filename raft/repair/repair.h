// Repairs a node whose log or snapshots are corrupt, by fetching the missing data from its peers. Until the repair is
// complete, the node neither votes nor acknowledges entries. raft/storage/wal/log_repair.h explains why the repaired
// log is correct.
//
//   auto repair = std::make_shared<Repair>(environment, config, identity, snapshots, observer, done);
//   repair->Begin(std::move(damage));      // `done` runs once the data is complete; then the directory is read again
//
// Searched entries are the last resort. They count only when every member has answered that it lacks an intact copy of
// the anchor. A member that is silent, or that refuses the request, may have one, so the repair waits for it.
//
// Sends one request at a time, to one peer after another. All methods are called on the node's loop.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "raft/env/environment.h"
#include "raft/membership/node_identity.h"
#include "raft/state/observer.h"
#include "raft/state/snapshots.h"
#include "raft/storage/members.h"
#include "raft/storage/wal/log_repair.h"
#include "raft/storage/wal/wal.h"
#include "raftly/advanced/check.h"

namespace raftly {

// Limits for one reply to a peer that fetches entries to repair its log. A single entry may exceed kMaxFetchBytes.
inline constexpr size_t kMaxFetchBytes = size_t{1} << 20;
inline constexpr size_t kMaxFetchEntries = 4096;

// Answers a peer's request for a snapshot chunk: reads `range` into `answer.data`, then passes `answer` to `reply`.
void ReplyWithChunk(Snapshots& snapshots, const Snapshots::Range& range, FetchSnapshotReply answer, ReplyFn reply);

// Returns the error for a request that a node under repair cannot answer.
absl::Status RefusalDuringRepair(const Request& request);

// Describes what is corrupt or missing in a data directory, so that Repair can fetch it from peers.
struct DirectoryDamage {
  // Fills in `cluster_id` and `members` from an intact log entry, so that the repair can contact the peers even if the
  // configured peer list is outdated or missing. An older member list never replaces a newer one.
  void CollectClusterInfo(const Entry& entry);
  void CollectClusterInfo(const Entries& entries) {
    for (const Entry& entry : entries) CollectClusterInfo(entry);
  }
  // The same for a searched entry, which a client may have forged. So its members count only if it has one of the
  // secret admission keys that are known so far. Call this after CollectClusterInfo, and in the order of the log.
  void CollectSearchedClusterInfo(const Entry& entry);
  size_t CountOtherMembers(const NodeId& self) const { return members.size() - members.count(self); }
  // Returns the event that announces the repair.
  RepairEvent Describe() const;

  // Describes the corruption. RaftNode::Start returns this error if there are no peers to fetch the lost data from.
  absl::Status what;
  // The log, which lacks the entries that were in a corrupt record or a corrupt snapshot.
  std::unique_ptr<LogRepair> log;
  std::map<NodeId, Member> members;  // the cluster members found in the log or a snapshot, if any
  Configuration configuration = {};  // which of `members` are voters and learners
  std::vector<std::string> admission_keys = {};
  Index members_index;            // index of the entry or snapshot that contains `members`
  std::string cluster_id;         // as found in the log or a snapshot; empty if none was found
  Snapshots::Info snapshot = {};  // peers may fetch it, and the entries in `log`, to repair their own data
};

class Repair : public std::enable_shared_from_this<Repair> {
 public:
  struct Config {
    NodeId self;
    std::vector<NodeId> peers;
    // The initial time to wait for a peer's reply before asking the next peer. Slow replies lengthen the wait.
    Duration call_timeout{};
    // If every peer keeps answering that it lacks the missing data, the repair fails after this time.
    Duration timeout{};
    uint64_t chunk_bytes = 0;  // the maximum number of snapshot bytes in one reply
    bool detects_old_copies = true;
    Duration retry = std::chrono::seconds(1);  // after all peers have failed, wait this long before asking again
  };
  // Called on the event loop when the repair ends. The status is OK if the caller should read the directory again:
  // the missing entries or a snapshot were fetched from peers, or an unreadable block has become readable. It is
  // DataLoss if no peer has the data; the error message then lists the peers' answers. It is Aborted if a peer's answer
  // shows that the data directory is an old copy. The caller must record that, because the peer's data would hide it.
  using Done = std::function<void(absl::Status, DirectoryDamage)>;

  Repair(Environment environment, Config config, const NodeIdentity& identity, std::shared_ptr<Snapshots> snapshots,
         NodeObserver& observer, Done done)
      : environment_(environment),
        config_(std::move(config)),
        identity_(identity),
        snapshots_(std::move(snapshots)),
        observer_(observer),
        done_(std::move(done)) {}

  // Starts a repair. If the data directory is still damaged after the repair has ended, Begin() may be called again.
  void Begin(DirectoryDamage damage);
  // Cancels the repair. Sends no more requests, and does not run `done`.
  void Stop() { stopped_ = true; }
  // Answers a peer's request while this node is repairing its own data. Members may fetch our intact entries and
  // snapshot, so that damaged nodes can repair each other. All other requests are rejected.
  void Serve(const Request& request, ReplyFn reply);

 private:
  using EntryRange = std::pair<Index, LogPosition>;  // FetchEntriesRequest::first and anchor
  struct SentCall {
    CallId id;
    Time sent_at;
    NodeId peer;
    std::optional<EntryRange> entries;
  };

  // The answer of a peer that has no intact copy of the anchor.
  struct Lack {
    // The reply of an older version does not say whether its entries are intact, so they are better than searched ones.
    enum class Offer { kNone, kSearched, kPossiblyIntact };
    Index from;  // it lacks the entries from this index on
    Offer offer = Offer::kNone;
    bool is_under_repair = false;
  };

  bool IsMember(const NodeId& node) const;
  absl::StatusOr<Reply> ServeEntries(const FetchEntriesRequest& request) const;
  void ServeChunk(const FetchSnapshotRequest& request, ReplyFn reply);
  // Returns the log index that a peer's snapshot must reach to be useful for this repair.
  Index MinSnapshotIndex() const { return damage_.log->base().index + 1; }
  MessageHeader HeaderForPeer() const;
  void BeginRound();
  void AskPeer();
  void FetchEntries();
  void FetchChunk(LogPosition snapshot, uint64_t offset, int attempt = 1);
  void Send(Request request);
  void OnCallDone(const SentCall& call, const absl::StatusOr<Reply>& reply);
  void On(const absl::StatusOr<Reply>& reply);
  void On(const FetchEntriesReply& reply);
  void On(const FetchSnapshotReply& reply);
  void StoreChunk(const FetchSnapshotReply& chunk);
  enum class PeerFailure { kTemporary, kDataMissing };
  void SkipPeer(PeerFailure failure, const std::string& why);
  void OnLack(Lack lack);
  bool UseLastResort();
  void WaitForNextRound();
  void RetryUnreadableBlock();
  void Finish(absl::Status status);
  const NodeId& peer() const {
    RAFTLY_CHECK(peer_index_ < config_.peers.size(), "the repair would ask a peer that does not exist");
    return config_.peers[peer_index_];
  }

  const Environment environment_;
  Config config_;
  const NodeIdentity& identity_;
  const std::shared_ptr<Snapshots> snapshots_;
  NodeObserver& observer_;
  const Done done_;

  DirectoryDamage damage_;
  bool stopped_ = false;
  // True from Begin() until `done_` is called. While false, only the disk executor may access the data directory.
  bool fetching_ = false;
  // Identifies the request whose reply the repair is waiting for.
  CallId awaited_call_;
  std::optional<EntryRange> awaited_entries_;  // set while that request asks for entries
  // How long to wait for a reply before asking the next peer. At least twice the slowest response time seen so far.
  Duration reply_timeout_ = config_.call_timeout;
  std::set<NodeId> asked_;  // the peers that have been sent a request
  size_t peer_index_ = 0;
  size_t retried_blocks_ = 0;  // selects the unreadable block to try next
  // The requested chunk, and how often it has been requested. While entries are fetched, no attempts are left.
  LogPosition snapshot_;
  uint64_t offset_ = 0;
  int chunk_attempts_ = 0;
  // How each peer answered our request for the lost data, for example "sent data". Shown in progress reports and error
  // messages. Cleared before all peers are asked again.
  std::map<NodeId, std::string> peer_answers_;
  // The peers that have no intact copy of the entry at `lacked_`.
  std::map<NodeId, Lack> lacks_;
  LogPosition lacked_;
  Index searched_from_;  // set while the repair fetches searched entries, which may count from this index on
  // Whether every peer asked so far, in this pass over the peer list, has answered that it lacks the data we need.
  bool all_lack_data_ = true;
  // The repair fails once all peers have kept answering "I lack that data" for Config::timeout. This is when that
  // period began, or kNever while some peer may still have the data.
  Time all_lack_data_since_ = kNever;
  // While no peer can supply the lost data, the repair reports this periodically (see RepairEvent). This is the
  // earliest time for the next report.
  Time next_report_at_ = Time::min();
};

}  // namespace raftly
