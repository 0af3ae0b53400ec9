#include "raft/membership/cure.h"

#include <utility>
#include <vector>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/json_writer.h"
#include "raft/storage/member_addresses.h"

namespace raftly {
namespace {

constexpr char kCurePayload[] = "raftly/cure";

std::string AdditionCall(const Cure& cure) {
  const auto& [node, member] = *cure.nodes.begin();
  return absl::StrCat(cure.stays_learner ? "AddLearner" : "AddMember", "(\"", node, "\", \"", member.peer_address,
                      "\") on the leader");
}

}  // namespace

Cure ReplaceByItself(const Members& members, const NodeId& node, Member addresses) {
  const bool stays_learner = members.configuration.learners.contains(node) && !members.nodes.at(node).promote;
  return {Cure::Kind::kReplace, node, {{node, std::move(addresses)}}, stays_learner};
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

absl::Status WithCure(absl::Status error, const Cure& cure) {
  Json json = {{"kind", static_cast<int>(cure.kind)}, {"old", cure.old}, {"stays_learner", cure.stays_learner}};
  json["nodes"] = JsonArray(cure.nodes, [](const auto& one) {
    const auto& [id, member] = one;
    return Json{{"id", id}, {"peer", member.peer_address}, {"client", member.client_address}};
  });
  // With a temporary string, clang 19 would call a constructor that an Abseil built by g++ lacks.
  const std::string payload = Dump(json);
  error.SetPayload(kCurePayload, absl::Cord(payload));
  return error;
}

std::optional<Cure> CureOf(const absl::Status& error) {
  const std::string payload(error.GetPayload(kCurePayload).value_or(absl::Cord()));
  if (payload.empty()) return std::nullopt;
  JsonDocument document(payload);
  const JsonObject object = document.object();
  Cure cure{.kind = static_cast<Cure::Kind>(object.Get<int>("kind")),
            .old = object.Get<std::string>("old"),
            .stays_learner = object.Get<bool>("stays_learner")};
  for (const JsonObject& node : object.Get<std::vector<JsonObject>>("nodes"))
    cure.nodes[node.Get<std::string>("id")] = {node.Get<std::string>("peer"), node.Get<std::string>("client")};
  return document.ok() ? std::optional(std::move(cure)) : std::nullopt;
}

std::string AsLibraryCall(const Cure& cure) {
  const std::string removal = absl::StrCat("RemoveMember(\"", cure.old, "\")");
  switch (cure.kind) {
    case Cure::Kind::kAdd:
      return AdditionCall(cure);
    case Cure::Kind::kReplace:
      return cure.nodes.contains(cure.old) ? AdditionCall(cure)
                                           : absl::StrCat(removal, " and then ", AdditionCall(cure));
    case Cure::Kind::kChangeAddresses:
      return "ChangeAddresses for each stopped node";
    case Cure::Kind::kRejoin:
      break;
  }
  return "Node::Start with the option join, and AddMember on the leader";
}

absl::Status WithLibraryCall(const absl::Status& error) {
  const std::optional<Cure> cure = CureOf(error);
  return cure ? absl::Status(error.code(), absl::StrCat(error.message(), ": call ", AsLibraryCall(*cure))) : error;
}

}  // namespace raftly
