// A standalone HTTP server for the lab's page, which needs no cluster.
#pragma once

#include "absl/status/status.h"
#include "base/net/address.h"
#include "server/api/access/request_filter.h"
#include "server/http/engine/http_server.h"

namespace raftly {

class LabServer {
 public:
  explicit LabServer(Address listen);

  // Starts serving in the background until this object is destroyed. Fails if the HTTP server cannot bind or start.
  absl::Status Start();
  int port() const { return http_.port(); }

 private:
  Router router_;
  RequestFilter request_filter_;
  HttpServer http_;
};

}  // namespace raftly
