#include "server/app/offline/data_dir_tools.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/state/applier.h"
#include "raft/storage/data_directory.h"
#include "raft/storage/wal/wal.h"
#include "server/app/offline/format_0/migration.h"

namespace raftly {
namespace {

constexpr const char* kLostLog = "there is an identity file but no log: its votes and entries are lost";
// Advice to print if a data directory is unusable. Only raftly-server can print the exact recovery commands, because
// they contain network addresses that these offline tools do not know.
constexpr const char* kSeeServer = "start raftly-server with this directory to see the commands that replace the data";

std::string TextOrNone(const std::string& text) { return text.empty() ? "none" : text; }

void AppendLine(std::string& text, const std::string& name, const std::string& value) {
  constexpr size_t kColumn = 14;
  absl::StrAppend(&text, name, std::string(name.size() < kColumn ? kColumn - name.size() : 1, ' '), value, "\n");
}

std::string PositionText(const LogPosition& at) {
  return absl::StrCat("index ", at.index.value, ", term ", at.term.value);
}

void DescribeLog(const DirectoryReport& report, std::string& text) {
  AppendLine(text, "log",
             absl::StrCat(report.segments == 1 ? "one segment" : absl::StrCat(report.segments, " segments"), ", ",
                          report.log_bytes, " bytes of records, ", report.file_bytes, " with preallocated space"));
  const HardState& state = report.hard_state;
  AppendLine(text, "term", absl::StrCat(state.term.value, ", voted for ", TextOrNone(state.voted_for)));
  AppendLine(text, "may vote",
             state.may_vote ? "yes" : "no: the cluster configuration does not name this data directory yet");
  AppendLine(text, "entries", absl::StrCat(report.entries.size()));
  if (!report.entries.empty()) {
    AppendLine(text, "first entry", PositionText(report.entries.front().position()));
    AppendLine(text, "last entry", PositionText(report.entries.back().position()));
  }
  if (report.base.index) AppendLine(text, "starts after", PositionText(report.base));
  if (report.cluster_id_in_log || !report.base.index) {
    AppendLine(text, "log cluster", TextOrNone(report.cluster_id_in_log.value_or("")));
  }
  if (report.members_in_log) {
    for (const auto& [node, member] : report.members_in_log->nodes) {
      AppendLine(text, "member", absl::StrCat(node, ", gRPC ", member.peer_address, ", HTTP ", member.client_address));
    }
  }
  if (report.torn_tail) {
    AppendLine(text, "torn tail",
               absl::StrCat(report.torn_tail->bytes, " bytes at offset ", report.torn_tail->offset,
                            report.end_damage.ok() ? ": an interrupted write that was never acknowledged"
                                                   : ": it may have been acknowledged, because raft.end is damaged too",
                            "; the next start removes it"));
  }
}

bool OtherCluster(const DirectoryReport& report) {
  return report.identity && report.cluster_id_in_log && !report.identity->cluster_id.empty() &&
         report.identity->cluster_id != *report.cluster_id_in_log;
}

// Returns why the identity file must be rebuilt from the log, or nullopt if there is no need.
std::optional<std::string> IdentityProblem(const DirectoryReport& report) {
  if (!report.identity_status.ok()) return std::string(report.identity_status.message());
  if (OtherCluster(report)) return "the identity file and the log belong to different clusters";
  const Owner& owner = report.hard_state.owner;
  if (owner.node.empty()) return std::nullopt;
  if (!report.identity) return "the identity file is missing";
  if (report.identity->node_id == owner.node && IsSameDirectory(report.identity->incarnation, owner.incarnation))
    return std::nullopt;
  return absl::StrCat("the identity file does not match the log, which names ", owner.node, " and incarnation ",
                      owner.incarnation);
}

// Returns the index of the first entry at which a node would stop, or 0. Entries that a snapshot includes do no harm.
Index FirstUnknownEntry(const DirectoryReport& report) {
  Index included;
  for (const SnapshotReport& snapshot : report.snapshots) {
    if (snapshot.status.ok()) included = snapshot.last_included.index;
  }
  const KvStore store;
  for (const Entry& entry : report.entries) {
    if (entry.index > included && !CanApply(store, entry)) return entry.index;
  }
  return {};
}

class Recovery {
 public:
  Recovery(const RecoverDependencies& dependencies, const std::string& directory, const NodeId& self)
      : dependencies_(dependencies), directory_(directory), self_(self) {}

  absl::Status Run() {
    if (absl::Status status = LockAndReadReport(); !status.ok()) return status;
    if (!report_.log_status.ok()) {
      return absl::DataLossError(absl::StrCat(std::string(report_.log_status.message()), "; ", kSeeServer));
    }
    if (report_.lost_log()) return absl::DataLossError(absl::StrCat(kLostLog, "; ", kSeeServer));
    const NodeId& owner = report_.hard_state.owner.node;
    if (!self_.empty() && !owner.empty() && self_ != owner) {
      return absl::FailedPreconditionError(absl::StrCat("this is the data directory of ", owner,
                                                        ", and its votes cannot be given to ", self_, "; start ", self_,
                                                        " with an empty directory and -join"));
    }
    if (const auto problem = IdentityProblem(report_)) return RebuildIdentity(*problem);
    dependencies_.print("There is nothing to recover.\n");
    return absl::OkStatus();
  }

