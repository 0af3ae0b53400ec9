#include "server/app/config/options.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/flags.h"
#include "base/net/listener.h"
#include "base/parse_number.h"
#include "base/secrets.h"
#include "base/shell_quoted.h"
#include "library/directory.h"
#include "raft/env/posix_files.h"
#include "raft/storage/node_id.h"
#include "server/api/access/allowed_hosts.h"
#include "server/api/access/tokens.h"
#include "server/api/cluster/remedy_formatter.h"
#include "server/app/config/local_address.h"

namespace raftly {
namespace {

constexpr int kMaxMilliseconds = 3600 * 1000;
constexpr int kMaxMebibytes = 1 << 20;
constexpr char kFlagPayload[] = "raftly/flag";  // the name of the flag that an error is about

absl::Status FlagError(std::string_view flag, std::string_view value, std::string_view why) {
  absl::Status error = absl::InvalidArgumentError(absl::StrCat("flag -", absl::string_view(flag.data(), flag.size()),
                                                               ": \"", WithoutSecrets(value),
                                                               "\": ", absl::string_view(why.data(), why.size())));
  error.SetPayload(kFlagPayload, absl::Cord(absl::string_view(flag.data(), flag.size())));
  return error;
}

absl::Status CheckId(std::string_view flag, std::string_view value, const NodeId& id) {
  const absl::Status valid = CheckNodeId(id);
  return valid.ok() ? valid : FlagError(flag, value, std::string(valid.message()));
}

absl::Status SetAddress(std::string_view flag, const std::string& value, Address& out) {
  auto address = ParseAddress(value);
  if (!address.ok()) return FlagError(flag, value, std::string(address.status().message()));
  out = *std::move(address);
  return absl::OkStatus();
}

absl::Status SetMilliseconds(std::string_view flag, const std::string& value, Duration& out) {
  const int ms = ParseNumber<int>(value).value_or(0);
  if (ms < 1 || ms > kMaxMilliseconds) {
    return FlagError(flag, value, absl::StrCat("must be milliseconds, a whole number from 1 to ", kMaxMilliseconds));
  }
  out = std::chrono::milliseconds(ms);
  return absl::OkStatus();
}

absl::Status SetMebibytes(std::string_view flag, const std::string& value, int& out, int least) {
  out = ParseNumber<int>(value).value_or(-1);
  if (out < least || out > kMaxMebibytes) {
    return FlagError(flag, value, absl::StrCat("must be MiB, a whole number from ", least, " to ", kMaxMebibytes));
  }
  return absl::OkStatus();
}

absl::Status SetCount(std::string_view flag, const std::string& value, uint64_t& out) {
  constexpr uint64_t kMaxValue = 100'000'000;
  out = ParseNumber<uint64_t>(value).value_or(0);
  if (out < 1 || out > kMaxValue) {
    return FlagError(flag, value, absl::StrCat("must be a whole number from 1 to ", kMaxValue));
  }
  return absl::OkStatus();
}

absl::Status SetBool(std::string_view flag, const std::string& value, bool& out) {
  static const std::set<std::string> kTrue = {"true", "True", "TRUE", "t", "T", "1"};
  static const std::set<std::string> kFalse = {"false", "False", "FALSE", "f", "F", "0"};
  if (!kTrue.contains(value) && !kFalse.contains(value)) return FlagError(flag, value, "must be true or false");
  out = kTrue.contains(value);
  return absl::OkStatus();
}

// Parses "node2=:7002,node3=host:7003". An empty host means localhost.
absl::Status SetPeers(std::string_view flag, const std::string& value, std::map<NodeId, Address>& out) {
  out.clear();
  if (value.empty()) return absl::OkStatus();
  size_t begin = 0;
  while (begin <= value.size()) {
    const size_t end = std::min(value.find(',', begin), value.size());
    const std::string item = value.substr(begin, end - begin);
    begin = end + 1;
    const size_t equals = item.find('=');
    if (equals == std::string::npos) return FlagError(flag, item, "must be id=host:port, separated by commas");
    const std::string id = item.substr(0, equals);
    if (auto status = CheckId(flag, item, id); !status.ok()) return status;
    auto address = ParseAddress(item.substr(equals + 1));
    if (!address.ok()) return FlagError(flag, item, std::string(address.status().message()));
    if (address->host.empty()) address->host = "localhost";
    if (IsWildcardHost(address->host))
      return FlagError(flag, item, "must be an address to which other nodes can connect, not a wildcard");
    if (!out.emplace(id, *std::move(address)).second)
      return FlagError(flag, item, "this node id occurs twice; remove one");
  }
  return absl::OkStatus();
}

absl::Status SetLogLevel(std::string_view flag, const std::string& value, LogLevel& out) {
  static const std::map<std::string, LogLevel> kLevels = {
      {"debug", LogLevel::kDebug}, {"info", LogLevel::kInfo}, {"warn", LogLevel::kWarn}, {"error", LogLevel::kError}};
  const auto level = kLevels.find(value);
  if (level == kLevels.end()) return FlagError(flag, value, "must be debug, info, warn or error");
  out = level->second;
  return absl::OkStatus();
}

absl::Status SetLogFormat(std::string_view flag, const std::string& value, std::optional<LogFormat>& out) {
  static const std::map<std::string, LogFormat> kFormats = {
      {"console", LogFormat::kConsole}, {"text", LogFormat::kText}, {"json", LogFormat::kJson}};
  const auto format = kFormats.find(value);
  if (format == kFormats.end()) return FlagError(flag, value, "must be console, text or json");
  out = format->second;
  return absl::OkStatus();
}

absl::Status SetAllowedHosts(std::string_view flag, const std::string& value, std::vector<std::string>& out) {
  out.clear();
  for (size_t begin = 0; begin < value.size();) {
    const size_t end = std::min(value.find(',', begin), value.size());
    out.push_back(value.substr(begin, end - begin));
    if (!AllowedHosts::IsEntry(out.back())) {
      return FlagError(flag, out.back(),
                       "must be host names such as raftly.example.com, with or without a port, or .example.com, or *");
    }
    begin = end + 1;
  }
  return absl::OkStatus();
}

// `what` is a noun such as "directory".
absl::Status SetPath(std::string_view flag, const std::string& value, std::string& out, const char* what) {
  out = value;
  return value.empty() ? FlagError(flag, value, absl::StrCat("the ", what, " is empty")) : absl::OkStatus();
}

Flag FileFlag(std::string& path) { return ValueFlag(SetPath, path, "file name"); }

// Reads the name and the role that follow -new-token. `at` is the position of -new-token in `arguments`.
absl::Status SetNewToken(const std::vector<std::string>& arguments, size_t at, Options& options) {
  if (at + 3 != arguments.size())
    return absl::InvalidArgumentError("flag -new-token needs a name and a role: -new-token NAME ROLE");
  options.action = Options::Action::kNewToken;
  options.token_name = arguments[at + 1];
  if (!IsTokenName(options.token_name)) {
    return FlagError("new-token", options.token_name, "must be a name of 1 to 64 letters, digits or any of . _ @ -");
  }
  auto roles = ParseRoles(arguments[at + 2]);
  if (!roles.ok())
    return FlagError("new-token", arguments[at + 2],
                     "must be read, write, operate or chaos, or several of them separated by commas");
  options.token_roles = *std::move(roles);
  return absl::OkStatus();
}

absl::Status SetId(std::string_view flag, const std::string& value, NodeId& out) {
  out = value;
  return CheckId(flag, value, value);
}

absl::Status SetHealthCheck(std::string_view flag, const std::string& value, Options& options) {
  options.action = Options::Action::kHealthCheck;
  return SetPath(flag, value, options.health_check_url, "URL");
}

absl::Status SetDirectoryAction(std::string_view flag, const std::string& value, Options& options,
                                Options::Action action) {
  // "-inspect DIR -recover DIR" may be meant as a dry run, so it must not change the directory.
  if (!options.directory.empty()) return FlagError(flag, value, "use only one -inspect or -recover");
  options.action = action;
  return SetPath(flag, value, options.directory, "directory");
}

absl::Status SetJoin(std::string_view flag, const std::string& value, std::optional<ServerUrl>& out) {
  const auto url = ParseServerUrl(value);
  if (!url.ok()) return FlagError(flag, value, std::string(url.status().message()));
  if (url->path != "/") return FlagError(flag, value, "must be http://host:port, without a path");
  out = *url;
  return absl::OkStatus();
}

absl::Status SetClusterState(std::string_view flag, const std::string& value, InitialClusterState& state) {
  using enum InitialClusterState;
  state = value == "new" ? kNew : value == "existing" ? kExisting : kAuto;
  return state != kAuto || value == "auto" ? absl::OkStatus() : FlagError(flag, value, "must be auto, new or existing");
}

FlagTable FlagsOf(Options& o) {
  FlagTable::Rows rows = {
      {"config", {}},  // CollectFlags() reads the file.
      {"id", ValueFlag(SetId, o.id)},
      {"grpc-addr", ValueFlag(SetAddress, o.grpc)},
      {"http-addr", ValueFlag(SetAddress, o.http)},
      {"data-dir", ValueFlag(SetPath, o.data_dir, "directory")},
      {"peers", ListFlag(SetPeers, o.peers)},
      {"http-peers", ListFlag(SetPeers, o.http_peers)},
      {"election-timeout", ValueFlag(SetMilliseconds, o.timings.election_timeout)},
      {"heartbeat", ValueFlag(SetMilliseconds, o.timings.heartbeat)},
      {"pre-vote", BooleanFlag(SetBool, o.pre_vote)},
      {"join", ValueFlag(SetJoin, o.join)},
      {"join-token-file", FileFlag(o.join_token.path)},
      {"reserve-mib", ValueFlag(SetMebibytes, o.reserve_mib, /*least=*/0)},
      {"restore", FileFlag(o.restore)},
      {"initial-cluster-state", ValueFlag(SetClusterState, o.initial_cluster_state)},
      {"new-cluster", BooleanFlag(SetBool, o.new_cluster)},
      {"snapshot-log-mib", ValueFlag(SetMebibytes, o.snapshot_log_mib, /*least=*/0)},
      {"keep-log-mib", ValueFlag(SetMebibytes, o.keep_log_mib, /*least=*/0)},
      {"memory-limit-mib", ValueFlag(SetMebibytes, o.memory_limit_mib, /*least=*/0)},
      {"log-cache-mib", ValueFlag(SetMebibytes, o.log_cache_mib, /*least=*/1)},
      {"scrub-seconds", ValueFlag(SetCount, o.scrub_seconds)},
      {"snapshot-rate-mib", ValueFlag(SetMebibytes, o.snapshot_rate_mib, /*least=*/0)},
      {"watch-cache-mib", ValueFlag(SetMebibytes, o.watch_cache_mib, /*least=*/1)},
      {"idempotency-keys", ValueFlag(SetCount, o.idempotency_keys)},
      {"idempotency-minutes", ValueFlag(SetCount, o.idempotency_minutes)},
      {"log-level", ValueFlag(SetLogLevel, o.log_level)},
      {"log-format", ValueFlag(SetLogFormat, o.log_format)},
      {"chaos", BooleanFlag(SetBool, o.chaos)},
      {"allowed-hosts", ListFlag(SetAllowedHosts, o.allowed_hosts)},
      {"http-idle-timeout", ValueFlag(SetMilliseconds, o.http_idle_timeout)},
      {"tls-cert", FileFlag(o.tls.certificate.path)},
      {"tls-key", FileFlag(o.tls.key.path)},
      {"tls-ca", FileFlag(o.tls.ca_certificates.path)},
      {"http-tls-cert", FileFlag(o.http_tls.certificate.path)},
      {"http-tls-key", FileFlag(o.http_tls.key.path)},
      {"http-client-ca", FileFlag(o.http_tls.ca_certificates.path)},
      {"tokens", FileFlag(o.tokens.path)},
      {"health-check", ValueFlag(SetHealthCheck, o)},
      {"inspect", ValueFlag(SetDirectoryAction, o, Options::Action::kInspect)},
      {"recover", ValueFlag(SetDirectoryAction, o, Options::Action::kRecover)},
      // ParseOptions() handles these flags before it reads the environment and the file.
      {"help", {Flag::Kind::kBoolean}},
      {"version", {Flag::Kind::kBoolean}},
      {"new-token", {Flag::Kind::kBoolean}},
  };
  return FlagTable(std::move(rows), {.dashes = "-"});
}

// Gives a single node a default id and default addresses. Returns an error if a node with peers or -join lacks -id,
// -grpc-addr or -http-addr.
absl::Status CompleteIdAndAddresses(Options& options) {
  const auto missing = [](std::string_view flag) {
    return absl::InvalidArgumentError(
        absl::StrCat("flag -", absl::string_view(flag.data(), flag.size()), " is missing: a node with peers needs it"));
  };
  if (options.peers.empty() && options.http_peers.empty() && !options.join) {
    // The default data directory is named after the id. Avoid "node1", because `make cluster` uses data/node1.
    if (options.id.empty()) options.id = "solo";
    if (options.grpc.port == 0) options.grpc = {"127.0.0.1", 7001};
    if (options.http.port == 0) options.http = {"127.0.0.1", 8001};
  }
  if (options.id.empty()) return missing("id");
  if (options.grpc.port == 0) return missing("grpc-addr");
  if (options.http.port == 0) return missing("http-addr");
  return absl::OkStatus();
}

// Returns an error if the flags set some of `files` but not all, for example a TLS certificate without its key.
absl::Status CheckTls(const std::vector<TlsFile>& files) {
  const TlsFile* configured = nullptr;
  const TlsFile* missing = nullptr;
  for (const TlsFile& file : files) (file.path.empty() ? missing : configured) = &file;
  if (configured == nullptr || missing == nullptr) return absl::OkStatus();
  return FlagError(configured->flag, WithoutSecrets(configured->flag, configured->path),
                   absl::StrCat("needs -", missing->flag, " as well"));
}

// Returns the addresses of the other nodes that the flags name.
std::vector<Address> OtherNodes(const Options& options) {
  std::vector<Address> others;
  if (options.join) others.push_back(options.join->address);
  for (const auto& [id, address] : options.peers) others.push_back(address);
  return others;
}

// Warns if other machines can reach this node without authentication or encryption (docs/security.md).
void WarnIfUnprotected(Options& options) {
  std::vector<std::string> missing;
  const bool clients_exposed = !IsLoopback(HttpListenAddress(options).host);
  if (clients_exposed && options.tokens.path.empty()) missing.emplace_back("tokens (-tokens)");
  if (clients_exposed && !options.http_tls.configured()) missing.emplace_back("HTTPS (-http-tls-cert)");
  const bool peers_exposed = (!options.peers.empty() || options.join) && !IsLoopback(GrpcListenAddress(options).host);
  if (peers_exposed && !options.tls.configured()) missing.emplace_back("TLS between nodes (-tls-cert)");
  if (!missing.empty()) {
    options.warnings.push_back(absl::StrCat("other machines can reach this node, but it runs without ",
                                            absl::StrJoin(missing, ", "), ": anyone in the network can use it"));
  }
  const bool peers_authenticated = options.tls.configured() && options.http_tls.configured();
  if (!options.tokens.path.empty() && !options.peers.empty() && !peers_authenticated) {
    options.warnings.push_back(
        "flag -tokens: nodes reject HTTP requests from each other, such as those of /api/cluster, unless -tls-cert and "
        "-http-tls-cert are set");
  }
}

std::string OnlyOwnEntry(const Options& options) {
  return ShellQuoted(options.own_grpc ? absl::StrCat("-peers=", options.id, "=", ToString(*options.own_grpc))
                                      : "-peers=");
}

absl::Status CheckJoin(const Options& options) {
  if (!options.join) {
    const TlsFile& token = options.join_token;
    if (token.path.empty()) return absl::OkStatus();
    return FlagError(token.flag, WithoutSecrets(token.flag, token.path), "needs -join as well");
  }
  const std::string url = ToString(*options.join);
  if (!options.peers.empty())
    return FlagError("join", url, "-join finds out the members from the cluster: use " + OnlyOwnEntry(options));
  if (!options.restore.empty())
    return FlagError("join", url, "-restore starts a new cluster: use either -join or -restore");
  if (!options.join_token.path.empty() && !options.join->secure && !StaysOnThisMachine(options.join->address))
    return FlagError("join", url, "the token would be sent unencrypted: use https://");
  // Reject an https:// URL for -join if this node has no HTTPS configuration. Such a node would use plain HTTP despite
  // the URL, and so expose the access token in its join request.
  if (options.join->secure && !options.http_tls.configured())
    return FlagError("join", url, "HTTPS needs -http-tls-cert, -http-tls-key and -tls-ca on this node as well");
  return absl::OkStatus();
}

// Checks whether the flags fit together, and fills in the defaults that depend on other flags.
absl::Status ValidateOptions(Options& options) {
  if (auto status = CompleteIdAndAddresses(options); !status.ok()) return status;
  if (options.new_cluster) return FlagError("new-cluster", "true", "needs -recover as well");
  if (auto entry = options.peers.extract(options.id)) options.own_grpc = entry.mapped();
  for (const auto& [id, address] : options.peers) {
    if (IsOwnAddress(options.grpc, address)) {
      return FlagError("peers", absl::StrCat(id, "=", ToString(address)),
                       absl::StrCat("this is this node's own address, -grpc-addr ", ToString(options.grpc)));
    }
  }
  for (const auto& [id, address] : options.http_peers) {
    if (id != options.id && !options.peers.contains(id) && !options.join && options.restore.empty() &&
        options.initial_cluster_state != InitialClusterState::kExisting) {
      return FlagError("http-peers", id, "unknown node: neither -id nor -peers contains it");
    }
  }
  if (auto status = CheckJoin(options); !status.ok()) return status;
  const Timings& timings = options.timings;
  if (timings.heartbeat >= timings.election_timeout) {
    return FlagError(
        "heartbeat", absl::StrCat(timings.heartbeat / std::chrono::milliseconds(1)),
        absl::StrCat("must be below -election-timeout ", timings.election_timeout / std::chrono::milliseconds(1)));
  }
  if (!options.restore.empty() && !options.peers.empty()) {
    return FlagError("restore", options.restore,
                     "restore one node, and let the others join (docs/operations/backup.md#restore-a-cluster); on that "
                     "one node, use " +
                         OnlyOwnEntry(options));
  }
  const TlsFiles& tls = options.tls;
  if (auto status = CheckTls({tls.certificate, tls.key, tls.ca_certificates}); !status.ok()) return status;
  const TlsFiles& http = options.http_tls;
  if (auto status = CheckTls({http.certificate, http.key}); !status.ok()) return status;
  if (!http.ca_certificates.path.empty() && !http.configured()) {
    return FlagError(http.ca_certificates.flag, http.ca_certificates.path, "needs -http-tls-cert as well");
  }
  if (options.data_dir.empty()) options.data_dir = absl::StrCat("data/", options.id);
  options.has_own_http_address = options.http_peers.contains(options.id);
  Address own = options.http;
  const std::string grpc_host = options.own_grpc.value_or(options.grpc).host;
  if (IsWildcardHost(own.host)) own.host = IsWildcardHost(grpc_host) ? "localhost" : grpc_host;
  options.http_peers.emplace(options.id, own);
  for (const auto& [id, address] : options.peers) {
    if (options.http_peers.contains(id)) continue;
    options.warnings.push_back(absl::StrCat("flag -http-peers: no address for peer \"", id,
                                            "\": while it is leader, requests that need its address get status 503"));
  }
  WarnIfUnprotected(options);
  return absl::OkStatus();
}

// If `error` is about a flag from the environment or from a file, adds where that flag was set.
absl::Status LocateFlagError(const absl::Status& error, const std::vector<FlagValue>& flags) {
  const auto flag = std::find_if(flags.rbegin(), flags.rend(),
                                 [&](const FlagValue& one) { return error.GetPayload(kFlagPayload) == one.name; });
  return flag == flags.rend() ? error : WithOrigin(flag->origin, error);
}

}  // namespace

absl::StatusOr<Options> ParseOptions(const std::vector<std::string>& arguments, Options options,
                                     const FlagSources& sources) {
  const FlagTable known = FlagsOf(options);
  std::vector<FlagValue> command_line;
  for (size_t i = 0; i < arguments.size(); ++i) {
    if (!arguments[i].starts_with('-') || arguments[i] == "-" || arguments[i] == "--") {
      return absl::InvalidArgumentError(absl::StrCat("unexpected argument \"", WithoutSecrets(arguments[i]),
                                                     "\" (boolean flags need '=', as in -pre-vote=false)"));
    }
    auto flag = known.Read(arguments, i);
    if (!flag.ok()) return flag.status();
    if (flag->name == "help" || flag->name == "version") {
      options.action = flag->name == "version" ? Options::Action::kVersion : Options::Action::kHelp;
      return options;
    }
    if (flag->name == "new-token") {
      if (auto status = SetNewToken(arguments, i, options); !status.ok()) return status;
      return options;
    }
    command_line.push_back(*std::move(flag));
  }
  auto flags = CollectFlags(command_line, sources, known, options.warnings);
  if (!flags.ok()) return flags.status();
  options.flags = *std::move(flags);
  for (const FlagValue& flag : options.flags) {
    if (auto status = known.Set(flag); !status.ok()) return WithOrigin(flag.origin, status);
  }
  if (options.action != Options::Action::kServe) return options;
  if (auto status = ValidateOptions(options); !status.ok()) return LocateFlagError(status, options.flags);
  return options;
}

Address GrpcListenAddress(const Options& options) {
  if (!options.http_peers.contains(options.id)) return options.grpc;
  return ListenAddress(options.grpc, OwnGrpcAddress(options), OtherNodes(options));
}

Address HttpListenAddress(const Options& options) {
  if (!options.http_peers.contains(options.id)) return options.http;
  return ListenAddress(options.http, options.http_peers.at(options.id), OtherNodes(options));
}

absl::StatusOr<Options> OptionsOfNextStart(const Options& running) {
  std::vector<std::string> arguments;
  FlagSources sources;
  for (const auto& [name, value, origin] : running.flags) {
    if (origin.empty()) arguments.push_back(absl::StrCat("-", name, "=", value));
    if (origin == VariableOf(name)) sources.variables[origin] = value;
  }
  absl::StatusOr<Options> next = ParseOptions(arguments, {}, sources);
  if (!next.ok()) return next;
  if (next->id != running.id && next->data_dir == running.data_dir)
    return LocateFlagError(FlagError("id", next->id, "the data directory belongs to " + running.id), next->flags);
  if (auto status = CheckDiskFlags(*next); !status.ok()) return status;
  return next;
}

absl::Status CheckDiskFlags(const Options& options) {
  const auto files = NewPosixFileSystem();
  if (auto status = CheckDirectoryName(*files, options.data_dir); !status.ok()) return status;
  return CheckReserveFits(*files, options.data_dir, Mebibytes(options.reserve_mib), "flag -reserve-mib");
}

std::vector<std::string> DefaultAllowedHosts(const Options& options) {
  std::vector<std::string> names = {"localhost"};
  if (!options.http.host.empty()) names.push_back(options.http.host);
  for (const auto& [id, address] : options.http_peers) names.push_back(address.host);
  char machine[_POSIX_HOST_NAME_MAX + 1] = {};
  if (gethostname(machine, _POSIX_HOST_NAME_MAX) != 0 || machine[0] == '\0') return names;
  const std::string name = machine;
  names.push_back(name);
  names.push_back(name.substr(0, name.find('.')));
  names.push_back(names.back() + ".local");  // the machine's name in multicast DNS
  return names;
}

}  // namespace raftly
