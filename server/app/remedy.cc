#include "server/app/remedy.h"

#include <algorithm>
#include <set>

#include <filesystem>
#include "absl/strings/str_cat.h"
#include "base/secrets.h"
#include "base/shell_quoted.h"
#include "raft/state/errors.h"
#include "server/app/offline/addresses.h"
#include "server/app/offline/format_0/migration.h"

namespace raftly {
namespace {

// Returns a shell command that starts this server without the flags that name other nodes, or that bootstrap a cluster.
// The command contains all other flags, including those from the environment and the configuration file.
std::string StartWithoutOthers(const Options& options, const std::string& cluster_state = "existing") {
  const std::set<std::string> omitted = {"config",          "peers",   "http-peers",           "join",
                                         "join-token-file", "restore", "initial-cluster-state"};
  std::string unset;
  std::string command = "raftly-server";
  const auto add = [&](const std::string& name, const std::string& value) {
    absl::StrAppend(&command, " -", name, "=", ShellQuoted(value));
  };
  for (auto flag = options.flags.begin(); flag != options.flags.end(); ++flag) {
    const auto& [name, value, origin] = *flag;
    if (!omitted.contains(name)) {
      const bool is_overridden = std::ranges::count(flag + 1, options.flags.end(), name, &FlagValue::name) > 0;
      if (!is_overridden) add(name, WithoutSecrets(name, value));
    } else if (origin == VariableOf(name)) {
      absl::StrAppend(&unset, "-u ", origin, " ");
    }
  }
  if (options.own_grpc) add("peers", absl::StrCat(options.id, "=", ToString(*options.own_grpc)));
  if (options.has_own_http_address)
    add("http-peers", absl::StrCat(options.id, "=", ToString(options.http_peers.at(options.id))));
  add("initial-cluster-state", cluster_state);
  return unset.empty() ? command : absl::StrCat("env ", unset, command);
}

// Returns the HTTP address of another member, or a placeholder if none is known.
std::string AnotherMember(const Options& options) {
  if (options.join) return ToString(options.join->address);
  for (const auto& [id, address] : options.http_peers) {
    if (id != options.id) return ToString(address);
  }
  return absl::StrCat(kUnknownHost, ":<port>");
}

std::string RejoinCommands(const Options& options) {
  const RemedyFormatter remedy_formatter = RemedyFormatterOf(options);
  const std::string other = AnotherMember(options);
  // The derived host "localhost" is right only if the other nodes are on this machine too.
  const bool is_local = StaysOnThisMachine(SplitAddress(other));
  const Member own = (is_local ? FirstMembers(options) : remedy_formatter.given).at(options.id);
  const Remedy replace = ReplaceByItself({}, options.id, own);
  return absl::StrCat("  ", remedy_formatter.CommandFor(replace, {{"", {.client_address = other}}}), "\n  ",
                      StartWithoutOthers(options), " -join ",
                      ShellQuoted((remedy_formatter.https ? "https://" : "http://") + other),
                      remedy_formatter.needs_token ? " -join-token-file '<token-file>'" : "", "\n");
}

// Returns the shell word for a path beside `directory`, even if its name ends with a slash.
std::string Beside(const std::string& directory, const std::string& suffix) {
  std::error_code ignored;
  return ShellQuoted(std::filesystem::weakly_canonical(directory, ignored).string() + suffix);
}

std::string MigrationCommands(const Options& options) {
  const std::string old = Beside(options.data_dir, ".format-0");
  return absl::StrCat(
      "Nothing was changed. Stop all nodes, and migrate only the one with the newest\n"
      "log. The others then join it (docs/operations/upgrade.md#data-of-format-0):\n  mv ",
      Beside(options.data_dir, ""), " ", old, "\n  ", StartWithoutOthers(options, "new"), " -restore=", old, "\n");
}

std::string RecoverCommands(const std::string& directory) {
  return absl::StrCat("  cp -a ", Beside(directory, ""), " ", Beside(directory, ".saved"),
                      "\n  raftly-server -recover ", ShellQuoted(directory), " -new-cluster\n");
}

// The operator may run a command in another directory than the server.
std::string Absolute(const std::string& path) {
  std::error_code ignored;
  return path.empty() ? path : std::filesystem::absolute(path, ignored).string();
}

}  // namespace

RemedyFormatter RemedyFormatterOf(const Options& options) {
  std::map<NodeId, Member> given = FirstMembers(options);
  // A node that has joined may know no host of its own, and derives "localhost".
  if (IsWildcardHost(options.grpc.host) && !options.own_grpc && !options.has_own_http_address)
    given[options.id].peer_address.clear();
  if (IsWildcardHost(options.http.host) && !options.has_own_http_address) given[options.id].client_address.clear();
  return {.given = std::move(given),
          .data_dir = Absolute(options.data_dir),
          .https = options.http_tls.configured(),
          .ca_file = Absolute(options.tls.ca_certificates.path),
          .needs_token = !options.tokens.path.empty()};
}

std::string DescribeRemedy(const absl::Status& why, const Options& options) {
  if (const std::optional<Remedy> remedy = RemedyOf(why); remedy && remedy->kind == Remedy::Kind::kRejoin)
    return RejoinCommands(options);
  if (format_0::IsOld(why)) return MigrationCommands(options);
  if (format_0::IsMixed(why)) {
    return "To keep the writes of both formats, stop all nodes, and continue with only one\n"
           "(docs/operations/upgrade.md#data-of-format-0):\n" +
           RecoverCommands(format_0::DirectoryOf(why));
  }
  if (IsUnknownEntry(why)) {
    return "Start the version that has written this entry. Or, to get all other data out,\n"
           "stop all nodes, and continue with only one:\n" +
           RecoverCommands(options.data_dir);
  }
  if (!absl::IsDataLoss(why)) return {};
  // We cannot tell whether the cluster has other members, so give advice for both cases. Even a node that was started
  // without -peers and -join may have peers, because a restart does not need these flags.
  return absl::StrCat(
      "If there are other members and a majority of the voters is running, move the\n"
      "damaged data away, and replace this member:\n  mv ",
      ShellQuoted(options.data_dir), " ", ShellQuoted(options.data_dir + ".damaged"), "\n", RejoinCommands(options),
      "Otherwise see docs/operations/recovery.md#a-lost-majority\n");
}

}  // namespace raftly
