#include "server/api/access/access_control.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "server/http/url.h"

namespace raftly {
namespace {

constexpr std::string_view kKeys = "/keys/";

std::string CookieName(const NodeId& node) {
  std::string name = "raftly-";
  for (const char c : node) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
    name.push_back(plain ? c : '_');
  }
  return name;
}

std::string_view BearerOf(const HttpRequest& request) {
  constexpr std::string_view kScheme = "Bearer ";
  std::string_view value = request.header("Authorization");
  const std::string_view scheme = value.substr(0, kScheme.size());
  if (!absl::EqualsIgnoreCase({scheme.data(), scheme.size()}, {kScheme.data(), kScheme.size()})) return {};
  value.remove_prefix(kScheme.size());
  while (!value.empty() && value.front() == ' ') value.remove_prefix(1);
  return value;
}

// Returns the value of the cookie `name`, or an empty string if there is none.
std::string_view CookieOf(const HttpRequest& request, std::string_view name) {
  std::string_view all = request.header("Cookie");
  while (!all.empty()) {
    const size_t end = std::min(all.find(';'), all.size());
    std::string_view one = all.substr(0, end);
    while (!one.empty() && one.front() == ' ') one.remove_prefix(1);
    if (one.size() > name.size() && one[name.size()] == '=' && one.substr(0, name.size()) == name) {
      return one.substr(name.size() + 1);
    }
    all.remove_prefix(std::min(end + 1, all.size()));
  }
  return {};
}

HttpResponse Unauthorized(const std::string& why) {
  HttpResponse response = ErrorResponse(401, why);
  response.headers.emplace_back("WWW-Authenticate", "Bearer realm=\"raftly\"");
  return response;
}

constexpr std::string_view kUnknown = "the token is unknown or was removed";

bool BeginsSession(const HttpRequest& request) { return request.method == "POST" && request.path() == "/api/session"; }

absl::StatusOr<std::string> ParseLoginToken(const HttpRequest& request) {
  StrictJsonDocument body(request.body);
  auto token = body.object().Get<std::string>("token");
  if (absl::Status status = body.Finish(); !status.ok()) return status;
  return token;
}

std::optional<AccessRole> Missing(const RequiredAccess& need, const Caller& caller) {
  for (const auto& role : {need.role, need.second_role}) {
    if (role && !caller.Has(*role)) return role;
  }
  return std::nullopt;
}

// Whether the request stays within the key prefixes that the caller's token is restricted to. A restricted token may
// access only those keys, its own leases, /status and /api/index, because other endpoints could reveal other keys.
bool WithinPrefixes(const HttpRequest& request, const Caller& caller) {
  if (caller.prefixes.empty() || request.path() == "/status" || request.path() == "/api/index") return true;
  if (request.path().substr(0, kKeys.size()) == kKeys) {
    const auto key = PercentDecode(request.path().substr(kKeys.size()));
    // A key that cannot be decoded needs no permission check, because the request handler will reject it.
    return !key.ok() || caller.MayAccess(*key);
  }
  // A transaction names its keys in the request body, so ParseKvRequest() checks access to them later.
  if (request.path() == "/api/txn") return true;
  // Let lease requests pass. The key-value store checks later whether the caller owns the lease.
  if (request.path() == "/api/leases" || request.path().starts_with("/api/leases/")) return true;
  if (request.path() != "/keys" && request.path() != "/api/watch") return false;
  const auto prefix = QueryParameter(request.query(), "prefix");
  return prefix.ok() && prefix->has_value() && caller.MayAccess(**prefix);
}

}  // namespace

std::string CallerHeader(const Caller& caller) {
  std::string header = absl::StrCat(caller.name, ";", ToString(caller.roles));
  for (const std::string& prefix : caller.prefixes) absl::StrAppend(&header, ";", PercentEncode(prefix));
  return header;
}

AccessControl::AccessControl(IsNode is_node, const NodeId& self, std::function<std::string()> random, NodeFlags flags)
    : is_node_(std::move(is_node)), flags_(flags), cookie_(CookieName(self)), sessions_(std::move(random)) {}

void AccessControl::SetTokens(std::shared_ptr<const TokenTable> tokens) {
  {
    MutexLock lock(mutex_);
    tokens_.swap(tokens);
  }
  ++revision_;
}

std::shared_ptr<const TokenTable> AccessControl::Tokens() const {
  MutexLock lock(mutex_);
  return tokens_;
}

