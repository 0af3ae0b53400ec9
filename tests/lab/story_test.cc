// Tests the stories that the lab derives from runs, the comparison of two runs, and the documents that describe them.
#include "chaos/story/story.h"

#include <gmock/gmock.h>

#include <map>
#include <regex>

#include "absl/strings/str_cat.h"
#include "chaos/story/comparison.h"
#include "chaos/trace/replayed_cluster.h"
#include "chaos/trace/wording.h"
#include "lab/course/catalogue.h"
#include "lab/run/experiment_runner.h"

namespace raftly {
namespace {

using nlohmann::json;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

Comparison Compared(const char* incident) { return CompareRuns(FindIncident(incident)->document, RunExperiment); }

Comparison ComparedText(std::string_view text) {
  const auto document = ParseLabDocument(text);
  EXPECT_TRUE(document.ok()) << document.status();
  return CompareRuns(*document, RunExperiment);
}

std::vector<std::string> StepTexts(const Story& story) {
  std::vector<std::string> texts;
  for (const StoryStep& step : story.steps) texts.push_back(step.text);
  return texts;
}

TEST(Story, TellsWhyTheWriteVanished) {
  const Story story = Compared("ack-before-quorum").off->story;
  EXPECT_THAT(
      StepTexts(story),
      ElementsAre(
          "n3 is elected leader of term 1.", "The network cuts n3 off from the other nodes.",
          "Client 1 sends the write order-17=paid to n3. n3 answers OK, although only n3 has this write: 1 of 3 nodes.",
          "n2 is elected leader of term 2 with a vote from n1. n2 does not have the confirmed write "
          "order-17=paid. n3 still thinks it is the leader.",
          "Client 2 asks n2 for order-17. n2 answers \"not found\", although the confirmed value is \"paid\".",
          "The network is repaired.", "n3 steps down as leader because it learns that n2 was elected in term 2.",
          "n3 deletes order-17=paid to match leader n2's log. The confirmed write "
          "order-17=paid is gone."));
  EXPECT_EQ(story.outcome, "The confirmed write order-17=paid is gone.");
}

TEST(Story, HighlightsTheWriteFromItsCreationToItsEnd) {
  const Story story = Compared("ack-before-quorum").off->story;
  const auto has_focus = [](const std::vector<ShownEntry>& entries) {
    return std::any_of(entries.begin(), entries.end(), [](const ShownEntry& entry) { return entry.focus; });
  };
  std::string on_old_leader;
  for (const StoryStep& step : story.steps) {
    on_old_leader += has_focus(step.nodes[2].log) ? '*' : has_focus(step.nodes[2].removed) ? 'x' : '-';
    EXPECT_FALSE(has_focus(step.nodes[0].log) || has_focus(step.nodes[1].log)) << step.text;
  }
  EXPECT_EQ(on_old_leader, "--*****x");
  EXPECT_THAT(story.steps[2].nodes[2].faults, ElementsAre("cut off"));
}

TEST(Story, CountsDeletedEntriesThatAreTooManyToShow) {
  const StoryStep step = Compared("snapshot-conflict").on.story.steps.back();
  EXPECT_THAT(step.text, HasSubstr("n3 deletes 8 writes"));
  EXPECT_THAT(step.nodes[2].removed, ElementsAre(testing::Field(&ShownEntry::text, "8 entries")));
}

// A step may end after any event, so the test checks the state after each of them.
TEST(Story, ProtectedRunsNeverShowDifferentEntriesAsCommittedAtOneIndex) {
  for (const Incident& incident : Incidents()) {
    const LabResult result = RunExperiment(incident.document.experiment);
    ReplayedCluster view(incident.document.experiment);
    std::map<uint64_t, uint64_t> committed_terms;  // by index
    for (const TraceEvent& event : result.events) {
      view.Apply(event);
      if (!event.Has(field::kNode)) continue;
      const NodeView& node = view.node(event.Get(field::kNode));
      for (const ViewEntry& entry : node.log) {
        if (entry.index > node.commit) break;
        ASSERT_EQ(entry.term, committed_terms.try_emplace(entry.index, entry.term).first->second)
            << incident.name << ": index " << entry.index << " of " << node.id << " after event " << event.position;
      }
    }
  }
}

TEST(Story, FoldsRepetitionsAndKeepsTheHighlightedEntryInSight) {
  std::string actions;
  for (int i = 0; i < 20; ++i) {
    absl::StrAppend(&actions, i == 0 ? "" : ",", R"({"at_ms": )", 500 + 20 * i,
                    R"(, "do": "put", "node": "L", "key": "k", "value": "same"})");
  }
  const Story story = ComparedText(absl::StrCat(R"({"focus": 1, "experiment": {"format": 1, "nodes": 3, "seed": 1,
      "duration_ms": 1000, "actions": [)",
                                                actions, "]}}"))
                          .on.story;
  ASSERT_EQ(story.steps.size(), 3u);
  EXPECT_EQ(story.steps.back().text, "19 more writes are confirmed.");
  std::string log;
  for (const ShownEntry& entry : story.steps.back().nodes[0].log)
    absl::StrAppend(&log, entry.index, entry.focus ? "* " : " ");
  EXPECT_EQ(log, "2* 17 18 19 20 21 ");
}

TEST(Story, QuotesACheckerIfNoStepShowsTheDamage) {
  const Comparison runs = ComparedText(
      R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 500, "off": ["quorum_commit"], "actions": []})");
  EXPECT_THAT(runs.off->story.outcome, HasSubstr("A checker reports a violation: durable on a quorum"));
  EXPECT_THAT(StepTexts(runs.off->story), Contains(runs.off->story.outcome));
}

TEST(Story, AnAdditionToATextIsRefusedAndViolatesNothing) {
  const Comparison runs = ComparedText(R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 1000, "actions": [
      {"at_ms": 600, "do": "put", "node": "L", "key": "k", "value": "text"},
      {"at_ms": 700, "do": "add", "node": "L", "key": "k", "number": 1, "retries": 2}]})");
  EXPECT_THAT(runs.on.story.steps.back().text, HasSubstr("refuses it: the value is not a number"));
  EXPECT_EQ(runs.on.story.outcome, "No guarantee is violated, and clients get an OK for 1 of 2 writes.");
}

