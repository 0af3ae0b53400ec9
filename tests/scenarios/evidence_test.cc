// Tests the functions that find violations in logs and histories: they describe each violation, and report none for a
// correct cluster.
#include "chaos/kv/guarantees.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/kv/kv_machine.h"
#include "tests/support/commands.h"

namespace raftly {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

Entry Put(uint64_t index, uint64_t term, const std::string& key, const std::string& value) {
  return {.index = {index}, .term = {term}, .type = EntryType::kNormal, .data = Bytes(PutCommand(key, value))};
}

std::vector<std::string> Texts(const std::vector<Counterexample>& found) {
  std::vector<std::string> texts;
  texts.reserve(found.size());
  for (const Counterexample& evidence : found) texts.push_back(evidence.text);
  return texts;
}

const AcknowledgedWrite kWrite{.by = "n1", .command = PutCommand("x", "1"), .at = {Term{1}, Index{1}}};

TEST(Counterexample, AWriteInEveryLogIsNotLost) {
  const NodeLogs logs = {{"n1", {Put(1, 1, "x", "1")}}, {"n2", {Put(1, 1, "x", "1")}}};
  EXPECT_THAT(FindLostWrites({kWrite}, logs), IsEmpty());
}

TEST(Counterexample, AWriteInNoLogIsLost) {
  const NodeLogs logs = {{"n1", {Put(1, 2, "x", "2")}}, {"n2", {}}};
  EXPECT_THAT(Texts(FindLostWrites({kWrite}, logs)),
              ElementsAre("put x=1 was acknowledged by n1 at index 1 (term 1) and is in no log: index 1 now holds "
                          "nothing on n2; put x=2 of term 2 on n1"));
}

TEST(Counterexample, AWriteThatOneLogLacksIsLost) {
  const NodeLogs logs = {{"n1", {Put(1, 1, "x", "1")}}, {"n2", {Put(1, 1, "x", std::string("\0", 1))}}};
  EXPECT_THAT(Texts(FindLostWrites({kWrite}, logs)),
              ElementsAre("put x=1 was acknowledged by n1 at index 1 (term 1) and is not in the log of n2: index 1 now "
                          "holds put x=1 of term 1 on n1; put x=\\x00 of term 1 on n2"));
}

TEST(Counterexample, AWriteWithAnIdempotencyKeyIsFoundInTheLog) {
  AcknowledgedWrite retried = kWrite;
  retried.command = WithIdempotencyKey(kWrite.command, "first");
  Entry entry = Put(1, 1, "x", "1");
  entry.data = Bytes(retried.command);
  EXPECT_THAT(FindLostWrites({retried}, {{"n1", {entry}}}), IsEmpty());
}

TEST(Counterexample, AnEqualWriteAtAnotherIndexDoesNotHideALoss) {
  EXPECT_EQ(FindLostWrites({kWrite}, {{"n1", {Put(1, 2, "y", "2"), Put(2, 2, "x", "1")}}}).size(), 1u);
}

TEST(Counterexample, ACompactedLogIsCheckedFromItsFirstEntry) {
  const NodeLogs logs = {{"n1", {Put(5, 2, "y", "2"), Put(6, 2, "z", "3")}}};
  EXPECT_THAT(FindLostWrites({kWrite}, logs), IsEmpty());
  const AcknowledgedWrite later{.by = "n1", .command = PutCommand("x", "1"), .at = {Term{1}, Index{6}}};
  EXPECT_THAT(Texts(FindLostWrites({later}, logs)),
              ElementsAre("put x=1 was acknowledged by n1 at index 6 (term 1) and is in no log: index 6 now holds "
                          "put z=3 of term 2 on n1"));
}

TEST(Counterexample, TwoWritesAcknowledgedAtTheSameIndexAreReported) {
  const AcknowledgedWrite other{.by = "n2", .command = PutCommand("x", "2"), .at = {Term{2}, Index{1}}};
  EXPECT_THAT(Texts(FindDuplicateIndexes({kWrite, other})),
              ElementsAre("put x=1 was acknowledged by n1 at index 1 (term 1), and put x=2 was acknowledged by n2 at "
                          "index 1 (term 2)"));
  EXPECT_THAT(FindDuplicateIndexes({kWrite}), IsEmpty());
}

TEST(Counterexample, EntriesWithTheSameIndexAndTermMustHaveTheSameCommand) {
  EXPECT_THAT(FindLogMismatches({{"n1", {Put(1, 1, "x", "1")}}, {"n2", {Put(1, 2, "x", "2")}}}), IsEmpty());
  EXPECT_THAT(Texts(FindLogMismatches({{"n1", {Put(1, 1, "x", "1")}}, {"n2", {Put(1, 1, "x", "2")}}})),
              ElementsAre("at index 1 and term 1 the log of n1 holds put x=1, that of n2 holds put x=2"));
}

TEST(Counterexample, AHistoryThatIsNotLinearizableIsReported) {
  const auto at = [](int ms) { return Time(std::chrono::milliseconds(ms)); };
  Operation put{
      .client = 1, .kind = Operation::Kind::kPut, .key = "x", .value = "1", .invoked = at(0), .returned = at(1)};
  Operation get{
      .client = 2, .kind = Operation::Kind::kGet, .key = "x", .value = "1", .invoked = at(2), .returned = at(3)};
  EXPECT_THAT(FindLinearizabilityViolations({put, get}), IsEmpty());
  get.value = std::nullopt;
  EXPECT_THAT(Texts(FindLinearizabilityViolations({put, get})), ElementsAre(::testing::HasSubstr("get x -> nothing")));
}

}  // namespace
}  // namespace raftly