 private:
  absl::Status LockAndReadReport() {
    absl::StatusOr<DirectoryReport> report = InspectDataDirectory(dependencies_.files, directory_);
    if (!report.ok()) return report.status();
    absl::StatusOr<std::unique_ptr<FileLock>> lock = LockDataDirectory(dependencies_.files, directory_);
    if (!lock.ok()) return lock.status();
    lock_ = *std::move(lock);
    // Now that the data directory is locked, inspect it again: a server may have changed it meanwhile.
    report = InspectDataDirectory(dependencies_.files, directory_);
    if (!report.ok()) return report.status();
    report_ = *std::move(report);
    return absl::OkStatus();
  }

  bool ConfirmChange(const std::string& change) {
    dependencies_.print(change + "\n");
    const bool yes = dependencies_.confirm("Type yes to do it: ");
    if (!yes) dependencies_.print("Nothing was changed.\n");
    return yes;
  }

  absl::Status RebuildIdentity(const std::string& problem) {
    const Owner& owner = report_.hard_state.owner;
    if (owner.node.empty())
      return absl::DataLossError(absl::StrCat(problem, ", and the log names no node; ", kSeeServer));
    // The node learns the cluster id again when it starts. The id in the log may be uncommitted, so it is not copied.
    const Identity identity{.cluster_id = {}, .node_id = owner.node, .incarnation = owner.incarnation};
    if (!ConfirmChange(absl::StrCat("Problem: ", problem, ".\nChange: the identity file is rebuilt from the log, for ",
                                    owner.node, " and incarnation ", owner.incarnation, "."))) {
      return absl::OkStatus();
    }
    return WriteIdentity(dependencies_.files, directory_, identity);
  }

  const RecoverDependencies& dependencies_;
  const std::string& directory_;
  const NodeId& self_;
  std::unique_ptr<FileLock> lock_;
  DirectoryReport report_;
};

}  // namespace

Inspection Inspect(const DirectoryReport& report, const std::string& directory, const absl::Status& format) {
  Inspection inspection;
  std::string& text = inspection.text;
  const auto report_problem = [&](const std::string& why) {
    inspection.healthy = false;
    AppendLine(text, "wrong", why);
  };
  AppendLine(text, "directory", directory);
  const bool is_old = format_0::IsOld(format) || format_0::IsMixed(format);
  AppendLine(text, "format", is_old ? "0" : format.ok() ? absl::StrCat(kKvFormatVersion) : "unknown");
  if (report.identity) {
    AppendLine(text, "node", report.identity->node_id);
    AppendLine(text, "cluster", TextOrNone(report.identity->cluster_id));
    AppendLine(text, "incarnation", report.identity->incarnation);
  } else if (report.identity_status.ok()) {
    AppendLine(text, "identity", "none; the next start writes one");
  }
  if (report.log_status.ok() && report.file_bytes != 0) DescribeLog(report, text);
  for (const SnapshotReport& snapshot : report.snapshots) {
    if (snapshot.status.ok()) {
      AppendLine(text, "snapshot", absl::StrCat(PositionText(snapshot.last_included), ", ", snapshot.bytes, " bytes"));
    } else {
      report_problem(std::string(snapshot.status.message()));
    }
  }
  if (!format.ok()) {
    report_problem(absl::StrCat(format.message(), "; see docs/operations/upgrade.md#data-of-format-0"));
  } else if (const Index unknown = FirstUnknownEntry(report)) {
    report_problem(absl::StrCat("this version cannot decode the entry at index ", unknown.value));
  }
  if (const auto problem = IdentityProblem(report)) report_problem(*problem);
  if (!report.end_damage.ok())
    report_problem(absl::StrCat(report.end_damage.message(),
                                "; the next start keeps every intact entry and writes the file again"));
  if (!report.log_status.ok()) {
    report_problem(std::string(report.log_status.message()));
    AppendLine(text, "repair",
               report.repair.ok()
                   ? absl::StrCat("the next start gets it back from peers that hold it: ", *report.repair)
                   : absl::StrCat("not possible from peers: ", std::string(report.repair.status().message()), "; ",
                                  kSeeServer));
  }
  if (report.lost_log()) {
    report_problem(absl::StrCat(kLostLog, "; ", kSeeServer));
  }
  return inspection;
}

absl::Status Recover(const RecoverDependencies& dependencies, const std::string& directory, const NodeId& self) {
  return Recovery(dependencies, directory, self).Run();
}

}  // namespace raftly
