// An experiment: a JSON document that describes a cluster and the actions on it. The document alone determines the run.
//
//   {"format": 1, "nodes": 3, "seed": 7, "duration_ms": 3000, "off": ["quorum_commit"],
//    "actions": [{"at_ms": 500, "do": "isolate", "node": "L"},
//                {"at_ms": 600, "do": "put", "node": "L", "key": "k", "value": "v"}]}
//
// A node is named by its id ("n1"), as "leader" (the current leader with the highest term), or by an alias. The first
// action that uses an alias assigns all of them: "L" is the leader at that moment, "F1", "F2", ... are the other
// members in the order of their ids. An alias then always means the same node.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "chaos/sim/settings.h"
#include "nlohmann/json.hpp"
#include "raftly/advanced/config.h"

namespace raftly {

class JsonObject;

inline constexpr int kExperimentFormat = 1;
inline constexpr int kMaxNodes = 7;  // limit for the sum of Experiment::nodes, non_members and spares
inline constexpr Duration kMaxExperimentDuration = std::chrono::seconds(60);
inline constexpr size_t kMaxActions = 10'000;
inline constexpr size_t kMaxExperimentBytes = size_t{4} << 20;

struct Action {
  // In the comments below, names in backticks are JSON fields of the action. Reads, writes and membership changes are
  // sent as requests to `node`, and accept an optional `timeout_ms`. Writes also accept `retries`.
  enum class Type {
    kCrash,  // kills the process of `node`; all its writes survive, even unsynced ones
    kStop,   // same as kCrash, because the simulator has no graceful stop
    kStart,  // starts `node`; without `node`, starts every stopped node that is or was a member
    // Cuts the power of `node`. By default, all its unsynced writes are lost. If `torn` is true, only the end of its
    // last write is lost.
    kPowerLoss,
    kIsolate,      // cuts all links of `node`
    kPartition,    // cuts all links between `nodes` and the rest of the cluster
    kCut,          // drops all messages that `from` sends to `to`
    kDelay,        // delays messages that `from` sends to `to` by `ms` milliseconds
    kLoss,         // loses a share (`percent`) of the messages that `from` sends to `to`
    kDuplicate,    // duplicates a share (`percent`) of the messages that `from` sends to `to`
    kDropMessage,  // drops the message with this `number` in the trace, even if it is already in flight
    kPause,        // pauses the process of `node`
    kResume,       // resumes the paused process of `node`
    kClockSkew,    // changes the clock speed of `node` by `ppm` parts per million
    kSlowDisk,     // adds `ms` milliseconds to every disk sync of `node`; 0 restores normal speed
    kFullDisk,     // fills the disk of `node`, or frees the space again if `full` is false
    kFailSync,     // makes the next disk sync of `node` fail
    // Flips a bit on the disk of `node`, where the string `text` is stored. Without `text`, flips a random bit of its
    // log or of a snapshot.
    kFlipBit,
    kFlipMemory,  // flips a bit of the value of `key` in the memory of `node`
    kBadSector,   // makes a disk sector of `node` unreadable: one that stores `text`, or else a random one
    kPut,         // sets `key` to `value`
    kAppend,      // appends `value` to the value of `key`
    kAdd,         // adds `number` to the value of `key`
    kDelete,      // deletes `key`
    kGet,         // reads `key`
    kHeal,        // restores the links of `node`, or all links if `node` is omitted
    kSnapshot,    // makes `node` take a snapshot
    kSetTimeout,  // sets the election timeout of `node` to `ms` milliseconds
    kTimeOut,     // makes the election timer of `node` run out now; has no effect on a leader
    // Asks `node` for the membership change that the fields `learn`, `promote`, `vote`, `leave` or `replace` describe.
    kMember,
    kLoseDirectory,  // deletes the data directory of `node`, and restarts the node if it was running
  };
  Duration at{};
  Type what = Type::kHeal;
  std::string node;
  std::string from;
  std::string to;
  std::vector<std::string> nodes;
  std::vector<std::string> learn;  // for kMember: nodes to add as learners
  std::vector<std::string> vote;   // for kMember: nodes that become voters
  std::vector<std::string> leave;  // for kMember: nodes to remove
  std::string replace;             // for kMember: a member to admit again after it lost its data directory
  std::string key;
  std::string value;
  std::string text;
  int64_t number = 0;
  Duration time{};  // value of the JSON field `ms` or `timeout_ms`, whichever this action has
  // The action's boolean argument. In JSON it is named `full` for kFullDisk, `torn` for kPowerLoss and `promote` for
  // kMember.
  bool on = false;
  // How many times a client retries a write that fails or gets no response. A write with retries carries an idempotency
  // key, so that it is executed at most once.
  int retries = 0;

