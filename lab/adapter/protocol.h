// The lab's side of the protocol with an adapter: a process that hosts all nodes of another Raft library.
// docs/other-libraries.md defines the protocol.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "lab/adapter/child_process.h"
#include "raftly/types.h"

namespace raftly::foreign {

inline constexpr uint64_t kMaxEventsPerRun = 200'000;  // Each reply counts as an event too.
inline constexpr uint64_t kMaxReportedIndex = 10'000;

// The lab's commands are positive integers. kNoCommand stands for the library's own entries.
using CommandId = uint64_t;
inline constexpr CommandId kNoCommand = 0;

// The adapter's first line.
struct Greeting {
  bool connections = false;  // messages keep their order, and are lost only when a link breaks
  Duration election{};
  bool one_run = false;
  bool can_restart = false;
  bool can_snapshot = false;
  bool can_duplicate = false;
  bool reports_vote = false;
  bool reports_commit = false;
  bool reports_log = false;
};

struct ReportedEntry {
  uint64_t term = 0;
  CommandId command = kNoCommand;

  bool operator==(const ReportedEntry&) const = default;
};

// The events of one reply, by type. Nodes are positions in the list of all nodes.
struct Reports {
  struct Send {
    uint64_t id;
    size_t from;
    size_t to;
    std::string text;
  };
  struct State {
    size_t node;
    uint64_t term;
    Role role;
    NodeId vote;
    uint64_t commit;
  };
  struct Log {
    size_t node;
    uint64_t from;
    std::vector<ReportedEntry> entries;
  };
  // The events "apply" and "restore" share a list, because their order matters.
  struct Apply {
    size_t node;
    uint64_t index;
    CommandId command = kNoCommand;
    std::optional<std::vector<CommandId>> snapshot = {};
  };
  struct Abort {
    size_t node;
    std::string text;
  };

  Duration now{};
  std::vector<Send> sends;
  std::vector<State> states;
  std::vector<Log> logs;
  std::vector<Apply> applies;
  std::vector<Abort> aborts;
};

// The state of the run when the lab sends a request. The reply must agree with it.
struct ReplyLimits {
  const std::vector<NodeId>& nodes;
  const std::vector<bool>& running;
  Duration earliest;
  Duration latest;
};

// The first error is final: all later calls except Restart() do nothing.
class AdapterClient {
 public:
  // Starts `command`, and reads its greeting. `timeout` limits the real time for the greeting, and for each run.
  AdapterClient(std::vector<std::string> command, Duration timeout);

  const Greeting& greeting() const { return greeting_; }
  // Must precede the request "begin". Starts a new process if the adapter needs one for each run.
  void PrepareRun();
  // Sends one request. Returns nullopt after an error.
  std::optional<Reports> Ask(std::string request, const ReplyLimits& limits);
  uint64_t events_of_run() const { return events_; }
  // Returns the end of what the adapter has written to standard error in the latest run.
  std::string ErrorOutputOfRun() { return process_ ? process_->LastErrorOutput() : ""; }
  // Returns the real time for which the adapter's processes have run so far.
  Duration TimeUsed() const { return time_of_earlier_processes_ + (process_ ? process_->Age() : Duration()); }
  // Forgets any error, and replaces the process with a new one.
  void Restart();

  // Records an error. `what` continues the sentence "the adapter ...".
  void Fail(const std::string& what);
  bool ok() const { return error_.empty(); }
  // Describes the error for a terminal, with the last request, the last reply and the end of standard error.
  const std::string& error() const { return error_; }

 private:
  bool Check(const absl::Status& status);
  bool ReadReply();

  const std::vector<std::string> command_;
  const Duration timeout_;
  std::unique_ptr<ChildProcess> process_;
  Duration time_of_earlier_processes_{};
  Greeting greeting_;
  std::string request_;
  std::string reply_;
  uint64_t events_ = 0;
  std::string error_;
};

}  // namespace raftly::foreign
