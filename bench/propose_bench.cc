// Benchmarks of proposals: how long it takes until a command is committed and applied.
#include <benchmark/benchmark.h>

#include <chrono>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "bench/local_cluster.h"
#include "bench/raw_sync.h"
#include "bench/samples.h"
#include "raftly/advanced/check.h"

namespace raftly::bench {
namespace {

using namespace std::chrono_literals;

constexpr size_t kCommandBytes = 64;
// Bytes that one proposal adds to the log: the command, its record header, and the record that marks the end of a
// batch.
constexpr size_t kRecordBytes = kCommandBytes + 30 + 33;
constexpr int kBlock = 32;  // number of proposals between two measurements of the disk's speed

// Measures proposals that are made one after another. As a baseline, also measures plain disk writes and syncs of the
// same size, with one thread per node.
void ProposeOneByOne(benchmark::State& state, size_t nodes) {
  LocalCluster cluster(nodes);
  const NodeId leader = cluster.AwaitLeader();
  const ScratchDirectory directory;
  RawSyncGroup raw(directory, nodes);
  const std::string command(kCommandBytes, 'x');
  Samples samples;
  Samples limit;
  int in_block = 0;
  for ([[maybe_unused]] auto _ : state) {
    const Time begin = SteadyNow();
    RAFTLY_CHECK(cluster.Propose(leader, command), "a proposal on a healthy cluster failed");
    const Duration took = SteadyNow() - begin;
    state.SetIterationTime(Seconds(took));
    samples.Add(took);
    if (++in_block % kBlock == 0) limit.Add(raw.Run(kRecordBytes, kBlock));
  }
  if (limit.empty()) limit.Add(raw.Run(kRecordBytes, kBlock));
  state.SetBytesProcessed(static_cast<int64_t>(state.iterations() * kCommandBytes));
  ReportAgainst(state, "commit: " + Counted(nodes, "node", "nodes"), samples, limit);
}

void SingleNodePropose(benchmark::State& state) { ProposeOneByOne(state, 1); }
void ThreeNodePropose(benchmark::State& state) { ProposeOneByOne(state, 3); }
void LatencyPercentiles(benchmark::State& state) { ProposeOneByOne(state, 3); }
BENCHMARK(SingleNodePropose)->UseManualTime()->Unit(benchmark::kMicrosecond)->MinTime(kMinSeconds);
BENCHMARK(ThreeNodePropose)->UseManualTime()->Unit(benchmark::kMicrosecond)->MinTime(kMinSeconds);

// Several callers that make proposals at the same time. Each makes its next proposal when its previous one is done.
class Callers {
 public:
  Callers(RaftNode& node, size_t callers, size_t operations) : node_(node), callers_(callers), left_(operations) {}

  Samples Run() {
    {
      MutexLock lock(mutex_);
      running_ = callers_;
    }
    for (size_t i = 0; i < callers_; ++i) Next();
    MutexLock lock(mutex_);
    while (running_ > 0) done_.Wait(mutex_);
    return std::move(samples_);
  }

 private:
  void Next() {
    {
      MutexLock lock(mutex_);
      if (left_ == 0) {
        if (--running_ == 0) done_.NotifyAll();
        return;
      }
      --left_;
    }
    const Time begin = SteadyNow();
    node_.Propose(command_, begin + 5s, [this, begin](const absl::StatusOr<Applied>& applied) {
      RAFTLY_CHECK(applied.ok(), "a proposal on a healthy cluster failed");
      const Duration took = SteadyNow() - begin;
      {
        MutexLock lock(mutex_);
        samples_.Add(took);
      }
      Next();
    });
  }

  RaftNode& node_;
  const size_t callers_;
  const std::string command_ = std::string(kCommandBytes, 'x');
  Mutex mutex_;
  CondVar done_;
  size_t left_ ABSL_GUARDED_BY(mutex_);
  size_t running_ ABSL_GUARDED_BY(mutex_) = 0;
  Samples samples_ ABSL_GUARDED_BY(mutex_);
};

double one_caller = 0;  // proposals per second with a single caller

// Measures proposals of concurrent callers. As a baseline, each node writes and syncs the commands of all callers at
// once.
void ConcurrentPropose(benchmark::State& state) {
  const auto callers = static_cast<size_t>(state.range(0));
  LocalCluster cluster(3);
  const NodeId leader = cluster.AwaitLeader();
  const ScratchDirectory directory;
  RawSyncGroup raw(directory, 3);
  Samples samples;
  Samples limit;
  Duration total{};
  for ([[maybe_unused]] auto _ : state) {
    const size_t count = callers * 50;
    const Time begin = SteadyNow();
    samples.Add(Callers(cluster.node(leader), callers, count).Run());
    const Duration took = SteadyNow() - begin;
    state.SetIterationTime(Seconds(took));
    total += took;
    limit.Add(raw.Run(callers * kRecordBytes, kBlock));
  }
  ReportAgainst(state, "commit: 3 nodes, " + Counted(callers, "caller", "callers"), samples, limit);
  const double rate = static_cast<double>(samples.size()) / Seconds(total);
  if (callers == 1) one_caller = rate;
  if (one_caller > 0) state.counters["vs_c1"] = rate / one_caller;
  state.counters["p99/p50"] = samples.Quantile(0.99) / samples.Quantile(0.50);
}
BENCHMARK(ConcurrentPropose)
    ->ArgName("c")
    ->Arg(1)
    ->Arg(4)
    ->Arg(16)
    ->Arg(64)
    ->UseManualTime()
    ->Unit(benchmark::kMillisecond)
    ->MinTime(kMinSeconds);

BENCHMARK(LatencyPercentiles)->UseManualTime()->Unit(benchmark::kMicrosecond)->MinTime(2);

// Measures the time from the crash of a leader until the next leader has committed an entry.
void LeaderElectionTime(benchmark::State& state) {
  const Timings timings;
  LocalCluster cluster(3, timings);
  Samples samples;
  for ([[maybe_unused]] auto _ : state) {
    const NodeId leader = cluster.AwaitLeader();
    const Time begin = SteadyNow();
    cluster.Crash(leader);
    cluster.AwaitLeader();
    const Duration took = SteadyNow() - begin;
    state.SetIterationTime(Seconds(took));
    samples.Add(took);
    cluster.Restart(leader);
  }
  ReportPercentiles(state, "new leader after a crash", samples);
  state.counters["mean/timeout"] = samples.Mean() / Us(timings.election_timeout);
}
BENCHMARK(LeaderElectionTime)->UseManualTime()->Unit(benchmark::kMillisecond)->Iterations(10);

}  // namespace
}  // namespace raftly::bench
