// Describes the key-value server to the simulator, through the interface that all applications use.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "chaos/kv/exactly_once_checker.h"
#include "chaos/kv/history.h"
#include "chaos/kv/kv_machine.h"
#include "chaos/kv/kv_workload.h"
#include "chaos/kv/lease_checker.h"
#include "chaos/kv/repeating_caller.h"
#include "chaos/kv/watch_checker.h"
#include "raftly/sim/application.h"
#include "server/kv/cluster_clock.h"

namespace raftly {

class KvApplication : public sim::Application<KvMachine> {
 public:
  // Some of the `protections` are rules of the key-value server. Tests switch them off to plant a bug.
  KvApplication(const sim::Profile& profile, const Protections& protections);

  // Returns the key-value form of an operation whose request came from NextRequest.
  Operation OperationOf(const sim::Operation& operation) const;
  // Describes the choices that this application has made for its seed, in addition to the simulator's settings.
  std::string DescribeWorkload() const;

  std::unique_ptr<KvMachine> NewStateMachine() override { return std::make_unique<KvMachine>(protections_); }
  uint64_t Digest(const KvMachine& machine) override { return machine.hash(); }
  sim::Request NextRequest(Random& random, const sim::Client& client) override;
  // The query is a key. The response is an encoded WriteOutcome, whose version is 0 if the key is absent.
  std::string Read(const KvMachine& machine, std::string_view query) override;

  std::unique_ptr<sim::Model> NewModel() override;
  std::vector<std::string> KeysOf(const sim::Operation& operation) override;

  std::string DescribeRequest(const sim::Request& request) override;
  std::string DescribeResponse(const sim::Request& request, std::string_view response) override;
  std::map<std::string, std::string> DescribeState(const KvMachine& machine) override { return machine.all(); }

  void OnClusterCreated(const std::function<Time()>& now) override { now_ = now; }
  absl::Status OnApplied(int node, const Entry& entry, const KvMachine& machine) override;
  absl::Status OnResponse(std::string_view command, Index index, std::string_view response) override;
  absl::Status OnCompleted(const sim::Operation& completed) override;
  absl::Status CheckEventually(const KvMachine& machine) override { return LeaseChecker::CheckAllEnded(machine); }
  absl::Status CheckFinalState(const KvMachine& machine, const sim::History& history) override;
  bool Succeeded(const sim::Operation& operation) override;

  sim::Proposal BeforePropose(const KvMachine& machine, std::string command) override;
  std::shared_ptr<void> StartBackgroundWork(KvMachine& machine, RaftNode& node, EventLoop& loop) override;

  // The store's snapshots already consist of many parts.
  bool StretchesSnapshots() override { return false; }
  std::optional<std::string> LargeWrite(size_t bytes) override;
  std::optional<std::string> WriteOfBytes(std::string_view value) override { return PutCommand("unread", value); }
  std::optional<std::string> WriteToCorrupt(std::string_view name) override { return PutCommand(name, "value"); }
  Bytes MemoryToCorrupt(const KvMachine& machine, std::string_view name) override;

  // The clients keep the versions and leases that they know from the old cluster.
  void OnRestored(const KvMachine& machine, Index index) override;

 protected:
  virtual TickIntervals Ticks() const;

 private:
  // The settings that only runs with complex clients use.
  struct Features {
    OperationGenerator::Shares shares;
    // How often the leader advances the replicated clock, which decides when saved responses expire. 0 means never.
    Duration clock_every{};
    IdempotencyLimits saved_responses;
    // How often the leader advances that clock while leases exist. 0 means that the clients use no leases.
    Duration lease_clock_every{};
  };
  static Features ChooseFeatures(const sim::Profile& profile);
  void Report(const Violation& violation);

  const Protections protections_;
  const Features features_;
  KvWorkload workload_;
  Index applied_;           // the highest index that any node has applied, which GET /api/index would return
  History operations_;      // The operation with the number n is at position n - 1.
  History restored_keys_;   // after a restore: one put for each key of the backup
  absl::Status violation_;  // the first violation that a checker has reported since the last call of a check
  ExactlyOnceChecker exactly_once_;
  WatchChecker watches_;
  LeaseChecker leases_;
  RepeatingCaller repeating_caller_;
  std::function<Time()> now_;
};

}  // namespace raftly
