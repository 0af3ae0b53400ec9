// A SQLite database as a state machine. A command is SQL text. Its result is "ok ROWS" or "error MESSAGE".
#pragma once

#include <set>
#include <stdexcept>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "storage_vfs.h"

namespace sql {

class SqlMachine : public raftly::DiskStateMachine {
 public:
  absl::StatusOr<raftly::Records> Open(std::shared_ptr<raftly::Storage> storage) override {
    storage_ = std::move(storage);
    vfs_ = std::make_unique<StorageVfs>(storage_);
    return Connect();
  }

  absl::Status Apply(raftly::Batch& batch) override {
    // An exporter reads the database file, so no checkpoint may change that file meanwhile.
    sqlite3_wal_autocheckpoint(db_.get(), exporters_.use_count() > 1 ? 0 : 1000);
    for (std::set<raftly::Index> skipped; sqlite3_get_autocommit(db_.get());) BeginAndExecute(batch, skipped);
    for (const auto& [key, value] : batch.ChangedRecords()) {
      const std::string k = absl::Base64Escape(key), v = absl::Base64Escape(value);
      Must(value.empty() ? absl::StrCat("DELETE FROM raftly_records WHERE key = '", k, "'")
                         : absl::StrCat("REPLACE INTO raftly_records VALUES ('", k, "', '", v, "')"));
    }
    Must("COMMIT");
    return vfs_->error();
  }

  absl::Status Sync() override { return Run("PRAGMA wal_checkpoint(TRUNCATE)").status(); }

  // The node has just called Sync, so the database file holds the whole state.
  absl::StatusOr<Exporter> Save() override {
    return [this, alive = exporters_, offset = uint64_t{0}](size_t bytes, std::string& out) mutable {
      const absl::StatusOr<std::string> part = storage_->Read("db", offset, bytes);
      if (!part.ok()) return absl::StatusOr<bool>(part.status());
      out += *part;
      offset += part->size();
      return absl::StatusOr<bool>(part->size() == bytes);
    };
  }

  // The database goes first, because it may be inconsistent without its WAL. SQLite ignores a WAL without a database.
  absl::StatusOr<raftly::Records> Load(const std::string& file) override {
    db_.reset();
    absl::Status status = storage_->Remove("db");
    if (status.ok()) status = storage_->Remove("db-wal");
    if (status.ok()) status = storage_->Rename(file, "db");
    return status.ok() ? Connect() : status;
  }

  // Runs SQL that only reads. Call this method inside Node::Read.
  std::string Query(std::string_view query) const { return Format(Run(query, Caller::kReader)); }

 private:
  using Rows = std::vector<std::vector<std::string>>;
  enum class Caller { kMachine, kWriter, kReader };

  absl::StatusOr<raftly::Records> Connect() {
    sqlite3* db = nullptr;
    const int code = sqlite3_open_v2("db", &db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, vfs_->name());
    db_.reset(db);
    if (code != SQLITE_OK) return absl::InternalError(sqlite3_errstr(code));
    sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
    sqlite3_set_authorizer(db, Authorize, &caller_);
    // These functions could return different values on different nodes. The authorizer misses them in DEFAULT clauses.
    const auto refuse = [](sqlite3_context* call, auto...) { sqlite3_result_error(call, "not deterministic", -1); };
    for (const char* name :
         {"random", "randomblob", "changes", "total_changes", "last_insert_rowid", "sqlite_version", "date", "time",
          "datetime", "julianday", "unixepoch", "strftime", "current_date", "current_time", "current_timestamp"}) {
      sqlite3_create_function(db, name, -1, SQLITE_UTF8, nullptr, refuse, nullptr, nullptr);
    }
    Must("PRAGMA locking_mode = EXCLUSIVE; PRAGMA temp_store = MEMORY; PRAGMA journal_mode = WAL");
    Must("PRAGMA synchronous = NORMAL");
    Must("CREATE TABLE IF NOT EXISTS raftly_records(key PRIMARY KEY, value) WITHOUT ROWID");
    raftly::Records records;
    for (const auto& row : Must("SELECT key, value FROM raftly_records")) {
      if (std::string key; !absl::Base64Unescape(row[0], &key) || !absl::Base64Unescape(row[1], &records[key]))
        return absl::DataLossError("the table raftly_records is damaged");
    }
    return records;
  }

