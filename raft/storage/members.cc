#include "raft/storage/members.h"

#include <utility>
#include <vector>

#include "base/json.h"
#include "base/json_fields.h"

namespace raftly {
namespace {

// Maximum size of the encoded members. They must fit into a snapshot header, with space left for other fields.
constexpr size_t kMaxMembersBytes = size_t{256} << 10;

std::set<NodeId> ReadNames(const JsonObject& object, std::string_view field) {
  const auto names = object.Get<std::vector<std::string>>(field);
  std::set<NodeId> nodes(names.begin(), names.end());
  if (nodes.contains("") || nodes.size() > kMaxMembers) object.Fail(field, "must be a list of node ids");
  return nodes;
}

std::map<NodeId, Member> ReadMembers(const JsonObject& object) {
  std::map<NodeId, Member> members;
  const auto fields = object.fields();
  if (fields.size() > kMaxMembers) {
    object.Fail("", "has too many members");
    return members;
  }
  for (const auto& [node, unused] : fields) {
    const JsonObject member = object.Get<JsonObject>(node);
    members[NodeId(node)] = {.peer_address = member.Get<std::string>("peer_address"),
                             .client_address = member.Get<std::string>("client_address"),
                             .incarnation = member.Get<std::string>("incarnation", ""),
                             .promote = member.Get<bool>("promote", false),
                             .replaces = member.Get<std::string>("replaces", ""),
                             .start = member.Get<uint64_t>("start", 0),
                             .restarted_at = {member.Get<uint64_t>("restarted_at", 0)},
                             .held = {{member.Get<uint64_t>("held_term", 0)}, {member.Get<uint64_t>("held_index", 0)}}};
  }
  return members;
}

std::string ToJson(const std::map<NodeId, Member>& members) {
  JsonFields all;
  for (const auto& [node, member] : members) {
    JsonFields json;
    json.Text("peer_address", member.peer_address).Text("client_address", member.client_address);
    json.TextIfAny("incarnation", member.incarnation).BoolIfTrue("promote", member.promote);
    json.TextIfAny("replaces", member.replaces);
    json.NumberIfAny("start", member.start).NumberIfAny("restarted_at", member.restarted_at.value);
    if (member.held.index)
      json.Number("held_term", member.held.term.value).Number("held_index", member.held.index.value);
    all.Json(node, json.Close());
  }
  return all.Close();
}

}  // namespace

Members BuildMembers(const Configuration& configuration, const std::map<NodeId, Member>& nodes) {
  Members members{.configuration = configuration};
  for (const NodeId& node : configuration.OtherMembers({})) {
    const auto found = nodes.find(node);
    members.nodes[node] = found == nodes.end() ? Member() : found->second;
  }
  return members;
}

std::string EncodeMembers(const Members& members) {
  const Configuration& configuration = members.configuration;
  JsonFields json;
  json.Texts("voters", configuration.voters).Texts("outgoing", configuration.outgoing);
  json.Texts("learners", configuration.learners).Json("nodes", ToJson(members.nodes));
  if (!members.joining.empty()) json.Json("joining", ToJson(members.joining));
  if (!members.admission_keys.empty()) json.Texts("admission_keys", members.admission_keys);
  json.TextIfAny("key_changed_by", members.key_changed_by);
  return JsonFields().Json("members", json.Close()).Close();
}

std::optional<Members> DecodeMembers(std::string_view configuration) {
  if (configuration.size() > kMaxMembersBytes) return std::nullopt;
  JsonDocument document(configuration);
  const JsonObject object = document.object().Get<JsonObject>("members");
  const Configuration found{.voters = ReadNames(object, "voters"),
                            .outgoing = ReadNames(object, "outgoing"),
                            .learners = ReadNames(object, "learners")};
  Members members = BuildMembers(found, ReadMembers(object.Get<JsonObject>("nodes")));
  members.joining = ReadMembers(object.Get<JsonObject>("joining", {}));
  members.admission_keys = object.Get<std::vector<std::string>>("admission_keys", {});
  members.key_changed_by = object.Get<std::string>("key_changed_by", "");
  if (!document.ok() || found.voters.empty()) return std::nullopt;
  return members;
}

std::optional<Configuration> DecodeConfiguration(const Entry& entry) {
  if (entry.type != EntryType::kConfig) return std::nullopt;
  auto members = DecodeMembers(entry.data.view());
  return members ? std::optional(std::move(members->configuration)) : std::nullopt;
}

}  // namespace raftly
