// Tests Client::Follow with real servers that fail while money moves between accounts.
#include <gtest/gtest.h>

#include <atomic>
#include <csignal>
#include <random>
#include <thread>

#include "absl/strings/str_cat.h"
#include "tests/cluster/support/adders.h"

namespace raftly::test {
namespace {

TEST(FollowedPrefix, SumOfAccountsNeverVariesWhileNodesFail) {
  constexpr unsigned kAccounts = 40;
  using Op = client::Step::Op;
  TestCluster cluster(3, {"-election-timeout", "400", "-heartbeat", "80", "-watch-cache-mib", "1", "-snapshot-log-mib",
                          "1", "-keep-log-mib", "1"});
  cluster.StartAll();
  const auto writer = ClientOf(cluster, 1);
  std::atomic<uint64_t> written = 0, followed = 0;
  std::atomic<int> first_copies = 0;
  std::atomic<bool> lost = false;

  // Missing accounts count as 0, so the sum is always 0. The last change of each transaction is outside the prefix.
  std::jthread transfers([&](const std::stop_token& stop) {
    for (std::minstd_rand random; !stop.stop_requested();) {
      const auto account = [&] { return absl::StrCat("bank/", random() % kAccounts); };
      const auto done = writer->Transact({.then = {{.op = Op::kAdd, .key = account(), .delta = -7},
                                                   {.op = Op::kAdd, .key = account(), .delta = 7},
                                                   {.op = Op::kPut, .key = "other", .value = std::string(2000, 'x')}}});
      if (done.ok()) written = done->index;
    }
  });
  const auto check_sum = [](const client::PrefixCopy& copy) {
    int64_t sum = 0;
    for (const auto& [key, found] : copy.keys) {
      sum += std::stoll(found.value);
      EXPECT_LE(found.version, copy.index) << key;
    }
    EXPECT_EQ(sum, 0) << "at index " << copy.index;
  };
  const std::jthread follower([&](const std::stop_token& stop) {
    const auto on_copy = [&](const client::PrefixCopy& copy) {
      check_sum(copy);
      EXPECT_GE(copy.index, followed);
      followed = copy.index;
      lost = !copy.error.ok();
      return true;
    };
    const auto client = ClientOf(cluster, 2, milliseconds(1500));
    absl::Status end;
    do {
      end = client->Follow({.prefix = "bank/", .limit = 7}, on_copy, stop);
    } while (absl::IsUnavailable(end) && followed == 0);
    EXPECT_EQ(end.code(), absl::StatusCode::kCancelled) << end;
  });
  const auto make_progress = [&] {
    const uint64_t goal = written + 100;
    const auto once = [&](const client::PrefixCopy& copy) {
      check_sum(copy);
      ++first_copies;
      return false;
    };
    EXPECT_EQ(ClientOf(cluster, 3)->Follow({.prefix = "bank/", .limit = 3}, once), absl::OkStatus());
    return Eventually([&] { return followed > goal && !lost; });
  };

  for (int node = 1; node <= 3; ++node) {
    ASSERT_TRUE(make_progress());
    cluster.Kill(node);
    ASSERT_TRUE(writer->Put("ballast", std::string(1 << 20, 'x')).ok());  // causes a snapshot, and empties the caches
    ASSERT_TRUE(make_progress());
    cluster.Start(node);
  }
  for (int node = 1; node <= 3; ++node) cluster.Kill(node);
  ASSERT_TRUE(Eventually([&] { return lost.load(); }));
  cluster.StartAll();
  ASSERT_TRUE(make_progress());
  transfers = {};
  EXPECT_TRUE(Eventually([&] { return followed >= written; })) << "the last transfer needs no further write";
  EXPECT_EQ(first_copies, 7);
}

}  // namespace
}  // namespace raftly::test
