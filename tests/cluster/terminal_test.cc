// Tests what a server does when the terminal in which it was started is closed.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <optional>
#include <string>

#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

class Terminal : public ::testing::Test {
 protected:
  // Starts a server in a new terminal, waits until the server is ready, and closes the terminal. `wrapper` is a command
  // such as nohup, or empty.
  void StartAndHangUp(const std::string& wrapper) {
    const int terminal = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
    ASSERT_TRUE(terminal >= 0 && grantpt(terminal) == 0 && unlockpt(terminal) == 0);
    // The shell leads a new session, so the first terminal that the shell opens becomes its controlling terminal.
    const std::string script = "exec env --default-signal=HUP " + wrapper + " \"$@\" <" + ptsname(terminal);
    std::vector<std::string> arguments = cluster_.Arguments(1);
    arguments.insert(arguments.begin(), {"/bin/sh", "-c", script, "sh"});
    server_.emplace(arguments, directory_.path() + "/server");
    EXPECT_TRUE(Eventually([&] { return cluster_.Put(1, "k", "v").status == 200; })) << Log();
    close(terminal);
  }
  std::string Log() const { return ReadFile(directory_.path() + "/server.err"); }

  const TestCluster cluster_{1};
  const TemporaryDirectory directory_;
  std::optional<Process> server_;
};

TEST_F(Terminal, ClosingItStopsTheServerCleanly) {
  ASSERT_NO_FATAL_FAILURE(StartAndHangUp(""));
  EXPECT_EQ(server_->WaitForExit(kTimeout), 0);
  EXPECT_THAT(Log(), ::testing::HasSubstr("stopping signal=SIGHUP"));
}

TEST_F(Terminal, ClosingItDoesNotStopAServerUnderNohup) {
  ASSERT_NO_FATAL_FAILURE(StartAndHangUp("nohup"));
  EXPECT_EQ(cluster_.Put(1, "k", "still running").status, 200);
  // Linux delivers a pending SIGHUP before SIGTERM. So if the server logs SIGTERM as its reason to stop, it has
  // survived the SIGHUP.
  server_->Signal(SIGTERM);
  EXPECT_EQ(server_->WaitForExit(kTimeout), 0);
  EXPECT_THAT(Log(), ::testing::HasSubstr("stopping signal=SIGTERM"));
}

}  // namespace
}  // namespace raftly::test
