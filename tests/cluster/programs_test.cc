// Tests what the programs print after a newcomer's mistakes, and that the server reads its file and environment.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/cluster/support/test_cluster.h"

namespace raftly::test {
namespace {

TEST(Programs, WrongFlagCausesOneLineWithTheNearestValidFlag) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{"raftly-server", "-peer", "x"}, R"(unknown flag "-peer"; did you mean -peers?)"},
      {{"raftly-server", "--Data_Dir=x"}, R"(unknown flag "--Data_Dir"; did you mean -data-dir?)"},
      {{"raftly-server", "-election", "5"}, R"(unknown flag "-election"; did you mean -election-timeout?)"},
      {{"raftly-server", "-verison"}, R"(unknown flag "-verison"; did you mean -version?)"},
      {{"raftly-server", "-colours"}, R"(unknown flag "-colours"; the nearest is -chaos, see --help)"},
      {{"raftly-client", ":1", "get", "k", "-stal"}, R"(unknown flag "-stal"; did you mean -stale?)"},
      {{"raftly-lab", "run", "--progres"}, R"(unknown flag "--progres"; did you mean --progress?)"},
      {{"raftly-lab", "catalog"}, R"(unknown command "catalog"; did you mean catalogue?)"},
      {{"raftly-sim", "--trcae"}, R"(unknown flag "--trcae"; did you mean --trace?)"},
      {{"raftly-scenarios", "--sed", "1"}, R"(unknown flag "--sed"; did you mean --seed?)"},
      {{"raftly-load", "--endpoint", ":1"}, R"(unknown flag "--endpoint"; did you mean --endpoints?)"},
  };
  for (auto [arguments, error] : cases) {
    const std::string program = std::exchange(arguments[0], RAFTLY_BIN_DIR "/" + arguments[0]);
    const RunResult result = RunToEnd(arguments);
    EXPECT_NE(result.exit, 0) << program;
    EXPECT_EQ(result.out, "");
    EXPECT_EQ(result.err, absl::StrCat(program, ": ", error, "\n"));
    EXPECT_THAT(RunToEnd({arguments[0], "--help"}).out, ::testing::HasSubstr("\nusage: " + program));
  }
}

TEST(Programs, ClientWithoutDeadlineFlagReportsThatNoServerAnswers) {
  const std::string address = Local(FreePorts(1)[0]);
  for (const std::vector<std::string>& command :
       {std::vector<std::string>{"get", "k"}, {"member", "list"}, {"watch", ""}}) {
    const RunResult result = RunToEnd({ClientBinary(), address, command[0], command[1]});
    EXPECT_EQ(result.exit, 1);
    EXPECT_THAT(result.err, ::testing::EndsWith("no answer from " + address + ": connection refused\n"));
  }
}

TEST(Programs, ClientPrintsTheSameVersionAsTheServer) {
  EXPECT_EQ(RunToEnd({ClientBinary(), "--version"}).out, RunToEnd({ServerBinary(), "-version"}).out);
}

TEST(Programs, ReadmeScriptComparesOutputsWithThePage) {
  const TemporaryDirectory directory;
  const std::string page = directory.path() + "/page.md";
  const auto check = [&](const std::string& text) {
    WriteFile(page, text);
    return RunToEnd({RAFTLY_TEST_SOURCE_DIR "/../../tools/readme.sh", page});
  };
  const std::string command = "```sh\necho took 17 ms\n```\n";
  const std::string output = "```text\ntook 3 ms\n```\n";
  const std::string correct = command + "<!-- output, except [0-9]+ -->\n" + output;
  const RunResult first = check(correct);
  if (first.out.find("skipped") != std::string::npos || first.err.find("run make build") != std::string::npos) {
    GTEST_SKIP() << first.out << first.err;
  }
  EXPECT_EQ(first.exit, 0) << first.out;
  EXPECT_THAT(check(command + "<!-- output -->\n" + output).err, ::testing::HasSubstr("a block failed, 0 ran"));
  EXPECT_THAT(check(correct + command).err, ::testing::HasSubstr("a block failed, 1 ran"));
}

TEST(Programs, ServerRejectsAnEndlessFileAndADirectory) {
  EXPECT_THAT(RunToEnd({ServerBinary(), "-config", "/dev/zero"}).err, ::testing::HasSubstr("larger than 16 MiB"));
  EXPECT_THAT(RunToEnd({ServerBinary(), "-config", "/"}).err, ::testing::HasSubstr("Is a directory"));
}

TEST(Programs, ServerReadsFileAndEnvironment) {
  const TemporaryDirectory directory;
  const std::vector<int> ports = FreePorts(2);
  const std::string file = directory.path() + "/node.conf";
  WriteFile(file, "id = from-file\ngrpc-addr = " + Local(ports[0]) + "\ndata-dir = " + directory.path() + "/data\n");
  const Process server({"/usr/bin/env", "RAFTLY_HTTP_ADDR=" + Local(ports[1]), ServerBinary(), "-config", file},
                       directory.path() + "/server");
  EXPECT_TRUE(Eventually([&] { return Ask(ports[1], "GET", "/status").Field("id") == "from-file"; }))
      << ReadFile(directory.path() + "/server.err");
}

}  // namespace
}  // namespace raftly::test
