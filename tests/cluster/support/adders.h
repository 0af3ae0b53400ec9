// Clients that increment counters while a test kills or replaces nodes. Afterwards their results are checked for
// linearizability and lost or duplicate writes.
//
//   Adders adders = StartAdders(cluster, 16);
//   ... kill nodes ...
//   EXPECT_EQ(StopAndCheck(adders, *ClientOf(cluster, 1)), "");
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "raftly/client.h"
#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {

inline constexpr char kEverybody[] = "everybody";

// Returns a client that knows all nodes of the cluster, including stopped ones. It sends its first request to
// `first_node`.
std::unique_ptr<client::Client> ClientOf(const TestCluster& cluster, int first_node, milliseconds deadline = kTimeout);

// A client that repeatedly adds 1 to its own counter and to the counter kEverybody, which all adders share. If the
// outcome of an add is unknown, it repeats the request with the same idempotency key until the outcome is known.
class Adder {
 public:
  // A completed increment of the counter that all adders share.
  struct Done {
    std::chrono::steady_clock::time_point invoked;
    std::chrono::steady_clock::time_point returned;
    int sum = 0;
  };

  Adder(const TestCluster& cluster, int number, milliseconds deadline);
  ~Adder() { Stop(); }
  Adder(const Adder&) = delete;
  Adder& operator=(const Adder&) = delete;

  void Stop();

  const std::string& own() const { return own_; }
  // Returns the number of completed iterations. Each one increments this client's counter and the shared counter.
  int added() const { return added_; }
  // Returns how many requests had to be repeated because their outcome was unknown.
  int unknown() const { return unknown_; }
  // Returns how many requests failed even after the client library had retried them.
  int failed() const { return failed_; }
  // Returns this client's completed increments of the shared counter. Call Stop first.
  const std::vector<Done>& done() const { return done_; }

 private:
  static constexpr int kAttemptsWithOwnDeadline = 3;  // later attempts at the same increment have the default deadline

  void Run();
  int Add(const std::string& key);

  const std::string own_;
  const std::unique_ptr<client::Client> client_;
  const std::unique_ptr<client::Client> fallback_client_;
  std::atomic<int> added_{0};
  std::atomic<int> unknown_{0};
  std::atomic<int> failed_{0};
  std::atomic<bool> stop_{false};
  std::vector<Done> done_;
  std::thread thread_;
};

using Adders = std::vector<std::unique_ptr<Adder>>;

Adders StartAdders(const TestCluster& cluster, int count);
// Waits until each client has completed `more` further increments.
bool AllAddMore(const Adders& adders, int more);
// Stops the clients, and checks for lost, duplicate and non-linearizable increments. Returns the first problem found,
// or "" if there is none.
std::string StopAndCheck(const Adders& adders, client::Client& client);

}  // namespace raftly::test
