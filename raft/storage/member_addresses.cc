#include "raft/storage/member_addresses.h"

#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

std::string HostOfMember(const std::string& address) {
  std::string host = absl::AsciiStrToLower(address.substr(0, address.rfind(':')));
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return host.starts_with("::ffff:") ? host.substr(7) : host;
}

bool IsLoopbackHost(const std::string& host) {
  if (host.starts_with("127.")) return host.find_first_not_of("0123456789.") == std::string::npos;
  if (host.ends_with(":1")) return host.find_first_not_of("0:") == host.size() - 1;
  return host.empty() || host == "localhost";
}

absl::Status CheckAddressesOfKind(const std::map<NodeId, Member>& members, std::string Member::*kind) {
  std::string local, remote;
  for (const auto& [node, member] : members) {
    const std::string& address = member.*kind;
    // The address is not known yet, or belongs to a transport that has no hosts and ports.
    if (address.find(':') == std::string::npos) continue;
    const std::string host = HostOfMember(address);
    const std::string description = absl::StrCat(node, " (", address, ")");
    if (!host.empty() && IsWildcardHost(host)) {
      return absl::InvalidArgumentError(
          absl::StrCat(description, " has a wildcard address, to which other machines cannot connect"));
    }
    (IsLoopbackHost(host) ? local : remote) = description;
  }
  if (local.empty() || remote.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(local, " has a loopback address, to which ", remote, " cannot connect from another machine"));
}

bool ShareAddress(const std::map<NodeId, Member>& members, const NodeId& one, const NodeId& other,
                  std::string Member::*kind) {
  if (!members.contains(one) || !members.contains(other)) return false;
  const std::string& address = members.at(one).*kind;
  return !address.empty() && CanonicalAddress(address) == CanonicalAddress(members.at(other).*kind);
}

}  // namespace

std::string CanonicalAddress(const std::string& address) {
  for (const std::string_view alias : {"localhost:", "[::1]:"}) {
    if (address.starts_with(alias)) return absl::StrCat("127.0.0.1:", address.substr(alias.size()));
  }
  return address;
}

bool IsWildcardHost(std::string_view host) { return host.find_first_not_of("0.:") == std::string_view::npos; }

absl::Status CheckMemberAddresses(const std::map<NodeId, Member>& members) {
  const absl::Status peers = CheckAddressesOfKind(members, &Member::peer_address);
  return peers.ok() ? CheckAddressesOfKind(members, &Member::client_address) : peers;
}

absl::Status CheckAddressesDiffer(const std::map<NodeId, Member>& members, const std::map<NodeId, Member>& before) {
  for (const auto kind : {&Member::peer_address, &Member::client_address}) {
    for (const auto& [one, member] : members) {
      for (const auto& [other, unused] : members) {
        if (one < other && ShareAddress(members, one, other, kind) && !ShareAddress(before, one, other, kind))
          return absl::InvalidArgumentError(absl::StrCat(one, " and ", other, " both have the address ", member.*kind));
      }
    }
  }
  return absl::OkStatus();
}

}  // namespace raftly
