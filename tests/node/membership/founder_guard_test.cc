#include "raft/membership/founder_guard.h"

#include <gtest/gtest.h>

#include "raft/repair/offline.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;

// A request of the first cluster reaches its founder, which has lost its directory.
struct Founder {
  bool Refuses(Time at = {}) const {
    FounderGuard guard(may_found);
    guard.OnMisdirected(header, own, members, last, Time{});
    return guard.RefusesClients(at);
  }

  bool may_found = true;
  MessageHeader header{.cluster_id = "first", .to = "a", .incarnation = "peer", .to_incarnation = "old"};
  Identity own{.cluster_id = "second", .node_id = "a", .incarnation = "new"};
  Members members{.configuration = {}, .nodes = {{"a", {}}}};
  Index last{3};
};

TEST(FounderGuard, RefusesUntilTheRequestsEnd) {
  EXPECT_TRUE(Founder().Refuses(Time(29s)));
  EXPECT_FALSE(Founder().Refuses(Time(30s)));
}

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
