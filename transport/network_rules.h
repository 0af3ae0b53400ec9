// Rules that inject faults into a node's network. Each rule applies to one direction of a link.
//
//   NetworkRules rules("node1");
//   rules.Install({.from_node = "node1", .to_node = "node2", .action = Loss{0.4}});
//   const MessageFault fault = rules.SampleFault("node1", "node2", random);
//
// Rules are kept in memory only, so a restart of the node removes them.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly {

inline constexpr Duration kMaxRuleDelay = std::chrono::milliseconds(60'000);
inline constexpr size_t kMaxRules = 1024;
inline constexpr size_t kMaxRuleIdLength = 256;

struct Drop {
  bool operator==(const Drop&) const = default;
};
// Delays each message by a random time between delay - jitter and delay + jitter, but at least 0.
struct Delay {
  Duration delay{};   // 0 <= delay <= kMaxRuleDelay
  Duration jitter{};  // 0 <= jitter <= kMaxRuleDelay
  bool operator==(const Delay&) const = default;
};
// Drops each message with probability `rate`, independently of the others.
struct Loss {
  double rate = 0;  // probability that a message is dropped; 0 < rate <= 1
  bool operator==(const Loss&) const = default;
};

struct Rule {
  std::string id{};                   // if empty, NetworkRules::Install generates an id
  std::optional<NodeId> from_node{};  // nullopt matches every sender
  std::optional<NodeId> to_node{};
  std::variant<Drop, Delay, Loss> action{};

  bool operator==(const Rule&) const = default;
};

// Returns the name of the rule's action in the HTTP API: "drop", "delay" or "loss".
std::string_view ActionName(const Rule& rule);

// Returns InvalidArgument if a value is out of range. The error names the field as in the HTTP API: from_node, to_node,
// delay_ms, jitter_ms, loss_rate or id.
absl::Status Validate(const Rule& rule);

// The combined effect of all rules on one message.
struct MessageFault {
  bool dropped = false;
  Duration delay{};

  bool operator==(const MessageFault&) const = default;
};

// The network rules of one node. Thread-safe.
class NetworkRules {
 public:
  // `self` is this node's id. It is used to generate rule ids of the form "<self>-<action>-<n>".
  explicit NetworkRules(NodeId self) : self_(std::move(self)) {}

  // Installs all rules or none. A rule with the same id as an existing one replaces it at the same position. Returns
  // the rules' ids in the order of `rules`. Returns InvalidArgument if a rule is invalid, and ResourceExhausted if
  // there would be more than kMaxRules.
  absl::StatusOr<std::vector<std::string>> Install(std::vector<Rule> rules);
  absl::StatusOr<std::string> Install(Rule rule);
  // Removes the rule with this id. Returns false if there is none.
  bool Remove(std::string_view id);
  void Clear();

  // Returns the rules in the order in which they were installed.
  std::vector<Rule> List() const;
  // A number that increases with every change of the rules.
  uint64_t version() const { return version_.load(std::memory_order_acquire); }

  // Determines what happens to one message. All matching rules apply: delays add up, and each loss rule can drop the
  // message. The result depends only on the rules and the random numbers, not on the platform. If there are no rules,
  // this costs only one atomic load.
  MessageFault SampleFault(const NodeId& from, const NodeId& to, std::mt19937_64& random) const;

 private:
  std::string NewId(const Rule& rule, const std::vector<Rule>& taken) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Changed() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const NodeId self_;
  mutable Mutex mutex_;
  std::vector<Rule> rules_ ABSL_GUARDED_BY(mutex_);
  uint64_t ids_made_ ABSL_GUARDED_BY(mutex_) = 0;
  std::atomic<bool> empty_{true};  // whether there are no rules; readable without the lock
  std::atomic<uint64_t> version_{0};
};

}  // namespace raftly
