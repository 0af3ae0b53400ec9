// Starts a node's real recovery on small data directories, with every combination of up to three damages. The node must
// not forget or invent an entry or a vote, give up its vote without need, or fail to start, except as docs/faults.md
// allows.
#include <gtest/gtest.h>

#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tests/recovery/oracle.h"

namespace raftly::recovery {
namespace {

struct Shape {
  std::string name;
  std::string steps;  // see Script
};
const Shape kShapes[] = {{"new", "v"},
                         {"plain", "vee e e ee"},
                         {"vote last", "vee e e v"},
                         {"vote before last", "vee e v e"},
                         {"no right to vote", "vee e n e"},
                         {"truncation", "vee ee e vttee"},
                         {"closed", "vee e ve C"},
                         {"restarted", "vee e ve O"},
                         {"segment begins", "vee e v /"},
                         {"first batch of a segment", "vee e / ve"},
                         {"segment with copies", "ve / eee v ee"},
                         {"segment with the vote last", "ve / eee e v"},
                         {"truncation across segments", "vee / eee vtttte"},
                         {"three segments", "vee / e vtte / e"},
                         {"compacted", "vee / eee S ve e"},
                         {"compacting", "ve / e / ve S"},
                         {"installing", "vee v I"},
                         {"installed", "ve v I eee ve"},
                         {"repairing", "vee / e ve R"},
                         {"repaired", "vee ve R e v"},
                         {"several pages", "vE / EEE vE EE"},
                         {"large batch", "vEEE E vB"}};

// The directory after all steps of a shape, and whatever a power failure in the last step can leave.
struct Outcomes {
  Image complete;
  std::vector<Image> interrupted = {};
};

Outcomes Write(const Shape& shape) {
  Script script(shape.steps.find('E') != std::string::npos ? kPage : kSector);
  const std::vector<std::string> steps = absl::StrSplit(shape.steps, ' ');
  for (const std::string& step : std::span(steps).first(steps.size() - 1)) {
    script.Run(step);
    script.Acknowledge();
  }
  std::set<Files> crashes;
  script.disk().CollectCrashes(&crashes);
  script.Run(steps.back());
  script.disk().CollectCrashes(nullptr);
  const History unacknowledged = script.history();
  script.Acknowledge();
  Outcomes outcomes{{shape.name, script.disk().files(), script.history()}};
  crashes.erase(outcomes.complete.files);
  for (const Files& files : crashes) {
    // Once a repaired segment has its name, it is the batch that the newest record covers.
    const bool is_repaired = steps.back() == "R" && files.contains(script.history().segment);
    outcomes.interrupted.emplace_back(absl::StrCat(shape.name, ", interruption ", outcomes.interrupted.size()), files,
                                      is_repaired ? script.history() : unacknowledged);
  }
  return outcomes;
}

class DamageCombinations : public ::testing::Test {
 protected:
  void TearDown() override {
    RecordProperty("cases", cases_);
    EXPECT_GT(cases_, 0);
    EXPECT_EQ(faults_, 0) << "of " << cases_ << " cases";
  }

  // Tries `chosen_` alone, and with up to `more` of `damages`.
  void Search(const Image& image, std::span<const Damage> damages, int more) {
    Try(image);
    for (size_t i = 0; more > 0 && i < damages.size(); ++i) {
      chosen_.push_back(&damages[i]);
      Search(image, damages.subspan(i + 1), more - 1);
      chosen_.pop_back();
    }
  }

  std::vector<const Damage*> chosen_;
  bool may_refuse_to_start_ = false;
  bool checks_offers_ = false;
  bool interrupts_recovery_ = false;

 private:
  void Try(const Image& image) {
    Files damaged = image.files;
    for (const Damage* damage : chosen_) damage->Inflict(damaged);
    Promise promise = PromiseFor(image, damaged);
    promise.may_refuse_to_start |= may_refuse_to_start_;
    if (checks_offers_) promise.copies = IntactCopies(image, damaged);
    std::set<Files> crashes;
    Check(image, damaged, promise, interrupts_recovery_ ? &crashes : nullptr);
    for (const Files& files : crashes) Check(image, files, promise, nullptr);
  }

  void Check(const Image& image, const Files& files, const Promise& promise, std::set<Files>* crashes) {
    ++cases_;
    Disk disk(files);
    disk.CollectCrashes(crashes);
    const std::string fault = FindBrokenPromise(disk, image.history, promise);
    if (fault.empty() || ++faults_ > 10) return;
    std::string damages;
    for (const Damage* damage : chosen_) absl::StrAppend(&damages, " ", damage->ToString());
    ADD_FAILURE() << "the node " << fault << "\n  " << image.name << ":" << damages;
  }

  int cases_ = 0;
  int faults_ = 0;
};
using ExhaustiveDamageCombinations = DamageCombinations;

TEST_F(DamageCombinations, PairsOfCoarseDamages) {
  for (const Shape& shape : kShapes) {
    const Image image = Write(shape).complete;
    Search(image, image.coarse, 2);
  }
}

TEST_F(DamageCombinations, EachDamageAfterEachInterruptedWrite) {
  for (const Shape& shape : kShapes) {
    for (const Image& image : Write(shape).interrupted) Search(image, image.fine, 1);
  }
}

TEST_F(DamageCombinations, UnreadablePaddingDoesNotHideTheCopyBeforeIt) {
  for (const Shape& shape : kShapes) {
    const Image image = Write(shape).complete;
    for (const Damage& padding : image.padding) {
      chosen_ = {&padding};
      Search(image, image.fine, 1);
    }
  }
}

TEST_F(DamageCombinations, MisplacedSectorDoesNotReplaceTheEndOfTheLog) {
  may_refuse_to_start_ = true;  // if a valid record makes no sense in its place
  std::vector<Shape> shapes(std::begin(kShapes), std::end(kShapes));
  // A sector holds four such entries, so one of these logs also ends exactly with a sector.
  for (const char* steps :
       {"v uuuuuuuuuuuuuuuuu", "v uuuuuuuuuuuuuuuuuu", "v uuuuuuuuuuuuuuuuuuu", "v uuuuuuuuuuuuuuuuuuuu"})
    shapes.push_back({"entries that fill sectors exactly", steps});
  for (const Shape& shape : shapes) {
    const Image image = Write(shape).complete;
    Search(image, image.Misplacements(), 1);
  }
}

TEST_F(DamageCombinations, DamagedNodeOffersItsIntactEntries) {
  checks_offers_ = true;
  for (const Shape& shape : kShapes) {
    const Image image = Write(shape).complete;
    Search(image, image.fine, 1);
    Search(image, image.coarse, 2);
  }
}

TEST_F(ExhaustiveDamageCombinations, PairsOfFineDamages) {
  for (const Shape& shape : kShapes) {
    const Outcomes outcomes = Write(shape);
    Search(outcomes.complete, outcomes.complete.fine, 2);
    for (const Image& image : outcomes.interrupted) Search(image, image.coarse, 2);
  }
}

TEST_F(ExhaustiveDamageCombinations, TriplesOfCoarseDamages) {
  for (const Shape& shape : kShapes) {
    const Image image = Write(shape).complete;
    Search(image, image.coarse, 3);
  }
}

TEST_F(ExhaustiveDamageCombinations, PowerFailureAtEachStepOfARepair) {
  interrupts_recovery_ = true;
  for (const Shape& shape : kShapes) {
    const Image image = Write(shape).complete;
    Search(image, image.coarse, 2);
  }
}

}  // namespace
}  // namespace raftly::recovery
