#include "sql_machine.h"

#include <set>
#include <span>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace sql {
namespace {

// Returns the answer for a client, such as "ok 1|ada;2|bob".
std::string FormatResult(const absl::StatusOr<Rows>& rows) {
  if (!rows.ok()) return absl::StrCat("error ", rows.status().message());
  if (rows->empty()) return "ok";
  std::vector<std::string> lines;
  for (const Row& row : *rows) lines.push_back(absl::StrJoin(row, "|"));
  return "ok " + absl::StrJoin(lines, ";");
}

// Records may contain any bytes. In Base64, they are valid strings in SQL.
std::string ToLiteral(const std::string& bytes) { return "'" + absl::Base64Escape(bytes) + "'"; }

std::string ToIdentifier(const std::string& name) { return "`" + absl::StrReplaceAll(name, {{"`", "``"}}) + "`"; }

}  // namespace

// ---- Starting ------------------------------------------------------------------------------------------------------

absl::StatusOr<raftly::Records> SqlMachine::Open(std::shared_ptr<raftly::Storage> storage) {
  storage_ = std::move(storage);
  return OpenDatabase();
}

// Returns the stored records, which tell the node where in the log to continue.
absl::StatusOr<raftly::Records> SqlMachine::OpenDatabase() {
  database_ = std::make_unique<Database>(storage_);
  database_->RunOrThrow("CREATE TABLE IF NOT EXISTS raftly_records(key PRIMARY KEY, value) WITHOUT ROWID");
  raftly::Records records;
  for (const Row& row : database_->RunOrThrow("SELECT key, value FROM raftly_records")) {
    std::string key, value;
    if (!absl::Base64Unescape(row[0], &key) || !absl::Base64Unescape(row[1], &value)) {
      return absl::DataLossError("the table raftly_records is damaged");
    }
    records[key] = value;
  }
  return records;
}

// ---- Commands and queries ------------------------------------------------------------------------------------------

absl::Status CheckVersion(std::string_view command) {
  if (!command.starts_with("/* version ")) return absl::OkStatus();
  return absl::InvalidArgumentError("the command needs a newer version of this program");
}

absl::Status SqlMachine::Apply(raftly::Batch& batch) {
  // Stop instead of reporting an error in the result, because newer nodes execute the command.
  for (const raftly::Batch::Command& command : batch.commands()) {
    if (absl::Status status = CheckVersion(command.data); !status.ok()) return status;
  }
  // An exporter reads the database file, so no checkpoint may change that file meanwhile.
  database_->SetAutomaticCheckpoints(export_.expired());

  database_->RunOrThrow("BEGIN");
  ExecuteCommands(batch);
  StoreRecords(batch.ChangedRecords());
  database_->RunOrThrow("COMMIT");
  return absl::OkStatus();
}

// A failing command such as INSERT OR ROLLBACK ends the whole transaction, and so undoes the earlier commands of the
// batch too. Nodes have different batches, so that must not show. The batch starts again without that command.
void SqlMachine::ExecuteCommands(raftly::Batch& batch) {
  const std::span<raftly::Batch::Command> commands = batch.commands();
  std::set<size_t> skipped;
  size_t next = 0;
  while (next < commands.size()) {
    if (skipped.contains(next) || ExecuteCommand(commands[next])) {
      ++next;
    } else {
      skipped.insert(next);
      database_->RunOrThrow("BEGIN");
      next = 0;
    }
  }
}

// Executes all statements of the command or none, and sets its result. Returns false if it has ended the transaction.
bool SqlMachine::ExecuteCommand(raftly::Batch::Command& command) {
  database_->RunOrThrow("SAVEPOINT command");
  const absl::StatusOr<Rows> rows = command.data.starts_with(kCheckPrefix)
                                        ? database_->Checksum(command.data)
                                        : database_->Run(command.data, Access::kWrite);
  command.result = FormatResult(rows);
  if (!database_->in_transaction()) return false;

  if (!rows.ok()) database_->RunOrThrow("ROLLBACK TO command");
  database_->RunOrThrow("RELEASE command");
  return true;
}

void SqlMachine::StoreRecords(const raftly::Records& records) {
  for (const auto& [key, value] : records) {
    if (value.empty()) {
      database_->RunOrThrow("DELETE FROM raftly_records WHERE key = " + ToLiteral(key));
    } else {
      database_->RunOrThrow("REPLACE INTO raftly_records VALUES (" + ToLiteral(key) + ", " + ToLiteral(value) + ")");
    }
  }
}

std::string SqlMachine::Query(std::string_view query) const {
  return FormatResult(database_->Run(query, Access::kRead));
}

std::vector<Table> SqlMachine::Tables() const {
  std::vector<Table> tables = {{"sqlite_schema", "name", "quote(name), sql"}};
  for (const Row& row : database_->RunOrThrow("SELECT name FROM sqlite_schema WHERE type = 'table'")) {
    if (row[0] == "raftly_records") continue;
    const std::string name = ToIdentifier(row[0]);
    // This pragma lists the columns of a table WITHOUT ROWID, and nothing for other tables.
    std::vector<std::string> key;
    bool has_plain_order = true;
    for (const Row& column : database_->RunOrThrow("PRAGMA index_xinfo(" + name + ")")) {
      const std::string &is_descending = column[3], &collation = column[4], &is_in_key = column[5];
      if (is_in_key == "0") continue;
      key.push_back(ToIdentifier(column[2]));
      has_plain_order &= is_descending == "0" && collation == "BINARY";
    }
    if (!has_plain_order) continue;  // each checking command might sort the whole table
    if (key.empty()) key = {"_rowid_"};
    tables.push_back({name, absl::StrJoin(key, ", "), "quote(" + absl::StrJoin(key, ") || ',' || quote(") + "), *"});
  }
  return tables;
}

// ---- Compaction and snapshots --------------------------------------------------------------------------------------

// A checkpoint moves all commits from the WAL into the database file, and syncs it.
absl::Status SqlMachine::Sync() {
  return database_->Run("PRAGMA wal_checkpoint(TRUNCATE)", Access::kEverything).status();
}

// The node has just called Sync, so the database file holds the whole state.
absl::StatusOr<SqlMachine::Exporter> SqlMachine::Save() {
  const auto progress = std::make_shared<Export>();
  export_ = progress;
  return Exporter([this, progress](size_t bytes, std::string& out) -> absl::StatusOr<bool> {
    const absl::StatusOr<std::string> part = storage_->Read(kDatabaseFile, progress->offset, bytes);
    if (!part.ok()) return part.status();
    out += *part;
    progress->offset += part->size();
    const bool has_more = part->size() == bytes;
    return has_more;
  });
}

// The database goes first, because it may be inconsistent without its WAL. SQLite ignores a WAL without a database. So
// a crash leaves the old state, an empty one, or the new one.
absl::StatusOr<raftly::Records> SqlMachine::Load(const std::string& file) {
  database_.reset();
  if (absl::Status status = storage_->Remove(kDatabaseFile); !status.ok()) return status;
  if (absl::Status status = storage_->Remove(kWalFile); !status.ok()) return status;
  if (absl::Status status = storage_->Rename(file, kDatabaseFile); !status.ok()) return status;
  return OpenDatabase();
}

}  // namespace sql
