// Tests the text that the lab prints to a terminal.
#include "lab/cli/terminal.h"

#include <gmock/gmock.h>

#include "absl/strings/str_split.h"

namespace raftly {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

TEST(Terminal, ListContainsEveryIncident) {
  const std::string list = List();
  for (const Incident& incident : Incidents()) {
    EXPECT_THAT(list, HasSubstr(incident.name));
  }
  EXPECT_THAT(list, HasSubstr("A node forgets its vote"));
}

TEST(Terminal, SaysWhetherAnIncidentIsConstructedAndHowItsSimulationDiffers) {
  EXPECT_THAT(Show(*FindIncident("forgotten-vote")),
              AllOf(HasSubstr("A constructed example."), HasSubstr("The simulation arranges the crash")));
  EXPECT_THAT(Show(*FindIncident("stale-read")), Not(HasSubstr("constructed")));
}

TEST(Terminal, ShowsTheSharedStepsOnceAndThenEachRunWithItsOutcome) {
  const std::string text = Show(*FindIncident("ack-before-quorum"));
  const size_t without = text.find("---- Without the protection: commit by majority");
  const size_t with = text.find("---- With the protection");
  ASSERT_LT(without, with);
  EXPECT_THAT(text.substr(0, without), AllOf(HasSubstr("21 October 2018, GitHub"), HasSubstr("The network cuts")));
  EXPECT_THAT(text.substr(without), Not(HasSubstr("The network cuts")));
  EXPECT_THAT(
      text.substr(without, with - without),
      AllOf(HasSubstr("leader    [1]{1 *order-17=paid*}"), HasSubstr("Violated: the guarantee that an acknowledged"),
            HasSubstr("Outcome: The confirmed write order-17=paid is gone.")));
  EXPECT_THAT(text.substr(with), AllOf(HasSubstr("leader    [1](1 *order-17=paid*)"), Not(HasSubstr("Violated"))));
}

TEST(Terminal, NamesTheProtectionsThatAreOffInBothRuns) {
  EXPECT_THAT(Show(*FindIncident("removed-server")), HasSubstr("off throughout: pre-vote, leader stickiness."));
  EXPECT_THAT(Show(*FindIncident("bit-rot")), Not(HasSubstr("off throughout")));
}

TEST(Terminal, ShowsTheFirstForbiddenStepIfTheSpecificationRejectsOne) {
  EXPECT_THAT(Show(*FindIncident("figure-8")),
              AllOf(HasSubstr("this step breaks Raftly's specification"), HasSubstr("ms ! n1 commits its log up to")));
  EXPECT_THAT(Show(*FindIncident("retry-applied-twice")), Not(HasSubstr("does not allow")));
}

TEST(Terminal, OnlyAddressesAreLongerThan80Columns) {
  std::string text = List();
  for (const Incident& incident : Incidents()) text += Show(incident);
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(text, '\n'))) {
    if (!line.starts_with("  http")) {
      EXPECT_LE(line.size(), 80u) << line;
    }
  }
}

}  // namespace
}  // namespace raftly
