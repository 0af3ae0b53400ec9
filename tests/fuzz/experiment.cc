// Fuzzes the parser of failure experiments. A valid experiment must survive being serialized and parsed again. An
// invalid one must be rejected with a useful error. A few short experiments are also run.
#include <chrono>
#include <string>
#include <vector>

#include "base/checksum.h"
#include "base/utf8.h"
#include "chaos/trace/experiment.h"
#include "lab/course/catalogue.h"
#include "lab/run/experiment_runner.h"
#include "raftly/advanced/check.h"
#include "tests/fuzz/targets.h"

namespace raftly::fuzz {
namespace {

// Running an experiment is several hundred times slower than parsing it. So the fuzzer runs only small experiments, and
// only one in 256 of those.
constexpr size_t kRunOneOf = 256;
constexpr int kFewNodes = 3;
constexpr size_t kMaxActions = 8;
constexpr Duration kShort = std::chrono::milliseconds(50);

bool WorthARun(const Experiment& experiment, const std::string& written) {
  return experiment.nodes + experiment.non_members + experiment.spares <= kFewNodes &&
         experiment.actions.size() <= kMaxActions && experiment.duration <= kShort &&
         Checksum(written) % kRunOneOf == 0;
}

void CheckRun(const Experiment& experiment) {
  const LabResult once = RunExperiment(experiment);
  RAFTLY_CHECK(nlohmann::json::accept(once.trace), "a trace is not valid JSON");
  RAFTLY_CHECK(RunExperiment(experiment).trace == once.trace, "two runs of an experiment give different traces");
}

}  // namespace

void FuzzExperiment(std::string_view input) {
  const auto experiment = ParseExperiment(input);
  if (!experiment.ok()) {
    const std::string error(experiment.status().message());
    RAFTLY_CHECK(absl::IsInvalidArgument(experiment.status()),
                 "the error for an invalid document is not InvalidArgument");
    RAFTLY_CHECK(error.find(" (line ") != error.npos, "an error does not name the line");
    RAFTLY_CHECK(IsUtf8(error), "an error message is not valid UTF-8");
    return;
  }
  const std::string written = ToJson(*experiment).dump();
  const auto again = ParseExperiment(written);
  RAFTLY_CHECK(again.ok(), "a written experiment cannot be parsed");
  RAFTLY_CHECK(*again == *experiment, "writing and parsing an experiment gives a different one");
  RAFTLY_CHECK(ToJson(*again).dump() == written, "equal experiments are written differently");
  for (size_t i = 1; i < experiment->actions.size(); ++i) {
    RAFTLY_CHECK(experiment->actions[i - 1].at <= experiment->actions[i].at, "the actions are not sorted by time");
  }
  if (WorthARun(*experiment, written)) CheckRun(*experiment);
}

std::vector<std::string> ExperimentSeeds() {
  constexpr size_t kSmall = 1000;
  std::vector<std::string> seeds = {
      R"({"format": 1, "nodes": 3, "seed": 7, "duration_ms": 3000, "off": ["quorum_commit"],)"
      "\n"
      R"("timings": {"election_timeout_ms": 200, "heartbeat_ms": 40.5}, "swarm": 9, "skipped_faults": [1, 4],)"
      R"("snapshot_bytes": 100, "keep_bytes": 10, "entries_per_append": 4, "appends_in_flight": 2,)"
      R"("actions": [{"at_ms": 500, "do": "isolate", "node": "L"}, {"at_ms": 2.5, "do": "put", "node": "L", "key": "k",)"
      R"("value": "v", "retries": 3, "timeout_ms": 10}]})"};
  const std::string begin = R"({"format":1,"nodes":3,"non_members":1,"seed":1,"duration_ms":9,"actions":[)";
  for (const char* action :
       {R"("partition","nodes":["n1","F2"])", R"("delay","from":"n1","to":"n2","ms":12.5)",
        R"("loss","from":"n1","to":"leader","percent":40)", R"("drop_message","number":17)",
        R"("clock_skew","node":"n1","ppm":-20000)", R"("full_disk","node":"n1","full":false)",
        R"("flip_bit","node":"n1","text":"x")", R"("power_loss","node":"n1","torn":true)",
        R"("add","node":"n1","key":"k","number":-5)", R"("start")", R"("set_election_timeout","node":"n4","ms":50)"}) {
    seeds.push_back(begin + R"({"at_ms":1,"do":)" + action + "}]}");
  }
  for (const Incident& incident : Incidents()) {
    std::string text = ToJson(incident.document.experiment).dump();
    if (text.size() < kSmall) seeds.push_back(std::move(text));
  }
  return seeds;
}

}  // namespace raftly::fuzz
