// Clients that watch keys while the load generator writes them. Measures how many changes they receive, and the delay.
//
//   Watchers watchers(options);
//   if (absl::Status status = watchers.Connect(); !status.ok()) …
//   watchers.Start();                  // reads on its own thread
//   …
//   Watchers::WatchStats stats = watchers.Stop();
//
// With P prefixes, watcher i watches prefix i % P. Each value begins with the time when the write was sent, so the
// measured delay includes the time to commit the write.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "bench/load/histogram.h"
#include "bench/load/options.h"

namespace raftly::load {

// Returns the i-th key prefix that clients watch, such as "w17/".
std::string WatchedPrefix(uint64_t i);
// Returns the current time as text. Writers put it at the start of each value, so that watchers can measure the delay.
std::string SentAt();

class Watchers {
 public:
  explicit Watchers(const Options& options) : options_(options) {}
  ~Watchers();

  // Connects all watchers. Returns Unavailable if one of them cannot connect.
  absl::Status Connect();
  void Start();
  struct WatchStats {
    Histogram latency;  // time from sending a write until a watcher received the change
    uint64_t lost = 0;  // number of watchers whose connection broke
  };
  WatchStats Stop();

 private:
  struct Stream {
    int fd = -1;
    std::string rest;  // unprocessed end of the last read, which may hold an incomplete timestamp
  };

  void Read();
  void RecordLatencies(Stream& stream, std::string_view data);

  const Options options_;
  int epoll_ = -1;
  std::vector<Stream> streams_;
  std::atomic<bool> stop_{false};
  WatchStats stats_;  // results so far; written only by the thread that reads the streams
  std::thread thread_;
};

}  // namespace raftly::load
