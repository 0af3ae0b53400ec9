#include "server/admin/offline/addresses.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/storage/member_addresses.h"
#include "server/kv/store/kv_store.h"

namespace raftly {

std::map<NodeId, Member> FirstMembers(const Options& options) {
  std::map<NodeId, Member> members;
  if (options.grpc.port != 0 && options.http_peers.contains(options.id)) {
    Address own = options.grpc;
    if (IsWildcardHost(own.host)) own.host = options.http_peers.at(options.id).host;
    members[options.id].peer_address = ToString(own);
  }
  for (const auto& [id, address] : options.peers) members[id].peer_address = ToString(address);
  for (const auto& [id, address] : options.http_peers) members[id].client_address = ToString(address);
  return members;
}

offline::StoppedNode StoppedServer(FileSystem& files, const std::string& directory, const Options& options) {
  return {files, directory, KvStore().format().name, options.id, FirstMembers(options), kServerNames};
}

absl::Status ChangeAddresses(const RecoverDependencies& dependencies, const Options& options) {
  const auto confirm = [&](const offline::Plan& plan) {
    if (plan.is_done) {
      dependencies.print(plan.members.empty() ? "The log contains no addresses yet, so the node uses its flags.\n"
                                              : "The node has these addresses already.\n");
      return absl::OkStatus();
    }
    dependencies.print("Change: the members get these addresses.\n");
    for (const auto& [node, member] : plan.members) {
      dependencies.print(absl::StrCat("  ", node, ": gRPC ", member.peer_address, ", HTTP ", member.client_address,
                                      plan.moved.contains(node) ? "\n" : " (as in the log)\n"));
    }
    return dependencies.confirm("Type yes to do it: ") ? absl::OkStatus() : absl::CancelledError("nothing was changed");
  };
  return offline::ChangeAddresses(StoppedServer(dependencies.files, options.directory, options), confirm);
}

void AddressWarner::OnMembersChanged(const Members& members) {
  if (std::exchange(checked_, true) || members.nodes.empty()) return;
  const auto compare = [&](const NodeId& node, const Address& flag, std::string Member::*field) {
    const auto member = members.nodes.find(node);
    const std::string used = member == members.nodes.end() ? "not a member" : member->second.*field;
    if (used.empty() || used == ToString(flag)) return;
    log_.Warn("an address in the flags differs from the log and is ignored; if the cluster has moved, use -recover",
              {{"member", node}, {"flag", ToString(flag)}, {"log", used}});
  };
  for (const auto& [node, address] : options_.peers) compare(node, address, &Member::peer_address);
  for (const auto& [node, address] : options_.http_peers) {
    if (node != options_.id || options_.has_own_http_address) compare(node, address, &Member::client_address);
  }
}

}  // namespace raftly
