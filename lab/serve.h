// A standalone HTTP server for the failure lab's web page and API. It works without a running cluster.
#pragma once

#include <memory>

#include "absl/status/status.h"
#include "server/api/access/request_filter.h"
#include "server/api/lab_api.h"
#include "server/http/address.h"
#include "server/http/http_server.h"

namespace raftly {

class LabServer {
 public:
  // `program` is the path of raftly-lab, which runs the experiments.
  LabServer(Address listen, std::string program);

  // Starts serving in the background until this object is destroyed. Fails if the HTTP server cannot bind or start.
  absl::Status Start();
  int port() const { return http_.port(); }

 private:
  LabApi api_;
  Router router_;
  RequestFilter request_filter_;
  HttpServer http_;
};

}  // namespace raftly
