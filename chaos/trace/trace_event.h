// The events of a trace: their types, their fields, and the typed access to both. chaos/trace/trace.h says what they
// mean. web/src/api/traceEvents.ts declares the same events for the lab's page.
//
//   trace.Add(EventType::kCommit, {{field::kNode, id}, {field::kIndex, index.value}});
//   if (event.type == EventType::kCommit) commit = event.Get(field::kIndex);
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "chaos/sim/sim_observer.h"
#include "nlohmann/json.hpp"
#include "raftly/advanced/core_event.h"
#include "raftly/time.h"

namespace raftly {

enum class EventType {
  kAction,
  kLinks,
  kHealth,
  kProcess,
  kRecovered,
  kSent,
  kArrived,
  kLost,
  kRole,
  kTerm,
  kTransfer,
  kLeader,
  kCampaign,
  kVote,
  kNoVote,
  kLog,
  kCut,
  kBase,
  kDurable,
  kCore,
  kCommit,
  kApply,
  kLoaded,
  kSnapshot,
  kRepair,
  kDisk,
  kMembers,
  kChange,
  kNote,
  kCall,
  kAnswer,
  kFault,
  kFinding,
  kAdapter,
  kClosing,
};

// Only kWrite is the command of a client. With kClock, the key-value server advances its replicated clock.
enum class EntryKind { kWrite, kNoOp, kClock, kMembers, kJointMembers };

// The name of a field, and the type of its value.
template <class T>
struct TraceField {
  const char* name;
};

namespace field {

using Json = nlohmann::ordered_json;
using IndexAndTerm = std::pair<uint64_t, uint64_t>;
using Nodes = std::vector<NodeId>;

inline constexpr TraceField<uint64_t> kAction{"action"};
inline constexpr TraceField<uint64_t> kAnswers{"answers"};
inline constexpr TraceField<uint64_t> kAt{"at"};
inline constexpr TraceField<int> kAttempt{"attempt"};
inline constexpr TraceField<IndexAndTerm> kBase{"base"};
inline constexpr TraceField<NodeId> kBy{"by"};
inline constexpr TraceField<uint64_t> kBytes{"bytes"};
inline constexpr TraceField<SimObserver::Cause> kCause{"cause"};
inline constexpr TraceField<std::string> kChecker{"checker"};
inline constexpr TraceField<int> kClient{"client"};
inline constexpr TraceField<uint64_t> kCommands{"commands"};
inline constexpr TraceField<uint64_t> kCommit{"commit"};
inline constexpr TraceField<IndexAndTerm> kConflict{"conflict"};
inline constexpr TraceField<std::vector<std::pair<NodeId, NodeId>>> kCut{"cut"};
inline constexpr TraceField<double> kDeadline{"deadline"};
inline constexpr TraceField<std::string> kDo{"do"};
inline constexpr TraceField<bool> kDown{"down"};
inline constexpr TraceField<bool> kEnds{"ends"};
inline constexpr TraceField<Json> kEntries{"entries"};
inline constexpr TraceField<uint64_t> kEntryCount{"entries"};
inline constexpr TraceField<uint64_t> kFirst{"first"};
inline constexpr TraceField<NodeId> kFor{"for"};
inline constexpr TraceField<NodeId> kFrom{"from"};
inline constexpr TraceField<uint64_t> kFromIndex{"from"};
inline constexpr TraceField<bool> kFull{"full"};
inline constexpr TraceField<uint64_t> kIfVersion{"if_version"};
inline constexpr TraceField<uint64_t> kIndex{"index"};
inline constexpr TraceField<std::string> kKey{"key"};
inline constexpr TraceField<std::string> kKind{"kind"};
inline constexpr TraceField<std::string> kLabel{"label"};
inline constexpr TraceField<IndexAndTerm> kLast{"last"};
inline constexpr TraceField<NodeId> kLeader{"leader"};
inline constexpr TraceField<bool> kLeadershipTransfer{"leadership_transfer"};
inline constexpr TraceField<std::set<NodeId>> kLearn{"learn"};
inline constexpr TraceField<std::set<NodeId>> kLearners{"learners"};
inline constexpr TraceField<uint64_t> kLease{"lease"};
inline constexpr TraceField<std::set<NodeId>> kLeave{"leave"};
inline constexpr TraceField<double> kMs{"ms"};
inline constexpr TraceField<uint64_t> kN{"n"};
inline constexpr TraceField<NodeId> kNode{"node"};
inline constexpr TraceField<Nodes> kNodes{"nodes"};
inline constexpr TraceField<uint64_t> kNumber{"number"};
inline constexpr TraceField<uint64_t> kOffset{"offset"};
inline constexpr TraceField<uint64_t> kOp{"op"};
inline constexpr TraceField<int64_t> kOperand{"number"};
inline constexpr TraceField<std::string> kOutcome{"outcome"};
inline constexpr TraceField<std::set<NodeId>> kOutgoing{"outgoing"};
inline constexpr TraceField<int64_t> kPercent{"percent"};
inline constexpr TraceField<std::string> kPlace{"place"};
inline constexpr TraceField<int64_t> kPpm{"ppm"};
inline constexpr TraceField<bool> kPreVote{"pre_vote"};
inline constexpr TraceField<IndexAndTerm> kPrev{"prev"};
inline constexpr TraceField<Json> kProgress{"progress"};
inline constexpr TraceField<bool> kPromote{"promote"};
inline constexpr TraceField<IndexAndTerm> kProof{"proof"};
inline constexpr TraceField<std::string> kProperty{"property"};
inline constexpr TraceField<RoleReason> kReason{"reason"};
inline constexpr TraceField<VoteRejection> kRejection{"rejection"};
inline constexpr TraceField<NodeId> kReplace{"replace"};
inline constexpr TraceField<bool> kRetry{"retry"};
inline constexpr TraceField<std::string> kRole{"role"};
inline constexpr TraceField<uint64_t> kSize{"size"};
inline constexpr TraceField<Json> kState{"state"};
inline constexpr TraceField<uint64_t> kTerm{"term"};
inline constexpr TraceField<std::string> kText{"text"};
inline constexpr TraceField<NodeId> kTo{"to"};
inline constexpr TraceField<uint64_t> kTornBytes{"torn_bytes"};
inline constexpr TraceField<std::string> kValue{"value"};
inline constexpr TraceField<uint64_t> kVersion{"version"};
inline constexpr TraceField<std::set<NodeId>> kVote{"vote"};
inline constexpr TraceField<NodeId> kVotedFor{"voted_for"};
inline constexpr TraceField<std::set<NodeId>> kVoters{"voters"};
inline constexpr TraceField<std::string> kWhat{"what"};
inline constexpr TraceField<std::string> kWhy{"why"};

}  // namespace field

// A trace names these values with identifiers that do not depend on the wording of any message.
void to_json(nlohmann::ordered_json& json, RoleReason value);
void to_json(nlohmann::ordered_json& json, VoteRejection value);
void to_json(nlohmann::ordered_json& json, SimObserver::Cause value);
void to_json(nlohmann::ordered_json& json, EntryKind value);
void from_json(const nlohmann::ordered_json& json, RoleReason& value);
void from_json(const nlohmann::ordered_json& json, VoteRejection& value);
void from_json(const nlohmann::ordered_json& json, SimObserver::Cause& value);
void from_json(const nlohmann::ordered_json& json, EntryKind& value);

// The fields of one event, in the order in which they were set.
class TraceFields {
 public:
  struct Item {
    template <class T>
    Item(TraceField<T> key, const std::type_identity_t<T>& content) : name(key.name), value(content) {}

