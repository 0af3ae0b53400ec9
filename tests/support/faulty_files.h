// An in-memory file system for crash tests. Only synced data is certain to survive Crash(); of all other changes, a
// random part survives. The file system can also run out of space and return I/O errors.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft/env/files.h"

namespace raftly::testing {

class FaultyFiles : public FileSystem {
 public:
  // ---- Faults that tests can inject
  uint64_t capacity = std::numeric_limits<uint64_t>::max();  // maximum size of all files together, in bytes
  bool fail_writes = false;
  bool fail_syncs = false;
  bool fail_one_sync = false;  // fails the next sync only; a retry succeeds
  // If true, writes fail with "no space left", even in preallocated space. Set fail_syncs as well to get this error
  // from syncs instead of writes.
  bool enospc_on_write = false;
  bool enospc_on_rename = false;  // a new name can need a new block in the directory
  bool enospc_on_remove = false;  // with copy-on-write, even deleting a file needs space
  // The simulated power fails after this many modifying operations, and all later ones return errors. A negative value
  // disables the failure.
  int operations_until_power_loss = -1;
  std::map<std::string, uint64_t> unreadable;  // for some paths, the offset of a byte that cannot be read
  // ---- Operation counters
  int writes = 0;
  int syncs = 0;

  // Creates or replaces a file. The result is durable immediately, without a sync.
  void Put(const std::string& path, const std::string& contents) {
    nodes_[path] = listed_[path] = std::make_shared<Node>(NewNode(contents));
  }
  std::string Contents(const std::string& path) const {
    const auto node = nodes_.find(path);
    return node == nodes_.end() ? "" : node->second->current;
  }
  std::string Durable(const std::string& path) const {
    const auto node = nodes_.find(path);
    return node == nodes_.end() ? "" : node->second->durable;
  }
  std::map<std::string, std::string> Everything() const {
    std::map<std::string, std::string> all;
    for (const auto& [path, node] : nodes_) all[path] = node->current;
    return all;
  }

  // Simulates a power loss. The caller must first destroy all file handles and locks. Effects on unsynced changes:
  // - File data survives or is lost at random, in blocks of `grain` bytes.
  // - A resized file gets a random size between the old and the new one.
  // - Each rename or removal survives or is lost at random.
  // - A new file is lost if its directory was not synced.
  void Crash(std::mt19937_64& random, size_t grain) {
    locked_.clear();
    operations_until_power_loss = -1;
    for (const auto& relist : std::exchange(unlisted_, {})) {
      if (random() % 2 == 0) relist(listed_);
    }
    nodes_ = listed_;
    for (auto& [path, node] : nodes_) {
      const auto [low, high] = std::minmax({node->current.size(), node->durable.size()});
      std::string survived(std::uniform_int_distribution<size_t>(low, high)(random), '\0');
      const std::string* source = nullptr;
      for (size_t i = 0; i < survived.size(); ++i) {
        if (i % grain == 0) source = random() % 2 == 0 ? &node->current : &node->durable;
        if (i < source->size()) survived[i] = (*source)[i];
      }
      *node = NewNode(survived);
    }
  }

  absl::Status CreateDirectory(const std::string&) override { return absl::OkStatus(); }
  absl::StatusOr<std::string> Read(const std::string& path) override { return ReadPart(path, 0, UINT64_MAX); }
  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path) override {
    if (nodes_.count(path) == 0) nodes_[path] = std::make_shared<Node>();
    return std::make_unique<OpenFile>(*this, nodes_[path]);
  }
  absl::Status ReplaceAtomically(const std::string& path, std::string_view contents) override {
    if (fail_writes || PowerIsOut()) return absl::InternalError("replace: Input/output error");
    uint64_t used = contents.size();
    for (const auto& [name, node] : nodes_) used += node->current.size();
    if (used > capacity) return absl::ResourceExhaustedError("replace: No space left on device");
    Put(path, std::string(contents));
    unreadable.erase(path);
    return absl::OkStatus();
  }
  absl::StatusOr<std::string> ReadPart(const std::string& path, uint64_t offset, uint64_t size) override {
    if (nodes_.count(path) == 0) return absl::NotFoundError(path);
    if (unreadable.contains(path) && unreadable[path] >= offset && unreadable[path] - offset < size)
      return absl::DataLossError("read: Input/output error");
    const std::string& whole = nodes_[path]->current;
    return offset < whole.size() ? whole.substr(offset, size) : "";
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string& directory) override {
    std::vector<std::string> names;
    for (const auto& [path, node] : nodes_) {
      if (path.starts_with(directory + "/")) names.push_back(path.substr(directory.size() + 1));
    }
    return names;
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    if (enospc_on_rename) return absl::ResourceExhaustedError("rename: No space left on device");
    if (fail_writes || PowerIsOut()) return absl::InternalError("rename: Input/output error");
    if (nodes_.count(from) == 0) return absl::NotFoundError(from);
    Relist([from, to, node = nodes_[from]](Names& names) {
      names.erase(from);
      names[to] = node;
    });
    return absl::OkStatus();
  }
  absl::Status Remove(const std::string& path) override {
    if (fail_writes || PowerIsOut()) return absl::InternalError("remove: Input/output error");
    if (enospc_on_remove && nodes_.contains(path))
      return absl::ResourceExhaustedError("remove: No space left on device");
    Relist([path](Names& names) { names.erase(path); });
    return absl::OkStatus();
  }
  absl::Status SyncDirectory(const std::string&) override {
    if (fail_syncs || PowerIsOut()) return absl::InternalError("sync: Input/output error");
    listed_ = nodes_;
    unlisted_.clear();
    return absl::OkStatus();
  }
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override {
    if (!locked_.insert(path).second) return absl::FailedPreconditionError(path + ": locked");
    return std::make_unique<Held>(*this, path);
  }

