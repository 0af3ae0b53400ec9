#include "server/app/offline/addresses.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "server/kv/store/kv_store.h"

namespace raftly {

std::map<NodeId, Member> FirstMembers(const Options& options) {
  std::map<NodeId, Member> members;
  if (options.grpc.port != 0 && options.http_peers.contains(options.id))
    members[options.id].peer_address = ToString(OwnGrpcAddress(options));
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

}  // namespace raftly
