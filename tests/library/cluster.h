// A fixture that runs several raftly::Node objects in this process, with real threads, files and gRPC on loopback.
//
//   StartCluster({"a", "b", "c"});
//   Write("x");
//   EXPECT_EQ(Text("b"), "x;");
#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "gtest/gtest.h"
#include "raftly/node.h"
#include "tests/cluster/support/test_cluster.h"
#include "tests/library/journal.h"
#include "tests/support/process.h"

namespace raftly::test {

using namespace std::chrono_literals;
using Code = absl::StatusCode;
using Fault = Probe::Fault;
using Files = std::map<std::string, std::string>;  // contents by relative path

::testing::AssertionResult Fails(const absl::Status& status, Code code, const std::string& text = "");
template <class T>
::testing::AssertionResult Fails(const absl::StatusOr<T>& result, Code code, const std::string& text = "") {
  return Fails(result.status(), code, text);
}
// Returns the result, or the text of the error.
std::string Show(const absl::StatusOr<std::string>& result);

Files ReadTree(const std::string& directory);
// Replaces the directory by one with these files.
void WriteTree(const std::string& directory, const Files& files);

// Receives the result of a request with a callback.
template <class Result>
class Outcome {
 public:
  Node::Callback<Result> callback() {
    return [promise = promise_](Result result) { promise->set_value(std::move(result)); };
  }
  Result Wait() {
    return future_.wait_for(kTimeout) == std::future_status::ready ? future_.get() : absl::UnknownError("no callback");
  }

 private:
  std::shared_ptr<std::promise<Result>> promise_ = std::make_shared<std::promise<Result>>();
  std::future<Result> future_ = promise_->get_future();
};

// The helpers throw if the cluster does not do its part in time, which ends the test with a failure.
class Cluster : public ::testing::Test {
 protected:
  void TearDown() override;

  // ---- Nodes
  // Returns the options for the next start of a node. At the first call, they are made from `defaults_`.
  NodeOptions& options(const NodeId& id);
  const std::string& address(const NodeId& id) { return member(id).address; }
  Probe& probe(const NodeId& id) { return member(id).probe; }
  Node& node(const NodeId& id) { return *member(id).node; }
  AnyJournal& journal(const NodeId& id) { return *member(id).journal; }
  // Returns all lines that the node has logged.
  std::string Log(const NodeId& id);

  void SetMembers(const std::vector<NodeId>& ids);
  // Starts the initial members, and waits until all are voters and know the cluster's id.
  void StartCluster(const std::vector<NodeId>& ids);
  // Starts the node with a new state machine.
  absl::Status TryStart(const NodeId& id);
  void Start(const NodeId& id);
  // Starts the node with an empty directory and NodeOptions::join.
  void Join(const NodeId& id, const NodeId& through);
  void Stop(const NodeId& id) { member(id).node.reset(); }
  void StopAll();

  // ---- Requests
  NodeId Leader();
  NodeId Follower();
  // Repeats `request` on the current leader until it succeeds.
  void OnLeader(const std::function<absl::Status(Node&)>& request);
  std::string NewId(const NodeId& id) { return node(id).NewRequestId(kTimeout).value(); }
  // Repeats the proposal while leaders change, and returns its result or the text of its error.
  std::string Retry(const NodeId& id, const std::string& command, const std::string& request_id);
  // Executes the command exactly once, and adds it to `written_`.
  void Write(const std::string& command);
  // Writes until the node has deleted all the entries that its log holds now.
  void WriteUntilCompacted(const NodeId& id);
  // Returns the node's journal by a linearizable read, or the text of the error.
  std::string Text(const NodeId& id);
  void WaitUntilVoter(const NodeId& id);
  // Waits until the node has stopped itself, and returns the cause.
  absl::Status WaitForError(const NodeId& id);

  std::string Path(const std::string& name) const { return directory_.path() + "/" + name; }

  Kind kind_ = Kind::kMemory;
  NodeOptions defaults_{.application = "journal",
                        .election_timeout = 300ms,
                        .snapshot_log_bytes = 256 << 10,
                        .keep_log_bytes = 0,
                        .reserve_bytes = 64 << 10,
                        .log_level = LogLevel::kInfo};
  std::string written_;  // what every journal must contain

 private:
  struct Member {
    std::string address;
    std::optional<NodeOptions> options;
    std::mutex log_mutex;
    std::string log;
    Probe probe;
    std::unique_ptr<AnyJournal> journal;
    std::unique_ptr<Node> node;
  };

  Member& member(const NodeId& id);

  TemporaryDirectory directory_;
  std::vector<int> ports_ = FreePorts(5);
  std::map<NodeId, Member> members_;
};

// Runs a test with each kind of state machine.
class ClusterOfKind : public Cluster, public ::testing::WithParamInterface<Kind> {
 protected:
  ClusterOfKind() { kind_ = GetParam(); }
};
std::string KindName(const ::testing::TestParamInfo<Kind>& info);

}  // namespace raftly::test
