// Runs raftly-lab, the program that simulates cluster failures, as a child process. This way an experiment that crashes
// does not take the real node down with it.
//
//   LabRunner lab(LabProgram());
//   auto output = lab.Run({"run", "-"}, experiment);   // "-": read the input
//
// The program limits its own time and memory (raftly-lab --seconds, --mib). If it exceeds the time limit anyway, it is
// killed.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "raft/core/time.h"

namespace raftly {

inline constexpr int kLabSeconds = 10;
inline constexpr int kLabMib = 512;
inline constexpr int kMaxConcurrentLabs = 2;

// The path of raftly-lab, in the same directory as the running program.
std::string LabProgram();

class LabRunner {
 public:
  explicit LabRunner(std::string program) : program_(std::move(program)) {}

  // Runs raftly-lab with `input` on its standard input, blocks until it ends, and returns its output. An experiment
  // that finds a safety violation is not an error. Returns InvalidArgument if the input is invalid, ResourceExhausted
  // if too many experiments are running, DeadlineExceeded if this one needs too much time, memory or output, and
  // Unimplemented if raftly-lab is not installed.
  absl::StatusOr<std::string> Run(const std::vector<std::string>& arguments, const std::string& input);

 private:
  const std::string program_;
  std::atomic<int> running_ = 0;
};

}  // namespace raftly
