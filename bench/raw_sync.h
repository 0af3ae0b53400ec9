// Measures the raw speed of the disk as a baseline for benchmarks: how long it takes to write and sync a plain file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "bench/samples.h"

namespace raftly::bench {

// A temporary directory on the disk that is measured. It is created in the directory that RAFTLY_BENCH_DIR names, or
// else in the working directory.
class ScratchDirectory {
 public:
  ScratchDirectory();
  ~ScratchDirectory();
  std::string Path(const std::string& name) const { return (path_ / name).string(); }

 private:
  std::filesystem::path path_;
};

class RawSyncFile {
 public:
  explicit RawSyncFile(const std::string& path);
  ~RawSyncFile();

  // Appends `bytes` bytes to a file and syncs it. Returns how long both took together.
  Duration WriteAndSync(size_t bytes);

 private:
  static constexpr uint64_t kSpace = 4 << 20;

  const int fd_;
  uint64_t end_ = 0;
  const std::string zeros_;
};

// Measures raw disk latency with several concurrent threads. In Run(), each thread writes and syncs its own file
// `times` times. Run() returns the latencies of all threads.
class RawSyncGroup {
 public:
  RawSyncGroup(const ScratchDirectory& directory, size_t writers);
  Samples Run(size_t bytes, int times);

 private:
  std::vector<std::unique_ptr<RawSyncFile>> files_;
};

}  // namespace raftly::bench
