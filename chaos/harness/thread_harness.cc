#include "chaos/harness/thread_harness.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/mutex.h"
#include "chaos/kv/kv_machine.h"
#include "chaos/sim/sim_node.h"
#include "raft/env/posix_files.h"
#include "raftly/advanced/check.h"
#include "transport/network_proxy.h"

namespace raftly {
namespace {

constexpr uint64_t kReserve = 64 << 10;

std::filesystem::path MakeDirectory() {
  std::string path = (std::filesystem::temp_directory_path() / "raftly-harness-XXXXXX").string();
  RAFTLY_CHECK(mkdtemp(path.data()) != nullptr, "cannot create a temporary directory");
  return path;
}

}  // namespace

// The task queue of the harness's main thread. Also used to wake that thread when a node's state changes.
class ThreadHarness::Inbox {
 public:
  void Post(Task task) {
    MutexLock lock(mutex_);
    tasks_.push_back(std::move(task));
    changed_ = true;
    wake_.NotifyOne();
  }
  void Touch() {
    MutexLock lock(mutex_);
    changed_ = true;
    wake_.NotifyOne();
  }
  std::vector<Task> Take() {
    MutexLock lock(mutex_);
    changed_ = false;
    return std::exchange(tasks_, {});
  }
  // Waits until Post() or Touch() is called, or until `deadline`. Returns at once if either was called since the last
  // call of Take().
  void Wait(Time deadline) {
    const std::chrono::steady_clock::time_point until(deadline.time_since_epoch());
    MutexLock lock(mutex_);
    while (!changed_ && wake_.WaitUntil(mutex_, until)) {
    }
  }

 private:
  Mutex mutex_;
  CondVar wake_;
  bool changed_ ABSL_GUARDED_BY(mutex_) = false;
  std::vector<Task> tasks_ ABSL_GUARDED_BY(mutex_);
};

class ThreadHarness::Observer : public NodeObserver {
 public:
  Observer(ThreadHarness& harness, int node) : harness_(harness), node_(node) {}

  // Runs on the harness's own thread, inside ThreadHarness::Start(). So it may call Note(), which is not thread-safe.
  void OnRecovered(const Wal::OpenResult& opened, Duration) override {
    harness_.Note(absl::StrCat(
        harness_.id(node_), " recovers term ", opened.hard_state.term.value, ", ", opened.entries.size(), " entries",
        opened.torn_tail ? absl::StrCat(", and cuts a torn tail of ", opened.torn_tail->bytes, " bytes") : ""));
  }
  void OnEvent(const NodeEvent& event) override {
    const auto* raft = std::get_if<RaftEvent>(&event);
    if (raft == nullptr) return;
    harness_.inbox_->Post(
        [&harness = harness_, at = harness_.now(), what = absl::StrCat(harness_.id(node_), " ", Describe(raft->what))] {
          harness.NoteAt(at, what);
        });
  }
  void OnStep(Time, const RaftCore&) override { harness_.inbox_->Touch(); }
  void OnApplied(const Entry&) override { harness_.inbox_->Touch(); }

