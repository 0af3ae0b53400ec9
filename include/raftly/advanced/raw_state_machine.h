// The interface through which a node drives a state machine. It sees every entry of the log, and streams snapshots
// (§7). Applications implement the simpler classes of raftly/state_machine.h, which adapter.h turns into this one.
//
// The node calls the methods one at a time, but not always on the same thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "raftly/state_machine.h"
#include "raftly/types.h"

namespace raftly {

// Serializes the state for a snapshot, part by part. All parts must show the state as it was when
// RawStateMachine::Save() was called, even if entries have been applied since.
class StateExporter {
 public:
  virtual ~StateExporter() = default;
  // Appends the next part of the state to `out`, about `bytes` long. Returns false if that was the last part. Must be
  // fast, because no entries are applied during this call.
  virtual bool Read(size_t bytes, std::string& out) = 0;
  // Checks for memory corruption after the last Read. The hash of the exported state must equal the value of
  // running_digest() at the time of Save(). Returns DataLoss on a mismatch, or Aborted if a snapshot has already
  // replaced the corrupt state. Unavailable fails only this export. Any other error stops the node.
  virtual absl::Status Verify() const { return absl::OkStatus(); }
};

// Receives the state from a snapshot, part by part. Until Finish is called, the state machine keeps its old state and
// may go on applying entries.
class StateImporter {
 public:
  virtual ~StateImporter() = default;
  // Receives the next bytes of the snapshot's data, which may be split at any point. Returns DataLoss if the data is
  // invalid.
  virtual absl::Status Write(std::string_view bytes) = 0;
  // Replaces the state machine's state with the received state. All checksums of the snapshot have matched by now.
  // Changes nothing if it returns an error: DataLoss if the snapshot should count as corrupt, or Unimplemented if this
  // version cannot read it, which stops the node and leaves the file in place.
  virtual absl::Status Finish() = 0;
};

class RawStateMachine {
 public:
  virtual ~RawStateMachine() = default;

  struct Traits {
    // Apply never blocks and takes only microseconds, so the node may call it on the protocol's thread.
    bool is_quick = false;
    // StateExporter::Verify checks the state, so the node regularly exports the state to find corruption.
    bool verifies_state = true;
    // The state machine understands the request ids of raft/adapter/envelope.h.
    bool has_request_ids = false;
  };
  virtual Traits traits() const { return {}; }

  // Applies an entry and returns the result for the client that proposed it. Must be deterministic. The node calls it
  // once for every entry after the loaded snapshot, in log order, including configuration entries and no-ops.
  virtual std::string Apply(const Entry& entry) = 0;
  // Applies consecutive entries, and sets one result for each. An error stops the node. The node calls this method
  // instead of Apply. It passes more than one entry only if stored() has a value.
  virtual absl::Status ApplyBatch(std::span<const Entry> entries, std::span<std::string> results) {
    for (size_t i = 0; i < entries.size(); ++i) results[i] = Apply(entries[i]);
    return absl::OkStatus();
  }
  // Returns a hash of the whole state, which nodes compare to detect that their states differ. With nullopt, they
  // compare the results of Apply. Called after every entry, so update the hash in Apply instead of computing it here.
  virtual std::optional<uint64_t> running_digest() const { return std::nullopt; }
  // Passes a call of StateMachine::Tick on. Used only with Traits::has_request_ids. An error stops the node.
  virtual absl::StatusOr<std::optional<std::string>> Tick(Duration /*elapsed*/) const {
    return std::optional<std::string>();
  }

  // Unlike the other methods, the next three are called from any thread and at any time.
  // Whether this version can decode `command`. The answer must not depend on the state. Leaders and followers keep any
  // other command out of their logs, and a node stops if it finds one among its committed entries.
  virtual bool Understands(std::string_view /*command*/) const { return true; }
  // Returns an estimate of the memory that the state needs, for NodeLimits::memory_bytes.
  virtual uint64_t memory_bytes() const { return 0; }
  // Whether `command`, which was proposed with Effect::kShrinksState, would delete something from the current state.
  // The leader asks only while disks are full, and rejects the command if it would not. Otherwise a client could repeat
  // such a command until the reserved disk space is used up.
  virtual bool FreesSpace(std::string_view /*command*/) const { return true; }

  // Identifies the format of snapshots, so that a state machine never loads a snapshot of another application.
  struct Format {
    std::string name;
    uint32_t version = 0;
  };
  virtual Format format() const = 0;
  // Returns a reader for the current state. Must return quickly, however large the state is. Several readers may
  // exist at the same time.
  virtual std::unique_ptr<StateExporter> Save() = 0;
  // Returns an importer that replaces the current state with the state from a snapshot. `at` is the last index that the
  // snapshot covers. `version` is the snapshot's format version, which is never higher than format().version.
  virtual std::unique_ptr<StateImporter> Load(uint32_t version, Index at) = 0;

  // ---- A state that survives restarts

  // The owner of the node calls this method once, before all others.
  virtual absl::Status Open(const std::shared_ptr<Storage>& /*storage*/) { return absl::OkStatus(); }
  struct Stored {
    LogPosition position;    // the last entry that the state contains
    std::string cluster_id;  // empty if none of its entries has named the cluster
  };
  // Returns nullopt if the state lives in memory. Otherwise the node skips the entries that the state contains.
  virtual std::optional<Stored> stored() const { return std::nullopt; }
  // Makes the state durable. An error stops the node.
  virtual absl::Status Sync() { return absl::OkStatus(); }
};

}  // namespace raftly
