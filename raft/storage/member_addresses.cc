#include "raft/storage/member_addresses.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/utf8.h"

namespace raftly {
namespace {

// As a JSON string. With this limit, the largest cluster fits into the size that DecodeMembers() accepts.
constexpr size_t kMaxStoredAddressBytes = 1024;

absl::Status CheckAddressesOfKind(const std::map<NodeId, Member>& members, std::string Member::*kind) {
  std::string local, remote;
  for (const auto& [node, member] : members) {
    const std::string& address = member.*kind;
    if (!address.empty()) (IsLoopbackAddress(address) ? local : remote) = absl::StrCat(node, " (", address, ")");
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
  const absl::StatusOr<Address> parsed = ParseAddress(address);
  if (!parsed.ok()) return address;
  const std::string host = CanonicalHost(parsed->host);
  return ToString(Address{host.empty() || host == "localhost" || host == "::1" ? "127.0.0.1" : host, parsed->port});
}

absl::Status CheckAddress(const std::string& address, AddressForm form) {
  std::string stored;
  AppendJsonString(stored, address);
  if (!IsUtf8(address) || stored.size() > kMaxStoredAddressBytes)
    return absl::InvalidArgumentError("an address must be valid UTF-8, and fit into 1 KiB as a JSON string");
  if (form == AddressForm::kOpaque) return absl::OkStatus();
  const absl::StatusOr<Address> parsed = ParseAddress(address);
  if (!parsed.ok())
    return absl::InvalidArgumentError(absl::StrCat("address ", stored, ": ", parsed.status().message()));
  if (parsed->host.empty() || !IsWildcardHost(parsed->host)) return absl::OkStatus();
  return absl::InvalidArgumentError(address + " is a wildcard address, to which other machines cannot connect");
}

bool IsLoopbackAddress(const std::string& address) {
  return !address.empty() && StaysOnThisMachine(SplitAddress(address));
}

absl::Status CheckMemberAddresses(const std::map<NodeId, Member>& members, AddressForm form) {
  if (form == AddressForm::kOpaque) return absl::OkStatus();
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

absl::Status CheckFirstMembers(const std::map<NodeId, Member>& members, AddressForm form) {
  if (members.size() > kMaxMembers)
    return absl::InvalidArgumentError(absl::StrCat("a cluster has at most ", kMaxMembers, " members"));
  for (const auto& [node, member] : members) {
    if (const absl::Status status = CheckAddress(member.peer_address, form); !status.ok())
      return absl::InvalidArgumentError(absl::StrCat(node, ": ", status.message()));
  }
  const absl::Status usable = CheckMemberAddresses(members, form);
  return usable.ok() ? CheckAddressesDiffer(members) : usable;
}

}  // namespace raftly
