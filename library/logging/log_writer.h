// Writes log lines to a file descriptor on a thread of its own, so that callers never block.
//
// If nobody reads a pipe, it fills up and blocks its writer. Lines are therefore queued in memory, up to
// kMaxWaitingBytes. Further lines are dropped, and the log later says how many.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "raftly/time.h"

namespace raftly {

class LogWriter {
 public:
  static constexpr size_t kMaxWaitingBytes = size_t{1} << 20;

  // `notice` returns the log line that says how many lines were dropped. It runs on the writer's thread.
  LogWriter(int fd, std::function<std::string(uint64_t dropped)> notice);
  // Waits up to one second for the queued lines to be written, then discards the rest.
  ~LogWriter();

  // Callable from any thread; never blocks. `line` includes its newline.
  void Write(const std::string& line);
  // Waits until all lines passed to Write are written, but at most for `timeout`.
  void Flush(Duration timeout);
  uint64_t dropped() const;

 private:
  struct State;
  static void Run(const std::shared_ptr<State>& state);

  // Shared with the writer's thread, which may outlive this object if a write blocks.
  const std::shared_ptr<State> state_;
};

}  // namespace raftly
