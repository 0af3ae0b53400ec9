// The step that solves a problem with members or addresses. The code that finds the problem chooses it. The server
// shows it as a shell command, and the library as a call. No remedy discards data or bootstraps a cluster.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "raft/storage/members.h"

namespace raftly {

// Stands for a host that the node cannot know. It is no valid host, so a command that still contains it is refused.
inline constexpr char kUnknownHost[] = "<host>";

struct Remedy {
  enum class Kind {
    kAdd,              // add the one member of `nodes`
    kReplace,          // replace `old` by the one member of `nodes`
    kChangeAddresses,  // stop all nodes, and give each the addresses in `nodes`
    kRejoin,           // replace this node by itself, and start it so that it joins
  };
  Kind kind = Kind::kReplace;
  NodeId old = {};
  std::map<NodeId, Member> nodes = {};  // only the addresses count
  bool stays_learner = false;
};

// The remedy for a member that has lost its directory, or whose stored addresses are wrong.
Remedy ReplaceByItself(const Members& members, const NodeId& node, Member addresses);

// Returns those `members` for which the user has `given` other addresses, with these addresses. An empty one was not
// given.
std::map<NodeId, Member> DifferingAddresses(const Members& members, const std::map<NodeId, Member>& given);

absl::Status WithRemedy(absl::Status error, const Remedy& remedy);
std::optional<Remedy> RemedyOf(const absl::Status& error);

// Returns the calls of the library that carry out the remedy.
std::string AsLibraryCall(const Remedy& remedy);
// Appends these calls to the message of `error`, if it has a remedy.
absl::Status WithLibraryCall(const absl::Status& error);

}  // namespace raftly
