// Tests the state machine of examples/sqlite on real files, without a cluster.
#include "examples/sqlite/sql_machine.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "examples/sqlite/check.h"
#include "examples/sqlite/retry.h"
#include "raft/adapter/file_storage.h"
#include "raft/env/posix_files.h"

namespace raftly {
namespace {

using testing::ElementsAre;
using testing::StartsWith;

class FixedBatch final : public Batch {
 public:
  FixedBatch(const std::vector<std::string>& texts, Records records) : records_(std::move(records)) {
    for (const std::string& text : texts) commands_.push_back({Index{commands_.size() + 1}, text});
  }
  std::span<Command> commands() override { return commands_; }
  Records ChangedRecords() override { return records_; }

 private:
  std::vector<Command> commands_;
  const Records records_;
};

class SqlMachineTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(mkdtemp(directory_.data()), nullptr);
    storage_ = NewFileStorage(NewPosixFileSystem(), directory_, directory_);
    Restart();
    Apply({"CREATE TABLE t(n UNIQUE)"});
  }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  Records Restart() {
    machine_ = std::make_unique<sql::SqlMachine>();
    return machine_->Open(storage_).value();
  }
  std::vector<std::string> Apply(const std::vector<std::string>& texts, Records records = {}) {
    FixedBatch batch(texts, std::move(records));
    EXPECT_EQ(machine_->Apply(batch), absl::OkStatus());
    std::vector<std::string> results;
    for (const Batch::Command& command : batch.commands()) results.push_back(command.result);
    return results;
  }
  std::string Rows() { return machine_->Query("SELECT n FROM t"); }
  // Returns the results of one round of checking commands.
  std::vector<std::string> Checksums() {
    std::vector<std::string> results;
    for (const sql::Table& table : machine_->Tables())
      sql::CheckTable(table, [&](const std::string& command) { return results.emplace_back(Apply({command})[0]); });
    EXPECT_THAT(results, testing::Each(StartsWith("ok ")));
    return results;
  }

  std::string directory_ = testing::TempDir() + "sql-XXXXXX";
  std::shared_ptr<Storage> storage_;
  std::unique_ptr<sql::SqlMachine> machine_;
};

TEST_F(SqlMachineTest, RowsAndRecordsSurviveARestart) {
  const std::string bytes("\0'\xff", 3);
  Apply({"INSERT INTO t VALUES (1)"}, {{bytes, bytes}, {"old", "value"}});
  Apply({}, {{"old", ""}});
  EXPECT_EQ(Restart(), (Records{{bytes, bytes}}));
  EXPECT_EQ(Rows(), "ok 1");
}

TEST_F(SqlMachineTest, FailedCommandLeavesNoTraceAndSparesTheRestOfItsBatch) {
  EXPECT_THAT(Apply({"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2); INSERT INTO t VALUES (1)",
                     "INSERT OR ROLLBACK INTO t VALUES (3), (1)", "INSERT INTO t VALUES (4) RETURNING n"}),
              ElementsAre("ok", StartsWith("error UNIQUE"), StartsWith("error UNIQUE"), "ok 4"));
  EXPECT_EQ(Rows(), "ok 1;4");
}

TEST_F(SqlMachineTest, RefusesCommandsThatCouldMakeNodesDiffer) {
  for (const char* text :
       {"COMMIT", "RELEASE command", "PRAGMA user_version = 1", "ATTACH 'other' AS other", "VACUUM",
        "DELETE FROM RAFTLY_RECORDS", "SELECT count(*) FROM raftly_records", "ALTER TABLE raftly_records RENAME TO x",
        "CREATE TEMP TABLE x(n)", "CREATE TABLE temp.x(n)", "CREATE TRIGGER temp.x INSERT ON t BEGIN SELECT 1; END",
        "SELECT random()", "SELECT datetime('now')", "SELECT last_insert_rowid()", "SELECT * FROM pragma_page_count",
        "CREATE TABLE x(n DEFAULT CURRENT_TIMESTAMP); INSERT INTO x DEFAULT VALUES"}) {
    EXPECT_THAT(Apply({text}), ElementsAre(StartsWith("error "))) << text;
  }
}

TEST_F(SqlMachineTest, AllowsChangesOfTheSchema) {
  EXPECT_THAT(Apply({"ALTER TABLE t RENAME TO u", "ALTER TABLE u ADD m", "CREATE INDEX i ON u(m)", "DROP TABLE u"}),
              testing::Each("ok"));
}

TEST_F(SqlMachineTest, QueryCannotWrite) {
  EXPECT_THAT(machine_->Query("INSERT INTO t VALUES (1)"), StartsWith("error "));
  EXPECT_THAT(machine_->Query("VACUUM"), StartsWith("error "));
  EXPECT_EQ(Rows(), "ok");
}

