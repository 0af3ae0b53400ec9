// One connection to the SQLite database in a raftly::Storage. It keeps clients from running SQL that could make the
// databases of the nodes differ.
#pragma once

#include <sqlite3.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "raftly/state_machine.h"
#include "storage_vfs.h"

namespace sql {

inline constexpr char kDatabaseFile[] = "db";
inline constexpr char kWalFile[] = "db-wal";

using Row = std::vector<std::string>;
using Rows = std::vector<Row>;

// The permissions of a statement, which depend on its author.
enum class Access {
  kEverything,  // the state machine itself
  kWrite,       // a client's command
  kRead,        // a client's query
};

// There are two kinds of errors. A mistake in the SQL is the same on every node, and is returned as a status. A failure
// of the disk or the memory concerns only this node, and is thrown as an exception, which stops the node.
class Database {
 public:
  // Opens the database, or creates an empty one.
  explicit Database(std::shared_ptr<raftly::Storage> storage);

  // Runs a client's statements, and returns the rows of all of them.
  absl::StatusOr<Rows> Run(std::string_view statements, Access access);
  // Runs the state machine's own statements. They contain no mistakes, so every error is thrown.
  Rows RunOrThrow(std::string_view statements);
  // Reads as many rows of a query as take well under 100 ms. Returns one row with their checksum. If the query may have
  // more, that row also holds the first column of the last one that was read.
  absl::StatusOr<Rows> Checksum(std::string_view query);

  bool in_transaction() const;
  // Without automatic checkpoints, a commit changes only the WAL, and not the database file.
  void SetAutomaticCheckpoints(bool enabled);

 private:
  absl::Status StatusOrThrow(int code);

  StorageVfs vfs_;  // must outlive the connection
  Access access_ = Access::kEverything;
  std::unique_ptr<sqlite3, decltype(&sqlite3_close)> connection_{nullptr, sqlite3_close};
};

}  // namespace sql
