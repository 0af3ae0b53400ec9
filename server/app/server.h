// A complete node in one object: Raft, the key-value store and the HTTP API.
//
//   Server server(options, log, [](const absl::Status&) { std::_Exit(1); });
//   if (absl::Status status = server.Start(); !status.ok()) return status;
//   ... wait for a signal ...
//   server.Stop();
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "library/logging/log.h"
#include "server/app/config/options.h"

namespace raftly {

class Server {
 public:
  // `log` must outlive the server. `on_fatal` should end the process. It is called, after the error was logged, when
  // the node cannot continue: its disk has failed, or the cluster has rejected -join.
  Server(const Options& options, const Logger& log, std::function<void(const absl::Status& why)> on_fatal);
  ~Server();

  // Reads the data directory, connects to the cluster and starts to serve clients. Call once. An error message gives
  // the cause and names the affected address or path.
  absl::Status Start();
  // The paths of the HTTP API, as passed to Router::Add.
  std::vector<std::string> paths() const;
  // Reads certificates and tokens again now. This also happens automatically when their files change. Requires: Start
  // succeeded.
  void ReloadCredentials();
  // How many clients can be connected at the same time. Further clients wait. Requires: Start succeeded.
  size_t max_connections() const;
  // Accepts no more requests, completes those in progress, and stops the node. Takes a few seconds at most. Idempotent.
  void Stop();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace raftly
