#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "server/api/chaos/chaos_api.h"
#include "server/api/chaos/chaos_rules.h"
#include "server/api/cluster/cluster_view.h"

namespace raftly {
namespace {

HttpRequest PostTo(const char* target, std::string body) {
  HttpRequest request{.method = "POST", .target = target};
  if (!body.empty()) request.headers = {{"Content-Type", "application/json"}};
  request.body = std::move(body);
  return request;
}

// Returns two fault rules that apply `action` to all messages to and from `node`. The rule ids depend only on `name`
// and `node`, so installing the same fault again replaces the earlier rules.
std::vector<Rule> BothDirections(const std::string& name, const NodeId& node, decltype(Rule::action) action) {
  const std::string id = absl::StrCat(name, "-", node);
  return {{.id = id + "-out", .from_node = node, .to_node = {}, .action = action},
          {.id = id + "-in", .from_node = {}, .to_node = node, .action = action}};
}

// Converts `body`, the response of `node` to a request to change its fault rules, into a JSON object that lists the
// installed rules' ids. Adds an "error" field if the request failed or the response is invalid.
Json RowJson(const NodeId& node, const FanOut::Body& body) {
  std::vector<std::string> installed;
  absl::Status status = body.status();
  if (body.ok()) {
    JsonDocument answer(*body);
    installed = answer.object().Get<std::vector<std::string>>("installed");
    status = answer.status();
  }
  Json json = {{"node", node}, {"installed", installed}};
  if (!status.ok()) json["error"] = std::string(status.message());
  return json;
}

}  // namespace

void ClusterChaosApi::Register(Router& router) {
  const std::string base = "/api/cluster/chaos/";
  router.Add("GET", base + "state", Blocking([this](const HttpRequest&) { return State(); }));
  router.Add("POST", base + "isolate", Blocking([this](const HttpRequest& request) { return Isolate(request); }),
             {.body = true});
  router.Add("POST", base + "partition", Blocking([this](const HttpRequest& request) { return Partition(request); }),
             {.body = true});
  router.Add("POST", base + "delay", Blocking([this](const HttpRequest& request) { return Delay(request); }),
             {.body = true});
  router.Add("POST", base + "loss", Blocking([this](const HttpRequest& request) { return Loss(request); }),
             {.body = true});
  router.Add("POST", base + "heal", Blocking([this](const HttpRequest&) { return Heal(); }));
}

HttpResponse ClusterChaosApi::State() {
  return {.body = MergeRules(fan_out_.Broadcast({.method = "GET", .target = "/api/chaos/rules"}))};
}

// Drops all messages to and from one node. Both that node and its peers are told to drop them. So each link is cut even
// if our instruction reaches only one of its two ends.
HttpResponse ClusterChaosApi::Isolate(const HttpRequest& request) {
  StrictJsonDocument body(request.body);
  const NodeId node = ReadNode(body.object(), "node", fan_out_.nodes());
  const FaultLifetime lifetime = ReadLifetime(body.object());
  if (absl::Status status = body.Finish(); !status.ok()) return BadRequest(status);
  return Install("isolate", fan_out_.nodes(), BothDirections("isolate", node, Drop{}), lifetime);
}

HttpResponse ClusterChaosApi::Partition(const HttpRequest& request) {
  StrictJsonDocument body(request.body);
  const JsonObject ends = body.object();
  const NodeId a = ReadNode(ends, "a", fan_out_.nodes());
  const NodeId b = ReadNode(ends, "b", fan_out_.nodes());
  if (a == b) ends.Fail("b", "must be another node than \"a\"");
  const FaultLifetime lifetime = ReadLifetime(body.object());
  if (absl::Status status = body.Finish(); !status.ok()) return BadRequest(status);
  const auto cut = [](const NodeId& from, const NodeId& to) {
    return Rule{.id = absl::StrCat("partition-", from, "-", to), .from_node = from, .to_node = to, .action = Drop{}};
  };
  return Install("partition", {a, b}, {cut(a, b), cut(b, a)}, lifetime);
}

// Delays all messages to and from one node. Only that node applies the delay: if its peers did too, each message would
// be delayed twice.
HttpResponse ClusterChaosApi::Delay(const HttpRequest& request) {
  StrictJsonDocument body(request.body);
  const NodeId node = ReadNode(body.object(), "node", fan_out_.nodes());
  const raftly::Delay delay = ReadDelay(body.object());
  const FaultLifetime lifetime = ReadLifetime(body.object());
  if (absl::Status status = body.Finish(); !status.ok()) return BadRequest(status);
  return Install("delay", {node}, BothDirections("delay", node, delay), lifetime);
}

HttpResponse ClusterChaosApi::Loss(const HttpRequest& request) {
  StrictJsonDocument body(request.body);
  const JsonObject loss = body.object();
  const NodeId node = ReadNode(loss, "node", fan_out_.nodes());
  const std::vector<Rule> rules = BothDirections("loss", node, raftly::Loss{loss.Get<double>("loss_rate")});
  loss.Fail("", Validate(rules.front()));
  const FaultLifetime lifetime = ReadLifetime(body.object());
  if (absl::Status status = body.Finish(); !status.ok()) return BadRequest(status);
  return Install("loss", {node}, rules, lifetime);
}

HttpResponse ClusterChaosApi::Heal() {
  Json outcomes = Json::object();
  for (const auto& [node, body] : fan_out_.Broadcast(PostTo("/api/chaos/heal", {}))) {
    outcomes[node] = body.ok() ? "ok" : std::string(body.status().message());
  }
  return {.body = Dump({{"healed", outcomes}})};
}

HttpResponse ClusterChaosApi::Install(const char* action, const std::vector<NodeId>& nodes,
                                      const std::vector<Rule>& rules, FaultLifetime lifetime) {
  Json fields = {{"rules", JsonArray(rules, RuleFields)}};
  if (lifetime) fields["for_ms"] = lifetime->count();
  const std::string body = Dump(fields);
  std::map<NodeId, HttpRequest> requests;
  for (const NodeId& node : nodes) requests.emplace(node, PostTo("/api/chaos/apply", body));
  const auto row_json = [](const auto& response) { return RowJson(response.first, response.second); };
  return {.body = Dump({{"action", action}, {"results", JsonArray(fan_out_.Send(requests), row_json)}})};
}

}  // namespace raftly