  // A command such as INSERT OR ROLLBACK can end the whole transaction. The batch must then start again without it.
  void BeginAndExecute(raftly::Batch& batch, std::set<raftly::Index>& skipped) {
    Must("BEGIN");
    for (raftly::Batch::Command& command : batch.commands()) {
      if (skipped.contains(command.index)) continue;
      Must("SAVEPOINT command");
      const absl::StatusOr<Rows> rows = Run(command.data, Caller::kWriter);
      command.result = Format(rows);
      if (sqlite3_get_autocommit(db_.get())) return void(skipped.insert(command.index));
      Must(rows.ok() ? "RELEASE command" : "ROLLBACK TO command; RELEASE command");
    }
  }

  // Clients must not control transactions, touch the records, or create temporary tables, which a restart would lose.
  static int Authorize(void* caller, int action, const char* a, const char* b, const char* database, const char*) {
    const auto is = [](const char* name, const char* wanted) { return sqlite3_stricmp(name, wanted) == 0; };
    const auto among = [&](auto... actions) { return ((action == actions) || ...); };
    if (*static_cast<Caller*>(caller) == Caller::kMachine) return SQLITE_OK;
    if (is(a, "raftly_records") || is(b, "raftly_records") || (among(SQLITE_INSERT) && is(database, "temp")) ||
        among(SQLITE_TRANSACTION, SQLITE_SAVEPOINT, SQLITE_PRAGMA, SQLITE_ATTACH, SQLITE_ANALYZE, SQLITE_CREATE_VTABLE))
      return SQLITE_DENY;
    const bool only_reads = among(SQLITE_SELECT, SQLITE_READ, SQLITE_FUNCTION, SQLITE_RECURSIVE);
    return only_reads || *static_cast<Caller*>(caller) == Caller::kWriter ? SQLITE_OK : SQLITE_DENY;
  }

  // Returns a mistake in the SQL as a status. Throws if only this node has a problem, so that the node stops.
  absl::StatusOr<Rows> Run(std::string_view text, Caller caller = Caller::kMachine) const {
    const auto add_row = [](void* rows, int columns, char** values, char**) {
      auto& row = static_cast<Rows*>(rows)->emplace_back();
      for (int i = 0; i < columns; ++i) row.emplace_back(values[i] == nullptr ? "NULL" : values[i]);
      return SQLITE_OK;
    };
    Rows rows;
    caller_ = caller;
    const int code = sqlite3_exec(db_.get(), std::string(text).c_str(), add_row, &rows, nullptr);
    if (!vfs_->error().ok()) throw std::runtime_error(vfs_->error().ToString());
    if (code == SQLITE_CORRUPT || code == SQLITE_NOMEM) throw std::runtime_error(sqlite3_errmsg(db_.get()));
    if (code != SQLITE_OK) return absl::InvalidArgumentError(sqlite3_errmsg(db_.get()));
    return rows;
  }
  Rows Must(std::string_view text) { return Run(text).value(); }

  static std::string Format(const absl::StatusOr<Rows>& rows) {
    if (!rows.ok()) return absl::StrCat("error ", rows.status().message());
    const auto format_row = [](std::string* out, const auto& row) { *out += absl::StrJoin(row, "|"); };
    return rows->empty() ? "ok" : "ok " + absl::StrJoin(*rows, ";", format_row);
  }

  std::shared_ptr<raftly::Storage> storage_;
  std::unique_ptr<StorageVfs> vfs_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> db_{nullptr, sqlite3_close};
  mutable Caller caller_ = Caller::kMachine;
  const std::shared_ptr<int> exporters_ = std::make_shared<int>();  // Each exporter holds a copy.
};

}  // namespace sql
