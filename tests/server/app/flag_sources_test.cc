// Tests how raftly-server reads flags from a configuration file and from the environment.
#include "server/app/config/flag_sources.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <regex>
#include <string>
#include <vector>

#include "server/app/config/options.h"

namespace raftly {
namespace {

using ::testing::StartsWith;

// Parses a command line in a world in which the only file is "a.conf".
absl::StatusOr<Options> ParseWithFile(const std::string& file, const std::vector<std::string>& arguments,
                                      const std::map<std::string, std::string>& variables = {}) {
  const auto read_file = [&](const std::string& path) -> absl::StatusOr<std::string> {
    if (path == "a.conf") return file;
    return absl::InvalidArgumentError("cannot read " + path);
  };
  return ParseOptions(arguments, {}, {.variables = variables, .read_file = read_file});
}

std::string MessageOf(const absl::StatusOr<Options>& options) { return std::string(options.status().message()); }

TEST(FlagSources, FileMayContainCommentsBlankLinesAndWindowsLineEnds) {
  const auto options = ParseWithFile(
      "# node a\n\n  id=a\r\ngrpc-addr = :1\nhttp-addr\t=\t:2\npeers = b=:3\ndata-dir = my data#1\nchaos = false",
      {"-config", "a.conf"});
  ASSERT_TRUE(options.ok()) << options.status();
  EXPECT_EQ(options->id, "a");
  EXPECT_EQ(options->http, (Address{"", 2}));
  EXPECT_EQ(options->peers, (std::map<NodeId, Address>{{"b", {"localhost", 3}}}));
  EXPECT_EQ(options->data_dir, "my data#1");
  EXPECT_FALSE(options->chaos);
}

TEST(FlagSources, CommandLineOverridesEnvironmentWhichOverridesFile) {
  const auto options =
      ParseWithFile("id = file\ndata-dir = file\nreserve-mib = 7", {"-id", "line", "-config", "a.conf"},
                    {{"RAFTLY_ID", "variable"}, {"RAFTLY_DATA_DIR", "variable"}, {"RAFTLY_CONFIG", "other.conf"}});
  ASSERT_TRUE(options.ok()) << options.status();
  EXPECT_EQ(options->id, "line");
  EXPECT_EQ(options->data_dir, "variable");
  EXPECT_EQ(options->reserve_mib, 7);
}

TEST(FlagSources, VariablesOfKubernetesAndOfOurToolsAreIgnored) {
  const auto options = ParseWithFile("", {},
                                     {{"RAFTLY_SERVICE_HOST", "10.0.0.1"},
                                      {"RAFTLY_SERVICE_PORT_HTTP", "8001"},
                                      {"RAFTLY_PORT", "tcp://10.0.0.1:8001"},
                                      {"RAFTLY_PEERS_PORT", "tcp://10.0.0.1:7001"},
                                      {"RAFTLY_0_PORT_8001_TCP", "tcp://10.0.0.1:8001"},
                                      {"RAFTLY_PORT_8001_TCP_PORT", "8001"},
                                      {"RAFTLY_PORT_8001_TCP_ADDR", "10.0.0.1"},
                                      {"RAFTLY_BIN_DIR", "bin"},
                                      {"RAFTLY_VERSION", "1"},
                                      {"RAFTLY_WERROR", "ON"},
                                      {"RAFTLY_PORTABLE", "ON"},
                                      {"RAFTLY_SEEDS", "100"},
                                      {"TOKENS", ""}});
  ASSERT_TRUE(options.ok()) << options.status();
  EXPECT_EQ(options->action, Options::Action::kServe);
  EXPECT_THAT(options->warnings, ::testing::IsEmpty());
}

TEST(FlagSources, MisspelledVariableStopsTheStart) {
  for (const std::string name :
       {"RAFTLY_TOKENS_FILE", "RAFTLY_TOKEN", "raftly_tokens", "RAFTLY_TOKEN_FILE", "RAFTLY_AUTH_TOKEN"}) {
    EXPECT_EQ(MessageOf(ParseWithFile("", {}, {{name, "tokens.json"}})),
              "unknown variable \"" + name + "\"; did you mean RAFTLY_TOKENS?");
  }
}

TEST(FlagSources, SecondFileDoesNotSilentlyReplaceTheFirst) {
  EXPECT_EQ(MessageOf(ParseWithFile("", {"-config=a", "-config=b"})), "flag -config: the server reads only one file");
}

TEST(FlagSources, VariableThatResemblesNoFlagCausesAWarning) {
  EXPECT_THAT(ParseWithFile("", {}, {{"RAFTLY_URL", "http://raftly:8001"}}).value().warnings,
              ::testing::ElementsAre("variable RAFTLY_URL sets no flag and is ignored"));
}

TEST(FlagSources, UnsetShellVariableDoesNotRemoveASetting) {
  EXPECT_THAT(MessageOf(ParseWithFile("", {}, {{"RAFTLY_TOKENS", ""}})),
              StartsWith("RAFTLY_TOKENS: the variable is empty"));
  EXPECT_EQ(MessageOf(ParseWithFile("", {"-config="})), "flag -config: the file name is empty");
  EXPECT_EQ(MessageOf(ParseWithFile("", {"-data-dir", "-chaos=false"})), "flag -data-dir needs a value");
}

TEST(FlagSources, InspectIsNotOverriddenByRecover) {
  EXPECT_FALSE(ParseWithFile("", {"-inspect=d", "-recover=d"}).ok());
}

TEST(FlagSources, EveryFlagInTheHelpTextIsACommandOrCanBeSetInBothWays) {
  const std::string usage = Usage();
  const std::string settings = usage.substr(0, usage.find("\n  -health-check"));
  const std::regex flag("\n  -([a-z-]+)");
  int count = 0;
  for (std::sregex_iterator it(settings.begin(), settings.end(), flag), end; it != end; ++it, ++count) {
    const std::string name = (*it)[1];
    if (name == "config") continue;
    const auto expected = ParseWithFile("", {"-" + name + "=1"});
    for (const auto& options :
         {ParseWithFile(name + " = 1", {"-config=a.conf"}), ParseWithFile("", {}, {{VariableOf(name), "1"}})}) {
      ASSERT_EQ(options.ok(), expected.ok()) << name;
      EXPECT_THAT(MessageOf(options), ::testing::EndsWith(MessageOf(expected)));
      EXPECT_TRUE(!options.ok() || std::ranges::count(options->flags, name, &FlagValue::name) == 1) << name;
    }
  }
  EXPECT_GT(count, 30);
}

TEST(FlagSources, ErrorsNameFileAndLine) {
  const std::map<std::string, std::string> errors = {
      {"peer = b=:1", "unknown flag \"peer\"; did you mean peers?"},
      {"-chaos = true", "unknown flag \"-chaos\"; did you mean chaos?"},
      {"chaos", "the line must have the form name = value"},
      {"peers b=:1", "the line must have the form name = value"},
      {"id = b", "flag -id is already set at a.conf:1"},
      {"recover = data", "flag -recover is not allowed in a configuration file"},
      {"config = a.conf", "flag -config is not allowed in a configuration file"},
      {"data-dir = \"data\"", "write the value without quotes"},
      {"data-dir = data # the log", "write the value without quotes"},
      {"heartbeat = soon", "flag -heartbeat: \"soon\": must be milliseconds"},
      {"heartbeat = 900", "flag -heartbeat: \"900\": must be below -election-timeout"},
  };
  for (const auto& [line, error] : errors) {
    EXPECT_THAT(MessageOf(ParseWithFile("id = a\n# comment\n" + line, {"-config=a.conf"})),
                StartsWith("a.conf:3: " + error));
  }
}

TEST(FlagSources, ErrorsNameTheVariable) {
  EXPECT_THAT(MessageOf(ParseWithFile("", {}, {{"RAFTLY_PRE_VOTE", "maybe"}})),
              StartsWith("RAFTLY_PRE_VOTE: flag -pre-vote: \"maybe\""));
  EXPECT_EQ(MessageOf(ParseWithFile("", {}, {{"RAFTLY_CONFIG", "b.conf"}})), "RAFTLY_CONFIG: cannot read b.conf");
}

TEST(FlagSources, CommandsIgnoreTheEnvironmentButReadAnExplicitFile) {
  const std::map<std::string, std::string> variables = {{"RAFTLY_PEERS", "b=:1"}, {"RAFTLY_CONFIG", "a.conf"}};
  EXPECT_TRUE(ParseWithFile("peers = c=:1", {"-recover=d"}, variables).value().peers.empty());
  EXPECT_TRUE(ParseWithFile("peers = c=:1", {"-recover=d", "-config=a.conf"}, variables).value().peers.contains("c"));
}

}  // namespace
}  // namespace raftly
