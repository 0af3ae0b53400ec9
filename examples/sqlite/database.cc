#include "database.h"

#include <cstdint>
#include <stdexcept>
#include <utility>

namespace sql {
namespace {

constexpr int kPagesPerCheckpoint = 1000;  // SQLite's default
// A checksum is limited by size and not by time, because it must cover the same rows on every node.
constexpr size_t kValuesPerChecksum = 50'000;
constexpr size_t kBytesPerChecksum = 4 << 20;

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

// FNV-1a, which is the same on every machine, unlike std::hash.
void AddToHash(std::string_view bytes, uint64_t& hash) {
  for (const unsigned char byte : bytes) hash = (hash ^ byte) * 0x100000001b3;
}

std::string_view ValueOf(sqlite3_stmt* row, int column) {
  const auto* bytes = static_cast<const char*>(sqlite3_column_blob(row, column));
  return {bytes, static_cast<size_t>(sqlite3_column_bytes(row, column))};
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
  if (absl::Status status = StatusOrThrow(code); !status.ok()) return status;
  return rows;
}

absl::StatusOr<Rows> Database::Checksum(std::string_view query) {
  access_ = Access::kRead;
  sqlite3_stmt* row = nullptr;
  int code = sqlite3_prepare_v2(connection_.get(), query.data(), static_cast<int>(query.size()), &row, nullptr);
  const std::unique_ptr<sqlite3_stmt, decltype(&sqlite3_finalize)> statement(row, sqlite3_finalize);
  uint64_t hash = 0xcbf29ce484222325;
  for (size_t values = 0, bytes = 0; row != nullptr && (code = sqlite3_step(row)) == SQLITE_ROW;) {
    for (int column = 0; column < sqlite3_column_count(row); ++column, ++values) {
      const int type = sqlite3_column_type(row, column);
      const std::string_view value = ValueOf(row, column);
      AddToHash(std::to_string(type) + std::to_string(value.size()) + ":", hash);
      AddToHash(value, hash);
      bytes += value.size();
    }
    if (values >= kValuesPerChecksum || bytes >= kBytesPerChecksum)
      return Rows{Row{std::to_string(hash), std::string(ValueOf(row, 0))}};
  }
  if (absl::Status status = StatusOrThrow(code); !status.ok()) return status;
  return Rows{Row{std::to_string(hash)}};
}

absl::Status Database::StatusOrThrow(int code) {
  if (!vfs_.error().ok()) throw std::runtime_error(vfs_.error().ToString());
  if (code == SQLITE_OK || code == SQLITE_DONE) return absl::OkStatus();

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
