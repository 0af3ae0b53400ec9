// Runs the experiment on standard input, and prints every input and output of every Raft core as one line of JSON.
// The program only records. translate.py turns the lines into actions of the specification, and TLC judges them.
//
// Every line has `t` (simulated milliseconds), `node`, and `e`, which is one of these:
//   start      a process has read its data directory
//   step       the core has handled one input; the line has that input, the new state, and what the step has produced
//   output     the node has taken the core's output for a batch of steps
//   addressed  the node has sent entries or a heartbeat to a particular incarnation of a peer
//   confirmed  the node has told a client that a write is committed
#include <algorithm>
#include <functional>
#include <iostream>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <variant>

#include "lab/run/experiment_runner.h"
#include "raft/storage/members.h"

namespace raftly {
namespace {

using Line = nlohmann::json;

Line Of(LogPosition position) { return Line::array({position.term.value, position.index.value}); }
Line Of(const Configuration& configuration) {
  return {{"voters", configuration.voters}, {"outgoing", configuration.outgoing}, {"learners", configuration.learners}};
}
size_t HashOf(std::string_view command) { return std::hash<std::string_view>()(command); }

Line Of(const Entries& entries) {
  Line list = Line::array();
  for (const Entry& entry : entries) {
    Line& item = list.emplace_back(Line{{"term", entry.term.value}, {"data", HashOf(entry.data.view())}});
    const auto members = entry.type == EntryType::kConfig ? DecodeMembers(entry.data.view()) : std::nullopt;
    if (!members) continue;
    item["config"] = Of(members->configuration);
    for (const auto& [id, member] : members->nodes) item["config"]["incarnations"][id] = member.incarnation;
  }
  return list;
}

// Describes the messages, inputs and events that the specification knows. All others become null.
struct Describer {
  Line operator()(const VoteRequest& m) const {
    return {{"kind", m.pre_vote ? "pre_vote" : "vote"},
            {"term", m.term.value},
            {"last", Of(m.last_log)},
            {"transfer", m.leadership_transfer}};
  }
  Line operator()(const AppendRequest& m) const {
    return {{"kind", "append"},
            {"term", m.term.value},
            {"prev", Of(m.prev)},
            {"entries", Of(m.entries)},
            {"commit", m.commit.value}};
  }
  Line operator()(const InstallSnapshotRequest& m) const {
    return {{"kind", "snapshot"}, {"term", m.term.value}, {"last", Of(m.last_included)}};
  }
  Line operator()(const ReadIndexRequest& m) const { return {{"kind", "read"}, {"term", m.term.value}}; }
  Line operator()(const TimeoutNowRequest& m) const { return {{"kind", "timeout_now"}, {"term", m.term.value}}; }

  Line operator()(const VoteReply& m) const { return {{"term", m.term.value}, {"ok", m.granted}}; }
  Line operator()(const AppendReply& m) const {
    return {{"term", m.term.value}, {"ok", m.success}, {"may_vote", m.may_vote}};
  }
  Line operator()(const InstallSnapshotReply& m) const { return {{"term", m.term.value}, {"ok", m.installed}}; }
  Line operator()(const TimeoutNowReply& m) const { return {{"term", m.term.value}, {"ok", m.campaigns}}; }
  Line operator()(const ReadIndexReply& m) const {
    return {{"term", m.term.value}, {"ok", m.commit.has_value()}, {"commit", m.commit.value_or(Index{}).value}};
  }

  Line operator()(const Call& call) const {
    return {{"call", call.id.value}, {"to", call.to}, {"request", std::visit(*this, call.request)}};
  }
  Line operator()(const Answer& answer) const {
    return {{"call", answer.id.value}, {"reply", answer.reply ? std::visit(*this, *answer.reply) : Line()}};
  }

