// A small application for the simulator's tests, with bugs that can be switched on. Its state is three counters and
// their total. The command "b7" adds 7 to the counter b and returns the new value.
#pragma once

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

#include "raftly/sim/application.h"

namespace raftly::test {

enum class TallyBug {
  kNone,
  kForgetsTotal,           // Apply does not always update the total.
  kNondeterministicApply,  // Apply depends on the process that runs it.
  kNondeterministicResult,
  kSnapshotOmitsTotal,
  kImporterNeedsOnePart,
  kExporterNeverEnds,
  kNoExporter,
  kNoImporter,
  kStaleReads,
};

struct TallyState {
  std::string Execute(const sim::Request& request) {
    int64_t& counter = counters.at(request.command[0] - 'a');
    if (request.is_read) return std::to_string(counter);
    counter += request.command[1] - '0';
    total += request.command[1] - '0';
    return std::to_string(counter);
  }
  bool operator==(const TallyState&) const = default;

  std::array<int64_t, 3> counters = {};
  int64_t total = 0;
};

class Tally : public RawStateMachine {
 public:
  Tally(TallyBug bug, int process) : bug_(bug), process_(process) {}

  std::string Apply(const Entry& entry) override {
    if (entry.type != EntryType::kNormal || entry.data.empty()) return "";
    previous = state;
    std::string result = state.Execute(sim::Request::Write(std::string(entry.data.view())));
    if (bug_ == TallyBug::kForgetsTotal && entry.data.view() == "b7") state.total = previous.total;
    if (bug_ == TallyBug::kNondeterministicApply) state.Execute(sim::Request::Write(process_ % 2 == 0 ? "a0" : "a1"));
    if (bug_ == TallyBug::kNondeterministicResult && process_ % 2 == 0) result += " ";
    return result;
  }
  Format format() const override { return {"tally", 1}; }
  std::unique_ptr<StateExporter> Save() override {
    return bug_ == TallyBug::kNoExporter ? nullptr : std::make_unique<Exporter>(*this);
  }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override {
    return bug_ == TallyBug::kNoImporter ? nullptr : std::make_unique<Importer>(*this);
  }

  TallyState state;
  TallyState previous;  // the state before the latest command

 private:
  class Exporter : public StateExporter {
   public:
    explicit Exporter(const Tally& tally)
        : bug_(tally.bug_), rest_(reinterpret_cast<const char*>(&tally.state), sizeof(TallyState)) {}
    bool Read(size_t bytes, std::string& out) override {
      out += rest_.substr(0, bytes);
      rest_.erase(0, bytes);
      return !rest_.empty() || bug_ == TallyBug::kExporterNeverEnds;
    }

   private:
    const TallyBug bug_;
    std::string rest_;
  };

  class Importer : public StateImporter {
   public:
    explicit Importer(Tally& tally) : tally_(tally) {}
    absl::Status Write(std::string_view bytes) override {
      if (tally_.bug_ == TallyBug::kImporterNeedsOnePart) received_.clear();
      received_ += bytes;
      return absl::OkStatus();
    }
    absl::Status Finish() override {
      if (received_.size() != sizeof(TallyState)) return absl::DataLossError("wrong size");
      std::memcpy(&tally_.state, received_.data(), received_.size());
      if (tally_.bug_ == TallyBug::kSnapshotOmitsTotal) tally_.state.total = 0;
      return absl::OkStatus();
    }

   private:
    Tally& tally_;
    std::string received_;
  };

  const TallyBug bug_;
  const int process_;
};

class TallyApplication : public sim::Application<Tally> {
 public:
  explicit TallyApplication(TallyBug bug = TallyBug::kNone) : bug_(bug) {}

  std::unique_ptr<Tally> NewStateMachine() override { return std::make_unique<Tally>(bug_, ++processes_); }
  uint64_t Digest(const Tally& tally) override {
    return HashOf({reinterpret_cast<const char*>(&tally.state), sizeof(TallyState)});
  }
  sim::Request NextRequest(Random& random, const sim::Client&) override {
    const std::string counter(1, static_cast<char>('a' + random.Below(3)));
    if (random.Chance(500)) return sim::Request::Read(counter);
    return sim::Request::Write(counter + std::to_string(1 + random.Below(9)));
  }
  std::string Read(const Tally& tally, std::string_view query) override {
    TallyState state = bug_ == TallyBug::kStaleReads ? tally.previous : tally.state;
    return state.Execute(sim::Request::Read(std::string(query)));
  }
  absl::Status CheckInvariants(const Tally& tally) override {
    const auto& [a, b, c] = tally.state.counters;
    return a + b + c == tally.state.total ? absl::OkStatus() : absl::InternalError("the total is wrong");
  }
  std::unique_ptr<sim::Model> NewModel() override { return sim::ModelOf(TallyState{}); }
  std::string DescribeRequest(const sim::Request& request) override {
    return (request.is_read ? "read " : "add ") + request.command;
  }

 private:
  const TallyBug bug_;
  int processes_ = 0;
};

}  // namespace raftly::test
