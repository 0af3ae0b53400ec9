// Offers a leader more commands than its state machine can apply, in simulated time.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <random>
#include <tuple>

#include "chaos/env/sim_disk.h"
#include "raft/node/raft_node.h"
#include "tests/support/manual_loop.h"
#include "transport/inmem_transport.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using Code = absl::StatusCode;
using Counts = std::map<Code, int64_t>;

constexpr Duration kProposalTimeout = 5s;

// A state machine with its own thread. While it works, the clock and all other threads go on.
class SlowMachine : public RawStateMachine, public Executor {
 public:
  SlowMachine(ManualLoop& loop, Duration command_time, bool on_disk)
      : loop_(loop), command_time_(command_time), on_disk_(on_disk) {}

  void Post(Task task) override { tasks_.push_back(std::move(task)); }
  bool RunTask() {
    if (tasks_.empty()) return false;
    tasks_.front()();
    tasks_.pop_front();
    return true;
  }

  std::string Apply(const Entry& entry) override {
    position_ = entry.position();
    if (entry.type != EntryType::kNormal || entry.data.empty() || entry.data.view() == "free") return "";
    loop_.Advance(entry.data.view() == "pause" ? 3s : command_time_);
    ++commands;
    return "";
  }
  absl::Status ApplyBatch(std::span<const Entry> entries, std::span<std::string> results) override {
    if (on_disk_) loop_.Advance(transaction_time);
    return RawStateMachine::ApplyBatch(entries, results);
  }
  std::optional<Stored> stored() const override {
    return on_disk_ ? std::optional(Stored{position_, ""}) : std::nullopt;
  }
  Format format() const override { return {"slow", 1}; }
  std::unique_ptr<StateExporter> Save() override { return nullptr; }
  std::unique_ptr<StateImporter> Load(uint32_t, Index) override { return nullptr; }

  int64_t commands = 0;
  Duration transaction_time{};

 private:
  ManualLoop& loop_;
  const Duration command_time_;
  const bool on_disk_;
  LogPosition position_;
  std::deque<Task> tasks_;
};

// The parameters are the time for one command, and whether whole batches are applied at once.
class Overload : public testing::TestWithParam<std::tuple<Duration, bool>> {
 protected:
  struct Host {
    Host(Overload& test, const NodeId& id, const NodeId& peer)
        : machine(test.loop_, test.command_time_, std::get<bool>(GetParam())),
          transport(test.network_, id, test.loop_),
          node(ConfigOf(id, peer), {test.loop_, test.loop_, test.loop_, machine, disk, transport, /*seed=*/id.size()},
               machine, nullptr) {}

    SimDisk disk{{}, /*seed=*/1};
    SlowMachine machine;
    InMemTransport transport;
    RaftNode node;
  };

  static NodeConfig ConfigOf(const NodeId& id, const NodeId& peer) {
    NodeConfig config{.core = {.self = id, .peers = {peer}}, .data_dir = "data"};
    config.snapshots.reserve_bytes = 0;
    if (id == "follower") config.core.timings.election_timeout *= 10;
    return config;
  }

  void SetUp() override {
    for (Host* host : {&leader_, &follower_}) ASSERT_EQ(host->node.Start(), absl::OkStatus());
    RunUntil([&] { return leader_.node.status().ready; });
    ASSERT_EQ(leader_.node.status().role, Role::kLeader);
  }
  void TearDown() override {
    int stopped = 0;
    for (Host* host : {&leader_, &follower_}) host->node.Stop([&] { ++stopped; });
    // A node stops only after the tasks of its state machine.
    while (stopped < 2) {
      loop_.Advance(1ms);
      for (Host* host : {&leader_, &follower_}) host->machine.RunTask();
    }
  }

  // Only the leader's state machine runs, because it alone answers proposals.
  void RunUntil(const std::function<bool()>& done) {
    while (!done()) {
      if (!leader_.machine.RunTask()) loop_.Advance(1ms);
    }
  }
  void RunUntilAnswered() {
    RunUntil([&] { return open_ == 0 && leader_.node.status().last_applied == leader_.node.status().last_index; });
  }

  // Proposes a command after `delay`, and counts its result in `counts`.
  void Propose(Host& host, Duration delay, Counts& counts, const std::string& command = "x",
               Duration timeout = kProposalTimeout) {
    ++open_;
    loop_.PostAt(loop_.Now() + delay, [this, &host, &counts, command, timeout] {
      const Time deadline = loop_.Now() + timeout;
      host.node.Propose(command, deadline, [this, &counts, deadline](const absl::StatusOr<Applied>& result) {
        // RaftNode answers a command that has reached the state machine even after its deadline.
        ++counts[result.ok() && loop_.Now() > deadline ? Code::kDeadlineExceeded : result.status().code()];
        --open_;
      });
    });
  }
  void Offer(Host& host, int percent_of_capacity, Duration time, Counts& counts) {
    for (Duration at{}; at < time; at += command_time_ * 100 / percent_of_capacity / costly_one_in_)
      Propose(host, at - at % tick_, counts,
              std::uniform_int_distribution(1, costly_one_in_)(random_) == 1 ? "x" : "free");
  }