TEST(Story, ANodeThatIsFrozenOrDownNeitherWaitsNorRefuses) {
  const Comparison runs = ComparedText(R"({"title": "t", "focus": 1, "experiment": {
      "format": 1, "nodes": 3, "seed": 1, "duration_ms": 1000, "actions": [
      {"at_ms": 600, "do": "pause", "node": "L"},
      {"at_ms": 610, "do": "put", "node": "L", "key": "k", "value": "1"},
      {"at_ms": 620, "do": "crash", "node": "F1"},
      {"at_ms": 630, "do": "put", "node": "F1", "key": "k", "value": "2"}]}})");
  EXPECT_THAT(StepTexts(runs.on.story), Contains(HasSubstr("does not answer yet.")));
  EXPECT_THAT(StepTexts(runs.on.story), Contains(HasSubstr("is down, so the request fails.")));
}

TEST(Story, DoesNotAttributeTheCopiesOfADeposedLeaderToTheNewOne) {
  const Comparison runs = ComparedText(R"({"title": "t", "focus": 1, "experiment": {
      "format": 1, "nodes": 5, "seed": 1, "duration_ms": 1600, "off": ["check_quorum"], "actions": [
      {"at_ms": 600, "do": "partition", "nodes": ["L", "F1"]},
      {"at_ms": 1400, "do": "put", "node": "L", "key": "k", "value": "1"}]}})");
  EXPECT_THAT(StepTexts(runs.on.story), Contains(HasSubstr("still thinks it is the leader")));
  EXPECT_THAT(StepTexts(runs.on.story), Not(Contains(HasSubstr("copies"))));
}

