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
  -data-dir DIR           directory of the write-ahead log (default data/ID)
  -config FILE            read flags from FILE, one "name = value" per line
  -log-level LEVEL        debug (with an access log), info, warn or error
                          (default info)
  -log-format FORMAT      console (for people; obeys NO_COLOR), text or json
                          (default console at a terminal, otherwise text)

The cluster:
  -peers ID=ADDR,...      gRPC addresses at which the nodes reach each other.
                          Without an entry for this node, -grpc-addr is used.
                          Ignored once the log contains the members (default
                          none: a one-node cluster)
  -http-peers ID=ADDR,...
                          HTTP addresses of all nodes, including this one
                          (default this one only)
  -join URL               join an existing cluster; URL is the HTTP address of
                          one of its nodes. -peers may name only this node
  -join-token-file FILE   file with the token for -join; it needs the role
                          operate
  -restore FILE           start a new cluster of one node from a backup; does
                          nothing if it was restored already
  -initial-cluster-state S
                          new: a node without data may create a cluster;
                          existing: it refuses to start, unless it has -join.
                          Use existing after the first start (default new)

Elections:
  -election-timeout MS    election timeout in milliseconds (default 150)
  -heartbeat MS           heartbeat interval in milliseconds, below the election
                          timeout (default 50)
  -pre-vote[=false]       hold a pre-vote before an election (default true)

Clients:
  -http-idle-timeout MS   time after which an idle HTTP connection is closed
                          (default 120000)
  -idempotency-keys N     number of responses kept for writes with an
                          Idempotency-Key; those of the last 60 s are always
                          kept; the leader's value applies (default 100000)
  -idempotency-minutes N  how long these responses are kept; the leader's value
                          applies (default 60)
  -watch-cache-mib MIB    size of the in-memory cache of recent changes, for
                          watchers that reconnect (default 32)

Security:
  -tls-cert FILE          enables mutual TLS between nodes: this node's
                          certificate, which names it by the URI raftly:ID (PEM;
                          reloaded when it changes, and on SIGHUP)
  -tls-key FILE           private key of -tls-cert
  -tls-ca FILE            certificate authorities of the nodes
  -http-tls-cert FILE     enables HTTPS for clients: this server's certificate,
                          reloaded like -tls-cert (default HTTP)
  -http-tls-key FILE      private key of -http-tls-cert
  -http-client-ca FILE    certificate authorities of clients; client
                          certificates remain optional
  -tokens FILE            tokens of clients and their roles: a JSON list of
                          {"name", "sha256", "role", "prefixes"}, reloaded like
                          -tls-cert (default: every client may do everything)
  -allowed-hosts NAME,...
                          additional host names that requests may use, for
                          example behind a proxy: name, name:port, .domain or *
                          (always allowed: IP addresses, localhost, this
                          machine's name, and the hosts of -http-addr and
                          -http-peers)
  -chaos[=false]          allow fault injection over HTTP; otherwise such
                          requests get status 403 (default true)

Disk and memory:
  -memory-limit-mib MIB   memory for stored data; beyond it, writes get status
                          507 but deletes work; 0: no limit (default an eighth
                          of the memory; below 1 GiB, the default logs and
                          caches shrink too)
  -log-cache-mib MIB      size of the in-memory log cache; older entries are
                          read from disk when a lagging follower needs them
                          (default 64)
  -reserve-mib MIB        disk space reserved for deletes, so that they still
                          work when the disk is full (default 16)
  -snapshot-log-mib MIB   log size since the last snapshot that triggers the
                          next one; 0 disables automatic snapshots (default 64)
  -keep-log-mib MIB       log kept before a snapshot for followers that lag
                          slightly (default 16)
  -snapshot-rate-mib MIB  limit for sending a snapshot, per second and peer; 0:
                          24 while clients write, otherwise unlimited (default
                          0)
  -scrub-seconds N        pause between two checks of the state, log and
                          snapshots for corruption (default 600)

Tools, which start no node:
  -health-check URL       check a running server: exit 0 if URL returns status
                          200, otherwise 1 (for https, -tls-ca FILE names
                          additional authorities to trust)
  -new-token NAME ROLE    print a new token and the line to add to the file of
                          -tokens; ROLE is read, write, operate or chaos, or
                          several of them separated by commas
  -inspect DIR            print what a data directory contains and what is wrong
                          with it; changes nothing
  -recover DIR            rebuild the identity file of a data directory from its
                          log, after a confirmation
  -recover DIR -peers ...
                          give a stopped node the new addresses in -peers and
                          -http-peers, after the cluster has moved
  -recover DIR -new-cluster
                          make a stopped node the only member of a new cluster,
                          after the majority was lost for good
  -h                      print this help
  -version                print the version

Flags take one dash or two, "-name value" or "-name=value"; booleans take '='
only. An empty host means all interfaces in a listen address, and localhost in
the address of a peer. Environment variables set flags too: RAFTLY_DATA_DIR sets
-data-dir. The command line overrides the environment, which overrides the file
of -config.

exit status
  0   stopped by a signal, or a command such as -inspect has succeeded
  1   needs an operator, for example because of wrong flags or damaged data
  75  may pass, so start the server again: for example, the address does not
      exist yet, or the port or the data directory is still in use
)";

std::string Usage() { return kUsage; }

}  // namespace raftly
