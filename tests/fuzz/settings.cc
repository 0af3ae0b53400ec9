// Fuzzes the settings of a server: flags, token files, identity files, addresses and host names.
#include <string>
#include <vector>

#include "base/net/address.h"
#include "base/utf8.h"
#include "raft/storage/identity.h"
#include "raftly/advanced/check.h"
#include "server/api/access/allowed_hosts.h"
#include "server/api/access/tokens.h"
#include "server/app/config/options.h"
#include "tests/fuzz/input.h"
#include "tests/fuzz/targets.h"

namespace raftly::fuzz {
namespace {

const char kDigest[] = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08";

// Parses `text` as a command line with one argument per line. The text after the first empty line is the content of
// every configuration file.
void CheckFlags(std::string_view text) {
  const size_t gap = std::min(text.find("\n\n"), text.size());
  std::string file(text.substr(gap));
  text = text.substr(0, gap);
  std::vector<std::string> arguments;
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    arguments.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  const auto options = ParseOptions(arguments, {}, {.read_file = [&](const std::string&) { return file; }});
  if (!options.ok()) {
    RAFTLY_CHECK(absl::IsInvalidArgument(options.status()) && !options.status().message().empty(),
                 "an invalid flag is rejected without a reason");
    return;
  }
  if (options->action != Options::Action::kServe) return;
  RAFTLY_CHECK(!options->id.empty() && options->peers.count(options->id) == 0,
               "the node has no id, or is its own peer");
  RAFTLY_CHECK(options->timings.heartbeat < options->timings.election_timeout,
               "the heartbeat interval must be shorter than the election timeout");
  const AllowedHosts hosts(DefaultAllowedHosts(*options), options->allowed_hosts);
  for (const std::string& name : DefaultAllowedHosts(*options))
    RAFTLY_CHECK(hosts.AllowsHost(name), "a default host name of the node is not allowed");
}

void CheckTokens(std::string_view text) {
  const auto table = TokenTable::Parse(std::string(text));
  if (!table.ok()) {
    RAFTLY_CHECK(IsUtf8(std::string(table.status().message())), "an error message is not valid UTF-8");
    return;
  }
  const auto caller = (*table)->Find(Sha256("test"));
  if (caller == nullptr) return;
  RAFTLY_CHECK(IsTokenName(caller->name) && !caller->roles.empty(), "a token without a name or a role is accepted");
}

void CheckIdentity(std::string_view text) {
  const auto identity = DecodeIdentity(text, "identity");
  const Entry entry{.index = {1}, .term = {1}, .type = EntryType::kConfig, .data = Bytes(std::string(text))};
  const auto cluster = DecodeClusterId(entry);
  RAFTLY_CHECK(!cluster || IsUniqueId(*cluster), "an entry contains an invalid cluster id");
  DecodeFeatures(entry);
  if (!identity.ok()) {
    RAFTLY_CHECK(absl::IsDataLoss(identity.status()) || absl::IsFailedPrecondition(identity.status()),
                 "the error for an invalid identity has an undocumented code");
    return;
  }
  const auto again = DecodeIdentity(EncodeIdentity(*identity), "identity");
  RAFTLY_CHECK(again.ok() && *again == *identity, "writing and parsing an identity gives a different one");
}

void CheckAddress(std::string_view text) {
  if (AllowedHosts::IsEntry(text)) AllowedHosts({std::string(text)}, {std::string(text)}).AllowsOrigin(text);
  const auto address = ParseAddress(text);
  if (!address.ok()) return;
  RAFTLY_CHECK(address->port > 0 && address->port <= 65535, "a port is out of range");
  const auto again = ParseAddress(ToString(*address));
  RAFTLY_CHECK(again.ok() && *again == *address, "writing and parsing an address gives a different one");
}

}  // namespace

void FuzzSettings(std::string_view input) {
  Input rest(input);
  switch (rest.Byte() % 4) {
    case 0:
      return CheckFlags(rest.Rest());
    case 1:
      return CheckTokens(rest.Rest());
    case 2:
      return CheckIdentity(rest.Rest());
    default:
      return CheckAddress(rest.Rest());
  }
}

std::vector<std::string> SettingsSeeds() {
  const std::string digest(kDigest);
  const std::string id = "0123456789abcdef0123456789abcdef";
  return {
      std::string(1, '\0') +
          "-id\nnode1\n-grpc-addr\n:7001\n-http-addr\n:8001\n-data-dir\ndata/"
          "node1\n-peers\nnode2=localhost:7002,node3=[::1]:7003",
      std::string(1, '\0') + "-config\nnode.conf\n\n# A comment\nid = node1\nchaos=false",
      "\1" + std::string(R"([{"name":"ci","sha256":")") + digest + R"(","role":"read"},{"name":"a","sha256":")" +
          digest + R"(","role":["write","chaos"],"prefixes":["app/"]}])",
      "\1" + std::string(R"({"tokens":[{"name":"ci","sha256":")") + digest + R"(","role":["operate"]}]})",
      "\2" + std::string(R"({"cluster_id":")") + id + R"(","node_id":"node1","incarnation":")" + id +
          R"(","format":1})",
      "\2" + std::string(R"({"cluster_id":")") + id + R"(","features":7})",
      "\3:8001",
      "\3[::1]:80",
      "\3.cluster.local",
      "\3https://node1:443",
  };
}

}  // namespace raftly::fuzz