  Line operator()(const RequestReceived& input) const {
    const MessageHeader& header = HeaderOf(input.request);
    return {{"is", "request"},
            {"call", input.call.value},
            {"from", SenderOf(input.request)},
            {"request", std::visit(*this, input.request)},
            {"proven", input.proven_member},
            {"incarnation", header.to_incarnation},
            {"held", Of(header.to_held)}};
  }
  Line operator()(const CallDone& input) const {
    return {
        {"is", "reply"}, {"call", input.call.value}, {"reply", input.reply ? std::visit(*this, *input.reply) : Line()}};
  }
  Line operator()(const WriteDone& input) const { return {{"is", "write_done"}, {"id", input.id.value}}; }
  Line operator()(const ReadRequested& input) const { return {{"is", "read"}, {"id", input.id.value}}; }
  Line operator()(const SnapshotTaken& input) const {
    return {{"is", "snapshot_taken"}, {"last", Of(input.last_included)}};
  }
  Line operator()(const PeerFailureSuspected& input) const { return {{"is", "suspicion"}, {"peer", input.peer}}; }
  Line operator()(const IncarnationChanged& input) const { return {{"is", "incarnation"}, {"id", input.incarnation}}; }

  Line operator()(const ElectionStarted& event) const {
    return {{"is", event.role == Role::kPreCandidate ? "pre_vote" : "campaign"}};
  }
  Line operator()(const VoteCast&) const { return {{"is", "vote"}}; }
  Line operator()(const MessageRejected&) const { return {{"is", "rejected"}}; }
  Line operator()(const LogTruncated&) const { return {{"is", "truncated"}}; }
  Line operator()(const SnapshotInstalled& event) const {
    return {{"is", "installed"}, {"last", Of(event.last_included)}};
  }
  Line operator()(const ReadReady& outcome) const {
    return {{"is", "read_ready"}, {"id", outcome.id.value}, {"index", outcome.at_least.value}};
  }

  template <class Other>
  Line operator()(const Other&) const {
    return nullptr;
  }
};

// Describes the items from position `from` on.
template <class Items>
Line DescribeFrom(const Items& items, size_t from) {
  Line list = Line::array();
  for (; from < items.size(); ++from) {
    if (Line item = std::visit(Describer(), items[from]); !item.is_null()) list.push_back(std::move(item));
  }
  return list;
}

Line StateOf(const RaftCore& core) {
  // The specification has the stored right. A node whose vote is suspended in memory only does less than it may.
  const bool may_vote = core.may_vote() || core.vote_suspended();
  return {{"term", core.term().value},
          {"vote", core.voted_for()},
          {"may_vote", may_vote},
          {"role", ToString(core.role())},
          {"last", Of(core.log().last())},
          {"commit", core.commit().value},
          {"stable", core.stable().value},
          {"config", Of(core.configuration())},
          {"corrupt", core.needs_snapshot()},
          {"timeout", core.timings().election_timeout.count()}};
}

// Asks the simulated disk, and not the node. Includes the snapshots that the node has renamed because of their damage.
bool HasDamagedSnapshot(const SimDisk& disk) {
  return std::ranges::any_of(disk.UndamagedContents(), [&](const auto& file) {
    return file.first.find(".snap") != std::string::npos && !disk.IsIntact(file.first);
  });
}

class StepRecorder : public ExperimentRunner {
 public:
  StepRecorder(const Experiment& experiment, SimScheduler& scheduler)
      : ExperimentRunner(experiment, scheduler), clock_(scheduler) {}

  void OnRecovered(int node, const Wal::OpenResult& opened) override {
    ExperimentRunner::OnRecovered(node, opened);
    const SimDisk& disk = const_cast<SimCluster&>(cluster()).disk(node);
    processes_[node] = {.open = {{"e", "start"},
                                 {"incarnation", opened.hard_state.owner.incarnation},
                                 {"old_copy", cluster().has_old_copy(node)},
                                 {"damaged_snapshot", HasDamagedSnapshot(disk)},
                                 {"initial_members", cluster().InitialConfiguration(node).voters},
                                 {"base", Of(opened.base)},
                                 {"entries", Of(opened.entries)}}};
  }