TEST(Story, DoubtsAWriteThatTwoOfFiveNodesHave) {
  const Comparison runs = ComparedText(R"({"format": 1, "nodes": 5, "seed": 1, "duration_ms": 1000,
      "off": ["quorum_commit"], "actions": [
      {"at_ms": 600, "do": "partition", "nodes": ["L", "F1"]},
      {"at_ms": 610, "do": "put", "node": "L", "key": "k", "value": "1"}]})");
  LabResult result = runs.off->result;
  // Without the protection, the leader answers before any follower has the write. Delay the answer until one has it.
  const auto answer = std::ranges::find(result.events, EventType::kAnswer, &TraceEvent::type);
  const auto copy = std::ranges::find(answer, result.events.end(), EventType::kLog, &TraceEvent::type);
  std::rotate(answer, answer + 1, copy + 1);
  EXPECT_THAT(StepTexts(TellStory(runs.document.experiment, result)),
              Contains(HasSubstr("have this write: 2 of 5 nodes.")));
}

TEST(Story, OfAStalledLeaderBlamesNoConfirmedWrite) {
  const Story story = Compared("dead-disk-leader").off->story;
  for (const StoryStep& step : story.steps) EXPECT_EQ(step.bad, &step == &story.steps.back()) << step.text;
  EXPECT_THAT(story.steps.back().text, HasSubstr("stayed leader although its disk wrote nothing"));
}

TEST(Story, ASummaryCountsTheStepsOfTheSummariesInIt) {
  std::string actions = R"({"at_ms": 500, "do": "heal"})";
  constexpr int kRounds = 60, kWritesPerRound = 5;
  for (int i = 0; i < kRounds * kWritesPerRound; ++i) {
    if (i % kWritesPerRound == 0) absl::StrAppend(&actions, R"(, {"do": "heal", "at_ms": )", 600 + 20 * i, "}");
    absl::StrAppend(&actions, R"(, {"do": "put", "node": "L", "key": "k", "value": "v", "at_ms": )", 601 + 20 * i, "}");
  }
  const Story story =
      ComparedText(
          absl::StrCat(R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 7000, "actions": [)", actions, "]}"))
          .on.story;
  EXPECT_THAT(story.steps.front().text, HasSubstr("Some steps are left out"));
  int writes = 0;
  for (const std::string& text : StepTexts(story)) {
    static const std::regex kCount("([0-9]+) (more )?writes are confirmed");
    if (std::smatch count; std::regex_search(text, count, kCount)) writes += std::stoi(count[1]);
    if (text.ends_with("answers OK.")) ++writes;
  }
  EXPECT_EQ(writes, kRounds * kWritesPerRound);
}

TEST(Story, OfARandomRunIsLimitedAndHasUniqueKeys) {
  for (const int swarm : {1, 2, 6}) {
    const Comparison runs = ComparedText(absl::StrCat(R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 6000,
        "off": ["vote_persistence"], "actions": [], "swarm": )",
                                                      swarm, "}"));
    EXPECT_THAT(runs.on.story.outcome, HasSubstr("No guarantee is violated"));
    for (const Story* story : {&runs.on.story, &runs.off->story}) {
      std::set<std::string> keys;
      for (const StoryStep& step : story->steps) EXPECT_TRUE(keys.insert(step.key).second) << step.key;
      EXPECT_GT(keys.size(), 5u);
      EXPECT_LE(keys.size(), kMaxStorySteps);
    }
    for (const StoryStep& step : runs.on.story.steps) EXPECT_FALSE(step.bad) << step.text;
  }
}

