#include "raft/membership/founder_guard.h"

#include <gtest/gtest.h>

#include "raft/repair/offline.h"

namespace raftly {
namespace {

// A request of the first cluster reaches its founder, which has lost its directory.
struct Founder {
  bool Refuses() const { return FounderGuard(may_found).ShowsSecondCluster(header, own, members, last); }

  bool may_found = true;
  MessageHeader header{.cluster_id = "first", .to = "a", .incarnation = "peer", .to_incarnation = "old"};
  Identity own{.cluster_id = "second", .node_id = "a", .incarnation = "new"};
  Members members{.configuration = {}, .nodes = {{"a", {}}}};
  Index last{3};
};

TEST(FounderGuard, RecognizesARequestOfTheFirstCluster) { EXPECT_TRUE(Founder().Refuses()); }

TEST(FounderGuard, IgnoresOtherCases) {
  const auto refuses_after = [](auto change) {
    Founder founder;
    change(founder);
    return founder.Refuses();
  };
  EXPECT_FALSE(refuses_after([](Founder& it) { it.may_found = false; }));
  EXPECT_FALSE(
      refuses_after([](Founder& it) { it.last = IndexAfterRestore(Index{3}, /*wall_clock_ms=*/1'800'000'000'000); }));
  EXPECT_FALSE(refuses_after([](Founder& it) { it.members.nodes["b"]; }));
  EXPECT_FALSE(refuses_after([](Founder& it) { it.header.to = "b"; }));
  EXPECT_FALSE(refuses_after([](Founder& it) { it.header.cluster_id = "second"; }));
  EXPECT_FALSE(refuses_after([](Founder& it) { it.header.to_incarnation = "new"; }));
  EXPECT_FALSE(refuses_after([](Founder& it) { it.header.to_incarnation = ""; }));
}

}  // namespace
}  // namespace raftly