// Authenticates a request from another cluster node by its TLS certificate. Returns the caller whose permissions apply,
// or nullptr on failure. If the node acts for a client, the caller is the client named in kCallerHeader. Otherwise the
// caller is the node itself, which may only read.
std::shared_ptr<const Caller> AccessControl::AuthenticateNode(const HttpRequest& request) const {
  if (request.client == nullptr) return nullptr;
  const auto& presented = request.client->peer_names;
  const auto node = std::find_if(presented.begin(), presented.end(),
                                 [&](const NodeId& name) { return is_node_(name, request.header(kClusterHeader)); });
  if (node == presented.end()) return nullptr;
  const std::string header(request.header(kCallerHeader));
  if (header.empty()) return std::make_shared<const Caller>(Caller{.name = *node, .roles = {AccessRole::kRead}});
  const std::vector<std::string> fields = absl::StrSplit(header, ';');
  if (fields.size() < 2 || !IsTokenName(fields[0])) return nullptr;
  Caller caller{.name = fields[0], .roles = {}};
  for (const auto name : absl::StrSplit(fields[1], ',')) {
    if (const auto role = ParseRole({name.data(), name.size()}); role.ok()) caller.roles.insert(*role);
  }
  for (size_t i = 2; i < fields.size(); ++i) {
    auto prefix = PercentDecode(fields[i]);
    if (!prefix.ok()) return nullptr;
    caller.prefixes.push_back(*std::move(prefix));
  }
  return std::make_shared<const Caller>(std::move(caller));
}

std::shared_ptr<const Caller> AccessControl::Authenticate(const HttpRequest& request, const TokenTable& tokens) const {
  const std::string_view bearer = BearerOf(request);
  if (!bearer.empty()) return tokens.Find(Sha256(bearer));
  if (auto caller = AuthenticateNode(request)) return caller;
  const std::string_view cookie = CookieOf(request, cookie_);
  if (cookie.empty()) return nullptr;
  const auto token = sessions_.Find(cookie, SteadyNow());
  return token ? tokens.Find(*token) : nullptr;
}

AccessControl::Decision AccessControl::Authorize(const HttpRequest& request, bool served) const {
  const auto tokens = Tokens();
  if (tokens == nullptr) return {};
  if (BeginsSession(request)) return DecideLogin(request, *tokens);
  const auto need = FindRequiredAccess(request.method, request.path());
  if (need && !need->role) return {.caller = Authenticate(request, *tokens)};
  Decision decision{.caller = Authenticate(request, *tokens)};
  if (decision.caller == nullptr) {
    const bool presented = !BearerOf(request).empty() || !CookieOf(request, cookie_).empty();
    const std::string role = need ? absl::StrCat(" with the role ", ToString(*need->role)) : "";
    decision.rejection = Unauthorized(presented ? "the token or session is unknown or no longer valid"
                                                : absl::StrCat("a token", role, " is needed: Authorization: Bearer …"));
  } else if (!need && served) {
    decision.rejection = ErrorResponse(403, "no role allows this request");
  } else if (const auto missing = need ? Missing(*need, *decision.caller) : std::nullopt) {
    decision.rejection =
        ErrorResponse(403, absl::StrCat("the role ", ToString(*missing), " is needed; the roles of the token \"",
                                        decision.caller->name, "\" are: ", ToString(decision.caller->roles)));
  } else if (!WithinPrefixes(request, *decision.caller)) {
    decision.rejection =
        ErrorResponse(403, absl::StrCat(decision.caller->name, " may only access keys with its prefixes"));
  }
  return decision;
}

AccessControl::Decision AccessControl::AuthorizeHead(const HttpRequest& request, bool served) const {
  return BeginsSession(request) ? Decision() : Authorize(request, served);
}

// Checks the token in a login request. The check is here and not in the login handler, so that failed logins are
// rate-limited and logged like other rejected requests.
AccessControl::Decision AccessControl::DecideLogin(const HttpRequest& request, const TokenTable& tokens) const {
  const auto token = ParseLoginToken(request);
  if (!token.ok()) return {.rejection = BadRequest(token.status())};
  Decision decision{.caller = tokens.Find(Sha256(*token))};
  if (decision.caller == nullptr) decision.rejection = Unauthorized(std::string(kUnknown));
  return decision;
}

// ---- Streams --------------------------------------------------------------------------------------------------------

