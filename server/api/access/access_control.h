// Decides whether a request is allowed: finds out who sent it, and checks that caller's roles against the table in
// roles.cc.
//
// If no access tokens are configured, all requests are allowed. Otherwise a caller is identified by a token
// (`Authorization: Bearer`), a session cookie, or the TLS certificate of a node of this cluster. A node that forwards a
// client's request names that client in a header.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/mutex.h"
#include "raftly/types.h"
#include "server/api/access/sessions.h"
#include "server/api/access/tokens.h"
#include "server/http/http_message.h"
#include "server/http/response_stream.h"
#include "server/http/router.h"

namespace raftly {

// When a node sends a request on behalf of a client, this header carries the client's name, roles and percent-encoded
// key prefixes, as in "name;read,write;app%2F;web%2F". It is ignored unless the sender is a node of this cluster.
inline constexpr char kCallerHeader[] = "Raftly-Caller";
std::string CallerHeader(const Caller& caller);
// Nodes send their cluster's id in this header. A certificate alone does not identify a node, because two clusters may
// each have a node called "node1".
inline constexpr char kClusterHeader[] = "Raftly-Cluster";

// The flags that /api/session reports, so that the dashboard offers only what this node accepts.
struct NodeFlags {
  bool chaos = true;
  bool peer_tls = false;
};

// Identifies callers and decides whether their requests are allowed. Thread-safe.
class AccessControl {
 public:
  // Tells whether a node belongs to this cluster, given the id in its certificate and the cluster id that it sent.
  using IsNode = std::function<bool(const NodeId& node, std::string_view cluster_id)>;

  // `random` generates session ids, and must return 256 unpredictable bits as text.
  AccessControl(IsNode is_node, const NodeId& self, std::function<std::string()> random, NodeFlags flags = {});

  // Replaces the tokens and their roles. With null, all requests are allowed.
  void SetTokens(std::shared_ptr<const TokenTable> tokens);
  bool requires_token() const { return Tokens() != nullptr; }

  struct Decision {
    std::shared_ptr<const Caller> caller = {};   // null: the caller is unknown
    std::optional<HttpResponse> rejection = {};  // the error response, if the request is rejected
  };
  // Decides whether the request is allowed. `served` tells whether a handler exists for the request.
  Decision Authorize(const HttpRequest& request, bool served) const;
  // Like Authorize, for a request whose body has not arrived yet. Login requests always pass, because their token is in
  // the body and can only be checked later.
  Decision AuthorizeHead(const HttpRequest& request, bool served) const;

  // Wraps a streaming response so that it ends when the client loses access, for example because its token is revoked.
  // Noticing an expired login session can take a minute. This object must outlive the returned stream.
  std::shared_ptr<ResponseStream> WrapStream(HttpRequest request, std::shared_ptr<ResponseStream> stream) const;

  // Registers /api/session: POST with a token starts a session, DELETE ends it, GET describes the caller.
  void Register(Router& router);

 private:
  class AuthorizedStream;

  std::shared_ptr<const TokenTable> Tokens() const;
  std::shared_ptr<const Caller> AuthenticateNode(const HttpRequest& request) const;
  Decision DecideLogin(const HttpRequest& request, const TokenTable& tokens) const;
  std::shared_ptr<const Caller> Authenticate(const HttpRequest& request, const TokenTable& tokens) const;
  HttpResponse Begin(const HttpRequest& request);
  HttpResponse End(const HttpRequest& request);
  HttpResponse Describe(const HttpRequest& request) const;
  std::string SetCookie(const HttpRequest& request, const std::string& value, int64_t seconds) const;

  const IsNode is_node_;
  const NodeFlags flags_;
  // The name of the session cookie. It includes the node id, because browsers share cookies between all ports of a
  // host, and several nodes may run on one host.
  const std::string cookie_;
  mutable Sessions sessions_;
  // Incremented when the tokens change or a user logs out, which makes open streams check their authorization again.
  std::atomic<uint64_t> revision_{0};
  mutable Mutex mutex_;
  std::shared_ptr<const TokenTable> tokens_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
