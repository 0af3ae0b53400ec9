#include "chaos/harness/sim_harness.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/storage/wal/segments.h"
#include "raftly/sim/random.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// How often RunUntil evaluates its condition, in simulated time.
constexpr Duration kPollInterval = 200us;
constexpr Actor kDirector = 0;

Settings SettingsOf(const HarnessOptions& options) {
  Settings settings = TextbookSettings();
  settings.nodes = options.nodes;
  settings.timings = options.timings;
  settings.protections = options.protections;
  settings.disks.lost_permille = 1000;
  settings.disks.slow_permille = 0;
  // Keep the nodes' clocks equal to the harness's clock, so that deadlines need no conversion.
  settings.clock_offset = {};
  return settings;
}

}  // namespace

SimHarness::SimHarness(const HarnessOptions& options, Timeline& timeline)
    : ClusterHarness(options, timeline),
      scheduler_(Mix64(options.seed)),
      checker_scheduler_(0),
      safety_checker_(checker_scheduler_, ids(), static_cast<size_t>(options.nodes)),
      cluster_(scheduler_, safety_checker_, SettingsOf(options), Mix64(options.seed ^ 0x57a6e),
               [this](const std::string& what) { NoteAt(scheduler_.now(), what); }) {}

absl::Status SimHarness::Start(int node) {
  cluster_.Start(node);
  if (up(node)) return absl::OkStatus();
  const std::string path = WalPath(node);
  const absl::Status rejected =
      wal::RecoverLog(disk(node), path.substr(0, path.find_last_of('/')), WalOptions{}).status();
  return rejected.ok() ? absl::InternalError(absl::StrCat(id(node), " did not start")) : rejected;
}

void SimHarness::Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) {
  if (!up(node)) return done(DownError(id(node)));
  cluster_.node(node).Propose(command, now() + timeout,
                              [this, command, done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
                                if (applied.ok()) safety_checker_.OnClientAcknowledged(applied->at, command);
                                done(std::move(applied));
                              });
}

void SimHarness::Read(int node, const std::string& key, Duration timeout, ReadCallback done) {
  if (!up(node)) return done(DownError(id(node)));
  const KvMachine& machine = cluster_.machine(node);
  cluster_.node(node).Read(now() + timeout,
                           [&machine, key, done = std::move(done)](const absl::Status& status) mutable {
                             if (!status.ok()) return done(status);
                             done(machine.Get(key));
                           });
}

std::optional<std::string> SimHarness::ReadStale(int node, const std::string& key) const {
  return cluster_.machine(node).Get(key);
}

void SimHarness::FetchLogTail(int node, absl::AnyInvocable<void(Entries)> done) {
  cluster_.node(node).Tail(SIZE_MAX, std::move(done));
}

bool SimHarness::RunUntil(const Condition& condition, Duration limit) {
  const Time deadline = now() + limit;
  while (!condition()) {
    if (now() >= deadline) return false;
    scheduler_.RunUntil(std::min(deadline, now() + kPollInterval));
  }
  return true;
}

void SimHarness::After(Duration delay, Task task) { scheduler_.At(now() + delay, kDirector, std::move(task)); }

std::string SimHarness::WalPath(int node) const { return absl::StrCat("data/", id(node), "/raft.wal"); }

}  // namespace raftly
