#include "library/host.h"

#include <algorithm>
#include <future>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/net/listener.h"
#include "library/randomness.h"
#include "raft/env/posix_files.h"
#include "raft/node/graceful_stop.h"
#include "raft/storage/member_addresses.h"
#include "raft/storage/node_id.h"

namespace raftly {
namespace {

absl::Status WrongOption(const char* name, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat("option ", name, ": ", why));
}

absl::Status CheckMembers(const NodeOptions& options) {
  if (!options.members.contains(options.id))
    return WrongOption("members", absl::StrCat("it must contain this node, \"", options.id, "\""));
  if (options.join && options.members.size() < 2)
    return WrongOption("members", "a node that joins needs the address of a running member");
  for (const auto& [id, address] : options.members) {
    if (const absl::Status status = CheckNodeId(id); !status.ok())
      return WrongOption("members", absl::StrCat("\"", id, "\": ", status.message()));
  }
  const absl::StatusOr<Address> own = ParseAddress(options.members.at(options.id));
  if (options.transport == nullptr && own.ok() && !own->host.empty() && IsWildcardHost(own->host))
    return WrongOption("members", ToString(*own) + " is a wildcard address, which belongs in listen_address");
  const absl::Status usable = CheckFirstMembers(MembersOf(options), AddressFormOf(options));
  return usable.ok() ? usable : WrongOption("members", std::string(usable.message()));
}

std::map<NodeId, std::string> PeersOf(const NodeOptions& options) {
  std::map<NodeId, std::string> peers = options.members;
  peers.erase(options.id);
  return peers;
}

}  // namespace

std::map<NodeId, Member> MembersOf(const NodeOptions& options) {
  std::map<NodeId, Member> members;
  for (const auto& [id, address] : options.members) members[id].peer_address = address;
  return members;
}

std::string ListenAddressOf(const NodeOptions& options) {
  const std::string& own = options.members.at(options.id);
  std::vector<Address> others;
  for (const auto& [id, address] : PeersOf(options)) others.push_back(SplitAddress(address));
  const Address given = SplitAddress(options.listen_address.empty() ? own : options.listen_address);
  return ToString(ListenAddress(given, SplitAddress(own), others));
}

void LogListening(const Logger& log, const char* callers, const Address& wanted, const std::vector<Address>& bound) {
  for (const Address& address : bound) log.Debug("listening", {{"for", callers}, {"address", ToString(address)}});
  if (IsLoopback(wanted.host) || !std::all_of(bound.begin(), bound.end(), StaysOnThisMachine)) return;
  log.Warn("the name leads to loopback, so other machines cannot connect: listen on :PORT, or correct /etc/hosts",
           {{"for", callers}, {"name", wanted.host}, {"address", ToString(bound.front())}});
}

absl::Status CheckOptions(const NodeOptions& options) {
  if (absl::Status id = CheckNodeId(options.id); !id.ok()) return WrongOption("id", std::string(id.message()));
  if (options.directory.empty()) return WrongOption("directory", "it is empty");
  if (!CheckNodeId(options.application).ok())
    return WrongOption("application", "it must be a short name without spaces, such as \"counter\"");
  if (absl::Status status = CheckMembers(options); !status.ok()) return status;
  if (const absl::Status listen = ParseAddress(options.listen_address).status();
      !options.listen_address.empty() && !listen.ok())
    return WrongOption("listen_address", std::string(listen.message()));
  const TlsOptions& tls = options.tls;
  if (tls.certificate.empty() != tls.key.empty() || tls.key.empty() != tls.ca_certificates.empty())
    return WrongOption("tls", "it needs all three files: certificate, key and ca_certificates");
  if (!tls.key.empty() && options.transport != nullptr) return WrongOption("tls", "it has no effect on your transport");
  if (options.heartbeat <= Duration(0) || options.heartbeat >= options.election_timeout)
    return WrongOption("heartbeat", "it must be positive, and shorter than election_timeout");
  if (options.election_timeout > std::chrono::hours(1)) return WrongOption("election_timeout", "the limit is one hour");
  if (options.tick_interval <= Duration(0) || options.tick_interval > std::chrono::hours(24))
    return WrongOption("tick_interval", "it must be positive, and at most one day");
  if (options.scrub_interval < Duration(0)) return WrongOption("scrub_interval", "it is negative");
  if (options.remembered_requests == 0) return WrongOption("remembered_requests", "it must be at least 1");
  return absl::OkStatus();
}

