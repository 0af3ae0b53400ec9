// Access roles (docs/security.md), and the table of the role that each route requires.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace raftly {

// The permissions that a token can have. Roles are independent, so kWrite, for example, does not imply kRead.
enum class AccessRole {
  kRead,     // may read keys, the status, the log, metrics and events
  kWrite,    // may change keys
  kOperate,  // may change settings, members and the leader, take snapshots, and download backups of all data
  kChaos,    // may inject faults
};
using AccessRoles = std::set<AccessRole>;

const char* ToString(AccessRole role);
// Accepts "read", "write", "operate" and "chaos".
absl::StatusOr<AccessRole> ParseRole(std::string_view name);
// Parses a list such as "read,write".
absl::StatusOr<AccessRoles> ParseRoles(std::string_view names);
// Returns a list such as "read,write", in the order of AccessRole.
std::string ToString(const AccessRoles& roles);

// The access that a route requires.
struct RequiredAccess {
  std::optional<AccessRole> role = {};         // nullopt: no token is required
  std::optional<AccessRole> second_role = {};  // required in addition to `role`
  // Whether the route makes an administrative change or downloads a snapshot. Such requests go to the audit log.
  bool changes = false;
};

// Looks up the roles that a request needs in the route table in roles.cc. Returns nullopt for an unlisted route, which
// nobody may use. `path` has no query, and may be percent-encoded.
std::optional<RequiredAccess> FindRequiredAccess(std::string_view method, std::string_view path);

// The person or program on whose behalf a request is handled.
struct Caller {
  std::string name;  // the token's name, never the token itself
  AccessRoles roles;
  std::vector<std::string> prefixes = {};  // allowed key prefixes; empty: all keys

  bool Has(AccessRole role) const { return roles.contains(role); }
  bool MayAccess(std::string_view key) const {
    return prefixes.empty() ||
           std::ranges::any_of(prefixes, [key](const std::string& prefix) { return key.starts_with(prefix); });
  }
};

}  // namespace raftly
