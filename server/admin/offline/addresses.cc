#include "server/admin/offline/addresses.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/repair/directory_report.h"
#include "raft/storage/address_changes.h"

namespace raftly {
namespace {

absl::StatusOr<AddressChanges> AddressDifferences(const Members& members, const Options& options) {
  AddressChanges changes;
  for (const auto& [node, wanted] : FirstMembers(options)) {
    const auto found = members.nodes.find(node);
    if (found == members.nodes.end()) {
      return absl::InvalidArgumentError(
          absl::StrCat(node, " is not a member; the members are ", ToString(members.configuration)));
    }
    const Member& old = found->second;
    const AddressChange change{
        .old_peer = old.peer_address,
        .new_peer = wanted.peer_address.empty() ? old.peer_address : wanted.peer_address,
        .old_client = old.client_address,
        .new_client = wanted.client_address.empty() ? old.client_address : wanted.client_address};
    if (change.old_peer != change.new_peer || change.old_client != change.new_client) changes.emplace(node, change);
  }
  return changes;
}

}  // namespace

std::map<NodeId, Member> FirstMembers(const Options& options) {
  std::map<NodeId, Member> members;
  if (options.grpc.port != 0 && options.http_peers.contains(options.id)) {
    Address own = options.grpc;
    if (own.host.empty()) own.host = options.http_peers.at(options.id).host;
    members[options.id].peer_address = ToString(own);
  }
  for (const auto& [id, address] : options.peers) members[id].peer_address = ToString(address);
  for (const auto& [id, address] : options.http_peers) members[id].client_address = ToString(address);
  return members;
}

absl::Status ChangeAddresses(const RecoverDependencies& dependencies, const Options& options) {
  FileSystem& files = dependencies.files;
  const auto lock = files.Lock(options.directory);
  if (!lock.ok()) return lock.status();
  const auto report = InspectDataDirectory(files, options.directory);
  if (!report.ok()) return report.status();
  if (!report->members_in_log) {
    if (report->log_status.ok()) dependencies.print("The log contains no addresses yet, so the node uses its flags.\n");
    return report->log_status;
  }
  const auto changes = AddressDifferences(*report->members_in_log, options);
  if (!changes.ok()) return changes.status();
  if (ReadAddressChanges(files, options.directory) == changes) {
    dependencies.print("The node has these addresses already.\n");
    return absl::OkStatus();
  }
  dependencies.print("Change: the members get these addresses.\n");
  const Members moved = WithNewAddresses(*report->members_in_log, *changes);
  for (const auto& [node, member] : moved.nodes) {
    dependencies.print(absl::StrCat("  ", node, ": gRPC ", member.peer_address, ", HTTP ", member.client_address,
                                    changes->contains(node) ? "\n" : " (as in the log)\n"));
  }
  if (!dependencies.confirm("Type yes to do it: ")) return absl::CancelledError("nothing was changed");
  return WriteAddressChanges(files, options.directory, *changes);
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
