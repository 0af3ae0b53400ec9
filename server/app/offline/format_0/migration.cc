#include "server/app/offline/format_0/migration.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "base/big_endian.h"
#include "base/utf8.h"
#include "raft/repair/offline.h"
#include "raft/storage/wal/segments.h"
#include "server/app/offline/format_0/detector.h"
#include "server/app/offline/format_0/json_command.h"

namespace raftly::format_0 {
namespace {

constexpr char kOldPayload[] = "raftly/format-0";
constexpr char kMixedPayload[] = "raftly/mixed-formats";

// ---- Snapshots -----------------------------------------------------------------------------------------------------

struct Snapshot {
  std::string path;
  LogPosition last;
  std::optional<uint32_t> format;  // see Detector::FormatOf
};

absl::StatusOr<SnapshotHeader> ReadBlocks(FileSystem& files, const std::string& path,
                                          SnapshotDecoder::OnBlock on_block) {
  SnapshotDecoder decoder(path);
  for (uint64_t offset = 0;; offset += kMaxSnapshotBlockBytes) {
    const absl::StatusOr<std::string> bytes = files.ReadPart(path, offset, kMaxSnapshotBlockBytes);
    if (!bytes.ok()) return bytes.status();
    if (absl::Status status = bytes->empty() ? decoder.Finish() : decoder.Feed(*bytes, on_block); !status.ok())
      return status;
    if (bytes->empty()) return decoder.header();
  }
}

absl::StatusOr<Snapshot> Examine(FileSystem& files, const std::string& path) {
  Detector detector;
  const auto header = ReadBlocks(files, path, [&](std::string_view block) {
    detector.Feed(block);
    return absl::OkStatus();
  });
  if (!header.ok()) return header.status();
  return Snapshot{path, header->last_included, detector.FormatOf(*header)};
}

// Returns the paths of the snapshots from the oldest to the newest, including those that were moved away as corrupt.
std::vector<std::string> SnapshotPaths(FileSystem& files, const std::string& directory) {
  std::vector<std::string> paths;
  for (const std::string& name : files.List(directory).value_or(std::vector<std::string>())) {
    if (name.starts_with("snapshot-") && (name.ends_with(".snap") || name.ends_with(".snap.damaged")))
      paths.push_back(absl::StrCat(directory, "/", name));
  }
  return paths;
}

// Which keys of a snapshot lack a deadline.
enum class OldKeys { kAll, kOnlyProven };

absl::Status LoadSnapshot(FileSystem& files, const Snapshot& snapshot, OldKeys old_keys, KvStore& store) {
  const auto importer = store.Load(kKvFormatVersion, snapshot.last.index);
  ItemSplitter items;
  const auto convert = [&](std::string_view block) {
    std::string converted;
    while (const auto item = items.Next(block)) {
      const auto value = old_keys == OldKeys::kAll || RulesOutFormat1(*item) ? AfterLease(*item) : std::nullopt;
      if (value && !IsUtf8(*value))  // Format 0 allowed only text.
        return absl::UnimplementedError(snapshot.path + ": contains keys of both format 0 and format 1");
      std::string with_deadline(*item);
      if (value) with_deadline.insert(item->size() - value->size(), sizeof(uint64_t), '\0');
      PutString(converted, with_deadline);
    }
    return importer->Write(converted);
  };
  const absl::Status status = ReadBlocks(files, snapshot.path, convert).status();
  return status.ok() ? importer->Finish() : status;
}

// ---- The log -------------------------------------------------------------------------------------------------------

bool IsCommand(const Entry& entry) { return entry.type == EntryType::kNormal && !entry.data.empty(); }
bool IsJson(const Entry& entry) { return IsCommand(entry) && IsJsonCommand(entry.data.view()); }
bool IsNewWrite(const Entry& entry) {
  return IsCommand(entry) && !IsJson(entry) && DecodeCommand(entry.data.view()).op != Command::Op::kClock;
}

bool BeginsWithJson(const Entries& entries) {
  const auto first = std::ranges::find_if(entries, IsCommand);
  return first != entries.end() && IsJson(*first);
}

absl::Status Replay(std::span<const Entry> entries, KvStore& store) {
  // Today's clock cannot repeat ticks with the time of day. They only expired idempotency records, so they matter only
  // if a key is used both before and after one.
  Index last_lost_tick;
  std::map<std::string, Index> first_uses;
  for (const Entry& entry : entries) {
    const auto unreadable = [&](const absl::AlphaNum& why) {
      return absl::UnimplementedError(absl::StrCat("cannot replay the entry at index ", entry.index.value, ": ", why));
    };
    if (IsNewWrite(entry) && !store.Understands(entry.data.view())) return unreadable("its format is unknown");
    if (IsNewWrite(entry)) store.Apply(entry);
    if (!IsJson(entry)) continue;
    absl::StatusOr<Command> command = DecodeJsonCommand(entry.data.view());
    if (!command.ok()) return unreadable(command.status().message());
    if (command->op == Command::Op::kNoOp) last_lost_tick = entry.index;
    if (const std::string& key = command->idempotency_key;
        !key.empty() && first_uses.try_emplace(key, entry.index).first->second < last_lost_tick)
      return unreadable("its idempotency key may or may not have expired");
    // With today's fingerprint, a client's retry gets the first result. But a record from the snapshot has the old one.
    const uint64_t old_fingerprint =
        std::exchange(command->fingerprint, DecodeCommand(EncodeCommand(*command)).fingerprint);
    if (store.ApplyCommand(*command, entry.index).kind != WriteOutcome::Kind::kIdempotencyKeyReused) continue;
    command->fingerprint = old_fingerprint;
    store.ApplyCommand(*std::move(command), entry.index);
  }
  return absl::OkStatus();
}

// Returns the old commands that are missing from `store`, which has loaded a snapshot that a server of format 1 has
// taken after `entries`. Leaves out those whose keys that server has written too.
Entries SkippedCommands(std::span<const Entry> entries, const KvStore& store) {
  Entries skipped;
  std::ranges::copy_if(entries, std::back_inserter(skipped), IsJson);
  if (skipped.empty()) return {};
  Index included;
  store.ForEach([&](std::string_view, const VersionedValue& found) {
    if (found.version <= skipped.back().index) included = std::max(included, found.version);
  });
  std::erase_if(skipped, [&](const Entry& entry) {
    Command command = DecodeJsonCommand(entry.data.view()).value_or(Command());
    command.transaction.checks.push_back({command.key});
    const auto is_newer = [&](const KvStore::KeyValue& one) { return one.found.version > entry.index; };
    return entry.index <= included || std::ranges::any_of(store.FindKeysOf(command.transaction).keys, is_newer);
  });
  return skipped;
}

// ---- Directories ---------------------------------------------------------------------------------------------------

// The entries of a directory, and the snapshot from which their replay begins.
struct History {
  Entries entries;
  std::optional<Snapshot> snapshot;
  size_t replay_from = 0;  // a position in `entries`

