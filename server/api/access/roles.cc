#include "server/api/access/roles.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "server/http/router.h"

namespace raftly {
namespace {

constexpr std::array kNames = {"read", "write", "operate", "chaos"};

struct Route {
  std::string_view method;  // "GET" also matches HEAD, and "*" matches any method
  std::string_view path;    // a prefix such as "/keys/" also matches all paths below it (see RouteMatches)
  std::optional<AccessRole> role;
  bool changes = false;
  std::optional<AccessRole> second_role = {};
};

constexpr std::optional<AccessRole> kOpen = std::nullopt;
constexpr auto kRead = AccessRole::kRead;
constexpr auto kWrite = AccessRole::kWrite;
constexpr auto kOperate = AccessRole::kOperate;
constexpr auto kChaos = AccessRole::kChaos;

// The first matching route applies.
constexpr Route kRoutes[] = {
    {"GET", "/healthz", kOpen},
    {"GET", "/readyz", kOpen},
    {"OPTIONS", "/", kOpen},
    {"GET", "/", kOpen},
    {"GET", "/lab", kOpen},
    {"GET", "/lab/", kOpen},
    {"GET", "/assets/", kOpen},
    {"GET", "/favicon.svg", kOpen},
    {"GET", "/api/openapi.yaml", kOpen},
    {"*", "/api/session", kOpen},
    {"GET", "/keys", kRead},
    {"GET", "/keys/", kRead},
    {"PUT", "/keys/", kWrite},
    {"POST", "/keys/", kWrite, false, kRead},  // also needs kRead, because the response contains the value
    {"DELETE", "/keys/", kWrite},
    {"POST", "/api/txn", kWrite, false, kRead},
    {"GET", "/api/index", kWrite},  // only writes need the index
    {"POST", "/api/leases", kWrite},
    {"GET", "/api/leases/", kRead},
    {"*", "/api/leases/", kWrite},
    {"GET", "/api/watch", kRead},
    {"GET", "/status", kRead},
    {"GET", "/metrics", kRead},
    {"GET", "/api/log", kRead},
    {"GET", "/api/links", kRead},
    {"GET", "/api/events", kRead},
    {"GET", "/api/cluster", kRead},
    {"GET", "/api/cluster/log", kRead},
    {"GET", "/api/health", kRead},
    {"GET", "/api/cluster/health", kRead},
    {"GET", "/api/history", kRead},
    {"GET", "/api/cluster/history", kRead},
    {"GET", "/api/config", kRead},
    {"POST", "/api/config", kOperate, true},
    {"GET", "/api/cluster/config", kRead},
    {"POST", "/api/cluster/config", kOperate, true},
    {"GET", "/api/snapshot", kOperate, true},
    {"POST", "/api/snapshot", kOperate, true},
    {"GET", "/api/cluster/members", kRead},
    {"*", "/api/cluster/members", kOperate, true},
    {"*", "/api/cluster/members/", kOperate, true},
    {"POST", "/api/cluster/leader", kOperate, true},
    {"GET", "/api/chaos/rules", kRead},
    {"*", "/api/chaos/", kChaos, true},
    {"GET", "/api/cluster/chaos/state", kRead},
    {"*", "/api/cluster/chaos/", kChaos, true},
};

bool Matches(const Route& route, std::string_view method, std::string_view path) {
  return (route.method == "*" || route.method == method) && RouteMatches(route.path, path);
}

}  // namespace

const char* ToString(AccessRole role) { return kNames[static_cast<size_t>(role)]; }

absl::StatusOr<AccessRole> ParseRole(std::string_view name) {
  for (size_t i = 0; i < kNames.size(); ++i) {
    if (name == kNames[i]) return static_cast<AccessRole>(i);
  }
  return absl::InvalidArgumentError(
      absl::StrCat("unknown role \"", std::string(name), "\": want read, write, operate or chaos"));
}

absl::StatusOr<AccessRoles> ParseRoles(std::string_view names) {
  AccessRoles roles;
  for (size_t begin = 0; begin <= names.size();) {
    const size_t end = std::min(names.find(',', begin), names.size());
    const auto role = ParseRole(names.substr(begin, end - begin));
    if (!role.ok()) return role.status();
    roles.insert(*role);
    begin = end + 1;
  }
  return roles;
}

std::string ToString(const AccessRoles& roles) {
  std::string names;
  for (const AccessRole role : roles) absl::StrAppend(&names, names.empty() ? "" : ",", ToString(role));
  return names;
}

std::optional<RequiredAccess> FindRequiredAccess(std::string_view method, std::string_view path) {
  if (method == "HEAD") method = "GET";
  for (const Route& route : kRoutes) {
    if (Matches(route, method, path)) return RequiredAccess{route.role, route.second_role, route.changes};
  }
  return std::nullopt;
}

}  // namespace raftly
