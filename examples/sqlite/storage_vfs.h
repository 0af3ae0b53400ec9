// Lets SQLite keep its files in a raftly::Storage, so that the same code runs in production and in the simulator. See
// https://sqlite.org/vfs.html for the interface.
//
// The VFS serves one connection. It has no locks, shared memory, temporary files or clock, so the connection needs
// "PRAGMA locking_mode = EXCLUSIVE" and "PRAGMA temp_store = MEMORY".
#pragma once

#include <sqlite3.h>

#include <memory>
#include <string>

#include "raftly/state_machine.h"

namespace sql {

class StorageVfs {
 public:
  // Registers the VFS under a name of its own, because the simulator runs many nodes in one process.
  explicit StorageVfs(std::shared_ptr<raftly::Storage> storage);
  // Requires: the connection is closed.
  ~StorageVfs();
  StorageVfs(const StorageVfs&) = delete;
  StorageVfs& operator=(const StorageVfs&) = delete;

  // Returns the name for sqlite3_open_v2.
  const char* name() const { return name_.c_str(); }
  // Returns the first error of the storage. All later operations fail too. SQLite ignores the errors of automatic
  // checkpoints, and would otherwise trust a second sync after the first one has lost data.
  const absl::Status& error() const { return error_; }

 private:
  struct File;

  // Runs `operation` unless an earlier one has failed, and returns SQLite's code for the outcome.
  template <class Operation>
  int Try(Operation operation);

  const std::shared_ptr<raftly::Storage> storage_;
  const std::string name_;
  absl::Status error_;
  sqlite3_vfs vfs_ = {};
};

}  // namespace sql
