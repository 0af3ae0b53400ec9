// Tests how documents that describe experiments are parsed and written, and the errors for invalid ones.
#include "chaos/trace/experiment.h"

#include <gmock/gmock.h>

#include <map>

#include "absl/strings/str_replace.h"

namespace raftly {
namespace {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr const char* kWhole = R"({
  "format": 1,
  "nodes": 5,
  "seed": 12,
  "duration_ms": 4000,
  "timings": {"election_timeout_ms": 200, "heartbeat_ms": 40},
  "off": ["pre_vote"],
  "actions": [
    {"at_ms": 900, "do": "heal"},
    {"at_ms": 500.25, "do": "put", "node": "L", "key": "k", "value": "v1"},
    {"at_ms": 700, "do": "partition", "nodes": ["n1", "F2"]}
  ]
})";

std::string ErrorOf(const std::string& text) {
  const auto experiment = ParseExperiment(text);
  EXPECT_FALSE(experiment.ok()) << text;
  return std::string(experiment.status().message());
}
std::string With(const std::string& from, const std::string& to) {
  EXPECT_THAT(kWhole, HasSubstr(from));
  return absl::StrReplaceAll(kWhole, {{from, to}});
}

TEST(ExperimentDocument, ActionsAreSortedByTime) {
  const auto experiment = ParseExperiment(kWhole);
  ASSERT_TRUE(experiment.ok()) << experiment.status();
  EXPECT_EQ(experiment->nodes, 5);
  EXPECT_EQ(experiment->seed, 12u);
  EXPECT_EQ(experiment->duration, 4s);
  EXPECT_EQ(experiment->timings, (Timings{.election_timeout = 200ms, .heartbeat = 40ms}));
  EXPECT_FALSE(ProtectionsOf(*experiment).pre_vote);
  EXPECT_TRUE(ProtectionsOf(*experiment).check_quorum);
  ASSERT_EQ(experiment->actions.size(), 3u);
  EXPECT_EQ(experiment->actions[0].what, Action::Type::kPut);
  EXPECT_EQ(experiment->actions[0].at, 500'250us);
  EXPECT_EQ(experiment->actions[0].time, 1s) << "the default timeout of a client operation";
  EXPECT_THAT(experiment->actions[1].nodes, ::testing::ElementsAre("n1", "F2"));
  EXPECT_EQ(experiment->actions[2].what, Action::Type::kHeal);
}

TEST(ExperimentDocument, WritingAndParsingGivesTheSameExperiment) {
  const auto experiment = ParseExperiment(kWhole);
  const auto again = ParseExperiment(ToJson(*experiment).dump());
  ASSERT_TRUE(again.ok()) << again.status();
  EXPECT_EQ(*again, *experiment);
  EXPECT_EQ(ToJson(*again).dump(), ToJson(*experiment).dump());
}

TEST(ExperimentDocument, WritingAndParsingGivesTheSameActionForEveryType) {
  constexpr const char* kActions[] = {R"("do": "crash", "node": "n1")",
                                      R"("do": "stop", "node": "F1")",
                                      R"("do": "start")",
                                      R"("do": "start", "node": "n2")",
                                      R"("do": "power_loss", "node": "leader")",
                                      R"("do": "isolate", "node": "L")",
                                      R"("do": "partition", "nodes": ["n1"])",
                                      R"("do": "cut", "from": "n1", "to": "n2")",
                                      R"("do": "delay", "from": "n1", "to": "n2", "ms": 12.5)",
                                      R"("do": "loss", "from": "n1", "to": "n2", "percent": 40)",
                                      R"("do": "duplicate", "from": "n1", "to": "n2", "percent": 40)",
                                      R"("do": "drop_message", "number": 17)",
                                      R"("do": "pause", "node": "n1")",
                                      R"("do": "resume", "node": "n1")",
                                      R"("do": "clock_skew", "node": "n1", "ppm": -20000)",
                                      R"("do": "slow_disk", "node": "n1", "ms": 300)",
                                      R"("do": "full_disk", "node": "n1", "full": false)",
                                      R"("do": "fail_sync", "node": "n1")",
                                      R"("do": "flip_bit", "node": "n1")",
                                      R"("do": "flip_bit", "node": "n1", "text": "k=v")",
                                      R"("do": "append", "node": "n1", "key": "k", "value": "w", "timeout_ms": 50)",
                                      R"("do": "add", "node": "n1", "key": "k", "number": -3)",
                                      R"("do": "delete", "node": "n1", "key": "k")",
                                      R"("do": "get", "node": "n1", "key": "k")",
                                      R"("do": "heal", "node": "n1")",
                                      R"("do": "snapshot", "node": "L")",
                                      R"("do": "set_election_timeout", "node": "n1", "ms": 400)",
                                      R"("do": "time_out", "node": "n1")",
                                      R"("do": "member", "node": "L", "learn": ["n6"], "promote": true)",
                                      R"("do": "member", "node": "L", "vote": ["n6", "n7"], "leave": ["L"])",
                                      R"("do": "member", "node": "n1", "replace": "F1", "timeout_ms": 50)",
                                      R"("do": "lose_directory", "node": "F1")"};
  for (const char* action : kActions) {
    std::string text = With(R"({"at_ms": 900, "do": "heal"})", std::string("{\"at_ms\": 900, ") + action + "}");
    text.replace(text.find("\"seed\""), 6, R"("spares": 2, "seed")");
    const auto experiment = ParseExperiment(text);
    ASSERT_TRUE(experiment.ok()) << action << ": " << experiment.status();
    const auto again = ParseExperiment(ToJson(*experiment).dump());
    ASSERT_TRUE(again.ok()) << action << ": " << again.status();
    EXPECT_EQ(*again, *experiment) << action;
  }
}

TEST(ExperimentDocument, ErrorsNameTheFieldAndItsLine) {
  const std::map<std::pair<std::string, std::string>, std::string> errors = {
      {{"\"nodes\": 5", "\"nodes\": 8"}, "field \"nodes\" must be from 1 to 7 (line 3, column 12)"},
      {{"\"nodes\": 5", "\"nodes\": \"5\""}, "field \"nodes\" must be an integer (line 3, column 12)"},
      {{"\"seed\": 12,", ""}, "field \"seed\" is missing (line 1, column 1)"},
      {{"\"seed\": 12,", "\"seed\": 12, \"sed\": 1,"}, "field \"sed\" is not expected here (line 4"},
      {{"4000", "60001"}, "field \"duration_ms\" must be from 1 to 60000 (line 5"},
      {{"\"heartbeat_ms\": 40", "\"heartbeat_ms\": 200"},
       "field \"timings.heartbeat_ms\" must be shorter than the election timeout (line 6"},
      {{"pre_vote", "prevote"}, "field \"off\" names no protection: \"prevote\" (line 7"},
      {{"\"heal\"", "\"hael\""}, "field \"actions[0].do\" must be one of crash, stop, "},
      {{"\"at_ms\": 900", "\"at_ms\": 4001"}, "field \"actions[0].at_ms\" must be from 0 to 4000 (line 9"},
      {{"\"seed\": 12,", "\"seed\": 12, \"non_members\": 3,"}, "field \"non_members\" must be from 0 to 2 (line 4"},
      {{"\"seed\": 12,", "\"seed\": 12, \"non_members\": 1, \"swarm\": 3,"},
       "field \"non_members\" cannot be combined with a swarm (line 4"},
      {{"\"seed\": 12,", "\"seed\": 12, \"skipped_faults\": [1],"}, "field \"skipped_faults\" needs a swarm (line 4"},
      {{"\"seed\": 12,", "\"seed\": 12, \"swarm\": 3, \"skipped_faults\": [-1],"},
       "field \"skipped_faults[0]\" must be an integer, 0 or more (line 4"},
      {{"\"v1\"", "\"v=1\""}, "field \"actions[1].value\" must be 1 to 64 letters, digits, '-', '_' or '.' (line 10"},
      {{"\"L\"", "\"n6\""}, "field \"actions[1].node\" names no node: \"n6\"; there are n1 to n5"},
      {{"\"F2\"", "\"F5\""}, "field \"actions[2].nodes\" names no node: \"F5\""},
      {{"\"value\": \"v1\"", "\"value\": \"v1\", \"key\": \"j\""}, "invalid JSON: field \"key\" is repeated (line 10"},
  };
  for (const auto& [change, error] : errors) EXPECT_THAT(ErrorOf(With(change.first, change.second)), StartsWith(error));
}

TEST(ExperimentDocument, ErrorsInMembershipChangesNameTheField) {
  const auto error = [](const std::string& action, const std::string& cluster = "\"spares\": 2") {
    std::string text =
        With(R"({"at_ms": 900, "do": "heal"})", R"({"at_ms": 900, "do": "member", "node": "L")" + action + "}");
    text.replace(text.find("\"seed\""), 6, cluster + ", \"seed\"");
    return ErrorOf(text);
  };
  EXPECT_THAT(error(R"(, "learn": ["n5"])", "\"spares\": 0"),
              StartsWith("field \"actions[0].do\" needs an experiment with members_change or spares (line 9"));
  EXPECT_THAT(error(""),
              StartsWith("field \"actions[0]\" changes nothing: it needs learn, promote, vote, leave or replace"));
  EXPECT_THAT(error(R"(, "learn": ["n8"])"),
              StartsWith("field \"actions[0].learn\" names no node: \"n8\"; there are n1 to n7"));
  EXPECT_THAT(error(R"(, "learn": ["n6"], "leave": ["n1", "n6"])"),
              StartsWith("field \"actions[0].leave\" names n6, which is named already"));
  EXPECT_THAT(error(R"(, "leave": ["n1"], "replace": "n2")"),
              StartsWith("field \"actions[0].replace\" cannot be combined with other changes"));
  EXPECT_THAT(error(R"(, "leave": "n1")"), StartsWith("field \"actions[0].leave\" must be a list"));
  EXPECT_THAT(error(R"(, "leave": ["n1"])", "\"spares\": 3"), StartsWith("field \"spares\" must be from 0 to 2"));
  EXPECT_THAT(error(R"(, "leave": ["n1"])", "\"members\": \"always\""), StartsWith("field \"members\" needs a swarm"));
  EXPECT_THAT(error("", R"("swarm": 3, "members": "often")"),
              StartsWith(R"(field "members" must be "always" or "never")"));
  EXPECT_THAT(error("", R"("swarm": 3, "spares": 1)"), StartsWith("field \"spares\" cannot be combined with a swarm"));
}

TEST(ExperimentDocument, ASplitNeedsNodesOnBothSides) {
  const auto split = [](const std::string& nodes) { return With(R"(["n1", "F2"])", nodes); };
  EXPECT_THAT(ErrorOf(split("[]")), StartsWith("field \"actions[2].nodes\" must name at least one node"));
  EXPECT_THAT(ErrorOf(split(R"(["n5", "n4", "n3", "n2", "n1"])")),
              StartsWith("field \"actions[2].nodes\" must leave at least one node for the other side"));
  EXPECT_TRUE(ParseExperiment(split(R"(["n1", "n2", "n3", "n4", "L"])")).ok()) << "L may be one of the four";
  EXPECT_TRUE(ParseExperiment(With(R"(["n1", "F2"]})"
                                   "\n  ]",
                                   R"(["n1", "n2", "n3", "n4", "n5"]}], "spares": 1)"))
                  .ok())
      << "the spare is on the other side";
}

TEST(ExperimentDocument, ALinkNeedsTwoDifferentNodes) {
  for (const std::string fault :
       {R"("cut")", R"("delay", "ms": 5)", R"("loss", "percent": 5)", R"("duplicate", "percent": 5)"}) {
    EXPECT_THAT(ErrorOf(With(R"("heal")", fault + R"(, "from": "n1", "to": "n1")")),
                StartsWith("field \"actions[0].to\" must name another node than the sender, n1"));
  }
}

TEST(ExperimentDocument, InvalidJsonIsRejectedWithItsLine) {
  EXPECT_THAT(ErrorOf(With("\"nodes\": 5,", "\"nodes\": 5")),
              AllOf(StartsWith("invalid JSON: "), HasSubstr("(line 4")));
  EXPECT_THAT(ErrorOf(""), HasSubstr("(line 1"));
  EXPECT_THAT(ErrorOf(With("\"k\"", "\"\xFF\"")), AllOf(HasSubstr("ill-formed UTF-8"), HasSubstr("(line 10")));
  EXPECT_THAT(ErrorOf("[]"), StartsWith("the document must be an object"));
}

TEST(ExperimentDocument, DocumentsThatAreTooDeepOrTooLargeAreRejected) {
  const std::string deep(100'000, '[');
  EXPECT_THAT(ErrorOf(deep), HasSubstr("more than 64 levels"));
  EXPECT_THAT(ErrorOf(std::string(kMaxExperimentBytes + 1, ' ')), HasSubstr("at most 4 MiB"));
  std::string actions = "{\"format\":1,\"nodes\":3,\"seed\":1,\"duration_ms\":100,\"actions\":[";
  for (size_t i = 0; i <= kMaxActions; ++i)
    actions += (i == 0 ? "" : ",") + std::string("{\"at_ms\":1,\"do\":\"heal\"}");
  EXPECT_THAT(ErrorOf(actions + "]}"), StartsWith("field \"actions\" must have at most 10000 items"));
}

}  // namespace
}  // namespace raftly