 private:
  struct Node {
    std::string current;  // the file's contents, including unsynced writes
    std::string durable;  // the contents that are certain to survive a crash
    std::string dirty;    // one flag per byte of `current`; 1 means that the next sync writes the byte
  };
  using Names = std::map<std::string, std::shared_ptr<Node>>;

  static Node NewNode(const std::string& contents) { return {contents, contents, std::string(contents.size(), 0)}; }

  bool PowerIsOut() {
    return operations_until_power_loss == 0 || (operations_until_power_loss > 0 && --operations_until_power_loss < 0);
  }

  // Applies a change to the directory entries. It is visible immediately, and durable after the next SyncDirectory.
  void Relist(const std::function<void(Names&)>& change) {
    change(nodes_);
    unlisted_.push_back(change);
  }

  class Held : public FileLock {
   public:
    Held(FaultyFiles& files, std::string path) : files_(files), path_(std::move(path)) {}
    ~Held() override { files_.locked_.erase(path_); }

   private:
    FaultyFiles& files_;
    const std::string path_;
  };

  class OpenFile : public File {
   public:
    OpenFile(FaultyFiles& files, std::shared_ptr<Node> node) : files_(files), node_(std::move(node)) {}

    absl::Status WriteAt(uint64_t offset, std::string_view data) override {
      if (files_.fail_writes || files_.PowerIsOut()) return absl::InternalError("write: Input/output error");
      if (files_.enospc_on_write && !files_.fail_syncs)
        return absl::ResourceExhaustedError("write: No space left on device");
      ++files_.writes;
      if (absl::Status status = Grow(offset + data.size()); !status.ok()) return PermanentError(status);
      node_->current.replace(offset, data.size(), data);
      node_->dirty.replace(offset, data.size(), std::string(data.size(), 1));
      return absl::OkStatus();
    }
    absl::Status Reserve(uint64_t from, uint64_t to) override {
      if (files_.fail_writes || files_.PowerIsOut()) return absl::InternalError("allocate: Input/output error");
      if (absl::Status status = Grow(to); !status.ok()) return status;
      std::fill(node_->current.begin() + static_cast<long>(from), node_->current.begin() + static_cast<long>(to), '\0');
      std::fill(node_->dirty.begin() + static_cast<long>(from), node_->dirty.begin() + static_cast<long>(to), 1);
      return absl::OkStatus();
    }
    absl::Status Truncate(uint64_t size) override {
      if (files_.PowerIsOut()) return absl::InternalError("truncate: Input/output error");
      node_->current.resize(size);
      node_->dirty.resize(size);
      return absl::OkStatus();
    }
    // As on Linux, a failed sync marks the pages clean: readers still see the data, but later syncs do not write it.
    absl::Status Sync() override {
      if (files_.PowerIsOut()) return absl::InternalError("sync: Input/output error");
      const std::string written(node_->dirty.size(), 0);
      const std::string dirty = std::exchange(node_->dirty, written);
      if (files_.fail_syncs && files_.enospc_on_write) {
        return absl::ResourceExhaustedError("sync: No space left on device");
      }
      if (files_.fail_syncs || std::exchange(files_.fail_one_sync, false)) {
        return absl::InternalError("sync: Input/output error");
      }
      ++files_.syncs;
      node_->durable.resize(node_->current.size());
      for (size_t i = 0; i < dirty.size(); ++i) {
        if (dirty[i] != 0) node_->durable[i] = node_->current[i];
      }
      return absl::OkStatus();
    }

   private:
    absl::Status Grow(uint64_t size) {
      if (size <= node_->current.size()) return absl::OkStatus();
      uint64_t used = 0;
      for (const auto& [path, node] : files_.nodes_) used += node->current.size();
      const uint64_t more = size - node_->current.size();
      if (used > files_.capacity || more > files_.capacity - used) return absl::ResourceExhaustedError("disk full");
      node_->current.resize(size);
      node_->dirty.resize(size, 1);
      return absl::OkStatus();
    }

    FaultyFiles& files_;
    const std::shared_ptr<Node> node_;
  };

  Names nodes_;
  Names listed_;                                       // durable directory entries
  std::vector<std::function<void(Names&)>> unlisted_;  // renames and removals since the last SyncDirectory
  std::set<std::string> locked_;
};

}  // namespace raftly::testing