    const char* name;
    nlohmann::ordered_json value;
  };

  TraceFields() = default;
  TraceFields(std::initializer_list<Item> items) {
    for (const Item& item : items) json_[item.name] = item.value;
  }

  template <class T>
  void Set(TraceField<T> key, const std::type_identity_t<T>& value) {
    json_[key.name] = value;
  }
  template <class T>
  void SetOrNull(TraceField<T> key, const std::optional<std::type_identity_t<T>>& value) {
    json_[key.name] = value ? nlohmann::ordered_json(*value) : nullptr;
  }
  // Copies the field if `object` has it.
  template <class T>
  void CopyFrom(const nlohmann::ordered_json& object, TraceField<T> key) {
    if (object.contains(key.name)) json_[key.name] = object[key.name];
  }

  // Also true if the value is null.
  template <class T>
  bool Has(TraceField<T> key) const {
    return json_.contains(key.name);
  }
  // Returns nullopt if the field is absent or null.
  template <class T>
  std::optional<T> Find(TraceField<T> key) const {
    const auto found = json_.find(key.name);
    if (found == json_.end() || found->is_null()) return std::nullopt;
    return std::optional<T>(std::in_place, found->template get<T>());
  }
  // Returns an empty value or 0 if the field is absent or null.
  template <class T>
  T Get(TraceField<T> key) const {
    return Find(key).value_or(T());
  }

  const nlohmann::ordered_json& json() const { return json_; }
  bool operator==(const TraceFields&) const = default;

 private:
  nlohmann::ordered_json json_ = nlohmann::ordered_json::object();
};

struct TraceEvent : TraceFields {
  size_t position = 0;  // index in the trace's list of events
  Duration time{};
  EventType type{};
  // Set if the node reacts to a message: when that message was sent, or for a reply, its request.
  std::optional<Duration> request_time = {};
};

using TraceEvents = std::vector<TraceEvent>;

// The name of a type of event in a trace, and all fields that such an event may have.
struct EventSchema {
  struct Field {
    template <class T>
    Field(TraceField<T> key) : name(key.name), example(T()) {}  // NOLINT(google-explicit-constructor)

    std::string_view name;
    nlohmann::ordered_json example;  // shows the JSON type of the value; null for an array or object of any shape
  };

  EventType type;
  std::string_view name;
  std::vector<Field> fields;
};
const std::vector<EventSchema>& AllEventSchemas();
const EventSchema& SchemaOf(EventType type);

// Whether the event is a call of one of the simulator's random clients. A scripted operation has the same number as its
// client.
inline bool IsRandomCall(const TraceEvent& event) {
  return event.type == EventType::kCall && std::cmp_not_equal(event.Get(field::kOp), event.Get(field::kClient));
}

// An event of a trace, and its time.
struct TracePoint {
  size_t event = 0;
  Duration time{};
};

// A sentence that explains one event on the way to a violation. The story shows each clue as a step of the kind "clue".
struct Clue {
  TracePoint moment;
  std::string text;
  bool bad = false;  // the event does harm
};

}  // namespace raftly
