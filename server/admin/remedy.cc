#include "server/admin/remedy.h"

#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "raft/storage/member_addresses.h"

namespace raftly {
namespace {

std::string Quoted(const std::string& argument) {
  const bool plain =
      argument.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=.,:/@%+") ==
      std::string::npos;
  if (plain && !argument.empty()) return argument;
  std::string quoted = "'";
  for (const char c : argument) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

// Returns a shell command that starts this server without the flags that name its cluster, such as -peers and -join.
// The command contains all other flags, including those from the environment and the configuration file.
std::string StartWithoutCluster(const std::vector<FlagValue>& flags) {
  const std::set<std::string> omitted = {"config",          "peers",   "http-peers",           "join",
                                         "join-token-file", "restore", "initial-cluster-state"};
  std::string unset;
  std::string command = "raftly-server";
  for (const auto& [name, value, origin] : flags) {
    if (!omitted.contains(name)) {
      absl::StrAppend(&command, " -", name, "=", Quoted(value));
    } else if (origin == VariableOf(name)) {
      absl::StrAppend(&unset, "-u ", origin, " ");
    }
  }
  return unset.empty() ? command : absl::StrCat("env ", unset, command);
}

// Returns the HTTP address of another member, or a placeholder if none is known.
std::string AnotherMember(const Options& options) {
  const std::string scheme = options.http_tls.configured() ? "https://" : "http://";
  if (options.join) return ToString(*options.join);
  for (const auto& [id, address] : options.http_peers) {
    if (id != options.id) return scheme + ToString(address);
  }
  return scheme + "MEMBER:PORT";
}

std::string ReplaceCommands(const Options& options, const std::string& start) {
  const Address& http = options.http_peers.at(options.id);
  Address grpc = options.grpc;
  if (IsWildcardHost(grpc.host)) grpc.host = http.host;
  const bool has_tokens = !options.tokens.path.empty();
  const std::string member = AnotherMember(options);
  return absl::StrCat("  raftly-client ", has_tokens ? "-token-file TOKEN " : "", member, " member replace ",
                      options.id, " ", options.id, " ", ToString(grpc), " ", ToString(http), "\n  ", start, " -join ",
                      member, has_tokens ? " -join-token-file TOKEN" : "", "\n");
}

}  // namespace

std::string RemedyFor(const absl::Status& why, const Options& options) {
  if (!absl::IsDataLoss(why)) return {};
  const std::string start = StartWithoutCluster(options.flags);
  const std::string restore = absl::StrCat("  ", start, " -restore BACKUP\n");
  std::string text = absl::StrCat("Move the damaged data away:\n  mv ", Quoted(options.data_dir), " ",
                                  Quoted(options.data_dir + ".damaged"), "\n");
  // We cannot tell whether the cluster has other members, so give advice for both cases. Even a node that was started
  // without -peers and -join may have peers, because a restart does not need these flags.
  return absl::StrCat(
      text, "Then, if there are other members and a majority of the voters is running,\nreplace this one:\n",
      ReplaceCommands(options, start),
      "If the majority is lost but another node has intact data, run\n-recover DIR -new-cluster on that node.\n",
      "Otherwise start a new cluster from the latest backup, which the other nodes can\n-join:\n", restore);
}

}  // namespace raftly
