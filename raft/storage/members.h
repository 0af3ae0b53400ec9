// The members of a cluster and their addresses. Log entries and snapshots contain them as JSON:
//
//   {"members":{"voters":["node1","node2"],"outgoing":[],"learners":["node4"],
//               "nodes":{"node1":{"peer_address":"host:7001","client_address":"host:8001","incarnation":"04…",
//                                 "start":731…,"restarted_at":12,"held_term":2,"held_index":40},…},
//               "joining":{},"admission_keys":["9f…"]}}
//
// The object may have further fields beside `members` (raft/storage/identity.h).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raftly/advanced/membership.h"
#include "raftly/types.h"

namespace raftly {

// Limits the size of the cluster, so that the member list fits into a snapshot header.
inline constexpr size_t kMaxMembers = 100;

struct Member {
  std::string peer_address = {};    // host:port at which other nodes reach this member
  std::string client_address = {};  // host:port at which clients reach this member
  std::string incarnation = {};     // id of the member's data directory; empty if not known yet
  bool promote = false;             // this learner becomes a voter once it has caught up
  NodeId replaces = {};             // if not empty, this member is a learner that will replace the named voter
  // The remaining fields help to detect a node that runs on a copy of this member's data directory, such as an old
  // disk backup (docs/identity.md).
  uint64_t run_id = 0;  // a random id that the member's process chose when it last started
  // The log index at which the leader recorded this member's latest restart, or 0 if none was recorded.
  Index restarted_at = {};
  // A committed entry that the member is known to have stored durably. If the member's log ends before this entry, its
  // data directory is an old copy.
  LogPosition held = {};

  bool operator==(const Member&) const = default;
};

struct Members {
  Configuration configuration;
  std::map<NodeId, Member> nodes;  // details of each node in `configuration`
  // New nodes that will replace a current member with the same id. Each stays in this map until the old member has been
  // removed. Otherwise two nodes with different data could act as the same member.
  std::map<NodeId, Member> joining = {};
  // Secret keys with which members prove their membership, oldest first (raft/membership/admission.h).
  std::vector<std::string> admission_keys = {};
  // The leader that generated a new admission key for this configuration. Empty if this configuration does not change
  // the key, or introduces the cluster's first key.
  NodeId key_changed_by = {};

  bool operator==(const Members&) const = default;
};

// Builds the member list for `configuration`. Looks up each member's addresses and other details in `nodes`.
Members BuildMembers(const Configuration& configuration, const std::map<NodeId, Member>& nodes);

std::string EncodeMembers(const Members& members);
// Reads the members from a configuration entry or from the header of a snapshot. Returns nullopt if there are none, or
// if they are invalid.
std::optional<Members> DecodeMembers(std::string_view configuration);
// Returns the voters and learners in a configuration entry, or nullopt if it contains none. The Raft core uses this
// function through CoreConfig::parse_configuration.
std::optional<Configuration> DecodeConfiguration(const Entry& entry);

}  // namespace raftly
