// Tests that leases and idempotency records do not depend on the wall clock of a real leader.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "tests/cluster/support/test_cluster.h"
#include "tests/support/process.h"

namespace raftly::test {
namespace {

TEST(WallClock, JumpsOnTheLeaderNeitherHastenNorStopExpiry) {
  const TemporaryDirectory directory;
  const std::string ahead = directory.path() + "/ahead";
  const TestCluster cluster(1);
  std::vector<std::string> arguments = cluster.Arguments(1);
  arguments.insert(arguments.begin(), {"/usr/bin/env", std::string("LD_PRELOAD=") + RAFTLY_CLOCK_JUMP,
                                       "CLOCK_JUMP_FILE=" + ahead, "ASAN_OPTIONS=verify_asan_link_order=0"});
  const Process server(arguments, directory.path() + "/server");

  // Repeats a request until it succeeds.
  const auto send = [&](const std::string& method, const std::string& path, const std::string& body = "") {
    Answer answer;
    EXPECT_TRUE(Eventually([&] { return (answer = cluster.Ask(1, method, path, body)).status == 200; })) << path;
    return answer;
  };
  const auto grant = [&](const std::string& ttl_ms) {
    return "/api/leases/" + send("POST", "/api/leases", "{\"ttl_ms\":" + ttl_ms + "}").Field("id");
  };
  const auto short_lease_expires = [&] {
    const std::string path = grant("1000");
    return Eventually([&] { return cluster.Ask(1, "GET", path).status == 404; });
  };
  const auto counts_once = [&] {
    return Ask(cluster.http_port(1), "POST", "/keys/n", R"({"add":1})", kTimeout, {{"Idempotency-Key", "once"}})
               .Field("value") == "1";
  };
  const auto wall_clock_ms = [&] { return std::stoll(send("GET", "/api/cluster").Field("timestamp")); };

  ASSERT_TRUE(Eventually(counts_once));
  const auto begin = std::chrono::steady_clock::now();
  const std::string lease = grant("3600000");
  const auto counted = [&] { return milliseconds(3'600'000 - std::stoll(send("GET", lease).Field("remaining_ms"))); };
  ASSERT_TRUE(Eventually([&] { return counted().count() > 0; }));

  const auto before_ms = wall_clock_ms();
  WriteFile(ahead, "");
  ASSERT_TRUE(Eventually([&] { return wall_clock_ms() > before_ms + 3'600'000; }));
  ASSERT_TRUE(short_lease_expires());
  const milliseconds used = counted();
  EXPECT_LE(used, std::chrono::steady_clock::now() - begin);
  EXPECT_TRUE(Eventually(counts_once));

  std::filesystem::remove(ahead);
  EXPECT_TRUE(short_lease_expires()) << "after the clock was set back";
}

}  // namespace
}  // namespace raftly::test
