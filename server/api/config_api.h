// /api/config and /api/cluster/config: read and change the timeouts of this node or of all nodes while they run.
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/mutex.h"
#include "raftly/advanced/config.h"
#include "server/api/cluster/fan_out.h"
#include "server/http/router.h"

namespace raftly {

// Largest election timeout that can be set on a running node.
inline constexpr int kMaxLiveElectionTimeoutMs = 2000;

class ConfigApi {
 public:
  // `initial` holds the election timeout and heartbeat interval of the node's flags, and `apply` changes them. This
  // object caches the values, so no other code may change them. `fan_out` must outlive this object.
  ConfigApi(NodeId self, Timings initial, std::function<void(Timings)> apply, FanOut& fan_out);

  // This object must outlive all requests to `router`.
  void Register(Router& router);

 private:
  HttpResponse Describe() const;
  HttpResponse Change(const HttpRequest& request);
  HttpResponse ChangeAll(const HttpRequest& request);
  // Parses the timings in `body`. Timings that it omits keep their values from `current`. A reset yields
  // `initial_`, to which the limits for live changes do not apply.
  absl::StatusOr<Timings> Parse(const std::string& body, Timings current) const;

  const NodeId self_;
  const Timings initial_;
  const std::function<void(Timings)> apply_;
  FanOut& fan_out_;
  mutable Mutex mutex_;
  Timings timings_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace raftly
