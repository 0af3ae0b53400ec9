#include "server/client/locked_command.h"

#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "server/client/endpoints.h"

namespace raftly {
namespace {

constexpr std::chrono::milliseconds kExecPollInterval{1};

}  // namespace

LockedCommand::LockedCommand(pid_t pid, int command_end, int keeper_end, Clock::duration max_exec_wait)
    : pid_(pid),
      session_(getsid(pid)),
      command_end_(command_end),
      keeper_end_(keeper_end),
      max_exec_wait_(max_exec_wait),
      process_(pid) {
  struct stat info {};
  if (fstat(command_end, &info) == 0) command_end_inode_ = info.st_ino;
  close(command_end);
  // Each target takes a descriptor.
  const rlimit highest{os::HighestDescriptorLimit(), os::HighestDescriptorLimit()};
  setrlimit(RLIMIT_NOFILE, &highest);
  for (const auto& [child, parent] : os::ListProcesses()) {
    if (parent == pid) older_children_.try_emplace(child, child);
  }
}

std::string LockedCommand::VariableOf(pid_t pid, uint64_t lease) {
  return absl::StrCat("RAFTLY_LOCK_", pid, "_", lease);
}

bool LockedCommand::Runs() {
  return !process_.Ended() || LinkIsOpen() ||
         std::ranges::any_of(targets_, [](auto& target) { return !target.second.Ended(); }) || AnyProcessHasVariable();
}

void LockedCommand::Terminate() {
  FindTargets();
  Signal(SIGTERM);
  Signal(SIGCONT);  // a stopped program would not react
}

void LockedCommand::Kill() {
  FindTargets();
  // A process can fork between the search and the signal. Only the later searches wait for processes in exec.
  do {
    Signal(SIGKILL);
  } while (FindTargets(Clock::now() + max_exec_wait_));
}

std::string LockedCommand::Describe() const {
  char host[256] = {};
  gethostname(host, sizeof host - 1);
  return absl::StrCat("pid ", pid_, " on ", host);
}

bool LockedCommand::LinkIsOpen() const {
  char ignored[4096];
  const ssize_t size = recv(keeper_end_, ignored, sizeof ignored, MSG_DONTWAIT);
  return size > 0 || (size < 0 && (errno == EAGAIN || errno == EINTR));
}

// The command may have begun a session of its own.
bool LockedCommand::IsInSession(pid_t pid) const {
  const pid_t session = getsid(pid);
  return session == session_ || session == pid_;
}

bool LockedCommand::HasVariable(pid_t pid, Clock::time_point deadline) const {
  while (IsInSession(pid)) {
    if (const std::optional<bool> has = os::HasInEnvironment(pid, variable_)) return *has;
    if (Clock::now() >= deadline) break;
    client::SleepUntil(Clock::now() + kExecPollInterval, {});
  }
  return false;
}

bool LockedCommand::AnyProcessHasVariable() {
  if (variable_.empty()) return false;
  if (last_with_variable_ != 0 && HasVariable(last_with_variable_)) return true;
  // A script may end as soon as it has started a program, which is then still in exec.
  const Clock::time_point deadline = Clock::now() + max_exec_wait_;
  // One search can miss a process that is just being started.
  for (int search = 0; search < 2; ++search) {
    for (const os::Process& process : os::ListProcesses()) {
      if (!HasVariable(process.pid, deadline)) continue;
      last_with_variable_ = process.pid;
      return true;
    }
  }
  return false;
}

bool LockedCommand::FindTargets(Clock::time_point deadline) {
  // The id of a process that has ended may already belong to another one.
  for (auto target = targets_.begin(); target != targets_.end();)
    target = target->second.Ended() ? targets_.erase(target) : std::next(target);
  const size_t known = targets_.size();
  for (const auto& [pid, parent] : os::ListProcesses()) {
    if (HasVariable(pid, deadline) || (IsInSession(pid) && os::HasSocket(pid, command_end_, command_end_inode_)))
      AddTarget(pid);
  }
  // Take a new list, because a child that it lacks can escape when our signal ends its parent.
  const std::vector<os::Process> processes = os::ListProcesses();
  for (size_t size = SIZE_MAX; std::exchange(size, targets_.size()) != targets_.size();) {
    for (const auto& [pid, parent] : processes) {
      if (parent == pid_ ? !process_.Ended() : targets_.contains(parent)) AddTarget(pid);
    }
  }
  return targets_.size() > known;
}

void LockedCommand::AddTarget(pid_t pid) {
  if (pid == pid_ || pid == getpid()) return;
  if (const auto older = older_children_.find(pid); older != older_children_.end() && !older->second.Ended()) return;
  const auto [target, is_new] = targets_.try_emplace(pid, pid);
  if (is_new && target->second.Ended()) targets_.erase(target);
}

// The command comes first, so that a script does not go on to its next line.
void LockedCommand::Signal(int number) {
  if (!process_.Ended()) kill(pid_, number);
  for (auto& [pid, process] : targets_) {
    if (!process.Ended()) kill(pid, number);
  }
}

}  // namespace raftly
