// The identity file of a data directory: <data-dir>/identity. It contains the ids of the cluster, the node and the
// directory itself.
//
//   {"cluster_id":"9f…","node_id":"node1","incarnation":"04…","application":"kv","format":1,"crc32":"5d0c91e2"}
//
// A node that waits to be admitted also has the field "vetoes", such as {"node2":"7c…"}.
//
// The checksum covers all bytes before `,"crc32"`. The log and the snapshots contain the same ids, so a node rebuilds a
// missing or corrupt file.
//
// The file is written only after the log in the same directory is durable. So if a directory has an identity but no
// log, the log was lost, and with it votes and acknowledged entries.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raft/env/files.h"
#include "raftly/types.h"

namespace raftly {

// The nodes that have told an empty node of their cluster (bootstrap_rule.h), each with its incarnation if it is known.
using Vetoes = std::map<NodeId, std::string>;

struct Identity {
  std::string cluster_id;  // 32 hexadecimal digits; empty until the node learns its cluster's id
  NodeId node_id;
  std::string incarnation;       // random id of this data directory, 32 hexadecimal digits
  std::string application = {};  // the name of the state machine's format; empty until the next start after -recover
  Vetoes vetoes = {};            // those that suspend this node's vote

  bool operator==(const Identity&) const = default;
};

// Returns an id of 32 hexadecimal digits. The caller supplies the random numbers, so that simulations can be repeated.
std::string UniqueId(uint64_t high, uint64_t low);
bool IsUniqueId(std::string_view text);

// Returns a new id for a data directory that may have lost votes or entries. `incarnation` is its current id.
// - The first half of the id is increased by a random amount, so that any node can tell which id is newer.
// - The second half is kept, and shows that both ids belong to the same directory.
std::string NextIncarnation(std::string_view incarnation, uint64_t random);
bool IsSameDirectory(std::string_view incarnation, std::string_view other);
// Whether both ids belong to the same data directory, and the first id is the newer one. A directory gets a new id
// whenever it may have lost votes or entries (see NextIncarnation).
bool IsLaterIncarnation(std::string_view incarnation, std::string_view than);

std::string IdentityPath(const std::string& directory);
std::string EncodeIdentity(const Identity& identity);
// Parses the contents of an identity file. Returns DataLoss if they are invalid, or FailedPrecondition if this version
// does not support their format. The error message names `path`.
absl::StatusOr<Identity> DecodeIdentity(std::string_view text, const std::string& path);

// Reads the identity file in a data directory. Returns nullopt if there is none.
absl::StatusOr<std::optional<Identity>> ReadIdentity(FileSystem& files, const std::string& directory);
absl::Status WriteIdentity(FileSystem& files, const std::string& directory, const Identity& identity);

// Returns the JSON payload of a configuration entry. `features` is the bit mask of optional features that all nodes
// support, and `members` is the result of EncodeMembers. Arguments that are empty or 0 are omitted.
std::string EncodeConfiguration(const std::string& cluster_id, uint32_t features, const std::string& members = {});
inline std::string EncodeClusterId(const std::string& cluster_id) { return EncodeConfiguration(cluster_id, 0); }
// Returns the cluster id in a configuration entry, or nullopt if the entry contains no valid one.
std::optional<std::string> DecodeClusterId(const Entry& entry);
// Returns the bit mask of optional features that a configuration entry enables, or 0 if it enables none.
uint32_t DecodeFeatures(const Entry& entry);

}  // namespace raftly
