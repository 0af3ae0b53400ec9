// The flags of raftly-server (docs/configuration.md).
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/net/address.h"
#include "base/net/tls_files.h"
#include "library/logging/log.h"
#include "raftly/advanced/config.h"
#include "raftly/options.h"
#include "raftly/types.h"
#include "server/api/access/roles.h"
#include "server/app/config/flag_sources.h"
#include "server/http/server_url.h"

namespace raftly {

// Returns the default of one of the library's sizes, in MiB.
inline int DefaultMib(uint64_t NodeOptions::*size) { return static_cast<int>(NodeOptions().*size >> 20); }

struct Options {
  enum class Action { kServe, kHelp, kVersion, kHealthCheck, kInspect, kRecover, kNewToken };

  Action action = Action::kServe;
  std::string health_check_url;
  std::string token_name;  // set if `action` is kNewToken
  AccessRoles token_roles;
  std::string directory;     // set if `action` is kInspect or kRecover
  bool new_cluster = false;  // if true, -recover makes the node the only member of a new cluster

  NodeId id;
  Address grpc;
  Address http;
  std::string data_dir;
  std::map<NodeId, Address> peers;       // gRPC addresses of the other nodes
  std::optional<Address> own_grpc;       // this node's entry in -peers; -recover leaves it in `peers`
  std::map<NodeId, Address> http_peers;  // HTTP addresses of this node and, where known, of others
  bool has_own_http_address = false;     // whether -http-peers contains this node's address
  std::optional<ServerUrl> join;         // -join: HTTP address of any node of the cluster to join
  InitialClusterState initial_cluster_state = InitialClusterState::kAuto;
  TlsFile join_token = {"join-token-file"};
  Timings timings = {NodeOptions().election_timeout, NodeOptions().heartbeat};
  bool pre_vote = true;
  int reserve_mib = DefaultMib(&NodeOptions::reserve_bytes);
  std::string restore;  // backup file to restore at startup; empty without -restore
  int snapshot_log_mib = DefaultMib(&NodeOptions::snapshot_log_bytes);  // 0: no automatic snapshots
  int keep_log_mib = DefaultMib(&NodeOptions::keep_log_bytes);
  int memory_limit_mib = 0;  // limit on the memory for stored data; 0: no limit
  int log_cache_mib = DefaultMib(&NodeOptions::log_cache_bytes);
  // Size of the cache of recent key changes. A watching client that reconnects gets the changes it missed from there.
  int watch_cache_mib = 32;
  int http_memory_mib = 512;  // limit on the memory for HTTP connections, their requests and their results
  uint64_t idempotency_keys = 100'000;
  uint64_t idempotency_minutes = 60;
  // Rate limit for sending a snapshot to a peer, in MiB/s. 0 means 24 MiB/s while clients are writing, and no limit at
  // other times.
  int snapshot_rate_mib = 0;
  uint64_t scrub_seconds = NodeOptions().scrub_interval / std::chrono::seconds(1);
  LogLevel log_level = LogLevel::kInfo;
  std::optional<LogFormat> log_format;  // nullopt: console at a terminal, and text elsewhere
  bool chaos = true;
  std::vector<std::string> allowed_hosts;  // host names to accept in addition to DefaultAllowedHosts
  // Idle HTTP connections are closed after this time. The default exceeds the 60 s of common load balancers, so that
  // the load balancer closes first. Otherwise it could send a request on a connection that we are just closing.
  Duration http_idle_timeout = std::chrono::seconds(120);
  // The files for TLS between nodes.
  TlsFiles tls = {.certificate = {"tls-cert"}, .key = {"tls-key"}, .ca_certificates = {"tls-ca"}};
  TlsFiles http_tls = {
      .certificate = {"http-tls-cert"}, .key = {"http-tls-key"}, .ca_certificates = {"http-client-ca"}};

  TlsFile tokens = {"tokens"};

  std::vector<FlagValue> flags;       // the flags of all sources, in the order in which they were applied
  std::vector<std::string> warnings;  // warnings about the flags, which the server logs at startup
};

// Parses the command line, the environment and the configuration file. `arguments` excludes the program's name, and
// `options` supplies the defaults.
// If a flag is invalid, returns InvalidArgument with a one-line message that names the flag and its value.
absl::StatusOr<Options> ParseOptions(const std::vector<std::string>& arguments, Options options = {},
                                     const FlagSources& sources = {});

// The address at which other nodes reach this one: its entry in -peers, or else -grpc-addr. If that has no host, as in
// ":7001", the host of this node's HTTP address is used. Requires: `options.action` is kServe.
inline Address OwnGrpcAddress(const Options& options) {
  Address own = options.own_grpc.value_or(options.grpc);
  if (IsWildcardHost(own.host)) own.host = options.http_peers.at(options.id).host;
  return own;
}

// Where the node listens: at -grpc-addr and -http-addr, but on loopback if these have no host and the cluster is local.
Address GrpcListenAddress(const Options& options);
Address HttpListenAddress(const Options& options);

constexpr uint64_t Mebibytes(int n) { return static_cast<uint64_t>(n) << 20; }

// Reads the configuration file again, with the command line and the environment from which `running` was parsed.
// Returns the options that a restart would get, or why it would refuse them.
absl::StatusOr<Options> OptionsOfNextStart(const Options& running);

// Checks the name of the data directory, and that the reserve fits on its disk.
absl::Status CheckDiskFlags(const Options& options);

// The host names that clients and peers use for this node by default, in the format of AllowedHosts.
std::vector<std::string> DefaultAllowedHosts(const Options& options);

std::string Usage();
std::string Version();

}  // namespace raftly
