// How the keeper of a lock (lock.cc) finds the command's programs, to wait for them and to end them.
//
// A process group would not do. At a terminal it belongs to the caller, and programs such as timeout(1) leave it. So a
// process counts if it has inherited the command's end of a socket pair, as with flock(1). Many programs close that for
// their children, so the lock's variable in the environment counts too, except for daemons, which leave the session.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "base/os/os.h"

namespace raftly {

// Not thread-safe.
class LockedCommand {
 public:
  using Clock = std::chrono::steady_clock;

  // Takes the two ends of the socket pair, and closes `command_end`, which the process `pid` has under the same number.
  // A process in exec shows no variables, so Runs and Kill wait for such processes, for at most `max_exec_wait`.
  LockedCommand(pid_t pid, int command_end, int keeper_end, Clock::duration max_exec_wait);

  // The command must get this variable, with the value 1. A nested lock, or one of another cluster, has another name.
  static std::string VariableOf(pid_t pid, uint64_t lease);
  // Call this before the command starts.
  void SetLease(uint64_t lease) { variable_ = VariableOf(pid_, lease) + "=1"; }

  // Whether the command or one of its programs runs.
  bool Runs();
  bool OwnProcessEnded() { return process_.Ended(); }
  // These send TERM and KILL to the command, to its programs, and to all their descendants. They spare daemons,
  // which may serve others too, and children that are older than the command.
  void Terminate();
  void Kill();

  // Returns a text like "pid 4711 on web1".
  std::string Describe() const;

 private:
  bool LinkIsOpen() const;
  bool IsInSession(pid_t pid) const;
  // Waits until `deadline` at most for a process that is in exec.
  bool HasVariable(pid_t pid, Clock::time_point deadline = {}) const;
  bool AnyProcessHasVariable();
  // Adds to `targets_`, and returns whether it has found a new process.
  bool FindTargets(Clock::time_point deadline = {});
  void AddTarget(pid_t pid);
  void Signal(int number);

  const pid_t pid_;
  const pid_t session_;
  const int command_end_;
  const int keeper_end_;
  const Clock::duration max_exec_wait_;
  ino_t command_end_inode_ = 0;
  std::string variable_;
  os::ProcessWatch process_;
  // The caller started these before it became the client with `exec`, so they do not belong to the command.
  std::map<pid_t, os::ProcessWatch> older_children_;
  pid_t last_with_variable_ = 0;  // saves the search while this process lives
  // The other processes that are being ended. Once its parent has ended, a process might not be found again.
  std::map<pid_t, os::ProcessWatch> targets_;
};

}  // namespace raftly
