// Runs thousands of random steps with lost messages, crashes and partitions, and checks the safety properties in Figure
// 3 of the Raft paper.
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <random>

#include "absl/strings/str_cat.h"
#include "tests/core/support/virtual_cluster.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

class RandomWalk {
 public:
  explicit RandomWalk(uint64_t seed, size_t servers = 3, Protections protections = {},
                      size_t in_memory = size_t{1} << 20)
      : random_(seed),
        cluster_({.servers = servers,
                  .seed = seed,
                  .limits = {.entries_per_append = 2, .appends_in_flight = 2, .bytes_in_memory = in_memory},
                  .protections = protections}),
        nodes_(cluster_.names()) {}

  // Returns the first violated property, or an empty string.
  std::string Run(int steps) {
    for (int i = 0; i < steps && violation_.empty(); ++i) {
      Step();
      Check();
    }
    return violation_;
  }

  // Ends all faults, and checks that the cluster then elects a leader and all nodes commit the same log. Returns the
  // first violated property, or an empty string.
  std::string Recover() {
    cluster_.Heal();
    cluster_.Wait(3s);
    Check();
    const NodeId leader = cluster_.leader();
    if (leader.empty()) return "no leader in a quiet network";
    cluster_.Propose(leader, "last");
    cluster_.Wait(500ms);
    Check();
    for (const NodeId& node : nodes_) {
      if (cluster_[node].log() != cluster_[leader].log()) return node + " did not catch up";
      if (cluster_[node].core().commit() != cluster_[leader].core().log().last().index) return node + " did not commit";
    }
    return violation_;
  }

  size_t commits() const { return committed_.size(); }
  size_t elections() const { return leaders_.size(); }
  const std::vector<std::string>& trace() const { return cluster_.trace; }

 private:
  size_t Pick(size_t n) { return random_() % n; }
  const NodeId& AnyNode() { return nodes_[Pick(nodes_.size())]; }

  void Step() {
    const size_t dice = Pick(1000);
    const size_t queued = cluster_.network().size();
    if (dice < 500) {
      if (queued > 0) cluster_.Deliver(Pick(std::min<size_t>(queued, 8)));
    } else if (dice < 540) {
      if (queued > 0) cluster_.Drop(Pick(queued));
    } else if (dice < 560) {
      if (queued > 0) cluster_.Repeat(Pick(queued));
    } else if (dice < 760) {
      DrivenNode& node = cluster_[AnyNode()];
      // Sometimes make a disk write durable without telling the Raft core yet. A later FinishWrite() tells it.
      if (node.disk_is_busy() && Pick(4) == 0) {
        node.StoreWrite();
      } else if (node.disk_is_busy()) {
        node.FinishWrite();
      } else if (!node.reads.empty()) {
        node.FinishRead();
      }
      cluster_.Collect();
    } else if (dice < 860) {
      cluster_[AnyNode()].Wait(Duration(Pick(30'000'000)));
      cluster_.Collect();
    } else if (dice < 960) {
      cluster_.Propose(AnyNode(), std::to_string(++proposals_));
    } else if (dice < 972) {
      cluster_.Read(AnyNode());
    } else if (dice < 975) {
      const NodeId to = Pick(2) == 0 ? AnyNode() : NodeId();
      cluster_.TransferLeadership(AnyNode(), to);
    } else if (dice < 985) {
      cluster_.Crash(AnyNode());
    } else if (dice < 988) {
      cluster_.Isolate(AnyNode());
    } else {
      cluster_.Heal();
    }
    while (cluster_.network().size() > 60) cluster_.Drop(0);
  }

  void RecordViolation(const std::string& what) {
    if (violation_.empty()) violation_ = what;
  }

  void Check() {
    for (const NodeId& name : nodes_) {
      const DrivenNode& node = cluster_[name];
      CheckLeader(name, node.core());
      CheckCommitted(name, node);
      if (node.core().stable() > node.core().log().last().index)
        RecordViolation(name + ": an index after the end of its log is marked as durable");
    }
    if (++checks_ % 16 == 0) CheckLogs();
  }

