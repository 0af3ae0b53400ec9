// A SQLite database as a state machine. A command is SQL text. Its result is "ok ROWS" or "error MESSAGE".
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "database.h"
#include "raftly/state_machine.h"

namespace sql {

// A command that needs a newer version of this program or of SQLite begins with a comment such as "/* version 2 */".
// Returns InvalidArgument for any such command, because this is version 1.
absl::Status CheckVersion(std::string_view command);

// A checking command is this prefix and a query. Database::Checksum describes its result.
inline constexpr char kCheckPrefix[] = "/* check */ ";

// The parts of a query that reads a table in key order.
struct Table {
  std::string name;
  std::string key;      // one or more columns, separated by commas
  std::string columns;  // the first one holds the row's key as SQL literals
};

class SqlMachine : public raftly::DiskStateMachine {
 public:
  // raftly/state_machine.h describes what the node expects of these five methods.
  absl::StatusOr<raftly::Records> Open(std::shared_ptr<raftly::Storage> storage) override;
  absl::Status Apply(raftly::Batch& batch) override;
  absl::Status Sync() override;
  absl::StatusOr<Exporter> Save() override;
  absl::StatusOr<raftly::Records> Load(const std::string& file) override;

  // Runs SQL that only reads. Call this method inside Node::Read.
  std::string Query(std::string_view query) const;
  // Returns the schema and the tables of clients. Call this method inside Node::Read.
  std::vector<Table> Tables() const;

 private:
  // The progress of an exporter through the database file.
  struct Export {
    uint64_t offset = 0;
  };

  absl::StatusOr<raftly::Records> OpenDatabase();
  void ExecuteCommands(raftly::Batch& batch);
  bool ExecuteCommand(raftly::Batch::Command& command);
  void StoreRecords(const raftly::Records& records);

  std::shared_ptr<raftly::Storage> storage_;
  std::unique_ptr<Database> database_;
  std::weak_ptr<Export> export_;  // expires when the node destroys the exporter
};

}  // namespace sql
