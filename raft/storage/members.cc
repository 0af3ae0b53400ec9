#include "raft/storage/members.h"

#include <utility>
#include <vector>

#include "base/json.h"
#include "base/json_writer.h"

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
                             .run_id = member.Get<uint64_t>("start", 0),
                             .restarted_at = {member.Get<uint64_t>("restarted_at", 0)},
                             .held = {{member.Get<uint64_t>("held_term", 0)}, {member.Get<uint64_t>("held_index", 0)}}};
  }
  return members;
}

Json ToJson(const std::map<NodeId, Member>& members) {
  Json all = Json::object();
  for (const auto& [node, member] : members) {
    Json json = {{"peer_address", member.peer_address}, {"client_address", member.client_address}};
    if (!member.incarnation.empty()) json["incarnation"] = member.incarnation;
    if (member.promote) json["promote"] = true;
    if (!member.replaces.empty()) json["replaces"] = member.replaces;
    if (member.run_id != 0) json["start"] = member.run_id;
    if (member.restarted_at.value != 0) json["restarted_at"] = member.restarted_at.value;
    if (member.held.index) {
      json["held_term"] = member.held.term.value;
      json["held_index"] = member.held.index.value;
    }
    all[node] = json;
  }
  return all;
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
  Json json = {{"voters", configuration.voters},
               {"outgoing", configuration.outgoing},
               {"learners", configuration.learners},
               {"nodes", ToJson(members.nodes)}};
  if (!members.joining.empty()) json["joining"] = ToJson(members.joining);
  if (!members.admission_keys.empty()) json["admission_keys"] = members.admission_keys;
  if (!members.key_changed_by.empty()) json["key_changed_by"] = members.key_changed_by;
  return Dump({{"members", json}});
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
