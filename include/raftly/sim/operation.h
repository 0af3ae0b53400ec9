// The requests that simulated clients send, and their outcomes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raftly/time.h"
#include "raftly/types.h"

namespace raftly::sim {

struct Request {
  // A write goes through the log to RawStateMachine::Apply. The command must not be empty.
  static Request Write(std::string command) { return {.command = std::move(command)}; }
  // A read goes to Application::Read, after RaftNode::Read has succeeded.
  static Request Read(std::string query) { return {.command = std::move(query), .is_read = true}; }

  std::string command;
  bool is_read = false;
  // If true, the client repeats the request when no response arrives. A write then gets a request id. A
  // RawStateMachine must recognize the repetition itself, for example by Client::operation.
  bool retry = false;
};

// One request of one client, including all its attempts.
struct Operation {
  enum class Outcome {
    kOk,       // The client received a response.
    kFailed,   // The request certainly had no effect.
    kUnknown,  // The client cannot tell whether the request took effect, or will take effect later.
  };

  uint64_t number = 0;  // The operations of a run are numbered from 1.
  int client = 0;
  Request request = {};
  Outcome outcome = Outcome::kUnknown;
  std::string response = {};  // the result of RawStateMachine::Apply or Application::Read
  Time invoked = {};
  Time returned = {};
  // The log index of a write, if the simulator knows it. Index 0 means that the write was never committed. For a
  // repeated write, this is the index of the attempt that got the response.
  std::optional<Index> index = {};
  // For a write of unknown outcome: the committed entries that may be its attempts, in ascending order.
  std::vector<Index> attempts = {};
};

using History = std::vector<Operation>;

}  // namespace raftly::sim
