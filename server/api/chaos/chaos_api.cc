#include "server/api/chaos/chaos_api.h"

#include <utility>

#include "base/json_writer.h"
#include "server/api/chaos/chaos_rules.h"
#include "server/http/url.h"

namespace raftly {
namespace {

constexpr char kRulePath[] = "/api/chaos/rules/";

}  // namespace

ChaosApi::ChaosApi(NodeId self, std::function<std::vector<NodeId>()> nodes, InjectedFaults& faults,
                   std::function<std::vector<LinkTraffic>()> links)
    : self_(std::move(self)), nodes_(std::move(nodes)), faults_(faults), links_(std::move(links)) {}

void ChaosApi::Register(Router& router) {
  router.Add("GET", "/api/chaos/rules", NonBlocking([this](const HttpRequest&) { return List(); }));
  router.Add("POST", "/api/chaos/apply", Blocking([this](const HttpRequest& request) { return Apply(request); }),
             {.body = true});
  router.Add("POST", "/api/chaos/heal", NonBlocking([this](const HttpRequest&) { return Heal(); }));
  router.Add("DELETE", kRulePath, NonBlocking([this](const HttpRequest& request) { return Remove(request); }));
  router.Add("GET", "/api/links", NonBlocking([this](const HttpRequest&) { return Links(); }));
}

HttpResponse ChaosApi::List() const {
  return {.body = JoinObjects(Dump({{"node", self_}}), ObjectWith("rules", faults_.ToJson()))};
}

HttpResponse ChaosApi::Apply(const HttpRequest& request) {
  const auto faults = ParseFaults(request.body, nodes_());
  if (!faults.ok()) return BadRequest(faults.status());
  const auto ids = faults_.Install(faults->rules, faults->lifetime);
  if (!ids.ok()) return BadRequest(ids.status());
  return {.body = Dump({{"installed", *ids}, {"node", self_}})};
}

HttpResponse ChaosApi::Heal() {
  faults_.Clear();
  return {.body = Dump({{"healed", self_}})};
}

HttpResponse ChaosApi::Remove(const HttpRequest& request) {
  const auto id = PercentDecode(request.path().substr(sizeof kRulePath - 1));
  if (!id.ok()) return BadRequest(id.status());
  if (!faults_.Remove(*id)) return ErrorResponse(404, "there is no such rule on this node");
  return {.body = Dump({{"removed", *id}, {"node", self_}})};
}

HttpResponse ChaosApi::Links() const {
  const auto link_json = [](const LinkTraffic& link) {
    return Json{{"from", link.from},
                {"to", link.to},
                {"appends", link.appends},
                {"votes", link.votes},
                {"losses", link.losses}};
  };
  return {.body = Dump({{"node", self_}, {"links", JsonArray(links_(), link_json)}})};
}

}  // namespace raftly
