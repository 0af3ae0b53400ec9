// Save and Load for a DiskStateMachine whose state consists of several files. docs/library.md explains the pattern.
//
// A snapshot is one file after the other. Each begins with a line that has its size and its name, such as "5 index".
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "raftly/state_machine.h"

namespace several_files {

// The snapshot has this name while it is being unpacked, so it is also the marker of an unfinished Load.
inline constexpr char kLoading[] = "loading";
inline constexpr uint64_t kMaxLineBytes = 300;
inline constexpr uint64_t kCopyBytes = 1 << 20;

// A range of a file.
struct Part {
  std::string name;
  uint64_t offset = 0;
  uint64_t size = 0;
};

// Reads up to `limit` bytes from the start of `part`, and moves that start behind them.
inline absl::StatusOr<std::string> Take(raftly::Storage& storage, Part& part, uint64_t limit) {
  const uint64_t size = std::min(limit, part.size);
  absl::StatusOr<std::string> bytes = storage.Read(part.name, part.offset, size);
  if (bytes.ok() && bytes->size() < size) return absl::DataLossError(part.name + " is too short");
  part.offset += size;
  part.size -= size;
  return bytes;
}

// Exports all files with the sizes that they have now. While the exporter exists, the state machine may add files and
// append to them. It must not overwrite, rename or delete any.
inline absl::StatusOr<raftly::DiskStateMachine::Exporter> ExportFiles(std::shared_ptr<raftly::Storage> storage) {
  const absl::StatusOr<std::vector<std::string>> names = storage->List();
  if (!names.ok()) return names.status();
  std::deque<Part> files;
  for (const std::string& name : *names) {
    const absl::StatusOr<uint64_t> size = storage->Size(name);
    if (!size.ok()) return size.status();
    files.push_back({.name = name, .size = *size});
  }
  return [storage, files](size_t limit, std::string& out) mutable -> absl::StatusOr<bool> {
    if (files.empty()) return false;
    Part& file = files.front();
    if (file.offset == 0) absl::StrAppend(&out, file.size, " ", file.name, "\n");
    const absl::StatusOr<std::string> bytes = Take(*storage, file, std::max<size_t>(limit, 1));
    if (!bytes.ok()) return bytes.status();
    out += *bytes;
    if (file.size == 0) files.pop_front();
    return !files.empty();
  };
}

// Copies the first file in `rest` out of the snapshot, durably.
inline absl::Status UnpackFile(raftly::Storage& storage, Part& rest) {
  const absl::StatusOr<std::string> start = storage.Read(rest.name, rest.offset, kMaxLineBytes);
  if (!start.ok()) return start.status();
  const size_t space = start->find(' '), end = start->find('\n');
  uint64_t size = 0;
  if (end == std::string::npos || space > end || !absl::SimpleAtoi(start->substr(0, space), &size) ||
      size > rest.size - (end + 1)) {
    return absl::DataLossError("the snapshot is not a sequence of files");
  }
  const std::string name = start->substr(space + 1, end - space - 1);
  rest.offset += end + 1;
  rest.size -= end + 1;

  if (absl::Status status = storage.Truncate(name, 0); !status.ok()) return status;
  for (uint64_t copied = 0; copied < size; copied += kCopyBytes) {
    const absl::StatusOr<std::string> bytes = Take(storage, rest, std::min(kCopyBytes, size - copied));
    if (!bytes.ok()) return bytes.status();
    if (absl::Status status = storage.Write(name, copied, *bytes); !status.ok()) return status;
  }
  return storage.Sync(name);
}

inline absl::Status RemoveAllExcept(raftly::Storage& storage, const std::string& kept) {
  const absl::StatusOr<std::vector<std::string>> names = storage.List();
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    if (name == kept) continue;
    if (absl::Status status = storage.Remove(name); !status.ok()) return status;
  }
  return absl::OkStatus();
}

// Call this first in Open. If a crash interrupts it, the next call starts over.
inline absl::Status FinishLoad(raftly::Storage& storage) {
  const absl::StatusOr<uint64_t> size = storage.Size(kLoading);
  if (absl::IsNotFound(size.status())) return absl::OkStatus();
  if (!size.ok()) return size.status();

  absl::Status status = RemoveAllExcept(storage, kLoading);
  Part rest{.name = kLoading, .size = *size};
  while (status.ok() && rest.size > 0) status = UnpackFile(storage, rest);
  return status.ok() ? storage.Remove(kLoading) : status;
}

// Call this in Load, after closing the database. A crash before the rename keeps the old state, and a later one the
// new.
inline absl::Status LoadFiles(raftly::Storage& storage, const std::string& snapshot) {
  const absl::Status status = storage.Rename(snapshot, kLoading);
  return status.ok() ? FinishLoad(storage) : status;
}

}  // namespace several_files
