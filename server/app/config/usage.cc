// The texts that raftly-server prints for -help and -version.
#include <string>

#include "server/app/config/options.h"

namespace raftly {

std::string Version() { return "raftly " RAFTLY_VERSION; }

constexpr char kUsage[] = R"(example: raftly-server
         raftly-server -id node1 -grpc-addr :7001 -http-addr :8001 \
           -peers node2=:7002,node3=:7003 \
           -http-peers node1=:8001,node2=:8002,node3=:8003

usage: raftly-server [flags]

Without flags, runs a single node that only this machine can reach, with its
dashboard at http://localhost:8001/. A node with -peers, -http-peers or -join
also needs -id, -grpc-addr and -http-addr.

This node:
  -id ID                  node id (default solo)
  -grpc-addr ADDR         listen address for Raft peers, host:port or :port
                          (default 127.0.0.1:7001)
  -http-addr ADDR         listen address for clients (default 127.0.0.1:8001)
  -data-dir DIR           write-ahead log directory (default data/ID)
  -config FILE            read flags from FILE, one "name = value" per line
  -log-level LEVEL        debug (with an access log), info, warn or error
                          (default info)
  -log-format FORMAT      console (human-readable; obeys NO_COLOR), text or json
                          (default console on a terminal, otherwise text)

The cluster:
  -peers ID=ADDR,...      gRPC addresses the nodes use to reach each other. If
                          this node is not listed, -grpc-addr is used. Ignored
                          once the log contains the members (default none: a
                          one-node cluster)
  -http-peers ID=ADDR,...
                          HTTP addresses of all nodes, including this one
                          (default this one only)
  -join URL               join an existing cluster; URL is the HTTP address of
                          one of its nodes. -peers may name only this node
  -join-token-file FILE   file containing the token for -join, which needs the
                          operate role
  -restore FILE           start a new one-node cluster from a backup, or from
                          a data directory of format 0; does nothing if it was
                          already restored
  -initial-cluster-state S
                          what a node without data assumes. auto: it first
                          makes sure that no cluster exists; new: this is a
                          first start, so it waits for no silent peer;
                          existing: it refuses to start without -join
                          (default auto)

Elections:
  -election-timeout MS    election timeout in milliseconds (default 150)
  -heartbeat MS           heartbeat interval in milliseconds, below the election
                          timeout (default 50)
  -pre-vote[=false]       hold a pre-vote before an election (default true)

Clients:
  -http-idle-timeout MS   close HTTP connections that are idle this long
                          (default 120000)
  -idempotency-keys N     number of responses kept for writes with an
                          Idempotency-Key; those from the last 60 s are always
                          kept; the leader's value applies (default 100000)
  -idempotency-minutes N  how long these responses are kept; the leader's value
                          applies (default 60)
  -watch-cache-mib MIB    size of the in-memory cache of recent changes, for
                          watchers that reconnect (default 32)

Security:
  -tls-cert FILE          enables mutual TLS between nodes: this node's
                          certificate, with the URI raftly:ID (PEM; reloaded
                          when it changes and on SIGHUP)
  -tls-key FILE           private key for -tls-cert
  -tls-ca FILE            CA certificates for verifying nodes
  -http-tls-cert FILE     enables HTTPS for clients: this server's certificate,
                          reloaded like -tls-cert (default HTTP)
  -http-tls-key FILE      private key for -http-tls-cert
  -http-client-ca FILE    CA certificates for verifying clients; client
                          certificates remain optional
  -tokens FILE            client tokens and their roles: a JSON list of {"name",
                          "sha256", "role", "prefixes"}, reloaded like -tls-cert
                          (default: every client has full access)
  -allowed-hosts NAME,...
                          additional host names that requests may use, for
                          example behind a proxy: name, name:port, .domain or *
                          (always allowed: IP addresses, localhost, this
                          machine's name, and the hosts in -http-addr
                          and -http-peers)
  -chaos[=false]          allow fault injection over HTTP; otherwise such
                          requests get status 403 (default true)

Disk and memory:
  -memory-limit-mib MIB   memory limit for stored data; above it, writes get
                          status 507 but deletes work; 0: no limit (default an
                          eighth of the memory; below 1 GiB, the default logs
                          and caches shrink too)
  -log-cache-mib MIB      size of the in-memory log cache; older entries are
                          read from disk when a lagging follower needs them
                          (default 64)
  -reserve-mib MIB        disk space reserved for deletes, so that they still
                          work when the disk is full (default 16)
  -snapshot-log-mib MIB   log size since the last snapshot that triggers the
                          next one; 0 disables automatic snapshots (default 64)
  -keep-log-mib MIB       log kept before a snapshot for followers that lag
                          slightly (default 16)
  -snapshot-rate-mib MIB  snapshot send rate per peer, in MiB/s; 0: 24 while
                          clients are writing, otherwise unlimited (default 0)
  -scrub-seconds N        pause between corruption checks of the state, log and
                          snapshots (default 600)

Tools (these do not start a node):
  -health-check URL       check a running server: exit 0 if URL returns status
                          200, otherwise 1 (for https, -tls-ca FILE adds CAs to
                          trust)
  -new-token NAME ROLE    print a new token and the line to add to the -tokens
                          file; ROLE is read, write, operate or chaos, or a
                          comma-separated list of these
  -inspect DIR            print what a data directory contains and what is wrong
                          with it; changes nothing
  -recover DIR            rebuild a data directory's identity file from its log;
                          asks for confirmation
  -recover DIR -peers ...
                          give a stopped node the new addresses in -peers
                          and -http-peers after the cluster has moved
  -recover DIR -new-cluster
                          make a stopped node the only member of a new cluster,
                          after permanently losing the majority
  -h                      print this help
  -version                print the version

Flags take one dash or two, "-name value" or "-name=value"; booleans take '='
only. An empty host means localhost in a peer address. In a listen address it
means all interfaces, unless the other nodes in -peers or -join are all on
localhost. Environment variables also set flags: for -data-dir, use
RAFTLY_DATA_DIR. The command line overrides the environment, which overrides
the -config file.

exit status
  0   stopped by a signal, or a command such as -inspect succeeded
  1   needs an operator, for example because of bad flags or damaged data
  75  possibly temporary, so restart the server: for example, the address does
      not exist yet, or the port or data directory is still in use
)";

std::string Usage() { return kUsage; }

}  // namespace raftly
