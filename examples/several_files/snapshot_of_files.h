// Save and Load for a DiskStateMachine whose state consists of several files. docs/library.md explains the pattern.
// It covers no folders: they are neither exported nor deleted.
//
// A snapshot is one file after the other. Each is followed by a line break, its size and its name, such as "\n5 index".
// So Load can unpack the last file first and shorten the snapshot, and needs no room for a second copy of the state.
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
    const absl::StatusOr<std::string> bytes = Take(*storage, file, std::max<size_t>(limit, 1));
    if (!bytes.ok()) return bytes.status();
    out += *bytes;
    if (file.size > 0) return true;
    absl::StrAppend(&out, "\n", file.offset, " ", file.name);
    files.pop_front();
    return !files.empty();
  };
}

// Moves the snapshot's bytes from `begin` to `end` into the new file `name`, and cuts the snapshot off at `begin`. It
// works backwards, because the part of a file that is not written yet takes no space.
inline absl::Status MoveToFile(raftly::Storage& storage, uint64_t begin, uint64_t end, const std::string& name) {
  do {
    const uint64_t size = std::min(kCopyBytes, end - begin);
    end -= size;
    const absl::StatusOr<std::string> bytes = storage.Read(kLoading, end, size);
    if (!bytes.ok()) return bytes.status();
    if (absl::Status status = storage.Write(name, end - begin, *bytes); !status.ok()) return status;
    if (absl::Status status = storage.Truncate(kLoading, end); !status.ok()) return status;
  } while (end > begin);
  return storage.Sync(name);
}

// Moves the last file out of the snapshot, which has `size` bytes. Returns the size of the rest.
inline absl::StatusOr<uint64_t> UnpackLastFile(raftly::Storage& storage, uint64_t size) {
  const uint64_t tail_offset = size - std::min(size, kMaxLineBytes);
  const absl::StatusOr<std::string> tail = storage.Read(kLoading, tail_offset, kMaxLineBytes);
  if (!tail.ok()) return tail.status();
  const size_t line = tail->rfind('\n'), space = tail->find(' ', line);
  uint64_t file_size = 0;
  if (space == std::string::npos || !absl::SimpleAtoi(tail->substr(line, space - line), &file_size) ||
      file_size > tail_offset + line) {
    return absl::DataLossError("the snapshot is not a sequence of files");
  }
  const uint64_t rest = tail_offset + line - file_size;
  const absl::Status status = MoveToFile(storage, rest, rest + file_size, tail->substr(space + 1));
  if (!status.ok()) return status;
  return rest;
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

// Call this in Load, after closing the database.
inline absl::Status LoadFiles(raftly::Storage& storage, const std::string& snapshot) {
  if (absl::Status status = storage.Rename(snapshot, kLoading); !status.ok()) return status;
  if (absl::Status status = RemoveAllExcept(storage, kLoading); !status.ok()) return status;
  absl::StatusOr<uint64_t> rest = storage.Size(kLoading);
  while (rest.ok() && *rest > 0) rest = UnpackLastFile(storage, *rest);
  return rest.ok() ? storage.Remove(kLoading) : rest.status();
}

// Call this first in Open. After a crash in Load, it leaves an empty state, and the node calls Load again.
inline absl::Status DiscardUnfinishedLoad(raftly::Storage& storage) {
  absl::Status status = storage.Size(kLoading).status();
  if (absl::IsNotFound(status)) return absl::OkStatus();
  if (status.ok()) status = RemoveAllExcept(storage, kLoading);
  return status.ok() ? storage.Remove(kLoading) : status;
}

}  // namespace several_files
