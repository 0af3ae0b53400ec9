// Tests the command line of raftly-client.
#include "server/client/command_line.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_split.h"
#include "raftly/client.h"
#include "server/client/endpoints.h"

namespace raftly {
namespace {

using ::testing::HasSubstr;
using Verb = ClientCommand::Verb;

std::vector<std::string> Words(const std::string& line) { return absl::StrSplit(line, ' ', absl::SkipEmpty()); }

ClientCommand Parsed(const std::vector<std::string>& words) {
  const auto command = ParseClientCommand(words);
  EXPECT_TRUE(command.ok()) << command.status();
  return command.value_or(ClientCommand());
}
ClientCommand Parsed(const std::string& line) { return Parsed(Words(line)); }

std::string Error(const std::string& line) { return std::string(ParseClientCommand(Words(line)).status().message()); }

ClientCommand At8001(Verb verb, const std::string& key = "", const std::string& value = "") {
  return {.endpoints = {":8001"}, .verb = verb, .key = key, .value = value};
}

TEST(CommandLine, ParsesServerAddresses) {
  for (const char* text : {"host:8001", "http://host:8001", "http://host:8001/", "https://host:8001"}) {
    const auto endpoint = client::ParseEndpoint(text);
    ASSERT_TRUE(endpoint.ok()) << text;
    EXPECT_EQ(endpoint->address, (Address{"host", 8001})) << text;
    EXPECT_EQ(endpoint->tls, text[4] == 's');
  }
  EXPECT_EQ(client::ParseEndpoint(":8001")->address, (Address{"", 8001}));
  EXPECT_EQ(client::ParseEndpoint("https://host")->address, (Address{"host", 443}));
  for (const char* text : {"", "host", "host:", "http://", "https://", "host:1/path"}) {
    EXPECT_FALSE(client::ParseEndpoint(text).ok()) << text;
  }
  EXPECT_EQ(Parsed(":1,https://host:2 status").endpoints, (std::vector<std::string>{":1", "https://host:2"}));
  EXPECT_THAT(Error(":1,nonsense status"), HasSubstr("address \"nonsense\""));
  EXPECT_THAT(Error(":1, status"), HasSubstr("address \"\""));
  EXPECT_THAT(Error("-ca f https://a:1,:2 status"), HasSubstr("https://"));
  EXPECT_THAT(Error(":2 status -ca f"), HasSubstr("https://"));
}

absl::StatusOr<ClientCommand> ParsedWith(const std::map<std::string, std::string>& variables, const std::string& line) {
  return ParseClientCommand(
      Words(line), [&](const char* name) { return variables.contains(name) ? variables.at(name).c_str() : nullptr; });
}

TEST(CommandLine, VariablesApplyOnlyWithoutAnAddress) {
  const std::map<std::string, std::string> variables = {
      {"RAFTLY_CLIENT_ADDR", "https://a,https://b"}, {"RAFTLY_CLIENT_CA", "ca"}, {"RAFTLY_CLIENT_TOKEN_FILE", "token"}};
  ClientCommand expected = {.endpoints = {"https://a", "https://b"}, .ca_certificates = "ca", .token_file = "token"};
  EXPECT_EQ(*ParsedWith(variables, "status"), expected);
  expected.token_file = "mine";
  EXPECT_EQ(*ParsedWith(variables, "status -token-file mine"), expected);
  EXPECT_EQ(*ParsedWith(variables, ":8001 status"), At8001(Verb::kStatus));
  EXPECT_EQ(ParsedWith({}, "get status")->endpoints, std::vector<std::string>{"localhost:8001"});
}

TEST(CommandLine, WrongAddressNeverSelectsTheDefault) {
  EXPECT_FALSE(ParseClientCommand({"", "delete", "k"}).ok());
  EXPECT_THAT(Error("localhost status"), HasSubstr("address \"localhost\""));
  EXPECT_THAT(Error("gte k"), HasSubstr("unknown command \"gte\""));
  EXPECT_THAT(Error("members list"), HasSubstr("did you mean member?"));
  EXPECT_FALSE(ParsedWith({{"RAFTLY_CLIENT_ADDR", ""}}, "status").ok());
  EXPECT_THAT(std::string(ParsedWith({{"RAFTLY_CLIENT_ADDR", "far:1"}, {"RAFTLY_CLIENT_TOKEN_FILE", "f"}}, "status")
                              .status()
                              .message()),
              HasSubstr("-allow-plaintext-token"));
}

TEST(CommandLine, EveryCommandHasItsOwnHelp) {
  for (const char* command : {"put", "get", "delete", "add", "append", "list", "watch", "txn", "import", "lock",
                              "lease", "status", "health", "backup", "verify", "member", "member list", "leader"})
    EXPECT_THAT(ClientUsage(command).value_or(""), HasSubstr("\n  " + std::string(command) + " "));
  EXPECT_THAT(*ClientUsage("lease"), testing::Not(HasSubstr("leader")));
}

TEST(CommandLine, ParsesBasicCommands) {
  EXPECT_EQ(Parsed(":8001 put k v"), At8001(Verb::kPut, "k", "v"));
  EXPECT_EQ(Parsed({":8001", "put", "k", ""}), At8001(Verb::kPut, "k", ""));
  EXPECT_EQ(Parsed(":8001 get k"), At8001(Verb::kGet, "k"));
  EXPECT_EQ(Parsed(":8001 delete k"), At8001(Verb::kDelete, "k"));
  EXPECT_EQ(Parsed(":8001 status"), At8001(Verb::kStatus));
  EXPECT_EQ(Parsed("verify f").file, "f");
  EXPECT_EQ(Parsed(":8001 backup f").file, "f");
  for (const char* line :
       {"", ":8001", ":8001 put k", ":8001 get", ":8001 get a b", ":8001 status x", ":8001 drop k", "verify"}) {
    EXPECT_FALSE(ParseClientCommand(Words(line)).ok()) << line;
  }
  EXPECT_FALSE(ParseClientCommand({":8001", "get", ""}).ok());
  EXPECT_EQ(Error(":8001 put k"), "\"put\" takes 2 arguments, not 1");
  EXPECT_EQ(Error("-ca"), "flag -ca needs a file");
}

TEST(CommandLine, MistypedFlagOrCommandGetsSuggestion) {
  EXPECT_EQ(Error("-jsno :1 status"), "unknown flag \"-jsno\"; did you mean -json?");
  EXPECT_EQ(Error(":1 get k -stal"), "unknown flag \"-stal\"; did you mean -stale?");
  EXPECT_EQ(Error(":1 put k v --if-verison 7"), "unknown flag \"--if-verison\"; did you mean -if-version?");
  EXPECT_EQ(Error(":1 list -al"), "unknown flag \"-al\"; did you mean -all?");
  EXPECT_EQ(Error("-stale :1 get k"), "flag -stale must follow the command");
  EXPECT_EQ(Error(":1 del k"), "unknown command \"del\"; did you mean delete?");
  EXPECT_EQ(Error(":1 members list"), "unknown command \"members\"; did you mean member?");
}

TEST(CommandLine, DeadlineFlagRemovesFirstContactTimeout) {
  EXPECT_EQ(Parsed(":1 get k").first_contact_timeout, std::chrono::seconds(1));
  EXPECT_EQ(Parsed(":1 get k -deadline 10").first_contact_timeout, std::nullopt);
}

TEST(CommandLine, ArgumentsMayLookLikeFlags) {
  EXPECT_EQ(Parsed(":8001 list -- -al"), At8001(Verb::kList, "-al"));
  EXPECT_EQ(Parsed(":8001 put k -5"), At8001(Verb::kPut, "k", "-5"));
  for (const char* flag : {"-ttl=5", "-limit", "-if-absnt"})
    EXPECT_FALSE(ParseClientCommand({":8001", "put", "k", flag}).ok()) << flag;
  EXPECT_FALSE(ParseClientCommand({":8001", "put", "k", "v", "-idempotency-key", "-if-absnt"}).ok());
  EXPECT_EQ(Parsed(":8001 put -- -json -if-absent"), At8001(Verb::kPut, "-json", "-if-absent"));
  EXPECT_EQ(Parsed(":8001 get -"), At8001(Verb::kGet, "-"));
  EXPECT_EQ(Parsed(":8001 add k -5").delta, -5);
}

TEST(CommandLine, ParsesFlags) {
  EXPECT_EQ(Parsed(":8001 put k v --if-version 7").if_version, 7U);
  EXPECT_EQ(Parsed(":8001 put --if-version=7 k v"), Parsed(":8001 put k -if-version 7 v"));
  EXPECT_EQ(Parsed(":8001 put k v -if-absent").if_version, 0U);
  EXPECT_EQ(Parsed(":8001 add k").delta, 1);
  EXPECT_EQ(Parsed(":8001 append k v -idempotency-key mine").idempotency_key, "mine");
  EXPECT_EQ(Parsed("-deadline 0.25 :8001 get k").deadline, std::chrono::milliseconds(250));
  for (const char* line : {"-json :8001 get k", ":8001 -json get k", ":8001 get k --json", ":8001 get -json=true k"}) {
    EXPECT_TRUE(Parsed(line).json) << line;
  }
  const ClientCommand list = Parsed(":8001 list p/ -limit 7 -values=false -all -after p/q -stale");
  EXPECT_EQ(list.key, "p/");
  EXPECT_EQ(list.limit, 7);
  EXPECT_EQ(list.after, "p/q");
  EXPECT_TRUE(!list.values && list.all && list.stale);
  EXPECT_EQ(Parsed(":8001 watch -from 9").from, 9U);
  EXPECT_EQ(Parsed(":8001 watch p -last-id 9.1").last_id, "9.1");
  EXPECT_TRUE(Parsed(":8001 watch -stale").stale);
  EXPECT_EQ(Parsed(":8001 txn").file, "-");
  EXPECT_EQ(Parsed(":8001 txn f").file, "f");
  EXPECT_EQ(Parsed(":8001 put k v"), At8001(Verb::kPut, "k", "v")) << "flags must not affect the next command";
}

TEST(CommandLine, ParsesMemberCommands) {
  EXPECT_EQ(Parsed(":8001 member list"), At8001(Verb::kMemberList));
  const ClientCommand add = Parsed(":8001 member add n4 :7004 host:8004 -learner");
  EXPECT_EQ(add.verb, Verb::kMemberAdd);
  EXPECT_EQ(add.member, "n4");
  EXPECT_EQ(add.grpc, ":7004");
  EXPECT_EQ(add.http, "host:8004");
  EXPECT_TRUE(add.learner);
  const ClientCommand replace = Parsed(":8001 -json member -json replace n2 n4 :7004 :8004");
  EXPECT_EQ(replace.member + " " + replace.replacement, "n2 n4");
  EXPECT_TRUE(replace.json);
  EXPECT_EQ(Parsed(":8001 member remove n4").member, "n4");
  EXPECT_EQ(Parsed(":8001 member promote n4").verb, Verb::kMemberPromote);
  EXPECT_EQ(Parsed(":8001 leader").member, "");
  EXPECT_EQ(Parsed(":8001 leader n4").member, "n4");
}

TEST(CommandLine, MemberCommandErrorsNameArgument) {
  EXPECT_EQ(Error(":1 member"), "\"member\" must be followed by list, add, replace, remove or promote");
  EXPECT_EQ(Error(":1 member drop n4"), "unknown command \"member drop\"; the nearest is member add, see --help");
  EXPECT_EQ(Error(":1 member add n4 :7004"), "\"member add\" takes 3 arguments, not 2");
  EXPECT_THAT(Error(":1 member add n/4 :7004 :8004"), HasSubstr("ID \"n/4\": "));
  EXPECT_THAT(Error(":1 member add n4 host :8004"), HasSubstr("GRPC \"host\": "));
  EXPECT_THAT(Error(":1 member add n4 :7004 :0"), HasSubstr("HTTP \":0\": "));
  EXPECT_THAT(Error(":1 member replace n,2 n4 :7004 :8004"), HasSubstr("OLD \"n,2\": "));
  EXPECT_THAT(Error(":1 leader n=4"), HasSubstr("ID \"n=4\": "));
  EXPECT_EQ(Error(":1 member promote n4 -learner"), "flag -learner does not apply to this command");
  EXPECT_FALSE(ParseClientCommand({":1", "member", "remove", ""}).ok());
}

TEST(CommandLine, InvalidValueErrorsNameFlag) {
  EXPECT_EQ(Error(":1 put k v -if-version 0"), "flag -if-version: expected a number of at least 1, not \"0\"");
  EXPECT_EQ(Error(":1 put k v -if-version"), "flag -if-version needs a value");
  EXPECT_EQ(Error(":1 list -limit 1001"), "flag -limit: expected 1 to 1000, not \"1001\"");
  EXPECT_EQ(Error(":1 list -values=maybe"), "flag -values: expected true or false, not \"maybe\"");
  for (const char* wrong : {"0", "-1", "nan", "4000", "soon"}) {
    EXPECT_THAT(Error(std::string(":1 get k -deadline ") + wrong), HasSubstr("flag -deadline: expected")) << wrong;
  }
  EXPECT_EQ(Error(":1 add k much"), "\"much\" is not a 64-bit integer");
  EXPECT_EQ(Error(":1 add k 99999999999999999999"), "\"99999999999999999999\" is not a 64-bit integer");
}

TEST(CommandLine, NoConditionIsLostToAnotherFlagOrToAnUnsetVariable) {
  EXPECT_EQ(Error(":1 put k v -if-version 7 -if-absent"), "use either -if-version or -if-absent");
  EXPECT_EQ(Error(":1 put k v -if-version 7 -if-version 8"), "flag -if-version is repeated");
  EXPECT_EQ(Error(":1 put k v -idempotency-key -if-absent"), "flag -idempotency-key needs a value");
  EXPECT_EQ(Error(":1 put k v -idempotency-key="), "flag -idempotency-key: expected a value, not \"\"");
  EXPECT_FALSE(ParseClientCommand({":1", "leader", ""}).ok());
  EXPECT_FALSE(ParseClientCommand({":1", "txn", ""}).ok());
}

TEST(ClientToken, IsSentUnencryptedOnlyToThisMachineOrWithTheFlag) {
  for (const std::string safe : {":1", "localhost:1", "http://127.0.0.2:1", "[::1]:1", "https://node1:1"}) {
    EXPECT_EQ(Error("-token-file t " + safe + " status"), "");
    EXPECT_TRUE(client::Client::Open({.endpoints = {safe}, .token = "t"}).ok());
  }
  for (const std::string remote : {"node1:1", "http://10.0.0.1:1", "127.0.0.1.example.com:1"}) {
    EXPECT_THAT(Error(":1," + remote + " backup file -token-file t"), HasSubstr("-allow-plaintext-token"));
    EXPECT_EQ(Error("-token-file t " + remote + " status -allow-plaintext-token"), "");
    EXPECT_EQ(Error(remote + " status"), "");
    EXPECT_FALSE(client::Client::Open({.endpoints = {remote}, .token = "t"}).ok());
    EXPECT_TRUE(client::Client::Open({.endpoints = {remote}, .token = "t", .allow_plaintext_token = true}).ok());
  }
}

}  // namespace
}  // namespace raftly
