#include "server/api/kv/lease_request.h"

#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/json.h"
#include "base/json_writer.h"
#include "base/parse_number.h"
#include "server/api/access/roles.h"
#include "server/http/router.h"
#include "server/kv/store/fingerprint.h"

namespace raftly {

LeaseOwner LeaseOwnerOf(const HttpRequest& request) {
  if (request.caller == nullptr || request.caller->prefixes.empty()) return {};
  const std::set<std::string> sorted(request.caller->prefixes.begin(), request.caller->prefixes.end());
  // Set the lowest bit so that the result is never 0, because owner 0 may access all leases.
  return {FingerprintOf(JsonStrings(sorted))[0] | 1};
}

absl::StatusOr<LeaseId> ParseLeaseId(const HttpRequest& request) {
  const auto id = ParseNumber<uint64_t>(IdInPath(kLeaseRoute, request.path()));
  if (!id) return absl::NotFoundError("no such lease: the id of a lease is a number");
  return LeaseId{*id};
}

absl::StatusOr<Command> ParseLeaseCommand(const HttpRequest& request) {
  if (request.path() == kLeasesPath) {
    StrictJsonDocument body(request.body);
    const auto ttl_ms = body.object().GetInRange<uint64_t>("ttl_ms", kMinTtlMs, kMaxTtlMs);
    if (absl::Status status = body.Finish(); !status.ok()) return status;
    return Command{.op = Command::Op::kGrant, .ttl_ms = ttl_ms};
  }
  const auto id = ParseLeaseId(request);
  if (!id.ok()) return id.status();
  return Command{.op = request.method == "POST" ? Command::Op::kKeepAlive : Command::Op::kRevoke, .lease = *id};
}

HttpResponse RenderLease(LeaseId id, const std::optional<LeaseInfo>& lease) {
  if (!lease) return ErrorResponse(404, kNoSuchLeaseMessage);
  Json json = {{"id", id.value}, {"ttl_ms", lease->ttl_ms}, {"remaining_ms", lease->remaining_ms}};
  return {.body = JoinObjects(Dump(json), ObjectWith("keys", JsonStrings(lease->keys)))};
}

}  // namespace raftly