TEST(Comparison, AlignsTheRunsAndMarksTheFirstDifferenceAndTheDecisiveMoment) {
  const Comparison runs = Compared("ack-before-quorum");
  std::vector<std::string> rows;
  for (const ComparisonRow& row : runs.rows) {
    rows.push_back(absl::StrCat(row.off ? runs.off->story.steps[*row.off].key : "-", row.same ? " = " : " | ",
                                row.on ? runs.on.story.steps[*row.on].key : "-"));
  }
  EXPECT_THAT(rows, ElementsAre("election:1 = election:1", "action:0 = action:0", "op:1 | op:1",
                                "election:2 | election:2", "- | answer:1", "- | op:1.2", "op:2 | op:2",
                                "action:3 = action:3", "step_down:1 = step_down:1", "truncate:1 | truncate:1"));
  EXPECT_EQ(runs.first_difference, 2u);
  EXPECT_EQ(runs.decisive->row, 9u);
  EXPECT_LT(runs.decisive->from, runs.off->story.steps[2].time);
  EXPECT_GT(runs.decisive->to, runs.off->story.steps.back().until);
  EXPECT_THAT(runs.on.story.outcome, HasSubstr("the client retried and succeeded"));
}

TEST(Comparison, AStepThatTheOtherStoryOnlySummarizesIsNoDifference) {
  const Comparison runs = Compared("dead-disk-leader");
  const ComparisonRow& row = runs.rows[runs.first_difference.value()];
  EXPECT_THAT(runs.on.story.steps[row.on.value()].text, HasSubstr("to take over as leader"));
}

TEST(Comparison, TheDecisivePeriodShowsSomethingOfBothRuns) {
  for (const Incident& incident : Incidents()) {
    const Comparison runs = CompareRuns(incident.document, RunExperiment);
    EXPECT_LT(runs.decisive->from, runs.on.result.times.back()) << incident.name;
  }
}

// Returns the step for an action at 900 ms in a cluster that is otherwise left alone.
StoryStep StepOfAction(const std::string& action) {
  const Comparison runs = ComparedText(absl::StrCat(
      R"({"experiment": {"format": 1, "nodes": 3, "seed": 1, "duration_ms": 2000, "actions": [{"at_ms": 900, )", action,
      "}]}}"));
  return runs.on.story.steps.at(1);
}

TEST(Story, AnnouncesTheLossOfAMessageOnlyIfItHappens) {
  const auto drop = [](int number) {
    return StepOfAction(absl::StrCat(R"("do": "drop_message", "number": )", number));
  };
  EXPECT_EQ(drop(1).text, "Dropping message 1 has no effect in this run.");
  EXPECT_EQ(drop(1).fault, "");
  EXPECT_EQ(drop(9000).text, "Dropping message 9000 has no effect in this run.");
  EXPECT_EQ(drop(150).text, "The network will lose message 150.");
}

TEST(Story, ReportsNoDamageToDataThatDoesNotExist) {
  for (const char* action : {R"("do": "flip_memory", "node": "n1", "key": "k")",
                             R"("do": "flip_bit", "node": "n1", "text": "never written")"}) {
    const StoryStep step = StepOfAction(action);
    EXPECT_THAT(step.text, HasSubstr("is skipped, because it finds nothing to damage"));
    EXPECT_THAT(step.nodes[0].faults, ElementsAre());
  }
}

TEST(Story, ARandomRunListsNoCheckThatMissesItsWrites) {
  const Comparison runs = ComparedText(
      R"({"experiment": {"format": 1, "nodes": 3, "seed": 1, "duration_ms": 1, "swarm": 1, "actions": []}})");
  for (const StoryVerdict& one : runs.on.story.verdicts) EXPECT_NE(one.verdict.checker, "durability");
  EXPECT_THAT(runs.on.story.steps.at(0).text, HasSubstr("no random fault strikes"));
}

