// Runs the script control_plane.sh, which controls a cluster of three nodes with nothing but curl.
#include <gtest/gtest.h>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

TEST(ControlPlane, ScriptIsolatesLeaderAndObservesFailoverWithCurl) {
  if (RunToEnd({"/usr/bin/env", "curl", "--version"}).exit != 0) GTEST_SKIP() << "curl is not installed";
  TestCluster cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.WaitForLeader()) << cluster.ErrorOutput(1);
  std::vector<std::string> arguments = {"/bin/bash", RAFTLY_TEST_SOURCE_DIR "/control_plane.sh"};
  for (int node = 1; node <= 3; ++node) arguments.push_back("127.0.0.1:" + std::to_string(cluster.http_port(node)));
  const RunResult run = RunToEnd(arguments, 10 * kTimeout);
  EXPECT_EQ(run.exit, 0) << run.out << run.err;
}

TEST(ControlPlane, ScriptRequiresThreeAddresses) {
  const RunResult run = RunToEnd({"/bin/bash", RAFTLY_TEST_SOURCE_DIR "/control_plane.sh", "just-one"});
  EXPECT_EQ(run.exit, 1);
  EXPECT_EQ(run.err.substr(0, 6), "usage:") << run.err;
}

}  // namespace
}  // namespace raftly::test
