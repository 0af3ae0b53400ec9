// The guarantees that the checks of a run report on, each with its name and its rule.
#pragma once

namespace raftly {

struct Guarantee {
  const char* name;  // identifies the guarantee in traces and in the files under lab/incidents
  const char* rule;
};
inline constexpr Guarantee kDurability{"durability", "an acknowledged write is in every log once all nodes agree"};
inline constexpr Guarantee kOneWritePerIndex{"unique-index", "no two writes are acknowledged at the same index"};
inline constexpr Guarantee kLogMatching{"log-matching", "entries with the same index and term hold the same command"};
inline constexpr Guarantee kLinearizability{"linearizability",
                                            "one order of the clients' operations explains every response"};
inline constexpr Guarantee kAgreement{"agreement", "all members agree after all faults are healed"};
inline constexpr Guarantee kRaftSafety{"raft-safety", "the safety rules of Raft and of the store hold at every step"};
// The guarantee that replaces the checks of availability in runs with random faults.
inline constexpr Guarantee kProgress{"progress", "a majority of healthy, connected nodes keeps committing"};

}  // namespace raftly
