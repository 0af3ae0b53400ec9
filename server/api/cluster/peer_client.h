// Sends HTTP requests to other nodes. Connections are kept open and reused.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/net/address.h"
#include "base/net/tls_files.h"
#include "raftly/types.h"
#include "server/http/http_message.h"

namespace raftly {

struct PeerResponse {
  enum class Outcome {
    kResponded,   // `response` is the peer's response
    kNotSent,     // the peer certainly has not executed the request
    kNoResponse,  // the request was sent, so the peer may have executed it
  };

  Outcome outcome = Outcome::kNotSent;
  HttpResponse response = {};
  std::string error = {};             // set unless `outcome` is kResponded
  bool certificate_rejected = false;  // the request failed because this node does not accept the peer's certificate
};

// Sends a request to another node and waits for the response. Thread-safe.
class PeerClientInterface {
 public:
  virtual ~PeerClientInterface() = default;
  // Sends `request` once, without retries. If `request.caller` is set, adds a header that tells the peer on whose
  // behalf the request is made. The rest of the request is sent unchanged. Fails if the response is too large, or if
  // it is still incomplete shortly after `timeout`.
  virtual PeerResponse Call(const NodeId& peer, const HttpRequest& request, std::chrono::milliseconds timeout) = 0;
  // Like Call, but uses the given address instead of the peer's stored one. The default ignores the address.
  virtual PeerResponse CallAt(const NodeId& peer, const Address&, const HttpRequest& request,
                              std::chrono::milliseconds timeout) {
    return Call(peer, request, timeout);
  }
};

class PeerClient : public PeerClientInterface {
 public:
  // Returns the certificates for a new connection, or null for plain HTTP.
  using Tls = std::function<std::shared_ptr<const TlsMaterial>()>;

  using Addresses = std::function<std::optional<Address>(const NodeId& peer)>;

  // `addresses` is called for each request, because a peer's address may change. Without `tls`, all connections use
  // plain HTTP. If the function `cluster_id` is given, the id that it returns is sent as a header of every request.
  // `round_trip` is the longest one to expect.
  explicit PeerClient(Addresses addresses, Tls tls = {}, std::function<std::string()> cluster_id = {},
                      std::chrono::milliseconds round_trip = {});
  ~PeerClient() override;

  PeerResponse Call(const NodeId& peer, const HttpRequest& request, std::chrono::milliseconds timeout) override;
  PeerResponse CallAt(const NodeId& peer, const Address& address, const HttpRequest& request,
                      std::chrono::milliseconds timeout) override;
  // Cancels all requests. Later requests fail with kNotSent.
  void Stop();

 private:
  class Impl;
  const Addresses addresses_;
  std::unique_ptr<Impl> impl_;
  const std::function<std::string()> cluster_id_;
};

}  // namespace raftly
