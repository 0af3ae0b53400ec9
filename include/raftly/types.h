// Basic types of the protocol. Each kind of number has its own type, so that a term cannot be used as an index by
// mistake.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace raftly {

// A strongly typed integer: counters with different tags cannot be mixed. The value 0 means "not set".
template <class Tag>
struct Counter {
  uint64_t value = 0;

  constexpr auto operator<=>(const Counter&) const = default;
  constexpr explicit operator bool() const { return value != 0; }

  constexpr Counter& operator++() {
    ++value;
    return *this;
  }
  friend constexpr Counter operator+(Counter counter, uint64_t n) { return {counter.value + n}; }
  friend constexpr Counter operator-(Counter counter, uint64_t n) { return {counter.value - n}; }
  friend constexpr uint64_t operator-(Counter a, Counter b) { return a.value - b.value; }
};

using Term = Counter<struct TermTag>;          // §5.1: a logical clock; a term has at most one leader
using Index = Counter<struct IndexTag>;        // §5.3: position in the log; the first entry has index 1
using CallId = Counter<struct CallTag>;        // identifies an RPC to or from a peer
using WriteId = Counter<struct WriteTag>;      // a write to the disk; later writes have higher ids
using RequestId = Counter<struct RequestTag>;  // a proposal, read or leadership transfer that this node handles

// Upper limits for terms and indexes, low enough that adding to them does not overflow. No real cluster reaches them,
// so a message or file with a greater value is invalid.
inline constexpr Term kMaxTerm{uint64_t{1} << 62};
inline constexpr Index kMaxIndex{uint64_t{1} << 62};

using NodeId = std::string;

// Immutable bytes. Copies share the same memory.
class Bytes {
 public:
  Bytes() = default;
  explicit Bytes(std::string data) {
    if (data.empty()) return;
    const auto whole = std::make_shared<const std::string>(std::move(data));
    *this = Bytes(whole, *whole);
  }
  // Refers to a part of `whole` and keeps `whole` in memory. Requires: `part` points into `whole`.
  Bytes(const std::shared_ptr<const std::string>& whole, std::string_view part)
      : data_(whole, part.data()), size_(part.size()) {}

  std::string_view view() const { return {data_.get(), size_}; }
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  bool operator==(const Bytes& other) const { return view() == other.view(); }

 private:
  std::shared_ptr<const char> data_;  // null if there are no bytes
  size_t size_ = 0;
};

// A position in a log. Positions are compared first by term, then by index: the log with the greater last position is
// the more up-to-date one (§5.4.1).
struct LogPosition {
  Term term;
  Index index;
  auto operator<=>(const LogPosition&) const = default;
};

enum class EntryType : int32_t { kNormal = 0, kConfig = 1 };

struct Entry {
  Index index;
  Term term;
  EntryType type = EntryType::kNormal;
  Bytes data;  // a command or a configuration; empty for the entry with which a leader begins its term

  bool operator==(const Entry&) const = default;
  LogPosition position() const { return {term, index}; }
};

using Entries = std::vector<Entry>;

// The node and the data directory that a log belongs to.
struct Owner {
  NodeId node;
  std::string incarnation;  // id of the node's data directory (raft/storage/identity.h)

  bool operator==(const Owner&) const = default;
};

// The state that must be durable before a server responds to RPCs (§5.2, Figure 2).
struct HardState {
  Term term;
  NodeId voted_for;  // empty: no vote in this term
  // If false, this node neither votes nor starts elections. This keeps a node that has lost its data, and so has
  // forgotten its earlier votes, from voting twice in one term.
  bool may_vote = true;
  Owner owner = {};  // empty until a node has started with this log

  bool operator==(const HardState&) const = default;
};

// The assumption of a node that starts on an empty data directory (docs/identity.md#bootstrap).
enum class InitialClusterState {
  kAuto,      // nothing: it may have lost its data, so it first makes sure that no cluster exists
  kNew,       // this is a first start: it does not wait for peers that are silent
  kExisting,  // its cluster exists: it refuses to start, unless it joins
};

// How much disk space is left for the log. A higher value means less space.
enum class DiskSpace : uint32_t {
  kAvailable = 0,
  kReserve = 1,  // nearly full: the remaining space is kept for commands that delete data
  // The disk is full, so the log accepts no new entries. It can still store votes and finish the writes in progress.
  kNone = 2,
};

enum class Role { kFollower, kPreCandidate, kCandidate, kLeader };

// Returns "Follower", "PreCandidate", "Candidate" or "Leader", as in the HTTP API.
std::string_view ToString(Role role);

}  // namespace raftly
