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

absl::StatusOr<KvRequest> ParseLeaseWrite(const HttpRequest& request) {
  KvRequest parsed{.kind = KvRequest::Kind::kWrite, .key = {}};
  if (request.path() == kLeasesPath) {
    StrictJsonDocument body(request.body);
    parsed.ttl_ms = body.object().GetInRange<uint64_t>("ttl_ms", kMinLeaseTtlMs, kMaxLeaseTtlMs);
    if (absl::Status status = body.Finish(); !status.ok()) return status;
    parsed.write = {EncodeGrant(parsed.ttl_ms), Effect::kGrowsState};
    parsed.response_body = KvRequest::ResponseBody::kNewLease;
  } else {
    const auto id = ParseLeaseId(request);
    if (!id.ok()) return id.status();
    const bool renews = request.method == "POST";
    // Neither command needs memory. A full disk accepts only the revocation (see KvStore::FreesSpace).
    parsed.write = {renews ? EncodeKeepAlive(*id) : EncodeRevoke(*id), Effect::kShrinksState};
    if (renews) parsed.response_body = KvRequest::ResponseBody::kJson;
  }
  return parsed;
}

HttpResponse RenderLease(LeaseId id, const std::optional<LeaseInfo>& lease) {
  if (!lease) return ErrorResponse(404, kNoSuchLeaseMessage);
  Json json = {{"id", id.value}, {"ttl_ms", lease->ttl_ms}, {"remaining_ms", lease->remaining_ms}};
  return {.body = JoinObjects(Dump(json), ObjectWith("keys", JsonStrings(lease->keys)))};
}

}  // namespace raftly