TEST(Comparison, MarksTheStepsOfFigure8) {
  const auto labels_of = [](const Story& story) {
    std::string labels;
    for (const StoryStep& step : story.steps) labels += step.label;
    return labels;
  };
  const Comparison runs = Compared("figure-8");
  EXPECT_EQ(labels_of(runs.on.story), "(a)(b)(c)(d)(e)");
  // In part (e) of the Raft paper's Figure 8, the leader commits safely. That never happens with the protection off.
  EXPECT_EQ(labels_of(runs.off->story), "(a)(b)(c)(d)");
}

TEST(Comparison, ASentenceHasNoRowIfAnEditRemovesItsStep) {
  LabDocument document = FindIncident("ack-before-quorum")->document;
  document.experiment.actions.erase(document.experiment.actions.begin());
  EXPECT_EQ(CompareRuns(document, RunExperiment).screen_rows[2], std::nullopt);
}

TEST(Comparison, OfARunWithoutStepsIsValidJson) {
  const json story =
      json::parse(ToJsonText(ComparedText(R"({"format": 1, "nodes": 3, "seed": 1, "duration_ms": 1, "actions": []})")));
  EXPECT_EQ(story.at("rows"), json::array());
  EXPECT_FALSE(story.contains("off") || story.contains("decisive"));
  EXPECT_EQ(story.at("on").at("outcome").at("text"), "No guarantee is violated.");
}

TEST(LabDocument, SurvivesARoundTrip) {
  LabDocument document = FindIncident("figure-8")->document;
  document.screens.front().question = {"Who has the write?", {"n1", "n1 and n2"}, 1};
  const std::string text = ToJson(document).dump();
  const auto parsed = ParseLabDocument(text);
  ASSERT_TRUE(parsed.ok()) << parsed.status();
  EXPECT_EQ(ToJson(*parsed).dump(), text);
  EXPECT_EQ(parsed->screens.front().question->answer, 1u);
}

TEST(LabDocument, OfAnIncidentsExperimentComparesOnlyThatIncidentsProtections) {
  const LabDocument& original = FindIncident("ack-before-quorum")->document;
  EXPECT_EQ(ToJson(DocumentOf(Unprotected(original))), ToJson(original));
}

TEST(LabDocument, ErrorsNameTheField) {
  const auto error = [](const char* fields) {
    return ParseLabDocument(absl::StrCat("{", fields, R"(, "experiment": {"format": 1, "nodes": 3, "seed": 1,
        "duration_ms": 1, "actions": []}})"))
        .status()
        .ToString();
  };
  EXPECT_THAT(error(R"("compare": ["luck"])"), HasSubstr("\"compare\" names no protection: \"luck\""));
  EXPECT_THAT(error(R"("screens": [{"run": "both", "step": "op:1", "text": "?"}])"),
              HasSubstr("must be \"on\" or \"off\""));
  EXPECT_THAT(error(R"("titel": "typo")"), HasSubstr("titel"));
  EXPECT_THAT(error(R"("title": "fine")"), Not(HasSubstr("field")));
}

TEST(Paragraph, KeepsTheDollarSignOfACommand) {
  Paragraph paragraph;
  paragraph.Add("n1", "$ no longer has pay $5.", "$ no longer have pay $5.");
  EXPECT_EQ(paragraph.text(), "n1 no longer has pay $5.");
}

TEST(Paragraph, MergesSubjectsAndOppositeLinks) {
  Paragraph paragraph;
  for (const char* node : {"n3", "n1", "n2", "n1"}) paragraph.Add(node, "$ crashes.", "$ crash.");
  paragraph.AddLink("n2", "n1", "Messages $ are lost.");
  paragraph.AddLink("n1", "n2", "Messages $ are lost.");
  paragraph.AddLink("n1", "n3", "Messages $ are lost.");
  EXPECT_EQ(paragraph.text(), "n1, n2 and n3 crash. Messages between n1 and n2 and from n1 to n3 are lost.");
}

}  // namespace
}  // namespace raftly
