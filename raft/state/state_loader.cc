#include "raft/state/state_loader.h"

#include "absl/strings/str_cat.h"

namespace raftly {

absl::Status CheckLoadable(const SnapshotHeader& header, const RawStateMachine::Format& supported) {
  if (header.machine != supported.name) {
    return absl::UnimplementedError(absl::StrCat("the snapshot of index ", header.last_included.index.value,
                                                 " was written by \"", header.machine, "\", but this node runs \"",
                                                 supported.name, "\""));
  }
  if (header.machine_version > supported.version) {
    return absl::UnimplementedError(absl::StrCat(
        "the snapshot of index ", header.last_included.index.value, " has version ", header.machine_version,
        " of the format \"", supported.name, "\"; this program supports versions up to ", supported.version));
  }
  return absl::OkStatus();
}

absl::Status StateLoader::Feed(std::string_view bytes) {
  // Count the bytes even after an error, because callers use size() as the file offset of their next read.
  size_ += bytes.size();
  if (!status_.ok()) return status_;
  status_ = decoder_.Feed(bytes, [this](std::string_view block) {
    absl::Status status = BeginState();
    return status.ok() ? writer_->Write(block) : status;
  });
  return status_;
}

// Checks the snapshot's header, and tells the state machine to begin loading. Does nothing if loading has begun.
absl::Status StateLoader::BeginState() {
  if (writer_ != nullptr) return absl::OkStatus();
  const SnapshotHeader& header = decoder_.header();
  absl::Status status = decoder_.CheckIndex(index_);
  if (status.ok()) status = CheckLoadable(header, supported_);
  if (status.ok() && !header.has_state) status = absl::DataLossError("the snapshot has only a header, and no state");
  if (status.ok()) writer_ = machine_.Load(header.machine_version, header.last_included.index);
  return status;
}

absl::StatusOr<SnapshotHeader> StateLoader::Check() {
  if (status_.ok()) status_ = decoder_.Finish();
  // Loading normally begins at the snapshot's first data block. An empty snapshot has no blocks, so begin it here.
  if (status_.ok()) status_ = BeginState();
  if (!status_.ok()) return status_;
  return decoder_.header();
}

absl::StatusOr<SnapshotHeader> StateLoader::Finish() {
  if (Check().ok()) status_ = writer_->Finish();
  if (!status_.ok()) return status_;
  return decoder_.header();
}

}  // namespace raftly