 private:
  ThreadHarness& harness_;
  const int node_;
};

ThreadHarness::Machine::Machine(ThreadHarness& harness, int node)
    : rules(harness.id(node)), files(NewPosixFileSystem()), observer(std::make_unique<Observer>(harness, node)) {}

ThreadHarness::ThreadHarness(const HarnessOptions& options, Timeline& timeline)
    : ClusterHarness(options, timeline),
      clock_("harness"),
      began_(clock_.Now()),
      inbox_(std::make_shared<Inbox>()),
      cluster_(ids(), MakeDirectory(), TextbookConfig()) {
  cluster_.SetSeed(Mix64(options.seed));
  for (int node = 0; node < size(); ++node) {
    machines_.push_back(std::make_unique<Machine>(*this, node));
    NodeConfig& config = cluster_.config(id(node));
    config.core.timings = options.timings;
    config.core.protections = options.protections;
    config.wal = WithProtections({.reserve_bytes = kReserve, .low_water_bytes = kReserve / 4}, options.protections);
  }
}

ThreadHarness::~ThreadHarness() {
  for (const NodeId& node : ids()) cluster_.Crash(node);
  std::error_code ignored;
  std::filesystem::remove_all(cluster_.root(), ignored);
}

// ---- Processes ------------------------------------------------------------------------------------------------------

absl::Status ThreadHarness::Start(int node) {
  Machine& machine = At(node);
  absl::Status status =
      cluster_.Start(id(node), machine.files, machine.observer.get(), &machine.rules, options().protections);
  Note(absl::StrCat(id(node), status.ok() ? " starts" : " does not start: " + status.ToString()));
  return status;
}

void ThreadHarness::Stop(int node) {
  if (!up(node)) return;
  Note(absl::StrCat(id(node), " is stopped"));
  cluster_.Stop(id(node));
}

void ThreadHarness::Crash(int node) {
  if (!up(node)) return;
  Machine& machine = At(node);
  // Stop the network first, so that no message leaves the node after the crash. Then cut the power of the disk.
  Process(node).transport.Stop();
  machine.files.CutPower();
  Note(absl::StrCat(id(node), " loses power"));
  cluster_.Crash(id(node));
  RAFTLY_CHECK(machine.files.RestorePower().ok(), "cannot restore the synced contents of a node's files");
}

// ---- Clients -------------------------------------------------------------------------------------------------------

void ThreadHarness::Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) {
  if (!up(node)) return done(DownError(id(node)));
  auto& server = Process(node);
  server.node.Propose(
      command, server.loop.Now() + timeout,
      [inbox = inbox_, done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
        inbox->Post([done = std::move(done), applied = std::move(applied)]() mutable { done(std::move(applied)); });
      });
}

void ThreadHarness::Read(int node, const std::string& key, Duration timeout, ReadCallback done) {
  if (!up(node)) return done(DownError(id(node)));
  auto& server = Process(node);
  server.node.Read(server.loop.Now() + timeout, [inbox = inbox_, &store = server.state, key,
                                                 done = std::move(done)](const absl::Status& status) mutable {
    std::optional<std::string> value;
    if (status.ok()) value = ValueIn(store, key);
    inbox->Post([done = std::move(done), status, value = std::move(value)]() mutable {
      if (!status.ok()) return done(status);
      done(std::move(value));
    });
  });
}

std::optional<std::string> ThreadHarness::ReadStale(int node, const std::string& key) const {
  return ValueIn(Process(node).state, key);
}

NodeStatus ThreadHarness::status(int node) const { return Process(node).node.status(); }

void ThreadHarness::SetTimings(int node, Timings timings) { Process(node).node.SetTimings(timings); }

void ThreadHarness::FetchLogTail(int node, absl::AnyInvocable<void(Entries)> done) {
  Process(node).node.Tail(SIZE_MAX, [inbox = inbox_, done = std::move(done)](Entries entries) mutable {
    inbox->Post([done = std::move(done), entries = std::move(entries)]() mutable { done(std::move(entries)); });
  });
}

// ---- Time ----------------------------------------------------------------------------------------------------------

Time ThreadHarness::now() const { return Time(clock_.Now() - began_); }

bool ThreadHarness::RunUntil(const Condition& condition, Duration limit) {
  const Time deadline = now() + limit;
  while (true) {
    for (Task& task : inbox_->Take()) task();
    RunDueTimers();
    if (condition()) return true;
    if (now() >= deadline) return false;
    const Time wake = timers_.empty() ? deadline : std::min(deadline, timers_.begin()->first);
    inbox_->Wait(began_ + wake.time_since_epoch());
  }
}

void ThreadHarness::After(Duration delay, Task task) { timers_.emplace(now() + delay, std::move(task)); }

void ThreadHarness::RunDueTimers() {
  while (!timers_.empty() && timers_.begin()->first <= now()) {
    Task task = std::move(timers_.extract(timers_.begin()).mapped());
    task();
  }
}

std::string ThreadHarness::WalPath(int node) const { return (cluster_.directory(id(node)) / "raft.wal").string(); }

}  // namespace raftly
