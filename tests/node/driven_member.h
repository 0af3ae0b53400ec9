// The parts of the node "a" that its decisions depend on, in a cluster of a, b and c. Nothing runs by itself.
#pragma once

#include <utility>

#include "raft/membership/member_table.h"
#include "raft/membership/node_identity.h"
#include "tests/core/support/driver.h"
#include "tests/support/faulty_files.h"

namespace raftly::testing {

// The data directory of the nth member, and the random id of its process.
inline std::string DirectoryOf(uint64_t n) { return UniqueId(1, n); }
inline uint64_t RunIdOf(uint64_t n) { return 100 + n; }

struct DrivenMember {
  explicit DrivenMember(DrivenNode driven) : node(std::move(driven)) {
    files.Put(IdentityPath("data"), EncodeIdentity({.node_id = "a", .incarnation = DirectoryOf(1)}));
    identity.LoadFile().IgnoreError();
    Members first{.configuration = core().configuration(), .admission_keys = {"key"}};
    uint64_t n = 0;
    for (const char* id : {"a", "b", "c"}) {
      ++n;
      first.nodes[id] = {.incarnation = DirectoryOf(n), .run_id = RunIdOf(n)};
    }
    members.Record(Index{}, EncodeMembers(first));
    members.SwitchTo(core().configuration(), Index{}, Index{});
  }
  const RaftCore& core() const { return node.core(); }
  Time now() const { return node.now(); }

  DrivenNode node;
  FaultyFiles files;
  NodeIdentity identity{
      files, "data", "a", {.incarnation = DirectoryOf(1), .cluster_id = UniqueId(7, 7), .run_id = RunIdOf(1)}};
  MemberTable members{{}};
};

// Returns a leader whose no-op is on all nodes and committed.
inline DrivenNode EstablishedLeader(const NodeSetup& setup = {}) {
  DrivenNode a = Leader(setup);
  a.FinishWrites();
  for (const char* peer : {"b", "c"}) a.AnswerFrom(peer, Accept(a.core().term().value));
  return a;
}

}  // namespace raftly::testing
