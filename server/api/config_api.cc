#include "server/api/config_api.h"

#include <chrono>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "server/api/cluster/cluster_view.h"

namespace raftly {
namespace {

using std::chrono::milliseconds;

}  // namespace

ConfigApi::ConfigApi(NodeId self, Timings initial, std::function<void(Timings)> apply, FanOut& fan_out)
    : self_(std::move(self)), initial_(initial), apply_(std::move(apply)), fan_out_(fan_out), timings_(initial) {}

void ConfigApi::Register(Router& router) {
  router.Add("GET", "/api/config", NonBlocking([this](const HttpRequest&) { return Describe(); }));
  router.Add("POST", "/api/config", Blocking([this](const HttpRequest& request) { return Change(request); }),
             {.body = true});
  router.Add(
      "GET", "/api/cluster/config", Blocking([this](const HttpRequest&) {
        return HttpResponse{.body = MergeTimings(fan_out_.Broadcast({.method = "GET", .target = "/api/config"}))};
      }));
  router.Add("POST", "/api/cluster/config", Blocking([this](const HttpRequest& request) { return ChangeAll(request); }),
             {.body = true});
}

absl::StatusOr<Timings> ConfigApi::Parse(const std::string& body, Timings current) const {
  StrictJsonDocument document(body);
  const JsonObject object = document.object();
  const bool reset = object.Get<bool>("reset", false);
  if (reset) current = initial_;
  // Reads the JSON field `name` into `timing`. Leaves `timing` unchanged if the field is absent or 0.
  const auto take = [&](const char* name, int64_t low, int64_t high, Duration& timing) {
    if (object.Get<int64_t>(name, 0) == 0) return;
    if (reset) object.Fail(name, "cannot be combined with \"reset\"");
    timing = milliseconds(object.GetInRange<int64_t>(name, low, high));
  };
  take("election_timeout_ms", 50, kMaxLiveElectionTimeoutMs, current.election_timeout);
  take("heartbeat_ms", 10, 500, current.heartbeat);
  if (current.heartbeat >= current.election_timeout) {
    object.Fail("heartbeat_ms",
                absl::StrCat("must be below election_timeout_ms, but ", current.heartbeat / milliseconds(1),
                             " is not below ", current.election_timeout / milliseconds(1)));
  }
  if (absl::Status status = document.Finish(); !status.ok()) return status;
  return current;
}

HttpResponse ConfigApi::Describe() const {
  MutexLock lock(mutex_);
  return {.body = Dump({{"node", self_},
                        {"election_timeout_ms", timings_.election_timeout / milliseconds(1)},
                        {"heartbeat_ms", timings_.heartbeat / milliseconds(1)}})};
}

HttpResponse ConfigApi::Change(const HttpRequest& request) {
  {
    MutexLock lock(mutex_);
    const auto timings = Parse(request.body, timings_);
    if (!timings.ok()) return BadRequest(timings.status());
    timings_ = *timings;
    apply_(timings_);
  }
  return Describe();
}

HttpResponse ConfigApi::ChangeAll(const HttpRequest& request) {
  Timings own;
  {
    MutexLock lock(mutex_);
    own = timings_;
  }
  // Validate the new timings on this node before sending them to all nodes. Another node may still reject them. Its
  // error then appears in the response, but does not fail the request.
  const auto timings = Parse(request.body, own);
  if (!timings.ok()) return BadRequest(timings.status());
  HttpRequest change{.method = "POST", .target = "/api/config"};
  change.headers = {{"Content-Type", "application/json"}};
  change.body = request.body;
  return {.body = MergeTimings(fan_out_.Broadcast(change))};
}

}  // namespace raftly
