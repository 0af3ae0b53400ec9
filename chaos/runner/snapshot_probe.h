// Tests an application's state machine without a cluster, to find out which part of it has made a state wrong.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "raftly/sim/any_application.h"

namespace raftly::sim {

enum class SnapshotBug {
  kNotFound,
  kRoundTrip,    // Save() followed by Load() does not restore the state.
  kSmallParts,   // The state is wrong if the snapshot is exported and imported in small parts.
  kOldState,     // The state is wrong if the snapshot replaces an earlier state.
  kLaterEntries  // The state is wrong if entries are applied between Save() and the last StateExporter::Read().
};

class SnapshotProbe {
 public:
  // `log` contains the committed entries, without gaps. Both arguments must outlive the probe.
  SnapshotProbe(AnyApplication& application, const std::map<Index, Entry>& log)
      : application_(application), log_(log) {}

  // Returns a new state machine that has applied all entries up to and including `index`.
  std::unique_ptr<RawStateMachine> Replay(Index index) const;
  // Takes a snapshot at the index `snapshot` and loads it, under several conditions. The loaded state then applies the
  // entries up to `compared_at`, and is compared with Replay(compared_at). `replaced` is the index of the old state.
  SnapshotBug FindBug(Index snapshot, Index replaced, Index compared_at) const;

 private:
  static constexpr size_t kLargePartBytes = size_t{1} << 20;
  static constexpr int kMaxReads = 10'000'000;  // An exporter that needs more calls of Read() counts as endless.

  struct Conditions {
    size_t part_bytes = kLargePartBytes;
    Index replaced = {};
    int reads_before_later_entries = -1;  // A negative number means that no later entries are applied.
    uint64_t later_entries = 0;           // how many entries are applied then, at most
  };

  void Apply(RawStateMachine& machine, Index after, Index through) const;
  bool Restores(Index snapshot, Index compared_at, const Conditions& conditions) const;

  AnyApplication& application_;
  const std::map<Index, Entry>& log_;
};

}  // namespace raftly::sim
