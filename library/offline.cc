#include "library/offline.h"

#include "absl/functional/function_ref.h"
#include "base/clock.h"
#include "library/directory.h"
#include "library/host.h"
#include "library/randomness.h"
#include "raft/adapter/file_storage.h"
#include "raft/env/posix_files.h"
#include "raft/repair/offline.h"
#include "raftly/advanced/adapter.h"
#include "raftly/node.h"

namespace raftly {
namespace {

offline::StoppedNode StoppedNodeOf(FileSystem& files, const NodeOptions& options) {
  return {files,         options.directory,     options.application, options.id, MembersOf(options),
          kLibraryNames, AddressFormOf(options)};
}

absl::Status WithState(const std::shared_ptr<FileSystem>& files, const NodeOptions& options, StateMachine& machine,
                       absl::FunctionRef<absl::Status(const offline::State&)> operation) {
  if (absl::Status status = CheckOptions(options); !status.ok()) return status;
  if (absl::Status status = CheckDirectoryName(*files, options.directory); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<FileLock>> lock;
  const auto adapter = Adapt(std::shared_ptr<StateMachine>(&machine, [](StateMachine*) {}), options.application);
  return operation(
      {.machine = *adapter, .open = [&] { return (lock = OpenState(files, options.directory, *adapter)).status(); }});
}

}  // namespace

NewCluster DrawNewCluster() {
  return {.ids = {.incarnation = NewUniqueId(), .cluster_id = NewUniqueId()}, .wall_clock_ms = WallClockMs()};
}

absl::Status RestoreOn(const std::shared_ptr<FileSystem>& files, const NodeOptions& options, StateMachine& machine,
                       const std::string& backup) {
  return WithState(files, options, machine, [&](const offline::State& state) {
    // A wrong file must not even create the directory.
    const auto header = offline::ReadBackupHeader(*files, backup, state.machine.format());
    if (!header.ok()) return header.status();
    const offline::StoppedNode node = StoppedNodeOf(*files, options);
    const auto open = [&] {
      // Load would replace a database that nobody has adopted yet.
      const bool is_first_attempt = offline::CheckNotInterrupted(*files, options.directory, kLibraryNames).ok();
      const absl::Status claimed =
          is_first_attempt && state.machine.stored() ? ClaimState(*files, options.directory) : absl::OkStatus();
      if (absl::IsFailedPrecondition(claimed)) return offline::NotEmptyError(node);
      return claimed.ok() ? state.open() : claimed;
    };
    const absl::StatusOr<Restored> restored = offline::Restore(node, {state.machine, open}, backup, DrawNewCluster());
    if (!restored.ok() || *restored == Restored::kNow) return restored.status();
    // The caller expects the state of this backup, whereas the server's flag may stay in place for later starts.
    return *restored == Restored::kEarlier ? offline::CheckUnusedSinceRestore(node) : offline::NotEmptyError(node);
  });
}

absl::Status RecoverAloneOn(const std::shared_ptr<FileSystem>& files, const NodeOptions& options,
                            StateMachine& machine) {
  return WithState(files, options, machine, [&](const offline::State& state) {
    return offline::ContinueAlone(StoppedNodeOf(*files, options), state, DrawNewCluster());
  });
}

absl::Status AdoptOn(const std::shared_ptr<FileSystem>& files, const NodeOptions& options, DiskStateMachine& machine) {
  return WithState(files, options, machine, [&](const offline::State& state) {
    if (options.join || options.members.size() > 1)
      return absl::InvalidArgumentError(
          "Adopt bootstraps a cluster of one node: name only this node in the option members, and let the others join "
          "with empty directories");
    const absl::StatusOr<bool> has_files = HasStateFiles(*files, options.directory);
    if (!has_files.ok()) return has_files.status();
    if (!*has_files)
      return absl::NotFoundError(StateDirectory(options.directory) +
                                 ": contains no files to adopt; put the database there");
    return offline::Adopt(StoppedNodeOf(*files, options), state, DrawNewCluster());
  });
}

absl::Status Adopt(const NodeOptions& options, DiskStateMachine& machine) {
  return AdoptOn(NewPosixFileSystem(), options, machine);
}

absl::Status Restore(const NodeOptions& options, StateMachine& machine, const std::string& backup) {
  return RestoreOn(NewPosixFileSystem(), options, machine, backup);
}

absl::Status RecoverAlone(const NodeOptions& options, StateMachine& machine) {
  if (absl::Status status = Node::CheckUnused(machine); !status.ok()) return status;
  Node::MarkUsed(machine);
  return RecoverAloneOn(NewPosixFileSystem(), options, machine);
}

absl::Status ChangeAddresses(const NodeOptions& options) {
  if (absl::Status status = CheckOptions(options); !status.ok()) return status;
  return offline::ChangeAddresses(StoppedNodeOf(*NewPosixFileSystem(), options));
}

}  // namespace raftly
