// /keys, /keys/{key}, /api/txn, /api/index and /api/leases (docs/api.md). Every node accepts these requests.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "server/api/kv/kv_request.h"
#include "server/http/http_message.h"
#include "server/http/router.h"
#include "server/kv/kv_service.h"

namespace raftly {

// Calls `send` when this node has applied all acknowledged writes, or with an error if it cannot. `send` may run on any
// thread, and must not block.
void AfterReadBarrier(KvService& service, Time deadline, HttpResponder reply,
                      std::function<void(HttpResponder, const KvResult&)> send,
                      KvService::Kind kind = KvService::Kind::kRead, Batching batching = Batching::kBatched);

class KvApi {
 public:
  // Called with the 403 response if a transaction contains a key that the client may not access, so that the rejection
  // can be logged and rate-limited. Returns the response to send.
  using OnForbidden = std::function<HttpResponse(const HttpRequest& request, HttpResponse rejection)>;

  // `service` must outlive this object.
  explicit KvApi(KvService& service, OnForbidden on_forbidden = {})
      : service_(service), on_forbidden_(std::move(on_forbidden)) {}

  // This object must outlive all requests to `router`.
  void Register(Router& router);

 private:
  void Handle(const HttpRequest& request, HttpResponder reply);
  void Execute(const HttpRequest& request, HttpResponder reply, Batching batching);
  void HandleReadTransaction(const std::shared_ptr<const KvRequest>& kv_request, Time deadline, HttpResponder reply,
                             Batching batching);
  void HandleList(const HttpRequest& request, HttpResponder reply);
  void HandleGetLease(const HttpRequest& request, HttpResponder reply);
  void HandleGetIndex(const HttpRequest& request, HttpResponder reply);

  Time DeadlineOf(const HttpRequest& request) const;
  HttpResponse Reject(const HttpRequest& request, const absl::Status& why) const;
  // Executes a write or a linearizable read. Blocks until there is a result or the deadline has passed.
  KvResult Retry(const KvRequest& kv_request, Time deadline);

  KvService& service_;
  const OnForbidden on_forbidden_;
};

}  // namespace raftly