TEST_F(SqlMachineTest, ExporterShowsTheOldStateAfterWritesThatWouldTriggerACheckpoint) {
  Apply({"INSERT INTO t VALUES (1)"}, {{"index", "1"}});
  ASSERT_EQ(machine_->Sync(), absl::OkStatus());
  DiskStateMachine::Exporter exporter = machine_->Save().value();
  Apply({"INSERT INTO t VALUES (zeroblob(5000000))"}, {{"index", "2"}});
  std::string snapshot;
  for (bool more = true; more;) more = exporter(4096, snapshot).value();
  exporter = nullptr;

  ASSERT_EQ(storage_->Write("snapshot", 0, snapshot), absl::OkStatus());
  EXPECT_EQ(machine_->Load("snapshot").value(), (Records{{"index", "1"}}));
  EXPECT_EQ(Rows(), "ok 1");
}

TEST_F(SqlMachineTest, WalWithoutItsDatabaseGivesAnEmptyState) {
  Apply({"INSERT INTO t VALUES (1)"}, {{"index", "1"}});
  ASSERT_EQ(storage_->Remove("db"), absl::OkStatus());
  EXPECT_EQ(Restart(), Records{});
  EXPECT_EQ(Rows(), "error no such table: t");
}

TEST_F(SqlMachineTest, CheckingCommandsCoverEveryRowInRanges) {
  ASSERT_THAT(Apply({"WITH r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r LIMIT 60000) INSERT INTO t SELECT n FROM r",
                     "CREATE TABLE [odd `name](a, b, v, PRIMARY KEY (b, a)) WITHOUT ROWID",
                     "INSERT INTO [odd `name] SELECT n, 'it''s|', zeroblob(3000000) FROM t WHERE n <= 3"}),
              testing::Each("ok"));
  std::vector<std::string> before = Checksums();
  EXPECT_EQ(before.size(), 1u + 3 + 2) << "the schema, many small rows, and a few large ones";
  Restart();
  EXPECT_EQ(Checksums(), before);
  for (const char* change : {"UPDATE t SET n = 0 WHERE n = 25001", "UPDATE t SET n = '0' WHERE n = 0",
                             "DELETE FROM t WHERE n = 60000", "UPDATE [odd `name] SET v = x'0001' WHERE a = 3",
                             "UPDATE [odd `name] SET v = x'0002' WHERE a = 3", "CREATE INDEX i ON t(n)"}) {
    ASSERT_THAT(Apply({change}), ElementsAre("ok"));
    const std::vector<std::string> after = Checksums();
    EXPECT_NE(std::exchange(before, after), after) << change;
  }
}

TEST_F(SqlMachineTest, CheckingCommandOnlyReads) {
  EXPECT_THAT(Apply({"/* check */ INSERT INTO t VALUES (1)", "/* check */ SELECT * FROM missing", "/* check */ "}),
              ElementsAre("error not authorized", "error no such table: missing", StartsWith("ok ")));
}

TEST_F(SqlMachineTest, StorageListsTheFilesOfTheApplicationOnly) {
  ASSERT_EQ(storage_->Write("raftly-incoming", 0, "x"), absl::OkStatus());
  ASSERT_EQ(storage_->Write("a", 0, "x"), absl::OkStatus());
  std::filesystem::create_directory(directory_ + "/checkpoint");
  EXPECT_THAT(storage_->List().value(), ElementsAre("a", "db", "db-wal"));
}

using Code = absl::StatusCode;

// The attempts end with these codes. The last code repeats.
Code RetryWith(const std::vector<Code>& codes) {
  size_t attempts = 0;
  const auto propose = [&]() -> absl::StatusOr<std::string> {
    const Code code = codes[std::min(attempts++, codes.size() - 1)];
    if (code == Code::kOk) return "result";
    return absl::Status(code, "planted");
  };
  return sql::Retry(propose, /*first_pause=*/{}).status().code();
}

TEST(SqlRetry, OutlastsSeveralTemporaryErrors) {
  EXPECT_EQ(
      RetryWith({Code::kAborted, Code::kUnavailable, Code::kFailedPrecondition, Code::kDeadlineExceeded, Code::kOk}),
      Code::kOk);
}

TEST(SqlRetry, StopsAtAPermanentError) {
  EXPECT_EQ(RetryWith({Code::kInvalidArgument, Code::kOk}), Code::kInvalidArgument);
  EXPECT_EQ(RetryWith({Code::kUnavailable, Code::kOutOfRange, Code::kOk}), Code::kOutOfRange);
}

TEST(SqlRetry, ReportsNoEffectOnlyIfNoAttemptCanHaveOne) {
  EXPECT_EQ(RetryWith({Code::kAborted, Code::kFailedPrecondition}), Code::kFailedPrecondition);
  EXPECT_EQ(RetryWith({Code::kAborted, Code::kDeadlineExceeded, Code::kResourceExhausted}), Code::kDeadlineExceeded);
}

}  // namespace
}  // namespace raftly
