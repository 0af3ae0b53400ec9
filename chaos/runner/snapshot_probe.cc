#include "chaos/runner/snapshot_probe.h"

#include <algorithm>

#include "chaos/sim/state_files.h"

namespace raftly::sim {

void SnapshotProbe::Apply(RawStateMachine& machine, Index after, Index through) const {
  for (auto entry = log_.upper_bound(after); entry != log_.end() && entry->first <= through; ++entry) {
    machine.Apply(entry->second);
  }
}

std::unique_ptr<RawStateMachine> SnapshotProbe::Replay(Index index) const {
  std::unique_ptr<RawStateMachine> machine = NewScratchMachine(application_);
  Apply(*machine, Index{0}, index);
  return machine;
}

bool SnapshotProbe::Restores(Index snapshot, Index compared_at, const Conditions& conditions) const {
  const auto source = Replay(snapshot);
  const auto exporter = source->Save();
  std::string bytes;
  size_t wanted = conditions.part_bytes;
  bool more = true;
  for (int reads = 0; more; ++reads) {
    if (reads == kMaxReads) return false;
    if (reads == conditions.reads_before_later_entries) Apply(*source, snapshot, snapshot + conditions.later_entries);
    std::string part;
    more = exporter->Read(wanted, part);
    // An exporter may append nothing until it is asked for enough bytes to hold its next record.
    if (part.empty()) wanted = std::min(2 * wanted, kLargePartBytes);
    bytes += part;
  }
  const auto target = Replay(conditions.replaced);
  const auto importer = target->Load(source->format().version, snapshot);
  for (size_t at = 0; at < bytes.size(); at += conditions.part_bytes) {
    if (!importer->Write(std::string_view(bytes).substr(at, conditions.part_bytes)).ok()) return false;
  }
  if (!importer->Finish().ok()) return false;
  Apply(*target, snapshot, compared_at);
  const auto expected = Replay(compared_at);
  return application_.Digest(*target) == application_.Digest(*expected) &&
         application_.CheckInvariants(*target).ok() == application_.CheckInvariants(*expected).ok();
}

SnapshotBug SnapshotProbe::FindBug(Index snapshot, Index replaced, Index compared_at) const {
  const auto fails = [&](const Conditions& conditions) { return !Restores(snapshot, compared_at, conditions); };
  if (fails({})) return SnapshotBug::kRoundTrip;
  if (fails({.part_bytes = 1})) return SnapshotBug::kSmallParts;
  if (fails({.replaced = replaced})) return SnapshotBug::kOldState;
  // Try several numbers of later entries, because their effects may cancel out.
  for (const uint64_t count : {kMaxIndex.value, uint64_t{1}, uint64_t{4}}) {
    if (fails({.reads_before_later_entries = 0, .later_entries = count}) ||
        fails({.part_bytes = 1, .reads_before_later_entries = 1, .later_entries = count})) {
      return SnapshotBug::kLaterEntries;
    }
  }
  return SnapshotBug::kNotFound;
}

}  // namespace raftly::sim
