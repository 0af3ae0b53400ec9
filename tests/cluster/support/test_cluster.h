// Runs a cluster of real raftly-server processes on this machine. Tests control it as an operator would: with flags,
// signals, files and HTTP.
//
//   TestCluster cluster(3);
//   cluster.StartAll();
//   ASSERT_TRUE(cluster.WaitForLeader());
//   EXPECT_EQ(cluster.Put(2, "hello", "world").status, 200);
//   cluster.Kill(*cluster.Leader());
//
// Nodes are numbered from 1: node 1 has the id "node1".
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/support/process.h"

namespace raftly::test {

using std::chrono::milliseconds;

// The default time limit for waiting: long enough for a loaded machine under a sanitizer. A passing test never waits
// that long.
inline constexpr milliseconds kTimeout{30'000};

// Polls until `condition` returns true. Returns false if that takes longer than `limit`.
bool Eventually(const std::function<bool()>& condition, milliseconds limit = kTimeout);

// An HTTP response. Status 0 means that the server did not respond.
struct Answer {
  int status = 0;
  std::string body;
  std::multimap<std::string, std::string> headers;  // header names are in lower case

  std::string Header(const std::string& lower_case_name) const;
  // Returns a field of the JSON body: a string without quotes, any other value as JSON, "" if the field is missing.
  std::string Field(const std::string& name) const;
};

// Credentials and TLS settings of a request.
struct Access {
  // Path of a file with CA certificates. If set, the request uses HTTPS, and the server's certificate must contain
  // `host`.
  std::string ca_certificates;
  std::string token;
  std::string certificate;  // path of the client certificate
  std::string key;          // path of the client's private key
  std::string host = "127.0.0.1";
};

// Sends a request on a new connection. `path` must already be percent-encoded.
Answer Ask(int port, const std::string& method, const std::string& path, const std::string& body = "",
           milliseconds timeout = milliseconds(20'000), const std::multimap<std::string, std::string>& headers = {},
           const Access& access = {});

std::string PercentEncode(std::string_view key);
std::string PutBody(std::string_view value);

// Returns `count` unused TCP ports of 127.0.0.1. They are below the range that Linux uses for outgoing connections.
std::vector<int> FreePorts(size_t count);
// Returns "127.0.0.1:<port>".
std::string Local(int port);

std::string ServerBinary();
std::string ClientBinary();

class TestCluster {
 public:
  // `flags` are passed to every node, in addition to its id, addresses and data directory.
  explicit TestCluster(int nodes, std::vector<std::string> flags = {"-election-timeout", "400", "-heartbeat", "80"});

  // Sets the credentials for all requests that this class sends.
  void SetAccess(Access access) { access_ = std::move(access); }
  const Access& access() const { return access_; }

  int nodes() const { return nodes_; }
  int http_port(int node) const { return ports_[static_cast<size_t>(node)]; }
  int grpc_port(int node) const { return ports_[nodes_ + node]; }
  std::string Name(int node) const { return "node" + std::to_string(node); }
  std::string DataDirectory(int node) const;
  std::string Wal(int node) const { return DataDirectory(node) + "/raft.wal"; }
  // Sets another data directory for a node. Call it before Start.
  void SetDataDirectory(int node, const std::string& directory) { data_[node] = directory; }

  // Returns the command line that Start uses, beginning with the binary. The flags in `more` override the usual ones.
  std::vector<std::string> Arguments(int node, const std::vector<std::string>& more = {}) const;

  // Starts a node. Call this and the other methods that start nodes only from the test's main thread: a server dies
  // with the thread that started it.
  void Start(int node, const std::vector<std::string>& more = {});
  void StartAll();
  // Starts a node without the flag -peers. With an empty data directory, the node forms a new cluster. Otherwise it
  // rejoins the cluster that is recorded in the directory.
  void StartAlone(int node);
  // Starts `node` with the flag -join. The second argument is the existing member that receives the join request.
  void StartToJoin(int node, int through, std::vector<std::string> more = {});
  void Kill(int node);  // sends SIGKILL and waits for the exit
  std::optional<int> Terminate(int node, milliseconds limit = kTimeout);
  void Signal(int node, int signal) { processes_.at(node)->Signal(signal); }
  Process& process(int node) { return *processes_.at(node); }
  // Returns everything that the node has printed to standard error, including earlier runs.
  std::string ErrorOutput(int node) const;

  // This method and the following ones may be called from any thread.
  Answer Put(int node, std::string_view key, std::string_view value) const;
  Answer Get(int node, std::string_view key) const;
  Answer GetStale(int node, std::string_view key) const;
  Answer Delete(int node, std::string_view key) const;
  Answer Status(int node) const;
  Answer Ask(int node, const std::string& method, const std::string& path, const std::string& body = "") const;

  // Returns the node that reports itself as leader; if there are several, the one with the highest term.
  std::optional<int> Leader() const;
  // Waits until every running node knows the current leader, including nodes that have just been started.
  bool WaitForLeader() const;
  // Each data directory has a unique id. Waits until the leader's member list records this id for every member.
  bool WaitForMembers() const;
  // Returns the node's id and addresses as a request body for /api/cluster/members.
  std::string MemberJson(int node) const;
  // Readmits `node` to the cluster after it was restarted with a new data directory or address. Sends the request to
  // the member `asked`, and retries until it is accepted.
  bool Replace(int asked, int node) const;
  // Waits until the logs of all nodes end at the same index, and every node has committed and applied its whole log.
  bool WaitForAgreement() const;

 private:
  // Returns the command line that starts `node`, without the flags that list its peers.
  std::vector<std::string> OwnArguments(int node, const std::vector<std::string>& more) const;
  void Run(int node, const std::vector<std::string>& arguments);

  int nodes_;
  std::vector<std::string> flags_;
  TemporaryDirectory directory_;
  // The HTTP port of node n is at index n, so index 0 is unused. The gRPC ports follow the HTTP ports.
  std::vector<int> ports_;
  Access access_;
  std::map<int, std::string> data_;
  std::map<int, std::unique_ptr<Process>> processes_;
  mutable std::set<int> starting_;  // nodes that have not responded since they were started
};

}  // namespace raftly::test
