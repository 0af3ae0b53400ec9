// Injects faults into a test cluster. Each function begins one fault, and returns a handle that ends it.
//
//   FaultInjector inject(harness);
//   FaultInjector::Fault isolation = inject.Isolate(0);
//   ...
//   isolation.Heal();                        // or let it go out of scope, or isolation.HealAfter(2s)
//
// Faults are independent: healing the network does not restart a crashed node, and restarting a node does not heal its
// links. The injector adds the beginning and the end of each fault to the harness's timeline.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "chaos/harness/cluster_harness.h"

namespace raftly {

// Not thread-safe: call the injector from the same thread as the harness. The harness must outlive the injector, and
// the injector must outlive the Fault handles that it returns.
class FaultInjector {
 private:
  struct State {
    ClusterHarness& harness;
    absl::AnyInvocable<absl::Status()> undo;  // ends the fault; null once it has ended
  };

 public:
  class [[nodiscard]] Fault {
   public:
    Fault() = default;
    explicit Fault(std::shared_ptr<State> state) : state_(std::move(state)) {}
    Fault(Fault&&) noexcept = default;
    Fault& operator=(Fault&& other) noexcept;
    ~Fault() { (void)Heal(); }

    // Ends the fault. Later calls do nothing and return OK. If the fault is a crash, this restarts the node and returns
    // the status of ClusterHarness::Start.
    absl::Status Heal();
    void HealAfter(Duration delay);
    bool active() const { return state_ != nullptr && state_->undo != nullptr; }

   private:
    std::shared_ptr<State> state_;
  };

  explicit FaultInjector(ClusterHarness& harness) : harness_(harness) {}

  // ---- The network
  Fault Isolate(int node);                                      // cuts all links of `node`, in both directions
  Fault Partition(int a, int b);                                // cuts the link between `a` and `b`, in both directions
  Fault OneWay(int from, int to);                               // drops messages from `from` to `to`
  Fault Delay(int node, Duration delay, Duration jitter = {});  // delays messages in both directions
  Fault Loss(int node, double rate);                            // loses messages in both directions, 0 < rate <= 1
  // Heals all network faults that are still active.
  void HealNetwork();

  // ---- Processes
  Fault Crash(int node);

  // ---- Disks
  // The node must be down for these faults. Healing one restores the original bytes, unless the node is running again
  // or the file has changed since.

  // Simulates a log write that a power failure interrupted: appends an incomplete record of `entry` to the node's log.
  // `kept` is the number of bytes to write, and must be less than the record's size.
  Fault TearTail(int node, const Entry& entry, size_t kept);
  // Inverts the byte at `offset` of the node's log file. `offset` must be less than the size of the file.
  Fault FlipByte(int node, uint64_t offset);

  static size_t RecordBytes(const Entry& entry);

 private:
  struct Rules {
    int node;
    std::vector<Rule> rules;
  };

  Fault Begin(const std::string& name, bool of_network, absl::AnyInvocable<absl::Status()> undo);
  Fault Install(const std::string& name, std::vector<Rules> rules);
  Fault Overwrite(const std::string& name, int node, const std::string& before, const std::string& after);

  static void NoteHealed(ClusterHarness& harness, const std::string& name);

  ClusterHarness& harness_;
  std::vector<std::weak_ptr<State>> network_;
};

}  // namespace raftly
