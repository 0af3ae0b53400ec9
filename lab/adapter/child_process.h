// A child process that exchanges lines of text with the lab. Nothing that the child does can block or end the lab.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "raftly/time.h"

namespace raftly::foreign {

inline constexpr size_t kMaxLineBytes = size_t{1} << 20;

// Each error message is a predicate whose subject is the child, such as "has exited with status 1". Only one child may
// exist at a time, because a signal that ends the lab must also end the child.
class ChildProcess {
 public:
  static absl::StatusOr<std::unique_ptr<ChildProcess>> Start(std::vector<std::string> command);
  // Closes the child's input, gives it a moment to clean up, and kills it with all its own children.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Limits how long all following calls together may wait for the child.
  void SetTimeout(Duration timeout);
  // After this call or ReadLine() has failed, neither may be called again.
  absl::Status WriteLine(const std::string& line);
  // Waits for a complete line, and returns it together with anything that has arrived after it.
  absl::StatusOr<std::string> ReadLine();
  // Returns the end of what the child has written to standard error.
  const std::string& LastErrorOutput();
  void DiscardErrorOutput();
  // Returns the real time since the child was started.
  Duration Age() const;

 private:
  ChildProcess() = default;

  // Waits until the child has written to its standard output, and returns the bytes. They are empty at the end.
  absl::StatusOr<std::string> ReadOutput();
  // Waits briefly for `fd`, which may be -1, and returns whether it is readable. Reads standard error meanwhile.
  bool Await(int fd);
  void ReadErrorOutput();
  // Kills the child if it still runs, and returns how it has ended.
  std::string Reap();

  pid_t pid_ = 0;
  Time started_;
  int input_ = -1;
  int output_ = -1;
  int errors_ = -1;
  std::string error_output_;
  Duration timeout_{};
  Duration time_left_{};
};

}  // namespace raftly::foreign