NodeConfig MakeNodeConfig(const NodeOptions& options) {
  NodeConfig config;
  config.application = options.application;
  config.data_dir = options.directory;
  config.core.self = options.id;
  config.fresh_ids = {.incarnation = NewUniqueId(), .cluster_id = NewUniqueId()};
  config.core.joins = options.join;
  if (!options.join) {
    for (const auto& [id, address] : PeersOf(options)) config.core.peers.push_back(id);
    config.first_members = MembersOf(options);
  }
  config.core.timings = {.election_timeout = options.election_timeout, .heartbeat = options.heartbeat};
  config.address_form = AddressFormOf(options);
  config.initial_cluster_state = options.initial_cluster_state;
  config.accepts_joins = options.accept_joins;
  config.version = RAFTLY_VERSION;
  config.core.limits.bytes_in_memory = options.log_cache_bytes;
  // Some disk space is set aside for recovering from a full disk. The log gets three quarters, to store the commands
  // that delete data. The rest is for the snapshot that the node takes afterwards.
  config.snapshots.reserve_bytes = options.reserve_bytes / 4;
  config.wal.delete_reserve_bytes = options.reserve_bytes - config.snapshots.reserve_bytes;
  config.snapshots.log_bytes = options.snapshot_log_bytes;
  config.snapshots.keep_bytes = options.keep_log_bytes;
  config.scrub_interval = options.scrub_interval;
  // Keep log files small, so that compaction frees disk space promptly: it can delete only whole files.
  if (options.snapshot_log_bytes > 0)
    config.wal.segment_bytes = std::clamp(options.snapshot_log_bytes / 4, uint64_t{1} << 20, config.wal.segment_bytes);
  return config;
}

void PrepareToStop(RaftNode& node, EventLoop& loop, const Logger& log) {
  std::promise<absl::Status> promise;
  std::future<absl::Status> result = promise.get_future();
  PrepareToStop(node, loop,
                [promise = std::move(promise)](absl::Status status) mutable { promise.set_value(std::move(status)); });
  if (const absl::Status transfer = result.get(); !transfer.ok()) {
    log.Warn("leadership transfer before the shutdown failed: the cluster has to elect a leader",
             {{"reason", std::string(transfer.message())}});
  }
}

NodeHost::NodeHost(const NodeOptions& options, const Logger& log, std::shared_ptr<PeerCredentials> credentials,
                   OnPeerIdentityMismatch on_identity_mismatch)
    : seed_(RandomSeed()), files_(NewPosixFileSystem()), transport_(options.transport) {
  if (transport_ != nullptr) {
    transport_->SetPeers(PeersOf(options));
    return;
  }
  GrpcTransportConfig config{
      .listen_address = options.listen_address, .peers = PeersOf(options), .credentials = std::move(credentials)};
  // A connection with TLS takes four round trips. An election timeout is meant to last ten.
  config.connect_timeout = std::clamp(std::chrono::ceil<std::chrono::milliseconds>(options.election_timeout),
                                      config.connect_timeout, config.acceptor.timeout);
  config.acceptor.on_listening = [&log](const Address& wanted, const std::vector<Address>& bound) {
    LogListening(log, "peers", wanted, bound);
  };
  config.acceptor.on_error_changed = [&log](const std::string& error) {
    if (error.empty()) return log.Error("peers can connect to this node again");
    log.Error("peers cannot connect to this node", {{"reason", error}});
  };
  config.on_identity_mismatch = [this, report = std::move(on_identity_mismatch)](const NodeId& node,
                                                                                 const std::string& why) {
    threads_.loop.Post([report, node, why] { report(node, why); });
  };
  config.on_corrupt_message = [this, &log](const std::string& address) {
    ++corrupt_messages_;
    if (const auto suppressed_count = corrupt_message_lines_.Allow(SplitAddress(address).host, threads_.loop.Now())) {
      log.Warn("corrupt message dropped: its checksum is wrong; check the network between the nodes",
               WithSuppressedCount({{"from", address}}, *suppressed_count));
    }
  };
  transport_ = std::make_shared<GrpcTransport>(std::move(config));
}

}  // namespace raftly
