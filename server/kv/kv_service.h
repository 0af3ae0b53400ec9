// Reads and writes keys on one node. If another node is the leader, requests are forwarded to it (NodeConfig::forward).
//
//   KvResult result = service.Write(*MakeWrite(command), service.Now() + 5s);
//
// Write(), Get() and ReadBarrier() block. They retry until the deadline if a request was certainly not applied.
// TryWrite(), TryGet() and TryReadBarrier() neither block nor retry. By default they only queue a request: call
// RaftNode::EndBatch() afterwards to wake the Raft node. All functions are thread-safe.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raftly/time.h"
#include "raftly/types.h"
#include "server/kv/consensus.h"
#include "server/kv/leader_tracker.h"
#include "server/kv/store/command.h"
#include "server/kv/store/kv_store.h"

namespace raftly {

inline constexpr char kNoSuchLeaseMessage[] = "no such lease: it has expired, was revoked, or belongs to another token";

struct KvResult {
  enum class Code {
    kOk,        // the write was committed and applied, or the read succeeded
    kNotFound,  // the key to read, or the lease, does not exist
    // The write was not applied, because it expected another version of the key. `version` is the key's actual version,
    // or 0 if the key does not exist.
    kPreconditionFailed,
    kIdempotencyKeyReused,  // the Idempotency-Key was used before, for another request
    kTooLate,               // not applied now, but the cluster cannot tell whether an earlier attempt was
    kConflict,              // an add found no integer or would overflow, or a limit for leases was reached
    kUnavailable,           // certainly not applied: no leader, no majority, overload, or the node is stopping
    kUnknown,               // a write whose outcome is unknown: it may have been applied, or may still be applied later
    kDiskFull,              // certainly not applied: the disk is full
    kMemoryFull,            // certainly not applied: the data has reached a memory limit
    kUnsupported,           // certainly not applied: a node runs a version of Raftly that does not know this command
    kInvalid,               // certainly not applied: the key or value is invalid
    kTooLong,
  };

  Code code = Code::kUnavailable;
  Bytes value = {};          // the value that was read, or the new value after an add or append
  NodeId leader = {};        // the leader to which the write was forwarded; empty if it was not forwarded
  std::string message = {};  // error message; empty if the result is kOk
  Index version = {};        // the key's version; 0 if it is unknown or the key does not exist
  LeaseId lease = {};        // the lease of the key that was read; 0: none
  std::optional<uint64_t> remaining_ms = {};  // for a key with a time to live that was read: the time that it has left
  // True if `value` is missing because the request is a retry, and the server no longer stores the value that the
  // original write returned. `version` is still that of the original write.
  bool value_dropped = false;
  // Whether the write was a transaction that executed its `else` steps. Meaningful only if `value_dropped` is set.
  bool took_else = false;
  Index index = {};  // the log index of this attempt of a write; 0 if it is not known to be committed
};

// An encoded command for KvService::Write and TryWrite.
struct KvWrite {
  std::string command;
  Effect effect = Effect::kGrowsState;
  uint32_t features = 0;  // the bits of CoreConfig::features that every member needs for this command
};

// Returns InvalidArgument if the command is invalid, and OutOfRange if it is too long.
absl::StatusOr<KvWrite> MakeWrite(const Command& command);

// Executes a transaction that only reads. `keys` is the result of KvService::FindKeysOf for that transaction.
KvResult ExecuteReadOnly(const Transaction& transaction, const KvStore::Page& keys);

class KvService {
 public:
  // A read that a client needs for a write fails like that write if the disk is full and there is no leader.
  enum class Kind { kWrite, kRead, kReadBeforeWrite };

  // All references must outlive the service.
  KvService(Consensus& consensus, const KvStore& store, LeaderTracker& leaders);

  KvResult Write(const KvWrite& write, Time deadline);
  // Reads a key linearizably: the result reflects every write that was acknowledged before the call.
  KvResult Get(std::string_view key, Time deadline);
  // Waits until this node's state contains all writes that were acknowledged before the call. Returns kOk without a
  // value.
  KvResult ReadBarrier(Time deadline, Kind kind = Kind::kRead);
  // Reads this node's own state without contacting other nodes. The result may be out of date.
  KvResult GetStale(std::string_view key) const;
  // Returns an error while this node's state is known to be corrupt, otherwise nullopt.
  std::optional<KvResult> CheckIntact() const;
  // Returns an error if this node must not serve stale reads: its state is corrupt, or it has not caught up with a
  // leader since it started. Otherwise returns nullopt.
  std::optional<KvResult> CheckStaleRead() const;
  KvStore::Page List(std::string_view prefix, std::string_view after, size_t limit, size_t bytes) const {
    return store_.List(prefix, after, limit, bytes);
  }
  Index applied() const { return store_.digest().applied; }
  KvStore::Page FindKeysOf(const Transaction& transaction) const { return store_.FindKeysOf(transaction); }
  std::optional<LeaseInfo> FindLease(LeaseId id, LeaseOwner caller) const { return store_.FindLease(id, caller); }

  // The callback of TryWrite, TryGet and TryReadBarrier. It runs exactly once, on any thread, possibly before the Try
  // function returns. If it receives nullopt, the request had no effect, and the caller should retry with the blocking
  // variant: Write, Get or ReadBarrier.
  using TryDone = absl::AnyInvocable<void(std::optional<KvResult>)>;
  void TryWrite(KvWrite write, Time deadline, TryDone done, Batching batching = Batching::kBatched);
  void TryGet(std::string key, Time deadline, TryDone done);
  void TryReadBarrier(Time deadline, TryDone done, Batching batching = Batching::kBatched);

  Time Now() const { return consensus_.Now(); }
  NodeStatus status() const { return consensus_.status(); }
  // Makes Write, Get and ReadBarrier fail instead of waiting for a leader, including calls that are already waiting.
  // Writes that were already proposed are not affected: the Raft node completes them when it stops.
  void Stop() { leaders_.Stop(); }

 private:
  // Repeats `attempt` until it succeeds, fails permanently, or the deadline passes. Waits while there is no leader.
  KvResult RetryUntilDecided(Kind kind, Time deadline, const std::function<absl::StatusOr<Applied>()>& attempt) const;
  KvResult Lookup(std::string_view key) const;
  bool HasLeader() const;
  // Converts the Raft node's reply into the result for the client. Returns nullopt if the request was certainly not
  // applied and should be retried.
  static std::optional<KvResult> Outcome(Kind kind, const absl::Status& status);
  static std::optional<KvResult> Outcome(const absl::StatusOr<Applied>& applied);
  // Waits until the leader changes or the deadline passes. `seen` is the LeaderTracker version that the caller last
  // read. If this node's disk is full, a write waits at most kFullDiskTimeout. Returns false if the disk is then still
  // full and the leader is unchanged. The write should fail in that case.
  bool AwaitLeader(uint64_t seen, Kind kind, Time deadline) const;

  Consensus& consensus_;
  const KvStore& store_;
  LeaderTracker& leaders_;
  // Whether this node has caught up with a leader since it started. Cached to avoid a status() call per stale read.
  mutable std::atomic<bool> caught_up_{false};
};

}  // namespace raftly