  void OnInput(int node, Time now, const Input& input, const RaftCore& core) override {
    ExperimentRunner::OnInput(node, now, input, core);
    Finish(node, core.pending_output(), core);
    processes_[node].open = {
        {"e", "step"}, {"now", now.time_since_epoch().count()}, {"input", std::visit(Describer(), input)}};
  }

  void OnOutput(int node, const Output& output, const RaftCore& core) override {
    Line line = {{"e", "output"}, {"applied", Of(output.committed)}};
    if (!output.committed.empty()) line["applied_from"] = output.committed.front().index.value;
    if (const auto& write = output.write) {
      line["write"] = {{"id", write->id.value}, {"send", DescribeFrom(write->send_when_durable, 0)}};
      if (write->hard_state) line["write"]["vote"] = {write->hard_state->term.value, write->hard_state->voted_for};
    }
    processes_[node].open = std::move(line);
    Finish(node, output, core);
    processes_[node] = {.last = core.log().last().index};
  }

  void OnInputsHandled(int node, const RaftCore& core) override { Finish(node, core.pending_output(), core); }

  void OnSent(const Message& message) override {
    ExperimentRunner::OnSent(message);
    const auto* request = std::get_if<Request>(&message.content);
    if (request == nullptr || !std::holds_alternative<AppendRequest>(*request)) return;
    Print(message.from,
          {{"e", "addressed"}, {"to", cluster().id(message.to)}, {"incarnation", HeaderOf(*request).to_incarnation}});
  }

  void OnWriteConfirmed(int node, LogPosition at, const std::string& command) override {
    Print(node, {{"e", "confirmed"}, {"at", Of(at)}, {"data", HashOf(command)}});
  }

 private:
  struct Process {
    Line open = {};   // the output line of the latest start or step; its result is not known yet
    Index last = {};  // the end of the log according to the printed lines
    // How many items of the core's pending output have been printed.
    size_t sent = 0;
    size_t events = 0;
    size_t outcomes = 0;
  };

  // Completes and prints the line of JSON for the node's latest start or step, unless that has been done already.
  void Finish(int node, const Output& output, const RaftCore& core) {
    Process& process = processes_[node];
    Line line = std::exchange(process.open, {});
    if (line.is_null()) return;
    line["state"] = StateOf(core);
    line["send"] = DescribeFrom(output.send, std::exchange(process.sent, output.send.size()));
    line["events"] = DescribeFrom(output.events, std::exchange(process.events, output.events.size()));
    line["outcomes"] = DescribeFrom(output.outcomes, std::exchange(process.outcomes, output.outcomes.size()));
    const Index last = std::exchange(process.last, core.log().last().index);
    if (core.role() == Role::kLeader) line["proposed"] = Of(core.log().From(last + 1));
    Print(node, std::move(line));
  }

  void Print(int node, Line line) {
    line["t"] = static_cast<double>(clock_.now().time_since_epoch().count()) / 1e6;
    line["node"] = cluster().id(node);
    std::cout << line.dump(-1, ' ', false, Line::error_handler_t::replace) << '\n';
  }

  const SimScheduler& clock_;
  std::map<int, Process> processes_;
};

}  // namespace
}  // namespace raftly

int main() {
  std::ios::sync_with_stdio(false);
  const auto experiment = raftly::ParseExperiment(std::string(std::istreambuf_iterator<char>(std::cin), {}));
  if (!experiment.ok()) {
    std::cerr << "record_steps: " << experiment.status().message() << '\n';
    return 2;
  }
  raftly::SimScheduler scheduler(raftly::Mix64(experiment->swarm.value_or(experiment->seed)));
  raftly::StepRecorder(*experiment, scheduler).Run({});
}
