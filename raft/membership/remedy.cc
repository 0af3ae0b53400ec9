#include "raft/membership/remedy.h"

#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "raft/storage/member_addresses.h"

namespace raftly {
namespace {

constexpr char kRemedyPayload[] = "raftly/remedy";

std::string AdditionCall(const Remedy& remedy) {
  const auto& [node, member] = *remedy.nodes.begin();
  return absl::StrCat(remedy.stays_learner ? "AddLearner" : "AddMember", "(\"", node, "\", \"", member.peer_address,
                      "\") on the leader");
}

}  // namespace

Remedy ReplaceByItself(const Members& members, const NodeId& node, Member addresses) {
  const bool stays_learner = members.configuration.learners.contains(node) && !members.nodes.at(node).promote;
  return {Remedy::Kind::kReplace, node, {{node, std::move(addresses)}}, stays_learner};
}

std::map<NodeId, Member> DifferingAddresses(const Members& members, const std::map<NodeId, Member>& given) {
  std::map<NodeId, Member> differing;
  for (const auto& [node, stored] : members.nodes) {
    if (!given.contains(node)) continue;
    for (const auto kind : {&Member::peer_address, &Member::client_address}) {
      const std::string& address = given.at(node).*kind;
      if (address.empty() || (stored.*kind).empty() || CanonicalAddress(address) == CanonicalAddress(stored.*kind))
        continue;
      differing.try_emplace(node, stored).first->second.*kind = address;
    }
  }
  return differing;
}

absl::Status WithRemedy(absl::Status error, const Remedy& remedy) {
  Json json = {{"kind", static_cast<int>(remedy.kind)}, {"old", remedy.old}, {"stays_learner", remedy.stays_learner}};
  json["nodes"] = JsonArray(remedy.nodes, [](const auto& one) {
    const auto& [id, member] = one;
    return Json{{"id", id}, {"peer", member.peer_address}, {"client", member.client_address}};
  });
  // With a temporary string, clang 19 would call a constructor that an Abseil built by g++ lacks.
  const std::string payload = Dump(json);
  error.SetPayload(kRemedyPayload, absl::Cord(payload));
  return error;
}

std::optional<Remedy> RemedyOf(const absl::Status& error) {
  const std::string payload(error.GetPayload(kRemedyPayload).value_or(absl::Cord()));
  if (payload.empty()) return std::nullopt;
  JsonDocument document(payload);
  const JsonObject object = document.object();
  Remedy remedy{.kind = static_cast<Remedy::Kind>(object.Get<int>("kind")),
                .old = object.Get<std::string>("old"),
                .stays_learner = object.Get<bool>("stays_learner")};
  for (const JsonObject& node : object.Get<std::vector<JsonObject>>("nodes"))
    remedy.nodes[node.Get<std::string>("id")] = {node.Get<std::string>("peer"), node.Get<std::string>("client")};
  return document.ok() ? std::optional(std::move(remedy)) : std::nullopt;
}

std::string AsLibraryCall(const Remedy& remedy) {
  const std::string removal = absl::StrCat("RemoveMember(\"", remedy.old, "\")");
  switch (remedy.kind) {
    case Remedy::Kind::kAdd:
      return AdditionCall(remedy);
    case Remedy::Kind::kReplace:
      return remedy.nodes.contains(remedy.old) ? AdditionCall(remedy)
                                               : absl::StrCat(removal, " and then ", AdditionCall(remedy));
    case Remedy::Kind::kChangeAddresses:
      return "ChangeAddresses for each stopped node";
    case Remedy::Kind::kRejoin:
      break;
  }
  return "Node::Start with the option join, and AddMember on the leader";
}

absl::Status WithLibraryCall(const absl::Status& error) {
  const std::optional<Remedy> remedy = RemedyOf(error);
  return remedy ? absl::Status(error.code(), absl::StrCat(error.message(), ": call ", AsLibraryCall(*remedy))) : error;
}

}  // namespace raftly
