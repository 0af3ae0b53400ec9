#include "tests/recovery/oracle.h"

#include <algorithm>
#include <exception>
#include <optional>
#include <span>

namespace raftly::recovery {
namespace {

// Tells whether a part of a file has escaped the damage.
struct IsIntact {
  bool operator()(const std::string& path, uint64_t from = 0, uint64_t to = UINT64_MAX) const {
    const auto file = damaged.find(path);
    if (file == damaged.end() || !file->second.IsReadable(from, to)) return false;
    const auto part = [&](std::string_view bytes) {
      return bytes.substr(std::min<size_t>(from, bytes.size()), to - from);
    };
    return part(file->second.bytes) == part(image.files.at(path).bytes);
  }

  const Image& image;
  const Files& damaged;
};

std::string CheckEntries(const RecoveredState& found, const History& history) {
  LogPosition previous = found.base;
  for (const Entry& entry : found.entries) {
    const auto known = history.entries.find(entry.position());
    if (known == history.entries.end() || known->second != History::Written{entry, previous}) return "invents an entry";
    previous = entry.position();
  }
  return found.base.index > found.snapshot.index ? "lacks the entries before its log" : "";
}

std::string CheckMemory(const RecoveredState& found, const History& history, const Promise& promise) {
  const std::string& incarnation = found.hard_state.owner.incarnation;
  // The second half of an incarnation identifies the directory.
  if (incarnation.substr(16) != kIncarnation.substr(16)) return promise.may_count_as_lost ? "" : "forgets who it is";
  if (incarnation != kIncarnation) {
    if (found.hard_state.may_vote) return "votes as a new incarnation";
    return promise.may_give_up_vote ? "" : "gives up its vote without need";
  }
  const std::span allowed = std::span(history.moments).subspan(promise.oldest_moment);
  const bool remembers = std::ranges::count(allowed, found.hard_state, &Moment::state) > 0 &&
                         std::ranges::count(allowed, found.last(), &Moment::last) > 0;
  return remembers ? "" : "silently forgets or invents an entry or a vote";
}

std::string CheckOffers(const StartedNode& node, const Promise& promise) {
  for (const LogPosition copy : promise.copies) {
    const auto has_copy = [&](const LogFragment& fragment) { return fragment.LeadsTo(copy); };
    if (node.offered && std::ranges::none_of(*node.offered, has_copy))
      return "does not offer an intact entry to its peers";
  }
  return "";
}

// The node appends an entry, and is killed.
std::string CheckSecondStart(StartedNode& node, Disk& disk, const History& history) {
  RecoveredState& found = node.found;
  found.entries.push_back({found.last().index + 1, Term{99}, EntryType::kNormal, Bytes("next")});
  Store(*node.log, std::nullopt, {found.entries.back()});
  const absl::StatusOr<StartedNode> again = StartNode(disk, history);
  Require(again.status());
  const bool same =
      !again->offered && again->found.hard_state == found.hard_state && again->found.entries == found.entries;
  return same ? "" : "finds something else at its second start";
}

}  // namespace

Promise PromiseFor(const Image& image, const Files& damaged) {
  const IsIntact intact{image, damaged};
  const History& history = image.history;
  std::optional<Place> shown;
  for (const Witness& witness : image.witnesses) {
    if (intact(kEndFile, witness.from, witness.to)) shown = std::max(shown, std::optional(witness.shows));
  }
  const Place end = history.moments[history.acknowledged].synced;
  uint64_t last_batch = 0;
  bool has_a_vote = false;
  for (const Record& record : image.records) {
    if (record.path == history.segment && record.type == Record::kMarker && record.from < end.second)
      last_batch = record.from;
    has_a_vote |= record.path.ends_with(".wal") && record.type == Record::kState && intact(record.path, 0, record.to);
  }
  Promise promise{
      .oldest_moment = history.acknowledged, .may_refuse_to_start = !shown && !has_a_vote, .may_count_as_lost = !shown};
  // The loss of both the newest record and its batch is not covered. The node still keeps what the older record shows.
  if (shown < end && !intact(history.segment, last_batch, end.second)) {
    while (promise.oldest_moment > 0 && history.moments[promise.oldest_moment].synced > shown) --promise.oldest_moment;
  }
  bool may_hide_vote =
      !intact(image.segments.rbegin()->second, 0, kSegmentHeaderEnd) || (!shown && history.damaged_before);
  for (const auto& [number, path] : image.segments) {
    if (!shown || number >= shown->first)
      may_hide_vote |= !intact(path, shown && number == shown->first ? shown->second : 0);
  }
  promise.may_give_up_vote = may_hide_vote && !intact(kEndFile);
  return promise;
}

std::vector<LogPosition> IntactCopies(const Image& image, const Files& damaged) {
  const IsIntact intact{image, damaged};
  if (!intact(kEndFile)) return {};
  const std::vector<Record>& records = image.records;
  const auto meets_damage_before_a_marker = [&](size_t i, int direction) {
    for (const std::string& path = records[i].path; i < records.size() && records[i].path == path; i += direction) {
      if (!intact(path, records[i].from, records[i].to)) return true;
      if (records[i].type == Record::kMarker) break;
    }
    return false;
  };
  const auto find = [&](LogPosition at) -> size_t {
    return std::ranges::find(records, at, &Record::position) - records.begin();
  };
  std::vector<LogPosition> copies;
  const History& history = image.history;
  for (LogPosition at = history.moments.back().last; at.index.value > 1; at = history.entries.at(at).previous) {
    const size_t own = find(at), before = find(history.entries.at(at).previous);
    if (own == records.size() || before >= own || records[own].path != records[before].path) continue;
    const bool is_enclosed = meets_damage_before_a_marker(before, -1) && meets_damage_before_a_marker(before, 1);
    if (intact(records[own].path, records[before].from, records[own].to) && !is_enclosed) copies.push_back(at);
  }
  return copies;
}

std::string FindBrokenPromise(Disk& disk, const History& history, const Promise& promise) try {
  absl::StatusOr<StartedNode> node = StartNode(disk, history);
  disk.CollectCrashes(nullptr);
  if (!node.ok()) {
    if (StartNode(disk, history).ok()) return "starts only at the second attempt: " + node.status().ToString();
    return promise.may_refuse_to_start ? "" : "does not start: " + node.status().ToString();
  }
  for (const std::string& fault :
       {CheckEntries(node->found, history), CheckMemory(node->found, history, promise), CheckOffers(*node, promise)}) {
    if (!fault.empty()) return fault;
  }
  return CheckSecondStart(*node, disk, history);
} catch (const std::exception& error) {
  return error.what();
}

}  // namespace raftly::recovery
