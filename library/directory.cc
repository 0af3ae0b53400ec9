#include "library/directory.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/readable.h"
#include "raft/adapter/file_storage.h"
#include "raft/storage/data_directory.h"

namespace raftly {
namespace {

std::string MarkerOfNewState(const std::string& data_dir) { return StateDirectory(data_dir) + "/raftly-new"; }

// Returns what a shell or an editor should have removed from one component of a path, or null.
const char* SlipIn(const std::string& name) {
  const auto is_at_an_end = [&](std::string_view text) { return name.starts_with(text) || name.ends_with(text); };
  const auto occurs = [&](const char* text) { return absl::StrContains(name, text); };
  if (std::ranges::any_of(std::array{"\"", "'", "`", "“", "”", "‘", "’"}, is_at_an_end)) return "quotes";
  if (std::ranges::any_of(std::array{" #", "\t#", " ;"}, occurs)) return "a comment";
  if (occurs("$")) return "a variable";
  // The last three are the no-break space, the zero-width space and the byte order mark.
  if (std::ranges::any_of(std::array{" ", "\u00A0", "\u200B", "\uFEFF"}, is_at_an_end) ||
      std::ranges::any_of(name, [](unsigned char c) { return absl::ascii_iscntrl(c); }))
    return "a stray space or line end";
  return nullptr;
}

}  // namespace

absl::Status CheckDirectoryName(FileSystem& files, const std::string& directory) {
  const char* slip = directory.starts_with('~') ? "~" : nullptr;
  std::error_code ignored;
  for (std::filesystem::path path = directory; slip == nullptr && path.has_relative_path();) {
    slip = SlipIn(path.filename().string());
    const bool is_named = path.has_filename();  // false for a path that ends with a slash
    path = path.parent_path();
    // The user may have no say in the names of the parents, such as that of a volume.
    if (is_named && path.is_absolute() && std::filesystem::exists(path, ignored)) break;
  }
  if (slip == nullptr) return absl::OkStatus();
  const auto own_files = offline::NodeFiles(files, directory);
  if (own_files.ok() && !own_files->empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("data directory \"", directory, "\": the name contains ", slip,
                                                 ", and would give a new, empty store; write the plain path"));
}

absl::Status CheckReserveFits(FileSystem& files, const std::string& directory, uint64_t reserve_bytes,
                              const char* setting) {
  constexpr uint64_t kMinLogBytes = uint64_t{8} << 20;  // what the log preallocates besides the reserve
  const uint64_t usual_reserve = NodeOptions().reserve_bytes;
  if (reserve_bytes <= usual_reserve) return absl::OkStatus();
  std::error_code error;
  std::filesystem::path existing = std::filesystem::absolute(directory, error);
  while (existing.has_relative_path() && !std::filesystem::exists(existing, error)) existing = existing.parent_path();
  const std::filesystem::space_info disk = std::filesystem::space(existing, error);
  const auto own_files = offline::NodeFiles(files, directory);
  if (error || disk.capacity == 0 || !own_files.ok()) return absl::OkStatus();  // the start reports a bad directory

  // The node's files contain the reserve of its previous run.
  uint64_t room = disk.available;
  for (const std::string& path : *own_files) {
    if (const uint64_t bytes = std::filesystem::file_size(path, error); !error) room += bytes;
  }
  // On a disk that is full already, the node takes nothing from others, and must start to serve reads and deletes.
  if (!own_files->empty() && disk.available < usual_reserve) room = disk.capacity;
  if (reserve_bytes < room && room - reserve_bytes >= kMinLogBytes) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat(setting, ": a reserve of ", ReadableSize(reserve_bytes),
                                                   " would fill the disk, which has ", ReadableSize(room), " for ",
                                                   directory, "; lower the reserve"));
}

absl::Status ClaimDirectory(FileSystem& files, const NodeOptions& options) {
  absl::Status status = CheckDirectoryName(files, options.directory);
  if (status.ok()) status = CheckReserveFits(files, options.directory, options.reserve_bytes, "option reserve_bytes");
  if (status.ok()) status = offline::CheckApplication(files, options.directory, options.application);
  if (status.ok()) status = offline::CheckNotInterrupted(files, options.directory, kLibraryNames);
  if (status.ok()) status = files.CheckOwner(options.directory, IsNodeFile);
  return status.ok() ? files.CreateDirectory(options.directory) : status;
}

absl::StatusOr<bool> HasStateFiles(FileSystem& files, const std::string& data_dir) {
  const auto names = files.List(StateDirectory(data_dir));
  if (absl::IsNotFound(names.status())) return false;
  if (!names.ok()) return names.status();
  // The directory may be the root of a file system.
  return std::ranges::any_of(
      *names, [](const std::string& name) { return !name.starts_with("raftly-") && name != "lost+found"; });
}

absl::Status CheckHasData(FileSystem& files, const NodeOptions& options) {
  if (options.initial_cluster_state != InitialClusterState::kExisting || options.join) return absl::OkStatus();
  const auto own_files = offline::NodeFiles(files, options.directory);
  if (!own_files.ok() || !own_files->empty()) return own_files.status();
  return absl::FailedPreconditionError(options.directory +
                                       ": contains no data, although initial_cluster_state is kExisting; if the data "
                                       "is lost, replace this member, and start it with join");
}

absl::Status ClaimState(FileSystem& files, const std::string& data_dir) {
  const auto own_files = offline::NodeFiles(files, data_dir);
  if (!own_files.ok() || !own_files->empty()) return own_files.status();
  const absl::StatusOr<bool> has_files = HasStateFiles(files, data_dir);
  if (!has_files.ok()) return has_files.status();
  if (*has_files && !files.Read(MarkerOfNewState(data_dir)).ok()) {
    return absl::FailedPreconditionError(
        StateDirectory(data_dir) +
        ": contains files, but the log is missing; to bootstrap a cluster from this data, call Adopt on one node; "
        "otherwise bring the log back, or join with an empty directory");
  }
  const absl::Status status = files.CreateDirectory(StateDirectory(data_dir));
  return status.ok() ? files.ReplaceAtomically(MarkerOfNewState(data_dir), "") : status;
}

absl::Status RemoveMarkerOfNewState(FileSystem& files, const std::string& data_dir) {
  return files.Remove(MarkerOfNewState(data_dir));
}

absl::StatusOr<std::unique_ptr<FileLock>> OpenState(const std::shared_ptr<FileSystem>& files,
                                                    const std::string& data_dir, RawStateMachine& machine) {
  const std::string directory = StateDirectory(data_dir);
  if (absl::Status status = files->CreateDirectory(directory); !status.ok()) return status;
  absl::StatusOr<std::unique_ptr<FileLock>> lock = files->Lock(directory);
  if (!lock.ok()) return lock.status();
  const absl::Status opened = machine.Open(NewFileStorage(files, directory, directory));
  if (opened.ok()) return lock;
  // Open may have missed its database. If the user now copies one here, it must not pass for the node's own files.
  if (!HasStateFiles(*files, data_dir).value_or(true)) RemoveMarkerOfNewState(*files, data_dir).IgnoreError();
  return opened;
}

}  // namespace raftly
