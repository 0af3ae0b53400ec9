// Keeps the state of the nodes as an adapter reports it, passes each change to the checks, and writes the trace
// (chaos/trace/trace.h) from which the story and the page are made.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "chaos/trace/result.h"
#include "lab/adapter/checks.h"
#include "lab/adapter/protocol.h"

namespace raftly::foreign {

enum class Delivery { kOnTime, kLate, kDuplicate };

// One copy of a message on its way.
struct Transmission {
  uint64_t number;  // in the trace
  Reports::Send message;
  Duration sent_at;
  Delivery delivery;
};

class RunRecorder : public Trace {
 public:
  // Both arguments must outlive the recorder.
  RunRecorder(const Experiment& experiment, const Greeting& greeting);

  using Trace::BeginStep;
  using Trace::now;
  void AdvanceTo(Duration time) { clock_.RunUntil(Time(time)); }

  void OnStart(size_t node);
  void OnCrash(size_t node);
  // `cut` lists all links that are cut now, each as its sender and its receiver.
  void OnLinks(const std::vector<std::pair<NodeId, NodeId>>& cut);
  void OnPropose(size_t node, CommandId command);
  // The next call of OnReports() must bring the reply to this delivery.
  void OnDeliver(const Transmission& copy) { arriving_ = copy; }
  // Records all events of a reply except messages. An error continues the sentence "the adapter ...".
  absl::Status OnReports(const Reports& reports);
  void OnNoProgress(Rule rule, const std::string& text) { checker_.Report(rule, text); }

  // Returns the leader with the highest term.
  std::optional<size_t> leader() const;
  bool has_violation() const { return checker_.broken().has_value(); }
  LabResult Finish();

 private:
  // The state of a node that only the recorder needs, and the checks do not.
  struct History {
    uint64_t reported_from = 1;  // `from` of the last "log" event
    Role reported_role = Role::kFollower;
    uint64_t highest_applied = 0;
    uint64_t traced_commit = 0;
    WholeLog traced_log;
  };
  // The effects of the current reply on a node.
  struct Changes {
    bool log = false;
    bool elected = false;
    bool commit = false;
    std::vector<uint64_t> installed;
  };
  struct Write {
    uint64_t number = 0;
    size_t call = 0;             // position in the trace
    std::optional<size_t> node;  // the node that may still confirm the write
  };

  bool ChangesAnyNode(const Reports& reports) const;
  void RecordArrival(const Transmission& copy, const Reports& reports);
  void RecordSnapshot(const ReportedNode& node, const char* what, uint64_t index);
  absl::Status CheckAnnounced(const Reports& reports);
  void ReplaceLog(const Reports::Log& log);
  void CheckApply(const Reports::Apply& apply, Changes& changes);
  std::optional<ReportedEntry> ExpectedEntry(uint64_t index, uint64_t term) const;
  absl::Status FillInCompacted(size_t node, const Reports& reports);
  void RecordRecovery(const Reports::State& state);
  void RecordState(const Reports::State& state, Changes& changes);
  void RecordLog(size_t node, const Changes& changes);
  void RecordCommit(size_t node, const Changes& changes);
  void RecordApply(const Reports::Apply& apply);

  const Experiment& experiment_;
  const Greeting& greeting_;
  SimScheduler clock_{0};
  std::vector<ReportedNode> nodes_;
  std::vector<History> histories_;
  std::map<uint64_t, WholeLog> leader_logs_;  // by term
  RuleChecker checker_{nodes_};
  std::optional<size_t> starting_;        // the node that the current request starts
  std::optional<Transmission> arriving_;  // the message that the current request delivers
  std::map<CommandId, Write> writes_;
  uint64_t confirmed_ = 0;
  bool has_seen_vote_ = false;
  bool has_seen_commit_ = false;
  bool has_seen_log_ = false;
};

}  // namespace raftly::foreign