  bool operator==(const Action&) const = default;
};
std::string_view NameOf(Action::Type what);
// Whether actions of this type are reads or writes of a client.
bool IsClientOperation(Action::Type what);
// Returns pointers to all strings in `action` that can name a node. Unused strings are empty.
std::vector<std::string*> NodeFieldsOf(Action& action);

struct Experiment {
  std::string incident;  // name of the incident (see lab/incidents) that this experiment reproduces, if any
  int nodes = 3;
  // Number of extra nodes that are configured to contact the cluster although they are not members of it. They stay
  // down until an action starts them.
  int non_members = 0;
  // Extra nodes that a membership change can add to the cluster. They stay down until an action starts them.
  int spares = 0;
  // Enables membership changes even if `spares` is 0. Off by default, because the nodes would exchange extra messages
  // that clutter the trace.
  bool members_change = false;
  uint64_t seed = 1;
  Duration duration = std::chrono::seconds(3);
  Timings timings;
  uint64_t snapshot_bytes = 0;  // size of the log that triggers a snapshot; 0: no snapshots
  uint64_t keep_bytes = 0;      // bytes of old log entries that remain after a snapshot
  Duration scrub_interval{};    // `scrub_ms`: pause between two checks for corrupt data; 0: no checks
  size_t entries_per_append = Limits().entries_per_append;
  size_t appends_in_flight = Limits().appends_in_flight;
  Duration latency{};                  // `latency_ms`: extra time that every message takes to arrive
  uint64_t link_bytes_per_second = 0;  // bandwidth of each link in each direction; 0: unlimited
  uint64_t disk_bytes_per_second = 0;  // how fast each disk writes; 0: unlimited
  // Makes connections behave like streams: messages arrive in order, and a randomly lost message fails all pending
  // calls on its connection.
  bool ordered_connections = false;
  // If set, replays the random clients, faults and settings of `raftly-sim --seed N`, where N is this value. The
  // cluster size and the disabled safety mechanisms still come from this experiment.
  std::optional<uint64_t> swarm;
  // Random faults to leave out, in order to simplify a failing run. For example, {1, 3} skips the first and the third
  // fault. Requires `swarm`.
  std::vector<uint64_t> skipped_faults;
  // Whether the random faults include membership changes. Only used when replaying a simulator seed (`swarm`).
  MembershipChangeMode members = MembershipChangeMode::kBySeed;
  // Whether the links have limited bandwidth. Only used when replaying a simulator seed (`swarm`).
  BandwidthMode bandwidth = BandwidthMode::kBySeed;
  // `faults_end_ms`: the random faults end at this time, and the clients go on, as in the simulator's quiet phase.
  // Requires `swarm`.
  std::optional<Duration> faults_end;
  // The names of the simplifications (chaos/trace/simplifications.h) that apply to the seed's settings. Requires
  // `swarm`.
  std::vector<std::string> simplified;
  // The only operations that the random clients perform, each as {"at_ms": 700, "client": 0}. Requires `swarm`.
  std::optional<std::vector<PlannedOperation>> operations;
  uint64_t variant = 0;  // chooses other latencies and election timeouts for the same seed; requires `swarm`
  // Allows a random run to record only faults, operations, findings and the logs of leaders, which is much faster. This
  // field is not part of the JSON document.
  bool brief = false;
  // Adds events of the type "core" to the trace, which show election timers, nextIndex and matchIndex
  // (chaos/trace/trace.h).
  bool trace_cores = false;
  std::vector<std::string> off;
  std::vector<Action> actions;  // sorted by time; actions at the same time keep their order

  bool operator==(const Experiment&) const = default;
};

absl::StatusOr<Experiment> ParseExperiment(std::string_view text);
// Reads an experiment that is nested in a larger JSON document. Reports errors through object.Fail().
Experiment ReadExperiment(const JsonObject& object);
// In the faults that an exercise allows (lab/course/lesson.h), these names stand for the nodes that the learner
// chooses.
inline constexpr std::array<const char*, 2> kNodePlaceholders = {"{node}", "{other}"};
// Reads an action for `experiment`, and accepts kNodePlaceholders as nodes. Reports errors through object.Fail().
Action ReadActionWithPlaceholders(const JsonObject& object, const Experiment& experiment);
// Returns a document that ParseExperiment accepts. Equal experiments give equal documents.
nlohmann::ordered_json ToJson(const Experiment& experiment);
nlohmann::ordered_json ToJson(const Action& action);
// Returns which safety mechanisms are enabled: all except those named in experiment.off. The names must be valid, which
// ParseExperiment() guarantees.
Protections ProtectionsOf(const Experiment& experiment);

}  // namespace raftly
