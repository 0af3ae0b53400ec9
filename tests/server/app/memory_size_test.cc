// Tests how the server finds out how much memory it may use.
#include "server/app/config/memory_size.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <string>

#include "tests/support/process.h"

namespace raftly {
namespace {

uint64_t UsableMemoryWith(const std::string& groups, const std::map<std::string, std::string>& limits) {
  const test::TemporaryDirectory root;
  const auto create = [&](const std::string& path, const std::string& text) {
    std::filesystem::create_directories(std::filesystem::path(root.path() + path).parent_path());
    test::WriteFile(root.path() + path, text + "\n");
  };
  create("/proc/self/cgroup", groups);
  for (const auto& [path, limit] : limits) create("/sys/fs/cgroup/" + path, limit);
  return UsableMemory(root.path());
}

TEST(MemorySize, LowestLimitOfTheControlGroupAndItsAncestorsCounts) {
  EXPECT_EQ(UsableMemoryWith("0::/a/b/c",
                             {{"a/memory.max", "5000"}, {"a/b/memory.max", "max"}, {"a/b/c/memory.max", "7000"}}),
            5000u);
  EXPECT_EQ(UsableMemoryWith("0::/", {{"memory.max", "5000"}}), 5000u);
  EXPECT_EQ(UsableMemoryWith("5:cpu:/x\n4:memory:/a\n0::/", {{"memory/a/memory.limit_in_bytes", "5000"}}), 5000u);
  EXPECT_EQ(UsableMemoryWith("4:memory:/docker/id", {{"memory/memory.limit_in_bytes", "5000"}}), 5000u);
}

TEST(MemorySize, WithoutALimitTheMemoryOfTheMachineCounts) {
  const uint64_t machine = UsableMemoryWith("0::/", {{"memory.max", "max"}});
  EXPECT_GT(machine, Mebibytes(64));
  EXPECT_EQ(UsableMemoryWith("4:memory:/", {{"memory/memory.limit_in_bytes", "9223372036854771712"}}), machine);
}

TEST(MemorySize, DataGetsAnEighthAndLogsAndCachesShrinkBelowOneGibibyte) {
  const Options small = DefaultOptionsFor(Mebibytes(128)), large = DefaultOptionsFor(Mebibytes(8192));
  EXPECT_EQ(small.memory_limit_mib, 16);
  EXPECT_EQ(small.log_cache_mib, 8);
  EXPECT_EQ(small.watch_cache_mib, 4);
  EXPECT_EQ(small.snapshot_log_mib, 8);
  EXPECT_EQ(small.keep_log_mib, 2);
  EXPECT_EQ(small.http_memory_mib, 64);
  EXPECT_EQ(large.http_memory_mib, 512);
  EXPECT_EQ(large.memory_limit_mib, 1024);
  EXPECT_EQ(large.log_cache_mib, 64);
  EXPECT_EQ(large.watch_cache_mib, 32);
}

}  // namespace
}  // namespace raftly