  Counts ExpectProgress(Host& host, int percent_of_capacity) {
    Counts counts, after_20s, after_30s, last_write;
    Offer(host, percent_of_capacity, 30s, counts);
    loop_.PostAt(loop_.Now() + 20s, [&] { after_20s = counts; });
    loop_.PostAt(loop_.Now() + 30s, [&] { after_30s = counts; });
    Propose(host, 30s + kProposalTimeout, last_write);
    RunUntilAnswered();
    EXPECT_GE(after_30s[Code::kOk] - after_20s[Code::kOk], 10s / command_time_ * costly_one_in_ / 2)
        << percent_of_capacity << " %";
    EXPECT_EQ(last_write[Code::kOk], 1);
    EXPECT_GT(counts[Code::kResourceExhausted], 0);
    return counts;
  }

  const Duration command_time_ = std::get<Duration>(GetParam());
  Duration tick_ = 1ns;    // the proposals of one tick arrive together
  int costly_one_in_ = 1;  // the other commands cost nothing
  std::minstd_rand random_;
  int64_t open_ = 0;
  ManualLoop loop_;
  InMemNetwork network_{
      [this](const InMemEnvelope&, Task deliver) { loop_.PostAt(loop_.Now() + 1ms, std::move(deliver)); }};
  Host leader_{*this, "leader", "follower"}, follower_{*this, "follower", "leader"};
};

INSTANTIATE_TEST_SUITE_P(Machines, Overload, testing::Combine(testing::Values(2ms, 20ms, 200ms), testing::Bool()),
                         [](const auto& test) {
                           return std::to_string(std::get<Duration>(test.param) / 1ms) +
                                  (std::get<bool>(test.param) ? "MsOnDisk" : "MsInMemory");
                         });

TEST_P(Overload, LeaderRefusesTheExcessWithoutEffect) {
  for (const int percent : {200, 1000}) {
    leader_.machine.commands = 0;
    Counts counts = ExpectProgress(leader_, percent);
    EXPECT_EQ(leader_.machine.commands, counts[Code::kOk] + counts[Code::kDeadlineExceeded] + 1);
  }
}

TEST_P(Overload, ProposalsThatArriveInGroupsKeepSucceeding) {
  tick_ = 100ms;
  for (const int percent : {1000, 200}) ExpectProgress(leader_, percent);
}

TEST_P(Overload, ProposalsThroughAFollowerKeepSucceeding) {
  for (const int percent : {200, 1000}) ExpectProgress(follower_, percent);
}

TEST_P(Overload, ProposalsKeepSucceedingAmongCommandsThatCostNothing) {
  for (const int one_in : {3, 6}) {
    costly_one_in_ = one_in;
    ExpectProgress(leader_, 200);
  }
}

TEST_P(Overload, ShortTimeoutOfOneClientGetsNoOtherClientRefused) {
  Counts counts, impatient;
  // These two keep the backlog above half of the timeout for a while.
  Offer(leader_, 95, 10s, counts);
  Offer(leader_, 100, 3s, counts);
  for (Duration at{}; at < 10s; at += 1s) Propose(leader_, at, impatient, "free", 500ms);
  RunUntilAnswered();
  EXPECT_GT(impatient[Code::kResourceExhausted], 0);
  EXPECT_THAT(counts, testing::ElementsAre(testing::Key(Code::kOk)));
}

TEST_P(Overload, BurstOnAnIdleNodeIsNotRefused) {
  ExpectProgress(leader_, 200);
  Counts counts;
  Offer(leader_, 800, 500ms, counts);
  RunUntilAnswered();
  EXPECT_THAT(counts, testing::ElementsAre(testing::Key(Code::kOk)));
}

TEST_P(Overload, LightLoadIsNotRefusedAroundAPause) {
  // With a cost per transaction, small batches make a command seem much slower than it is.
  loop_.PostAt(loop_.Now() + 5s, [&] { leader_.machine.transaction_time = 50ms; });
  Counts counts;
  Offer(leader_, 10, 30s, counts);
  for (const Duration at : {0s, 10s, 20s}) Propose(leader_, at, counts, "pause");
  RunUntilAnswered();
  EXPECT_THAT(counts, testing::ElementsAre(testing::Key(Code::kOk)));
}

TEST_P(Overload, LoadJustBelowTheCapacityIsNotRefused) {
  Counts counts;
  Offer(leader_, 95, 30s, counts);
  RunUntilAnswered();
  EXPECT_THAT(counts, testing::ElementsAre(testing::Key(Code::kOk)));
}

}  // namespace
}  // namespace raftly
