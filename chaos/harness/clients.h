// The clients of a test cluster. They send reads and writes and record every request and response; the checks in
// guarantees.h use these records.
//
//   Clients clients(harness);
//   const size_t put = clients.Put(leader, "x", "1", 5s);
//   harness.RunUntil([&] { return clients.answered(put); }, 5s);
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "chaos/harness/cluster_harness.h"
#include "chaos/kv/guarantees.h"
#include "chaos/kv/history.h"

namespace raftly {

// Sends requests to a test cluster and records the responses. Not thread-safe: call it from the same thread as the
// harness. Never write the same value to a key twice, because the checks identify a write by its key and value.
// Only a write that was refused may be repeated.
class Clients {
 public:
  explicit Clients(ClusterHarness& harness)
      : harness_(harness), invocations_(std::make_shared<std::vector<Invocation>>()) {}

  // Put and Get send a request without waiting for the response. They return an id that answered(), status() and
  // operation() accept. Ids count up from 0.
  size_t Put(int node, const std::string& key, const std::string& value, Duration timeout);
  size_t Get(int node, const std::string& key, Duration timeout);

  bool answered(size_t operation) const { return At(operation).answered; }
  bool succeeded(size_t operation) const { return answered(operation) && status(operation).ok(); }
  // Returns the status of the response. Requires answered(operation).
  const absl::Status& status(size_t operation) const { return At(operation).status; }
  const Operation& operation(size_t operation) const { return At(operation).operation; }

  // All operations so far, as input for the linearizability checker. Unanswered operations have an unknown outcome.
  History history() const;
  std::vector<AcknowledgedWrite> acknowledged() const;
  // All keys that were written, in the order of their first write.
  std::vector<std::string> keys() const;

 private:
  struct Invocation {
    Operation operation;
    NodeId node;
    bool answered = false;
    absl::Status status;
    LogPosition at;
  };

  const Invocation& At(size_t operation) const { return (*invocations_)[operation]; }
  size_t AddInvocation(int node, Operation::Kind kind, const std::string& key, std::optional<std::string> value);
  static void RecordResponse(Invocation& invocation, Time now, const absl::Status& status);

  ClusterHarness& harness_;
  // Shared with the pending callbacks, because the harness may run them after this object was destroyed.
  const std::shared_ptr<std::vector<Invocation>> invocations_;
};

}  // namespace raftly
