#include "raft/storage/address_changes.h"

#include <utility>

#include "base/json.h"
#include "base/json_writer.h"

namespace raftly {
namespace {

std::string AddressesPath(const std::string& directory) { return directory + "/addresses"; }

}  // namespace

Member WithNewAddresses(const NodeId& node, Member member, const AddressChanges& changes) {
  const auto found = changes.find(node);
  if (found == changes.end()) return member;
  const AddressChange& change = found->second;
  if (member.peer_address == change.old_peer) member.peer_address = change.new_peer;
  if (member.client_address == change.old_client) member.client_address = change.new_client;
  return member;
}

Members WithNewAddresses(Members members, const AddressChanges& changes) {
  for (auto& [node, member] : members.nodes) member = WithNewAddresses(node, std::move(member), changes);
  return members;
}

absl::StatusOr<AddressChanges> ReadAddressChanges(FileSystem& files, const std::string& directory) {
  AddressChanges changes;
  const absl::StatusOr<std::string> text = files.Read(AddressesPath(directory));
  if (absl::IsNotFound(text.status())) return changes;
  if (!text.ok()) return text.status();
  JsonDocument document(*text);
  const JsonObject nodes = document.object();
  for (const auto& [node, unused] : nodes.fields()) {
    const JsonObject change = nodes.Get<JsonObject>(node);
    changes[NodeId(node)] = {change.Get<std::string>("old_peer"), change.Get<std::string>("new_peer"),
                             change.Get<std::string>("old_client"), change.Get<std::string>("new_client")};
  }
  if (document.ok()) return changes;
  return absl::FailedPreconditionError(AddressesPath(directory) + ": is corrupt; run -recover with -peers again");
}

absl::Status WriteAddressChanges(FileSystem& files, const std::string& directory, const AddressChanges& changes) {
  if (changes.empty()) {
    const absl::Status removed = files.Remove(AddressesPath(directory));
    return removed.ok() ? files.SyncDirectory(directory) : removed;
  }
  Json all = Json::object();
  for (const auto& [node, change] : changes) {
    Json json = {{"old_peer", change.old_peer},
                 {"new_peer", change.new_peer},
                 {"old_client", change.old_client},
                 {"new_client", change.new_client}};
    all[node] = json;
  }
  return files.ReplaceAtomically(AddressesPath(directory), Dump(all) + "\n");
}

}  // namespace raftly