  // Checks that each term has only one leader (Election Safety), and that a leader has all committed entries (Leader
  // Completeness).
  void CheckLeader(const NodeId& name, const RaftCore& core) {
    if (core.role() != Role::kLeader) return;
    const auto [known, is_new] = leaders_.emplace(core.term(), name);
    if (known->second != name) RecordViolation("two leaders in term " + std::to_string(core.term().value));
    if (!is_new) return;
    for (const auto& [index, entry] : committed_) {
      const Log& log = core.log();
      if (!log.Contains(index) || log.TermAt(index) != entry.term ||
          (log.IsInMemory(index) && log.At(index) != entry)) {
        RecordViolation(name + " leads without committed entry " + std::to_string(index.value));
      }
    }
  }

  // Checks that a committed entry never changes, on any node, even after a restart (State Machine Safety).
  void CheckCommitted(const NodeId& name, const DrivenNode& node) {
    for (size_t i = 0; i < node.committed.size(); ++i) {
      const Entry& entry = node.committed[i];
      if (entry.index.value != i + 1) RecordViolation(name + ": delivered out of order");
      const auto [known, unused] = committed_.emplace(entry.index, entry);
      if (known->second != entry) RecordViolation(name + ": another entry was committed at " + std::to_string(i + 1));
    }
  }

  // Checks that two logs with the same entry also agree on all earlier entries (Log Matching).
  void CheckLogs() {
    for (const NodeId& a : nodes_) {
      for (const NodeId& b : nodes_) {
        const Log& one = cluster_[a].core().log();
        const Log& other = cluster_[b].core().log();
        bool must_match = false;
        for (Index index = std::min(one.last().index, other.last().index); index; index = index - 1) {
          must_match = must_match || one.TermAt(index) == other.TermAt(index);
          if (must_match && one.TermAt(index) != other.TermAt(index))
            RecordViolation(absl::StrCat(a, " and ", b, ": logs do not match"));
          if (!one.IsInMemory(index) || !other.IsInMemory(index)) continue;
          if (must_match && one.At(index) != other.At(index))
            RecordViolation(absl::StrCat(a, " and ", b, ": logs do not match"));
        }
      }
    }
  }

  std::mt19937_64 random_;
  VirtualCluster cluster_;
  std::vector<NodeId> nodes_;
  std::map<Term, NodeId> leaders_;
  std::map<Index, Entry> committed_;
  std::string violation_;
  uint64_t proposals_ = 0;
  uint64_t checks_ = 0;
};

class RandomWalks : public testing::TestWithParam<uint64_t> {};

TEST_P(RandomWalks, Figure3_KeepAllProperties) {
  RandomWalk walk(GetParam(), 3 + 2 * (GetParam() % 2));
  EXPECT_EQ(walk.Run(4000), "");
  EXPECT_EQ(walk.Recover(), "");
  EXPECT_GT(walk.commits(), 2u);
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomWalks, testing::Range(uint64_t{1}, uint64_t{9}));

TEST_P(RandomWalks, Figure3_KeepAllPropertiesWithoutALogCache) {
  RandomWalk walk(GetParam(), 3 + 2 * (GetParam() % 2), {}, 0);
  EXPECT_EQ(walk.Run(4000), "");
  EXPECT_EQ(walk.Recover(), "");
  EXPECT_GT(walk.commits(), 2u);
}

TEST(RandomWalks, WithEqualSeedsAreEqual) {
  RandomWalk one(3), two(3);
  one.Run(2000);
  two.Run(2000);
  EXPECT_EQ(one.trace(), two.trace());
}

// Proves that the random walks can find bugs. With one of Raft's safety rules switched off, at least one walk must
// report a violation.
TEST(RandomWalks, FindAViolationWithoutAProtection) {
  for (const auto protection : {&Protections::log_matching, &Protections::quorum_commit}) {
    Protections protections = Without(protection, &Protections::pre_vote, &Protections::stickiness);
    std::string violation;
    for (uint64_t seed = 1; seed <= 200 && violation.empty(); ++seed) {
      violation = RandomWalk(seed, 3, protections).Run(4000);
    }
    EXPECT_NE(violation, "");
  }
}

}  // namespace
}  // namespace raftly
