// Runs examples/sqlite in the simulator, and checks that the simulator finds and explains typical bugs of state on
// disk.
#include "examples/sqlite/sql_simulation.h"

#include <gmock/gmock.h>

#include <sstream>

#include "raftly/sim/gtest.h"

namespace raftly {
namespace {

using testing::HasSubstr;

// Commits the commands first, and the records in a second transaction.
class SeparatePosition : public sql::SqlMachine {
 public:
  absl::Status Apply(Batch& batch) override {
    Part commands(batch.commands(), {});
    if (absl::Status status = SqlMachine::Apply(commands); !status.ok()) return status;
    Part records({}, batch.ChangedRecords());
    return SqlMachine::Apply(records);
  }

 private:
  class Part final : public Batch {
   public:
    Part(std::span<Command> commands, Records records) : commands_(commands), records_(std::move(records)) {}
    std::span<Command> commands() override { return commands_; }
    Records ChangedRecords() override { return records_; }

   private:
    const std::span<Command> commands_;
    const Records records_;
  };
};

// Makes a checkpoint only for a snapshot, so the node compacts its log although the state is not durable.
class NoSync : public sql::SqlMachine {
 public:
  absl::Status Sync() override { return absl::OkStatus(); }
  absl::StatusOr<Exporter> Save() override {
    if (absl::Status status = SqlMachine::Sync(); !status.ok()) return status;
    return SqlMachine::Save();
  }
};

// Caches the answer to the clients' query. Apply clears the cache, but Load does not.
class StaleCache : public sql::SqlMachine {
 public:
  absl::Status Apply(Batch& batch) override {
    cached_.clear();
    return SqlMachine::Apply(batch);
  }
  std::string CachedQuery(std::string_view query) const { return cached_.empty() ? cached_ = Query(query) : cached_; }

 private:
  mutable std::string cached_;
};

template <class Machine>
class SimulationOf : public sql::SqlSimulation {
 public:
  std::unique_ptr<sql::SqlMachine> NewStateMachine() override { return std::make_unique<Machine>(); }
};

class CacheSimulation : public SimulationOf<StaleCache> {
 public:
  std::string Read(const sql::SqlMachine& machine, std::string_view query) override {
    return static_cast<const StaleCache&>(machine).CachedQuery(query);
  }
};

// Returns the report about the first failing seed.
template <class Simulation>
std::string FirstFailure(uint64_t last_seed) {
  std::ostringstream out;
  const sim::SeedReport report =
      sim::RunSeeds(sim::FactoryOf<Simulation>(), {.last_seed = last_seed, .shrink = false, .pages = ""}, out);
  EXPECT_EQ(report.exit_code, sim::ExitCode::kSafety) << out.str();
  std::cout << out.str();
  // The report wraps its lines.
  std::istringstream words(out.str());
  return absl::StrJoin(std::vector<std::string>(std::istream_iterator<std::string>(words), {}), " ");
}

TEST(SqlSimulation, ExampleSurvivesFaults) {
  EXPECT_TRUE(sim::SeedsPass(sim::FactoryOf<sql::SqlSimulation>(), {.last_seed = 10, .pages = ""}));
}

TEST(SqlSimulation, PositionOutsideTheTransactionIsFoundAndExplained) {
  const std::string report = FirstFailure<SimulationOf<SeparatePosition>>(100);
  EXPECT_THAT(report, HasSubstr("stored state:"));
  EXPECT_THAT(report, HasSubstr("in the same transaction"));
}

TEST(SqlSimulation, MissingSyncIsFoundAndExplained) {
  const std::string report = FirstFailure<SimulationOf<NoSync>>(100);
  EXPECT_THAT(report, HasSubstr("stored state:"));
  EXPECT_THAT(report, HasSubstr("compacts its log once Sync"));
}

TEST(SqlSimulation, CachedValueThatSurvivesLoadIsFoundAndExplained) {
  const std::string report = FirstFailure<CacheSimulation>(20);
  EXPECT_THAT(report, HasSubstr("reads after Load:"));
  EXPECT_THAT(report, HasSubstr("Look for a cache"));
}

}  // namespace
}  // namespace raftly
