#include "server/api/cluster/remedy_formatter.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/shell_quoted.h"

namespace raftly {
namespace {

using Words = std::vector<std::string>;

constexpr size_t kMaxEndpoints = 3;

std::string OrPlaceholder(const std::string& address) {
  return address.empty() ? absl::StrCat(kUnknownHost, ":<port>") : address;
}

// The member `troubled` may be unable to forward the request, so it is asked only if there is no other.
std::string EndpointsOf(const std::map<NodeId, Member>& members, const NodeId& troubled, const std::string& scheme) {
  Words endpoints;
  for (const auto& [node, member] : members) {
    if ((node != troubled || members.size() == 1) && !member.client_address.empty() && endpoints.size() < kMaxEndpoints)
      endpoints.push_back(scheme + member.client_address);
  }
  return endpoints.empty() ? scheme + OrPlaceholder({}) : absl::StrJoin(endpoints, ",");
}

Words RecoverWords(const std::string& data_dir, const std::map<NodeId, Member>& nodes) {
  Words peers, http_peers;
  for (const auto& [node, member] : nodes) {
    peers.push_back(absl::StrCat(node, "=", member.peer_address));
    if (!member.client_address.empty()) http_peers.push_back(absl::StrCat(node, "=", member.client_address));
  }
  return {"raftly-server",
          "-recover",
          data_dir,
          "-peers",
          absl::StrJoin(peers, ","),
          "-http-peers",
          absl::StrJoin(http_peers, ",")};
}

Words ClientWords(const RemedyFormatter& remedy_formatter, const Remedy& remedy,
                  const std::map<NodeId, Member>& members) {
  Words words = {"raftly-client"};
  if (remedy_formatter.https && !remedy_formatter.ca_file.empty())
    words.insert(words.end(), {"-ca", remedy_formatter.ca_file});
  if (remedy_formatter.needs_token) words.insert(words.end(), {"-token-file", "<token-file>"});
  const bool adds = remedy.kind == Remedy::Kind::kAdd;
  const char* const verb = adds ? "add" : "replace";
  words.insert(words.end(),
               {EndpointsOf(members, remedy.old, remedy_formatter.https ? "https://" : ""), "member", verb});
  if (adds && remedy.stays_learner) words.emplace_back("-learner");

  Words operands;
  if (!adds) operands.push_back(remedy.old);
  for (const auto& [node, member] : remedy.nodes)
    operands.insert(operands.end(), {node, OrPlaceholder(member.peer_address), OrPlaceholder(member.client_address)});
  if (std::ranges::any_of(operands, [](const std::string& word) { return word.starts_with('-'); }))
    words.emplace_back("--");
  words.insert(words.end(), operands.begin(), operands.end());
  return words;
}

}  // namespace

std::string RemedyFormatter::CommandFor(const Remedy& remedy, const std::map<NodeId, Member>& members) const {
  const Words words = remedy.kind == Remedy::Kind::kChangeAddresses ? RecoverWords(data_dir, remedy.nodes)
                                                                    : ClientWords(*this, remedy, members);
  return absl::StrJoin(words, " ", [](std::string* out, const std::string& word) { *out += ShellQuoted(word); });
}

}  // namespace raftly
