#include "database.h"

#include <stdexcept>
#include <utility>

namespace sql {
namespace {

constexpr int kPagesPerCheckpoint = 1000;  // SQLite's default

// These functions could return different values on different nodes.
constexpr const char* kNondeterministicFunctions[] = {
    "random",         "randomblob", "changes",      "total_changes", "last_insert_rowid",
    "sqlite_version", "date",       "time",         "datetime",      "julianday",
    "unixepoch",      "strftime",   "current_date", "current_time",  "current_timestamp"};

void RefuseFunction(sqlite3_context* call, int /*count*/, sqlite3_value** /*arguments*/) {
  sqlite3_result_error(call, "not deterministic", -1);
}

// `name` may be null.
bool IsNamed(const char* name, const char* wanted) { return sqlite3_stricmp(name, wanted) == 0; }

// SQLite calls this function for each action of a statement: https://sqlite.org/c3ref/set_authorizer.html
int Authorize(void* context, int action, const char* first_name, const char* second_name, const char* database,
              const char* /*trigger*/) {
  const Access access = *static_cast<const Access*>(context);
  if (access == Access::kEverything) return SQLITE_OK;
  if (IsNamed(first_name, "raftly_records") || IsNamed(second_name, "raftly_records")) return SQLITE_DENY;
  // A restart would lose a temporary table.
  if (action == SQLITE_INSERT && IsNamed(database, "temp")) return SQLITE_DENY;

  switch (action) {
    case SQLITE_SELECT:
    case SQLITE_READ:
    case SQLITE_FUNCTION:
    case SQLITE_RECURSIVE:
      return SQLITE_OK;
    // The state machine controls the transactions.
    case SQLITE_TRANSACTION:
    case SQLITE_SAVEPOINT:
    // The effects of these depend on the connection, or on the layout of the file.
    case SQLITE_PRAGMA:
    case SQLITE_ATTACH:
    case SQLITE_ANALYZE:
    case SQLITE_CREATE_VTABLE:
      return SQLITE_DENY;
    default:
      return access == Access::kWrite ? SQLITE_OK : SQLITE_DENY;
  }
}

// SQLite calls this function for each row of a result.
int AddRow(void* rows, int columns, char** values, char** /*names*/) {
  Row& row = static_cast<Rows*>(rows)->emplace_back();
  for (int i = 0; i < columns; ++i) row.emplace_back(values[i] == nullptr ? "NULL" : values[i]);
  return SQLITE_OK;
}

}  // namespace

Database::Database(std::shared_ptr<raftly::Storage> storage) : vfs_(std::move(storage)) {
  sqlite3* opened = nullptr;
  const int code = sqlite3_open_v2(kDatabaseFile, &opened, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, vfs_.name());
  connection_.reset(opened);
  if (code != SQLITE_OK) throw std::runtime_error(sqlite3_errstr(code));

  // A checkpoint on closing would be wasted before Load, and nobody could report its errors.
  sqlite3_db_config(opened, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  sqlite3_set_authorizer(opened, Authorize, &access_);
  // Replace these functions, because the authorizer would miss them in DEFAULT clauses.
  for (const char* name : kNondeterministicFunctions) {
    sqlite3_create_function(opened, name, -1, SQLITE_UTF8, nullptr, RefuseFunction, nullptr, nullptr);
  }

  // StorageVfs needs these two settings.
  RunOrThrow("PRAGMA locking_mode = EXCLUSIVE");
  RunOrThrow("PRAGMA temp_store = MEMORY");
  // A commit is atomic, but not synced. After a crash, Raft's log supplies the lost commands again.
  RunOrThrow("PRAGMA journal_mode = WAL");
  RunOrThrow("PRAGMA synchronous = NORMAL");
}

absl::StatusOr<Rows> Database::Run(std::string_view statements, Access access) {
  access_ = access;
  Rows rows;
  const int code = sqlite3_exec(connection_.get(), std::string(statements).c_str(), AddRow, &rows, nullptr);
  if (!vfs_.error().ok()) throw std::runtime_error(vfs_.error().ToString());
  if (code == SQLITE_OK) return rows;

  const std::string message = sqlite3_errmsg(connection_.get());
  if (code == SQLITE_CORRUPT || code == SQLITE_NOMEM) throw std::runtime_error(message);
  return absl::InvalidArgumentError(message);
}

Rows Database::RunOrThrow(std::string_view statements) {
  absl::StatusOr<Rows> rows = Run(statements, Access::kEverything);
  if (!rows.ok()) throw std::runtime_error(std::string(rows.status().message()));
  return *std::move(rows);
}

bool Database::in_transaction() const { return sqlite3_get_autocommit(connection_.get()) == 0; }

void Database::SetAutomaticCheckpoints(bool enabled) {
  sqlite3_wal_autocheckpoint(connection_.get(), enabled ? kPagesPerCheckpoint : 0);
}

}  // namespace sql