class AccessControl::AuthorizedStream : public ResponseStream {
 public:
  AuthorizedStream(const AccessControl& access, HttpRequest request, std::shared_ptr<ResponseStream> stream)
      : access_(access), request_(std::move(request)), stream_(std::move(stream)) {}

  void Begin(std::weak_ptr<ResponseSink> sink) override { stream_->Begin(std::move(sink)); }
  ReadResult Next(std::string& out) override { return StillAllowed() ? stream_->Next(out) : ReadResult::kFailed; }
  Time next_wakeup() const override { return stream_->next_wakeup(); }
  bool ends_on_half_close() const override { return stream_->ends_on_half_close(); }
  size_t held_bytes() const override { return request_.held_bytes() + stream_->held_bytes(); }
  bool has_uncounted_chunk() const override { return stream_->has_uncounted_chunk(); }

 private:
  // How often an open stream's authorization is checked again, so that the stream ends after its session has expired.
  static constexpr Duration kRecheckInterval = std::chrono::minutes(1);

  bool StillAllowed() {
    const uint64_t changes = access_.revision_;
    const Time now = SteadyNow();
    if (changes == checked_revision_ && now < checked_at_ + kRecheckInterval) return true;
    checked_revision_ = changes;
    checked_at_ = now;
    return !access_.Authorize(request_, true).rejection;
  }

  const AccessControl& access_;
  const HttpRequest request_;
  const std::shared_ptr<ResponseStream> stream_;
  // The value of AccessControl::revision_ at this stream's last authorization check. That counter changes on a logout
  // or token change, and the stream is then checked again. Starts at UINT64_MAX to force an initial check.
  uint64_t checked_revision_ = UINT64_MAX;
  Time checked_at_ = {};
};

std::shared_ptr<ResponseStream> AccessControl::WrapStream(HttpRequest request,
                                                          std::shared_ptr<ResponseStream> stream) const {
  return std::make_shared<AuthorizedStream>(*this, std::move(request), std::move(stream));
}

// ---- Sessions -------------------------------------------------------------------------------------------------------

void AccessControl::Register(Router& router) {
  router.Add("GET", "/api/session", NonBlocking([this](const HttpRequest& request) { return Describe(request); }));
  router.Add("POST", "/api/session", NonBlocking([this](const HttpRequest& request) { return Begin(request); }),
             {.body = true});
  router.Add("DELETE", "/api/session", NonBlocking([this](const HttpRequest& request) { return End(request); }));
}

std::string AccessControl::SetCookie(const HttpRequest& request, const std::string& value, int64_t seconds) const {
  const bool encrypted = request.client != nullptr && request.client->encrypted;
  return absl::StrCat(cookie_, "=", value, "; Path=/; Max-Age=", seconds, "; HttpOnly; SameSite=Strict",
                      encrypted ? "; Secure" : "");
}

// Starts a login session. Authorize() has already checked the access token and stored its owner in `request.caller`.
HttpResponse AccessControl::Begin(const HttpRequest& request) {
  const auto token = ParseLoginToken(request);
  if (!token.ok()) return BadRequest(token.status());
  if (!requires_token()) return Describe(request);
  if (request.caller == nullptr) return Unauthorized(std::string(kUnknown));
  const std::string id = sessions_.Begin(Sha256(*token), SteadyNow());
  const auto lifetime = std::chrono::duration_cast<std::chrono::seconds>(Sessions::kLifetime);
  HttpResponse response = Describe(request);
  response.headers.emplace_back("Set-Cookie", SetCookie(request, id, lifetime.count()));
  return response;
}

HttpResponse AccessControl::End(const HttpRequest& request) {
  sessions_.End(CookieOf(request, cookie_));
  ++revision_;
  HttpRequest anonymous = request;
  anonymous.caller = nullptr;
  HttpResponse response = Describe(anonymous);
  response.headers.emplace_back("Set-Cookie", SetCookie(request, "", 0));
  return response;
}

HttpResponse AccessControl::Describe(const HttpRequest& request) const {
  const bool known = request.caller != nullptr;
  Json json = {{"required", requires_token()}, {"name", known ? request.caller->name : ""}};
  json["roles"] =
      JsonArray(known ? request.caller->roles : AccessRoles(), [](AccessRole role) { return Json(ToString(role)); });
  json["encrypted"] = request.client != nullptr && request.client->encrypted;
  json["chaos"] = flags_.chaos;
  json["peer_tls"] = flags_.peer_tls;
  return {.body = Dump(json)};
}

}  // namespace raftly
