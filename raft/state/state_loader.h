// Loads a snapshot into the state machine, while its bytes are read from disk or arrive from a leader.
//
//   StateLoader loader(machine, format, index, "source for error messages");
//   loader.Feed(bytes); ...                 // in order, in chunks of any size
//   auto header = loader.Finish();          // the machine now has the state of the snapshot
//
// Used on the apply executor. If the loader is destroyed before Finish, the machine keeps its previous state.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/storage/snapshot_format.h"
#include "raftly/advanced/raw_state_machine.h"

namespace raftly {

// Checks that the state machine can load the snapshot. Returns Unimplemented if the snapshot's format name differs from
// `supported.name`, or its format version is above `supported.version`.
absl::Status CheckLoadable(const SnapshotHeader& header, const RawStateMachine::Format& supported);

class StateLoader {
 public:
  // `source` describes the snapshot's origin in error messages.
  StateLoader(RawStateMachine& machine, RawStateMachine::Format supported, Index index, std::string source)
      : machine_(machine), supported_(std::move(supported)), index_(index), decoder_(std::move(source)) {}

  // Loads the next bytes of the snapshot. Returns DataLoss if it is corrupt, or Unimplemented if its format is not
  // supported. After an error, all later calls return the same error.
  absl::Status Feed(std::string_view bytes);
  uint64_t size() const { return size_; }                // number of bytes that Feed has received
  uint64_t loaded() const { return decoder_.offset(); }  // number of those that have reached the state machine
  bool ok() const { return status_.ok(); }
  // Returns the header if the whole snapshot has arrived intact. Does not change the state yet.
  absl::StatusOr<SnapshotHeader> Check();
  absl::StatusOr<SnapshotHeader> Finish();

 private:
  absl::Status BeginState();

  RawStateMachine& machine_;
  const RawStateMachine::Format supported_;
  const Index index_;
  SnapshotDecoder decoder_;
  std::unique_ptr<StateImporter> writer_;  // null until the snapshot's header has been read
  absl::Status status_;
  uint64_t size_ = 0;
};

}  // namespace raftly
