#include "chaos/harness/thread_harness.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/mutex.h"
#include "chaos/kv/kv_machine.h"
#include "chaos/sim/sim_node.h"
#include "raft/env/posix_files.h"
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
  void OnEvent(Time, const NodeEvent& event) override {
    harness_.inbox_->Post(
        [&harness = harness_, at = harness_.now(), what = absl::StrCat(harness_.id(node_), " ", Describe(event))] {
          harness.NoteAt(at, what);
        });
  }
  void OnStep(Time, const RaftCore&) override { harness_.inbox_->Touch(); }
  void OnApplied(const Entry&) override { harness_.inbox_->Touch(); }

 private:
  ThreadHarness& harness_;
  const int node_;
};

// The threads and objects of one node's process.
struct ThreadHarness::Server {
  Server(ThreadHarness& harness, int node_index, uint64_t seed)
      : loop("loop"),
        disk("disk"),
        snapshots("snapshots"),
        apply("apply"),
        inner(harness.network_, harness.id(node_index), loop),
        transport(inner, harness.id(node_index), harness.rules(node_index), loop, seed),
        store(harness.options().protections),
        observer(harness, node_index),
        node(harness.ConfigOf(node_index),
             Environment{loop, disk, snapshots, apply, harness.disk(node_index), transport, seed}, store, &observer) {}

  // Stops the node's threads abruptly, as if its process was killed. For a clean shutdown, call RaftNode::Stop first.
  ~Server() {
    transport.Stop();
    loop.Stop();
    disk.Stop();
    snapshots.Stop();
    apply.Stop();
  }

  ThreadLoop loop;
  ThreadLoop disk;
  ThreadLoop snapshots;
  ThreadLoop apply;
  InMemTransport inner;
  NetworkProxy transport;
  KvStore store;
  Observer observer;
  RaftNode node;
};

ThreadHarness::Machine::Machine(const NodeId& id) : rules(id), files(NewPosixFileSystem()) {}

ThreadHarness::ThreadHarness(const HarnessOptions& options, Timeline& timeline)
    : ClusterHarness(options, timeline),
      clock_("harness"),
      began_(clock_.Now()),
      root_(MakeDirectory()),
      inbox_(std::make_shared<Inbox>()) {
  for (const NodeId& id : ids()) machines_.push_back(std::make_unique<Machine>(id));
  for (int node = size() - options.spares; node < size(); ++node) At(node).joins = true;
}

ThreadHarness::~ThreadHarness() {
  for (auto& machine : machines_) machine->server.reset();
  std::error_code ignored;
  std::filesystem::remove_all(root_, ignored);
}

// ---- Processes -----------------------------------------------------------------------------------------------------

NodeConfig ThreadHarness::ConfigOf(int node) const {
  NodeConfig config;
  config.core.self = id(node);
  config.core.joins = At(node).joins;
  const auto members = ids().end() - options().spares;
  std::copy_if(ids().begin(), config.core.joins ? ids().begin() : members, std::back_inserter(config.core.peers),
               [&](const NodeId& other) { return other != id(node); });
  config.members_may_change = options().spares > 0;
  config.core.timings = options().timings;
  config.core.protections = options().protections;
  config.data_dir = Directory(node);
  config.wal = {.reserve_bytes = kReserve,
                .low_water_bytes = kReserve / 4,
                .verify_checksums = options().protections.verify_checksums,
                .truncate_torn_tail = options().protections.truncate_torn_tail,
                .sync_failure_is_fatal = options().protections.sync_failure_is_fatal,
                .preallocate_log = options().protections.preallocate_log,
                .record_log_end = options().protections.record_log_end,
                .sync = options().protections.sync_before_send};
  return config;
}

absl::Status ThreadHarness::Start(int node) {
  auto server = std::make_unique<Server>(*this, node, Mix64(options().seed) + ++starts_);
  absl::Status status = server->node.Start();
  if (status.ok()) {
    Note(absl::StrCat(id(node), " starts"));
    At(node).server = std::move(server);
  } else {
    Note(absl::StrCat(id(node), " does not start: ", status.ToString()));
  }
  return status;
}

void ThreadHarness::Stop(int node) {
  if (!up(node)) return;
  Note(absl::StrCat(id(node), " is stopped"));
  At(node).server->node.Stop();
  At(node).server.reset();
}

void ThreadHarness::Crash(int node) {
  if (!up(node)) return;
  Machine& machine = At(node);
  // Stop the network first, so that no message leaves the node after the crash. Then cut the power of the disk.
  machine.server->transport.Stop();
  machine.files.CutPower();
  Note(absl::StrCat(id(node), " loses power"));
  machine.server.reset();
  RAFTLY_CHECK(machine.files.RestorePower().ok(), "cannot restore the synced contents of a node's files");
}

void ThreadHarness::LoseDirectory(int node) {
  Note(absl::StrCat(id(node), " loses its directory"));
  const auto names = disk(node).List(Directory(node));
  RAFTLY_CHECK(names.ok(), "cannot list the data directory of a node");
  for (const std::string& name : *names) disk(node).Remove(absl::StrCat(Directory(node), "/", name)).IgnoreError();
  At(node).joins = true;
}

// ---- Clients -------------------------------------------------------------------------------------------------------

void ThreadHarness::Propose(int node, const std::string& command, Duration timeout, ProposeCallback done) {
  if (!up(node)) return done(DownError(id(node)));
  Server& server = *At(node).server;
  server.node.Propose(
      command, server.loop.Now() + timeout,
      [inbox = inbox_, done = std::move(done)](absl::StatusOr<Applied> applied) mutable {
        inbox->Post([done = std::move(done), applied = std::move(applied)]() mutable { done(std::move(applied)); });
      });
}

void ThreadHarness::ChangeMembers(int node, RaftNode::MembersChange change, Duration timeout, ProposeCallback done) {
  if (!up(node)) return done(DownError(id(node)));
  Server& server = *At(node).server;
  server.node.ChangeMembers(
      std::move(change), server.loop.Now() + timeout,
      [inbox = inbox_, done = std::move(done)](absl::StatusOr<Applied> begun) mutable {
        inbox->Post([done = std::move(done), begun = std::move(begun)]() mutable { done(std::move(begun)); });
      });
}

void ThreadHarness::Read(int node, const std::string& key, Duration timeout, ReadCallback done) {
  if (!up(node)) return done(DownError(id(node)));
  Server& server = *At(node).server;
  server.node.Read(server.loop.Now() + timeout, [inbox = inbox_, &store = server.store, key,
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
  return ValueIn(At(node).server->store, key);
}

NodeStatus ThreadHarness::status(int node) const { return At(node).server->node.status(); }

void ThreadHarness::SetTimings(int node, Timings timings) { At(node).server->node.SetTimings(timings); }

void ThreadHarness::FetchLogTail(int node, absl::AnyInvocable<void(Entries)> done) {
  At(node).server->node.Tail(SIZE_MAX, [inbox = inbox_, done = std::move(done)](Entries entries) mutable {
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

std::string ThreadHarness::WalPath(int node) const { return absl::StrCat(Directory(node), "/raft.wal"); }

}  // namespace raftly