  std::span<const Entry> included() const { return std::span(entries).first(replay_from); }
  std::span<const Entry> rest() const { return std::span(entries).subspan(replay_from); }
  // Whether a server of format 1 has taken the snapshot, and so has left the old commands before it out.
  bool snapshot_is_new() const {
    const auto last = std::find_if(entries.rend() - static_cast<ptrdiff_t>(replay_from), entries.rend(), IsCommand);
    return last != entries.rend() && !IsJson(*last);
  }
};

// Begins as early as possible, because the earliest snapshot is the least likely to come from a server of format 1.
absl::StatusOr<History> ReadHistory(FileSystem& files, const std::string& directory) {
  absl::StatusOr<wal::RecoveredLog> recovered = wal::RecoverLog(files, directory, {.must_exist = true});
  if (!recovered.ok()) return recovered.status();
  LogFragment log{recovered->contents.base, std::move(recovered->contents.entries)};
  const Index base = log.first().index;
  std::optional<Snapshot> start;
  for (const std::string& path : SnapshotPaths(files, directory)) {
    absl::StatusOr<Snapshot> snapshot = Examine(files, path);
    if (!snapshot.ok() || snapshot->last.index < base) continue;
    // After a crash while a leader's snapshot was installed, that snapshot replaces the log.
    const bool replaces_log = !log.Matches(snapshot->last);
    if (replaces_log) log = {snapshot->last, {}};
    if (replaces_log || (base && !start)) start = *std::move(snapshot);
  }
  if (base && !start)
    return absl::DataLossError(absl::StrCat(directory, ": no intact snapshot includes the entries before the log"));
  const size_t replay_from = start ? start->last.index - log.first().index : 0;
  return History{std::move(log.entries), std::move(start), replay_from};
}

// Returns the format that the log's first command or the newest intact snapshot shows.
std::optional<uint32_t> FormatOfDirectory(FileSystem& files, const std::string& directory) {
  if (auto log = wal::RecoverLog(files, directory, {}, wal::OnCorruption::kCollect); log.ok()) {
    log->contents.EndFragment();
    for (const LogFragment& fragment : log->contents.fragments) {
      if (BeginsWithJson(fragment.entries)) return 0;
      if (std::ranges::any_of(fragment.entries, IsCommand)) break;
    }
  }
  for (std::vector<std::string> paths = SnapshotPaths(files, directory); !paths.empty(); paths.pop_back()) {
    if (const absl::StatusOr<Snapshot> snapshot = Examine(files, paths.back()); snapshot.ok()) return snapshot->format;
  }
  return kKvFormatVersion;
}

absl::Status UnknownLayoutError(const std::string& path) {
  return absl::UnimplementedError(path + ": has a layout that this version cannot read; nothing was changed");
}

absl::Status Refusal(const char* payload, const std::string& directory, const char* why) {
  absl::Status status = absl::UnimplementedError(absl::StrCat(directory, ": ", why));
  status.SetPayload(payload, absl::Cord(directory));
  return status;
}

}  // namespace

absl::Status CheckNotOld(FileSystem& files, const std::string& directory) {
  const std::optional<uint32_t> format = FormatOfDirectory(files, directory);
  if (!format) return UnknownLayoutError(directory);
  if (*format != 0) return absl::OkStatus();
  const absl::StatusOr<History> history = ReadHistory(files, directory);
  if (history.ok() && (history->snapshot_is_new() || std::ranges::any_of(history->rest(), IsNewWrite)))
    return Refusal(kMixedPayload, directory, "has format 0, but a server of format 1 has added writes or snapshots");
  return Refusal(kOldPayload, directory, "has format 0, and must be migrated");
}

bool IsOld(const absl::Status& status) { return status.GetPayload(kOldPayload).has_value(); }
bool IsMixed(const absl::Status& status) { return status.GetPayload(kMixedPayload).has_value(); }
std::string DirectoryOf(const absl::Status& status) {
  return std::string(*status.GetPayload(IsOld(status) ? kOldPayload : kMixedPayload));
}

absl::StatusOr<LogPosition> LoadBackup(FileSystem& files, const std::string& path, KvStore& store) {
  const absl::StatusOr<SnapshotHeader> header = offline::ReadBackupHeader(files, path, store.format());
  const absl::StatusOr<Snapshot> snapshot = header.ok() ? Examine(files, path) : header.status();
  if (!snapshot.ok()) return snapshot.status();
  if (!snapshot->format) return UnknownLayoutError(path);
  if (*snapshot->format != 0) return offline::LoadBackup(files, path, store);
  if (absl::Status status = LoadSnapshot(files, *snapshot, OldKeys::kAll, store); !status.ok()) return status;
  return snapshot->last;
}

absl::StatusOr<LogPosition> LoadDirectory(FileSystem& files, const std::string& directory, KvStore& store) {
  const absl::StatusOr<History> history = ReadHistory(files, directory);
  if (!history.ok()) return history.status();
  if (const std::optional<Snapshot>& snapshot = history->snapshot) {
    if (!snapshot->format) return UnknownLayoutError(snapshot->path);
    const bool is_old = !history->snapshot_is_new() && (snapshot->format == 0 || BeginsWithJson(history->entries));
    const OldKeys old_keys = is_old ? OldKeys::kAll : OldKeys::kOnlyProven;
    if (absl::Status status = LoadSnapshot(files, *snapshot, old_keys, store); !status.ok()) return status;
  }
  absl::Status status =
      history->snapshot_is_new() ? Replay(SkippedCommands(history->included(), store), store) : absl::OkStatus();
  if (status.ok()) status = Replay(history->rest(), store);
  if (!status.ok()) return status;
  return history->entries.empty() ? history->snapshot.value_or(Snapshot{}).last : history->entries.back().position();
}

}  // namespace raftly::format_0
